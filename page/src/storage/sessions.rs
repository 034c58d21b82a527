//! The store of sessions: the database, and the writes that it has not confirmed yet.
//!
//! Invariant: a write stays pending until the database has it, and reads see pending writes. So a
//! tab works the same with storage that is full or blocked, for as long as it is open.

use leptos::prelude::*;

use super::{DEVICE, StorageError, TAB, database, journal, migration};
use crate::store::set_if_changed;
use orrery_sessions::{Entry, Session, Verdict};

/// Maximum number of sessions without edits. They only serve the browser's Back and Reload.
const UNEDITED_MAX: usize = 20;

/// A write that met other edits, and became a copy.
#[derive(Clone, PartialEq, Eq)]
pub struct Conflict {
    pub id: String,
    pub copy_id: String,
}

/// The store. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy, Default)]
pub struct SessionStore {
    /// The entry of each stored or pending session, newest first.
    pub entries: RwSignal<Vec<Entry>>,
    /// The reason why the last `sync` did not finish.
    pub error: RwSignal<Option<StorageError>>,
    pub last_conflict: RwSignal<Option<Conflict>>,
    pending: StoredValue<Vec<Session>>,
    /// Whether everything is being deleted, after which this tab stores nothing.
    is_closed: StoredValue<bool>,
}

/// Returns a number that no other tab draws.
pub fn random() -> u64 {
    (js_sys::Math::random() * (1u64 << 53) as f64) as u64
}

/// Returns a session with a new ID.
pub fn new_session(document: String) -> Session {
    Session { entry: Entry { id: format!("{:x}", random()), ..Entry::default() }, document }
}

impl SessionStore {
    /// Adds a pending write, for the next `sync`.
    pub fn put(self, session: Session) {
        if self.is_closed.try_get_value() != Some(false) {
            return;
        }
        self.pending.update_value(|pending| {
            let mut states = pending.iter().filter(|other| other.entry.id == session.entry.id);
            if states.any(|other| session.entry.verdict(Some(&other.entry)) == Verdict::Discard) {
                return;
            }
            // It takes the place of its older state, because the earlier write wins a conflict.
            match pending.iter_mut().find(|other| session.entry.supersedes(&other.entry)) {
                Some(older) => *older = session,
                None => pending.push(session),
            }
        });
    }

    /// Finishes the pending writes, and reads what other tabs have stored.
    pub async fn sync(self) {
        // What a closed tab has left was written first.
        let own = self.pending.try_update_value(std::mem::take).unwrap_or_default();
        let all = migration::sessions().into_iter().chain(journal::sessions()).chain(own);
        all.for_each(|session| self.put(session));
        let mut error = None;
        for session in self.pending() {
            error = self.write(session).await.err().or(error);
        }
        let stored = database::entries().await;
        let Some(known) = self.entries.try_get_untracked() else { return };
        set_if_changed(self.error, error.or(stored.as_ref().err().copied()));
        let mut entries = self.with_pending(stored.unwrap_or(known));
        let evicted = surplus(&entries);
        entries.retain(|entry| !evicted.contains(entry));
        set_if_changed(self.entries, entries);
        for entry in evicted {
            // The next `sync` tries again.
            _ = self.remove(&entry).await;
        }
    }

    fn pending(self) -> Vec<Session> {
        self.pending.try_get_value().unwrap_or_default()
    }

    /// Returns the entries as they will be after the pending writes, newest first.
    fn with_pending(self, mut entries: Vec<Entry>) -> Vec<Entry> {
        for Session { mut entry, .. } in self.pending() {
            let stored = entries.iter().find(|stored| stored.id == entry.id);
            if entry.verdict(stored) == Verdict::Store {
                entry.name = stored.map_or(entry.name, |stored| stored.name.clone());
                entries.retain(|other| other.id != entry.id);
                entries.push(entry);
            }
        }
        orrery_view::order::sort_by(&mut entries, |a, b| b.saved_at.cmp(&a.saved_at));
        entries
    }

    /// Writes a session that is still pending; after a conflict, as a copy.
    async fn write(self, mut session: Session) -> Result<(), StorageError> {
        let original = session.entry.clone();
        while self.pending().contains(&session) {
            let verdict = match database::write(&session).await {
                Err(_) if self.conflicts_with_pending(&session) => Verdict::Conflict,
                result => result?,
            };
            self.pending.update_value(|pending| pending.retain(|other| *other != session));
            if verdict != Verdict::Conflict {
                forget_if(&|other| original.supersedes(other) || session.entry.supersedes(other));
                break;
            }
            session = session.into_copy();
            self.put(session.clone());
            let conflict = Conflict { id: original.id.clone(), copy_id: session.entry.id.clone() };
            set_if_changed(self.last_conflict, Some(conflict));
        }
        Ok(())
    }

    /// Returns whether a session conflicts with a write that has been pending for longer.
    fn conflicts_with_pending(self, session: &Session) -> bool {
        let first = self.pending().into_iter().find(|other| other.entry.id == session.entry.id);
        first.is_some_and(|first| session.entry.verdict(Some(&first.entry)) == Verdict::Conflict)
    }

    /// Returns the entry of a session, as of the last `sync`.
    pub fn entry(self, id: &str) -> Option<Entry> {
        self.entries.try_with(|all| all.iter().find(|entry| entry.id == id).cloned())?
    }

    /// Returns the newest state of a session.
    pub async fn read(self, id: &str) -> Option<Session> {
        // A write that ends during the read is no longer pending afterwards.
        let pending = self.pending().into_iter().filter(|session| session.entry.id == id);
        let mut newest = database::read(id).await.ok().flatten();
        for session in pending {
            if newest.as_ref().is_none_or(|known| session.entry.supersedes(&known.entry)) {
                newest = Some(session);
            }
        }
        newest
    }

    /// Returns the pending sessions whose edits would be lost with this tab.
    pub fn unsaved(self) -> Vec<Session> {
        let mut sessions = self.pending();
        sessions.retain(|session| session.entry.version.has_edits() && !session.entry.was_stored);
        sessions
    }

    /// Copies the pending writes to the journal. Returns whether it has them all.
    pub fn write_journal(self) -> bool {
        // The user has been told that nothing is remembered.
        if self.error.get_untracked() == Some(StorageError::Blocked) {
            return false;
        }
        let failures = self.pending().iter().filter(|session| !journal::add(session)).count();
        failures == 0
    }

    /// Makes the copy the session, and the session a copy.
    pub async fn swap(self, conflict: &Conflict) -> Option<Session> {
        let stored = self.read(&conflict.id).await?;
        let copy = self.read(&conflict.copy_id).await?;
        let mut chosen = Session { entry: stored.entry.clone(), document: copy.document };
        chosen.entry.command.clone_from(&copy.entry.command);
        chosen.entry.note_edit(random());
        let mut other = stored;
        other.entry.note_edit(random());
        // Each step waits for the one before it, so the database never lacks either document.
        for session in [other.into_copy(), chosen.clone()] {
            self.put(session);
            self.sync().await;
            if self.error.get_untracked() == Some(StorageError::Failed) {
                return None;
            }
        }
        // A copy that stays does no harm.
        _ = self.delete(&copy.entry).await;
        Some(chosen)
    }

    pub async fn rename(self, id: &str, name: String) -> Result<(), StorageError> {
        // The session may still be pending.
        self.sync().await;
        database::rename(id, name).await?;
        self.sync().await;
        Ok(())
    }

    pub async fn delete(self, entry: &Entry) -> Result<(), StorageError> {
        self.remove(entry).await?;
        self.entries.update(|entries| entries.retain(|other| other.id != entry.id));
        // A pending write may fit now.
        self.sync().await;
        Ok(())
    }

    async fn remove(self, entry: &Entry) -> Result<(), StorageError> {
        let is_same = |it: &Entry| it.id == entry.id && entry.version.includes(&it.version);
        self.pending.update_value(|pending| pending.retain(|other| !is_same(&other.entry)));
        forget_if(&is_same);
        unless_blocked(database::delete(entry).await)
    }

    /// Deletes all that Orrery has stored in this browser. The page must reload afterwards,
    /// also after `Blocked`, which leaves only the database as it was.
    pub async fn clear(self) -> Result<(), StorageError> {
        self.is_closed.set_value(true);
        let pending = self.pending.try_update_value(std::mem::take).unwrap_or_default();
        let result = database::clear().await;
        if let Err(error) = unless_blocked(result) {
            self.is_closed.set_value(false);
            self.pending.set_value(pending);
            return Err(error);
        }
        DEVICE.clear();
        TAB.clear();
        result
    }

    pub fn is_closed(self) -> bool {
        self.is_closed.get_value()
    }
}

/// Returns the oldest sessions without edits. Exam tasks count apart, so that other sessions cannot
/// displace those of the last exam.
fn surplus(entries: &[Entry]) -> Vec<Entry> {
    let unedited = entries.iter().filter(|entry| !entry.version.has_edits());
    let tasks = unedited.clone().filter(|entry| entry.is_exam).skip(UNEDITED_MAX);
    let others = unedited.filter(|entry| !entry.is_exam).skip(UNEDITED_MAX);
    tasks.chain(others).cloned().collect()
}

/// Removes sessions from `localStorage`.
fn forget_if(is_obsolete: &dyn Fn(&Entry) -> bool) {
    journal::remove_if(is_obsolete);
    migration::remove_if(is_obsolete);
}

/// Takes a deletion for done where there is no database.
fn unless_blocked(result: Result<(), StorageError>) -> Result<(), StorageError> {
    if result == Err(StorageError::Blocked) { Ok(()) } else { result }
}
