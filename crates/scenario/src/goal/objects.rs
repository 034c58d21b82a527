//! Goals on Kubernetes objects, selected by kind, namespace, name and field value.

use std::cmp::Ordering;

use crate::ScriptError;
use crate::tokens::{Token, Tokens};
use orrery_api::{Object, Quantity, Resource, Value};
use orrery_cluster::Cluster;

/// A filter on objects.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ObjectFilter {
    kind: Kind,
    /// What follows the kind: the namespace and the name, or the name of a cluster-scoped object.
    /// An empty part matches any.
    path: (String, String),
    /// A field path and its required value.
    pub field: Option<(String, String)>,
    /// How the field must compare with that value.
    ordering: Ordering,
}

#[derive(Clone, PartialEq, Eq, Debug)]
enum Kind {
    BuiltIn(Resource),
    /// `KIND` or `KIND.GROUP`, which the cluster's CustomResourceDefinitions resolve.
    Custom(String),
}

impl ObjectFilter {
    /// Parses `KIND/NAMESPACE/NAME`.
    pub(super) fn of(
        token: Token<'_>,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        let mut parts = token.text.splitn(3, '/').map(str::to_owned);
        let mut next = || parts.next().unwrap_or_default();
        let name = next();
        let kind = match resource(token, &name) {
            Err(_) if name.contains('.') || is_custom(&name) => Kind::Custom(name),
            found => Kind::BuiltIn(found?),
        };
        Ok(Self { kind, path: (next(), next()), field: None, ordering: Ordering::Equal })
    }

    /// Parses `KIND/NAMESPACE/NAME FIELD is VALUE`, whose first token is `token`.
    pub(super) fn parse(
        token: Token<'_>,
        tokens: &mut Tokens<'_>,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        let mut filter = Self::of(token, is_custom)?;
        if let Some(path) = tokens.next() {
            let relation = tokens.require("is")?;
            filter.ordering = match relation.text {
                "below" => Ordering::Less,
                "is" => Ordering::Equal,
                "above" => Ordering::Greater,
                _ => {
                    let message = "a field must be followed by `is` and a value, or by a bound \
                                   such as `above 2` or `below 2`";
                    return Err(relation.error(message));
                }
            };
            let value = tokens.rest("a value")?;
            if filter.ordering.is_ne() && Quantity::parse(value).is_none() {
                return Err(relation.error("expected a number or a quantity, such as 2 or 128Mi"));
            }
            filter.field = Some((path.text.to_owned(), value.to_owned()));
        }
        Ok(filter)
    }

    /// Returns whether the filter reads a field of one named object.
    pub(super) fn is_one_field(&self) -> bool {
        let is_global = matches!(self.kind, Kind::BuiltIn(resource) if !resource.info().namespaced);
        self.field.is_some() && !if is_global { &self.path.0 } else { &self.path.1 }.is_empty()
    }

    /// Returns the objects of this kind, namespace and name, whatever their fields.
    fn named<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Object> {
        let resource = match &self.kind {
            Kind::BuiltIn(resource) => Some(*resource),
            Kind::Custom(name) => custom_resource(cluster, name),
        };
        let Some(resource) = resource else { return Vec::new() };
        let (namespace, name) = match resource.info().namespaced {
            true => (self.path.0.as_str(), &self.path.1),
            false => ("", &self.path.0),
        };
        let objects = cluster.collection(resource).into_iter();
        let objects = objects.flat_map(|objects| objects.in_namespace(namespace));
        objects.filter(|object| name.is_empty() || object.meta().name == **name).collect()
    }

    /// Counts the matching objects; `None` if no API server is running.
    pub(super) fn count(&self, cluster: &Cluster) -> Option<usize> {
        // An API server that has just started has not listed anything yet.
        cluster.collection(Resource::NAMESPACES)?;
        Some(self.named(cluster).into_iter().filter(|it| self.field_matches(it)).count())
    }

    fn field_matches(&self, object: &Object) -> bool {
        let Some((path, wanted)) = &self.field else { return true };
        let found = text(find(&object.to_value(), path));
        if self.ordering.is_eq() {
            return found == *wanted;
        }
        // A status omits its counts while they are zero.
        let found = if found.is_empty() && path.starts_with("status.") { "0" } else { &found };
        let both = Quantity::parse(found).zip(Quantity::parse(wanted));
        both.is_some_and(|(found, wanted)| found.cmp(&wanted) == self.ordering)
    }

    /// Returns the field's value in the first object; `None` if there is no object.
    pub(super) fn value(&self, cluster: &Cluster) -> Option<String> {
        Some(text(find(&self.named(cluster).first()?.to_value(), &self.field.as_ref()?.0)))
    }
}

/// Returns the resource for a kind, ignoring case.
pub(crate) fn resource(token: Token<'_>, kind: &str) -> Result<Resource, ScriptError> {
    let found = Resource::all().find(|resource| resource.info().kind.eq_ignore_ascii_case(kind));
    found.ok_or_else(|| {
        let kinds: Vec<String> = Resource::all().map(|it| it.info().kind.to_lowercase()).collect();
        let kinds: Vec<&str> = kinds.iter().map(String::as_str).collect();
        token.unknown("unknown kind; use one such as deployment or pod", &kinds)
    })
}

/// Returns the stored version of the custom resource that is called `KIND` or `KIND.GROUP`.
fn custom_resource(cluster: &Cluster, name: &str) -> Option<Resource> {
    let (kind, group) = name.split_once('.').unwrap_or((name, ""));
    cluster.collection(Resource::CUSTOMRESOURCEDEFINITIONS)?.iter().find_map(|definition| {
        let definition = definition.to_value();
        let spec = definition.at("spec");
        let is_named = spec.at("names").at("kind").text().eq_ignore_ascii_case(kind)
            && (group.is_empty() || spec.at("group").text() == group);
        let mut versions = spec.at("versions").items().iter();
        let stored = versions.find(|it| is_named && it.at("storage").as_bool() == Some(true))?;
        Some(Resource::defined(&definition, stored.at("name").text()).stored())
    })
}

/// Returns the value at a path such as `status.conditions[type=Ready].status`. Brackets hold a list
/// item's `KEY=VALUE` or index, or a map's key, any of which may contain dots.
fn find<'v>(mut value: &'v Value, mut path: &str) -> &'v Value {
    while !path.is_empty() {
        let Some(inside) = path.strip_prefix('[') else {
            let (name, rest) = path.split_at(path.find(['.', '[']).unwrap_or(path.len()));
            (value, path) = (value.at(name), rest.strip_prefix('.').unwrap_or(rest));
            continue;
        };
        let (selector, rest) = inside.split_once(']').unwrap_or((inside, ""));
        let item = match (selector.split_once('='), selector.parse::<usize>()) {
            (Some((key, wanted)), _) => value.items().iter().find(|it| text(it.at(key)) == wanted),
            (None, Ok(index)) if value.as_map().is_none() => value.items().get(index),
            (None, _) => Some(value.at(selector)),
        };
        (value, path) = (item.unwrap_or(Value::null()), rest.strip_prefix('.').unwrap_or(rest));
    }
    value
}

/// Formats a value for comparison: a string as it is, nothing as empty, anything else as JSON.
fn text(value: &Value) -> String {
    match value.as_str() {
        Some(text) => text.to_owned(),
        None if value == Value::null() => String::new(),
        None => value.to_json(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_select_list_items() {
        let condition = Value::map([("type", Value::from("Ready")), ("status", "True".into())]);
        let status = Value::map([("conditions", Value::from(vec![condition]))]);
        let node = Value::map([("status", status)]);
        let at = |path| text(find(&node, path));
        assert_eq!(at("status.conditions[type=Ready].status"), "True");
        assert_eq!(at("status.conditions[type=Other].status"), "");
        assert_eq!(at("status.conditions[0].type"), "Ready");
        assert_eq!(at("status.nothing.there"), "");
    }
}
