//! An image that the user has built: loading it onto the nodes, and the pull policy that it needs.

use orrery_api::{Resource, Step, Value};
use orrery_app::template_path;
use orrery_kubelet::cri::Reference;
use orrery_manifest::read;

use super::container::PodContainer;
use super::lacks::pod_spec;
use super::{Context, Diagnosis, FileEdit, pairs, shell, texts};

pub(crate) const POLICY: &str = "IfNotPresent";

/// Returns whether a container's node has its image.
pub(crate) fn is_loaded(ctx: Context<'_>, it: PodContainer<'_>) -> bool {
    let Some(kubelet) = ctx.kubelet_of(it.pod) else { return false };
    Reference::parse(&it.spec.image).is_ok_and(|it| kubelet.runtime().images.get(&it).is_some())
}

/// Returns a fault with the offer to load the container's image.
pub(crate) fn offer(ctx: Context<'_>, it: PodContainer<'_>, fault: texts::Fault) -> Diagnosis {
    let mut found = ctx.diagnosis(fault);
    if it.spec.image_pull_policy == "Always" {
        found.fix = format!("{} {}", found.fix, ctx.format(texts::ALWAYS_PULLS));
    }
    let line = format!("minikube image load {}", shell::word(&it.spec.image));
    found.remedy(ctx.run(texts::LOAD_IMAGE, line))
}

/// Diagnoses a container that reports a missing image, although its node has it.
pub(crate) fn diagnose(ctx: Context<'_>, it: PodContainer<'_>) -> Diagnosis {
    let image = it.spec.image.to_string();
    if it.spec.image_pull_policy != "Always" {
        return ctx.diagnosis(texts::image_loaded(&image)).about(super::Topic::Retry);
    }
    let found = ctx.diagnosis(texts::image_always(&image));
    let Some(line) = change_command(ctx, it, "imagePullPolicy", POLICY.into()) else {
        return found;
    };
    found.remedy(ctx.offer(texts::USE_LOADED_IMAGE, FileEdit::UseLoaded(image).remedy(line)))
}

/// Returns the line that merges a field into a container, and replaces its pods. A Job has none,
/// because its template is immutable.
pub(crate) fn change_command(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    field: &'static str,
    value: Value,
) -> Option<String> {
    let owner = ctx.top_owner(it.object);
    let container = Value::map([(field, value), ("name", it.spec.name.clone().into())]);
    let flag = patch_flag(owner.resource().info().kind, it.list(), container);
    let patch = shell::kubectl("patch", owner, &flag);
    Some(match owner.resource() {
        Resource::JOBS | Resource::CRONJOBS => return None,
        Resource::DEPLOYMENTS | Resource::DAEMONSETS => patch,
        // The containers of a pod cannot change, so the pod is replaced.
        Resource::PODS => {
            format!("{patch} --dry-run=client -o yaml | kubectl replace --force -f -")
        }
        // The other controllers do not replace a pod that has never been ready.
        _ => format!(
            "{patch} && kubectl delete pod -l {}{}",
            shell::word(&pairs(&it.object.meta().labels)),
            shell::namespace_flag(owner.namespace())
        ),
    })
}

/// Returns the flag of `kubectl patch` that merges a container into one of a workload's lists.
pub(crate) fn patch_flag(kind: &str, list: &'static str, container: Value) -> String {
    let template = Value::map([("spec", Value::map([(list, vec![container].into())]))]);
    let patch =
        template_path(kind).iter().rfold(template, |inner, key| Value::map([(*key, inner)]));
    format!("-p {}", shell::word(&patch.to_json()))
}

/// Returns a manifest in which the containers with an image use the node's copy, if it differs.
pub fn with_pull_policy(text: &str, image: &str) -> Option<String> {
    let mut edited: Option<String> = None;
    for (index, document) in read(text).0.iter().enumerate() {
        let mut paths = policy_paths(&document.value, image);
        for (at, item) in document.value.at("items").items().iter().enumerate() {
            let start = [Step::Key("items".into()), Step::Index(at)];
            paths.extend(policy_paths(item, image).iter().map(|it| [&start[..], it].concat()));
        }
        for path in paths {
            let present = edited.as_deref().unwrap_or(text);
            edited = orrery_edit::set(present, index, &path, &POLICY.into()).or(edited);
        }
    }
    edited
}

fn policy_paths(object: &Value, image: &str) -> Vec<Vec<Step>> {
    let mut paths = Vec::new();
    for list in ["containers", "initContainers"] {
        for (at, container) in pod_spec(object).at(list).items().iter().enumerate() {
            let may_pull = matches!(container.at("imagePullPolicy").text(), "" | "Always");
            if may_pull && container.at("image").text() == image {
                let keys =
                    template_path(object.at("kind").text()).iter().copied().chain(["spec", list]);
                let mut path: Vec<Step> = keys.map(|key| Step::Key(key.into())).collect();
                path.extend([Step::Index(at), Step::Key("imagePullPolicy".into())]);
                paths.push(path);
            }
        }
    }
    paths
}
