//! Branch comparison: the differences between two branches at the same simulated time.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::{SmolStr, format_smolstr};

use super::clock::BranchId;
use super::node::{ComponentState, Duty, MasterView, Power, RaftRole};
use super::picture::Picture;
use super::subject::{Location, Part, Subject};

/// Maximum number of workers on the map of a branch.
const WORKERS_DRAWN_MAX: usize = 6;

/// The result of comparing two branches.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Comparison {
    /// The time compared.
    pub at: Duration,
    /// The time at which the branches diverged.
    pub diverged_at: Duration,
    /// The current branch, then the other one.
    pub branches: [BranchId; 2],
    /// The cluster on each branch; `None` until the other branch has been simulated up to `at`.
    pub pictures: Option<[Picture; 2]>,
    /// The subjects that differ.
    pub rows: Vec<Difference>,
    /// The number of subjects that are the same on both branches.
    pub same: usize,
}

/// A subject that differs between the branches.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Difference {
    pub subject: Subject,
    /// The state on each branch; `None` where the subject is absent.
    pub states: [Option<SubjectState>; 2],
}

/// The state of a subject, as far as it is compared.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum SubjectState {
    /// A node's status, a workload's ready/desired count, or a pod's readiness, status and node.
    Status(SmolStr),
    /// The Raft role of an etcd member.
    Role(RaftRole),
    /// The leader election state of a component.
    Duty(Duty),
    /// The state of a worker's component.
    Component(ComponentState),
    Running,
    Down,
    /// The machine is powered off.
    Off,
}

/// A difference marker on one branch's map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiffMark {
    /// The subject is absent from the other branch.
    OnlyHere,
    /// The subject has another state on the other branch.
    Differs,
}

impl Comparison {
    /// Fills in the comparison with the differences between two pictures.
    #[must_use]
    pub fn with(self, pictures: [&Picture; 2]) -> Self {
        let [here, there] = pictures.map(states);
        let by_subject: [BTreeMap<&Subject, &SubjectState>; 2] = [&here, &there]
            .map(|states| states.iter().map(|(subject, state)| (subject, state)).collect());
        let new = there.iter().filter(|(subject, _)| !by_subject[0].contains_key(subject));
        let mut rows = Vec::new();
        let mut same = 0;
        for (subject, _) in here.iter().chain(new) {
            let states = by_subject
                .each_ref()
                .map(|by_subject| by_subject.get(subject).map(|state| (*state).clone()));
            // The row of a worker that is off or absent already explains its components.
            let is_implied = matches!(
                states,
                [None, Some(SubjectState::Component(_))] | [Some(SubjectState::Component(_)), None]
            );
            if states[0] == states[1] {
                same += 1;
            } else if !is_implied {
                rows.push(Difference { subject: subject.clone(), states });
            }
        }
        Self { pictures: Some(pictures.map(Picture::clone)), rows, same, ..self }
    }

    /// Returns the subjects that differ, and exist on branch `side`.
    pub fn marked(&self, side: usize) -> Vec<Subject> {
        let here = self.rows.iter().filter(|row| row.states[side].is_some());
        here.map(|row| row.subject.clone()).collect()
    }

    /// Returns both pictures with the same few workers: first those that differ, then those with
    /// a pod that differs.
    pub fn drawn(&self) -> Option<[Picture; 2]> {
        let mut pictures = self.pictures.clone()?;
        let differing: BTreeSet<&Subject> = self.rows.iter().map(|row| &row.subject).collect();
        let workers = || pictures.iter().flat_map(|picture| picture.workers.keys());
        let changed = workers().filter(|name| {
            let parts = Part::WORKER.map(|part| Subject::from(Location::part(name, part)));
            parts.iter().chain([&Subject::node(name)]).any(|it| differing.contains(it))
        });
        let hosts = pictures.iter().flat_map(|picture| {
            let pods = picture.pods.values().filter(|pod| differing.contains(&pod.subject()));
            pods.filter_map(|pod| pod.node.as_ref()).filter(|it| picture.workers.contains_key(*it))
        });
        let mut kept = BTreeSet::new();
        for name in changed.chain(hosts).chain(workers()) {
            if kept.len() == WORKERS_DRAWN_MAX {
                break;
            }
            kept.insert(name.clone());
        }
        for Picture { masters, workers, pods, .. } in &mut pictures {
            let is_drawn = |name: &SmolStr| kept.contains(name) || masters.contains_key(name);
            workers.retain(|name, _| is_drawn(name));
            pods.retain(|_, pod| pod.node.as_ref().is_none_or(is_drawn));
        }
        Some(pictures)
    }
}

/// Returns the state of each component, worker, workload and pod, except system workloads and pods.
fn states(picture: &Picture) -> Vec<(Subject, SubjectState)> {
    let parts = picture.masters.values().flat_map(|master| {
        let part = |part| (Location::part(&master.name, part).into(), part_state(master, part));
        Part::MASTER.map(part)
    });
    let mut workers = Vec::new();
    let mut components = Vec::new();
    for node in picture.workers.values() {
        if node.power == Power::Off {
            workers.push((Subject::node(&node.name), SubjectState::Off));
            continue;
        }
        workers.push((Subject::node(&node.name), SubjectState::Status(node.status().into())));
        let states = node.components.iter().flat_map(|it| it.states.map(SubjectState::Component));
        let parts = Part::WORKER.map(|part| Subject::from(Location::part(&node.name, part)));
        components.extend(parts.into_iter().zip(states));
    }
    let workloads = picture.objects.values().filter(|object| !object.id.is_system());
    let workloads = workloads.filter_map(|object| {
        let (ready, desired) = object.ready?;
        Some((object.id.clone().into(), SubjectState::Status(format_smolstr!("{ready}/{desired}"))))
    });
    let pods = picture.pods.values().filter(|pod| !pod.is_system());
    let pods = pods.map(|pod| {
        let node = pod.node.as_deref().unwrap_or("–");
        let (ready, all) = pod.ready;
        let state = SubjectState::Status(format_smolstr!("{ready}/{all} {}, {node}", pod.status));
        (pod.subject(), state)
    });
    parts.chain(workers).chain(components).chain(workloads).chain(pods).collect()
}

/// Returns the state of a master's component.
pub fn part_state(master: &MasterView, part: Part) -> SubjectState {
    let state = match part {
        Part::Etcd => master.etcd.as_ref().map(|etcd| SubjectState::Role(etcd.role)),
        Part::Apiserver => master.apiserver.map(|_| SubjectState::Running),
        Part::Scheduler => master.scheduler.map(SubjectState::Duty),
        Part::Controllers => master.controllers.map(SubjectState::Duty),
        Part::Kubelet | Part::Runtime | Part::Proxy | Part::Host => None,
    };
    state.unwrap_or(SubjectState::Down)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    #[test]
    fn of_many_workers_both_maps_draw_those_that_differ() {
        let mut here = sample::teaching();
        for number in 4..100 {
            let mut worker = here.workers["node-1"].clone();
            worker.name = format_smolstr!("node-{number}");
            here.workers.insert(worker.name.clone(), worker);
        }
        let mut there = here.clone();
        there.workers.get_mut("node-99").expect("it exists").cordoned = true;
        there.pods.values_mut().next().expect("there are pods").node = Some("node-98".into());
        for picture in Comparison::default().with([&here, &there]).drawn().expect("both are set") {
            let names: Vec<&str> = picture.workers.keys().map(SmolStr::as_str).collect();
            assert_eq!(names, ["node-1", "node-10", "node-11", "node-12", "node-98", "node-99"]);
        }
    }

    #[test]
    fn a_pod_that_is_ready_on_one_branch_differs() {
        let here = sample::teaching();
        let mut there = sample::teaching();
        there.pods.values_mut().next().expect("there are pods").ready.0 = 0;
        let rows = Comparison::default().with([&here, &there]).rows;
        let status = |text: &str| Some(SubjectState::Status(text.into()));
        assert_eq!(rows.len(), 1, "{rows:?}");
        assert_eq!(rows[0].states, [status("1/1 Running, node-1"), status("0/1 Running, node-1")]);
    }

    #[test]
    fn components_are_compared_unless_their_worker_is_off() {
        let here = sample::teaching();
        let mut there = sample::teaching();
        for worker in there.workers.values_mut().take(2) {
            worker.components.as_mut().expect("it has components").states[0] =
                ComponentState::Stopped;
        }
        there.workers.get_mut("node-1").expect("it exists").power = Power::Off;
        let rows = Comparison::default().with([&here, &there]).rows;
        let labels: Vec<String> = rows.iter().map(|row| row.subject.label()).collect();
        assert_eq!(labels, ["node/node-1", "node-2/kubelet"]);
    }

    #[test]
    fn differences_are_marked_on_the_maps_that_have_the_subject() {
        let here = sample::teaching();
        let mut there = sample::teaching();
        let (id, _) = there.pods.pop_first().expect("there are pods");
        let gone = here.pods[&id].subject();
        let node = there.workers.values_mut().next().expect("there are workers");
        node.cordoned = true;
        let node = Subject::node(&node.name);
        let compared = Comparison::default().with([&here, &there]);
        assert_eq!(compared.rows.len(), 2, "{:?}", compared.rows);
        assert_eq!(compared.marked(0), [node.clone(), gone]);
        assert_eq!(compared.marked(1), [node]);
        let same = Comparison::default().with([&here, &here]);
        assert_eq!((same.rows.len(), same.same), (0, compared.same + 2));
    }
}
