//! Tests the model and the recommended code snippets against real services.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use which::which;
use xshell::{Cmd, Shell, cmd};

use crate::packages::{self, MissingPrerequisite, Package};
use crate::step::step;
use crate::{cache, conda, tools};

/// The requirements file for the snippet tests.
const SNIPPET_REQUIREMENTS: &str = "tests/snippets/requirements.txt";

const SNIPPET_PACKAGES: &[Package] = &[
    ("postgresql", "/usr/lib/postgresql"),
    ("etcd-server", "etcd"),
    ("etcd-client", "etcdctl"),
    ("jq", "jq"),
    ("python3-pip", "pip3"),
];

const HARNESS_PACKAGES: &[Package] = &[
    ("etcd-server", "etcd"),
    ("etcd-client", "etcdctl"),
    ("redis-server", "redis-server"),
    ("zookeeper", "/usr/share/java/zookeeper.jar"),
    ("postgresql", "/usr/lib/postgresql"),
    ("pgbouncer", "/usr/sbin/pgbouncer"),
    ("openssl", "openssl"),
    ("python3-pip", "/usr/bin/pip3"),
    ("default-jdk-headless", "javac"),
    ("maven", "mvn"),
    ("pyflakes3", "pyflakes3"),
];

/// The clients that the conformance suite runs. They cover every language except Go and need
/// nothing from conda-forge.
const SAMPLE_CLIENTS: [&str; 5] = ["postgres", "redis-py", "node-redlock", "shedlock", "curator"];

fn require_platform() -> Result<()> {
    ensure!(
        cfg!(all(target_os = "linux", target_arch = "x86_64")),
        MissingPrerequisite(
            "the harness requires Linux on x86-64. Use the `rust:bookworm` container.".into()
        )
    );
    Ok(())
}

fn require_servers(sh: &Shell) -> Result<()> {
    tools::require_npm(sh)?;
    packages::require(sh, HARNESS_PACKAGES)
}

/// Runs the harness in `crates/harness`, and shows its output.
pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    Ok(harness(sh, arguments)?.run()?)
}

/// Installs what the harness needs for these arguments, and returns the command that runs it.
fn harness<'a>(sh: &'a Shell, arguments: &[String]) -> Result<Cmd<'a>> {
    require_platform()?;
    let mut harness = cmd!(sh, "cargo run --locked --package locksim-harness -- {arguments...}");
    if arguments == ["lint"] {
        require_servers(sh)?;
        tools::require_npm_packages(sh, "tests/lint")?;
    }
    if let [command, rest @ ..] = arguments
        && ["clients", "fuzz", "replay"].contains(&command.as_str())
        && !rest.iter().any(|argument| argument == "--help" || argument == "-h")
    {
        require_servers(sh)?;
        if needs_conda(rest) && ["kube-apiserver", "consul"].iter().any(|name| which(name).is_err())
        {
            harness = harness
                .env("PATH", tools::prepend_to_path(&conda_packages(sh)?.join("bin/consul"))?);
        }
    }
    Ok(harness)
}

/// Returns whether a command that runs example clients may need Kubernetes or Consul, which are
/// installed from conda-forge, when it is run with these arguments.
fn needs_conda(arguments: &[String]) -> bool {
    let mut names = arguments
        .iter()
        .take_while(|argument| *argument != "--only")
        .filter(|argument| !argument.starts_with('-') && argument.parse::<u64>().is_err())
        .peekable();
    names.peek().is_none() || names.any(|name| name.contains("client-go") || name == "consul")
}

/// Installs Kubernetes and Consul, which Debian 12 does not package, and returns their directory.
fn conda_packages(sh: &Shell) -> Result<PathBuf> {
    let packages = ["kubernetes-server=1.34.3", "consul=1.7.3"];
    cache::get_or_install(&packages.join("-").replace('=', "-"), |root| {
        let manager = conda::find_manager().ok_or_else(|| {
            MissingPrerequisite(format!(
                "Kubernetes and Consul are missing. Install micromamba \
                 (https://mamba.readthedocs.io), which does not require root, or put kube-apiserver \
                 and consul on the PATH. To skip them, list other clients: \
                 `cargo xtask conformance clients {}`",
                SAMPLE_CLIENTS.join(" ")
            ))
        })?;
        step("Installing Kubernetes and Consul from conda-forge", |log| {
            conda::install(sh, log, &manager, root, &packages)
        })
    })
}

/// Tests the harness, runs a sample of the cases against real servers, and lints the example clients.
pub fn test(sh: &Shell) -> Result<()> {
    require_platform()?;
    require_servers(sh)?;
    step("Harness tests", |log| {
        log.run(cmd!(sh, "cargo test --locked --package locksim-harness"))
    })?;
    let arguments = ["clients", "--sample"].into_iter().chain(SAMPLE_CLIENTS);
    let sample = harness(sh, &arguments.map(String::from).collect::<Vec<_>>())?;
    step("Real lock services", |log| log.run(sample))?;

    ensure!(
        which("go").is_ok(),
        MissingPrerequisite("the lints of the example clients need Go: https://go.dev/dl".into())
    );
    let lint = harness(sh, &["lint".into()])?;
    step("Example client lints", |log| log.run(lint))
}

/// Runs the recommended code snippets against real servers and emulators.
pub fn test_snippets(sh: &Shell) -> Result<()> {
    packages::require(sh, SNIPPET_PACKAGES)?;
    let packages = tools::python_packages(sh, SNIPPET_REQUIREMENTS)?;
    step("Snippet tests", |log| {
        log.run(cmd!(sh, "python3 tests/snippets/run.py").env("PYTHONPATH", packages))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_kubernetes_and_consul_need_conda() {
        assert!(!needs_conda(&SAMPLE_CLIENTS.map(String::from)));
        assert!(needs_conda(&["consul".into()]) && needs_conda(&["--sample".into()]));
        let campaign = ["--seed", "1", "--runs", "9", "redis-py"].map(String::from);
        assert!(needs_conda(&campaign[..4]) && !needs_conda(&campaign));
    }
}
