//! Stories: what followed from a command or an incident, as steps that can be played.
//!
//! `live` tells what has just happened while time runs on. To step through a story, `lookahead`
//! lets the narrator read a copy of the session to the story's end, and adds the `hops` of the
//! command's own requests and its `replication` in etcd. `first` decides which Apply plays unasked.
//! `write` follows one stored step into the members' logs, and `lesson` gives a narrated lesson its
//! beats. `exercise` does so for a lesson with tasks.
//!
//! Invariant: the session itself runs no further than the steps that were shown, and a story adds
//! neither a command nor a branch.

pub(crate) mod exercise;
mod first;
mod hops;
pub(crate) mod lesson;
pub(crate) mod live;
mod lookahead;
mod replication;
mod source_lines;
mod write;

use std::sync::Arc;

use orrery_cluster::{Limit, Session, Stepped};
use orrery_sim::{Duration, RecordId};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::story::StoryView;
use orrery_view::subject::Subject;
use orrery_view::walkthrough::Step;

pub(crate) use first::FirstApply;
use lookahead::Lookahead;
use write::Trace;

use crate::masters::entry::Followed;

/// The open story of a command, an incident or a write.
pub(crate) struct Story {
    pub subject: Subject,
    /// Whether an Apply started it unasked.
    pub is_first: bool,
    pub was_playing: bool,
    /// The position to return to; `None` for the present.
    pub opened_at: Option<u64>,
    /// The record from which the narrator has read it.
    pub first_record: RecordId,
    /// The entry that a write's story follows.
    pub entry: Option<Followed>,
    /// The story, and the step of it, from which a write's story was opened.
    pub outer: Option<(Box<Story>, usize)>,
    source: Option<Source>,
    view: Option<Arc<StoryView>>,
}

/// Where the steps come from, until they are shown.
enum Source {
    Lookahead(Box<Lookahead>),
    Known(Vec<Step>),
}

/// How a story ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Interruption {
    /// Time goes on as before the story.
    Return,
    /// The user goes on from the moment shown.
    Stay,
}

impl Story {
    /// Starts to work a story out; `None` if the session has no such subject.
    pub(crate) fn open(
        session: &Session,
        subject: Subject,
        was_playing: bool,
        hides_causes: bool,
    ) -> Option<Self> {
        let (source, entry) = match subject {
            Subject::Write(revision) | Subject::WriteMessages(revision) => {
                let trace = Trace::of(session, revision)?;
                let is_staged = matches!(subject, Subject::Write(_));
                (
                    Source::Known(if is_staged { trace.stages() } else { trace.messages() }),
                    Some(trace.entry),
                )
            }
            _ => (
                Source::Lookahead(Box::new(Lookahead::new(session, &subject, hides_causes)?)),
                None,
            ),
        };
        let is_in_past = !session.is_at_head() && !session.is_seeking();
        Some(Self {
            subject,
            is_first: false,
            was_playing,
            opened_at: is_in_past.then(|| session.cluster().moment().position),
            first_record: RecordId::NONE,
            entry,
            outer: None,
            source: Some(source),
            view: None,
        })
    }

    /// Makes it the story of an Apply, which plays only if that makes a pod.
    pub(crate) fn unasked(self) -> Self {
        Self { is_first: true, ..self }
    }

    /// Returns the steps, once they are known. There may be none.
    pub(crate) fn view(&self) -> Option<Arc<StoryView>> {
        self.view.clone()
    }

    /// Works on the steps for one slice, and returns whether that work is done.
    pub(crate) fn look_ahead(&mut self) -> Option<bool> {
        if let Source::Lookahead(lookahead) = self.source.as_mut()?
            && !lookahead.run_slice()
        {
            return Some(false);
        }
        let steps = match self.source.take()? {
            Source::Known(steps) => steps,
            Source::Lookahead(lookahead) => {
                self.first_record = lookahead.first_record();
                let is_wanted = !self.is_first || lookahead.has_made_pod();
                if is_wanted { lookahead.into_steps() } else { Vec::new() }
            }
        };
        self.view = Some(Arc::new(StoryView { subject: self.subject.clone(), steps }));
        Some(true)
    }
}

/// Returns how an intent ends an open story, if it does.
pub(crate) fn interruption(intent: &Intent) -> Option<Interruption> {
    let leaves = match intent {
        _ if intent.is_command() => return Some(Interruption::Return),
        Intent::Save { .. }
        | Intent::Interrupt
        | Intent::Shell(_, ShellInput::Interrupt)
        | Intent::Seek(SeekTo::Now)
        | Intent::SkipAhead(_)
        | Intent::Branch(_)
        | Intent::Open(_)
        | Intent::Import(_)
        | Intent::Bench(true)
        | Intent::Network(true)
        | Intent::Troupe(_)
        | Intent::Player(_)
        | Intent::Tutorial(_) => return Some(Interruption::Return),
        Intent::Select(Some(subject)) => {
            let is_on_map =
                matches!(subject, Subject::Object(_) | Subject::Place(_) | Subject::Message(_));
            !is_on_map && !subject.is_story()
        }
        Intent::Seek(to) => !matches!(to, SeekTo::Step(_)),
        Intent::Step { grain, .. } | Intent::SetGrain(grain) => *grain != StepSize::Walkthrough,
        _ => false,
    };
    leaves.then_some(Interruption::Stay)
}

/// Moves to a position that may lie beyond the head. It is not sliced, because a frame on the way
/// would contradict the caption.
pub(crate) fn move_to(session: &mut Session, position: u64) {
    if session.cluster().moment().position != position || session.is_seeking() {
        session.seek_position(position);
    }
    while session.cluster().moment().position < position && handle_event(session) {}
}

/// Handles the next event. Returns whether there was one.
fn handle_event(session: &mut Session) -> bool {
    let limit = Limit { events: 1, time: Duration::from_secs(60) };
    session.step(orrery_timeline::StepSize::Message, limit) != Stepped::Nothing
}
