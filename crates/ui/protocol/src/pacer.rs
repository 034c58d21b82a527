//! The clock of a story's player: which beat runs, and when the next step is due.
//!
//! The engine and a recording both use it, so they play a story alike.
//!
//! Invariant: beats never overlap, and a step that has ended keeps its last frame.

use std::time::Duration;

use orrery_view::walkthrough::{Step, StepContent};

/// The least time that autoplay shows a step.
pub const STEP_DURATION: Duration = Duration::from_secs(4);
/// The same for a lesson's step, which has more words, and whose close-up moves for most of it.
pub const LESSON_STEP_DURATION: Duration = Duration::from_secs(7);
/// The least time that it rests on a step's last frame.
const REST: Duration = Duration::from_millis(2200);

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Pacer {
    /// The beat that runs; `None` in the step's last frame.
    beat: Option<usize>,
    /// The time until that beat or the rest ends; `None` while nothing goes on.
    left: Option<Duration>,
    is_autoplaying: bool,
}

/// What is due after some time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Due {
    Nothing,
    /// Another beat or the last frame of the same step.
    Frame,
    NextStep,
}

impl Pacer {
    /// Returns a pacer that stays at one frame.
    pub const fn held_at(beat: Option<usize>) -> Self {
        Self { beat, left: None, is_autoplaying: false }
    }

    pub const fn beat(self) -> Option<usize> {
        self.beat
    }

    pub const fn is_autoplaying(self) -> bool {
        self.is_autoplaying
    }

    /// Returns whether it needs time to pass.
    pub const fn is_running(self) -> bool {
        self.left.is_some()
    }

    /// Starts a step at its first beat. Without motion, only its last frame is shown.
    pub fn enter(&mut self, step: &Step, has_motion: bool) {
        let first = step.beats.first().filter(|_| has_motion);
        self.beat = first.map(|_| 0);
        self.left = match first {
            Some(beat) => Some(beat.duration()),
            None => self.is_autoplaying.then(|| least_duration(step)),
        };
    }

    /// Starts autoplay. From a step's last frame, the next step is due at once.
    pub fn play(&mut self) {
        self.is_autoplaying = true;
        self.left.get_or_insert_default();
    }

    /// Ends autoplay, and lets a running step go on to its last frame.
    pub fn stop_autoplay(&mut self) {
        self.is_autoplaying = false;
        self.left.take_if(|_| self.beat.is_none());
    }

    /// Lets at most `budget` pass in `step`. Returns the time that did, and what is due then.
    pub fn advance(&mut self, step: &Step, budget: Duration) -> (Duration, Due) {
        let Some(left) = self.left else { return (Duration::ZERO, Due::Nothing) };
        if left > budget {
            self.left = Some(left - budget);
            return (budget, Due::Nothing);
        }
        let Some(ended) = self.beat else {
            self.left = None;
            return (left, Due::NextStep);
        };
        let next = step.beats.get(ended + 1);
        self.beat = next.map(|_| ended + 1);
        self.left = match next {
            Some(beat) => Some(beat.duration()),
            None => self.is_autoplaying.then(|| rest(step)),
        };
        (left, Due::Frame)
    }
}

fn rest(step: &Step) -> Duration {
    let moving: Duration = step.beats.iter().map(|beat| beat.duration()).sum();
    least_duration(step).saturating_sub(moving).max(REST)
}

const fn least_duration(step: &Step) -> Duration {
    match step.content {
        StepContent::Lesson(_) => LESSON_STEP_DURATION,
        _ => STEP_DURATION,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::beat::{Beat, BeatKind};
    use orrery_view::story::ActivityEvent;
    use orrery_view::subject::Location;

    const LONG: Duration = Duration::from_secs(60);

    fn step() -> Step {
        let beat = |kind| Beat {
            kind,
            program: Location::Terminal,
            peers: Vec::new(),
            row: None,
            label: Default::default(),
            count: 1,
            record: 1,
            position: 1,
            is_repeat: false,
        };
        let beats = [BeatKind::Request, BeatKind::Reply].map(beat).into();
        Step { beats, ..Step::from_event(Duration::ZERO, 1, ActivityEvent::Committed(1, 1)) }
    }

    #[test]
    fn beats_run_in_turn_and_autoplay_rests_before_the_next_step() {
        let second = Duration::from_secs(1);
        let mut pacer = Pacer::default();
        pacer.play();
        pacer.enter(&step(), true);
        assert_eq!(pacer.advance(&step(), second / 2), (second / 2, Due::Nothing));
        assert_eq!(pacer.advance(&step(), LONG), (second / 2, Due::Frame));
        assert_eq!(pacer.beat(), Some(1));
        assert_eq!(pacer.advance(&step(), LONG), (second, Due::Frame));
        assert_eq!(pacer.beat(), None);
        assert_eq!(pacer.advance(&step(), LONG), (REST, Due::NextStep));
    }

    #[test]
    fn without_autoplay_a_step_ends_at_its_last_frame() {
        let mut pacer = Pacer::default();
        pacer.enter(&step(), false);
        assert_eq!(pacer, Pacer::default());
        pacer.enter(&step(), true);
        while pacer.is_running() {
            assert_eq!(pacer.advance(&step(), LONG).1, Due::Frame);
        }
        assert_eq!(pacer, Pacer::default());
    }
}
