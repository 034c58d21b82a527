//! Server-side apply: merges an applied configuration into an object, tracking field ownership.
//!
//! Models applyPatcher of apiserver/pkg/endpoints/handlers/patch.go and the field managers in
//! apimachinery/pkg/util/managedfields. Invariant: a rejected apply changes nothing, including
//! `managedFields`.

use super::update::{self, check_name, check_preconditions};
use super::{create, managed_fields, scale};
use crate::custom::Definition;
use crate::plan::{PlanError, WriteContext, WritePlan};
use orrery_api::managed::{self, Apply, LAST_APPLIED, Manager, Managers, Versions};
use orrery_api::rpc::{Part, Request};
use orrery_api::types::Uid;
use orrery_api::{Key, Object, Reason, Resource, Status, Value, convert};
use orrery_manifest as manifest;
use orrery_validation::defaults;

/// The manager that may take over client-side applied fields without conflict, and whose
/// last-applied annotation is kept up to date.
const KUBECTL: &str = "kubectl";

/// The manager that is given all fields of an object that has no `managedFields`.
const BEFORE_FIRST_APPLY: &str = "before-first-apply";

/// Maximum total size of an object's annotations, in bytes.
const ANNOTATIONS_MAX: usize = 256 * 1024;

pub(super) fn plan(
    (resource, key, part): (Resource, &Key, Part),
    (config, force): (&Value, bool),
    current: Option<&Object>,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let Some(mut manager) = managed_fields::manager(request, part, true) else {
        return Err(Status::bad_request("fieldManager is required for apply patch").into());
    };
    manager.applies = true;
    if part == Part::Scale {
        let current = current.ok_or_else(|| Status::not_found(resource, key.name()))?;
        return scale::apply(current, &manager, (config, force), request, ctx);
    }
    let requested = request.call.resource();
    let definition = Definition::of(ctx.cache, requested);
    let versions = Versions::new(requested, definition.as_ref().map(Definition::value));
    check_config(versions, config)?;
    let mut live = match current {
        Some(current) => versions.convert(current.to_value(), &versions.requested()),
        None => managed_fields::empty_object(requested),
    };
    let mut field_managers = Managers::load(&managed_fields::take(&mut live)).unwrap_or_default();
    if field_managers.is_empty() && current.is_some() {
        let before = Manager { name: BEFORE_FIRST_APPLY.into(), applies: false, ..manager.clone() };
        field_managers.update(
            versions,
            &before,
            (&managed_fields::empty_object(requested), &live),
            ctx.now,
        );
    }
    let last = last_applied_annotation(&live).filter(|_| manager.name == KUBECTL);
    let last = last.and_then(|text| manifest::parse_json(text).ok());
    let apply = Apply { config, force, last_applied: last.as_ref() };
    let applied = field_managers.apply(versions, &manager, &live, apply, ctx.now)?;
    let mut value = ctx.decode(requested, &applied.object, request)?;
    if manager.name == KUBECTL && last_applied_annotation(&value).is_some() {
        update_last_applied(&mut value, config);
    }
    let mut value = convert::to_stored(requested, value);
    defaults::apply(resource, &mut value);
    let meta = value.at("metadata");
    let Some(current) = current else {
        if !meta.at("uid").text().is_empty() {
            let uid = meta.at("uid").text();
            let reason = format!(
                "uid mismatch: the provided object specified uid {uid}, and no existing object was \
                 found"
            );
            return Err(Status::conflict(resource, key.name(), &reason).into());
        }
        if part != Part::Main {
            return Err(Status::not_found(resource, key.name()).into());
        }
        if meta.at("name").text() != key.name() {
            return Err(create::name_mismatch(meta.at("name").text(), key.name()).into());
        }
        // `resourceVersion` is ignored when the apply creates the object.
        value.entry("metadata").make_map().remove("resourceVersion");
        let writer = (request, Some(applied.managers));
        return create::untyped(resource, key.namespace(), value, writer, ctx);
    };
    check_name(current, meta)?;
    let revision = update::revision(config.at("metadata"))?;
    check_preconditions(current, revision, Uid::default())?;
    update::untyped(current, part, value, (request, Some(applied.managers)), ctx)
}

fn last_applied_annotation(value: &Value) -> Option<&str> {
    let text = value.at_path(&["metadata", "annotations", LAST_APPLIED]).as_str();
    text.filter(|text| !text.is_empty())
}

/// Updates the last-applied annotation, for client-side apply. Models lastAppliedUpdater.
fn update_last_applied(value: &mut Value, config: &Value) {
    let mut config = config.clone();
    if !config.at_path(&["metadata", "annotations"]).is_null() {
        config.entry_path(&["metadata", "annotations"]).make_map().remove(LAST_APPLIED);
    }
    let annotations = value.entry_path(&["metadata", "annotations"]).make_map();
    annotations.insert(LAST_APPLIED, (config.to_json() + "\n").into());
    let size = annotations.iter().map(|(key, value)| key.len() + value.text().len());
    if size.sum::<usize>() > ANNOTATIONS_MAX {
        annotations.remove(LAST_APPLIED);
    }
}

/// Checks that an applied configuration has the right kind, fits its schema and sets no
/// `managedFields`.
pub(super) fn check_config(versions: Versions<'_>, config: &Value) -> Result<(), Status> {
    let version = config.at("apiVersion").text();
    let kind = config.at("kind").text();
    let format_gvk = |version: &str, kind: &str| {
        let slash = if version.contains('/') { "" } else { "/" };
        format!("{slash}{version}, Kind={kind}")
    };
    if (version, kind) != (&*versions.requested(), versions.kind()) {
        let text = format!("invalid object type: {}", format_gvk(version, kind));
        return Err(Status::bad_request(text));
    }
    let meta = config.at("metadata");
    if !meta.at("managedFields").is_null() {
        return Err(Status::bad_request("metadata.managedFields must be nil"));
    }
    let Some(reason) = managed::validation_error(versions, config) else { return Ok(()) };
    let namespace = meta.at("namespace").text();
    let name = meta.at("name").text();
    let gvk = format_gvk(version, kind);
    let text = format!("failed to create typed patch object ({namespace}/{name}; {gvk}): {reason}");
    Err(Status::new(500, Reason::Unknown, text))
}
