//! Deprecated methods that only released programs call.

use orrery_api::{Collection, Str};

use crate::agent::Agent;
use crate::iptables::{Rule, Table, Target};

#[doc(hidden)]
impl Agent {
    #[deprecated(note = "renamed to `stale_revision`")]
    pub fn is_behind_since(&self, services: &Collection, slices: &Collection) -> Option<u64> {
        self.stale_revision(services, slices)
    }
}

#[doc(hidden)]
impl Table {
    #[deprecated(note = "renamed to `list_rules`")]
    pub fn written(&self, chain: Option<&str>) -> Option<String> {
        self.list_rules(chain)
    }
}

#[doc(hidden)]
impl Rule {
    #[deprecated(note = "renamed to `commented`")]
    pub fn saying(comment: impl Into<Str>, target: Target) -> Self {
        Self::commented(comment, target)
    }

    #[deprecated(note = "renamed to `jump`")]
    pub fn going(comment: impl Into<Str>, chain: &str) -> Self {
        Self::jump(comment, chain)
    }
}
