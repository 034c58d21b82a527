//! NodeVolumeLimits: rejects nodes where the pod would exceed a CSI driver's volume limit.
//!
//! Models pkg/scheduler/framework/plugins/nodevolumelimits/csi.go.

use super::volume_binding::uses_claim;
use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Listers, Plugin, PreFilter, PreFiltered, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Str, Value, volumes};
use orrery_sim::{VecMap, VecSet};

pub(super) struct NodeVolumeLimits;

/// Volume handles, by CSI driver.
type Disks = VecMap<Str, VecSet<Str>>;

/// The filter for the volumes of one pod.
struct VolumeLimitFilter<'a> {
    listers: Listers<'a>,
    disks: Disks,
}

impl Plugin for NodeVolumeLimits {
    fn name(&self) -> &'static str {
        "NodeVolumeLimits"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::StorageChanged, EventKind::AssignedPodDeleted]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        Hint::queue_if(match event {
            Event::StorageChanged(object) => {
                object.resource() != Resource::PERSISTENTVOLUMECLAIMS || uses_claim(pod, object)
            }
            _ => true,
        })
    }
}

impl PreFilter for NodeVolumeLimits {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        let disks = disks_of(
            ctx.pod.key.name(),
            ctx.pod.key.namespace(),
            &ctx.pod.spec().volumes,
            ctx.listers,
        );
        match disks.is_empty() {
            true => PreFiltered::Skip,
            false => {
                PreFiltered::Filter(Box::new(VolumeLimitFilter { listers: ctx.listers, disks }))
            }
        }
    }
}

/// Returns the CSI volumes of a pod's claims. An unbound claim counts as one volume of its
/// provisioner.
fn disks_of(pod: &str, namespace: &str, pod_volumes: &[Value], listers: Listers<'_>) -> Disks {
    let mut disks = Disks::new();
    for volume in pod_volumes {
        let Some(claim) = volumes::claim_of(pod, volume) else { continue };
        let key = Key::new(namespace, &claim);
        let Some(claim) = listers.claims.get(&key) else { continue };
        let volume = claim.part("spec").at("volumeName").text();
        let volume = listers.volumes.get(&Key::new("", volume)).map(Object::body_value);
        let (driver, disk) = match &volume {
            Some(volume) => {
                let csi = volume.at_path(&["spec", "csi"]);
                (Str::from(csi.at("driver").text()), Str::from(csi.at("volumeHandle").text()))
            }
            None => {
                let class = listers.classes.get(&Key::new("", volumes::class_name(claim)));
                let class = class.map(Object::body_value).unwrap_or_default();
                (class.at("provisioner").text().into(), key.as_str().into())
            }
        };
        if !driver.is_empty() {
            disks.entry(driver).or_default().insert(disk);
        }
    }
    disks
}

impl Filter for VolumeLimitFilter<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        let csi_node = self.listers.drivers.get(&Key::new("", &node.name)).map(Object::body_value);
        let Some(csi_node) = csi_node else { return Ok(()) };
        let drivers = csi_node.at_path(&["spec", "drivers"]).items().iter();
        let limits = drivers.filter_map(|driver| {
            let limit = driver.at_path(&["allocatable", "count"]).as_int()?;
            Some((driver.at("name").text(), usize::try_from(limit).ok()?))
        });
        let limits: Vec<(&str, usize)> =
            limits.filter(|(driver, _)| self.disks.contains_key(*driver)).collect();
        if limits.is_empty() {
            return Ok(());
        }
        let mut attached = self.disks.clone();
        for placed in node.pods() {
            let Some(pod) = self.listers.pods.get(&placed.key) else { continue };
            let Some(body) = pod.get::<Pod>() else { continue };
            let pod_disks = disks_of(pod.name(), pod.namespace(), &body.spec.volumes, self.listers);
            pod_disks
                .into_iter()
                .for_each(|(driver, disks)| attached.entry(driver).or_default().extend(disks));
        }
        let is_over = |(driver, limit): &(&str, usize)| {
            attached.get(*driver).is_some_and(|disks| disks.len() > *limit)
        };
        match limits.iter().any(is_over) {
            true => Err(Status::unschedulable(Str::new_static("node(s) exceed max volume count"))),
            false => Ok(()),
        }
    }
}
