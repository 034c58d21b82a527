//! Reads the reasons back from the message of a pod's `PodScheduled` condition, which is all that a
//! stored pod keeps of a failed cycle.

pub(crate) const UNTOLERATED_TAINT: &str = "node(s) had untolerated taint(s)";
/// The reason for a pod with a claim that has no volume yet.
pub const UNBOUND_CLAIM: &str = "pod has unbound immediate PersistentVolumeClaims";
/// What follows the numbers of nodes in the message.
pub(crate) const AVAILABLE: &str = " nodes are available:";

/// Returns the reason that excluded the most nodes. A taint comes last, because the masters' is in
/// every message.
pub fn main_reason(message: &str) -> &str {
    let Some((_, rest)) = message.split_once(AVAILABLE) else { return message };
    // The part on preemption follows.
    let reasons = rest.split(". ").next().unwrap_or(rest).trim_start().trim_end_matches('.');
    let counted = reasons.split(", ").filter_map(|reason| {
        let (count, text) = reason.split_once(' ')?;
        Some((count.parse::<u32>().ok()?, text))
    });
    let main = counted.max_by_key(|(count, text)| (*text != UNTOLERATED_TAINT, *count));
    main.map_or(reasons, |(_, text)| text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_main_reason_excluded_the_most_nodes_and_is_no_taint() {
        for (reasons, main) in [
            ("1 Insufficient memory, 5 Insufficient cpu", "Insufficient cpu"),
            ("1 Insufficient cpu, 5 node(s) had untolerated taint(s)", "Insufficient cpu"),
            ("6 node(s) had untolerated taint(s)", UNTOLERATED_TAINT),
            (UNBOUND_CLAIM, UNBOUND_CLAIM),
        ] {
            let message =
                format!("0/6{AVAILABLE} {reasons}. preemption: 0/6{AVAILABLE} 6 Not helpful.");
            assert_eq!(main_reason(&message), main);
        }
        assert_eq!(main_reason("Scheduling is blocked"), "Scheduling is blocked");
    }
}
