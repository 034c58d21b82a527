//! Adds etcd writes to a command trace, attributed to their writers.

use crate::deeds::{Records, controller_actor, speaker};
use crate::names::{place_at, place_of};
use orrery_api::{Key, rpc};
use orrery_apiserver::What;
use orrery_cluster::{Component, Origin, Said, Session, Writer, request_for};
use orrery_etcd::{KeyChange, raft};
use orrery_sim::RecordId;
use orrery_view::story::Actor;
use orrery_view::subject::ObjectId;
use orrery_view::telling::{Beat, Verb};

use super::super::why::silences;
use super::steps::Heard;
use super::{Entry, Following, Line, NEAR_MAX, heard_at};

/// A delivered request message and the API request in it.
type Asked<'a> = (Heard<'a>, &'a What);

impl Following {
    /// Adds a write, if the command caused it.
    pub(super) fn read_write(
        &mut self,
        (id, record): (RecordId, &Entry),
        origin: Origin,
        (object, change): (ObjectId, KeyChange),
        session: &Session,
    ) {
        let places = session.cluster().places();
        let writer = origin.writer.map(|writer| match writer {
            Writer::Controller(name) => controller_actor(name.as_str()),
            Writer::At(address) => speaker(Some(&place_at(address, places))),
        });
        let pod = (object.kind == "Pod").then(|| Key::new(&object.namespace, &object.name));
        let by_hand = matches!(writer, Some(Actor::Client(_)));
        let is_own = by_hand && self.line == Line::Runs;
        let is_kept = !by_hand && pod.as_ref().is_some_and(|pod| self.pods.contains(pod));
        // An unreachable node sends nothing that could link this write to the command.
        let is_silent = object.kind == "Node" && silences(&self.command, &object.name, places);
        if !(is_own || is_kept || is_silent || self.came.contains(&origin.after)) {
            // From here on, changes to this pod belong to another command.
            pod.iter().for_each(|pod| _ = self.pods.remove(pod));
            return;
        }
        self.came.insert(id);
        let asked = asked_for(record, session.timeline());
        let verb = verb_of(change, &object, asked.map(|(_, what)| what));
        self.pods.extend(pod.clone().filter(|_| is_own || verb != Verb::Changes));
        // The apiserver also makes side writes, such as the IP allocation for a Service.
        let is_wanted = asked.is_none_or(|(_, what)| what.resource.info().kind == object.kind);
        match writer {
            _ if is_own && is_wanted => self.tell_agreement(record, (verb, object), session),
            Some(Actor::Controller(name)) if is_work(&name, verb, &object, asked) => {
                self.tell_work(record, Actor::Controller(name), (verb, object), asked, session);
            }
            Some(Actor::Scheduler) => {
                // This is the binding; the scheduling decision already has a step.
                let placed = self.steps.find(|beat| matches!(beat, Beat::Places(..)));
                if let (Some(step), Some((heard, _))) = (placed, asked) {
                    self.steps.add(step, heard, session);
                }
            }
            Some(Actor::Kubelet(_)) => {
                if let Some(pod) = pod.filter(|pod| self.runs(pod)) {
                    let beat = Beat::Report(self.reported.insert(pod).into());
                    self.tell_asked(record, beat, asked, session);
                }
            }
            _ => {}
        }
    }

    /// Returns whether a pod's containers have started and none has exited on its own.
    fn runs(&self, pod: &Key) -> bool {
        self.started.contains(pod) && !self.ended.contains(pod)
    }

    /// Adds a controller's write.
    fn tell_work(
        &mut self,
        record: &Entry,
        actor: Actor,
        (verb, object): (Verb, ObjectId),
        asked: Option<Asked<'_>>,
        session: &Session,
    ) {
        let work = self.steps.work(&actor, verb, &object);
        let step = self.tell_asked(record, Beat::Works(actor, vec![work]), asked, session);
        if verb == Verb::Creates {
            self.steps.make(step, object);
        }
    }

    /// Adds a step for a request, positioned while the request is in flight.
    fn tell_asked(
        &mut self,
        record: &Entry,
        beat: Beat,
        asked: Option<Asked<'_>>,
        session: &Session,
    ) -> usize {
        let position = asked.map_or(record.position + 1, |(heard, _)| heard.record.position);
        let places = session.cluster().places();
        let place = asked.map(|(heard, _)| place_at(heard.message.from, places));
        let step = self.steps.tell(record, position, place, beat, session);
        asked.into_iter().for_each(|(heard, _)| self.steps.add(step, heard, session));
        step
    }

    /// Adds the etcd consensus step for a write, with its `MsgApp` messages.
    fn tell_agreement(
        &mut self,
        write: &Entry,
        (verb, object): (Verb, ObjectId),
        session: &Session,
    ) {
        let places = session.cluster().places();
        let since = session.timeline().from(write.causes.trigger);
        let since = since.take_while(|(_, record)| record.position < write.position);
        let handed: Vec<Heard<'_>> = { since.take(NEAR_MAX) }
            .filter_map(Heard::of)
            .filter(|heard| is_entry(&heard.message.said))
            .collect();
        let position = handed.first().map_or(write.position + 1, |heard| heard.record.position);
        let beat = Beat::Agree(vec![self.steps.work(&Actor::Person, verb, &object)]);
        let step = self.steps.tell(write, position, None, beat, session);
        let members = (0..session.cluster().config().founders()).map(Component::Etcd);
        self.steps.all[step].places = members.map(|member| place_of(member, places)).collect();
        handed.into_iter().for_each(|heard| self.steps.add(step, heard, session));
        if verb == Verb::Creates {
            self.steps.make(step, object);
        }
    }
}

/// Returns the verb of a write as its client meant it: a graceful deletion starts as an update.
fn verb_of(change: KeyChange, object: &ObjectId, asked: Option<&What>) -> Verb {
    let deletes = match asked {
        Some(what) => what.verb.starts_with("delete"),
        // The request has been pruned. A pod update is most likely a deletion.
        None => object.kind == "Pod",
    };
    match change {
        KeyChange::Created => Verb::Creates,
        KeyChange::Updated if !deletes => Verb::Changes,
        KeyChange::Updated | KeyChange::Deleted => Verb::Deletes,
    }
}

/// Returns whether a controller's write is more than a status update. Node status always counts.
fn is_work(controller: &str, verb: Verb, object: &ObjectId, asked: Option<Asked<'_>>) -> bool {
    let is_note = match asked {
        Some((_, what)) => what.part == rpc::Part::Status,
        // The request has been pruned. Controllers update the status of the kind they are named
        // after.
        None => object.kind.eq_ignore_ascii_case(controller),
    };
    verb != Verb::Changes || !is_note || object.kind == "Node"
}

/// Returns whether a message replicates log entries to another member.
fn is_entry(said: &Said) -> bool {
    matches!(said, Said::Raft { kind: raft::MessageType::MsgApp, entries: 1.., .. })
}

/// Returns the request that led to a write, if the timeline still has it.
fn asked_for<'a>(write: &Entry, records: &'a Records) -> Option<Asked<'a>> {
    let heard = heard_at(request_for(write, records)?, records)?;
    match &heard.message.said {
        Said::Request(what) => Some((heard, what)),
        _ => None,
    }
}
