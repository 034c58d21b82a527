//! Opens a lab, passes on the reader's actions, and sends its state as JSON.

use std::sync::Arc;

use orrery_api::Value;
use orrery_cluster::Session;
use orrery_i18n::{Message, in_both, lab as texts, teaching};
use orrery_protocol::host::Change;
use orrery_tutorial::lab::{LabBlock, Loader, Part, PartKind};
use orrery_tutorial::runner::{CheckState, LabGrader, LabView, Notice};
use orrery_view::Bilingual;
use orrery_view::tutorial::{LabAction, TutorialChange};

use super::Tutorial;
use crate::playhead::Playhead;

/// What the page has been told of a lab, besides the texts, which do not change.
#[derive(PartialEq)]
pub(super) struct Sent {
    shown: usize,
    is_preparing: bool,
    states: Vec<CheckState>,
    notices: [Option<Notice>; 2],
}

impl Tutorial {
    /// Performs the reader's action. Returns the session to switch to, if the lab starts over.
    pub(super) fn act_in_lab(
        &mut self,
        action: LabAction,
        playhead: Playhead<'_>,
    ) -> Option<Session> {
        match action {
            LabAction::Open { folder, source } => {
                self.requested.clear();
                self.loading = Some((Loader::new(&folder), source));
                return self.load_lab(playhead);
            }
            LabAction::Show(part) => {
                self.runner.show_part(part);
                self.runner.review(playhead.session);
                self.clear_blocks(playhead.out);
            }
            LabAction::Check => self.runner.check_part(playhead.session),
            LabAction::Skip if self.runner.skip_setup_failures() => {
                self.clear_blocks(playhead.out);
                return self.start_setup(playhead);
            }
            LabAction::Skip => {}
        }
        self.play_lab(playhead);
        None
    }

    /// Asks for the files of the lab that is being read, or else shows it.
    pub(super) fn load_lab(&mut self, playhead: Playhead<'_>) -> Option<Session> {
        let (mut loader, mut source) = self.loading.take()?;
        let lab = match loader.load() {
            Ok(Some(lab)) => Arc::new(lab),
            Ok(None) => {
                self.loading = Some((loader, source));
                self.request_files(playhead.out);
                return None;
            }
            Err(error) => {
                playhead.out.push(Change::Tutorial(TutorialChange::Error(error)));
                return None;
            }
        };
        source.title.clone_from(&lab.title);
        lab.setup().clone_into(&mut self.page_setup);
        self.clear_blocks(playhead.out);
        if !self.runner.open_lab(lab, Some(source)) {
            return self.start_setup(playhead);
        }
        self.runner.review(playhead.session);
        // A session that opens in the past must not get a branch of its own accord.
        if playhead.session.is_at_head() {
            self.play_lab(playhead);
        }
        None
    }

    /// Runs the set-up scripts that are due, once the cluster is there, and the waiting blocks.
    pub(crate) fn play_lab(&mut self, playhead: Playhead<'_>) {
        if self.is_ready() {
            self.runner.prepare_lab(playhead.session);
        }
        self.play_blocks(playhead);
    }

    /// Sends the lab's state, if it has changed.
    pub(super) fn emit_lab(&mut self, session: &Session, out: &mut Vec<Change>) {
        let Some(mut view) = self.runner.lab_view(session) else { return };
        view.is_preparing |= self.is_setting_up();
        let sent = Sent {
            shown: view.shown,
            is_preparing: view.is_preparing,
            states: view.states.clone(),
            notices: [view.setup.clone(), view.check.clone()],
        };
        if self.sent_lab.as_ref() != Some(&sent) {
            let json = lab_value(&view, &self.learner).to_json();
            out.push(Change::Tutorial(TutorialChange::Lab(json)));
            self.sent_lab = Some(sent);
        }
    }
}

fn list(items: impl IntoIterator<Item = Value>) -> Value {
    Value::List(Arc::new(items.into_iter().collect()))
}

fn both(texts: &Bilingual) -> Value {
    list(texts.iter().map(|text| text.as_str().into()))
}

fn notice_value(notice: &Notice) -> Value {
    Value::map([
        ("sentence", both(&notice.sentence)),
        ("diagnosis", notice.diagnosis.as_ref().map(both).unwrap_or_default()),
        ("output", notice.output.as_str().into()),
    ])
}

fn block_value(LabBlock { block, is_inline, .. }: &LabBlock) -> Value {
    Value::map([
        ("language", block.language.as_str().into()),
        ("title", block.title.as_str().into()),
        ("lead", block.lead.as_str().into()),
        ("marks", block.marks.as_str().into()),
        ("text", block.text.as_str().into()),
        ("isInline", (*is_inline).into()),
    ])
}

fn part_value((part, state): (&Part, &CheckState)) -> Value {
    let kind = match part.kind {
        PartKind::Intro => "intro",
        PartKind::Step => "step",
        PartKind::Finish => "finish",
    };
    let state = match state {
        CheckState::None => "none",
        CheckState::Open => "open",
        CheckState::Running => "running",
        CheckState::Passed => "passed",
        CheckState::Failed => "failed",
        CheckState::Undecided => "undecided",
    };
    Value::map([
        ("kind", kind.into()),
        ("title", part.title.as_str().into()),
        ("state", state.into()),
    ])
}

fn lab_value(view: &LabView, learner: &str) -> Value {
    // The lab that a hand-in names must never become the teacher's copy.
    let grader = learner.is_empty().then(|| LabGrader::new(&view.lab).to_text());
    let hand_in =
        if learner.is_empty() { teaching::HAND_IN.into() } else { teaching::hand_in_of(learner) };
    let part = &view.lab.parts[view.shown];
    let activity: Option<Message> = match view.states[view.shown] {
        _ if view.is_preparing => Some(texts::PREPARING.into()),
        CheckState::Running => Some(texts::CHECKING.into()),
        _ => None,
    };
    Value::map([
        ("title", view.lab.title.as_str().into()),
        ("notes", list(view.lab.notes.iter().map(both))),
        ("parts", list(view.lab.parts.iter().zip(&view.states).map(part_value))),
        ("shown", Value::Int(view.shown as i64)),
        ("path", part.path.as_str().into()),
        ("markdown", part.markup.markdown.as_str().into()),
        ("blocks", list(part.markup.blocks.iter().map(block_value))),
        ("activity", activity.map(|it| both(&in_both(it))).unwrap_or_default()),
        ("setup", view.setup.as_ref().map(notice_value).unwrap_or_default()),
        ("grader", grader.map_or_default(Value::from)),
        ("handIn", both(&in_both(hand_in))),
        ("maySkip", view.may_skip.into()),
        ("check", view.check.as_ref().map(notice_value).unwrap_or_default()),
    ])
}
