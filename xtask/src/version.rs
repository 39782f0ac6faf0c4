//! Parses versions from tool output and from `Cargo.lock`.

/// Extracts the version from the output of `--version`: the first word that looks like `1.2` or
/// `v1.2`.
pub fn from_tool_output(output: &str) -> Option<&str> {
    let mut words = output.split_whitespace().map(|word| word.trim_start_matches('v'));
    words.find(|word| word.starts_with(|character: char| character.is_ascii_digit()))
}

/// Returns the major component of a version.
pub fn major(version: &str) -> Option<u32> {
    version.split('.').next()?.parse().ok()
}

/// Returns the version of `package` from the contents of a `Cargo.lock`.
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
    fn extracts_version_from_tool_output() {
        assert_eq!(from_tool_output("trunk 0.21.14\n"), Some("0.21.14"));
        assert_eq!(from_tool_output("wasm-bindgen 0.2.130"), Some("0.2.130"));
        assert_eq!(from_tool_output("wasm-opt version 132 (version_132)"), Some("132"));
        assert_eq!(from_tool_output("mdbook v0.5.2"), Some("0.5.2"));
        assert_eq!(from_tool_output("command not found"), None);
    }

    #[test]
    fn parses_major_version() {
        assert_eq!(major("132"), Some(132));
        assert_eq!(major("132.0.0"), Some(132));
        assert_eq!(major("unknown"), None);
    }

    #[test]
    fn lockfile_lookup_requires_exact_package_name() {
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
