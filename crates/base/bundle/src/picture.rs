//! The words with which a lesson or a link chooses what the picture shows.

use std::ops::Range;

/// The settings: `show only address` in a lesson is `only=address` in a link.
pub const SETTINGS: [&str; 4] = ["only", "nodes", "zoom", "highlight"];

/// The word after `show` that undoes all settings.
pub const EVERYTHING: &str = "everything";

/// The word after `show` with which a lesson marks a text in the terminal.
pub const OUTPUT: &str = "output";

/// The word after `show` with which a lesson draws some fields of objects above the picture.
pub const FIELDS: &str = "fields";

/// The word after `show` with which a lesson opens a node's rules in a Service's close-up.
pub const RULES: &str = "rules";

/// The word after `show` with which a lesson opens one of the [`TABS`].
pub const TAB: &str = "tab";

/// The tabs of the Objects view, other than its tree.
pub const TABS: [&str; 4] = ["tables", "usage", "logs", "cloud"];

/// The word after `show` with which a lesson plays only some [`STAGES`] of a close-up.
pub const STAGE: &str = "stage";

/// The stages of the scheduler, of a request to a Service, of a controller, of telemetry and of
/// the Raft view.
pub const STAGES: [&str; 15] = [
    "request", "filter", "score", "bind", "lookup", "send", "forward", "reply", "watch", "compare",
    "act", "collect", "ask", "answer", "timers",
];

/// The word after `show` with which a narrated lesson plays what travelled on the map.
pub const BEATS: &str = "beats";

/// The word after `show` with which a lesson draws the learner in one of the [`ROLES`].
pub const YOU: &str = "you";

/// The components whose job a learner can do.
pub const ROLES: [&str; 3] = ["scheduler", "replicaset-controller", "endpointslice-controller"];

/// The word after `show` that begins the steps for one value of a figure's control.
pub const CHOICE: &str = "choice";

/// The parts that `only` and `highlight` name.
pub const PARTS: [&str; 27] = [
    "control-plane",
    "kubelet",
    "containerd",
    "kube-proxy",
    "meters",
    "address",
    "labels",
    "endpoints",
    "containers",
    "image",
    "ports",
    "restarts",
    "cpu",
    "memory",
    "probes",
    "volumes",
    "termination",
    "namespace",
    "env",
    "startup",
    "readiness",
    "liveness",
    "api-server",
    "scheduler",
    "controller-manager",
    "etcd",
    "log",
];

/// What `zoom` has before the name of a component. No pod's name has a colon.
pub const COMPONENT_PREFIX: &str = "component:";

/// The components that `zoom` opens, beside the [`CONTROLLERS`]. `kubelet/NODE` names one kubelet.
pub const COMPONENTS: [&str; 7] = [
    "api-server",
    "scheduler",
    "replicaset-controller",
    "node-controller",
    "etcd",
    "kubelet",
    "telemetry",
];

/// The controllers that `zoom` opens, each with the kind that it keeps. `/NAMESPACE/NAME` after one
/// names an object.
pub const CONTROLLERS: [(&str, &str); 8] = [
    ("deployment-controller", "Deployment"),
    ("replicaset-controller", "ReplicaSet"),
    ("replication-controller", "ReplicationController"),
    ("statefulset-controller", "StatefulSet"),
    ("daemon-set-controller", "DaemonSet"),
    ("job-controller", "Job"),
    ("cronjob-controller", "CronJob"),
    ("endpointslice-controller", "Service"),
];

/// What `zoom` has before the name of a diagram. After the name may come `/WORD,WORD`.
pub const DIAGRAM_PREFIX: &str = "diagram:";

/// The diagrams, each with its words. One that ends in a colon takes a value, and `*` stands for
/// any kind of object.
pub const DIAGRAMS: [(&str, &[&str]); 5] = [
    ("timeline", &["containers", "probes", "endpoints", "system", "earlier", "pod:"]),
    ("messages", &["reads", "status", "earlier", "*"]),
    ("calls", &["dns"]),
    ("objects", &["labels", "image", "address", "earlier", "*"]),
    (
        "machines",
        &["versions", "kernel", "network", "cloud", "taints", "system", "oci", "node:", "dir:"],
    ),
];

/// Returns the place in [`DIAGRAMS`] and the words of the diagram that a value of `zoom` names.
pub fn diagram(zoom: &str) -> Option<(usize, Vec<&str>)> {
    let name = zoom.strip_prefix(DIAGRAM_PREFIX)?;
    let (name, words) = name.split_once('/').unwrap_or((name, ""));
    let at = DIAGRAMS.iter().position(|(own, _)| *own == name)?;
    let words: Vec<&str> = words.split_terminator(',').collect();
    let allows = |known: &str, word: &str| match word.strip_prefix(known) {
        Some(value) => value.is_empty() != known.ends_with(':'),
        None => known == "*" && !word.is_empty(),
    };
    let is_known = |word: &&str| DIAGRAMS[at].1.iter().any(|known| allows(known, word));
    words.iter().all(is_known).then_some((at, words))
}

/// Returns whether a value of `zoom` asks for a component or a diagram that does not exist.
pub fn is_unknown_component(zoom: &str) -> bool {
    if zoom.starts_with(DIAGRAM_PREFIX) {
        return diagram(zoom).is_none();
    }
    let Some(name) = zoom.strip_prefix(COMPONENT_PREFIX) else { return false };
    let is_controller = |name: &str| CONTROLLERS.iter().any(|(own, _)| *own == name);
    let is_known = match name.split_once('/') {
        None => COMPONENTS.contains(&name) || is_controller(name),
        Some(("kubelet", node)) => !node.is_empty(),
        Some((name, object)) => {
            is_controller(name) && object.split_once('/').is_some_and(|(_, it)| !it.is_empty())
        }
    };
    !is_known
}

/// Returns whether the text after `show` is about the picture, and names no view or object.
pub fn is_setting(shown: &str) -> bool {
    match shown.split_once(' ') {
        Some((name, _)) => {
            [OUTPUT, FIELDS, RULES, TAB, STAGE, CHOICE, YOU].contains(&name)
                || SETTINGS.contains(&name)
        }
        None => shown == EVERYTHING || shown == BEATS,
    }
}

/// Finds the first place in some output at which `words` are not part of a longer name or address.
pub fn find_words(output: &str, words: &str) -> Option<Range<usize>> {
    let is_in_name = |it: char| it.is_alphanumeric() || it == '.' || it == '-';
    let mut all = output.match_indices(words).map(|(at, _)| at..at + words.len());
    all.find(|it| {
        // A full stop that ends a sentence continues no name.
        let after = output[it.end..].trim_start_matches('.');
        !output[..it.start].ends_with(is_in_name) && !after.starts_with(is_in_name)
    })
}
