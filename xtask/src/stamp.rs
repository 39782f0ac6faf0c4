//! Skips build steps whose inputs have not changed.
//!
//! To force a full build, delete `target/stamps` and `target/optimized`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use sha2::{Digest as _, Sha256};
use walkdir::{DirEntry, WalkDir};

/// Directories that contain only build output or downloads.
const IGNORED_DIRS: [&str; 2] = ["node_modules", "target"];

/// A record of a build step’s inputs and output, used to skip the step if nothing has changed.
pub struct Stamp {
    /// The file that stores the hashes from the previous run.
    pub file: PathBuf,
    /// Inputs that are not files, such as the compiler version.
    pub settings: String,
    /// The input files and directories.
    pub inputs: Vec<PathBuf>,
    /// The output directory.
    pub output: PathBuf,
}

impl Stamp {
    /// Runs `work` unless the inputs and output are unchanged since the previous run. Returns
    /// whether it ran.
    pub fn run_if_stale(&self, work: impl FnOnce() -> Result<()>) -> Result<bool> {
        let input = self.input_hash()?;
        if fs::read_to_string(&self.file).ok() == Some(input.clone() + &self.output_hash()?) {
            return Ok(false);
        }
        work()?;
        // If an input changed during the build, the output may be stale, so record no input hash.
        let recorded_input = if self.input_hash()? == input { input } else { String::new() };
        if let Some(directory) = self.file.parent() {
            fs::create_dir_all(directory)?;
        }
        fs::write(&self.file, recorded_input + &self.output_hash()?)?;
        Ok(true)
    }

    fn input_hash(&self) -> Result<String> {
        let mut hasher = Sha256::new_with_prefix(&self.settings);
        for path in &self.inputs {
            hash_path(path, &mut hasher)?;
        }
        Ok(hex::encode(hasher.finalize()))
    }

    fn output_hash(&self) -> Result<String> {
        let mut hasher = Sha256::new();
        hash_path(&self.output, &mut hasher)?;
        Ok(hex::encode(hasher.finalize()))
    }
}

/// Hashes the names and contents of a file or directory tree. A missing path contributes only its
/// name.
fn hash_path(path: &Path, hasher: &mut Sha256) -> Result<()> {
    if !path.exists() {
        hasher.update(path.as_os_str().as_encoded_bytes());
        return Ok(());
    }

    let is_kept = |entry: &DirEntry| {
        entry.depth() == 0 || !IGNORED_DIRS.iter().any(|name| entry.file_name() == *name)
    };
    let tree = WalkDir::new(path).follow_links(true).sort_by_file_name();
    for entry in tree.into_iter().filter_entry(is_kept) {
        let path = entry?.into_path();
        hasher.update(path.as_os_str().as_encoded_bytes());
        if path.is_file() {
            let content =
                fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
            hasher.update(Sha256::digest(content));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    #[test]
    fn reruns_only_if_previous_run_failed_or_something_changed() -> Result<()> {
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
