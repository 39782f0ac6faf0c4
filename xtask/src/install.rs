//! Finds an executable with a pinned version, or installs it from the cheapest source that works.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use which::{which, which_in};
use xshell::{Shell, cmd};

use crate::download::Archive;
use crate::step::{Log, optional_step, step};
use crate::{cache, conda, version};

/// An executable with a pinned version.
pub struct Tool {
    /// The name of the executable, and of its package on conda-forge and crates.io.
    pub name: &'static str,
    /// The exact version, such as `0.21.14`.
    pub version: String,
    /// The sources of a binary, in the order in which they are tried.
    pub binaries: Vec<BinarySource>,
    /// What is compiled if none of them works.
    pub package: CargoPackage,
}

/// A place that has a prebuilt binary of a tool.
pub enum BinarySource {
    /// The maker’s release for this platform.
    Release(Archive),
    /// conda-forge, which is tried only if the user has a package manager for it.
    CondaForge,
}

/// The source code of a tool. Its dependencies are always locked.
pub enum CargoPackage {
    /// The tool’s package on crates.io.
    Published {
        /// Further options for `cargo install`.
        options: &'static [&'static str],
    },
    /// A package of this workspace.
    Workspace {
        /// The package’s directory, relative to the project root.
        folder: &'static str,
        /// A hash of its code, which keeps the binaries of different checkouts apart.
        hash: String,
    },
}

impl Tool {
    /// Returns the path of the tool. Uses the executable on the `PATH` if it is the pinned version,
    /// and otherwise installs the tool into the cache.
    pub fn find_or_install(&self, sh: &Shell) -> Result<PathBuf> {
        if let Some(found) = which(self.name).ok().filter(|found| self.is_pinned(sh, found)) {
            return Ok(found);
        }
        let entry = match &self.package {
            CargoPackage::Published { .. } => format!("{}-{}", self.name, self.version),
            CargoPackage::Workspace { hash, .. } => {
                format!("{}-{}-{hash}", self.name, self.version)
            }
        };
        let root = cache::get_or_install(&entry, |root| self.install(sh, root))?;
        self.executable_in(sh, &root)
            .with_context(|| format!("remove {} to reinstall {}", root.display(), self.name))
    }

    /// Creates the directory `root`, and installs the tool into it.
    fn install(&self, sh: &Shell, root: &Path) -> Result<()> {
        for source in &self.binaries {
            if self.install_binary(sh, source, root)? {
                return Ok(());
            }
            sh.remove_path(root)?;
        }
        step(&format!("Compiling {} {} (only once)", self.name, self.version), |log| {
            self.compile(sh, log, root)
        })
    }

    /// Returns whether `source` provided a binary that runs on this machine.
    fn install_binary(&self, sh: &Shell, source: &BinarySource, root: &Path) -> Result<bool> {
        let Tool { name, version, .. } = self;
        match source {
            BinarySource::Release(archive) => {
                optional_step(&format!("Downloading {name} {version}"), |log| {
                    archive.extract(sh, log, &root.join("bin"))?;
                    self.executable_in(sh, root).map(drop)
                })
            }
            BinarySource::CondaForge => {
                let Some(manager) = conda::find_manager() else { return Ok(false) };
                optional_step(&format!("Installing {name} {version} from conda-forge"), |log| {
                    conda::probe(sh, log, &manager)?;
                    conda::install(sh, log, &manager, root, &[&format!("{name}=={version}")])
                        .context("the package manager failed; --verbose shows why")?;
                    self.executable_in(sh, root).map(drop)
                })
            }
        }
    }

    fn compile(&self, sh: &Shell, log: &Log, root: &Path) -> Result<()> {
        let Tool { name, version, .. } = self;
        let install = cmd!(sh, "cargo install --locked --root {root} --bin {name}");
        let install = match &self.package {
            CargoPackage::Published { options } => {
                install.arg(format!("{name}@{version}")).args(*options)
            }
            CargoPackage::Workspace { folder, .. } => install.args(["--path", folder]),
        };
        // The tools do little work, so optimizing them would cost more time than it saves.
        log.run(
            install
                .env("CARGO_PROFILE_RELEASE_LTO", "off")
                .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
                .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
        )
    }

    /// Returns the executable of the installation at `root`, after checking that it works.
    fn executable_in(&self, sh: &Shell, root: &Path) -> Result<PathBuf> {
        // conda-forge uses the second directory on Windows.
        let folders = env::join_paths([root.join("bin"), root.join("Library").join("bin")])?;
        let found = which_in(self.name, Some(folders), root).ok();
        found
            .filter(|found| self.is_pinned(sh, found))
            .with_context(|| format!("the binary does not run, or is not version {}", self.version))
    }

    fn is_pinned(&self, sh: &Shell, program: &Path) -> bool {
        let output = cmd!(sh, "{program} --version").quiet().ignore_stderr().read();
        output.is_ok_and(|output| self.matches_version(&output))
    }

    /// Returns whether the output of `--version` reports the pinned version.
    pub fn matches_version(&self, output: &str) -> bool {
        version::from_tool_output(output) == Some(&self.version)
    }
}

/// The tests use a shell script as their tool.
#[cfg(all(test, unix))]
mod tests {
    use std::io::{BufRead as _, BufReader, Read as _, Write as _};
    use std::net::{Ipv4Addr, TcpListener};
    use std::thread;
    use std::time::Duration;

    use sha2::{Digest as _, Sha256};

    use super::*;

    /// How the local server answers.
    #[derive(Clone, Copy)]
    enum Response {
        Complete,
        /// Half of the file, then the connection closes.
        Truncated,
        /// Half of the file, then nothing more.
        Stalled,
        /// Not even a header.
        Silent,
        NotFound,
    }

    /// Returns an archive with a tool that reports `version`, and with a file named `marker`.
    fn archive(sh: &Shell, version: &str, marker: &str) -> Result<Vec<u8>> {
        let scratch = sh.create_temp_dir()?;
        let _folder = sh.push_dir(scratch.path());
        sh.write_file("tool", format!("#!/bin/sh\necho tool {version}\n"))?;
        sh.write_file(marker, "")?;
        cmd!(sh, "chmod +x tool").quiet().run()?;
        Ok(cmd!(sh, "tar -czf - tool {marker}").output()?.stdout)
    }

    /// Starts a server that answers one request, and returns it as the source of `file`.
    fn serve(file: Vec<u8>, response: Response) -> Result<Archive> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let url = format!("http://{}/tool.tar.gz", listener.local_addr()?);
        let sha256 = hex::encode(Sha256::digest(&file));
        thread::spawn(move || -> Result<()> {
            let (mut stream, _) = listener.accept()?;
            let mut request = BufReader::new(&stream).lines();
            request.find(|line| line.as_ref().map_or(true, String::is_empty));
            let header = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n", file.len());
            let message = [header.as_bytes(), &file].concat();
            let half = message.split_at(header.len() + file.len() / 2);
            let (first, rest): (&[u8], &[u8]) = match response {
                Response::Complete => (&message, &[]),
                Response::Truncated => (half.0, &[]),
                Response::Stalled => half,
                Response::Silent => (&[], &message),
                Response::NotFound => (b"HTTP/1.1 404 Not Found\r\n\r\n", &[]),
            };
            stream.write_all(first)?;
            // A client that outwaits the stall gets the file, so its test fails instead of hanging.
            stream.set_read_timeout(Some(Duration::from_secs(30)))?;
            if !rest.is_empty() && stream.read(&mut [0]).is_err() {
                stream.write_all(rest)?;
            }
            Ok(())
        });
        Ok(Archive { url, sha256 })
    }

    /// Installs version 1.0.0 of a tool whose package compiles without a registry. Returns the
    /// names of the installed files.
    fn install(sh: &Shell, sources: impl IntoIterator<Item = Archive>) -> Result<Vec<String>> {
        which("curl").context("this test needs curl")?;
        let scratch = sh.create_temp_dir()?;
        let _folder = sh.push_dir(scratch.path());
        let _proxy = sh.push_env("no_proxy", "*");
        let _target = sh.push_env("CARGO_TARGET_DIR", scratch.path().join("target"));
        let manifest = "[package]\nname = 'tool'\nversion = '1.0.0'\nedition = '2024'\n[workspace]";
        sh.write_file("package/Cargo.toml", manifest)?;
        sh.write_file("package/src/main.rs", r#"fn main() { println!("tool 1.0.0") }"#)?;
        let tool = Tool {
            name: "tool",
            version: "1.0.0".into(),
            binaries: sources.into_iter().map(BinarySource::Release).collect(),
            package: CargoPackage::Workspace { folder: "package", hash: String::new() },
        };
        let root = scratch.path().join("root");
        tool.install(sh, &root)?;
        tool.executable_in(sh, &root)?;
        let files = sh.read_dir(root.join("bin"))?;
        Ok(files.iter().filter_map(|file| Some(file.file_name()?.to_str()?.into())).collect())
    }

    /// Asserts that the next source is used, and that no file of `broken` remains.
    fn assert_falls_back(sh: &Shell, broken: Archive) -> Result<()> {
        let next = serve(archive(sh, "1.0.0", "next")?, Response::Complete)?;
        assert_eq!(install(sh, [broken, next])?, ["next", "tool"]);
        Ok(())
    }

    fn assert_response_falls_back(response: Response) -> Result<()> {
        let sh = Shell::new()?;
        assert_falls_back(&sh, serve(archive(&sh, "1.0.0", "first")?, response)?)
    }

    #[test]
    fn good_archive_is_installed() -> Result<()> {
        let sh = Shell::new()?;
        let good = serve(archive(&sh, "1.0.0", "first")?, Response::Complete)?;
        assert_eq!(install(&sh, [good])?, ["first", "tool"]);
        Ok(())
    }

    #[test]
    fn wrong_checksum_installs_nothing_and_falls_back() -> Result<()> {
        let sh = Shell::new()?;
        let served = serve(archive(&sh, "1.0.0", "first")?, Response::Complete)?;
        assert_falls_back(&sh, Archive { sha256: "0".repeat(64), ..served })
    }

    #[test]
    fn binary_with_wrong_version_installs_nothing_and_falls_back() -> Result<()> {
        let sh = Shell::new()?;
        assert_falls_back(&sh, serve(archive(&sh, "0.9.0", "first")?, Response::Complete)?)
    }

    #[test]
    fn truncated_file_installs_nothing_and_falls_back() -> Result<()> {
        assert_response_falls_back(Response::Truncated)
    }

    #[test]
    fn stalled_download_installs_nothing_and_falls_back() -> Result<()> {
        assert_response_falls_back(Response::Stalled)
    }

    #[test]
    fn silent_server_installs_nothing_and_falls_back() -> Result<()> {
        assert_response_falls_back(Response::Silent)
    }

    #[test]
    fn tool_is_compiled_if_no_source_has_a_binary() -> Result<()> {
        let sh = Shell::new()?;
        let missing = serve(archive(&sh, "1.0.0", "first")?, Response::NotFound)?;
        assert_eq!(install(&sh, [missing])?, ["tool"]);
        Ok(())
    }
}
