//! Chooses the objects for the picture of etcd, and puts each below its owner.

use smol_str::SmolStr;

use orrery_api::Object;
use orrery_scheduler::reasons::{UNBOUND_CLAIM, main_reason};
use orrery_sim::{SharedSort, VecMap};
use orrery_view::object::ObjectView;
use orrery_view::owners::SYSTEM_COLOUR;
use orrery_view::pod::{OwnerSlot, PodDisplayState, PodView};
use orrery_view::rollout;
use orrery_view::stored::{
    CHILDREN_MAX, CommandEffects, Contents, Detail, Effect, OBJECTS_MAX, Query, StoredObject,
    Trouble,
};
use orrery_view::subject::{ObjectId, is_system_namespace};

use super::details;
use crate::map::picture::PictureTracker;
use crate::map::rollouts::numbers;

struct Builder<'a> {
    pictures: &'a PictureTracker,
    command: Option<&'a CommandEffects>,
    hides_causes: bool,
    pods: VecMap<ObjectId, &'a PodView>,
    /// The ReplicaSets, Jobs and pods of each owner.
    children: VecMap<ObjectId, Vec<ObjectId>>,
    endpoints: VecMap<ObjectId, u32>,
}

fn is_users_namespace(name: &str) -> bool {
    !is_system_namespace(name) && !matches!(name, "" | "kube-public" | "kube-node-lease")
}

/// Returns whether an object is drawn even if no command has just touched it.
fn is_users(id: &ObjectId) -> bool {
    let is_automatic = match id.kind.as_str() {
        "Endpoints" | "EndpointSlice" | "ControllerRevision" | "Event" | "Lease" => true,
        "ConfigMap" => id.name == "kube-root-ca.crt",
        "ServiceAccount" => id.name == "default",
        "Service" => id.name == "kubernetes" && id.namespace == "default",
        _ => false,
    };
    let is_beside_addon = is_system_namespace(&id.namespace) && !id.is_system();
    (is_users_namespace(&id.namespace) || is_beside_addon) && !is_automatic
}

/// Returns whether an arrow leads from one kind to the other. No chain of these is a cycle.
fn controls(owner: &str, child: &str) -> bool {
    matches!(
        (owner, child),
        ("Deployment", "ReplicaSet")
            | ("CronJob", "Job")
            | ("ReplicaSet" | "ReplicationController" | "StatefulSet" | "DaemonSet" | "Job", "Pod")
    )
}

pub(super) fn build(
    pictures: &PictureTracker,
    command: Option<&CommandEffects>,
    hides_causes: bool,
) -> Contents {
    let picture = pictures.current();
    let mut builder = Builder {
        pictures,
        command,
        hides_causes,
        pods: picture.pods.values().map(|pod| (pod.object(), pod)).collect(),
        children: VecMap::new(),
        endpoints: details::ready_endpoints(pictures.keys()),
    };
    let mut roots = Vec::new();
    for id in picture.objects.keys().chain(builder.pods.keys()) {
        match builder.owner(id) {
            Some(owner) => builder.children.entry(owner.clone()).or_default().push(id.clone()),
            None if is_users(id) => roots.push(id.clone()),
            None => {}
        }
    }
    let objects = roots.iter().filter_map(|id| builder.object(id, None)).collect();
    let mut contents = Contents { objects, ..Contents::default() };
    if let Some(command) = command {
        builder.add_touched(command, &mut contents);
    }
    builder.add_vacant_namespaces(&mut contents);
    if contents.objects.len() > OBJECTS_MAX {
        contents.objects.shared_sort_by_key(StoredObject::priority);
        contents.left_out = contents.objects.drain(OBJECTS_MAX..).count();
    }
    let ghosts = contents.objects.iter().filter(|it| it.detail == Detail::Ghost);
    let is_missing = |name: &SmolStr| {
        !name.is_empty() && builder.view(&ObjectId::new("Namespace", "", name)).is_none()
    };
    contents.missing_namespaces =
        ghosts.map(|it| it.id.namespace.clone()).filter(is_missing).collect();
    contents
}

impl<'a> Builder<'a> {
    fn view(&self, id: &ObjectId) -> Option<&'a ObjectView> {
        self.pictures.current().objects.get(id)
    }

    fn effect(&self, id: &ObjectId) -> Option<Effect> {
        self.command?.effect_on(id)
    }

    /// Returns the stored owner below which an object is drawn.
    fn owner(&self, id: &ObjectId) -> Option<&'a ObjectId> {
        let owner = match id.kind.as_str() {
            "Pod" => self.pods.get(id).copied()?.controller.as_ref(),
            "ReplicaSet" | "Job" => self.view(id)?.owner.as_ref(),
            _ => None,
        };
        owner.filter(|owner| controls(&owner.kind, &id.kind) && self.view(owner).is_some())
    }

    /// Adds what the last command touched and the picture does not have yet.
    fn add_touched(&self, command: &CommandEffects, contents: &mut Contents) {
        let ghost = |id: &ObjectId, effect| StoredObject {
            effect: Some(effect),
            ..StoredObject::new(id.clone(), Detail::Ghost)
        };
        let installs_addon = super::application::installs_addon(command);
        for (id, effect) in &command.objects {
            let is_stored = self.pictures.stored(id).is_some();
            let mut owners = std::iter::successors(self.owner(id), |owner| self.owner(owner));
            let is_drawn = is_users(id) || owners.any(|owner| command.touches(owner));
            let is_frame = id.kind == "Namespace" && is_users_namespace(&id.name);
            match effect {
                Effect::Deleted | Effect::DryRun | Effect::NotFound | Effect::Refused
                    if !is_stored =>
                {
                    contents.objects.push(ghost(id, *effect));
                }
                Effect::Created | Effect::Changed if is_frame => {
                    contents.written_namespaces.push(id.name.clone());
                }
                // An add-on's chip stands for all that came with it.
                _ if is_drawn || installs_addon => {}
                _ => contents.objects.extend(self.object(id, None)),
            }
        }
        // A selector may have hidden what the picture shows.
        if let Some(Query::Nothing(list)) = &command.query
            && list.name.is_empty()
            && !self.pictures.current().objects.keys().chain(self.pods.keys()).any(|id| {
                id.kind == list.kind
                    && (id.namespace == list.namespace || list.namespace.is_empty())
            })
            && !matches!(list.kind.as_str(), "Node" | "Event" | "Lease")
        {
            contents.objects.push(ghost(list, Effect::Read));
        }
    }

    /// Adds the user's namespaces that have no frame yet. `default` needs none of its own.
    fn add_vacant_namespaces(&self, contents: &mut Contents) {
        let all = self.pictures.current().objects.keys().filter(|id| id.kind == "Namespace");
        for id in all.filter(|id| is_users_namespace(&id.name)) {
            let is_drawn = |it: &StoredObject| it.id.namespace == id.name || it.id == *id;
            let effect = self.effect(id);
            if (id.name != "default" || effect.is_some()) && !contents.objects.iter().any(is_drawn)
            {
                let vacant = StoredObject::new(id.clone(), Detail::Vacant);
                contents.objects.push(StoredObject { effect, ..vacant });
            }
        }
    }

    /// Builds an object with all that it controls. `inherited` is the color from its owner.
    fn object(&self, id: &ObjectId, inherited: Option<OwnerSlot>) -> Option<StoredObject> {
        let (_, stored) = self.pictures.stored(id)?;
        // An object may have come back under the name of a deleted one.
        let effect =
            self.effect(id).filter(|it| *it != Effect::Deleted || stored.meta().is_deleting());
        if let Some(pod) = self.pods.get(id) {
            let color = self.pod_color(pod, &stored, inherited);
            return Some(StoredObject { effect, color, ..record(pod, self.hides_causes) });
        }
        let view = self.view(id);
        let detail = details::detail(&stored, view, self.endpoints.get(id).copied().unwrap_or(0));
        let color = match inherited {
            Some(color) if id.kind == "ReplicaSet" && !id.is_system() => color,
            _ => view.and_then(|view| view.slot).unwrap_or(SYSTEM_COLOUR),
        };
        let child = |(child, shade)| self.object(child, Some(rollout::color(color, shade)));
        let children = self.shaded_children(id).into_iter().filter_map(child).collect();
        let plain = StoredObject::new(id.clone(), detail);
        let mut object = StoredObject { color, effect, children, ..plain };
        object.trouble = match view.and_then(|view| view.uncreated.clone()) {
            Some(pods) if self.hides_causes => Some(Trouble::Uncreated(
                pods.count as usize,
                ["FailedCreate"; 2].map(SmolStr::from),
            )),
            Some(pods) => Some(Trouble::Uncreated(pods.count as usize, pods.reason)),
            None => trouble_below(&object),
        };
        object.left_out = object.children.len().saturating_sub(CHILDREN_MAX);
        object.children.drain(..object.left_out);
        Some(object)
    }

    /// Returns what an owner controls, oldest first, each with the shade of its revision.
    fn shaded_children(&self, owner: &ObjectId) -> Vec<(&ObjectId, u64)> {
        let children = self.children.get(owner).into_iter().flatten().filter_map(|id| {
            let (kv, object) = self.pictures.stored(id)?;
            let revisions = if id.kind == "ReplicaSet" { numbers(&object) } else { Vec::new() };
            Some((kv.create_revision, (id, revisions)))
        });
        let mut children: Vec<_> = children.collect();
        children
            .shared_sort_by_key(|(created, (_, revisions))| (revisions.last().copied(), *created));
        let (ids, revisions): (Vec<_>, Vec<_>) = children.into_iter().map(|it| it.1).unzip();
        ids.into_iter().zip(rollout::shades(&revisions)).collect()
    }

    /// Returns the color that a pod has on its node.
    fn pod_color(&self, pod: &PodView, stored: &Object, inherited: Option<OwnerSlot>) -> OwnerSlot {
        let owner = &pod.owner.id;
        let of_revision = || {
            let hash = stored.meta().label("controller-revision-hash")?.rsplit('-').next()?;
            let name = format!("{}-{hash}", owner.name);
            let id = ObjectId::new("ControllerRevision", &pod.namespace, &name);
            Some(rollout::color(pod.owner.slot, numbers(&self.pictures.stored(&id)?.1).pop()?))
        };
        let color = if owner.kind == "Deployment" { inherited } else { of_revision() };
        color.filter(|_| !pod.is_system()).unwrap_or(pod.owner.slot)
    }
}

fn record(pod: &PodView, hides_causes: bool) -> StoredObject {
    let trouble = match pod.look {
        PodDisplayState::Failed => Some(Trouble::Failing(1, pod.status.clone())),
        PodDisplayState::Waiting if pod.node.is_none() && !pod.message.is_empty() => {
            let reason = if hides_causes { pod.status.clone() } else { short_reason(&pod.message) };
            Some(Trouble::Unschedulable(1, reason))
        }
        _ => None,
    };
    let detail =
        Detail::Pod { state: pod.look, status: pod.short_status(), node: pod.node.clone() };
    StoredObject { trouble, ..StoredObject::new(pod.object(), detail) }
}

/// Returns the main reason of the scheduler's message, in the few words that fit a row.
fn short_reason(message: &str) -> SmolStr {
    match main_reason(message) {
        UNBOUND_CLAIM => "unbound PVC".into(),
        other => other.into(),
    }
}

/// Returns the first trouble among an owner's children, with the number of pods that have its kind.
fn trouble_below(owner: &StoredObject) -> Option<Trouble> {
    if matches!(owner.detail, Detail::Completions { wanted, done } if done >= wanted) {
        return None;
    }
    let troubles = owner.children.iter().filter_map(|child| child.trouble.clone());
    troubles.reduce(|mut first, other| {
        match (&mut first, other) {
            (Trouble::Failing(sum, _), Trouble::Failing(count, _))
            | (Trouble::Unschedulable(sum, _), Trouble::Unschedulable(count, _)) => *sum += count,
            _ => {}
        }
        first
    })
}
