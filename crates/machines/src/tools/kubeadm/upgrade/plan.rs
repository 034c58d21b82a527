//! `kubeadm upgrade plan`: shows the current and target version of each component.
//!
//! Models cmd/kubeadm/app/cmd/upgrade/plan.go.

use super::{state, unread};
use crate::kubeadm::companions;
use crate::packages::number;
use crate::tools::kubeadm::config::offline;
use crate::tools::kubeadm::{Arguments, Look, Outcome, Script, WIDTH_MIN, own_version, reading};
use crate::tools::text::columns;
use orrery_sim::Duration;

const RULE: &str = "_____________________________________________________________________";
const STATES: &str = "\nThe table below shows the current state of component configs as understood by \
    this version of kubeadm.\nConfigs that have a \"yes\" mark in the \"MANUAL UPGRADE REQUIRED\" column \
    require manual config upgrade or\nresetting to kubeadm defaults before a successful upgrade can be \
    performed. The version to manually\nupgrade to is denoted in the \"PREFERRED VERSION\" column.\n\n\
    API GROUP                 CURRENT VERSION   PREFERRED VERSION   MANUAL UPGRADE REQUIRED\n\
    kubeproxy.config.k8s.io   v1alpha1          v1alpha1            no\n\
    kubelet.config.k8s.io     v1beta1           v1beta1             no\n";

/// Runs `kubeadm upgrade plan [VERSION]`.
pub fn run(given: &Arguments<'_>, look: &Look<'_>) -> Result<Outcome, String> {
    let head = Script::default().say("[preflight] Running pre-flight checks.\n");
    let head = head.say(&reading("upgrade/config"));
    if let Some(why) = unread("upgrade/init config", look) {
        return Ok(head.fail(&why).outcome());
    }
    let head = match given.words.first().map(|version| state::wanted(version, look)) {
        Some(Err(why)) => return Ok(head.fail(&why).outcome()),
        _ => head.say("[upgrade] Running cluster health checks\n"),
    };
    let ignored = given.all("ignore-preflight-errors");
    let (seconds, health) = state::health(&ignored, look);
    let head = head.rest(Duration::from_secs(seconds));
    let head = match head.checked(health, "[upgrade/health] FATAL: preflight checks failed") {
        Ok(head) => head,
        Err(outcome) => return Ok(outcome),
    };
    let own = own_version(look);
    let is_told = given.words.first().and_then(|version| state::wanted(version, look).ok());
    let target = is_told.clone().unwrap_or_else(|| own.clone());
    // Without a version argument, kubeadm tries to look one up online and times out.
    let look_up = |script: Script, label: &str| match &is_told {
        Some(_) => script,
        None => script.rest(Duration::from_secs(3)).complain(&offline(label, look)),
    };
    let servers = state::components("kube-apiserver", look);
    let current = servers.iter().map(|(_, version)| version.trim_start_matches('v'));
    let current = current.max_by_key(|version| number(version)).unwrap_or(&own).to_owned();
    let (major, minor, _) = number(&current);
    let series = format!("v{major}.{minor} series");
    let script = head.say(&format!(
        "[upgrade] Fetching available versions to upgrade to\n[upgrade/versions] Cluster version: \
         {current}\n[upgrade/versions] kubeadm version: v{own}\n"
    ));
    let script = look_up(script, "stable");
    let script = script.say(&format!("[upgrade/versions] Target version: v{target}\n"));
    if number(&target) < number(&current) {
        return Ok(script.say("\n").outcome());
    }
    let script = look_up(script, &format!("stable-{major}.{minor}"));
    let script =
        script.say(&format!("[upgrade/versions] Latest version in the {series}: v{target}\n\n"));
    if number(&target) == number(&current) {
        return Ok(script.outcome());
    }
    Ok(script.say(&tables(&target, &current, &series, look)).outcome())
}

fn tables(target: &str, current: &str, series: &str, look: &Look<'_>) -> String {
    let row = |cells: [&str; 4]| cells.map(str::to_owned).to_vec();
    let head = row(["COMPONENT", "NODE", "CURRENT", "TARGET"]);
    let target_tag = format!("v{target}");
    let [etcd, dns, _] = companions(target);
    let rows = |name: &str, all: &[(String, String)], target: &str| {
        let one = |(node, version): &(String, String)| row([name, node, version, target]);
        all.iter().map(one).collect::<Vec<_>>()
    };
    let mut kubelets = vec![head.clone()];
    kubelets.extend(rows("kubelet", &state::kubelets(look), &target_tag));
    let mut all = vec![head];
    for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
        all.extend(rows(name, &state::components(name, look), &target_tag));
    }
    all.push(row(["kube-proxy", "", current, &target_tag]));
    all.push(row(["CoreDNS", "", &state::dns(look), dns]));
    all.extend(rows("etcd", &state::components("etcd", look), etcd));
    format!(
        "Components that must be upgraded manually after you have upgraded the control plane with \
         'kubeadm upgrade apply':\n{}\nUpgrade to the latest version in the {series}:\n\n{}\nYou can now \
         apply the upgrade by executing the following command:\n\n\tkubeadm upgrade apply \
         {target_tag}\n\n{RULE}\n\n{STATES}{RULE}\n\n",
        columns(&kubelets, WIDTH_MIN),
        columns(&all, WIDTH_MIN)
    )
}
