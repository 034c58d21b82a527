//! The work queues and recent activity of a scheduler or controller manager.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::{component_at, object_id};
use orrery_cluster::{Component, Record, Resource};
use orrery_controllers as controllers;
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::Decided;
use orrery_view::inspector::{ComponentActivity, Field, Queue, Value};
use orrery_view::subject::{Location, Part};

use super::{InspectContext, link};

/// Returns the queues and recent activity of a component; `None` unless it is the leader.
pub(super) fn of(ctx: InspectContext<'_>, host: &SmolStr, part: Part) -> Option<ComponentActivity> {
    let cluster = ctx.session.cluster();
    match component_at(&Location::Part(host.clone(), part), cluster.topology())? {
        Component::Scheduler(at) => {
            let work = cluster.scheduler(at)?.work()?;
            let waiting =
                |name| work.waiting().filter(|pod| pod.sub_queue().name() == name).count();
            let queues = ["Active", "Backoff", "Unschedulable"];
            let queues = queues.map(|name| Queue {
                name: name.into(),
                waiting: waiting(name),
                in_progress: None,
            });
            Some(ComponentActivity { queues: queues.into(), recent: recent_activity(ctx, true) })
        }
        Component::ControllerManager(at) => {
            let manager = cluster.controller_manager(at).filter(|it| it.is_leading())?;
            let busy = manager.queues().filter(|(_, waiting, working)| waiting + working > 0);
            let queues = busy.map(|(name, waiting, working)| Queue {
                name: name.as_str().into(),
                waiting,
                in_progress: Some(working),
            });
            Some(ComponentActivity {
                queues: queues.collect(),
                recent: recent_activity(ctx, false),
            })
        }
        _ => None,
    }
}

/// Returns the latest decisions or actions, newest first.
fn recent_activity(ctx: InspectContext<'_>, of_scheduler: bool) -> Vec<Field> {
    let records = ctx.session.timeline();
    let to_field = |id| match &records.get(id)?.payload {
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => {
            let result = match &decision.result {
                Decided::Chosen(node) => node.clone(),
                Decided::Unschedulable(reason, _) => reason.clone(),
            };
            Some(Field { key: result, value: link(object_id(Resource::PODS, &decision.pod)) })
        }
        Record::Controllers(_, controllers::Record::Line(line)) => {
            let controllers::Subject(resource, key) = &line.about;
            let key_text = format_smolstr!("{} {}", resource.info().kind, key.name());
            Some(Field { key: key_text, value: Value::Text(line.message.to_smolstr()) })
        }
        _ => None,
    };
    let recent = ctx.history.recent_actions(ctx.session, of_scheduler);
    recent.iter().rev().copied().filter_map(to_field).collect()
}
