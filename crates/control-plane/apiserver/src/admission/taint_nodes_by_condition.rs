//! The TaintNodesByCondition admission plugin: taints a new node as not ready. Models
//! plugin/pkg/admission/nodetaint/admission.go.

use orrery_api::Value;

pub(super) fn admit(node: &mut Value) {
    let taints = node.entry_path(&["spec", "taints"]).make_list();
    let key = "node.kubernetes.io/not-ready";
    let is_not_ready_taint =
        |taint: &Value| taint.at("key").text() == key && taint.at("effect").text() == "NoSchedule";
    if !taints.iter().any(is_not_ready_taint) {
        taints.push(Value::map([("effect", "NoSchedule".into()), ("key", key.into())]));
    }
}
