//! Stand-ins for images that a pipeline fills in, builds, or keeps in a registry of its own.

use super::item::containers_mut;
use super::{Item, Notes};
use orrery_finding_texts::stress::supply as texts;
use orrery_images::profile::Profiles;
use orrery_kubelet::cri::{Reference, catalog_images, resolve};
use orrery_rules::near_miss::is_slip;

pub(super) fn supply(items: &mut [Item], profiles: &Profiles, notes: &mut Notes) {
    for container in items.iter_mut().filter_map(Item::pod_spec_mut).flat_map(containers_mut) {
        let image = container.at("image").text().to_owned();
        if container.at("imagePullPolicy").text() == "Never" {
            *container.entry("imagePullPolicy") = "IfNotPresent".into();
            notes.add(texts::image(&image));
        }
        if is_provided_elsewhere(&image) && profiles.files_for(&image).is_empty() {
            *container.entry("image") = stand_in(&image).into();
            notes.add(texts::image(&image));
        }
    }
}

/// Returns whether an image cannot be pulled here, although its name is no mistake.
fn is_provided_elsewhere(image: &str) -> bool {
    let has_capitals = image.as_bytes().windows(3).any(|it| it.iter().all(u8::is_ascii_uppercase));
    let has_marks =
        ["$", "{", "<", "%", "#", "[", "((", "__", "@@", "//"].iter().any(|it| image.contains(it));
    let Ok(reference) = Reference::parse(image) else {
        // These are what a template prints for a value that is missing.
        let is_mistake = ["<no value>", "<nil>", "%!", "http://", "https://"]
            .iter()
            .any(|it| image.contains(it));
        return (has_capitals || has_marks || matches!(image, " " | "_")) && !is_mistake;
    };
    if resolve(&reference).is_ok() {
        return false;
    }
    if resolve(&Reference { tag: None, ..reference.clone() }).is_ok() {
        return has_capitals || has_marks;
    }
    match reference.official() {
        Some(name) => !catalog_images().any(|known| is_slip(name, known)),
        None => reference.domain != "registry.k8s.io",
    }
}

/// Returns the name of an unknown image that recalls another.
pub(super) fn stand_in(image: &str) -> String {
    let name = Reference::name_and_tag(image).0.to_ascii_lowercase();
    let words: Vec<&str> =
        name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|it| !it.is_empty()).collect();
    format!("stand-in/{}:1", if words.is_empty() { "app".to_owned() } else { words.join("-") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_of_a_pipeline_is_supplied_and_a_mistake_is_not() {
        let supplied = "${REGISTRY}/shop:${TAG} ko://acme.io/cmd/shop gcr.io/PROJECT_ID/shop <image> \
            frontend registry.example.com/shop:1 localhost/shop nginx:TAG acme/shop:$(tag)";
        for image in supplied.split(' ') {
            assert!(is_provided_elsewhere(image), "{image}");
            assert!(resolve(&Reference::parse(&stand_in(image)).unwrap()).is_ok(), "{image}");
        }
        for image in ["acme/shop:1", "ngnix", "nginx:1.27-alpne", "acme/Shop", "shop:<nil>", ""] {
            assert!(!is_provided_elsewhere(image), "{image}");
        }
    }
}
