//! Splits the program into the chunks that `src/app/lazy.rs` names.
//!
//! The splitter has to run between the compiler and wasm-bindgen, and Trunk has no step there. So
//! this starts again from the compiler's output, and replaces the program that Trunk put in `dist/`.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fs, thread};

use anyhow::{Context as _, Result, anyhow, ensure};
use sha2::{Digest as _, Sha256};
use wasm_split_cli_support::{Options, transform};
use xshell::{Shell, cmd};

use crate::tools::{self, WASM};

/// The splitter needs the linker's relocations.
pub const RUSTFLAGS: &str = "-Clink-args=--emit-relocs";

/// For size, with the extensions of WebAssembly that the compiler uses by default.
const OPTIONS: [&str; 5] = [
    "-Oz",
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
];

/// Writes the main module, its script and the chunks into `dist/`.
pub fn split(sh: &Shell, wasm_bindgen: &Path) -> Result<()> {
    let program =
        sh.read_binary_file(target_folder(sh)?.join(WASM).join("wasm/lock-simulator.wasm"))?;
    let scratch = sh.create_temp_dir()?;
    let folder = scratch.path();
    let main = folder.join("lock-simulator.wasm");
    let mut options = Options::new(&program);
    (options.output_dir, options.main_out_path) = (folder, &main);
    (options.link_name, options.main_module) = ("./chunks.js", "./lock-simulator.js");
    let chunks = transform(options).map_err(|error| anyhow!("{error:#}"))?.split_modules;
    ensure!(!chunks.is_empty(), "the program has no chunks");

    // The chunks call the main module's functions by the names that the linker gave them.
    cmd!(
        sh,
        "{wasm_bindgen} --target web --no-typescript --keep-lld-exports --out-dir {folder} {main}"
    )
    .run()?;
    let modules: Vec<PathBuf> =
        [folder.join("lock-simulator_bg.wasm")].into_iter().chain(chunks).collect();
    optimize(sh, &modules)?;
    // As one script, it saves the browser a round trip.
    let (esbuild, script) = (tools::npm_program(sh, "esbuild")?, folder.join("lock-simulator.js"));
    let bundle =
        cmd!(sh, "{esbuild} {script} --bundle --format=esm --log-level=error").quiet().read()?;
    Ok(sh.write_file("dist/lock-simulator.js", bundle)?)
}

/// Writes each module into `dist/`, made smaller by wasm-opt. That takes seconds even for the smallest,
/// so it runs on all cores, and only for modules that the last build did not have.
fn optimize(sh: &Shell, modules: &[PathBuf]) -> Result<()> {
    let wasm_opt = tools::npm_program(sh, "wasm-opt")?;
    let cache = sh.create_dir(target_folder(sh)?.join("optimized"))?;
    // The lock file has the version of wasm-opt.
    let tool =
        Sha256::new_with_prefix(sh.read_file("xtask/package-lock.json")? + &OPTIONS.concat());
    let result = |module: &PathBuf| {
        let hash = tool.clone().chain_update(sh.read_binary_file(module)?).finalize();
        Ok((module.clone(), cache.join(format!("{hash:x}.wasm"))))
    };
    let jobs: Vec<(PathBuf, PathBuf)> = modules.iter().map(result).collect::<Result<_>>()?;

    let missing = jobs.iter().filter(|(_, result)| !result.exists());
    let (missing, next): (Vec<_>, _) = (missing.collect(), AtomicUsize::new(0));
    let work = || -> Result<()> {
        let sh = Shell::new()?;
        while let Some((module, result)) = missing.get(next.fetch_add(1, Ordering::Relaxed)) {
            // A build that is interrupted must leave no half of a result.
            let partial = cache.join(module.file_name().context("a module has no name")?);
            cmd!(sh, "{wasm_opt} {OPTIONS...} {module} -o {partial}").quiet().run()?;
            fs::rename(partial, result)?;
        }
        Ok(())
    };
    thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        workers
            .into_iter()
            .try_for_each(|it| it.join().map_err(|_| anyhow!("wasm-opt's thread panicked"))?)
    })?;

    for (module, result) in &jobs {
        sh.copy_file(
            result,
            Path::new("dist").join(module.file_name().context("a module has no name")?),
        )?;
    }
    let mut stale =
        sh.read_dir(&cache)?.into_iter().filter(|file| jobs.iter().all(|(_, it)| it != file));
    Ok(stale.try_for_each(|file| sh.remove_path(file))?)
}

/// Where Cargo builds. Users can move it.
fn target_folder(sh: &Shell) -> Result<PathBuf> {
    let metadata = cmd!(sh, "cargo metadata --no-deps --format-version 1").quiet().read()?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata)?;
    Ok(metadata["target_directory"].as_str().context("Cargo names no target folder")?.into())
}
