//! The few phrases that are read from the sentences of a page. Marks say everything else.

use std::time::Duration;

use orrery_view::tutorial::Block;

use crate::text::{is_comment, patterns};

/// The longest wait that a page can ask for before one block.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(600);
/// The most characters of a sentence that only introduces output.
const ANNOUNCEMENT_MAX: usize = 50;

patterns! {
    /// Only at the start of a sentence is it an instruction.
    WAITS = concat!(
        r"(?i)(?:^|[.:#*]\s*)(?:now |then )?(?:wait|after) (?:for )?(?:about |around |~)?",
        r"(?:\d+(?:-|–| to ))?(\d{1,3}) ?(s|secs?|seconds?|mins?|minutes?)\b",
    );
    STOPS_LOAD = r"(?i)(^|[.:,] )(now |then )?stop (the )?load\b";
    SENDS_TO_NODE = concat!(
        r"(?i)(확인한|해당|그|[된는]) (워커 ?)?(노드|node) ?(의 터미널|에서|(에|로) (접속|이동))",
        r"|\b(on|log ?in ?to|ssh (in)?to|terminal of) (that|the pod's) (worker|node)\b",
    );
    NAMES_OUTPUT = "[Oo]utput|[Rr]esult|prints|출력|결과";
}

/// Returns the wait that a block's first comments or the paragraph before it ask for.
pub(crate) fn wait_before(block: &Block) -> Duration {
    let comments = block.text.lines().take_while(|line| is_comment(line));
    comments.chain([block.lead.as_str()]).find_map(stated_wait).unwrap_or_default()
}

fn stated_wait(text: &str) -> Option<Duration> {
    let found = WAITS.captures(text)?;
    let count: u64 = found[1].parse().ok()?;
    let unit = if found[2].starts_with(['m', 'M']) { 60 } else { 1 };
    Some(Duration::from_secs(count * unit).min(WAIT_MAX))
}

/// Returns whether a block may be the output of the one above it.
pub(crate) fn may_be_output(block: &Block) -> bool {
    block.lead.is_empty() || NAMES_OUTPUT.is_match(&block.lead)
}

/// Returns whether the paragraph before a block says nothing but that output follows.
pub(crate) fn announces_output(block: &Block) -> bool {
    block.lead.chars().count() <= ANNOUNCEMENT_MAX && NAMES_OUTPUT.is_match(&block.lead)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_instruction_to_wait_is_a_pause() {
        for (text, seconds) in [
            ("The probe is slow. Wait for about 40 seconds.", Some(40)),
            ("# after 2-3 min", Some(180)),
            ("Wait 90 minutes.", Some(600)),
            ("The container exits after 20 seconds.", None),
            ("After 3 steps, list the pods.", None),
        ] {
            assert_eq!(stated_wait(text), seconds.map(Duration::from_secs), "{text}");
        }
    }
}
