//! What one run of the harness has for itself: an address on this machine, a folder, and a process
//! that cleans up.
//!
//! That process is the janitor. It waits for the harness to end, in whatever way that happens, and
//! then ends everything that the harness has started. So it cleans up in the same way after a good
//! run, after a failure, after Ctrl-C, and after `kill -9`.

use std::ffi::OsStr;
use std::fs;
use std::io::Read as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use rustix::process::{Pid, Signal, geteuid, getpid, kill_process};
use tokio::sync::{Mutex, MutexGuard};

/// The first word of the janitor's command line.
pub const JANITOR_SUBCOMMAND: &str = "janitor";

/// Runs a program that ignores the usual signals to end. So a command that ends all processes with
/// the name of the harness does not end the janitor first.
const IGNORE_SIGNALS_SCRIPT: &str = "trap '' HUP INT TERM; exec \"$@\"";

/// What a run of the harness has to itself.
#[derive(Debug)]
pub struct Sandbox {
    ip: IpAddr,
    folder: PathBuf,
    /// Counts addresses and folders. All parts of a sandbox share it.
    counter: Arc<AtomicU32>,
    /// Locked by the run that is starting its servers.
    startup_lock: Mutex<()>,
    janitor: Option<(Child, ChildStdin)>,
}

impl Sandbox {
    /// Makes the folder and starts the janitor.
    ///
    /// # Errors
    ///
    /// If there is no place for temporary files, or no janitor can be started.
    pub fn new() -> Result<Sandbox> {
        let folder = tempfile::Builder::new()
            .prefix("lock-simulator-")
            .tempdir_in(temp_root().canonicalize()?)
            .context("no temporary folder can be made; set TMPDIR to a place that is writable")?;
        let program = std::env::current_exe().context("the harness does not find itself")?;
        let mut janitor = Command::new("/bin/sh")
            .args(["-c", IGNORE_SIGNALS_SCRIPT, "sh"])
            .arg(program)
            .arg(JANITOR_SUBCOMMAND)
            .arg(folder.path())
            .stdin(Stdio::piped())
            // Ctrl-C in a terminal goes to a whole group, and is not meant for the janitor.
            .process_group(0)
            .spawn()
            .context("the janitor cannot be started")?;
        let Some(stdin) = janitor.stdin.take() else {
            bail!("the janitor does not listen");
        };
        // From here on the folder is the janitor's to remove.
        let folder = folder.keep().canonicalize()?;
        let ip = loopback_ip_for(getpid());
        let counter = Arc::default();
        let startup_lock = Mutex::new(());
        Ok(Sandbox { ip, folder, counter, startup_lock, janitor: Some((janitor, stdin)) })
    }

    /// A sandbox within this one, which can be [cleared](Sandbox::clean_up) by itself.
    ///
    /// # Errors
    ///
    /// If its folder cannot be made.
    pub fn create_child(&self) -> Result<Sandbox> {
        let (folder, counter) = (self.create_dir("part")?, self.counter.clone());
        Ok(Sandbox { ip: self.ip, folder, counter, startup_lock: Mutex::new(()), janitor: None })
    }

    /// Ends all that runs in it, and removes its files.
    ///
    /// # Errors
    ///
    /// If they cannot be removed.
    pub async fn clean_up(&self) -> Result<()> {
        let folder = self.folder.clone();
        tokio::task::spawn_blocking(move || kill_and_remove(&folder)).await?
    }

    /// The run's own address: all of 127.0.0.0/8 is this machine, and each run takes another part
    /// of it, so that ports need not be shared.
    pub fn ip(&self) -> IpAddr {
        self.ip
    }

    /// Waits until this run may start its servers. Runs do that one after the other, since several
    /// starts at once would disturb the runs that go on.
    pub async fn lock_startup(&self) -> MutexGuard<'_, ()> {
        self.startup_lock.lock().await
    }

    /// An address that nobody else uses.
    pub fn allocate_address(&self) -> SocketAddr {
        // Linux hands out the ports from 32,768 on by itself.
        let number = self.counter.fetch_add(1, Ordering::Relaxed) % 22_000;
        SocketAddr::new(self.ip, 10_000 + number as u16)
    }

    /// Makes a new folder, whose name begins with `name`.
    ///
    /// # Errors
    ///
    /// If it cannot be made.
    pub fn create_dir(&self, name: &str) -> Result<PathBuf> {
        let number = self.counter.fetch_add(1, Ordering::Relaxed);
        let folder = self.folder.join(format!("{name}-{number}"));
        fs::create_dir(&folder).with_context(|| format!("cannot make {}", folder.display()))?;
        Ok(folder)
    }

    /// A program that ends with the run at the latest. The janitor knows it by the folder that it
    /// works in.
    pub fn command(&self, program: impl AsRef<OsStr>) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(program);
        command.current_dir(&self.folder).kill_on_drop(true);
        command
    }

    /// The same, but it works in `folder`, and not as root. PostgreSQL and PgBouncer insist on that.
    ///
    /// # Errors
    ///
    /// If the folder cannot be given away.
    pub fn unprivileged_command(
        &self,
        program: impl AsRef<OsStr>,
        folder: &Path,
    ) -> Result<tokio::process::Command> {
        const NOBODY_ID: u32 = 65_534;
        let mut command = self.command(program);
        command.current_dir(folder);
        if geteuid().is_root() {
            std::os::unix::fs::chown(folder, Some(NOBODY_ID), Some(NOBODY_ID))?;
            command.uid(NOBODY_ID).gid(NOBODY_ID);
        }
        Ok(command)
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        if let Some((mut janitor, stdin)) = self.janitor.take() {
            drop(stdin);
            // If it is gone already, there is nobody to wait for.
            let _ = janitor.wait();
        }
    }
}

/// Where temporary files go: into memory, unless TMPDIR is set. etcd waits for the disk with every
/// write, which takes a second now and then when others use the disk too.
fn temp_root() -> PathBuf {
    let memory = Path::new("/dev/shm");
    if std::env::var_os("TMPDIR").is_none() && memory.is_dir() {
        return memory.to_owned();
    }
    std::env::temp_dir()
}

/// An address that belongs to one process: its number is written into the last three bytes.
fn loopback_ip_for(process: Pid) -> IpAddr {
    let [_, high, middle, low] = process.as_raw_nonzero().get().to_be_bytes();
    // Other programs use 127.0.x.x. Process numbers go up to four million, which leaves this bit
    // free.
    Ipv4Addr::new(127, 64 | high, middle, low).into()
}

/// Waits until the harness is gone, and clears up after it. This is all that the janitor does.
///
/// # Errors
///
/// If the folder cannot be removed.
pub fn run_janitor(folder: &Path) -> Result<()> {
    // Nothing is ever written. The read ends when the harness closes its end.
    let _ = std::io::stdin().read_to_end(&mut Vec::new());
    kill_and_remove(folder)
}

fn kill_and_remove(folder: &Path) -> Result<()> {
    // A process may be just starting another one, so it takes two looks in a row that find none.
    let mut quiet = 0;
    while quiet < 2 {
        let left = processes_in(folder);
        quiet = if left.is_empty() { quiet + 1 } else { 0 };
        for process in left {
            // The process may have ended by itself meanwhile.
            let _ = kill_process(process, Signal::KILL);
        }
        sleep(Duration::from_millis(20));
    }
    fs::remove_dir_all(folder).with_context(|| format!("cannot remove {}", folder.display()))
}

/// The processes that work in a folder.
pub fn processes_in(folder: &Path) -> Vec<Pid> {
    let Ok(processes) = fs::read_dir("/proc") else {
        return Vec::new();
    };
    let works_here = |process: &Pid| {
        let place = fs::read_link(format!("/proc/{process}/cwd"));
        place.is_ok_and(|place| place.starts_with(folder))
    };
    processes
        .flatten()
        .filter_map(|entry| Pid::from_raw(entry.file_name().to_str()?.parse().ok()?))
        .filter(works_here)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_processes_have_two_addresses() {
        let address = |process| loopback_ip_for(Pid::from_raw(process).expect("a process"));
        assert_eq!(address(300), Ipv4Addr::new(127, 64, 1, 44));
        assert_eq!(address(4_194_303), Ipv4Addr::new(127, 127, 255, 255));
    }
}
