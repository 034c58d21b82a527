//! `etcdctl snapshot` and `etcdutl snapshot`: backup and restore. Models etcdctl/ctlv3/command and
//! etcdutl/etcdutl/snapshot_command.go.

pub mod copies;
pub mod restore;
pub mod save;
pub mod status;

use copies::Content;

use super::script::{Ctx, Flow, failed};

/// Reads a snapshot file. `syscall` names the failing call in the error for a missing file.
pub fn open(ctx: &Ctx<'_>, name: &str, call: &str) -> Flow<Content> {
    match ctx.env.files.get(name) {
        Some(text) => Ok(ctx.env.copies.read(text)),
        None => Err(failed(format!("{call} {name}: no such file or directory"))),
    }
}
