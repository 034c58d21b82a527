//! `tput`, for a terminal of 80 by 24 that has no colors and no cursor to move.

use super::ToolResult;

/// The capabilities that such a terminal lacks. Real ones print nothing for them either.
const STYLES: [&str; 18] = [
    "blink", "bold", "civis", "cnorm", "cub1", "cup", "cuu1", "dim", "ed", "el", "rc", "rev",
    "rmul", "sc", "setab", "setaf", "sgr0", "smul",
];

/// Runs `tput CAPABILITY [PARAMETER...]`.
pub(super) fn tput(args: &[&str]) -> ToolResult {
    match args {
        ["cols"] => ToolResult::stdout("80\n"),
        ["lines"] => ToolResult::stdout("24\n"),
        ["colors"] => ToolResult::stdout("-1\n"),
        ["clear" | "reset"] => ToolResult::stdout("\u{1b}[H\u{1b}[2J\u{1b}[3J"),
        [name, ..] if STYLES.contains(name) => ToolResult::default(),
        _ => ToolResult::not_simulated(&format!("tput {}", args.join(" "))),
    }
}
