//! The steps of a story as they are put together: one for whoever contributed, however often.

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

/// Requests that are kept of a step.
const REQUESTS_MAX: usize = 12;

/// The steps in the order in which they were told, and what objects have come of them.
#[derive(Debug, Default)]
pub struct Steps {
    pub all: Vec<Step>,
    pub made: Vec<Made>,
    /// Who has done what to which object.
    done: VecSet<(Actor, Verb, ObjectId)>,
    /// How often anything has been added.
    pub additions: u64,
}

/// A message that arrived.
#[derive(Clone, Copy, Debug)]
pub struct Heard<'a> {
    /// The number of its record.
    pub id: RecordId,
    /// Its record.
    pub record: &'a timeline::Record<Record>,
    /// What it was.
    pub message: &'a Summary,
}

impl<'a> Heard<'a> {
    /// The message of a record, if it is of one.
    pub fn of((id, record): (RecordId, &'a timeline::Record<Record>)) -> Option<Self> {
        match &record.payload {
            Record::Message(message) => Some(Self { id, record, message }),
            _ => None,
        }
    }
}

impl Steps {
    /// Tells what somebody did: in the step they have, or in a new one, which is seen from
    /// `position`. Returns its number.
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

    /// What somebody did to an object; done again, it counts no more.
    pub fn work(&mut self, actor: &Actor, verb: Verb, object: &ObjectId) -> Work {
        let is_new = self.done.insert((actor.clone(), verb, object.clone()));
        Work { verb, count: is_new.into(), first: object.clone() }
    }

    /// The number of the step that tells such a thing.
    pub fn find(&self, is_it: impl Fn(&Beat) -> bool) -> Option<usize> {
        self.all.iter().position(|step| match &step.told {
            Told::Beat(beat) => is_it(beat),
            Told::Deed(_) | Told::Words(_) => false,
        })
    }

    /// Adds a request to a step.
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

    /// Notes an object that a step made.
    pub fn make(&mut self, step: usize, object: ObjectId) {
        let same = |made: &&mut Made| (made.step, &made.first.kind) == (step, &object.kind);
        match self.made.iter_mut().find(same) {
            Some(made) => made.count += 1,
            None => self.made.push(Made { count: 1, first: object, step }),
        }
    }

    /// All of it, in the order in which one walks through.
    pub fn view(&self) -> StoryView {
        // Who changes something also asks how things are.
        let changes = self.find(|beat| matches!(beat, Beat::Checks(..))).is_some();
        let is_told = |number: &usize| {
            !(changes && matches!(self.all[*number].told, Told::Beat(Beat::Answers(_))))
        };
        let mut order: Vec<usize> = (0..self.all.len()).filter(is_told).collect();
        order.shared_sort_by_key(|number| self.all[*number].position);
        // Of what is refused, or needs nobody, nothing else comes.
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

/// Takes in what else was done, if the same one did it.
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
