//! Stand-in kubelets for a bare cluster: a pod is running and ready half a second after it is
//! bound, a deleted pod is removed immediately, and Leases are renewed. Nothing else happens.
//!
//! Like kwok, one component acts for all nodes with a single pod cache; each request is sent as the
//! user of its node. Models no code of Kubernetes; the recordings of bare clusters were made with
//! similar stand-in kubelets.
//!
//! Invariant: there is no per-pod state beyond the cache; the next action for a pod can always be
//! derived from its object.

mod nodes;
mod pods;
mod statuses;

use std::sync::Arc;

use self::statuses::SharedStatusLists;
use super::record::Record;
use orrery_api::rpc::{Call, Request, Response, Selection, ToClient, ToServer};
use orrery_api::types::{HostIp, Lease, ResourceList, Taint};
use orrery_api::{Key, List, Resource, Str, StrMap, Typed};
use orrery_client::{Client, Identity, Inbound, Informer, Progress};
use orrery_sim::{Address, Duration, Map, Outbox, Rng, Time, VecMap};

/// The user agent of requests.
const AGENT: Str = Str::new_static("kubelet");
/// The Lease renewal interval.
const RENEW_INTERVAL: Duration = Duration::from_secs(10);
/// The number of groups that Lease renewals are spread over within that interval.
const RENEW_GROUPS: usize = 100;
/// The retry delay after a failed request.
const RETRY: Duration = Duration::from_secs(1);

/// The configuration of a stand-in node.
#[derive(Clone, PartialEq, Debug)]
pub struct Profile {
    /// The node name.
    pub name: Str,
    /// The node number, from 1. Its pod IPs are in 10.244.NUMBER.0/24.
    pub number: u32,
    /// The node's single IP address.
    pub host_ips: List<HostIp>,
    /// Labels in addition to the defaults.
    pub labels: StrMap,
    pub taints: List<Taint>,
    /// The allocatable `cpu`, `memory`, `ephemeral-storage` and `pods`.
    pub allocatable: ResourceList,
}

/// An input to the stand-in kubelets.
#[derive(Clone, Debug)]
pub enum Input {
    /// The cluster starts.
    Start,
    /// A response or watch event from an apiserver.
    Message(ToClient),
    /// The connection to the apiserver was lost.
    Disconnected,
    /// A timer fired.
    Timer(Timer),
    /// Stops the named node's kubelet.
    StopNode(Str),
    /// Restarts the named node's kubelet.
    StartNode(Str),
    /// The named node lost (`false`) or regained (`true`) its link to the apiservers.
    Link(Str, bool),
    /// Makes the containers of running pods exit.
    Finish {
        /// The prefix of the pod names.
        prefix: Str,
        /// The exit code.
        code: i32,
    },
}

/// A timer of the stand-in kubelets.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Timer {
    /// Sync a pod.
    Pod(Key),
    /// Renew a group of Leases.
    Renew(u16),
    /// Retry the registration or status update of the node at this index.
    Node(u32),
    /// Restart the pod informer.
    Pods,
    /// Restart the node informer.
    Nodes,
}

/// All stand-in kubelets of a bare cluster.
#[derive(Clone, Debug)]
pub struct StandIns {
    profiles: Arc<[Profile]>,
    /// The user name of each node.
    users: Arc<[Str]>,
    by_name: Arc<VecMap<Str, u32>>,
    nodes: Map<u32, StandInNode>,
    client: Client<Token>,
    pods: Informer,
    node_informer: Informer,
    recent: SharedStatusLists,
    rng: Rng,
}

#[derive(Clone, Debug)]
struct StandInNode {
    is_running: bool,
    /// Whether the node can reach the apiservers.
    is_linked: bool,
    is_registered: bool,
    lease: Option<Typed<Lease>>,
    /// A bitmap of the allocated pod IP octets; `last` is the most recent one.
    used: [u64; 4],
    last: u8,
}

/// The purpose of a request. Nodes are identified by index.
#[derive(Clone, Debug)]
enum Token {
    Pods,
    Nodes,
    Register(u32),
    Lease(u32),
    NodeStatus(u32),
    /// The status patch that starts a pod, with the node index and the last octet of its IP.
    StartPod(Key, u32, u8),
    /// Any other status patch of a pod, or its deletion.
    UpdatePod(Key),
}

type Out = Outbox<ToServer, Timer, Record>;

impl Profile {
    pub fn host_ip(&self) -> &Str {
        &self.host_ips.first().expect("a node has an address").ip
    }

    /// Returns the pod IP that ends in `octet`. Node numbers above 255 carry into the second octet,
    /// so that 5,000 nodes have distinct ranges.
    fn pod_address(&self, octet: u8) -> Str {
        let high = self.number / 256;
        let low = self.number % 256;
        format!("10.{}.{low}.{octet}", 244 + high).into()
    }
}

impl StandIns {
    /// Creates the stand-in kubelets of these nodes, without starting them.
    pub fn new(profiles: Vec<Profile>, server: Address, rng: Rng) -> Self {
        let by_name = profiles.iter().zip(0..).map(|(profile, at)| (profile.name.clone(), at));
        let identity = Identity { user: Str::new_static("system:node"), agent: AGENT };
        let state = StandInNode {
            is_running: true,
            is_linked: true,
            is_registered: false,
            lease: None,
            used: [0; 4],
            last: 1,
        };
        let user = |profile: &Profile| format!("system:node:{}", profile.name).into();
        Self {
            users: profiles.iter().map(user).collect(),
            by_name: Arc::new(by_name.collect()),
            nodes: (0..profiles.len() as u32).map(|at| (at, state.clone())).collect(),
            profiles: profiles.into(),
            // No single kubelet would reach its own rate limit, so the shared client has none.
            client: Client::new(server, identity, (1_000_000, 1_000_000), 0),
            pods: Informer::new(Selection::all(Resource::PODS), &[]),
            node_informer: Informer::new(Selection::all(Resource::NODES), &[]),
            recent: SharedStatusLists::default(),
            rng,
        }
    }

    pub fn profiles(&self) -> &[Profile] {
        &self.profiles
    }

    /// Returns whether a node's kubelet is running.
    pub fn is_running(&self, node: &str) -> bool {
        self.state_of(node).is_some_and(|state| state.is_running)
    }

    /// Does what [`StandIns::is_running`] does for the node of the profile at `index`, without
    /// searching for its name.
    pub fn is_running_at(&self, index: u32) -> bool {
        self.nodes.get(&index).is_some_and(|state| state.is_running)
    }

    /// Returns whether a node has its link to the apiservers; see [`Input::Link`].
    pub fn is_linked(&self, node: &str) -> bool {
        self.state_of(node).is_some_and(|state| state.is_linked)
    }

    fn state_of(&self, node: &str) -> Option<&StandInNode> {
        self.nodes.get(self.by_name.get(node)?)
    }

    /// Handles one input.
    pub fn handle(&mut self, now: Time, input: Input, out: &mut Out) {
        debug_assert_eq!(now, out.now(), "the outbox was opened at a different time");
        match input {
            Input::Start => self.start(out),
            Input::Message(message) => self.on_message(message, out),
            Input::Disconnected => self.on_disconnected(out),
            Input::Timer(timer) => self.on_timer(timer, out),
            Input::StopNode(name) => self.stop_node(&name, out),
            Input::StartNode(name) => self.start_node(&name, out),
            Input::Link(name, is_linked) => self.set_link(&name, is_linked, out),
            Input::Finish { prefix, code } => self.finish(&prefix, code, out),
        }
    }

    fn start(&mut self, out: &mut Out) {
        self.pods.start(&mut self.client, out, Token::Pods);
        self.node_informer.start(&mut self.client, out, Token::Nodes);
        (0..self.profiles.len() as u32).for_each(|at| self.register(at, out));
        let groups = RENEW_GROUPS.min(self.profiles.len());
        for at in 0..self.profiles.len() as u32 {
            self.renew(at, out);
        }
        for group in 0..groups as u16 {
            let offset = RENEW_INTERVAL * (u32::from(group) + 1) / groups as u32;
            out.timer(offset, Timer::Renew(group));
        }
    }

    fn on_timer(&mut self, timer: Timer, out: &mut Out) {
        match timer {
            Timer::Pod(key) => self.sync_pod(&key, out),
            Timer::Renew(group) => {
                out.timer(RENEW_INTERVAL, Timer::Renew(group));
                for at in (usize::from(group)..self.profiles.len()).step_by(RENEW_GROUPS) {
                    self.renew(at as u32, out);
                }
            }
            Timer::Node(at) => self.sync_node(at, out),
            Timer::Pods => self.pods.start(&mut self.client, out, Token::Pods),
            Timer::Nodes => self.node_informer.start(&mut self.client, out, Token::Nodes),
        }
    }

    fn on_message(&mut self, message: ToClient, out: &mut Out) {
        match self.client.receive(message) {
            Some(Inbound::Response(token, response)) => self.on_response(token, &response, out),
            Some(Inbound::Events(Token::Pods, events)) => {
                let deltas = self.pods.on_events(&events);
                deltas.iter().for_each(|delta| self.on_pod(delta, out));
            }
            Some(Inbound::Events(_, events)) => {
                let deltas = self.node_informer.on_events(&events);
                deltas.iter().for_each(|delta| self.on_node(delta, out));
            }
            Some(Inbound::WatchClosed(Token::Pods, status)) => {
                let progress = self.pods.on_watch_closed(status.as_deref(), &mut self.rng);
                self.on_pods_progress(progress, out);
            }
            Some(Inbound::WatchClosed(_, status)) => {
                let progress = self.node_informer.on_watch_closed(status.as_deref(), &mut self.rng);
                self.on_nodes_progress(progress, out);
            }
            Some(Inbound::Text(..)) | None => {}
        }
    }

    fn on_response(&mut self, token: Token, response: &Response, out: &mut Out) {
        let Self { client, rng, .. } = self;
        match token {
            Token::Pods => {
                let progress = self.pods.on_response(response, client, out, Token::Pods, rng);
                self.on_pods_progress(progress, out);
            }
            Token::Nodes => {
                let progress =
                    self.node_informer.on_response(response, client, out, Token::Nodes, rng);
                self.on_nodes_progress(progress, out);
            }
            other => self.on_outcome(other, Some(response), out),
        }
    }

    fn on_disconnected(&mut self, out: &mut Out) {
        for token in self.client.disconnected(out.now()) {
            match token {
                Token::Pods => {
                    let progress = self.pods.on_failure(None, &mut self.rng);
                    self.on_pods_progress(progress, out);
                }
                Token::Nodes => {
                    let progress = self.node_informer.on_failure(None, &mut self.rng);
                    self.on_nodes_progress(progress, out);
                }
                other => self.on_outcome(other, None, out),
            }
        }
    }

    /// Handles the result of a request. `response` is `None` if the connection was lost.
    fn on_outcome(&mut self, token: Token, response: Option<&Response>, out: &mut Out) {
        let result = response.map(|response| &response.result);
        // If the request failed because the object changed, the watch will report the change.
        let is_settled = match &result {
            Some(Ok(_)) => true,
            Some(Err(status)) => {
                status.is_not_found() || status.is_conflict() || status.is_already_exists()
            }
            None => false,
        };
        match token {
            Token::Register(at) if is_settled => {
                if let Some(state) = self.nodes.get_mut(&at) {
                    state.is_registered = true;
                }
            }
            Token::Register(at) => out.timer(RETRY, Timer::Node(at)),
            Token::NodeStatus(at) if !matches!(result, Some(Ok(_))) => {
                out.timer(RETRY, Timer::Node(at));
            }
            Token::Lease(at) => self.on_lease(at, result, out),
            Token::StartPod(key, at, octet) => {
                if !matches!(result, Some(Ok(_))) {
                    self.release(at, octet);
                }
                if !is_settled {
                    out.timer(RETRY, Timer::Pod(key));
                }
            }
            Token::UpdatePod(key) if !is_settled => out.timer(RETRY, Timer::Pod(key)),
            Token::UpdatePod(_) | Token::NodeStatus(_) | Token::Pods | Token::Nodes => {}
        }
    }

    fn on_pods_progress(&mut self, progress: Progress, out: &mut Out) {
        match progress {
            Progress::Changed(deltas) => deltas.iter().for_each(|delta| self.on_pod(delta, out)),
            Progress::Retry(after) => out.timer(after, Timer::Pods),
            Progress::Nothing => {}
        }
    }

    fn on_nodes_progress(&mut self, progress: Progress, out: &mut Out) {
        match progress {
            Progress::Changed(deltas) => deltas.iter().for_each(|delta| self.on_node(delta, out)),
            Progress::Retry(after) => out.timer(after, Timer::Nodes),
            Progress::Nothing => {}
        }
    }

    /// Sends a request as the user of node `at`.
    fn send_as_node(&mut self, at: u32, call: Call, token: Token, out: &mut Out) {
        let request = Request::new(self.users[at as usize].clone(), AGENT, call);
        self.client.send(out, request, token);
    }

    fn is_active(&self, at: u32) -> bool {
        self.nodes.get(&at).is_some_and(StandInNode::is_active)
    }
}

impl StandInNode {
    /// Returns whether the kubelet runs and can reach the apiservers. Otherwise it sends nothing.
    fn is_active(&self) -> bool {
        self.is_running && self.is_linked
    }
}

#[cfg(test)]
mod tests;
