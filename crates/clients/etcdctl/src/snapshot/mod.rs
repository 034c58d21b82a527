//! `etcdctl snapshot` and `etcdutl snapshot`: backup and restore. Models etcdctl/ctlv3/command and
//! etcdutl/etcdutl/snapshot_command.go.

pub mod registry;
pub mod restore;
pub mod save;
pub mod status;

use orrery_userland::Files as _;
use registry::SnapshotFile;

use super::replay::{Flow, StepContext, failed};

/// Reads a snapshot file. `syscall` names the failing call in the error for a missing file.
pub fn open(ctx: &StepContext<'_>, name: &str, syscall: &str) -> Flow<SnapshotFile> {
    let files = &ctx.env.files;
    match files.entry(&files.path(name)) {
        Ok(file) => Ok(ctx.env.snapshots.read(&file)),
        Err(_) => Err(failed(format!("{syscall} {name}: no such file or directory"))),
    }
}
