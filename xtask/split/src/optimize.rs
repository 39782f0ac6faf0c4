//! Optimizes WebAssembly modules for size, in parallel, reusing the results of the previous build.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::thread;

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};
use xshell::{Shell, cmd};

const SCRIPT: &str = "xtask/split/optimize.mjs";

/// A module to optimize, and the path of its cached result.
struct Job<'a> {
    module: &'a Path,
    size: usize,
    cache_path: PathBuf,
}

/// Optimizes each module in place. The `cache` directory keeps the results for the next build.
pub fn optimize(sh: &Shell, modules: &[PathBuf], cache: &Path) -> Result<()> {
    sh.create_dir(cache)?;
    // The lockfile is part of the cache key because it pins the Binaryen version.
    let mut tool = Sha256::new();
    for file in ["xtask/package-lock.json", SCRIPT, "xtask/split/order.mjs"] {
        tool.update(sh.read_file(file)?);
    }
    let mut jobs = Vec::new();
    for module in modules {
        let bytes = sh.read_binary_file(module)?;
        let hash = tool.clone().chain_update(&bytes).finalize();
        jobs.push(Job {
            module,
            size: bytes.len(),
            cache_path: cache.join(hex::encode(hash) + ".wasm"),
        });
    }

    let cores = thread::available_parallelism().map_or(1, usize::from);
    let start = |batch: Vec<&Job>| {
        let files = batch.iter().flat_map(|job| [job.module, &job.cache_path]);
        // Capture stderr to hide Binaryen’s warnings about the name section, which it strips
        // anyway.
        Command::from(cmd!(sh, "node {SCRIPT} {files...}"))
            .stderr(Stdio::piped())
            .spawn()
            .context("cannot start Node.js")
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

/// Splits `jobs` into at most `max_batches` non-empty batches of roughly equal total size.
fn balance_jobs<'a>(mut jobs: Vec<&'a Job<'a>>, max_batches: usize) -> Vec<Vec<&'a Job<'a>>> {
    jobs.sort_by_key(|job| Reverse(job.size));
    let mut batches = vec![Vec::<&Job>::new(); max_batches.min(jobs.len())];
    for job in jobs {
        let smallest =
            batches.iter_mut().min_by_key(|batch| batch.iter().map(|job| job.size).sum::<usize>());
        if let Some(batch) = smallest {
            batch.push(job);
        }
    }
    batches
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_module_gets_own_batch_and_no_batch_is_empty() {
        let jobs = [2, 9, 3, 1].map(|size| Job {
            module: Path::new(""),
            size,
            cache_path: PathBuf::new(),
        });
        let sizes = |batch: Vec<&Job>| batch.iter().map(|job| job.size).collect::<Vec<usize>>();
        let balanced: Vec<_> =
            balance_jobs(jobs.iter().collect(), 2).into_iter().map(sizes).collect();
        assert_eq!(balanced, [vec![9], vec![3, 2, 1]]);
        assert!(balance_jobs(Vec::new(), 2).is_empty());
    }
}
