//! flannel, a pod network installed by manifest: the `flanneld` agent and `install-conf`.
//!
//! Based on flannel 0.28. The node itself checks that the CNI plugin is configured and that the
//! agent has written the plugin's subnet file.

use super::known::{Serves, behind, failed};
use super::view::View;
use orrery_api::{Str, klog};
use orrery_manifest as manifest;
use orrery_programs::files::{Files, Kind};
use orrery_programs::{Start, Stream};
use orrery_sim::Duration;

/// The file that the CNI plugin reads.
const SUBNET: &str = "/run/flannel/subnet.env";
/// The network configuration from flannel's manifest.
const NETWORK: &str = "/etc/kube-flannel/net-conf.json";

/// Runs `install-conf FROM TO`, which copies a file.
pub fn install_conf(view: &mut View<'_>, args: &[&str]) -> Start {
    let [from, to] = args else {
        return failed(1, "usage: install-conf <source> <destination>\n");
    };
    let copied = view.entry(from).and_then(|entry| view.write(to, entry.kind));
    match copied {
        Ok(()) => Start::Done { said: Vec::new(), code: 0 },
        Err(fault) => failed(1, format!("open {from}: {}\n", fault.text().to_lowercase())),
    }
}

/// Starts `flanneld`, which writes the node's pod subnet for the CNI plugin.
pub fn agent(view: &mut View<'_>, args: &[&str]) -> Start {
    let text = match view.entry(NETWORK).map(|entry| entry.kind) {
        Ok(Kind::Text(text)) => text,
        _ => {
            let why = format!("failed to read net conf: open {NETWORK}: no such file or directory");
            return failed(1, log(view, 'E', "main.go:265", &why));
        }
    };
    let network = match manifest::parse_json(&text) {
        Ok(value) if !value.at("Network").text().is_empty() => value,
        _ => return failed(1, log(view, 'E', "main.go:265", "error parsing subnet config")),
    };
    let [a, b, c] = view.room().scene.pods;
    let env = format!(
        "FLANNEL_NETWORK={}\nFLANNEL_SUBNET={a}.{b}.{c}.1/24\nFLANNEL_MTU=1450\n\
         FLANNEL_IPMASQ={}\n",
        network.at("Network").text(),
        args.contains(&"--ip-masq"),
    );
    if let Err(fault) = view.write(SUBNET, Kind::Text(env.into())) {
        let why = format!("failed to write subnet file: {}", fault.text());
        return failed(1, log(view, 'E', "main.go:479", &why));
    }
    let backend = Some(network.at_path(&["Backend", "Type"]).text()).filter(|it| !it.is_empty());
    let backend = format!("Found network config - Backend type: {}", backend.unwrap_or("udp"));
    for (place, text) in [
        ("main.go:540", backend.as_str()),
        ("main.go:481", "Wrote subnet file to /run/flannel/subnet.env"),
        ("main.go:488", "Running backend."),
    ] {
        let (line, now) = (log(view, 'I', place, text), view.now);
        view.room_mut().log(now, Stream::Err, &line);
    }
    let port = args.iter().find_map(|arg| arg.strip_prefix("--healthz-port="));
    let port = port.or(behind(args, "--healthz-port")).and_then(|port| port.parse().ok());
    if let Some(port) = port.filter(|port| *port > 0) {
        view.listen(
            port,
            Duration::from_millis(300),
            Serves::Text(Str::new_static("flannel is ready")),
        );
    }
    Start::Runs { end: None, on_term: Some((Duration::from_millis(100), 0)) }
}

/// Formats a klog line.
fn log(view: &View<'_>, level: char, place: &str, text: &str) -> String {
    klog::line(level, view.now, 1, place, text)
}
