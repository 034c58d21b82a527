//! `etcdutl snapshot restore`: creates a data directory from a snapshot. Models
//! etcdutl/snapshot/v3_snapshot.go.
//!
//! Departure: a member's own `db` file cannot be restored.

use super::open;
use super::registry::{DATABASE, SnapshotFile};
use crate::command::{Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, failed};
use orrery_cli_runtime::flags::Flag;

const FLAGS: &[&[Flag]] = &[&[
    Flag::text("data-dir", "Where the restored data goes."),
    Flag::text("name", "The name of the member.").default("default"),
    Flag::text("initial-cluster", "The members of the restored cluster."),
    Flag::text("initial-cluster-token", "A name that no other cluster has."),
    Flag::text("initial-advertise-peer-urls", "Where the others reach the member."),
    Flag::switch("skip-hash-check", "Ignore the snapshot's integrity hash."),
]];

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdutl", path: "snapshot restore", flags: FLAGS, step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "snapshot restore requires exactly one argument")?;
    let content = open(ctx, &args[0], "open")?;
    let directory = match ctx.env.flags.text("data-dir") {
        "" => format!("{}.etcd", ctx.env.flags.text("name")),
        given => given.trim_end_matches('/').to_owned(),
    };
    if ctx.env.files.has(&directory) {
        return Err(failed(format!(
            "data-dir {} not empty or could not be read",
            orrery_api::quote(&directory)
        )));
    }
    let skip_hash_check = ctx.env.flags.is_on("skip-hash-check");
    // etcdutl expects the hash at the end of the file and detects a missing one by the file size.
    let backup = match content {
        SnapshotFile::Intact(backup) => backup,
        SnapshotFile::Corrupted(backup) => {
            if let (false, Err(error)) = (skip_hash_check, backup.corrupted().restore()) {
                return Err(failed(error.to_string()));
            }
            backup
        }
        SnapshotFile::Invalid if skip_hash_check => {
            return Err(failed("invalid database".to_owned()));
        }
        SnapshotFile::Invalid => {
            let text = "snapshot missing hash but --skip-hash-check=false";
            return Err(failed(text.to_owned()));
        }
    };
    let status = backup.status();
    ctx.eprintln(format!(
        "info\tsnapshot/v3_snapshot.go\trestoring snapshot\t{{\"path\": \"{}\", \"data-dir\": \
         \"{directory}\", \"revision\": {}}}",
        args[0], status.revision
    ));
    ctx.eprintln(format!(
        "info\tsnapshot/v3_snapshot.go\trestored snapshot\t{{\"path\": \"{}\", \"data-dir\": \
         \"{directory}\"}}",
        args[0]
    ));
    ctx.save((format!("{directory}/{DATABASE}").into(), backup));
    Ok(Next::Exit(0))
}
