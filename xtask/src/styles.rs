//! Joins the style sheets. Each file directly in `style` is a list of `@import` rules, which a
//! browser would follow with one request each.
//!
//! The release build rewrites these sheets for the browsers in `xtask/oldest-browsers.txt`, so they
//! may use CSS nesting. `cards.css` may not, because its component includes it as a string.

use std::env;
use std::path::Path;

use anyhow::{Context as _, Result};
use xshell::Shell;

/// Writes each sheet, with its imports inlined, into the site that Trunk is building.
pub fn write_sheets(sh: &Shell) -> Result<()> {
    let site = env::var_os("TRUNK_STAGING_DIR").context("this command must be run by Trunk")?;
    for sheet in sh.read_dir("style")? {
        if sheet.extension() == Some("css".as_ref())
            && let Some(name) = sheet.file_name()
        {
            sh.write_file(Path::new(&site).join(name), inline_imports(sh, &sheet)?)?;
        }
    }
    Ok(())
}

fn inline_imports(sh: &Shell, sheet: &Path) -> Result<String> {
    let expand = |line: &str| match line
        .strip_prefix("@import \"")
        .and_then(|rest| rest.strip_suffix("\";"))
    {
        Some(path) => inline_imports(sh, &sheet.with_file_name(path)),
        None => Ok(format!("{line}\n")),
    };
    sh.read_file(sheet)?.lines().map(expand).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn imports_are_inlined_in_order_and_relative_to_their_file() -> Result<()> {
        let sh = Shell::new()?;
        let folder = sh.create_temp_dir()?;
        sh.change_dir(folder.path());
        sh.write_file("site.css", "@import \"parts/a.css\";\np {}")?;
        sh.write_file("parts/a.css", "@import \"b.css\";\na {}")?;
        sh.write_file("parts/b.css", "b {}")?;
        assert_eq!(inline_imports(&sh, Path::new("site.css"))?, "b {}\na {}\np {}\n");
        Ok(())
    }
}
