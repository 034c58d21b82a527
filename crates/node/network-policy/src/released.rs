//! Deprecated methods that only released programs call.

use orrery_api::Object;
use orrery_network::Flow;

use crate::{End, Refusal, View, Way};

#[doc(hidden)]
impl View<'_> {
    #[deprecated(note = "renamed to `evaluate`")]
    pub fn judge(
        &self,
        flow: Flow,
        (from, to): (End, End),
        is_from_own_node: bool,
    ) -> Result<(), Refusal> {
        self.evaluate(flow, (from, to), is_from_own_node)
    }

    #[deprecated(note = "renamed to `isolating_policies`")]
    pub fn closing<'a>(
        &'a self,
        way: Way,
        pod: &'a Object,
    ) -> impl Iterator<Item = &'a Object> + 'a {
        self.isolating_policies(way, pod)
    }
}
