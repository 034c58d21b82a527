//! The choices of a question, without the keys that only its command and the player need.
//!
//! Invariant: the rule is that of `headlines` in crates/teach/player/src/view.rs.

use super::text::Block;

/// Returns the command of each step's `ask $`. It is empty for a step without one.
pub fn commands(script: &str) -> Vec<&str> {
    let mut commands = Vec::new();
    for line in script.lines() {
        if matches!(line.split(' ').next(), Some("beat" | "task" | "action")) {
            commands.push("");
        } else if let (Some(command), Some(last)) =
            (line.strip_prefix("ask $"), commands.last_mut())
        {
            *last = command;
        }
    }
    commands
}

/// Returns a question with its choices' values removed, if `command` made those values up.
pub fn without_keys(blocks: &[Block], command: &str, language: usize) -> Vec<Block> {
    let is_made_up = |value: &str| {
        let mut words = command.split(|c: char| !c.is_alphanumeric() && c != '-');
        value.chars().all(|c| c.is_ascii_lowercase() || c == '-') && words.any(|it| it == value)
    };
    let has_keys = blocks.iter().filter_map(choice).any(|(value, _)| is_made_up(value));
    let (yes, no) = [("Yes", "No"), ("예", "아니요")][language];
    let convert = |block: &Block| match choice(block).filter(|_| has_keys) {
        Some(("yes", label)) => Block::Item(format!("**{yes}.** {label}")),
        Some(("no", label)) => Block::Item(format!("**{no}.** {label}")),
        Some((_, label)) if !label.is_empty() => Block::Item(label.to_owned()),
        _ => block.clone(),
    };
    blocks.iter().map(convert).collect()
}

/// Returns the value and the label of a block that is a choice.
fn choice(block: &Block) -> Option<(&str, &str)> {
    let Block::Item(item) = block else { return None };
    let (value, label) = item.strip_prefix('`')?.split_once('`')?;
    Some((value, label.trim()))
}
