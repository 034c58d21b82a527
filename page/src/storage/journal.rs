//! The journal: sessions in `localStorage` that the database has yet to confirm.
//!
//! A tab that closes cannot wait for IndexedDB, so it leaves its last write here. The next tab to
//! use the store finishes that write.

use super::DEVICE;
use orrery_sessions::{Entry, Session, hash};

const PREFIX: &str = "journal.";

/// Adds a session in place of its older states. Returns whether that succeeded.
pub fn add(session: &Session) -> bool {
    let name = format!("{PREFIX}{:x}", hash(&session.entry.to_text()));
    let is_added = DEVICE.put(&name, &session.to_text());
    if is_added {
        remove_if(&|other| *other != session.entry && session.entry.supersedes(other));
    }
    is_added
}

pub fn sessions() -> Vec<Session> {
    records().into_iter().map(|(_, session)| session).collect()
}

pub fn remove_if(is_obsolete: &dyn Fn(&Entry) -> bool) {
    for (name, session) in records() {
        if is_obsolete(&session.entry) {
            DEVICE.remove(&name);
        }
    }
}

fn records() -> Vec<(String, Session)> {
    let names = DEVICE.names().into_iter().filter(|name| name.starts_with(PREFIX));
    let read = |name: String| {
        let session = Session::parse(&DEVICE.find(&name)?)?;
        Some((name, session))
    };
    names.filter_map(read).collect()
}
