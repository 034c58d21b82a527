//! PersistentVolume binding helpers, shared by the PV controller and the scheduler.
//!
//! Models component-helpers/storage/volume/{helpers,pv_helpers}.go.

use std::cmp::Reverse;

use sha2::{Digest, Sha256};

use super::codec::Measure;
use super::types::{LabelSelector, NodeSelectorTerm, Pod};
use super::{Codec, Key, Object, Quantity, Str, StrMap, Value, labels::Selector};

/// A CSI driver's registration with a kubelet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Driver {
    /// The driver name, such as `hostpath.csi.k8s.io`.
    pub name: Str,
    /// The driver's ID for the node.
    pub node: Str,
    /// The topology key: the node label that determines which nodes can access a volume.
    pub topology: Option<Str>,
    /// The maximum number of volumes attached to the node.
    pub limit: Option<u32>,
}

/// Returns the unique volume name used in a node's status, given the volume's `csi` source.
pub fn unique_name(csi: &Value) -> Str {
    format!("kubernetes.io/csi/{}^{}", csi.at("driver").text(), csi.at("volumeHandle").text())
        .into()
}

/// Returns the deterministic name of the VolumeAttachment for a volume and node. Models
/// pkg/volume/csi/csi_attacher.go getAttachmentName.
pub fn attachment_name(csi: &Value, node: &str) -> String {
    let text = [csi.at("volumeHandle").text(), csi.at("driver").text(), node].concat();
    let digits = Sha256::digest(text.as_bytes());
    digits.iter().fold("csi-".to_owned(), |name, byte| format!("{name}{byte:02x}"))
}

/// The annotation on a claim whose binding is complete.
pub const BIND_COMPLETED: &str = "pv.kubernetes.io/bind-completed";
/// The annotation on an object bound by the controller rather than by a user.
pub const BOUND_BY_CONTROLLER: &str = "pv.kubernetes.io/bound-by-controller";
/// The annotation in which the scheduler records the node selected for a claim.
pub const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

/// The annotations that mark a StorageClass as the default.
pub const DEFAULT_CLASS: [&str; 2] = [
    "storageclass.kubernetes.io/is-default-class",
    "storageclass.beta.kubernetes.io/is-default-class",
];
/// The path of the deprecated storage class annotation.
const BETA_CLASS_ANNOTATION: [&str; 3] =
    ["metadata", "annotations", "volume.beta.kubernetes.io/storage-class"];

/// Abbreviates access modes, in a fixed order. Models GetAccessModesAsString.
pub fn short_modes(modes: &Value) -> String {
    const ALL: [(&str, &str); 4] = [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];
    let has = |name: &str| modes.items().iter().any(|mode| mode.text() == name);
    let short = ALL.iter().filter(|(name, _)| has(name)).map(|(_, short)| *short);
    short.collect::<Vec<_>>().join(",")
}

/// Returns the StorageClass of a claim or volume; empty if it has none.
pub fn class_of(value: &Value) -> &str {
    match value.at_path(&BETA_CLASS_ANNOTATION) {
        Value::Null => value.at_path(&["spec", "storageClassName"]).text(),
        old => old.text(),
    }
}

/// Returns the StorageClass of a stored claim or volume, like [`class_of`].
pub fn class_name(object: &Object) -> &str {
    let beta = object.meta().annotation(BETA_CLASS_ANNOTATION[2]);
    beta.unwrap_or_else(|| object.part("spec").at("storageClassName").text())
}

/// Returns the key of the claim in a volume's `claimRef`.
pub fn claimed_by(volume: &Object) -> Option<Key> {
    let claim = volume.part("spec").at("claimRef");
    (!claim.is_null()).then(|| Key::new(claim.at("namespace").text(), claim.at("name").text()))
}

/// Returns the key of the volume that a claim names.
pub fn bound_volume(claim: &Object) -> Option<Key> {
    let name = claim.part("spec").at("volumeName").text();
    (!name.is_empty()).then(|| Key::new("", name))
}

/// Returns the key of the volume that a VolumeAttachment refers to.
pub fn attached_volume(attachment: &Object) -> Key {
    Key::new("", attachment.part("spec").at_path(&["source", "persistentVolumeName"]).text())
}

/// Returns the keys of the claims that a pod uses; none for another kind.
pub fn claims_of(pod: &Object) -> impl Iterator<Item = Key> {
    let volumes = pod.get::<Pod>().map_or(&[][..], |pod| &pod.spec.volumes);
    let names = volumes.iter().filter_map(|volume| claim_of(pod.name(), volume));
    names.map(|name| Key::new(pod.namespace(), &name))
}

/// Returns whether a claim specifies a class, even an empty one. Models
/// PersistentVolumeClaimHasClass.
pub fn has_class(claim: &Value) -> bool {
    !claim.at_path(&["spec", "storageClassName"]).is_null()
        || !claim.at_path(&BETA_CLASS_ANNOTATION).is_null()
}

/// Returns the newest class that one of `annotations` marks as the default. Models GetDefaultClass.
pub fn default_class<'a>(
    classes: impl Iterator<Item = &'a Object>,
    annotations: &[&str],
) -> Option<Str> {
    let is_marked = |key: &&str, class: &Object| class.meta().annotation(key) == Some("true");
    let marked = classes.filter(|class| annotations.iter().any(|key| is_marked(key, class)));
    let first = marked
        .min_by_key(|class| (Reverse(class.meta().creation_timestamp), class.meta().name.clone()));
    first.map(|class| class.meta().name.clone())
}

/// Returns the claim name for a volume of `pod`: its `claimName`, or the generated name of an
/// ephemeral volume. Models component-helpers/storage/ephemeral VolumeClaimName.
pub fn claim_of(pod: &str, volume: &Value) -> Option<Str> {
    match volume.at_path(&["persistentVolumeClaim", "claimName"]) {
        Value::Str(name) => Some(name.clone()),
        _ if volume.at("ephemeral").is_null() => None,
        _ => Some([pod, "-", volume.at("name").text()].concat().into()),
    }
}

/// Returns an error message unless `pod` is the controller of the ephemeral `claim`. Models
/// component-helpers/storage/ephemeral VolumeIsForPod.
pub fn not_made_for(pod: &Object, claim: &Object) -> Option<String> {
    let is_owner = claim.meta().controller().is_some_and(|owner| owner.uid == pod.uid());
    (!is_owner).then(|| {
        let claim = claim.key();
        let pod = pod.key();
        format!("PVC {claim} was not created for pod {pod} (pod is not owner)")
    })
}

/// Returns whether the class has the binding mode `WaitForFirstConsumer`.
pub fn waits_for_consumer(class: Option<&Value>) -> bool {
    class.is_some_and(|class| class.at("volumeBindingMode").text() == "WaitForFirstConsumer")
}

/// Returns whether the volume's `claimRef` refers to `claim`.
pub fn is_for(volume: &Value, claim: &Object) -> bool {
    let claim_ref = volume.at_path(&["spec", "claimRef"]);
    let uid = claim_ref.at("uid").text();
    claim_ref.at("name").text() == claim.name()
        && claim_ref.at("namespace").text() == claim.namespace()
        && (uid.is_empty() || uid == claim.uid().to_string())
}

/// Returns the volume with its `claimRef` set to `claim`. Models GetBindVolumeToClaim.
pub fn bind_volume_to_claim(claim: &Object, volume: &Value) -> Value {
    let mut volume = volume.clone();
    // A volume that a user pre-bound is not marked as bound by the controller.
    if volume.at_path(&["spec", "claimRef"]).is_null() {
        *volume.entry_path(&["metadata", "annotations", BOUND_BY_CONTROLLER]) = "yes".into();
    }
    let claim_ref = volume.entry_path(&["spec", "claimRef"]);
    for (field, text) in [
        ("apiVersion", "v1".into()),
        ("kind", "PersistentVolumeClaim".into()),
        ("name", claim.name().into()),
        ("namespace", claim.namespace().into()),
        ("resourceVersion", Value::from(claim.revision.to_string())),
        ("uid", claim.uid().to_string().into()),
    ] {
        *claim_ref.entry(field) = text;
    }
    volume
}

/// Returns whether the volume's node affinity matches a node with this name and these labels.
pub fn is_usable_on(volume: &Value, name: &str, labels: &StrMap) -> bool {
    let terms = volume.at_path(&["spec", "nodeAffinity", "required", "nodeSelectorTerms"]);
    let is_match = |term: &Value| NodeSelectorTerm::load(term).is_met(name, labels);
    terms.is_null() || terms.items().iter().any(is_match)
}

/// Returns whether the class's `allowedTopologies` match a node with these labels. Models
/// MatchTopologySelectorTerms.
pub fn matches_allowed_topologies(class: &Value, labels: &StrMap) -> bool {
    let is_match = |rule: &Value| {
        let label = labels.get(rule.at("key").text()).map(Str::as_str);
        rule.at("values").items().iter().any(|value| Some(value.text()) == label)
    };
    let terms = class.at("allowedTopologies").items();
    let is_met = |term: &Value| term.at("matchLabelExpressions").items().iter().all(is_match);
    terms.is_empty() || terms.iter().any(is_met)
}

/// Returns the reason why a volume does not satisfy a claim, or `None` if it does. Models
/// checkVolumeSatisfyClaim.
pub fn mismatch(volume: &Value, claim: &Value) -> Option<&'static str> {
    if storage(volume, "capacity") < storage(claim, "requests") {
        return Some("requested PV is too small");
    }
    if class_of(volume) != class_of(claim) {
        return Some("storageClassName does not match");
    }
    if attributes_class(volume) != attributes_class(claim) {
        return Some("volumeAttributesClassName does not match");
    }
    if mode(volume) != mode(claim) {
        return Some("incompatible volumeMode");
    }
    (!has_access_modes(volume, claim)).then_some("incompatible accessMode")
}

/// Returns whether the volume supports every access mode of the claim. Models CheckAccessModes.
fn has_access_modes(volume: &Value, claim: &Value) -> bool {
    let [supported, wanted] =
        [volume, claim].map(|it| it.at_path(&["spec", "accessModes"]).items());
    wanted.iter().all(|mode| supported.contains(mode))
}

/// Finds the best volume for a claim. Models findByClaim and FindMatchingVolume.
///
/// Without a `node` (the controller), it prefers the fewest access modes, then a volume pre-bound
/// to the claim, then the smallest. With `delay_binding`, only pre-bound volumes qualify.
///
/// With a `node` (the scheduler), only volumes of the claim's class qualify. If one is pre-bound,
/// the result is that volume, or `None` if the node cannot use it. Otherwise the smallest wins.
pub fn best_for(
    claim: &Object,
    volumes: impl Iterator<Item = Object>,
    node: Option<(&str, &StrMap)>,
    delay_binding: bool,
) -> Option<Object> {
    let wanted = claim.body_value();
    let request = storage(&wanted, "requests");
    let is_selected = selected_by(claim);
    let mut best: Option<((usize, bool, Quantity), Object)> = None;
    for object in volumes {
        let volume = object.body_value();
        let is_prebound = !volume.at_path(&["spec", "claimRef"]).is_null();
        if is_prebound && !is_for(&volume, claim) {
            continue;
        }
        // An equal offer never beats the best one so far.
        if !is_prebound && best.as_ref().is_some_and(|(_, best)| offers_the_same(best, &object)) {
            continue;
        }
        let capacity = storage(&volume, "capacity");
        let is_compatible = mode(&volume) == mode(&wanted)
            && attributes_class(&volume) == attributes_class(&wanted);
        let is_of_class = class_name(&object) == class_name(claim);
        let fits = capacity >= request && is_compatible;
        if !fits || object.meta().is_deleting() || node.is_some() && !is_of_class {
            continue;
        }
        let is_usable = node.is_none_or(|(name, labels)| is_usable_on(&volume, name, labels));
        if is_prebound && node.is_some() {
            return is_usable.then_some(object);
        }
        let is_available = volume.at_path(&["status", "phase"]).text() == "Available";
        let is_free =
            !delay_binding && is_available && is_selected(&object) && is_of_class && is_usable;
        if !has_access_modes(&volume, &wanted) || !(is_prebound || is_free) {
            continue;
        }
        let modes = volume.at_path(&["spec", "accessModes"]).items().len();
        let rank = (if node.is_some() { 0 } else { modes }, !is_prebound, capacity);
        if best.as_ref().is_none_or(|(least, _)| rank < *least) {
            best = Some((rank, object));
        }
    }
    best.map(|(_, object)| object)
}

/// Returns a test of whether a volume matches the claim's selector, if it has one.
pub fn selected_by(claim: &Object) -> impl Fn(&Object) -> bool + use<> {
    let selector = claim.part("spec").at("selector");
    let selector = (!selector.is_null()).then(|| Selector::from(&LabelSelector::load(selector)));
    move |volume| selector.as_ref().is_none_or(|it| it.matches(&volume.meta().labels))
}

/// Returns a hash of all that [`best_for`] reads of an unclaimed volume, apart from its labels and
/// its node affinity.
pub fn binding_hash(volume: &Object) -> u64 {
    let mut measure = Measure::default();
    for field in ["accessModes", "capacity", "volumeAttributesClassName", "volumeMode"] {
        measure.text(field);
        volume.part("spec").at(field).measure(&mut measure);
    }
    measure.text(class_name(volume));
    measure.text(volume.part("status").at("phase").text());
    measure.number(volume.meta().is_deleting().into());
    measure.hash.finish()
}

/// Returns whether two volumes have the same capacity and access modes.
fn offers_the_same(a: &Object, b: &Object) -> bool {
    let a = a.part("spec");
    let b = b.part("spec");
    ["capacity", "accessModes"].iter().all(|field| a.at(field) == b.at(field))
}

/// Returns the VolumeAttributesClass name of a volume or claim.
fn attributes_class(value: &Value) -> &str {
    value.at_path(&["spec", "volumeAttributesClassName"]).text()
}

/// Returns the claim's storage request.
pub fn request(claim: &Object) -> Quantity {
    storage(&claim.body_value(), "requests")
}

/// Returns the storage of a volume (`capacity`) or a claim (`requests`).
fn storage(value: &Value, which: &str) -> Quantity {
    let amounts = match which {
        "capacity" => value.at_path(&["spec", "capacity"]),
        _ => value.at_path(&["spec", "resources", "requests"]),
    };
    Quantity::parse(amounts.at("storage").text()).unwrap_or_default()
}

/// Returns the `volumeMode` of a volume or claim, defaulting to `Filesystem`.
pub fn mode(value: &Value) -> &str {
    match value.at_path(&["spec", "volumeMode"]).text() {
        "" => "Filesystem",
        mode => mode,
    }
}

/// Returns the source of a volume or of a PersistentVolume's spec, if that needs a storage system
/// that Orrery does not simulate.
#[doc(hidden)]
pub fn unsimulated_source(volume: &Value) -> Option<&'static str> {
    const SOURCES: &str = "awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume \
        flocker gcePersistentDisk gitRepo glusterfs iscsi photonPersistentDisk portworxVolume \
        quobyte rbd scaleIO storageos vsphereVolume";
    SOURCES.split(' ').find(|source| !volume.at(source).is_null())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Resource;
    use crate::testkit::json;

    fn volume(name: &str, size: &str, modes: &str, more: &str) -> Object {
        let text = format!(
            r#"{{"metadata":{{"name":"{name}"}},"status":{{"phase":"Available"}},"spec":
            {{"capacity":{{"storage":"{size}"}},"accessModes":[{modes}]{more}}}}}"#
        );
        Object::load(Resource::PERSISTENTVOLUMES, &json(&text))
    }

    #[test]
    fn smallest_matching_volume_is_chosen() {
        const ONE: &str = r#""ReadWriteOnce""#;
        const BOTH: &str = r#""ReadWriteOnce","ReadWriteMany""#;
        let all = [
            volume("small", "1Gi", ONE, ""),
            volume("large", "9Gi", ONE, ""),
            volume("fit", "3Gi", ONE, ""),
            volume("many", "2Gi", BOTH, ""),
            volume("other", "2Gi", ONE, r#","storageClassName":"fast""#),
            volume("kept", "20Gi", ONE, r#","claimRef":{"name":"mine","namespace":"ns"}"#),
        ];
        let check = |name: &str, spec: &str, delay_binding: bool, expected: &str| {
            let text = format!(
                r#"{{"metadata":{{"name":"{name}","namespace":"ns"}},"spec":{{
                "resources":{{"requests":{{"storage":"2Gi"}}}},{spec}}}}}"#
            );
            let claim = Object::load(Resource::PERSISTENTVOLUMECLAIMS, &json(&text));
            let best = best_for(&claim, all.iter().cloned(), None, delay_binding);
            assert_eq!(best.as_ref().map_or("", Object::name), expected, "{name} {spec}");
        };
        check("any", r#""accessModes":["ReadWriteOnce"]"#, false, "fit");
        check("any", r#""accessModes":["ReadWriteMany"]"#, false, "many");
        check("any", r#""accessModes":["ReadOnlyMany"]"#, false, "");
        check(
            "any",
            r#""accessModes":["ReadWriteOnce"],"storageClassName":"fast""#,
            false,
            "other",
        );
        check("any", r#""accessModes":["ReadWriteOnce"]"#, true, "");
        check("mine", r#""accessModes":["ReadWriteOnce"]"#, true, "kept");
        // A pre-bound volume is skipped if it lacks the claim's access modes.
        check("mine", r#""accessModes":["ReadWriteMany"]"#, false, "many");
    }

    #[test]
    fn scheduler_prefers_size_over_fewest_access_modes() {
        let all = [
            volume("large", "9Gi", r#""ReadWriteOnce""#, ""),
            volume("many", "2Gi", r#""ReadWriteOnce","ReadWriteMany""#, ""),
            volume("kept", "5Gi", r#""ReadWriteOnce""#, r#","claimRef":{"name":"mine"}"#),
        ];
        let best = |name: &str, node: Option<(&str, &StrMap)>| {
            let text = format!(
                r#"{{"metadata":{{"name":"{name}"}},"spec":{{"accessModes":["ReadWriteOnce"],
                "resources":{{"requests":{{"storage":"1Gi"}}}}}}}}"#
            );
            let claim = Object::load(Resource::PERSISTENTVOLUMECLAIMS, &json(&text));
            best_for(&claim, all.iter().cloned(), node, false).map(|found| found.name().to_owned())
        };
        let labels = StrMap::default();
        assert_eq!(best("any", None).as_deref(), Some("large"));
        assert_eq!(best("any", Some(("node", &labels))).as_deref(), Some("many"));
        assert_eq!(best("mine", Some(("node", &labels))).as_deref(), Some("kept"));
    }

    #[test]
    fn allowed_topologies_restrict_nodes() {
        let class = json(
            r#"{"allowedTopologies":[{"matchLabelExpressions":[
            {"key":"zone","values":["a","b"]},{"key":"disk","values":["fast"]}]}]}"#,
        );
        let labels = |pairs: &[(&'static str, &'static str)]| {
            pairs.iter().fold(StrMap::default(), |map, (key, value)| map.with(*key, *value))
        };
        assert!(matches_allowed_topologies(&class, &labels(&[("zone", "b"), ("disk", "fast")])));
        assert!(!matches_allowed_topologies(&class, &labels(&[("zone", "b")])));
        assert!(!matches_allowed_topologies(&class, &labels(&[("zone", "c"), ("disk", "fast")])));
        assert!(matches_allowed_topologies(&json("{}"), &labels(&[])));
    }
}
