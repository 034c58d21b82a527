//! Admission request matching for webhooks, policies and policy bindings.
//!
//! Models apiserver/pkg/admission/plugin/{policy/matching,webhook/predicates} and ShouldCallHook of
//! plugin/webhook/generic.

use crate::custom;
use crate::plan::Ctx;
use orrery_api::labels::Selector;
use orrery_api::rpc::Request;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Str, StrMap, Value};

/// The admission attributes of a request.
#[derive(Clone, Copy)]
pub struct Attributes<'a> {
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
    pub fn name(&self) -> Str {
        self.metadata("name", self.request.call.name())
    }

    /// Returns the object's namespace; for a Namespace, its own name.
    pub fn namespace(&self) -> Str {
        match self.resource {
            Resource::NAMESPACES => self.name(),
            resource if !resource.info().namespaced => Str::default(),
            _ => self.metadata("namespace", self.request.call.namespace()),
        }
    }

    fn metadata(&self, field: &str, asked: &str) -> Str {
        let given = self.object.or(self.old).map(|o| o.at_path(&["metadata", field]).text());
        given.filter(|given| !given.is_empty()).unwrap_or(asked).into()
    }

    /// Returns whether the request bypasses webhooks and policies, so that a broken one can still
    /// be removed. Models IsExemptAdmissionConfigurationResource.
    pub fn is_exempt(&self) -> bool {
        self.resource.info().group == "admissionregistration.k8s.io"
    }
}

/// Returns the resource as which a request matches the `rules` of a policy or binding, if it does.
/// Empty rules match everything.
pub fn matched(rules: &Value, a: Attributes<'_>, ctx: &Ctx<'_>) -> Option<Resource> {
    let policy = rules.at("matchPolicy").text();
    let excluded = in_rules(rules.at("excludeResourceRules").items(), policy, a, ctx).is_some();
    let of = rules.at("resourceRules").items();
    let found = if of.is_empty() { Some(a.resource) } else { in_rules(of, policy, a, ctx) };
    found.filter(|_| !excluded && is_selected(rules, a, ctx))
}

/// Returns the resource as which a request matches one of `rules`. With `matchPolicy: Equivalent`,
/// this may be another group or version of the requested resource.
pub fn in_rules(
    rules: &[Value],
    policy: &str,
    a: Attributes<'_>,
    ctx: &Ctx<'_>,
) -> Option<Resource> {
    if rules.iter().any(|rule| is_in_rule(rule, a)) {
        return Some(a.resource);
    }
    let names_it = |rule: &Value| {
        let plural = a.resource.info().plural;
        let mut resources = rule.at("resources").items().iter().map(Value::text);
        resources.any(|own| own.starts_with('*') || own.split('/').next() == Some(plural))
    };
    if policy == "Exact" || !rules.iter().any(names_it) {
        return None;
    }
    let others = equivalents(a.resource, ctx);
    rules.iter().find_map(|rule| {
        let mut others = others.iter().copied();
        others.find(|other| is_in_rule(rule, Attributes { resource: *other, ..a }))
    })
}

/// Returns the other resources that serve the same objects. Models
/// runtime.EquivalentResourceRegistry.
fn equivalents(resource: Resource, ctx: &Ctx<'_>) -> Vec<Resource> {
    let (own, stored) = (resource.info(), resource.stored());
    if resource.is_custom() {
        let served = custom::served(ctx.cache);
        let all = served.iter().map(|served| served.resource).filter(|other| *other != resource);
        let is_same =
            |other: &Resource| (other.info().group, other.info().plural) == (own.group, own.plural);
        return all.filter(is_same).collect();
    }
    Resource::served().filter(|other| other.stored() == stored && *other != resource).collect()
}

fn is_in_rule(rule: &Value, a: Attributes<'_>) -> bool {
    let info = a.resource.info();
    let holds = |field: &str, wanted: &str| {
        rule.at(field).items().iter().any(|item| item.text() == "*" || item.text() == wanted)
    };
    let is_resource = |item: &Value| {
        let (whole, part) = item.text().split_once('/').unwrap_or((item.text(), ""));
        (whole == "*" || whole == info.plural) && (part == "*" || part == a.subresource)
    };
    let scope = match rule.at("scope").text() {
        "Namespaced" => info.namespaced,
        "Cluster" => !info.namespaced,
        _ => true,
    };
    let names = rule.at("resourceNames").items();
    holds("apiGroups", info.group)
        && holds("apiVersions", info.version)
        && holds("operations", a.operation)
        && rule.at("resources").items().iter().any(is_resource)
        && scope
        && (names.is_empty() || names.iter().any(|name| name.text() == a.name()))
}

/// Returns whether the object and its namespace match `objectSelector` and `namespaceSelector`.
pub fn is_selected(selectors: &Value, a: Attributes<'_>, ctx: &Ctx<'_>) -> bool {
    let selects = |selector: &Value, labels: &StrMap| {
        Selector::from(&LabelSelector::load(selector)).matches(labels)
    };
    let labels = |object: Option<&Value>| {
        object.map(|object| StrMap::load(object.at_path(&["metadata", "labels"])))
    };
    let (of_namespace, of_object) =
        (selectors.at("namespaceSelector"), selectors.at("objectSelector"));
    if !of_namespace.is_empty() {
        let namespace = match a.resource {
            Resource::NAMESPACES => labels(a.object.or(a.old)),
            // The namespace selector never excludes a cluster-scoped object.
            resource if !resource.info().namespaced => None,
            _ => {
                let found = ctx.cache.get(Resource::NAMESPACES, &Key::new("", &a.namespace()));
                found.map(|namespace| namespace.meta().labels.clone())
            }
        };
        if namespace.is_some_and(|labels| !selects(of_namespace, &labels)) {
            return false;
        }
    }
    let objects = [a.object, a.old].into_iter().filter_map(labels);
    of_object.is_empty() || objects.into_iter().any(|labels| selects(of_object, &labels))
}
