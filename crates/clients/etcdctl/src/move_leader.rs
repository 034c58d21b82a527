//! `etcdctl move-leader`: transfers leadership. Models
//! etcdctl/ctlv3/command/move_leader_command.go.

use super::command::{Format, Subcommand, exact_args};
use super::member::parse_member_id;
use super::replay::{Flow, Next, StepContext, bad_args, unexpected};
use super::{json, print};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "move-leader", flags: &[], step };

/// Finds the leader among the endpoints and sends it the transfer request.
fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let to = parse_member_id(&exact_args(ctx, 1, "move-leader command needs 1 argument")?[0])?;
    let mut leader = None;
    for endpoint in &ctx.env.endpoints {
        let response = ctx.request_at(endpoint, Request::Status)?;
        let (header, Reply::Status(status)) = response.map_err(super::replay::failed)? else {
            return unexpected();
        };
        if status.leader == header.member {
            leader = Some(endpoint);
            break;
        }
    }
    let Some(leader) = leader else {
        let names: Vec<&str> = ctx.env.endpoints.iter().map(|e| e.name.as_str()).collect();
        return bad_args(format!("no leader endpoint given at [{}]", names.join(" ")));
    };
    let response = ctx.request_at(leader, Request::MoveLeader { to })?;
    let (header, reply) = response.map_err(super::replay::failed)?;
    let Reply::Moved { from, to } = reply else { return unexpected() };
    print::reject_fields_and_table(ctx)?;
    match ctx.env.format {
        Format::Json => ctx.print(json::with_header(&header).line()),
        _ => ctx.println(format!("Leadership transferred from {from:x} to {to:x}")),
    }
    Ok(Next::Exit(0))
}
