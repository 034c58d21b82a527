//! `kubeadm upgrade plan`: shows the current and target version of each component.
//!
//! Models cmd/kubeadm/app/cmd/upgrade/plan.go.

use super::{config_fetch_error, state};
use crate::kubeadm::dependency_tags;
use crate::packages::parse_version;
use crate::tools::kubeadm::config::offline_warnings;
use crate::tools::kubeadm::{
    KubeadmArgs, MachineContext, Script, ToolResult, WIDTH_MIN, kubeadm_version,
    reading_config_notice,
};
use crate::tools::text::columns;
use orrery_sim::{Duration, Printout};

const RULE: &str = "_____________________________________________________________________";
const STATES: &str = "\nThe table below shows the current state of component configs as understood by \
    this version of kubeadm.\nConfigs that have a \"yes\" mark in the \"MANUAL UPGRADE REQUIRED\" column \
    require manual config upgrade or\nresetting to kubeadm defaults before a successful upgrade can be \
    performed. The version to manually\nupgrade to is denoted in the \"PREFERRED VERSION\" column.\n\n\
    API GROUP                 CURRENT VERSION   PREFERRED VERSION   MANUAL UPGRADE REQUIRED\n\
    kubeproxy.config.k8s.io   v1alpha1          v1alpha1            no\n\
    kubelet.config.k8s.io     v1beta1           v1beta1             no\n";

/// Runs `kubeadm upgrade plan [VERSION]`.
pub(super) fn run(
    wanted: Option<&str>,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let preamble = Script::default().print("[preflight] Running pre-flight checks.\n");
    let preamble = preamble.print(&reading_config_notice("upgrade/config"));
    if let Some(reason) = config_fetch_error("upgrade/init config", ctx) {
        return Ok(preamble.fail(&reason).finish());
    }
    let preamble = match wanted.map(|version| state::resolve_version(version, ctx)) {
        Some(Err(reason)) => return Ok(preamble.fail(&reason).finish()),
        _ => preamble.print("[upgrade] Running cluster health checks\n"),
    };
    let ignored = parsed.values("ignore-preflight-errors");
    let (seconds, health) = state::check_health(&ignored, ctx);
    let preamble = preamble.sleep(Duration::from_secs(seconds));
    let preamble =
        match preamble.after_checks(health, "[upgrade/health] FATAL: preflight checks failed") {
            Ok(preamble) => preamble,
            Err(result) => return Ok(result),
        };
    let local_version = kubeadm_version(ctx);
    let requested = wanted.and_then(|version| state::resolve_version(version, ctx).ok());
    let target = requested.clone().unwrap_or_else(|| local_version.clone());
    // Without a version argument, kubeadm tries to look one up online and times out.
    let lookup = |script: Script, label: &str| match &requested {
        Some(_) => script,
        None => script.sleep(Duration::from_secs(3)).eprint(offline_warnings(label, ctx)),
    };
    let servers = state::components("kube-apiserver", ctx);
    let current = servers.iter().map(|(_, version)| version.trim_start_matches('v'));
    let current =
        current.max_by_key(|version| parse_version(version)).unwrap_or(&local_version).to_owned();
    let (major, minor, _) = parse_version(&current);
    let series = format!("v{major}.{minor} series");
    let script = preamble.print(&format!(
        "[upgrade] Fetching available versions to upgrade to\n[upgrade/versions] Cluster version: \
         {current}\n[upgrade/versions] kubeadm version: v{local_version}\n"
    ));
    let script = lookup(script, "stable");
    let script = script.print(&format!("[upgrade/versions] Target version: v{target}\n"));
    if parse_version(&target) < parse_version(&current) {
        return Ok(script.print("\n").finish());
    }
    let script = lookup(script, &format!("stable-{major}.{minor}"));
    let script =
        script.print(&format!("[upgrade/versions] Latest version in the {series}: v{target}\n\n"));
    if parse_version(&target) == parse_version(&current) {
        return Ok(script.finish());
    }
    Ok(script.print(&tables(&target, &current, &series, parsed, ctx)).finish())
}

fn tables(
    target: &str,
    current: &str,
    series: &str,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> String {
    let row = |cells: [&str; 4]| cells.map(str::to_owned).to_vec();
    let header = row(["COMPONENT", "NODE", "CURRENT", "TARGET"]);
    let target_tag = format!("v{target}");
    let [etcd, dns, _] = dependency_tags(target);
    let rows = |name: &str, all: &[(String, String)], target: &str| {
        let one = |(node, version): &(String, String)| row([name, node, version, target]);
        all.iter().map(one).collect::<Vec<_>>()
    };
    let mut kubelets = vec![header.clone()];
    kubelets.extend(rows("kubelet", &state::kubelets(ctx), &target_tag));
    let mut all = vec![header];
    for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
        all.extend(rows(name, &state::components(name, ctx), &target_tag));
    }
    all.push(row(["kube-proxy", "", current, &target_tag]));
    all.push(row(["CoreDNS", "", &state::dns_version(ctx), dns]));
    if !parsed.is_off("etcd-upgrade") {
        all.extend(rows("etcd", &state::components("etcd", ctx), etcd));
    }
    let note = match parse_version(target) > parse_version(&kubeadm_version(ctx)) {
        true => format!(
            "Note: Before you can perform this upgrade, you have to update kubeadm to {target_tag}.\n\n"
        ),
        false => String::new(),
    };
    format!(
        "Components that must be upgraded manually after you have upgraded the control plane with \
         'kubeadm upgrade apply':\n{}\nUpgrade to the latest version in the {series}:\n\n{}\nYou can now \
         apply the upgrade by executing the following command:\n\n\tkubeadm upgrade apply \
         {target_tag}\n\n{note}{RULE}\n\n{STATES}{RULE}\n\n",
        columns(&kubelets, WIDTH_MIN),
        columns(&all, WIDTH_MIN)
    )
}
