//! The spans of a request: the requests that proxies and servers make on its behalf, as a tree.
//!
//! Only a request that is forwarded or causes calls gets a tree.
//!
//! Invariant: a tree is dropped when its last span ends, and every span ends with its request.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::request::{Phase, Request, RequestId};
use super::steady::{Backend, SteadyRequest, Symptom};
use super::{CallError, DataPlane};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Str};
use orrery_app::{Call, Callee, ObjectRef};
use orrery_sim::{Duration, HostId, Map, Time};
use orrery_userland::net::{Fetch, NetRequest, NetResult};

/// The header with which a forwarded request names the span that it belongs to.
pub(super) const SPAN_HEADER: &str = "x-orrery-span";
/// The most spans of one request.
pub(super) const SPANS_MAX: usize = 200;

/// One hop of a request.
#[derive(Clone, Debug)]
pub struct Span {
    /// Zero for the user's own request.
    pub depth: u8,
    /// The pod that sent it; `None` for a user.
    pub caller: Option<Object>,
    /// The call that it is, unless a user or an ingress controller sent it.
    pub call: Option<Arc<Call>>,
    /// The Service that it was sent to, and the port of that.
    pub service: Option<Key>,
    pub port: u16,
    /// The node of its sender, or the one by which a user entered.
    pub node: HostId,
    /// False if the sender chose the pod without kube-proxy's rules, as an ingress controller does.
    pub uses_rules: bool,
    pub backend: Option<Backend>,
    pub sent: Time,
    pub ended: Time,
    /// What its sender saw; `None` if it was answered.
    pub symptom: Option<Symptom>,
    pub error: Option<CallError>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct SpanId {
    pub tree: u32,
    pub index: usize,
}

/// A span with its place in a tree.
#[derive(Clone, Debug)]
pub(super) struct SpanNode {
    pub span: Span,
    pub parent: Option<usize>,
    /// Its request, while that is in flight.
    pub request: Option<RequestId>,
    /// The time after which nobody waits for its response.
    pub deadline: Time,
    /// The workload of the pod that sent it.
    pub workload: Option<ObjectRef>,
    /// The pod that accepted it.
    pub server: Option<Object>,
}

#[derive(Clone, Debug)]
pub(super) struct SpanTree {
    /// Every parent comes before its children.
    pub nodes: Vec<SpanNode>,
    in_flight: usize,
    pub steady: Option<SteadyRequest>,
    /// True if a call was left out because of a limit.
    pub is_truncated: bool,
}

#[derive(Clone, Default, Debug)]
pub(super) struct SpanTrees {
    all: Map<u32, Arc<SpanTree>>,
    last: u32,
}

impl Span {
    /// Returns whether its caller answers without it.
    pub fn is_optional(&self) -> bool {
        self.call.as_ref().is_some_and(|call| !call.is_required && !call.is_made_by_program)
    }

    /// Returns the span of a request that has just been sent.
    pub(super) fn of(request: &Request) -> Self {
        let plan = request.steady.as_ref().map(|steady| &steady.plan);
        Self {
            depth: 0,
            caller: request.source.pod.clone(),
            call: None,
            service: plan.map(|plan| plan.dialed_service().clone()),
            port: plan.map(|plan| plan.dialed_port).or(request.intent.port()).unwrap_or(0),
            node: request.source.host,
            uses_rules: true,
            backend: None,
            sent: request.sent,
            ended: request.sent,
            symptom: None,
            error: None,
        }
    }

    /// Notes how far its request has come.
    pub(super) fn update(
        &mut self,
        request: &Request,
        symptom: Option<Symptom>,
        now: Time,
        topology: &crate::Topology,
    ) {
        let translation = request.trace.translation;
        let is_to_pod = |ip: Ipv4Addr| ip.is_loopback() || topology.is_pod_address(ip);
        let server = request.connection.as_ref();
        let accepted = || {
            let ip = server?.pod.get::<Pod>()?.status.pod_ip.parse().ok()?;
            Some((ip, server?.port))
        };
        let chosen = translation.filter(|it| it.ip != request.ip || is_to_pod(it.ip));
        let chosen = chosen.filter(|it| !it.ip.is_loopback()).map(|it| (it.ip, it.port));
        let own = || request.ip.is_loopback().then_some((request.source.ip, self.port));
        let name = server.map(|server| server.pod.name().into());
        let address = chosen.or_else(accepted).or_else(own);
        self.backend = address.map(|(ip, port)| Backend { ip, port, name });
        self.uses_rules = !is_to_pod(request.ip);
        self.ended = now;
        self.symptom = symptom;
        self.error = symptom.and_then(|_| request.trace.error.clone());
        if let Some(call) = &self.call {
            self.error = self.error.take().map(|error| error.redacted_for(call));
        }
    }
}

impl SpanTree {
    /// Returns the spans from one up to the first.
    pub(super) fn ancestors(&self, index: usize) -> impl Iterator<Item = &SpanNode> {
        std::iter::successors(self.nodes.get(index), |node| self.nodes.get(node.parent?))
    }

    /// Returns the indexes of the spans, each followed by those of its descendants.
    pub(super) fn depth_first(&self) -> Vec<usize> {
        let mut order = Vec::new();
        let mut stack = vec![0];
        while let Some(index) = stack.pop() {
            order.push(index);
            let later = (index + 1..self.nodes.len()).rev();
            stack.extend(later.filter(|child| self.nodes[*child].parent == Some(index)));
        }
        order
    }
}

impl SpanTrees {
    pub(super) fn get(&self, tree: u32) -> Option<&SpanTree> {
        self.all.get(&tree).map(|tree| &**tree)
    }

    pub(super) fn get_mut(&mut self, tree: u32) -> Option<&mut SpanTree> {
        self.all.get_mut(&tree).map(Arc::make_mut)
    }

    pub(super) fn node(&self, id: SpanId) -> Option<&SpanNode> {
        self.get(id.tree)?.nodes.get(id.index)
    }

    /// Returns the span of a request, and starts a tree if it has none.
    pub(super) fn span_of(&mut self, id: RequestId, request: &mut Request) -> SpanId {
        if let Some(span) = request.span {
            return span;
        }
        let first = SpanNode {
            span: Span::of(request),
            parent: None,
            request: Some(id),
            deadline: request.response_deadline(),
            workload: None,
            server: None,
        };
        let steady = request.steady.clone();
        let mut nodes = Vec::with_capacity(4);
        nodes.push(first);
        let tree = SpanTree { nodes, in_flight: 1, steady, is_truncated: false };
        self.last = self.last.wrapping_add(1);
        self.all.insert(self.last, tree.into());
        *request.span.insert(SpanId { tree: self.last, index: 0 })
    }

    /// Adds the span of a request that a pod sends on behalf of `parent`.
    pub(super) fn add(
        &mut self,
        parent: SpanId,
        id: RequestId,
        request: &Request,
        call: Option<(&ObjectRef, &Arc<Call>)>,
    ) -> Option<SpanId> {
        let tree = self.get_mut(parent.tree)?;
        if tree.nodes.len() >= SPANS_MAX {
            tree.is_truncated = true;
            return None;
        }
        let above = tree.nodes.get(parent.index)?;
        let mut span = Span::of(request);
        span.depth = above.span.depth.saturating_add(1);
        if let Some((_, call)) = call {
            span.call = Some(call.clone());
            if let Callee::Service(service) = &call.callee {
                span.service = Some(service.clone());
            }
        }
        let own = request.response_deadline();
        let deadline = if span.is_optional() { own } else { own.min(above.deadline) };
        tree.nodes.push(SpanNode {
            span,
            parent: Some(parent.index),
            request: Some(id),
            deadline,
            workload: call.map(|(workload, _)| workload.clone()),
            server: None,
        });
        tree.in_flight += 1;
        Some(SpanId { tree: parent.tree, index: tree.nodes.len() - 1 })
    }
}

impl SpanId {
    /// Makes a request name this span, so that what a proxy forwards is known to belong to it.
    pub(super) fn mark(self, fetch: &mut Arc<Fetch>) {
        let headers = &mut Arc::make_mut(fetch).request.headers;
        headers.retain(|(name, _)| name != SPAN_HEADER);
        let value = format!("{} {}", self.tree, self.index);
        headers.push((Str::new_static(SPAN_HEADER), value.into()));
    }

    pub(super) fn named_by(request: &NetRequest) -> Option<Self> {
        let NetRequest::Http(fetch) = request else { return None };
        let (tree, index) = fetch.request.header(SPAN_HEADER).split_once(' ')?;
        Some(Self { tree: tree.parse().ok()?, index: index.parse().ok()? })
    }
}

impl DataPlane<'_> {
    /// Gives a span to a request that a proxy forwards, if it names one.
    pub(super) fn follow_forwarded(&mut self, id: RequestId, request: &mut Request) {
        let Some(parent) = SpanId::named_by(&request.intent) else { return };
        let sender = request.source.pod.as_ref();
        let calls = sender.and_then(|pod| self.traffic.pod_calls.known(id.0, pod.uid()));
        let port = request.intent.port().unwrap_or(0);
        let call = calls.and_then(|it| Some((&it.workload, it.forwarded_to(request.ip, port)?)));
        request.span = self.traffic.spans.add(parent, id, request, call);
    }

    /// Ends the span of a request. Returns the request on whose behalf it was sent, if that is
    /// still in flight.
    pub(super) fn end_span(&mut self, request: &Request, result: &NetResult) -> Option<RequestId> {
        let id = request.span?;
        let now = self.sim.now;
        let tree = self.traffic.spans.get_mut(id.tree)?;
        let node = tree.nodes.get_mut(id.index)?;
        // A call whose path is unknown asks for `/`, which a healthy server may not have.
        let is_path_unknown = node.span.call.as_ref().is_some_and(|call| call.path.is_empty());
        let first_error = if request.is_call() && is_path_unknown { 500 } else { 400 };
        let symptom = Symptom::of(result, first_error);
        node.span.update(request, symptom, now + request.trace.elapsed, self.topology);
        node.request = None;
        node.server = request.connection.as_ref().map(|to| to.pod.clone());
        if let (Some(_), Some(workload), Some(call)) =
            (&tree.steady, &node.workload, &node.span.call)
        {
            self.traffic.steady.count_call(workload, call, symptom.is_some(), now);
        }
        let parent = node.parent;
        let waiting = parent.and_then(|parent| tree.nodes[parent].request);
        tree.in_flight -= 1;
        if tree.in_flight == 0
            && let Some(tree) = self.traffic.spans.all.remove(&id.tree)
        {
            self.on_tree_ended(&tree);
        }
        waiting
    }

    /// Returns the spans of a tree in depth-first order. One that is in flight counts as timed out,
    /// unless nobody waits for it.
    pub(super) fn spans_so_far(&self, tree: &SpanTree) -> Vec<Span> {
        let is_detached = |node: &SpanNode| node.request.is_some() && node.span.is_optional();
        let order = tree.depth_first().into_iter();
        let shown = order.filter(|index| !tree.ancestors(*index).any(is_detached));
        let span = |index: usize| {
            let node = &tree.nodes[index];
            let mut span = node.span.clone();
            if let Some(request) = node.request.and_then(|id| self.traffic.requests.all.get(&id)) {
                let symptom = match request.phase {
                    Phase::Connecting(_) => Symptom::ConnectTimeout,
                    _ => Symptom::ReadTimeout,
                };
                span.update(request, Some(symptom), self.sim.now, self.topology);
                span.error = request.delay.clone().or(span.error);
            }
            span
        };
        shown.map(span).collect()
    }
}

/// Follows the failure of a span down to the hop that caused it. `spans` are in depth-first order.
pub(super) fn root_cause(spans: &mut [Span], mut index: usize) -> usize {
    let duration = |span: &Span| -> Duration { span.ended.since(span.sent) };
    loop {
        let span = &spans[index];
        // Any other error is the server's own, whatever became of its calls.
        if !matches!(span.error, None | Some(CallError::Slow(_))) {
            return index;
        }
        let below = (index + 1..spans.len()).take_while(|at| spans[*at].depth > span.depth);
        let needed =
            below.filter(|at| spans[*at].depth == span.depth + 1 && !spans[*at].is_optional());
        let Some(last) = needed.clone().last().filter(|at| spans[*at].symptom.is_some()) else {
            return index;
        };
        // A call that only got the rest of the time is not the one that took it.
        let is_slow = matches!(spans[last].error, Some(CallError::Slow(_)));
        if is_slow && spans[last].call.is_some() && duration(&spans[last]) < duration(span) / 2 {
            let longest = needed.max_by_key(|at| duration(&spans[*at]));
            let longest = longest.filter(|at| duration(&spans[*at]) >= duration(span) / 2);
            let slowest = longest.unwrap_or(index);
            let pod = spans[slowest].backend.as_ref().and_then(|it| it.name.clone());
            spans[slowest].error = pod.map(CallError::Slow);
            return slowest;
        }
        index = last;
    }
}
