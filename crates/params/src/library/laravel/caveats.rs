//! What the limits of Laravel rely on, and what the model leaves out.

use crate::library::caveat::{Condition, Omission, SPARED_RELEASE, omission};

const LARAVEL_TREE: &str = "https://github.com/laravel/framework/blob/v13.31.0/";

pub const CONDITIONS: &[Condition] = &[SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        LARAVEL_TREE,
        "config/cache.php",
        "The scheduler keeps its locks in the cache, which defaults to the application’s \
        database, and that defaults to SQLite. With SQLite or the file store, each server has \
        its own locks, so every server runs the task. In a run, the servers share one Redis.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/ScheduleWorkCommand.php",
        "A new scheduler process starts every minute, even if the previous one is still running. \
        Once a task has outlasted its lock, the same server can start a second copy of it. A run \
        in which it would is not marked as safe.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "Since Laravel 13.2, schedule:run releases a task’s lock when it receives SIGTERM, but \
        only if the task runs in the foreground and PHP has the pcntl extension. Otherwise, a \
        terminated task stays locked until its lock expires, by default after 24 hours.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/ScheduleWorkCommand.php",
        "schedule:work does not forward SIGTERM to a running task, but waits for it. If the \
        container is killed before the task ends, the lock stays behind.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "If the cache is unavailable when a task ends, its lock is not released, so all servers \
        skip the task until the lock expires, by default after 24 hours.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/CacheEventMutex.php",
        "In Laravel 13.31, withoutOverlapping() tests its lock by briefly acquiring it. That can \
        turn away the one server that onOneServer() has chosen, so that no server runs the task \
        (issue 50330).",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "The name of a command’s lock is a hash of its cron expression and its command line. \
        After a deployment that changes either, a new run can overlap with one that started \
        before it.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/CommandBuilder.php",
        "With runInBackground(), a separate schedule:finish command releases the lock after the \
        task. If the shell that runs them is killed, or the task’s schedule has changed in the \
        meantime, the lock stays until it expires.",
    ),
    omission(
        LARAVEL_TREE,
        "src/Illuminate/Console/Scheduling/Event.php",
        "A server in maintenance mode skips every task that lacks evenInMaintenanceMode(), and \
        does not make up for those runs later.",
    ),
];
