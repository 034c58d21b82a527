//! Container start and exit events, for code that simulates a program beyond what this crate does.
//!
//! Models no part of the kubelet. This crate simulates a container's output, ports and exit; its
//! behavior as an API client is simulated elsewhere.

use super::Kubelet;
use super::cri::Runtime;
use orrery_api::types::Uid;
use orrery_api::{Object, Str};
use orrery_sim::{RecordId, Time};

/// The start or exit of a container.
#[derive(Clone, PartialEq, Debug)]
pub enum Turn<P> {
    /// A container started: its pod, its name and the trace record of the start.
    Begun(P, Str, RecordId),
    /// A container exited: its pod's UID and its name.
    Ended(Uid, Str),
}

impl Runtime {
    /// Queues an exit event for every running container of a pod.
    pub fn note_end(&mut self, pod: Uid) {
        let all = self.pod(pod).into_iter().flat_map(|pod| pod.containers());
        let running = all.filter(|container| container.is_running());
        let ended: Vec<_> = running.map(|it| Turn::Ended(pod, it.name.clone())).collect();
        self.turns.extend(ended);
    }
}

impl Kubelet {
    /// Appends a line to a container's log.
    pub fn print(&mut self, pod: Uid, container: &str, line: &str, now: Time) {
        self.enter(pod);
        self.host.runtime.within(pod, now, |inside, disks| {
            if let Some(mut view) = inside.look(disks) {
                view.print_in(container, line);
            }
        });
    }

    /// Takes the container events queued since the last call.
    pub fn take_turns(&mut self) -> Vec<Turn<Object>> {
        let turns = std::mem::take(&mut self.host.runtime.turns);
        let whole = |turn| match turn {
            Turn::Begun(pod, container, record) => {
                let pod = self.workers.get(&pod)?.pod.object().clone();
                Some(Turn::Begun(pod, container, record))
            }
            Turn::Ended(pod, container) => Some(Turn::Ended(pod, container)),
        };
        turns.into_iter().filter_map(whole).collect()
    }
}
