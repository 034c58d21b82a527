//! `etcdctl txn`: runs a transaction read from stdin. Models etcdctl/ctlv3/command/txn_command.go.
//!
//! The input has three blocks, each ended by an empty line: comparisons, success requests and
//! failure requests.

use super::command::{Format, Subcommand};
use super::print::{self, KvOptions};
use super::replay::{Flow, Header, Next, StepContext, Stop, bad_args, exit, unexpected};
use super::{del, fields, get, json, put};
use orrery_api::Stored;
use orrery_cli_runtime::flags::{self, Flag};
use orrery_etcd::mvcc::{Compare, CompareOp, CompareTarget, Op, OpResult, Txn};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "txn",
    flags: &[&[Flag::switch("interactive", "Prompt for each block.").short('i')]],
    step,
};

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    if !ctx.env.args.is_empty() {
        return bad_args("txn command does not accept argument");
    }
    let stdin = ctx.env.stdin.clone().unwrap_or_default();
    let mut rest = stdin.as_str();
    prompt(ctx, "compares:");
    let compare = parse_block(&mut rest, parse_compare)?;
    prompt(ctx, "success requests (get, put, del):");
    let success = parse_block(&mut rest, parse_request)?;
    prompt(ctx, "failure requests (get, put, del):");
    let failure = parse_block(&mut rest, parse_request)?;
    let ops =
        |requests: &[(Op<Stored>, KvOptions)]| requests.iter().map(|(op, _)| op.clone()).collect();
    let txn = Txn { compare, success: ops(&success), failure: ops(&failure) };
    let (header, reply) = ctx.call(Request::Txn(txn))?;
    let Reply::Txn(result) = reply else { return unexpected() };
    print::reject_table(ctx)?;
    let requests = if result.succeeded { &success } else { &failure };
    let responses = result.results.iter().zip(requests.iter().map(|(_, options)| *options));
    if ctx.env.format == Format::Json {
        let responses =
            responses.map(|(response, options)| json::response(response, &header, options));
        let response = json::with_header(&header).nonzero("succeeded", result.succeeded);
        ctx.print(response.list("responses", &responses.collect::<Vec<_>>()).line());
        return Ok(Next::Exit(0));
    }
    if ctx.env.format == Format::Fields {
        let succeeded = fields::field("Succeeded", result.succeeded);
        ctx.print(fields::header(ctx, &header) + &succeeded);
        let inner = Header { revision: header.revision, ..Header::default() };
        for (response, options) in responses {
            let text = fields::header(ctx, &inner) + &format_fields(ctx, response, options);
            ctx.print(text);
        }
        return Ok(Next::Exit(0));
    }
    ctx.println(if result.succeeded { "SUCCESS" } else { "FAILURE" });
    for (response, options) in responses {
        ctx.println("");
        match response {
            OpResult::Ranged(found) => {
                found.kvs.iter().for_each(|kv| ctx.print(print::kv(kv, options)));
            }
            OpResult::Put(_) => ctx.println("OK"),
            OpResult::Deleted(deleted) => ctx.println(deleted.len()),
        }
    }
    Ok(Next::Exit(0))
}

fn format_fields(ctx: &StepContext<'_>, response: &OpResult<Stored>, options: KvOptions) -> String {
    match response {
        OpResult::Ranged(found) => get::format_fields(ctx, found, options.keys_only),
        OpResult::Put(_) => String::new(),
        OpResult::Deleted(deleted) => fields::field("Deleted", deleted.len()),
    }
}

fn prompt(ctx: &mut StepContext<'_>, label: &str) {
    if ctx.env.flags.is_on("interactive") {
        ctx.println(label);
    }
}

/// Parses the lines up to the next empty one. An unterminated block is an error, so a truncated
/// transaction is never committed. Models readCompares and readOps.
fn parse_block<T>(rest: &mut &str, read: impl Fn(&str) -> Flow<T>) -> Flow<Vec<T>> {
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
fn parse_compare(line: &str) -> Flow<Compare<Stored>> {
    let malformed = || format!("malformed comparison: {line}");
    let parsed = (|| {
        let (target, rest) = line.split_once('(')?;
        let (key, rest) = parse_quoted(rest)?;
        let rest = rest.trim_start().strip_prefix(')')?.trim_start();
        let (op, rest) = rest.split_once(' ')?;
        let (value, rest) = parse_quoted(rest.trim_start())?;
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
fn parse_quoted(text: &str) -> Option<(String, &str)> {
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
fn parse_request(line: &str) -> Flow<(Op<Stored>, KvOptions)> {
    let tokens = tokens(line);
    let Some((name, args)) = tokens.split_first().filter(|(_, args)| !args.is_empty()) else {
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
            range: get::parse_range(&parsed.args, flags, "get")?,
            revision: flags.int("rev").max(0) as u64,
            limit: flags.int("limit").max(0) as usize,
        },
        "put" => put::parse_op(&parsed.args, flags, None)?,
        _ => Op::Delete { range: get::parse_range(&parsed.args, flags, "del")? },
    };
    let keys_only = name == "get" && flags.is_on("keys-only");
    Ok((op, KvOptions { keys_only, ..KvOptions::default() }))
}

/// Splits a line into arguments, keeping spaces inside quotes. Models Argify.
fn tokens(line: &str) -> Vec<String> {
    let mut tokens = Vec::new();
    let mut rest = line.trim_start();
    while !rest.is_empty() {
        if let Some((token, after)) = parse_quoted(rest) {
            tokens.push(token);
            rest = after.trim_start();
            continue;
        }
        let end = rest.find(char::is_whitespace).unwrap_or(rest.len());
        tokens.push(rest[..end].trim_matches('\'').to_owned());
        rest = rest[end..].trim_start();
    }
    tokens
}
