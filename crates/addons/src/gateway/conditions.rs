//! Conditions, as the controller says them.
//!
//! The words are those of internal/mode/static/state/conditions.

use orrery_api::{Object, Str, Timestamp, Value};
use orrery_sim::Time;

/// A condition: its type, whether it holds, its reason and its message.
#[derive(Clone, PartialEq, Debug)]
pub struct Condition(pub &'static str, pub bool, pub &'static str, pub Str);

/// A condition whose message is always the same.
pub const fn plain(
    kind: &'static str,
    holds: bool,
    reason: &'static str,
    message: &'static str,
) -> Condition {
    Condition(kind, holds, reason, Str::new_static(message))
}

/// What holds of a class that is accepted.
pub const CLASS: [Condition; 2] = [
    plain("Accepted", true, "Accepted", "GatewayClass is accepted"),
    plain("SupportedVersion", true, "SupportedVersion", "Gateway API CRD versions are supported"),
];
/// What holds of a Gateway that is served.
pub const GATEWAY: [Condition; 2] = [
    plain("Accepted", true, "Accepted", "Gateway is accepted"),
    plain("Programmed", true, "Programmed", "Gateway is programmed"),
];
/// Only one Gateway is served: what holds of the others.
pub const CONFLICT: [Condition; 2] = [
    plain("Accepted", false, "GatewayConflict", IGNORED),
    plain("Programmed", false, "GatewayConflict", IGNORED),
];
const IGNORED: &str = "The resource is ignored due to a conflicting Gateway resource";
/// What holds of a listener that is served.
pub const LISTENER: [Condition; 4] = [
    plain("Accepted", true, "Accepted", "Listener is accepted"),
    plain("Programmed", true, "Programmed", "Listener is programmed"),
    plain("ResolvedRefs", true, "ResolvedRefs", "All references are resolved"),
    plain("Conflicted", false, "NoConflicts", "No conflicts"),
];
/// What holds of a route that is served.
pub const ROUTE: [Condition; 2] = [
    plain("Accepted", true, "Accepted", "The route is accepted"),
    plain("ResolvedRefs", true, "ResolvedRefs", "All references are resolved"),
];

/// These conditions with `others` in the place of those of their types.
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

/// Conditions as the status of an object has them; what held before has held since then.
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
