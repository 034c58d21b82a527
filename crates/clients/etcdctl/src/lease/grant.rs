//! `etcdctl lease grant`: creates a lease. Models etcdctl/ctlv3/command/lease_command.go.

use super::ttl_fields;
use crate::command::{Format, Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, Stop, bad_args, exit, unexpected};
use crate::{json, print};
use orrery_api::quote;
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "lease grant", flags: &[], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "lease grant command needs TTL argument")?;
    let Ok(ttl) = args[0].parse::<i64>() else {
        let reason = format!("strconv.ParseInt: parsing {}: invalid syntax", quote(&args[0]));
        return bad_args(format!("bad TTL ({reason})"));
    };
    let request = Request::LeaseGrant { ttl_secs: ttl.max(0) as u64 };
    let failed = |error| Stop::Failed(format!("failed to grant lease ({error})"), exit::ERROR);
    let (header, reply) = ctx.request(request)?.map_err(failed)?;
    let Reply::Granted { id, ttl_secs } = reply else { return unexpected() };
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let output = json::header_fields(&header).raw("ID", id).raw("TTL", ttl_secs);
            ctx.print(output.raw("Error", "\"\"").line());
        }
        Format::Fields => ctx.print(ttl_fields(ctx, &header, id, ttl_secs)),
        _ => ctx.println(format!("lease {id:016x} granted with TTL({ttl_secs}s)")),
    }
    Ok(Next::Exit(0))
}
