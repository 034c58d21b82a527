//! `etcdctl move-leader`: transfers leadership. Models
//! etcdctl/ctlv3/command/move_leader_command.go.

use super::command::{Command, Format, exactly};
use super::member::id_of;
use super::script::{Ctx, Flow, Next, bad_args, unexpected};
use super::{json, print};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Command = Command { program: "etcdctl", path: "move-leader", flags: &[], step };

/// Finds the leader among the endpoints and sends it the transfer request.
fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let to = id_of(&exactly(ctx, 1, "move-leader command needs 1 argument")?[0])?;
    let mut leader = None;
    for endpoint in &ctx.env.endpoints {
        let answer = ctx.ask_at(endpoint, Request::Status)?;
        let (header, Reply::Status(status)) = answer.map_err(super::script::failed)? else {
            return unexpected();
        };
        if status.leader == header.member {
            leader = Some(endpoint);
            break;
        }
    }
    let Some(leader) = leader else {
        let named: Vec<&str> = ctx.env.endpoints.iter().map(|e| e.name.as_str()).collect();
        return bad_args(format!("no leader endpoint given at [{}]", named.join(" ")));
    };
    let answer = ctx.ask_at(leader, Request::MoveLeader { to })?;
    let (header, reply) = answer.map_err(super::script::failed)?;
    let Reply::Moved { from, to } = reply else { return unexpected() };
    print::no_fields(ctx)?;
    match ctx.env.format {
        Format::Json => ctx.print(json::with_header(&header).line()),
        _ => ctx.say(format!("Leadership transferred from {from:x} to {to:x}")),
    }
    Ok(Next::Exit(0))
}
