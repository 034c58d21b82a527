//! FlowSchemas: classify a request into a priority level and a flow.
//!
//! Models apiserver/pkg/util/flowcontrol/rule.go, and startRequest of apf_controller.go.

use sha2::{Digest, Sha256};

use crate::cache::WatchCache;
use orrery_api::Resource;
use orrery_api::rpc::{Access, Subject};
use orrery_api::{Object, Str, Value};
use orrery_sim::SharedSort;

/// The priority level of requests that match no FlowSchema.
pub const CATCH_ALL: &str = "catch-all";

/// All FlowSchemas, in matching order.
#[derive(Clone, Debug, Default)]
pub struct Schemas(Vec<Schema>);

#[derive(Clone, Debug)]
struct Schema {
    name: Str,
    precedence: i64,
    spec: Value,
}

/// The classification of a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Flow {
    /// The name of the priority level.
    pub level: Str,
    /// The hash of the FlowSchema name and flow distinguisher, used for shuffle sharding.
    pub hash: u64,
}

impl Schemas {
    /// Loads the FlowSchemas from the cache, skipping those whose priority level does not exist.
    pub fn of(cache: &WatchCache, is_level: impl Fn(&str) -> bool) -> Self {
        let all = cache.collection(Resource::FLOWSCHEMAS);
        let schema = |object: &Object| {
            let spec = object.part("spec").clone();
            let precedence = spec.at("matchingPrecedence").as_int().unwrap_or(1000);
            Schema { name: object.name().into(), precedence, spec }
        };
        let all = all.into_iter().flat_map(|all| all.iter()).map(schema);
        let mut all: Vec<Schema> = all.filter(|schema| is_level(schema.level())).collect();
        all.shared_sort_by(|a, b| (a.precedence, &a.name).cmp(&(b.precedence, &b.name)));
        Self(all)
    }

    /// Classifies a request by the first matching FlowSchema.
    pub fn flow(&self, who: &Subject, access: &Access) -> Flow {
        let Some(schema) = self.0.iter().find(|schema| schema.matches(who, access)) else {
            return Flow { level: Str::new_static(CATCH_ALL), hash: 0 };
        };
        let apart = match schema.spec.at_path(&["distinguisherMethod", "type"]).text() {
            "ByUser" => who.user.as_str(),
            "ByNamespace" => &access.namespace,
            _ => "",
        };
        let digest = Sha256::new().chain_update(&*schema.name).chain_update([0]);
        let digest = digest.chain_update(apart).finalize();
        let hash = digest.iter().take(8).rev().fold(0, |hash, byte| hash << 8 | u64::from(*byte));
        Flow { level: schema.level().into(), hash }
    }
}

impl Schema {
    fn level(&self) -> &str {
        self.spec.at_path(&["priorityLevelConfiguration", "name"]).text()
    }

    fn matches(&self, who: &Subject, access: &Access) -> bool {
        let is_meant = |rule: &Value, list: &str, matches: fn(&Value, &Access) -> bool| {
            rule.at(list).items().iter().any(|rule| matches(rule, access))
        };
        self.spec.at("rules").items().iter().any(|rule| {
            rule.at("subjects").items().iter().any(|subject| is_subject(subject, who))
                && match access.path.is_empty() {
                    true => is_meant(rule, "resourceRules", is_resource),
                    false => is_meant(rule, "nonResourceRules", is_path),
                }
        })
    }
}

fn is_subject(subject: &Value, who: &Subject) -> bool {
    let name = |field: &str| subject.at_path(&[field, "name"]).text();
    match subject.at("kind").text() {
        "User" => matches!(name("user"), wanted if wanted == "*" || wanted == who.user),
        "Group" => {
            matches!(name("group"), wanted if wanted == "*" || who.groups.iter().any(|g| g == wanted))
        }
        "ServiceAccount" => {
            let namespace = subject.at_path(&["serviceAccount", "namespace"]).text();
            let account = who.user.strip_prefix("system:serviceaccount:");
            account.and_then(|account| account.split_once(':')).is_some_and(|(within, account)| {
                within == namespace && matches!(name("serviceAccount"), wanted if wanted == "*" || wanted == account)
            })
        }
        _ => false,
    }
}

fn is_resource(rule: &Value, access: &Access) -> bool {
    let resource = match access.subresource.as_str() {
        "" => access.resource.to_string(),
        part => format!("{}/{part}", access.resource),
    };
    names(rule, "verbs", &access.verb)
        && names(rule, "resources", &resource)
        && names(rule, "apiGroups", &access.group)
        && match access.namespace.as_str() {
            "" => rule.at("clusterScope").as_bool() == Some(true),
            namespace => names(rule, "namespaces", namespace),
        }
}

fn is_path(rule: &Value, access: &Access) -> bool {
    let paths = rule.at("nonResourceURLs").items().iter().map(Value::text);
    let is_it = |path: &str| {
        let start = path.strip_suffix('*').unwrap_or(path).trim_end_matches('/');
        path == access.path
            || access.path.strip_prefix(start).is_some_and(|rest| rest.starts_with('/'))
    };
    names(rule, "verbs", &access.verb) && paths.into_iter().any(|path| path == "*" || is_it(path))
}

/// Returns whether a rule's `list` contains `value` or `*`.
fn names(rule: &Value, list: &str, what: &str) -> bool {
    rule.at(list).items().iter().any(|item| matches!(item.text(), "*") || item.text() == what)
}
