//! What a report lists beside its result: what the test added, and what it does not cover.

use crate::words::{Words, both, push_new, say};
use orrery_i18n::{Lang, Texts};

/// The most names that one note shows.
const NAMES_MAX: usize = 3;

#[derive(Clone, Default)]
pub(crate) struct Notes {
    added: Vec<Words>,
    not_covered: Vec<Words>,
    /// The notes of which there is one for all objects of a kind: its template, kind and names.
    by_kind: Vec<(Texts, String, Vec<String>)>,
}

impl Notes {
    /// Notes something that the test has added or changed.
    pub(crate) fn add(&mut self, template: Texts, args: &[&str]) {
        push_new(&mut self.added, both(template, args));
    }

    /// Notes something that the result does not cover.
    pub(crate) fn leave_out(&mut self, template: Texts, args: &[&str]) {
        self.leave_out_words(both(template, args));
    }

    pub(crate) fn leave_out_words(&mut self, words: Words) {
        push_new(&mut self.not_covered, words);
    }

    /// Notes an object that the result does not cover.
    pub(crate) fn name(&mut self, template: Texts, kind: &str, name: &str) {
        match self.by_kind.iter_mut().find(|it| it.0 == template && it.1 == kind) {
            Some((.., names)) => push_new(names, name.to_owned()),
            None => self.by_kind.push((template, kind.to_owned(), vec![name.to_owned()])),
        }
    }

    pub(crate) fn added(&self, lang: Lang) -> Vec<String> {
        self.added.iter().map(|it| lang.pick(it).clone()).collect()
    }

    pub(crate) fn not_covered(&self, lang: Lang) -> Vec<String> {
        let by_kind = self.by_kind.iter().map(|(template, kind, names)| {
            let (shown, rest) = names.split_at(names.len().min(NAMES_MAX));
            let more = if rest.is_empty() { String::new() } else { format!(" (+{})", rest.len()) };
            say(lang, *template, &[&format!("{kind} {}{more}", shown.join(", "))])
        });
        by_kind.chain(self.not_covered.iter().map(|it| lang.pick(it).clone())).collect()
    }
}
