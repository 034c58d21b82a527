//! Object update (PUT). Models apiserver/pkg/registry/rest/update.go BeforeUpdate and
//! generic/registry/store.go Update.

use super::{admit_and_replace, managed_fields, replace, scale};
use crate::admission::{self, Attributes};
use crate::custom::Definition;
use crate::plan::{PlanError, TxnExtras, WriteContext, WritePlan};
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

pub(super) fn plan(
    current: &Object,
    part: Part,
    body: &Payload,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    match (part, body) {
        (Part::Scale, Payload::Text(value)) => {
            check_preconditions(current, 0, Uid::of(value.at_path(&["metadata", "uid"]).text()))?;
            scale::plan(current, value, (request, None), ctx)
        }
        (Part::Scale, Payload::Object(_)) => Err(Status::bad_request("expected a Scale").into()),
        (_, Payload::Object(object)) => {
            check_preconditions(current, object.revision, object.uid())?;
            typed(current, part, object, request, ctx)
        }
        (_, Payload::Text(value)) => {
            let requested = request.call.resource();
            let resource = current.resource();
            let submitted = value;
            let mut value = convert::to_stored(requested, ctx.decode(requested, value, request)?);
            managed_fields::keep_reset(submitted, &mut value);
            let meta = value.at("metadata");
            let revision = revision(meta)?;
            let uid = Uid::of(meta.at("uid").text());
            check_name(current, meta)?;
            check_preconditions(current, revision, uid)?;
            if revision == 0 && REQUIRES_RESOURCE_VERSION.contains(&resource) {
                return Err(missing_resource_version(current).into());
            }
            defaults::apply(resource, &mut value);
            if part == Part::Approval {
                value = approval(&current.to_value(), &value);
            }
            untyped(current, part, value, (request, None), ctx)
        }
    }
}

/// Returns the old CSR with only its conditions replaced. Models csrApprovalStrategy
/// PrepareForUpdate.
fn approval(old: &Value, new: &Value) -> Value {
    let mut value = old.clone();
    *value.entry_path(&["status", "conditions"]) = new.at_path(&["status", "conditions"]).clone();
    value
}

/// Restores the approval or denial in a write to a CSR's `status`, and returns an error for each
/// that it adds. Models csrStatusStrategy PrepareForUpdate and allowSettingApprovalConditions.
fn keep_decisions(value: &mut Value, old: &Value) -> Vec<Cause> {
    const PATH: [&str; 2] = ["status", "conditions"];
    let mut causes = Vec::new();
    for kind in ["Approved", "Denied"] {
        let position = |request: &Value| {
            request.at_path(&PATH).items().iter().position(|it| it.at("type").text() == kind)
        };
        match (position(value), position(old)) {
            (Some(at), Some(before)) => {
                value.entry_path(&PATH).make_list()[at] =
                    old.at_path(&PATH).items()[before].clone();
            }
            (Some(_), None) => causes.push(Cause {
                reason: "FieldValueForbidden".into(),
                message: format!("Forbidden: updates may not add a condition of type \"{kind}\"")
                    .into(),
                field: "status.conditions".into(),
            }),
            (None, _) => {}
        }
    }
    causes
}

/// Fills in each condition's missing `lastUpdateTime` and `lastTransitionTime`. Models
/// populateConditionTimestamps.
fn populate_condition_timestamps(value: &mut Value, old: &Object, now: Time) {
    if value.at_path(&["status", "conditions"]).items().is_empty() {
        return;
    }
    let now = Value::from(Timestamp::at(now).to_string());
    let previous = old.part("status").at("conditions").items();
    for condition in value.entry_path(&["status", "conditions"]).make_list() {
        let same = previous.iter().find(|previous| {
            ["type", "status"].iter().all(|field| previous.at(field) == condition.at(field))
        });
        let since =
            same.map(|previous| previous.at("lastTransitionTime")).filter(|t| !t.is_empty());
        let since = since.unwrap_or(&now).clone();
        for (field, time) in [("lastUpdateTime", now.clone()), ("lastTransitionTime", since)] {
            if condition.at(field).is_empty() {
                *condition.entry(field) = time;
            }
        }
    }
}

/// Parses `resourceVersion` from an object's metadata; 0 if it is unset.
pub(super) fn revision(meta: &Value) -> Result<u64, Status> {
    let text = meta.at("resourceVersion").text();
    let reason = || format!("strconv.ParseUint: parsing {}: invalid syntax", quote(text));
    match text {
        "" => Ok(0),
        _ => text.parse().map_err(|_| Status::new(500, Reason::Unknown, reason())),
    }
}

/// Checks that an object's name and namespace match the request's. Models checkName and
/// EnsureObjectNamespaceMatchesRequestNamespace.
pub(super) fn check_name(current: &Object, meta: &Value) -> Result<(), Status> {
    let name = meta.at("name").text();
    let namespace = meta.at("namespace").text();
    if name != current.name() {
        return Err(super::create::name_mismatch(name, current.name()));
    }
    if !namespace.is_empty() && namespace != current.namespace() {
        return Err(super::create::namespace_mismatch());
    }
    Ok(())
}

/// Kinds whose updates must specify a `resourceVersion`. Models AllowUnconditionalUpdate of
/// pkg/registry/*/*/strategy.go.
const REQUIRES_RESOURCE_VERSION: &[Resource] = &[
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

/// Returns the error for an update without a `resourceVersion`. It names the resource, not the
/// kind.
fn missing_resource_version(current: &Object) -> Status {
    const FIELD: &str = "metadata.resourceVersion";
    const DETAIL: &str = "Invalid value: 0: must be specified for an update";
    let resource = current.resource();
    let name = current.name();
    let cause =
        Cause { reason: "FieldValueInvalid".into(), message: DETAIL.into(), field: FIELD.into() };
    let qualified = resource.qualified();
    let message = format!("{qualified} {} is invalid: {FIELD}: {DETAIL}", quote(name));
    let status = Status::new(422, Reason::Invalid, message).about(resource, name);
    Status { causes: [cause].into(), ..status }
}

/// Plans replacing `current` with `value`, running admission and validation. `applied` holds the
/// field managers of a server-side apply.
pub(super) fn untyped(
    current: &Object,
    part: Part,
    mut value: Value,
    (request, applied): (&Request, Option<Managers>),
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let resource = current.resource();
    let old = current.to_value();
    // Fields that the server changes after this point have no manager.
    let entries = match applied {
        Some(applied) => applied.to_value(),
        None => managed_fields::update_entries(&mut value, Some(&old), (request, part), ctx),
    };
    keep_metadata(&mut value, &old);
    if resource == Resource::CERTIFICATESIGNINGREQUESTS {
        populate_condition_timestamps(&mut value, current, ctx.now);
    }
    admission::mutate_update(part, &mut value, &old, request, ctx)?;
    escalation::check(resource, &value, Some(&old), request, ctx)?;
    let (mut causes, mut extra) = prepare_and_validate(resource, part, &mut value, &old, ctx)?;
    if request.call.resource() == Resource::EVENTS_EVENTS {
        causes.extend(validation::validate_strict_event(&value, Some(&old)));
    }
    if !causes.is_empty() {
        return Err(Status::invalid(resource, current.name(), List::from(causes)).into());
    }
    match part {
        Part::Main => {
            let found = warnings::of_update(resource, &value, &old);
            ctx.warnings.extend(found.into_iter().map(Str::from));
        }
        _ => ctx.warnings.extend(warnings::not_validated(resource).map(Str::from)),
    }
    let (new, value) = managed_fields::with_entries(current, value, &old, entries);
    let attributes = Attributes {
        operation: "UPDATE",
        resource: request.call.resource(),
        subresource: part.name(),
        object: Some(&value),
        old: Some(&old),
        request,
    };
    ctx.stages.reached = Stage::ValidatingAdmission;
    admission::pod_limit::validate(&new, &value, 0)?;
    match part {
        Part::Main => admission::validate_update(&new, &value, &old, ctx)?,
        Part::EphemeralContainers => admission::validate_containers(&new, &value, ctx)?,
        Part::Resize => admission::validate_resize(&new, current, ctx)?,
        _ => admission::certificates::validate(&new, current, part, request, ctx)?,
    }
    admission::validate_dynamic(attributes, ctx)?;
    admission::resource_quota::charge(&new, Some((current, part)), ctx, &mut extra)?;
    Ok(match replace(current, new) {
        WritePlan::Store(object, _) => WritePlan::Store(object, extra),
        other => other,
    })
}

/// Prepares and validates the replacement for `old`. Returns the errors and the extra operations
/// for the same transaction.
fn prepare_and_validate(
    resource: Resource,
    part: Part,
    value: &mut Value,
    old: &Value,
    ctx: &mut WriteContext<'_>,
) -> Result<(Vec<Cause>, TxnExtras), PlanError> {
    let mut extra = TxnExtras::default();
    let definition = Definition::of(ctx.cache, resource);
    let mut causes = if let Some(definition) = &definition {
        match part {
            Part::Status => Definition::prepare_status_update(value, old),
            _ => definition.prepare_update(value, old),
        }
        validation::validate_update(resource, value, old)
    } else if matches!(part, Part::Status | Part::Approval) {
        defaults::prepare_status_update(resource, value, old);
        let is_signing = resource == Resource::CERTIFICATESIGNINGREQUESTS && part == Part::Status;
        let added = if is_signing { keep_decisions(value, old) } else { Vec::new() };
        let mut causes = validation::validate_status_update(resource, value, old);
        causes.extend(added);
        causes
    } else if part == Part::EphemeralContainers {
        defaults::prepare_ephemeral_update(value, old);
        validation::validate_ephemeral_update(value, old)
    } else if part == Part::Resize {
        defaults::prepare_resize_update(value, old);
        validation::validate_resize_update(value, old)
    } else {
        super::disabled_fields::drop_disabled_fields(
            resource,
            value,
            old,
            &ctx.cache.options.gates,
        );
        let finalizers = value.at_path(&["spec", "finalizers"]).clone();
        defaults::prepare_update(resource, value, old);
        if part == Part::Finalize {
            *value.entry_path(&["spec", "finalizers"]) = finalizers;
        }
        extra = allocation::allocate(resource, value, Some(old), ctx)?;
        validation::validate_update(resource, value, old)
    };
    if let Some(definition) = &definition {
        causes.extend(definition.validate(value, Some(old), part, &mut ctx.warnings));
    }
    let admission_causes = admission::validate_expressions(resource, value, &causes);
    causes.extend(admission_causes);
    Ok((causes, extra))
}

/// Plans replacing `current` with a typed object from a component.
fn typed(
    current: &Object,
    part: Part,
    object: &Object,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    match part {
        // A typed status needs no decoding or validation. CSRs are the exception, because the
        // signer must be authorized.
        Part::Status if current.resource() != Resource::CERTIFICATESIGNINGREQUESTS => {
            let new = with_status(current, object);
            // A status update cannot change spec or labels but can change annotations, where the
            // Deployment controller records the revision. Models deploymentStatusStrategy
            // PrepareForUpdate.
            let annotations = &object.meta().annotations;
            if *annotations == current.meta().annotations {
                return admit_and_replace(current, new, part, request, ctx);
            }
            let new = new.with_meta(|meta| meta.annotations = annotations.clone());
            admit_and_replace(current, new, part, request, ctx)
        }
        Part::Finalize => {
            let body = object.body().clone();
            admit_and_replace(current, current.with_body(body), part, request, ctx)
        }
        _ if skips_validation(current.resource()) => {
            let mut new = current.with_body(object.body().clone());
            // A renewed Lease still has the metadata that its holder read.
            if !object.shares_meta_with(current) {
                new = new.with_meta(|meta| copy_writable_metadata(meta, object.meta()));
            }
            debug_assert_eq!(
                new.meta(),
                current.with_meta(|meta| copy_writable_metadata(meta, object.meta())).meta(),
                "shared metadata needs no copy"
            );
            admit_and_replace(current, new, part, request, ctx)
        }
        _ => untyped(current, part, object.to_value(), (request, None), ctx),
    }
}

/// Returns whether a kind is written often by components and needs no checks beyond its type.
fn skips_validation(resource: Resource) -> bool {
    matches!(resource, Resource::LEASES | Resource::EVENTS)
}

/// Returns `current` with the status of `object`.
pub(super) fn with_status(current: &Object, object: &Object) -> Object {
    current.with_body(current.body().with_status(object.body()))
}

/// Copies the client-writable metadata.
fn copy_writable_metadata(meta: &mut ObjectMeta, from: &ObjectMeta) {
    meta.labels = from.labels.clone();
    meta.annotations = from.annotations.clone();
    meta.owner_references = from.owner_references.clone();
    meta.finalizers = from.finalizers.clone();
}

/// Rejects a write based on a stale resource version, or on another object of the same name.
pub(super) fn check_preconditions(current: &Object, revision: u64, uid: Uid) -> Result<(), Status> {
    let resource = current.resource();
    let name = current.name();
    if !uid.is_none() && uid != current.uid() {
        // Upstream's storage layer raises this error, so it has the etcd key, not the name.
        let reason = format!(
            "StorageError: invalid object, Code: 4, Key: {}, ResourceVersion: 0, \
             AdditionalErrorMsg: Precondition failed: UID in precondition: {uid}, UID in object \
             meta: {}",
            key_of(resource, &current.key()),
            current.uid()
        );
        return Err(Status::conflict(resource, name, &reason));
    }
    if revision != 0 && revision != current.revision {
        return Err(Status::modified(resource, name));
    }
    Ok(())
}

/// Fills in immutable metadata that the client omitted.
fn keep_metadata(value: &mut Value, old: &Value) {
    let meta = value.entry("metadata");
    let old = old.at("metadata");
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
    // Clients cannot change the creation time.
    *meta.entry("creationTimestamp") = old.at("creationTimestamp").clone();
    meta.make_map().remove("resourceVersion");
}
