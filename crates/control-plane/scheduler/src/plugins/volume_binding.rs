//! VolumeBinding: rejects nodes where a pod's PVCs cannot be satisfied, and binds
//! WaitForFirstConsumer claims.
//!
//! Models pkg/scheduler/framework/plugins/volumebinding. A pod waits indefinitely for provisioning,
//! whereas upstream times out after ten minutes.

use std::cell::OnceCell;

use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Listers, Plugin, PreBind, PreFilter, PreFiltered, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::volumes::{self, BIND_COMPLETED, SELECTED_NODE};
use orrery_api::{Key, Object, Resource, Str, StrMap, Value};
use orrery_sim::SharedSort;

pub(super) struct VolumeBinding;

/// The PVCs of a pod, split into bound and delayed-binding ones.
struct PodClaims<'a> {
    listers: Listers<'a>,
    /// The volumes of the bound claims; `None` for a missing volume.
    bound: Vec<Option<Value>>,
    /// The unbound WaitForFirstConsumer claims.
    delayed: Vec<&'a Object>,
    /// The volumes that no other claim has reserved, found once for all nodes.
    candidates: OnceCell<Vec<&'a Object>>,
}

impl Plugin for VolumeBinding {
    fn name(&self) -> &'static str {
        "VolumeBinding"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn as_pre_bind(&self) -> Option<&dyn PreBind> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::StorageChanged, EventKind::NodeAdded, EventKind::NodeUpdated]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        Hint::queue_if(match event {
            Event::NodeUpdated { before, after } => before.meta().labels != after.meta().labels,
            Event::StorageChanged(object) => {
                object.resource() != Resource::PERSISTENTVOLUMECLAIMS || uses_claim(pod, object)
            }
            _ => true,
        })
    }
}

/// Returns whether one of the pod's volumes refers to `claim`.
pub(super) fn uses_claim(pod: &PodInfo, claim: &Object) -> bool {
    volumes::claims_of(pod.object().object()).any(|key| key == claim.key())
}

impl PreFilter for VolumeBinding {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        match PodClaims::of(ctx.pod, ctx.listers) {
            Ok(claims) if claims.bound.is_empty() && claims.delayed.is_empty() => PreFiltered::Skip,
            Ok(claims) => PreFiltered::Filter(Box::new(claims)),
            Err(reason) => PreFiltered::Refused(Status::unresolvable(reason)),
        }
    }
}

impl PreBind for VolumeBinding {
    fn pre_bind(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Vec<Call> {
        let Ok(claims) = PodClaims::of(ctx.pod, ctx.listers) else { return Vec::new() };
        let matched = claims.find_volumes(node).unwrap_or_default();
        let delayed = claims.delayed.iter().zip(matched).map(|(claim, volume)| {
            let (object, value) = match volume {
                Some(volume) => {
                    let value = volumes::bind_volume_to_claim(claim, &volume.to_value());
                    (volume, value)
                }
                None => {
                    let mut value = claim.to_value();
                    let path = ["metadata", "annotations", SELECTED_NODE];
                    *value.entry_path(&path) = node.name.clone().into();
                    ((*claim).clone(), value)
                }
            };
            let resource = object.resource();
            let key = object.key();
            let body = Payload::Object(Object::load(resource, &value).at_revision(object.revision));
            Call::Update { resource, key, part: Part::Main, body }
        });
        delayed.collect()
    }

    fn waits(&self, pod: &PodInfo, listers: Listers<'_>) -> bool {
        PodClaims::of(pod, listers).is_ok_and(|claims| !claims.delayed.is_empty())
    }
}

impl<'a> PodClaims<'a> {
    /// Classifies the claims of a pod, or returns why the pod is unschedulable on all nodes.
    fn of(pod: &PodInfo, listers: Listers<'a>) -> Result<Self, Str> {
        let mut claims =
            Self { listers, bound: Vec::new(), delayed: Vec::new(), candidates: OnceCell::new() };
        let mut has_unbound_immediate = false;
        for volume in pod.spec().volumes.iter() {
            let Some(name) = volumes::claim_of(pod.key.name(), volume) else { continue };
            let is_ephemeral = !volume.at("ephemeral").is_null();
            let reject =
                |reason: &str| Err(format!("persistentvolumeclaim \"{name}\" {reason}").into());
            let Some(claim) = listers.claims.get(&Key::new(pod.key.namespace(), &name)) else {
                let prefix = "waiting for ephemeral volume controller to create the";
                return match is_ephemeral {
                    true => Err(format!("{prefix} persistentvolumeclaim \"{name}\"").into()),
                    false => reject("not found"),
                };
            };
            let value = claim.body_value();
            let volume = value.at_path(&["spec", "volumeName"]).text();
            if value.at_path(&["status", "phase"]).text() == "Lost" {
                return reject(&format!("bound to non-existent persistentvolume \"{volume}\""));
            }
            if claim.meta().is_deleting() {
                return reject("is being deleted");
            }
            let not_owner =
                is_ephemeral.then(|| volumes::not_made_for(pod.object().object(), claim)).flatten();
            if let Some(reason) = not_owner {
                return Err(reason.into());
            }
            if !volume.is_empty() && claim.meta().annotation(BIND_COMPLETED).is_some() {
                let volume = listers.volumes.get(&Key::new("", volume));
                claims.bound.push(volume.map(Object::body_value));
            } else if volume.is_empty() && volumes::waits_for_consumer(claims.class(claim).as_ref())
            {
                claims.delayed.push(claim);
            } else {
                has_unbound_immediate = true;
            }
        }
        if has_unbound_immediate {
            return Err(Str::new_static(crate::reasons::UNBOUND_CLAIM));
        }
        // The smallest request is matched first.
        claims.delayed.shared_sort_by_cached_key(|claim| volumes::request(claim));
        Ok(claims)
    }

    fn class(&self, claim: &Object) -> Option<Value> {
        let name = volumes::class_name(claim);
        self.listers.classes.get(&Key::new("", name)).map(Object::body_value)
    }

    fn candidates(&self) -> &[&'a Object] {
        let is_candidate = |volume: &&Object| {
            let reserved_for = volume.part("spec").at("claimRef");
            let name = reserved_for.at("name").text();
            reserved_for.is_null() || self.delayed.iter().any(|claim| claim.name() == name)
        };
        self.candidates.get_or_init(|| self.listers.volumes.iter().filter(is_candidate).collect())
    }

    /// Matches each delayed claim on `node` to an existing volume, or to `None` for dynamic
    /// provisioning. Returns `None` if a claim can get neither.
    fn find_volumes(&self, node: &NodeInfo) -> Option<Vec<Option<Object>>> {
        let labels = node.labels()?;
        let mut taken: Vec<Option<Object>> = Vec::new();
        for claim in &self.delayed {
            let is_taken =
                |volume: &Object| taken.iter().flatten().any(|other| other.uid() == volume.uid());
            let volume = match claim.meta().annotation(SELECTED_NODE) {
                // Provisioning has already started.
                Some(selected) if selected != node.name => return None,
                Some(_) => None,
                None => {
                    let free = self.candidates().iter().copied().filter(|volume| !is_taken(volume));
                    volumes::best_for(claim, free.cloned(), Some((&node.name, labels)), false)
                }
            };
            if volume.is_none() && !self.can_provision(claim, labels) {
                return None;
            }
            taken.push(volume);
        }
        Some(taken)
    }

    /// Returns whether a volume can be provisioned for `claim` on a node with these labels.
    fn can_provision(&self, claim: &Object, labels: &StrMap) -> bool {
        self.class(claim).is_some_and(|class| {
            class.at("provisioner").text() != "kubernetes.io/no-provisioner"
                && volumes::matches_allowed_topologies(&class, labels)
        })
    }

    /// Returns why the bound volumes cannot be used on `node`, if so. Models checkBoundClaims.
    fn bound_volume_conflict(&self, node: &NodeInfo) -> Option<&'static str> {
        let labels = node.labels().cloned().unwrap_or_default();
        self.bound.iter().find_map(|volume| match volume {
            None => {
                Some("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)")
            }
            Some(volume) if volumes::is_usable_on(volume, &node.name, &labels) => None,
            Some(_) => Some("node(s) didn't match PersistentVolume's node affinity"),
        })
    }
}

impl Filter for PodClaims<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        const NO_VOLUME: &str = "node(s) didn't find available persistent volumes to bind";
        let is_found = self.delayed.is_empty() || self.find_volumes(node).is_some();
        match (self.bound_volume_conflict(node), is_found) {
            (None, true) => Ok(()),
            (None, false) => Err(Status::unresolvable(Str::new_static(NO_VOLUME))),
            (Some(reason), true) => Err(Status::unresolvable(Str::new_static(reason))),
            (Some(reason), false) => {
                Err(Status::unresolvable(Str::new_static(reason)).and(Str::new_static(NO_VOLUME)))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{cache, object, plain_node, pod};
    use orrery_api::Collection;

    const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;
    const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;

    fn volume(name: &str, size: &str, node: &str) -> Object {
        object(
            VOLUMES,
            &format!(
                "{{metadata: {{name: {name}, uid: 00000000-0000-0000-0000-0000000000{size}}},
                status: {{phase: Available}}, spec: {{capacity: {{storage: {size}Gi}},
                accessModes: [ReadWriteOnce], storageClassName: late, nodeAffinity: {{required:
                {{nodeSelectorTerms: [{{matchExpressions: [{{key: kubernetes.io/hostname,
                operator: In, values: [{node}]}}]}}]}}}}}}}}"
            ),
        )
    }

    fn claim(name: &str, class: &str, size: &str, more: &str) -> Object {
        object(
            CLAIMS,
            &format!(
                "{{metadata: {{name: {name}, namespace: default, {more}}}, spec: {{accessModes:
                [ReadWriteOnce], storageClassName: {class},
                resources: {{requests: {{storage: {size}Gi}}}}}}}}"
            ),
        )
    }

    fn class(name: &str, provisioner: &str, more: &str) -> Object {
        let text = format!(
            "{{metadata: {{name: {name}}}, provisioner: {provisioner},
            volumeBindingMode: WaitForFirstConsumer, {more}}}"
        );
        object(Resource::STORAGECLASSES, &text)
    }

    /// Checks the filter results on nodes `a` and `b` for a pod with these claims.
    fn check(claims: &[Object], expected: [Option<&str>; 2]) {
        let volumes = [volume("small", "10", "a"), volume("large", "50", "a")];
        let topology = "allowedTopologies: [{matchLabelExpressions:
            [{key: kubernetes.io/hostname, values: [b]}]}]";
        let classes = [
            class("late", "kubernetes.io/no-provisioner", ""),
            class("made", "example.com/disk", ""),
            class("made-on-b", "example.com/disk", topology),
        ];
        let collect = |objects: &[Object]| {
            let mut all = Collection::default();
            objects.iter().for_each(|object| _ = all.insert(object.clone()));
            all
        };
        let empty = Collection::default();
        let volumes = collect(&volumes);
        let classes = collect(&classes);
        let stored = collect(claims);
        let listers = Listers {
            claims: &stored,
            volumes: &volumes,
            classes: &classes,
            ..Listers::of(&empty)
        };
        let mounts: Vec<String> = claims
            .iter()
            .map(|c| format!("{{name: {0}, persistentVolumeClaim: {{claimName: {0}}}}}", c.name()))
            .collect();
        let mounts = mounts.join(", ");
        let pod = pod(&format!("{{metadata: {{name: p}}, spec: {{volumes: [{mounts}]}}}}"));
        let cache = cache(&[plain_node("a", ""), plain_node("b", "")], &[]);
        let ctx = Ctx { pod: &PodInfo::new(pod), cache: &cache, listers };
        let PreFiltered::Filter(filter) = VolumeBinding.pre_filter(&ctx) else {
            panic!("expected a filter")
        };
        let messages = |node| filter.filter(node).err().map(|status: Status| status.message());
        let messages: Vec<Option<Str>> = cache.iter().map(messages).collect();
        assert_eq!(messages.iter().map(|text| text.as_deref()).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn delayed_claims_restrict_feasible_nodes() {
        const NO_VOLUME: Option<&str> =
            Some("node(s) didn't find available persistent volumes to bind");
        check(&[claim("one", "late", "5", "")], [None, NO_VOLUME]);
        check(&[claim("big", "late", "20", ""), claim("one", "late", "5", "")], [None, NO_VOLUME]);
        check(
            &[claim("big", "late", "20", ""), claim("one", "late", "20", "")],
            [NO_VOLUME, NO_VOLUME],
        );
        check(&[claim("one", "made", "5", "")], [None, None]);
        check(&[claim("one", "made-on-b", "5", "")], [NO_VOLUME, None]);
        let selected = "annotations: {volume.kubernetes.io/selected-node: b}";
        check(&[claim("one", "made", "5", selected)], [NO_VOLUME, None]);
    }
}
