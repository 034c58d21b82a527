//! The catalog of well-known images, parsed from `catalog.txt`, which documents the fields.

use std::sync::LazyLock;

use crate::listeners::Protocol;
use crate::records::{self, Record};
use crate::shutdown::OnSigterm;
use crate::{Reference, conventions};
use orrery_sim::{Duration, VecMap};

/// An image's base layer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ImageBase {
    /// No base: only the image's own programs.
    Scratch,
    Busybox,
    Alpine,
    Debian,
    Ubuntu,
    /// Red Hat Enterprise Linux or a related distribution.
    Rhel,
}

/// A well-known image.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Image {
    /// The repository; without a registry for Docker Hub.
    pub name: &'static str,
    entry: &'static Entry,
}

/// The fields of one image.
#[derive(PartialEq, Debug)]
struct Entry {
    record: Record,
    ports: Vec<u16>,
}

/// The timing of an image's server program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServerTiming {
    /// The time from its start until it accepts connections.
    pub ready_after: Duration,
    /// The time from SIGTERM to its exit, and the exit code.
    pub on_term: (Duration, i32),
    /// Its reaction to SIGTERM, unless it serves until it exits.
    pub(crate) on_sigterm: Option<OnSigterm>,
}

const TEXT: &str = include_str!("catalog.txt");

static ENTRIES: LazyLock<Vec<Entry>> = LazyLock::new(|| {
    let entry = |record: Record| {
        let number = |port: &&str| port.split('/').next()?.parse().ok();
        Entry { ports: record.list("ports").iter().filter_map(number).collect(), record }
    };
    records::parse(TEXT).into_iter().map(entry).collect()
});

/// The images by repository path, including their `also` paths.
static BY_PATH: LazyLock<VecMap<&'static str, Image>> = LazyLock::new(|| {
    let mut by_path = VecMap::new();
    for image in Image::all() {
        let on_registry = image.name.split_once('/').filter(|(first, _)| first.contains('.'));
        by_path.insert(on_registry.map_or(image.name, |(_, path)| path), image);
        for path in image.list("also") {
            by_path.insert(*path, image);
        }
    }
    by_path
});

/// Returns the last component of a path.
pub fn base_name(path: &str) -> &str {
    &path[path.bytes().rposition(|byte| byte == b'/').map_or(0, |at| at + 1)..]
}

impl Image {
    /// Returns every image of the catalog.
    pub fn all() -> impl Iterator<Item = Self> {
        ENTRIES.iter().map(|entry| Self { name: entry.record.name, entry })
    }

    /// Looks up an image by reference.
    pub fn find(image: &str) -> Option<Self> {
        Self::of(&Reference::parse(image).ok()?)
    }

    /// Looks up an image by its repository path on any registry, so that mirrors are recognized.
    pub fn of(reference: &Reference) -> Option<Self> {
        Self::with_path_of(reference).filter(|it| !it.is_namesake(reference))
    }

    /// Returns whether a reference has only the name of this official image, as
    /// `registry.acme.io/nginx` has. A mirror keeps `library/` in the path.
    fn is_namesake(self, reference: &Reference) -> bool {
        !self.name.contains('/')
            && !reference.path.contains('/')
            && !conventions::PUBLIC_REGISTRIES.contains(&reference.domain)
    }

    /// Returns whether a reference is a private image with the name of an official one.
    pub(crate) fn has_namesake(reference: &Reference) -> bool {
        Self::with_path_of(reference).is_some_and(|it| it.is_namesake(reference))
    }

    fn with_path_of(reference: &Reference) -> Option<Self> {
        // An `fpm` tag runs another server than the image's other tags.
        if reference.tag.as_ref().is_some_and(|tag| tag.contains("fpm")) {
            return None;
        }
        if let Some(name) = reference.official().filter(|name| !name.contains(['/', '_'])) {
            return BY_PATH.get(name).copied();
        }
        let path = reference.path.replace("google_", "google-");
        let path = path.rsplit_once("library/").map_or(&*path, |(_, official)| official);
        BY_PATH.get(path.strip_prefix("google-containers/").unwrap_or(path)).copied()
    }

    /// Returns the items of a field; empty if the image lacks it.
    pub fn list(self, field: &str) -> &'static [&'static str] {
        self.entry.record.list(field)
    }

    /// Returns the first item of a field.
    pub fn text(self, field: &str) -> Option<&'static str> {
        self.list(field).first().copied()
    }

    /// Returns the first item of a field as a number.
    pub fn number(self, field: &str) -> Option<u32> {
        self.text(field)?.parse().ok()
    }

    /// Returns the base layer, or `None` if the image's files are not known.
    pub fn base(self) -> Option<ImageBase> {
        Some(match self.text("base")? {
            "scratch" => ImageBase::Scratch,
            "busybox" => ImageBase::Busybox,
            "alpine" => ImageBase::Alpine,
            "ubuntu" => ImageBase::Ubuntu,
            "rhel" => ImageBase::Rhel,
            _ => ImageBase::Debian,
        })
    }

    /// Returns the name of the simulated program.
    pub fn like(self) -> &'static str {
        self.text("like").unwrap_or(base_name(self.name))
    }

    /// Returns the program that the image starts by default, if that is known.
    pub fn program(self) -> Option<&'static str> {
        self.text("entrypoint").or(self.text("command"))
    }

    /// Returns whether `program` is the image's default program or another name for it.
    pub fn is_own_program(self, program: &str) -> bool {
        let name = base_name(program);
        self.program().map(base_name) == Some(name) || self.list("programs").contains(&name)
    }

    /// Returns the timing of the image's server, if its default program is one.
    pub fn server(self) -> Option<ServerTiming> {
        let [ready, term, code] = self.list("server") else { return None };
        let millis = |text: &str| text.parse().ok().map(Duration::from_millis);
        let on_term = (millis(term)?, code.parse().ok()?);
        let on_sigterm = self.text("on-sigterm").and_then(OnSigterm::parse);
        Some(ServerTiming { ready_after: millis(ready)?, on_term, on_sigterm })
    }

    /// Returns the server's default ports.
    pub fn ports(self) -> &'static [u16] {
        &self.entry.ports
    }

    /// Returns the protocol of the server's port with this index in [`Self::ports`].
    pub fn protocol(self, index: usize) -> Protocol {
        match self.list("ports").get(index).map(|port| base_name(port)) {
            Some("https") => Protocol::Https,
            Some("tcp") => Protocol::Tcp,
            Some("any") | None => Protocol::Any,
            Some(_) => Protocol::Http,
        }
    }

    /// Returns whether the server's ports depend on configuration that is not simulated.
    pub fn is_configurable(self) -> bool {
        self.text("configurable").is_some()
    }
}

/// Returns the names of the images that run a simulated server.
pub fn server_images() -> impl Iterator<Item = &'static str> {
    Image::all().filter(|image| image.server().is_some()).map(|image| image.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_field_is_documented_and_well_formed() {
        records::assert_well_formed(TEXT);
        for image in Image::all() {
            let name = image.name;
            assert_eq!(Image::find(name), Some(image), "{name} has a path of its own");
            assert_eq!(image.server().is_some(), image.text("server").is_some(), "{name}");
            assert_eq!(image.ports().len(), image.list("ports").len(), "{name}");
            assert!(image.ports().is_empty() || image.server().and(image.program()).is_some());
        }
    }

    #[test]
    fn mirrors_are_recognized_and_namesakes_are_not() {
        for (image, expected) in [
            ("public.ecr.aws/docker/library/redis:8", Some("redis")),
            ("k8s.gcr.io/echoserver:1.10", Some("registry.k8s.io/echoserver")),
            ("gcr.io/google_containers/echoserver:1.4", Some("registry.k8s.io/echoserver")),
            ("ghcr.io/stefanprodan/podinfo", Some("stefanprodan/podinfo")),
            ("quay.io/calico/node", Some("calico/node")),
            ("quay.io/team/node", None),
            ("team/nginx", None),
            ("registry.acme.io/nginx:2", None),
            ("registry.acme.io/library/nginx", Some("nginx")),
            ("registry.acme.io/kube-scheduler", Some("registry.k8s.io/kube-scheduler")),
        ] {
            assert_eq!(Image::find(image).map(|it| it.name), expected, "{image}");
        }
    }
}
