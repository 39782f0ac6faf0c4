//! Splits the program into the chunks that `src/app/lazy.rs` names.
//!
//! The splitter has to run between the compiler and wasm-bindgen, and Trunk has no step there. So
//! this starts again from the compiler's output, and replaces the program that Trunk put in `dist/`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, ensure};
use wasm_split_cli_support::{Options, transform};
use xshell::{Shell, cmd};

use crate::tools::{self, WASM};

/// The splitter needs the linker's relocations.
pub const RUSTFLAGS: &str = "-Clink-args=--emit-relocs";

/// The extensions of WebAssembly that the compiler uses by default. wasm-opt has to be told.
const FEATURES: [&str; 4] = [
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
    let wasm_opt = tools::npm_program(sh, "wasm-opt")?;
    for module in chunks.into_iter().chain([folder.join("lock-simulator_bg.wasm")]) {
        let to = Path::new("dist").join(module.file_name().context("a module has no name")?);
        cmd!(sh, "{wasm_opt} -Oz {FEATURES...} {module} -o {to}").quiet().run()?;
    }
    // As one script, it saves the browser a round trip.
    let (esbuild, script) = (tools::npm_program(sh, "esbuild")?, folder.join("lock-simulator.js"));
    let bundle =
        cmd!(sh, "{esbuild} {script} --bundle --format=esm --log-level=error").quiet().read()?;
    Ok(sh.write_file("dist/lock-simulator.js", bundle)?)
}

/// Where Cargo builds. Users can move it.
fn target_folder(sh: &Shell) -> Result<PathBuf> {
    let metadata = cmd!(sh, "cargo metadata --no-deps --format-version 1").quiet().read()?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata)?;
    Ok(metadata["target_directory"].as_str().context("Cargo names no target folder")?.into())
}
