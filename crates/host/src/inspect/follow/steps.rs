//! Builds the steps of a trace, merging the repeated actions of each actor into one step.

use smol_str::{SmolStr, ToSmolStr};

use crate::deeds::label;
use crate::flights;
use crate::names::{instant, place_at};
use orrery_cluster::{Record, Session, Summary};
use orrery_sim::{RecordId, SharedSort, VecSet};
use orrery_timeline as timeline;
use orrery_view::inspector::StoryView;
use orrery_view::story::Actor;
use orrery_view::subject::{MessageId, ObjectId, Place};
use orrery_view::telling::{Beat, Made, Request, Step, Told, Verb, Work};

/// Maximum number of requests kept per step.
const REQUESTS_MAX: usize = 12;

/// The steps in insertion order, and the objects that they created.
#[derive(Debug, Default)]
pub struct Steps {
    pub all: Vec<Step>,
    pub made: Vec<Made>,
    /// The (actor, verb, object) triples already counted.
    done: VecSet<(Actor, Verb, ObjectId)>,
    /// The number of additions so far; the trace's version.
    pub additions: u64,
}

/// A delivered message and its record.
#[derive(Clone, Copy, Debug)]
pub struct Heard<'a> {
    pub id: RecordId,
    pub record: &'a timeline::Record<Record>,
    pub message: &'a Summary,
}

impl<'a> Heard<'a> {
    /// Returns the message of a `Record::Message`.
    pub fn of((id, record): (RecordId, &'a timeline::Record<Record>)) -> Option<Self> {
        match &record.payload {
            Record::Message(message) => Some(Self { id, record, message }),
            _ => None,
        }
    }
}

impl Steps {
    /// Merges `content` into a matching step, or adds a step visible from `position`. Returns the
    /// step's index.
    pub fn tell(
        &mut self,
        record: &timeline::Record<Record>,
        position: u64,
        place: Option<Place>,
        beat: Beat,
        session: &Session,
    ) -> usize {
        self.additions += 1;
        let joined = self.all.iter_mut().position(|step| match &mut step.told {
            Told::Beat(told) => join(told, &beat),
            Told::Deed(_) | Told::Words(_) => false,
        });
        let number = joined.unwrap_or_else(|| {
            let at = instant(session.cluster(), record.time);
            self.all.push(Step::new(at, position, Told::Beat(beat)));
            self.all.len() - 1
        });
        let places = &mut self.all[number].places;
        places.extend(place.filter(|place| !places.contains(place)));
        number
    }

    /// Returns the work item for an action on an object; a repeated action has a count of zero.
    pub fn work(&mut self, actor: &Actor, verb: Verb, object: &ObjectId) -> Work {
        let is_new = self.done.insert((actor.clone(), verb, object.clone()));
        Work { verb, count: is_new.into(), first: object.clone() }
    }

    /// Returns the index of the first step that satisfies `predicate`.
    pub fn find(&self, is_it: impl Fn(&Beat) -> bool) -> Option<usize> {
        self.all.iter().position(|step| match &step.told {
            Told::Beat(beat) => is_it(beat),
            Told::Deed(_) | Told::Words(_) => false,
        })
    }

    pub fn add(&mut self, step: usize, heard: Heard<'_>, session: &Session) {
        let Heard { id, record, message } = heard;
        self.additions += 1;
        let step = &mut self.all[step];
        step.requests_total += 1;
        if step.requests.len() < REQUESTS_MAX {
            let places = session.cluster().places();
            step.requests.push(Request {
                id: MessageId::Arrived(id.0),
                at: instant(session.cluster(), record.time),
                position: record.position,
                from: place_at(message.from, places),
                to: place_at(message.to, places),
                said: message.said.to_smolstr(),
                label: label(&message.said),
                kind: flights::kind(&message.said),
            });
        }
    }

    /// Records an object that a step created.
    pub fn make(&mut self, step: usize, object: ObjectId) {
        let same = |made: &&mut Made| (made.step, &made.first.kind) == (step, &object.kind);
        match self.made.iter_mut().find(same) {
            Some(made) => made.count += 1,
            None => self.made.push(Made { count: 1, first: object, step }),
        }
    }

    /// Returns the walkthrough, with steps ordered by position.
    pub fn view(&self) -> StoryView {
        // A mutating command also reads, and those responses are noise.
        let changes = self.find(|beat| matches!(beat, Beat::Checks(..))).is_some();
        let is_told = |number: &usize| {
            !(changes && matches!(self.all[*number].told, Told::Beat(Beat::Answers(_))))
        };
        let mut order: Vec<usize> = (0..self.all.len()).filter(is_told).collect();
        order.shared_sort_by_key(|number| self.all[*number].position);
        // Nothing follows a rejected or purely local command.
        let is_end =
            |step: &Step| matches!(step.told, Told::Beat(Beat::Refuses(..) | Beat::NeedsNobody(_)));
        let place = |step: usize| order.iter().position(|number| *number == step).unwrap_or(step);
        StoryView {
            title: Default::default(),
            goes_on: !self.made.is_empty() || !self.all.last().is_some_and(is_end),
            steps: order.iter().map(|number| self.all[*number].clone()).collect(),
            made: self
                .made
                .iter()
                .map(|made| Made { step: place(made.step), ..made.clone() })
                .collect(),
        }
    }
}

/// Merges `other` into `content` if both are the same action by the same actor. Returns whether it
/// did.
fn join(beat: &mut Beat, other: &Beat) -> bool {
    match (beat, other) {
        (Beat::Asks(program), Beat::Asks(other)) if program == other => {}
        (Beat::AsksStore(program, host), Beat::AsksStore(other, also))
            if (&*program, &*host) == (other, also) => {}
        (Beat::Answers(_), Beat::Answers(_)) | (Beat::HasNoImage(..), Beat::HasNoImage(..)) => {}
        (Beat::Checks(_, changed), Beat::Checks(_, also)) => join_names(changed, also),
        (Beat::Agree(work), Beat::Agree(also)) => join_work(work, also),
        (Beat::Works(who, work), Beat::Works(other, also)) if who == other => {
            join_work(work, also);
        }
        (Beat::Places(pods, nodes), Beat::Places(more, also)) => {
            join_names(nodes, also);
            *pods += more;
        }
        (Beat::FindsNone(pods, _), Beat::FindsNone(more, _))
        | (Beat::Start(pods), Beat::Start(more))
        | (Beat::Stop(pods), Beat::Stop(more))
        | (Beat::Report(pods), Beat::Report(more)) => *pods += more,
        (Beat::Routes(host, rules), Beat::Routes(other, also)) if host == other => {
            join_names(rules, also);
        }
        (
            one @ (Beat::Finds(..)
            | Beat::Reaches(..)
            | Beat::Chooses(_)
            | Beat::Replies(..)
            | Beat::Fails(_)),
            other,
        ) if one == other => {}
        (Beat::End(times, code), Beat::End(more, other)) if code == other => *times += more,
        _ => return false,
    }
    true
}

fn join_names(names: &mut Vec<SmolStr>, also: &[SmolStr]) {
    for name in also {
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
}

fn join_work(work: &mut Vec<Work>, also: &[Work]) {
    for other in also {
        let same = |one: &&mut Work| (one.verb, &one.first.kind) == (other.verb, &other.first.kind);
        match work.iter_mut().find(same) {
            Some(one) => one.count += other.count,
            None => work.push(other.clone()),
        }
    }
}
