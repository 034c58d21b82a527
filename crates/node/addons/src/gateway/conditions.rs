//! Status conditions of Gateway API objects.
//!
//! Reasons and messages are those of internal/mode/static/state/conditions.

use orrery_api::{Object, Str, Timestamp, Value};
use orrery_sim::Time;

/// An entry of `status.conditions`.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Condition {
    /// The condition's `type`.
    pub kind: &'static str,
    pub is_true: bool,
    pub reason: &'static str,
    pub message: Str,
}

/// Creates a condition with a static message.
pub(super) const fn static_condition(
    kind: &'static str,
    is_true: bool,
    reason: &'static str,
    message: &'static str,
) -> Condition {
    Condition { kind, is_true, reason, message: Str::new_static(message) }
}

/// Conditions of an accepted GatewayClass.
pub(super) const CLASS: [Condition; 2] = [
    static_condition("Accepted", true, "Accepted", "GatewayClass is accepted"),
    static_condition(
        "SupportedVersion",
        true,
        "SupportedVersion",
        "Gateway API CRD versions are supported",
    ),
];
/// Conditions of the Gateway that is served.
pub(super) const GATEWAY: [Condition; 2] = [
    static_condition("Accepted", true, "Accepted", "Gateway is accepted"),
    static_condition("Programmed", true, "Programmed", "Gateway is programmed"),
];
/// Conditions of every other Gateway, since only one is served.
pub(super) const CONFLICT: [Condition; 2] = [
    static_condition("Accepted", false, "GatewayConflict", IGNORED),
    static_condition("Programmed", false, "GatewayConflict", IGNORED),
];
const IGNORED: &str = "The resource is ignored due to a conflicting Gateway resource";
/// Conditions of a Gateway that asks for addresses.
pub(super) const ADDRESSES: [Condition; 2] = [
    static_condition("Accepted", false, "UnsupportedValue", NO_ADDRESSES),
    static_condition("Programmed", false, "UnsupportedValue", NO_ADDRESSES),
];
const NO_ADDRESSES: &str = "spec.addresses: Forbidden: addresses are not supported";
/// Conditions of a valid listener.
pub(super) const LISTENER: [Condition; 4] = [
    static_condition("Accepted", true, "Accepted", "Listener is accepted"),
    static_condition("Programmed", true, "Programmed", "Listener is programmed"),
    static_condition("ResolvedRefs", true, "ResolvedRefs", "All references are resolved"),
    static_condition("Conflicted", false, "NoConflicts", "No conflicts"),
];
/// Conditions of an accepted route.
pub(super) const ROUTE: [Condition; 2] = [
    static_condition("Accepted", true, "Accepted", "The route is accepted"),
    static_condition("ResolvedRefs", true, "ResolvedRefs", "All references are resolved"),
];

/// Merges `others` into `all`, replacing conditions of the same type.
pub(super) fn merged(
    mut all: Vec<Condition>,
    others: impl IntoIterator<Item = Condition>,
) -> Vec<Condition> {
    for other in others {
        match all.iter_mut().find(|one| one.kind == other.kind) {
            Some(one) => *one = other,
            None => all.push(other),
        }
    }
    all
}

/// Serializes conditions for an object's status, keeping `lastTransitionTime` where the status is
/// unchanged from `before`.
pub(super) fn to_status(all: &[Condition], object: &Object, before: &Value, now: Time) -> Value {
    let generation = object.meta().generation;
    let now = Value::from(Timestamp::at(now).to_string());
    let one = |Condition { kind, is_true, reason, message }: &Condition| {
        let status = if *is_true { "True" } else { "False" };
        let previous = before.items().iter().find(|previous| previous.at("type").text() == *kind);
        let previous = previous.filter(|previous| previous.at("status").text() == status);
        let since = previous.map(|previous| previous.at("lastTransitionTime").clone());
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
