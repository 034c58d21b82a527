//! `addon NAME`: installs a program by its manifest, as the recordings had it.
//!
//! Before anything else has been done the cluster is handed over once all of it runs.

use std::time::Duration;

use super::words::Word;
use super::{Action, Problem, Step};
use orrery_cluster::Command;

/// The addons, each with its manifests.
const ADDONS: &[(&str, &[(&str, &str)])] = &[
    (
        "csi-hostpath",
        &[
            ("csi-hostpath.yaml", include_str!("../../../examples/csi-hostpath.yaml")),
            ("csi-disk.yaml", include_str!("../../../examples/csi-disk.yaml")),
        ],
    ),
    (
        "csi-snapshots",
        &[("csi-snapshots.yaml", include_str!("../../../examples/csi-snapshots.yaml"))],
    ),
    (
        "csi-disk",
        &[
            ("csi-disk.yaml", include_str!("../../../examples/csi-disk.yaml")),
            ("class.yaml", include_str!("../../../examples/class.yaml")),
        ],
    ),
    ("logging", &[("logging.yaml", include_str!("../../../examples/logging.yaml"))]),
    ("flannel", &[("flannel.yaml", include_str!("../../../examples/flannel.yaml"))]),
    (
        "metrics-server",
        &[("metrics-server.yaml", include_str!("../../../examples/metrics-server.yaml"))],
    ),
];

/// What has to be done for an addon. `is_first` says that nothing has been done yet.
pub fn steps(name: Word<'_>, is_first: bool) -> Result<Vec<Action>, Problem> {
    let known = ADDONS.iter().find(|(known, _)| *known == name.text);
    let Some((_, manifests)) = known else {
        let names: Vec<&str> = ADDONS.iter().map(|(name, _)| *name).collect();
        return Err(name.problem(format!("an addon is one of {}", names.join(", "))));
    };
    let mut steps = Vec::new();
    if is_first {
        steps.push(Action::Wait(Duration::from_secs(30)));
    }
    for (file, text) in *manifests {
        let (name, text) = ((*file).to_owned(), (*text).to_owned());
        steps.push(Action::Do(Command::Write { name, text }));
        let line = format!("kubectl apply -f {file}");
        steps.push(Action::Run { line, expected: None, lines: String::new() });
    }
    if is_first {
        steps.push(Action::Wait(Duration::from_secs(60)));
        // What was told while the cluster came up was long ago when the recordings began.
        let line = "kubectl delete events --all".to_owned();
        steps.push(Action::Run { line, expected: None, lines: String::new() });
    }
    Ok(steps)
}

/// The step of one of these.
pub fn step(action: Action) -> Step {
    Step { line: 0, source: String::new(), action }
}
