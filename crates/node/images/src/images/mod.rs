//! Container images: their programs, userland and default command.
//!
//! An image whose base layer is unknown is assumed to have the common tools.

mod catalog;
mod files;
mod tools;
mod toolset;

pub use self::catalog::{Image, base_name, server_images};
pub(crate) use self::catalog::{ImageBase, ServerTiming};
pub(crate) use self::files::{BINARY, account_files};
pub(crate) use self::tools::is_tool;
use self::tools::{ONLY_IN_FULL_TAGS, base_has};
pub(crate) use self::toolset::Toolset;
use super::{Reference, assumed};
use orrery_api::Str;
use orrery_api::types::Container;
use orrery_sim::Duration;
use orrery_userland::Flavour;

/// A container's image reference, parsed and looked up once.
#[derive(Clone, Debug, Default)]
pub struct ResolvedImage {
    /// The idle memory usage in bytes.
    pub(crate) memory: u64,
    text: Str,
    pub tag: Str,
    /// CPU time of one request to the image's server.
    pub request: Duration,
    known: Option<Image>,
    base: Option<ImageBase>,
    pub(crate) toolset: Toolset,
}

impl ResolvedImage {
    /// Parses a reference and looks up the image.
    pub fn new(text: &str) -> Self {
        let reference = Reference::parse(text).ok();
        let known = reference.as_ref().and_then(Image::of);
        let tag = reference.and_then(|reference| reference.tag).unwrap_or_default();
        let base = known.and_then(Image::base);
        let is_alpine = tag.contains("alpine") && base.is_some_and(|it| it != ImageBase::Scratch);
        let micros = known.and_then(|image| image.number("request")).unwrap_or(200);
        let kib = known.and_then(|image| image.number("memory")).unwrap_or(12_000);
        Self {
            text: text.into(),
            memory: u64::from(kib) << 10,
            tag,
            request: Duration::from_micros(micros.into()),
            known,
            toolset: Toolset::default(),
            base: if is_alpine { Some(ImageBase::Alpine) } else { base },
        }
    }

    /// Resolves a container's image. A server whose arguments Orrery does not read is an unknown
    /// image if they have evidently moved it: the container declares none of its ports.
    pub fn of(container: &Container) -> Self {
        let image = Self::new(&container.image);
        let Some(known) = image.known.filter(|it| it.is_configurable()) else { return image };
        let has_arguments = !container.command.is_empty() || !container.args.is_empty();
        let mut declared = container.ports.iter().map(|it| it.container_port);
        let is_usual = |port: i32| known.ports().iter().any(|it| i32::from(*it) == port);
        let has_moved = !container.ports.is_empty() && !declared.any(is_usual);
        if has_arguments && has_moved && !assumed::is_addon(&container.image) {
            return Self { known: None, base: None, ..image };
        }
        image
    }

    /// Returns the image's entry in the catalog.
    pub fn known(&self) -> Option<Image> {
        self.known
    }

    /// Returns the base layer, or `None` if the image's files and tools are assumed.
    pub fn base(&self) -> Option<ImageBase> {
        self.base
    }

    /// Returns whether the image's default program is unknown, so that its behavior is assumed.
    pub fn is_assumed(&self) -> bool {
        self.known.is_none_or(|image| image.program().is_none() || image.like() == "assumed")
    }

    fn flavour(&self) -> Flavour {
        match self.base {
            Some(ImageBase::Busybox | ImageBase::Alpine) => Flavour::Busybox,
            _ if self.tag.contains("alpine") => Flavour::Busybox,
            _ => Flavour::Gnu,
        }
    }

    /// Returns the image's commonly inspected files, by absolute path.
    pub fn files(&self) -> &'static [(&'static str, &'static str)] {
        self.known.map_or(&[], files::files)
    }

    /// Returns the image's directories other than the parents of its files.
    pub fn dirs(&self) -> &'static [&'static str] {
        self.known.map_or(&[], files::dirs)
    }

    /// Returns the content of `/etc/os-release`, if the image has that file.
    pub fn os_release(&self) -> Option<&'static str> {
        files::os_release(self.base)
    }

    /// Returns whether the image has a program. `is_main` marks the container's command, which an
    /// image with an unknown base layer always has.
    pub fn has(&self, name: &str, is_main: bool) -> bool {
        if let Some(has) = self.has_by_profile(name, is_main) {
            return has;
        }
        let short = base_name(name);
        let (Some(known), Some(base)) = (self.known, self.base) else {
            return is_main || tools::is_usual(short);
        };
        let is_reduced = self.tag.contains("alpine") || self.tag.contains("slim");
        let is_left_out =
            is_reduced && ONLY_IN_FULL_TAGS.contains(&short) && known.like() != "nginx";
        // MongoDB 6 removed the legacy shell.
        let has_legacy_shell = known.name == "mongo" && self.tag.starts_with(['3', '4', '5']);
        known.is_own_program(short)
            || short == "mongo" && has_legacy_shell
            || known.list("tools").contains(&short) && !is_left_out
            || short == "docker-entrypoint.sh" && known.server().is_some()
            || base_has(base, short)
    }
}

impl std::ops::Deref for ResolvedImage {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl PartialEq for ResolvedImage {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

/// Returns whether an image has the BusyBox or the GNU userland.
pub fn flavour(image: &str) -> Flavour {
    ResolvedImage::new(image).flavour()
}

/// Returns an image's default working directory.
pub fn directory(image: &str) -> &'static str {
    Image::find(image).and_then(|image| image.text("dir")).unwrap_or("/")
}

/// Returns an image's default UID.
pub fn user(image: &str) -> u32 {
    Image::find(image).and_then(|image| image.number("user")).unwrap_or(0)
}

/// Returns the primary group and the supplementary groups that an image gives to a user.
pub fn groups(image: &str, user: u32) -> (u32, Vec<u32>) {
    let image = ResolvedImage::new(image);
    let known = image.known;
    let flavour = image.flavour();
    let [(_, passwd), _] = account_files(flavour);
    let standard = passwd.lines().filter_map(|line| line.splitn(3, ':').nth(2));
    let mut accounts = known.iter().flat_map(|it| it.list("accounts")).copied().chain(standard);
    let found = accounts.find_map(|account| {
        let mut ids = account.split(':').map_while(|id| id.parse::<u32>().ok());
        ids.next().filter(|id| *id == user).and(ids.next()).map(|group| (group, ids.collect()))
    });
    let is_own_user = known.and_then(|it| it.number("user")) == Some(user);
    match (user, flavour) {
        // Root is a member of `wheel`.
        (0, Flavour::Busybox) => (0, vec![10]),
        _ => found.unwrap_or((if is_own_user { user } else { 0 }, Vec::new())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has(image: &str, name: &str, is_main: bool) -> bool {
        ResolvedImage::new(image).has(name, is_main)
    }

    #[test]
    fn images_have_their_programs() {
        let check = |image: &str, name: &str, expected: bool| {
            assert_eq!(has(image, name, false), expected, "{image} {name}");
        };
        check("nginx:1.28", "sh", true);
        check("nginx", "/bin/bash", true);
        check("nginx", "curl", true);
        check("nginx", "ps", false);
        check("nginx", "envsubst", true);
        check("debian", "envsubst", false);
        check("debian", "[[", false);
        check("mysql", "[[", true);
        check("nginx:alpine", "bash", false);
        check("busybox", "sh", true);
        check("busybox", "wget", true);
        check("busybox", "curl", false);
        check("busybox", "python3", false);
        check("registry.k8s.io/pause:3.10", "sh", false);
        check("registry.k8s.io/busybox:1.27.2", "cat", true);
        check("team/app", "sh", true);
        check("team/app", "frobnicate", false);
        assert!(has("team/app", "frobnicate", true) && !has("busybox", "python3", true));
        assert_eq!(flavour("redis:7-alpine"), Flavour::Busybox);
    }
}
