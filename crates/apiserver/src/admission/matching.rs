//! Which requests a webhook, a policy or the binding of one is about.
//!
//! Models apiserver/pkg/admission/plugin/{policy/matching,webhook/predicates} and ShouldCallHook of
//! plugin/webhook/generic.

use crate::custom;
use crate::plan::Ctx;
use orrery_api::labels::Selector;
use orrery_api::rpc::Request;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Str, StrMap, Value};

/// What a request does, as admission sees it.
#[derive(Clone, Copy)]
pub struct Attributes<'a> {
    /// `CREATE`, `UPDATE`, `DELETE` or `CONNECT`.
    pub operation: &'static str,
    /// To what.
    pub resource: Resource,
    /// To which part of it; empty for the whole.
    pub subresource: &'a str,
    /// The object as it is to be; `None` when it is deleted.
    pub object: Option<&'a Value>,
    /// The object as it was; `None` when it is created.
    pub old: Option<&'a Value>,
    /// The request.
    pub request: &'a Request,
}

impl Attributes<'_> {
    /// The name of the object.
    pub fn name(&self) -> Str {
        self.metadata("name", self.request.call.name())
    }

    /// The namespace the object is in; a namespace is in itself.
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

    /// Whether nobody but the server itself is asked: otherwise a wrong webhook or policy could not
    /// be taken away again. Models IsExemptAdmissionConfigurationResource.
    pub fn is_exempt(&self) -> bool {
        self.resource.info().group == "admissionregistration.k8s.io"
    }
}

/// The resource in whose form a request is one of those that `rules` of a policy or a binding tell
/// of; nothing said means everything.
pub fn matched(rules: &Value, a: Attributes<'_>, ctx: &Ctx<'_>) -> Option<Resource> {
    let policy = rules.at("matchPolicy").text();
    let excluded = in_rules(rules.at("excludeResourceRules").items(), policy, a, ctx).is_some();
    let of = rules.at("resourceRules").items();
    let found = if of.is_empty() { Some(a.resource) } else { in_rules(of, policy, a, ctx) };
    found.filter(|_| !excluded && is_selected(rules, a, ctx))
}

/// The resource in whose form one of `rules` tells of a request. Under the policy `Equivalent` that
/// may be another than the one that was asked for, if it shows the same objects.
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

/// The other resources that show the same objects. Models runtime.EquivalentResourceRegistry.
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

/// Whether the labels of the object and of its namespace are those that `selectors` want.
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
            // What is in no namespace is not kept out by their labels.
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
