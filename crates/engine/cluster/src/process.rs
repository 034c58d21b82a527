//! Process slots: the state of a component that can be started and stopped.

use super::event::Process;
use super::topology::Component;
use orrery_sim::{Fingerprint, Shared, unshared};

/// A process that may or may not be running. Clones share its state copy-on-write.
#[derive(Clone, Debug)]
pub(crate) struct Slot<T> {
    running: Option<Shared<T>>,
    incarnation: u16,
}

impl<T: Clone> Slot<T> {
    /// Returns a slot whose process has never been started.
    pub(crate) const fn empty() -> Self {
        Self { running: None, incarnation: 0 }
    }

    /// Returns the process, if it is running.
    pub(crate) fn get(&self) -> Option<&T> {
        self.running.as_deref()
    }

    /// Returns the process for mutation, if it is running.
    #[inline]
    pub(crate) fn get_mut(&mut self) -> Option<&mut T> {
        self.running.as_mut().map(unshared)
    }

    /// Returns the number of times the process has been started.
    pub(crate) const fn incarnation(&self) -> u16 {
        self.incarnation
    }

    /// Returns the latest run of `component`, whose slot this is.
    pub(crate) const fn process(&self, component: Component) -> Process {
        Process { component, incarnation: self.incarnation }
    }

    pub(crate) fn start(&mut self, process: T) {
        self.running = Some(Shared::new(process));
        self.incarnation = self.incarnation.wrapping_add(1);
    }

    /// Stops the process and returns its final state.
    pub(crate) fn stop(&mut self) -> Option<T> {
        self.running.take().map(Shared::unwrap_or_clone)
    }

    /// Hashes whether the process is running and how often it was started.
    pub(crate) fn hash_into(&self, hash: &mut Fingerprint) {
        hash.u64(u64::from(self.incarnation) << 1 | u64::from(self.running.is_some()));
    }
}
