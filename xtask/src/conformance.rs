//! Tests the model and the recommended code snippets against real services.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use which::which;
use xshell::{Shell, cmd};

use crate::lint::lint;
use crate::packages::{self, MissingPrerequisite, Package};
use crate::step::step;
use crate::{cache, tools};

/// The requirements file for the snippet tests.
const SNIPPET_REQUIREMENTS: &str = "tests/snippets/requirements.txt";

const LOCK_SERVICES: [Package; 4] = [
    ("etcd-server", "etcd"),
    ("redis-server", "redis-server"),
    ("zookeeper", "/usr/share/java/zookeeper.jar"),
    ("default-jre-headless", "java"),
];

/// The packages that the harness needs to compile its etcd client.
const PROTOC_PACKAGES: [Package; 2] = [
    ("protobuf-compiler", "protoc"),
    ("libprotobuf-dev", "/usr/include/google/protobuf/descriptor.proto"),
];

const SNIPPET_PACKAGES: &[Package] = &[
    ("postgresql", "/usr/lib/postgresql"),
    ("etcd-server", "etcd"),
    ("etcd-client", "etcdctl"),
    ("jq", "jq"),
    ("python3-pip", "pip3"),
];

const CLIENT_PACKAGES: &[Package] = &[
    ("postgresql", "/usr/lib/postgresql"),
    ("pgbouncer", "/usr/sbin/pgbouncer"),
    ("openssl", "openssl"),
    ("python3-pip", "/usr/bin/pip3"),
    ("default-jdk-headless", "javac"),
    ("maven", "mvn"),
];

/// The clients that the quick conformance test runs. They cover every language except Go and need
/// nothing from conda-forge.
const QUICK_CLIENTS: [&str; 5] = ["postgres", "redis-py", "node-redlock", "shedlock", "curator"];

fn require_harness(sh: &Shell) -> Result<()> {
    ensure!(
        cfg!(all(target_os = "linux", target_arch = "x86_64")),
        MissingPrerequisite(
            "the harness requires Linux on x86-64. Use the `rust:bookworm` container.".into()
        )
    );
    packages::require(sh, &[&LOCK_SERVICES[..], &PROTOC_PACKAGES].concat())
}

/// Runs the harness in `crates/harness`. Without arguments, the harness tests a sample of the
/// conformance matrix.
pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    require_harness(sh)?;
    let mut harness =
        cmd!(sh, "cargo run --quiet --locked --package locksim-harness -- {arguments...}");
    if let [command, rest @ ..] = arguments
        && ["clients", "fuzz", "replay"].contains(&command.as_str())
        && !rest.iter().any(|it| it == "--help" || it == "-h")
    {
        packages::require(sh, CLIENT_PACKAGES)?;
        tools::require_npm(sh)?;
        if needs_conda(rest) && ["kube-apiserver", "consul"].iter().any(|it| which(it).is_err()) {
            harness = harness
                .env("PATH", tools::prepend_to_path(&conda_packages(sh)?.join("bin/consul"))?);
        }
    }
    step("Real lock services", || Ok(harness.run()?))
}

/// Returns whether a command that runs example clients may need Kubernetes or Consul, which are
/// installed from conda-forge, when it is run with these arguments.
fn needs_conda(arguments: &[String]) -> bool {
    let mut names = arguments
        .iter()
        .take_while(|it| *it != "--only")
        .filter(|it| !it.starts_with('-') && it.parse::<u64>().is_err())
        .peekable();
    names.peek().is_none() || names.any(|it| it.contains("client-go") || it == "consul")
}

/// Installs Kubernetes and Consul, which Debian 12 does not package, and returns their directory.
fn conda_packages(sh: &Shell) -> Result<PathBuf> {
    let packages = ["kubernetes-server=1.34.3", "consul=1.7.3"];
    cache::get_or_install(&packages.join("-").replace('=', "-"), |root| {
        ensure!(
            which("micromamba").is_ok(),
            MissingPrerequisite(format!(
                "Kubernetes and Consul are missing. Install micromamba \
                 (https://mamba.readthedocs.io), which does not require root, or put kube-apiserver \
                 and consul on the PATH. To skip them, list other clients: \
                 `cargo xtask conformance clients {}`",
                QUICK_CLIENTS.join(" ")
            ))
        );
        step("Installing Kubernetes and Consul from conda-forge", || {
            let options = ["--yes", "--quiet", "--override-channels", "--channel", "conda-forge"];
            Ok(cmd!(sh, "micromamba create {options...} --prefix {root} {packages...}").run()?)
        })
    })
}

/// Lints and tests the harness, then runs a sample of the conformance tests against real servers
/// and clients.
pub fn test(sh: &Shell) -> Result<()> {
    require_harness(sh)?;
    tools::require_linters(sh)?;
    step("Harness lints and tests", || {
        lint(sh, &["--package", "locksim-harness"])?;
        Ok(cmd!(sh, "cargo test --locked --package locksim-harness").run()?)
    })?;
    run(sh, &[])?;
    let arguments = ["clients", "--sample"].into_iter().chain(QUICK_CLIENTS);
    run(sh, &arguments.map(String::from).collect::<Vec<_>>())
}

/// Runs the recommended code snippets against real servers and emulators.
pub fn test_snippets(sh: &Shell) -> Result<()> {
    packages::require(sh, SNIPPET_PACKAGES)?;
    let packages = tools::python_packages(sh, SNIPPET_REQUIREMENTS)?;
    step("Snippet tests", || {
        Ok(cmd!(sh, "python3 tests/snippets/run.py").env("PYTHONPATH", packages).run()?)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_kubernetes_and_consul_need_conda() {
        assert!(!needs_conda(&QUICK_CLIENTS.map(String::from)));
        assert!(needs_conda(&["consul".into()]) && needs_conda(&["--sample".into()]));
        let campaign = ["--seed", "1", "--runs", "9", "redis-py"].map(String::from);
        assert!(needs_conda(&campaign[..4]) && !needs_conda(&campaign));
    }
}
