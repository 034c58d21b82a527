//! `etcdctl del`: deletes keys. Models etcdctl/ctlv3/command/del_command.go.

use super::command::{Command, Format};
use super::get::range_of;
use super::options::{FROM_KEY, PREFIX, PREV_KV};
use super::print::{self, Parts};
use super::script::{Ctx, Flow, Next, unexpected};
use super::{fields, json};
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::mvcc::{Op, OpResult, Txn};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Command = Command { program: "etcdctl", path: "del", flags: FLAGS, step };

/// The flags of `del`, also accepted inside `txn`.
pub const FLAGS: &[&[Flag]] = &[&[
    PREFIX,
    FROM_KEY,
    PREV_KV,
    Flag::switch("range", "Delete the range of keys, without asking."),
]];

fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let range = range_of(&ctx.env.args, &ctx.env.flags, "del")?;
    let (header, reply) = ctx.call(Request::Txn(Txn::of(vec![Op::Delete { range }])))?;
    let Reply::Txn(result) = reply else { return unexpected() };
    let Some(OpResult::Deleted(gone)) = result.results.first() else { return unexpected() };
    let shown = if ctx.env.flags.is_on("prev-kv") { gone.as_slice() } else { &[] };
    print::no_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let before: Vec<String> = shown.iter().map(|kv| json::kv(kv, false)).collect();
            let answer = json::with_header(&header).some("deleted", gone.len());
            ctx.print(answer.list("prev_kvs", &before).line());
        }
        Format::Fields => {
            ctx.print(fields::header(ctx, &header) + &fields::field("Deleted", gone.len()));
            shown.iter().for_each(|kv| ctx.print(fields::kv(ctx, "Prev", kv, false)));
        }
        _ => {
            ctx.say(gone.len());
            shown.iter().for_each(|kv| ctx.print(print::kv(kv, Parts::default())));
        }
    }
    Ok(Next::Exit(0))
}
