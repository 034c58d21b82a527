//! `etcdctl txn`: runs a transaction read from stdin. Models etcdctl/ctlv3/command/txn_command.go.
//!
//! The input has three blocks, each ended by an empty line: comparisons, success requests and
//! failure requests.

use super::command::{Command, Format};
use super::print::{self, Parts};
use super::script::{Ctx, Flow, Header, Next, Stop, bad_args, exit, unexpected};
use super::{del, fields, get, json, put};
use orrery_api::Stored;
use orrery_cli_runtime::flags::{self, Flag};
use orrery_etcd::mvcc::{Compare, CompareOp, CompareTarget, Op, OpResult, Txn};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Command = Command {
    program: "etcdctl",
    path: "txn",
    flags: &[&[Flag::switch("interactive", "Prompt for each block.").short('i')]],
    step,
};

fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    if !ctx.env.args.is_empty() {
        return bad_args("txn command does not accept argument");
    }
    let stdin = ctx.env.stdin.clone().unwrap_or_default();
    let mut rest = stdin.as_str();
    prompt(ctx, "compares:");
    let compare = block(&mut rest, compare_of)?;
    prompt(ctx, "success requests (get, put, del):");
    let success = block(&mut rest, op_of)?;
    prompt(ctx, "failure requests (get, put, del):");
    let failure = block(&mut rest, op_of)?;
    let ops = |asked: &[(Op<Stored>, Parts)]| asked.iter().map(|(op, _)| op.clone()).collect();
    let txn = Txn { compare, success: ops(&success), failure: ops(&failure) };
    let (header, reply) = ctx.call(Request::Txn(txn))?;
    let Reply::Txn(result) = reply else { return unexpected() };
    print::no_table(ctx)?;
    let asked = if result.succeeded { &success } else { &failure };
    let answers = result.results.iter().zip(asked.iter().map(|(_, parts)| *parts));
    if ctx.env.format == Format::Json {
        let answers = answers.map(|(answer, parts)| json::response(answer, &header, parts));
        let answer = json::with_header(&header).some("succeeded", result.succeeded);
        ctx.print(answer.list("responses", &answers.collect::<Vec<_>>()).line());
        return Ok(Next::Exit(0));
    }
    if ctx.env.format == Format::Fields {
        let succeeded = fields::field("Succeeded", result.succeeded);
        ctx.print(fields::header(ctx, &header) + &succeeded);
        let inner = Header { revision: header.revision, ..Header::default() };
        for (answer, parts) in answers {
            let text = fields::header(ctx, &inner) + &in_fields(ctx, answer, parts);
            ctx.print(text);
        }
        return Ok(Next::Exit(0));
    }
    ctx.say(if result.succeeded { "SUCCESS" } else { "FAILURE" });
    for (answer, parts) in answers {
        ctx.say("");
        match answer {
            OpResult::Ranged(found) => {
                found.kvs.iter().for_each(|kv| ctx.print(print::kv(kv, parts)));
            }
            OpResult::Put(_) => ctx.say("OK"),
            OpResult::Deleted(gone) => ctx.say(gone.len()),
        }
    }
    Ok(Next::Exit(0))
}

fn in_fields(ctx: &Ctx<'_>, answer: &OpResult<Stored>, parts: Parts) -> String {
    match answer {
        OpResult::Ranged(found) => get::in_fields(ctx, found, parts.keys_only),
        OpResult::Put(_) => String::new(),
        OpResult::Deleted(gone) => fields::field("Deleted", gone.len()),
    }
}

fn prompt(ctx: &mut Ctx<'_>, what: &str) {
    if ctx.env.flags.is_on("interactive") {
        ctx.say(what);
    }
}

/// Parses the lines up to the next empty one. An unterminated block is an error, so a truncated
/// transaction is never committed. Models readCompares and readOps.
fn block<T>(rest: &mut &str, read: impl Fn(&str) -> Flow<T>) -> Flow<Vec<T>> {
    let mut found = Vec::new();
    loop {
        let Some((line, after)) = rest.split_once('\n') else { return invalid("EOF".to_owned()) };
        *rest = after;
        match line.trim() {
            "" => return Ok(found),
            line => found.push(read(line)?),
        }
    }
}

fn invalid<T>(text: String) -> Flow<T> {
    Err(Stop::Failed(text, exit::INVALID_INPUT))
}

/// Parses a comparison such as `mod("key") > "0"`. Models ParseCompare.
fn compare_of(line: &str) -> Flow<Compare<Stored>> {
    let malformed = || format!("malformed comparison: {line}");
    let parsed = (|| {
        let (target, rest) = line.split_once('(')?;
        let (key, rest) = quoted(rest)?;
        let rest = rest.trim_start().strip_prefix(')')?.trim_start();
        let (op, rest) = rest.split_once(' ')?;
        let (value, rest) = quoted(rest.trim_start())?;
        rest.trim().is_empty().then_some((target, key, op, value))
    })();
    let Some((target, key, op, value)) = parsed else { return invalid(malformed()) };
    let op = match op {
        "=" => CompareOp::Equal,
        "!=" => CompareOp::NotEqual,
        ">" => CompareOp::Greater,
        "<" => CompareOp::Less,
        _ => return invalid(malformed()),
    };
    let number = |radix| {
        let parsed = i64::from_str_radix(&value, radix);
        parsed.map_err(|_| {
            let text = format!("invalid txn compare request: {line}");
            Stop::Failed(text, exit::INVALID_INPUT)
        })
    };
    let target = match target {
        "ver" | "version" => CompareTarget::Version(number(10)?.max(0) as u64),
        "c" | "create" => CompareTarget::CreateRevision(number(10)?.max(0) as u64),
        "m" | "mod" => CompareTarget::ModRevision(number(10)?.max(0) as u64),
        "val" | "value" => CompareTarget::Value(Stored::Text(value.as_str().into())),
        "lease" => CompareTarget::Lease(number(16)?),
        other => return invalid(format!("{} (unknown target {other})", malformed())),
    };
    Ok(Compare { key: key.as_str().into(), op, target })
}

/// Parses the quoted string at the start of `text` and returns it with the remainder.
fn quoted(text: &str) -> Option<(String, &str)> {
    let mut out = String::new();
    let mut chars = text.strip_prefix('"')?.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '"' => return Some((out, &text[at + 2..])),
            '\\' => match chars.next()?.1 {
                'n' => out.push('\n'),
                't' => out.push('\t'),
                other => out.push(other),
            },
            c => out.push(c),
        }
    }
    None
}

/// Parses a request such as `put key "a value"` and its print options. Models parseRequestUnion.
fn op_of(line: &str) -> Flow<(Op<Stored>, Parts)> {
    let words = words(line);
    let Some((name, args)) = words.split_first().filter(|(_, args)| !args.is_empty()) else {
        return invalid(format!("invalid txn compare request: {line}"));
    };
    let tables = match name.as_str() {
        "get" => get::COMMAND.flags,
        "put" => put::FLAGS,
        "del" => del::FLAGS,
        _ => return invalid(format!("invalid txn request: {line}")),
    };
    let Ok(parsed) = flags::parse_for(args, tables, &[]) else {
        return invalid(format!("invalid txn request: {line}"));
    };
    let flags = &parsed.flags;
    let op = match name.as_str() {
        "get" => Op::Range {
            range: get::range_of(&parsed.args, flags, "get")?,
            revision: flags.int("rev").max(0) as u64,
            limit: flags.int("limit").max(0) as usize,
        },
        "put" => put::op_of(&parsed.args, flags, None)?,
        _ => Op::Delete { range: get::range_of(&parsed.args, flags, "del")? },
    };
    let keys_only = name == "get" && flags.is_on("keys-only");
    Ok((op, Parts { keys_only, ..Parts::default() }))
}

/// Splits a line into arguments, keeping spaces inside quotes. Models Argify.
fn words(line: &str) -> Vec<String> {
    let (mut words, mut rest) = (Vec::new(), line.trim_start());
    while !rest.is_empty() {
        if let Some((word, after)) = quoted(rest) {
            words.push(word);
            rest = after.trim_start();
            continue;
        }
        let end = rest.find(char::is_whitespace).unwrap_or(rest.len());
        words.push(rest[..end].trim_matches('\'').to_owned());
        rest = rest[end..].trim_start();
    }
    words
}
