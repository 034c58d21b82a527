//! Describes a lab as of the moment shown.

use std::sync::Arc;

use orrery_api::{Object, Resource};
use orrery_cluster::Session;
use orrery_diagnosis::Context;
use orrery_i18n::{Lang, Message, Texts, in_both, in_each, lab as texts};
use orrery_terminal::results::Results;
use orrery_view::Bilingual;

use super::attempt::{CHECK_TIME, SETUP_TIME};
use super::{LabRun, Report, Task};
use crate::lab::Lab;
use crate::runner::Runner;
use crate::runner::settling::{fault_of, objects};
use crate::runner::unsimulated::Refusal;

/// Maximum number of objects that are diagnosed for one check.
const SUSPECTS_MAX: usize = 300;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CheckState {
    /// The part has no check.
    None,
    Open,
    Running,
    Passed,
    Failed,
    /// The check needs something that the simulation lacks.
    Undecided,
}

/// How a set-up or a check has ended, in words.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Notice {
    pub sentence: Bilingual,
    pub diagnosis: Option<Bilingual>,
    pub output: String,
}

pub struct LabView {
    pub lab: Arc<Lab>,
    /// The index of the part shown.
    pub shown: usize,
    pub is_preparing: bool,
    /// The state of each part's check.
    pub states: Vec<CheckState>,
    /// What has gone wrong in the latest set-up that was not clean.
    pub setup: Option<Notice>,
    /// Whether that set-up could go on past what it was refused.
    pub may_skip: bool,
    /// The result of the check of the part shown.
    pub check: Option<Notice>,
}

/// Returns the first fault of an object that a check has read, or else of a node. Other faults
/// would be taken for the check's reason, and so would any beside an object that is missing.
pub(super) fn diagnose(results: &Results, session: &Session) -> Option<Bilingual> {
    if results.failures().iter().any(|it| it.not_found().is_some()) {
        return None;
    }
    let cluster = session.cluster();
    let context = Context { cluster, session: Some(session), lang: Lang::En, is_brief: true };
    let present = |read: &Object| context.get(read.resource(), read.namespace(), read.name());
    let read = results.reads().iter().filter_map(|it| present(&it.object));
    let nodes = objects(cluster, Resource::NODES);
    read.chain(nodes).take(SUSPECTS_MAX).find_map(|it| fault_of(it, session))
}

impl Notice {
    fn and(self, more: Option<Texts>) -> Self {
        let Some(more) = more else { return self };
        let joined = in_each(|lang| match &self.diagnosis {
            Some(first) => format!("{}\n{}", first[lang], more[lang]),
            None => more[lang].to_owned(),
        });
        Self { diagnosis: Some(joined), ..self }
    }
}

impl Report {
    fn notice(&self, sentence: Message) -> Notice {
        let diagnosis = self.diagnosis.clone();
        Notice { sentence: in_both(sentence), diagnosis, output: self.output.clone() }
    }

    /// Describes it as the end of a set-up that was not clean.
    pub fn as_setup(&self) -> Notice {
        self.notice(match (&self.refusal, self.code) {
            (Some(Refusal::Download(url)), _) => texts::setup_needs_download(url),
            (Some(Refusal::NotSimulated(what)), _) => texts::setup_not_simulated(what),
            (None, Some(code)) => texts::setup_failed(code),
            (None, None) => texts::setup_timed_out(SETUP_TIME.as_secs() / 60),
        })
    }

    /// Describes it as the end of a check.
    pub fn as_check(&self) -> Notice {
        self.notice(match (&self.refusal, self.code) {
            (Some(Refusal::Download(url)), _) => texts::check_needs_download(url),
            (Some(Refusal::NotSimulated(what)), _) => texts::check_not_simulated(what),
            (None, Some(0)) => texts::PASSED.into(),
            (None, Some(code)) if self.output.trim().is_empty() => texts::check_failed(code),
            (None, Some(_)) => texts::NOT_YET.into(),
            (None, None) => texts::check_timed_out(CHECK_TIME.as_secs()),
        })
    }
}

impl LabRun {
    /// Returns whether the simulation has refused something to a set-up.
    pub(in crate::runner) fn lacks_setup(&self, session: &Session) -> bool {
        let mut reports = self.preparations().into_iter().filter_map(|it| self.report(it, session));
        reports.any(|it| it.refusal.is_some())
    }

    fn check_state(&self, part: usize, session: &Session) -> CheckState {
        match self.report(Task::Check(part), session) {
            _ if self.lab.parts[part].check.is_empty() => CheckState::None,
            _ if self.is_under_way(Task::Check(part), session) => CheckState::Running,
            None => CheckState::Open,
            Some(report) if report.refusal.is_some() => CheckState::Undecided,
            Some(report) if report.is_clean() => CheckState::Passed,
            Some(_) => CheckState::Failed,
        }
    }
}

impl Runner {
    /// Describes the lab, if there is one and its files have been read.
    pub fn lab_view(&self, session: &Session) -> Option<LabView> {
        let run = self.lab.as_ref().filter(|it| !it.lab.parts.is_empty())?;
        let tasks = run.preparations();
        let mut reports = tasks.iter().filter_map(|it| Some((*it, run.report(*it, session)?)));
        let unclean = reports.rfind(|(_, report)| !report.is_clean());
        let may_skip = unclean.is_some_and(|(task, report)| {
            task == Task::Prepare(run.shown) && report.refusal.is_some() && report.code != Some(0)
        });
        let check = Task::Check(run.shown);
        let result = run.report(check, session).filter(|_| !run.is_under_way(check, session));
        let consequence =
            |report: &Report| report.refusal.as_ref().map(|_| texts::SETUP_IS_PARTIAL);
        let doubt = run.lacks_setup(session).then_some(texts::MAY_FOLLOW_FROM_SETUP);
        Some(LabView {
            lab: run.lab.clone(),
            shown: run.shown,
            is_preparing: tasks.iter().any(|it| run.is_under_way(*it, session)),
            states: (0..run.lab.parts.len()).map(|part| run.check_state(part, session)).collect(),
            setup: unclean.map(|(_, report)| report.as_setup().and(consequence(report))),
            may_skip: may_skip && !run.is_lenient,
            check: result.map(|report| report.as_check().and(doubt)),
        })
    }
}
