//! `etcdctl lease grant`: creates a lease. Models etcdctl/ctlv3/command/lease_command.go.

use super::lived;
use crate::command::{Command, Format, exactly};
use crate::script::{Ctx, Flow, Next, Stop, bad_args, exit, unexpected};
use crate::{json, print};
use orrery_api::quote;
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Command = Command { program: "etcdctl", path: "lease grant", flags: &[], step };

fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let args = exactly(ctx, 1, "lease grant command needs TTL argument")?;
    let Ok(ttl) = args[0].parse::<i64>() else {
        let why = format!("strconv.ParseInt: parsing {}: invalid syntax", quote(&args[0]));
        return bad_args(format!("bad TTL ({why})"));
    };
    let request = Request::LeaseGrant { ttl_secs: ttl.max(0) as u64 };
    let failed = |error| Stop::Failed(format!("failed to grant lease ({error})"), exit::ERROR);
    let (header, reply) = ctx.ask(request)?.map_err(failed)?;
    let Reply::Granted { id, ttl_secs } = reply else { return unexpected() };
    print::no_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let answer = json::header_fields(&header).raw("ID", id).raw("TTL", ttl_secs);
            ctx.print(answer.raw("Error", "\"\"").line());
        }
        Format::Fields => ctx.print(lived(ctx, &header, id, ttl_secs)),
        _ => ctx.say(format!("lease {id:016x} granted with TTL({ttl_secs}s)")),
    }
    Ok(Next::Exit(0))
}
