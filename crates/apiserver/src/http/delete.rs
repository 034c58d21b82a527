//! How objects are to be deleted, as the body or the query of a request says it.
//!
//! Models apiserver/pkg/endpoints/handlers/delete.go and apimachinery's ValidateDeleteOptions: a
//! body counts, the query only where there is none.

use super::parameters::{self, Parameters, text};
use super::{body, options};
use orrery_api::rpc::{DeleteOptions, Propagation};
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, Status, Str, Value, quote};
use orrery_validation::{Errors, Field};

const KIND: &str = "DeleteOptions";

/// The options of a request, and whether it is to be tried only.
pub fn options(
    http: &HttpRequest,
    parameters: &Parameters,
) -> Result<(DeleteOptions, bool), Status> {
    if http.body.trim().is_empty() {
        let grace_period_seconds = parameters::number(parameters, "gracePeriodSeconds")?;
        let given = parameters::is_given(parameters, "orphanDependents");
        let orphans = given.then(|| parameters::is_on(parameters, "orphanDependents"));
        let policy = text(parameters, "propagationPolicy");
        let dry = parameters.iter().filter(|(name, _)| name == "dryRun");
        let (propagation, dry) = check(policy, orphans, dry.map(|(_, value)| value.as_str()))?;
        return Ok((
            DeleteOptions { grace_period_seconds, propagation, ..Default::default() },
            dry,
        ));
    }
    let value = body::of(http)?;
    let kind = value.at("kind").text();
    if !kind.is_empty() && kind != KIND {
        let text = format!("decoded object cannot be converted to {KIND}: {}", quote(kind));
        return Err(Status::bad_request(text));
    }
    of(&value)
}

/// The options that `value` holds, a DeleteOptions, and whether it is to be tried only.
pub fn of(value: &Value) -> Result<(DeleteOptions, bool), Status> {
    let policy = value.at("propagationPolicy").text();
    let orphans = value.at("orphanDependents").as_bool();
    let dry = value.at("dryRun").items().iter().map(Value::text);
    let (propagation, dry_run) = check(policy, orphans, dry)?;
    let preconditions = value.at("preconditions");
    let uid = preconditions.at("uid").text();
    let revision = preconditions.at("resourceVersion").text();
    let options = DeleteOptions {
        grace_period_seconds: value.at("gracePeriodSeconds").as_int(),
        propagation,
        // What no object can have as its identity is that of none.
        uid: (!uid.is_empty()).then(|| Uid::of(uid)),
        revision: (!revision.is_empty()).then(|| revision.parse().unwrap_or(u64::MAX)),
        evicts: false,
    };
    Ok((options, dry_run))
}

/// What becomes of dependents, by the field for it or by the older one, and whether nothing is to
/// be stored. Models ValidateDeleteOptions.
fn check<'a>(
    policy: &str,
    orphans: Option<bool>,
    dry_run: impl Iterator<Item = &'a str>,
) -> Result<(Option<Propagation>, bool), Status> {
    let mut errors = Errors::default();
    let nothing = Field::root(&Value::Null);
    let at = nothing.at("propagationPolicy");
    if !policy.is_empty() && orphans.is_some() {
        const WHY: &str = "orphanDependents and deletionPropagation cannot be both set";
        errors.invalid(&at, policy, WHY);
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
    options::refuse(KIND, errors).map(|()| (propagation, dry_run))
}

/// What an Eviction asks for: a deletion that heeds disruption budgets.
pub fn eviction(value: &Value, name: &Str) -> Result<(DeleteOptions, bool), Status> {
    let meant = value.at_path(&["metadata", "name"]).text();
    if !meant.is_empty() && meant != name {
        let text = "name in URL does not match name in Eviction object";
        return Err(Status::bad_request(text));
    }
    let (options, dry_run) = of(value.at("deleteOptions"))?;
    Ok((DeleteOptions { evicts: true, ..options }, dry_run))
}
