//! FlowSchemas: classify a request into a priority level and a flow.
//!
//! Models apiserver/pkg/util/flowcontrol/rule.go, and startRequest of apf_controller.go.

use std::borrow::Cow;

use sha2::{Digest, Sha256};

use crate::cache::WatchCache;
use orrery_api::Resource;
use orrery_api::rpc::{Access, Subject};
use orrery_api::{Object, Str, Value};
use orrery_sim::SharedSort;

/// The priority level of requests that match no FlowSchema.
pub(super) const CATCH_ALL: &str = "catch-all";

/// All FlowSchemas, in matching order.
#[derive(Clone, Debug, Default)]
pub(super) struct FlowSchemas(Vec<FlowSchema>);

#[derive(Clone, Debug)]
struct FlowSchema {
    name: Str,
    precedence: i64,
    spec: Value,
    /// Each rule with its subjects, which are read once because every request is held against them.
    rules: Vec<(Vec<SubjectPattern>, Value)>,
}

/// A subject of a rule. A name may be `*`.
#[derive(Clone, Debug)]
enum SubjectPattern {
    User(Str),
    Group(Str),
    ServiceAccount { namespace: Str, name: Str },
}

/// The classification of a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Flow {
    /// The name of the priority level.
    pub level: Str,
    /// The FlowSchema's name and the flow distinguisher, if a FlowSchema matches.
    pub id: Option<(Str, Str)>,
}

impl Flow {
    /// Returns the hash for shuffle sharding, which only a request that must wait needs.
    pub(super) fn hash(&self) -> u64 {
        let Some((schema, distinguisher)) = &self.id else { return 0 };
        let digest = Sha256::new().chain_update(schema.as_str()).chain_update([0]);
        let digest = digest.chain_update(distinguisher.as_str()).finalize();
        digest.iter().take(8).rev().fold(0, |hash, byte| hash << 8 | u64::from(*byte))
    }
}

impl FlowSchemas {
    /// Loads the FlowSchemas from the cache, skipping those whose priority level does not exist.
    pub(super) fn from_cache(cache: &WatchCache, level_exists: impl Fn(&str) -> bool) -> Self {
        let all = cache.collection(Resource::FLOWSCHEMAS);
        let schema = |object: &Object| {
            let spec = object.part("spec").clone();
            let precedence = spec.at("matchingPrecedence").as_int().unwrap_or(1000);
            let rule = |rule: &Value| {
                let subjects = rule.at("subjects").items().iter();
                (subjects.filter_map(SubjectPattern::of).collect(), rule.clone())
            };
            let rules = spec.at("rules").items().iter().map(rule).collect();
            FlowSchema { name: object.name().into(), precedence, spec, rules }
        };
        let all = all.into_iter().flat_map(|all| all.iter()).map(schema);
        let mut all: Vec<FlowSchema> = all.filter(|schema| level_exists(schema.level())).collect();
        all.shared_sort_by(|a, b| (a.precedence, &a.name).cmp(&(b.precedence, &b.name)));
        Self(all)
    }

    /// Classifies a request by the first matching FlowSchema.
    pub(super) fn classify(&self, requester: &Subject, access: &Access) -> Flow {
        let Some(schema) = self.0.iter().find(|schema| schema.matches(requester, access)) else {
            return Flow { level: Str::new_static(CATCH_ALL), id: None };
        };
        let distinguisher = match schema.spec.at_path(&["distinguisherMethod", "type"]).text() {
            "ByUser" => requester.user.as_str(),
            "ByNamespace" => &access.namespace,
            _ => "",
        };
        Flow { level: schema.level().into(), id: Some((schema.name.clone(), distinguisher.into())) }
    }
}

impl FlowSchema {
    fn level(&self) -> &str {
        self.spec.at_path(&["priorityLevelConfiguration", "name"]).text()
    }

    fn matches(&self, requester: &Subject, access: &Access) -> bool {
        let any_matches = |rule: &Value, list: &str, matches: fn(&Value, &Access) -> bool| {
            rule.at(list).items().iter().any(|rule| matches(rule, access))
        };
        self.rules.iter().any(|(subjects, rule)| {
            subjects.iter().any(|subject| subject.matches(requester))
                && match access.path.is_empty() {
                    true => any_matches(rule, "resourceRules", matches_resource),
                    false => any_matches(rule, "nonResourceRules", matches_non_resource),
                }
        })
    }
}

impl SubjectPattern {
    fn of(subject: &Value) -> Option<Self> {
        let text = |kind: &str, field: &str| Str::from(subject.at_path(&[kind, field]).text());
        match subject.at("kind").text() {
            "User" => Some(Self::User(text("user", "name"))),
            "Group" => Some(Self::Group(text("group", "name"))),
            "ServiceAccount" => Some(Self::ServiceAccount {
                namespace: text("serviceAccount", "namespace"),
                name: text("serviceAccount", "name"),
            }),
            _ => None,
        }
    }

    fn matches(&self, requester: &Subject) -> bool {
        match self {
            Self::User(name) => name == "*" || *name == requester.user,
            Self::Group(name) => name == "*" || requester.groups.contains(name),
            Self::ServiceAccount { namespace, name } => {
                let account = requester.user.strip_prefix("system:serviceaccount:");
                let account = account.and_then(|account| account.split_once(':'));
                account.is_some_and(|it| it.0 == namespace && (name == "*" || it.1 == name))
            }
        }
    }
}

fn matches_resource(rule: &Value, access: &Access) -> bool {
    let resource: Cow<'_, str> = match access.subresource.as_str() {
        "" => access.resource.as_str().into(),
        part => [&access.resource, "/", part].concat().into(),
    };
    list_contains(rule, "verbs", &access.verb)
        && list_contains(rule, "resources", &resource)
        && list_contains(rule, "apiGroups", &access.group)
        && match access.namespace.as_str() {
            "" => rule.at("clusterScope").as_bool() == Some(true),
            namespace => list_contains(rule, "namespaces", namespace),
        }
}

fn matches_non_resource(rule: &Value, access: &Access) -> bool {
    let paths = rule.at("nonResourceURLs").items().iter().map(Value::text);
    let matches_path = |path: &str| {
        let start = path.strip_suffix('*').unwrap_or(path).trim_end_matches('/');
        path == access.path
            || access.path.strip_prefix(start).is_some_and(|rest| rest.starts_with('/'))
    };
    list_contains(rule, "verbs", &access.verb)
        && paths.into_iter().any(|path| path == "*" || matches_path(path))
}

/// Returns whether a rule's `list` contains `value` or `*`.
fn list_contains(rule: &Value, list: &str, value: &str) -> bool {
    rule.at(list).items().iter().any(|item| matches!(item.text(), "*") || item.text() == value)
}
