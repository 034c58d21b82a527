//! The `images` and `replicas` transformers: override images and replica counts by name.
//!
//! Models kustomize/api/filters/imagetag, api/internal/image and
//! api/internal/builtins/ReplicaCountTransformer.

use super::config::Config;
use super::place::{self, Made};
use super::resource::scalar;
use super::resources::Resources;
use orrery_api::Value;

/// Applies the kustomization's `images` overrides.
pub fn replace(resources: &mut Resources, config: &Config, settings: &Value) -> Result<(), String> {
    for image in settings.at("images").items() {
        let name = image.at("name").text();
        let tag = "[a-zA-Z0-9_.{}-]*";
        let pattern = format!("^{name}(:{tag})?(@sha256:{tag})?$");
        let pattern = regex_lite::Regex::new(&pattern)
            .map_err(|error| format!("error parsing regexp: {error}: `{name}`"))?;
        let mut change = |value: &mut Value| {
            let old = scalar(value);
            match value {
                Value::Null => Ok(()),
                Value::Map(_) | Value::List(_) => Err(place::wrong_kind("ScalarNode", value)),
                _ if !pattern.is_match(&old) => Ok(()),
                _ => place::write(value, renewed(&old, image).into()),
            }
        };
        for resource in &mut resources.0 {
            if resource.value.at("kind").text() == "CustomResourceDefinition" {
                continue;
            }
            // The legacy filter and the field specs both run, so `tagSuffix` is appended twice, as
            // upstream does.
            in_containers(&mut resource.value, &mut change)?;
            for place in config.of("images") {
                place.visit(&mut resource.value, Made::Nothing, &mut change)?;
            }
        }
    }
    Ok(())
}

/// Calls `change` on the image of every container, at any depth. Models imagetag/legacy.go.
fn in_containers(value: &mut Value, change: place::Change<'_>) -> Result<(), String> {
    match value {
        Value::List(items) if !items.is_empty() => {
            value.make_list().iter_mut().try_for_each(|item| in_containers(item, change))
        }
        Value::Map(fields) if !fields.is_empty() => {
            for (name, value) in value.make_map().iter_mut() {
                in_containers(value, change)?;
                if matches!(name.as_str(), "containers" | "initContainers")
                    && !value.items().is_empty()
                {
                    let containers = value.make_list().iter_mut();
                    for container in containers.filter(|container| place::has(container, "image")) {
                        change(container.entry("image"))?;
                    }
                }
            }
            Ok(())
        }
        _ => Ok(()),
    }
}

/// Returns `image` with the new name, tag or digest from the `images` entry `change`.
fn renewed(image: &str, change: &Value) -> String {
    let (mut name, mut tag, mut digest) = split(image);
    let new = |field: &str| change.at(field).text();
    if !new("newName").is_empty() {
        name = new("newName");
    }
    let suffixed;
    match (new("newTag"), new("digest")) {
        ("", "") if new("tagSuffix").is_empty() => {}
        ("", "") => {
            suffixed = format!("{tag}{}", new("tagSuffix"));
            (tag, digest) = (&suffixed, "");
        }
        new => (tag, digest) = new,
    }
    let mark = |mark: &str, text: &str| {
        if text.is_empty() { String::new() } else { format!("{mark}{text}") }
    };
    format!("{name}{}{}", mark(":", tag), mark("@", digest))
}

/// Splits an image into name, tag and digest. A colon before the first slash introduces a port.
fn split(image: &str) -> (&str, &str, &str) {
    let start = image.find('/').unwrap_or(0);
    let (name, digest) = match image[start..].find('@') {
        Some(at) => (&image[..start + at], &image[start + at + 1..]),
        None => (image, ""),
    };
    match name[start..].find(':') {
        Some(at) => (&name[..start + at], &name[start + at + 1..], digest),
        None => (name, "", digest),
    }
}

/// Applies the kustomization's `replicas` overrides.
pub fn scale(resources: &mut Resources, config: &Config, settings: &Value) -> Result<(), String> {
    for replicas in settings.at("replicas").items() {
        let (name, count) = (replicas.at("name").text(), replicas.at("count").as_int());
        let mut is_found = false;
        for place in config.of("replicas") {
            let is_meant = |id: &super::id::Id| id.name == name && id.gvk.is_meant_by(&place.gvk);
            for at in resources.matching(is_meant) {
                is_found = true;
                let change =
                    &mut |field: &mut Value| place::write(field, count.unwrap_or(0).into());
                place.visit(&mut resources.0[at].value, Made::Scalar, change)?;
            }
        }
        if !is_found {
            let kinds = config.of("replicas").iter().map(|place| place.gvk.to_string());
            let kinds = kinds.collect::<Vec<_>>().join(" ");
            return Err(format!(
                "resource with name {name} does not match a config with the following GVK [{kinds}]"
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn images_are_taken_apart() {
        assert_eq!(split("nginx"), ("nginx", "", ""));
        assert_eq!(split("nginx:1@sha256:ab"), ("nginx", "1", "sha256:ab"));
        assert_eq!(split("host:5000/a/b"), ("host:5000/a/b", "", ""));
        assert_eq!(split("host:5000/a:2"), ("host:5000/a", "2", ""));
        assert_eq!(split("a@sha256:ab"), ("a", "", "sha256:ab"));
    }
}
