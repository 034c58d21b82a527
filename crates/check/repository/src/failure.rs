//! Why a part of a repository was not read. Units with one cause share a sentence.

use crate::reader::PATHS_MAX;
use orrery_finding_texts::stress as texts;
use orrery_lang::Message;
use orrery_load::words::push_new;

pub(crate) struct Failure {
    pub unit: String,
    pub cause: String,
    pub kind: FailureKind,
}

pub(crate) enum FailureKind {
    Unreadable,
    /// With the line that pipes in the real tool.
    Unrendered(String),
    /// With the keys of the chart's values.
    MissingValues(Vec<String>),
    Command,
}

impl Failure {
    pub(crate) fn unreadable(unit: &str, cause: &str) -> Self {
        Self { unit: unit.to_owned(), cause: cause.to_owned(), kind: FailureKind::Unreadable }
    }
}

/// Returns one sentence for each cause.
pub(crate) fn sentences(all: &[Failure]) -> Vec<Message> {
    let mut sentences = Vec::new();
    for (at, Failure { cause, kind, .. }) in all.iter().enumerate() {
        if all[..at].iter().any(|it| it.cause == *cause) {
            continue;
        }
        let mut units = Vec::new();
        all.iter().filter(|it| it.cause == *cause).for_each(|it| push_new(&mut units, &*it.unit));
        let units = texts::some_of(&units, PATHS_MAX);
        sentences.push(match kind {
            FailureKind::Unreadable => texts::unreadable_part(&units, cause),
            FailureKind::Unrendered(line) => texts::unrendered(&units, cause, line),
            FailureKind::MissingValues(keys) => {
                texts::missing_values(&units, &keys.join(", "), cause)
            }
            FailureKind::Command => texts::command_fails(&units, cause),
        });
    }
    sentences
}
