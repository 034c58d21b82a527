//! `kubeadm upgrade apply`: upgrades the first master, the cluster configuration and the add-ons.
//!
//! Models cmd/kubeadm/app/cmd/phases/upgrade/apply.

use super::{component, config_fetch_error, dir_timestamp, state, upgrade_kubelet_config};
use crate::kubeadm::{config_map, dependency_tags};
use crate::tools::kubeadm::certs::renewal_effect;
use crate::tools::kubeadm::preflight::{FAILED, pulling_images_notice};
use crate::tools::kubeadm::reset::prompt;
use crate::tools::kubeadm::script::{ADMIN_CONF, shell_quote};
use crate::tools::kubeadm::{
    KubeadmArgs, MachineContext, Script, ToolResult, cluster_configuration, kubeadm_version,
    reading_config_notice, unknown_command,
};
use orrery_api::quote;
use orrery_sim::Duration;

const RBAC_OUTPUT: &str = "[upgrade/bootstrap-token] Configuring bootstrap token and cluster-info RBAC rules\n\
    [bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to get nodes\n\
    [bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to post CSRs in order for \
    nodes to get long term certificate credentials\n\
    [bootstrap-token] Configured RBAC rules to allow the csrapprover controller automatically approve \
    CSRs from a Node Bootstrap Token\n\
    [bootstrap-token] Configured RBAC rules to allow certificate rotation for all node client \
    certificates in the cluster\n\
    [bootstrap-token] Configured RBAC rules to allow the API server kubelet client certificate to access \
    the kubelet API\n";

/// Runs `kubeadm upgrade apply VERSION`, or one of its phases.
pub fn run(
    phase: Option<&str>,
    args: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, String> {
    let positional: Vec<&str> = parsed.positional.clone();
    match (phase, &positional[..]) {
        (None, [version]) => run_all_phases(version, args, parsed, ctx),
        (None, []) => {
            Err("missing one or more required arguments. Required arguments: [version]".to_owned())
        }
        (None, _) => Err("too many arguments. Required arguments: [version]".to_owned()),
        (Some("preflight"), [version]) => preflight(version, parsed, ctx),
        (Some("is-ready"), [name, version]) => {
            let is_ready = component::is_ready(name, version.trim_start_matches('v'), ctx);
            Ok(ToolResult { code: i32::from(!is_ready), ..ToolResult::default() })
        }
        (Some("component"), [name, version]) => {
            let since = parsed.value("since").map_or_else(|| dir_timestamp(ctx), str::to_owned);
            component::upgrade(name, version.trim_start_matches('v'), &since, ctx)
        }
        (Some("upload-config"), [version]) => Ok(upload(version.trim_start_matches('v'), ctx)),
        (Some("kubelet-config"), _) => {
            let message = "[upgrade/kubeconfig] The kubeconfig files for this node were successfully \
                        upgraded!\n";
            let mut result = upgrade_kubelet_config(Script::default().print(message), ctx);
            let kubeconfigs = ["admin.conf", "super-admin.conf"];
            result.effects.extend(kubeconfigs.iter().filter_map(|name| renewal_effect(name, ctx)));
            Ok(result)
        }
        (Some(other), _) => Err(unknown_command(Some(&other), "kubeadm upgrade apply phase")),
    }
}

/// Appends the phases that upgrade each control plane component.
pub fn control_plane(script: Script, version: &str, ctx: &MachineContext<'_>) -> Script {
    let (since, version) = (dir_timestamp(ctx), format!("v{version}"));
    let dir = format!(
        "/etc/kubernetes/tmp/kubeadm-upgraded-manifests{}",
        ctx.now.as_micros() % 1_000_000_000
    );
    let notice = format!("[upgrade/staticpods] Writing new Static Pod manifests to \"{dir}\"\n");
    let since = format!("--since={since}");
    component::ALL.iter().fold(script.print(&notice), |script, (name, _)| {
        script.kubeadm(&["upgrade", "apply", "phase", "component", name, &version, &since])
    })
}

fn run_all_phases(
    version: &str,
    args: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, String> {
    let script = Script::default();
    if let Some(reason) = config_fetch_error("upgrade", ctx) {
        return Err(reason);
    }
    let script = script.print(&reading_config_notice("upgrade"));
    let script = script.kubeadm(&[&["upgrade", "apply", "phase", "preflight"][..], args].concat());
    let Ok(target) = state::resolve_version(version, ctx) else { return Ok(script.finish()) };
    if state::enforce_version_policies(
        &target,
        &state::cluster_version(ctx),
        &kubeadm_version(ctx),
        parsed.has("force"),
    )
    .is_err()
    {
        return Ok(script.finish());
    }
    let tag = format!("v{target}");
    let script = script.print(&format!(
        "[upgrade/control-plane] Upgrading your static Pod-hosted control plane to version {} (timeout: \
         5m0s)...\n",
        quote(&tag)
    ));
    let script = control_plane(script, &target, ctx)
        .print(
            "[upgrade/control-plane] The control plane instance for this node was successfully \
             upgraded!\n",
        )
        .kubeadm(&["upgrade", "apply", "phase", "upload-config", &tag])
        .kubeadm(&["upgrade", "apply", "phase", "kubelet-config"])
        .print(RBAC_OUTPUT);
    Ok(addons(script, &target)
        .print(&format!(
            "\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to \
             {}.\n\n[upgrade] Now please proceed with upgrading the rest of the nodes by following the \
             right order.\n",
            quote(&tag)
        ))
        .finish())
}

/// Checks that the cluster can be upgraded, and prompts for confirmation.
fn preflight(
    version: &str,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, String> {
    let failed = |reason: &str| format!("error execution phase preflight: {reason}");
    let script = Script::default().print(
        "[upgrade/preflight] Running preflight checks\n[upgrade] Running cluster health checks\n",
    );
    let (seconds, health) = state::check_health(&parsed.values("ignore-preflight-errors"), ctx);
    let script = script.sleep(Duration::from_secs(seconds));
    let script = match script.after_checks(health, FAILED) {
        Ok(script) => script,
        Err(result) => return Ok(result),
    };
    let version = match state::resolve_version(version, ctx) {
        Ok(version) => version,
        Err(reason) => return Ok(script.fail(&failed(&reason)).finish()),
    };
    let (cluster, local_version) = (state::cluster_version(ctx), kubeadm_version(ctx));
    let script = script.print(&format!(
        "[upgrade/preflight] You have chosen to upgrade the cluster version to {}\n[upgrade/versions] \
         Cluster version: v{cluster}\n[upgrade/versions] kubeadm version: v{local_version}\n",
        quote(&format!("v{version}"))
    ));
    let is_forced = parsed.has("force");
    if let Err(reason) =
        state::enforce_version_policies(&version, &cluster, &local_version, is_forced)
    {
        return Ok(script.fail(&failed(&reason)).finish());
    }
    let script = if parsed.has("yes") || is_forced { script } else { prompt(script, "upgrade") };
    Ok(script
        .print(&pulling_images_notice("upgrade/preflight"))
        .sleep(Duration::from_secs(2))
        .finish())
}

/// Writes the new version to the kubeadm-config ConfigMap.
fn upload(version: &str, ctx: &MachineContext<'_>) -> ToolResult {
    let line = |line: &str| match line.starts_with("kubernetesVersion: ") {
        true => format!("kubernetesVersion: v{version}\n"),
        false => format!("{line}\n"),
    };
    let configuration: String = cluster_configuration(ctx).lines().map(line).collect();
    let manifest =
        config_map("kube-system", "kubeadm-config", "ClusterConfiguration", &configuration);
    Script::default()
        .print(
            "[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \
             \"kube-system\" Namespace\n",
        )
        .manifest(ADMIN_CONF, "replace", &manifest)
        .print(
            "[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the \
             configuration for the kubelets in the cluster\n",
        )
        .finish()
}

/// Appends the commands that set the CoreDNS and kube-proxy images for `version`.
pub fn addons(script: Script, version: &str) -> Script {
    let dns = format!("coredns=registry.k8s.io/coredns/coredns:{}", dependency_tags(version)[1]);
    let proxy = format!("kube-proxy=registry.k8s.io/kube-proxy:v{version}");
    let set = |workload: &str, image: &str| {
        format!(
            "kubectl --kubeconfig={ADMIN_CONF} -n kube-system set image {workload} {} >/dev/null || exit 1",
            shell_quote(image)
        )
    };
    script
        .run(&set("deployment/coredns", &dns))
        .print("[addons] Applied essential addon: CoreDNS\n")
        .run(&set("daemonset/kube-proxy", &proxy))
        .print("[addons] Applied essential addon: kube-proxy\n")
}
