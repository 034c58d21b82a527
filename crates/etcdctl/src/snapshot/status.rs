//! `etcdutl snapshot status`: summarizes a snapshot file. Models
//! etcdutl/etcdutl/snapshot_command.go.

use super::copies::Content;
use super::open;
use crate::command::{Command, Format, exactly};
use crate::json::Json;
use crate::script::{Ctx, Flow, Next, failed};
use crate::{format, version};

pub const COMMAND: Command =
    Command { program: "etcdutl", path: "snapshot status", flags: &[], step };

const HEADING: [&str; 5] = ["Hash", "Revision", "Total Keys", "Total Size", "Version"];

fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let args = exactly(ctx, 1, "snapshot status requires exactly one argument")?;
    let backup = match open(ctx, &args[0], "stat")? {
        Content::Whole(backup) => backup,
        Content::Altered(_) => {
            let text = "snapshot file integrity check failed. 1 errors found.";
            return Err(failed(text.to_owned()));
        }
        Content::Other => return Err(failed("invalid database".to_owned())),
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
            let answer = Json::new().raw("hash", status.hash).raw("revision", status.revision);
            let answer = answer.raw("totalKey", status.keys).raw("totalSize", status.bytes);
            ctx.print(answer.text("version", &version).line());
        }
        Format::Table => ctx.print(format::table(&HEADING, &rows)),
        _ => ctx.print(format::rows(&rows)),
    }
    Ok(Next::Exit(0))
}
