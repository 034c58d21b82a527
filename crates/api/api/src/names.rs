//! Generated names: `generateName` suffixes, pod template hashes and revision hashes.

use super::codec::Codec;
use super::types::PodTemplateSpec;
use super::{Str, Value};
use orrery_sim::Rng;

/// Consonants and digits, which cannot spell words. Models apimachinery/pkg/util/rand alphanums.
const ALPHABET: &[u8; 27] = b"bcdfghjklmnpqrstvwxz2456789";

/// The length of the random suffix.
const SUFFIX_LEN: usize = 5;

/// The maximum base length at which the name still fits in a DNS label.
const BASE_MAX: usize = 63 - SUFFIX_LEN;

/// Returns `base`, truncated if needed, with a random suffix. Models
/// apiserver/pkg/storage/names/generate.go GenerateName.
pub fn generate(base: &str, rng: &mut Rng) -> Str {
    let mut cut = base.len().min(BASE_MAX);
    while !base.is_char_boundary(cut) {
        cut -= 1;
    }
    let suffix = (0..SUFFIX_LEN).map(|_| char::from(ALPHABET[rng.below(27) as usize]));
    base[..cut].chars().chain(suffix).collect()
}

/// Computes the `pod-template-hash` from a template and its collision count. It has upstream's
/// format but not its value, since upstream hashes a dump of Go structs. Models
/// pkg/controller/controller_utils.go ComputeHash.
pub fn pod_template_hash(template: &PodTemplateSpec, collisions: Option<i32>) -> Str {
    let mut hash = fnv1a(FNV_OFFSET, template.dump().to_json().as_bytes());
    if let Some(collisions) = collisions {
        hash = fnv1a(hash, &u64::from(collisions.cast_unsigned()).to_le_bytes());
    }
    safe_encode(hash)
}

/// Hashes the data of a StatefulSet's ControllerRevision. Models
/// pkg/controller/history/controller_history.go HashControllerRevision.
pub fn revision_hash(data: &Value, collisions: i64) -> Str {
    let text = format!("{}{collisions}", data.to_json());
    let step = |hash: u32, byte: u8| hash.wrapping_mul(FNV_PRIME) ^ u32::from(byte);
    safe_encode(text.bytes().fold(FNV_OFFSET, step))
}

/// Encodes the decimal digits of `number` in `ALPHABET`. Models util/rand SafeEncodeString.
fn safe_encode(number: u32) -> Str {
    number.to_string().bytes().map(|b| char::from(ALPHABET[usize::from(b) % 27])).collect()
}

const FNV_OFFSET: u32 = 0x811c_9dc5;
const FNV_PRIME: u32 = 0x0100_0193;

fn fnv1a(hash: u32, bytes: &[u8]) -> u32 {
    bytes.iter().fold(hash, |hash, byte| (hash ^ u32::from(*byte)).wrapping_mul(FNV_PRIME))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::ObjectMeta;

    #[test]
    fn generated_names_are_labels() {
        let mut rng = Rng::new(1);
        let name = generate("web-", &mut rng);
        assert_eq!(name.len(), 9);
        assert!(name.starts_with("web-"));
        assert!(name[4..].bytes().all(|b| ALPHABET.contains(&b)), "{name}");
        assert_ne!(name, generate("web-", &mut rng));
        assert_eq!(generate(&"x".repeat(80), &mut rng).len(), 63);
        assert_eq!(generate(&"파".repeat(40), &mut rng).len(), 57 + 5);
    }

    #[test]
    fn hashes_depend_on_content_and_collisions() {
        let template = |name: &str| PodTemplateSpec {
            metadata: ObjectMeta { name: name.into(), ..ObjectMeta::default() },
            ..PodTemplateSpec::default()
        };
        let hash = pod_template_hash(&template("a"), None);
        assert_eq!(hash, pod_template_hash(&template("a"), None));
        assert_ne!(hash, pod_template_hash(&template("b"), None));
        assert_ne!(hash, pod_template_hash(&template("a"), Some(1)));
        assert!(hash.chars().all(|c| "bcdf456789".contains(c)), "{hash}");
        assert_eq!(fnv1a(FNV_OFFSET, b"foobar"), 0xbf9c_f968);
    }

    #[test]
    fn revisions_are_hashed_as_upstream_does() {
        let data = crate::testkit::json(
            r#"{"spec": {"template": {"$patch": "replace", "metadata": {"labels": {"app": "par"}},
            "spec": {"containers": [{"image": "nginx:1.25", "imagePullPolicy": "IfNotPresent",
            "name": "c", "resources": {}, "terminationMessagePath": "/dev/termination-log",
            "terminationMessagePolicy": "File"}], "dnsPolicy": "ClusterFirst",
            "restartPolicy": "Always", "schedulerName": "default-scheduler",
            "securityContext": {}, "terminationGracePeriodSeconds": 30}}}}"#,
        );
        assert_eq!(revision_hash(&data, 0), "7c898d865c");
    }
}
