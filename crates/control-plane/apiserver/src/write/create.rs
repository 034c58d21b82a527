//! Object creation. Models apiserver/pkg/registry/rest/create.go BeforeCreate and
//! generic/registry/store.go Create.

use super::managed_fields;
use crate::admission::Attributes;
use crate::custom::Definition;
use crate::plan::{PlanError, WriteContext, WritePlan};
use crate::stages::Stage;
use crate::{admission, allocation, authorization, escalation};
use orrery_api::convert;
use orrery_api::managed::Managers;
use orrery_api::rpc::{Part, Payload, Request, Subject};
use orrery_api::types::Uid;
use orrery_api::{List, Object, Reason, Resource, Status, Str, Timestamp, Value, names};
use orrery_validation as validation;
use orrery_validation::defaults;
use orrery_validation::warnings;

pub(super) fn plan(
    requested: Resource,
    namespace: &str,
    body: &Payload,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let resource = requested.stored();
    let mut value = match body {
        Payload::Object(object) => {
            if requested == Resource::EVENTS
                && let Some(plan) = super::event::plan(namespace, object, request, ctx)
            {
                return Ok(plan);
            }
            object.to_value()
        }
        Payload::Text(value) => {
            convert::to_stored(requested, ctx.decode(requested, value, request)?)
        }
    };
    defaults::apply(resource, &mut value);
    untyped(resource, namespace, value, (request, None), ctx)
}

/// Records the requesting user in a CertificateSigningRequest. Models csrStrategy PrepareForCreate.
fn record_requester(value: &mut Value, request: &Request) {
    let user = request.user.clone();
    let subject =
        authorization::with_implied_groups(&Subject { user, groups: request.groups.clone() });
    let spec = value.entry("spec");
    spec.make_map().retain(|field, _| !matches!(field, "uid" | "extra"));
    *spec.entry("username") = subject.user.into();
    *spec.entry("groups") = subject.groups.iter().cloned().map(Value::Str).collect();
}

/// Plans creating `value`, running admission and validation. `applied` holds the field managers of
/// a server-side apply.
pub(super) fn untyped(
    resource: Resource,
    namespace: &str,
    mut value: Value,
    (request, applied): (&Request, Option<Managers>),
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let revision = value.at_path(&["metadata", "resourceVersion"]).text().parse::<u64>();
    fill_metadata(resource, namespace, &mut value, ctx)?;
    // Fields that the server adds after this point have no manager.
    set_managed_fields(&mut value, (request, applied), ctx);
    ctx.stages.reached = Stage::MutatingAdmission;
    admission::mutate(resource, &mut value, request, ctx)?;
    escalation::check(resource, &value, None, request, ctx)?;
    ctx.stages.reached = Stage::Validation;
    super::disabled_fields::drop_disabled_fields(
        resource,
        &mut value,
        &Value::Null,
        &ctx.cache.options.gates,
    );
    defaults::prepare_create(resource, &mut value);
    let deprecated = validation::profiles::copy_app_armor_annotations(resource, &mut value);
    ctx.warnings.extend(deprecated.into_iter().map(Str::from));
    if resource == Resource::CERTIFICATESIGNINGREQUESTS {
        record_requester(&mut value, request);
    }
    let definition = Definition::of(ctx.cache, resource);
    if let Some(definition) = &definition {
        definition.prepare_create(&mut value);
    }
    let mut extra = allocation::allocate(resource, &mut value, None, ctx)?;
    let mut causes = validation::validate_create(resource, &value);
    if request.call.resource() == Resource::EVENTS_EVENTS {
        causes.extend(validation::validate_strict_event(&value, None));
    }
    if let Some(definition) = &definition {
        causes.extend(definition.validate(&value, None, Part::Main, &mut ctx.warnings));
    }
    let admission_causes = admission::validate_expressions(resource, &value, &causes);
    causes.extend(admission_causes);
    if !causes.is_empty() {
        let name = name_of(&value);
        return Err(Status::invalid(resource, &name, List::from(causes)).into());
    }
    ctx.warnings.extend(warnings::of(resource, &value).into_iter().map(Str::from));
    if resource == Resource::JOBS {
        // Upstream defaults the object again when reading it back from storage, so the Job inherits
        // the labels just added to its template.
        defaults::apply(resource, &mut value);
    }
    let object = Object::load(resource, &value);
    ctx.stages.reached = Stage::ValidatingAdmission;
    admission::validate(&object, &value, ctx)?;
    let attributes = Attributes {
        operation: "CREATE",
        resource: request.call.resource(),
        subresource: "",
        object: Some(&value),
        old: None,
        request,
    };
    admission::validate_dynamic(attributes, ctx)?;
    admission::resource_quota::charge(&object, None, ctx, &mut extra)?;
    if !ctx.dry_run && revision.is_ok_and(|revision| revision > 0) {
        // Upstream's storage layer raises this error, and a dry run never reaches it.
        const TEXT: &str = "resourceVersion should not be set on objects to be created";
        return Err(Status::new(500, Reason::Unknown, TEXT).into());
    }
    Ok(WritePlan::Store(object, extra))
}

/// Sets `managedFields` from a server-side apply, or else attributes every field to the requester.
fn set_managed_fields(
    value: &mut Value,
    (request, applied): (&Request, Option<Managers>),
    ctx: &mut WriteContext<'_>,
) {
    match applied {
        Some(applied) => managed_fields::put(value, applied.to_value()),
        None => {
            let managed_fields =
                managed_fields::update_entries(value, None, (request, Part::Main), ctx);
            managed_fields::put(value, managed_fields);
        }
    }
}

/// Sets the namespace, UID, creation time and generated name. Models
/// rest.FillObjectMetaSystemFields and the code around it.
fn fill_metadata(
    resource: Resource,
    namespace: &str,
    value: &mut Value,
    ctx: &mut WriteContext<'_>,
) -> Result<(), Status> {
    let meta = value.entry("metadata");
    if resource.info().namespaced {
        let body_namespace = meta.at("namespace").text();
        if !body_namespace.is_empty() && body_namespace != namespace {
            return Err(namespace_mismatch());
        }
        *meta.entry("namespace") = namespace.into();
    } else {
        meta.make_map().remove("namespace");
    }
    for unset in [
        "resourceVersion",
        "deletionTimestamp",
        "deletionGracePeriodSeconds",
        "selfLink",
        "generation",
    ] {
        meta.make_map().remove(unset);
    }
    *meta.entry("uid") = new_uid(ctx).to_string().into();
    *meta.entry("creationTimestamp") = Timestamp::at(ctx.now).to_string().into();
    let base = Str::from(meta.at("generateName").text());
    if meta.at("name").text().is_empty() && !base.is_empty() {
        *meta.entry("name") = generate_name(&base, ctx).into();
    }
    Ok(())
}

pub(super) fn generate_name(base: &str, ctx: &WriteContext<'_>) -> Str {
    names::generate(base, &mut (ctx.rng)().split("name"))
}

pub(super) fn new_uid(ctx: &WriteContext<'_>) -> Uid {
    let mut rng = (ctx.rng)().split("uid");
    Uid::random(rng.next_u64(), rng.next_u64())
}

fn name_of(value: &Value) -> Str {
    value.at_path(&["metadata", "name"]).text().into()
}

/// Returns the error for an object whose name differs from the URL's.
pub(super) fn name_mismatch(object: &str, url: &str) -> Status {
    Status::bad_request(match object {
        "" => format!(
            "the name of the object ({url} based on URL) was undeterminable: name must be provided"
        ),
        _ => {
            format!("the name of the object ({object}) does not match the name on the URL ({url})")
        }
    })
}

/// Returns the error for an object whose namespace differs from the URL's.
pub(super) fn namespace_mismatch() -> Status {
    const TEXT: &str = "the namespace of the provided object does not match the namespace sent on \
                        the request";
    Status::bad_request(TEXT)
}
