//! What the API and the kubelet know of one pod.

use smol_str::format_smolstr;

use orrery_api::types::{Container, Lease, Pod};
use orrery_api::{Key, Resource, Timestamp, Typed};
use orrery_cluster::Cluster;
use orrery_kubelet::Kubelet;
use orrery_kubelet::report::{ContainerReport, PodReport};
use orrery_sim::{Duration, HostId, Time};
use orrery_view::pod_card::{Moment, PodCardView, Termination};
use orrery_view::subject::ObjectId;

use super::{containers, endpoints, volumes};
use crate::lookup::stored;
use crate::map::picture::Keys;
use crate::map::{nodes, pods};
use crate::names::{instant, key};

pub(super) struct Source<'a> {
    pub cluster: &'a Cluster,
    pub keys: &'a Keys,
    pub pod: Typed<Pod>,
    pub host: Option<HostId>,
    pub is_silent: bool,
    /// `None` unless a kubelet that is in touch with the API knows the pod.
    pub report: Option<PodReport>,
    pub wants_env: bool,
}

pub(super) fn stored_pod(keys: &Keys, id: &ObjectId) -> Option<Typed<Pod>> {
    stored(keys, Resource::PODS, &key(id))?.typed()
}

/// Converts seconds from a manifest, which may be any number.
pub(super) fn seconds(count: i64) -> Duration {
    Duration::from_secs(count.clamp(0, u32::MAX.into()).cast_unsigned())
}

impl<'a> Source<'a> {
    pub(super) fn new(
        cluster: &'a Cluster,
        keys: &'a Keys,
        pod: Typed<Pod>,
        wants_env: bool,
    ) -> Self {
        let host = cluster.topology().host(&pod.spec.node_name);
        let is_silent = nodes::is_silent(cluster, keys, &pod.spec.node_name);
        let kubelet = host.filter(|_| !is_silent).and_then(|host| cluster.kubelet(host));
        let report = kubelet.and_then(|kubelet| kubelet.report(pod.uid(), cluster.now()));
        Self { cluster, keys, pod, host, is_silent, report, wants_env }
    }

    /// Returns the pod's kubelet, unless that is silent.
    pub(super) fn kubelet(&self) -> Option<&Kubelet> {
        self.cluster.kubelet(self.host.filter(|_| !self.is_silent)?)
    }

    pub(super) fn moment(&self, time: Time) -> Moment {
        instant(self.cluster, time)
    }

    pub(super) fn moment_of(&self, timestamp: Option<Timestamp>) -> Moment {
        self.moment(timestamp.unwrap_or_default().time())
    }

    /// Returns the containers in the kubelet's order.
    pub(super) fn specs(&self) -> impl Iterator<Item = &Container> {
        let spec = &self.pod.spec;
        let regular = spec.init_containers.iter().chain(spec.containers.iter());
        regular.chain(spec.ephemeral_containers.iter())
    }

    pub(super) fn container_report(&self, at: usize) -> Option<&ContainerReport> {
        self.report.as_ref()?.containers.get(at)
    }

    pub(super) fn detail(&self) -> PodCardView {
        let labels = self.pod.meta().labels.iter();
        let specs = self.specs().enumerate();
        let kubelet = self.kubelet();
        let termination = self.termination();
        PodCardView {
            id: pods::pod_id(self.pod.object()),
            containers: specs.map(|(at, spec)| containers::detail(self, at, spec)).collect(),
            labels: labels.map(|(key, value)| format_smolstr!("{key}={value}")).collect(),
            volumes: volumes::all(self),
            endpoints: endpoints::memberships(self, termination.began),
            restart_policy: self.pod.spec.restart_policy.clone(),
            restart_ladder: kubelet.map(|it| it.config().restarts.ladder()).unwrap_or_default(),
            termination,
            last_reported: self.is_silent.then(|| self.last_heartbeat().unwrap_or_default()),
        }
    }

    fn termination(&self) -> Termination {
        let meta = self.pod.meta();
        if let Some(report) = &self.report
            && let Some(period) = report.grace
        {
            // A pod whose containers have finished also stops, but has nothing to signal.
            let mut stops = report.containers.iter().filter_map(|it| it.stop);
            if stops.any(|stop| stop.exit.is_none_or(|exit| exit.at >= period.began)) {
                let began = Some(self.moment(period.began));
                return Termination { grace: period.ends.since(period.began), began };
            }
        }
        let planned = self.pod.spec.termination_grace_period_seconds;
        let grace = seconds(meta.deletion_grace_period_seconds.or(planned).unwrap_or(30));
        let began =
            meta.deletion_timestamp.map(|end| self.moment(end.time()).saturating_sub(grace));
        Termination { grace, began }
    }

    fn last_heartbeat(&self) -> Option<Moment> {
        let key = Key::new("kube-node-lease", &self.pod.spec.node_name);
        let lease = stored(self.keys, Resource::LEASES, &key)?.get::<Lease>()?;
        Some(self.moment(lease.spec.renew_time?.time()))
    }
}
