//! VolumeBinding: rejects nodes where a pod's PVCs cannot be satisfied, and binds
//! WaitForFirstConsumer claims.
//!
//! Models pkg/scheduler/framework/plugins/volumebinding. A pod waits indefinitely for provisioning,
//! whereas upstream times out after ten minutes.

use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Listers, Plugin, PreBind, PreFilter, PreFiltered, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::volumes::{self, BIND_COMPLETED, SELECTED_NODE};
use orrery_api::{Key, Object, Resource, Str, StrMap, Value};
use orrery_sim::SharedSort;

pub struct VolumeBinding;

/// The PVCs of a pod, split into bound and delayed-binding ones.
struct Claims<'a> {
    listers: Listers<'a>,
    /// The volumes of the bound claims; `None` for a missing volume.
    bound: Vec<Option<Value>>,
    /// The unbound WaitForFirstConsumer claims.
    late: Vec<&'a Object>,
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
                object.resource() != Resource::PERSISTENTVOLUMECLAIMS || claims(pod, object)
            }
            _ => true,
        })
    }
}

/// Returns whether one of the pod's volumes refers to `claim`.
pub(super) fn claims(pod: &PodInfo, claim: &Object) -> bool {
    let names = || pod.spec().volumes.iter().filter_map(|v| volumes::claim_of(pod.key.name(), v));
    claim.namespace() == pod.key.namespace() && names().any(|name| name == claim.name())
}

impl PreFilter for VolumeBinding {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        match Claims::of(ctx.pod, ctx.listers) {
            Ok(claims) if claims.bound.is_empty() && claims.late.is_empty() => PreFiltered::Skip,
            Ok(claims) => PreFiltered::Filter(Box::new(claims)),
            Err(why) => PreFiltered::Refused(Status::unresolvable(why)),
        }
    }
}

impl PreBind for VolumeBinding {
    fn pre_bind(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Vec<Call> {
        let Ok(claims) = Claims::of(ctx.pod, ctx.listers) else { return Vec::new() };
        let found = claims.found(node).unwrap_or_default();
        let late = claims.late.iter().zip(found).map(|(claim, volume)| {
            let (object, value) = match volume {
                Some(volume) => {
                    let value = volumes::set_aside(claim, &volume.to_value());
                    (volume, value)
                }
                None => {
                    let mut value = claim.to_value();
                    let path = ["metadata", "annotations", SELECTED_NODE];
                    *value.entry_path(&path) = node.name.clone().into();
                    ((*claim).clone(), value)
                }
            };
            let (resource, key) = (object.resource(), object.key());
            let body = Payload::Object(Object::load(resource, &value).at_revision(object.revision));
            Call::Update { resource, key, part: Part::Main, body }
        });
        late.collect()
    }

    fn waits(&self, pod: &PodInfo, listers: Listers<'_>) -> bool {
        Claims::of(pod, listers).is_ok_and(|claims| !claims.late.is_empty())
    }
}

impl<'a> Claims<'a> {
    /// Classifies the claims of a pod, or returns why the pod is unschedulable on all nodes.
    fn of(pod: &PodInfo, listers: Listers<'a>) -> Result<Self, Str> {
        let mut claims = Self { listers, bound: Vec::new(), late: Vec::new() };
        let mut is_early = false;
        for volume in pod.spec().volumes.iter() {
            let Some(name) = volumes::claim_of(pod.key.name(), volume) else { continue };
            let is_made = !volume.at("ephemeral").is_null();
            let refused = |why: &str| Err(format!("persistentvolumeclaim \"{name}\" {why}").into());
            let Some(claim) = listers.claims.get(&Key::new(pod.key.namespace(), &name)) else {
                let made = "waiting for ephemeral volume controller to create the";
                return match is_made {
                    true => Err(format!("{made} persistentvolumeclaim \"{name}\"").into()),
                    false => refused("not found"),
                };
            };
            let value = claim.to_value();
            let volume = value.at_path(&["spec", "volumeName"]).text();
            if value.at_path(&["status", "phase"]).text() == "Lost" {
                return refused(&format!("bound to non-existent persistentvolume \"{volume}\""));
            }
            if claim.meta().is_deleting() {
                return refused("is being deleted");
            }
            let stranger =
                is_made.then(|| volumes::not_made_for(pod.object().object(), claim)).flatten();
            if let Some(why) = stranger {
                return Err(why.into());
            }
            if !volume.is_empty() && claim.meta().annotation(BIND_COMPLETED).is_some() {
                let volume = listers.volumes.get(&Key::new("", volume));
                claims.bound.push(volume.map(Object::to_value));
            } else if volume.is_empty()
                && volumes::waits_for_consumer(claims.class(&value).as_ref())
            {
                claims.late.push(claim);
            } else {
                is_early = true;
            }
        }
        if is_early {
            return Err(Str::new_static("pod has unbound immediate PersistentVolumeClaims"));
        }
        // The smallest request is matched first.
        claims.late.shared_sort_by_cached_key(|claim| volumes::request(claim));
        Ok(claims)
    }

    fn class(&self, claim: &Value) -> Option<Value> {
        let name = volumes::class_of(claim);
        self.listers.classes.get(&Key::new("", name)).map(Object::to_value)
    }

    /// Matches each delayed claim on `node` to an existing volume, or to `None` for dynamic
    /// provisioning. Returns `None` if a claim can get neither.
    fn found(&self, node: &NodeInfo) -> Option<Vec<Option<Object>>> {
        let labels = node.labels()?;
        let mut taken: Vec<Option<Object>> = Vec::new();
        for claim in &self.late {
            let is_taken =
                |volume: &Object| taken.iter().flatten().any(|other| other.uid() == volume.uid());
            let volume = match claim.meta().annotation(SELECTED_NODE) {
                // Provisioning has already started.
                Some(selected) if selected != node.name => return None,
                Some(_) => None,
                None => {
                    let free = self.listers.volumes.iter().filter(|volume| !is_taken(volume));
                    volumes::best_for(claim, free.cloned(), Some((&node.name, labels)), false)
                }
            };
            if volume.is_none() && !self.is_provisioned(claim, labels) {
                return None;
            }
            taken.push(volume);
        }
        Some(taken)
    }

    /// Returns whether a volume can be provisioned for `claim` on a node with these labels.
    fn is_provisioned(&self, claim: &Object, labels: &StrMap) -> bool {
        self.class(&claim.to_value()).is_some_and(|class| {
            class.at("provisioner").text() != "kubernetes.io/no-provisioner"
                && volumes::is_made_for(&class, labels)
        })
    }

    /// Returns why the bound volumes cannot be used on `node`, if so. Models checkBoundClaims.
    fn conflict(&self, node: &NodeInfo) -> Option<&'static str> {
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

impl Filter for Claims<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        const NONE: &str = "node(s) didn't find available persistent volumes to bind";
        let is_found = self.late.is_empty() || self.found(node).is_some();
        match (self.conflict(node), is_found) {
            (None, true) => Ok(()),
            (None, false) => Err(Status::unresolvable(Str::new_static(NONE))),
            (Some(why), true) => Err(Status::unresolvable(Str::new_static(why))),
            (Some(why), false) => {
                Err(Status::unresolvable(Str::new_static(why)).and(Str::new_static(NONE)))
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
        let nothing = Collection::default();
        let (volumes, classes, there) = (collect(&volumes), collect(&classes), collect(claims));
        let listers = Listers {
            claims: &there,
            volumes: &volumes,
            classes: &classes,
            ..Listers::of(&nothing)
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
        let told = |node| filter.filter(node).err().map(|status: Status| status.message());
        let told: Vec<Option<Str>> = cache.iter().map(told).collect();
        assert_eq!(told.iter().map(|text| text.as_deref()).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn claims_that_wait_for_a_pod_decide_where_it_can_be() {
        const NONE: Option<&str> = Some("node(s) didn't find available persistent volumes to bind");
        check(&[claim("one", "late", "5", "")], [None, NONE]);
        check(&[claim("big", "late", "20", ""), claim("one", "late", "5", "")], [None, NONE]);
        check(&[claim("big", "late", "20", ""), claim("one", "late", "20", "")], [NONE, NONE]);
        check(&[claim("one", "made", "5", "")], [None, None]);
        check(&[claim("one", "made-on-b", "5", "")], [NONE, None]);
        let selected = "annotations: {volume.kubernetes.io/selected-node: b}";
        check(&[claim("one", "made", "5", selected)], [NONE, None]);
    }
}
