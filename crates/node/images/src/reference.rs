//! Image references: `nginx`, `httpd:2.4-alpine`, `registry.k8s.io/pause:3.10.2`, with or without a
//! digest.
//!
//! Models github.com/distribution/reference (normalize.go, regexp.go) and
//! pkg/util/parsers/parsers.go ParseImageName.

use orrery_api::{Str, quote};

const DEFAULT_DOMAIN: &str = "docker.io";
const DEFAULT_TAG: &str = "latest";
/// Maximum length of a tag.
const TAG_MAX: usize = 128;

/// A parsed image reference. With neither tag nor digest, the tag is `latest`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Reference {
    /// The registry, such as `docker.io`.
    pub domain: Str,
    /// The repository within it, such as `library/nginx`.
    pub path: Str,
    /// The tag; absent when the name has a digest and no tag.
    pub tag: Option<Str>,
    /// The digest, `sha256:…`.
    pub digest: Option<Str>,
}

impl Reference {
    /// Parses and normalizes a reference. The error is Kubernetes' message.
    pub fn parse(image: &str) -> Result<Self, String> {
        let fail = |reason: &str| format!("couldn't parse image name {}: {reason}", quote(image));
        let malformed = || fail("invalid reference format");
        let (name, digest) = match split_at_first(image, b'@') {
            Some((name, digest)) => (name, Some(digest)),
            None => (image, None),
        };
        if digest.is_some_and(|digest| !is_digest(digest)) {
            return Err(malformed());
        }
        // A colon before the last slash belongs to the port of a registry.
        let tag_at = name.bytes().rposition(|b| matches!(b, b':' | b'/'));
        let tag_at = tag_at.filter(|&at| name.as_bytes()[at] == b':');
        let (name, tag) = match tag_at {
            Some(at) => (&name[..at], Some(&name[at + 1..])),
            None => (name, None),
        };
        if tag.is_some_and(|tag| !is_tag(tag)) {
            return Err(malformed());
        }
        let (domain, path) = split_domain(name);
        if path.bytes().any(|b| b.is_ascii_uppercase()) {
            return Err(fail(&format!(
                "invalid reference format: repository name ({path}) must be lowercase"
            )));
        }
        if domain != DEFAULT_DOMAIN && !is_domain(domain)
            || !path.as_bytes().split(|b| *b == b'/').all(is_path_component)
        {
            return Err(malformed());
        }
        let tag = tag.or(digest.is_none().then_some(DEFAULT_TAG));
        let domain = domain.into();
        let tag = tag.map(Str::from);
        let digest = digest.map(Str::from);
        Ok(Self { domain, path, tag, digest })
    }

    /// Returns the last part of an image's path and its tag, as written: `api` and `2` of
    /// `ghcr.io/acme/api:2`. The name need not be valid.
    pub fn name_and_tag(image: &str) -> (&str, Option<&str>) {
        let tagged = image.split('@').next().unwrap_or_default();
        let last = tagged.rsplit('/').next().unwrap_or_default();
        last.split_once(':').map_or((last, None), |(name, tag)| (name, Some(tag)))
    }

    /// Returns the repository with its registry, such as `docker.io/library/nginx`.
    pub fn repository(&self) -> String {
        [&*self.domain, "/", &self.path].concat()
    }

    /// Returns the normalized reference, such as `docker.io/library/nginx:latest`.
    pub fn full(&self) -> String {
        let mut full = self.repository();
        for (mark, part) in [(':', &self.tag), ('@', &self.digest)] {
            if let Some(part) = part {
                full.push(mark);
                full.push_str(part);
            }
        }
        full
    }

    /// Returns the bare name if this is a Docker Hub official image (`library/…`).
    pub fn official(&self) -> Option<&str> {
        let path = self.path.strip_prefix("library/")?;
        (self.domain == DEFAULT_DOMAIN).then_some(path)
    }
}

/// Does what `split_once` does, without its set-up, which costs more than searching a short name.
fn split_at_first(text: &str, separator: u8) -> Option<(&str, &str)> {
    let at = text.bytes().position(|byte| byte == separator)?;
    Some((&text[..at], &text[at + 1..]))
}

/// Models splitDockerDomain.
fn split_domain(name: &str) -> (&str, Str) {
    match split_at_first(name, b'/') {
        Some((first, rest)) if is_registry_host(first) => match first {
            // This is Docker Hub's legacy domain.
            "index.docker.io" => (DEFAULT_DOMAIN, official_path(rest)),
            DEFAULT_DOMAIN => (DEFAULT_DOMAIN, official_path(rest)),
            _ => (first, rest.into()),
        },
        _ => (DEFAULT_DOMAIN, official_path(name)),
    }
}

fn official_path(path: &str) -> Str {
    if path.contains('/') { path.into() } else { ["library/", path].concat().into() }
}

fn is_registry_host(first: &str) -> bool {
    first.contains(['.', ':'])
        || first == "localhost"
        || first.bytes().any(|b| b.is_ascii_uppercase())
}

fn is_domain(domain: &str) -> bool {
    let (host, port) = domain.split_once(':').unwrap_or((domain, "0"));
    let is_label = |label: &str| {
        let inner = label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        !label.is_empty() && inner && !label.starts_with('-') && !label.ends_with('-')
    };
    host.split('.').all(is_label) && !port.is_empty() && port.bytes().all(|b| b.is_ascii_digit())
}

/// Returns whether this is lowercase alphanumerics separated by one dot, one or two underscores, or
/// any number of dashes.
fn is_path_component(bytes: &[u8]) -> bool {
    let is_alnum = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit();
    let has_valid_ends =
        bytes.first().copied().is_some_and(is_alnum) && bytes.last().copied().is_some_and(is_alnum);
    let separators = bytes.split(|b| is_alnum(*b));
    let is_valid_separator = |separator: &[u8]| {
        matches!(separator, b"" | b"." | b"_" | b"__") || separator.iter().all(|b| *b == b'-')
    };
    has_valid_ends && separators.into_iter().all(is_valid_separator)
}

fn is_tag(tag: &str) -> bool {
    let is_valid_char = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '.' | '-');
    let is_valid_start = |c: char| c.is_ascii_alphanumeric() || c == '_';
    tag.starts_with(is_valid_start) && tag.len() <= TAG_MAX && tag.chars().all(is_valid_char)
}

fn is_digest(digest: &str) -> bool {
    digest.strip_prefix("sha256:").is_some_and(|hex| {
        hex.len() == 64 && hex.bytes().all(|b| b.is_ascii_digit() || matches!(b, b'a'..=b'f'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(image: &str, expected: Result<&str, &str>) {
        let parsed = Reference::parse(image);
        let full = parsed.as_ref().map(Reference::full);
        assert_eq!(full.as_deref().map_err(|e| e.as_str()), expected, "{image}");
    }

    #[test]
    fn references_are_normalized() {
        check("nginx", Ok("docker.io/library/nginx:latest"));
        check("httpd:2.4-alpine", Ok("docker.io/library/httpd:2.4-alpine"));
        check("bitnami/redis:7", Ok("docker.io/bitnami/redis:7"));
        check("docker.io/nginx", Ok("docker.io/library/nginx:latest"));
        check("registry.k8s.io/pause:3.10.2", Ok("registry.k8s.io/pause:3.10.2"));
        check("localhost:5000/a/b", Ok("localhost:5000/a/b:latest"));
        let digest = format!("nginx@sha256:{}", "ab".repeat(32));
        check(&digest, Ok(&format!("docker.io/library/{digest}")));
        assert_eq!(Reference::parse("nginx:1").unwrap().official(), Some("nginx"));
        assert_eq!(Reference::parse("a/nginx:1").unwrap().official(), None);
    }

    #[test]
    fn malformed_references_fail_with_upstream_messages() {
        for image in
            ["nginx:", "nginx:a b", "-nginx", "a//b", "", "nginx@sha256:1", "a..b", "x.io:p/a"]
        {
            let text = format!("couldn't parse image name \"{image}\": invalid reference format");
            check(image, Err(&text));
        }
        check(
            "Nginx",
            Err("couldn't parse image name \"Nginx\": invalid reference format: repository name \
                 (library/Nginx) must be lowercase"),
        );
    }
}
