//! The threads on which files are read and homework is graded.

use std::num::NonZero;
use std::thread;

use rayon::ThreadPoolBuilder;

/// The largest number of threads. The allocator reserves address space for each, which counts
/// against `ulimit -v`.
const MAX_THREADS: usize = 8;

/// The size of each thread's stack, in bytes, which is that of the main thread on Linux.
const STACK_SIZE: usize = 8 << 20;

/// Sets up the threads that parallel iterators use.
///
/// # Errors
///
/// Returns a message if the threads cannot be started.
pub fn init() -> Result<(), String> {
    let count = thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS);
    let pool = ThreadPoolBuilder::new().num_threads(count).stack_size(STACK_SIZE);
    pool.build_global().map_err(|error| format!("cannot start {count} threads: {error}"))
}
