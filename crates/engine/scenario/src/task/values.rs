//! The values that a teacher's solution gave an object, each of which becomes a goal.

use crate::goal::path::{Segment, field_name, segments};
use orrery_api::{Fields, Object, Value};
use orrery_bundle::picture::find_words;
use orrery_cluster::{Command, IssuedCommand, Session};

/// Maximum number of values that are read from one object.
const FIELDS_MAX: usize = 100;
/// The parts of an object that hold no choice of the teacher's, apart from labels and annotations.
const UNCHOSEN: [&str; 4] = ["apiVersion", "kind", "metadata", "status"];
/// The fields that the cluster fills in unless the teacher does, so a learner's would differ.
const GENERATED: [&str; 7] = [
    "timeAdded",
    "nodePort",
    "clusterIP",
    "clusterIPs",
    "volumeName",
    "claimRef",
    "kubectl.kubernetes.io/restartedAt",
];
/// The lists whose order has no meaning.
const SETS: [&str; 11] = [
    "rules",
    "verbs",
    "resources",
    "resourceNames",
    "apiGroups",
    "subjects",
    "accessModes",
    "tolerations",
    "taints",
    "policyTypes",
    "finalizers",
];

/// All that was typed in a session: its command lines and its files.
pub(crate) struct Typed(String);

impl Typed {
    pub(crate) fn of(session: &Session) -> Self {
        Self::of_commands(session.done())
    }

    fn of_commands(commands: &[IssuedCommand]) -> Self {
        let texts = commands.iter().filter_map(|issued| match &*issued.command {
            Command::Type { line: text } | Command::Write { text, .. } => Some(text.as_str()),
            _ => None,
        });
        Self(texts.collect::<Vec<&str>>().join("\n"))
    }

    /// Returns whether a name or a value was typed. `kubectl annotate` removes a key with `KEY-`.
    pub(super) fn has(&self, words: &str) -> bool {
        find_words(&self.0, words).or_else(|| find_words(&self.0, &format!("{words}-"))).is_some()
    }
}

/// A field that a user has given a value.
pub struct ChangedField {
    /// Its short name, such as `limits.memory`.
    pub name: String,
    pub value: String,
}

/// Returns the fields that have changed between two versions of an object, to a value that these
/// commands spell out. The others are defaults, or the work of a component.
pub fn changed_fields(
    old: Option<&Object>,
    new: &Object,
    commands: &[IssuedCommand],
) -> Vec<ChangedField> {
    let typed = Typed::of_commands(commands);
    let value = |object: &Object| with_typed_annotations(object.to_value(), &typed);
    let old = old.map_or_else(|| Value::null().clone(), value);
    let fields = differences(&old, &value(new), &typed)
        .into_iter()
        .filter(|it| !it.is_removed && typed.has(&it.value));
    fields.map(|it| ChangedField { name: field_name(&it.path), value: it.value }).collect()
}

/// Returns an object without the annotations that components and kubectl have added.
pub(super) fn with_typed_annotations(mut object: Value, typed: &Typed) -> Value {
    let all = object.at("metadata").at("annotations").as_map().cloned().unwrap_or_default();
    let kept = all.iter().filter(|(key, _)| typed.has(key));
    let kept: Fields = kept.map(|(key, value)| (key.clone(), value.clone())).collect();
    *object.entry_path(&["metadata", "annotations"]) = kept.into();
    object
}

/// A value that a change has set or removed.
#[derive(PartialEq)]
pub(super) struct Field {
    pub path: String,
    pub value: String,
    pub is_removed: bool,
}

/// Returns the parts of an object that a user chooses.
pub(super) fn chosen_parts(object: &Value) -> Value {
    let parts = object.as_map().into_iter().flat_map(|parts| parts.iter());
    let parts = parts.filter(|(key, _)| !UNCHOSEN.contains(&key.as_str()));
    let parts = parts.map(|(key, value)| (key.clone(), value.clone()));
    let metadata =
        ["labels", "annotations"].map(|key| (key, object.at("metadata").at(key).clone()));
    parts.chain([("metadata".into(), Value::map(metadata))]).collect::<Fields>().into()
}

/// Returns each value that differs between two versions, and one value of each removed part.
pub(super) fn differences(old: &Value, new: &Value, typed: &Typed) -> Vec<Field> {
    let mut fields = Vec::new();
    add_differences("", &chosen_parts(old), &chosen_parts(new), &mut fields);
    fields.retain(|field| !field.has_key(&GENERATED) || typed.has(&field.value));
    fields
}

fn add_differences(path: &str, old: &Value, new: &Value, found: &mut Vec<Field>) {
    if old == new || found.len() > FIELDS_MAX {
        return;
    }
    if new == Value::null() {
        let mut removed = Vec::new();
        add_differences(path, new, old, &mut removed);
        return found.extend(removed.pop().map(|field| Field { is_removed: true, ..field }));
    }
    let old_keys = old.as_map().into_iter().flat_map(|fields| fields.iter());
    let gone = old_keys.filter(|(key, _)| new.as_map().is_some_and(|it| it.get(key).is_none()));
    let gone = gone.map(|(key, _)| (key, Value::null()));
    for (key, value) in new.as_map().into_iter().flat_map(|fields| fields.iter()).chain(gone) {
        let path = match path {
            "" => key.to_string(),
            _ if key.contains('.') => format!("{path}[{key}]"),
            _ => format!("{path}.{key}"),
        };
        add_differences(&path, old.at(key), value, found);
    }
    match (new, segments(path).last()) {
        (Value::Map(_), _) => {}
        (Value::List(_), Some(Segment::Key(key))) if SETS.contains(key) => {
            add_set_differences(path, old, new, found);
        }
        (Value::List(items), last) => {
            // A learner may list variables in another order.
            let is_keyed = last == Some(&Segment::Key("env"));
            for (at, item) in items.iter().enumerate() {
                let name = item.at("name");
                let (step, old) = match is_keyed {
                    true => (
                        format!("name={}", name.text()),
                        old.items().iter().find(|it| it.at("name") == name),
                    ),
                    false => (at.to_string(), old.items().get(at)),
                };
                add_differences(
                    &format!("{path}[{step}]"),
                    old.unwrap_or(Value::null()),
                    item,
                    found,
                );
            }
        }
        _ => {
            let value = new.as_str().map_or_else(|| new.to_json(), str::to_owned);
            let is_in_path = path.ends_with(&format!("[name={value}].name"));
            if !is_in_path && !value.is_empty() {
                found.push(Field { path: path.to_owned(), value, is_removed: false });
            }
        }
    }
}

/// Adds the values that only one version of an unordered list has, in any of its items.
fn add_set_differences(path: &str, old: &Value, new: &Value, found: &mut Vec<Field>) {
    let values = |list: &Value| {
        let mut values = Vec::new();
        for item in list.items() {
            add_differences(&format!("{path}[*]"), Value::null(), item, &mut values);
        }
        values
    };
    let old = values(old);
    let new = values(new);
    let removed = old.iter().filter(|it| !new.contains(it)).map(|it| (it, true));
    for (field, is_removed) in
        new.iter().filter(|it| !old.contains(it)).map(|it| (it, false)).chain(removed)
    {
        let field = Field { path: field.path.clone(), value: field.value.clone(), is_removed };
        if !found.contains(&field) {
            found.push(field);
        }
    }
}

impl Field {
    /// Returns whether the path leads through one of these keys.
    pub(super) fn has_key(&self, keys: &[&str]) -> bool {
        segments(&self.path).iter().any(|it| matches!(it, Segment::Key(key) if keys.contains(key)))
    }

    /// Returns whether a new object named `name` works as well with another value here: its
    /// containers' names, and the labels that kubectl derives from its name.
    pub(super) fn is_free_choice(&self, name: &str) -> bool {
        use Segment::Key;
        match segments(&self.path)[..] {
            [.., Key("containers" | "initContainers"), _, Key("name")] => true,
            [Key("spec"), Key("selector"), Key("matchLabels"), _]
            | [.., Key("metadata"), Key("labels"), _] => self.value == name,
            _ => false,
        }
    }

    /// Returns the arguments of the goal for this field of `object`.
    pub(super) fn condition(&self, object: &str) -> String {
        let is_plain = self.value.trim() == self.value && !self.value.contains('\n');
        let value =
            if is_plain { self.value.clone() } else { Value::from(self.value.as_str()).to_json() };
        let prefix = if self.is_removed { "no " } else { "" };
        format!("{prefix}{object} {} is {value}", self.path)
    }
}
