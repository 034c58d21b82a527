//! The outcome of a teacher's solution, for a draft: the objects that it changed, and goals that
//! hold only if they work as the teacher's did.

use super::behavior::Tested;
use super::sentences;
use super::values::{Field, Typed, chosen_parts, differences, with_typed_annotations};
use crate::goal::custom_resources;
use orrery_api::patch::create_merge;
use orrery_api::{Object, Resource, Value};
use orrery_cluster::portable::{clean, stripped};
use orrery_cluster::{Cluster, Session};

/// The kinds that only the cluster's own components write.
const AUTOMATIC: [&str; 8] = [
    "Event",
    "Lease",
    "Endpoints",
    "EndpointSlice",
    "IPAddress",
    "CSINode",
    "ControllerRevision",
    "CertificateSigningRequest",
];
/// The annotation of a volume that a driver has made, whose name is random.
const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";

/// An object that the solution created, changed or deleted.
pub(crate) struct Change {
    resource: Resource,
    pub(super) old: Option<Value>,
    pub(super) new: Option<Value>,
}

/// The arguments of a `goal`, and its name in English and Korean.
pub(super) struct DraftGoal {
    pub condition: String,
    pub name: [String; 2],
}

/// Returns the changes from one cluster to another, among the objects that a user may have made.
pub(crate) fn changes(before: &Cluster, after: &Cluster, typed: &Typed) -> Vec<Change> {
    let mut changes = Vec::new();
    let built_in = Resource::all().filter(|it| !AUTOMATIC.contains(&it.info().kind));
    for resource in built_in.chain(custom_resources(after)) {
        let mut old = objects(before, resource, typed);
        for new in objects(after, resource, typed) {
            let same = old.iter().position(|old| key(old) == key(&new));
            let old = same.map(|at| old.remove(at));
            if old.as_ref().is_none_or(|old| chosen_parts(old) != chosen_parts(&new)) {
                changes.push(Change { resource, old, new: Some(new) });
            }
        }
        changes.extend(old.into_iter().map(|old| Change { resource, old: Some(old), new: None }));
    }
    // A namespace must exist before its objects.
    let (namespaces, others): (Vec<Change>, Vec<Change>) =
        changes.into_iter().partition(|it| it.kind() == "Namespace" && it.new.is_some());
    namespaces.into_iter().chain(others).collect()
}

/// Returns each value that was given to an object since `before`, once.
pub(crate) fn chosen_values(before: &Cluster, solved: &Session) -> Vec<String> {
    let typed = Typed::of(solved);
    let mut values = Vec::new();
    for change in changes(before, solved.cluster(), &typed) {
        for field in change.fields(&typed) {
            // A role's name changes nothing about what it allows.
            let is_free = field.is_removed || field.has_key(&["roleRef"]);
            if !is_free && !values.contains(&field.value) {
                values.push(field.value);
            }
        }
    }
    values
}

/// Returns a user's objects, without the annotations that components and kubectl have added.
fn objects(cluster: &Cluster, resource: Resource, typed: &Typed) -> Vec<Value> {
    let is_automatic = |value: &Value| {
        let (namespace, name) = key(value);
        !value.at("metadata").at("ownerReferences").items().is_empty()
            || value.at("type").text() == "helm.sh/release.v1"
            || !value.at_path(&["metadata", "annotations", PROVISIONED_BY]).text().is_empty()
            || namespace.starts_with("kube-")
            || !namespace.is_empty() && ["default", "kube-root-ca.crt"].contains(&name)
    };
    let all = cluster.collection(resource).into_iter().flat_map(|all| all.iter());
    let own = all.map(Object::to_value).filter(|it| !is_automatic(it));
    own.map(|it| with_typed_annotations(it, typed)).collect()
}

/// Returns an object's namespace and name.
pub(super) fn key(object: &Value) -> (&str, &str) {
    (object.at("metadata").at("namespace").text(), object.at("metadata").at("name").text())
}

impl Change {
    pub(super) fn object(&self) -> &Value {
        self.new.as_ref().or(self.old.as_ref()).unwrap_or(Value::null())
    }

    pub(super) fn kind(&self) -> &str {
        self.resource.info().kind
    }

    /// Returns the kind for a goal or for kubectl. A custom one needs its group.
    fn typed_kind(&self) -> String {
        let info = self.resource.info();
        let kind = info.kind.to_lowercase();
        if self.resource.is_custom() { format!("{kind}.{}", info.group) } else { kind }
    }

    /// Returns the object's name in a goal.
    pub(super) fn path(&self) -> String {
        let (namespace, name) = key(self.object());
        let kind = self.typed_kind();
        let parts = [&kind, namespace, name].into_iter().filter(|part| !part.is_empty());
        parts.collect::<Vec<&str>>().join("/")
    }

    /// Returns the object's name in a sentence.
    pub(super) fn label(&self) -> String {
        match key(self.object()) {
            ("" | "default", name) => format!("{} `{name}`", self.kind()),
            (namespace, name) => format!("{} `{namespace}/{name}`", self.kind()),
        }
    }

    /// Returns kubectl's arguments for the object.
    fn arguments(&self) -> String {
        let kind = self.typed_kind();
        match key(self.object()) {
            ("" | "default", name) => format!("{kind} {name}"),
            (namespace, name) => format!("{kind} {name} -n {namespace}"),
        }
    }

    /// Returns a command that deletes the object, unless the solution does that.
    pub(crate) fn deletion(&self) -> Option<String> {
        self.new.as_ref().map(|_| format!("kubectl delete {}", self.arguments()))
    }

    /// Returns a command that makes the change from a manifest or a patch.
    pub(crate) fn command(&self) -> String {
        let Some(new) = &self.new else { return format!("kubectl delete {}", self.arguments()) };
        let json = |value: Value| value.to_json().replace('\'', "\\u0027");
        let manifest = json(clean(self.resource, new));
        let Some(old) = &self.old else {
            return format!("printf %s '{manifest}' | kubectl apply -f -");
        };
        // Most of a pod's spec is immutable.
        if self.kind() == "Pod" && old.at("spec") != new.at("spec") {
            return format!("printf %s '{manifest}' | kubectl replace --force -f -");
        }
        let patch = create_merge(&stripped(self.resource, old), &stripped(self.resource, new));
        format!("kubectl patch {} --type=merge -p '{}'", self.arguments(), json(patch))
    }

    /// Returns the goals that hold after the change: those that `tested` its behavior, and one for
    /// each field that these leave open.
    pub(super) fn goals(&self, tested: Tested, typed: &Typed) -> Vec<DraftGoal> {
        let path = self.path();
        let label = self.label();
        let Some(new) = &self.new else {
            let name = [format!("{label} is gone."), format!("{label} 삭제")];
            return vec![DraftGoal { condition: format!("no {path}"), name }];
        };
        let mut goals = tested.goals;
        goals.extend(self.outcome(new));
        let mut fields = self.fields(typed);
        let has_fields = !fields.is_empty();
        // The node controller sets and removes these taints itself.
        fields.retain(|field| !field.value.starts_with("node.kubernetes.io/"));
        // The number of ready pods says more than the number that is asked for.
        fields.retain(|field| field.path != "spec.replicas" || goals.is_empty());
        fields.retain(|field| !field.has_key(&tested.keys));
        // The deletion of the object would satisfy a goal that a value is gone.
        if goals.is_empty()
            && fields.iter().all(|it| it.is_removed)
            && (has_fields || self.old.is_none())
        {
            let name = [format!("{label} exists."), format!("{label} 있음")];
            goals.push(DraftGoal { condition: path.clone(), name });
        }
        for field in &fields {
            let is_encoded = self.kind() == "Secret" && field.path.starts_with("data");
            let name = sentences::of_field(field, &label, is_encoded);
            goals.push(DraftGoal { condition: field.condition(&path), name });
        }
        let generation =
            self.old.as_ref().and_then(|it| it.at("metadata").at("generation").as_int());
        if let Some(generation) = generation.filter(|_| !has_fields) {
            // As after `kubectl rollout restart`, whose value is the time.
            let condition = format!("{path} status.observedGeneration above {generation}");
            let name = [format!("{label} has been updated."), format!("{label} 업데이트")];
            goals.push(DraftGoal { condition, name });
        }
        goals
    }

    /// Returns the values that the learner's object must share with the teacher's.
    fn fields(&self, typed: &Typed) -> Vec<Field> {
        match (&self.old, &self.new) {
            (_, None) => Vec::new(),
            (Some(old), Some(new)) => differences(old, new, typed),
            (None, Some(new)) => {
                // Without its defaults, an object has the values that the teacher chose.
                let chosen = clean(self.resource, new);
                let mut fields = differences(Value::null(), &chosen, typed);
                fields.retain(|field| !field.is_free_choice(key(new).1));
                fields
            }
        }
    }

    /// Returns the goals that show that the object works, if the teacher's does.
    fn outcome(&self, new: &Value) -> Vec<DraftGoal> {
        let label = self.label();
        let status = new.at("status");
        let goal = |field: &str, value: &dyn std::fmt::Display, en: &str, ko: &str| DraftGoal {
            condition: format!("{} status.{field} is {value}", self.path()),
            name: [format!("{label} {en}."), format!("{label}: {ko}")],
        };
        let ready_field = if self.kind() == "DaemonSet" { "numberReady" } else { "readyReplicas" };
        if let Some(ready @ 1..) = status.at(ready_field).as_int() {
            let pods = if ready == 1 { "pod" } else { "pods" };
            let en = format!("has {ready} ready {pods}");
            let mut goals = vec![goal(ready_field, &ready, &en, &format!("Ready 파드 {ready}개"))];
            let is_rollout = self
                .old
                .as_ref()
                .is_some_and(|old| old.at("spec").at("template") != new.at("spec").at("template"));
            if is_rollout && status.at("updatedReplicas").as_int() == Some(ready) {
                let ko = "모든 파드 교체";
                goals.push(goal("updatedReplicas", &ready, "has replaced all its pods", ko));
            }
            return goals;
        }
        let is_ready =
            |it: &Value| it.at("type").text() == "Ready" && it.at("status").text() == "True";
        let phase = status.at("phase").text();
        Vec::from_iter(match (self.kind(), status.at("succeeded").as_int()) {
            ("Job", Some(count)) => Some(goal("succeeded", &count, "has succeeded", "성공")),
            ("Pod", _) if status.at("conditions").items().iter().any(is_ready) => {
                let field = "conditions[type=Ready].status";
                Some(goal(field, &"True", "is ready", "Ready 상태"))
            }
            _ if matches!(phase, "Succeeded" | "Bound") => {
                Some(goal("phase", &phase, &format!("is {phase}"), &format!("{phase} 상태")))
            }
            _ => None,
        })
    }
}
