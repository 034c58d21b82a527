//! Tries the repairs of a failed request on a copy of the cluster, one after another.

use orrery_cluster::Cluster;
use orrery_cluster::steady::Failure;
use orrery_diagnosis::trial::{Target, Trial, Verdict};
use orrery_view::subject::is_system_namespace;
use orrery_view::traffic::failure::{Repair, RepairAction};

pub(super) struct Repairs {
    target: Target,
    /// The repairs without a verdict. The trial is that of the first.
    untried: Vec<Repair>,
    trial: Option<Trial>,
    pub offered: Vec<Repair>,
}

impl Repairs {
    pub(super) fn new(failure: &Failure, untried: Vec<Repair>) -> Self {
        let target = Target::Request(Box::new(failure.clone()));
        Self { target, untried, trial: None, offered: Vec::new() }
    }

    /// Runs a slice of a trial. Returns whether there was one.
    pub(super) fn go_on(&mut self, cluster: &Cluster) -> bool {
        let Some(repair) = self.untried.first() else { return false };
        let verdict = match &repair.action {
            RepairAction::Run(line) => {
                let start = || {
                    let target = self.target.clone();
                    let line = line.clone();
                    Trial::start(cluster.clone(), target, Vec::new(), line, is_system_namespace)
                };
                self.trial.get_or_insert_with(start).go_on()
            }
            // It only undoes what the user has injected.
            RepairAction::Restore(_) => Some(Verdict::Works),
        };
        if let Some(verdict) = verdict {
            self.trial = None;
            let repair = self.untried.remove(0);
            self.offered.extend((verdict != Verdict::Fails).then_some(repair));
        }
        true
    }
}
