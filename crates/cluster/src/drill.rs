//! Troubleshooting drills: inject a hidden fault into a machine for the user to find.
//!
//! Invariant: the fault is derived from the seed and the current moment, so a link replays it
//! without revealing it. Whether it is fixed is determined from the machine's state, however the
//! user fixed it.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Cluster, Installer, Sink};
use orrery_api::types::Node;
use orrery_api::{Key, Resource};
use orrery_machines::diagnosis::{self, Finding, ProblemKind};
use orrery_machines::drills::{DRILLS, Drill};
use orrery_machines::tools::{Effect, ToolResult};
use orrery_sim::{HostId, RecordId};

/// A user action on a drill.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DrillAction {
    /// Injects a random fault.
    Any,
    /// Injects the named fault into the first eligible machine.
    Named(String),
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
    undo_effects: Vec<Effect>,
}

impl Cluster {
    /// Returns the drill in progress.
    pub fn exercise(&self) -> Option<&Exercise> {
        self.exercise.as_deref()
    }

    /// Diagnoses a machine. An untouched machine has no findings.
    pub fn findings(&self, host: HostId) -> Vec<Finding> {
        self.inspect_machine(host, diagnosis::diagnose).unwrap_or_default()
    }

    /// Returns whether a machine has no faults, runs all its processes, and its node is ready.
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

    pub(super) fn drill(&mut self, action: &DrillAction, record: RecordId, sink: &mut impl Sink) {
        if *action == DrillAction::Reveal {
            return self.exercise.iter_mut().for_each(|it| Arc::make_mut(it).is_revealed = true);
        }
        if let Some(last) = self.exercise.take().filter(|it| !self.is_well(it.host)) {
            self.apply_drill_effects(last.host, last.undo_effects.clone(), record, sink);
        }
        let mut rng = self.rng.split(&format!("drill at {}", record.0));
        let (first, host_pick) = match action {
            DrillAction::Any => {
                (rng.below(DRILLS.len() as u64) as usize, rng.below(1 << 16) as usize)
            }
            _ => (0, 0),
        };
        let is_selected = |drill: &&Drill| {
            *action == DrillAction::Any || *action == DrillAction::Named(drill.name.to_owned())
        };
        for drill in DRILLS.iter().cycle().skip(first).take(DRILLS.len()).filter(is_selected) {
            let Some(host) = self.pick_target(drill, host_pick) else { continue };
            self.init_host_files(host);
            if let Some([fault_effects, undo_effects]) =
                self.inspect_machine(host, |ctx| drill.effects(ctx)).flatten()
            {
                self.exercise = Some(Exercise { host, is_revealed: false, undo_effects }.into());
                return self.apply_drill_effects(host, fault_effects, record, sink);
            }
        }
    }

    /// Picks a machine that is eligible for a fault.
    fn pick_target(&self, drill: &Drill, host_pick: usize) -> Option<HostId> {
        let is_manual_install =
            drill.is_for_masters() && self.config.installer == Installer::Manual;
        let is_eligible = |host: &HostId| {
            self.topology.is_master(*host) == drill.is_for_masters()
                && self.network.is_up(*host)
                && (is_manual_install || self.kubelet(*host).is_some())
        };
        let all: Vec<HostId> = self.topology.hosts().filter(is_eligible).collect();
        all.get(host_pick.checked_rem(all.len())?).copied()
    }

    fn apply_drill_effects(
        &mut self,
        host: HostId,
        effects: Vec<Effect>,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        if let Some(files) = Arc::make_mut(&mut self.terminal).host_files_mut(host) {
            files.now = self.now;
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
        match token {
            "any" => Ok(Self::Any),
            "reveal" => Ok(Self::Reveal),
            "undo" => Ok(Self::Undo),
            _ if names.contains(&token) => Ok(Self::Named(token.to_owned())),
            _ => Err(format!("a drill is any, reveal, undo or one of {}", names.join(", "))),
        }
    }
}
