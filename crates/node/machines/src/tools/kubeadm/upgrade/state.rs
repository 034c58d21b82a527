//! Upgrade checks: current component versions, cluster health and the version skew policy.
//!
//! Models cmd/kubeadm/app/phases/upgrade/{compute,health,policy,versiongetter}.go.

use crate::packages::parse_version;
use crate::tools::MachineContext;
use crate::tools::kubeadm::preflight::{self, CheckFailure};
use crate::tools::kubeadm::{
    cluster_configuration, configured_version, get_object, kubeadm_version,
};
use orrery_api::types::{Node, Taint};
use orrery_api::{Object, Resource, Typed, Value, quote};
use orrery_images::Reference;
use orrery_sim::{Printout, SharedSort};

const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";
const MANIFESTS: [&str; 3] = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/// Returns the tag of an image reference.
pub(super) fn tag(image: &str) -> &str {
    Reference::name_and_tag(image).1.unwrap_or_default()
}

/// Returns the node name and image tag of each pod of a control plane component.
pub(super) fn components(name: &str, ctx: &MachineContext<'_>) -> Vec<(String, String)> {
    let pods = (ctx.objects)(Resource::PODS).into_iter().flat_map(|all| all.iter());
    let is_component_pod = |pod: &Value| {
        pod.at_path(&["metadata", "labels", "component"]).text() == name
            && pod.at_path(&["metadata", "namespace"]).text() == "kube-system"
    };
    let matching = pods.map(|pod| pod.to_value()).filter(is_component_pod);
    let version = |pod: Value| {
        let containers = pod.at_path(&["spec", "containers"]).items();
        let image = containers.first().map(|it| it.at("image").text().to_owned());
        let node = pod.at_path(&["spec", "nodeName"]).text().to_owned();
        (node, tag(&image.unwrap_or_default()).to_owned())
    };
    let mut all: Vec<(String, String)> = matching.map(version).collect();
    all.shared_sort();
    all
}

/// Returns the name and kubelet version of each node.
pub(super) fn kubelets(ctx: &MachineContext<'_>) -> Vec<(String, String)> {
    let nodes = (ctx.objects)(Resource::NODES).into_iter().flat_map(|all| all.iter());
    let version = |node: Value| {
        let version = node.at_path(&["status", "nodeInfo", "kubeletVersion"]).text().to_owned();
        (node.at_path(&["metadata", "name"]).text().to_owned(), version)
    };
    let mut all: Vec<(String, String)> = nodes.map(|node| version(node.to_value())).collect();
    all.shared_sort_by(|a, b| (&a.1, &a.0).cmp(&(&b.1, &b.0)));
    all
}

/// Returns the CoreDNS image tag.
pub(super) fn dns_version(ctx: &MachineContext<'_>) -> String {
    let deployment = get_object(Resource::DEPLOYMENTS, "kube-system", "coredns", ctx);
    let deployment = deployment.unwrap_or_default();
    let containers = deployment.at_path(&["spec", "template", "spec", "containers"]);
    let image = containers.items().first().map(|it| it.at("image").text().to_owned());
    tag(&image.unwrap_or_default()).to_owned()
}

/// Returns the version in the ClusterConfiguration, such as `1.36.2`.
pub(super) fn cluster_version(ctx: &MachineContext<'_>) -> String {
    configured_version(&cluster_configuration(ctx))
}

/// Returns whether a node is ready and accepts a pod that tolerates only the control-plane taint.
fn accepts_pods(node: &Node) -> bool {
    let is_blocking =
        |taint: &Taint| taint.effect != "PreferNoSchedule" && taint.key != CONTROL_PLANE;
    node.is_ready() && !node.spec.taints.iter().any(is_blocking)
}

/// Returns the failed cluster health checks.
fn failures(ctx: &MachineContext<'_>) -> Vec<CheckFailure> {
    let nodes = (ctx.objects)(Resource::NODES).into_iter().flat_map(|all| all.iter());
    let nodes: Vec<Typed<Node>> = nodes.filter_map(Object::typed).collect();
    let mut failures = Vec::new();
    let mut schedulable = nodes.iter().filter(|node| !node.spec.unschedulable).peekable();
    if schedulable.peek().is_some() && !schedulable.any(|node| accepts_pods(node)) {
        let job = format!("upgrade-health-check-{}", ctx.now.as_micros() / 1_000);
        failures.push((
            "CreateJob".to_owned(),
            format!(
                "Job {} in the namespace \"kube-system\" did not complete in 1m0s: no condition of type \
                 Complete",
                quote(&job)
            ),
        ));
    }
    let is_master = |node: &&Typed<Node>| node.meta().labels.get(CONTROL_PLANE).is_some();
    let not_ready = nodes.iter().filter(is_master).filter(|node| !node.is_ready());
    let not_ready: Vec<&str> = not_ready.map(|node| node.meta().name.as_str()).collect();
    if !not_ready.is_empty() {
        let reason =
            format!("there are NotReady control-planes in the cluster: [{}]", not_ready.join(" "));
        failures.push(("ControlPlaneNodesReady".to_owned(), reason));
    }
    let path = |name: &&str| format!("{}/{name}.yaml", crate::MANIFESTS);
    let missing = MANIFESTS.iter().map(path).filter(|path| ctx.files.entry(path).is_err());
    let missing: Vec<String> = missing.collect();
    if !missing.is_empty() {
        let reason = format!("manifest files not found: [{}]", missing.join(" "));
        failures.push(("StaticPodManifest".to_owned(), reason));
    }
    failures
}

/// Runs the cluster health checks, and returns their duration in seconds and their warnings.
///
/// # Errors
///
/// The inner result is the full report if a check that is not ignored fails.
pub(super) fn check_health(
    ignored: &[&str],
    ctx: &MachineContext<'_>,
) -> (u64, Result<String, String>) {
    let failures = failures(ctx);
    let is_stuck = failures.iter().any(|(name, _)| name == "CreateJob");
    (if is_stuck { 60 } else { 3 }, preflight::report(failures.into_iter(), ignored))
}

/// Resolves a version argument such as `v1.36.2` or `stable`.
///
/// # Errors
///
/// Fails if the version is malformed or too old for this kubeadm.
pub(crate) fn resolve_version(text: &str, ctx: &MachineContext<'_>) -> Result<String, Printout> {
    let local_version = kubeadm_version(ctx);
    let plain = text.strip_prefix('v').unwrap_or(text);
    let parts = plain.split(['-', '+']).next().unwrap_or_default();
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    let version = match text {
        "stable" | "latest" | "stable-1" | "latest-1" => local_version.clone(),
        _ if parts.split('.').count() == 3 && parts.split('.').all(is_number) => plain.to_owned(),
        _ => {
            return Err(format!(
                "version {} doesn't match patterns for neither semantic version nor labels (stable, \
                 latest, ...)",
                quote(text)
            ).into());
        }
    };
    let (major, minor, _) = parse_version(&local_version);
    let min_minor = minor.saturating_sub(1);
    if parse_version(&version) < (major, min_minor, 0) {
        return Err(format!(
            "this version of kubeadm only supports deploying clusters with the control plane version >= \
             {major}.{min_minor}.0. Current version: v{version}"
        ).into());
    }
    Ok(version)
}

/// Checks whether kubeadm `local_version` may upgrade the cluster from `cluster` to `target`.
///
/// # Errors
///
/// Lists the violated version skew rules.
pub(super) fn enforce_version_policies(
    target: &str,
    cluster: &str,
    local_version: &str,
    is_forced: bool,
) -> Result<(), Printout> {
    let name = quote(&format!("v{target}"));
    let new = parse_version(target);
    let old = parse_version(cluster);
    let kubeadm = parse_version(local_version);
    let mut fatal = Vec::new();
    let mut skippable = Vec::new();
    if new.1 > old.1 + 1 {
        fatal.push(format!(
            "Specified version to upgrade to {name} is too high; kubeadm can upgrade only 1 minor \
             version at a time"
        ));
    }
    if new.1 + 1 < old.1 {
        fatal.push(format!(
            "Specified version to downgrade to {name} is too low; kubeadm can downgrade only 1 minor \
             version at a time"
        ));
    }
    if kubeadm < new && new.1 > kubeadm.1 {
        fatal.push(format!(
            "Specified version to upgrade to {name} is at least one minor release higher than the \
             kubeadm minor release ({} > {}). Such an upgrade is not supported",
            new.1, kubeadm.1
        ));
    } else if kubeadm < new {
        skippable.push(format!(
            "Specified version to upgrade to {name} is higher than the kubeadm version \"v{local_version}\". \
             Upgrade kubeadm first using the tool you used to install kubeadm"
        ));
    }
    if kubeadm.1 > new.1 {
        skippable.push(format!(
            "Kubeadm version v{local_version} can only be used to upgrade to Kubernetes version {}.{}",
            kubeadm.0, kubeadm.1
        ));
    }
    let lines =
        |all: &[String]| all.iter().map(|reason| format!("\t- {reason}\n")).collect::<String>();
    match (fatal.is_empty(), skippable.is_empty() || is_forced) {
        (false, _) => Err(format!(
            "the version argument is invalid due to these fatal errors:\n\n{}\nPlease fix the \
             misalignments highlighted above and try upgrading again",
            lines(&fatal)
        ).into()),
        (true, false) => Err(format!(
            "the version argument is invalid due to these errors:\n\n{}\nCan be bypassed if you pass \
             the --force flag",
            lines(&skippable)
        ).into()),
        (true, true) => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_skew_policy_is_enforced() {
        let check = |target, cluster, local_version, reason: &str| {
            let error = enforce_version_policies(target, cluster, local_version, false)
                .err()
                .unwrap_or_default()
                .into_string();
            assert_eq!(error.matches("\t- ").count(), usize::from(!reason.is_empty()), "{error}");
            assert!(error.contains(reason), "{error}");
        };
        check("1.36.2", "1.35.4", "1.36.2", "");
        check("1.36.2", "1.36.0", "1.36.2", "");
        check("1.36.2", "1.34.1", "1.36.2", "is too high");
        check("1.36.3", "1.36.0", "1.36.2", "Upgrade kubeadm first");
        check(
            "1.35.5",
            "1.35.4",
            "1.36.2",
            "can only be used to upgrade to Kubernetes version 1.36",
        );
        assert!(
            enforce_version_policies("1.37.0", "1.35.4", "1.36.2", true)
                .is_err_and(|reason| reason.as_str().contains("(37 > 36)"))
        );
        assert_eq!(enforce_version_policies("1.36.3", "1.36.0", "1.36.2", true), Ok(()));
    }
}
