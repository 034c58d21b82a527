//! `etcdutl snapshot restore`: creates a data directory from a snapshot. Models
//! etcdutl/snapshot/v3_snapshot.go.

use std::sync::Arc;

use super::open;
use super::registry::{DATABASE, Database, SnapshotFile};
use crate::command::{Subcommand, exact_args};
use crate::replay::{Flow, Next, StepContext, bad_args, failed};
use orrery_api::{Stored, quote};
use orrery_cli_runtime::flags::{Flag, Flags};
use orrery_etcd::Backup;
use orrery_etcd::initial_cluster::{DEFAULT_NAME, DEFAULT_PEER_URL, DEFAULT_TOKEN, InitialCluster};
use orrery_userland::Files as _;

const FLAGS: &[&[Flag]] = &[&[
    Flag::text("data-dir", "Where the restored data goes."),
    Flag::text("name", "The name of the member.").default(DEFAULT_NAME),
    Flag::text("initial-cluster", "The members of the restored cluster.")
        .default("default=http://localhost:2380"),
    Flag::text("initial-cluster-token", "A name that no other cluster has.").default(DEFAULT_TOKEN),
    Flag::text("initial-advertise-peer-urls", "Where the others reach the member.")
        .default(DEFAULT_PEER_URL),
    Flag::switch("skip-hash-check", "Ignore the snapshot's integrity hash."),
    Flag::int("bump-revision", "0", "How much to add to the revision."),
    Flag::switch("mark-compacted", "Compact everything up to the new revision."),
]];

/// The largest `--bump-revision`; a revision stays exact in JSON.
const BUMP_MAX: u64 = 1 << 48;

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdutl", path: "snapshot restore", flags: FLAGS, step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "snapshot restore requires exactly one argument")?;
    let env = ctx.env;
    let bump = revision_bump(&env.flags)?;
    let cluster = match env.is_lenient {
        true => None,
        false => Some(initial_cluster(&env.flags).map_err(failed)?.into()),
    };
    let directory = match env.flags.text("data-dir") {
        "" => format!("{}.etcd", env.flags.text("name")),
        given => given.trim_end_matches('/').to_owned(),
    };
    let path = env.files.path(&directory);
    if env.files.entry(&path).is_ok() && !env.files.list(&path).is_ok_and(|all| all.is_empty()) {
        let directory = quote(&directory);
        return Err(failed(format!("data-dir {directory} not empty or could not be read")));
    }
    let content = open(ctx, &args[0], "open")?;
    let database = format!("{directory}/{DATABASE}");
    let backup = match verify(content, env.flags.is_on("skip-hash-check")) {
        Ok(backup) if bump > 0 => backup.bumped(bump).into(),
        Ok(backup) => backup,
        Err(reason) => {
            // etcdutl copies the file before it checks it, and does not clean up.
            if !env.is_lenient {
                ctx.save(&database, None);
            }
            return Err(failed(reason));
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
    ctx.save(&database, Some(Database::Restored(backup, cluster)));
    Ok(Next::Exit(0))
}

fn revision_bump(flags: &Flags) -> Flow<u64> {
    let bump: u64 = flags.text("bump-revision").parse().unwrap_or(u64::MAX);
    if (bump > 0) != flags.is_on("mark-compacted") {
        return bad_args("--mark-compacted required if --revision-bump > 0");
    }
    if bump > BUMP_MAX {
        return bad_args(format!("--bump-revision must be between 0 and {BUMP_MAX} here"));
    }
    Ok(bump)
}

fn initial_cluster(flags: &Flags) -> Result<InitialCluster, String> {
    let token = flags.text("initial-cluster-token");
    let cluster = InitialCluster::parse(flags.text("name"), flags.text("initial-cluster"), token)?;
    cluster.check_advertised(flags.text("initial-advertise-peer-urls"))?;
    Ok(cluster)
}

/// Checks the hash at the end of the file, which only a saved snapshot has.
fn verify(file: SnapshotFile, skips_hash: bool) -> Result<Arc<Backup<Stored>>, String> {
    match file {
        SnapshotFile::Intact(Database::Snapshot(backup)) => Ok(backup),
        SnapshotFile::Intact(database) | SnapshotFile::Corrupted(database) if skips_hash => {
            Ok(database.backup())
        }
        SnapshotFile::Invalid if skips_hash => Err("invalid database".to_owned()),
        SnapshotFile::Corrupted(Database::Snapshot(backup)) => {
            backup.corrupted().restore().map(|_| backup).map_err(|error| error.to_string())
        }
        _ => Err("snapshot missing hash but --skip-hash-check=false".to_owned()),
    }
}
