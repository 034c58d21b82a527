//! A report as plain text: the verdict, the findings, and then the runs.

use super::fragile;
use super::parts::{Part, Parts};
use super::summary::{self, List};
use super::{Watch, marks, name, open_findings, place, printable, title, word};
use orrery_finding_texts::stress::{self as texts, output};
use orrery_lang::Lang;
use orrery_load::words::say;
use orrery_report::{Excerpt, Finding, Mark, Report, RowState, Severity};
use orrery_stress::assumptions;

const WIDTH: usize = 80;
/// The longest name of a workload that shares a line with its marks.
const NAME_MAX: usize = 12;

/// How much a report as text shows.
#[derive(Clone, Copy)]
pub struct TextStyle {
    /// Whether it has the table of marks, the assumptions and the notes.
    pub is_verbose: bool,
    /// Draws source lines. The command brings this, so that the engine does not link its library.
    pub snippet: fn(&Excerpt) -> String,
}

/// Text in which control characters, which a file's name or lines may have, are harmless.
#[derive(Default)]
struct Page(String);

impl Page {
    fn line(&mut self, line: &str) {
        self.0 += printable(line).trim_end();
        self.0.push('\n');
    }

    /// Writes a paragraph after `lead`, and its further lines below its first word.
    fn wrap(&mut self, lead: &str, text: &str) {
        let mut line = lead.to_owned();
        let indent = lead.chars().count();
        for word in text.replace('`', "").split_whitespace() {
            let length = line.chars().count();
            if length > indent && length + word.chars().count() > WIDTH {
                self.line(&std::mem::replace(&mut line, " ".repeat(indent)));
            }
            line = line + word + " ";
        }
        if !text.is_empty() {
            self.line(&line);
        }
    }

    fn list(&mut self, list: &List, lang: Lang) {
        if !list.items.is_empty() {
            self.line("");
            self.line(word(lang, list.heading));
            list.items.iter().for_each(|it| self.wrap("  - ", it));
        }
    }
}

/// Formats the whole of a report as text, without source lines.
pub fn text(report: &Report, lang: Lang, watch: Watch<'_>) -> String {
    styled_text(report, lang, watch, TextStyle { is_verbose: true, snippet: |_| String::new() })
}

/// Formats a report as text.
pub fn styled_text(report: &Report, lang: Lang, watch: Watch<'_>, style: TextStyle) -> String {
    let mut page = Page::default();
    page.line(&summary::verdict(report, lang));
    not_tested(&mut page, report, lang);
    summary::change(report, lang).iter().for_each(|it| page.line(&it.replace('`', "")));
    let warning = severity(Severity::Warning, lang) + ": ";
    report.unused_acceptances.iter().for_each(|it| page.wrap(&warning, it));
    findings(&mut page, report, lang, watch, style);
    page.list(&summary::accepted(report), lang);
    if style.is_verbose {
        runs(&mut page, report, lang);
        summary::notes(report, lang).iter().for_each(|it| page.list(it, lang));
    } else {
        closing(&mut page, report, lang);
    }
    page.0
}

fn severity(severity: Severity, lang: Lang) -> String {
    word(lang, texts::severity(severity)).to_ascii_lowercase()
}

fn not_tested(page: &mut Page, report: &Report, lang: Lang) {
    if report.not_tested.is_empty() {
        return;
    }
    page.line(word(lang, texts::INCOMPLETE));
    for (at, line) in report.not_tested.iter().flat_map(|it| it.lines().enumerate()) {
        match line.strip_prefix('`').and_then(|it| it.strip_suffix('`')) {
            _ if at == 0 => page.wrap("  - ", line),
            // A command stays on one line, so that it can be copied.
            Some(command) => page.line(&format!("      {command}")),
            None => page.wrap("    ", line),
        }
    }
    page.line("");
}

fn findings(page: &mut Page, report: &Report, lang: Lang, watch: Watch<'_>, style: TextStyle) {
    let (folded, others): (Vec<_>, Vec<_>) =
        open_findings(report).partition(|(_, it)| it.is_fragile());
    for group in others.chunk_by(|a, b| a.1.is_broken == b.1.is_broken) {
        page.line("");
        page.line(word(lang, fragile::heading(group[0].1)));
        details(page, report, group, lang, watch, style);
    }
    if folded.is_empty() {
        return;
    }
    fragile_table(page, report, lang);
    match style.is_verbose || !fragile::is_folded(report.workloads.len(), report.change.is_some()) {
        true => details(page, report, &folded, lang, watch, style),
        false => page.wrap("  ", word(lang, output::FOLDED)),
    }
}

fn fragile_table(page: &mut Page, report: &Report, lang: Lang) {
    let rows = fragile::rows(report);
    let heading = word(lang, texts::page::WORKLOAD);
    let lengths = rows.iter().map(|it| it.workload).chain([heading]).map(|it| it.chars().count());
    let width = lengths.max().unwrap_or(0).min(WIDTH / 3);
    let lead = |name: &str| format!("  {name:<width$}  ");
    page.line("");
    page.line(word(lang, output::FRAGILE));
    page.wrap(&lead(heading), word(lang, output::MISSING));
    for row in rows {
        page.line(&(lead(row.workload) + &row.missing.join(", ")));
        page.wrap(&(lead("") + "--> "), &row.place);
    }
}

fn details(
    page: &mut Page,
    report: &Report,
    findings: &[(usize, &Finding)],
    lang: Lang,
    watch: Watch<'_>,
    style: TextStyle,
) {
    let lead = |label: &str| format!("  {label:<8} ");
    let mut parts = Parts::new(report, lang, style.is_verbose);
    for &(at, finding) in findings {
        let level = severity(finding.severity, lang);
        page.line("");
        page.line(&format!("{level}[{}]: {}", name(report, finding), finding.title));
        let gutter = " ".repeat(finding.line.to_string().len());
        page.line(&format!("{gutter}--> {}", place(finding, lang)));
        let snippet = finding.excerpt.as_ref().map(style.snippet).unwrap_or_default();
        snippet.lines().for_each(|it| page.line(it));
        for part in parts.of(finding) {
            match part {
                Part::Sentence(text) => page.wrap("  ", &text),
                Part::Field { label, text } => page.wrap(&lead(&label), &text),
                Part::Diff { caption, lines } => {
                    page.wrap(&lead(""), &caption);
                    lines.lines().for_each(|it| page.line(&(lead("") + it)));
                }
                Part::Command(command) => page.line(&format!("{}$ {command}", lead(""))),
            }
        }
        if let Some(how) = watch(at).filter(|_| finding.runs > 0) {
            page.line(&(lead(word(lang, texts::WATCH)) + &how));
        }
    }
}

/// Writes the last lines of a short report, which say what it leaves out.
fn closing(page: &mut Page, report: &Report, lang: Lang) {
    let has_runs = report.rows.iter().any(|it| !it.runs.is_empty());
    let has_guesses = has_runs && !report.guesses.is_empty();
    if has_guesses {
        page.list(&List { heading: output::GUESSES, items: report.guesses.clone() }, lang);
    }
    if has_guesses || !report.findings.is_empty() {
        page.line("");
    }
    page.wrap("", &summary::scope(report, lang).unwrap_or_default());
    let runs = report.rows.iter().flat_map(|it| &it.runs);
    let unavoidable = runs.filter(|it| it.mark == Mark::Unavoidable).count();
    if unavoidable > 0 && report.findings.is_empty() && report.change.is_none() {
        let runs = texts::count(lang, unavoidable, texts::runs);
        page.wrap("", &say(lang, output::unavoidable(&runs)));
    }
    page.wrap("", &summary::fixable(report, lang).unwrap_or_default());
    let not_covered = summary::not_covered(report, lang);
    match not_covered.items.len() {
        // Without runs, these notes are all that there is to say.
        _ if !has_runs => page.list(&not_covered, lang),
        0 => page.wrap("", word(lang, output::VERBOSE)),
        count => {
            let notes = texts::count(lang, count, output::notes);
            page.wrap("", &say(lang, output::verbose_with_notes(&notes)));
        }
    }
}

fn runs(page: &mut Page, report: &Report, lang: Lang) {
    if report.rows.is_empty() {
        return;
    }
    page.line("");
    page.wrap("", &report.setup);
    page.line(&say(lang, texts::legend(report.options.seeds)));
    let is_used =
        |mark: &&Mark| report.rows.iter().flat_map(|it| &it.runs).any(|it| it.mark == **mark);
    let legend = Mark::ALL.iter().filter(|it| **it != Mark::NeverUp || is_used(it));
    let legend: Vec<String> =
        legend.map(|it| format!("{} {}", it.symbol(), word(lang, texts::mark(*it)))).collect();
    legend.chunks(5).for_each(|line| page.line(&format!("  {}", line.join("   "))));
    rows(page, report, lang);
    page.line("");
    page.wrap("", &format!("{} {}", report.summary, word(lang, texts::CAVEAT)));
    page.line("");
    page.wrap("", &format!("{}. {}", word(lang, texts::ASSUMPTIONS), word(lang, texts::NOT_RUN)));
    for (name, value, flag) in assumptions(&report.options, lang) {
        page.line(&format!("  {name:<25} {value:<38} {flag}"));
    }
}

fn rows(page: &mut Page, report: &Report, lang: Lang) {
    let longest = report.workloads.iter().map(|it| it.chars().count()).max().unwrap_or(0);
    let width = if longest > NAME_MAX { 0 } else { longest };
    let seeds = report.options.seeds as usize;
    for rows in report.rows.chunk_by(|a, b| a.disruption == b.disruption) {
        let [_, what] = texts::disruption(rows[0].disruption);
        page.line("");
        page.line(&format!("{} ({})", title(lang, rows[0].disruption), word(lang, what)));
        for row in rows.iter().filter(|it| it.state != RowState::Pending) {
            let mut name = report.workloads[row.workload].as_str();
            if width == 0 {
                page.line(&format!("  {}", std::mem::take(&mut name)));
            }
            let mut lead = format!("  {name:<width$}  {:<seeds$}  ", marks(row));
            if lead.len() > WIDTH / 2 {
                page.line(&std::mem::replace(&mut lead, " ".repeat(width + 4)));
            }
            page.wrap(&lead, &row.verdict);
            page.wrap(&" ".repeat(lead.chars().count()), &row.remark);
        }
    }
}
