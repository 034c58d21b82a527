//! The fields that a server wrote into an object that was exported with `kubectl get -o yaml`.

use orrery_api::{Path, Status};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;

use super::{Object, entries, has, name_of};
use crate::repair::{DocumentEdit, Repair};
use crate::{Finding, Fix};

/// The fields of `metadata` that show that an object was exported.
const MARKS: [&str; 5] =
    ["resourceVersion", "uid", "creationTimestamp", "managedFields", "selfLink"];
const OTHERS: [&str; 6] = [
    "status",
    "metadata.generation",
    "metadata.ownerReferences",
    "metadata.deletionTimestamp",
    "metadata.deletionGracePeriodSeconds",
    "spec.template.metadata.creationTimestamp",
];
/// The prefixes of the annotations that kubectl, kubelets and controllers write.
const ANNOTATIONS: [&str; 8] = [
    "kubernetes.io/config.",
    "kubectl.kubernetes.io/last-applied-configuration",
    "deployment.kubernetes.io/",
    "deprecated.daemonset.template.generation",
    "pv.kubernetes.io/b",
    "volume.kubernetes.io/selected-node",
    "volume.kubernetes.io/storage-provisioner",
    "volume.beta.kubernetes.io/storage-provisioner",
];

fn server_fields(object: &Object) -> Vec<Path> {
    let metadata = object.value.at("metadata");
    if MARKS.iter().all(|mark| metadata.at(mark).is_empty()) {
        return Vec::new();
    }
    let mut paths: Vec<Path> = MARKS.iter().map(|it| Path::parse("metadata").key(*it)).collect();
    paths.extend(OTHERS.map(Path::parse));
    let annotations = metadata.at("annotations");
    for (key, _) in entries(annotations) {
        if ANNOTATIONS.iter().any(|prefix| key.starts_with(prefix)) {
            paths.push(Path::parse("metadata.annotations").key(key));
        }
    }
    let is_bound = !annotations.at("pv.kubernetes.io/bound-by-controller").is_null();
    let assigned: &[&str] = match object.kind() {
        "Service" if object.get("spec.clusterIP").text() != "None" => {
            &["spec.clusterIP", "spec.clusterIPs", "spec.healthCheckNodePort"]
        }
        "Pod" => &["spec.nodeName", "spec.priority"],
        "PersistentVolumeClaim" if is_bound => &["spec.volumeName"],
        "PersistentVolume" => &["spec.claimRef.uid", "spec.claimRef.resourceVersion"],
        "Job" if object.get("spec.manualSelector").is_empty() => &[
            "spec.selector",
            "metadata.labels.controller-uid",
            "metadata.labels[batch.kubernetes.io/controller-uid]",
            "spec.template.metadata.labels.controller-uid",
            "spec.template.metadata.labels[batch.kubernetes.io/controller-uid]",
        ],
        _ => &[],
    };
    paths.extend(assigned.iter().map(|it| Path::parse(it)));
    paths.retain(|path| has(object.value, &path.0));
    paths
}

/// Returns one finding for all exported objects of a text.
pub(super) fn check(objects: &[Object]) -> Option<Finding> {
    let mut finding = None;
    let mut edits: Vec<DocumentEdit> = Vec::new();
    // The items of a List share one edit, so that the List is parsed once.
    for items in objects.chunk_by(|a, b| a.part.index == b.part.index && a.document == b.document) {
        let mut paths = Vec::new();
        for object in items {
            let own = server_fields(object);
            if let Some(first) = own.first().filter(|_| finding.is_none()) {
                let names: Vec<&str> = own.iter().take(5).map(name_of).collect();
                let sentence = say::exported(&names.join(", "));
                finding = Some(Finding::warning(object.key_span(first), sentence));
            }
            paths.extend(own.iter().map(|path| object.in_document(path)));
        }
        if !paths.is_empty() {
            let changes = vec![Edit::Remove(paths)];
            edits.push(DocumentEdit { changes, ..items[0].edit(Vec::new()) });
        }
    }
    Some(finding?.with(Fix::new(say::REMOVE_SERVER_FIELDS.into(), Repair::Documents(edits))))
}

/// Returns whether the server refuses an object for the fields of another server.
pub(super) fn explains(object: &Object, status: &Status) -> bool {
    let fields = server_fields(object);
    fields.iter().any(|path| {
        status.is_conflict()
            || status.message.contains("resourceVersion")
            || status.causes.iter().any(|cause| Path::parse(&cause.field).0.starts_with(&path.0))
    })
}
