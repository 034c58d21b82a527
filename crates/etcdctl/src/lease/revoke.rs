//! `etcdctl lease revoke`: revokes a lease. Models etcdctl/ctlv3/command/lease_command.go.

use super::id_of;
use crate::command::{Command, Format, exactly};
use crate::script::{Ctx, Flow, Next, Stop, exit};
use crate::{fields, json, print};
use orrery_etcd::rpc::Request;

pub const COMMAND: Command = Command { program: "etcdctl", path: "lease revoke", flags: &[], step };

fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let args = exactly(ctx, 1, "lease revoke command needs 1 argument")?;
    let id = id_of(&args[0])?;
    let failed = |error| Stop::Failed(format!("failed to revoke lease ({error})"), exit::ERROR);
    let (header, _) = ctx.ask(Request::LeaseRevoke { id })?.map_err(failed)?;
    print::no_table(ctx)?;
    match ctx.env.format {
        Format::Json => ctx.print(json::with_header(&header).line()),
        Format::Fields => ctx.print(fields::header(ctx, &header)),
        _ => ctx.say(format!("lease {id:016x} revoked")),
    }
    Ok(Next::Exit(0))
}
