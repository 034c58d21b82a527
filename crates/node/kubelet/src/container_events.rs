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
pub enum ContainerEvent<P> {
    /// A container started: its pod, its name and the trace record of the start.
    Started(P, Str, RecordId),
    /// A container exited: its pod's UID and its name.
    Exited(Uid, Str),
}

impl Runtime {
    /// Queues an exit event for every running container of a pod.
    pub fn note_end(&mut self, pod: Uid) {
        let all = self.pod(pod).into_iter().flat_map(|pod| pod.containers());
        let running = all.filter(|container| container.is_running());
        let ended: Vec<_> =
            running.map(|it| ContainerEvent::Exited(pod, it.name.clone())).collect();
        self.turns.extend(ended);
    }
}

impl Kubelet {
    /// Appends a line to a container's log.
    pub fn print(&mut self, pod: Uid, container: &str, line: &str, now: Time) {
        self.start_interpreting(pod);
        self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            if let Some(mut view) = inside.any_view(disks) {
                view.print_in(container, line);
            }
        });
    }

    /// Makes the probes of a pod's `/readyz` fail from now on.
    pub fn fail_readyz(&mut self, pod: Uid) {
        if let Some(worker) = self.workers.get_mut(&pod) {
            std::sync::Arc::make_mut(worker).fails_readyz = true;
        }
    }

    /// Takes the container events queued since the last call.
    pub fn take_container_events(&mut self) -> Vec<ContainerEvent<Object>> {
        let events = std::mem::take(&mut self.host.runtime.turns);
        let with_pod = |event| match event {
            ContainerEvent::Started(pod, container, record) => {
                let pod = self.workers.get(&pod)?.pod.object().clone();
                Some(ContainerEvent::Started(pod, container, record))
            }
            ContainerEvent::Exited(pod, container) => Some(ContainerEvent::Exited(pod, container)),
        };
        events.into_iter().filter_map(with_pod).collect()
    }
}
