//! Notes on the options in an object that are not simulated.

use orrery_addons as addons;
use orrery_api::{Object, Resource};

use super::{Context, texts};

/// Maximum number of notes on one object.
const NOTES_MAX: usize = 10;
/// The kinds that add-ons are installed with.
const WORKLOADS: [Resource; 2] = [Resource::DEPLOYMENTS, Resource::DAEMONSETS];

/// Returns one note for each option of an object that is not simulated.
pub fn notes(ctx: Context<'_>, object: &Object) -> Vec<String> {
    let note =
        |(program, option): &addons::Unsimulated| ctx.format(texts::not_simulated(option, program));
    options(ctx, object).iter().take(NOTES_MAX).map(note).collect()
}

/// Returns the options of an object that are not simulated, each with the program that has it.
pub(crate) fn options(ctx: Context<'_>, object: &Object) -> Vec<addons::Unsimulated> {
    let mut options = addons::unsimulated(object);
    let kind = object.resource().info().kind;
    options.extend(super::fields::unsimulated(object).into_iter().map(|field| (kind, field)));
    match object.resource() {
        Resource::PODS | Resource::DEPLOYMENTS | Resource::DAEMONSETS => {
            options.extend(addons::unsimulated_flags(object));
        }
        Resource::CONFIGMAPS => {
            let workloads = WORKLOADS.into_iter().flat_map(|it| ctx.list(it, object.namespace()));
            options.extend(workloads.flat_map(|it| addons::unsimulated_keys(object, it)));
        }
        Resource::HORIZONTALPODAUTOSCALERS => {
            let found = orrery_controllers::unsimulated_hpa_options(object);
            options.extend(found.into_iter().map(|option| ("HorizontalPodAutoscaler", option)));
        }
        _ => {}
    }
    options
}
