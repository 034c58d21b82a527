//! `etcdctl member update`: changes a member's peer URLs. Models
//! etcdctl/ctlv3/command/member_command.go.

use super::{PEER_URLS, parse_member_id, peer_urls, print_member_change};
use crate::command::{Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, unexpected};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "member update", flags: &[&[PEER_URLS]], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let id = parse_member_id(&exact_args(ctx, 1, "member ID is not provided")?[0])?;
    let (peer_urls, address) = peer_urls(ctx)?;
    let (header, reply) = ctx.call(Request::MemberUpdate { id, peer_urls, address })?;
    let Reply::Members { members, .. } = reply else { return unexpected() };
    let text = format!("Member {id:16x} updated in cluster {:16x}", header.cluster);
    print_member_change(ctx, &header, text, &members, None)
}
