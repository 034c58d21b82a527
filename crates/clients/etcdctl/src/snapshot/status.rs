//! `etcdutl snapshot status`: summarizes a snapshot file. Models
//! etcdutl/etcdutl/snapshot_command.go.

use super::open;
use super::registry::SnapshotFile;
use crate::command::{Format, Subcommand, exact_args};
use crate::json::Json;
use crate::replay::{Flow, Next, StepContext, failed};
use crate::{format, version};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdutl", path: "snapshot status", flags: &[], step };

const HEADING: [&str; 5] = ["Hash", "Revision", "Total Keys", "Total Size", "Version"];

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "snapshot status requires exactly one argument")?;
    let backup = match open(ctx, &args[0], "stat")? {
        SnapshotFile::Intact(database) => database.backup(),
        SnapshotFile::Corrupted(_) => {
            let text = "snapshot file integrity check failed. 1 errors found.";
            return Err(failed(text.to_owned()));
        }
        SnapshotFile::Invalid => return Err(failed("invalid database".to_owned())),
    };
    let status = backup.status();
    let version = format!("{}.0", version::API_VERSION);
    let rows = [vec![
        format!("{:x}", status.hash),
        status.revision.to_string(),
        status.keys.to_string(),
        format::bytes(status.bytes),
        version.clone(),
    ]];
    match ctx.env.format {
        Format::Json => {
            let output = Json::new().raw("hash", status.hash).raw("revision", status.revision);
            let output = output.raw("totalKey", status.keys).raw("totalSize", status.bytes);
            ctx.print(output.text("version", &version).line());
        }
        Format::Table => ctx.print(format::table(&HEADING, &rows)),
        _ => ctx.print(format::rows(&rows)),
    }
    Ok(Next::Exit(0))
}
