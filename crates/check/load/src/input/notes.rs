//! What a report lists beside its result: what the test added, and what it does not cover.

use crate::words::{Words, both, push_new, say};
use orrery_finding_texts::stress::some_of;
use orrery_lang::{Lang, Message};

/// The most names that one note shows.
const NAMES_MAX: usize = 3;

/// Words a note, given the kind and the names of its objects.
pub(super) type Note = fn(&str) -> Message;

/// A note of which there is one for all objects of a kind.
#[derive(Clone)]
struct KindNote {
    note: Note,
    kind: String,
    names: Vec<String>,
}

impl KindNote {
    fn is(&self, note: Note, kind: &str) -> bool {
        self.kind == kind && (self.note)(kind) == note(kind)
    }
}

#[derive(Clone, Default)]
pub struct Notes {
    /// The Argo Rollouts whose pod template is not in the input.
    pub without_template: Vec<orrery_api::Key>,
    added: Vec<Words>,
    not_covered: Vec<Words>,
    guesses: Vec<Words>,
    not_tested: Vec<Words>,
    by_kind: Vec<KindNote>,
}

impl Notes {
    /// Notes something that the test has added or changed.
    pub fn add(&mut self, message: impl Into<Message>) {
        push_new(&mut self.added, both(message));
    }

    /// Notes something that the result does not cover.
    pub fn leave_out(&mut self, message: impl Into<Message>) {
        self.leave_out_words(both(message));
    }

    pub fn leave_out_words(&mut self, words: Words) {
        push_new(&mut self.not_covered, words);
    }

    /// Notes a guess that leaves out a check or decides a severity. It names its override.
    pub fn guess(&mut self, message: impl Into<Message>) {
        self.guess_words(both(message));
    }

    pub fn guess_words(&mut self, words: Words) {
        push_new(&mut self.guesses, words.clone());
        self.leave_out_words(words);
    }

    /// Takes back a guess.
    pub(super) fn withdraw_guess(&mut self, words: &Words) {
        self.guesses.retain(|it| it != words);
        self.not_covered.retain(|it| it != words);
    }

    /// Notes an object that the result does not cover.
    pub fn name(&mut self, note: Note, kind: &str, name: &str) {
        match self.by_kind.iter_mut().find(|it| it.is(note, kind)) {
            Some(known) => push_new(&mut known.names, name.to_owned()),
            None => self.by_kind.push(KindNote {
                note,
                kind: kind.to_owned(),
                names: vec![name.to_owned()],
            }),
        }
    }

    /// Adds the notes of another test of the same input.
    pub fn extend(&mut self, other: Self) {
        other.added.into_iter().for_each(|it| push_new(&mut self.added, it));
        other.not_covered.into_iter().for_each(|it| self.leave_out_words(it));
        other.guesses.into_iter().for_each(|it| self.guess_words(it));
        other.not_tested.into_iter().for_each(|it| self.not_tested_words(it));
        for KindNote { note, kind, names } in other.by_kind {
            names.iter().for_each(|name| self.name(note, &kind, name));
        }
    }

    /// Takes back what [`Self::name`] has noted.
    pub fn withdraw(&mut self, note: Note, kind: &str, name: &str) {
        self.by_kind.retain_mut(|known| {
            if known.is(note, kind) {
                known.names.retain(|it| it != name);
            }
            !known.names.is_empty()
        });
    }

    /// Notes a whole workload or unit that could not be tested.
    pub fn not_tested(&mut self, message: impl Into<Message>) {
        self.not_tested_words(both(message));
    }

    pub fn not_tested_words(&mut self, words: Words) {
        push_new(&mut self.not_tested, words);
    }

    pub fn untested(&self, lang: Lang) -> Vec<String> {
        self.not_tested.iter().map(|it| lang.pick(it).clone()).collect()
    }

    pub fn guesses(&self, lang: Lang) -> Vec<String> {
        self.guesses.iter().map(|it| lang.pick(it).clone()).collect()
    }

    pub fn added(&self, lang: Lang) -> Vec<String> {
        self.added.iter().map(|it| lang.pick(it).clone()).collect()
    }

    pub fn not_covered(&self, lang: Lang) -> Vec<String> {
        let by_kind = self.by_kind.iter().map(|KindNote { note, kind, names }| {
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            say(lang, note(&format!("{kind} {}", some_of(&names, NAMES_MAX))))
        });
        by_kind.chain(self.not_covered.iter().map(|it| lang.pick(it).clone())).collect()
    }
}
