//! VolumeRestrictions: rejects pods whose ReadWriteOncePod claim is in use. Also rejects pods with
//! a missing claim, so that of all storage events only that claim's requeue them.
//!
//! Models pkg/scheduler/framework/plugins/volumerestrictions.

use super::volume_binding::uses_claim;
use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Plugin, PreFilter, PreFiltered, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Str, Value, volumes};

pub(super) struct VolumeRestrictions;

impl Plugin for VolumeRestrictions {
    fn name(&self) -> &'static str {
        "VolumeRestrictions"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::StorageChanged, EventKind::NodeAdded, EventKind::AssignedPodDeleted]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        Hint::queue_if(match event {
            Event::StorageChanged(object) => {
                object.resource() == Resource::PERSISTENTVOLUMECLAIMS && uses_claim(pod, object)
            }
            _ => true,
        })
    }
}

impl PreFilter for VolumeRestrictions {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        let volumes = ctx.pod.spec().volumes.iter();
        let mut named =
            volumes.filter_map(|v| v.at_path(&["persistentVolumeClaim", "claimName"]).as_str());
        let is_missing = |name: &&str| {
            ctx.listers.claims.get(&Key::new(ctx.pod.key.namespace(), name)).is_none()
        };
        match named.find(is_missing) {
            Some(name) => {
                let reason = format!("persistentvolumeclaim \"{name}\" not found");
                PreFiltered::Refused(Status::unresolvable(reason))
            }
            None if has_rwop_conflict(ctx) => PreFiltered::Filter(Box::new(ClaimInUse)),
            None => PreFiltered::Skip,
        }
    }
}

/// The filter that rejects every node because another pod uses a ReadWriteOncePod claim.
struct ClaimInUse;

impl Filter for ClaimInUse {
    fn filter(&self, _: &NodeInfo) -> Result<(), Status> {
        const REASON: &str = "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod \
             access mode already in-use by another pod";
        Err(Status::unschedulable(Str::new_static(REASON)))
    }
}

/// Returns whether an assigned or assumed pod uses one of this pod's ReadWriteOncePod claims.
fn has_rwop_conflict(ctx: &Ctx<'_>) -> bool {
    let namespace = ctx.pod.key.namespace();
    let claims = |name: &str, volumes: &[Value]| -> Vec<Str> {
        volumes.iter().filter_map(|volume| volumes::claim_of(name, volume)).collect()
    };
    let pod_claims = claims(ctx.pod.key.name(), &ctx.pod.spec().volumes);
    let is_rwop = |name: &&Str| {
        let claim = ctx.listers.claims.get(&Key::new(namespace, name)).map(Object::body_value);
        let claim = claim.unwrap_or_default();
        let modes = claim.at_path(&["spec", "accessModes"]).items();
        modes.iter().any(|mode| mode.text() == "ReadWriteOncePod")
    };
    let rwop_claims: Vec<&Str> = pod_claims.iter().filter(is_rwop).collect();
    !rwop_claims.is_empty()
        && ctx.listers.pods.in_namespace(namespace).any(|pod| {
            let has_node =
                |body: &&Pod| body.is_assigned() || ctx.cache.assumed(pod.uid()).is_some();
            let body = pod.get::<Pod>().filter(has_node).filter(|body| !body.is_terminal());
            let other_claims =
                body.map(|body| claims(pod.name(), &body.spec.volumes)).unwrap_or_default();
            other_claims.iter().any(|name| rwop_claims.contains(&name))
        })
}
