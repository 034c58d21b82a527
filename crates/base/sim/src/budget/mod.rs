//! The resource budget of every interpreter and parser that runs user input.
//!
//! Invariant: input that exceeds the budget fails with [`Exceeded`], which names the limit. A
//! result is never truncated silently.

mod lookahead;

use std::fmt;

use crate::Printout;

pub use lookahead::{Lookahead, search_steps};

/// Maximum nesting or recursion depth. It fits the 1 MB stack of WebAssembly.
pub const DEPTH_MAX: usize = 100;
/// Maximum number of evaluation steps of one command.
pub const STEPS_MAX: u64 = 10_000_000;
/// Maximum number of bytes that one command may build or one file may hold.
pub const BYTES_MAX: usize = 32 << 20;

/// The limit that an input exceeded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exceeded {
    Depth,
    Steps,
    Bytes,
}

/// The words alone. A program prints it as a [`Printout`], which keeps the cause.
impl fmt::Display for Exceeded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("simulation limit exceeded: more than ")?;
        match self {
            Self::Depth => write!(f, "{DEPTH_MAX} levels of nesting"),
            Self::Steps => write!(f, "{STEPS_MAX} steps"),
            Self::Bytes => write!(f, "{} MiB of data", BYTES_MAX >> 20),
        }
    }
}

impl std::error::Error for Exceeded {}

impl Exceeded {
    /// Returns the error with which a program declines its input.
    pub fn printout(self) -> Printout {
        Printout::declined(self.to_string())
    }
}

/// The depth, steps and bytes that one command has used.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Budget {
    depth: usize,
    steps: u64,
    bytes: usize,
}

impl Budget {
    /// Enters one level of nesting. After a success, the caller must call [`Budget::leave`].
    pub fn enter(&mut self) -> Result<(), Exceeded> {
        check_depth(self.depth + 1)?;
        self.depth += 1;
        Ok(())
    }

    pub fn leave(&mut self) {
        self.depth = self.depth.saturating_sub(1);
    }

    /// Charges `steps` before the work is done.
    pub fn step(&mut self, steps: u64) -> Result<(), Exceeded> {
        self.steps = self.steps.saturating_add(steps);
        if self.steps > STEPS_MAX { Err(Exceeded::Steps) } else { Ok(()) }
    }

    /// Charges `bytes` before they are allocated.
    pub fn allocate(&mut self, bytes: usize) -> Result<(), Exceeded> {
        self.bytes = self.bytes.saturating_add(bytes);
        check_size(self.bytes)
    }
}

/// Checks a depth that the caller counts itself.
pub fn check_depth(depth: usize) -> Result<(), Exceeded> {
    if depth > DEPTH_MAX { Err(Exceeded::Depth) } else { Ok(()) }
}

/// Checks the size of one value or file.
pub fn check_size(bytes: usize) -> Result<(), Exceeded> {
    if bytes > BYTES_MAX { Err(Exceeded::Bytes) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_limit_is_inclusive_and_named() {
        let mut budget = Budget::default();
        (0..DEPTH_MAX).for_each(|_| budget.enter().unwrap());
        assert_eq!(budget.enter(), Err(Exceeded::Depth));
        budget.leave();
        assert_eq!(budget.enter(), Ok(()));
        assert_eq!((budget.step(STEPS_MAX), budget.step(1)), (Ok(()), Err(Exceeded::Steps)));
        assert_eq!(budget.allocate(BYTES_MAX), Ok(()));
        let error = budget.allocate(usize::MAX).unwrap_err();
        let expected = "simulation limit exceeded: more than 32 MiB of data";
        assert_eq!(error.printout(), Printout::declined(expected));
    }
}
