//! NodeName: rejects all nodes except `spec.nodeName`.
//!
//! Models pkg/scheduler/framework/plugins/nodename/node_name.go. A pod with a node name is never
//! queued; the filter exists for callers that use the framework for dry runs.

use crate::framework::{
    Ctx, Event, EventKind, Filter, Hint, Plugin, PreFilter, PreFiltered, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::Str;

pub(super) struct NodeName;

struct NameFilter<'a>(&'a Str);

impl Plugin for NodeName {
    fn name(&self) -> &'static str {
        "NodeName"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::NodeAdded]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        let name = &pod.spec().node_name;
        Hint::queue_if(matches!(event, Event::NodeAdded(node) if node.name() == name))
    }
}

impl PreFilter for NodeName {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        match &ctx.pod.spec().node_name {
            name if name.is_empty() => PreFiltered::Skip,
            name => PreFiltered::Filter(Box::new(NameFilter(name))),
        }
    }
}

impl Filter for NameFilter<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        if node.name == *self.0 {
            return Ok(());
        }
        Err(Status::unresolvable(Str::new_static("node(s) didn't match the requested node name")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plugins::testing::filter;

    #[test]
    fn rejects_other_names() {
        let rejected = Some("node(s) didn't match the requested node name");
        filter(&NodeName, "", "", None);
        filter(&NodeName, "nodeName: n", "", None);
        filter(&NodeName, "nodeName: m", "", rejected);
    }
}
