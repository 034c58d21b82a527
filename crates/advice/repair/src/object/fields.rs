//! Unknown fields: misspelled, or right in another place.

use orrery_api::schema::Ty;
use orrery_api::{Path, Value};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;
use orrery_manifest::Issue;
use orrery_sim::SharedSort;

use super::{Object, below, entries, has, is_scalar, is_slip, item, meant, name_of, parent};
use crate::repair::Repair;
use crate::{Finding, Fix, TextFinding};

/// How far a field is moved at most. A level counts 1, or 2 if it has to be created.
const DISTANCE_MAX: usize = 6;
/// The most items of a list that are searched for a field's place.
const ITEMS_MAX: usize = 8;
/// The levels that people leave out, and that mean nothing by themselves.
const WRAPPERS: [&str; 10] = [
    "spec",
    "template",
    "jobTemplate",
    "metadata",
    "selector",
    "resources",
    "securityContext",
    "strategy",
    "affinity",
    "valueFrom",
];

pub(super) fn check(object: &Object, unknown: &[Path]) -> Vec<Finding> {
    let mut unknown = unknown.to_vec();
    unknown.shared_sort_by_key(|path| object.key_span(path).from);
    let mut findings: Vec<Finding> = Vec::new();
    for path in unknown {
        let mut finding = explain(object, &path).quoting(&Issue::UnknownField(path));
        // Neighbours that belong in the same place have one cause.
        if let Some(earlier) = findings.last_mut().and_then(only_changes)
            && let Some(changes) = only_changes(&mut finding)
            && route(earlier).is_some_and(|it| Some(it) == route(changes))
        {
            earlier.append(changes);
        } else {
            findings.push(finding);
        }
    }
    findings
}

fn only_changes(finding: &mut Finding) -> Option<&mut Vec<Edit>> {
    match &mut finding.fixes[..] {
        [Fix { repair: Repair::Documents(edits), is_certain: true, .. }] => {
            Some(&mut edits.first_mut()?.changes)
        }
        _ => None,
    }
}

/// Returns the old and the new parent of a moved field.
fn route(changes: &[Edit]) -> Option<[Path; 2]> {
    let Edit::Move(from, to) = changes.first()? else { return None };
    (name_of(from) == name_of(to)).then(|| [parent(from), parent(to)])
}

fn explain(object: &Object, path: &Path) -> Finding {
    let name = name_of(path);
    let owner = parent(path);
    let value = object.at(path);
    let error = |sentence| Finding::error(object.key_span(path), sentence);
    let unknown = |ty: &str| error(say::unknown_field(ty, name));
    let Some(ty) = object.struct_at(&owner) else { return unknown(object.kind()) };
    let ports = object.at(&owner).at("ports");
    if ty.name == "Container"
        && matches!(name, "port" | "containerPort")
        && is_scalar(value)
        && matches!(ports, Value::Null | Value::List(_))
    {
        let to = item(&owner.key("ports"), ports.items().len()).key("containerPort");
        let fix = object.fix(say::move_to("ports"), vec![Edit::Move(path.clone(), to)]);
        return error(say::CONTAINER_PORT.into()).with(fix);
    }
    let names: Vec<&str> = ty.fields.iter().map(|field| field.name).collect();
    let synonym = synonym(ty.name, name);
    let similar = synonym.or_else(|| meant(name, &names));
    let similar = similar.filter(|it| object.at(&owner).at(it).is_null());
    let is_sure = synonym.is_some() || similar.is_some_and(|it| is_slip(name, it));
    let places = places(object, path);
    if let Some(right) = similar
        && (places.is_empty() || is_sure && ty.field(right).is_some_and(|it| fits(it.ty, value)))
    {
        let change = Edit::Move(path.clone(), owner.key(right));
        let fix = object.fix(say::change_to(right), vec![change]);
        return match is_sure {
            true => error(say::misspelled(name, right)).with(fix),
            false => unknown(ty.name).with(fix.uncertain()).with(object.removal(path)),
        };
    }
    let moving = |place: &Path| {
        let label = match place.0[..] {
            [] => say::MOVE_TO_TOP.into(),
            _ => say::move_to(&place.to_string()),
        };
        object.fix(label, vec![Edit::Move(path.clone(), place.key(name))])
    };
    match &places[..] {
        [] if ty.name == "ObjectMeta" && is_scalar(value) && is_free(object, &owner, name) => {
            let as_label = moving(&owner.key("labels")).uncertain();
            unknown(ty.name).with(as_label).with(object.removal(path))
        }
        [] => unknown(ty.name).with(object.removal(path)),
        [place] if place.0.is_empty() => error(say::belongs_at_top(name)).with(moving(place)),
        // These names are fields of too many types to tell where they belong.
        [place] if matches!(name, "name" | "type") && !place.0.starts_with(&owner.0) => {
            unknown(ty.name).with(object.removal(path)).with(moving(place).uncertain())
        }
        [place] => error(say::misplaced(name, &place.to_string())).with(moving(place)),
        _ => unknown(ty.name).with_choice(places.iter().map(moving).collect()),
    }
}

fn is_free(object: &Object, metadata: &Path, label: &str) -> bool {
    has_room(object.at(metadata).at("labels"), label)
}

/// Returns whether a key can be added to a value without replacing anything.
fn has_room(value: &Value, key: &str) -> bool {
    matches!(value, Value::Null | Value::Map(_)) && value.at(key).is_null()
}

/// Returns the field for a name from Compose, from Helm values or from a neighbouring type.
fn synonym(ty: &str, name: &str) -> Option<&'static str> {
    Some(match (ty, name) {
        ("ContainerPort", "port") => "containerPort",
        ("ServicePort", "containerPort") => "targetPort",
        ("Container", "environment" | "envs") => "env",
        ("Container", "cmd" | "entrypoint") => "command",
        ("Container", "pullPolicy") => "imagePullPolicy",
        ("VolumeMount", "path") => "mountPath",
        ("LabelSelector", "labels") => "matchLabels",
        ("PersistentVolumeClaimVolumeSource", "name") => "claimName",
        ("SecretVolumeSource", "name") => "secretName",
        ("DeploymentSpec" | "StatefulSetSpec", "replicaCount") => "replicas",
        ("DeploymentSpec", "updateStrategy") => "strategy",
        ("StatefulSetSpec" | "DaemonSetSpec", "strategy") => "updateStrategy",
        _ => return None,
    })
}

/// Returns whether a value has roughly the shape of a type.
fn fits(ty: Ty, value: &Value) -> bool {
    match (ty, value) {
        (_, Value::Null) | (Ty::Map(_), Value::Map(_)) => true,
        (Ty::Object(id), Value::Map(fields)) => {
            fields.is_empty() || fields.iter().any(|(key, _)| id.get().field(key).is_some())
        }
        (Ty::List(item), Value::List(items)) => items.first().is_none_or(|it| fits(*item, it)),
        (Ty::List(item), Value::Map(_)) => fits(*item, value),
        (Ty::Object(_) | Ty::List(_) | Ty::Map(_), _) => false,
        _ => is_scalar(value),
    }
}

/// Returns the nearest maps in which the field at `path` would be right.
fn places(object: &Object, path: &Path) -> Vec<Path> {
    let owner = parent(path);
    let name = name_of(path);
    let value = object.at(path);
    // An empty map just above has lost its entries to its parent.
    let position = object.key_span(path).from;
    let fields = object.struct_at(&owner).map_or(&[][..], |ty| &ty.fields);
    let known = fields.iter().map(|it| owner.key(it.name)).filter(|it| has(object.value, &it.0));
    let above = known.filter(|it| object.key_span(it).from < position);
    if let Some(above) = above.max_by_key(|it| object.key_span(it).from)
        && matches!(object.type_at(&above), Some(Ty::Map(_)))
        && object.at(&above).is_null()
        && is_scalar(value)
    {
        return vec![above];
    }
    let labels = below(&owner, "matchLabels");
    if value.as_str().is_some()
        && object.type_at(&labels).is_some()
        && has_room(object.at(&labels), name)
    {
        return vec![labels];
    }
    let mut search = Search { object, name, value, distance: DISTANCE_MAX, places: Vec::new() };
    let mut start = owner;
    for distance in 0..DISTANCE_MAX {
        search.descend(&start, distance);
        if start.0.pop().is_none() {
            break;
        }
        if matches!(object.type_at(&start), Some(Ty::List(_))) {
            start.0.pop();
        }
    }
    search.places
}

struct Search<'a> {
    object: &'a Object<'a>,
    name: &'a str,
    value: &'a Value,
    /// The distance of `places`.
    distance: usize,
    places: Vec<Path>,
}

impl Search<'_> {
    fn descend(&mut self, path: &Path, distance: usize) {
        let present = self.object.at(path);
        let Some(ty) = self.object.struct_at(path) else { return };
        if distance > self.distance || !matches!(present, Value::Null | Value::Map(_)) {
            return;
        }
        // A container's `resources` and `restartPolicy` are usual; their namesakes are rare.
        let is_rare = matches!(
            (ty.name, self.name),
            ("PodSpec", "resources") | ("Container", "restartPolicy")
        );
        if !is_rare && ty.field(self.name).is_some_and(|field| fits(field.ty, self.value)) {
            if distance < self.distance {
                self.distance = distance;
                self.places.clear();
            }
            if has_room(present, self.name) && !self.places.contains(path) {
                self.places.push(path.clone());
            }
        }
        for (key, value) in entries(present) {
            if key == "status" || ty.field(key).is_none() {
                continue;
            }
            let inner = path.key(key);
            self.descend(&inner, distance + 1);
            for index in 0..value.items().len().min(ITEMS_MAX) {
                self.descend(&item(&inner, index), distance + 1);
            }
        }
        for key in WRAPPERS {
            let is_rare = ty.name == "PodSpec" && key == "resources";
            if ty.field(key).is_some() && present.at(key).is_null() && !is_rare {
                self.descend(&path.key(key), distance + 2);
            }
        }
    }
}
