//! Localization: the page's messages in English and Korean.
//!
//! `texts!` has both texts side by side, so a missing translation does not compile. Kubernetes' own
//! output is never translated: fields, commands, reasons and pod statuses.
//!
//! Korean follows the glossary of the Kubernetes documentation (파드, 노드, 디플로이먼트, 컨트롤
//! 플레인). Prose uses one spelling per kind; less common kinds stay in English. All sentences use
//! the polite style (…합니다); labels and buttons are short nouns.
//!
//! There is one module per part of the page, and `story` describes events and command traces.
//! `Lang` and the findings' texts are re-exported, so the user interface has one source of words.

pub mod app;
pub mod behavior;
pub mod blocks;
pub mod caption;
pub mod chrome;
#[doc(hidden)]
pub mod close_up;
pub mod cluster;
pub mod compare;
pub mod course;
pub mod dashboards;
pub mod dock;
pub mod document;
pub mod editor;
pub mod embed;
pub mod exam;
pub mod focus;
pub mod inspector;
pub mod lab;
pub mod layout;
pub mod manifests;
pub mod manual;
pub mod map;
pub mod masters;
#[cfg(test)]
mod names_tests;
pub mod narrator;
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
pub mod roles;
mod sentence;
pub mod sessions;
pub mod share;
pub mod shells;
pub mod spread;
pub mod stored;
pub mod story;
pub mod teaching;
pub mod timebar;
pub mod traffic;
pub mod usage;
pub mod workspace;

use orrery_lang::texts;

pub use orrery_finding_texts::machine::ProblemKind;
pub use orrery_finding_texts::{app_faults, application, diagnosis, hints, machine, stress};
pub use orrery_lang::{Bilingual, Lang, Message, Texts, in_both, in_each, josa, shorten};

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
    fn english_counts_of_one_are_singular() {
        assert_eq!(crate::raft::summary(1, 1).text(Lang::En), "1 member, quorum 1");
        assert_eq!(crate::raft::summary(3, 2).text(Lang::En), "3 members, quorum 2");
        assert_eq!(crate::timebar::ready_of(0, 1).text(Lang::En), "0 of 1 pod ready");
        assert_eq!(crate::panels::record_rows(1).text(Lang::En), "1 row");
        assert_eq!(crate::cluster::map_title(1, 1, 0).text(Lang::En), "1 master, 1 worker, 0 pods");
    }
}
