//! `etcdctl snapshot save`: copies a member's database into a file. Models
//! etcdctl/ctlv3/command/snapshot_command.go.
//!
//! Departure: the file's directory need not exist.

use crate::command::{Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, bad_args, unexpected};
use crate::version;
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "snapshot save", flags: &[], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "snapshot save expects one argument")?;
    if ctx.env.endpoints.len() > 1 {
        let names: Vec<&str> = ctx.env.endpoints.iter().map(|e| e.name.as_str()).collect();
        let text = "snapshot must be requested to one selected node, not multiple ";
        return bad_args(format!("{text}[{}]", names.join(" ")));
    }
    let name = args[0].strip_prefix("./").unwrap_or(&args[0]);
    let (_, reply) = ctx.call(Request::Snapshot)?;
    let Reply::Snapshot(backup) = reply else { return unexpected() };
    ctx.println(format!("Snapshot saved at {name}"));
    ctx.println(format!("Server version {}.0", version::API_VERSION));
    ctx.save((name.into(), (*backup).into()));
    Ok(Next::Exit(0))
}
