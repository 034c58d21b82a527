//! The goals of a lesson that has just been drafted, which the teacher may untick.
//!
//! A draft's last block ends with its `goal` lines, and their sentences follow in the same order.

/// What stands between the two.
const BETWEEN: &str = "```\n\n### Goals\n\n";

/// Returns the sentence of each goal.
pub fn goals(draft: &str) -> Vec<&str> {
    let (_, below) = draft.rsplit_once(BETWEEN).unwrap_or_default();
    below.lines().map_while(|line| line.strip_prefix("- ")).collect()
}

/// Returns the draft with only the goals that are ticked.
pub fn with_goals(draft: &str, is_ticked: &[bool]) -> String {
    let Some((above, below)) = draft.rsplit_once(BETWEEN) else { return draft.to_owned() };
    let first_goal = above.lines().count().saturating_sub(goals(draft).len());
    let kept = |text: &str, first: usize| -> String {
        let is_unticked =
            |at: usize| at.checked_sub(first).and_then(|it| is_ticked.get(it)) == Some(&false);
        let lines = text.split_inclusive('\n').enumerate();
        lines.filter(|(at, _)| !is_unticked(*at)).map(|(_, line)| line).collect()
    };
    [&kept(above, first_goal), BETWEEN, &kept(below, 0)].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unticked_goal_loses_its_line_and_its_sentence() {
        let draft = "```orrery\ntask\ngoal a\ngoal b\n```\n\n### Goals\n\n- A.\n- B.\n\n### Hint\n";
        assert_eq!(goals(draft), ["A.", "B."]);
        assert_eq!(with_goals(draft, &[true, true]), draft);
        let expected = draft.replace("goal a\n", "").replace("- A.\n", "");
        assert_eq!(with_goals(draft, &[false, true]), expected);
        assert_eq!(goals("# No task\n"), [""; 0]);
    }
}
