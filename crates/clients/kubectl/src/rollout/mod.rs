//! `kubectl rollout`: manages the rollouts and revisions of workloads.
//!
//! Models kubectl/pkg/cmd/rollout and kubectl/pkg/polymorphichelpers. The subcommands are in
//! submodules; this file holds their shared helpers.
//!
//! Invariant: a kind without revisions is rejected with an error that names it.

pub mod change;
pub mod history;
pub mod status;
pub mod undo;

use super::command::Invocation;
use super::error::Error;
use super::options;
use super::resources::{self, FindOptions};
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::walk::Walk;
use orrery_api::{Resource, quote};

/// Resolves a subcommand's arguments to its targets.
fn walk(invocation: &Invocation, env: &CommandEnv) -> Result<Walk, Error> {
    if invocation.args.is_empty() && !options::has_file_input(&invocation.flags) {
        return Err(Error::plain("required resource not specified"));
    }
    let find_options = FindOptions { type_means_all: true, ..FindOptions::default() };
    resources::find(invocation, env, find_options).map(Walk::of)
}

/// Finishes a subcommand, printing "No resources found" if no object matched.
fn finish(walk: &mut Walk, ctx: &mut Ctx<'_>) -> Flow<Next> {
    walk.finish()?;
    if walk.count == 0 {
        let namespace = &ctx.env().globals.namespace;
        ctx.notify(format!("No resources found in {namespace} namespace."));
    }
    Ok(Next::Exit(0))
}

/// Returns whether upstream's kind visitor handles this kind although it has no revisions. Models
/// polymorphichelpers' kindvisitor.go.
fn has_kind_visitor(resource: Resource) -> bool {
    matches!(
        resource.info().kind,
        "Pod" | "ReplicationController" | "ReplicaSet" | "Job" | "CronJob"
    )
}

/// Returns the quoted group-kind used in errors, such as `"Job.batch"`.
fn quoted_group_kind(resource: Resource) -> String {
    quote(&resource.info().with_group(resource.info().kind))
}
