//! What happened: records with their causes, kept within bounds.
//!
//! The record lives outside the cluster and can be derived again by replay, so it is a bounded
//! cache, except for what a person needs for ever: what was done, what came of it, and who did it.
//! Branches share the segments of their common past.
//!
//! Invariant: record `n` is the same whenever and wherever it is derived; once others around it are
//! forgotten, a record that is kept may say less.

mod record;
mod run;
mod segment;
mod steps;

use orrery_sim::{Causes, Log, RecordId, Time};
use run::Run;
use steps::Steps;

pub use record::{Grain, Payload, Record};

/// The records of one branch, in order.
#[derive(Clone, Debug)]
pub struct Timeline<P: Payload> {
    /// The latest records, all of them.
    whole: Run<P>,
    /// Kept records from before those, in order.
    kept: Log<(RecordId, Record<P>)>,
    /// Records from before those that replay has made again: where somebody looks.
    again: Run<P>,
    /// Positions at which something of a grain happened.
    steps: [Steps; Grain::COUNT],
    /// Every write, sorted by revision.
    writes: Log<Write<P::Origin>>,
    bytes_max: usize,
}

/// What is known of a write for ever.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Write<O> {
    /// The revision it made; one transaction may write several keys at one revision.
    pub revision: u64,
    /// The record that tells of it.
    pub record: RecordId,
    /// Where it came from.
    pub origin: O,
}

/// Replay may make so much again of what was forgotten, as a part of all that records may take.
const AGAIN_PART: usize = 4;

impl<P: Payload> Timeline<P> {
    /// An empty timeline that forgets its oldest segments when it takes more than `bytes_max`.
    pub fn new(bytes_max: usize) -> Self {
        Self {
            whole: Run::starting_at(RecordId(1)),
            kept: Log::default(),
            again: Run::starting_at(RecordId(1)),
            steps: Default::default(),
            writes: Log::default(),
            bytes_max,
        }
    }

    /// The number the next record will have.
    pub fn next_id(&self) -> RecordId {
        self.whole.end()
    }

    /// About how many bytes the records take.
    pub fn bytes(&self) -> usize {
        self.whole.bytes()
    }

    /// The part of those bytes that falls to this timeline, if all who share a segment share its
    /// bytes as well.
    pub fn bytes_shared(&self) -> usize {
        self.whole.bytes_shared()
    }

    /// Appends a record.
    pub fn push(&mut self, record: Record<P>) -> RecordId {
        let id = self.whole.end();
        self.index(id, &record);
        self.whole.push(record);
        while self.whole.bytes() > self.bytes_max && self.whole.len() > 2 {
            self.forget_oldest();
        }
        id
    }

    /// Takes in record `id`, which replay has made again. If it has been forgotten it is there for
    /// a while, with those around it.
    pub fn push_again(&mut self, id: RecordId, record: Record<P>) {
        let known = self.again.start() <= id && id < self.again.end();
        if known || id >= self.whole.start() {
            return;
        }
        if id != self.again.end() {
            self.again = Run::starting_at(id);
        }
        self.again.push(record);
        while self.again.bytes() > self.bytes_max / AGAIN_PART && self.again.len() > 2 {
            self.again.pop_front();
        }
    }

    /// The record `id`, unless it has been forgotten.
    pub fn get(&self, id: RecordId) -> Option<&Record<P>> {
        self.whole.get(id).or_else(|| self.again.get(id)).or_else(|| {
            let (found, record) = self.kept.get(self.kept_from(id))?;
            (*found == id).then_some(record)
        })
    }

    /// The first record that has not been forgotten; everything from it on is there.
    pub fn first_whole(&self) -> RecordId {
        self.whole.start()
    }

    /// The first record made at or after `position`, forgotten or not.
    pub fn first_at(&self, position: u64) -> RecordId {
        let again = self.again.first_at(position);
        let is_there = self.again.first_position().is_some_and(|first| first <= position);
        if is_there && again < self.again.end() { again } else { self.whole.first_at(position) }
    }

    /// The records that are there from `from` on, in order.
    pub fn from(&self, from: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let (first, last) = (self.again.start(), self.again.end());
        let before = self.kept_between(from, first);
        let behind = self.kept_between(from.max(last), self.whole.start());
        before.chain(self.again.from(from)).chain(behind).chain(self.whole.from(from))
    }

    /// The records from `from` on that are there whether anybody looks at them or not, in order.
    pub fn lasting(&self, from: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        self.kept_between(from, self.whole.start()).chain(self.whole.from(from))
    }

    /// The records that are there up to and including `to`, latest first.
    pub fn back_from(&self, to: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let (first, last) = (self.again.start(), self.again.end());
        let past = RecordId(to.0 + 1);
        let behind = self.kept_between(last, past.min(self.whole.start())).rev();
        let before = self.kept_between(RecordId::NONE, past.min(first)).rev();
        self.whole.back_from(to).chain(behind).chain(self.again.back_from(to)).chain(before)
    }

    /// The first position after `after` at which something of `grain` happened.
    pub fn next_step(&self, grain: Grain, after: u64) -> Option<u64> {
        self.steps[grain as usize].after(after)
    }

    /// The last position before `before` at which something of `grain` happened.
    pub fn previous_step(&self, grain: Grain, before: u64) -> Option<u64> {
        self.steps[grain as usize].before(before)
    }

    /// Whether something of `grain` happened at `position`.
    pub fn is_step(&self, grain: Grain, position: u64) -> bool {
        self.steps[grain as usize].contains(position)
    }

    /// The writes that made `revision`: one for each key.
    pub fn writes(&self, revision: u64) -> impl Iterator<Item = &Write<P::Origin>> {
        let first = self.writes.partition_point(|write| write.revision < revision);
        let writes = self.writes.range(first..self.writes.end());
        writes.take_while(move |write| write.revision == revision)
    }

    /// The writes told of before record `before`, latest first.
    pub fn writes_before(&self, before: RecordId) -> impl Iterator<Item = &Write<P::Origin>> {
        self.writes.range(0..self.writes.partition_point(|write| write.record < before)).rev()
    }

    /// Forgets everything from record `id` on: the start of another branch.
    pub fn cut(&mut self, id: RecordId) {
        if id < self.whole.start() {
            // What replay has made again on the way here is the latest past of the branch.
            self.again.cut(id);
            let again = std::mem::replace(&mut self.again, Run::starting_at(RecordId(1)));
            self.whole = if again.end() == id { again } else { Run::starting_at(id) };
        }
        self.whole.cut(id);
        self.kept.cut_back(self.kept_from(self.whole.start()));
        self.writes.cut_back(self.writes.partition_point(|write| write.record < id));
        let end = self.last_position().map_or(0, |last| last + 1);
        self.steps.iter_mut().for_each(|steps| steps.cut(end));
    }

    /// Where the records from `id` on begin among those kept.
    fn kept_from(&self, id: RecordId) -> u64 {
        self.kept.partition_point(|(kept, _)| *kept < id)
    }

    /// The kept records from `from` on and before `to`.
    fn kept_between(
        &self,
        from: RecordId,
        to: RecordId,
    ) -> impl DoubleEndedIterator<Item = (RecordId, &Record<P>)> {
        let kept = self.kept.range(self.kept_from(from)..self.kept_from(to));
        kept.map(|(id, record)| (*id, record))
    }

    fn last_position(&self) -> Option<u64> {
        let kept = || self.kept.last().map(|(_, record)| record.position);
        self.whole.last_position().or_else(kept)
    }

    fn index(&mut self, id: RecordId, record: &Record<P>) {
        for grain in record.payload.grains() {
            self.steps[*grain as usize].push(record.position);
        }
        if let Some(revision) = record.payload.written_revision() {
            // A store that was restored counts on from an earlier revision: later ones are void.
            if self.writes.last().is_some_and(|last| last.revision > revision) {
                self.writes
                    .cut_back(self.writes.partition_point(|write| write.revision <= revision));
            }
            let origin = P::origin(record, self);
            self.writes.push(Write { revision, record: id, origin });
        }
    }

    fn forget_oldest(&mut self) {
        let Some(oldest) = self.whole.pop_front() else { return };
        for (id, record) in oldest.from(oldest.start()) {
            if let Some(payload) = record.payload.kept() {
                let causes = Causes::one(record.causes.trigger);
                self.kept.push((id, Record { payload, causes, ..*record }));
            }
        }
    }
}

/// When and where something is, in both counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Moment {
    /// Events handled before it.
    pub position: u64,
    /// Its time.
    pub time: Time,
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::Fingerprint;

    #[derive(Clone, Debug, PartialEq)]
    enum Sample {
        Message,
        Write(u64),
    }

    impl Payload for Sample {
        /// What set the write off.
        type Origin = RecordId;

        fn hash_into(&self, hash: &mut Fingerprint) {
            hash.u64(if let Self::Write(revision) = self { *revision } else { 0 });
        }

        fn grains(&self) -> &'static [Grain] {
            match self {
                Self::Message => &[Grain::Message],
                Self::Write(_) => &[Grain::Write],
            }
        }

        fn written_revision(&self) -> Option<u64> {
            if let Self::Write(revision) = self { Some(*revision) } else { None }
        }

        fn kept(&self) -> Option<Self> {
            matches!(self, Self::Write(_)).then(|| self.clone())
        }

        fn origin(record: &Record<Self>, _: &Timeline<Self>) -> RecordId {
            record.causes.trigger
        }
    }

    /// Every third record is a write; two records a position.
    fn filled(n: u64, bytes_max: usize) -> Timeline<Sample> {
        let mut timeline = Timeline::new(bytes_max);
        for i in 0..n {
            let payload = if i % 3 == 0 { Sample::Write(i / 3 + 1) } else { Sample::Message };
            let time = Time::from_micros(i);
            let causes = Causes::one(RecordId(i));
            timeline.push(Record { time, position: i / 2, causes, payload });
        }
        timeline
    }

    #[test]
    fn finds_records_by_number_position_and_revision() {
        let timeline = filled(5000, usize::MAX);
        assert_eq!(timeline.get(RecordId(4)).map(|r| r.time.as_micros()), Some(3));
        assert_eq!(timeline.first_at(2000), RecordId(4001));
        let origin = RecordId(30);
        assert!(timeline.writes(11).eq(&[Write { revision: 11, record: RecordId(31), origin }]));
        let before: Vec<_> =
            timeline.writes_before(RecordId(8)).map(|write| write.revision).collect();
        assert_eq!(before, [3, 2, 1]);
        assert_eq!(timeline.next_step(Grain::Write, 0), Some(1));
        assert_eq!(timeline.previous_step(Grain::Write, 1), Some(0));
        assert_eq!(timeline.from(RecordId(4999)).count(), 2);
        let back: Vec<_> = timeline.back_from(RecordId(3)).map(|(id, _)| id.0).collect();
        assert_eq!(back, [3, 2, 1]);
    }

    #[test]
    fn keeps_what_must_be_kept_when_it_forgets() {
        let one = Record {
            time: Time::default(),
            position: 0,
            causes: Causes::default(),
            payload: Sample::Message,
        };
        let whole = filled(20_000, usize::MAX);
        let bounded = filled(20_000, 8000 * one.bytes());
        assert!(bounded.first_whole() > RecordId(1));
        assert!(bounded.bytes() < 13_000 * one.bytes());
        assert_eq!(bounded.get(RecordId(1)).map(|r| &r.payload), Some(&Sample::Write(1)));
        assert_eq!(bounded.get(RecordId(2)), None);
        let is_kept = |(_, record): &(RecordId, &Record<Sample>)| record.payload.kept().is_some();
        let writes = whole.from(RecordId(1)).filter(is_kept);
        assert!(writes.eq(bounded.from(RecordId(1)).filter(is_kept)));
    }

    #[test]
    fn a_branch_continues_from_where_it_was_cut() {
        let (whole, half) = (filled(9000, usize::MAX), filled(5000, usize::MAX));
        let mut branch = whole.clone();
        branch.cut(RecordId(5001));
        assert_eq!(branch.next_id(), half.next_id());
        assert_eq!(branch.bytes(), half.bytes());
        assert_eq!(branch.steps, half.steps);
        assert_eq!(branch.writes, half.writes);
        assert!(branch.from(RecordId(1)).eq(half.from(RecordId(1))));
        assert_eq!(whole.get(RecordId(9000)).map(|r| r.position), Some(4499));
    }

    #[test]
    fn what_replay_makes_again_is_there_for_a_while() {
        let whole = filled(20_000, usize::MAX);
        let record = |id| whole.get(RecordId(id)).unwrap().clone();
        let bytes = 8000 * record(1).bytes();
        let mut bounded = filled(20_000, bytes);
        let forgotten = bounded.first_whole().0;
        for id in 2001..=2600 {
            bounded.push_again(RecordId(id), record(id));
        }
        assert_eq!(bounded.get(RecordId(2000)), None);
        assert_eq!(bounded.first_at(1100), RecordId(2201));
        assert!(bounded.from(RecordId(2101)).take(500).eq(whole.from(RecordId(2101)).take(500)));
        assert!(
            bounded
                .back_from(RecordId(2600))
                .take(600)
                .eq(whole.back_from(RecordId(2600)).take(600))
        );
        let kept = |id: u64| id % 3 == 1;
        let there = bounded.from(RecordId(1)).map(|(id, _)| id.0);
        assert!(there.eq(
            (1..=20_000).filter(|id| kept(*id) || (2001..=2600).contains(id) || *id >= forgotten)
        ));
        let lasting = bounded.lasting(RecordId(1)).map(|(id, _)| id.0);
        assert!(lasting.eq((1..=20_000).filter(|id| kept(*id) || *id >= forgotten)));

        // A branch that begins there has it as its past.
        bounded.cut(RecordId(2501));
        assert_eq!((bounded.first_whole(), bounded.next_id()), (RecordId(2001), RecordId(2501)));
        assert!(bounded.lasting(RecordId(2001)).eq(whole.from(RecordId(2001)).take(500)));
        assert_eq!(bounded.from(RecordId(1)).filter(|(id, _)| id.0 <= 2000).count(), 667);
    }
}
