//! Troubleshooting drills: inject a hidden fault into a machine for the user to find.
//!
//! Invariant: a session stores the fault as a hash, so a link replays it in any version
//! without revealing it. Whether it is fixed is determined from the machine's state, however the
//! user fixed it.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{AnySink, Cluster, Installer};
use orrery_api::types::Node;
use orrery_api::{Key, Resource};
use orrery_machines::diagnosis::{self, Finding, ProblemKind};
use orrery_machines::drills::{DRILLS, Drill};
use orrery_machines::tools::{Effect, ToolResult};
use orrery_sim::{HostId, RecordId, SharedSort};

/// A user action on a drill.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DrillAction {
    /// Injects a random fault.
    Any,
    /// Injects the named fault into the first eligible machine.
    Named(String),
    /// Injects the fault that `Any` drew when the session was recorded, identified by its hash.
    Drawn(u32),
    /// Reveals the fault.
    Reveal,
    /// Ends the drill, reverting the fault if it is still present.
    Undo,
}

/// A drill in progress.
#[derive(Clone, Debug)]
pub struct Exercise {
    /// The machine with the fault.
    pub host: HostId,

    /// Whether the user has revealed the fault.
    pub is_revealed: bool,
    /// The hash that [`DrillAction::Drawn`] stores.
    hash: u32,
    undo_effects: Vec<Effect>,
}

impl Cluster {
    /// Returns the drill in progress.
    #[doc(hidden)]
    pub fn exercise(&self) -> Option<&Exercise> {
        self.exercise.as_deref()
    }

    /// Diagnoses a machine. An untouched machine has no findings.
    #[doc(hidden)]
    pub fn findings(&self, host: HostId) -> Vec<Finding> {
        self.inspect_machine(host, diagnosis::diagnose).unwrap_or_default()
    }

    /// Returns whether a machine has no faults, runs all its processes, and its node is ready.
    #[doc(hidden)]
    pub fn is_well(&self, host: HostId) -> bool {
        let node = || {
            self.collection(Resource::NODES)?
                .get(&Key::new("", self.topology.name(host)))?
                .get::<Node>()
        };
        self.processes_on(host).into_iter().all(|component| self.is_running(component))
            && self
                .kubelet(host)
                .is_none_or(|it| it.cut_off().is_none() && node().is_some_and(Node::is_ready))
            && self.findings(host).iter().all(|it| it.kind == ProblemKind::IgnoredFlag)
    }

    pub(super) fn drill(&mut self, action: &DrillAction, record: RecordId, sink: &mut AnySink) {
        if *action == DrillAction::Reveal {
            return self.exercise.iter_mut().for_each(|it| Arc::make_mut(it).is_revealed = true);
        }
        if let Some(last) = self.exercise.take().filter(|it| !self.is_well(it.host)) {
            self.apply_drill_effects(last.host, last.undo_effects.clone(), record, sink);
        }
        for (drill, host) in self.drill_candidates(action) {
            self.init_host_files(host);
            if let Some([fault_effects, undo_effects]) =
                self.inspect_machine(host, |ctx| drill.effects(ctx)).flatten()
            {
                let hash = self.drill_hash(drill, host);
                self.exercise =
                    Some(Exercise { host, is_revealed: false, hash, undo_effects }.into());
                self.drills_started += 1;
                return self.apply_drill_effects(host, fault_effects, record, sink);
            }
        }
    }

    /// Returns the fault that `drill any` would inject now, in the form that a session stores.
    pub(super) fn draw_drill(&self) -> DrillAction {
        let mut trial = self.clone();
        trial.drill(&DrillAction::Any, RecordId::NONE, &mut AnySink::Discard);
        trial.exercise.map_or(DrillAction::Any, |exercise| DrillAction::Drawn(exercise.hash))
    }

    /// Returns the faults and machines that an action may choose, in order of preference.
    fn drill_candidates(&self, action: &DrillAction) -> Vec<(&'static Drill, HostId)> {
        let hosts = |drill: &'static Drill| {
            let eligible = move |host: &HostId| self.is_eligible(drill, *host);
            self.topology.hosts().filter(eligible).map(move |host| (drill, host))
        };
        let mut candidates: Vec<_> = DRILLS.iter().flat_map(hosts).collect();
        match action {
            DrillAction::Named(name) => candidates.retain(|(drill, _)| drill.name == name),
            DrillAction::Reveal | DrillAction::Undo => candidates.clear(),
            // Each fault has its own rank, so adding a drill does not reorder the others.
            DrillAction::Any | DrillAction::Drawn(_) => {
                candidates.shared_sort_by_key(|(drill, host)| {
                    let hash = self.drill_hash(drill, *host);
                    let rank = self.rng.nth(drill.name, self.drills_started).next_u64();
                    (*action != DrillAction::Drawn(hash), rank, hash)
                });
            }
        }
        candidates
    }

    /// Hashes a fault and its machine with the seed and the number of drills so far.
    fn drill_hash(&self, drill: &Drill, host: HostId) -> u32 {
        let rng = self.rng.keyed(drill.name, self.topology.name(host));
        rng.nth("drill", self.drills_started).next_u64() as u32
    }

    fn is_eligible(&self, drill: &Drill, host: HostId) -> bool {
        let is_manual_install =
            drill.is_for_masters() && self.config.installer == Installer::Manual;
        self.topology.is_master(host) == drill.is_for_masters()
            && self.sim.network.is_up(host)
            && (is_manual_install || self.kubelet(host).is_some())
    }

    fn apply_drill_effects(
        &mut self,
        host: HostId,
        effects: Vec<Effect>,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        if let Some(files) = Arc::make_mut(&mut self.terminal).host_files_mut(host) {
            files.now = self.sim.now;
        }
        self.apply_tool_effects(
            ToolResult { effects, ..ToolResult::default() },
            host,
            record,
            sink,
        );
        self.sync_host_files(record, sink);
    }
}

impl fmt::Display for DrillAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Any => "any",
            Self::Drawn(hash) => return write!(f, "any-{hash:08x}"),
            Self::Named(name) => name,
            Self::Reveal => "reveal",
            Self::Undo => "undo",
        })
    }
}

impl FromStr for DrillAction {
    type Err = String;

    fn from_str(token: &str) -> Result<Self, String> {
        let names = DRILLS.map(|drill| drill.name);
        if let Some(Ok(hash)) = token.strip_prefix("any-").map(|hex| u32::from_str_radix(hex, 16)) {
            return Ok(Self::Drawn(hash));
        }
        match token {
            "any" => Ok(Self::Any),
            "reveal" => Ok(Self::Reveal),
            "undo" => Ok(Self::Undo),
            _ if names.contains(&token) => Ok(Self::Named(token.to_owned())),
            _ => Err(format!("a drill is any, reveal, undo or one of {}", names.join(", "))),
        }
    }
}
