//! A server that a test starts.

use std::process::{Child, Command};

use crate::Result;

/// A child process that is killed on drop, so that it never outlives the test.
pub struct ChildGuard(pub Child);

impl ChildGuard {
    pub fn spawn(command: &mut Command) -> Result<Self> {
        let child = command.spawn();
        child
            .map(Self)
            .map_err(|error| format!("cannot start {:?}: {error}", command.get_program()))
    }
}

impl Drop for ChildGuard {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
