//! `/metrics` of etcd, the scheduler, the controller manager, the kubelet and kube-proxy.
//!
//! Metric names match upstream. Invariant: each value is read from the component at scrape time;
//! metrics that the component does not track are omitted.

use super::event::Payload;
use super::topology::port;
use super::{AnySink, Cluster};
use orrery_api::rpc::{FromNode, ToNode};
use orrery_api::{Connect, HttpResponse};
use orrery_network::{Packet, Transport};
use orrery_sim::{HostId, RecordId};
use orrery_telemetry::prometheus::Page;

/// The metrics port of etcd.
const ETCD_METRICS_PORT: u16 = 2381;
const PROXY_METRICS_PORT: u16 = 10_249;

fn add_leader_gauge(lease: &str, is_leading: bool, page: &mut Page) {
    page.gauge("leader_election_master_status", "").add(&[("name", lease)], u8::from(is_leading));
}

impl Cluster {
    /// Responds to a packet if it is a metrics request for one of a node's components. Returns
    /// whether it was.
    pub(super) fn serve_metrics(
        &mut self,
        packet: &Packet<Payload>,
        cause: RecordId,
        sink: &mut AnySink,
    ) -> bool {
        let Payload::ToNode(ToNode::Ask(id, request)) = &packet.payload else { return false };
        let Connect::Proxy(options) = &*request.how else { return false };
        let is_node_component =
            request.pod.name().is_empty() || request.pod.namespace() == "kube-system";
        let port =
            options.port.parse().ok().or(request.pod.name().is_empty().then_some(port::KUBELET));
        let port = port.filter(|_| is_node_component && options.request.path == "/metrics");
        let Some(page) = port.and_then(|port| self.metrics(packet.to.host, port)) else {
            return false;
        };
        let payload = Payload::FromNode(FromNode::Answer(*id, page.into()));
        let from = packet.to;
        let to = packet.from;
        let sent = self.sim.now;
        self.transmit(
            sent,
            Packet { from, to, via: Transport::Stream, through: None, sent, cause, payload },
            sink,
        );
        true
    }

    /// Returns the metrics of the component on a host's port, if it is running.
    fn metrics(&self, host: HostId, port: u16) -> Option<HttpResponse> {
        let master = u8::try_from(host.0).ok().filter(|_| self.topology.is_master(host));
        let mut page = Page::default();
        match port {
            ETCD_METRICS_PORT => {
                let member = self.etcd(master?)?;
                let node = member.node();
                let values = [
                    ("etcd_debugging_mvcc_current_revision", member.state().store.revision()),
                    ("etcd_debugging_mvcc_keys_total", member.state().store.len() as u64),
                    ("etcd_mvcc_db_total_size_in_use_in_bytes", member.state().store.bytes()),
                    ("etcd_server_has_leader", (node.leader() != 0).into()),
                    ("etcd_server_is_leader", (node.leader() == node.id()).into()),
                    ("etcd_server_proposals_applied_total", node.applied_index()),
                    ("etcd_server_proposals_committed_total", node.commit_index()),
                ];
                values.into_iter().for_each(|(name, value)| page.gauge(name, "").add(&[], value));
            }
            port::SCHEDULER => {
                let scheduler = self.scheduler(master?)?;
                add_leader_gauge("kube-scheduler", scheduler.is_leading(), &mut page);
                let mut pending = page.gauge("scheduler_pending_pods", "");
                for queue in ["active", "backoff", "unschedulable"] {
                    let all = scheduler.work().into_iter().flat_map(|work| work.waiting());
                    let queued =
                        all.filter(|pod| pod.sub_queue().name().eq_ignore_ascii_case(queue));
                    pending.add(&[("queue", queue)], queued.count());
                }
                scheduler.work().into_iter().for_each(|work| work.counts.write(&mut page));
            }
            port::CONTROLLER_MANAGER => {
                let manager = self.controller_manager(master?)?;
                add_leader_gauge("kube-controller-manager", manager.is_leading(), &mut page);
                let mut depth = page.gauge("workqueue_depth", "");
                for (name, waiting, _) in manager.queues() {
                    depth.add(&[("name", name.as_str().trim_end_matches("-controller"))], waiting);
                }
            }
            port::KUBELET => {
                let kubelet = self.kubelet(host)?;
                page.gauge("kubelet_node_name", "").add(&[("node", self.topology.name(host))], 1);
                let runs = || kubelet.containers_called("").map(|(_, run)| run);
                let mut containers = page.gauge("kubelet_running_containers", "");
                containers.add(
                    &[("container_state", "exited")],
                    runs().filter_map(|run| run.exited()).count(),
                );
                containers.add(
                    &[("container_state", "running")],
                    runs().filter(|run| run.is_running()).count(),
                );
                let pods = kubelet.seen().filter(|pod| pod.sandbox().is_some_and(|it| it.ready));
                page.gauge("kubelet_running_pods", "").add(&[], pods.count());
            }
            PROXY_METRICS_PORT => {
                let without_endpoints = self.proxy(host)?.without_local_endpoints();
                page.gauge("kubeproxy_sync_proxy_rules_no_local_endpoints_total", "")
                    .add(&[("traffic_policy", "external")], without_endpoints);
            }
            _ => return None,
        }
        Some(page.into())
    }
}
