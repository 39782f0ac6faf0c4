//! Versions, as tools report them and as `Cargo.lock` records them.

/// The version in a tool's answer to `--version`: its first word like `1.2` or `v1.2`.
pub fn from_tool_output(answer: &str) -> Option<&str> {
    let mut words = answer.split_whitespace().map(|word| word.trim_start_matches('v'));
    words.find(|word| word.starts_with(|letter: char| letter.is_ascii_digit()))
}

/// The major number of a version.
pub fn major(version: &str) -> Option<u32> {
    version.split('.').next()?.parse().ok()
}

/// The version of a package in the text of a `Cargo.lock`.
pub fn from_lockfile<'a>(lock: &'a str, package: &str) -> Option<&'a str> {
    let name = format!("name = \"{package}\"");
    let mut lines = lock.lines();
    lines.find(|line| *line == name)?;
    lines.next()?.strip_prefix("version = \"")?.strip_suffix('"')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_found_in_what_each_tool_answers() {
        assert_eq!(from_tool_output("trunk 0.21.14\n"), Some("0.21.14"));
        assert_eq!(from_tool_output("wasm-bindgen 0.2.130"), Some("0.2.130"));
        assert_eq!(from_tool_output("wasm-opt version 132 (version_132)"), Some("132"));
        assert_eq!(from_tool_output("mdbook v0.5.2"), Some("0.5.2"));
        assert_eq!(from_tool_output("command not found"), None);
    }

    #[test]
    fn the_major_number_stands_before_the_first_dot() {
        assert_eq!(major("132"), Some(132));
        assert_eq!(major("132.0.0"), Some(132));
        assert_eq!(major("unknown"), None);
    }

    #[test]
    fn a_locked_version_is_that_of_the_package_with_exactly_this_name() {
        let lock = "\
[[package]]
name = \"wasm-bindgen-macro\"
version = \"0.1.0\"

[[package]]
name = \"wasm-bindgen\"
version = \"0.2.130\"
dependencies = [
 \"cfg-if\",
]
";
        assert_eq!(from_lockfile(lock, "wasm-bindgen"), Some("0.2.130"));
        assert_eq!(from_lockfile(lock, "wasm"), None);
    }
}
