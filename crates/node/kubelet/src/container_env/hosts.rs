//! The `/etc/hosts` of a container.
//!
//! Models pkg/kubelet/kubelet_pods.go ensureHostsFile.

use super::Hostname;
use orrery_api::Value;
use orrery_api::types::PodSpec;
use orrery_images::Disks;
use orrery_sim::Time;

/// Returns the file of a pod. On the host's network, that is a copy of the node's.
pub(super) fn hosts_file(
    pod: &PodSpec,
    (Hostname { short: hostname, fqdn, .. }, address): (&Hostname, &str),
    disks: &mut Disks,
    now: Time,
) -> String {
    let mut text = if pod.host_network {
        let of_node = disks.machine_file("/etc/hosts", now);
        let of_node = of_node.as_deref().unwrap_or("127.0.0.1\tlocalhost\n");
        format!("# Kubernetes-managed hosts file (host network).\n{of_node}")
    } else {
        let qualified = if fqdn == hostname { String::new() } else { format!("{fqdn}\t") };
        format!(
            "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost \
             ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\n\
             fe00::2\tip6-allrouters\n{address}\t{qualified}{hostname}\n"
        )
    };
    let aliases = pod.other("hostAliases").map_or(&[][..], Value::items);
    if !aliases.is_empty() {
        text += "\n# Entries added by HostAliases.\n";
    }
    for alias in aliases {
        let names: Vec<&str> = alias.at("hostnames").items().iter().map(Value::text).collect();
        text += &format!("{}\t{}\n", alias.at("ip").text(), names.join("\t"));
    }
    text
}
