//! Makes WebAssembly modules smaller, on all cores, and only those that the last build did not have.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::thread;

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};
use xshell::{Shell, cmd};

const SCRIPT: &str = "xtask/optimize.mjs";

/// A module, and where its result is kept.
struct Job<'a> {
    module: &'a Path,
    size: usize,
    cache_path: PathBuf,
}

/// Replaces each module. `cache` keeps the results until the next build.
pub fn optimize(sh: &Shell, modules: &[PathBuf], cache: &Path) -> Result<()> {
    sh.create_dir(cache)?;
    // The lock file has the version of Binaryen.
    let tool =
        Sha256::new_with_prefix(sh.read_file("xtask/package-lock.json")? + &sh.read_file(SCRIPT)?);
    let mut jobs = Vec::new();
    for module in modules {
        let bytes = sh.read_binary_file(module)?;
        let hash = tool.clone().chain_update(&bytes).finalize();
        jobs.push(Job {
            module,
            size: bytes.len(),
            cache_path: cache.join(format!("{hash:x}.wasm")),
        });
    }

    let cores = thread::available_parallelism().map_or(1, usize::from);
    let start = |share: Vec<&Job>| {
        let files = share.iter().flat_map(|job| [job.module, &job.cache_path]);
        // It warns of the names in each module, which it drops anyway.
        Command::from(cmd!(sh, "node {SCRIPT} {files...}"))
            .stderr(Stdio::piped())
            .spawn()
            .context("Node.js cannot be started")
    };
    let missing = jobs.iter().filter(|job| !job.cache_path.exists()).collect();
    for process in
        balance_jobs(missing, cores).into_iter().map(start).collect::<Result<Vec<_>>>()?
    {
        let Output { status, stderr, .. } = process.wait_with_output()?;
        ensure!(status.success(), "{SCRIPT} failed:\n{}", String::from_utf8_lossy(&stderr));
    }

    for job in &jobs {
        sh.copy_file(&job.cache_path, job.module)?;
    }
    let mut stale = sh
        .read_dir(cache)?
        .into_iter()
        .filter(|file| jobs.iter().all(|job| job.cache_path != *file));
    Ok(stale.try_for_each(|file| sh.remove_path(file))?)
}

/// Divides jobs into at most so many shares of about the same size. None is empty.
fn balance_jobs<'a>(mut jobs: Vec<&'a Job<'a>>, most: usize) -> Vec<Vec<&'a Job<'a>>> {
    jobs.sort_by_key(|job| Reverse(job.size));
    let mut shares = vec![Vec::<&Job>::new(); most.min(jobs.len())];
    for job in jobs {
        if let Some(share) =
            shares.iter_mut().min_by_key(|it| it.iter().map(|job| job.size).sum::<usize>())
        {
            share.push(job);
        }
    }
    shares
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_module_has_a_core_to_itself_and_no_process_starts_without_work() {
        let jobs = [2, 9, 3, 1].map(|size| Job {
            module: Path::new(""),
            size,
            cache_path: PathBuf::new(),
        });
        let sizes = |share: Vec<&Job>| share.iter().map(|job| job.size).collect::<Vec<usize>>();
        let divided: Vec<_> =
            balance_jobs(jobs.iter().collect(), 2).into_iter().map(sizes).collect();
        assert_eq!(divided, [vec![9], vec![3, 2, 1]]);
        assert!(balance_jobs(Vec::new(), 2).is_empty());
    }
}
