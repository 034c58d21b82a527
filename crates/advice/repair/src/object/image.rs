//! Image names that the API server accepts and the kubelet refuses.

use orrery_finding_texts::repair as say;
use orrery_images::Reference;

use super::{Object, below, selector};
use crate::Finding;
use crate::TextFinding;

pub(super) fn check(object: &Object) -> Vec<Finding> {
    let Some(template) = selector::pod_template(object) else { return Vec::new() };
    let mut findings = Vec::new();
    for list in ["spec.initContainers", "spec.containers"] {
        for container in object.items(&below(&template, list)) {
            let path = container.key("image");
            let image = object.at(&path).text();
            if let Err(error) = Reference::parse(image) {
                let finding = Finding::warning(object.span(&path), say::invalid_image(image));
                findings.push(finding.quoting(&error).with(object.question(&path, &valid(image))));
            }
        }
    }
    findings
}

/// Returns a valid name that keeps as much of `image` as it can.
fn valid(image: &str) -> String {
    let plain = image.rsplit("://").next().unwrap_or_default().replace(' ', "").to_lowercase();
    let last = plain.rsplit('/').next().unwrap_or_default();
    let example = format!("example/{}", last.split([':', '@']).next().unwrap_or_default());
    let found = [plain, example].into_iter().find(|it| Reference::parse(it).is_ok());
    found.unwrap_or_else(|| "example/app".to_owned())
}
