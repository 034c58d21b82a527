//! Simulated image registries: resolves an image reference to layers or to a pull error.
//!
//! Docker Hub's official images exist in their released versions; every other repository is assumed
//! to exist with every tag. A repository that exists is assumed to have every digest. Pull errors
//! use the wording of containerd and the registry.

use super::Reference;
use std::fmt::Write as _;

use super::catalog::{self, ALPINE_KILOBYTES, DEBIAN_KILOBYTES};
use orrery_api::Str;
use orrery_images as images;
use orrery_sim::Fingerprint;

/// An image manifest.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Image {
    /// The seed of the digest, unless the reference has one; equal for equal images.
    pub digest: u64,
    /// The layers, base first.
    pub layers: Vec<Layer>,
}

/// An image layer, which images can share.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Layer {
    /// The seed of the digest.
    pub digest: u64,
    /// The compressed size.
    pub bytes: u64,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PullError(
    /// The runtime's error message.
    pub Str,
);

impl std::fmt::Display for PullError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for PullError {}

/// Why a registry does not deliver an image.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PullFailure {
    /// The repository does not exist, or is private.
    Denied,
    NoSuchTag,
    UnknownRegistry,
    Unreachable,
}

/// Returns why an image cannot be pulled, of which a profile may say whether it `exists`.
pub fn pull_failure(reference: &Reference, exists: Option<bool>) -> Option<PullFailure> {
    if let Some(exists) = exists {
        return (!exists).then_some(PullFailure::NoSuchTag);
    }
    let entry = catalog::entry(reference);
    let tag = effective_tag(reference);
    if let Some(name) = reference.official() {
        if !catalog::is_official(name) {
            return Some(PullFailure::Denied);
        }
        if tag.is_some_and(|tag| !catalog::has_tag(entry, tag)) {
            return Some(PullFailure::NoSuchTag);
        }
    } else if tag.is_some_and(|tag| catalog::lacks_version(entry, tag))
        || catalog::is_misspelled_component(reference)
    {
        return Some(PullFailure::NoSuchTag);
    }
    if is_unresolvable(&reference.domain) {
        return Some(PullFailure::UnknownRegistry);
    }
    // With a port, this is usually a local registry that the runtime has a mirror for.
    (reference.domain == "localhost").then_some(PullFailure::Unreachable)
}

/// Resolves an image reference against its registry.
pub fn resolve(reference: &Reference) -> Result<Image, PullError> {
    resolve_with(reference, None)
}

/// Resolves an image of which a profile may say whether it `exists`.
pub(super) fn resolve_with(
    reference: &Reference,
    exists: Option<bool>,
) -> Result<Image, PullError> {
    let host = reference.domain.split(':').next().unwrap_or_default();
    Err(match pull_failure(reference, exists) {
        None => return Ok(build_image(reference, catalog::entry(reference))),
        Some(PullFailure::Denied) => access_denied(reference),
        Some(PullFailure::NoSuchTag) => not_found(reference),
        Some(PullFailure::UnknownRegistry) => {
            no_connection(reference, &format!(": lookup {host} on 192.168.1.1:53: no such host"))
        }
        Some(PullFailure::Unreachable) => {
            no_connection(reference, " 127.0.0.1:443: connect: connection refused")
        }
    })
}

/// Returns the tag that is pulled. One that stands before a digest is only a comment.
fn effective_tag(reference: &Reference) -> Option<&str> {
    reference.tag.as_deref().filter(|_| reference.digest.is_none())
}

/// Returns the name under which the runtime pulls and stores an image: the repository with the
/// digest, or else with the tag. Models distribution/reference ParseDockerRef.
pub(super) fn pulled_name(reference: &Reference) -> String {
    match &reference.digest {
        Some(digest) => format!("{}@{digest}", reference.repository()),
        None => reference.full(),
    }
}

impl Image {
    /// Returns the compressed size, which the kubelet reports as the image size.
    pub fn bytes(&self) -> u64 {
        self.layers.iter().map(|layer| layer.bytes).sum()
    }
}

/// Expands a seed into a `sha256:` digest.
pub fn digest_text(seed: u64) -> String {
    let mut hash = Fingerprint::resume(seed);
    let mut text = String::from("sha256:");
    for chunk in 0..4 {
        hash.u64(chunk);
        write!(text, "{:016x}", hash.finish()).expect("writing to a string cannot fail");
    }
    text
}

fn build_image(reference: &Reference, entry: Option<images::Image>) -> Image {
    let tag = reference.tag.as_deref().unwrap_or_default();
    let is_alpine = tag.contains("alpine");
    let total = total_kilobytes(reference, entry, is_alpine);
    // Small images have no base layer.
    let (base, base_size) = match is_alpine {
        true => ("alpine", ALPINE_KILOBYTES),
        false if total > 2 * u64::from(DEBIAN_KILOBYTES) => ("debian", DEBIAN_KILOBYTES),
        false => ("scratch", 0),
    };
    let digest = Fingerprint::of_str(&pulled_name(reference));
    // The last digits of the size vary by tag, as real sizes do.
    let bytes = total * 1000 + digest % 1000;
    let base_bytes = u64::from(base_size) * 1000;
    let top = Layer { digest, bytes: bytes.saturating_sub(base_bytes) };
    let base = Layer { digest: Fingerprint::of_str(base), bytes: base_bytes.min(bytes) };
    let layers = if base.bytes == 0 { vec![top] } else { vec![base, top] };
    Image { digest, layers }
}

fn total_kilobytes(reference: &Reference, entry: Option<images::Image>, is_alpine: bool) -> u64 {
    let size = |field: &str| entry?.number(field);
    match size("alpine-size").filter(|_| is_alpine).or(size("size")) {
        Some(kilobytes) => kilobytes.into(),
        // Most application images are between 20 and 200 MB.
        None => 20_000 + Fingerprint::of_str(&reference.repository()) % 180_001,
    }
}

/// Returns whether a host name fails to resolve. Models public DNS, which reserves these domains
/// for examples.
pub(super) fn is_unresolvable(host: &str) -> bool {
    // A first part with a capital letter, such as that of `Me/app`, counts as a registry's host.
    if !host.contains(['.', ':']) && host != "localhost" {
        return true;
    }
    let host = host.split(':').next().unwrap_or_default();
    [".example.com", ".example.net", ".example.org", ".example", ".invalid", ".test"]
        .iter()
        .any(|end| host.ends_with(end))
}

fn no_connection(reference: &Reference, reason: &str) -> PullError {
    let Reference { domain, path, tag, digest } = reference;
    let version = digest.as_deref().or(tag.as_deref()).unwrap_or("latest");
    unresolved(
        reference,
        &format!(
            "failed to do request: Head \"https://{domain}/v2/{path}/manifests/{version}\": dial \
             tcp{reason}"
        ),
    )
}

/// Builds Docker Hub's error, which is the same for missing and private repositories.
fn access_denied(reference: &Reference) -> PullError {
    unresolved(
        reference,
        "pull access denied, repository does not exist or may require authorization: server \
         message: insufficient_scope: authorization failed",
    )
}

fn not_found(reference: &Reference) -> PullError {
    let full = pulled_name(reference);
    let PullError(reason) = unresolved(reference, &format!("{full}: not found"));
    PullError(format!("rpc error: code = NotFound desc = {reason}").into())
}

fn unresolved(reference: &Reference, reason: &str) -> PullError {
    let full = pulled_name(reference);
    let text =
        format!("failed to pull and unpack image \"{full}\": failed to resolve image: {reason}");
    PullError(text.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn image(name: &str) -> Result<Image, PullError> {
        resolve(&Reference::parse(name).unwrap())
    }

    #[test]
    fn misspelled_official_images_fail_as_on_docker_hub() {
        assert_eq!(
            image("ngnix").unwrap_err().0,
            "failed to pull and unpack image \"docker.io/library/ngnix:latest\": failed to resolve \
             image: pull access denied, repository does not exist or may require authorization: \
             server message: insufficient_scope: authorization failed"
        );
        assert_eq!(
            image("nginx:1.161").unwrap_err().0,
            "rpc error: code = NotFound desc = failed to pull and unpack image \
             \"docker.io/library/nginx:1.161\": failed to resolve image: \
             docker.io/library/nginx:1.161: not found"
        );
        assert!(image("example.com/team/app:v1").is_ok());
        let error = image("registry.example.com/shop/api:2").unwrap_err().0;
        assert!(error.ends_with("lookup registry.example.com on 192.168.1.1:53: no such host"));
        assert!(
            image("Me/app").unwrap_err().0.ends_with("lookup Me on 192.168.1.1:53: no such host")
        );
    }

    #[test]
    fn a_tag_before_a_digest_is_ignored() {
        let digest = digest_text(1);
        let pinned = image(&format!("nginx@{digest}")).unwrap();
        assert_eq!(image(&format!("nginx:1.161@{digest}")), Ok(pinned));
    }

    #[test]
    fn sizes_are_those_of_the_catalog_and_bases_are_shared() {
        let bytes = |name| image(name).unwrap().bytes() / 1000;
        assert_eq!(bytes("nginx"), 72_230);
        assert_eq!(bytes("httpd:2.4-alpine"), 20_440);
        assert_eq!(bytes("registry.k8s.io/pause:3.10.2"), 320);
        assert!((20_000..=200_001).contains(&bytes("example.com/team/app")));
        let base = |name| image(name).unwrap().layers[0];
        assert_eq!(base("nginx:1.25"), base("nginx:1.26"));
        assert_eq!(base("redis:8-alpine"), base("httpd:2.4-alpine"));
        assert_ne!(image("nginx:1.25").unwrap().digest, image("nginx:1.26").unwrap().digest);
    }
}
