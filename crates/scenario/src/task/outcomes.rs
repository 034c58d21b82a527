//! The outcome of a teacher's solution, for a draft: the objects that it changed, and goals that
//! hold only if they work as the teacher's did.

use super::Probe;
use orrery_api::patch::create_merge;
use orrery_api::{Object, Resource, Value};
use orrery_cluster::portable::{clean, stripped};
use orrery_cluster::{Cluster, Session};

/// Maximum number of goals in a draft.
pub(super) const GOALS_MAX: usize = 25;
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
/// The fields of an existing object whose changes become goals.
const COMPARED: [&[&str]; 5] =
    [&["spec"], &["data"], &["metadata", "labels"], &["rules"], &["subjects"]];

/// An object that the solution created, changed or deleted.
pub(super) struct Change {
    resource: Resource,
    old: Option<Value>,
    new: Option<Value>,
}

/// The arguments of a `goal`, and its name in English and Korean.
pub(super) struct DraftGoal {
    pub condition: String,
    pub name: [String; 2],
}

/// A one-line value that a change has set or removed.
struct Field {
    path: String,
    value: String,
    is_removed: bool,
}

/// Returns the changes from one cluster to another, among the objects that a user may have made.
pub(super) fn changes(before: &Cluster, after: &Cluster) -> Vec<Change> {
    let mut changes = Vec::new();
    for resource in Resource::all().filter(|it| !AUTOMATIC.contains(&it.info().kind)) {
        let mut old = objects(before, resource);
        for new in objects(after, resource) {
            let same = old.iter().position(|old| key(old) == key(&new));
            let old = same.map(|at| old.remove(at));
            let is_same =
                |old: &Value| COMPARED.iter().all(|it| old.at_path(it) == new.at_path(it));
            if !old.as_ref().is_some_and(is_same) {
                changes.push(Change { resource, old, new: Some(new) });
            }
        }
        changes.extend(old.into_iter().map(|old| Change { resource, old: Some(old), new: None }));
    }
    changes
}

/// Returns each value that was given to an object between two moments, once.
pub(crate) fn chosen_values(before: &Cluster, after: &Cluster) -> Vec<String> {
    let mut values = Vec::new();
    for change in changes(before, after) {
        for field in change.new.iter().flat_map(|new| change.fields(new)) {
            if !field.is_removed && !values.contains(&field.value) {
                values.push(field.value);
            }
        }
    }
    values
}

fn objects(cluster: &Cluster, resource: Resource) -> Vec<Value> {
    let is_automatic = |value: &Value| {
        let (namespace, name) = key(value);
        !value.at("metadata").at("ownerReferences").items().is_empty()
            || value.at("type").text() == "helm.sh/release.v1"
            || !value.at_path(&["metadata", "annotations", PROVISIONED_BY]).text().is_empty()
            || namespace.starts_with("kube-")
            || !namespace.is_empty() && ["default", "kube-root-ca.crt"].contains(&name)
    };
    let all = cluster.collection(resource).into_iter().flat_map(|all| all.iter());
    all.map(Object::to_value).filter(|value| !is_automatic(value)).collect()
}

/// Returns an object's namespace and name.
fn key(object: &Value) -> (&str, &str) {
    (object.at("metadata").at("namespace").text(), object.at("metadata").at("name").text())
}

impl Change {
    fn object(&self) -> &Value {
        self.new.as_ref().or(self.old.as_ref()).unwrap_or(Value::null())
    }

    fn kind(&self) -> &str {
        self.resource.info().kind
    }

    /// Returns the object's name in a goal.
    fn path(&self) -> String {
        let (namespace, name) = key(self.object());
        let kind = self.kind().to_lowercase();
        let parts = [&kind, namespace, name].into_iter().filter(|part| !part.is_empty());
        parts.collect::<Vec<&str>>().join("/")
    }

    /// Returns the object's name in a sentence.
    fn label(&self) -> String {
        match key(self.object()) {
            ("" | "default", name) => format!("{} `{name}`", self.kind()),
            (namespace, name) => format!("{} `{namespace}/{name}`", self.kind()),
        }
    }

    /// Returns kubectl's arguments for the object.
    fn arguments(&self) -> String {
        let kind = self.kind().to_lowercase();
        match key(self.object()) {
            ("" | "default", name) => format!("{kind} {name}"),
            (namespace, name) => format!("{kind} {name} -n {namespace}"),
        }
    }

    /// Returns a command that deletes the object, unless the solution does that.
    pub(super) fn deletion(&self) -> Option<String> {
        self.new.as_ref().map(|_| format!("kubectl delete {}", self.arguments()))
    }

    /// Returns a command that makes the change from a manifest or a patch.
    pub(super) fn command(&self) -> String {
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

    /// Returns the goals that hold after the change. `solved` is the session that has it.
    pub(super) fn goals(&self, solved: &Session) -> Vec<DraftGoal> {
        let path = self.path();
        let label = self.label();
        let Some(new) = &self.new else {
            let name = [format!("{label} is gone."), format!("{label}: 삭제되었습니다.")];
            return vec![DraftGoal { condition: format!("no {path}"), name }];
        };
        let mut goals = self.outcome(new, solved);
        let mut fields = self.fields(new);
        let has_fields = !fields.is_empty();
        // The node controller sets and removes these taints itself.
        fields.retain(|field| !field.value.starts_with("node.kubernetes.io/"));
        // The number of ready pods says more than the number that is asked for.
        fields.retain(|field| field.path != "spec.replicas" || goals.is_empty());
        // The deletion of the object would satisfy a goal that a value is gone.
        if goals.is_empty()
            && fields.iter().all(|it| it.is_removed)
            && (has_fields || self.old.is_none())
        {
            let name = [format!("{label} exists."), format!("{label}: 존재합니다.")];
            goals.push(DraftGoal { condition: path.clone(), name });
        }
        goals.extend(fields.iter().map(|field| field.goal(&path, &label)));
        let generation =
            self.old.as_ref().and_then(|it| it.at("metadata").at("generation").as_int());
        if let Some(generation) = generation.filter(|_| !has_fields) {
            // As after `kubectl rollout restart`, whose value is the time.
            let condition = format!("{path} status.observedGeneration above {generation}");
            let name =
                [format!("{label} has been updated."), format!("{label}: 업데이트되었습니다.")];
            goals.push(DraftGoal { condition, name });
        }
        goals
    }

    /// Returns the values that the learner's object must share with the teacher's.
    fn fields(&self, new: &Value) -> Vec<Field> {
        let mut fields = Vec::new();
        match &self.old {
            Some(old) => COMPARED.iter().for_each(|it| {
                changed_fields(&it.join("."), old.at_path(it), new.at_path(it), &mut fields);
            }),
            None if self.kind() == "Service" => {
                let default = Value::from("ClusterIP");
                changed_fields("spec.type", &default, new.at("spec").at("type"), &mut fields);
            }
            None => {
                // Without its defaults, an object has the values that the teacher chose.
                let chosen = clean(self.resource, new);
                for part in [&["spec"][..], &["data"], &["metadata", "labels"]] {
                    changed_fields(
                        &part.join("."),
                        Value::null(),
                        chosen.at_path(part),
                        &mut fields,
                    );
                }
                fields.retain(|field| !field.is_free_choice(key(new).1));
            }
        }
        fields
    }

    /// Returns the goals that show that the object works, if the teacher's does.
    fn outcome(&self, new: &Value, solved: &Session) -> Vec<DraftGoal> {
        let label = self.label();
        let status = new.at("status");
        let goal = |field: &str, value: &dyn std::fmt::Display, en: &str, ko: &str| DraftGoal {
            condition: format!("{} status.{field} is {value}", self.path()),
            name: [format!("{label} {en}."), format!("{label}의 {ko}.")],
        };
        let ready_field = if self.kind() == "DaemonSet" { "numberReady" } else { "readyReplicas" };
        if let Some(ready @ 1..) = status.at(ready_field).as_int() {
            let pods = if ready == 1 { "pod" } else { "pods" };
            let en = format!("has {ready} ready {pods}");
            let mut goals =
                vec![goal(ready_field, &ready, &en, &format!("파드 {ready}개가 Ready 상태입니다"))];
            let is_rollout = self
                .old
                .as_ref()
                .is_some_and(|old| old.at("spec").at("template") != new.at("spec").at("template"));
            if is_rollout && status.at("updatedReplicas").as_int() == Some(ready) {
                let ko = "파드가 모두 새것으로 바뀌었습니다";
                goals.push(goal("updatedReplicas", &ready, "has replaced all its pods", ko));
            }
            return goals;
        }
        let is_ready =
            |it: &Value| it.at("type").text() == "Ready" && it.at("status").text() == "True";
        let phase = status.at("phase").text();
        Vec::from_iter(match (self.kind(), status.at("succeeded").as_int()) {
            ("Service", _) => self.answers(new, solved),
            ("Job", Some(count)) => {
                Some(goal("succeeded", &count, "has succeeded", "작업이 성공했습니다"))
            }
            ("Pod", _) if status.at("conditions").items().iter().any(is_ready) => {
                let field = "conditions[type=Ready].status";
                Some(goal(field, &"True", "is ready", "상태가 Ready입니다"))
            }
            _ if matches!(phase, "Succeeded" | "Bound") => Some(goal(
                "phase",
                &phase,
                &format!("is {phase}"),
                &format!("상태가 {phase}입니다"),
            )),
            _ => None,
        })
    }

    /// Returns the goal that a Service accepts a pod's connection, or else that it has its port.
    fn answers(&self, service: &Value, solved: &Session) -> Option<DraftGoal> {
        let (namespace, name) = key(service);
        let label = self.label();
        let port = service.at("spec").at("ports").items().first()?.at("port").as_int()?;
        let line = format!(
            "kubectl run check -n {namespace} --image=busybox --restart=Never --rm -i --quiet -- \
             nc -z -w 2 {name} {port} >/dev/null 2>&1"
        );
        let mut probe = Probe::start(solved, &line);
        let (has_answered, _) =
            std::iter::repeat_with(|| probe.go_on(u64::MAX)).flatten().next()?;
        Some(match has_answered {
            true => DraftGoal {
                condition: format!("$ {line}"),
                name: [
                    format!("{label} answers on port {port}."),
                    format!("{label}의 {port} 포트로 연결됩니다."),
                ],
            },
            false => DraftGoal {
                condition: format!("{} spec.ports[0].port is {port}", self.path()),
                name: [
                    format!("{label} has the port {port}."),
                    format!("{label}의 포트가 {port}입니다."),
                ],
            },
        })
    }
}

impl Field {
    /// Returns whether a new object named `name` works as well with another value here: its
    /// containers' names, and the labels that kubectl derives from its name.
    fn is_free_choice(&self, name: &str) -> bool {
        let is_label = self.path.contains("metadata.labels") || self.path.contains(".selector.");
        let owner = self.path.strip_suffix("].name").and_then(|it| it.rsplit_once('['));
        let is_container = owner.is_some_and(|(list, _)| list.ends_with("ontainers"));
        is_container || is_label && (self.value == name || self.path.contains(".selector."))
    }

    /// Returns the field's name in a sentence: its last part, and what tells it from its like.
    fn name(&self) -> &str {
        let path = self.path.as_str();
        let start = ["limits.", "requests.", "env["].iter().find_map(|part| path.rfind(part));
        let last = path.rfind('.').filter(|_| !path.ends_with(']')).map(|dot| dot + 1);
        &path[start.or(last).unwrap_or(0)..]
    }

    /// Returns the goal for this field of the object that a goal calls `object`.
    fn goal(&self, object: &str, label: &str) -> DraftGoal {
        let Self { path, value, is_removed } = self;
        let last = self.name();
        let (prefix, en, ko) = match is_removed {
            true => ("no ", "is no longer", format!("`{last}`에서 `{value}` 값이 제거되었습니다")),
            false => ("", "is", format!("`{last}` 값이 `{value}`입니다")),
        };
        let name = [format!("The `{last}` of {label} {en} `{value}`."), format!("{label}의 {ko}.")];
        DraftGoal { condition: format!("{prefix}{object} {path} is {value}"), name }
    }
}

/// Appends each one-line value that differs, and one value of each part that is removed.
fn changed_fields(path: &str, old: &Value, new: &Value, found: &mut Vec<Field>) {
    if old == new || found.len() > GOALS_MAX {
        return;
    }
    if new == Value::null() {
        let mut removed = Vec::new();
        changed_fields(path, new, old, &mut removed);
        return found.extend(removed.pop().map(|field| Field { is_removed: true, ..field }));
    }
    let old_keys = old.as_map().into_iter().flat_map(|fields| fields.iter());
    let gone = old_keys.filter(|(key, _)| new.at(key) == Value::null());
    let gone = gone.map(|(key, _)| (key, Value::null()));
    for (key, value) in new.as_map().into_iter().flat_map(|fields| fields.iter()).chain(gone) {
        let step = if key.contains('.') { format!("[{key}]") } else { format!(".{key}") };
        // The cluster chooses these, so the learner's would differ.
        if !["timeAdded", "nodePort"].contains(&key.as_str()) && !key.ends_with("restartedAt") {
            changed_fields(&format!("{path}{step}"), old.at(key), value, found);
        }
    }
    for (at, item) in new.items().iter().enumerate() {
        // A learner may list variables in another order.
        let name = Some(item.at("name").text()).filter(|_| path.ends_with(".env"));
        let is_same = |old: &&Value| Some(old.at("name").text()) == name;
        let (step, old) = match name {
            Some(name) => (format!("[name={name}]"), old.items().iter().find(is_same)),
            None => (format!("[{at}]"), old.items().get(at)),
        };
        changed_fields(&format!("{path}{step}"), old.unwrap_or(Value::null()), item, found);
    }
    let scalar = new.as_int().map(|it| it.to_string()).or(new.as_bool().map(|it| it.to_string()));
    let text = scalar.unwrap_or_else(|| new.text().to_owned());
    let is_in_path = path.ends_with(&format!("[name={text}].name"));
    if !is_in_path && !text.is_empty() && text.trim() == text && !text.contains(['\n', '`']) {
        found.push(Field { path: path.to_owned(), value: text, is_removed: false });
    }
}
