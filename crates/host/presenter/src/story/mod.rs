//! Stories: a command's trace, reduced to an outline that follows one pod.
//!
//! `lookahead` runs a copy of the session to learn what will happen, `pod` follows the pod there,
//! and `steps` words the result. A command without an outline is shown by its whole trace.
//!
//! Invariant: the session itself runs no further than the steps that were shown, and a story adds
//! neither a command nor a branch.

mod lookahead;
mod pod;
mod steps;

use std::sync::Arc;

use orrery_cluster::{Command, Limit, Session, Stepped};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::inspector::WalkthroughView;
use orrery_view::picture::Picture;
use orrery_view::story::StoryView;
use orrery_view::subject::Subject;

use lookahead::Lookahead;

/// The progress of a session toward the one Apply that plays its story unasked.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum FirstApply {
    /// The user has given no command yet.
    #[default]
    Unknown,
    Awaited,
    /// It is the latest command, and came after this many others.
    Sent(usize),
    /// It is over, or the session came with commands of its own.
    Past,
}

impl FirstApply {
    /// Notes an intent that is about to be handled.
    pub(crate) fn note(&mut self, intent: &Intent, session: &Session) {
        if !intent.is_command() {
            return;
        }
        let mut commands = session.commands().iter();
        *self = match self {
            Self::Sent(_) | Self::Past => Self::Past,
            Self::Unknown if commands.any(|it| is_line(&it.command)) => Self::Past,
            _ if matches!(intent, Intent::Apply { .. }) => Self::Sent(session.done().len()),
            _ => Self::Awaited,
        };
    }

    /// Starts the story of the first Apply, unless the user already has pods.
    pub(crate) fn story(self, session: &Session, picture: &Picture) -> Option<Story> {
        let Self::Sent(before) = self else { return None };
        let command = session.done().iter().rposition(|it| is_line(&it.command))?;
        let is_new = command >= before && picture.pods.values().all(|pod| pod.is_system());
        is_new.then(|| Story { is_first: true, ..Story::open(session, command as u32, true, true) })
    }
}

const fn is_line(command: &Command) -> bool {
    matches!(command, Command::Type { .. })
}

/// The open story.
pub(crate) struct Story {
    pub command: u32,
    /// Whether the first Apply started it.
    pub is_first: bool,
    pub was_playing: bool,
    /// The position to return to; `None` for the present.
    pub opened_at: Option<u64>,
    outline: Outline,
}

enum Outline {
    Pending(Box<Lookahead>),
    Known(Arc<WalkthroughView>),
    /// The command is selected, and the steps are those of its whole trace.
    Absent,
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
    pub(crate) fn open(
        session: &Session,
        command: u32,
        was_playing: bool,
        can_outline: bool,
    ) -> Self {
        let lookahead = can_outline.then(|| Lookahead::new(session, command as usize)).flatten();
        let is_in_past = !session.is_at_head() && !session.is_seeking();
        Self {
            command,
            is_first: false,
            was_playing,
            opened_at: is_in_past.then(|| session.cluster().moment().position),
            outline: lookahead.map_or(Outline::Absent, |it| Outline::Pending(Box::new(it))),
        }
    }

    /// Returns whether the story has an outline, or may yet get one.
    pub(crate) const fn has_outline(&self) -> bool {
        !matches!(self.outline, Outline::Absent)
    }

    pub(crate) fn outline(&self) -> Option<Arc<WalkthroughView>> {
        match &self.outline {
            Outline::Known(outline) => Some(outline.clone()),
            Outline::Pending(_) | Outline::Absent => None,
        }
    }

    pub(crate) fn drop_outline(&mut self) {
        self.outline = Outline::Absent;
    }

    pub(crate) fn view(&self) -> Arc<StoryView> {
        let steps = self.outline().map(|it| it.steps.clone()).unwrap_or_default();
        Arc::new(StoryView { command: self.command, steps })
    }

    /// Works on a pending outline for one slice, and returns whether that work is done.
    pub(crate) fn look_ahead(&mut self) -> Option<bool> {
        let Outline::Pending(lookahead) = &mut self.outline else { return None };
        let Some(steps) = lookahead.run_slice(self.is_first) else { return Some(false) };
        let outline = WalkthroughView { title: Default::default(), steps, is_ongoing: false };
        self.outline = match outline.steps.is_empty() {
            true => Outline::Absent,
            false => Outline::Known(Arc::new(outline)),
        };
        Some(true)
    }

    /// Returns how an intent ends the story, if it does.
    pub(crate) fn interruption(&self, intent: &Intent) -> Option<Interruption> {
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
            Intent::Select(None) if !self.has_outline() => return Some(Interruption::Return),
            Intent::Select(Some(subject)) => {
                let is_on_map =
                    matches!(subject, Subject::Object(_) | Subject::Place(_) | Subject::Message(_));
                !self.has_outline() || !is_on_map
            }
            Intent::Seek(to) => self.has_outline() && !matches!(to, SeekTo::Step(_)),
            Intent::Step { grain, .. } | Intent::SetGrain(grain) => {
                self.has_outline() && *grain != StepSize::Walkthrough
            }
            _ => false,
        };
        leaves.then_some(Interruption::Stay)
    }
}

/// Returns whether an intent shows that the user wants to read at their own pace.
pub(crate) const fn pauses(intent: &Intent) -> bool {
    matches!(
        intent,
        Intent::Pause
            | Intent::Step { .. }
            | Intent::Beat { .. }
            | Intent::Seek(_)
            | Intent::Select(Some(_))
            | Intent::Zoom(Some(_))
            | Intent::ZoomComponent(_)
    )
}

/// Moves to a position that may lie beyond the head. It is not sliced, because a frame on the way
/// would contradict the caption.
pub(crate) fn move_to(session: &mut Session, position: u64) {
    session.seek_position(position);
    while session.cluster().moment().position < position && handle_event(session) {}
}

/// Handles the next event. Returns whether there was one.
fn handle_event(session: &mut Session) -> bool {
    let limit = Limit { events: 1, time: Duration::from_secs(60) };
    session.step(orrery_timeline::StepSize::Message, limit) != Stepped::Nothing
}
