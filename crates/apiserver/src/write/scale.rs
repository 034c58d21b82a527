//! The `scale` subresource: writes a workload's desired replicas. Models
//! pkg/registry/apps/*/storage/storage.go scaleUpdatedObjectInfo.

use super::{managers, update};
use crate::custom::Definition;
use crate::plan::{Ctx, Plan, Refusal};
use crate::read::{no_such_part, scale_of, scale_paths};
use orrery_api::decode::{self, Decoded};
use orrery_api::managed::{Manager, Managers, Versions};
use orrery_api::rpc::{Part, Request};
use orrery_api::schema::named;
use orrery_api::{Cause, Object, Status, Str, Value};

/// Plans setting the replicas of `current` from `scale`. `applied` holds the field managers of a
/// server-side apply.
pub fn plan(
    current: &Object,
    scale: &Value,
    (request, applied): (&Request, Option<Managers>),
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    if let Some(mistake) = examined(scale).mistake() {
        let why = &mistake.text;
        let text = format!("Scale in version \"v1\" cannot be handled as a Scale: {why}");
        return Err(Status::bad_request(text).into());
    }
    let (resource, name) = (current.resource(), current.name());
    let revision = scale.at_path(&["metadata", "resourceVersion"]).text().parse().unwrap_or(0);
    if revision != 0 && revision != current.revision {
        return Err(Status::modified(resource, name).into());
    }
    let replicas = scale.at_path(&["spec", "replicas"]);
    let wanted = replicas.as_int().unwrap_or(0);
    if wanted < 0 {
        let cause = Cause {
            reason: "FieldValueInvalid".into(),
            message: format!("Invalid value: {wanted}: must be greater than or equal to 0").into(),
            field: "spec.replicas".into(),
        };
        let status = Status::invalid(resource, name, [cause].into());
        // The error names the Scale, not the workload.
        let message = format!(
            "Scale.autoscaling {} is invalid: spec.replicas: Invalid value: {wanted}: must be greater than or equal to 0",
            orrery_api::quote(name)
        );
        return Err(Status { kind: "Scale".into(), message: message.into(), ..status }.into());
    }
    let mut value = current.to_value();
    let paths = scale_paths(ctx.cache, resource).ok_or_else(no_such_part)?;
    let path: Vec<&str> = paths.wanted.iter().map(Str::as_str).collect();
    let changes = value.at_path(&path).as_int().unwrap_or(0) != wanted;
    let by = managers::manager(request, Part::Scale, managers::are_any(&value));
    let managers = match (applied, by) {
        (None, Some(by)) if changes => {
            // A Scale omits zero replicas, so scaling to zero leaves the field without a manager.
            Some(managed(current, &by, (&path, wanted != 0), (changes, true), request, ctx)?)
        }
        (applied, _) => applied,
    };
    *value.entry_path(&path) = wanted.into();
    update::untyped(current, Part::Scale, value, (request, managers), ctx)
}

/// Returns a workload's field managers after `manager` has written to its Scale.
fn managed(
    current: &Object,
    by: &Manager,
    number: (&[&str], bool),
    (changes, force): (bool, bool),
    request: &Request,
    ctx: &Ctx<'_>,
) -> Result<Managers, Status> {
    let known = Managers::load(&managers::take(&mut current.to_value())).unwrap_or_default();
    let resource = request.call.resource();
    let definition = Definition::of(ctx.cache, resource);
    let versions = Versions::new(resource, definition.as_ref().map(Definition::value));
    known.scaled(versions, by, number, changes, force)
}

/// Decodes a Scale, collecting any errors.
pub fn examined(scale: &Value) -> Decoded {
    decode::examine(named("Scale").expect("the API has a Scale"), scale)
}

/// Plans a server-side apply to a Scale, whose one field is managed as the workload's replicas
/// field.
pub fn apply(
    current: &Object,
    by: &Manager,
    (config, force): (&Value, bool),
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    let mut scale = scale_of(ctx.cache, current).ok_or_else(no_such_part)?;
    let paths = scale_paths(ctx.cache, current.resource()).ok_or_else(no_such_part)?;
    super::apply::check(Versions::scale(), config)?;
    let path: Vec<&str> = paths.wanted.iter().map(Str::as_str).collect();
    let wanted = config.at_path(&["spec", "replicas"]);
    let changes = !wanted.is_null() && wanted != scale.at_path(&["spec", "replicas"]);
    let number = (&*path, !wanted.is_null());
    let applied = managed(current, by, number, (changes, force), request, ctx)?;
    if changes {
        *scale.entry_path(&["spec", "replicas"]) = wanted.clone();
    }
    plan(current, &scale, (request, Some(applied)), ctx)
}
