//! `etcdctl watch`: prints changes as they happen. Models etcdctl/ctlv3/command/watch_command.go.

use std::sync::Arc;

use super::command::{Format, Subcommand};
use super::fields;
use super::get::parse_range;
use super::json::{self, Json};
use super::options::{PREFIX, PREV_KV, REV};
use super::print::{self, KvOptions};
use super::replay::{Flow, Header, Next, StepContext, Stop, exit};
use orrery_api::Stored;
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::mvcc::Event;
use orrery_etcd::rpc::{Request, WatchOptions};

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "watch",
    flags: &[&[
        PREFIX,
        REV,
        PREV_KV,
        Flag::switch("progress-notify", "Hear from time to time how far the watch has come."),
    ]],
    step,
};

/// Opens the watch in the first step; each later step prints one watch response.
fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let flags = &ctx.env.flags;
    if ctx.state.steps == 0 {
        let range = parse_range(&ctx.env.args, flags, "watch")?;
        let progress_notify = flags.is_on("progress-notify");
        let requires_leader = true;
        let options = WatchOptions { progress_notify, requires_leader, ..WatchOptions::default() };
        let from = flags.int("rev").max(0) as u64;
        ctx.call(Request::Watch { range, from, options })?;
        return Ok(Next::Again);
    }
    match ctx.events()? {
        Ok(events) => {
            if events.events.is_empty() {
                ctx.println(format!("progress notify: {}", events.revision));
            }
            let header = Header { revision: events.revision, ..Header::default() };
            show(ctx, &header, &events.events)?;
            Ok(Next::Again)
        }
        Err(cancelled) => {
            ctx.eprintln(format!("watch was canceled ({})", cancelled.error));
            let text = "watch is canceled by the server";
            Err(Stop::Failed(text.to_owned(), exit::ERROR))
        }
    }
}

fn show(ctx: &mut StepContext<'_>, header: &Header, events: &[Arc<Event<Stored>>]) -> Flow<()> {
    print::reject_table(ctx)?;
    let with_prev_kv = ctx.env.flags.is_on("prev-kv");
    if ctx.env.format == Format::Json {
        let event = |event: &Arc<Event<Stored>>| event_json(event, with_prev_kv);
        let events: Vec<String> = events.iter().map(event).collect();
        let header = json::header_fields(header).object();
        let output = Json::new().raw("Header", header).raw("Events", json::list(&events));
        let output = output.raw("CompactRevision", 0).raw("Canceled", false);
        ctx.print(output.raw("Created", false).line());
        return Ok(());
    }
    if ctx.env.format == Format::Fields {
        ctx.print(fields::header(ctx, header));
        for event in events {
            ctx.print(fields::field("Type", if event.now.is_some() { "PUT" } else { "DELETE" }));
            let before = event.before.as_ref().filter(|_| with_prev_kv);
            before.iter().for_each(|kv| ctx.print(fields::kv(ctx, "Prev", kv, false)));
            event.now.iter().for_each(|kv| ctx.print(fields::kv(ctx, "", kv, false)));
        }
        return Ok(());
    }
    for event in events {
        ctx.println(if event.now.is_some() { "PUT" } else { "DELETE" });
        if let Some(before) = event.before.as_ref().filter(|_| with_prev_kv) {
            ctx.print(print::kv(before, KvOptions::default()));
        }
        match &event.now {
            Some(now) => ctx.print(print::kv(now, KvOptions::default())),
            None => ctx.print(format!("{}\n\n", event.key())),
        }
    }
    Ok(())
}

fn event_json(event: &Event<Stored>, with_prev_kv: bool) -> String {
    let output = match &event.now {
        Some(now) => Json::new().raw("kv", json::kv(now, false)),
        None => {
            let key = orrery_api::base64::encode_text(event.key());
            let kv = Json::new().text("key", &key).nonzero("mod_revision", event.revision);
            Json::new().raw("type", 1).raw("kv", kv.object())
        }
    };
    match event.before.as_ref().filter(|_| with_prev_kv) {
        Some(before) => output.raw("prev_kv", json::kv(before, false)).object(),
        None => output.object(),
    }
}
