//! The rules that find what is wrong between the objects of an application.
//!
//! The editor and `orrery check` call [`check`], and so show the same [`Finding`] in the same
//! words. Details takes its sentences from [`check_first`] and [`check_references`]. Each file of
//! `rules` holds one rule. They read the `application`, and share one definition of a
//! [`near_miss`].
//!
//! A finding names an object and a field. `orrery_repair` gives it a line and supplies what the
//! cluster has (`Live`), `orrery_stress` puts it into a workload's report, and `orrery_diagnosis`
//! adds its detail to a live fault.
//!
//! Invariant: a rule reads fields, and a fix is returned only if it removes its finding and causes
//! no other.

mod application;
mod finding;
pub mod manual;
pub mod references;
mod rules;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;

use application::Application;
use orrery_api::Value;
use orrery_sim::SharedSort;

pub use application::{Context, Live, NoCluster};
pub use finding::{Finding, Fix, InObject, Severity};
pub use orrery_app::near_miss;
pub use rules::{RULES, Rule, pairs};

/// What a small server usually requests.
pub const MODEST_REQUESTS: [(&str, &str); 2] = [("cpu", "100m"), ("memory", "256Mi")];

/// The most fixes that one check tries. It offers no others.
const TRIALS_MAX: usize = 24;

/// Returns the findings of the objects, the most severe first. Lists must be unpacked.
pub fn check(objects: &[Value], context: Context<'_>) -> Vec<Finding> {
    let before = find(objects, context);
    let mut findings = before.clone();
    let mut trials = 0..TRIALS_MAX;
    for finding in &mut findings {
        let mut fixes = std::mem::take(&mut finding.fixes);
        fixes.retain(|fix| {
            trials.next().is_some() && resolves(fix, finding, objects, &before, context)
        });
        finding.fixes = fixes;
    }
    findings
}

/// Returns the findings of the first object, with fixes that have not been tried. The others are
/// its surroundings.
pub fn check_first(objects: &[Value], context: Context<'_>) -> Vec<Finding> {
    let app = Application::new(objects, context);
    let first = app.manifests.first();
    first.into_iter().flat_map(|it| rules::check(&app, it)).collect()
}

/// Returns the references of pods that nearly match an object. Their fixes are untried.
pub fn check_references(objects: &[Value], context: Context<'_>) -> Vec<Finding> {
    let app = Application::new(objects, context);
    app.manifests.iter().flat_map(|it| rules::NEAR_MISS.find(&app, it)).collect()
}

fn find(objects: &[Value], context: Context<'_>) -> Vec<Finding> {
    let app = Application::new(objects, context);
    let own = app.manifests.iter().filter(|it| !it.is_controlled());
    let mut findings: Vec<Finding> = own.flat_map(|it| rules::check(&app, it)).collect();
    findings.shared_sort_by_key(|it| Reverse(it.rank()));
    findings
}

/// Tries a fix. A new finding in another field of the same object was only hidden before.
fn resolves(
    fix: &Fix,
    finding: &Finding,
    objects: &[Value],
    before: &[Finding],
    context: Context<'_>,
) -> bool {
    let mut fixed = objects.to_vec();
    if fix.edit().apply_to(&mut fixed[finding.at.object]).is_none() {
        return false;
    }
    let is_caused = |after: &Finding| {
        let is_new = !before.iter().any(|it| it.is_same(after) && it.rank() >= after.rank());
        is_new && (after.at.object != finding.at.object || after.at.field == fix.field)
    };
    !find(&fixed, context).iter().any(|it| it.is_same(finding) || is_caused(it))
}
