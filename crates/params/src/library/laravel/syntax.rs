//! How Laravel is configured in code.

use std::ops::RangeInclusive;

use crate::library::syntax::Site::{Argument, Call, Keyword};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockScope, LockSyntax, OptionSyntax, Reach, Template,
    Unmodeled, ValueSyntax,
};
use crate::schema::{EVERY, LEASE, ONCE};

/// Describes a method that schedules a task, with the shortest gap between its runs.
macro_rules! frequency {
    ($method:literal, $gap:literal) => {
        OptionSyntax::new($method, &EVERY, ValueSyntax::Frequency($gap), &[Call($method)])
    };
}

const fn method(arguments: RangeInclusive<usize>) -> LockSyntax {
    LockSyntax { scope: LockScope::Statement, arguments, ..LockSyntax::new("withoutOverlapping") }
}

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    // The cache has a method of the same name, whose second argument is a callback.
    locks: &[method(0..=1), LockSyntax { evidence: &["true", "false"], ..method(2..=2) }],
    options: &[
        OptionSyntax::adding("job()", Unmodeled::QueuedJob, &[Call("job")]).reaching(Reach::None),
        OptionSyntax::new(
            "withoutOverlapping",
            &LEASE,
            ValueSyntax::MINUTES,
            &[
                Argument("withoutOverlapping"),
                Keyword { call: "withoutOverlapping", name: "expiresAt" },
            ],
        ),
        OptionSyntax::new("onOneServer", &ONCE, ValueSyntax::Fixed("on"), &[Call("onOneServer")]),
        OptionSyntax::new("cron", &EVERY, ValueSyntax::Cron, &[Argument("cron")]),
        OptionSyntax::new(
            "The schedule",
            &EVERY,
            ValueSyntax::Opaque("the runs of this schedule may not be evenly spaced"),
            &[
                Call("twiceDaily"),
                Call("twiceDailyAt"),
                Call("weeklyOn"),
                Call("twiceMonthly"),
                Call("days"),
                Call("daysOfMonth"),
                Call("weekdays"),
                Call("weekends"),
                Call("mondays"),
                Call("tuesdays"),
                Call("wednesdays"),
                Call("thursdays"),
                Call("fridays"),
                Call("saturdays"),
                Call("sundays"),
                Call("between"),
                Call("unlessBetween"),
            ],
        ),
        frequency!("hourlyAt", "1h"),
        frequency!("everySecond", "1"),
        frequency!("everyTwoSeconds", "2"),
        frequency!("everyFiveSeconds", "5"),
        frequency!("everyTenSeconds", "10"),
        frequency!("everyFifteenSeconds", "15"),
        frequency!("everyTwentySeconds", "20"),
        frequency!("everyThirtySeconds", "30"),
        frequency!("everyMinute", "1m"),
        frequency!("everyTwoMinutes", "2m"),
        frequency!("everyThreeMinutes", "3m"),
        frequency!("everyFourMinutes", "4m"),
        frequency!("everyFiveMinutes", "5m"),
        frequency!("everyTenMinutes", "10m"),
        frequency!("everyFifteenMinutes", "15m"),
        frequency!("everyThirtyMinutes", "30m"),
        frequency!("hourly", "1h"),
        frequency!("everyOddHour", "2h"),
        frequency!("everyTwoHours", "2h"),
        frequency!("everyThreeHours", "3h"),
        frequency!("everyFourHours", "4h"),
        frequency!("everySixHours", "6h"),
        frequency!("daily", "24h"),
        // This sets only the hour and the minute, so a frequency of whole days keeps its period.
        OptionSyntax {
            yields_to: &[
                "daily",
                "weekly",
                "monthly",
                "monthlyOn",
                "lastDayOfMonth",
                "quarterly",
                "quarterlyOn",
                "yearly",
                "yearlyOn",
            ],
            ..OptionSyntax::new(
                "dailyAt",
                &EVERY,
                ValueSyntax::Fixed("24h"),
                &[Call("dailyAt"), Call("at")],
            )
        },
        frequency!("weekly", "168h"),
        frequency!("monthly", "672h"),
        frequency!("monthlyOn", "672h"),
        frequency!("lastDayOfMonth", "672h"),
        frequency!("quarterly", "2160h"),
        frequency!("quarterlyOn", "2160h"),
        frequency!("yearly", "8760h"),
        frequency!("yearlyOn", "8760h"),
    ],
    external: &[ExternalSetting::unless(&EVERY, &[])],
    templates: &[Template::new(&LEASE, "withoutOverlapping({})")],
    ..ConfigSyntax::new(Dialect::Php)
};
