//! A report as Markdown, for a comment on a pull request.

use std::fmt::Write;

use super::{
    Watch, assumed, assumptions, comparison, consequences, diff, heading, headline, link_notice,
    marks, notes, other_file, place, references, title, word,
};
use crate::words::say;
use orrery_i18n::{Lang, stress as texts};
use orrery_view::stress::{Finding, Mark, Report};

/// Returns a sentence on one line in which only backticks are markup.
fn inline(text: &str) -> String {
    let (mut out, mut is_code) = (String::new(), false);
    let has_pairs = text.matches('`').count().is_multiple_of(2);
    for c in text.chars() {
        match c {
            '`' if has_pairs => is_code = !is_code,
            '`' | '\\' | '*' | '_' | '[' | ']' | '<' | '>' | '&' | '@' | '~' | '|' if !is_code => {
                out.push('\\')
            }
            _ => {}
        }
        out.push(if c.is_control() { ' ' } else { c });
    }
    out
}

/// Returns a sentence for a table, where a bar ends the cell even between backticks.
fn cell(text: &str) -> String {
    inline(text).replace("\\|", "|").replace('|', "\\|")
}

/// Formats a report as Markdown. `watch` returns links.
pub fn markdown(report: &Report, lang: Lang, watch: Watch<'_>) -> String {
    let mut out = format!("## {}\n\n", heading(report, lang));
    if !report.not_tested.is_empty() {
        _ = writeln!(out, "**{}**\n", word(lang, texts::INCOMPLETE));
        report.not_tested.iter().for_each(|it| _ = writeln!(out, "- {}", inline(it)));
        out.push('\n');
    }
    _ = writeln!(out, "{}\n", report.setup);
    let columns = [
        lang.stress_disruption(),
        lang.stress_workload(),
        word(lang, texts::SEED_COUNT),
        lang.stress_verdict(),
    ];
    _ = writeln!(out, "| {} |\n|---|---|---|---|", columns.join(" | "));
    for row in &report.rows {
        let marks = if row.runs.is_empty() { String::new() } else { format!("`{}`", marks(row)) };
        let weight = if row.findings.is_empty() { "" } else { "**" };
        let (name, verdict) =
            (cell(&report.workloads[row.workload]), cell(&(references(row) + &row.verdict)));
        let remark = if row.remark.is_empty() {
            String::new()
        } else {
            format!("<br>{}", cell(&row.remark))
        };
        _ = writeln!(
            out,
            "| {} | {name} | {marks} | {weight}{verdict}{weight}{remark} |",
            title(lang, row.disruption)
        );
    }
    let legend = Mark::ALL.map(|it| format!("`{}` {}", it.symbol(), word(lang, texts::mark(it))));
    _ = writeln!(out, "\n{}", legend.join(", "));
    for (at, finding) in report.findings.iter().enumerate() {
        let title = if finding.is_accepted {
            say(lang, texts::accepted(&headline(finding, lang)))
        } else {
            headline(finding, lang)
        };
        _ = writeln!(
            out,
            "\n### {}. {title}\n\n{}: {}\n",
            at + 1,
            inline(&place(finding, lang)),
            inline(&finding.explanation)
        );
        details(&mut out, report, finding, lang);
        if let Some(link) = watch(at).filter(|_| finding.runs > 0) {
            _ = writeln!(out, "- [{}](<{link}>)", lang.stress_open_worst());
        }
    }
    if let Some(notice) = link_notice(report, lang, watch) {
        _ = writeln!(out, "\n{notice}");
    }
    _ = writeln!(
        out,
        "\n### {}\n\n{}\n",
        word(lang, texts::ASSUMPTIONS),
        word(lang, texts::NOT_RUN)
    );
    for (name, value, _) in assumptions(&report.options, lang) {
        _ = writeln!(out, "- {name}: {}", inline(&value));
    }
    for (name, list) in notes(report) {
        _ = writeln!(out, "\n### {}\n", word(lang, name));
        list.iter().for_each(|note| _ = writeln!(out, "- {}", inline(note)));
    }
    format!("{out}\n{} {}\n", report.summary, word(lang, texts::CAVEAT))
}

fn details(out: &mut String, report: &Report, finding: &Finding, lang: Lang) {
    let mut items = vec![
        (texts::SEEN, finding.evidence.clone()),
        (texts::ASSUMED, assumed(finding).to_owned()),
    ];
    match &finding.proposal {
        Some(proposal) => {
            // Every line of a diff starts with its sign, but a space and backticks end a block too.
            let diff = diff(proposal);
            let fence = "`".repeat(3 + diff.matches('`').count());
            _ = writeln!(out, "{}\n\n{fence}diff\n{diff}{fence}\n", inline(&proposal.summary));
            items.extend(other_file(finding, proposal).map(|it| (texts::PLACE, it)));
            let rows = comparison(report, finding, proposal).into_iter().flatten();
            items.extend(rows.map(|(name, row)| {
                (name, format!("`{}` {}: {}", marks(row), title(lang, row.disruption), row.verdict))
            }));
            items.extend(consequences(proposal).map(|(name, text)| (name, text.to_owned())));
        }
        None if finding.advice.is_empty() => {}
        None => _ = writeln!(out, "{}\n", inline(&finding.advice)),
    }
    for (name, text) in items.iter().filter(|(_, text)| !text.is_empty()) {
        _ = writeln!(out, "- **{}**: {}", word(lang, *name), inline(text));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_users_text_is_not_markup() {
        assert_eq!(inline("<b>[a](x) @me | `a_b`"), r"\<b\>\[a\](x) \@me \| `a_b`");
        assert_eq!(inline("` <b>\n"), r"\` \<b\> ");
    }
}
