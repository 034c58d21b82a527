//! The changes that a remedy makes in the user's files, so that they agree with the cluster.

use orrery_api::{Object, Path, Value};
use orrery_manifest::read;

use super::Remedy;

#[derive(Clone, Debug)]
pub enum FileEdit {
    /// Changes an image wherever it is used.
    Replace { old: String, new: String },
    /// Gives the containers with this image the pull policy `IfNotPresent`.
    UseLoaded(String),
    /// The second part is the value that the field has in the cluster.
    Field(FieldEdit, Value),
}

/// A new value for one field of one object.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldEdit {
    pub kind: String,
    pub name: String,
    /// As in `spec.containers[0].env[2]`.
    pub path: String,
    /// As JSON. `null` removes the field.
    pub value: String,
}

impl FileEdit {
    /// Returns the edit that sets a field of an object, or removes it if `value` is null.
    pub(crate) fn set(object: &Object, path: String, value: &Value) -> Self {
        let old = orrery_edit::value_at(&object.to_value(), &Path::parse(&path).0).clone();
        let kind = object.resource().info().kind.to_owned();
        let name = object.name().to_owned();
        Self::Field(FieldEdit { kind, name, path, value: value.to_json() }, old)
    }

    /// Returns the lines of YAML that change, each after `+`, `-` or a space.
    pub fn preview(&self) -> Vec<String> {
        let (edit, old) = match self {
            Self::Replace { old, new } => {
                return vec![format!("- image: {old}"), format!("+ image: {new}")];
            }
            Self::UseLoaded(_) => return vec!["+ imagePullPolicy: IfNotPresent".to_owned()],
            Self::Field(edit, old) => (edit, old),
        };
        let mut steps = edit.path.rsplit('.');
        let last = steps.next().unwrap_or_default();
        let list = last.split_once('[').map(|(name, _)| name);
        let parent = list.or(steps.next()).unwrap_or_default();
        let mut lines = vec![format!("  {parent}:")];
        for (sign, value) in [('-', old.clone()), ('+', edit.new_value())] {
            let shown = match list {
                _ if value.is_null() => continue,
                Some(_) => Value::from(vec![value]),
                None => Value::map([(last, value)]),
            };
            let yaml = orrery_manifest::to_yaml(&shown);
            lines.extend(yaml.lines().map(|line| format!("{sign}   {line}")));
        }
        lines
    }

    /// Returns the remedy that makes the change with a command line.
    pub(crate) fn remedy(self, line: String) -> Remedy {
        Remedy::Install { examples: Vec::new(), line, edits: vec![self] }
    }
}

impl FieldEdit {
    fn new_value(&self) -> Value {
        orrery_manifest::parse_json(&self.value).unwrap_or_default()
    }

    /// Returns a manifest with the change; `None` unless it has exactly one such object.
    pub fn apply(&self, text: &str) -> Option<String> {
        let documents = read(text).0;
        let is_it = |it: &Value| super::lacks::defines(it, &self.kind, &self.name);
        let mut found = documents.iter().enumerate().filter(|(_, it)| is_it(&it.value));
        let (index, _) = found.next().filter(|_| found.next().is_none())?;
        let path = Path::parse(&self.path).0;
        match self.new_value() {
            Value::Null => orrery_edit::remove(text, index, &path),
            value => orrery_edit::set(text, index, &path, &value),
        }
    }
}
