//! Replacing an object. Models apiserver/pkg/registry/rest/update.go BeforeUpdate and
//! generic/registry/store.go Update.

use super::{managers, replace, replace_seen, scale};
use crate::admission::{self, Attributes};
use crate::custom::Definition;
use crate::plan::{Ctx, Extra, Plan, Refusal};
use crate::stages::Stage;
use crate::storage::key_of;
use crate::{allocation, escalation};
use orrery_api::managed::Managers;
use orrery_api::rpc::{Part, Payload, Request};
use orrery_api::types::{ObjectMeta, Uid};
use orrery_api::{
    Cause, List, Object, Reason, Resource, Status, Str, Timestamp, Value, convert, quote,
};
use orrery_sim::Time;
use orrery_validation::{self as validation, defaults, warnings};

pub fn plan(
    current: &Object,
    part: Part,
    body: &Payload,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    match (part, body) {
        (Part::Scale, Payload::Text(value)) => scale::plan(current, value, (request, None), ctx),
        (Part::Scale, Payload::Object(_)) => Err(Status::bad_request("expected a Scale").into()),
        (_, Payload::Object(object)) => {
            check_preconditions(current, object.revision, object.uid())?;
            typed(current, part, object, request, ctx)
        }
        (_, Payload::Text(value)) => {
            let (asked, resource) = (request.call.resource(), current.resource());
            let given = value;
            let mut value = convert::to_stored(asked, ctx.decode(asked, value, request)?);
            managers::keep_reset(given, &mut value);
            let meta = value.at("metadata");
            let revision = revision(meta)?;
            let uid = Uid::of(meta.at("uid").text());
            check_name(current, meta)?;
            check_preconditions(current, revision, uid)?;
            if revision == 0 && CONDITIONAL.contains(&resource) {
                return Err(no_revision(current).into());
            }
            defaults::apply(resource, &mut value);
            if part == Part::Approval {
                value = approval(&current.to_value(), &value);
            }
            untyped(current, part, value, (request, None), ctx)
        }
    }
}

/// A signing request with other conditions and nothing else changed.
/// Models csrApprovalStrategy PrepareForUpdate.
fn approval(old: &Value, new: &Value) -> Value {
    let mut value = old.clone();
    *value.entry_path(&["status", "conditions"]) = new.at_path(&["status", "conditions"]).clone();
    value
}

/// Says of each condition when it was written and since when it holds, if the client does not.
/// Models populateConditionTimestamps.
fn stamp_conditions(value: &mut Value, old: &Object, now: Time) {
    if value.at_path(&["status", "conditions"]).items().is_empty() {
        return;
    }
    let now = Value::from(Timestamp::at(now).to_string());
    let known = old.part("status").at("conditions").items();
    for condition in value.entry_path(&["status", "conditions"]).make_list() {
        let same = known.iter().find(|known| {
            ["type", "status"].iter().all(|field| known.at(field) == condition.at(field))
        });
        let since = same.map(|known| known.at("lastTransitionTime")).filter(|t| !t.is_empty());
        let since = since.unwrap_or(&now).clone();
        for (field, time) in [("lastUpdateTime", now.clone()), ("lastTransitionTime", since)] {
            if condition.at(field).is_empty() {
                *condition.entry(field) = time;
            }
        }
    }
}

/// The revision that an object says it is of; zero if it says none.
pub fn revision(meta: &Value) -> Result<u64, Status> {
    let text = meta.at("resourceVersion").text();
    let why = || format!("strconv.ParseUint: parsing {}: invalid syntax", quote(text));
    match text {
        "" => Ok(0),
        _ => text.parse().map_err(|_| Status::new(500, Reason::Unknown, why())),
    }
}

/// Refuses an object that is not of the name and in the namespace that the request is about.
/// Models checkName and EnsureObjectNamespaceMatchesRequestNamespace.
pub fn check_name(current: &Object, meta: &Value) -> Result<(), Status> {
    let (name, namespace) = (meta.at("name").text(), meta.at("namespace").text());
    if name != current.name() {
        return Err(super::create::name_mismatch(name, current.name()));
    }
    if !namespace.is_empty() && namespace != current.namespace() {
        return Err(super::create::namespace_mismatch());
    }
    Ok(())
}

/// Kinds that are replaced only by who says which revision is meant.
/// Models AllowUnconditionalUpdate of pkg/registry/*/*/strategy.go.
const CONDITIONAL: &[Resource] = &[
    Resource::APISERVICES,
    Resource::CSIDRIVERS,
    Resource::CUSTOMRESOURCEDEFINITIONS,
    Resource::LEASES,
    Resource::MUTATINGADMISSIONPOLICIES,
    Resource::MUTATINGADMISSIONPOLICYBINDINGS,
    Resource::MUTATINGWEBHOOKCONFIGURATIONS,
    Resource::PODDISRUPTIONBUDGETS,
    Resource::RUNTIMECLASSES,
    Resource::VALIDATINGADMISSIONPOLICIES,
    Resource::VALIDATINGADMISSIONPOLICYBINDINGS,
    Resource::VALIDATINGWEBHOOKCONFIGURATIONS,
];

/// The refusal of a replacement that names no revision. It calls the kind by its resource.
fn no_revision(current: &Object) -> Status {
    const FIELD: &str = "metadata.resourceVersion";
    const WHY: &str = "Invalid value: 0: must be specified for an update";
    let (resource, name) = (current.resource(), current.name());
    let cause =
        Cause { reason: "FieldValueInvalid".into(), message: WHY.into(), field: FIELD.into() };
    let what = resource.qualified();
    let message = format!("{what} {} is invalid: {FIELD}: {WHY}", quote(name));
    let status = Status::new(422, Reason::Invalid, message).about(resource, name);
    Status { causes: [cause].into(), ..status }
}

/// Puts an object that is given as a value in the place of `current`, after every check; with the
/// managers of its fields if it was applied.
pub fn untyped(
    current: &Object,
    part: Part,
    mut value: Value,
    (request, applied): (&Request, Option<Managers>),
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    let resource = current.resource();
    let old = current.to_value();
    // What the server changes from here on is nobody's.
    let noted = match applied {
        Some(applied) => applied.to_value(),
        None => managers::noted(&mut value, Some(&old), (request, part), ctx),
    };
    keep_metadata(&mut value, &old);
    if resource == Resource::CERTIFICATESIGNINGREQUESTS {
        stamp_conditions(&mut value, current, ctx.now);
    }
    admission::mutate_update(part, &mut value, &old, request, ctx)?;
    escalation::check(resource, &value, Some(&old), request, ctx)?;
    let (causes, mut extra) = judge(resource, part, &mut value, &old, ctx)?;
    if !causes.is_empty() {
        return Err(Status::invalid(resource, current.name(), List::from(causes)).into());
    }
    if part == Part::Main && resource != Resource::PODS && value.at("spec") != old.at("spec") {
        ctx.warnings.extend(warnings::of(resource, &value).into_iter().map(Str::from));
    }
    let (new, value) = managers::settled(current, value, &old, noted);
    let attributes = Attributes {
        operation: "UPDATE",
        resource: request.call.resource(),
        subresource: part.name(),
        object: Some(&value),
        old: Some(&old),
        request,
    };
    ctx.stages.reached = Stage::ValidatingAdmission;
    match part {
        Part::Main => admission::validate_update(&new, &value, &old, ctx)?,
        Part::EphemeralContainers => admission::validate_containers(&new, &value, ctx)?,
        Part::Resize => admission::validate_resize(&new, current, ctx)?,
        _ => admission::certificates::validate(&new, current, part, request, ctx)?,
    }
    admission::judge(attributes, ctx)?;
    admission::resource_quota::charge(&new, Some((current, part)), ctx, &mut extra)?;
    Ok(match replace(current, new) {
        Plan::Store(object, _) => Plan::Store(object, extra),
        other => other,
    })
}

/// Prepares what is to take the place of `old`, and finds what is wrong with it; with what the same
/// transaction must do.
fn judge(
    resource: Resource,
    part: Part,
    value: &mut Value,
    old: &Value,
    ctx: &mut Ctx<'_>,
) -> Result<(Vec<Cause>, Extra), Refusal> {
    let mut extra = Extra::default();
    let definition = Definition::of(ctx.cache, resource);
    let mut causes = if let Some(definition) = &definition {
        match part {
            Part::Status => Definition::prepare_status_update(value, old),
            _ => definition.prepare_update(value, old),
        }
        validation::validate_update(resource, value, old)
    } else if matches!(part, Part::Status | Part::Approval) {
        defaults::prepare_status_update(resource, value, old);
        validation::validate_status_update(resource, value, old)
    } else if part == Part::EphemeralContainers {
        defaults::prepare_ephemeral_update(value, old);
        validation::validate_ephemeral_update(value, old)
    } else if part == Part::Resize {
        defaults::prepare_resize_update(value, old);
        validation::validate_resize_update(value, old)
    } else {
        super::gated::drop_fields(resource, value, old, &ctx.cache.options.gates);
        defaults::prepare_update(resource, value, old);
        extra = allocation::allocate(resource, value, Some(old), ctx)?;
        validation::validate_update(resource, value, old)
    };
    if let Some(definition) = &definition {
        causes.extend(definition.validate(value, Some(old), part, &mut ctx.warnings));
    }
    let mistakes = admission::mistakes(resource, value, &causes);
    causes.extend(mistakes);
    Ok((causes, extra))
}

/// Puts an object that a component sent in the place of `current`.
fn typed(
    current: &Object,
    part: Part,
    object: &Object,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    match part {
        // A status that a component has compiled cannot be of a wrong type, and says nothing that
        // validation would look at; but who signs must be allowed to.
        Part::Status if current.resource() != Resource::CERTIFICATESIGNINGREQUESTS => {
            let new = with_status(current, object);
            // Only spec and labels are kept from a writer of status: the deployment controller
            // notes the revision along with it. Models deploymentStatusStrategy PrepareForUpdate.
            let annotations = &object.meta().annotations;
            if *annotations == current.meta().annotations {
                return replace_seen(current, new, part, request, ctx);
            }
            let new = new.with_meta(|meta| meta.annotations = annotations.clone());
            replace_seen(current, new, part, request, ctx)
        }
        Part::Finalize => {
            let body = object.body().clone();
            replace_seen(current, current.with_body(body), part, request, ctx)
        }
        _ if is_plain(current.resource()) => {
            let meta = current.with_meta(|meta| take_metadata(meta, object.meta()));
            let new = meta.with_body(object.body().clone());
            replace_seen(current, new, part, request, ctx)
        }
        _ => untyped(current, part, object.to_value(), (request, None), ctx),
    }
}

/// Kinds that components write often and that have no rules beyond their types.
fn is_plain(resource: Resource) -> bool {
    matches!(resource, Resource::LEASES | Resource::EVENTS)
}

/// `current` with the status of `object`.
pub fn with_status(current: &Object, object: &Object) -> Object {
    current.with_body(current.body().with_status(object.body()))
}

/// Takes over what a client may write of the metadata.
fn take_metadata(meta: &mut ObjectMeta, from: &ObjectMeta) {
    meta.labels = from.labels.clone();
    meta.annotations = from.annotations.clone();
    meta.owner_references = from.owner_references.clone();
    meta.finalizers = from.finalizers.clone();
}

/// Refuses what rests on another revision, or means another object of the same name.
pub fn check_preconditions(current: &Object, revision: u64, uid: Uid) -> Result<(), Status> {
    let (resource, name) = (current.resource(), current.name());
    if !uid.is_none() && uid != current.uid() {
        // The store says so, which knows keys and not names.
        let why = format!(
            "StorageError: invalid object, Code: 4, Key: {}, ResourceVersion: 0, \
             AdditionalErrorMsg: Precondition failed: UID in precondition: {uid}, UID in object \
             meta: {}",
            key_of(resource, &current.key()),
            current.uid()
        );
        return Err(Status::conflict(resource, name, &why));
    }
    if revision != 0 && revision != current.revision {
        return Err(Status::modified(resource, name));
    }
    Ok(())
}

/// Fills in what the client left out and cannot change.
fn keep_metadata(value: &mut Value, old: &Value) {
    let (meta, old) = (value.entry("metadata"), old.at("metadata"));
    const KEPT: [&str; 6] = [
        "uid",
        "namespace",
        "deletionTimestamp",
        "deletionGracePeriodSeconds",
        "generation",
        "selfLink",
    ];
    for key in KEPT {
        if meta.at(key).is_empty() && !old.at(key).is_null() {
            *meta.entry(key) = old.at(key).clone();
        }
    }
    // When it was made is not for anybody to say.
    *meta.entry("creationTimestamp") = old.at("creationTimestamp").clone();
    meta.make_map().remove("resourceVersion");
}
