//! The pod that `logs`, `exec`, `attach` and `port-forward` use for a workload or a Service.
//!
//! Models kubectl/pkg/polymorphichelpers/helpers.go and kubectl/pkg/util/podutils.

use std::cmp::Reverse;

use super::error::Error;
use super::step::{Ctx, Flow};
use orrery_api::labels::Selector;
use orrery_api::rpc::Selection;
use orrery_api::types::{LabelSelector, Pod};
use orrery_api::{Codec, Key, Object, Resource, StrMap, Timestamp};
use orrery_sim::{Duration, SharedSort};

/// The most lists while a command waits for a pod. They stand for a watch.
const POLLS_MAX: u32 = 60;

/// Returns the pods that an object selects, the best one for logs first. Models ByLogging.
pub(crate) fn for_logs(ctx: &mut Ctx<'_>, object: &Object, wait: Duration) -> Flow<Vec<Object>> {
    let mut pods = selected(ctx, object, ("get the logs from", wait))?;
    pods.shared_sort_by_key(|object| {
        let state = State::of(object);
        let phase = ["Unknown", "Pending"].iter().position(|it| *it == state.phase);
        let readiness = (state.ready_since.is_none(), state.ready_since);
        (
            !state.has_node,
            phase,
            readiness,
            Reverse(state.restarts),
            object.meta().creation_timestamp,
        )
    });
    Ok(pods)
}

/// Returns the pod itself, or the most active pod that the object selects. Models
/// AttachablePodForObject.
pub(crate) fn to_attach(
    ctx: &mut Ctx<'_>,
    resource: Resource,
    key: &Key,
    wait: Duration,
) -> Flow<Object> {
    let object = ctx.get(resource, key)??;
    if resource == Resource::PODS {
        return Ok(object);
    }
    let mut pods = selected(ctx, &object, ("attach to", wait))?;
    pods.shared_sort_by_key(|object| {
        let state = State::of(object);
        let meta = object.meta();
        let phase = ["Running", "Unknown"].iter().position(|it| *it == state.phase).unwrap_or(2);
        let readiness = (state.ready_since.is_none(), meta.deletion_timestamp.map(Reverse));
        (
            !state.has_node,
            phase,
            readiness,
            state.ready_since,
            state.restarts,
            meta.creation_timestamp,
        )
    });
    Ok(pods.swap_remove(0))
}

/// Lists the pods that an object selects, and waits this long for the first. `action` is
/// for the error message. Models GetFirstPod.
fn selected(
    ctx: &mut Ctx<'_>,
    object: &Object,
    (action, wait): (&str, Duration),
) -> Flow<Vec<Object>> {
    let kind = object.resource().info().kind;
    let labels = selector(object)
        .map_err(|reason| Error::plain(format!("cannot {action} *v1.{kind}: {reason}")))?;
    let namespace = object.namespace().into();
    let selection = Selection { namespace, labels, ..Selection::all(Resource::PODS) };
    let interval = (wait / POLLS_MAX).max(Duration::from_secs(1));
    for _ in 0..wait.as_millis().div_ceil(interval.as_millis()).max(1) {
        let (pods, _) = ctx.list(selection.clone())??;
        if !pods.is_empty() {
            return Ok(pods.iter().cloned().collect());
        }
        ctx.pause(interval)?;
    }
    Err(Error::plain("timed out waiting for the condition").into())
}

/// Models SelectorsForObject.
fn selector(object: &Object) -> Result<Selector, String> {
    let value = object.to_value();
    let selector = value.at_path(&["spec", "selector"]);
    match object.resource().info().kind {
        "DaemonSet" | "Deployment" | "Job" | "ReplicaSet" | "StatefulSet" => {
            Ok(Selector::from(&LabelSelector::load(selector)))
        }
        "Service" if selector.is_empty() => Err(format!(
            "invalid service '{}': Service is defined without a selector",
            object.name()
        )),
        "ReplicationController" | "Service" => Ok(Selector::from_map(&StrMap::load(selector))),
        kind => Err(format!("selector for *v1.{kind} not implemented")),
    }
}

/// What the orders of pods compare.
#[derive(Default)]
struct State {
    has_node: bool,
    phase: String,
    ready_since: Option<Timestamp>,
    /// The most restarts of a container.
    restarts: i32,
}

impl State {
    fn of(object: &Object) -> Self {
        let Some(Pod { spec, status }) = object.get::<Pod>() else { return Self::default() };
        let ready = status.conditions.iter().find(|it| it.kind == "Ready" && it.status == "True");
        Self {
            has_node: !spec.node_name.is_empty(),
            phase: status.phase.to_string(),
            ready_since: ready.map(|it| it.last_transition_time.unwrap_or(Timestamp(0))),
            restarts: status
                .container_statuses
                .iter()
                .map(|it| it.restart_count)
                .max()
                .unwrap_or(0),
        }
    }
}
