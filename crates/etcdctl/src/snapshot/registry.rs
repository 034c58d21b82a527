//! Snapshot files: maps placeholder text to etcd snapshots.
//!
//! Terminal files hold only text, so a snapshot file holds a placeholder. The snapshot is looked up
//! by that text and so survives moves and copies of the file.

use std::sync::Arc;

use orrery_api::{Stored, Str};
use orrery_etcd::Backup;
use orrery_sim::Map;

/// The database path within a data directory.
pub const DATABASE: &str = "member/snap/db";
/// The other files of a restored data directory.
pub const OTHER_RESTORED_FILES: [&str; 2] = [
    "member/snap/0000000000000001-0000000000000001.snap",
    "member/wal/0000000000000000-0000000000000000.wal",
];

/// Snapshots, keyed by their placeholder text.
#[derive(Clone, Debug, Default)]
pub struct SnapshotRegistry(Map<Str, Arc<Backup<Stored>>>);

/// The interpretation of a file as a snapshot.
#[derive(Clone, Debug)]
pub enum SnapshotFile {
    /// An intact snapshot.
    Intact(Arc<Backup<Stored>>),
    /// A snapshot with modified bytes.
    Corrupted(Arc<Backup<Stored>>),
    /// A truncated snapshot or an unrelated file.
    Invalid,
}

impl SnapshotRegistry {
    /// Registers a snapshot.
    pub fn insert(&mut self, snapshot: Arc<Backup<Stored>>) {
        self.0.insert(placeholder_text(&snapshot), snapshot);
    }

    /// Drops the snapshots whose placeholder has a length that none of `files` has.
    pub fn prune<'a>(&mut self, files: impl Iterator<Item = &'a Str>) {
        let kept: Vec<usize> = files.map(|file| file.len()).collect();
        let is_gone = |text: &&Str| !kept.contains(&text.len());
        let gone: Vec<Str> = self.0.keys().filter(is_gone).cloned().collect();
        gone.iter().for_each(|text| _ = self.0.remove(text));
    }

    /// Interprets a file's text. A snapshot ends with its hash, so only text of the same length is
    /// recognized as a corrupted one.
    pub fn read(&self, text: &str) -> SnapshotFile {
        if let Some(snapshot) = self.0.get(text) {
            return SnapshotFile::Intact(snapshot.clone());
        }
        let common =
            |original: &Str| original.bytes().zip(text.bytes()).filter(|(a, b)| a == b).count();
        let same_length = self.0.iter().filter(|(original, _)| original.len() == text.len());
        match same_length.max_by_key(|(original, _)| common(original)) {
            Some((_, snapshot)) => SnapshotFile::Corrupted(snapshot.clone()),
            None => SnapshotFile::Invalid,
        }
    }
}

/// Returns the placeholder text for a snapshot.
pub fn placeholder_text(backup: &Backup<Stored>) -> Str {
    let status = backup.status();
    format!(
        "etcd snapshot hash={:08x} revision={} keys={} size={}\n",
        status.hash, status.revision, status.keys, status.bytes
    )
    .into()
}
