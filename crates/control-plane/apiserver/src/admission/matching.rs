//! Admission request matching for webhooks, policies and policy bindings.
//!
//! Models apiserver/pkg/admission/plugin/{policy/matching,webhook/predicates} and ShouldCallHook of
//! plugin/webhook/generic.

use crate::custom;
use crate::plan::WriteContext;
use orrery_api::labels::Selector;
use orrery_api::rpc::Request;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Str, StrMap, Value};

/// The admission attributes of a request.
#[derive(Clone, Copy)]
pub(crate) struct Attributes<'a> {
    /// `CREATE`, `UPDATE`, `DELETE` or `CONNECT`.
    pub operation: &'static str,
    pub resource: Resource,
    /// Empty for the main resource.
    pub subresource: &'a str,
    /// The new object; `None` for a delete.
    pub object: Option<&'a Value>,
    /// The existing object; `None` for a create.
    pub old: Option<&'a Value>,
    pub request: &'a Request,
}

impl Attributes<'_> {
    /// Returns the object's name.
    pub(crate) fn name(&self) -> Str {
        self.metadata("name", self.request.call.name())
    }

    /// Returns the object's namespace; for a Namespace, its own name.
    pub(crate) fn namespace(&self) -> Str {
        match self.resource {
            Resource::NAMESPACES => self.name(),
            resource if !resource.info().namespaced => Str::default(),
            _ => self.metadata("namespace", self.request.call.namespace()),
        }
    }

    fn metadata(&self, field: &str, fallback: &str) -> Str {
        let value = self.object.or(self.old).map(|o| o.at_path(&["metadata", field]).text());
        value.filter(|value| !value.is_empty()).unwrap_or(fallback).into()
    }

    /// Returns whether the request bypasses webhooks and policies, so that a broken one can still
    /// be removed. Models IsExemptAdmissionConfigurationResource.
    pub(crate) fn is_exempt(&self) -> bool {
        self.resource.info().group == "admissionregistration.k8s.io"
    }
}

/// Returns the resource as which a request matches the `rules` of a policy or binding, if it does.
/// Empty rules match everything.
pub(super) fn match_resources(
    rules: &Value,
    a: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> Option<Resource> {
    let policy = rules.at("matchPolicy").text();
    let excluded = match_rules(rules.at("excludeResourceRules").items(), policy, a, ctx).is_some();
    let resource_rules = rules.at("resourceRules").items();
    let found = if resource_rules.is_empty() {
        Some(a.resource)
    } else {
        match_rules(resource_rules, policy, a, ctx)
    };
    found.filter(|_| !excluded && matches_selectors(rules, a, ctx))
}

/// Returns the resource as which a request matches one of `rules`. With `matchPolicy: Equivalent`,
/// this may be another group or version of the requested resource.
pub(super) fn match_rules(
    rules: &[Value],
    policy: &str,
    a: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> Option<Resource> {
    if rules.iter().any(|rule| rule_matches(rule, a)) {
        return Some(a.resource);
    }
    let names_resource = |rule: &Value| {
        let plural = a.resource.info().plural;
        let mut resources = rule.at("resources").items().iter().map(Value::text);
        resources
            .any(|pattern| pattern.starts_with('*') || pattern.split('/').next() == Some(plural))
    };
    if policy == "Exact" || !rules.iter().any(names_resource) {
        return None;
    }
    let others = equivalents(a.resource, ctx);
    rules.iter().find_map(|rule| {
        let mut others = others.iter().copied();
        others.find(|other| rule_matches(rule, Attributes { resource: *other, ..a }))
    })
}

/// Returns the other resources that serve the same objects. Models
/// runtime.EquivalentResourceRegistry.
fn equivalents(resource: Resource, ctx: &WriteContext<'_>) -> Vec<Resource> {
    let info = resource.info();
    let stored = resource.stored();
    if resource.is_custom() {
        let served = custom::served(ctx.cache);
        let all = served.iter().map(|served| served.resource).filter(|other| *other != resource);
        let is_same = |other: &Resource| {
            (other.info().group, other.info().plural) == (info.group, info.plural)
        };
        return all.filter(is_same).collect();
    }
    Resource::served().filter(|other| other.stored() == stored && *other != resource).collect()
}

fn rule_matches(rule: &Value, a: Attributes<'_>) -> bool {
    let info = a.resource.info();
    let contains = |field: &str, value: &str| {
        rule.at(field).items().iter().any(|item| item.text() == "*" || item.text() == value)
    };
    let is_resource = |item: &Value| {
        let (resource, subresource) = item.text().split_once('/').unwrap_or((item.text(), ""));
        (resource == "*" || resource == info.plural)
            && (subresource == "*" || subresource == a.subresource)
    };
    let scope = match rule.at("scope").text() {
        "Namespaced" => info.namespaced,
        "Cluster" => !info.namespaced,
        _ => true,
    };
    let names = rule.at("resourceNames").items();
    contains("apiGroups", info.group)
        && contains("apiVersions", info.version)
        && contains("operations", a.operation)
        && rule.at("resources").items().iter().any(is_resource)
        && scope
        && (names.is_empty() || names.iter().any(|name| name.text() == a.name()))
}

/// Returns whether the object and its namespace match `objectSelector` and `namespaceSelector`.
pub(super) fn matches_selectors(
    selectors: &Value,
    a: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> bool {
    let selects = |selector: &Value, labels: &StrMap| {
        Selector::from(&LabelSelector::load(selector)).matches(labels)
    };
    let labels = |object: Option<&Value>| {
        object.map(|object| StrMap::load(object.at_path(&["metadata", "labels"])))
    };
    let namespace_selector = selectors.at("namespaceSelector");
    let object_selector = selectors.at("objectSelector");
    if !namespace_selector.is_empty() {
        let namespace = match a.resource {
            Resource::NAMESPACES => labels(a.object.or(a.old)),
            // The namespace selector never excludes a cluster-scoped object.
            resource if !resource.info().namespaced => None,
            _ => {
                let found = ctx.cache.get(Resource::NAMESPACES, &Key::new("", &a.namespace()));
                found.map(|namespace| namespace.meta().labels.clone())
            }
        };
        if namespace.is_some_and(|labels| !selects(namespace_selector, &labels)) {
            return false;
        }
    }
    let objects = [a.object, a.old].into_iter().filter_map(labels);
    object_selector.is_empty()
        || objects.into_iter().any(|labels| selects(object_selector, &labels))
}
