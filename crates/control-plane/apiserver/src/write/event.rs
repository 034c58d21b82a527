//! Creation of the Events that components record, which are most of a rollout's creates.
//!
//! Invariant: this path only accepts, and stores what [`super::create`] would. That module answers
//! every Event that could be changed or refused.

use super::create::{new_uid, untyped};
use crate::admission;
use crate::plan::{TxnExtras, WriteContext, WritePlan};
use orrery_api::rpc::Request;
use orrery_api::types::{Event, EventBody, EventClass};
use orrery_api::{Object, Resource, Timestamp};

/// Plans to store `object` without converting it to a `Value`, if it is a plain, valid Event.
pub(super) fn plan(
    namespace: &str,
    object: &Object,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Option<WritePlan> {
    let event = object.get::<Event>()?;
    let is_plain = object.revision == 0
        && object.namespace() == namespace
        && request.manager.is_empty()
        && orrery_validation::is_plain_valid_event(object.meta(), &event.body)
        && admission::ignores_events_in(namespace, ctx);
    if !is_plain {
        return None;
    }
    let created = object.with_meta(|meta| {
        (meta.uid, meta.creation_timestamp) = (new_uid(ctx), Some(Timestamp::at(ctx.now)));
    });
    // Only parts that the request does not hold can be shared with the previous Event.
    let body = EventBody { rest: EventClass::clone(&event.body).into(), ..(*event.body).clone() };
    let created = created.with_body(Event { body: body.into() });
    debug_assert_eq!(
        create_untyped(object, request, ctx).as_ref(),
        Some(&created),
        "both paths create the same Event"
    );
    Some(WritePlan::Store(created, TxnExtras::default()))
}

/// Returns the Event that the general path stores; `None` if it refuses, warns or writes more.
fn create_untyped(event: &Object, request: &Request, ctx: &mut WriteContext<'_>) -> Option<Object> {
    let mut value = event.to_value();
    orrery_validation::defaults::apply(Resource::EVENTS, &mut value);
    // A debug build must leave the same records as a release build.
    let stages = ctx.stages.clone();
    let plan = untyped(Resource::EVENTS, event.namespace(), value, (request, None), ctx);
    ctx.stages = stages;
    let Ok(WritePlan::Store(created, extra)) = plan else { return None };
    (extra.ops.is_empty() && ctx.warnings.is_empty()).then_some(created)
}

#[cfg(test)]
mod tests {
    use crate::testkit::{self, TestServer};
    use orrery_api::rpc::{Call, Payload};
    use orrery_api::{Object, Resource, Value};

    const DENY_ALL: [&str; 2] = [
        "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy,
          metadata: {name: deny}, spec: {validations: [{expression: 'false'}], matchConstraints:
          {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE],
          resources: [events]}]}}}",
        "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding,
          metadata: {name: deny}, spec: {policyName: deny, validationActions: [Deny]}}",
    ];

    /// Creates an Event as a typed object and as text, and returns whether both were accepted.
    fn is_accepted(before: &[&str], metadata: &str, fields: &str) -> bool {
        let text = format!("{{metadata: {{{metadata}}}, {fields}}}");
        let event = Object::load(Resource::EVENTS, &orrery_manifest::read(&text).0[0].value);
        let create = |body: Payload| -> Result<Value, _> {
            let mut server = TestServer::new();
            before.iter().for_each(|text| _ = server.create(text).unwrap());
            let resource = Resource::EVENTS;
            let namespace = event.namespace().into();
            let created = server.call(Call::Create { resource, namespace, body });
            created.map(|body| testkit::object(body).to_value())
        };
        let typed = create(Payload::Object(event.clone()));
        assert_eq!(typed, create(Payload::Text(event.to_value())), "{text}");
        typed.is_ok()
    }

    #[test]
    fn a_typed_event_gets_the_answer_of_its_text() {
        let name = "name: web.1, namespace: default";
        let old = "involvedObject: {kind: Pod, name: web, namespace: default}, reason: Pulled";
        let new = "eventTime: '2026-01-01T00:00:00.000001Z', reportingComponent: a.b/c,
            reportingInstance: c, action: Binding, reason: Scheduled";
        let long = format!("{new}, message: {}", "x".repeat(1025));
        let cases = [
            (name, old, true),
            (name, new, true),
            ("name: web.1, namespace: default, labels: {a: b}, generation: 3", old, true),
            ("name: web.1, namespace: default, labels: {a: b c}", old, false),
            ("name: 'a%b', namespace: default", old, false),
            ("namespace: default", old, false),
            ("name: web.1, namespace: absent", "involvedObject: {namespace: absent}", false),
            ("name: web.1, namespace: kube-public", old, false),
            ("name: web.1, namespace: kube-public", new, false),
            (name, &new.replace("Binding", "''"), false),
            (name, &new.replace("a.b/c", "a/b/c"), false),
            (name, &long, false),
        ];
        for (metadata, fields, expected) in cases {
            assert_eq!(is_accepted(&[], metadata, fields), expected, "{metadata} {fields}");
        }
        assert!(!is_accepted(&DENY_ALL, name, old));
    }
}
