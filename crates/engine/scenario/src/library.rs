//! Names the library's larger manifests by their hash, so that a link need not contain them.
//!
//! Invariant: a hash that a release wrote resolves in every later one. Before you edit one of these
//! manifests, copy it to `crates/engine/scenario/src/retired` and list the copy here.

use orrery_bundle::escape;
use orrery_sim::Fingerprint;

pub(crate) const MANIFESTS: [&str; 16] = [
    include_str!("../../../../examples/calico.yaml"),
    include_str!("../../../../examples/class.yaml"),
    include_str!("../../../../examples/csi-disk.yaml"),
    include_str!("../../../../examples/csi-hostpath.yaml"),
    include_str!("../../../../examples/csi-snapshots.yaml"),
    include_str!("../../../../examples/flannel.yaml"),
    include_str!("../../../../examples/gateway.yaml"),
    include_str!("../../../../examples/gateway-api.yaml"),
    include_str!("../../../../examples/ingress.yaml"),
    include_str!("../../../../examples/ingress-nginx.yaml"),
    include_str!("../../../../examples/logging.yaml"),
    include_str!("../../../../examples/metallb.yaml"),
    include_str!("../../../../examples/metrics-server.yaml"),
    include_str!("retired/flannel-e15ab4fe.yaml"),
    include_str!("retired/ingress-nginx-7a0346ce.yaml"),
    include_str!("retired/ingress-nginx-ea067de3.yaml"),
];

fn hash(text: &str) -> String {
    format!("{:08x}", Fingerprint::of_str(text) >> 32)
}

/// Formats a file's text for a script: `library=HASH` for a library manifest, or else a heredoc.
pub(super) fn serialize(text: &str) -> String {
    match MANIFESTS.contains(&text) {
        true => format!("library={}", hash(text)),
        false => escape::text(text),
    }
}

/// Returns the manifest that has this hash.
pub(super) fn find(wanted: &str) -> Option<&'static str> {
    MANIFESTS.into_iter().find(|text| hash(text) == wanted)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every hash that a release has written. This list only grows.
    const RELEASED: &str = "b57ef717 645ee6ce 6d3ec559 66d3aa33 e15ab4fe 9f499f65 \
                            103c1d75 b16c219b 7a0346ce 327ebde2 9c98f6c0 b4246ae0 ea067de3 \
                            a7d249f3 b50e9c21 04a8f055";

    #[test]
    fn released_hashes_still_resolve() {
        let current = MANIFESTS.map(hash).join(" ");
        for released in RELEASED.split_whitespace() {
            assert!(find(released).is_some(), "keep the old text of {released}; now: {current}");
        }
        assert!(
            current.split(' ').all(|hash| RELEASED.contains(hash)),
            "add to RELEASED: {current}"
        );
    }
}
