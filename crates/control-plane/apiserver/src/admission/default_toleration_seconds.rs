//! The DefaultTolerationSeconds admission plugin: by default, pods tolerate a not-ready or
//! unreachable node for five minutes. Models
//! plugin/pkg/admission/defaulttolerationseconds/admission.go.

use orrery_api::Value;

/// Adds the missing tolerations. `seconds` is `[not-ready, unreachable]`.
pub(super) fn admit(pod: &mut Value, seconds: [i64; 2]) {
    let tolerations = pod.entry_path(&["spec", "tolerations"]).make_list();
    for (key, seconds) in
        ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].into_iter().zip(seconds)
    {
        if !tolerations.iter().any(|toleration| tolerates(toleration, key)) {
            tolerations.push(Value::map([
                ("key", key.into()),
                ("operator", "Exists".into()),
                ("effect", "NoExecute".into()),
                ("tolerationSeconds", seconds.into()),
            ]));
        }
    }
}

fn tolerates(toleration: &Value, key: &str) -> bool {
    let toleration_key = toleration.at("key").text();
    let effect = toleration.at("effect").text();
    (toleration_key == key || toleration_key.is_empty())
        && (effect == "NoExecute" || effect.is_empty())
}
