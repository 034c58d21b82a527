//! The `scale` subresource: writes a workload's desired replicas. Models
//! pkg/registry/apps/*/storage/storage.go scaleUpdatedObjectInfo.

use super::{managed_fields, update};
use crate::custom::Definition;
use crate::plan::{PlanError, WriteContext, WritePlan};
use crate::read::{resource_not_found, scale_of, scale_paths};
use orrery_api::decode::{self, Decoded};
use orrery_api::managed::{Manager, Managers, Versions};
use orrery_api::rpc::{Part, Request};
use orrery_api::schema::named;
use orrery_api::{List, Object, Reason, Status, Str, Value, quote};

/// Plans setting the replicas of `current` from `scale`. `applied` holds the field managers of a
/// server-side apply.
pub(super) fn plan(
    current: &Object,
    scale: &Value,
    (request, applied): (&Request, Option<Managers>),
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    if let Some(error) = decode_scale(scale).error() {
        let reason = &error.text;
        let text = format!("Scale in version \"v1\" cannot be handled as a Scale: {reason}");
        return Err(Status::bad_request(text).into());
    }
    let resource = current.resource();
    let name = current.name();
    update::check_name(current, scale.at("metadata"))?;
    // A custom resource is validated only as a whole, with the new number in it.
    if !resource.is_custom() {
        validate(current, scale)?;
    }
    let revision = scale.at_path(&["metadata", "resourceVersion"]).text().parse().unwrap_or(0);
    if revision != 0 && revision != current.revision {
        return Err(Status::modified(resource, name).into());
    }
    let replicas = scale.at_path(&["spec", "replicas"]);
    let desired = replicas.as_int().unwrap_or(0);
    let mut value = current.to_value();
    let paths = scale_paths(ctx.cache, resource).ok_or_else(resource_not_found)?;
    let path: Vec<&str> = paths.spec_replicas.iter().map(Str::as_str).collect();
    let changes = value.at_path(&path).as_int().unwrap_or(0) != desired;
    let manager =
        managed_fields::manager(request, Part::Scale, managed_fields::has_entries(&value));
    let managers = match (applied, manager) {
        (None, Some(manager)) if changes => {
            // A Scale omits zero replicas, so scaling to zero leaves the field without a manager.
            Some(managers_after_scale(
                current,
                &manager,
                (&path, desired != 0),
                (changes, true),
                request,
                ctx,
            )?)
        }
        (applied, _) => applied,
    };
    *value.entry_path(&path) = desired.into();
    update::untyped(current, Part::Scale, value, (request, managers), ctx)
}

/// Rejects a Scale that is invalid, or that belongs to another object of the same name.
fn validate(current: &Object, scale: &Value) -> Result<(), Status> {
    let resource = current.resource();
    let name = current.name();
    let mut scale = scale.clone();
    *scale.entry_path(&["metadata", "namespace"]) = current.namespace().into();
    let causes = orrery_validation::validate_scale(&scale);
    if !causes.is_empty() {
        let status = Status::invalid(resource, name, List::from(causes));
        // The error names the Scale, not the workload.
        let (_, rest) = status.message.split_once(' ').unwrap_or_default();
        let message = format!("Scale.autoscaling {rest}");
        return Err(Status { kind: "Scale".into(), message: message.into(), ..status });
    }
    let uid = scale.at_path(&["metadata", "uid"]).text();
    let stored = current.uid().to_string();
    if uid.is_empty() || uid == stored {
        return Ok(());
    }
    let info = resource.info();
    let message = format!(
        "Operation cannot be fulfilled on {} {}: Precondition failed: UID in precondition: {uid}, \
         UID in object meta: {stored}",
        info.with_group(&format!("{}/scale", info.plural)),
        quote(name)
    );
    Err(Status::new(409, Reason::Conflict, message).about(resource, name))
}

/// Returns a workload's field managers after `manager` has written to its Scale.
fn managers_after_scale(
    current: &Object,
    manager: &Manager,
    replicas_field: (&[&str], bool),
    (changes, force): (bool, bool),
    request: &Request,
    ctx: &WriteContext<'_>,
) -> Result<Managers, Status> {
    let existing =
        Managers::load(&managed_fields::take(&mut current.to_value())).unwrap_or_default();
    let resource = request.call.resource();
    let definition = Definition::of(ctx.cache, resource);
    let versions = Versions::new(resource, definition.as_ref().map(Definition::value));
    existing.scaled(versions, manager, replicas_field, changes, force)
}

/// Decodes a Scale, collecting any errors.
pub(super) fn decode_scale(scale: &Value) -> Decoded {
    decode::examine(named("Scale").expect("the API has a Scale"), scale)
}

/// Plans a server-side apply to a Scale, whose one field is managed as the workload's replicas
/// field.
pub(super) fn apply(
    current: &Object,
    manager: &Manager,
    (config, force): (&Value, bool),
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let mut scale = scale_of(ctx.cache, current).ok_or_else(resource_not_found)?;
    let paths = scale_paths(ctx.cache, current.resource()).ok_or_else(resource_not_found)?;
    super::apply::check_config(Versions::scale(), config)?;
    let path: Vec<&str> = paths.spec_replicas.iter().map(Str::as_str).collect();
    let desired = config.at_path(&["spec", "replicas"]);
    let changes = !desired.is_null() && desired != scale.at_path(&["spec", "replicas"]);
    let replicas_field = (&*path, !desired.is_null());
    let applied =
        managers_after_scale(current, manager, replicas_field, (changes, force), request, ctx)?;
    if changes {
        *scale.entry_path(&["spec", "replicas"]) = desired.clone();
    }
    plan(current, &scale, (request, Some(applied)), ctx)
}
