//! Splits the program into the chunks that `src/app/lazy.rs` names.
//!
//! The splitter has to run between the compiler and wasm-bindgen, and Trunk has no step there. So
//! this starts again from the compiler's output, and replaces the program that Trunk put in `dist/`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context as _, Result, anyhow, ensure};
use wasm_split_cli_support::{Options, transform};
use xshell::{Shell, cmd};

use crate::optimize::optimize;
use crate::tools::{self, WASM_TARGET};

/// The splitter needs the linker's relocations.
pub const RUSTFLAGS: &str = "-Clink-args=--emit-relocs";

/// Files that most readers fetch anyway. A module is in the first whose chunks all need it.
const COMMON_BUNDLES: [(&str, &[&str]); 3] =
    [("common", &["page", "check"]), ("page", &["page"]), ("advice", &["advice"])];

/// Writes the core, its script and the chunks into `dist/`.
pub fn split(sh: &Shell, wasm_bindgen: &Path) -> Result<()> {
    let target = tools::target_dir(sh)?;
    let program = sh.read_binary_file(target.join(WASM_TARGET).join("wasm/lock-simulator.wasm"))?;
    let scratch = sh.create_temp_dir()?;
    let folder = scratch.path();
    let main = folder.join("lock-simulator.wasm");
    let mut options = Options::new(&program);
    (options.output_dir, options.main_out_path) = (folder, &main);
    (options.link_name, options.main_module) = ("./chunks.js", "./lock-simulator.js");
    let split = transform(options).map_err(|error| anyhow!("{error:#}"))?;
    ensure!(!split.split_modules.is_empty(), "the program has no chunks");

    // The chunks call the core's functions by the names that the linker gave them.
    cmd!(
        sh,
        "{wasm_bindgen} --target web --no-typescript --keep-lld-exports --out-dir {folder} {main}"
    )
    .run()?;
    let core = folder.join("lock-simulator_bg.wasm");
    optimize(sh, &[vec![core.clone()], split.split_modules].concat(), &target.join("optimized"))?;
    sh.copy_file(core, "dist")?;
    join_modules(sh, folder, &group_modules(split.prefetch_map))?;

    // As one script, it saves the browser a round trip.
    let (esbuild, script) = (tools::npm_program(sh, "esbuild")?, folder.join("lock-simulator.js"));
    let bundle =
        cmd!(sh, "{esbuild} {script} --bundle --format=esm --log-level=error").quiet().read()?;
    Ok(sh.write_file("dist/lock-simulator.js", bundle)?)
}

/// The modules in each file, from the modules that each chunk needs.
///
/// The splitter makes a module for each set of chunks that share code. Those are dozens, and most are
/// tiny.
fn group_modules(
    needs: impl IntoIterator<Item = (String, Vec<String>)>,
) -> BTreeMap<String, Vec<String>> {
    let mut users = BTreeMap::<String, BTreeSet<String>>::new();
    for (chunk, modules) in needs {
        for module in modules {
            users.entry(module).or_default().insert(chunk.clone());
        }
    }
    let mut files = BTreeMap::<String, Vec<String>>::new();
    for (module, chunks) in users {
        let only = chunks.first().filter(|_| chunks.len() == 1).map(String::as_str);
        let usual = COMMON_BUNDLES
            .into_iter()
            .find(|(_, users)| users.iter().all(|it| chunks.contains(*it)));
        let name = usual.map(|(name, _)| name).or(only).unwrap_or("shared");
        files.entry(format!("split_{name}.wasm")).or_default().push(module);
    }
    files
}

/// Writes these files into `dist/`, and tells the splitter's loader where each module is.
fn join_modules(sh: &Shell, folder: &Path, files: &BTreeMap<String, Vec<String>>) -> Result<()> {
    let mut loader = sh.read_file(folder.join("chunks.js"))?;
    for (file, modules) in files {
        let mut bytes = Vec::new();
        for module in modules {
            let from = bytes.len();
            bytes.extend(sh.read_binary_file(folder.join(module).with_extension("wasm"))?);
            let (before, after) = loader
                .split_once(&format!("\"./{module}.wasm\""))
                .with_context(|| format!("the loader does not name {module}"))?;
            loader = format!("{before}\"./{file}#{from}-{}\"{after}", bytes.len());
        }
        sh.write_file(Path::new("dist").join(file), bytes)?;
    }
    sh.write_file(folder.join("parts.js"), include_str!("../templates/parts.js"))?;
    sh.copy_file("assets/package/cached.js", folder)?;
    let import = "import { fetchPart as fetch } from './parts.js';";
    Ok(sh.write_file(folder.join("chunks.js"), format!("{import}\n{loader}"))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_module_is_in_the_file_of_a_usual_chunk_of_its_only_chunk_or_in_a_shared_one() {
        let needs = [
            ("page", "ui all"),
            ("advice", "all sums"),
            ("share", "ui all sums both gif"),
            ("run", "both"),
            ("check", "all"),
        ];
        let needs =
            needs.map(|(chunk, it)| (chunk.into(), it.split(' ').map(Into::into).collect()));
        let files: Vec<String> = group_modules(needs)
            .iter()
            .map(|(file, it)| format!("{file}: {}", it.join(" ")))
            .collect();
        let wanted = [
            "split_advice.wasm: sums",
            "split_common.wasm: all",
            "split_page.wasm: ui",
            "split_share.wasm: gif",
            "split_shared.wasm: both",
        ];
        assert_eq!(files, wanted);
    }
}
