//! The etcd data directory as it appears in a machine's file system.
//!
//! The member itself holds the database contents. The file here has only a length, which encodes
//! which of the machine's databases it is, even after a move. A directory restored by `etcdutl`
//! holds a text placeholder for the snapshot until a member starts from it.

use super::components;
use super::manifest::ContainerFs;
use orrery_api::Typed;
use orrery_api::types::Pod;
use orrery_images::argv;
use orrery_userland::files::{Entry, FileKind, Files};

/// The database path within a data directory.
const DATABASE: &str = "member/snap/db";
/// The write-ahead log path within a data directory.
const WAL: &str = "member/wal/0000000000000000-0000000000000000.wal";
/// The size in bytes of a machine's first database; each later one is `PAGE` bytes larger.
const BASE_SIZE: u64 = 20 << 20;
const PAGE: u64 = 4096;

/// The contents of a data directory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DataDirState {
    /// The database with this number, which a member has used on this machine.
    Database(u16),
    /// A snapshot restored by `etcdutl`.
    RestoredSnapshot,
    /// No database.
    Empty,
}

/// Returns the scheme, host and port of each URL in a flag's value.
pub fn endpoints(urls: &str) -> impl Iterator<Item = (&str, &str, u16)> {
    urls.split(',').filter_map(|url| {
        let (scheme, address) = url.split_once("://").unwrap_or(("https", url));
        let (host, port) = address.trim_end_matches('/').rsplit_once(':')?;
        Some((scheme, if host == "localhost" { "127.0.0.1" } else { host }, port.parse().ok()?))
    })
}

/// Returns the host path of an etcd pod's `--data-dir`; `None` if the pod does not mount it, so
/// that the data lasts only as long as the container.
pub fn data_dir(pod: &Typed<Pod>, files: &dyn Files) -> Option<String> {
    let flags = components::parse_flags(&argv(pod.spec.containers.first()?, &[]));
    let data_dir_flag = flags.iter().rfind(|flag| flag.name == "data-dir")?;
    ContainerFs { pod, files }.path(&data_dir_flag.value)
}

/// Returns what a data directory contains.
pub fn data_dir_state(dir: &str, files: &dyn Files) -> DataDirState {
    match files.entry(&format!("{dir}/{DATABASE}")).map(|entry| entry.kind) {
        Ok(FileKind::Bytes(length)) => {
            let number = length.saturating_sub(BASE_SIZE) / PAGE;
            DataDirState::Database(u16::try_from(number).unwrap_or_default())
        }
        Ok(FileKind::Text(_)) => DataDirState::RestoredSnapshot,
        _ => DataDirState::Empty,
    }
}

/// Returns the files of a data directory holding the database with this number.
pub fn files(number: u16) -> [(&'static str, Entry); 2] {
    let file = |length| Entry { kind: FileKind::Bytes(length), ..Entry::text("") }.with_mode(0o600);
    [(DATABASE, file(BASE_SIZE + u64::from(number) * PAGE)), (WAL, file(64_000_000))]
}

/// Writes the files of the database with this number into a data directory.
pub fn write(dir: &str, number: u16, files: &mut dyn Files) {
    for (name, entry) in self::files(number) {
        let path = format!("{dir}/{name}");
        let ends = path.match_indices('/').map(|(at, _)| at).skip(1);
        ends.for_each(|end| _ = files.create_dir(&path[..end]));
        _ = files.write(&path, entry.kind);
        _ = files.set_mode(&path, entry.mode);
    }
}
