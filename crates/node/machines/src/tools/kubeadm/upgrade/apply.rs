//! `kubeadm upgrade apply`: upgrades the first master, the cluster configuration and the add-ons.
//!
//! Models cmd/kubeadm/app/cmd/phases/upgrade/apply.

use super::{component, config_fetch_error, dir_timestamp, state, upgrade_kubelet_config};
use crate::kubeadm::{REPOSITORY, config_map, images};
use crate::tools::kubeadm::certs::renewal_effect;
use crate::tools::kubeadm::preflight::{FAILED, pulling_images_notice};
use crate::tools::kubeadm::reset::prompt;
use crate::tools::kubeadm::script::{ADMIN_CONF, shell_quote};
use crate::tools::kubeadm::{
    KubeadmArgs, MachineContext, Script, ToolResult, cluster_configuration, get_object,
    kubeadm_version, not_simulated, reading_config_notice, settings, unknown_command,
};
use orrery_api::{Resource, quote};
use orrery_sim::{Duration, Printout, wrap};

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

const DRY_RUN_END: &str = "[upgrade/successful] Finished dryrunning successfully!\n";

/// Runs a phase of `kubeadm upgrade apply` or `kubeadm upgrade node`.
pub(super) fn run_phase(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    match *words {
        ["preflight", version] => preflight(version, parsed, ctx),
        _ if parsed.has("dry-run") => Err(not_simulated(parsed) + " with --dry-run"),
        ["is-ready", name, version] => {
            let is_ready = component::is_ready(name, version.trim_start_matches('v'), ctx);
            Ok(ToolResult { code: i32::from(!is_ready), ..ToolResult::default() })
        }
        ["component", name, version, stamp] => {
            component::upgrade(name, (version.trim_start_matches('v'), stamp), parsed, ctx)
        }
        ["upload-config", version] if version.starts_with('v') => Ok(upload(&version[1..], ctx)),
        ["kubelet-config"] if parsed.words[1] == "node" => {
            Ok(upgrade_kubelet_config(Script::default(), parsed, ctx))
        }
        ["kubelet-config"] => {
            let message = "[upgrade/kubeconfig] The kubeconfig files for this node were successfully \
                        upgraded!\n";
            let mut result = upgrade_kubelet_config(Script::default().print(message), parsed, ctx);
            let info = settings::of_cluster(parsed, ctx);
            let names = ["admin.conf", "super-admin.conf"].into_iter();
            let names = names.filter(|_| !parsed.is_off("certificate-renewal"));
            result.effects.extend(names.filter_map(|name| renewal_effect(name, &info, ctx)));
            Ok(result)
        }
        ["addon", part] => Ok(addons(part, parsed, ctx)),
        [name, ..] if name == "preflight" || super::SKIPPABLE.split(' ').any(|it| it == name) => {
            Err(not_simulated(parsed))
        }
        _ => Err(unknown_command(
            words.first(),
            &format!("kubeadm upgrade {} phase", parsed.words[1]),
        )
        .into()),
    }
}

/// Appends a phase of the current command, unless it is skipped.
pub(super) fn step(script: Script, words: &[&str], parsed: &KubeadmArgs<'_>) -> Script {
    match words {
        [name, ..] if parsed.skips(name) => script,
        _ => script.phase(&[&["upgrade", parsed.words[1], "phase"], words].concat(), parsed),
    }
}

/// Appends the upgrade of each control plane component, under a heading.
pub(super) fn control_plane(
    mut script: Script,
    (heading, version): (&str, &str),
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Script {
    if parsed.skips("control-plane") {
        return script;
    }
    let stamp = dir_timestamp(ctx);
    let version = format!("v{version}");
    script = script.print(&format!(
        "[upgrade/control-plane] {heading}...\n[upgrade/staticpods] Writing new Static Pod manifests \
         to \"/etc/kubernetes/tmp/kubeadm-upgraded-manifests{}\"\n",
        ctx.now.as_micros() % 1_000_000_000
    ));
    for (name, _) in
        component::ALL.iter().filter(|it| it.0 != "etcd" || !parsed.is_off("etcd-upgrade"))
    {
        script = step(script, &["component", name, &version, &stamp], parsed);
    }
    script.print("[upgrade/control-plane] The control plane instance for this node was successfully upgraded!\n")
}

/// Ends a dry run, which would upgrade the control plane to `version` if there is one.
pub(super) fn finish_dry_run(script: Script, version: Option<&str>) -> ToolResult {
    let line = version.map(|it| {
        format!(
            "[dryrun] Would upgrade your static Pod-hosted control plane to version \"v{it}\"\n"
        )
    });
    script.print(&line.unwrap_or_default()).print(DRY_RUN_END).finish()
}

/// Runs `kubeadm upgrade apply VERSION`.
pub(super) fn run(
    version: &str,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let script = Script::default();
    if let Some(reason) = config_fetch_error("upgrade", ctx) {
        return Err(reason.into());
    }
    let script = script.print(&reading_config_notice("upgrade"));
    let script = step(script, &["preflight", version], parsed);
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
    if parsed.has("dry-run") {
        return Ok(finish_dry_run(script, Some(&target)));
    }
    let tag = format!("v{target}");
    let heading = format!(
        "Upgrading your static Pod-hosted control plane to version {} (timeout: 5m0s)",
        quote(&tag)
    );
    let script = control_plane(script, (&heading, &target), parsed, ctx);
    let script = step(script, &["upload-config", &tag], parsed);
    let script = step(script, &["kubelet-config"], parsed);
    let script = script.print(if parsed.skips("bootstrap-token") { "" } else { RBAC_OUTPUT });
    Ok(step(script, &["addon", "all"], parsed)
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
) -> Result<ToolResult, Printout> {
    let failed = |reason: Printout| wrap!(reason, "error execution phase preflight: {reason}");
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
        Err(reason) => return Ok(script.fail(failed(reason)).finish()),
    };
    let cluster = state::cluster_version(ctx);
    let local_version = kubeadm_version(ctx);
    let script = script.print(&format!(
        "[upgrade/preflight] You have chosen to upgrade the cluster version to {}\n[upgrade/versions] \
         Cluster version: v{cluster}\n[upgrade/versions] kubeadm version: v{local_version}\n",
        quote(&format!("v{version}"))
    ));
    let is_forced = parsed.has("force");
    if let Err(reason) =
        state::enforce_version_policies(&version, &cluster, &local_version, is_forced)
    {
        return Ok(script.fail(failed(reason)).finish());
    }
    let script = if parsed.has("yes") || is_forced || parsed.has("dry-run") {
        script
    } else {
        prompt(script, "upgrade")
    };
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

/// Sets the images of CoreDNS and kube-proxy, once all masters run the same API server version.
fn addons(part: &str, parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let servers = state::components("kube-apiserver", ctx);
    let own = servers.iter().find(|(node, _)| node == ctx.hostname).map(|(_, tag)| tag);
    let others = servers.iter().filter(|(_, tag)| Some(tag) != own).map(|(node, _)| node.as_str());
    let others = others.collect::<Vec<_>>().join(" ");
    let info = settings::of_cluster(parsed, ctx);
    let images = images(&info.version, info.setting("imageRepository", REPOSITORY));
    let mut script = Script::default();
    for (title, resource, image) in [
        ("CoreDNS", Resource::DEPLOYMENTS, &images[4]),
        ("kube-proxy", Resource::DAEMONSETS, &images[3]),
    ] {
        let name = title.to_lowercase();
        if part != "all" && part != name || parsed.skips(&format!("addon/{name}")) {
            continue;
        }
        if !others.is_empty() {
            script = script.print(&format!(
                "[upgrade/addon] Skipping upgrade of addons because control plane instances \
                 [{others}] have not been upgraded\n"
            ));
        } else if get_object(resource, "kube-system", &name, ctx).is_some() {
            let kind = if resource == Resource::DEPLOYMENTS { "deployment" } else { "daemonset" };
            let line = format!(
                "kubectl --kubeconfig={ADMIN_CONF} -n kube-system set image {kind}/{name} {name}={} \
                 >/dev/null || exit 1",
                shell_quote(image)
            );
            script =
                script.run(&line).print(&format!("[addons] Applied essential addon: {title}\n"));
        }
    }
    script.finish()
}
