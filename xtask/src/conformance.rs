//! Tests the model, and the code that the page recommends, on real services.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::packages::{self, Missing, Package};
use crate::step::step;
use crate::{check, tools};

const LOCK_SERVICES: [Package; 4] = [
    ("etcd-server", "etcd"),
    ("redis-server", "redis-server"),
    ("zookeeper", "/usr/share/java/zookeeper.jar"),
    ("default-jre-headless", "java"),
];

/// The harness needs these to compile its client of etcd.
const PROTOC: [Package; 2] = [
    ("protobuf-compiler", "protoc"),
    ("libprotobuf-dev", "/usr/include/google/protobuf/descriptor.proto"),
];

const FOR_SNIPPETS: &[Package] = &[
    ("postgresql", "/usr/lib/postgresql"),
    ("golang-go", "go"),
    ("golang-etcd-server-dev", "/usr/share/gocode/src/go.etcd.io/etcd/clientv3"),
    ("golang-github-lib-pq-dev", "/usr/share/gocode/src/github.com/lib/pq"),
    ("golang-github-aws-aws-sdk-go-v2-dev", "/usr/share/gocode/src/github.com/aws/aws-sdk-go-v2"),
    ("default-jdk-headless", "javac"),
    ("libcurator-recipes-java", "/usr/share/java/curator-recipes.jar"),
    ("libpostgresql-jdbc-java", "/usr/share/java/postgresql.jar"),
    ("python3-pip", "pip3"),
];

fn require_harness(sh: &Shell) -> Result<()> {
    ensure!(
        cfg!(all(target_os = "linux", target_arch = "x86_64")),
        Missing("it needs Linux on x86-64. Use the container `rust:bookworm`.".into())
    );
    packages::require(sh, &[&LOCK_SERVICES[..], &PROTOC].concat())
}

/// Runs the program in `conformance`. Without arguments, it tries a sample of the table.
pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    require_harness(sh)?;
    step("Real lock services", || {
        Ok(cmd!(sh, "cargo run --quiet --locked --package conformance -- {arguments...}").run()?)
    })
}

/// Checks the harness itself, and then tries the sample.
pub fn test(sh: &Shell) -> Result<()> {
    require_harness(sh)?;
    tools::require_linters(sh)?;
    step("Lints and tests of the harness", || {
        check::lint(sh, &["--package", "conformance"])?;
        Ok(cmd!(sh, "cargo test --locked --package conformance").run()?)
    })?;
    run(sh, &[])
}

/// Runs the code that the page recommends, on real servers and on emulators.
pub fn test_snippets(sh: &Shell) -> Result<()> {
    packages::require(sh, &[&LOCK_SERVICES, FOR_SNIPPETS].concat())?;
    let packages = tools::python_packages(sh, "tests/snippets/requirements.txt")?;
    step("The code that the page recommends", || {
        Ok(cmd!(sh, "python3 tests/snippets/run.py").env("PYTHONPATH", packages).run()?)
    })
}
