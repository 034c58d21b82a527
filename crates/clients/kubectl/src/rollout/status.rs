//! `kubectl rollout status`: prints the progress of a rollout until it completes.
//!
//! Models kubectl/pkg/cmd/rollout/rollout_status.go and polymorphichelpers/rollout_status.go.

use super::{finish, walk};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::step::{CommandEnv, Ctx, Flow, InboundEvent, Next, RequestOptions, Stop};
use crate::task::Task;
use crate::walk::Walk;
use crate::{options, revisions};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Selection, WatchEvent};
use orrery_api::{Key, Resource, Value, quote};
use orrery_sim::{Duration, Time};

pub const COMMAND: Subcommand = Subcommand {
    path: "rollout status",
    usage: "(TYPE NAME | TYPE/NAME) [flags]",
    about: "Show the status of a rollout until it completes",
    flags: &[
        options::FILES,
        options::SELECTOR,
        &[
            Flag::int("revision", "0", "The revision to wait for."),
            Flag::text("timeout", "How long to wait; 0 waits forever.")
                .kind(FlagKind::Duration)
                .default("0s"),
            Flag::switch("watch", "Wait until it is done.").short('w').default("true"),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `rollout status`.
#[derive(Clone, Debug)]
pub struct RolloutStatus {
    walk: Walk,
    watched: Option<(Resource, Key)>,
    is_watch_open: bool,
    deadline: Option<Time>,
    timeout: Duration,
    should_watch: bool,
    revision: i64,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if flags.int("revision") < 0 {
        let revision = flags.int("revision");
        let text = format!("revision must be a positive integer: {revision}");
        return Err(Error::plain(text));
    }
    Ok(Task::from(RolloutStatus {
        walk: walk(invocation, env)?,
        watched: None,
        is_watch_open: false,
        deadline: None,
        timeout: flags.duration("timeout"),
        should_watch: flags.is_on("watch"),
        revision: flags.int("revision"),
    }))
}

impl RolloutStatus {
    /// Starts on the next target, or continues watching the current one.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let result = match (&self.watched, self.is_watch_open) {
            (Some(_), true) => self.handle_watch_events(ctx),
            (Some(_), false) => self.list_and_watch(ctx),
            (None, _) => match self.walk.next_object(ctx)? {
                Some(Ok((resource, key))) => self.start_target(ctx, resource, key),
                Some(Err(error)) => Err(error.into()),
                None => return finish(&mut self.walk, ctx),
            },
        };
        if matches!(result, Err(Stop::Failed(_))) {
            (self.watched, self.is_watch_open) = (None, false);
        }
        self.walk.continue_on_error(result)?;
        Ok(Next::Again)
    }

    fn start_target(&mut self, ctx: &mut Ctx<'_>, resource: Resource, key: Key) -> Flow<()> {
        ctx.get(resource, &key)??;
        if !revisions::has_history(resource) {
            let kind = resource.info().with_group(resource.info().kind);
            let text = format!("no status viewer has been implemented for {kind}");
            return Err(Error::plain(text).into());
        }
        if !self.timeout.is_zero() {
            self.deadline = Some(ctx.now() + self.timeout);
        }
        self.watched = Some((resource, key));
        Ok(())
    }

    fn list_and_watch(&mut self, ctx: &mut Ctx<'_>) -> Flow<()> {
        let Some((resource, key)) = self.watched.clone() else { return Ok(()) };
        let selection = Selection {
            namespace: key.namespace().into(),
            fields: FieldSelector::equal("metadata.name", key.name()),
            ..Selection::all(resource)
        };
        let (objects, revision) = ctx.list(selection.clone())??;
        let Some(object) = objects.iter().next() else { return Err(deleted_error().into()) };
        if self.print_status(ctx, &object.to_value())? {
            return Ok(());
        }
        ctx.watch(selection, revision, RequestOptions::default())??;
        self.is_watch_open = true;
        Ok(())
    }

    fn handle_watch_events(&mut self, ctx: &mut Ctx<'_>) -> Flow<()> {
        match ctx.events(self.deadline)? {
            InboundEvent::Events(events) => {
                for event in events.iter() {
                    let Some(change) = event.change() else { continue };
                    if matches!(event, WatchEvent::Deleted(_)) {
                        return Err(deleted_error().into());
                    }
                    if self.print_status(ctx, &change.object().to_value())? {
                        break;
                    }
                }
            }
            InboundEvent::Closed => self.is_watch_open = false,
            InboundEvent::Text(..) | InboundEvent::StreamEnded => {}
            InboundEvent::TimedOut => {
                return Err(Error::plain("timed out waiting for the condition").into());
            }
        }
        Ok(())
    }

    /// Prints the rollout's status. Returns whether to stop watching this object.
    fn print_status(&mut self, ctx: &mut Ctx<'_>, object: &Value) -> Flow<bool> {
        let (line, done) = match object.at("kind").text() {
            "DaemonSet" => daemon_set_status(object)?,
            "StatefulSet" => stateful_set_status(object)?,
            _ => status(object, self.revision)?,
        };
        ctx.println(line);
        if done || !self.should_watch {
            (self.watched, self.is_watch_open) = (None, false);
            return Ok(true);
        }
        Ok(false)
    }
}

fn deleted_error() -> Error {
    Error::plain("object has been deleted")
}

/// Returns a Deployment's status message and whether its rollout is complete. Models
/// DeploymentStatusViewer.
fn status(object: &Value, revision: i64) -> Result<(String, bool), Error> {
    let meta = object.at("metadata");
    let spec = object.at("spec");
    let status = object.at("status");
    let number = |value: &Value| value.as_int().unwrap_or(0);
    let name = quote(meta.at("name").text());
    if revision > 0 {
        let current_revision =
            meta.at_path(&["annotations", super::super::revisions::REVISION]).text();
        if current_revision.parse() != Ok(revision) {
            return Err(Error::plain(format!(
                "desired revision ({revision}) is different from the running revision ({current_revision})"
            )));
        }
    }
    if number(meta.at("generation")) > number(status.at("observedGeneration")) {
        return Ok(("Waiting for deployment spec update to be observed...".to_owned(), false));
    }
    let is_deadline_exceeded = |condition: &Value| {
        condition.at("type").text() == "Progressing"
            && condition.at("reason").text() == "ProgressDeadlineExceeded"
    };
    if status.at("conditions").items().iter().any(is_deadline_exceeded) {
        return Err(Error::plain(format!("deployment {name} exceeded its progress deadline")));
    }
    let desired = number(spec.at("replicas"));
    let [updated, total, available] =
        ["updatedReplicas", "replicas", "availableReplicas"].map(|field| number(status.at(field)));
    let waiting = |detail: String| {
        (format!("Waiting for deployment {name} rollout to finish: {detail}..."), false)
    };
    Ok(if updated < desired {
        waiting(format!("{updated} out of {desired} new replicas have been updated"))
    } else if total > updated {
        waiting(format!("{} old replicas are pending termination", total - updated))
    } else if available < updated {
        waiting(format!("{available} of {updated} updated replicas are available"))
    } else {
        (format!("deployment {name} successfully rolled out"), true)
    })
}

fn number(value: &Value, field: &str) -> i64 {
    value.at(field).as_int().unwrap_or(0)
}

/// Fails unless the workload's update strategy is `RollingUpdate`.
fn require_rolling_update(object: &Value) -> Result<(), Error> {
    match object.at_path(&["spec", "updateStrategy", "type"]).text() {
        "RollingUpdate" => Ok(()),
        _ => Err(Error::plain("rollout status is only available for RollingUpdate strategy type")),
    }
}

/// Returns a DaemonSet's status message and whether its rollout is complete. Models
/// DaemonSetStatusViewer.
fn daemon_set_status(object: &Value) -> Result<(String, bool), Error> {
    require_rolling_update(object)?;
    let meta = object.at("metadata");
    let status = object.at("status");
    if number(meta, "generation") > number(status, "observedGeneration") {
        return Ok(("Waiting for daemon set spec update to be observed...".to_owned(), false));
    }
    let name = quote(meta.at("name").text());
    let [desired, updated, available] =
        ["desiredNumberScheduled", "updatedNumberScheduled", "numberAvailable"]
            .map(|field| number(status, field));
    let waiting = |detail: String| {
        (format!("Waiting for daemon set {name} rollout to finish: {detail}..."), false)
    };
    Ok(if updated < desired {
        waiting(format!("{updated} out of {desired} new pods have been updated"))
    } else if available < desired {
        waiting(format!("{available} of {desired} updated pods are available"))
    } else {
        (format!("daemon set {name} successfully rolled out"), true)
    })
}

/// Returns a StatefulSet's status message and whether its rollout is complete. Models
/// StatefulSetStatusViewer.
fn stateful_set_status(object: &Value) -> Result<(String, bool), Error> {
    require_rolling_update(object)?;
    let meta = object.at("metadata");
    let spec = object.at("spec");
    let status = object.at("status");
    let observed = number(status, "observedGeneration");
    if observed == 0 || number(meta, "generation") > observed {
        return Ok(("Waiting for statefulset spec update to be observed...".to_owned(), false));
    }
    let desired = number(spec, "replicas");
    let [ready, updated, current] =
        ["readyReplicas", "updatedReplicas", "currentReplicas"].map(|field| number(status, field));
    if ready < desired {
        return Ok((format!("Waiting for {} pods to be ready...", desired - ready), false));
    }
    let rolling = spec.at_path(&["updateStrategy", "rollingUpdate"]);
    if !rolling.is_null() {
        let needed = desired - number(rolling, "partition");
        return Ok(if updated < needed {
            let text = format!(
                "Waiting for partitioned roll out to finish: {updated} out of {needed} new pods \
                 have been updated..."
            );
            (text, false)
        } else {
            let text =
                format!("partitioned roll out complete: {updated} new pods have been updated...");
            (text, true)
        });
    }
    let [update_revision, current_revision] =
        ["updateRevision", "currentRevision"].map(|field| status.at(field).text());
    Ok(if update_revision == current_revision {
        (
            format!(
                "statefulset rolling update complete {current} pods at revision {current_revision}..."
            ),
            true,
        )
    } else {
        let text = format!(
            "waiting for statefulset rolling update to complete {updated} pods at revision \
             {update_revision}..."
        );
        (text, false)
    })
}
