//! The recycler pod, which empties a released hostPath or NFS volume.
//!
//! Models pkg/volume/util/recyclerclient and NewPersistentVolumeRecyclerPodTemplate.

use super::{Next, PendingBinderWrite};
use orrery_api::rpc::{Call, DeleteOptions, Payload};
use orrery_api::{Key, Object, Resource, Value};

const NAME_PREFIX: &str = "recycler-for-";
const NAMESPACE: &str = "default";
const IMAGE: &str = "registry.k8s.io/build-image/debian-base:bookworm-v1.0.6";
const SCRIPT: &str =
    r#"test -e /scrub && find /scrub -mindepth 1 -delete && test -z "$(ls -A /scrub)" || exit 1"#;

/// Returns the key of a volume's recycler pod.
pub(super) fn pod_of(volume: &str) -> Key {
    Key::new(NAMESPACE, &format!("{NAME_PREFIX}{volume}"))
}

/// Returns the key of the volume that a pod recycles, if it is a recycler pod.
pub(super) fn volume_of(pod: &Object) -> Option<Key> {
    let name = pod.name().strip_prefix(NAME_PREFIX).filter(|_| pod.namespace() == NAMESPACE)?;
    Some(Key::new("", name))
}

/// Creates the recycler pod of a volume, whose source is the field `source` of `spec`.
pub(super) fn create(volume: &str, spec: &Value, source: &str) -> Next<PendingBinderWrite> {
    let list = |item: Value| Value::from(vec![item]);
    let container = Value::map([
        ("name", "pv-recycler".into()),
        ("image", IMAGE.into()),
        ("command", list("/bin/sh".into())),
        ("args", vec!["-c".into(), SCRIPT.into()].into()),
        (
            "volumeMounts",
            list(Value::map([("name", "vol".into()), ("mountPath", "/scrub".into())])),
        ),
    ]);
    let spec = Value::map([
        ("activeDeadlineSeconds", if source == "nfs" { 300 } else { 60 }.into()),
        ("restartPolicy", "Never".into()),
        ("containers", list(container)),
        ("volumes", list(Value::map([("name", "vol".into()), (source, spec.at(source).clone())]))),
    ]);
    let metadata = Value::map([("name", pod_of(volume).name().into())]);
    let pod = Object::load(Resource::PODS, &Value::map([("metadata", metadata), ("spec", spec)]));
    let resource = Resource::PODS;
    let body = Payload::Object(pod);
    Next::Call(
        vec![Call::Create { resource, namespace: NAMESPACE.into(), body }],
        PendingBinderWrite,
    )
}

pub(super) fn delete(pod: &Object) -> Next<PendingBinderWrite> {
    let resource = Resource::PODS;
    let key = pod.key();
    let options = DeleteOptions::default();
    Next::Call(vec![Call::Delete { resource, key, options }], PendingBinderWrite)
}
