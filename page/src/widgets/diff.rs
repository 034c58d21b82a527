//! The changed lines of a text.

use leptos::prelude::*;

use orrery_report::DiffLine;

/// The lines of a diff, each after its sign.
pub fn diff(lines: &[DiffLine]) -> AnyView {
    // The indentation that all lines share would push them out of a narrow panel.
    let indent = |line: &DiffLine| line.text.len() - line.text.trim_start_matches(' ').len();
    let shared =
        lines.iter().filter(|it| !it.text.trim().is_empty()).map(indent).min().unwrap_or(0);
    let line = |line: &DiffLine| {
        let text = format!("{} {}", line.sign, line.text.get(shared..).unwrap_or_default());
        view! { <span data-sign=line.sign.to_string()>{text}</span> }
    };
    view! { <pre class="finding__diff">{lines.iter().map(line).collect_view()}</pre> }.into_any()
}
