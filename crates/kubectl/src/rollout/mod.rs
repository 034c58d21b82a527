//! `kubectl rollout`: how a workload goes from one template to the next, and back.
//!
//! Models kubectl/pkg/cmd/rollout and kubectl/pkg/polymorphichelpers. One file a subcommand; what
//! they have in common is here. Invariant: kinds without revisions are refused by name.

pub mod change;
pub mod history;
pub mod status;
pub mod undo;

use super::command::Invocation;
use super::error::Error;
use super::options;
use super::resources::{self, Finding};
use super::script::{Ctx, Env, Flow, Next};
use super::walk::Walk;
use orrery_api::{Resource, quote};

/// What a subcommand is about.
fn walk(invocation: &Invocation, env: &Env) -> Result<Walk, Error> {
    if invocation.args.is_empty() && !options::are_described(&invocation.flags) {
        return Err(Error::plain("required resource not specified"));
    }
    let finding = Finding { type_means_all: true, ..Finding::default() };
    resources::find(invocation, env, finding).map(Walk::of)
}

/// The end of a subcommand, which says so if there was nothing to do at all.
fn nothing_left(walk: &mut Walk, ctx: &mut Ctx<'_>) -> Flow<Next> {
    walk.end()?;
    if walk.count == 0 {
        let namespace = &ctx.env().globals.namespace;
        ctx.complain(format!("No resources found in {namespace} namespace."));
    }
    Ok(Next::Exit(0))
}

/// Whether the visitor of kinds knows this one, though it keeps no revisions.
/// Models polymorphichelpers' kindvisitor.go.
fn is_visited(resource: Resource) -> bool {
    matches!(
        resource.info().kind,
        "Pod" | "ReplicationController" | "ReplicaSet" | "Job" | "CronJob"
    )
}

/// `"Job.batch"`, as errors name a kind.
fn of_group(resource: Resource) -> String {
    quote(&resource.info().with_group(resource.info().kind))
}
