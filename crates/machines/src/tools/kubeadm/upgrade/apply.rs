//! `kubeadm upgrade apply`: upgrades the first master, the cluster configuration and the add-ons.
//!
//! Models cmd/kubeadm/app/cmd/phases/upgrade/apply.

use super::{component, kubelet, stamp, state, unread};
use crate::kubeadm::{companions, config_map};
use crate::tools::kubeadm::certs::renewed;
use crate::tools::kubeadm::preflight::{FAILED, pulling};
use crate::tools::kubeadm::reset::ask;
use crate::tools::kubeadm::script::{ADMIN, quoted};
use crate::tools::kubeadm::{
    Arguments, Look, Outcome, Script, cluster_configuration, own_version, reading, unknown,
};
use orrery_api::quote;
use orrery_sim::Duration;

const RULES: &str = "[upgrade/bootstrap-token] Configuring bootstrap token and cluster-info RBAC rules\n\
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
    given: &Arguments<'_>,
    look: &Look<'_>,
) -> Result<Outcome, String> {
    let words: Vec<&str> = given.words.clone();
    match (phase, &words[..]) {
        (None, [version]) => whole(version, args, given, look),
        (None, []) => {
            Err("missing one or more required arguments. Required arguments: [version]".to_owned())
        }
        (None, _) => Err("too many arguments. Required arguments: [version]".to_owned()),
        (Some("preflight"), [version]) => preflight(version, given, look),
        (Some("is-ready"), [name, version]) => {
            let is_ready = component::is_ready(name, version.trim_start_matches('v'), look);
            Ok(Outcome { code: i32::from(!is_ready), ..Outcome::default() })
        }
        (Some("component"), [name, version]) => {
            let since = given.text("since").map_or_else(|| stamp(look), str::to_owned);
            component::upgrade(name, version.trim_start_matches('v'), &since, look)
        }
        (Some("upload-config"), [version]) => Ok(upload(version.trim_start_matches('v'), look)),
        (Some("kubelet-config"), _) => {
            let said = "[upgrade/kubeconfig] The kubeconfig files for this node were successfully \
                        upgraded!\n";
            let mut outcome = kubelet(Script::default().say(said), look);
            let own = ["admin.conf", "super-admin.conf"];
            outcome.deeds.extend(own.iter().filter_map(|name| renewed(name, look)));
            Ok(outcome)
        }
        (Some(other), _) => Err(unknown(Some(&other), "kubeadm upgrade apply phase")),
    }
}

/// Appends the phases that upgrade each control plane component.
pub fn control_plane(script: Script, version: &str, look: &Look<'_>) -> Script {
    let (since, version) = (stamp(look), format!("v{version}"));
    let folder = format!(
        "/etc/kubernetes/tmp/kubeadm-upgraded-manifests{}",
        look.now.as_micros() % 1_000_000_000
    );
    let writing =
        format!("[upgrade/staticpods] Writing new Static Pod manifests to \"{folder}\"\n");
    let since = format!("--since={since}");
    component::ALL.iter().fold(script.say(&writing), |script, (name, _)| {
        script.go_on(&["upgrade", "apply", "phase", "component", name, &version, &since])
    })
}

fn whole(
    version: &str,
    args: &[&str],
    given: &Arguments<'_>,
    look: &Look<'_>,
) -> Result<Outcome, String> {
    let script = Script::default();
    if let Some(why) = unread("upgrade", look) {
        return Err(why);
    }
    let script = script.say(&reading("upgrade"));
    let script = script.go_on(&[&["upgrade", "apply", "phase", "preflight"][..], args].concat());
    let Ok(wanted) = state::wanted(version, look) else { return Ok(script.outcome()) };
    if state::judge(&wanted, &state::cluster(look), &own_version(look), given.has("force")).is_err()
    {
        return Ok(script.outcome());
    }
    let tag = format!("v{wanted}");
    let script = script.say(&format!(
        "[upgrade/control-plane] Upgrading your static Pod-hosted control plane to version {} (timeout: \
         5m0s)...\n",
        quote(&tag)
    ));
    let script = control_plane(script, &wanted, look)
        .say(
            "[upgrade/control-plane] The control plane instance for this node was successfully \
             upgraded!\n",
        )
        .go_on(&["upgrade", "apply", "phase", "upload-config", &tag])
        .go_on(&["upgrade", "apply", "phase", "kubelet-config"])
        .say(RULES);
    Ok(addons(script, &wanted)
        .say(&format!(
            "\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to \
             {}.\n\n[upgrade] Now please proceed with upgrading the rest of the nodes by following the \
             right order.\n",
            quote(&tag)
        ))
        .outcome())
}

/// Checks that the cluster can be upgraded, and prompts for confirmation.
fn preflight(version: &str, given: &Arguments<'_>, look: &Look<'_>) -> Result<Outcome, String> {
    let failed = |why: &str| format!("error execution phase preflight: {why}");
    let script = Script::default().say(
        "[upgrade/preflight] Running preflight checks\n[upgrade] Running cluster health checks\n",
    );
    let (seconds, health) = state::health(&given.all("ignore-preflight-errors"), look);
    let script = script.rest(Duration::from_secs(seconds));
    let script = match script.checked(health, FAILED) {
        Ok(script) => script,
        Err(outcome) => return Ok(outcome),
    };
    let version = match state::wanted(version, look) {
        Ok(version) => version,
        Err(why) => return Ok(script.fail(&failed(&why)).outcome()),
    };
    let (cluster, own) = (state::cluster(look), own_version(look));
    let script = script.say(&format!(
        "[upgrade/preflight] You have chosen to upgrade the cluster version to {}\n[upgrade/versions] \
         Cluster version: v{cluster}\n[upgrade/versions] kubeadm version: v{own}\n",
        quote(&format!("v{version}"))
    ));
    let is_forced = given.has("force");
    if let Err(why) = state::judge(&version, &cluster, &own, is_forced) {
        return Ok(script.fail(&failed(&why)).outcome());
    }
    let script = if given.has("yes") || is_forced { script } else { ask(script, "upgrade") };
    Ok(script.say(&pulling("upgrade/preflight")).rest(Duration::from_secs(2)).outcome())
}

/// Writes the new version to the kubeadm-config ConfigMap.
fn upload(version: &str, look: &Look<'_>) -> Outcome {
    let line = |line: &str| match line.starts_with("kubernetesVersion: ") {
        true => format!("kubernetesVersion: v{version}\n"),
        false => format!("{line}\n"),
    };
    let configuration: String = cluster_configuration(look).lines().map(line).collect();
    let manifest =
        config_map("kube-system", "kubeadm-config", "ClusterConfiguration", &configuration);
    Script::default()
        .say(
            "[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \
             \"kube-system\" Namespace\n",
        )
        .manifest(ADMIN, "replace", &manifest)
        .say(
            "[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the \
             configuration for the kubelets in the cluster\n",
        )
        .outcome()
}

/// Appends the commands that set the CoreDNS and kube-proxy images for `version`.
pub fn addons(script: Script, version: &str) -> Script {
    let dns = format!("coredns=registry.k8s.io/coredns/coredns:{}", companions(version)[1]);
    let proxy = format!("kube-proxy=registry.k8s.io/kube-proxy:v{version}");
    let set = |what: &str, image: &str| {
        format!(
            "kubectl --kubeconfig={ADMIN} -n kube-system set image {what} {} >/dev/null || exit 1",
            quoted(image)
        )
    };
    script
        .run(&set("deployment/coredns", &dns))
        .say("[addons] Applied essential addon: CoreDNS\n")
        .run(&set("daemonset/kube-proxy", &proxy))
        .say("[addons] Applied essential addon: kube-proxy\n")
}
