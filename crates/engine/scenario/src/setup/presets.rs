//! The clusters that courses and labs are written for, which `cluster NAME` builds.

/// Each name, with the directives that it stands for.
pub const PRESETS: [(&str, &str); 4] = [
    ("killercoda-1", include_str!("clusters/killercoda-1.case")),
    ("killercoda-2", include_str!("clusters/killercoda-2.case")),
    ("docker-desktop", include_str!("clusters/docker-desktop.case")),
    ("m-k8s", include_str!("clusters/m-k8s.case")),
];
