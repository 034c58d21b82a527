//! The fields that a step draws above the picture.
//!
//! ```text
//! show fields node spec.taints[*].key status.nodeInfo.kubeletVersion
//! ```

use super::objects::ObjectFilter;
use super::path::{field_name, find, text, unknown_key};
use crate::tokens::Tokens;
use crate::{LessonStep, ScriptError};
use orrery_api::{Object, Resource, Value};
use orrery_bundle::picture::FIELDS;
use orrery_cluster::Cluster;

/// Maximum number of fields of one object.
const FIELDS_MAX: usize = 3;
/// Maximum number of characters of a value.
const VALUE_MAX: usize = 100;

/// One `show fields` line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShownFields {
    objects: ObjectFilter,
    paths: Vec<String>,
}

/// What such a line finds in one object.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ObjectFields {
    pub kind: String,
    /// `NAME`, or `NAMESPACE/NAME` outside `default`.
    pub name: String,
    /// Each field's name and value, which is empty if it is not set; `None` without the object.
    pub values: Option<Vec<(String, String)>>,
}

impl ShownFields {
    /// Returns the lines of a step.
    pub fn of(step: &LessonStep) -> Vec<Self> {
        let lines = step.show.iter().filter_map(|it| it.strip_prefix(FIELDS)?.strip_prefix(' '));
        // Parsing the script has checked the kind.
        let parse = |line| Self::parse(&mut Tokens::of(step.line, line), &|_| true).ok();
        lines.filter_map(parse).collect()
    }

    pub(crate) fn parse(
        tokens: &mut Tokens<'_>,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        let objects = ObjectFilter::of(tokens.require(super::OBJECT)?, is_custom)?;
        tokens.clone().require("a field")?;
        let schema = objects.built_in().map(|resource| resource.info().ty.get());
        let mut paths = Vec::new();
        while let Some(path) = tokens.next() {
            if paths.len() == FIELDS_MAX {
                return Err(path.error(format!("an object has room for {FIELDS_MAX} fields")));
            }
            // It would read "not set".
            if let Some((key, owner)) = schema.and_then(|it| unknown_key(it, path.text)) {
                return Err(path.error(format!("{} has no field {key:?}", owner.name)));
            }
            paths.push(path.text.to_owned());
        }
        Ok(Self { objects, paths })
    }

    /// Reads at most `limit` objects, and counts the others. Without an API server there are none.
    pub fn read(&self, cluster: &Cluster, limit: usize) -> (Vec<ObjectFields>, usize) {
        if cluster.collection(Resource::NAMESPACES).is_none() {
            return (Vec::new(), 0);
        }
        let objects = self.objects.named(cluster);
        if objects.is_empty() && limit > 0 {
            let (kind, namespace, name) = self.objects.wanted(cluster);
            let name = short_name(namespace, name);
            return (vec![ObjectFields { kind: kind.to_owned(), name, values: None }], 0);
        }
        let read = objects.iter().take(limit).map(|object| self.fields_of(object));
        (read.collect(), objects.len().saturating_sub(limit))
    }

    fn fields_of(&self, object: &Object) -> ObjectFields {
        let root = object.to_value();
        let field = |path: &String| {
            let values: Vec<String> = find(&root, path).into_iter().map(inline).collect();
            let mut value = values.join(", ");
            if let Some((end, _)) = value.char_indices().nth(VALUE_MAX) {
                value.replace_range(end.., "…");
            }
            (field_name(path), value)
        };
        ObjectFields {
            kind: object.resource().info().kind.to_owned(),
            name: short_name(object.namespace(), &object.meta().name),
            values: Some(self.paths.iter().map(field).collect()),
        }
    }
}

fn short_name(namespace: &str, name: &str) -> String {
    match namespace {
        "" | "default" => name.to_owned(),
        _ => format!("{namespace}/{name}"),
    }
}

/// Formats a value as YAML on one line, without the outermost brackets.
fn inline(value: &Value) -> String {
    let nested = |value: &Value| match value {
        Value::Map(_) => format!("{{{}}}", inline(value)),
        Value::List(_) => format!("[{}]", inline(value)),
        _ => text(value),
    };
    let parts: Vec<String> = match value {
        Value::Map(map) => map.iter().map(|(key, it)| format!("{key}: {}", nested(it))).collect(),
        Value::List(items) => items.iter().map(nested).collect(),
        _ => return text(value),
    };
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use crate::Script;

    #[test]
    fn a_misspelled_field_is_an_error_at_its_place() {
        let errors = |fields: &str| -> Vec<String> {
            let errors = Script::parse(&format!("beat A\nshow fields pod {fields}\n")).1;
            errors.iter().map(ToString::to_string).collect()
        };
        assert_eq!(errors("spec.containers[*].resources.limits.cpu metadata.labels[a.b]"), [""; 0]);
        let [error] = &errors("spec.containers[0].imag")[..] else { panic!() };
        assert!(error.starts_with("2:17: ") && error.ends_with("Container has no field \"imag\""));
        assert_eq!(errors("").len(), 1);
        assert_eq!(errors("kind kind kind kind").len(), 1);
    }
}
