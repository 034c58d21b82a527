//! `kubeadm upgrade node`: upgrades workers and additional masters.
//!
//! Models cmd/kubeadm/app/cmd/phases/upgrade/node.

use super::apply::control_plane;
use super::{kubelet, state, unread};
use crate::tools::kubeadm::preflight::pulling;
use crate::tools::kubeadm::{
    Arguments, Look, Outcome, Script, is_master, reading, unknown, warning,
};
use orrery_api::quote;
use orrery_sim::Duration;

/// Runs `kubeadm upgrade node`, or its kubelet-config phase.
pub fn run(
    phase: Option<&str>,
    args: &[&str],
    given: &Arguments<'_>,
    look: &Look<'_>,
) -> Result<Outcome, String> {
    match phase {
        Some("kubelet-config") => return Ok(kubelet(Script::default(), look)),
        Some(other) => return Err(unknown(Some(&other), "kubeadm upgrade node phase")),
        None if !given.words.is_empty() => {
            return Err(format!("unknown command {} for \"kubeadm upgrade node\"", quote(args[0])));
        }
        None => {}
    }
    if look.files.entry("/etc/kubernetes/kubelet.conf").is_err() {
        return Err("couldn't create a Kubernetes client from file \"/etc/kubernetes/kubelet.conf\": \
                    failed to load admin kubeconfig: open /etc/kubernetes/kubelet.conf: no such file or \
                    directory"
            .to_owned());
    }
    if let Some(why) = unread("upgrade", look) {
        return Err(why);
    }
    let advice = "The recommended value for \"bindAddress\" in \"KubeProxyConfiguration\" is: ::; the \
                  provided value is: 0.0.0.0";
    let script = Script::default()
        .say(&reading("upgrade"))
        .complain(&warning("utils.go:69", advice, look))
        .say("[upgrade/preflight] Running pre-flight checks\n");
    let skipped =
        |phase: &str| format!("[upgrade/{phase}] Skipping phase. Not a control plane node.\n");
    let phase = ["upgrade", "node", "phase", "kubelet-config"];
    if !is_master(look) {
        let addon = |name: &str| {
            format!("[upgrade/addon] Skipping the addon/{name} phase. Not a control plane node.\n")
        };
        return Ok(script
            .say("[upgrade/preflight] Skipping prepull. Not a control plane node.\n")
            .say(&(skipped("control-plane") + &skipped("kubeconfig")))
            .go_on(&phase)
            .say(&(addon("coredns") + &addon("kube-proxy")))
            .outcome());
    }
    let version = state::cluster(look);
    let script = script.say(&pulling("upgrade/preflight")).rest(Duration::from_secs(2)).say(&format!(
        "[upgrade/control-plane] Upgrading your Static Pod-hosted control plane instance to version \
         {}...\n",
        quote(&format!("v{version}"))
    ));
    Ok(control_plane(script, &version, look)
        .say(
            "[upgrade/control-plane] The control plane instance for this node was successfully \
             upgraded!\n[upgrade/kubeconfig] The kubeconfig files for this node were successfully \
             upgraded!\n",
        )
        .go_on(&phase)
        .outcome())
}
