//! `etcdctl get`: reads keys. Models etcdctl/ctlv3/command/get_command.go.

use std::sync::Arc;

use super::command::{Format, Subcommand};
use super::options::{FROM_KEY, PREFIX, REV, VALUE_ONLY};
use super::print::{self, KvOptions};
use super::replay::{Flow, Header, Next, StepContext, Stop, bad_args, exit, unexpected};
use super::{fields, json};
use orrery_api::{Stored, quote};
use orrery_cli_runtime::flags::{Flag, Flags};
use orrery_etcd::mvcc::{KeyRange, KeyValue, RangeEnd, Ranged, StoredValue};
use orrery_etcd::rpc::{Reply, Request};
use orrery_sim::SharedSort;

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "get",
    flags: &[&[
        Flag::text("consistency", "Linearizable(l) or Serializable(s).").default("l"),
        Flag::text("order", "Order of results: ASCEND or DESCEND."),
        Flag::text("sort-by", "What is sorted by: CREATE, KEY, MODIFY, VALUE or VERSION."),
        Flag::int("limit", "0", "How many results at most."),
        Flag::switch("keys-only", "Get only the keys."),
        Flag::switch("count-only", "Get only the count."),
        PREFIX,
        FROM_KEY,
        REV,
        VALUE_ONLY,
    ]],
    step,
};

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let flags = &ctx.env.flags;
    let range = parse_range(&ctx.env.args, flags, "get")?;
    let keys_only = flags.is_on("keys-only");
    let count_only = flags.is_on("count-only");
    if keys_only && count_only {
        let text = "`--keys-only` and `--count-only` cannot be set at the same time, choose one";
        return bad_args(text);
    }
    let serializable = match flags.text("consistency") {
        "l" => false,
        "s" => true,
        other => {
            let text = format!("unknown consistency flag {}", quote(other));
            return Err(Stop::Failed(text, exit::BAD_FEATURE));
        }
    };
    let order = SortOrder::from_flags(flags)?;
    let revision = flags.int("rev").max(0) as u64;
    let limit = flags.int("limit").max(0) as usize;
    // Sorting must precede the limit, so a sorted read fetches every key.
    let request_limit = if order.is_default() { limit } else { 0 };
    let request = Request::Range { range, revision, limit: request_limit, serializable };
    let (header, reply) = ctx.call(request)?;
    let Reply::Ranged(found) = reply else { return unexpected() };
    if count_only && ctx.env.format != Format::Fields {
        return bad_args("--count-only is only for `--write-out=fields`");
    }
    let value_only = flags.is_on("print-value-only");
    if value_only && ctx.env.format != Format::Simple {
        return bad_args("print-value-only is only for `--write-out=simple`");
    }
    let found = order.sort(found, limit);
    let parts = KvOptions { keys_only, value_only, hex: flags.is_on("hex") };
    show(ctx, &header, &found, parts, count_only)
}

/// Parses the key range from the arguments and flags.
pub fn parse_range(args: &[String], flags: &Flags, command: &str) -> Flow<KeyRange> {
    let Some((key, rest)) = args.split_first() else {
        return bad_args(format!(
            "{command} command needs one argument as key and an optional argument as range_end"
        ));
    };
    let prefix = flags.is_on("prefix");
    let from_key = flags.is_on("from-key");
    if prefix && from_key {
        let text = "`--prefix` and `--from-key` cannot be set at the same time, choose one";
        return bad_args(text);
    }
    let last = KeyRange { start: key.as_str().into(), end: RangeEnd::Last };
    match rest {
        [] if prefix => Ok(KeyRange::prefix(key)),
        [] if from_key => Ok(last),
        [] => Ok(KeyRange::one(key.as_str())),
        _ if prefix || from_key => bad_args(
            "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
        ),
        [end, ..] => Ok(KeyRange { end: RangeEnd::Before(end.as_str().into()), ..last }),
    }
}

fn show(
    ctx: &mut StepContext<'_>,
    header: &Header,
    found: &Ranged<Stored>,
    parts: KvOptions,
    count_only: bool,
) -> Flow<Next> {
    print::reject_table(ctx)?;
    let kvs = if count_only { &[] } else { found.kvs.as_slice() };
    match ctx.env.format {
        Format::Json => {
            let kvs: Vec<String> = kvs.iter().map(|kv| json::kv(kv, parts.keys_only)).collect();
            let output = json::with_header(header).list("kvs", &kvs).nonzero("more", found.more);
            ctx.print(output.nonzero("count", found.count).line());
        }
        Format::Fields => {
            let kvs = kvs.to_vec();
            let found = Ranged { kvs, ..found.clone() };
            ctx.print(fields::header(ctx, header) + &format_fields(ctx, &found, parts.keys_only));
        }
        _ => kvs.iter().for_each(|kv| ctx.print(print::kv(kv, parts))),
    }
    Ok(Next::Exit(0))
}

/// Formats a range result in the `fields` format.
pub fn format_fields(ctx: &StepContext<'_>, found: &Ranged<Stored>, keys_only: bool) -> String {
    let kvs: String = found.kvs.iter().map(|kv| fields::kv(ctx, "", kv, keys_only)).collect();
    kvs + &fields::field("More", found.more) + &fields::field("Count", found.count)
}

/// The sort order from `--order` and `--sort-by`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct SortOrder {
    by: SortTarget,
    descends: bool,
    is_given: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum SortTarget {
    Create,
    Key,
    Modify,
    Value,
    Version,
}

impl SortOrder {
    fn from_flags(flags: &Flags) -> Flow<Self> {
        let bad = |what: &str, given: &str| {
            Err(Stop::Failed(format!("bad sort {what} {given}"), exit::BAD_FEATURE))
        };
        let order = flags.text("order");
        let target = flags.text("sort-by");
        let descends = match order.to_uppercase().as_str() {
            "" | "ASCEND" => false,
            "DESCEND" => true,
            _ => return bad("order", order),
        };
        let by = match target.to_uppercase().as_str() {
            "CREATE" => SortTarget::Create,
            "" | "KEY" => SortTarget::Key,
            "MODIFY" => SortTarget::Modify,
            "VALUE" => SortTarget::Value,
            "VERSION" => SortTarget::Version,
            _ => return bad("target", target),
        };
        Ok(Self { by, descends, is_given: !order.is_empty() || by != SortTarget::Key })
    }

    fn is_default(self) -> bool {
        !self.is_given
    }

    fn sort(self, mut found: Ranged<Stored>, limit: usize) -> Ranged<Stored> {
        if self.is_default() {
            return found;
        }
        let number = |kv: &Arc<KeyValue<Stored>>| match self.by {
            SortTarget::Create => kv.create_revision,
            SortTarget::Modify => kv.mod_revision,
            SortTarget::Version => kv.version,
            SortTarget::Key | SortTarget::Value => 0,
        };
        match self.by {
            SortTarget::Key => {}
            SortTarget::Value => found.kvs.shared_sort_by_cached_key(|kv| kv.value.text()),
            _ => found.kvs.shared_sort_by_key(number),
        }
        if self.descends {
            found.kvs.reverse();
        }
        if limit > 0 && found.kvs.len() > limit {
            found.kvs.truncate(limit);
            found.more = true;
        }
        found
    }
}
