//! How a scheduler makes a job of a function, whichever lock that function takes.

use super::syntax::{OptionSyntax, Reach, Site, Unmodeled, ValueSyntax};
use crate::schema::{EVERY, SCHEDULE};

macro_rules! attribute {
    ($name:literal, $value:ident, $schedule:literal) => {
        OptionSyntax::new(
            $name,
            &EVERY,
            ValueSyntax::$value,
            &[Site::Keyword { call: "Scheduled", name: $name }],
        )
        .implying(&SCHEDULE, $schedule)
        .reaching(Reach::Method)
    };
}

/// The attributes of Spring’s `@Scheduled`.
pub const SPRING: &[OptionSyntax] = &[
    attribute!("cron", Cron, "cron"),
    attribute!("fixedRate", SpringDuration, "fixed-rate"),
    attribute!("fixedRateString", SpringDuration, "fixed-rate"),
    attribute!("fixedDelay", SpringDuration, "fixed-delay"),
    attribute!("fixedDelayString", SpringDuration, "fixed-delay"),
];

/// The calls of node-cron, NestJS, cron, node-schedule, APScheduler and robfig/cron. A job often
/// takes its lock in a helper, so they count for every lock in the text.
pub const UNREAD: &[OptionSyntax] = &[OptionSyntax::adding(
    "the schedule",
    Unmodeled::Scheduler,
    &[
        Site::Call("cron.schedule"),
        Site::Call("Cron"),
        Site::Call("CronJob"),
        Site::Call("scheduleJob"),
        Site::Call(".scheduled_job"),
        Site::Call(".add_job"),
        Site::Call(".AddFunc"),
    ],
)];
