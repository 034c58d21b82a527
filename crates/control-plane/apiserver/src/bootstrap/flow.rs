//! API Priority and Fairness bootstrap: the default priority levels and FlowSchemas, and the
//! `Dangling` condition.
//!
//! Models apiserver/pkg/apis/flowcontrol/bootstrap and the conditions that util/flowcontrol sets.

use std::sync::{Arc, LazyLock};

use super::{comma_list, split_name};
use crate::{Apiserver, Out};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::{Change, Key, Object, Resource, Timestamp, Value, quote};

static ALL: LazyLock<Vec<Object>> = LazyLock::new(|| parse_table(include_str!("flow.txt")));

/// Returns the default objects, priority levels before the FlowSchemas that reference them.
pub(crate) fn all() -> &'static [Object] {
    &ALL
}

impl Apiserver {
    /// Updates the `Dangling` condition of the FlowSchemas that `changes` affect.
    pub(crate) fn sync_flow_schemas(&mut self, changes: &[Arc<Change>], out: &mut Out) {
        for change in changes {
            match (change.object().resource(), &change.after) {
                (Resource::FLOWSCHEMAS, Some(schema)) => self.sync_flow_schema_status(schema, out),
                (Resource::PRIORITYLEVELCONFIGURATIONS, after)
                    if after.is_none() || change.before.is_none() =>
                {
                    let all = self.cache.collection(Resource::FLOWSCHEMAS).cloned();
                    let level = change.object().name();
                    let references_level = |schema: &&Object| level_of(schema) == level;
                    let all = all.unwrap_or_default();
                    all.iter()
                        .filter(references_level)
                        .for_each(|s| self.sync_flow_schema_status(s, out));
                }
                _ => {}
            }
        }
    }

    /// Models presyncFlowSchemaStatus.
    fn sync_flow_schema_status(&mut self, schema: &Object, out: &mut Out) {
        let level = level_of(schema);
        let key = Key::new("", level);
        let exists = self.cache.get(Resource::PRIORITYLEVELCONFIGURATIONS, &key).is_some();
        let (status, reason, end) = match exists {
            true => ("False", "Found", "and it exists"),
            false => ("True", "NotFound", "but there is no such object"),
        };
        let conditions = schema.part("status").at("conditions").items();
        let current = conditions.iter().find(|condition| condition.at("type").text() == "Dangling");
        if current.is_some_and(|condition| condition.at("status").text() == status) {
            return;
        }
        let message = format!(
            "This FlowSchema references the PriorityLevelConfiguration object named {} {end}",
            quote(level)
        );
        let condition = Value::map([
            ("lastTransitionTime", Value::from(Timestamp::at(out.now()).to_string())),
            ("message", message.into()),
            ("reason", reason.into()),
            ("status", status.into()),
            ("type", "Dangling".into()),
        ]);
        let mut value = schema.to_value();
        *value.entry("status") = Value::map([("conditions", vec![condition].into())]);
        let body = Payload::Object(Object::load(Resource::FLOWSCHEMAS, &value));
        let resource = Resource::FLOWSCHEMAS;
        let key = schema.key();
        let part = Part::Status;
        self.loopback_request(Call::Update { resource, key, part, body }, out);
    }
}

/// Returns the name of the priority level that a FlowSchema references.
fn level_of(schema: &Object) -> &str {
    schema.part("spec").at_path(&["priorityLevelConfiguration", "name"]).text()
}

/// Parses `flow.txt`, whose header documents the format.
fn parse_table(text: &str) -> Vec<Object> {
    let mut all: Vec<(Resource, Value)> = Vec::new();
    for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let tokens: Vec<&str> = line.split(' ').collect();
        match tokens[..] {
            ["level", name, ref tokens @ ..] => {
                all.push((Resource::PRIORITYLEVELCONFIGURATIONS, object(name, level(tokens))));
            }
            ["schema", name, precedence, level, distinguisher, ref subjects @ ..] => {
                let subjects: Value = subjects.iter().map(|token| subject(token)).collect();
                let rules = vec![Value::map([("subjects", subjects)])];
                let mut spec = Value::map([
                    ("matchingPrecedence", number(precedence)),
                    ("priorityLevelConfiguration", Value::map([("name", Value::from(level))])),
                    ("rules", rules.into()),
                ]);
                if distinguisher != "-" {
                    *spec.entry("distinguisherMethod") =
                        Value::map([("type", Value::from(distinguisher))]);
                }
                all.push((Resource::FLOWSCHEMAS, object(name, spec)));
            }
            _ => {
                let (_, schema) = all.last_mut().expect("a rule follows its schema");
                let rules = schema.entry_path(&["spec", "rules"]).make_list();
                add_rule(&mut rules[0], line);
            }
        }
    }
    all.into_iter().map(|(resource, value)| Object::load(resource, &value)).collect()
}

fn object(name: &str, spec: Value) -> Value {
    let annotations = Value::map([("apf.kubernetes.io/autoupdate-spec", Value::from("true"))]);
    let metadata = Value::map([("annotations", annotations), ("name", name.into())]);
    Value::map([("metadata", metadata), ("spec", spec)])
}

fn number(token: &str) -> Value {
    token.parse::<i64>().expect("the table has a number here").into()
}

fn level(tokens: &[&str]) -> Value {
    let shares = |shares: Value, lendable: Value| {
        Value::map([("lendablePercent", lendable), ("nominalConcurrencyShares", shares)])
    };
    let [nominal, lendable, queues @ ..] = tokens else {
        let zero_shares = shares(0.into(), 0.into());
        return Value::map([("exempt", zero_shares), ("type", "Exempt".into())]);
    };
    let mut limited = shares(number(nominal), number(lendable));
    *limited.entry("limitResponse") = match queues {
        [queues, hand_size] => {
            let queuing = Value::map([
                ("handSize", number(hand_size)),
                ("queueLengthLimit", 50.into()),
                ("queues", number(queues)),
            ]);
            Value::map([("queuing", queuing), ("type", "Queue".into())])
        }
        _ => Value::map([("type", Value::from("Reject"))]),
    };
    Value::map([("limited", limited), ("type", "Limited".into())])
}

fn subject(token: &str) -> Value {
    let (kind, name) = token.split_once(':').expect("a subject has a kind");
    let (namespace, name) = split_name(name);
    let mut identity = Value::map([("name", Value::from(name))]);
    let field = match kind {
        "ServiceAccount" => {
            *identity.entry("namespace") = namespace.into();
            "serviceAccount"
        }
        "Group" => "group",
        _ => "user",
    };
    Value::map([(field, identity), ("kind", kind.into())])
}

/// Parses a rule line and appends it to a FlowSchema's rules.
fn add_rule(rules: &mut Value, line: &str) {
    if line == "*" {
        add_rule(rules, "*|*|*|cluster");
        return add_rule(rules, "*|*");
    }
    let parts: Vec<&str> = line.split('|').collect();
    let (list, rule) = match parts[..] {
        [verbs, groups, resources, ref scope @ ..] => {
            let mut rule = Value::map([
                ("apiGroups", comma_list(groups)),
                ("namespaces", comma_list("*")),
                ("resources", comma_list(resources)),
                ("verbs", comma_list(verbs)),
            ]);
            if !scope.is_empty() {
                *rule.entry("clusterScope") = true.into();
            }
            ("resourceRules", rule)
        }
        _ => {
            let paths = comma_list(parts.get(1).copied().unwrap_or_default());
            let rule = Value::map([("nonResourceURLs", paths), ("verbs", comma_list(parts[0]))]);
            ("nonResourceRules", rule)
        }
    };
    rules.entry(list).make_list().push(rule);
}
