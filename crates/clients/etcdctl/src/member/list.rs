//! `etcdctl member list`: lists the members. Models etcdctl/ctlv3/command/member_command.go.

use crate::command::{Format, Subcommand};
use crate::replay::{Flow, Next, StepContext, unexpected};
use crate::{fields, format, json};
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::MemberInfo;
use orrery_etcd::rpc::{Reply, Request, Text};

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "member list",
    flags: &[&[Flag::text("consistency", "Linearizable(l) or Serializable(s).").default("l")]],
    step,
};

const HEADING: [&str; 6] = ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"];

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let linearizable = ctx.env.flags.text("consistency") != "s";
    let (header, reply) = ctx.call(Request::Members { linearizable })?;
    let Reply::Members { members, .. } = reply else { return unexpected() };
    let rows: Vec<Vec<String>> = members.iter().map(|member| row(member)).collect();
    match ctx.env.format {
        Format::Json => {
            let members: Vec<String> = members.iter().map(|member| json::member(member)).collect();
            ctx.print(json::with_header(&header).list("members", &members).line());
        }
        Format::Fields => {
            ctx.print(fields::header(ctx, &header));
            members.iter().for_each(|member| ctx.println(format_fields(ctx, member)));
        }
        Format::Table => ctx.print(format::table(&HEADING, &rows)),
        _ => ctx.print(format::rows(&rows)),
    }
    Ok(Next::Exit(0))
}

fn format_fields(ctx: &StepContext<'_>, member: &MemberInfo) -> String {
    let urls = |name: &str, urls: &[Text]| -> String {
        urls.iter().map(|url| fields::text(name, url)).collect()
    };
    fields::id(ctx, "ID", member.id)
        + &fields::text("Name", &member.name)
        + &urls("PeerURL", &member.peer_urls)
        + &urls("ClientURL", &member.client_urls)
        + &fields::field("IsLearner", member.is_learner)
}

fn row(member: &MemberInfo) -> Vec<String> {
    let status = if member.is_started() { "started" } else { "unstarted" };
    vec![
        format!("{:x}", member.id),
        status.to_owned(),
        member.name.to_string(),
        member.peer_urls.join(","),
        member.client_urls.join(","),
        member.is_learner.to_string(),
    ]
}
