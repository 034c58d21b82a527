//! Goals on Kubernetes objects, selected by kind, namespace, name and field value.

use std::cmp::Ordering;

use super::path::{Segment, find, segments, text};
use crate::ScriptError;
use crate::tokens::{Token, Tokens};
use orrery_api::{Object, Quantity, Resource, Value};
use orrery_cluster::Cluster;
use orrery_images::Reference;

/// The fields whose values are quantities, by their own key or by that of their map.
const QUANTITIES: [&str; 6] = ["requests", "limits", "hard", "capacity", "sizeLimit", "default"];

/// A filter on objects.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ObjectFilter {
    kind: Kind,
    /// What follows the kind: the namespace and the name, or the name of a cluster-scoped object.
    /// An empty part matches any, and a name that ends in `*` is a prefix.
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
        self.field.is_some() && !self.name().is_empty()
    }

    /// Returns the objects of this kind, namespace and name, whatever their fields.
    pub(super) fn named<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Object> {
        let Some(resource) = self.resource(cluster) else { return Vec::new() };
        let (namespace, name) = match resource.info().namespaced {
            true => (self.path.0.as_str(), &self.path.1),
            false => ("", &self.path.0),
        };
        let objects = cluster.collection(resource).into_iter();
        let objects = objects.flat_map(|objects| objects.in_namespace(namespace));
        let is_named = |own: &str| match name.strip_suffix('*') {
            Some(prefix) => own.starts_with(prefix),
            None => name.is_empty() || own == name,
        };
        objects.filter(|object| is_named(&object.meta().name)).collect()
    }

    /// Returns the resource, unless it is a custom one.
    pub(super) fn built_in(&self) -> Option<Resource> {
        if let Kind::BuiltIn(resource) = self.kind { Some(resource) } else { None }
    }

    /// Returns the kind, the namespace and the name that the filter asks for.
    pub(super) fn wanted(&self, cluster: &Cluster) -> (&str, &str, &str) {
        let (first, second) = &self.path;
        match (self.resource(cluster).map(Resource::info), &self.kind) {
            (Some(info), _) if info.namespaced => (info.kind, first, second),
            (Some(info), _) => (info.kind, "", first),
            (None, Kind::Custom(kind)) => (kind, first, second),
            (None, Kind::BuiltIn(_)) => ("", first, second),
        }
    }

    /// Returns the resource, the namespace and the name, if the filter asks for one object.
    pub(super) fn one_object(&self, cluster: &Cluster) -> Option<(Resource, &str, &str)> {
        let (_, namespace, name) = self.wanted(cluster);
        let is_one = !name.is_empty() && !name.ends_with('*');
        Some((self.resource(cluster).filter(|_| is_one)?, namespace, name))
    }

    /// Returns whether the filter asks only whether one named object exists.
    pub(super) fn is_existence(&self) -> bool {
        self.field.is_none() && !self.name().is_empty() && !self.name().ends_with('*')
    }

    fn name(&self) -> &str {
        let is_global = matches!(self.kind, Kind::BuiltIn(resource) if !resource.info().namespaced);
        if is_global { &self.path.0 } else { &self.path.1 }
    }

    /// Returns the path of a field that must equal a value, and that value.
    pub(super) fn equality(&self) -> Option<&(String, String)> {
        self.field.as_ref().filter(|_| self.ordering.is_eq())
    }

    /// Returns the resource; `None` for a custom kind that the cluster does not define.
    fn resource(&self, cluster: &Cluster) -> Option<Resource> {
        match &self.kind {
            Kind::BuiltIn(resource) => Some(*resource),
            Kind::Custom(name) => custom_resource(cluster, name),
        }
    }

    /// Counts the matching objects; `None` if no API server is running.
    pub(super) fn count(&self, cluster: &Cluster) -> Option<usize> {
        // An API server that has just started has not listed anything yet.
        cluster.collection(Resource::NAMESPACES)?;
        Some(self.named(cluster).into_iter().filter(|it| self.field_matches(it)).count())
    }

    fn field_matches(&self, object: &Object) -> bool {
        let Some((path, wanted)) = &self.field else { return true };
        find(&object.to_value(), path).into_iter().any(|it| self.value_matches(it, path, wanted))
    }

    fn value_matches(&self, value: &Value, path: &str, wanted: &str) -> bool {
        let found = text(value);
        if self.ordering.is_eq() {
            // Only a quoted string can have several lines.
            let is_quoted = wanted.starts_with('"') && value.to_json() == wanted;
            return found == wanted || is_quoted || means_the_same(path, &found, wanted);
        }
        // A status omits its counts while they are zero.
        let found = if found.is_empty() && path.starts_with("status.") { "0" } else { &found };
        let both = Quantity::parse(found).zip(Quantity::parse(wanted));
        both.is_some_and(|(found, wanted)| found.cmp(&wanted) == self.ordering)
    }

    /// Returns the field's value in the first object; `None` if there is no object.
    pub(super) fn value(&self, cluster: &Cluster) -> Option<String> {
        let object = self.named(cluster).first()?.to_value();
        let values: Vec<String> =
            find(&object, &self.field.as_ref()?.0).into_iter().map(text).collect();
        Some(values.join(", "))
    }
}

/// Returns whether two spellings of a field's value are the same image, or the same quantity.
fn means_the_same(path: &str, found: &str, wanted: &str) -> bool {
    let is_quantity =
        |it: &Segment<'_>| matches!(it, Segment::Key(key) if QUANTITIES.contains(key));
    match &segments(path)[..] {
        [.., Segment::Key("image")] => {
            let full = |image: &str| Reference::parse(image).ok().map(|it| it.full());
            full(found).is_some_and(|found| Some(found) == full(wanted))
        }
        [.., parent, last] if is_quantity(parent) || is_quantity(last) => {
            let both = Quantity::parse(found).zip(Quantity::parse(wanted));
            both.is_some_and(|(found, wanted)| found.cmp(&wanted).is_eq())
        }
        _ => false,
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

/// Returns the stored version of each custom resource.
pub(crate) fn custom_resources(cluster: &Cluster) -> impl Iterator<Item = Resource> {
    let definitions = cluster.collection(Resource::CUSTOMRESOURCEDEFINITIONS).into_iter();
    definitions.flat_map(|all| all.iter()).filter_map(|definition| {
        let definition = definition.to_value();
        let mut versions = definition.at("spec").at("versions").items().iter();
        let stored = versions.find(|it| it.at("storage").as_bool() == Some(true))?;
        Some(Resource::defined(&definition, stored.at("name").text()).stored())
    })
}

/// Returns the custom resource that is called `KIND` or `KIND.GROUP`.
fn custom_resource(cluster: &Cluster, name: &str) -> Option<Resource> {
    let (kind, group) = name.split_once('.').unwrap_or((name, ""));
    custom_resources(cluster).find(|resource| {
        let info = resource.info();
        info.kind.eq_ignore_ascii_case(kind) && (group.is_empty() || info.group == group)
    })
}
