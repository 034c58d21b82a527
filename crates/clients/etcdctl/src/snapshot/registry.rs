//! Database files: snapshots, and the `member/snap/db` of data directories.
//!
//! Such a file has a size but no contents. Each database gets a size of its own, close to the real
//! one, by which it is found again after any move or copy.

use std::sync::Arc;

use orrery_api::Stored;
use orrery_etcd::initial_cluster::InitialCluster;
use orrery_etcd::{Backup, Disk};
use orrery_sim::{Map, SharedSort};
use orrery_userland::files::{Entry, FileKind};

/// The database path within a data directory.
pub const DATABASE: &str = "member/snap/db";
/// The write-ahead log's path within a data directory, and its preallocated size.
pub const WAL: (&str, u64) = ("member/wal/0000000000000000-0000000000000000.wal", 64_000_000);
/// The segment that a running member allocates in advance.
pub const NEXT_WAL: (&str, u64) = ("member/wal/0.tmp", WAL.1);
/// The Raft snapshot that a restored data directory starts from, and its size.
pub const RAFT_SNAPSHOT: (&str, u64) =
    ("member/snap/0000000000000001-0000000000000001.snap", 7_000);

/// The number of snapshots that are kept without a file, since an archive or a pod may have one.
const ARCHIVED_MAX: usize = 16;
const PAGE: u64 = 4096;
/// The size of the SHA-256 at the end of a snapshot.
const HASH_BYTES: u64 = 32;
/// The step by which a member's file grows.
pub const GROWTH: u64 = 16 * PAGE;

/// What a database file holds.
#[derive(Clone, Debug)]
pub enum Database {
    /// The result of `etcdctl snapshot save`.
    Snapshot(Arc<Backup<Stored>>),
    /// The result of `etcdutl snapshot restore`, with its flags unless they were not checked.
    Restored(Arc<Backup<Stored>>, Option<Arc<InitialCluster>>),
    /// The data of a member that has run.
    Member(Arc<Disk<Stored>>),
}

impl Database {
    /// Returns the keys and leases.
    pub fn backup(&self) -> Arc<Backup<Stored>> {
        match self {
            Self::Snapshot(backup) | Self::Restored(backup, _) => backup.clone(),
            Self::Member(disk) => disk.backup().into(),
        }
    }

    /// Returns the smallest size that its file may have. An odd number of pages is unlikely to be
    /// the size of another file.
    fn size_min(&self) -> u64 {
        let odd_pages = |bytes: u64| (bytes.div_ceil(PAGE) | 1) * PAGE;
        match self {
            Self::Snapshot(backup) => odd_pages(backup.bytes()) + HASH_BYTES,
            Self::Restored(backup, _) => odd_pages(backup.bytes()),
            Self::Member(disk) => odd_pages(disk.db_bytes().next_multiple_of(GROWTH)),
        }
    }
}

/// The databases, by the size of their files.
#[derive(Clone, Debug, Default)]
pub struct SnapshotRegistry(Map<u64, Database>);

/// The interpretation of a file as a database.
#[derive(Clone, Debug)]
pub enum SnapshotFile {
    Intact(Database),
    /// A database with modified bytes.
    Corrupted(Database),
    /// A truncated database or an unrelated file.
    Invalid,
}

impl SnapshotRegistry {
    /// Registers a database, and returns the size that its file must have.
    pub fn insert(&mut self, database: Database) -> u64 {
        let mut size = database.size_min();
        while self.0.contains_key(&size) {
            size += 2 * PAGE;
        }
        self.0.insert(size, database);
        size
    }

    pub fn get(&self, size: u64) -> Option<&Database> {
        self.0.get(&size)
    }

    /// Replaces the database behind the files of this size.
    pub fn update(&mut self, size: u64, database: Database) {
        self.0.insert(size, database);
    }

    /// Drops the databases that no file of these sizes holds, except the latest snapshots.
    pub fn prune(&mut self, sizes: impl Iterator<Item = u64>) {
        let snapshot = |(size, database): (&u64, &Database)| match database {
            Database::Snapshot(backup) => Some((backup.status().revision, *size)),
            _ => None,
        };
        let mut snapshots: Vec<(u64, u64)> = self.0.iter().filter_map(snapshot).collect();
        snapshots.shared_sort();
        let latest = snapshots.iter().rev().take(ARCHIVED_MAX).map(|(_, size)| *size);
        let kept = sizes.chain(latest).filter_map(|size| Some((size, self.0.get(&size)?.clone())));
        self.0 = kept.collect();
    }

    /// Interprets a file. One that went through a pipe consists of zeros.
    pub fn read(&self, file: &Entry) -> SnapshotFile {
        let Some(database) = self.0.get(&file.size()).filter(|_| !file.is_dir()).cloned() else {
            return SnapshotFile::Invalid;
        };
        match file.kind.pieces().iter().all(|piece| piece.bytes().all(|byte| byte == 0)) {
            true => SnapshotFile::Intact(database),
            false => SnapshotFile::Corrupted(database),
        }
    }
}

/// Returns a file of etcd that has this size.
pub fn file(size: u64) -> Entry {
    Entry { kind: FileKind::Bytes(size), ..Entry::text("") }.with_mode(0o600)
}
