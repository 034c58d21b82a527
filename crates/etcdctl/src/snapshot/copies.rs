//! The copies of etcd's database that files stand for.
//!
//! Files of the terminal are text. The text of a file that stands for a copy is found again
//! wherever the file is moved or copied to.

use std::sync::Arc;

use orrery_api::{Stored, Str};
use orrery_etcd::Backup;
use orrery_sim::Map;

/// Where a data directory has its database.
pub const DATABASE: &str = "member/snap/db";
/// What else a restored one has.
pub const BESIDE: [&str; 2] = [
    "member/snap/0000000000000001-0000000000000001.snap",
    "member/wal/0000000000000000-0000000000000000.wal",
];

/// Copies, by the text of the files that stand for them.
#[derive(Clone, Debug, Default)]
pub struct Copies(Map<Str, Arc<Backup<Stored>>>);

/// What is in a file.
#[derive(Clone, Debug)]
pub enum Content {
    /// A copy.
    Whole(Arc<Backup<Stored>>),
    /// A copy of which parts were altered.
    Altered(Arc<Backup<Stored>>),
    /// Nothing that ends as a copy ends: the rest of one, or something else.
    Other,
}

impl Copies {
    /// Keeps a copy.
    pub fn keep(&mut self, copy: Arc<Backup<Stored>>) {
        self.0.insert(text_of(&copy), copy);
    }

    /// Forgets the copies that none of these files stands for.
    pub fn forget<'a>(&mut self, files: impl Iterator<Item = &'a Str>) {
        let kept: Vec<usize> = files.map(|file| file.len()).collect();
        let is_gone = |text: &&Str| !kept.contains(&text.len());
        let gone: Vec<Str> = self.0.keys().filter(is_gone).cloned().collect();
        gone.iter().for_each(|text| _ = self.0.remove(text));
    }

    /// What is in a file with this text. The hash of a copy stands at its end, so that only what
    /// has its length can be told to have been altered.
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

/// What a file shows that stands for a copy.
pub fn text_of(backup: &Backup<Stored>) -> Str {
    let status = backup.status();
    format!(
        "etcd snapshot hash={:08x} revision={} keys={} size={}\n",
        status.hash, status.revision, status.keys, status.bytes
    )
    .into()
}
