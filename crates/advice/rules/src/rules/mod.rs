//! The list of rules. Each file holds one: its check, severity, fix, example and tests.

mod broken_route;
mod idle_autoscaler;
mod near_miss;
mod never_serves;
mod selects_no_pod;
mod wrong_address;

use orrery_lang::Texts;

pub use selects_no_pod::pairs;

use crate::Finding;
use crate::application::{Application, Manifest};

/// All rules, in the order of the manual.
pub const RULES: [&Rule; 6] = [
    &selects_no_pod::RULE,
    &never_serves::RULE,
    &broken_route::RULE,
    &wrong_address::RULE,
    &near_miss::RULE,
    &idle_autoscaler::RULE,
];

pub(crate) const NEAR_MISS: &Rule = &near_miss::RULE;

pub struct Rule {
    /// Its name in reports, and in the list of accepted findings.
    pub name: &'static str,
    /// Its section of the manual.
    pub about: Texts,
    /// A diff that turns a faulty application into a sound one. See [`crate::manual`].
    pub example: &'static str,
    /// Returns the findings of one object.
    check: fn(&Application<'_>, &Manifest) -> Vec<Finding>,
}

impl Rule {
    pub(crate) fn find(&self, app: &Application<'_>, object: &Manifest) -> Vec<Finding> {
        let found = (self.check)(app, object).into_iter();
        found.map(|it| Finding { rule: self.name, ..it }).collect()
    }
}

/// Returns the findings of every rule for one object.
pub(crate) fn check(app: &Application<'_>, object: &Manifest) -> Vec<Finding> {
    RULES.iter().flat_map(|rule| rule.find(app, object)).collect()
}
