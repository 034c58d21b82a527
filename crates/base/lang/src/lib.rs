//! Languages: `Lang`, and the `Message`s that exist in English and in Korean.
//!
//! `texts!` defines messages with both texts side by side, `josa` picks Korean particles, and
//! `amount` formats cores and bytes. The crate holds no message itself.
//!
//! Invariant: a missing translation or argument does not compile.

pub mod amount;
pub mod josa;
mod kinds;
mod message;
mod texts;

use serde::{Deserialize, Serialize};

pub use kinds::kind_name;
pub use message::{Markup, Message, shorten, uses_exactly};

/// A text in English and in Korean. Index it with a `Lang`.
pub type Bilingual<T = String> = [T; 2];

/// A constant text in English and in Korean.
pub type Texts = Bilingual<&'static str>;

/// A language in which Orrery speaks.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Lang {
    #[default]
    En,
    Ko,
}

impl Lang {
    /// Returns the language tag, for the `lang` attribute.
    pub const fn tag(self) -> &'static str {
        match self {
            Self::En => "en",
            Self::Ko => "ko",
        }
    }

    /// Returns the other language.
    pub const fn other(self) -> Self {
        match self {
            Self::En => Self::Ko,
            Self::Ko => Self::En,
        }
    }

    /// Parses a language tag such as `ko-KR`.
    pub fn from_tag(tag: &str) -> Option<Self> {
        let primary = tag.split(['-', '_']).next().unwrap_or_default();
        match primary.to_ascii_lowercase().as_str() {
            "en" => Some(Self::En),
            "ko" => Some(Self::Ko),
            _ => None,
        }
    }

    /// Chooses the page's language from `?lang=`, then the URL path (`/ko/`), then the browser's
    /// preference, and defaults to English.
    pub fn choose(query: Option<&str>, path: &str, preferred: &str) -> Self {
        let from_path = || path.split('/').find_map(Self::from_tag);
        (query.and_then(Self::from_tag))
            .or_else(from_path)
            .or_else(|| Self::from_tag(preferred))
            .unwrap_or_default()
    }

    /// Returns this language's entry of an English and Korean pair.
    pub const fn pick<T>(self, texts: &Bilingual<T>) -> &T {
        &texts[self as usize]
    }
}

/// Returns a value for each language.
pub fn in_each<T>(value: impl FnMut(Lang) -> T) -> Bilingual<T> {
    [Lang::En, Lang::Ko].map(value)
}

/// Returns a message in both languages, with every argument in full.
pub fn in_both(message: impl Into<Message>) -> Bilingual {
    let message = message.into();
    in_each(|lang| message.text(lang))
}

impl<T> std::ops::Index<Lang> for [T] {
    type Output = T;

    /// Returns a language's entry of an English and Korean pair.
    fn index(&self, lang: Lang) -> &T {
        &self[lang as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_language_overrides_the_browser_preference() {
        let check = |query, path, preferred, lang| {
            assert_eq!(Lang::choose(query, path, preferred), lang);
        };
        check(Some("ko"), "/en/", "en-US", Lang::Ko);
        check(None, "/orrery/ko/", "en-US", Lang::Ko);
        check(None, "/", "ko-KR", Lang::Ko);
        check(Some("fr"), "/", "de", Lang::En);
    }

    #[test]
    fn texts_come_in_the_order_of_the_languages() {
        let texts = ["nodes", "노드"];
        assert_eq!(*Lang::En.pick(&texts), "nodes");
        assert_eq!(*Lang::Ko.pick(&texts), "노드");
    }
}
