//! State shared by all pod workers of a node: the runtime, the API clients, the event recorder and
//! the image pull queue.

use std::collections::VecDeque;
use std::sync::Arc;

use super::configmap_secret::{ObjectCache, ObjectRef};
use super::cri::Runtime;
use super::csi_drivers::CsiNodeState;
use super::lookups::Lookups;
use super::sync::NETWORK_NOT_READY;
use super::terminated_pods::TerminatedPods;
use super::{Config, Message, Record, Timer};
use orrery_api::rpc::Response;
use orrery_api::types::{HostIp, ObjectReference, Uid};
use orrery_api::{List, Str};
use orrery_client::{Client, Identity, Recorder, Source};
use orrery_images::profile::Profiles;
use orrery_sim::{Address, Duration, Outbox, Rng, Time};

/// The PLEG relist period. Models genericPlegRelistPeriod.
const RELIST: Duration = Duration::from_secs(1);
/// The maximum jitter as a fraction of a delay: 50%. Models pod_workers.go
/// workerBackOffPeriodJitterFactor.
const JITTER: (u32, u32) = (1, 2);

/// The maximum number of events queued for resending.
const UNSENT_EVENTS_MAX: usize = 200;

/// Collects the messages, timers and records that the kubelet emits.
pub(crate) type Out = Outbox<Message, Timer, Record>;

/// The purpose of a request, used to route its response.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Token {
    /// The list or watch of the node's pods.
    Pods,
    /// The list or watch of the Node object.
    Node,
    /// Node registration.
    Register,
    /// A node status patch.
    NodeStatus,
    /// A read or write of the node's Lease.
    Lease,
    /// A pod status patch.
    Status(Uid),
    /// A pod's final deletion.
    Delete(Uid),
    /// The creation of a mirror pod.
    Mirror(Uid),
    /// The deletion of the mirror pod with this UID, whose manifest has gone.
    OrphanedMirror(Uid),
    /// An event, or another request whose result is not needed.
    Event,
    /// The list or watch of a referenced object, by watch ID.
    Object(u32),
    /// A one-off GET, by lookup ID.
    Lookup(u32),
    /// A write of the CSINode.
    CsiNode,
}

/// State shared by all pod workers of a node.
#[derive(Clone, Debug)]
pub(crate) struct NodeContext {
    pub config: Arc<Config>,
    pub runtime: Runtime,
    pub profiles: Profiles,
    /// The main API client.
    pub client: Client<Token>,
    /// The watched ConfigMaps, Secrets and Services.
    pub objects: ObjectCache,
    /// The results of one-off GETs.
    pub lookups: Lookups,
    pub csi_node_state: CsiNodeState,
    /// True if `volumesInUse` may have changed since the last node status update.
    pub volumes_in_use_changed: bool,
    pub rng: Rng,
    /// The kubelet's start time.
    pub started: Time,
    /// The node's IP address, as in a pod's `status.hostIPs`.
    pub host_ips: List<HostIp>,
    /// The UID of the Node object, once it is known.
    pub node_uid: Option<Uid>,
    /// The pods whose new tokens lack the UID of their account.
    pub token_requests: Vec<Uid>,
    pub puller: SerialImagePuller,
    /// True if the next heartbeat must retry a pod's status update or deletion.
    pub needs_status_sync: bool,
    pub terminated_pods: TerminatedPods,
    /// Pods that have just reached the front of the pull queue.
    ready_to_pull: Vec<Uid>,
    event_client: Client<Token>,
    /// The event recorder, in an `Arc` so that checkpoints share it until it changes.
    recorder: Arc<Recorder>,
}

/// The queue that serializes image pulls. Models pkg/kubelet/images/puller.go serialImagePuller.
#[derive(Clone, Default, Debug)]
pub(crate) struct SerialImagePuller {
    /// The pod that is pulling, followed by those that are waiting.
    queue: VecDeque<Uid>,
}

impl NodeContext {
    pub(crate) fn new(config: Arc<Config>, server: Address, rng: Rng, runtime: Runtime) -> Self {
        let identity = || Identity {
            user: format!("system:node:{}", config.name).into(),
            agent: Str::new_static("kubelet"),
        };
        let source = Source {
            component: Str::new_static("kubelet"),
            host: config.name.clone(),
            series: false,
        };
        Self {
            host_ips: [HostIp { ip: config.address.clone(), ..HostIp::default() }].into(),
            client: Client::new(server, identity(), (50, 100), 0),
            event_client: Client::new(server, identity(), (50, 100), 1).with_resend(),
            recorder: Recorder::new(source).into(),
            objects: ObjectCache::default(),
            lookups: Lookups::default(),
            csi_node_state: CsiNodeState::default(),
            volumes_in_use_changed: false,
            profiles: Profiles::default(),
            node_uid: None,
            token_requests: Vec::new(),
            puller: SerialImagePuller::default(),
            needs_status_sync: false,
            terminated_pods: TerminatedPods::default(),
            ready_to_pull: Vec::new(),
            started: Time::default(),
            config,
            runtime,
            rng,
        }
    }

    /// Returns the client that sends events.
    pub(crate) fn event_client(&mut self) -> &mut Client<Token> {
        &mut self.event_client
    }

    /// Resends events that were lost with a connection. Models recordToSink.
    pub(crate) fn resend_events(&mut self, out: &mut Out) {
        self.event_client.send_lost(out, UNSENT_EVENTS_MAX);
    }

    /// Handles the response to an event write.
    pub(crate) fn on_event_response(&mut self, response: &Response) {
        if response.result.is_err() {
            Arc::make_mut(&mut self.recorder).on_response(response);
        }
    }

    /// Emits a Normal event.
    pub(crate) fn normal(
        &mut self,
        out: &mut Out,
        object: &ObjectReference,
        reason: &'static str,
        message: impl Into<Str>,
    ) {
        let event = (reason, message);
        Arc::make_mut(&mut self.recorder).normal(
            &mut self.event_client,
            out,
            object,
            event,
            Token::Event,
        );
    }

    /// Emits a Warning event.
    pub(crate) fn warning(
        &mut self,
        out: &mut Out,
        object: &ObjectReference,
        reason: &str,
        message: impl Into<Str>,
    ) {
        let event = (reason, message);
        Arc::make_mut(&mut self.recorder).warning(
            &mut self.event_client,
            out,
            object,
            event,
            Token::Event,
        );
    }

    /// Watches the objects that a pod references.
    pub(crate) fn register_refs(&mut self, refs: &[ObjectRef], out: &mut Out) {
        self.objects.register(refs, &mut self.client, out);
    }

    /// Releases the objects that a removed pod referenced.
    pub(crate) fn unregister_refs(&mut self, refs: &[ObjectRef], out: &mut Out) {
        self.objects.unregister(refs, &mut self.client, out);
    }

    /// Starts watching Services, for containers' environment variables.
    pub(crate) fn watch_services(&mut self, out: &mut Out) {
        self.objects.watch_services(&mut self.client, out);
    }

    /// Returns the time of the first PLEG relist after `time`.
    pub(crate) fn relist_after(&self, time: Time) -> Time {
        let micros = RELIST.as_micros() as u64;
        let rounds = time.since(self.started).as_micros() as u64 / micros + 1;
        self.started + Duration::from_micros(rounds * micros)
    }

    /// Removes a pod from the pull queue and marks the next one as ready to pull.
    pub(crate) fn leave_pull_queue(&mut self, pod: Uid) {
        self.ready_to_pull.extend(self.puller.leave(pod));
    }

    /// Takes a pod that may now begin its pull.
    pub(crate) fn take_ready_to_pull(&mut self) -> Option<Uid> {
        self.ready_to_pull.pop()
    }

    /// Adds random jitter to `wait`, so that retries do not coincide.
    pub(crate) fn jittered(&self, wait: Duration, pod: Uid, now: Time) -> Duration {
        wait + self
            .rng
            .nth("pod sync", pod.0 as u64 ^ now.as_secs())
            .up_to(wait * JITTER.0 / JITTER.1)
    }

    /// Returns whether the pod network is ready at `now`.
    pub(crate) fn is_network_ready(&self, now: Time) -> bool {
        self.runtime.not_ready_reason(now) != Some(NETWORK_NOT_READY)
    }
}

impl SerialImagePuller {
    /// Queues a pod and returns whether it may pull immediately.
    pub(crate) fn join(&mut self, pod: Uid) -> bool {
        self.queue.push_back(pod);
        self.queue.len() == 1
    }

    /// Removes a pod and returns the new front of the queue, if that changed.
    pub(crate) fn leave(&mut self, pod: Uid) -> Option<Uid> {
        let was_first = self.queue.front() == Some(&pod);
        self.queue.retain(|waiting| *waiting != pod);
        self.queue.front().copied().filter(|_| was_first)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pulls_are_serialized() {
        let mut puller = SerialImagePuller::default();
        let pod = |n: u128| Uid(n);
        assert_eq!([1, 2, 3, 4].map(|n| puller.join(pod(n))), [true, false, false, false]);
        assert_eq!(puller.leave(pod(2)), None, "a waiting pod left the queue");
        assert_eq!(puller.leave(pod(1)), Some(pod(3)));
        assert_eq!(puller.leave(pod(9)), None);
        assert_eq!(puller.leave(pod(3)), Some(pod(4)));
        assert_eq!(puller.leave(pod(4)), None);
        assert!(puller.join(pod(5)));
    }
}
