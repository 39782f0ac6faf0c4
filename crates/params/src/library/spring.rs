//! How Spring’s `@Scheduled` makes a job of a method, whichever lock that method takes.

use super::syntax::{OptionSyntax, Reach, Site, ValueSyntax};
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

pub const SCHEDULED: &[OptionSyntax] = &[
    attribute!("cron", Cron, "cron"),
    attribute!("fixedRate", SpringDuration, "fixed-rate"),
    attribute!("fixedRateString", SpringDuration, "fixed-rate"),
    attribute!("fixedDelay", SpringDuration, "fixed-delay"),
    attribute!("fixedDelayString", SpringDuration, "fixed-delay"),
];
