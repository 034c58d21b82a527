//! Branch comparison: the differences between two branches at the same simulated time.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::{SmolStr, format_smolstr};

use super::clock::BranchId;
use super::node::{Duty, MasterView, Power, RaftRole};
use super::picture::Picture;
use super::subject::{ObjectId, Part, Place, Subject};

/// The result of comparing two branches.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Comparison {
    /// The time compared.
    pub at: Duration,
    /// The time at which the branches diverged.
    pub parted: Duration,
    /// The current branch, then the other one.
    pub branches: [BranchId; 2],
    /// The cluster on each branch; `None` until the other branch has been simulated up to `at`.
    pub pictures: Option<[Picture; 2]>,
    /// The subjects that differ.
    pub rows: Vec<Row>,
    /// The number of subjects that are the same on both branches.
    pub same: usize,
}

/// A subject that differs between the branches.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Row {
    pub what: Subject,
    /// The state on each branch; `None` where the subject is absent.
    pub states: [Option<State>; 2],
}

/// The state of a subject, as far as it is compared.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum State {
    /// A status as Kubernetes prints it.
    Said(SmolStr),
    /// The Raft role of an etcd member.
    Role(RaftRole),
    /// The leader election state of a component.
    Duty(Duty),
    Runs,
    Down,
    /// The machine is powered off.
    Off,
}

/// A difference marker on one branch's map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sign {
    /// The subject is absent from the other branch.
    Only,
    /// The subject has another state on the other branch.
    Differs,
}

impl Sign {
    pub const ALL: [Self; 2] = [Self::Only, Self::Differs];
}

impl Comparison {
    /// Fills in the comparison with the differences between two pictures.
    #[must_use]
    pub fn with(self, pictures: [&Picture; 2]) -> Self {
        let [here, there] = pictures.map(states);
        let known: [BTreeMap<&Subject, &State>; 2] = [&here, &there]
            .map(|states| states.iter().map(|(what, state)| (what, state)).collect());
        let new = there.iter().filter(|(what, _)| !known[0].contains_key(what));
        let mut rows = Vec::new();
        let mut same = 0;
        for (what, _) in here.iter().chain(new) {
            let states =
                known.each_ref().map(|known| known.get(what).map(|state| (*state).clone()));
            match states[0] == states[1] {
                true => same += 1,
                false => rows.push(Row { what: what.clone(), states }),
            }
        }
        Self { pictures: Some(pictures.map(Picture::clone)), rows, same, ..self }
    }

    /// Returns the markers for the map of branch `side`.
    pub fn signs(&self, side: usize) -> BTreeMap<&Subject, Sign> {
        let sign = |row: &Row| match &row.states {
            [Some(_), Some(_)] => Sign::Differs,
            _ => Sign::Only,
        };
        let here = self.rows.iter().filter(|row| row.states[side].is_some());
        here.map(|row| (&row.what, sign(row))).collect()
    }
}

/// Returns the state of each control plane component, worker, workload and pod. Workloads and pods
/// in `kube-system` are skipped.
fn states(picture: &Picture) -> Vec<(Subject, State)> {
    let parts = picture.masters.values().flat_map(|master| {
        let part = |part| (Place::part(&master.name, part).into(), part_state(master, part));
        Part::MASTER.map(part)
    });
    let workers = picture.workers.values().map(|node| {
        let status = State::Said(node.status().into());
        (Subject::node(&node.name), if node.power == Power::On { status } else { State::Off })
    });
    let is_own = |namespace: &str| namespace != "kube-system";
    let workloads = picture.objects.values().filter(|object| is_own(&object.id.namespace));
    let workloads = workloads.filter_map(|object| {
        let (ready, wanted) = object.ready?;
        Some((object.id.clone().into(), State::Said(format_smolstr!("{ready}/{wanted}"))))
    });
    let pods = picture.pods.values().filter(|pod| is_own(&pod.namespace));
    let pods = pods.map(|pod| {
        let node = pod.node.as_deref().unwrap_or("–");
        let state = State::Said(format_smolstr!("{}, {node}", pod.status));
        (ObjectId::pod(&pod.namespace, &pod.name).into(), state)
    });
    parts.chain(workers).chain(workloads).chain(pods).collect()
}

/// Returns the state of a master's component.
pub fn part_state(master: &MasterView, part: Part) -> State {
    let state = match part {
        Part::Etcd => master.etcd.as_ref().map(|etcd| State::Role(etcd.role)),
        Part::Apiserver => master.apiserver.map(|_| State::Runs),
        Part::Scheduler => master.scheduler.map(State::Duty),
        Part::Controllers => master.controllers.map(State::Duty),
        Part::Kubelet => None,
    };
    state.unwrap_or(State::Down)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    #[test]
    fn what_differs_is_marked_on_the_map_where_it_is() {
        let (here, mut there) = (sample::teaching(), sample::teaching());
        let (id, _) = there.pods.pop_first().expect("there are pods");
        let gone = here.pods[&id].subject();
        let node = there.workers.values_mut().next().expect("there are workers");
        node.cordoned = true;
        let node = Subject::node(&node.name);
        let compared = Comparison::default().with([&here, &there]);
        assert_eq!(compared.rows.len(), 2, "{:?}", compared.rows);
        assert_eq!(
            compared.signs(0),
            BTreeMap::from([(&gone, Sign::Only), (&node, Sign::Differs)])
        );
        assert_eq!(compared.signs(1), BTreeMap::from([(&node, Sign::Differs)]));
        let same = Comparison::default().with([&here, &here]);
        assert_eq!((same.rows.len(), same.same), (0, compared.same + 2));
    }
}
