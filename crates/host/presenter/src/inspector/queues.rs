//! The work queues and recent activity of a controller manager.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::component_at;
use orrery_cluster::{Component, Record};
use orrery_controllers as controllers;
use orrery_view::inspector::{ComponentActivity, Field, Queue, Value};
use orrery_view::subject::{Location, Part};

use super::InspectContext;

/// Returns the queues and recent activity of a component; `None` unless it is the leader.
pub(super) fn of(ctx: InspectContext<'_>, host: &SmolStr, part: Part) -> Option<ComponentActivity> {
    let cluster = ctx.session.cluster();
    match component_at(&Location::Part(host.clone(), part), cluster.topology())? {
        Component::ControllerManager(at) => {
            let manager = cluster.controller_manager(at).filter(|it| it.is_leading())?;
            let busy = manager.queues().filter(|(_, waiting, working)| waiting + working > 0);
            let queues = busy.map(|(name, waiting, working)| Queue {
                name: name.as_str().into(),
                waiting,
                in_progress: Some(working),
            });
            Some(ComponentActivity { queues: queues.collect(), recent: recent_activity(ctx) })
        }
        _ => None,
    }
}

/// Returns the latest actions, newest first.
fn recent_activity(ctx: InspectContext<'_>) -> Vec<Field> {
    let records = ctx.session.timeline();
    let to_field = |id| match &records.get(id)?.payload {
        Record::Controllers(_, controllers::Record::Line(line)) => {
            let controllers::Subject(resource, key) = &line.about;
            let key_text = format_smolstr!("{} {}", resource.info().kind, key.name());
            Some(Field { key: key_text, value: Value::Text(line.message.to_smolstr()) })
        }
        _ => None,
    };
    let recent = ctx.history.recent_actions(ctx.session);
    recent.iter().rev().copied().filter_map(to_field).collect()
}
