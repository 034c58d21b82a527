//! Deployment revisions: the annotations that a Deployment maintains on its ReplicaSets.
//!
//! Models pkg/controller/deployment/util/deployment_util.go SetNewReplicaSetAnnotations.

use orrery_api::Str;
use orrery_api::codec::StrMap;
use orrery_api::types::ObjectMeta;

/// The label that distinguishes the pods of different templates.
pub(super) const HASH_LABEL: &str = "pod-template-hash";
/// The revision of a ReplicaSet, or the current revision of a Deployment.
pub(super) const REVISION: &str = "deployment.kubernetes.io/revision";
/// The earlier revisions of a ReplicaSet that was reused by a rollback.
const REVISION_HISTORY: &str = "deployment.kubernetes.io/revision-history";
/// The Deployment's `spec.replicas` when the ReplicaSet was last scaled.
const DESIRED_REPLICAS: &str = "deployment.kubernetes.io/desired-replicas";
/// The Deployment's replicas plus surge when the ReplicaSet was last scaled.
const MAX_REPLICAS: &str = "deployment.kubernetes.io/max-replicas";
/// kubectl's last applied configuration, which is not copied to ReplicaSets.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// A rollback request in the style of extensions/v1beta1.
const ROLLBACK_TO: &str = "deprecated.deployment.rollback.to";

/// Maximum length of the revision history annotation, in bytes.
const HISTORY_MAX: usize = 2000;

/// Returns an object's revision annotation; 0 if it is missing or invalid.
pub(super) fn revision(meta: &ObjectMeta) -> i64 {
    meta.annotation(REVISION).and_then(|revision| revision.parse().ok()).unwrap_or_default()
}

/// Returns a ReplicaSet's `desired-replicas` annotation.
pub(super) fn desired_replicas(meta: &ObjectMeta) -> Option<i32> {
    meta.annotation(DESIRED_REPLICAS)?.parse().ok()
}

/// Returns a ReplicaSet's `max-replicas` annotation.
pub(super) fn max_replicas(meta: &ObjectMeta) -> Option<i32> {
    meta.annotation(MAX_REPLICAS)?.parse().ok()
}

/// Returns `annotations` with `desired-replicas` and `max-replicas` set.
pub(super) fn with_replicas(annotations: &StrMap, desired: i32, max: i32) -> StrMap {
    let with = |map: &StrMap, key, number: i32| {
        let text: Str = number.to_string().into();
        if map.get(key) == Some(&text) { map.clone() } else { map.with(key, text) }
    };
    with(&with(annotations, DESIRED_REPLICAS, desired), MAX_REPLICAS, max)
}

/// Returns the new ReplicaSet's annotations: those of the Deployment plus the new revision, with
/// the previous revision appended to the history. Models SetNewReplicaSetAnnotations.
pub(super) fn annotate(deployment: &ObjectMeta, set: &ObjectMeta, new_revision: i64) -> StrMap {
    let mut annotations = set.annotations.clone();
    for (key, value) in deployment.annotations.iter() {
        if !is_skipped(key) && annotations.get(key) != Some(value) {
            annotations = annotations.with(key.clone(), value.clone());
        }
    }
    let old = set.annotation(REVISION);
    let old_revision = match old.map_or(Ok(0), str::parse::<i64>) {
        Ok(revision) => revision,
        // An unparsable revision is left unchanged.
        Err(_) if old.is_some_and(|old| !old.is_empty()) => return annotations,
        Err(_) => 0,
    };
    if old_revision >= new_revision {
        return annotations;
    }
    annotations = annotations.with(REVISION, new_revision.to_string());
    if let Some(old) = old {
        let history = set.annotation(REVISION_HISTORY).unwrap_or_default();
        annotations = annotations.with(REVISION_HISTORY, append_history(history, old));
    }
    annotations
}

/// Appends a revision to a history, dropping the oldest entries to fit the length limit.
fn append_history(history: &str, revision: &str) -> Str {
    if history.is_empty() {
        return revision.into();
    }
    let mut rest = history;
    while rest.len() + 1 + revision.len() > HISTORY_MAX {
        let Some((_, later)) = rest.split_once(',') else { return revision.into() };
        rest = later;
    }
    format!("{rest},{revision}").into()
}

/// Returns whether a Deployment annotation is excluded from copying to its ReplicaSets.
fn is_skipped(key: &str) -> bool {
    let managed = [REVISION, REVISION_HISTORY, DESIRED_REPLICAS, MAX_REPLICAS];
    managed.contains(&key) || key == LAST_APPLIED || key == ROLLBACK_TO
}

#[cfg(test)]
mod tests {
    use super::*;

    fn meta(annotations: StrMap) -> ObjectMeta {
        ObjectMeta { annotations, ..ObjectMeta::default() }
    }

    #[test]
    fn copies_annotations_and_tracks_revisions() {
        let deployment = meta(StrMap::from([
            ("kubernetes.io/change-cause", "first"),
            (REVISION, "1"),
            (LAST_APPLIED, "{}"),
        ]));
        let first = annotate(&deployment, &meta(StrMap::default()), 1);
        assert_eq!(first, StrMap::from([(REVISION, "1"), ("kubernetes.io/change-cause", "first")]));
        let rolled_back = annotate(&deployment, &meta(first.clone()), 3);
        let expected = StrMap::from([
            (REVISION, "3"),
            (REVISION_HISTORY, "1"),
            ("kubernetes.io/change-cause", "first"),
        ]);
        assert_eq!(rolled_back, expected);
        let again = annotate(&deployment, &meta(rolled_back.clone()), 5);
        assert_eq!(again.get(REVISION_HISTORY).map(Str::as_str), Some("1,3"));
        assert_eq!(annotate(&deployment, &meta(rolled_back.clone()), 2), rolled_back);
    }

    #[test]
    fn history_is_truncated() {
        let long = vec!["12345"; 400].join(",");
        let history = append_history(&long, "9");
        assert!(history.len() <= HISTORY_MAX && history.ends_with("12345,9"));
    }
}
