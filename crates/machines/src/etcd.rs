//! The data directory of etcd, as a machine's files have it.
//!
//! What is in a member's database the member itself knows. Here it is a file of which only the
//! length is known: that tells which of a machine's databases it is, wherever somebody moves it. A
//! directory that `etcdutl` has restored holds the text that stands for its copy, until a member
//! starts with it.

use super::components;
use super::manifest::Visible;
use orrery_api::Typed;
use orrery_api::types::Pod;
use orrery_programs::files::{Entry, Files, Kind};

/// Where its database is in a data directory.
const DATABASE: &str = "member/snap/db";
/// Where its log is.
const LOG: &str = "member/wal/0000000000000000-0000000000000000.wal";
/// How long the first database of a machine is, and how much longer each that came after it.
const LENGTH: u64 = 20 << 20;
const PAGE: u64 = 4096;

/// What a data directory holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Held {
    /// The database of this number, with which a member has run here.
    Database(u16),
    /// What `etcdutl` has restored.
    Copy,
    /// Nothing yet.
    Nothing,
}

/// The folder of a machine that the data directory of its member is.
pub fn folder(pod: &Typed<Pod>, files: &dyn Files) -> Option<String> {
    let command = &pod.spec.containers.first()?.command;
    let flags = components::flags(command);
    let given = flags.iter().find(|flag| flag.name == "data-dir")?;
    Visible { pod, files }.path(&given.value)
}

/// What is in a data directory.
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

/// The files of a data directory whose database has this number.
pub fn files(number: u16) -> [(&'static str, Entry); 2] {
    let file = |length| Entry { kind: Kind::Bytes(length), ..Entry::text("") }.with_mode(0o600);
    [(DATABASE, file(LENGTH + u64::from(number) * PAGE)), (LOG, file(64_000_000))]
}

/// A member writes its database of this number into a data directory.
pub fn write(folder: &str, number: u16, files: &mut dyn Files) {
    for (name, entry) in self::files(number) {
        let path = format!("{folder}/{name}");
        let ends = path.match_indices('/').map(|(at, _)| at).skip(1);
        ends.for_each(|end| _ = files.make_folder(&path[..end]));
        _ = files.write(&path, entry.kind);
        _ = files.set_mode(&path, entry.mode);
    }
}
