//! Static pods: builds them from manifests on the machine, and builds their mirror pods.
//!
//! Models pkg/kubelet/config (common.go applyDefaults) and pkg/kubelet/pod/mirror_client.go.

use orrery_api::types::{ObjectMeta, OwnerReference, Pod, Toleration, Uid};
use orrery_api::{Codec, MicroTime, Object, Str, Typed};
use orrery_images::Program;
use orrery_sim::{Duration, Fingerprint, Time};

const HASH: &str = "kubernetes.io/config.hash";
const MIRROR: &str = "kubernetes.io/config.mirror";
const SEEN: &str = "kubernetes.io/config.seen";
const SOURCE: &str = "kubernetes.io/config.source";

/// The exit code after SIGKILL.
pub(crate) const KILLED: i32 = 137;

/// Returns the container behavior of a control plane process.
pub(crate) fn program(name: &str) -> Program {
    let program = Program::process();
    let ends_after = |secs| Some((Duration::from_secs(secs), 0));
    let on_term = match name {
        // Open watches keep the apiserver alive for its request timeout, though its port is closed.
        "kube-apiserver" => ends_after(60),
        // As recorded for a cluster's only member. One that has peers exits sooner, and says so.
        "etcd" => ends_after(28),
        "kube-controller-manager" => ends_after(12),
        _ => program.on_term,
    };
    Program { on_term, ..program }
}

/// Builds the static pod for a manifest that `node` first sees at `now`.
pub(crate) fn from_manifest(manifest: &Typed<Pod>, node: &Str, now: Time) -> Typed<Pod> {
    let hash = hash(manifest, node);
    let pod = manifest.with_meta(|meta| {
        meta.name = format!("{}-{node}", meta.name).into();
        if meta.namespace.is_empty() {
            meta.namespace = Str::new_static("default");
        }
        // The UID is derived from the hash.
        meta.uid = Uid::of(&hash);
        meta.annotations = meta
            .annotations
            .with(HASH, hash)
            .with(SEEN, MicroTime::at(now).to_string())
            .with(SOURCE, "file");
    });
    pod.with(|pod| {
        let mut spec = (*pod.spec).clone();
        spec.node_name = node.clone();
        // No NoExecute taint evicts a static pod.
        let tolerates_all = Toleration {
            operator: Str::new_static("Exists"),
            effect: Str::new_static("NoExecute"),
            ..Toleration::default()
        };
        spec.tolerations = spec.tolerations.iter().cloned().chain([tolerates_all]).collect();
        pod.spec = spec.into();
    })
}

/// Builds the mirror pod of a static pod. Models CreateMirrorPod.
pub(crate) fn mirror(pod: &Typed<Pod>, node: &Str, node_uid: Uid) -> Object {
    let owner = OwnerReference {
        api_version: Str::new_static("v1"),
        kind: Str::new_static("Node"),
        name: node.clone(),
        uid: node_uid,
        controller: Some(true),
        ..OwnerReference::default()
    };
    let hash = pod.meta().annotation(HASH).unwrap_or_default().to_owned();
    Object::from(pod.clone()).with_meta(|meta| {
        meta.uid = Uid::default();
        meta.annotations = meta.annotations.with(MIRROR, hash);
        meta.owner_references = [owner].into();
    })
}

/// Returns whether an object is a mirror pod.
pub(crate) fn is_mirror(meta: &ObjectMeta) -> bool {
    meta.annotation(MIRROR).is_some()
}

/// Returns whether `mirror` matches the current version of the static pod. Models IsMirrorPodOf.
pub(crate) fn is_mirror_of(mirror: &ObjectMeta, pod: &ObjectMeta) -> bool {
    mirror.annotation(MIRROR) == pod.annotation(HASH)
}

fn hash(manifest: &Typed<Pod>, node: &Str) -> String {
    let mut measure = orrery_api::codec::Measure::default();
    manifest.meta().measure(&mut measure);
    manifest.spec.measure(&mut measure);
    measure.hash.str(node);
    let high = measure.hash.finish();
    let mut low = Fingerprint::resume(high);
    low.u64(high);
    format!("{high:016x}{:016x}", low.finish())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mirror_pods_carry_the_hash_of_their_static_pod() {
        let meta = ObjectMeta {
            name: "etcd".into(),
            namespace: "kube-system".into(),
            ..ObjectMeta::default()
        };
        let manifest = Typed::new(meta, Pod::default());
        let pod = from_manifest(&manifest, &"master-1".into(), Time::from_secs(1));
        assert_eq!(pod.key().as_str(), "kube-system/etcd-master-1");
        assert_eq!(pod.spec.node_name, "master-1");
        assert_eq!(pod.meta().annotation(SOURCE), Some("file"));
        let again = from_manifest(&manifest, &"master-1".into(), Time::from_secs(2));
        assert_eq!(pod.uid(), again.uid(), "it is the same pod after a restart");
        let other = from_manifest(&manifest, &"master-2".into(), Time::from_secs(1));
        assert_ne!(pod.uid(), other.uid());
        let mirror = mirror(&pod, &"master-1".into(), Uid(5));
        assert!(is_mirror(mirror.meta()) && is_mirror_of(mirror.meta(), pod.meta()));
        assert!(!is_mirror_of(mirror.meta(), other.meta()));
        assert!(mirror.uid().is_none());
        assert_eq!(mirror.meta().controller().map(|owner| owner.name.as_str()), Some("master-1"));
    }
}
