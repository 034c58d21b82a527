//! Hints for a command that was written for another cluster, each with a command that helps.
//!
//! They are read from the command's output and from the objects that it names.

mod nodes;

use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Value, volumes};
use orrery_cluster::Cluster;
use orrery_i18n::{Bilingual, Lang, Message, hints as texts};
use orrery_terminal::{Detour, DetourKind, Hint, Line, Run, ShellView, Stream};

use crate::{Context, claim, is_drill_unsolved, needs};

/// Maximum number of lines read, from the end of the screen.
const LINES_MAX: u64 = 200;
/// Maximum number of hints for one command.
const HINTS_MAX: usize = 3;

/// A hint with a remedy. Its texts are indexed by `Lang`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunHint {
    pub text: Bilingual,
    pub label: Bilingual,
    /// The remedy's command line. It needs none of the page's files.
    pub line: String,
    /// Whether it is about an add-on that an object needs, as the application's problems are too.
    pub is_need: bool,
}

impl RunHint {
    fn new(text: &Message, label: &Message, line: String) -> Self {
        let both = |message: &Message| [message.text(Lang::En), message.text(Lang::Ko)];
        Self { text: both(text), label: both(label), line, is_need: false }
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
}

/// Returns the hints of a run that has ended or still runs, including the screen's `Hint::Detour`.
pub fn of_run(cluster: &Cluster, run: &Run) -> Vec<RunHint> {
    let Some(start) = run.start else { return Vec::new() };
    let Some(shell) = cluster.terminal().shell(start.shell) else { return Vec::new() };
    let detours = output(shell, start.command).filter_map(|(at, _)| match shell.hint_at(at)? {
        Hint::Detour(detour) => Some(RunHint::of_detour(detour)),
        _ => None,
    });
    detours.chain(of_command(cluster, shell, start.command)).collect()
}

/// Returns the hints for a command of a shell, other than those on its screen.
pub fn of_command(cluster: &Cluster, shell: ShellView<'_>, command: u64) -> Vec<RunHint> {
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: false };
    let typed = shell.screen().command(command).map_or("", |it| it.typed.as_str());
    let mut hints: Vec<RunHint> = Vec::new();
    for hint in output(shell, command).filter_map(|(_, line)| of_line(ctx, typed, line)) {
        if hints.len() < HINTS_MAX && hints.iter().all(|it| it.line != hint.line) {
            hints.push(hint);
        }
    }
    hints.retain(|_| !is_drill_unsolved(cluster));
    hints
}

fn output(shell: ShellView<'_>, command: u64) -> impl Iterator<Item = (u64, &Line)> {
    let lines = shell.screen().lines_since(shell.screen().lines_end().saturating_sub(LINES_MAX));
    lines.filter(move |(_, line)| line.command == command && line.stream != Stream::Typed)
}

fn of_line(ctx: Context<'_>, typed: &str, line: &Line) -> Option<RunHint> {
    let text = line.text.as_str();
    if text == "error: Metrics API not available" {
        return metrics(ctx, &Value::default()).map(|hint| RunHint { is_need: false, ..hint });
    }
    if line.stream == Stream::Err {
        return nodes::in_error(ctx, typed, text);
    }
    let link = line.text.links().first()?;
    let key = line.text.linked(link);
    let object = ctx.get(link.resource, key.namespace(), key.name())?;
    match object.resource().info().kind {
        _ if object.meta().is_deleting() => None,
        "Service" if text.contains("<pending>") && needs::lacks_balancer(ctx) => {
            enable(ctx, &texts::NO_BALANCER.into(), &texts::ADD_BALANCER.into(), &["metallb"])
        }
        "Ingress" if ctx.list(Resource::INGRESSCLASSES, "").next().is_none() => {
            enable(ctx, &texts::NO_INGRESS.into(), &texts::ADD_INGRESS.into(), &["ingress"])
        }
        "HorizontalPodAutoscaler" => metrics(ctx, &object.to_value()),
        "PersistentVolumeClaim" => storage(ctx, object),
        "Pod" => {
            let pod = object.get::<Pod>().filter(|pod| pod.status.phase == "Pending")?;
            let names = pod.spec.volumes.iter().filter_map(|it| volumes::claim_of(key.name(), it));
            names
                .filter_map(|it| ctx.get(Resource::PERSISTENTVOLUMECLAIMS, key.namespace(), &it))
                .find_map(|claim| storage(ctx, claim))
                .or_else(|| nodes::in_object(ctx, ctx.top_owner(object)))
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
    needs::can_install(ctx)
        .then(|| RunHint { is_need: true, ..RunHint::new(text, label, lines.join(" && ")) })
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
