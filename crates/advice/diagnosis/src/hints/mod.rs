//! The hints that follow a command: for `slips` in typing, for `assumptions` behind what it shows,
//! and for a lab that was written for another cluster.

mod assumptions;
mod keyboard;
mod nodes;
mod slips;
mod surroundings;

use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Value, volumes};
use orrery_cluster::Cluster;
use orrery_finding_texts::hints as texts;
use orrery_lang::{Bilingual, Lang, Message, in_both};
use orrery_terminal::results::Cause;
use orrery_terminal::{Detour, DetourKind, Hint, Line, Run, ShellView, Stream};

pub use self::nodes::machine_like;
pub use self::slips::{meant_command, of_node_tool};
use crate::{Context, claim, is_drill_unsolved, needs};

/// Maximum number of lines read, from the end of the screen.
const LINES_MAX: u64 = 200;
/// Maximum number of hints for one command that are about slips, or about another cluster.
const HINTS_MAX: usize = 3;
/// Maximum number of hints for one command that are about assumptions.
const ASSUMPTIONS_MAX: usize = 10;
/// Maximum number of objects of one kind that are searched for hints.
const OBJECTS_MAX: usize = 200;

/// A hint for a command. Its texts are indexed by `Lang`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunHint {
    pub kind: HintKind,
    pub text: Bilingual,
    pub button: Option<HintButton>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HintKind {
    /// The command has a slip in typing.
    Slip,
    /// What the command wrote or showed rests on an ignored field or an assumed program.
    Assumption,
    /// An object needs an add-on, as the application's problems say too.
    Need,
    /// The command was written for another cluster, or another machine.
    Elsewhere,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HintButton {
    pub label: Bilingual,
    /// The command line that it runs. It needs none of the page's files.
    pub line: String,
    pub role: Role,
}

/// What the line of a button is to the command that got the hint.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Role {
    /// It shows something.
    Shows,
    /// It is the command, corrected.
    Corrects,
    /// It is the command, with a node of this cluster in place of the author's.
    Renames { authors: String, own: String },
    /// It adds what the command lacked: an add-on, or a node for a pod.
    Prepares,
    /// It creates this namespace.
    AddsNamespace(String),
    /// It adds this context to the kubeconfig.
    AddsContext(String),
}

impl RunHint {
    fn plain(kind: HintKind, text: &Message) -> Self {
        Self { kind, text: in_both(text.clone()), button: None }
    }

    fn with_button(self, label: &Message, line: String) -> Self {
        let role = if self.kind == HintKind::Slip { Role::Corrects } else { Role::Shows };
        Self { button: Some(HintButton { label: in_both(label.clone()), line, role }), ..self }
    }

    fn new(text: &Message, label: &Message, line: String) -> Self {
        Self::plain(HintKind::Elsewhere, text).with_button(label, line)
    }

    fn in_role(self, role: Role) -> Self {
        Self { button: self.button.map(|button| HintButton { role, ..button }), ..self }
    }

    /// Translates a hint that the terminal has printed.
    pub fn of_detour(Detour { kind, target, line }: &Detour) -> Self {
        let (text, label) = match kind {
            DetourKind::ClusterAddress => (texts::cluster_address(target, line), texts::FROM_NODE),
            DetourKind::ServiceName => (texts::service_name(target, line), texts::FROM_POD),
            DetourKind::NodePort => (texts::node_port(target, line), texts::AT_NODE),
        };
        Self::new(&text, &label.into(), line.clone())
    }

    /// Returns whether two hints say or do the same.
    fn is_like(&self, other: &Self) -> bool {
        match (&self.button, &other.button) {
            (Some(own), Some(others)) => own.line == others.line,
            _ => self.text == other.text,
        }
    }
}

/// Returns the hints of a run that has ended or still runs, including the screen's `Hint::Detour`.
pub fn of_run(cluster: &Cluster, run: &Run) -> Vec<RunHint> {
    let Some(start) = run.start else { return Vec::new() };
    let Some(shell) = cluster.terminal().shell(start.shell) else { return Vec::new() };
    let detours = output(shell, start.command).filter_map(|(at, _)| match shell.hint_at(at)? {
        Hint::Detour(detour) => Some(RunHint::of_detour(detour)),
        _ => None,
    });
    detours.chain(unprinted(cluster, run)).collect()
}

/// Returns the hints of a run, other than those on its screen.
pub fn unprinted(cluster: &Cluster, run: &Run) -> Vec<RunHint> {
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: false };
    let mut hints = distinct(slips::hints(ctx, run), HINTS_MAX);
    hints.extend(distinct(of_output(ctx, run), HINTS_MAX));
    hints.extend(distinct(surroundings::hints(ctx, run), HINTS_MAX));
    hints.extend(distinct(assumptions::hints(ctx, run), ASSUMPTIONS_MAX));
    hints.retain(|hint| hint.kind == HintKind::Slip || !is_drill_unsolved(cluster));
    hints
}

/// Returns the hints for the user's objects of these kinds, whichever command has shown them.
pub fn of_objects(cluster: &Cluster, kinds: &[Resource]) -> Vec<RunHint> {
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: false };
    let all = kinds.iter().flat_map(|kind| ctx.list(*kind, "").take(OBJECTS_MAX));
    let own = all.filter(|object| object.namespace() != "kube-system");
    distinct(own.filter_map(|object| of_object(ctx, object)).collect(), HINTS_MAX)
}

fn distinct(all: Vec<RunHint>, max: usize) -> Vec<RunHint> {
    let mut hints: Vec<RunHint> = Vec::new();
    for hint in all {
        if hints.len() < max && !hints.iter().any(|it| it.is_like(&hint)) {
            hints.push(hint);
        }
    }
    hints
}

fn of_output(ctx: Context<'_>, run: &Run) -> Vec<RunHint> {
    let Some(start) = run.start else { return Vec::new() };
    let Some(shell) = ctx.cluster.terminal().shell(start.shell) else { return Vec::new() };
    let failures = run.results.failures();
    let mut hints: Vec<RunHint> = Vec::new();
    if failures.iter().any(|it| it.cause == Cause::NoMetrics) {
        let hint = metrics(ctx, &Value::default());
        hints.extend(hint.map(|hint| RunHint { kind: HintKind::Elsewhere, ..hint }));
    }
    let missing = failures.iter().filter_map(|it| it.not_found());
    let nodes = missing.filter(|it| it.0 == Resource::NODES).map(|it| it.1);
    let machines = run.results.unknown_machines().iter().map(|it| it.as_str());
    hints.extend(nodes.chain(machines).filter_map(|name| nodes::unknown(ctx, &run.line, name)));
    hints.extend(output(shell, start.command).filter_map(|(_, line)| of_line(ctx, run, line)));
    hints
}

fn output(shell: ShellView<'_>, command: u64) -> impl Iterator<Item = (u64, &Line)> {
    let lines = shell.screen().lines_since(shell.screen().lines_end().saturating_sub(LINES_MAX));
    lines.filter(move |(_, line)| line.command == command && line.stream != Stream::Typed)
}

/// Returns the hint for the object that a line of output links to.
fn of_line(ctx: Context<'_>, run: &Run, line: &Line) -> Option<RunHint> {
    let link = line.text.links().first().filter(|_| line.stream != Stream::Err)?;
    let key = line.text.linked(link);
    let object = ctx.get(link.resource, key.namespace(), key.name())?;
    // A Service works without an external address, until somebody looks for one.
    let is_read = run.results.reads().iter().any(|it| it.object.uid() == object.uid());
    let shows_need = object.resource() != Resource::SERVICES || is_read;
    shows_need.then(|| of_object(ctx, object))?
}

fn of_object(ctx: Context<'_>, object: &Object) -> Option<RunHint> {
    match object.resource().info().kind {
        _ if object.meta().is_deleting() => None,
        "Service" if needs::lacks_address(&object.body_value()) && needs::lacks_balancer(ctx) => {
            enable(ctx, &texts::NO_BALANCER.into(), &texts::ADD_BALANCER.into(), &["metallb"])
        }
        "Ingress" if ctx.list(Resource::INGRESSCLASSES, "").next().is_none() => {
            enable(ctx, &texts::NO_INGRESS.into(), &texts::ADD_INGRESS.into(), &["ingress"])
        }
        "HorizontalPodAutoscaler" => metrics(ctx, &object.to_value()),
        "PersistentVolumeClaim" => storage(ctx, object),
        "Pod" => {
            let pod = object.get::<Pod>().filter(|pod| pod.status.phase == "Pending")?;
            volumes::claims_of(object)
                .filter_map(|it| {
                    ctx.get(Resource::PERSISTENTVOLUMECLAIMS, it.namespace(), it.name())
                })
                .find_map(|claim| storage(ctx, claim))
                .or_else(|| nodes::in_object(ctx, ctx.top_owner(object)))
                .or_else(|| nodes::extended_resource(ctx, pod))
        }
        "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet" | "Job" | "CronJob"
        | "PersistentVolume" => nodes::in_object(ctx, ctx.top_owner(object)),
        _ => None,
    }
}

/// Returns a hint whose remedy enables add-ons of minikube, if they would run.
fn enable(ctx: Context<'_>, text: &Message, label: &Message, addons: &[&str]) -> Option<RunHint> {
    let lines: Vec<String> =
        addons.iter().map(|it| format!("minikube addons enable {it}")).collect();
    let hint = RunHint::new(text, label, lines.join(" && ")).in_role(Role::Prepares);
    needs::can_install(ctx).then_some(RunHint { kind: HintKind::Need, ..hint })
}

fn metrics(ctx: Context<'_>, autoscaler: &Value) -> Option<RunHint> {
    enable(ctx, &texts::NO_METRICS.into(), &texts::ADD_METRICS.into(), &["metrics-server"])
        .filter(|_| needs::lacks_metrics(ctx, autoscaler))
}

fn storage(ctx: Context<'_>, claim: &Object) -> Option<RunHint> {
    let document = claim.to_value();
    let spec = document.at("spec");
    let would_bind = matches!(spec.at("storageClassName").as_str(), None | Some("standard"))
        && spec.at("volumeName").text().is_empty()
        && ctx.cluster.default_storage_class().is_none()
        && ctx.get(Resource::STORAGECLASSES, "", "standard").is_none();
    if !would_bind || claim::has_volume(ctx, &document) {
        return None;
    }
    let addons = ["storage-provisioner", "default-storageclass"];
    enable(ctx, &texts::no_storage(claim.name()), &texts::ADD_STORAGE.into(), &addons)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_detour_reads_as_the_terminal_prints_it() {
        for kind in [DetourKind::ClusterAddress, DetourKind::ServiceName, DetourKind::NodePort] {
            let detour = Detour { kind, target: "web".into(), line: "curl web".into() };
            assert_eq!(RunHint::of_detour(&detour).text[0], detour.to_string());
        }
    }
}
