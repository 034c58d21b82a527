//! `etcdctl del`: deletes keys. Models etcdctl/ctlv3/command/del_command.go.

use super::command::{Format, Subcommand};
use super::get::parse_range;
use super::options::{FROM_KEY, PREFIX, PREV_KV};
use super::print::{self, KvOptions};
use super::replay::{Flow, Next, StepContext, unexpected};
use super::{fields, json};
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::mvcc::{Op, OpResult, Txn};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand = Subcommand { program: "etcdctl", path: "del", flags: FLAGS, step };

/// The flags of `del`, also accepted inside `txn`.
pub const FLAGS: &[&[Flag]] = &[&[
    PREFIX,
    FROM_KEY,
    PREV_KV,
    Flag::switch("range", "Delete the range of keys, without asking."),
]];

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let range = parse_range(&ctx.env.args, &ctx.env.flags, "del")?;
    let (header, reply) = ctx.call(Request::Txn(Txn::of(vec![Op::Delete { range }])))?;
    let Reply::Txn(result) = reply else { return unexpected() };
    let Some(OpResult::Deleted(deleted)) = result.results.first() else { return unexpected() };
    let prev_kvs = if ctx.env.flags.is_on("prev-kv") { deleted.as_slice() } else { &[] };
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let before: Vec<String> = prev_kvs.iter().map(|kv| json::kv(kv, false)).collect();
            let output = json::with_header(&header).nonzero("deleted", deleted.len());
            ctx.print(output.list("prev_kvs", &before).line());
        }
        Format::Fields => {
            ctx.print(fields::header(ctx, &header) + &fields::field("Deleted", deleted.len()));
            prev_kvs.iter().for_each(|kv| ctx.print(fields::kv(ctx, "Prev", kv, false)));
        }
        _ => {
            ctx.println(deleted.len());
            prev_kvs.iter().for_each(|kv| ctx.print(print::kv(kv, KvOptions::default())));
        }
    }
    Ok(Next::Exit(0))
}
