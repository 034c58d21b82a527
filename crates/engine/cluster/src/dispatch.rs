//! The event loop: dispatches one event at a time to its component.

use super::event::{Event, Payload, Process, Timer};
use super::record::Record;
use super::summary::{PayloadSummary, Summary};
use super::topology::{Component, port};
use super::{AnySink, Cluster, Sink, balancer};
use orrery_addons as addons;
use orrery_apiserver as apiserver;
use orrery_cli_runtime::ProcessEvent;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_network::{Arrival, Broken, Packet, Transport};
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, Causes, RecordId, Time};
use orrery_terminal as terminal;

impl Cluster {
    /// Handles the next event if it is due at or before `until`. Returns whether there was one.
    pub fn step(&mut self, until: Time, sink: &mut impl Sink) -> bool {
        self.handle_next_event(until, &mut sink.as_any_sink())
    }

    pub(super) fn handle_next_event(&mut self, until: Time, sink: &mut AnySink) -> bool {
        let Some((now, _, event)) = self.sim.queue.pop_until(until) else { return false };
        self.sim.now = now;
        match event {
            Event::Packet(packet) => self.on_packet(packet, sink),
            Event::Timer(process, timer, cause) => self.on_timer(process, timer, cause, sink),
            Event::Broken(broken, cause) => self.on_broken(broken, cause, sink),
            Event::ThrottleElapsed(from, number) => {
                if let Some(packet) = self.sim.release_throttled(from, number) {
                    self.transmit(now, packet, sink);
                }
            }
            Event::StreamTimeout(from, to) => {
                for broken in self.sim.network.give_up(from, to) {
                    self.sim.break_stream(now, broken, RecordId::NONE);
                }
            }
            Event::Shutdown(host, reboots, cause) => self.shut_down(host, reboots, cause, sink),
            Event::Request(id) => self.data_plane(sink).on_request_due(id),
            Event::SteadyTraffic(id) => self.data_plane(sink).send_steady_request(id),
            Event::Dependencies => self.data_plane(sink).check_dependencies(),
            Event::Start(component) => self.start_service(component, RecordId::NONE, sink),
            Event::Liveness(at) => self.check_liveness(at, sink),
            Event::Respawn(host, unit, cause) => self.respawn_service(host, unit, cause, sink),
            Event::RestartService(host, unit, cause) => {
                self.restart_failed_service(host, unit, cause, sink)
            }
        }
        if !self.sim.followed.is_empty() {
            self.follow_records(sink);
        }
        self.sim.position += 1;
        true
    }

    fn on_packet(&mut self, packet: Box<Packet<Payload>>, sink: &mut AnySink) {
        let summary =
            Summary { from: packet.from, to: packet.to, said: PayloadSummary::of(&packet.payload) };
        let cause = Causes::one(packet.cause);
        match self.sim.network.arrive(self.sim.now, &packet) {
            Arrival::Accepted => {
                if self.sim.network.supersede(&packet) {
                    let broken = Broken { end: packet.to, peer: packet.from };
                    self.on_broken(broken, packet.cause, sink);
                }
                let record = self.sim.record(cause, Record::Message(summary), sink);
                if self.serve_metrics(&packet, record, sink) {
                    return;
                }
                let from = packet.from;
                let to = packet.to;
                let Some(component) = self.topology.component(to) else { return };
                match (component, self.sim.packets.unpack(packet)) {
                    // Most packets are Raft's, and should not pay for the others.
                    (Component::Etcd(at), Payload::Peer(peer)) => {
                        self.run_etcd(at, etcd::Input::Peer(peer), record, sink);
                    }
                    (_, payload) => self.receive((from, to), (component, payload), record, sink),
                }
            }
            Arrival::Refused => {
                let record = self.sim.record(cause, Record::Lost(summary), sink);
                self.sim.break_stream(
                    self.sim.now,
                    Broken { end: packet.from, peer: packet.to },
                    record,
                );
            }
            Arrival::Lost => _ = self.sim.record(cause, Record::Lost(summary), sink),
            Arrival::Stuck(give_up) => self.sim.buffer_stalled(*packet, give_up),
        }
    }

    /// Responds to a health probe for the process at `from`, which counts as healthy whenever it
    /// can respond.
    fn respond_to_probe(
        &mut self,
        from: Address,
        to: Address,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let sent = self.sim.now;
        let via = Transport::Stream;
        let payload = Payload::Probed(true);
        let response = Packet { from, to, via, through: None, sent, cause, payload };
        self.transmit(sent, response, sink);
    }

    /// Delivers a payload, other than a Raft message, to the component listening at `to`.
    // long: one arm per payload kind and receiver.
    #[inline(never)]
    fn receive(
        &mut self,
        (from, to): (Address, Address),
        delivery: (Component, Payload),
        record: RecordId,
        sink: &mut AnySink,
    ) {
        match delivery {
            (Component::Etcd(at), Payload::StoreRequest(id, request)) => {
                if let etcd::rpc::Request::Handshake(hello) = &*request {
                    return self.shake_hands(at, (from, id), hello, record, sink);
                }
                self.list_etcd_write(at, (from, id), &request, record);
                self.run_etcd(at, etcd::Input::Request(from, id, request), record, sink);
            }
            (Component::Etcd(at), Payload::StoreResponse(id, response)) => {
                self.run_etcd(at, etcd::Input::Response(id, response), record, sink);
            }
            (Component::Etcd(at), Payload::StoreCancel(id)) => {
                self.run_etcd(at, etcd::Input::Cancel(from, id), record, sink);
            }
            (Component::Apiserver(at), Payload::ToServer(message)) => {
                // Its port stays open in the network, because its etcd client uses it too.
                if self.apiserver(at).is_some_and(|apiserver| !apiserver.is_serving()) {
                    let broken = Broken { end: from, peer: to };
                    return self.sim.break_stream(self.sim.now, broken, record);
                }
                self.run_apiserver(at, apiserver::Input::Client(from, message), record, sink);
            }
            (Component::Apiserver(at), Payload::Probe(_)) => {
                self.run_apiserver(at, apiserver::Input::Probe(from), record, sink);
            }
            (Component::Apiserver(at), Payload::Probed(_)) => {
                self.run_apiserver(at, apiserver::Input::Well(from), record, sink);
            }
            (Component::Scheduler(_) | Component::ControllerManager(_), Payload::Probe(_)) => {
                self.respond_to_probe(to, from, record, sink);
            }
            (Component::Apiserver(at), Payload::StoreResponse(id, response)) => {
                self.run_apiserver(at, apiserver::Input::Response(id, response), record, sink);
            }
            (Component::Apiserver(at), Payload::StoreEvents(_, events)) => {
                self.run_apiserver(at, apiserver::Input::Events(events), record, sink);
            }
            (Component::LoadBalancer, Payload::Probed(ready)) => {
                self.run_balancer(&balancer::Input::Probed(from, ready), record, sink);
            }
            (Component::Scheduler(at), Payload::ToClient(message)) => {
                self.run_scheduler(at, scheduler::Input::Message(message), record, sink);
            }
            (Component::ControllerManager(at), Payload::ToClient(message)) => {
                self.run_controllers(at, controllers::Input::Message(message), record, sink);
            }
            (Component::Apiserver(at), Payload::FromNode(message)) => {
                self.run_apiserver(at, apiserver::Input::Node(message), record, sink);
            }
            (Component::Kubelet(host), Payload::ToNode(message))
                if self.is_for_addons(host, &message) =>
            {
                self.run_addons(host, addons::Input::Request(from, message), record, sink);
            }
            (Component::Kubelet(host), Payload::ToNode(message)) => {
                self.run_kubelet(host, kubelet::Input::Asked(from, message), record, sink);
            }
            (Component::Kubelet(host), Payload::FromNode(message)) => {
                self.data_plane(sink).on_node_response(host, message, record);
            }
            (Component::Kubelet(host), Payload::ToClient(message))
                if to.port == port::KUBELET_API =>
            {
                self.data_plane(sink).on_apiserver_response(host, &message, record);
            }
            (Component::Kubelet(host), Payload::ToClient(message)) => {
                self.run_kubelet(host, kubelet::Input::Message(message), record, sink);
            }
            (Component::Proxy(host), Payload::ToClient(message)) => {
                self.traffic.note_deleted_services(&message);
                self.run_proxy(host, proxy::Input::Message(message), record, sink);
            }
            (Component::Addons(_), Payload::ToClient(message)) if to.port != port::ADDONS => {
                self.data_plane(sink).run_pod_client(to, ProcessEvent::Message(message), record);
            }
            (Component::Addons(host), Payload::ToClient(message)) => {
                self.run_addons(host, addons::Input::Message(message), record, sink);
            }
            (Component::StandIns, Payload::ToClient(message)) => {
                self.run_stand_ins(kubelet::standin::Input::Message(message), record, sink);
            }
            (Component::Terminal, Payload::ToClient(message)) => {
                self.run_terminal(terminal::Input::Message(message), record, sink);
            }
            (Component::Terminal, Payload::StoreResponse(id, response)) => {
                self.run_terminal(terminal::Input::Answer(id, response), record, sink);
            }
            (Component::Terminal, Payload::StoreEvents(id, events)) => {
                self.run_terminal(terminal::Input::Changes(id, events), record, sink);
            }
            (Component::Outside, Payload::ToClient(message)) => {
                self.receive_external(to, message);
            }
            // No component sends any other combination.
            _ => {}
        }
    }

    fn on_timer(&mut self, process: Process, timer: Timer, cause: RecordId, sink: &mut AnySink) {
        let component = process.component;
        if let (Component::Addons(host), Timer::Terminal(timer)) = (component, &timer) {
            return self.data_plane(sink).wake_pod_client(host, *timer, cause);
        }
        if process.incarnation != self.incarnation(component) || !self.is_running(component) {
            return;
        }
        let record =
            self.sim.record(Causes::one(cause), Record::Timer(component, timer.clone()), sink);
        match (component, timer) {
            (Component::Etcd(at), Timer::Etcd(timer)) => {
                self.run_etcd(at, etcd::Input::Timer(timer), record, sink);
            }
            (Component::Apiserver(at), Timer::Apiserver(timer)) => {
                self.run_apiserver(at, apiserver::Input::Timer(timer), record, sink);
            }
            (Component::Scheduler(at), Timer::Scheduler(timer)) => {
                let exits_before = self.exit_count(component);
                self.run_scheduler(at, scheduler::Input::Timer(timer), record, sink);
                self.handle_self_exit(component, exits_before, record, sink);
            }
            (Component::ControllerManager(at), Timer::Controllers(timer)) => {
                let exits_before = self.exit_count(component);
                self.run_controllers(at, controllers::Input::Timer(timer), record, sink);
                self.handle_self_exit(component, exits_before, record, sink);
            }
            (Component::Kubelet(host), Timer::Kubelet(timer)) => {
                self.run_kubelet(host, kubelet::Input::Timer(timer), record, sink);
            }
            (Component::Proxy(host), Timer::Proxy(timer)) => {
                self.run_proxy(host, proxy::Input::Timer(timer), record, sink);
            }
            (Component::Addons(host), Timer::Addons(timer)) => {
                self.run_addons(host, addons::Input::Timer(timer), record, sink);
            }
            (Component::StandIns, Timer::StandIns(timer)) => {
                self.run_stand_ins(kubelet::standin::Input::Timer(timer), record, sink);
            }
            (Component::LoadBalancer, Timer::LoadBalancer(_)) => {
                self.run_balancer(&balancer::Input::Check, record, sink);
            }
            (Component::Terminal, Timer::Terminal(timer)) => {
                self.run_terminal(terminal::Input::Timer(timer), record, sink);
            }
            _ => {}
        }
    }

    /// Notifies one end of a stream that it broke.
    fn on_broken(&mut self, broken: Broken, cause: RecordId, sink: &mut AnySink) {
        let Broken { end, peer } = broken;
        self.sim.pending_breaks.retain(|pending| *pending != broken);
        let Some(component) = self.topology.component(end) else { return };
        let backend = self.sim.balancer.backend_of(end);
        // This is a connection that the client has already left for another apiserver.
        if backend.is_some_and(|it| it != peer && peer.port == port::APISERVER)
            && peer != self.sim.balancer_address
        {
            return;
        }
        let is_balanced = backend.is_some() || peer == self.sim.balancer_address;
        let record = self.sim.record(Causes::one(cause), Record::Broken { end, peer }, sink);
        if peer.port == port::APISERVER {
            self.sim.balancer_mut().disconnected(end);
        }
        match component {
            Component::Etcd(at) => {
                self.run_etcd(at, etcd::Input::Disconnected(peer), record, sink);
            }
            Component::Apiserver(at) => {
                self.run_apiserver(at, apiserver::Input::Disconnected(peer), record, sink);
            }
            Component::Scheduler(at) => {
                self.run_scheduler(at, scheduler::Input::Disconnected, record, sink);
            }
            Component::ControllerManager(at) => {
                self.run_controllers(at, controllers::Input::Disconnected, record, sink);
            }
            Component::Kubelet(host) => {
                self.data_plane(sink).on_calls_broken(host, peer.host, record);
                let input = match end.port {
                    port::KUBELET_API => kubelet::Input::HungUp(peer),
                    _ => kubelet::Input::Disconnected,
                };
                self.run_kubelet(host, input, record, sink);
            }
            Component::Proxy(host) => {
                self.run_proxy(host, proxy::Input::Disconnected, record, sink);
            }
            Component::Addons(_) if end.port != port::ADDONS => {
                self.data_plane(sink).run_pod_client(end, ProcessEvent::Disconnected, record);
            }
            Component::Addons(host) => {
                self.run_addons(host, addons::Input::Disconnected, record, sink);
            }
            Component::StandIns => {
                self.run_stand_ins(kubelet::standin::Input::Disconnected, record, sink);
            }
            Component::LoadBalancer => {
                self.run_balancer(&balancer::Input::Unreachable(peer), record, sink);
            }
            Component::Terminal => {
                let input = match peer.port {
                    port::ETCD_CLIENT => terminal::Input::StoreGone(peer),
                    _ if is_balanced => terminal::Input::Closed,
                    _ => terminal::Input::Disconnected,
                };
                self.run_terminal(input, record, sink);
            }
            Component::Outside => self.disconnect_external(end, record),
        }
    }
}
