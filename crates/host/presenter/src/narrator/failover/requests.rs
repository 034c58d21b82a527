//! Reads how far a request of the user's gets while the control plane is broken.

use smol_str::SmolStr;

use orrery_cluster::{PayloadSummary, Record, Summary, port};
use orrery_i18n::narrator::failover as texts;
use orrery_sim::{Address, Duration, RecordId};
use orrery_view::beat::{Beat, BeatKind};
use orrery_view::subject::{Location, Part};

use super::{Event, Failover};
use crate::narrator::{Narrator, Reading, Root, ThreadKey};

/// The time without an answer from which a request hangs, if its etcd does not work.
const PATIENCE: Duration = Duration::from_millis(2500);

/// The user's request that has reached an API server, and has no answer yet.
#[derive(Clone, Copy)]
pub(in crate::narrator) struct Pending {
    thread: ThreadKey,
    record: RecordId,
    due: orrery_sim::Time,
    master: u8,
    hangs: bool,
}

impl Narrator {
    pub(super) fn read_request(&mut self, it: Reading<'_>, message: &Summary) {
        match message.said {
            PayloadSummary::Request(_)
                if message.from.port == port::TERMINAL && message.to.port == port::APISERVER =>
            {
                let thread = self.line_behind(it).filter(|_| it.topology().masters() > 1);
                let due = it.record.time + PATIENCE;
                let master = message.to.host.0 as u8;
                self.pending = thread.map(|thread| Pending {
                    thread,
                    record: it.id,
                    due,
                    master,
                    hangs: false,
                });
            }
            PayloadSummary::Response(code) if message.to.port == port::TERMINAL => {
                if let Some(pending) = self.pending.take().filter(|it| it.hangs && code >= 500) {
                    self.read_timeout(it, pending, code);
                }
            }
            _ => {
                if let Some(pending) =
                    self.pending.filter(|known| !known.hangs && it.record.time >= known.due)
                {
                    self.read_hang(it, pending);
                }
            }
        }
    }

    /// Returns whether a line's request has hung, which tells what its errors would.
    pub(in crate::narrator) fn has_hung(&self, key: ThreadKey) -> bool {
        self.threads
            .get(&key)
            .is_some_and(|it| it.failovers().any(|it| matches!(it.event, Event::Hangs(..))))
    }

    fn program_of(&self, key: ThreadKey) -> Option<SmolStr> {
        let thread = self.threads.get(&key)?;
        let Root::Line(program) = &thread.root else { return None };
        Some(thread.invocation.as_ref().unwrap_or(program).clone())
    }

    fn read_hang(&mut self, it: Reading<'_>, pending: Pending) {
        let plane = it.plane();
        let master = &plane.masters[usize::from(pending.master)];
        // A watch has no answer either.
        let hangs = master.has_apiserver && !(master.member.serves() && plane.quorum.is_met());
        self.pending = hangs.then_some(Pending { hangs, ..pending });
        let Some((request, program)) = it.at(pending.record).zip(self.program_of(pending.thread))
        else {
            return;
        };
        if hangs {
            let server = vec![it.on_master(pending.master, Part::Apiserver)];
            let beat = request.beat(BeatKind::Stuck, &Location::Terminal, server, texts::NO_ANSWER);
            let failover =
                Failover::on(&master.name, Event::Hangs(program, master.member), vec![beat]);
            self.tell_failover(it, Some(pending.thread), Location::Terminal, failover);
        }
    }

    fn read_timeout(&mut self, it: Reading<'_>, pending: Pending, code: u16) {
        let Some(Record::Apiserver(_, orrery_apiserver::Record::Answered(answer))) =
            it.trigger().map(|it| &it.record.payload)
        else {
            return;
        };
        let Some(program) = self.program_of(pending.thread) else { return };
        let server = vec![it.on_master(pending.master, Part::Apiserver)];
        let beat = it.beat(BeatKind::Timeout, &Location::Terminal, server, ["", ""]);
        let beat = Beat { label: texts::error(code).brief_in_both(), ..beat };
        let event = Event::GaveUp(program, answer.refusal.clone().unwrap_or_default());
        let failover = Failover::on(it.master_name(pending.master), event, vec![beat]);
        self.tell_failover(it, Some(pending.thread), Location::Terminal, failover);
    }

    /// Reads that the terminal's connection to `peer` has ended.
    pub(super) fn read_closed(&mut self, it: Reading<'_>, peer: Address) {
        self.pending = None;
        let key = self.line_behind(it).filter(|_| peer.host == it.topology().balancer());
        let Some(program) = key.and_then(|key| self.program_of(key)) else { return };
        let beat = it.beat(
            BeatKind::Refused,
            &Location::Terminal,
            vec![Location::Balancer],
            texts::NO_SERVER,
        );
        self.tell_failover(
            it,
            key,
            Location::Terminal,
            Failover::on("", Event::TurnedAway(program), vec![beat]),
        );
    }
}
