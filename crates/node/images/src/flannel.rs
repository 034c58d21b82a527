//! flannel, a pod network installed by manifest: the `flanneld` agent and `install-conf`.
//!
//! Based on flannel 0.28. The node itself checks that the CNI plugin is configured and that the
//! agent has written the plugin's subnet file.

use std::net::Ipv4Addr;

use super::disk::MACHINE;
use super::launch::{failed, flag_value};
use super::listeners::Handler;
use super::view::View;
use orrery_api::Str;
use orrery_cidr::Prefix;
use orrery_manifest as manifest;
use orrery_sim::{Duration, wrap};
use orrery_telemetry::klog;
use orrery_userland::files::{FileKind, Files};
use orrery_userland::{ProgramState, Stream};

/// The file that the CNI plugin reads.
const SUBNET_FILE: &str = "/run/flannel/subnet.env";
/// The network configuration from flannel's manifest.
const NET_CONF_FILE: &str = "/etc/kube-flannel/net-conf.json";
/// The kernel parameter that exists only while the module `br_netfilter` is loaded.
const BRIDGE_PARAMETER: &str = "/proc/sys/net/bridge/bridge-nf-call-iptables";

/// Runs `install-conf FROM TO`, which copies a file.
pub(crate) fn install_conf(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let [from, to] = args else {
        return failed(1, "usage: install-conf <source> <destination>\n");
    };
    let copied = view.entry(from).and_then(|entry| view.write(to, entry.kind));
    match copied {
        Ok(()) => ProgramState::Exited { output: Vec::new(), code: 0 },
        Err(error) => failed(1, wrap!(error, "open {from}: {}\n", error.to_lowercase())),
    }
}

/// Starts `flanneld`, which writes the node's pod subnet for the CNI plugin.
pub(crate) fn start_flanneld(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let text = match view.entry(NET_CONF_FILE).map(|entry| entry.kind) {
        Ok(FileKind::Text(text)) => text,
        _ => {
            let reason =
                format!("failed to read net conf: open {NET_CONF_FILE}: no such file or directory");
            return failed(1, log(view, 'E', "main.go:265", &reason));
        }
    };
    let network = match manifest::parse_json(&text) {
        Ok(value) if !value.at("Network").text().is_empty() => value,
        _ => return failed(1, log(view, 'E', "main.go:265", "error parsing subnet config")),
    };
    let lacks_module =
        view.disks.get(MACHINE).is_some_and(|it| it.entry(&BRIDGE_PARAMETER[1..]).is_none());
    if lacks_module && network.at("EnableNFTables").as_bool() != Some(true) {
        let reason = format!(
            "Failed to check br_netfilter: stat {BRIDGE_PARAMETER}: no such file or directory"
        );
        return failed(1, log(view, 'E', "main.go:292", &reason));
    }
    if let Some(reason) = lease_error(view, network.at("Network").text()) {
        let reason = format!("Error registering network: failed to acquire lease: {reason}");
        return failed(1, log(view, 'E', "main.go:384", &reason));
    }
    let [a, b, c] = view.container().config.pods;
    let env = format!(
        "FLANNEL_NETWORK={}\nFLANNEL_SUBNET={a}.{b}.{c}.1/24\nFLANNEL_MTU=1450\n\
         FLANNEL_IPMASQ={}\n",
        network.at("Network").text(),
        args.contains(&"--ip-masq"),
    );
    if let Err(error) = view.write(SUBNET_FILE, FileKind::Text(env.into())) {
        let reason = wrap!(error, "failed to write subnet file: {error}");
        return failed(1, reason.map(|it| log(view, 'E', "main.go:479", it)));
    }
    let backend = Some(network.at_path(&["Backend", "Type"]).text()).filter(|it| !it.is_empty());
    let backend = format!("Found network config - Backend type: {}", backend.unwrap_or("udp"));
    for (source, text) in [
        ("main.go:540", backend.as_str()),
        ("main.go:481", "Wrote subnet file to /run/flannel/subnet.env"),
        ("main.go:488", "Running backend."),
    ] {
        let line = log(view, 'I', source, text);
        let now = view.now;
        view.container_mut().log(now, Stream::Err, &line);
    }
    let port = args.iter().find_map(|arg| arg.strip_prefix("--healthz-port="));
    let port = port.or(flag_value(args, "--healthz-port")).and_then(|port| port.parse().ok());
    if let Some(port) = port.filter(|port| *port > 0) {
        view.listen(
            port,
            Duration::from_millis(300),
            Handler::Text(Str::new_static("flannel is ready")),
        );
    }
    ProgramState::Running { end: None, on_term: Some((Duration::from_millis(100), 0)) }
}

/// Returns the error if the node has no pod CIDR, or one outside flannel's `network`.
fn lease_error(view: &View<'_>, network: &str) -> Option<String> {
    let config = &view.container().config;
    let node = &config.place.hostname;
    let [a, b, c] = config.pods;
    if config.lacks_pod_cidr {
        return Some(format!("node \"{node}\" pod cidr not assigned"));
    }
    let range = Prefix::parse(network)?.to_ipv4()?;
    (range.prefix_len() > 24 || !range.contains(Ipv4Addr::new(a, b, c, 0))).then(|| {
        format!(
            "subnet \"{network}\" specified in the flannel net config doesn't contain \
             \"{a}.{b}.{c}.0/24\" PodCIDR of the \"{node}\" node"
        )
    })
}

/// Formats a klog line.
fn log(view: &View<'_>, level: char, source: &str, text: &str) -> String {
    klog::line(level, view.now, 1, source, text)
}
