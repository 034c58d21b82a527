//! `kubectl describe`: the Events section that ends a description.
//!
//! Models kubectl/pkg/describe searchEvents and DescribeEvents. Events are sorted by
//! `lastTimestamp` alone. The scheduler's have none, so they come first.

use super::prefix_writer::PrefixWriter;
use crate::step::{Ctx, Flow};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::Selection;
use orrery_api::{Codec, MicroTime, Object, Resource, Timestamp, Value, age};
use orrery_sim::{SharedSort, Time};

/// Lists the events that involve `object` and writes them as a table.
pub fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let name = object.name();
    let kind = object.resource().info().kind;
    // Selecting by UID excludes the events that a kubelet records for its node, whose UID it does
    // not know.
    let uid = involved_uid(object);
    let fields =
        format!("involvedObject.name={name},involvedObject.kind={kind},involvedObject.uid={uid}");
    let selection = Selection {
        namespace: object.namespace().into(),
        fields: FieldSelector::parse(&fields).unwrap_or_default(),
        ..Selection::all(Resource::EVENTS)
    };
    // A failed list, such as a forbidden one, is shown as no events.
    let events = ctx.list(selection)?.map(|(events, _)| events).unwrap_or_default();
    let mut events: Vec<Value> = events.iter().map(Object::to_value).collect();
    events.shared_sort_by(|a, b| a.at("lastTimestamp").text().cmp(b.at("lastTimestamp").text()));
    if events.is_empty() {
        writer.field(0, "Events", "<none>");
        return Ok(());
    }
    writer.flush();
    writer.line(0, "Events:\n  Type\tReason\tAge\tFrom\tMessage");
    writer.line(1, "----\t------\t----\t----\t-------");
    for event in &events {
        let source = match event.at_path(&["source", "component"]).text() {
            "" => event.at("reportingComponent").text(),
            component => component,
        };
        let kind = event.at("type").text();
        let reason = event.at("reason").text();
        let interval = interval(event, ctx.now());
        let message = message(event);
        writer.line(1, format!("{kind}\t{reason}\t{interval}\t{source}\t{message}"));
    }
    Ok(())
}

/// Returns the UID by which events refer to `object`. For a mirror pod this is the UID of the
/// static pod.
fn involved_uid(object: &Object) -> String {
    let value = object.to_value();
    let uid = value.at_path(&["metadata", "uid"]).text();
    object.meta().annotation("kubernetes.io/config.mirror").unwrap_or(uid).to_owned()
}

/// Sorts events by the second in which they were last seen, for `kubectl events`.
///
/// Departure: upstream compares the scheduler's microseconds with the kubelet's whole seconds, and
/// so can list `Pulling` before `Scheduled`.
pub fn sorted(mut events: Vec<Value>) -> Vec<Value> {
    events.shared_sort_by_key(|event| last_seen(event).time().as_secs());
    events
}

/// Returns the time an event was last seen.
pub fn last_seen(event: &Value) -> MicroTime {
    let series = event.at_path(&["series", "lastObservedTime"]);
    match (series, event.at("lastTimestamp"), event.at("eventTime")) {
        (Value::Str(_), ..) => MicroTime::load(series),
        (_, last @ Value::Str(_), _) => MicroTime::load(last),
        (_, _, time @ Value::Str(_)) => MicroTime::load(time),
        _ => MicroTime::load(event.at_path(&["metadata", "creationTimestamp"])),
    }
}

/// Formats an event's age, with count and time span if it repeated: `5s (x3 over 1m)`.
pub fn interval(event: &Value, now: Time) -> String {
    let since = |value: &Value| match value {
        Value::Null => age::since(None, now),
        micros if micros.text().contains('.') => {
            age::since_micro(Some(MicroTime::load(micros)), now)
        }
        seconds => age::since(Some(Timestamp::load(seconds)), now),
    };
    let first = match event.at("eventTime") {
        Value::Null => since(event.at("firstTimestamp")),
        time => since(time),
    };
    let series = event.at("series");
    if !series.is_null() {
        let last = since(series.at("lastObservedTime"));
        let count = series.at("count").as_int().unwrap_or(0);
        return format!("{last} (x{count} over {first})");
    }
    match event.at("count").as_int() {
        Some(count) if count > 1 => {
            format!("{} (x{count} over {first})", since(event.at("lastTimestamp")))
        }
        _ => first.to_string(),
    }
}

/// Returns the event's message, prefixed with the involved object's field path, if any.
fn message(event: &Value) -> String {
    let message = event.at("message").text().trim();
    match event.at_path(&["involvedObject", "fieldPath"]).text() {
        "" => message.to_owned(),
        path => format!("{path}: {message}"),
    }
}
