//! `etcdctl lease revoke`: revokes a lease. Models etcdctl/ctlv3/command/lease_command.go.

use super::parse_lease_id;
use crate::command::{Format, Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, Stop, exit};
use crate::{fields, json, print};
use orrery_etcd::rpc::Request;

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "lease revoke", flags: &[], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "lease revoke command needs 1 argument")?;
    let id = parse_lease_id(&args[0])?;
    let failed = |error| Stop::Failed(format!("failed to revoke lease ({error})"), exit::ERROR);
    let (header, _) = ctx.request(Request::LeaseRevoke { id })?.map_err(failed)?;
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => ctx.print(json::with_header(&header).line()),
        Format::Fields => ctx.print(fields::header(ctx, &header)),
        _ => ctx.println(format!("lease {id:016x} revoked")),
    }
    Ok(Next::Exit(0))
}
