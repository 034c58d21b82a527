//! Counts the results of users' requests, and finds the hop at which one failed.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Cause, Failure, Plan, SteadyRequest, Symptom, Way};
use crate::traffic::request::{Phase, Request};
use crate::traffic::spans::{Span, SpanTree, root_cause};
use crate::traffic::{CallError, DataPlane, View};
use orrery_api::labels::Selector;
use orrery_api::types::{Pod, Service};
use orrery_api::{Key, Object, Resource};
use orrery_app::{Breakage, broken_backends};
use orrery_sim::HostId;
use orrery_userland::net::NetResult;

impl View<'_> {
    /// Returns the error of a rule that refers to a port of a Service by a name that no port has.
    fn missing_port_name(&self, plan: &Plan, service: &Key) -> Option<CallError> {
        let entry = self.collection(plan.entry.resource)?.get(&plan.entry.key)?;
        broken_backends(self, entry).into_iter().find_map(|it| match it.breakage {
            Breakage::MissingPort(key, port) if key == *service && port.parse::<u16>().is_err() => {
                Some(CallError::NoPortNamed(key.name().into(), port))
            }
            _ => None,
        })
    }

    /// Names the Service of each request that an ingress controller forwarded. If it forwarded
    /// none because it has no backend, adds the span that says so.
    fn describe_backends(&self, plan: &Plan, spans: &mut Vec<Span>) {
        let stored = |key: &Key| self.collection(Resource::SERVICES)?.get(key);
        for span in spans.iter_mut().filter(|span| span.depth == 1) {
            let pod = span.backend.as_ref().and_then(|backend| self.pod_at(backend.ip));
            let selects = |key: &Key| {
                let selector = Selector::from_map(&stored(key)?.get::<Service>()?.spec.selector);
                Some(selector.matches(&pod.as_ref()?.1.meta().labels))
            };
            let found = plan.backends.iter().find(|(key, _)| selects(key) == Some(true));
            let (service, port) = found.unwrap_or(&plan.backends[0]);
            span.service = Some(service.clone());
            span.port = *port;
        }
        let [own @ Span { symptom: Some(Symptom::Status(500..)), .. }] = &spans[..] else { return };
        let diagnose = |key: &Key| match stored(key) {
            Some(service) => self.diagnose_no_ready_pods(service),
            None => Some(CallError::NoService(key.name().into(), key.namespace().into())),
        };
        let found = plan.backends.iter().find_map(|it| Some((it, diagnose(&it.0)?)));
        let ((service, port), error) = found.unwrap_or_else(|| {
            let spec = stored(&plan.service).and_then(Object::get::<Service>).map(|it| &it.spec);
            let mut ports = spec.into_iter().flat_map(|it| it.ports.iter()).map(|it| it.port);
            let listed = ports.clone().map(|port| port.to_string().into()).collect();
            let name = plan.service.name().into();
            let error = match ports.any(|port| port == i32::from(plan.port)) {
                true => CallError::Lagging(plan.controller_name().into(), name),
                false => CallError::NoPort(name, plan.port, listed),
            };
            (&plan.backends[0], self.missing_port_name(plan, &plan.service).unwrap_or(error))
        });
        let controller = own.backend.as_ref().and_then(|backend| self.pod_at(backend.ip));
        spans.push(Span {
            depth: 1,
            node: controller.as_ref().map_or(own.node, |(node, _)| *node),
            caller: controller.map(|(_, pod)| pod),
            service: Some(service.clone()),
            port: *port,
            uses_rules: false,
            backend: None,
            sent: own.ended,
            error: Some(error),
            ..own.clone()
        });
    }

    /// Returns the failure of the span with an index, with the hop that caused it.
    fn failure(&self, steady: &SteadyRequest, mut spans: Vec<Span>, failed: usize) -> Failure {
        if steady.plan.is_ingress {
            self.describe_backends(&steady.plan, &mut spans);
        }
        let root = root_cause(&mut spans, failed);
        let hop = &spans[root];
        Failure {
            plan: steady.plan.clone(),
            index: steady.index,
            client: hop.node,
            sent: spans[0].sent,
            ended: self.now,
            cause: Cause::of(hop),
            symptom: spans[failed].symptom.unwrap_or(Symptom::Closed),
            error: hop.error.clone(),
            backend: hop.backend.clone(),
            spans,
            root,
        }
    }

    /// Returns whether the node that sends the requests, or by which they enter, is out of reach.
    pub(super) fn is_entry_lost(&self, plan: &Plan, node: HostId) -> bool {
        match plan.way {
            Way::ClusterIp => !self.network.is_up(node),
            _ => node != self.topology.user_host() && !self.is_open_to_users(node),
        }
    }
}

impl DataPlane<'_> {
    /// Counts the result of a steady request, and frees its connection.
    pub(in crate::traffic) fn on_steady_result(&mut self, request: &Request, result: &NetResult) {
        let Some(steady) = &request.steady else { return };
        let expected = steady.plan.expected.map(Symptom::Status);
        match Symptom::of(result, 400).filter(|it| Some(*it) != expected) {
            None => self.count_answer(steady, request),
            Some(symptom) => self.count_failure(request, symptom, None),
        }
        self.end_span(request, result);
        let Some(stream) = self.traffic.steady.stream(steady.stream) else { return };
        if steady.plan.connections > 0 {
            let is_answered = matches!(result, NetResult::Response(..));
            let open = request.connection.clone().filter(|_| is_answered);
            stream.idle.push_back(open.map(|open| (steady.plan.dialed_port, open)));
            // A refusal comes back at once, to the loop that has sent the request.
            if !matches!(result, NetResult::Refused(_) | NetResult::BadCertificate(..)) {
                self.send_waiting(steady.stream);
            }
        }
    }

    /// Counts a failed request. `cause` is given if the client knows it.
    pub(super) fn count_failure(
        &mut self,
        request: &Request,
        symptom: Symptom,
        cause: Option<Cause>,
    ) {
        let Some(steady) = &request.steady else { return };
        let plan = &steady.plan;
        let node = request.source.host;
        let is_entry_lost = self.view().is_entry_lost(plan, node);
        let tree = request.span.and_then(|span| self.traffic.spans.get(span.tree));
        let mut spans = tree.map_or_else(|| vec![Span::of(request)], |it| self.spans_so_far(it));
        spans[0].update(request, Some(symptom), self.sim.now, self.topology);
        if is_entry_lost {
            spans[0].error = Some(CallError::Silent(self.topology.name(node).clone()));
        }
        let mut failure = self.view().failure(steady, spans, 0);
        let deadline = steady.started + plan.timeout;
        let was_in_time = matches!(request.phase, Phase::Serving(at, _) if at < deadline);
        let has_waited = was_in_time && steady.started > request.sent;
        let of_client = match failure.cause {
            _ if is_entry_lost && plan.way == Way::ClusterIp => Some(Cause::ClientDown),
            Cause::SlowResponse if has_waited => Some(Cause::NoFreeConnection),
            _ => None,
        };
        if let Some(cause) = cause.or(of_client) {
            failure.cause = cause;
            failure.error = None;
        }
        let failure = Arc::new(failure);
        let now = self.sim.now;
        let ip = failure.front_span().and_then(|hop| Some(hop.backend.as_ref()?.ip));
        let pod = ip.and_then(|ip| self.view().last_pod_at(ip));
        let Some(stream) = self.traffic.steady.stream(steady.stream) else { return };
        let has_timed_out = matches!(symptom, Symptom::ConnectTimeout | Symptom::ReadTimeout);
        // Some timeouts are counted at once, but their users wait as long as any.
        stream.recent.count(true, has_timed_out.then_some(plan.timeout), now);
        let deleted = || Some(stream.pods.get(&ip?)?.pod.clone());
        if let Some((ip, pod)) = ip.zip(pod.or_else(deleted)) {
            let meters = stream.meters_of(ip, pod);
            meters.meter.count(true, now);
            if has_timed_out {
                meters.timeouts.count(true, now);
            }
        }
        stream.count_on_route(plan, Some(&failure), now);
        stream.tally.add_failure(failure.clone());
        Arc::make_mut(&mut self.traffic.steady.history).add_failure(failure);
    }

    /// Returns the application's pod that has answered a request, with its address.
    fn answering_pod(&self, plan: &Plan, request: &Request) -> Option<(Ipv4Addr, Object)> {
        if !plan.is_ingress {
            let pod = &request.connection.as_ref()?.pod;
            return Some((pod.get::<Pod>()?.status.pod_ip.parse().ok()?, pod.clone()));
        }
        let tree = self.traffic.spans.get(request.span?.tree)?;
        let forwarded = tree.nodes.iter().rfind(|node| node.parent == Some(0))?;
        Some((forwarded.span.backend.as_ref()?.ip, forwarded.server.clone()?))
    }

    fn count_answer(&mut self, steady: &SteadyRequest, request: &Request) {
        let now = self.sim.now;
        let server = self.answering_pod(&steady.plan, request);
        let ip = server.as_ref().map(|(ip, _)| *ip);
        let Some(stream) = self.traffic.steady.stream(steady.stream) else { return };
        stream.count_on_route(&steady.plan, None, now);
        stream.tally.add_answer(steady.index, now.since(request.sent));
        stream.recent.count(false, Some(now.since(request.sent)), now);
        if let Some((ip, pod)) = server {
            stream.meters_of(ip, pod).meter.count(false, now);
        }
        Arc::make_mut(&mut self.traffic.steady.history).add_answer(now, ip);
    }

    /// Counts an answered request as degraded if an optional call for it has failed. Such a call
    /// can outlast the request, so this waits for the end of all.
    pub(in crate::traffic) fn on_tree_ended(&mut self, tree: &SpanTree) {
        let Some(steady) = &tree.steady else { return };
        let degrades = |span: &Span| span.symptom.is_some() && span.is_optional();
        let is_answered = tree.nodes[0].span.symptom.is_none();
        let is_degraded = is_answered && tree.nodes.iter().any(|node| degrades(&node.span));
        let spans = if is_degraded { self.spans_so_far(tree) } else { Vec::new() };
        let failure =
            spans.iter().position(degrades).map(|at| self.view().failure(steady, spans, at));
        let Some(stream) = self.traffic.steady.stream(steady.stream) else { return };
        stream.tally.truncated += u64::from(tree.is_truncated);
        if let Some(failure) = failure {
            stream.tally.degraded += 1;
            stream.tally.latest_degraded = Some(failure.into());
        }
    }
}
