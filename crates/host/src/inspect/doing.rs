//! The work queues and recent activity of a scheduler or controller manager.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::{component_at, object_id};
use orrery_cluster::{Component, Record, Resource};
use orrery_controllers as controllers;
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::Decided;
use orrery_view::inspector::{Doing, Field, Queue, Value};
use orrery_view::subject::{Part, Place};

use super::{Source, link};

/// Returns the queues and recent activity of a component; `None` unless it is the leader.
pub fn of(source: Source<'_>, host: &SmolStr, part: Part) -> Option<Doing> {
    let cluster = source.session.cluster();
    match component_at(&Place::Part(host.clone(), part), cluster.places())? {
        Component::Scheduler(at) => {
            let work = cluster.scheduler(at)?.work()?;
            let waiting = |name| work.waiting().filter(|pod| pod.place().name() == name).count();
            let queues = ["Active", "Backoff", "Unschedulable"];
            let queues = queues.map(|name| Queue {
                name: name.into(),
                waiting: waiting(name),
                working: None,
            });
            Some(Doing { queues: queues.into(), last: last(source, true) })
        }
        Component::ControllerManager(at) => {
            let manager = cluster.controller_manager(at).filter(|it| it.is_leading())?;
            let busy = manager.queues().filter(|(_, waiting, working)| waiting + working > 0);
            let queues = busy.map(|(name, waiting, working)| Queue {
                name: name.as_str().into(),
                waiting,
                working: Some(working),
            });
            Some(Doing { queues: queues.collect(), last: last(source, false) })
        }
        _ => None,
    }
}

/// Returns the latest decisions or actions, newest first.
fn last(source: Source<'_>, of_scheduler: bool) -> Vec<Field> {
    let records = source.session.timeline();
    let told = |id| match &records.get(id)?.payload {
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => {
            let came = match &decision.result {
                Decided::Chosen(node) => node.clone(),
                Decided::Unschedulable(why, _) => why.clone(),
            };
            Some(Field { key: came, value: link(object_id(Resource::PODS, &decision.pod)) })
        }
        Record::Controllers(_, controllers::Record::Line(line)) => {
            let controllers::Subject(resource, key) = &line.about;
            let about = format_smolstr!("{} {}", resource.info().kind, key.name());
            Some(Field { key: about, value: Value::Text(line.message.to_smolstr()) })
        }
        _ => None,
    };
    source.history.doings(source.session, of_scheduler).into_iter().filter_map(told).collect()
}
