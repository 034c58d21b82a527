//! `kubectl drain`: cordons nodes and evicts their pods.
//!
//! Models kubectl/pkg/cmd/drain/drain.go and kubectl/pkg/drain/{drain,filters}.go. Evictions
//! blocked by a PodDisruptionBudget are retried until the timeout. Invariant: if the filters reject
//! any pod of a node, no pod of that node is evicted.

use super::command::{Command, Invocation};
use super::cordon::{self, Cordon};
use super::error::Error;
use super::flags::{Flag, Kind};
use super::options::{self, DryRun};
use super::output;
use super::script::{Ctx, Env, Flow, Next};
use super::task::Task;
use super::until;
use super::walk::Walk;
use orrery_api::labels::{FieldSelector, Selector};
use orrery_api::rpc::{Call, DeleteOptions, Part, Selection};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, quote};
use orrery_sim::{Duration, Time};

pub const COMMAND: Command = Command {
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
                .kind(Kind::Duration)
                .default("0s"),
        ],
    ],
    required: &[],
    start,
};

/// The delay before retrying an eviction blocked by a PodDisruptionBudget.
const RETRY: Duration = Duration::from_secs(5);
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
    pods: Selector,
    grace_period_seconds: Option<i64>,
    timeout: Duration,
    deletes_data: bool,
    forced: bool,
    ignores_daemon_sets: bool,
    /// Whether pods are evicted rather than deleted.
    evicts: bool,
}

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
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
        pods,
        grace_period_seconds: (grace >= 0).then_some(grace),
        timeout: if timeout.is_zero() { WAIT_MAX } else { timeout },
        deletes_data: flags.is_on("delete-emptydir-data"),
        forced: flags.is_on("force"),
        ignores_daemon_sets: flags.is_on("ignore-daemonsets"),
        evicts: !flags.is_on("disable-eviction"),
    }))
}

impl Drain {
    /// Cordons all nodes on the first step, then drains one node per step.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(nodes) = &mut self.nodes else {
            let found = self.walk.objects(ctx)??;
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
                ctx.say(output::named(Resource::NODES, &node).with(format!(" drained{suffix}")));
            }
            Err(error) => {
                let (name, why) = (quote(node.name()), error.message());
                ctx.complain(format!(
                    "error: unable to drain node {name} due to error: {why}, continuing command..."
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
        ctx.complain("There are pending nodes to be drained:");
        let (nodes, errors): (Vec<Key>, _) = std::mem::take(&mut self.failed).into_iter().unzip();
        nodes.iter().for_each(|node| ctx.complain(format!(" {}", node.name())));
        let lines = match Error::all(errors) {
            Some(Error::Many(errors)) => errors.iter().map(Error::message).collect(),
            error => Vec::from_iter(error.map(|error| error.message())),
        };
        lines.into_iter().for_each(|line| ctx.complain(line));
        Ok(Next::Exit(1))
    }

    fn cordon(&self, ctx: &mut Ctx<'_>, node: &Key) -> Flow<()> {
        let object = ctx.get(Resource::NODES, node)??.to_value();
        let edited = Cordon::CLOSES.edit(&object)?;
        if let Some(patch) = edited.patch.filter(|_| self.dry_run != DryRun::Client) {
            let (resource, key) = (Resource::NODES, node.clone());
            let call = Call::Patch { resource, key, part: Part::Main, patch };
            ctx.ask(call, self.dry_run.how())??;
        }
        let (verb, suffix) = (edited.verb, self.dry_run.suffix());
        ctx.say(output::named(Resource::NODES, node).with(format!(" {verb}{suffix}")));
        Ok(())
    }

    /// Lists a node's pods, each with its filter result. Models GetPodsForDeletion.
    fn judged(&self, ctx: &mut Ctx<'_>, node: &Key) -> Flow<Result<Vec<(Object, Verdict)>, Error>> {
        let selection = Selection {
            fields: FieldSelector::equal("spec.nodeName", node.name()),
            labels: self.pods.clone(),
            ..Selection::all(Resource::PODS)
        };
        let judged = |pod: &Object| (pod.clone(), self.judge(pod));
        Ok(ctx.list(selection)?.map(|(pods, _)| pods.iter().map(judged).collect()))
    }

    /// Drains one node. Models deleteOrEvictPodsSimple.
    fn drain(&self, ctx: &mut Ctx<'_>, node: &Key) -> Flow<Result<(), Error>> {
        let verdicts = match self.judged(ctx, node)? {
            Ok(verdicts) => verdicts,
            Err(error) => return Ok(Err(error)),
        };
        let refused = listed(&verdicts, |verdict| match verdict {
            Verdict::Stays(why) => Some(*why),
            _ => None,
        });
        let refused = refused.iter().map(|text| Error::plain(format!("cannot delete {text}")));
        if let Some(error) = Error::all(refused.collect()) {
            return Ok(Err(error));
        }
        let warned = listed(&verdicts, |verdict| match verdict {
            Verdict::Ignored => Some("ignoring DaemonSet-managed Pods"),
            Verdict::Goes(why) => *why,
            Verdict::Skipped | Verdict::Stays(_) => None,
        });
        if !warned.is_empty() {
            ctx.complain(format!("Warning: {}", warned.join("; ")));
        }
        let Some(error) = Error::all(self.send_away(ctx, going(verdicts))?) else {
            return Ok(Ok(()));
        };
        let left = self.judged(ctx, node)?.map(going).unwrap_or_default();
        if !left.is_empty() {
            let (node, why) = (quote(node.name()), error.message());
            ctx.complain(format!(
                "There are pending pods in node {node} when an error occurred: {why}"
            ));
        }
        left.iter().for_each(|pod| ctx.complain(output::named(Resource::PODS, &pod.key())));
        Ok(Err(error))
    }

    /// Evicts or deletes pods, waits until they are gone, and returns the errors. Models evictPods,
    /// which runs one goroutine per pod, and deletePods.
    fn send_away(&self, ctx: &mut Ctx<'_>, mut pods: Vec<Object>) -> Flow<Vec<Error>> {
        let end = ctx.now() + self.timeout;
        let (mut going, mut errors) = (Vec::new(), Vec::new());
        // Of goroutines started together, Go runs the last one first.
        let mut last = pods.len().saturating_sub(usize::from(self.dry_run != DryRun::Client));
        loop {
            let (others, begun) = pods.split_at(std::mem::take(&mut last));
            for pod in begun.iter().chain(others).filter(|_| self.evicts) {
                ctx.complain(format!("evicting pod {}{}", pod.key(), self.dry_run.suffix()));
            }
            let is_late = ctx.now() >= end;
            let retry = ctx.now() + RETRY;
            let mut refused = Vec::new();
            for pod in pods {
                match self.send(ctx, &pod, is_late)? {
                    Ok(true) => going.push(pod),
                    Ok(false) => refused.push(pod),
                    Err(error) => errors.push(error),
                }
            }
            // Blocked evictions are retried on schedule, even if other pods are still terminating.
            let until = if refused.is_empty() { end } else { end.min(retry) };
            let mut still = Vec::new();
            for pod in going.into_iter().filter(|_| self.dry_run == DryRun::None) {
                match self.wait(ctx, &pod, until)? {
                    Ok(true) => {}
                    Ok(false) if until < end => still.push(pod),
                    Ok(false) => errors.push(self.when_waiting(&pod, "context deadline exceeded")),
                    Err(error) => errors.push(self.when_waiting(&pod, &error.message())),
                }
            }
            if refused.is_empty() {
                return Ok(errors);
            }
            ctx.pause(retry.since(ctx.now()))?;
            (pods, going) = (refused, still);
        }
    }

    /// Evicts or deletes one pod. Returns false if the server responds 429, as for an exhausted
    /// PodDisruptionBudget.
    fn send(&self, ctx: &mut Ctx<'_>, pod: &Object, is_late: bool) -> Flow<Result<bool, Error>> {
        let (name, namespace) = (quote(pod.name()), quote(pod.namespace()));
        let what = format!("error when evicting pods/{name} -n {namespace}");
        if is_late {
            let timeout = self.timeout.as_secs();
            let text = format!("{what}: global timeout reached: {timeout}s");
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
        Ok(match ctx.ask(call, self.dry_run.how())? {
            Ok(_) => Ok(true),
            Err(error) if error.is_not_found() => Ok(true),
            Err(error) if error.is_too_many() => {
                let why = error.message();
                ctx.complain(format!("{what} (will retry after 5s): {why}"));
                Ok(false)
            }
            Err(error) if self.evicts => Err(Error::plain(format!("{what}: {}", error.message()))),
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
            ctx.say(output::named(Resource::PODS, &pod.key()).with(verb));
        }
        Ok(gone.map(|gone| gone.is_some()))
    }

    fn when_waiting(&self, pod: &Object, why: &str) -> Error {
        let (name, namespace) = (quote(pod.name()), quote(pod.namespace()));
        Error::plain(match self.evicts {
            true => format!(
                "error when waiting for pod {name} in namespace {namespace} to terminate: {why}"
            ),
            false => why.to_owned(),
        })
    }

    /// Decides whether a pod is deleted, skipped or blocks the drain. Models makeFilters.
    fn judge(&self, pod: &Object) -> Verdict {
        let owner = pod.meta().controller().map(|owner| owner.kind.as_str());
        let finished = pod.get::<Pod>().is_some_and(Pod::is_terminal);
        if owner == Some("DaemonSet") && !finished {
            return match self.ignores_daemon_sets {
                true => Verdict::Ignored,
                false => {
                    Verdict::Stays("DaemonSet-managed Pods (use --ignore-daemonsets to ignore)")
                }
            };
        }
        if pod.meta().annotation("kubernetes.io/config.mirror").is_some() {
            return Verdict::Skipped;
        }
        let value = pod.to_value();
        let volumes = value.at_path(&["spec", "volumes"]).items();
        let has_data = volumes.iter().any(|volume| !volume.at("emptyDir").is_null());
        if has_data && !finished && !self.deletes_data {
            return Verdict::Stays(
                "Pods with local storage (use --delete-emptydir-data to override)",
            );
        }
        if owner.is_none() && !finished {
            return match self.forced {
                true => Verdict::Goes(Some("deleting Pods that declare no controller")),
                false => {
                    Verdict::Stays("Pods that declare no controller (use --force to override)")
                }
            };
        }
        Verdict::Goes(None)
    }
}

/// Returns the pods to evict or delete.
fn going(verdicts: Vec<(Object, Verdict)>) -> Vec<Object> {
    let goes = verdicts.into_iter().filter(|(_, verdict)| matches!(verdict, Verdict::Goes(_)));
    goes.map(|(pod, _)| pod).collect()
}

/// The result of the drain filters for a pod, with any warning or error message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Verdict {
    Goes(Option<&'static str>),
    Ignored,
    /// A mirror pod, which the kubelet keeps running even if the API object is deleted.
    Skipped,
    Stays(&'static str),
}

/// Groups pods by message, as `message: ns/a, ns/b`.
fn listed(
    verdicts: &[(Object, Verdict)],
    why: impl Fn(&Verdict) -> Option<&'static str>,
) -> Vec<String> {
    let mut groups: Vec<(&'static str, Vec<String>)> = Vec::new();
    for (pod, verdict) in verdicts {
        let Some(why) = why(verdict) else { continue };
        match groups.iter_mut().find(|(known, _)| *known == why) {
            Some((_, pods)) => pods.push(pod.key().to_string()),
            None => groups.push((why, vec![pod.key().to_string()])),
        }
    }
    groups.into_iter().map(|(why, pods)| format!("{why}: {}", pods.join(", "))).collect()
}
