//! `etcdctl lease timetolive`: prints a lease's remaining TTL. Models
//! etcdctl/ctlv3/command/lease_command.go.

use super::{failed, parse_lease_id, ttl_fields};
use crate::command::{Format, Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, unexpected};
use crate::{fields, json, print};
use orrery_api::base64;
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "lease timetolive",
    flags: &[&[Flag::switch("keys", "Get the keys attached to this lease.")]],
    step,
};

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "lease timetolive command needs lease ID as argument")?;
    let id = parse_lease_id(&args[0])?;
    let keys = ctx.env.flags.is_on("keys");
    let (header, reply) = ctx.request(Request::LeaseTimeToLive { id, keys })?.map_err(failed)?;
    let Reply::TimeToLive(lease) = reply else { return unexpected() };
    print::reject_table(ctx)?;
    let (left, granted) =
        lease.as_ref().map_or((-1, 0), |lease| (lease.left_secs as i64, lease.granted_secs));
    let attached = lease.iter().flat_map(|lease| lease.keys.iter());
    if ctx.env.format == Format::Json {
        let keys: Vec<String> =
            attached.map(|key| json::string(&base64::encode_text(key))).collect();
        let keys = if keys.is_empty() { "null".to_owned() } else { json::list(&keys) };
        let output = json::header_fields(&header).raw("id", id).raw("ttl", left);
        ctx.print(output.raw("granted-ttl", granted).raw("keys", keys).line());
        return Ok(Next::Exit(0));
    }
    if ctx.env.format == Format::Fields {
        ctx.print(ttl_fields(ctx, &header, id, left) + &fields::field("GrantedTTL", granted));
        attached.for_each(|key| ctx.print(fields::text("Key", key)));
        return Ok(Next::Exit(0));
    }
    let Some(lease) = lease else {
        ctx.println(format!("lease {id:016x} already expired"));
        return Ok(Next::Exit(0));
    };
    let attached = match keys {
        true => format!(", attached keys([{}])", lease.keys.join(" ")),
        false => String::new(),
    };
    ctx.println(format!(
        "lease {id:016x} granted with TTL({granted}s), remaining({left}s){attached}"
    ));
    Ok(Next::Exit(0))
}
