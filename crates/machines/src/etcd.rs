//! The etcd data directory as it appears in a machine's file system.
//!
//! The member itself holds the database contents. The file here has only a length, which encodes
//! which of the machine's databases it is, even after a move. A directory restored by `etcdutl`
//! holds a text placeholder for the snapshot until a member starts from it.

use super::components;
use super::manifest::Visible;
use orrery_api::Typed;
use orrery_api::types::Pod;
use orrery_programs::files::{Entry, Files, Kind};

/// The database path within a data directory.
const DATABASE: &str = "member/snap/db";
/// The write-ahead log path within a data directory.
const LOG: &str = "member/wal/0000000000000000-0000000000000000.wal";
/// The size in bytes of a machine's first database; each later one is `PAGE` bytes larger.
const LENGTH: u64 = 20 << 20;
const PAGE: u64 = 4096;

/// The contents of a data directory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Held {
    /// The database with this number, which a member has used on this machine.
    Database(u16),
    /// A snapshot restored by `etcdutl`.
    Copy,
    /// No database.
    Nothing,
}

/// Returns the host path of an etcd pod's `--data-dir`.
pub fn folder(pod: &Typed<Pod>, files: &dyn Files) -> Option<String> {
    let command = &pod.spec.containers.first()?.command;
    let flags = components::flags(command);
    let given = flags.iter().find(|flag| flag.name == "data-dir")?;
    Visible { pod, files }.path(&given.value)
}

/// Returns what a data directory contains.
pub fn held(folder: &str, files: &dyn Files) -> Held {
    match files.entry(&format!("{folder}/{DATABASE}")).map(|entry| entry.kind) {
        Ok(Kind::Bytes(length)) => {
            let number = length.saturating_sub(LENGTH) / PAGE;
            Held::Database(u16::try_from(number).unwrap_or_default())
        }
        Ok(Kind::Text(_)) => Held::Copy,
        _ => Held::Nothing,
    }
}

/// Returns the files of a data directory holding the database with this number.
pub fn files(number: u16) -> [(&'static str, Entry); 2] {
    let file = |length| Entry { kind: Kind::Bytes(length), ..Entry::text("") }.with_mode(0o600);
    [(DATABASE, file(LENGTH + u64::from(number) * PAGE)), (LOG, file(64_000_000))]
}

/// Writes the files of the database with this number into a data directory.
pub fn write(folder: &str, number: u16, files: &mut dyn Files) {
    for (name, entry) in self::files(number) {
        let path = format!("{folder}/{name}");
        let ends = path.match_indices('/').map(|(at, _)| at).skip(1);
        ends.for_each(|end| _ = files.make_folder(&path[..end]));
        _ = files.write(&path, entry.kind);
        _ = files.set_mode(&path, entry.mode);
    }
}
