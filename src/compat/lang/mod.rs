//! The library's `Lang`.
//!
//! Earlier releases offered each message of the page as a method of `Lang`. A method must be in its
//! type's crate, and `orrery_lang` lies below the page's texts. So the library has a `Lang` of its
//! own, which it converts. No method is added.

mod labels;
mod messages;
mod renamed;
mod unshown;

use std::ops::Index;

use serde::{Deserialize, Serialize};

/// The language of a report or an error.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Lang {
    #[default]
    En,
    Ko,
}

impl Lang {
    /// Returns the language tag, such as `ko`.
    pub const fn tag(self) -> &'static str {
        self.internal().tag()
    }

    /// Returns the other language.
    pub const fn other(self) -> Self {
        Self::from_internal(self.internal().other())
    }

    /// Parses a language tag such as `ko-KR`.
    pub fn from_tag(tag: &str) -> Option<Self> {
        orrery_lang::Lang::from_tag(tag).map(Self::from_internal)
    }

    /// Chooses a page's language from `?lang=`, then the URL path (`/ko/`), then the browser's
    /// preference, and defaults to English.
    pub fn choose(query: Option<&str>, path: &str, preferred: &str) -> Self {
        Self::from_internal(orrery_lang::Lang::choose(query, path, preferred))
    }

    /// Returns this language's entry of an English and Korean pair.
    pub const fn pick<T>(self, texts: &[T; 2]) -> &T {
        self.internal().pick(texts)
    }

    /// Returns the same language for the internal crates.
    #[doc(hidden)]
    pub const fn internal(self) -> orrery_lang::Lang {
        match self {
            Self::En => orrery_lang::Lang::En,
            Self::Ko => orrery_lang::Lang::Ko,
        }
    }

    const fn from_internal(lang: orrery_lang::Lang) -> Self {
        match lang {
            orrery_lang::Lang::En => Self::En,
            orrery_lang::Lang::Ko => Self::Ko,
        }
    }
}

impl<T> Index<Lang> for [T] {
    type Output = T;

    /// Returns a language's entry of an English and Korean pair.
    fn index(&self, lang: Lang) -> &T {
        &self[lang.internal()]
    }
}
