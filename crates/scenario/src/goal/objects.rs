//! Goals on Kubernetes objects, selected by kind, namespace, name and field value.

use super::take_is;
use crate::ScriptError;
use crate::tokens::{Token, Tokens};
use orrery_api::{Object, Resource, Value};
use orrery_cluster::Cluster;

/// A filter on objects.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ObjectFilter {
    resource: Resource,
    namespace: String,
    /// The object name; empty matches any.
    name: String,
    /// A field path and its required value.
    field: Option<(String, String)>,
}

impl ObjectFilter {
    /// Parses `KIND/NAMESPACE/NAME FIELD is VALUE`, whose first token is `token`.
    pub fn parse(token: Token<'_>, tokens: &mut Tokens<'_>) -> Result<Self, ScriptError> {
        let mut parts = token.text.splitn(3, '/');
        let resource = resource(token, parts.next().unwrap_or_default())?;
        let (second, third) = (parts.next().unwrap_or_default(), parts.next());
        let (namespace, name) = match resource.info().namespaced {
            true => (second, third.unwrap_or_default()),
            false => ("", second),
        };
        let field = match tokens.next() {
            None => None,
            Some(path) => {
                take_is(tokens)?;
                Some((path.text.to_owned(), tokens.rest("a value")?.to_owned()))
            }
        };
        Ok(Self { resource, namespace: namespace.to_owned(), name: name.to_owned(), field })
    }

    /// Counts the matching objects; `None` if no running apiserver has a collection of this
    /// resource.
    pub fn count(&self, cluster: &Cluster) -> Option<usize> {
        let objects = cluster.collection(self.resource)?;
        let is_named = |object: &&Object| self.name.is_empty() || object.meta().name == *self.name;
        let field_matches = |object: &&Object| match &self.field {
            Some((path, wanted)) => scalar_text(find(&object.to_value(), path)) == *wanted,
            None => true,
        };
        Some(objects.in_namespace(&self.namespace).filter(is_named).filter(field_matches).count())
    }
}

/// Returns the resource for a kind, ignoring case.
pub fn resource(token: Token<'_>, kind: &str) -> Result<Resource, ScriptError> {
    let found = Resource::all().find(|resource| resource.info().kind.eq_ignore_ascii_case(kind));
    found.ok_or_else(|| token.error("unknown kind; use one such as deployment or pod"))
}

/// Returns the value at a path such as `status.conditions[type=Ready].status`.
fn find<'v>(object: &'v Value, path: &str) -> &'v Value {
    path.split('.').fold(object, |value, part| {
        let (name, wanted) = part.split_once('[').unwrap_or((part, ""));
        let value = value.at(name);
        let Some((key, wanted)) = wanted.trim_end_matches(']').split_once('=') else {
            return value;
        };
        let mut items = value.items().iter();
        items.find(|item| item.at(key).text() == wanted).unwrap_or(Value::null())
    })
}

fn scalar_text(value: &Value) -> String {
    let number = || value.as_int().map(|number| number.to_string());
    let boolean = || value.as_bool().map(|boolean| boolean.to_string());
    value.as_str().map(str::to_owned).or_else(number).or_else(boolean).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_select_list_items() {
        let condition = Value::map([("type", Value::from("Ready")), ("status", "True".into())]);
        let status = Value::map([("conditions", Value::from(vec![condition]))]);
        let node = Value::map([("status", status)]);
        let at = |path| scalar_text(find(&node, path));
        assert_eq!(at("status.conditions[type=Ready].status"), "True");
        assert_eq!(at("status.conditions[type=Other].status"), "");
        assert_eq!(at("status.nothing.there"), "");
    }
}
