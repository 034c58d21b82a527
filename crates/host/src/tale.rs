//! Lessons: the narrated steps of a script, each tied to a moment in the session.

use orrery_cluster::{Branch, BranchId, Session};
use orrery_scenario::{self as scenario, Beat, Runner, Script};
use orrery_view::clock;
use orrery_view::inspector::StoryView;
use orrery_view::intent::SeekTo;
use orrery_view::telling::{Step, Told, Words};

use super::document::subject;
use super::names::instant;

/// The title and steps of a lesson.
#[derive(Clone, Debug)]
pub struct Tale {
    titles: [String; 2],
    beats: Vec<Beat>,
}

impl Tale {
    /// Returns the lesson of a replayed script; `None` if the script has no lesson steps.
    pub fn of(script: &Script, runner: &Runner) -> Option<Self> {
        let ends = runner.ends(script).into_iter();
        let beats = script.beats.iter().cloned().zip(ends);
        let beats: Vec<Beat> = beats.map(|(beat, at)| Beat { at: Some(at), ..beat }).collect();
        (!beats.is_empty()).then(|| Self { titles: script.titles.clone(), beats })
    }

    /// Returns the seek target of the first step.
    pub fn beginning(&self) -> Option<SeekTo> {
        let (branch, at) = self.beats.first()?.at?;
        Some(SeekTo::On(clock::BranchId(branch as u32), at.position))
    }

    /// Copies the lesson into a workspace that is being saved.
    pub fn write(&self, desk: &mut scenario::Desk) {
        desk.titles.clone_from(&self.titles);
        desk.beats.clone_from(&self.beats);
    }

    /// Returns the lesson as a walkthrough. Some steps may lie on other branches.
    pub fn view(&self, session: &Session) -> StoryView {
        let told = self.beats.iter().filter_map(|beat| Some((beat, beat.at?)));
        let steps = told.map(|(beat, (branch, at))| {
            let told = Told::Words(Box::new(words(beat)));
            let step = Step::new(instant(session.cluster(), at.time), at.position, told);
            let elsewhere = !is_behind(session, branch, at.position);
            Step { branch: elsewhere.then_some(clock::BranchId(branch as u32)), ..step }
        });
        let title = self.titles.each_ref().map(|title| title.as_str().into());
        StoryView { title, steps: steps.collect(), made: Vec::new(), goes_on: false }
    }
}

/// Returns whether `position` on `branch` is part of the displayed branch's history.
fn is_behind(session: &Session, branch: BranchId, position: u64) -> bool {
    Branch::way(session.branches(), session.active())
        .any(|(on, until)| on == branch && position <= until.position)
}

fn words(beat: &Beat) -> Words {
    let [en, ko] = &beat.words;
    let is_view = |show: &&String| !show.contains('/');
    Words {
        heading: [en.heading.as_str().into(), ko.heading.as_str().into()],
        text: [en.text.as_str().into(), ko.text.as_str().into()],
        view: beat.show.iter().find(is_view).map(|view| view.as_str().into()).unwrap_or_default(),
        marked: beat
            .show
            .iter()
            .filter(|show| !is_view(show))
            .filter_map(|show| subject(show))
            .collect(),
    }
}
