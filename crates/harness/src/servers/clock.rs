//! Adjusts the wall clock of a running process.
//!
//! Programs read the time through the vDSO, which the kernel maps into every process. That includes
//! Go programs, which bypass the C library. The mapping is copy-on-write, so patching it affects
//! only one process. This module replaces three vDSO functions with versions that make the system
//! call and add an offset to the wall-clock time. Writing a new offset sets the clock. The
//! monotonic clock is unaffected. Works only on x86-64 Linux.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::FileExt as _;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use locksim_model::fault::ClockDirection;
use object::{Object as _, ObjectSymbol as _};
use rustix::process::{Pid, Signal, kill_process};
use tokio::time::sleep;

/// The position, in bytes from the start of a patch, at which the clock offset is stored.
const OFFSET_SLOT: u64 = 32;

const ENDBR64: &[u8] = &[0xf3, 0x0f, 0x1e, 0xfa];
const JMP_REL32: u8 = 0xe9;

/// A vDSO function and the machine code that replaces it.
struct VdsoPatch {
    name: &'static str,
    code: &'static [u8],
}

const VDSO_PATCHES: [VdsoPatch; 3] = [
    VdsoPatch {
        name: "__vdso_clock_gettime",
        code: &[
            0xb8, 0xe4, 0x00, 0x00, 0x00, //       mov  eax, 228 (clock_gettime)
            0x0f, 0x05, //                         syscall
            0x85, 0xff, //                         test edi, edi (CLOCK_REALTIME)
            0x74, 0x05, //                         je   add
            0x83, 0xff, 0x05, //                   cmp  edi, 5 (CLOCK_REALTIME_COARSE)
            0x75, 0x0a, //                         jne  done
            0x48, 0x8b, 0x0d, 9, 0x00, 0x00, 0x00, // add: mov rcx, [offset]
            0x48, 0x01, 0x0e, //                   add  [rsi], rcx
            0xc3, //                               done: ret
        ],
    },
    VdsoPatch {
        name: "__vdso_gettimeofday",
        code: &[
            0xb8, 0x60, 0x00, 0x00, 0x00, //        mov  eax, 96 (gettimeofday)
            0x0f, 0x05, //                          syscall
            0x48, 0x85, 0xff, //                    test rdi, rdi
            0x74, 0x0a, //                          je   done
            0x48, 0x8b, 0x0d, 13, 0x00, 0x00, 0x00, // mov rcx, [offset]
            0x48, 0x01, 0x0f, //                    add  [rdi], rcx
            0xc3, //                                done: ret
        ],
    },
    VdsoPatch {
        name: "__vdso_time",
        code: &[
            0xb8, 0xc9, 0x00, 0x00, 0x00, //        mov  eax, 201 (time)
            0x0f, 0x05, //                          syscall
            0x48, 0x03, 0x05, 18, 0x00, 0x00, 0x00, // add rax, [offset]
            0x48, 0x85, 0xff, //                    test rdi, rdi
            0x74, 0x03, //                          je   done
            0x48, 0x89, 0x07, //                    mov  [rdi], rax
            0xc3, //                                done: ret
        ],
    },
];

/// A handle for adjusting the wall clock of a process.
pub struct ProcessClock {
    memory: File,
    offset_addresses: Vec<u64>,
    /// The number of seconds by which the clock is ahead of the system clock.
    offset_seconds: i64,
}

impl ProcessClock {
    /// Patches a process so that its clock can be adjusted. The offset starts at zero.
    ///
    /// # Errors
    ///
    /// Fails if the platform or the kernel does not allow the patch.
    pub async fn attach(process: Pid) -> Result<ProcessClock> {
        ensure!(
            cfg!(all(target_os = "linux", target_arch = "x86_64")),
            "clock jumps are supported only on x86-64 Linux"
        );
        let (begin, end) = vdso_range(process)?;
        let memory = File::options()
            .read(true)
            .write(true)
            .open(format!("/proc/{process}/mem"))
            .context("failed to open the process's memory")?;
        let mut page = vec![0; (end - begin) as usize];
        memory.read_exact_at(&mut page, begin).context("failed to read the vDSO")?;
        let functions = object::File::parse(page.as_slice()).context("failed to parse the vDSO")?;

        pause_outside_range(process, begin..end).await?;
        let written = patch_vdso(&memory, begin, &functions);
        kill_process(process, Signal::CONT)?;
        let offset_addresses = written.context("clock faults are unavailable on this kernel")?;
        Ok(ProcessClock { memory, offset_addresses, offset_seconds: 0 })
    }

    /// Returns how many seconds the clock has been set ahead of the system clock.
    pub fn offset_seconds(&self) -> i64 {
        self.offset_seconds
    }

    /// Sets the clock forward or back.
    ///
    /// # Errors
    ///
    /// Fails if `by` is not a whole number of seconds, or if the process has exited.
    pub fn jump(&mut self, direction: ClockDirection, by: Duration) -> Result<()> {
        ensure!(by.subsec_nanos() == 0, "a clock jump must be a whole number of seconds");
        self.offset_seconds += match direction {
            ClockDirection::Forward => by.as_secs() as i64,
            ClockDirection::Backward => -(by.as_secs() as i64),
        };
        for &address in &self.offset_addresses {
            self.memory
                .write_all_at(&self.offset_seconds.to_le_bytes(), address)
                .context("the process exited before its clock could be set")?;
        }
        Ok(())
    }
}

/// Returns the start and end addresses of a process's vDSO.
fn vdso_range(process: Pid) -> Result<(u64, u64)> {
    let maps = fs::read_to_string(format!("/proc/{process}/maps"))?;
    let line = maps.lines().find(|line| line.ends_with("[vdso]"));
    let range = line.and_then(|line| line.split_whitespace().next()?.split_once('-'));
    let (begin, end) = range.context("the process has no vDSO")?;
    Ok((u64::from_str_radix(begin, 16)?, u64::from_str_radix(end, 16)?))
}

/// Patches the vDSO functions, and returns the address at which each one stores its clock offset.
fn patch_vdso(memory: &File, begin: u64, functions: &object::File) -> Result<Vec<u64>> {
    let mut offsets = Vec::new();
    for VdsoPatch { name, code } in VDSO_PATCHES {
        let symbol = functions.dynamic_symbols().find(|symbol| symbol.name() == Ok(name));
        let symbol = symbol.with_context(|| format!("the vDSO has no {name}"))?;
        let mut patch = code.to_vec();
        patch.resize(OFFSET_SLOT as usize + size_of::<u64>(), 0);
        let mut address = begin + symbol.address();
        if symbol.size() < patch.len() as u64 {
            let mut stub = vec![0; symbol.size() as usize];
            memory.read_exact_at(&mut stub, address)?;
            address = jump_target(address, &stub)
                .with_context(|| format!("{name} is too short to patch"))?;
        }
        memory.write_all_at(&patch, address)?;
        offsets.push(address + OFFSET_SLOT);
    }
    Ok(offsets)
}

/// Returns where the function at `address` jumps, if its code is a single jump. Some kernels export
/// only such a stub, and keep the implementation in a function without a symbol.
fn jump_target(address: u64, code: &[u8]) -> Option<u64> {
    let displacement = code.strip_prefix(ENDBR64).unwrap_or(code).strip_prefix(&[JMP_REL32])?;
    let displacement = i32::from_le_bytes(displacement.try_into().ok()?);
    (address + code.len() as u64).checked_add_signed(displacement.into())
}

/// Stops a process at a point where none of its threads is executing in the address range.
async fn pause_outside_range(process: Pid, addresses: std::ops::Range<u64>) -> Result<()> {
    for _ in 0..100 {
        kill_process(process, Signal::STOP)?;
        sleep(Duration::from_millis(2)).await;
        if !is_executing_in(process, &addresses)? {
            return Ok(());
        }
        kill_process(process, Signal::CONT)?;
        sleep(Duration::from_millis(1)).await;
    }
    bail!("failed to stop the process outside the vDSO")
}

/// Returns whether any thread of a stopped process may be executing in the address range.
fn is_executing_in(process: Pid, addresses: &std::ops::Range<u64>) -> Result<bool> {
    for thread in fs::read_dir(format!("/proc/{process}/task"))? {
        // The last field is the thread's program counter, unless the thread is still running.
        let status = match fs::read_to_string(thread?.path().join("syscall")) {
            Ok(status) => status,
            // The thread has exited in the meantime.
            Err(error) if error.kind() == ErrorKind::NotFound => continue,
            Err(error) => return Err(error).context("failed to read the thread's state"),
        };
        let counter = status.trim().rsplit(' ').next().and_then(|field| field.strip_prefix("0x"));
        match counter.and_then(|counter| u64::from_str_radix(counter, 16).ok()) {
            Some(counter) if !addresses.contains(&counter) => {}
            Some(_) | None => return Ok(true),
        }
    }
    Ok(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn follows_a_stub_only_if_it_is_a_single_jump() {
        let back = [JMP_REL32, 0xfb, 0xfe, 0xff, 0xff];
        assert_eq!(jump_target(0x1000, &back), Some(0xf00));
        assert_eq!(jump_target(0x1000, &[ENDBR64, &back].concat()), Some(0xf04));
        assert_eq!(jump_target(0x1000, &[&[0x55], &back[..]].concat()), None);
    }
}
