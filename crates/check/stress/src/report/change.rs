//! Sums up what the test of a change does not count.

use crate::StressTest;
use crate::baseline::Standing;
use crate::cause::Cause;
use orrery_finding_texts::stress::{count, since as texts, some_of, workloads};
use orrery_lang::{Lang, Message};
use orrery_load::words::{push_new, say};
use orrery_report::ChangeSummary;

/// The most findings, units or objects that a sentence names.
const NAMES_MAX: usize = 3;

#[derive(Default)]
pub(crate) struct Tally {
    pub unchanged_units: u32,
    pub new_units: Vec<String>,
    pub gone_units: Vec<String>,
    old: Vec<String>,
    fixed: Vec<String>,
    removed: Vec<String>,
    untouched_workloads: u32,
    /// The changed objects of the units in which nothing ran.
    idle_objects: Vec<String>,
    pub has_changes: bool,
    pub caveats: Vec<Message>,
}

impl Tally {
    pub(crate) fn add(&mut self, test: &StressTest) {
        self.has_changes |= !test.tables.is_empty();
        let Some(baseline) = &test.baseline else { return };
        baseline.removed.iter().for_each(|it| push_new(&mut self.removed, it.clone()));
        if test.tables.is_empty() {
            self.unchanged_units += u32::from(baseline.changed.is_empty());
            baseline.changed.iter().for_each(|it| push_new(&mut self.idle_objects, it.clone()));
            return;
        }
        self.untouched_workloads += baseline.untouched as u32;
        let name = |at: usize, cause: Cause| format!("{}:{}", cause.name(), test.names[at].shown);
        for (at, cause) in test.all_findings() {
            if test.standing(at, cause) == Standing::Old {
                self.old.push(name(at, cause));
            }
        }
        self.fixed.extend(baseline.fixed().map(|(at, cause)| name(at, cause)));
    }

    /// `is_complete` says whether every part of both versions was read.
    pub(crate) fn finish(self, is_complete: bool, lang: Lang) -> ChangeSummary {
        let findings = |all: &[String]| count(lang, all.len(), texts::findings);
        let mut sentences: Vec<Message> = Vec::new();
        let mut list = |all: &[String], word: &dyn Fn(&str) -> Message| {
            let names: Vec<&str> = all.iter().map(String::as_str).collect();
            sentences.extend((!all.is_empty()).then(|| word(&some_of(&names, NAMES_MAX))));
        };
        list(&self.old, &|names| texts::old_findings(&findings(&self.old), names));
        list(&self.fixed, &|names| texts::fixed_findings(&findings(&self.fixed), names));
        list(&self.removed, &texts::shuts_down);
        list(&self.new_units, &|names| match names {
            "." => texts::ALL_NEW.into(),
            _ => texts::new_units(names),
        });
        list(&self.gone_units, &texts::gone_units);
        list(&self.idle_objects, &texts::reaches_nothing);
        let units = count(lang, self.unchanged_units as usize, texts::units);
        let workloads = count(lang, self.untouched_workloads as usize, workloads);
        sentences.extend(match (self.unchanged_units, self.untouched_workloads) {
            _ if is_complete && !self.has_changes && sentences.is_empty() => {
                Some(texts::NOTHING_CHANGED.into())
            }
            (0, 0) => None,
            (_, 0) => Some(texts::skipped(&units)),
            (0, _) => Some(texts::skipped(&workloads)),
            _ => Some(texts::skipped(&say(lang, texts::both_counts(&units, &workloads)))),
        });
        sentences.extend(self.caveats);
        filled!(ChangeSummary {
            summary: Vec::from_iter(sentences.into_iter().map(|it| say(lang, it))).join(" "),
            old: self.old,
            fixed: self.fixed,
            unchanged_units: self.unchanged_units,
            untouched_workloads: self.untouched_workloads,
        })
    }
}
