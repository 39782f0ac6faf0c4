//! A real PostgreSQL row, which the harness reads and writes on behalf of the example clients.
//!
//! The harness runs the read when a client reports that it has acquired the lock, and the write when
//! the client reports that it writes. PostgreSQL alone decides whether to accept a write.

use std::cell::{Cell, RefCell};
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use locksim_conformance::clients::Case;
use locksim_conformance::history::Action;
use locksim_conformance::storage::Statements;
use locksim_conformance::trigger::{Breakpoint, Trigger};
use locksim_model::{ClientId, Route, Setup, StorageCheckKind, Target};
use locksim_params::Keyword;
use tokio::time::sleep;

use crate::backend::{Backend, LOCK_NAME};
use crate::sandbox::Sandbox;
use crate::servers::postgres::query;

/// Returns whether `setup` has a check or a fault that means nothing without real storage.
pub fn is_required(setup: &Setup) -> bool {
    let mut targets = setup.faults.iter().map(|fault| fault.target);
    setup.check.kind() != StorageCheckKind::Unchecked
        || targets.any(|target| matches!(target, Target::Message(_, Route::ToStorage)))
}

/// The row of one run.
pub struct Row {
    database: SocketAddr,
    id: String,
    check: StorageCheckKind,
    statements: Statements,
    write_delays: [Cell<Duration>; ClientId::MAX],
    tokens: RefCell<Vec<u64>>,
    /// The version of PostgreSQL.
    pub version: String,
}

/// The write that a client will send, with the token and the value that it has read.
pub struct PendingWrite {
    client: ClientId,
    statement: String,
}

impl Row {
    /// Inserts an empty row. Fails if `case` cannot be run with real storage.
    pub async fn create(sandbox: &Sandbox, database: SocketAddr, case: &Case) -> Result<Row> {
        let setup = *case.resolved().setup();
        let check = setup.check.kind();
        ensure!(!setup.workload.kind().repeats(), "real storage requires workload=update");
        // A client waits for the reply to its write at that breakpoint.
        let is_at_release =
            |trigger| matches!(trigger, Trigger::Breakpoint { point: Breakpoint::Release, .. });
        ensure!(
            !case.triggers().into_iter().any(is_at_release),
            "with real storage, a fault cannot start at “unlock”"
        );
        let statements = Statements::of(setup.check).with_context(|| {
            format!(
                "storage={} cannot be run; use any, fencing, conditional or value",
                check.keyword()
            )
        })?;
        let version = "SELECT split_part(version(), ' ', 2)";
        Ok(Row {
            database,
            id: query(sandbox, database, "INSERT INTO report DEFAULT VALUES RETURNING id").await?,
            check,
            statements,
            write_delays: Default::default(),
            tokens: RefCell::default(),
            version: query(sandbox, database, version).await?,
        })
    }

    /// Reads the row for `client`, which has just acquired the lock from `backend`.
    pub async fn read(
        &self,
        sandbox: &Sandbox,
        backend: &mut Backend,
        client: ClientId,
    ) -> Result<PendingWrite> {
        let mut parameters = vec![(":id", self.id.clone())];
        if self.check == StorageCheckKind::Fencing {
            let token = backend.servers()?.holder_token(sandbox, LOCK_NAME).await?;
            let mut tokens = self.tokens.borrow_mut();
            ensure!(
                !tokens.contains(&token),
                "client {client} lost the lock before its token was read"
            );
            tokens.push(token);
            parameters.push((":token", token.to_string()));
        } else if self.check == StorageCheckKind::LockValue {
            parameters.push((":holder", backend.servers()?.lock_value(LOCK_NAME).await?));
        }
        let columns =
            query(sandbox, self.database, &bind(&self.statements.read, &parameters)).await?;
        let (body, version) = columns.split_once('|').unwrap_or((&columns, ""));
        parameters.extend([(":body", format!("{body}{client}")), (":version", version.into())]);
        Ok(PendingWrite { client, statement: bind(&self.statements.write, &parameters) })
    }

    /// Delays the client's next write.
    pub fn delay_write(&self, client: ClientId, by: Duration) {
        self.write_delays[client.index()].set(by);
    }

    /// Sends a write, and returns [`Action::Writes`] or [`Action::WriteRejected`].
    pub async fn write(&self, sandbox: &Sandbox, write: PendingWrite) -> Result<Action> {
        sleep(self.write_delays[write.client.index()].take()).await;
        match query(sandbox, self.database, &write.statement).await?.as_str() {
            "UPDATE 1" => Ok(Action::Writes),
            "UPDATE 0" => Ok(Action::WriteRejected),
            reply => bail!("unexpected reply to a write: {reply}"),
        }
    }

    /// Returns the stored value.
    pub async fn body(&self, sandbox: &Sandbox) -> Result<String> {
        query(sandbox, self.database, &format!("SELECT body FROM report WHERE id = {}", self.id))
            .await
    }

    /// Returns the fencing tokens, in the order in which the clients acquired the lock.
    pub fn into_tokens(self) -> Vec<u64> {
        self.tokens.into_inner()
    }
}

/// Replaces each named parameter with a literal, whose type PostgreSQL infers.
fn bind(statement: &str, parameters: &[(&str, String)]) -> String {
    parameters.iter().fold(statement.into(), |sql, (name, value)| {
        sql.replace(name, &format!("'{}'", value.replace('\'', "''")))
    })
}
