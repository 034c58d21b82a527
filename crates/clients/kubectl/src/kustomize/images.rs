//! The `images` and `replicas` transformers: override images and replica counts by name.
//!
//! Models kustomize/api/filters/imagetag, api/internal/image and
//! api/internal/builtins/ReplicaCountTransformer.

use super::config::TransformerConfig;
use super::field_spec::{self, CreateKind};
use super::resmap::ResMap;
use super::resource::scalar;
use orrery_api::Value;

/// Applies the kustomization's `images` overrides.
pub(super) fn replace(
    resources: &mut ResMap,
    config: &TransformerConfig,
    kustomization: &Value,
) -> Result<(), String> {
    for image in kustomization.at("images").items() {
        let name = image.at("name").text();
        let tag = "[a-zA-Z0-9_.{}-]*";
        let pattern = format!("^{name}(:{tag})?(@sha256:{tag})?$");
        let pattern = regex_lite::Regex::new(&pattern)
            .map_err(|error| format!("error parsing regexp: {error}: `{name}`"))?;
        let mut change = |value: &mut Value| {
            let old = scalar(value);
            match value {
                Value::Null => Ok(()),
                Value::Map(_) | Value::List(_) => Err(field_spec::wrong_kind("ScalarNode", value)),
                _ if !pattern.is_match(&old) => Ok(()),
                _ => field_spec::set_scalar(value, override_image(&old, image).into()),
            }
        };
        for resource in &mut resources.0 {
            if resource.value.at("kind").text() == "CustomResourceDefinition" {
                continue;
            }
            // The legacy filter and the field specs both run, so `tagSuffix` is appended twice, as
            // upstream does.
            visit_container_images(&mut resource.value, &mut change)?;
            for spec in config.section("images") {
                spec.visit(&mut resource.value, CreateKind::Nothing, &mut change)?;
            }
        }
    }
    Ok(())
}

/// Calls `change` on the image of every container, at any depth. Models imagetag/legacy.go.
fn visit_container_images(
    value: &mut Value,
    change: field_spec::FieldVisitor<'_>,
) -> Result<(), String> {
    match value {
        Value::List(items) if !items.is_empty() => {
            value.make_list().iter_mut().try_for_each(|item| visit_container_images(item, change))
        }
        Value::Map(fields) if !fields.is_empty() => {
            for (name, value) in value.make_map().iter_mut() {
                visit_container_images(value, change)?;
                if matches!(name.as_str(), "containers" | "initContainers")
                    && !value.items().is_empty()
                {
                    let containers = value.make_list().iter_mut();
                    for container in
                        containers.filter(|container| field_spec::has_field(container, "image"))
                    {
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
fn override_image(image: &str, change: &Value) -> String {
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
    let prefixed = |prefixed: &str, text: &str| {
        if text.is_empty() { String::new() } else { format!("{prefixed}{text}") }
    };
    format!("{name}{}{}", prefixed(":", tag), prefixed("@", digest))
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
pub(super) fn scale(
    resources: &mut ResMap,
    config: &TransformerConfig,
    kustomization: &Value,
) -> Result<(), String> {
    for replicas in kustomization.at("replicas").items() {
        let name = replicas.at("name").text();
        let count = replicas.at("count").as_int();
        let mut is_found = false;
        for spec in config.section("replicas") {
            let is_selected =
                |id: &super::id::ResId| id.name == name && id.gvk.is_selected_by(&spec.gvk);
            for at in resources.matching(is_selected) {
                is_found = true;
                let change = &mut |field: &mut Value| {
                    field_spec::set_scalar(field, count.unwrap_or(0).into())
                };
                spec.visit(&mut resources.0[at].value, CreateKind::Scalar, change)?;
            }
        }
        if !is_found {
            let kinds = config.section("replicas").iter().map(|spec| spec.gvk.to_string());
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
    fn splits_name_tag_and_digest() {
        assert_eq!(split("nginx"), ("nginx", "", ""));
        assert_eq!(split("nginx:1@sha256:ab"), ("nginx", "1", "sha256:ab"));
        assert_eq!(split("host:5000/a/b"), ("host:5000/a/b", "", ""));
        assert_eq!(split("host:5000/a:2"), ("host:5000/a", "2", ""));
        assert_eq!(split("a@sha256:ab"), ("a", "", "sha256:ab"));
    }
}
