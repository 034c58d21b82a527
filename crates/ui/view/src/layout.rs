//! The page's layout: what a window has room for, and the sizes that survive a reload.

use crate::player::{Phase, PlayerView};

/// The default width of the left column.
pub const LEFT_WIDTH: f64 = 400.0;
/// Its default width while it has a tutorial, whose blocks then hold 80 columns.
pub const READING_WIDTH: f64 = 660.0;
/// The height of the closed terminal, which is its prompt line.
pub const PROMPT_HEIGHT: f64 = 32.0;
/// The default height of the open terminal.
pub const TERMINAL_HEIGHT: f64 = 144.0;
/// The height of the terminal where most of the work is done in it.
pub const WORK_HEIGHT: f64 = 240.0;

/// Returns whether a window has room for only one of the text, the picture and the terminal.
pub fn is_phone((width, height): (f64, f64)) -> bool {
    match width {
        ..700.0 => true,
        ..900.0 => height < 800.0,
        ..1180.0 => height < 480.0,
        _ => false,
    }
}

/// Returns the height that a lesson's step needs for the terminal, or `None` if it can stay closed.
pub fn terminal_height(lesson: &PlayerView, is_raft: bool) -> Option<f64> {
    /// The room that each cited text adds.
    const CITATION_HEIGHT: f64 = 48.0;
    const CITATIONS_MAX: usize = 3;
    let step = &lesson.step;
    let texts = &step.texts[0];
    let is_task = step.phase == Phase::Working || !texts.goals.is_empty();
    // Buttons solve a task in the Raft view whose solution types nothing.
    let is_task = is_task && (step.has_commands || !is_raft);
    if is_task && lesson.total == 1 {
        return Some(WORK_HEIGHT);
    }
    // A question does not reveal whether commands follow it. In Raft they rarely do.
    let is_question = step.phase == Phase::Predicting || step.prediction.is_some();
    let cited = step.focus.output.len().clamp(usize::from(step.cites_output), CITATIONS_MAX);
    let is_needed = step.has_commands || is_task || cited > 0 || is_question && !is_raft;
    // A typed task needs more lines too, unless the lesson has composed its picture.
    let is_typed = is_task && !step.is_action && !step.shows.iter().any(|it| it == "files");
    let added = cited.max(usize::from(is_typed && !step.focus.is_limited()));
    is_needed.then_some(TERMINAL_HEIGHT + CITATION_HEIGHT * added as f64)
}

/// Returns whether a button's command is run for what it prints, so that the terminal must open.
pub fn prints_answer(line: &str) -> bool {
    const VERBS: [&str; 10] =
        ["get", "describe", "logs", "events", "top", "history", "exec", "debug", "curl", "ssh"];
    line.split_whitespace().take(4).any(|word| VERBS.contains(&word))
}

/// Parses stored settings: `N` whole numbers between spaces. Returns `None` for any other text.
pub fn parse_settings<const N: usize>(text: &str) -> Option<[u16; N]> {
    let numbers: Option<Vec<u16>> = text.split(' ').map(|word| word.parse().ok()).collect();
    numbers?.try_into().ok()
}

/// Formats settings for [`parse_settings`].
pub fn format_settings(numbers: &[u16]) -> String {
    numbers.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn laptops_and_tablets_show_every_part() {
        for size in [(1366.0, 650.0), (1024.0, 700.0), (768.0, 1024.0)] {
            assert!(!is_phone(size), "{size:?}");
        }
        for size in [(390.0, 844.0), (844.0, 390.0), (932.0, 430.0)] {
            assert!(is_phone(size), "{size:?}");
        }
    }

    #[test]
    fn only_a_question_opens_the_terminal() {
        assert!(prints_answer("kubectl -n shop logs web-0"));
        assert!(prints_answer("ssh node-1"));
        assert!(!prints_answer("kubectl scale deployment/web --replicas=30"));
    }

    #[test]
    fn damaged_and_older_settings_are_ignored() {
        assert_eq!(parse_settings(&format_settings(&[392, 0, 1])), Some([392, 0, 1]));
        let older = "1 1 0 0 0 392 344 248 256 2";
        for text in ["", "1 2", "1 2 3 4", "1 -2 3", "1 NaN 3", "1 99999999 3", older] {
            assert_eq!(parse_settings::<3>(text), None, "{text}");
        }
    }
}
