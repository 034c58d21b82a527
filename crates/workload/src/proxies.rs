//! kube-proxy startup with a configuration other than kubeadm's.
//!
//! Models the configuration errors of cmd/kube-proxy/app/server.go. With the default configuration,
//! kube-proxy is predicted like any other server.

use super::known::{failed, runs};
use super::view::View;
use orrery_api::{Str, klog, quote};
use orrery_programs::files::Kind;
use orrery_programs::{Files as _, Start, World as _};

const CONFIG: &str = "/var/lib/kube-proxy/config.conf";
const MODES: [&str; 4] = ["", "iptables", "ipvs", "nftables"];

/// Returns whether `argv` starts kube-proxy with a non-default `--config`, so that it must be run.
pub fn is_unusual(words: &[Str]) -> bool {
    let is_it = words.first().is_some_and(|word| word.rsplit('/').next() == Some("kube-proxy"));
    let mut rest = words.iter().filter_map(|word| word.strip_prefix("--config="));
    is_it && rest.any(|path| path != CONFIG)
}

/// Returns the proxy mode in a configuration file.
pub fn mode_in(config: &str) -> &str {
    let mode = config.lines().find_map(|line| line.strip_prefix("mode:"));
    mode.unwrap_or_default().trim().trim_matches('"')
}

/// Starts kube-proxy, which exits if its configuration is missing or names an invalid mode.
pub fn start(view: &View<'_>, args: &[&str]) -> Start {
    let path = args.iter().find_map(|arg| arg.strip_prefix("--config=")).unwrap_or(CONFIG);
    let text = match view.entry(path).map(|entry| entry.kind) {
        Ok(Kind::Text(text)) => text,
        _ => {
            let why = format!("failed complete: open {path}: no such file or directory");
            return refused(view, &why);
        }
    };
    let mode = mode_in(&text);
    if !MODES.contains(&mode) {
        let why = "must be iptables, ipvs, nftables or blank (blank means the best-available proxy \
                   [currently iptables])";
        let field = "KubeProxyConfiguration.Mode.ProxyMode";
        let why = format!("failed validate: {field}: Invalid value: {}: {why}", quote(mode));
        return refused(view, &why);
    }
    runs(2)
}

fn refused(view: &View<'_>, why: &str) -> Start {
    let text = format!("\"command failed\" err={}", quote(why));
    failed(1, klog::line('E', view.now(), 1, "run.go:72", &text))
}
