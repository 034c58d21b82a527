//! VolumeZone: rejects nodes outside the zones and regions in the labels of a pod's volumes.
//!
//! Models pkg/scheduler/framework/plugins/volumezone.

use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Plugin, PreFilter, PreFiltered, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::{Key, Str};

/// The topology labels, each with the name that a node may use instead.
const LABELS: [(&str, &str); 4] = [
    ("failure-domain.beta.kubernetes.io/zone", ZONE),
    ("failure-domain.beta.kubernetes.io/region", REGION),
    (ZONE, ZONE),
    (REGION, REGION),
];
const ZONE: &str = "topology.kubernetes.io/zone";
const REGION: &str = "topology.kubernetes.io/region";

pub(super) struct VolumeZone;

/// The topology labels of a pod's volumes, each with its values separated by `__`.
struct VolumeTopologies(Vec<((&'static str, &'static str), Str)>);

impl Plugin for VolumeZone {
    fn name(&self) -> &'static str {
        "VolumeZone"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::StorageChanged, EventKind::NodeAdded, EventKind::NodeUpdated]
    }

    fn hint(&self, _: &PodInfo, event: &Event<'_>) -> Hint {
        Hint::queue_if(match event {
            Event::NodeUpdated { before, after } => before.meta().labels != after.meta().labels,
            _ => true,
        })
    }
}

impl PreFilter for VolumeZone {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        let volumes = ctx.pod.spec().volumes.iter().filter_map(|volume| {
            let name = volume.at_path(&["persistentVolumeClaim", "claimName"]).as_str()?;
            let claim = ctx.listers.claims.get(&Key::new(ctx.pod.key.namespace(), name))?;
            ctx.listers.volumes.get(&Key::new("", claim.part("spec").at("volumeName").text()))
        });
        let mut topologies = Vec::new();
        for volume in volumes {
            let values = |label: (_, _)| Some((label, volume.meta().label(label.0)?.into()));
            // A label with an empty zone in its list does not parse, and is ignored.
            let parses = |(_, zones): &(_, Str)| zones.split("__").all(|it| !it.trim().is_empty());
            topologies.extend(LABELS.into_iter().filter_map(values).filter(parses));
        }
        match topologies.is_empty() {
            true => PreFiltered::Skip,
            false => PreFiltered::Filter(Box::new(VolumeTopologies(topologies))),
        }
    }
}

impl Filter for VolumeTopologies {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        let is_inside = |((key, newer), values): &((&str, &str), Str)| {
            let value = node.label(key).or_else(|| node.label(newer));
            value.is_some_and(|value| values.split("__").any(|it| it.trim() == value))
        };
        // A node without any topology label is in a cluster with one zone.
        if LABELS.iter().all(|(key, _)| node.label(key).is_none()) || self.0.iter().all(is_inside) {
            return Ok(());
        }
        Err(Status::unresolvable(Str::new_static("node(s) had no available volume zone")))
    }
}
