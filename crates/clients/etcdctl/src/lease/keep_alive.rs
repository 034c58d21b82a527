//! `etcdctl lease keep-alive`: renews a lease periodically. Models
//! etcdctl/ctlv3/command/lease_command.go.

use super::{parse_lease_id, ttl_fields};
use crate::command::{Format, Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, Stop, exit, unexpected};
use crate::{json, print};
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::rpc::{Error, Reply, Request};
use orrery_sim::Duration;

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "lease keep-alive",
    flags: &[&[Flag::switch("once", "Renew the lease once and exit.")]],
    step,
};

/// Renews the lease once, then sleeps for a third of its TTL, as clientv3 does.
fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "lease keep-alive command needs lease ID as argument")?;
    let id = parse_lease_id(&args[0])?;
    let (header, reply) = ctx.call(Request::LeaseKeepAlive { id })?;
    let Reply::KeptAlive(ttl_secs) = reply else { return unexpected() };
    let once = ctx.env.flags.is_on("once");
    let Some(ttl) = ttl_secs else {
        if once {
            let text = Error::LeaseNotFound.to_string();
            return Err(Stop::Failed(text, exit::BAD_CONNECTION));
        }
        if ctx.env.format == Format::Simple {
            ctx.println(format!("lease {id:016x} expired or revoked."));
        }
        return Ok(Next::Exit(0));
    };
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            ctx.print(json::header_fields(&header).raw("ID", id).raw("TTL", ttl).line());
        }
        Format::Fields => ctx.print(ttl_fields(ctx, &header, id, ttl)),
        _ => ctx.println(format!("lease {id:016x} keepalived with TTL({ttl})")),
    }
    if once {
        return Ok(Next::Exit(0));
    }
    ctx.pause(Duration::from_secs(ttl.max(3) / 3))?;
    Ok(Next::Again)
}
