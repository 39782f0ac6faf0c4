//! Leaves out a step of the build whose input has not changed.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use sha2::{Digest as _, Sha256};

/// Folders that hold only what is built or fetched.
const IGNORED_DIRS: [&str; 2] = ["node_modules", "target"];

/// All that decides what a step makes, and what it has made.
pub struct Stamp {
    /// Where the hash of the last time is kept.
    pub file: PathBuf,
    /// Whatever counts and is in no file, such as the version of the compiler.
    pub settings: String,
    /// Files and folders.
    pub inputs: Vec<PathBuf>,
    /// A folder.
    pub output: PathBuf,
}

impl Stamp {
    /// Does the work, unless input and output are as it left them the last time. Whether it did.
    pub fn run_if_stale(&self, work: impl FnOnce() -> Result<()>) -> Result<bool> {
        let input = self.input_hash()?;
        if fs::read_to_string(&self.file).ok() == Some(input.clone() + &self.output_hash()?) {
            return Ok(false);
        }
        work()?;
        // If a file was saved meanwhile, nobody knows what the output was made from.
        let made_from = if self.input_hash()? == input { input } else { String::new() };
        self.file.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::write(&self.file, made_from + &self.output_hash()?)?;
        Ok(true)
    }

    fn input_hash(&self) -> Result<String> {
        let mut all = Sha256::new_with_prefix(&self.settings);
        self.inputs.iter().try_for_each(|path| hash_path(path, &mut all))?;
        Ok(format!("{:x}", all.finalize()))
    }

    fn output_hash(&self) -> Result<String> {
        let mut all = Sha256::new();
        hash_path(&self.output, &mut all)?;
        Ok(format!("{:x}", all.finalize()))
    }
}

/// Adds names and content of a file or a folder. One that is missing adds only its name.
fn hash_path(path: &Path, into: &mut Sha256) -> Result<()> {
    let unreadable = || format!("cannot read {}", path.display());
    into.update(path.as_os_str().as_encoded_bytes());
    if path.is_file() {
        into.update(Sha256::digest(fs::read(path).with_context(unreadable)?));
    } else if path.is_dir() {
        let entries = fs::read_dir(path).with_context(unreadable)?;
        let mut inner = entries.map(|entry| Ok(entry?.path())).collect::<Result<Vec<PathBuf>>>()?;
        inner.retain(|it| !IGNORED_DIRS.iter().any(|name| it.ends_with(name)));
        inner.sort();
        inner.iter().try_for_each(|it| hash_path(it, into))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    #[test]
    fn work_is_done_again_after_a_change_of_input_settings_or_output_and_after_a_failure()
    -> Result<()> {
        let sh = xshell::Shell::new()?;
        let scratch = sh.create_temp_dir()?;
        let at = |name| scratch.path().join(name);
        let mut stamp = Stamp {
            file: at("stamp"),
            settings: String::new(),
            inputs: vec![at("in")],
            output: at("out"),
        };
        let work = || Ok(sh.write_file(at("out/result"), "done")?);
        assert!(stamp.run_if_stale(work)? && !stamp.run_if_stale(work)?);
        for file in ["in/a", "in/deep/b", "out/result"] {
            sh.write_file(at(file), "changed")?;
            assert!(stamp.run_if_stale(work)? && !stamp.run_if_stale(work)?, "{file}");
        }
        sh.write_file(at("in/node_modules/a"), "fetched")?;
        assert!(!stamp.run_if_stale(work)?);
        stamp.settings = "another compiler".into();
        assert!(stamp.run_if_stale(|| bail!("interrupted")).is_err());
        assert!(stamp.run_if_stale(|| Ok(sh.write_file(at("in/a"), "saved meanwhile")?))?);
        sh.write_file(at("in/a"), "changed")?;
        assert!(stamp.run_if_stale(work)?);
        Ok(())
    }
}
