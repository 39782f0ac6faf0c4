//! A `wasm-bindgen` command with only the options that Trunk and `xtask/split` pass.
//!
//! The official package also has a test runner with a web server, so it takes much longer to
//! compile, and `Cargo.lock` does not pin its dependencies.

use std::env;

use anyhow::{Context as _, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    // The library and the official command have different defaults for these.
    bindgen.typescript(true).omit_default_module_path(false);
    let mut out_dir = None;
    for argument in env::args().skip(1) {
        match argument.split_once('=').unwrap_or((&argument, "")) {
            ("--version", "") => {
                println!("wasm-bindgen {}", wasm_bindgen_shared::version());
                return Ok(());
            }
            ("--out-dir", folder) => {
                out_dir = Some(folder.to_owned());
                continue;
            }
            ("--out-name", name) => bindgen.out_name(name),
            ("--target", "web") => bindgen.web(true)?,
            ("--keep-lld-exports", "") => bindgen.keep_lld_exports(true),
            ("--no-typescript", "") => bindgen.typescript(false),
            _ if argument.starts_with('-') => {
                bail!("unsupported option {argument}: add it to xtask/bindgen/src/main.rs")
            }
            _ => bindgen.input_path(&argument),
        };
    }
    bindgen.generate(out_dir.context("--out-dir=FOLDER is required")?)
}
