//! Guests: other client-go programs, such as Helm, that run on kubectl's client and step runtime.

use std::fmt::Debug;

use super::step::{Ctx, Flow, Next};
use orrery_api::Str;

/// The task of another program. Like any task, it is plain data.
pub trait Guest: Send + Sync {
    /// Runs the next step.
    fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next>;

    /// Handles Ctrl+C. Returns whether the program goes on, to end by itself.
    fn interrupt(&mut self) -> bool;

    /// Returns the files that its completed steps wrote. A name that ends in `/` is a directory.
    fn written(&self) -> &[(String, Str)];

    fn duplicate(&self) -> Box<dyn Guest>;
}

// A supertrait would keep the `Debug` code of every implementation in the engine.
impl Debug for dyn Guest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Guest")
    }
}

impl Clone for Box<dyn Guest> {
    fn clone(&self) -> Self {
        self.duplicate()
    }
}
