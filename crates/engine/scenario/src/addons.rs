//! The `addon NAME` directive: installs an add-on from its manifests, as in the recordings.
//!
//! If it comes before any other action, the script continues only once the add-on is running.
//!
//! Such a first `addon` waits 30 s before and 60 s after, and deletes the Events in `default`.

use std::time::Duration;

use super::tokens::Token;
use super::{Action, ScriptError, Step};
use orrery_cluster::Command;

/// Add-on names, each with its manifest files.
const ADDONS: &[(&str, &[(&str, &str)])] = &[
    (
        "csi-hostpath",
        &[
            ("csi-hostpath.yaml", include_str!("../../../../examples/csi-hostpath.yaml")),
            ("csi-disk.yaml", include_str!("../../../../examples/csi-disk.yaml")),
        ],
    ),
    (
        "csi-snapshots",
        &[("csi-snapshots.yaml", include_str!("../../../../examples/csi-snapshots.yaml"))],
    ),
    (
        "csi-disk",
        &[
            ("csi-disk.yaml", include_str!("../../../../examples/csi-disk.yaml")),
            ("class.yaml", include_str!("../../../../examples/class.yaml")),
        ],
    ),
    ("metallb", &[("metallb.yaml", include_str!("../../../../examples/metallb.yaml"))]),
    (
        "metallb-pool",
        &[("metallb-pool.yaml", include_str!("../../../../examples/metallb-pool.yaml"))],
    ),
    (
        "ingress-nginx",
        &[("ingress-nginx.yaml", include_str!("../../../../examples/ingress-nginx.yaml"))],
    ),
    ("gateway-api", &[("gateway-api.yaml", include_str!("../../../../examples/gateway-api.yaml"))]),
    ("local-path", &[("local-path.yaml", include_str!("../../../../examples/local-path.yaml"))]),
    ("logging", &[("logging.yaml", include_str!("../../../../examples/logging.yaml"))]),
    ("calico", &[("calico.yaml", include_str!("../../../../examples/calico.yaml"))]),
    ("flannel", &[("flannel.yaml", include_str!("../../../../examples/flannel.yaml"))]),
    (
        "website-operator",
        &[("website-operator.yaml", include_str!("../../../../examples/website-operator.yaml"))],
    ),
    (
        "metrics-server",
        &[("metrics-server.yaml", include_str!("../../../../examples/metrics-server.yaml"))],
    ),
];

/// Returns the actions that install an add-on. `is_first` means that no action precedes it.
pub(crate) fn steps(name: Token<'_>, is_first: bool) -> Result<Vec<Action>, ScriptError> {
    let entry = ADDONS.iter().find(|(entry, _)| *entry == name.text);
    let Some((_, manifests)) = entry else {
        let names: Vec<&str> = ADDONS.iter().map(|(name, _)| *name).collect();
        return Err(
            name.unknown(&format!("unknown addon; expected one of {}", names.join(", ")), &names)
        );
    };
    let mut steps = Vec::new();
    if is_first {
        steps.push(Action::Wait(Duration::from_secs(30)));
    }
    for (file, text) in *manifests {
        let name = (*file).to_owned();
        let text = (*text).to_owned();
        steps.push(Action::Do(Command::Write { name, text }));
        let line = format!("kubectl apply -f {file}");
        steps.push(Action::Run { line, expected: None, lines: String::new() });
    }
    if is_first {
        steps.push(Action::Wait(Duration::from_secs(60)));
        // The events from cluster startup were long past when the recordings began.
        let line = "kubectl delete events --all".to_owned();
        steps.push(Action::Run { line, expected: None, lines: String::new() });
    }
    Ok(steps)
}

/// Wraps a generated action in a step that has no source line.
pub(crate) fn step(action: Action) -> Step {
    Step { line: 0, source: String::new(), action }
}

/// Returns the first manifest of an add-on.
#[doc(hidden)]
pub fn addon_manifest(name: &str) -> Option<&'static str> {
    ADDONS.iter().find(|(entry, _)| *entry == name)?.1.first().map(|(_, text)| *text)
}

/// Returns the names that the `addon` directive accepts.
pub fn addon_names() -> impl Iterator<Item = &'static str> {
    ADDONS.iter().map(|(name, _)| *name)
}
