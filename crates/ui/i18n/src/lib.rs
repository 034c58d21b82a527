//! Localization: the page's messages in English and Korean.
//!
//! Every message is defined with `texts!`, which has both texts side by side, so a missing
//! translation does not compile. Kubernetes' own output is never translated: fields, commands,
//! reasons and pod statuses.
//!
//! Korean follows the glossary of the Kubernetes documentation (파드, 노드, 디플로이먼트, 컨트롤
//! 플레인). Prose uses one spelling per kind; less common kinds stay in English. All sentences use
//! the polite style (…합니다); labels and buttons are short nouns.
//!
//! There is one module per part of the page. `story` describes events and command traces,
//! `diagnosis` has the sentences of *Why*, and `josa` picks Korean particles. `released` has the
//! methods of `Lang` that earlier releases offered, and the texts that the page does not show. A
//! shortened argument ends in `…`.

pub mod app;
pub mod app_faults;
pub mod application;
pub mod behavior;
pub mod blocks;
pub mod caption;
pub mod chrome;
pub mod compare;
#[doc(hidden)]
pub mod component;
pub mod course;
pub mod dashboards;
pub mod diagnosis;
pub mod dock;
pub mod document;
pub mod editor;
pub mod embed;
pub mod exam;
pub mod focus;
pub mod hints;
pub mod inspector;
pub mod josa;
pub mod layout;
pub mod machine;
pub mod manifests;
pub mod manual;
pub mod map;
mod message;
#[cfg(test)]
mod names_tests;
pub mod network;
pub mod operations;
pub mod overview;
pub mod panels;
pub mod pictures;
pub mod player;
pub mod pod_card;
pub mod pod_state;
pub mod raft;
pub mod raft_labels;
pub mod raft_steps;
pub mod raft_terms;
mod released;
pub mod repair;
pub mod rules;
pub mod sessions;
pub mod share;
pub mod shells;
pub mod stage;
pub mod stored;
pub mod story;
pub mod stress;
pub mod teaching;
mod texts;
pub mod timebar;
pub mod traffic;
pub mod usage;
pub mod workspace;

use serde::{Deserialize, Serialize};
use texts::texts;

pub use machine::ProblemKind;
pub use message::{Message, shorten};
pub use orrery_view::Bilingual;
pub use orrery_view::interned::Texts;

/// A language of the page.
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

/// Returns an English count with its regular noun: `1 pod`, `2 pods`.
fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// CodeMirror's phrases: its English key, then the Korean translation.
pub const EDITOR_PHRASES: [Texts; 26] = [
    ["Find", "찾기"],
    ["Replace", "바꿀 내용"],
    ["next", "다음"],
    ["previous", "이전"],
    ["all", "모두 선택"],
    ["match case", "대소문자 구분"],
    ["regexp", "정규식"],
    ["by word", "단어 단위"],
    ["replace", "바꾸기"],
    ["replace all", "모두 바꾸기"],
    ["close", "닫기"],
    ["current match", "현재 일치 항목"],
    ["on line", "행 번호"],
    ["replaced $ matches", "$곳을 바꿨습니다"],
    ["replaced match on line $", "$행에서 바꿨습니다"],
    ["Go to line", "행으로 이동"],
    ["go", "이동"],
    ["Completions", "자동 완성"],
    ["Diagnostics", "진단"],
    ["No diagnostics", "오류 없음"],
    ["Folded lines", "접힌 행"],
    ["Unfolded lines", "펼친 행"],
    ["Fold line", "접기"],
    ["Unfold line", "펼치기"],
    ["folded code", "접힌 부분"],
    ["Esc, then Tab leaves the editor", "편집기에서 나가려면 Esc, Tab"],
];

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
    fn english_counts_of_one_are_singular() {
        assert_eq!(crate::raft::summary(1, 1).text(Lang::En), "1 member, quorum 1");
        assert_eq!(crate::raft::summary(3, 2).text(Lang::En), "3 members, quorum 2");
        assert_eq!(crate::timebar::ready_of(0, 1).text(Lang::En), "0 of 1 pod ready");
        assert_eq!(crate::panels::record_rows(1).text(Lang::En), "1 row");
        assert_eq!(crate::stage::map_title(1, 1, 0).text(Lang::En), "1 master, 1 worker, 0 pods");
    }

    #[test]
    fn texts_come_in_the_order_of_the_languages() {
        let texts = ["nodes", "노드"];
        assert_eq!(*Lang::En.pick(&texts), "nodes");
        assert_eq!(*Lang::Ko.pick(&texts), "노드");
    }
}
