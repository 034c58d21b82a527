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
pub const BESIDE: [&str; 2] = [
    "member/snap/0000000000000001-0000000000000001.snap",
    "member/wal/0000000000000000-0000000000000000.wal",
];

/// Snapshots, keyed by their placeholder text.
#[derive(Clone, Debug, Default)]
pub struct Copies(Map<Str, Arc<Backup<Stored>>>);

/// The interpretation of a file as a snapshot.
#[derive(Clone, Debug)]
pub enum Content {
    /// An intact snapshot.
    Whole(Arc<Backup<Stored>>),
    /// A snapshot with modified bytes.
    Altered(Arc<Backup<Stored>>),
    /// A truncated snapshot or an unrelated file.
    Other,
}

impl Copies {
    /// Registers a snapshot.
    pub fn keep(&mut self, copy: Arc<Backup<Stored>>) {
        self.0.insert(text_of(&copy), copy);
    }

    /// Drops the snapshots whose placeholder has a length that none of `files` has.
    pub fn forget<'a>(&mut self, files: impl Iterator<Item = &'a Str>) {
        let kept: Vec<usize> = files.map(|file| file.len()).collect();
        let is_gone = |text: &&Str| !kept.contains(&text.len());
        let gone: Vec<Str> = self.0.keys().filter(is_gone).cloned().collect();
        gone.iter().for_each(|text| _ = self.0.remove(text));
    }

    /// Interprets a file's text. A snapshot ends with its hash, so only text of the same length is
    /// recognized as a corrupted one.
    pub fn read(&self, text: &str) -> Content {
        if let Some(copy) = self.0.get(text) {
            return Content::Whole(copy.clone());
        }
        let common = |whole: &Str| whole.bytes().zip(text.bytes()).filter(|(a, b)| a == b).count();
        let alike = self.0.iter().filter(|(whole, _)| whole.len() == text.len());
        match alike.max_by_key(|(whole, _)| common(whole)) {
            Some((_, copy)) => Content::Altered(copy.clone()),
            None => Content::Other,
        }
    }
}

/// Returns the placeholder text for a snapshot.
pub fn text_of(backup: &Backup<Stored>) -> Str {
    let status = backup.status();
    format!(
        "etcd snapshot hash={:08x} revision={} keys={} size={}\n",
        status.hash, status.revision, status.keys, status.bytes
    )
    .into()
}
