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
pub fn init() {
    let count = thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS);
    // This fails only if no thread can be started, which the first iterator then reports.
    let _ = ThreadPoolBuilder::new().num_threads(count).stack_size(STACK_SIZE).build_global();
}
