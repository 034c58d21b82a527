//! DefaultBinder: binds a pod through the apiserver's `binding` subresource.
//!
//! Models pkg/scheduler/framework/plugins/defaultbinder/default_binder.go.

use crate::framework::{Bind, Plugin};
use crate::pod::PodInfo;
use orrery_api::Str;
use orrery_api::rpc::Call;

pub(super) struct DefaultBinder;

impl Plugin for DefaultBinder {
    fn name(&self) -> &'static str {
        "DefaultBinder"
    }

    fn as_bind(&self) -> Option<&dyn Bind> {
        Some(self)
    }
}

impl Bind for DefaultBinder {
    fn bind(&self, pod: &PodInfo, node: &Str) -> Call {
        Call::Bind { key: pod.key.clone(), uid: pod.uid(), node: node.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::pod;

    #[test]
    fn binding_carries_the_pod_uid() {
        let pod = PodInfo::new(pod("{metadata: {name: p}}"));
        let call = DefaultBinder.bind(&pod, &"n".into());
        let Call::Bind { key, uid, node } = call else { panic!("{call:?}") };
        assert_eq!((key.as_str(), uid, node.as_str()), ("default/p", pod.uid(), "n"));
    }
}
