//! `/metrics` of etcd, the scheduler, the controllers, the kubelet and kube-proxy.
//!
//! The names are upstream's. Invariant: each figure is read off the component when somebody asks;
//! what it does not know, such as how long its work took, is left out.

use std::fmt::Write;

use super::event::Payload;
use super::place::port;
use super::{Cluster, Sink};
use crate::api::rpc::{FromNode, ToNode};
use crate::api::{Connect, HttpResponse};
use crate::network::{Packet, Transport};
use crate::sim::{HostId, RecordId};

/// Where etcd and kube-proxy have their figures.
const ETCD: u16 = 2381;
const PROXY: u16 = 10_249;

/// A page in Prometheus' text format.
#[derive(Default)]
struct Page(String);

impl Page {
    fn gauge(&mut self, name: &str, value: u64) {
        _ = writeln!(self.0, "# TYPE {name} gauge\n{name} {value}");
    }

    fn leader(&mut self, lease: &str, is_leading: bool) {
        self.gauges("leader_election_master_status", "name", &[(lease, is_leading.into())]);
    }

    fn gauges(&mut self, name: &str, label: &str, values: &[(&str, usize)]) {
        _ = writeln!(self.0, "# TYPE {name} gauge");
        values
            .iter()
            .for_each(|(text, value)| _ = writeln!(self.0, "{name}{{{label}=\"{text}\"}} {value}"));
    }
}

impl Cluster {
    /// Answers a packet that asks a node for the figures of one of its programs; says whether it
    /// was one.
    pub(super) fn answer_metrics(
        &mut self,
        packet: &Packet<Payload>,
        cause: RecordId,
        sink: &mut impl Sink,
    ) -> bool {
        let Payload::ToNode(ToNode::Ask(id, request)) = &packet.payload else { return false };
        let Connect::Proxy(options) = &*request.how else { return false };
        let is_of_machine =
            request.pod.name().is_empty() || request.pod.namespace() == "kube-system";
        let port =
            options.port.parse().ok().or(request.pod.name().is_empty().then_some(port::KUBELET));
        let port = port.filter(|_| is_of_machine && options.request.path == "/metrics");
        let Some(page) = port.and_then(|port| self.metrics(packet.to.host, port)) else {
            return false;
        };
        let payload = Payload::FromNode(FromNode::Answer(*id, page.into()));
        let (from, to, sent) = (packet.to, packet.from, self.now);
        self.transmit(
            sent,
            Packet { from, to, via: Transport::Stream, through: None, sent, cause, payload },
            sink,
        );
        true
    }

    /// The figures of the program at a port of a host, if one runs there.
    fn metrics(&self, host: HostId, port: u16) -> Option<HttpResponse> {
        let (master, mut page) =
            (u8::try_from(host.0).ok().filter(|_| self.places.is_master(host)), Page::default());
        match port {
            ETCD => {
                let member = self.etcd(master?)?;
                let node = member.node();
                page.gauge("etcd_debugging_mvcc_current_revision", member.state().store.revision());
                page.gauge("etcd_server_has_leader", (node.leader() != 0).into());
                page.gauge("etcd_server_is_leader", (node.leader() == node.id()).into());
                page.gauge("etcd_server_proposals_applied_total", node.applied_index());
                page.gauge("etcd_server_proposals_committed_total", node.commit_index());
            }
            port::SCHEDULER => {
                let scheduler = self.scheduler(master?)?;
                let waiting = |queue: &'static str| {
                    let all = scheduler.work().into_iter().flat_map(|work| work.waiting());
                    (
                        queue,
                        all.filter(|pod| pod.place().name().eq_ignore_ascii_case(queue)).count(),
                    )
                };
                page.leader("kube-scheduler", scheduler.is_leading());
                page.gauges(
                    "scheduler_pending_pods",
                    "queue",
                    &["active", "backoff", "unschedulable"].map(waiting),
                );
            }
            port::CONTROLLER_MANAGER => {
                let manager = self.controller_manager(master?)?;
                let depths = manager.queues().map(|(name, waiting, _)| {
                    (name.as_str().trim_end_matches("-controller"), waiting)
                });
                page.leader("kube-controller-manager", manager.is_leading());
                page.gauges("workqueue_depth", "name", &depths.collect::<Vec<_>>());
            }
            port::KUBELET => {
                let kubelet = self.kubelet(host)?;
                let count = |runs: bool| {
                    kubelet
                        .containers_called("")
                        .filter(
                            |(_, run)| if runs { run.is_running() } else { run.exited().is_some() },
                        )
                        .count()
                };
                let pods = kubelet.seen().filter(|seen| seen.sandbox().is_some_and(|it| it.ready));
                page.gauges("kubelet_node_name", "node", &[(self.places.name(host), 1)]);
                page.gauges(
                    "kubelet_running_containers",
                    "container_state",
                    &[("exited", count(false)), ("running", count(true))],
                );
                page.gauge("kubelet_running_pods", pods.count() as u64);
            }
            PROXY => {
                let deserted = self.proxy(host)?.without_local_endpoints();
                page.gauges(
                    "kubeproxy_sync_proxy_rules_no_local_endpoints_total",
                    "traffic_policy",
                    &[("external", deserted)],
                );
            }
            _ => return None,
        }
        Some(HttpResponse::new(200, "text/plain; version=0.0.4; charset=utf-8", page.0))
    }
}
