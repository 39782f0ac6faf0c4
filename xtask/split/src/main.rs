//! Splits the WebAssembly app into the chunks declared in `src/app/lazy.rs`.
//!
//! The splitter must run between the compiler and wasm-bindgen, where Trunk has no hook. This
//! program therefore starts over from the compiler’s output and replaces the binary that Trunk put
//! in `dist/`. `cargo xtask build` runs it in the project root, with `wasm-bindgen` on the `PATH`
//! and the path of esbuild as its argument.

mod exports;
mod imports;
mod optimize;
mod panics;

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, ensure};
use walrus::Module;
use wasm_split_cli_support::{Options, transform};
use xshell::{Shell, cmd};

use crate::exports::remove_unused_exports;
use crate::imports::shorten_imports;
use crate::optimize::optimize;
use crate::panics::trap_on_panic;

/// The compiler’s output, relative to the target directory.
const BINARY: &str = "wasm32-unknown-unknown/wasm/lock-simulator.wasm";

/// The bundles that most users download anyway, as (bundle name, chunk names). A module goes into
/// the first bundle for which every listed chunk needs that module.
const COMMON_BUNDLES: [(&str, &[&str]); 6] = [
    ("common", &["page", "check"]),
    ("page", &["page"]),
    // A figure loads the page's bundle too, and the page's panels should not need the figure's.
    ("page", &["figure", "run"]),
    // The table has inline figures, for which it should not need all of the figure's bundle either.
    ("figure_parts", &["figure", "table"]),
    ("figure", &["figure"]),
    ("advice", &["advice"]),
];

/// The chunk that every visitor of the page loads when it is idle. The little that it shares with
/// other chunks comes with the page, so that it needs only one file, which nothing else needs.
const IDLE_CHUNK: &str = "cards";

/// The chunk that loads after [`IDLE_CHUNK`], whose file has what only these two share.
const SECOND_IDLE_CHUNK: &str = "actions";

fn main() -> Result<()> {
    let esbuild =
        env::args_os().nth(1).context("this program must be run by `cargo xtask build`")?;
    split(&Shell::new()?, Path::new(&esbuild))
}

/// Writes the core module, its JavaScript glue and the chunks into `dist/`.
fn split(sh: &Shell, esbuild: &Path) -> Result<()> {
    let target = target_dir(sh)?;
    let binary = sh.read_binary_file(target.join(BINARY))?;
    let scratch = sh.create_temp_dir()?;
    let folder = scratch.path();
    let main = folder.join("lock-simulator.wasm");

    let mut options = Options::new(&binary);
    options.output_dir = folder;
    options.main_out_path = &main;
    options.link_name = "./chunks.js";
    options.main_module = "./lock-simulator.js";
    let split = transform(options).map_err(|error| anyhow!("{error:#}"))?;
    ensure!(!split.split_modules.is_empty(), "the splitter produced no chunks");

    // Keep the linker’s exports because the chunks call the core’s functions by those names.
    cmd!(
        sh,
        "wasm-bindgen --target=web --no-typescript --keep-lld-exports --out-dir={folder} {main}"
    )
    .run()?;
    let core = folder.join("lock-simulator_bg.wasm");
    let script = folder.join("lock-simulator.js");
    let mut module = Module::from_file(&core)?;
    let glue = shorten_imports(&mut module, sh.read_file(&script)?);
    remove_unused_exports(&mut module);
    ensure!(trap_on_panic(&mut module) > 0, "the core has no function that reports a panic");
    module.emit_wasm_file(&core)?;
    for chunk in &split.split_modules {
        let mut module = Module::from_file(chunk)?;
        trap_on_panic(&mut module);
        module.emit_wasm_file(chunk)?;
    }
    optimize(sh, &[vec![core.clone()], split.split_modules].concat(), &target.join("optimized"))?;
    sh.copy_file(core, "dist")?;

    let dependencies: BTreeMap<_, _> = split.prefetch_map.into_iter().collect();
    let files = group_modules(dependencies.clone());
    join_modules(sh, folder, &files)?;

    // Bundling everything into one script saves the browser a round trip.
    sh.write_file(&script, glue + &prefetch_function(&dependencies, &files))?;
    let bundle =
        cmd!(sh, "{esbuild} {script} --bundle --format=esm --log-level=error").quiet().read()?;
    Ok(sh.write_file("dist/lock-simulator.js", bundle)?)
}

/// Returns the JavaScript of `prefetch(chunk)`, which downloads a chunk before the core has started.
fn prefetch_function(
    dependencies: &BTreeMap<String, Vec<String>>,
    files: &BTreeMap<String, Vec<String>>,
) -> String {
    let files_with = |needed: &[String]| -> Vec<&String> {
        files
            .keys()
            .filter(|file| files[*file].iter().any(|module| needed.contains(module)))
            .collect()
    };
    let table: BTreeMap<_, _> =
        dependencies.iter().map(|(chunk, modules)| (chunk, files_with(modules))).collect();
    format!(
        "\nimport {{ prefetchFiles }} from './parts.js';\n\
         export const prefetch = (chunk) => prefetchFiles({}[chunk]);",
        serde_json::json!(table)
    )
}

/// Returns Cargo’s target directory, which users can configure.
fn target_dir(sh: &Shell) -> Result<PathBuf> {
    let metadata = cmd!(sh, "cargo metadata --no-deps --format-version 1").quiet().read()?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata)?;
    Ok(metadata["target_directory"]
        .as_str()
        .context("cargo metadata reports no target directory")?
        .into())
}

/// Groups modules into files, given the modules that each chunk needs.
///
/// The splitter creates one module for each set of chunks that share code, which results in dozens
/// of mostly tiny modules.
fn group_modules(
    dependencies: impl IntoIterator<Item = (String, Vec<String>)>,
) -> BTreeMap<String, Vec<String>> {
    let mut users = BTreeMap::<String, BTreeSet<String>>::new();
    for (chunk, modules) in dependencies {
        for module in modules {
            users.entry(module).or_default().insert(chunk.clone());
        }
    }

    let mut files = BTreeMap::<String, Vec<String>>::new();
    for (module, mut chunks) in users {
        if chunks.contains(IDLE_CHUNK) {
            chunks.remove(SECOND_IDLE_CHUNK);
        }
        let is_idle = chunks.contains(IDLE_CHUNK) || chunks.contains(SECOND_IDLE_CHUNK);
        if chunks.len() > 1 && is_idle {
            chunks.insert("page".into());
        }
        let common = COMMON_BUNDLES
            .into_iter()
            .find(|(_, users)| users.iter().all(|user| chunks.contains(*user)));
        let name = match (common, chunks.first()) {
            (Some((bundle, _)), _) => bundle,
            (None, Some(sole_chunk)) if chunks.len() == 1 => sole_chunk.as_str(),
            (None, _) => "shared",
        };
        files.entry(format!("split_{name}.wasm")).or_default().push(module);
    }
    files
}

/// Concatenates each group of modules into one file in `dist/`. Then patches the generated loader
/// to read each module from its byte range in that file.
fn join_modules(sh: &Shell, folder: &Path, files: &BTreeMap<String, Vec<String>>) -> Result<()> {
    let mut loader = sh.read_file(folder.join("chunks.js"))?;
    for (file, modules) in files {
        let mut bytes = Vec::new();
        for module in modules {
            let from = bytes.len();
            bytes.extend(sh.read_binary_file(folder.join(module).with_extension("wasm"))?);
            let (before, after) = loader
                .split_once(&format!("\"./{module}.wasm\""))
                .with_context(|| format!("the loader does not reference {module}"))?;
            loader = format!("{before}\"./{file}#{from}-{}\"{after}", bytes.len());
        }
        sh.write_file(Path::new("dist").join(file), bytes)?;
    }
    sh.write_file(folder.join("parts.js"), include_str!("../parts.js"))?;
    sh.copy_file("assets/package/cached.js", folder)?;
    let loader = loader.replace("WebAssembly.instantiateStreaming", "instantiatePart");
    let import = "import { fetchPart as fetch, instantiatePart } from './parts.js';";
    Ok(sh.write_file(folder.join("chunks.js"), format!("{import}\n{loader}"))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_modules_by_which_chunks_need_them() {
        let dependencies = [
            ("page", "ui all"),
            ("advice", "all sums"),
            ("share", "ui all sums both gif png"),
            ("run", "both list"),
            ("cards", "list meter state"),
            ("actions", "gif state dock"),
            ("check", "all"),
        ];
        let dependencies =
            dependencies.map(|(chunk, it)| (chunk.into(), it.split(' ').map(Into::into).collect()));
        let files: Vec<String> = group_modules(dependencies)
            .iter()
            .map(|(file, it)| format!("{file}: {}", it.join(" ")))
            .collect();
        let expected = [
            "split_actions.wasm: dock",
            "split_advice.wasm: sums",
            "split_cards.wasm: meter state",
            "split_common.wasm: all",
            "split_page.wasm: gif list ui",
            "split_share.wasm: png",
            "split_shared.wasm: both",
        ];
        assert_eq!(files, expected);
    }
}
