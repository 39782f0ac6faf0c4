//! Reads progress and results from the output of Cargo, Playwright and Node.js.

/// Describes how far a command has come, such as “112 of 240 built” or “37 passed”.
pub fn progress(output: &str) -> Option<String> {
    let is_passed = |line: &&str| line.ends_with(" ... ok") || line.contains(['✓', '✔']);
    let passed = output.lines().filter(is_passed).count();
    if passed > 0 {
        return Some(format!("{passed} passed"));
    }
    // Cargo’s progress bar looks like `Building [===>   ] 112/240: serde, syn`.
    let (_, bar) = output.rsplit_once("Building [")?;
    let (built, rest) = bar.split_once("] ")?.1.split_once('/')?;
    let total = rest.split(|character: char| !character.is_ascii_digit()).next()?;
    Some(format!("{built} of {total} built"))
}

/// Adds up the summary lines of Cargo, Node.js and `tests/browser/totals.ts`.
pub fn passed_tests(output: &str) -> usize {
    let count = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["test", "result:", _, count, "passed;", ..]
        | ["ℹ", "pass", count]
        | [count, "passed,", _, "failed"] => count.parse::<usize>().ok(),
        _ => None,
    };
    output.lines().filter_map(count).sum()
}

/// Returns a Markdown section for each test that Cargo reports as failed, with what it has printed.
pub fn failed_tests(output: &str) -> String {
    let section = |text: &str| {
        let (name, rest) = text.split_once(" stdout ----\n")?;
        let printed = rest.split("\nfailures:\n").next()?.trim();
        Some(format!("\n### {name}\n\n```text\n{printed}\n```\n"))
    };
    output.split("\n---- ").skip(1).filter_map(section).collect()
}

/// Removes the text that a terminal would have overwritten after a carriage return.
pub fn without_progress_bars(output: &str) -> String {
    output.lines().flat_map(|line| [line.rsplit('\r').next().unwrap_or(line), "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const BUILD: &str = "    Building [>    ] 3/240: libc\r   Compiling syn v3.0.10\r\n    \
                         Building [==>  ] 112/240: syn, serde\r";

    #[test]
    fn progress_is_the_last_bar_until_a_test_has_passed() {
        assert_eq!(progress("$ npm ci\n"), None);
        assert_eq!(progress(BUILD).as_deref(), Some("112 of 240 built"));
        let tests = [BUILD, "test a ... ok\ntest b ... FAILED\n  ✓  1 a page (2s)\n"].concat();
        assert_eq!(progress(&tests).as_deref(), Some("2 passed"));
    }

    #[test]
    fn counts_each_runner_once() {
        let lines = [
            "test result: ok. 7 passed; 0 failed",
            "ℹ pass 30",
            "  9 passed (3s)",
            "9 passed, 0 failed",
        ];
        assert_eq!(lines.map(passed_tests), [7, 30, 0, 9]);
        assert_eq!(passed_tests(&lines.join("\n")), 46);
    }

    #[test]
    fn each_failed_test_is_listed_with_its_output() {
        let output = "failures:\n\n---- a stdout ----\n?lease=1\n\n---- b stdout ----\n?work=2\n\n\
                      failures:\n    a\n    b\n";
        let expected = "\n### a\n\n```text\n?lease=1\n```\n\n### b\n\n```text\n?work=2\n```\n";
        assert_eq!(failed_tests(output), expected);
    }

    #[test]
    fn log_of_failure_has_no_progress_bars() {
        let output = without_progress_bars(&[BUILD, "error: no\n"].concat());
        assert_eq!(output, "   Compiling syn v3.0.10\nerror: no\n");
    }
}
