//! Scripts: lessons, tests, saved sessions and links. `docs/scripts.md` describes the format.

pub use orrery_scenario::*;

/// Compares kube-proxy's rules and CoreDNS's responses with recordings.
pub mod network {
    pub use orrery_scenario::network::*;

    /// Replays recorded DNS lookups and compares the responses.
    ///
    /// A directory without `cluster.yaml`, `pods.txt` or `resolv.conf` is taken to be a recording
    /// of the same cluster as `tests/recordings/network/dns`.
    pub fn lookups(files: Files) -> Result<Lookups, String> {
        let fallback = |name: &str| match name {
            "cluster.yaml" => Some(include_str!("../tests/recordings/network/dns/cluster.yaml")),
            "pods.txt" => Some(include_str!("../tests/recordings/network/dns/pods.txt")),
            "resolv.conf" => Some(include_str!("../tests/recordings/network/dns/resolv.conf")),
            _ => None,
        };
        let files = |name: &str| files(name).or_else(|| fallback(name).map(str::to_owned));
        orrery_scenario::network::lookups(&files)
    }
}
