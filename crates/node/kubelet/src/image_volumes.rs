//! Image volumes: makes sure that the images which a container mounts are on the node.
//!
//! Models kuberuntime_manager.go getImageVolumes. Departure: the pull takes no time.
//!
//! The volume holds only the files that the catalog knows. If there are none, the pod gets a
//! `NotSimulated` event.

use super::cri::Reference;
use super::node_context::{NodeContext, Out};
use super::worker::{PodWorker, container_at};
use orrery_api::{Str, Value, quote};
use orrery_images::ResolvedImage;
use orrery_sim::Duration;

impl PodWorker {
    /// Pulls the image volumes of container `at`. Fails with the reason and message of its status.
    pub(super) fn pull_volumes(
        &self,
        at: usize,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> Result<(), (&'static str, Str)> {
        let mounts = &container_at(&self.pod.spec, at).volume_mounts;
        let is_mounted =
            |volume: &Value| mounts.iter().any(|it| it.at("name") == volume.at("name"));
        for volume in self.pod.spec.volumes.iter() {
            let image = volume.at("image");
            if image.is_null() || !is_mounted(volume) {
                continue;
            }
            let name = image.at("reference").text();
            let images = &mut host.runtime.images;
            let reference = Reference::parse(name)
                .map_err(|error| ("InvalidImageName", error.to_string().into()))?;
            if images.get(&reference).is_none() {
                if image.at("pullPolicy").text() == "Never" {
                    let message = format!(
                        "Container image {} is not present with pull policy of Never",
                        quote(name)
                    );
                    return Err(("ErrImageNeverPull", message.into()));
                }
                let exists = host.profiles.exists(name);
                let pulled = images.plan_with(&reference, exists, Duration::ZERO, u64::MAX).result;
                images.store(&reference, &*pulled.map_err(|error| ("ErrImagePull", error.0))?);
            }
            if ResolvedImage::new(name).files().is_empty() {
                let message =
                    format!("The files of image volume {} are not simulated", quote(name));
                host.warning(out, &self.container_reference(at), "NotSimulated", message);
            }
        }
        Ok(())
    }
}
