//! A node's image store. Models containerd's image store and the presence checks of
//! pkg/kubelet/images.

use std::sync::Arc;

use super::Reference;
use super::registry::{self, Image, PullError};
use orrery_api::Str;
use orrery_api::types::ContainerImage;
use orrery_sim::{Duration, Map, Set, SharedSort};

/// The maximum number of images in the node status. Models nodeStatusMaxImages.
const LISTED_MAX: usize = 50;

/// The images on a node, and their layers.
#[derive(Clone, Default, Debug)]
pub struct ImageStore {
    /// The images by full name, such as `docker.io/library/nginx:latest`. No two have the same ID.
    images: Map<Str, Arc<StoredImage>>,
    layers: Set<u64>,
    /// A counter that increases with each change.
    version: u32,
}

/// An image on a node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StoredImage {
    /// The full name; the same as `id` for an image that has no tag.
    pub name: Str,
    /// The repository and digest, as in `imageID`.
    pub id: Str,
    /// The compressed size.
    pub bytes: u64,
}

/// A planned image pull.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Pull {
    /// The pull's duration.
    pub takes: Duration,
    pub result: Result<Arc<Image>, PullError>,
}

impl StoredImage {
    /// Returns the `image` of a container's status: the name with the tag, or else the bare digest.
    pub(crate) fn status_name(&self) -> Str {
        match self.name == self.id {
            true => self.id.rsplit('@').next().unwrap_or_default().into(),
            false => self.name.clone(),
        }
    }
}

impl ImageStore {
    /// Returns the image with the reference's digest or, if it has none, with its tag.
    pub fn get(&self, reference: &Reference) -> Option<&Arc<StoredImage>> {
        let name = registry::pulled_name(reference);
        match reference.digest.is_some() {
            true => self.images.values().find(|image| image.id.as_str() == name.as_str()),
            false => self.images.get(name.as_str()),
        }
    }

    /// Returns the image that a reference pins by its digest, whatever name it was pulled by.
    fn pinned(&self, reference: &Reference) -> Option<&Arc<StoredImage>> {
        reference.digest.as_ref().and_then(|_| self.get(reference))
    }

    /// Plans a pull: `latency` to fetch the manifest, then the missing layers at
    /// `bytes_per_second`.
    pub fn plan(&self, reference: &Reference, latency: Duration, bytes_per_second: u64) -> Pull {
        self.plan_with(reference, None, latency, bytes_per_second)
    }

    /// Plans the pull of an image of which a profile may say whether it `exists`.
    pub(crate) fn plan_with(
        &self,
        reference: &Reference,
        exists: Option<bool>,
        latency: Duration,
        bytes_per_second: u64,
    ) -> Pull {
        let result = registry::resolve_with(reference, exists).map(Arc::new);
        let is_present = self.pinned(reference).is_some();
        let is_missing = |digest: &u64| !is_present && !self.layers.contains_key(digest);
        let layers = result.iter().flat_map(|image| image.layers.iter());
        let missing: u64 =
            layers.filter(|layer| is_missing(&layer.digest)).map(|layer| layer.bytes).sum();
        let transfer = missing.saturating_mul(1_000_000) / bytes_per_second.max(1);
        // A refused pull makes only some of the requests, and a failed DNS lookup makes none.
        let request_time = match &result {
            Ok(_) => latency,
            Err(_) if registry::is_unresolvable(&reference.domain) => latency / 20,
            Err(_) => latency / 2,
        };
        Pull { takes: request_time + Duration::from_micros(transfer), result }
    }

    /// Stores a pulled image.
    pub fn store(&mut self, reference: &Reference, image: &Image) -> Arc<StoredImage> {
        if let Some(stored) = self.pinned(reference) {
            return stored.clone();
        }
        for layer in &image.layers {
            self.layers.add(layer.digest);
        }
        let name = Str::from(registry::pulled_name(reference));
        let id: Str = if reference.digest.is_some() {
            name.clone()
        } else {
            let digest = registry::digest_text(image.digest);
            format!("{}@{digest}", reference.repository()).into()
        };
        // An image that was pulled by its digest before now gains its tag.
        self.images.remove(id.as_str());
        let stored = Arc::new(StoredImage { name: name.clone(), id, bytes: image.bytes() });
        if self.images.insert(name, stored.clone()).as_deref() != Some(&*stored) {
            self.version += 1;
        }
        stored
    }

    /// Adds an image without a pull, as an installer does. Ignores names that do not resolve.
    pub fn preload(&mut self, name: &str) {
        if let Ok(reference) = Reference::parse(name)
            && let Ok(image) = registry::resolve(&reference)
        {
            self.store(&reference, &image);
        }
    }

    /// Adds an image that was built elsewhere, and that no registry needs to have.
    pub(crate) fn import(&mut self, reference: &Reference) {
        if let Ok(image) = registry::resolve_with(reference, Some(true)) {
            self.store(reference, &image);
        }
    }

    /// Removes an image by its full name. Its layers stay, as if other images shared them.
    pub fn remove(&mut self, name: &str) {
        self.version += u32::from(self.images.remove(name).is_some());
    }

    /// Returns a number that changes whenever the contents do.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Returns the images for the node status, largest first. Models
    /// pkg/kubelet/nodestatus/setters.go Images.
    pub fn list(&self) -> Vec<ContainerImage> {
        let mut images: Vec<_> = self.images.values().collect();
        images.shared_sort_by(|a, b| b.bytes.cmp(&a.bytes).then_with(|| a.name.cmp(&b.name)));
        let listed = |image: &Arc<StoredImage>| ContainerImage {
            names: match image.name == image.id {
                true => [image.id.clone()].into(),
                false => [image.id.clone(), image.name.clone()].into(),
            },
            size_bytes: image.bytes as i64,
            ..ContainerImage::default()
        };
        images.into_iter().take(LISTED_MAX).map(listed).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pulls_only_what_is_missing() {
        let mut store = ImageStore::default();
        let latency = Duration::from_millis(500);
        let mut pull = |name: &str| {
            let reference = Reference::parse(name).unwrap();
            let pull = store.plan(&reference, latency, 10_000_000);
            store.store(&reference, pull.result.as_ref().unwrap());
            pull.takes.as_millis()
        };
        let first = pull("nginx:1.25");
        let again = pull("nginx:1.25");
        let sibling = pull("nginx:1.26");
        assert_eq!((first, again), (7_723, 500));
        assert_eq!(sibling, first - 2_823, "the base layer is cached");
        assert_eq!(store.list().len(), 2);
    }

    #[test]
    fn a_digest_identifies_an_image() {
        let mut tagged = ImageStore::default();
        tagged.preload("nginx:1.25");
        let id = tagged.list()[0].names[0].clone();
        let by_digest = Reference::parse(&id).unwrap();
        assert_eq!(tagged.get(&by_digest).unwrap().name, "docker.io/library/nginx:1.25");
        assert_eq!(tagged.plan(&by_digest, Duration::ZERO, 1).takes, Duration::ZERO);
        tagged.preload(&id);
        assert_eq!(tagged.list().len(), 1);

        let mut pinned = ImageStore::default();
        pinned.preload(&id.replace('@', ":1.26@"));
        assert_eq!(pinned.get(&by_digest).unwrap().id, id);
        assert_eq!(pinned.list()[0].names.len(), 1);
        assert!(pinned.get(&Reference::parse("nginx:1.26").unwrap()).is_none());
        pinned.preload("nginx:1.25");
        assert_eq!(pinned.list(), tagged.list());
    }

    #[test]
    fn a_refused_pull_takes_half_the_latency() {
        let store = ImageStore::default();
        let reference = Reference::parse("ngnix").unwrap();
        let pull = store.plan(&reference, Duration::from_millis(500), 1);
        assert_eq!(pull.takes, Duration::from_millis(250));
        assert!(pull.result.is_err());
    }

    #[test]
    fn lists_the_biggest_first_by_digest_and_tag() {
        let mut store = ImageStore::default();
        for name in ["registry.k8s.io/pause:3.10.2", "nginx", "nonsense"] {
            store.preload(name);
        }
        let version = store.version();
        store.preload("nginx");
        assert_eq!(store.version(), version, "nothing changed");
        let list = store.list();
        let names: Vec<_> = list.iter().map(|image| image.names[1].as_str()).collect();
        assert_eq!(names, ["docker.io/library/nginx:latest", "registry.k8s.io/pause:3.10.2"]);
        assert!(list[0].names[0].starts_with("docker.io/library/nginx@sha256:"));
        assert_eq!(list[0].names[0].len(), "docker.io/library/nginx@sha256:".len() + 64);
    }
}
