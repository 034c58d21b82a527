//! kube-proxy startup with a configuration other than kubeadm's.
//!
//! Models the configuration errors of cmd/kube-proxy/app/server.go. With the default configuration,
//! kube-proxy is predicted like any other server.

use super::launch::{failed, runs};
use super::view::View;
use orrery_api::{Str, quote};
use orrery_telemetry::klog;
use orrery_userland::files::FileKind;
use orrery_userland::{Files as _, ProgramState, World as _};

const CONFIG: &str = "/var/lib/kube-proxy/config.conf";
const MODES: [&str; 4] = ["", "iptables", "ipvs", "nftables"];

/// Returns whether `argv` starts kube-proxy with a non-default `--config`, so that it must be run.
pub fn is_unusual(argv: &[Str]) -> bool {
    let is_kube_proxy =
        argv.first().is_some_and(|arg| arg.rsplit('/').next() == Some("kube-proxy"));
    let mut rest = argv.iter().filter_map(|arg| arg.strip_prefix("--config="));
    is_kube_proxy && rest.any(|path| path != CONFIG)
}

/// Returns the proxy mode in a configuration file.
pub fn mode_in(config: &str) -> &str {
    let mode = config.lines().find_map(|line| line.strip_prefix("mode:"));
    mode.unwrap_or_default().trim().trim_matches('"')
}

/// Starts kube-proxy, which exits if its configuration is missing or names an invalid mode.
pub fn start(view: &View<'_>, args: &[&str]) -> ProgramState {
    let path = args.iter().find_map(|arg| arg.strip_prefix("--config=")).unwrap_or(CONFIG);
    let text = match view.entry(path).map(|entry| entry.kind) {
        Ok(FileKind::Text(text)) => text,
        _ => {
            let reason = format!("failed complete: open {path}: no such file or directory");
            return fail_startup(view, &reason);
        }
    };
    let mode = mode_in(&text);
    if !MODES.contains(&mode) {
        let reason = "must be iptables, ipvs, nftables or blank (blank means the best-available proxy \
                   [currently iptables])";
        let field = "KubeProxyConfiguration.Mode.ProxyMode";
        let reason = format!("failed validate: {field}: Invalid value: {}: {reason}", quote(mode));
        return fail_startup(view, &reason);
    }
    runs(2)
}

fn fail_startup(view: &View<'_>, reason: &str) -> ProgramState {
    let text = format!("\"command failed\" err={}", quote(reason));
    failed(1, klog::line('E', view.now(), 1, "run.go:72", &text))
}
