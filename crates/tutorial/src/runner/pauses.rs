//! The waits that an author asks for in words, which a run without a reader must keep too.

use std::time::Duration;

use orrery_view::tutorial::Block;

use crate::text::{is_comment, patterns};

const PAUSE_MAX: Duration = Duration::from_secs(600);

patterns! {
    /// Only at the start of a sentence is it an instruction.
    ENGLISH = concat!(
        r"(?i)(?:^|[.:#*]\s*)(?:now |then )?(?:wait|after) (?:for )?(?:about |around |~)?",
        r"(?:\d+(?:-|–| to ))?(\d{1,3}) ?(s|secs?|seconds?|mins?|minutes?)\b",
    );
    STOPS_LOAD = concat!(
        r"(?i)(^|[.:,] )(now |then )?stop (the )?load\b",
        "|부하를 (중단|중지)(합니다|한다|하세요)",
    );
    KOREAN = concat!(
        r"(\d{1,3}) ?(초|분)간? ?(?:(?:정도|쯤|가량|동안) ?)?",
        r"(?:기다[린리려립]|대기(?:한? ?[후뒤]|하세요|$)",
        r"|(?:지난 )?[후뒤]에?,? (?:다시|재?확인|재?조회))",
    );
}

/// Returns the wait that a block's first comments or the paragraph before it ask for.
pub(super) fn before(block: &Block) -> Duration {
    let comments = block.text.lines().take_while(|line| is_comment(line));
    comments.chain([block.lead.as_str()]).find_map(stated).unwrap_or_default()
}

/// Returns whether the paragraph before a block tells the reader to stop generating load.
pub(super) fn stops_load(block: &Block) -> bool {
    STOPS_LOAD.is_match(&block.lead)
}

fn stated(text: &str) -> Option<Duration> {
    let found = ENGLISH.captures(text).or_else(|| KOREAN.captures(text))?;
    let count: u64 = found[1].parse().ok()?;
    let unit = if found[2].starts_with(['m', 'M', '분']) { 60 } else { 1 };
    Some(Duration::from_secs(count * unit).min(PAUSE_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_instruction_to_wait_is_a_pause() {
        for (text, seconds) in [
            ("The probe is slow. Wait for about 40 seconds.", Some(40)),
            ("# after 2-3 min", Some(180)),
            ("2분 정도 기다린 뒤 조회합니다.", Some(120)),
            ("45초쯤 대기한 뒤 목록을 봅니다.", Some(45)),
            ("3분 후 재조회합니다.", Some(180)),
            ("kubelet은 30초 동안 대기한다.", None),
            ("Wait 90 minutes.", Some(600)),
            ("The container exits after 20 seconds.", None),
            ("After 3 steps, list the pods.", None),
        ] {
            assert_eq!(stated(text), seconds.map(Duration::from_secs), "{text}");
        }
    }
}
