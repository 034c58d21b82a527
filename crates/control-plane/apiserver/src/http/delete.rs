//! DeleteOptions: parsed from the request body or query.
//!
//! Models apiserver/pkg/endpoints/handlers/delete.go and apimachinery's ValidateDeleteOptions. The
//! query is used only if there is no body.

use super::parameters::{self, Parameters, text};
use super::{body, options};
use orrery_api::rpc::{DeleteOptions, Propagation};
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, Status, Str, Value, quote};
use orrery_validation::{Errors, Field};

const KIND: &str = "DeleteOptions";

/// Returns a request's delete options and whether it is a dry run.
pub(super) fn options(
    http: &HttpRequest,
    parameters: &Parameters,
) -> Result<(DeleteOptions, bool), Status> {
    if http.body.trim().is_empty() {
        let grace_period_seconds = parameters::number(parameters, "gracePeriodSeconds")?;
        let is_set = parameters::is_present(parameters, "orphanDependents");
        let orphans = is_set.then(|| parameters::is_true(parameters, "orphanDependents"));
        let policy = text(parameters, "propagationPolicy");
        let dry = parameters.iter().filter(|(name, _)| name == "dryRun");
        let (propagation, dry) = validate(policy, orphans, dry.map(|(_, value)| value.as_str()))?;
        return Ok((
            DeleteOptions { grace_period_seconds, propagation, ..Default::default() },
            dry,
        ));
    }
    let value = body::decode(http)?;
    let kind = value.at("kind").text();
    if !kind.is_empty() && kind != KIND {
        let text = format!("decoded object cannot be converted to {KIND}: {}", quote(kind));
        return Err(Status::bad_request(text));
    }
    from_value(&value)
}

/// Parses a DeleteOptions object. Also returns whether it requests a dry run.
pub(super) fn from_value(value: &Value) -> Result<(DeleteOptions, bool), Status> {
    let policy = value.at("propagationPolicy").text();
    let orphans = value.at("orphanDependents").as_bool();
    let dry = value.at("dryRun").items().iter().map(Value::text);
    let (propagation, dry_run) = validate(policy, orphans, dry)?;
    let preconditions = value.at("preconditions");
    let uid = preconditions.at("uid").text();
    let revision = preconditions.at("resourceVersion").text();
    let options = DeleteOptions {
        grace_period_seconds: value.at("gracePeriodSeconds").as_int(),
        propagation,
        // A precondition that no object can have matches none.
        uid: (!uid.is_empty()).then(|| Uid::of(uid)),
        revision: (!revision.is_empty()).then(|| revision.parse().unwrap_or(u64::MAX)),
        evicts: false,
    };
    Ok((options, dry_run))
}

/// Returns the propagation policy, from `propagationPolicy` or the deprecated `orphanDependents`,
/// and whether this is a dry run. Models ValidateDeleteOptions.
fn validate<'a>(
    policy: &str,
    orphans: Option<bool>,
    dry_run: impl Iterator<Item = &'a str>,
) -> Result<(Option<Propagation>, bool), Status> {
    let mut errors = Errors::default();
    let root = Field::root(&Value::Null);
    let at = root.at("propagationPolicy");
    if !policy.is_empty() && orphans.is_some() {
        const DETAIL: &str = "orphanDependents and deletionPropagation cannot be both set";
        errors.invalid(&at, policy, DETAIL);
    }
    let propagation = match (policy, orphans) {
        ("Orphan", _) | ("", Some(true)) => Some(Propagation::Orphan),
        ("Background", _) | ("", Some(false)) => Some(Propagation::Background),
        ("Foreground", _) => Some(Propagation::Foreground),
        ("", None) => None,
        _ => {
            let supported = ["Foreground", "Background", "Orphan", "nil"];
            errors.not_supported(&at, policy, &supported);
            None
        }
    };
    let dry_run = options::dry_run(dry_run, &mut errors);
    options::reject_invalid(KIND, errors).map(|()| (propagation, dry_run))
}

/// Parses an Eviction into a deletion that respects PodDisruptionBudgets.
pub(super) fn eviction(value: &Value, name: &Str) -> Result<(DeleteOptions, bool), Status> {
    let body_name = value.at_path(&["metadata", "name"]).text();
    if !body_name.is_empty() && body_name != name {
        let text = "name in URL does not match name in Eviction object";
        return Err(Status::bad_request(text));
    }
    let (options, dry_run) = from_value(value.at("deleteOptions"))?;
    Ok((DeleteOptions { evicts: true, ..options }, dry_run))
}
