//! `etcdctl snapshot save`: copies a member's database into a file. Models
//! etcdctl/ctlv3/command/snapshot_command.go.

use super::registry::Database;
use crate::command::{Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, Stop, exit, unexpected};
use crate::version;
use orrery_api::{MicroTime, quote};
use orrery_etcd::rpc::{Reply, Request};
use orrery_userland::files::parent_dir;

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "snapshot save", flags: &[], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "snapshot save expects one argument")?;
    if ctx.env.endpoints.len() > 1 {
        let names: Vec<&str> = ctx.env.endpoints.iter().map(|e| e.name.as_str()).collect();
        let text = "snapshot must be requested to one selected node, not multiple ";
        return Err(Stop::Failed(format!("{text}[{}]", names.join(" ")), exit::INTERRUPTED));
    }
    let name = args[0].strip_prefix("./").unwrap_or(&args[0]);
    let part = format!("{name}.part");
    let is_stuck = ctx.env.tls.is_some() && ctx.request(Request::Connect)?.is_err();
    let files = &ctx.env.files;
    if !ctx.env.is_lenient && !files.is_dir(parent_dir(&files.path(name))) {
        let text = format!("could not open {part} (open {part}: no such file or directory)");
        return Err(Stop::Failed(text, exit::INTERRUPTED));
    }
    if is_stuck {
        // This is the last line of a download that never begins, and never times out.
        ctx.eprintln(format!(
            "{{\"level\":\"info\",\"ts\":\"{}\",\"caller\":\"snapshot/v3_snapshot.go:83\",\
             \"msg\":\"created temporary db file\",\"path\":{}}}",
            MicroTime::at(ctx.now()),
            quote(&part)
        ));
        ctx.save(&part, None);
    }
    let (_, reply) = ctx.call(Request::Snapshot)?;
    let Reply::Snapshot(backup) = reply else { return unexpected() };
    ctx.println(format!("Snapshot saved at {name}"));
    ctx.println(format!("Server version {}.0", version::API_VERSION));
    ctx.save(name, Some(Database::Snapshot((*backup).into())));
    Ok(Next::Exit(0))
}
