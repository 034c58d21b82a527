//! Stored sessions: their format, and the rule for when one may replace another.
//!
//! Invariant: a session replaces only one whose edits it includes, so no tab overwrites the work
//! of another.

mod entry;
mod version;

pub use entry::Entry;
pub use orrery_view::review::fingerprint as hash;
pub use version::Version;

/// A session's document, with its entry in the store.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Session {
    pub entry: Entry,
    /// What the engine opens. That of a stored session is the fragment of a link.
    pub document: String,
}

/// The result of comparing a session with the stored one of the same ID.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verdict {
    Store,
    /// The store has all of its edits, or the user has deleted it since its last edit.
    Discard,
    /// Each of the two has edits that the other lacks.
    Conflict,
}

impl Session {
    /// Parses the stored form: the entry, a blank line and the document.
    pub fn parse(text: &str) -> Option<Self> {
        let (entry, document) = text.split_once("\n\n")?;
        Some(Self { entry: Entry::parse(entry)?, document: document.to_owned() })
    }

    /// Returns the stored form.
    pub fn to_text(&self) -> String {
        format!("{}\n{}", self.entry.to_text(), self.document)
    }

    /// Returns the session under an ID of its own, which later edits of the same writer get too.
    pub fn into_copy(mut self) -> Self {
        let origin = format!("{} {}", self.entry.id, self.entry.version.writer());
        self.entry.id = format!("{:x}", hash(&origin));
        self.entry.is_copy = true;
        self.entry.is_exam = false;
        self.entry.was_stored = false;
        self
    }
}

impl Entry {
    /// Decides what becomes of this session, given the one that is stored under its ID.
    pub fn verdict(&self, stored: Option<&Self>) -> Verdict {
        let Some(stored) = stored else {
            return if self.was_stored { Verdict::Discard } else { Verdict::Store };
        };
        let has_all = self.version.includes(&stored.version);
        let adds_nothing = stored.version.includes(&self.version);
        match (has_all, adds_nothing) {
            // With the same edits, the two differ only in the moment and the selection.
            (true, true) if self.saved_at < stored.saved_at => Verdict::Discard,
            (true, _) => Verdict::Store,
            (false, true) => Verdict::Discard,
            (false, false) => Verdict::Conflict,
        }
    }

    /// Returns whether this is the same session as `other`, and at least as new.
    pub fn supersedes(&self, other: &Self) -> bool {
        self.id == other.id && self.verdict(Some(other)) == Verdict::Store
    }
}

/// Returns the ID of the attempt at `task` in the exam that has these tasks.
pub fn attempt_id(tasks: &[impl AsRef<str>], task: &str) -> String {
    let names: Vec<&str> = tasks.iter().map(AsRef::as_ref).collect();
    format!("exam-{:x}-{task}", hash(&names.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the entry after an edit by each of these writers in turn.
    fn edited(writers: &[u64]) -> Entry {
        let mut entry = Entry::default();
        writers.iter().for_each(|writer| entry.note_edit(*writer));
        entry
    }

    #[test]
    fn a_session_replaces_only_what_it_includes() {
        let stored = edited(&[1, 1, 2]);
        for (writers, verdict) in [
            (&[1, 1, 2][..], Verdict::Store),
            (&[1, 1, 2, 2], Verdict::Store),
            (&[1, 1, 2, 3, 4], Verdict::Store),
            (&[1, 1], Verdict::Discard),
            (&[], Verdict::Discard),
            (&[1, 1, 1, 1, 1], Verdict::Conflict),
            (&[3], Verdict::Conflict),
        ] {
            assert_eq!(edited(writers).verdict(Some(&stored)), verdict, "{writers:?}");
        }
    }

    #[test]
    fn the_clock_decides_only_between_equal_versions() {
        let stored = Entry { saved_at: 9, ..edited(&[1]) };
        assert_eq!(edited(&[1]).verdict(Some(&stored)), Verdict::Discard);
        assert_eq!(edited(&[1, 1]).verdict(Some(&stored)), Verdict::Store);
    }

    #[test]
    fn only_an_edit_brings_a_deleted_session_back() {
        let mut entry = Entry { was_stored: true, ..edited(&[1]) };
        assert_eq!(entry.verdict(None), Verdict::Discard);
        entry.note_edit(1);
        assert_eq!(entry.verdict(None), Verdict::Store);
    }

    #[test]
    fn a_tab_that_is_many_writers_behind_still_overwrites_nothing() {
        let stored = edited(&(1..1000).collect::<Vec<_>>());
        assert!(stored.to_text().len() < 1000);
        assert_eq!(edited(&[1, 1]).verdict(Some(&stored)), Verdict::Conflict);
    }

    #[test]
    fn each_writer_has_one_copy() {
        let copy = |writers: &[u64]| {
            Session { entry: edited(writers), document: String::new() }.into_copy().entry
        };
        assert!(copy(&[1, 2, 2]).supersedes(&copy(&[1, 2])));
        assert_ne!(copy(&[1, 3]).id, copy(&[1, 2]).id);
    }

    #[test]
    fn the_stored_form_keeps_its_meaning() {
        let text = "orrery-session 1\nid exam-ID-a\nversion 1f:2 3:1\nsaved 1798000000000\n\
                    name 내 실습\nlesson a\ntitle A lesson\ncommand kubectl get pods\nexam\n\ns1.abc";
        let text = text.replace("ID", "af63dc4c8601ec8c");
        let session = Session::parse(&text).unwrap();
        assert_eq!(session.entry.id, attempt_id(&["a"], "a"));
        assert_eq!(session.entry.version, edited(&[31, 31, 3]).version);
        assert_eq!(session.entry.name, "내 실습");
        assert!(session.entry.is_exam && !session.entry.is_copy);
        assert_eq!(session.document, "s1.abc");
        assert_eq!(session.to_text(), text);
        assert_eq!(Session::parse(&text.replace("1f:2", "1f")), None);
    }

    #[test]
    fn a_name_cannot_add_a_field() {
        let entry = Entry { id: "a".into(), name: "b\n\nid c".into(), ..Entry::default() };
        let parsed = Entry::parse(&entry.to_text()).unwrap();
        assert_eq!(parsed, Entry { name: "b  id c".into(), ..entry });
    }
}
