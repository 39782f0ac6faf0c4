//! Runs each language's usual linter on the example clients, which are valid only once they are rendered.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use locksim_conformance::clients::Case;
use locksim_conformance::sources::ClientSources;
use locksim_params::library::{Language, LibrarySpec};
use tokio::process::Command;

use crate::batch::sources;
use crate::build::install_dependencies;
use crate::servers::run_to_completion;

const PROJECT_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// Lints each example client with its default connection and with its tuned one.
///
/// # Errors
///
/// Fails with the output of the first linter that finds anything.
pub async fn run() -> Result<()> {
    for library in LibrarySpec::all() {
        let Some(variant) = library.example_client().and_then(|client| client.variants.first())
        else {
            continue;
        };
        let default = library.id.params_with(variant.query).resolve();
        let tuned = default.edit(|params| params.connection = library.connection.tuned);
        for run in [default, tuned] {
            let sources = sources(&Case::from_snippet("", "", run))?;
            lint(&sources).await.with_context(|| format!("failed to lint {}", run.print()))?;
        }
        println!("{}: ok", library.name);
    }
    Ok(())
}

async fn lint(sources: &ClientSources) -> Result<()> {
    let project = Path::new(PROJECT_DIR);
    let folder = project.join("target/programs/lint").join(sources.hash());
    fs::create_dir_all(&folder)?;
    for (name, text) in &sources.files {
        fs::write(folder.join(name), text)?;
    }

    let mut linter = match sources.language {
        Language::Go => {
            let mut vet = Command::new("go");
            vet.args(["vet", "."]);
            vet
        }
        Language::Java => {
            let mut javac = Command::new("javac");
            javac.arg("-cp").arg(install_dependencies(sources).await?.join("*"));
            // The other categories are about the dependencies' own jars.
            // ShedLock's client needs an internal API to give each process its own hostname.
            javac.args([
                "-XDignore.symbol.file",
                "-Xlint:all,-classfile,-path,-processing",
                "-Werror",
                "Main.java",
                "Harness.java",
            ]);
            javac
        }
        Language::JavaScript => {
            let mut biome = Command::new(project.join("tests/lint/node_modules/.bin/biome"));
            fs::write(folder.join("biome.json"), "{}")?;
            biome.args([
                "lint",
                "--config-path=.",
                "--error-on-warnings",
                "main.mjs",
                "harness.mjs",
            ]);
            biome
        }
        Language::Python => {
            let mut flakes = Command::new("pyflakes3");
            flakes.arg(".");
            flakes
        }
    };
    run_to_completion(linter.current_dir(folder)).await
}
