//! `etcdctl member add`: adds a member, which then has to be started. Models
//! etcdctl/ctlv3/command/member_command.go.

use super::{PEER_URLS, peer_urls, print_member_change};
use crate::command::{Format, Subcommand};
use crate::replay::{Flow, Next, StepContext, bad_args, unexpected};
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "member add",
    flags: &[&[PEER_URLS, Flag::switch("learner", "Add it as a learner, which does not vote.")]],
    step,
};

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let name = match ctx.env.args.as_slice() {
        [] => return bad_args("member name not provided"),
        [name] => name,
        all => {
            let urls = all.iter().filter(|arg| arg.to_lowercase().starts_with("http"));
            let hints = urls.map(|url| format!(", did you mean --peer-urls={url}"));
            return bad_args(format!("too many arguments{}", hints.collect::<String>()));
        }
    };
    let (urls, address) = peer_urls(ctx)?;
    let peer_urls = urls.clone();
    let is_learner = ctx.env.flags.is_on("learner");
    let (header, reply) = ctx.call(Request::MemberAdd { peer_urls, address, is_learner })?;
    let Reply::Members { members, added } = reply else { return unexpected() };
    let id = added.unwrap_or_default();
    let suffix = if is_learner { " as learner" } else { "" };
    let text = format!("Member {id:16x} added{suffix} to cluster {:16x}", header.cluster);
    let next = print_member_change(ctx, &header, text, &members, added)?;
    if ctx.env.format == Format::Simple {
        let all = members.iter().flat_map(|member| {
            let name = if member.id == id { name.as_str() } else { member.name.as_str() };
            member.peer_urls.iter().map(move |url| format!("{name}={url}"))
        });
        let all: Vec<String> = all.collect();
        ctx.println(format!(
            "\nETCD_NAME=\"{name}\"\nETCD_INITIAL_CLUSTER=\"{}\"\n\
             ETCD_INITIAL_ADVERTISE_PEER_URLS=\"{}\"\nETCD_INITIAL_CLUSTER_STATE=\"existing\"",
            all.join(","),
            urls.join(","),
        ));
    }
    Ok(next)
}
