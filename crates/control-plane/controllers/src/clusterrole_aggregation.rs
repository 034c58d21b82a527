//! The ClusterRole aggregation controller: gives a role with an `aggregationRule` the rules of all
//! roles that it selects.
//!
//! Models pkg/controller/clusterroleaggregation.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Object, Resource, Value};
use orrery_client::Delta;
use orrery_sim::Rng;

const ROLES: Resource = Resource::CLUSTERROLES;

/// The ClusterRole aggregation controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct RoleAggregation;

/// The ClusterRole update is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UpdatingRules;

impl Controller for RoleAggregation {
    type Key = Key;
    type Progress = UpdatingRules;

    const PROFILE: Profile = Profile::named("clusterrole-aggregation-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![ROLES]
    }

    fn on_change(&mut self, _delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let is_aggregated = |role: &&Object| !role.part("aggregationRule").is_null();
        let all = caches.of(ROLES).objects().iter().filter(is_aggregated);
        all.for_each(|role| queue.add(role.key()));
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(UpdatingRules, Replies)>,
    ) -> Next<UpdatingRules> {
        if let Some((UpdatingRules, replies)) = resume {
            return match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            };
        }
        let Some(role) = ctx.caches.of(ROLES).get(key).cloned() else { return Next::Done };
        let aggregated_rules = aggregated_rules(ctx.caches, &role);
        if role.part("rules").items() == aggregated_rules {
            return Next::Done;
        }
        let mut value = role.to_value();
        *value.entry("rules") = aggregated_rules.into();
        let body = Payload::Object(Object::load(ROLES, &value).at_revision(role.revision));
        let key = key.clone();
        let part = Part::Main;
        Next::Call(vec![Call::Update { resource: ROLES, key, part, body }], UpdatingRules)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(ROLES, key.clone())
    }
}

/// Returns the deduplicated rules of all roles that `role` selects.
fn aggregated_rules(caches: &Caches, role: &Object) -> Vec<Value> {
    let mut aggregated_rules = Vec::new();
    for selector in role.part("aggregationRule").at("clusterRoleSelectors").items() {
        let selector = Selector::from(&LabelSelector::load(selector));
        let others = caches.of(ROLES).objects().iter().filter(|other| other.name() != role.name());
        for other in others.filter(|other| selector.matches(&other.meta().labels)) {
            for rule in other.part("rules").items() {
                if !aggregated_rules.contains(rule) {
                    aggregated_rules.push(rule.clone());
                }
            }
        }
    }
    aggregated_rules
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_testkit::json;

    fn role(name: &str, more: &str) -> Object {
        let text = format!(r#"{{"metadata":{{"name":"{name}","labels":{{{more}"#);
        Object::load(ROLES, &json(&text))
    }

    #[test]
    fn aggregates_the_rules_of_selected_roles() {
        let mut world = World::new();
        world.run(5000);
        let aggregated = r#""x":"y"}},"aggregationRule":{"clusterRoleSelectors":
            [{"matchLabels":{"to":"sum"}}]}}"#;
        world.create(role("sum", aggregated));
        let part = |verb: &str| format!(r#""to":"sum"}}}},"rules":[{{"verbs":["{verb}"]}}]}}"#);
        for (name, verb) in [("b", "get"), ("a", "list"), ("c", "get")] {
            world.create(role(name, &part(verb)));
        }
        world.create(role("other", r#""to":"else"}},"rules":[{"verbs":["delete"]}]}"#));
        world.run(2000);
        let aggregated = world.stored(ROLES, &Key::new("", "sum")).expect("the role").to_value();
        let verbs = |rule: &Value| rule.at("verbs").items()[0].text().to_owned();
        let found: Vec<String> = aggregated.at("rules").items().iter().map(verbs).collect();
        assert_eq!(found, ["list", "get"]);
    }
}
