//! The threads on which simulations run.
//!
//! Invariant: a panic on one of them reaches the caller, so that no partial result is reported.

use std::sync::atomic::{AtomicUsize, Ordering};

/// The stack of a thread: that of the main thread on Linux.
const STACK_BYTES: usize = 8 << 20;

/// Calls `work` with a stack of `STACK_BYTES`, unless the system refuses a thread.
pub(crate) fn with_large_stack<T: Send + 'static>(work: fn() -> T) -> T {
    match std::thread::Builder::new().stack_size(STACK_BYTES).spawn(work) {
        Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        Err(_) => work(),
    }
}

/// Calls `job` with each number below `count`, on at most `threads` threads.
pub(crate) fn in_parallel(threads: usize, count: usize, job: &(dyn Fn(usize) + Sync)) {
    let next = AtomicUsize::new(0);
    let work = || {
        let numbers = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        numbers.take_while(|number| *number < count).for_each(job);
    };
    std::thread::scope(|scope| {
        for _ in 1..threads.min(count) {
            // If the system refuses a thread, the others do its share.
            _ = std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
        }
        work();
    });
}

/// Returns the number of threads that can run at one time.
pub(crate) fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

#[cfg(test)]
mod tests {
    use std::panic::catch_unwind;
    use std::sync::Barrier;

    use super::*;

    #[test]
    fn a_panic_on_any_thread_reaches_the_caller() {
        assert!(catch_unwind(|| with_large_stack::<()>(|| panic!("a bug"))).is_err());
        let caller = std::thread::current().id();
        for caller_passes in [false, true] {
            let both_started = Barrier::new(2);
            let job = |_| {
                both_started.wait();
                assert_eq!(std::thread::current().id() == caller, caller_passes);
            };
            assert!(catch_unwind(|| in_parallel(2, 2, &job)).is_err());
        }
    }
}
