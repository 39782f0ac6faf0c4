//! Builds the example clients and installs their dependencies.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use locksim_conformance::sources::ClientSources;
use locksim_params::library::Language;
use tokio::process::Command;

use crate::sandbox::Sandbox;
use crate::servers::run_to_completion;

/// The build cache, which persists between invocations of the harness.
const CACHE_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../target/programs");

/// Debian's system Python, which any user can run.
const PYTHON: &str = "/usr/bin/python3";

const COPY_DEPENDENCIES_GOAL: &str =
    "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies";

/// JVM options for fast startup and low memory use. The harness starts hundreds of JVMs, most of
/// them idle.
const JVM_OPTIONS: [&str; 6] = [
    "-Xmx64m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
];

/// A built example client.
#[derive(Clone)]
pub struct Build {
    language: Language,
    folder: PathBuf,
    dependencies: PathBuf,
}

/// The built example clients, keyed by source hash.
#[derive(Default)]
pub struct BuildCache {
    built: BTreeMap<String, Build>,
    /// Maps each cache directory to its copy in the sandbox.
    copies: BTreeMap<PathBuf, PathBuf>,
}

impl BuildCache {
    /// Returns the build of an example client, building it if it is not cached.
    pub async fn get_or_build(
        &mut self,
        sandbox: &Sandbox,
        sources: &ClientSources,
    ) -> Result<Build> {
        let hash = sources.hash();
        if let Some(build) = self.built.get(&hash) {
            return Ok(build.clone());
        }

        let language = sources.language;
        let mut dependencies = install_dependencies(sources).await?;
        let mut folder =
            cached_dir(sources, async |draft| compile(language, draft, &dependencies).await)
                .await?;
        if language == Language::Python {
            // Python clients may run as an unprivileged user who cannot read the project directory.
            dependencies = self.copy_to_sandbox(sandbox, dependencies).await?;
            folder = self.copy_to_sandbox(sandbox, folder).await?;
        }

        let build = Build { language, folder, dependencies };
        Ok(self.built.entry(hash).or_insert(build).clone())
    }

    async fn copy_to_sandbox(&mut self, sandbox: &Sandbox, folder: PathBuf) -> Result<PathBuf> {
        if let Some(copy) = self.copies.get(&folder) {
            return Ok(copy.clone());
        }
        let copy = sandbox.create_dir("program")?;
        run_to_completion(Command::new("cp").arg("-aT").args([&folder, &copy])).await?;
        Ok(self.copies.entry(folder).or_insert(copy).clone())
    }
}

/// Returns the cache directory for `sources`. On a cache miss, writes the files there and runs
/// `make` in it.
async fn cached_dir(
    sources: &ClientSources,
    make: impl AsyncFnOnce(&Path) -> Result<()>,
) -> Result<PathBuf> {
    let folder = Path::new(CACHE_DIR).join(sources.hash());
    // Another instance of the harness may need the same build.
    fs::create_dir_all(CACHE_DIR)?;
    let lock = fs::File::create(folder.with_extension("lock"))?;
    lock.lock()?;
    if !folder.exists() {
        // Build in a temporary directory so that an interrupted build is not mistaken for a
        // complete one.
        let draft = folder.with_extension("draft");
        let _ = fs::remove_dir_all(&draft);
        fs::create_dir_all(&draft)?;
        for (name, text) in &sources.files {
            fs::write(draft.join(name), text)?;
        }
        println!("Building {}", sources.files.keys().cloned().collect::<Vec<_>>().join(", "));
        make(&draft).await.with_context(|| format!("build failed in {}", draft.display()))?;
        fs::rename(draft, &folder)?;
    }
    Ok(folder)
}

/// Installs the packages pinned by a client's manifest, and returns their directory.
pub async fn install_dependencies(sources: &ClientSources) -> Result<PathBuf> {
    let (manifests, program, arguments): (&[&str], _, &[&str]) = match sources.language {
        Language::Go => (&["go.mod", "go.sum"], "go", &["mod", "download"]),
        Language::Java => {
            (&["pom.xml"], "mvn", &["-q", "-B", COPY_DEPENDENCIES_GOAL, "-DoutputDirectory=."])
        }
        Language::JavaScript => (&["package.json", "package-lock.json"], "npm", &["ci"]),
        Language::Python => (
            &["requirements.txt"],
            PYTHON,
            &["-m", "pip", "install", "--target=.", "-r", "requirements.txt"],
        ),
    };
    if sources.language == Language::Go {
        ensure!(
            has_recent_go().await,
            "this example client requires Go 1.21 or later: https://go.dev/dl"
        );
    }

    let mut manifest = sources.clone();
    manifest.files.retain(|name, _| manifests.contains(&name.as_str()));
    cached_dir(&manifest, async |draft| {
        let mut installer = Command::new(program);
        installer.args(arguments).current_dir(draft);
        // npm would leave a cache in the temporary directory, where the janitor does not clean up.
        run_to_completion(installer.env("NODE_DISABLE_COMPILE_CACHE", "1")).await
    })
    .await
}

/// Returns whether Go 1.21 or later is installed. From that version on, Go automatically downloads
/// the toolchain that a module requires.
async fn has_recent_go() -> bool {
    let output = Command::new("go").args(["env", "GOTOOLCHAIN"]).output().await;
    output.is_ok_and(|output| !output.stdout.trim_ascii().is_empty())
}

async fn compile(language: Language, folder: &Path, dependencies: &Path) -> Result<()> {
    match language {
        Language::Go => {
            let build = ["build", "-buildvcs=false", "-ldflags=-s -w", "-o", "main"];
            run_to_completion(Command::new("go").args(build).current_dir(folder)).await
        }
        Language::Java => {
            let mut javac = Command::new("javac");
            javac.arg("-cp").arg(dependencies.join("*")).args(["Main.java", "Harness.java"]);
            run_to_completion(javac.current_dir(folder)).await
        }
        Language::JavaScript => {
            Ok(symlink(dependencies.join("node_modules"), folder.join("node_modules"))?)
        }
        Language::Python => Ok(()),
    }
}

impl Build {
    /// Returns the command that starts the client in `work_dir`, a directory in the sandbox.
    pub fn command(&self, sandbox: &Sandbox, work_dir: &Path, is_library: bool) -> Result<Command> {
        let Build { folder, dependencies, .. } = self;
        let mut command = match self.language {
            Language::Go => sandbox.command(folder.join("main")),
            Language::Java => sandbox.command("java"),
            Language::JavaScript => sandbox.command("node"),
            // Patroni starts PostgreSQL, which refuses to run as root.
            Language::Python if is_library => sandbox.unprivileged_command(PYTHON, work_dir)?,
            // The PostgreSQL test client may need root to set up its packet filter.
            Language::Python => sandbox.command(PYTHON),
        };
        match self.language {
            Language::Go => &mut command,
            Language::Java => {
                let path = std::env::join_paths([folder, &dependencies.join("*")])?;
                command.args(JVM_OPTIONS).arg("-cp").arg(path).arg("Main")
            }
            Language::JavaScript => command.arg(folder.join("main.mjs")),
            Language::Python => command
                .env("PYTHONPATH", dependencies)
                .env("HOME", work_dir)
                .arg("-B")
                .arg(folder.join("main.py")),
        }
        .current_dir(work_dir);
        Ok(command)
    }
}
