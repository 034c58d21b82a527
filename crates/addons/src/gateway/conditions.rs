//! Status conditions of Gateway API objects.
//!
//! Reasons and messages are those of internal/mode/static/state/conditions.

use orrery_api::{Object, Str, Timestamp, Value};
use orrery_sim::Time;

/// A condition: type, status, reason and message.
#[derive(Clone, PartialEq, Debug)]
pub struct Condition(pub &'static str, pub bool, pub &'static str, pub Str);

/// Creates a condition with a static message.
pub const fn plain(
    kind: &'static str,
    holds: bool,
    reason: &'static str,
    message: &'static str,
) -> Condition {
    Condition(kind, holds, reason, Str::new_static(message))
}

/// Conditions of an accepted GatewayClass.
pub const CLASS: [Condition; 2] = [
    plain("Accepted", true, "Accepted", "GatewayClass is accepted"),
    plain("SupportedVersion", true, "SupportedVersion", "Gateway API CRD versions are supported"),
];
/// Conditions of the Gateway that is served.
pub const GATEWAY: [Condition; 2] = [
    plain("Accepted", true, "Accepted", "Gateway is accepted"),
    plain("Programmed", true, "Programmed", "Gateway is programmed"),
];
/// Conditions of every other Gateway, since only one is served.
pub const CONFLICT: [Condition; 2] = [
    plain("Accepted", false, "GatewayConflict", IGNORED),
    plain("Programmed", false, "GatewayConflict", IGNORED),
];
const IGNORED: &str = "The resource is ignored due to a conflicting Gateway resource";
/// Conditions of a valid listener.
pub const LISTENER: [Condition; 4] = [
    plain("Accepted", true, "Accepted", "Listener is accepted"),
    plain("Programmed", true, "Programmed", "Listener is programmed"),
    plain("ResolvedRefs", true, "ResolvedRefs", "All references are resolved"),
    plain("Conflicted", false, "NoConflicts", "No conflicts"),
];
/// Conditions of an accepted route.
pub const ROUTE: [Condition; 2] = [
    plain("Accepted", true, "Accepted", "The route is accepted"),
    plain("ResolvedRefs", true, "ResolvedRefs", "All references are resolved"),
];

/// Merges `others` into `all`, replacing conditions of the same type.
pub fn with(
    mut all: Vec<Condition>,
    others: impl IntoIterator<Item = Condition>,
) -> Vec<Condition> {
    for other in others {
        match all.iter_mut().find(|one| one.0 == other.0) {
            Some(one) => *one = other,
            None => all.push(other),
        }
    }
    all
}

/// Serializes conditions for an object's status, keeping `lastTransitionTime` where the status is
/// unchanged from `before`.
pub fn written(all: &[Condition], object: &Object, before: &Value, now: Time) -> Value {
    let generation = object.meta().generation;
    let now = Value::from(Timestamp::at(now).to_string());
    let one = |Condition(kind, holds, reason, message): &Condition| {
        let status = if *holds { "True" } else { "False" };
        let known = before.items().iter().find(|known| known.at("type").text() == *kind);
        let known = known.filter(|known| known.at("status").text() == status);
        let since = known.map(|known| known.at("lastTransitionTime").clone());
        Value::map([
            ("type", Value::from(*kind)),
            ("status", Value::from(status)),
            ("reason", Value::from(*reason)),
            ("message", message.clone().into()),
            ("observedGeneration", Value::Int(generation)),
            ("lastTransitionTime", since.unwrap_or_else(|| now.clone())),
        ])
    };
    Value::List(all.iter().map(one).collect::<Vec<_>>().into())
}
