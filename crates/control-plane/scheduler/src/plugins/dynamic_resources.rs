//! DynamicResources: dynamic resource allocation. No device is simulated, so a pod with resource
//! claims fits no node.
//!
//! Models pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go.

use crate::framework::{
    Ctx, Plugin, PostFilter, PostFilterContext, PostFiltered, PreFilter, PreFiltered, PreScore,
    Score, Status,
};
use crate::node_info::NodeInfo;
use orrery_api::Str;

pub(super) struct DynamicResources;

struct NoPreference;

impl Plugin for DynamicResources {
    fn name(&self) -> &'static str {
        "DynamicResources"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn as_post_filter(&self) -> Option<&dyn PostFilter> {
        Some(self)
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
    }
}

impl PreFilter for DynamicResources {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        const REASON: &str = "cannot allocate all claims (devices are not simulated)";
        match ctx.pod.spec().resource_claims.is_empty() {
            true => PreFiltered::Skip,
            false => PreFiltered::Refused(Status::unresolvable(Str::new_static(REASON))),
        }
    }
}

impl PostFilter for DynamicResources {
    fn post_filter(&self, input: &mut PostFilterContext<'_>) -> PostFiltered {
        // Upstream reads state written by this plugin's PreFilter, which does not run if an earlier
        // PreFilter rejected the pod.
        if input.diagnosis.pre_filter.is_some() {
            return PostFiltered::Failed(Str::new_static("not found"));
        }
        PostFiltered::Refused(Str::new_static("no new claims to deallocate"))
    }
}

impl PreScore for DynamicResources {
    fn pre_score<'a>(&self, _: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        Some(Box::new(NoPreference))
    }
}

impl Score for NoPreference {
    fn score(&self, _node: &NodeInfo) -> i64 {
        0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plugins::testing::score;

    #[test]
    fn scores_zero_instead_of_skipping() {
        score(&DynamicResources, "", &["", ""], Some((&[0, 0], &[0, 0])));
    }
}
