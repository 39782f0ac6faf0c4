//! Progress output for long-running steps.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};

/// Runs one step of a task, printing its name before it starts and its duration when it finishes.
pub fn step<T>(name: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("==> {name}");
    let start = Instant::now();
    let result = work().with_context(|| format!("{name} failed"))?;
    println!("    {name}: {}", format_duration(start.elapsed()));
    Ok(result)
}

/// Formats a duration in tenths of a second if it is under a minute, and otherwise in minutes and
/// seconds.
fn format_duration(duration: Duration) -> String {
    match duration.as_secs() {
        0..60 => format!("{:.1} s", duration.as_secs_f64()),
        seconds => format!("{} min {} s", seconds / 60, seconds % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_short_duration_in_tenths_of_seconds() {
        assert_eq!(format_duration(Duration::from_millis(1_240)), "1.2 s");
    }

    #[test]
    fn formats_long_duration_in_minutes() {
        assert_eq!(format_duration(Duration::from_secs(245)), "4 min 5 s");
    }
}
