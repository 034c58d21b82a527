//! DynamicResources: dynamic resource allocation. No simulated pod has resource claims, so only the
//! plugin's behavior for pods without claims is implemented.
//!
//! Models pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go.

use crate::framework::{Ctx, Plugin, PostFilter, PostFilterContext, PostFiltered, PreScore, Score};
use crate::node_info::NodeInfo;
use orrery_api::Str;

pub(super) struct DynamicResources;

struct NoPreference;

impl Plugin for DynamicResources {
    fn name(&self) -> &'static str {
        "DynamicResources"
    }

    fn as_post_filter(&self) -> Option<&dyn PostFilter> {
        Some(self)
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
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
