//! Containers that start and end, for whoever plays more of a program than this crate knows.
//!
//! Models no part of the kubelet. What is in a container is known here as far as it prints,
//! listens and ends; that it also is a client of the API, and what it does as one, is known
//! elsewhere.

use super::Kubelet;
use super::cri::Runtime;
use orrery_api::types::Uid;
use orrery_api::{Object, Str};
use orrery_sim::{RecordId, Time};

/// A container has started or ended.
#[derive(Clone, PartialEq, Debug)]
pub enum Turn<P> {
    /// It has started in this pod, as this record says.
    Begun(P, Str, RecordId),
    /// It has ended.
    Ended(Uid, Str),
}

impl Runtime {
    /// All containers of a pod that run are about to end.
    pub fn note_end(&mut self, pod: Uid) {
        let all = self.pod(pod).into_iter().flat_map(|pod| pod.containers());
        let running = all.filter(|container| container.is_running());
        let ended: Vec<_> = running.map(|it| Turn::Ended(pod, it.name.clone())).collect();
        self.turns.extend(ended);
    }
}

impl Kubelet {
    /// A program in a container prints a line.
    pub fn print(&mut self, pod: Uid, container: &str, line: &str, now: Time) {
        self.enter(pod);
        self.host.runtime.within(pod, now, |inside, disks| {
            if let Some(mut view) = inside.look(disks) {
                view.print_in(container, line);
            }
        });
    }

    /// Which containers have started and ended since this was last taken.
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
