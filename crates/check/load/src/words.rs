//! Sentences in both languages, and the error that is made of one.

use std::fmt;

use orrery_lang::{Lang, Message};

pub use orrery_diagnosis::push_new;
pub use orrery_lang::{Bilingual as Words, in_both as both, in_each};

/// Returns a message in one language, in full.
pub fn say(lang: Lang, message: impl Into<Message>) -> String {
    message.into().text(lang)
}

/// The reason why a stress test cannot run. It displays in English.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Error(
    #[doc(hidden)] pub Words,
    /// The place with which it begins; empty if it names none.
    String,
);

impl From<Words> for Error {
    fn from(words: Words) -> Self {
        Self(words, String::new())
    }
}

impl Error {
    #[doc(hidden)]
    pub fn new(message: impl Into<Message>) -> Self {
        both(message).into()
    }

    /// Creates an error from a program's own message, which is never translated.
    #[doc(hidden)]
    pub fn verbatim(message: &str) -> Self {
        in_each(|_| message.trim_end().to_owned()).into()
    }

    /// Creates an error with a line for each sentence.
    #[doc(hidden)]
    pub fn lines<'a>(all: impl Iterator<Item = &'a Words> + Clone) -> Self {
        in_each(|lang| Vec::from_iter(all.clone().map(|it| it[lang].as_str())).join("\n")).into()
    }

    /// Puts the place of the error, such as `shop.yaml:12`, before its message.
    #[doc(hidden)]
    pub fn at(self, place: &str) -> Self {
        Self(self.0.map(|message| format!("{place}: {message}")), place.to_owned())
    }

    /// Returns whether its place is in a file or a folder.
    #[doc(hidden)]
    pub fn is_in(&self, path: &str) -> bool {
        self.1.strip_prefix(path).is_some_and(|it| it.is_empty() || it.starts_with([':', '/']))
    }

    /// Returns the message in a language.
    pub fn message(&self, lang: Lang) -> &str {
        &self.0[lang]
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.message(Lang::En))
    }
}

impl std::error::Error for Error {}
