//! A report as Markdown, for a comment on a pull request.
//!
//! Invariant: it fits a comment, and says so if it was cut. Links give way first, then the runs and
//! the notes, and then the details of the last findings.

mod escape;

use std::fmt::Write;

use super::fragile;
use super::parts::{Part, Parts};
use super::summary::{self, List};
use super::{Watch, link_notice, marks, name, open_findings, place, run_name, title, word};
use escape::{block, cell, code, inline};
use orrery_diagnosis::shell;
use orrery_finding_texts::stress::{self as texts, output};
use orrery_lang::Lang;
use orrery_load::words::say;
use orrery_report::{Finding, Mark, Report};
use orrery_stress::assumptions;

/// The most bytes of a report. A comment takes 65,536 characters, and its poster may add some.
const BYTES_MAX: usize = 60 << 10;
/// The most bytes of a link.
const LINK_MAX: usize = 8 << 10;
/// The length at which the lists before the findings end.
const OPENING_END: usize = BYTES_MAX / 4;
/// The length from which a finding gets a single line.
const DETAILS_END: usize = BYTES_MAX * 3 / 4;
/// The length that leaves room for the last sentences.
const BODY_END: usize = BYTES_MAX - 1024;

#[derive(Default)]
struct Comment {
    text: String,
    is_cut: bool,
}

impl Comment {
    /// Adds a text if it ends before the length `end`, and returns whether it does.
    fn add(&mut self, text: &str, end: usize) -> bool {
        let fits = self.text.len() + text.len() <= end;
        match fits {
            true => self.text += text,
            false => self.is_cut = true,
        }
        fits
    }

    fn fold(&mut self, heading: &str, body: &str) {
        let text = format!("\n<details><summary>{heading}</summary>\n\n{body}\n</details>\n");
        self.add(&text, BODY_END);
    }

    fn list(&mut self, list: &List, lang: Lang) {
        if !list.items.is_empty() {
            let heading = format!("{} ({})", word(lang, list.heading), list.items.len());
            self.fold(&heading, &list.items.iter().map(|it| item(it)).collect::<String>());
        }
    }
}

fn item(text: &str) -> String {
    format!("- {}\n", inline(text))
}

/// Formats a report as Markdown. `watch` returns links.
pub fn markdown(report: &Report, lang: Lang, watch: Watch<'_>) -> String {
    let is_usable = |it: &String| it.len() <= LINK_MAX && !it.contains(['<', '>', '\n', '\r']);
    let linked = comment(report, lang, &|at| watch(at).filter(is_usable));
    if linked.is_cut { comment(report, lang, &|_| None).text } else { linked.text }
}

/// Adds the details of the fragile findings, or of the others.
fn findings(
    comment: &mut Comment,
    report: &Report,
    lang: Lang,
    watch: Watch<'_>,
    are_fragile: bool,
) {
    let mut parts = Parts::new(report, lang, false);
    let mut has_room = true;
    for (at, finding) in open_findings(report).filter(|(_, it)| it.is_fragile() == are_fragile) {
        let headline = headline(finding, lang);
        let place = format!("{} · {}", code(&place(finding, lang)), code(&name(report, finding)));
        if has_room {
            let details = details(finding, parts.of(finding));
            let run = worst_run(report, finding, watch(at), lang);
            let text = format!("\n### {}. {headline}\n\n{place}\n\n{details}{run}", at + 1);
            has_room = comment.add(&text, DETAILS_END);
        }
        if !has_room && !comment.add(&format!("\n{}. {headline} · {place}\n", at + 1), BODY_END) {
            break;
        }
    }
}

fn fragile_table(comment: &mut Comment, report: &Report, lang: Lang) {
    let columns = [texts::page::WORKLOAD, output::MISSING, output::PLACE].map(|it| it[lang]);
    let heading =
        format!("\n### {}\n\n| {} |\n|---|---|---|\n", output::FRAGILE[lang], columns.join(" | "));
    if !comment.add(&heading, BODY_END) {
        return;
    }
    for row in fragile::rows(report) {
        let missing = format!("`{}`", row.missing.join("`, `"));
        let cells = [row.workload, &missing, &row.place].map(cell);
        comment.add(&format!("| {} |\n", cells.join(" | ")), BODY_END);
    }
}

fn comment(report: &Report, lang: Lang, watch: Watch<'_>) -> Comment {
    let mut comment = opening(report, lang);
    findings(&mut comment, report, lang, watch, false);
    if open_findings(report).any(|(_, it)| it.is_fragile()) {
        fragile_table(&mut comment, report, lang);
        let start = format!("\n<details><summary>{}</summary>\n", output::FRAGILE_DETAILS[lang]);
        if comment.add(&start, BODY_END) {
            findings(&mut comment, report, lang, watch, true);
            comment.text += "\n</details>\n";
        }
    }
    comment.list(&summary::accepted(report), lang);
    summary::notes(report, lang).iter().for_each(|it| comment.list(it, lang));
    if !report.rows.is_empty() {
        let assumed = assumptions(&report.options, lang)
            .map(|(name, value, _)| item(&format!("{name}: {value}")));
        let body = format!("{}\n\n{}", word(lang, texts::NOT_RUN), assumed.concat());
        comment.fold(word(lang, texts::ASSUMPTIONS), &body);
        comment.fold(word(lang, output::RUNS), &table(report, lang));
    }
    let closing = [
        comment.is_cut.then(|| format!("**{}**", word(lang, output::CUT))),
        summary::fixable(report, lang),
        link_notice(report, lang, watch).map(str::to_owned),
        summary::scope(report, lang),
    ];
    closing.iter().flatten().for_each(|it| _ = writeln!(comment.text, "\n{it}"));
    comment
}

fn opening(report: &Report, lang: Lang) -> Comment {
    let mut comment = Comment::default();
    _ = writeln!(comment.text, "## {}", summary::verdict(report, lang));
    if !report.not_tested.is_empty() {
        _ = writeln!(comment.text, "\n**{}**\n", word(lang, texts::INCOMPLETE));
    }
    for reason in &report.not_tested {
        comment.add(&item(reason), OPENING_END);
    }
    for sentence in summary::change(report, lang).iter().chain(&report.unused_acceptances) {
        comment.add(&format!("\n{}\n", inline(sentence)), OPENING_END);
    }
    comment
}

fn headline(finding: &Finding, lang: Lang) -> String {
    let level = if finding.is_broken { output::BROKEN } else { texts::severity(finding.severity) };
    format!("{}: {}", word(lang, level), inline(&finding.title))
}

fn details(finding: &Finding, parts: Vec<Part>) -> String {
    let source = finding.excerpt.iter().map(|it| block("yaml", &it.lines.join("\n")) + "\n");
    let parts = parts.into_iter().map(|part| match part {
        Part::Sentence(text) => inline(&text) + "\n\n",
        Part::Field { label, text } => format!("- **{label}**: {}\n", inline(&text)),
        Part::Diff { caption, lines } => {
            let text = format!("{}\n{}", inline(&caption), block("diff", &lines));
            format!("\n{}\n", text.trim_start())
        }
        Part::Command(command) => format!("\n{}\n", block("sh", &command)),
    });
    source.chain(parts).collect()
}

/// Returns the link of a finding's worst run, or else the flag that prints it.
fn worst_run(report: &Report, finding: &Finding, link: Option<String>, lang: Lang) -> String {
    match link {
        _ if finding.runs == 0 => String::new(),
        Some(link) => {
            format!("- [{}](<{link}>)\n", orrery_finding_texts::stress::page::OPEN_WORST[lang])
        }
        None => {
            let how = say(lang, output::add_link(&shell::word(&run_name(report, finding))));
            format!("- **{}**: {}\n", word(lang, texts::WATCH), inline(&how))
        }
    }
}

fn table(report: &Report, lang: Lang) -> String {
    let columns = [
        orrery_finding_texts::stress::page::DISRUPTION[lang],
        orrery_finding_texts::stress::page::WORKLOAD[lang],
        word(lang, texts::SEED_COUNT),
        orrery_finding_texts::stress::page::VERDICT[lang],
    ];
    let mut out = format!("{}\n\n| {} |\n|---|---|---|---|\n", report.setup, columns.join(" | "));
    for row in &report.rows {
        let result = cell(&row.verdict) + "<br>" + &cell(&row.remark);
        let cells = [
            title(lang, row.disruption),
            &cell(&report.workloads[row.workload]),
            &code(&marks(row)),
            result.trim_end_matches("<br>"),
        ];
        _ = writeln!(out, "| {} |", cells.join(" | "));
    }
    let legend = Mark::ALL.map(|it| format!("`{}` {}", it.symbol(), word(lang, texts::mark(it))));
    format!("{out}\n{}\n\n{} {}\n", legend.join(", "), report.summary, word(lang, texts::CAVEAT))
}
