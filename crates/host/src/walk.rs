//! Walking through the story of a command, or what a script tells, step by step.
//!
//! The next step may not have happened yet: then time runs until it has. A story that plays walks
//! by itself, and each step is told for as long as the others, however close together they were.

use orrery_sim::{Duration, Time};
use orrery_view::clock::Grain;
use orrery_view::flight::{Flight, StepView};
use orrery_view::host::{Change, Notice, Slice};
use orrery_view::intent::Intent;
use orrery_view::subject::Subject;
use orrery_view::telling::{Stand, Step, Told, neighbour, present};

use super::drive::Work;
use super::host::EngineHost;

/// How long time runs for a next step that may never come.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// How long a step is told when a story plays at the speed of real time.
const TOLD_FOR: Duration = Duration::from_secs(4);
/// Messages of a step that are drawn.
const FLIGHTS_MAX: usize = 6;

/// Whoever walks by more than one press of a button.
#[derive(Clone, Copy, Debug, Default)]
pub struct Walk {
    /// The step that one went to.
    chosen: Option<usize>,
    /// The next step, while it is waited for.
    awaited: Option<Awaited>,
    /// How long the present step is still told, while a story plays.
    told_for: Option<Duration>,
}

/// A next step that is waited for.
#[derive(Clone, Copy, Debug)]
struct Awaited {
    /// How many steps there were.
    steps: usize,
    /// Until when; none while a story plays.
    until: Option<Time>,
}

impl EngineHost {
    /// Goes on to the next step of the story, or back to the one before.
    pub(super) fn walk(&mut self, back: bool) {
        let Some(story) = self.inspector.story(&self.session) else { return };
        let mut stand = self.stand();
        if let Some(at) =
            present(&story.steps, stand).filter(|_| self.inspector.request().is_some())
        {
            // A request is read as a whole: who goes back from its end wants the step before that.
            stand = Stand { position: story.steps[at].position, step: Some(at) };
        }
        let Some(to) = neighbour(&story.steps, stand, back) else { return };
        match story.steps.get(to) {
            Some(_) => self.go_to(to),
            None if story.goes_on => self.wait_for_step(to),
            None => self.out.push(Change::Notice(Notice::NothingAhead)),
        }
    }

    /// Goes to a step of the story.
    pub(super) fn go_to(&mut self, to: usize) {
        let Some(story) = self.inspector.story(&self.session) else { return };
        let Some(step) = story.steps.get(to) else { return };
        let is_here = step.branch.is_none() && step.position == self.stand().position;
        if !is_here || self.work != Work::Rest {
            self.seek(step.place());
        }
        self.walk.chosen = Some(to);
    }

    /// Where one stands among the steps of the story.
    pub(super) fn stand(&self) -> Stand {
        Stand { position: self.session.cluster().moment().position, step: self.walk.chosen }
    }

    /// One stands at no step in particular.
    pub(super) fn leave_step(&mut self) {
        self.walk.chosen = None;
    }

    /// Lets time run until there are more than so many steps. Whoever asks for the next one need
    /// not see again what is known to hold none.
    fn wait_for_step(&mut self, steps: usize) {
        let until = (!self.is_telling()).then(|| {
            self.session.seek_head();
            self.session.settle();
            self.session.cluster().now() + WAIT_MAX
        });
        self.walk.awaited = Some(Awaited { steps, until });
        self.step_from = None;
        self.work = Work::Play;
    }

    /// Holds time at the step that was waited for, once it has happened. Says whether it goes
    /// there.
    pub(super) fn arrive(&mut self) -> bool {
        let Some(Awaited { steps, until }) = self.walk.awaited else { return false };
        let story = match self.work {
            Work::Play => self.inspector.story(&self.session),
            // Somebody wants something else.
            _ => None,
        };
        let Some(story) = story else {
            self.walk.awaited = None;
            return false;
        };
        if story.steps.len() > steps {
            self.walk.awaited = None;
            self.go_to(steps);
            return true;
        }
        if until.is_some_and(|until| self.session.cluster().now() > until) {
            self.walk.awaited = None;
            self.work = Work::Rest;
            self.out.push(Change::Notice(Notice::NothingAhead));
        }
        false
    }

    /// Whether a story plays by itself.
    pub(super) fn is_telling(&self) -> bool {
        self.walk.told_for.is_some()
    }

    /// Has a story play by itself, if one is walked through and there is more of it. Says whether
    /// it does.
    pub(super) fn begin_telling(&mut self) -> bool {
        let begins = self.grain == Grain::Beat && self.is_more_to_tell();
        if begins && !self.is_telling() {
            self.walk.told_for = Some(Duration::ZERO);
            self.work = Work::Rest;
        }
        begins
    }

    fn is_more_to_tell(&mut self) -> bool {
        let Some(story) = self.inspector.story(&self.session) else { return false };
        let next = neighbour(&story.steps, self.stand(), false);
        story.goes_on || next.is_some_and(|next| next < story.steps.len())
    }

    /// Tells the present step of a story that plays for a while more, or goes on to the next one;
    /// none when something else is to be done.
    pub(super) fn tell_on(&mut self, owed: Duration) -> Option<Slice> {
        let left = self.walk.told_for.filter(|_| self.work == Work::Rest)?;
        if left > owed {
            self.walk.told_for = Some(left - owed);
            return Some(Slice { simulated: owed, ..Slice::default() });
        }
        let goes_on = self.is_more_to_tell();
        self.walk.told_for = goes_on.then_some(TOLD_FOR);
        if goes_on {
            self.walk(false);
        }
        self.moved = true;
        Some(Slice { simulated: left, busy: goes_on, ..Slice::default() })
    }

    /// Whoever does something while a story plays takes over from it, and time runs on.
    pub(super) fn take_over(&mut self, intent: &Intent) {
        let only_looks = matches!(
            intent,
            Intent::Play
                | Intent::SetSpeed(_)
                | Intent::Check { .. }
                | Intent::Complete(_)
                | Intent::Save { .. }
                | Intent::Stream(_)
                | Intent::Bench(_)
                | Intent::Network(_)
                | Intent::Rules(_)
                | Intent::Fold(_)
                | Intent::Compare(_)
        );
        if self.is_telling() && !only_looks {
            let goes_elsewhere =
                matches!(intent, Intent::Step { .. } | Intent::Beat { .. } | Intent::Seek(_));
            self.work = if goes_elsewhere { Work::Rest } else { Work::Play };
            self.walk = Walk::default();
        }
    }

    /// The step of the story at which one stands, while time is held.
    pub(super) fn present_step(&mut self) -> Option<Step> {
        if self.work != Work::Rest {
            return None;
        }
        let story = self.inspector.story(&self.session)?;
        let at = present(&story.steps, self.stand())?;
        story.steps.get(at).cloned()
    }

    /// What a step did, as the stage shows it.
    pub(super) fn step_told(step: &Step) -> StepView {
        let changed = match &step.told {
            Told::Words(words) => words.marked.clone(),
            _ => step.places.iter().cloned().map(Subject::Place).collect(),
        };
        StepView { deed: None, parts: step.places.clone(), changed }
    }

    /// What is drawn of the messages under way: only those of the story.
    pub(super) fn told_flights(&self, step: &Step, others: Vec<Flight>) -> Vec<Flight> {
        if let Told::Words(words) = &step.told {
            // Whoever reads what is on the map is not to look at whatever else goes on there.
            return if words.view == "raft" { others } else { Vec::new() };
        }
        let is_there = self.session.cluster().moment().position == step.position;
        if !is_there {
            let is_way = |flight: &Flight| {
                let same = |(from, to)| (from, to) == (&flight.from, &flight.to);
                step.requests.iter().map(|request| (&request.from, &request.to)).any(same)
            };
            return others.into_iter().filter(is_way).collect();
        }
        let mut drawn: Vec<Flight> = Vec::new();
        for request in &step.requests {
            let is_free =
                |flight: &Flight| (&flight.from, &flight.to) != (&request.from, &request.to);
            if drawn.len() < FLIGHTS_MAX && drawn.iter().all(is_free) {
                drawn.push(Flight {
                    id: request.id,
                    from: request.from.clone(),
                    to: request.to.clone(),
                    label: request.label.clone(),
                    kind: request.kind,
                    fraction: 0.5,
                    lost: false,
                });
            }
        }
        drawn
    }
}
