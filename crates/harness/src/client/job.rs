//! What a client does while it holds the lock. All of it blocks the thread that it runs on.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};

use super::standing::{Standing, say, wait_for_go_ahead};
use crate::protocol::{ClientConfig, ClientEventKind, Grant, Why};
use crate::storage::{Answer, Ask, Write};
use crate::time::Stamp;

/// Work is done in slices, since a process that is stopped has the rest of its work still to do: a
/// single long sleep would be over when it wakes.
const SLICE: Duration = Duration::from_millis(2);

/// A slice takes longer than it should on a busy machine. One that took longer than this did so
/// because the process was stopped in it.
const STOPPED: Duration = Duration::from_millis(200);

/// A client's job.
pub struct Job {
    config: ClientConfig,
    number: usize,
    standing: Arc<Standing>,
    storage: BufReader<TcpStream>,
}

impl Job {
    /// A job that is about to be done, with a connection to the storage.
    pub fn connect(config: ClientConfig, number: usize, standing: Arc<Standing>) -> Result<Job> {
        let stream = TcpStream::connect(config.storage).context("there is no storage")?;
        stream.set_nodelay(true)?;
        Ok(Job { config, number, standing, storage: BufReader::new(stream) })
    }

    /// Reads, works, writes.
    pub fn work_through(mut self, grant: Grant) -> Result<()> {
        let Some(until) = self.standing.until() else {
            bail!("the client holds a lock that ends at no time");
        };
        self.standing.hold();
        say(ClientEventKind::Acquired { grant, until });
        wait_for_go_ahead()?;
        let mark = grant.token.filter(|_| self.config.mark);
        let ask = Ask::Read { token: mark, value: self.config.value.clone() };
        let Answer::Version(version) = self.ask(&ask)? else {
            bail!("the storage answers something else than it was asked");
        };
        say(ClientEventKind::Read { version });
        wait_for_go_ahead()?;

        if let Some(why) = self.work() {
            say(ClientEventKind::GaveUp { why });
            return Ok(());
        }
        if self.config.check {
            let good = self.standing.is_good();
            say(ClientEventKind::Checked { good });
            wait_for_go_ahead()?;
            if !good {
                say(ClientEventKind::GaveUp { why: Why::LeaseOver });
                return Ok(());
            }
        }

        say(ClientEventKind::AboutToWrite);
        wait_for_go_ahead()?;
        let value = self.config.value.clone();
        let (token, client, sent) = (grant.token, self.number, Stamp::now());
        say(ClientEventKind::WriteSent);
        let write = Write { client, token, value, base: version, sent };
        let Answer::Accepted(accepted) = self.ask(&Ask::Write(write))? else {
            bail!("the storage answers something else than it was asked");
        };
        say(ClientEventKind::WriteAnswered { accepted });
        Ok(())
    }

    /// Works, unless the client is to obey and there is a reason to stop.
    fn work(&self) -> Option<Why> {
        let mut left = self.config.work;
        while !left.is_zero() {
            if self.config.obey && !self.standing.is_good() {
                return Some(Why::Obeyed);
            }
            if self.config.obey && self.standing.is_in_doubt() {
                return Some(Why::InDoubt);
            }
            let slice = left.min(SLICE);
            let begin = Stamp::now();
            sleep(slice);
            let took = Stamp::now().since(begin);
            left = left.saturating_sub(if took < STOPPED { took } else { slice });
        }
        None
    }

    fn ask(&mut self, ask: &Ask) -> Result<Answer> {
        let mut line = serde_json::to_vec(ask)?;
        line.push(b'\n');
        self.storage.get_mut().write_all(&line)?;
        let mut answer = String::new();
        self.storage.read_line(&mut answer)?;
        serde_json::from_str(&answer).context("the storage does not answer")
    }
}
