//! Pods on stand-in nodes: starting, finishing and deleting them.

use std::sync::Arc;

use super::{Out, StandInNode, StandIns, Timer, Token, statuses};
use crate::record::{About, PodRecord, Record};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch};
use orrery_api::types::{Pod, PodStatus};
use orrery_api::{Key, Object, Resource, Typed};
use orrery_client::Delta;
use orrery_sim::{Causes, Duration, RecordId};

/// The delay between a pod's binding and its start.
const START_DELAY: Duration = Duration::from_millis(500);

impl StandIns {
    /// Handles a change of a pod.
    pub(super) fn on_pod(&mut self, delta: &Delta, out: &mut Out) {
        let pod = |object: &Option<Object>| object.as_ref().and_then(|o| o.typed::<Pod>());
        let before = pod(&delta.before);
        let after = pod(&delta.after);
        let has_ended = |before: &&Typed<Pod>| {
            let is_gone = after.as_ref().is_none_or(|after| after.uid() != before.uid());
            is_gone || after.as_ref().is_some_and(|a| a.is_terminal()) && !before.is_terminal()
        };
        if let Some(before) = before.as_ref().filter(has_ended) {
            self.release_address(before);
        }
        let Some(pod) = after else { return };
        let previous = before.filter(|before| before.uid() == pod.uid());
        let was_bound = previous.as_ref().is_some_and(|before| before.is_assigned());
        let was_deleting = previous.as_ref().is_some_and(|before| before.meta().is_deleting());
        let was_ready = previous.as_ref().is_some_and(|before| before.is_ready());
        let lost_readiness = was_ready && !pod.is_ready();
        if lost_readiness || pod.meta().is_deleting() && !was_deleting {
            self.sync_pod(&pod.key(), out);
        } else if !was_bound && is_pending(&pod) && self.by_name.contains_key(&pod.spec.node_name) {
            out.timer(START_DELAY, Timer::Pod(pod.key()));
        }
    }

    /// Deletes, starts or restores the readiness of a pod, as its object requires.
    pub(super) fn sync_pod(&mut self, key: &Key, out: &mut Out) {
        let Some(pod) = self.pods.get(key).and_then(|object| object.typed::<Pod>()) else { return };
        let Some(&at) = self.by_name.get(&pod.spec.node_name) else { return };
        if !self.is_active(at) {
            return;
        }
        if pod.meta().is_deleting() {
            self.trace(at, &pod, PodRecord::Deleted, out);
            let options = DeleteOptions {
                grace_period_seconds: Some(0),
                uid: Some(pod.uid()),
                ..DeleteOptions::default()
            };
            let resource = Resource::PODS;
            let key = key.clone();
            let token = Token::UpdatePod(key.clone());
            self.send_as_node(at, Call::Delete { resource, key, options }, token, out);
        } else if is_pending(&pod) {
            self.start_pod(at, &pod, out);
        } else if let Some(status) = statuses::ready_again(pod.meta(), &pod, out.now()) {
            self.patch_status(at, &pod, status, Token::UpdatePod(pod.key()), out);
        }
    }

    fn start_pod(&mut self, at: u32, pod: &Typed<Pod>, out: &mut Out) {
        let Some(octet) = self.nodes.get_mut(&at).map(StandInNode::allocate) else { return };
        let profile = &self.profiles[at as usize];
        let address = match pod.spec.host_network {
            true => profile.host_ip().clone(),
            false => profile.pod_address(octet),
        };
        let parts = (pod.meta(), &**pod);
        let recent = &mut self.recent;
        let status = statuses::running(parts, &profile.host_ips, address, out.now(), recent);
        self.trace(at, pod, PodRecord::Started, out);
        self.patch_status(at, pod, status, Token::StartPod(pod.key(), at, octet), out);
    }

    /// Makes the containers exit in running pods whose name starts with `prefix`.
    pub(super) fn finish(&mut self, prefix: &str, code: i32, out: &mut Out) {
        let is_match =
            |pod: &Typed<Pod>| pod.meta().name.starts_with(prefix) && pod.status.phase == "Running";
        let pods = self.pods.objects().iter().filter_map(|object| object.typed::<Pod>());
        let pods: Vec<_> = pods.filter(is_match).collect();
        for pod in pods {
            let Some(&at) = self.by_name.get(&pod.spec.node_name) else { continue };
            if self.is_active(at) {
                let status = statuses::finished(pod.meta(), &pod, code, out.now());
                let before = self.trace(at, &pod, PodRecord::Finished(code), out);
                self.patch_status(at, &pod, status, Token::UpdatePod(pod.key()), out);
                out.resume(before);
            }
        }
    }

    /// Releases a pod IP of node `at`.
    pub(super) fn release(&mut self, at: u32, octet: u8) {
        if let Some(state) = self.nodes.get_mut(&at) {
            state.used[usize::from(octet / 64)] &= !(1 << (octet % 64));
        }
    }

    fn release_address(&mut self, pod: &Typed<Pod>) {
        let octet = pod.status.pod_ip.rsplit('.').next().and_then(|octet| octet.parse().ok());
        let at = self.by_name.get(&pod.spec.node_name).copied();
        if let (Some(at), Some(octet), false) = (at, octet, pod.spec.host_network) {
            self.release(at, octet);
        }
    }

    fn patch_status(
        &mut self,
        at: u32,
        pod: &Typed<Pod>,
        status: PodStatus,
        token: Token,
        out: &mut Out,
    ) {
        let body = Pod { spec: pod.spec.clone(), status: status.into() };
        let patch = Patch::Status(Object::from(pod.clone()).with_body(body));
        let resource = Resource::PODS;
        let key = pod.key();
        let part = Part::Status;
        self.send_as_node(at, Call::Patch { resource, key, part, patch }, token, out);
    }

    /// Adds a trace record about a pod, which becomes the cause of later effects. Returns the
    /// previous cause.
    fn trace(&self, at: u32, pod: &Typed<Pod>, record: PodRecord, out: &mut Out) -> RecordId {
        let about = About {
            node: self.profiles[at as usize].name.clone(),
            pod: pod.key(),
            uid: pod.uid(),
            containers: Box::default(),
        };
        out.record_now(Causes::one(out.current()), Record::Pod(Arc::new(about), record))
    }
}

impl StandInNode {
    /// Allocates the next free IP octet. A node with more pods than addresses reuses some.
    fn allocate(&mut self) -> u8 {
        const FIRST: u8 = 2;
        const LAST: u8 = 254;
        let next = |octet: u8| if octet >= LAST { FIRST } else { octet + 1 };
        let is_used = |octet: u8| self.used[usize::from(octet / 64)] >> (octet % 64) & 1 == 1;
        let mut octet = next(self.last);
        while is_used(octet) && octet != self.last {
            octet = next(octet);
        }
        self.used[usize::from(octet / 64)] |= 1 << (octet % 64);
        self.last = octet;
        octet
    }
}

/// Returns whether a pod is bound but not running yet.
fn is_pending(pod: &Pod) -> bool {
    pod.is_assigned() && matches!(pod.status.phase.as_str(), "" | "Pending")
}
