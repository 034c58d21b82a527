//! `kubectl drain`: cordons nodes and evicts their pods.
//!
//! Models kubectl/pkg/cmd/drain/drain.go and kubectl/pkg/drain/{drain,filters}.go. Evictions
//! blocked by a PodDisruptionBudget are retried until the timeout. Invariant: if the filters reject
//! any pod of a node, no pod of that node is evicted.

use super::command::{Invocation, Subcommand};
use super::cordon::{self, Cordon};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::options::{self, DryRun};
use super::output;
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use super::until;
use super::walk::Walk;
use orrery_api::labels::{FieldSelector, Selector};
use orrery_api::rpc::{Call, DeleteOptions, Part, Selection};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, quote};
use orrery_cli_runtime::text::Text;
use orrery_sim::{Duration, Time, wrap};

pub const COMMAND: Subcommand = Subcommand {
    path: "drain",
    usage: "NODE",
    about: "Cordon nodes and evict their pods",
    flags: &[
        options::DRY_RUN,
        options::SELECTOR,
        options::CHUNK_SIZE,
        &[
            Flag::switch("delete-emptydir-data", "Also evict pods that use emptyDir volumes."),
            Flag::switch("disable-eviction", "Delete pods instead of evicting them."),
            Flag::int(
                "skip-wait-for-delete-timeout",
                "0",
                "Do not wait for pods that have been terminating for this many seconds.",
            ),
            Flag::switch("force", "Also evict pods that have no controller."),
            Flag::int("grace-period", "-1", "Seconds allowed for graceful termination."),
            Flag::switch("ignore-daemonsets", "Leave the pods of DaemonSets alone."),
            Flag::text("pod-selector", "Only pods with these labels."),
            Flag::text("timeout", "How long to wait; 0 means forever.")
                .kind(FlagKind::Duration)
                .default("0s"),
        ],
    ],
    required: &[],
    start,
};

/// The delay before retrying an eviction blocked by a PodDisruptionBudget.
const EVICTION_RETRY_DELAY: Duration = Duration::from_secs(5);
/// The timeout used for `--timeout=0`.
const WAIT_MAX: Duration = Duration::from_secs(7 * 24 * 3600);

/// The state of a running `kubectl drain`.
#[derive(Clone, Debug)]
pub struct Drain {
    walk: Walk,
    /// The nodes still to drain, the next one last; `None` before the first step.
    nodes: Option<Vec<Key>>,
    /// The nodes that could not be drained, with their errors.
    failed: Vec<(Key, Error)>,
    dry_run: DryRun,
    pod_selector: Selector,
    grace_period_seconds: Option<i64>,
    timeout: Duration,
    delete_empty_dir_data: bool,
    forced: bool,
    ignores_daemon_sets: bool,
    /// Whether pods are evicted rather than deleted.
    evicts: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let walk = Walk::of(cordon::nodes(invocation, env)?);
    let pods = Selector::parse(flags.text("pod-selector")).map_err(|_| {
        Error::plain("--pod-selector=<pod_selector> must be a valid label selector")
    })?;
    let grace = flags.int("grace-period");
    let timeout = flags.duration("timeout");
    Ok(Task::from(Drain {
        walk,
        nodes: None,
        failed: Vec::new(),
        dry_run: DryRun::of(flags)?,
        pod_selector: pods,
        grace_period_seconds: (grace >= 0).then_some(grace),
        timeout: if timeout.is_zero() { WAIT_MAX } else { timeout },
        delete_empty_dir_data: flags.is_on("delete-emptydir-data"),
        forced: flags.is_on("force"),
        ignores_daemon_sets: flags.is_on("ignore-daemonsets"),
        evicts: !flags.is_on("disable-eviction"),
    }))
}

impl Drain {
    /// Cordons all nodes on the first step, then drains one node per step.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(nodes) = &mut self.nodes else {
            let found = self.walk.remaining_keys(ctx)??;
            let mut nodes: Vec<Key> = found.into_iter().map(|(_, key)| key).collect();
            for node in &nodes {
                ctx.get(Resource::NODES, node)??;
            }
            // All nodes are cordoned before the first is drained.
            for node in &nodes {
                self.cordon(ctx, node)?;
            }
            nodes.reverse();
            self.nodes = Some(nodes);
            return Ok(Next::Again);
        };
        let Some(node) = nodes.pop() else { return self.finish(ctx) };
        match self.drain(ctx, &node)? {
            Ok(()) => {
                let suffix = self.dry_run.suffix();
                ctx.println(
                    output::name_link(Resource::NODES, &node).with(format!(" drained{suffix}")),
                );
            }
            Err(error) => {
                let name = quote(node.name());
                let reason = error.message();
                ctx.eprintln(wrap!(
                    reason,
                    "error: unable to drain node {name} due to error: {reason}, continuing command..."
                ));
                self.failed.push((node, error));
            }
        }
        Ok(Next::Again)
    }

    /// Reports the nodes that could not be drained, and their errors.
    fn finish(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.failed.is_empty() {
            return Ok(Next::Exit(0));
        }
        ctx.eprintln("There are pending nodes to be drained:");
        let (nodes, errors): (Vec<Key>, _) = std::mem::take(&mut self.failed).into_iter().unzip();
        nodes.iter().for_each(|node| ctx.eprintln(format!(" {}", node.name())));
        let lines = match Error::aggregate(errors) {
            Some(Error::Many(errors)) => errors.iter().map(Error::message).collect(),
            error => Vec::from_iter(error.map(|error| error.message())),
        };
        lines.into_iter().for_each(|line| ctx.eprintln(line));
        Ok(Next::Exit(1))
    }

    fn cordon(&self, ctx: &mut Ctx<'_>, node: &Key) -> Flow<()> {
        let object = ctx.get(Resource::NODES, node)??.to_value();
        let edited = Cordon::UNSCHEDULABLE.edit(&object)?;
        if let Some(patch) = edited.patch.filter(|_| self.dry_run != DryRun::Client) {
            let resource = Resource::NODES;
            let key = node.clone();
            let call = Call::Patch { resource, key, part: Part::Main, patch };
            ctx.request(call, self.dry_run.request_options())??;
        }
        let verb = edited.verb;
        let suffix = self.dry_run.suffix();
        ctx.println(output::name_link(Resource::NODES, node).with(format!(" {verb}{suffix}")));
        Ok(())
    }

    /// Lists a node's pods, each with its filter result. Models GetPodsForDeletion.
    fn get_pods_for_deletion(
        &self,
        ctx: &mut Ctx<'_>,
        node: &Key,
    ) -> Flow<Result<Vec<(Object, PodDeleteStatus)>, Error>> {
        let selection = Selection {
            fields: FieldSelector::equal("spec.nodeName", node.name()),
            labels: self.pod_selector.clone(),
            ..Selection::all(Resource::PODS)
        };
        let with_status = |pod: &Object| (pod.clone(), self.filter_pod(pod));
        Ok(ctx
            .list(selection)?
            .map(|(pod_selector, _)| pod_selector.iter().map(with_status).collect()))
    }

    /// Drains one node. Models deleteOrEvictPodsSimple.
    fn drain(&self, ctx: &mut Ctx<'_>, node: &Key) -> Flow<Result<(), Error>> {
        let statuses = match self.get_pods_for_deletion(ctx, node)? {
            Ok(statuses) => statuses,
            Err(error) => return Ok(Err(error)),
        };
        let blocked = group_by_message(&statuses, |status| match status {
            PodDeleteStatus::Blocked(reason) => Some(*reason),
            _ => None,
        });
        let blocked = blocked.iter().map(|text| Error::plain(format!("cannot delete {text}")));
        if let Some(error) = Error::aggregate(blocked.collect()) {
            return Ok(Err(error));
        }
        let warnings = group_by_message(&statuses, |status| match status {
            PodDeleteStatus::IgnoredDaemonSet => Some("ignoring DaemonSet-managed Pods"),
            PodDeleteStatus::Delete(reason) => *reason,
            PodDeleteStatus::SkippedMirror | PodDeleteStatus::Blocked(_) => None,
        });
        if !warnings.is_empty() {
            ctx.notify(format!("Warning: {}", warnings.join("; ")));
        }
        let Some(error) =
            Error::aggregate(self.delete_or_evict_pods(ctx, pods_to_delete(statuses))?)
        else {
            return Ok(Ok(()));
        };
        let pending =
            self.get_pods_for_deletion(ctx, node)?.map(pods_to_delete).unwrap_or_default();
        if !pending.is_empty() {
            let node = quote(node.name());
            let reason = error.message();
            ctx.eprintln(wrap!(
                reason,
                "There are pending pods in node {node} when an error occurred: {reason}"
            ));
        }
        pending.iter().for_each(|pod| ctx.eprintln(output::name_link(Resource::PODS, &pod.key())));
        Ok(Err(error))
    }

    /// Evicts or deletes pods, waits until they are gone, and returns the errors. Models evictPods,
    /// which runs one goroutine per pod, and deletePods.
    fn delete_or_evict_pods(
        &self,
        ctx: &mut Ctx<'_>,
        mut pod_selector: Vec<Object>,
    ) -> Flow<Vec<Error>> {
        let end = ctx.now() + self.timeout;
        let mut terminating = Vec::new();
        let mut errors = Vec::new();
        // Of goroutines started together, Go runs the last one first.
        let mut last =
            pod_selector.len().saturating_sub(usize::from(self.dry_run != DryRun::Client));
        loop {
            let (others, started_first) = pod_selector.split_at(std::mem::take(&mut last));
            for pod in started_first.iter().chain(others).filter(|_| self.evicts) {
                ctx.notify(format!("evicting pod {}{}", pod.key(), self.dry_run.suffix()));
            }
            let timed_out = ctx.now() >= end;
            let retry = ctx.now() + EVICTION_RETRY_DELAY;
            let mut blocked = Vec::new();
            for pod in pod_selector {
                match self.delete_or_evict_pod(ctx, &pod, timed_out)? {
                    Ok(true) => terminating.push(pod),
                    Ok(false) => blocked.push(pod),
                    Err(error) => errors.push(error),
                }
            }
            // Blocked evictions are retried on schedule, even if other pods are still terminating.
            let until = if blocked.is_empty() { end } else { end.min(retry) };
            let mut still_terminating = Vec::new();
            for pod in terminating.into_iter().filter(|_| self.dry_run == DryRun::None) {
                match self.wait(ctx, &pod, until)? {
                    Ok(true) => {}
                    Ok(false) if until < end => still_terminating.push(pod),
                    Ok(false) => errors.push(self.wait_error(&pod, "context deadline exceeded")),
                    Err(error) => errors.push(self.wait_error(&pod, error.message().as_str())),
                }
            }
            if blocked.is_empty() {
                return Ok(errors);
            }
            ctx.pause(retry.since(ctx.now()))?;
            (pod_selector, terminating) = (blocked, still_terminating);
        }
    }

    /// Evicts or deletes one pod. Returns false if the server responds 429, as for an exhausted
    /// PodDisruptionBudget.
    fn delete_or_evict_pod(
        &self,
        ctx: &mut Ctx<'_>,
        pod: &Object,
        timed_out: bool,
    ) -> Flow<Result<bool, Error>> {
        let name = quote(pod.name());
        let namespace = quote(pod.namespace());
        let prefix = format!("error when evicting pods/{name} -n {namespace}");
        if timed_out {
            let timeout = self.timeout.as_secs();
            let text = format!("{prefix}: global timeout reached: {timeout}s");
            return Ok(Err(Error::plain(text)));
        }
        if self.dry_run != DryRun::None {
            return Ok(Ok(true));
        }
        let options = DeleteOptions {
            grace_period_seconds: self.grace_period_seconds,
            evicts: self.evicts,
            ..DeleteOptions::default()
        };
        let call = Call::Delete { resource: Resource::PODS, key: pod.key(), options };
        Ok(match ctx.request(call, self.dry_run.request_options())? {
            Ok(_) => Ok(true),
            Err(error) if error.is_not_found() => Ok(true),
            Err(error) if error.is_too_many_requests() => {
                let reason = error.message();
                let link = Text::link(pod.name(), Resource::PODS, pod.namespace());
                let rest = wrap!(reason, "\" -n {namespace} (will retry after 5s): {reason}");
                ctx.eprintln(Text::from("error when evicting pods/\"").with(link).with(rest));
                Ok(false)
            }
            Err(error) if self.evicts => {
                Err(Error::plain(format!("{prefix}: {}", error.message().as_str())))
            }
            Err(error) => Err(error),
        })
    }

    /// Waits for a pod's deletion and returns whether it was gone by `until`.
    fn wait(&self, ctx: &mut Ctx<'_>, pod: &Object, until: Time) -> Flow<Result<bool, Error>> {
        let is_gone =
            |object: Option<&Object>| Ok(object.is_none_or(|object| object.uid() != pod.uid()));
        let gone = until::wait(ctx, Resource::PODS, &pod.key(), until, &is_gone)?;
        if let Ok(Some(_)) = gone {
            let verb = if self.evicts { " evicted" } else { " deleted" };
            ctx.println(output::name_link(Resource::PODS, &pod.key()).with(verb));
        }
        Ok(gone.map(|gone| gone.is_some()))
    }

    fn wait_error(&self, pod: &Object, reason: &str) -> Error {
        let name = quote(pod.name());
        let namespace = quote(pod.namespace());
        Error::plain(match self.evicts {
            true => format!(
                "error when waiting for pod {name} in namespace {namespace} to terminate: {reason}"
            ),
            false => reason.to_owned(),
        })
    }

    /// Decides whether a pod is deleted, skipped or blocks the drain. Models makeFilters.
    fn filter_pod(&self, pod: &Object) -> PodDeleteStatus {
        let owner = pod.meta().controller().map(|owner| owner.kind.as_str());
        let finished = pod.get::<Pod>().is_some_and(Pod::is_terminal);
        if owner == Some("DaemonSet") && !finished {
            return match self.ignores_daemon_sets {
                true => PodDeleteStatus::IgnoredDaemonSet,
                false => PodDeleteStatus::Blocked(
                    "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)",
                ),
            };
        }
        if pod.meta().annotation("kubernetes.io/config.mirror").is_some() {
            return PodDeleteStatus::SkippedMirror;
        }
        let value = pod.to_value();
        let volumes = value.at_path(&["spec", "volumes"]).items();
        let has_local_storage = volumes.iter().any(|volume| !volume.at("emptyDir").is_null());
        if has_local_storage && !finished && !self.delete_empty_dir_data {
            return PodDeleteStatus::Blocked(
                "Pods with local storage (use --delete-emptydir-data to override)",
            );
        }
        if owner.is_none() && !finished {
            return match self.forced {
                true => PodDeleteStatus::Delete(Some("deleting Pods that declare no controller")),
                false => PodDeleteStatus::Blocked(
                    "Pods that declare no controller (use --force to override)",
                ),
            };
        }
        PodDeleteStatus::Delete(None)
    }
}

/// Returns the pods to evict or delete.
fn pods_to_delete(statuses: Vec<(Object, PodDeleteStatus)>) -> Vec<Object> {
    let deletable =
        statuses.into_iter().filter(|(_, status)| matches!(status, PodDeleteStatus::Delete(_)));
    deletable.map(|(pod, _)| pod).collect()
}

/// The result of the drain filters for a pod, with any warning or error message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum PodDeleteStatus {
    Delete(Option<&'static str>),
    IgnoredDaemonSet,
    /// A mirror pod, which the kubelet keeps running even if the API object is deleted.
    SkippedMirror,
    Blocked(&'static str),
}

/// Groups pods by message, as `message: ns/a, ns/b`.
fn group_by_message(
    statuses: &[(Object, PodDeleteStatus)],
    reason: impl Fn(&PodDeleteStatus) -> Option<&'static str>,
) -> Vec<String> {
    let mut groups: Vec<(&'static str, Vec<String>)> = Vec::new();
    for (pod, status) in statuses {
        let Some(reason) = reason(status) else { continue };
        match groups.iter_mut().find(|(existing, _)| *existing == reason) {
            Some((_, pods)) => pods.push(pod.key().to_string()),
            None => groups.push((reason, vec![pod.key().to_string()])),
        }
    }
    groups.into_iter().map(|(reason, pods)| format!("{reason}: {}", pods.join(", "))).collect()
}
