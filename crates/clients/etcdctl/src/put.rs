//! `etcdctl put`: writes a key. Models etcdctl/ctlv3/command/put_command.go.

use super::command::{Format, Subcommand};
use super::options::PREV_KV;
use super::print::{self, KvOptions};
use super::replay::{Flow, Next, StepContext, bad_args, unexpected};
use super::{fields, json, lease};
use orrery_api::Stored;
use orrery_cli_runtime::flags::{Flag, Flags};
use orrery_etcd::mvcc::{Op, OpResult, Txn};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand = Subcommand { program: "etcdctl", path: "put", flags: FLAGS, step };

/// The flags of `put`, also accepted inside `txn`.
pub const FLAGS: &[&[Flag]] = &[&[
    Flag::text("lease", "The lease to attach to the key, in hexadecimal.").default("0"),
    Flag::switch("ignore-value", "Update the key using its current value."),
    Flag::switch("ignore-lease", "Update the key using its current lease."),
    PREV_KV,
]];

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let op = parse_op(&ctx.env.args, &ctx.env.flags, ctx.env.stdin.as_deref())?;
    let (header, reply) = ctx.call(Request::Txn(Txn::of(vec![op])))?;
    let Reply::Txn(result) = reply else { return unexpected() };
    let Some(OpResult::Put(before)) = result.results.first() else { return unexpected() };
    let before = before.as_ref().filter(|_| ctx.env.flags.is_on("prev-kv"));
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let mut output = json::with_header(&header);
            if let Some(before) = before {
                output = output.raw("prev_kv", json::kv(before, false));
            }
            ctx.print(output.line());
        }
        Format::Fields => {
            ctx.print(fields::header(ctx, &header));
            before.iter().for_each(|kv| ctx.print(fields::kv(ctx, "Prev", kv, false)));
        }
        _ => {
            ctx.println("OK");
            before.iter().for_each(|kv| ctx.print(print::kv(kv, KvOptions::default())));
        }
    }
    Ok(Next::Exit(0))
}

/// Builds the put operation from the arguments, flags and stdin.
pub fn parse_op(args: &[String], flags: &Flags, stdin: Option<&str>) -> Flow<Op<Stored>> {
    let keep_value = flags.is_on("ignore-value");
    let keep_lease = flags.is_on("ignore-lease");
    let Some(key) = args.first() else {
        return bad_args("put command needs 1 argument and input from stdin or 2 arguments");
    };
    if keep_value && args.len() > 1 {
        return bad_args("put command needs only 1 argument when 'ignore-value' is set");
    }
    let value = match (args.get(1), stdin) {
        _ if keep_value => "",
        (Some(value), _) => value,
        (None, Some(stdin)) => stdin,
        (None, None) => {
            return bad_args("put command needs 1 argument and input from stdin or 2 arguments");
        }
    };
    let id = flags.text("lease");
    let Ok(id) = i64::from_str_radix(id, 16) else {
        return bad_args(lease::bad_id("lease ID", id));
    };
    let key = key.as_str().into();
    let value = Stored::Text(value.into());
    Ok(match keep_value || keep_lease {
        false => Op::Put { key, value, lease: id },
        true => Op::Rewrite {
            key,
            value: (!keep_value).then_some(value),
            lease: (!keep_lease).then_some(id),
        },
    })
}
