//! Finds the messages behind a record: its request, and the watch event that led to that.

use orrery_api::Resource;
use orrery_cluster::{Component, PayloadSummary, Record, Summary, led_to, request_for};
use orrery_controllers as controllers;
use orrery_sim::RecordId;
use orrery_view::beat::BeatKind;
use orrery_view::subject::ObjectId;

use super::act::{Action, Named, Observation, Trip};
use super::{KnownWrite, Narrator, Reading};
use crate::names::{object_id, resource_of};

/// Maximum number of steps of one reconcile, and of records that one of them emits.
const SYNC_STEPS_MAX: usize = 40;
/// Maximum number of records between a write and the delivery of its watch event.
const DELIVERY_MAX: usize = 3000;
/// The most pods that a ReplicaSet creates or deletes in one reconcile.
const BURST_REPLICAS: i64 = 500;

/// One reconcile of a controller.
pub(super) struct Reconcile<'a> {
    /// The record of its first step.
    pub start: Reading<'a>,
    /// The records of its steps so far, the latest first.
    steps: Vec<Reading<'a>>,
    pub object: ObjectId,
}

impl<'a> Reading<'a> {
    /// Returns the message whose delivery the record reports.
    pub(super) const fn message(self) -> Option<&'a Summary> {
        if let Record::Message(message) = &self.record.payload { Some(message) } else { None }
    }

    /// Returns the request behind a write.
    pub(super) fn request(self) -> Option<Self> {
        self.at(request_for(self.record, self.session.timeline())?)
    }

    /// Returns the reconcile that sent a request.
    pub(super) fn reconcile(self) -> Option<Reconcile<'a>> {
        let synced = |it: Self| match &it.record.payload {
            Record::Controllers(_, controllers::Record::Synced { controller, resource, key }) => {
                Some((*controller, *resource, key))
            }
            _ => None,
        };
        let last = self.trigger()?;
        let own = synced(last)?;
        // A worker that resumes with its responses names its previous step as a further cause.
        let previous = |it: &Self| {
            let earlier = it.at(*it.record.causes.also.as_ref()?.first()?)?;
            let is_response = |it: &Summary| matches!(it.said, PayloadSummary::Response(_));
            let has_resumed = it.trigger()?.message().is_some_and(is_response);
            (has_resumed && synced(earlier) == Some(own)).then_some(earlier)
        };
        let steps =
            Vec::from_iter(std::iter::successors(Some(last), previous).take(SYNC_STEPS_MAX));
        Some(Reconcile { start: *steps.last()?, steps, object: object_id(own.1, own.2) })
    }

    pub(super) fn trip(self, kind: BeatKind, object: &Named, action: &Action) -> Trip {
        let ends = self.message().into_iter().flat_map(|it| [it.from, it.to]);
        let server = ends.into_iter().find(|end| end.port == orrery_cluster::port::APISERVER);
        Trip {
            kind,
            server: server.map(|it| crate::names::address_location(it, self.topology())),
            record: self.id,
            position: self.record.position,
            object: object.clone(),
            action: action.clone(),
        }
    }
}

impl Reconcile<'_> {
    /// Returns the controller manager in which it ran.
    pub(super) const fn manager(&self) -> Option<Component> {
        let Record::Controllers(at, _) = self.start.record.payload else { return None };
        Some(Component::ControllerManager(at))
    }

    /// Returns the number of pods that a ReplicaSet found and wanted, from its log line.
    pub(super) fn count(&self) -> Option<Observation> {
        let mut own = self.steps.iter().rev().flat_map(|step| {
            let records = step.session.timeline().from(step.id).take(SYNC_STEPS_MAX);
            records.filter(|(_, it)| it.causes.trigger == step.id)
        });
        let (wanted, surplus) = own.find_map(|(_, record)| {
            let Record::Controllers(_, controllers::Record::Line(line)) = &record.payload else {
                return None;
            };
            match line.numbers[..] {
                [("need", wanted), ("creating", count)] => Some((wanted, -count)),
                [("need", wanted), ("deleting", count)] => Some((wanted, count)),
                _ => None,
            }
        })?;
        let present = u32::try_from(wanted + surplus).ok()?;
        let wanted = u32::try_from(wanted).ok()?;
        // The line does not say how many pods are beyond one burst.
        (surplus.abs() < BURST_REPLICAS).then_some(Observation::Count { present, wanted })
    }
}

impl Narrator {
    /// Returns the watch event that began a reconcile, with the write that it reported.
    pub(super) fn watch_behind(&self, reconcile: &Reconcile<'_>) -> Option<(Trip, &KnownWrite)> {
        let records = reconcile.start.session.timeline();
        let delivery = reconcile.start.trigger()?;
        let PayloadSummary::Events(..) = delivery.message()?.said else { return None };
        // Of a batch of events, the one about the reconciled object matters.
        let known = |record| self.writes.get(&led_to(record, records));
        let write = known(reconcile.start.record).or_else(|| known(delivery.record))?;
        Some((delivery.trip(BeatKind::Watch, &write.object, &write.action), write))
    }

    /// Returns the watch event that told `watcher` of an object's latest handover before `it`.
    pub(super) fn delivery(
        &self,
        it: Reading<'_>,
        id: &ObjectId,
        watcher: Component,
    ) -> Option<Trip> {
        let written = self.objects.get(id)?.handover?;
        let write = self.writes.get(&written)?;
        let wanted: Resource = resource_of(&write.object.id.kind)?;
        let records = it.session.timeline().from(written).take(DELIVERY_MAX);
        let mut found = None;
        for (id, record) in records.take_while(|(id, _)| *id < it.id) {
            let Record::Message(message) = &record.payload else { continue };
            let PayloadSummary::Events(_, resource, _, first) = message.said else { continue };
            if resource != wanted || it.topology().component(message.to) != Some(watcher) {
                continue;
            }
            // Events come in the order of their revisions, and a summary has only the first.
            if first <= write.revision {
                found = Some(Reading { id, record, ..it });
            }
            if first >= write.revision {
                break;
            }
        }
        Some(found?.trip(BeatKind::Watch, &write.object, &write.action))
    }

    /// Notes the write of an object to which the next component must react.
    pub(super) fn hand_over(&mut self, id: &ObjectId, write: RecordId) {
        self.follow(id).handover = Some(write);
    }
}
