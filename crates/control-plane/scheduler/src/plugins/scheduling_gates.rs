//! SchedulingGates: keeps pods out of the active queue while they have scheduling gates.
//!
//! Models pkg/scheduler/framework/plugins/schedulinggates/scheduling_gates.go. The apiserver sets
//! the gated pod's condition, and no event is emitted.

use crate::framework::{Event, EventKind, Hint, Plugin, PreEnqueue, Status};
use crate::pod::PodInfo;

pub(super) struct SchedulingGates;

impl Plugin for SchedulingGates {
    fn name(&self) -> &'static str {
        "SchedulingGates"
    }

    fn as_pre_enqueue(&self) -> Option<&dyn PreEnqueue> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[EventKind::PodUpdated]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        let gated = !pod.spec().scheduling_gates.is_empty();
        Hint::queue_if(matches!(event, Event::PodUpdated { .. }) && !gated)
    }
}

impl PreEnqueue for SchedulingGates {
    fn pre_enqueue(&self, pod: &PodInfo) -> Result<(), Status> {
        let gates = pod.spec().scheduling_gates.iter();
        let names: Vec<_> = gates.map(|gate| gate.at("name").text()).collect();
        if names.is_empty() {
            return Ok(());
        }
        let reason = format!("waiting for scheduling gates: [{}]", names.join(" "));
        Err(Status::unresolvable(reason))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::pod;

    #[test]
    fn reason_lists_the_gates() {
        let check = |gates: &str, expected: Option<&str>| {
            let spec = format!("{{metadata: {{name: p}}, spec: {{schedulingGates: [{gates}]}}}}");
            let rejection = SchedulingGates.pre_enqueue(&PodInfo::new(pod(&spec))).err();
            assert_eq!(rejection.map(|status| status.message()).as_deref(), expected);
        };
        check("", None);
        check("{name: a/x}, {name: b}", Some("waiting for scheduling gates: [a/x b]"));
    }
}
