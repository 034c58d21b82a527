//! `etcdctl member promote`: makes a learner a voter. Models
//! etcdctl/ctlv3/command/member_command.go.

use super::{parse_member_id, print_member_change};
use crate::command::{Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, unexpected};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "member promote", flags: &[], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let id = parse_member_id(&exact_args(ctx, 1, "member ID is not provided")?[0])?;
    let (header, reply) = ctx.call(Request::MemberPromote { id })?;
    let Reply::Members { members, .. } = reply else { return unexpected() };
    let text = format!("Member {id:16x} promoted in cluster {:16x}", header.cluster);
    print_member_change(ctx, &header, text, &members, None)
}
