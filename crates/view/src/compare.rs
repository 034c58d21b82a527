//! Two branches at the same instant, side by side.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::{SmolStr, format_smolstr};

use super::clock::BranchId;
use super::node::{Duty, MasterView, Power, RaftRole};
use super::picture::Picture;
use super::subject::{ObjectId, Part, Place, Subject};

/// What there is on either branch.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Comparison {
    /// When.
    pub at: Duration,
    /// Until when the two are one.
    pub parted: Duration,
    /// The branch that is shown, and the other one.
    pub branches: [BranchId; 2],
    /// How the cluster is on each; none until the other branch has been played up to here.
    pub pictures: Option<[Picture; 2]>,
    /// What differs.
    pub rows: Vec<Row>,
    /// How much does not.
    pub same: usize,
}

/// Something that differs.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// What.
    pub what: Subject,
    /// How it is on each; none where it is not there.
    pub states: [Option<State>; 2],
}

/// How something is.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum State {
    /// In Kubernetes' own words.
    Said(SmolStr),
    /// A member of etcd is this in Raft.
    Role(RaftRole),
    /// It is one of several of which one works.
    Duty(Duty),
    /// A component runs.
    Runs,
    /// It does not.
    Down,
    /// The machine has no power.
    Off,
}

/// What is marked on one of two maps.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sign {
    /// It is not on the other one.
    Only,
    /// It is otherwise there.
    Differs,
}

impl Sign {
    /// Both of them.
    pub const ALL: [Self; 2] = [Self::Only, Self::Differs];
}

impl Comparison {
    /// The same moment with what differs between two pictures of it.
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

    /// What is marked on the map of one of the two.
    pub fn signs(&self, side: usize) -> BTreeMap<&Subject, Sign> {
        let sign = |row: &Row| match &row.states {
            [Some(_), Some(_)] => Sign::Differs,
            _ => Sign::Only,
        };
        let here = self.rows.iter().filter(|row| row.states[side].is_some());
        here.map(|row| (&row.what, sign(row))).collect()
    }
}

/// The components, nodes, workloads and pods, but for those of the cluster itself, each with its
/// state.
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

/// How a component of a master is.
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
