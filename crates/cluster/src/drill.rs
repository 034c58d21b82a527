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
use orrery_machines::diagnosis::{self, Ailment, Finding};
use orrery_machines::drills::{DRILLS, Drill};
use orrery_machines::tools::{Deed, Outcome};
use orrery_sim::{HostId, RecordId};

/// A user action on a drill.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DrillDeed {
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
    undoing: Vec<Deed>,
}

impl Cluster {
    /// Returns the drill in progress.
    pub fn exercise(&self) -> Option<&Exercise> {
        self.exercise.as_deref()
    }

    /// Diagnoses a machine. An untouched machine has no findings.
    pub fn findings(&self, host: HostId) -> Vec<Finding> {
        self.look_into(host, diagnosis::examine).unwrap_or_default()
    }

    /// Returns whether a machine has no faults, runs all its processes, and its node is ready.
    pub fn is_well(&self, host: HostId) -> bool {
        let node = || {
            self.collection(Resource::NODES)?
                .get(&Key::new("", self.places.name(host)))?
                .get::<Node>()
        };
        self.processes_on(host).into_iter().all(|component| self.is_running(component))
            && self
                .kubelet(host)
                .is_none_or(|it| it.cut_off().is_none() && node().is_some_and(Node::is_ready))
            && self.findings(host).iter().all(|it| it.ailment == Ailment::NoEffect)
    }

    pub(super) fn drill(&mut self, deed: &DrillDeed, record: RecordId, sink: &mut impl Sink) {
        if *deed == DrillDeed::Reveal {
            return self.exercise.iter_mut().for_each(|it| Arc::make_mut(it).is_revealed = true);
        }
        if let Some(last) = self.exercise.take().filter(|it| !self.is_well(it.host)) {
            self.befall(last.host, last.undoing.clone(), record, sink);
        }
        let mut luck = self.rng.split(&format!("drill at {}", record.0));
        let (first, lot) = match deed {
            DrillDeed::Any => {
                (luck.below(DRILLS.len() as u64) as usize, luck.below(1 << 16) as usize)
            }
            _ => (0, 0),
        };
        let is_meant = |drill: &&Drill| {
            *deed == DrillDeed::Any || *deed == DrillDeed::Named(drill.name.to_owned())
        };
        for drill in DRILLS.iter().cycle().skip(first).take(DRILLS.len()).filter(is_meant) {
            let Some(host) = self.victim(drill, lot) else { continue };
            self.introduce(host);
            if let Some([harm, undoing]) = self.look_into(host, |look| drill.deeds(look)).flatten()
            {
                self.exercise = Some(Exercise { host, is_revealed: false, undoing }.into());
                return self.befall(host, harm, record, sink);
            }
        }
    }

    /// Picks a machine that is eligible for a fault.
    fn victim(&self, drill: &Drill, lot: usize) -> Option<HostId> {
        let is_by_hand = drill.is_for_masters() && self.config.installer == Installer::Hand;
        let fits = |host: &HostId| {
            self.places.is_master(*host) == drill.is_for_masters()
                && self.network.is_up(*host)
                && (is_by_hand || self.kubelet(*host).is_some())
        };
        let all: Vec<HostId> = self.places.hosts().filter(fits).collect();
        all.get(lot.checked_rem(all.len())?).copied()
    }

    fn befall(&mut self, host: HostId, deeds: Vec<Deed>, record: RecordId, sink: &mut impl Sink) {
        if let Some(files) = Arc::make_mut(&mut self.terminal).files_of(host) {
            files.now = self.now;
        }
        self.carry_out_deeds(Outcome { deeds, ..Outcome::default() }, host, record, sink);
        self.heed_files(record, sink);
    }
}

impl fmt::Display for DrillDeed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Any => "any",
            Self::Named(name) => name,
            Self::Reveal => "reveal",
            Self::Undo => "undo",
        })
    }
}

impl FromStr for DrillDeed {
    type Err = String;

    fn from_str(word: &str) -> Result<Self, String> {
        let names = DRILLS.map(|drill| drill.name);
        match word {
            "any" => Ok(Self::Any),
            "reveal" => Ok(Self::Reveal),
            "undo" => Ok(Self::Undo),
            _ if names.contains(&word) => Ok(Self::Named(word.to_owned())),
            _ => Err(format!("a drill is any, reveal, undo or one of {}", names.join(", "))),
        }
    }
}
