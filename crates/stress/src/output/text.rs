//! A report as plain text, in 80 columns.

use super::{
    Watch, assumed, assumptions, comparison, consequences, diff, heading, headline, marks, notes,
    other_file, place, references, title, word,
};
use crate::words::say;
use orrery_i18n::{Lang, stress as texts};
use orrery_view::stress::{Finding, Mark, Report, RowState};

const WIDTH: usize = 80;
/// The longest name of a workload that shares a line with its marks.
const NAME_MAX: usize = 12;

/// Text in which control characters, which a file's name or lines may have, are harmless.
#[derive(Default)]
struct Page(String);

impl Page {
    fn line(&mut self, line: &str) {
        self.0.extend(line.trim_end().chars().map(|c| if c.is_control() { ' ' } else { c }));
        self.0.push('\n');
    }

    /// Writes a paragraph after `lead`, and its further lines below its first word.
    fn wrap(&mut self, lead: &str, text: &str) {
        let (mut line, indent) = (lead.to_owned(), lead.chars().count());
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
}

/// Formats a report as text.
pub fn text(report: &Report, lang: Lang, watch: Watch<'_>) -> String {
    let mut page = Page::default();
    not_tested(&mut page, report, lang);
    page.wrap("", &report.setup);
    page.line("");
    page.wrap("", &format!("{}. {}", word(lang, texts::ASSUMPTIONS), word(lang, texts::NOT_RUN)));
    for (name, value, flag) in assumptions(&report.options, lang) {
        page.line(&format!("  {name:<25} {value:<38} {flag}"));
    }
    page.line("");
    page.line(&say(lang, texts::legend(report.options.seeds)));
    let is_used =
        |mark: &&Mark| report.rows.iter().flat_map(|it| &it.runs).any(|it| it.mark == **mark);
    let legend = Mark::ALL.iter().filter(|it| **it != Mark::NeverUp || is_used(it));
    let legend: Vec<String> =
        legend.map(|it| format!("{} {}", it.symbol(), word(lang, texts::mark(*it)))).collect();
    legend.chunks(5).for_each(|line| page.line(&format!("  {}", line.join("   "))));
    rows(&mut page, report, lang);
    for (at, finding) in report.findings.iter().enumerate() {
        page.line("");
        page.wrap(
            &format!("[{}] ", at + 1),
            &format!("{}  {}", place(finding, lang), headline(finding, lang)),
        );
        details(&mut page, report, finding, lang);
        if let Some(how) = watch(at).filter(|_| finding.runs > 0) {
            page.line(&format!("    {:<8} {how}", word(lang, texts::WATCH)));
        }
    }
    for (name, list) in notes(report) {
        page.line("");
        page.line(word(lang, name));
        list.iter().for_each(|note| page.wrap("  - ", note));
    }
    page.line("");
    page.wrap(
        "",
        &format!("{}. {} {}", heading(report, lang), report.summary, word(lang, texts::CAVEAT)),
    );
    page.0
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

fn rows(page: &mut Page, report: &Report, lang: Lang) {
    let longest = report.workloads.iter().map(|it| it.chars().count()).max().unwrap_or(0);
    let (width, seeds) =
        (if longest > NAME_MAX { 0 } else { longest }, report.options.seeds as usize);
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
            page.wrap(&lead, &(references(row) + &row.verdict));
            page.wrap(&" ".repeat(lead.chars().count()), &row.remark);
        }
    }
}

fn details(page: &mut Page, report: &Report, finding: &Finding, lang: Lang) {
    let id = format!("{}:{}", finding.cause, report.workloads[finding.worst.workload]);
    if finding.is_accepted {
        return page.wrap("    ", &say(lang, texts::accepted(&id)));
    }
    let field = |page: &mut Page, name: orrery_i18n::Texts, text: &str| {
        page.wrap(&format!("    {:<8} ", word(lang, name)), text);
    };
    page.wrap("    ", &finding.explanation);
    field(page, texts::SEEN, &finding.evidence);
    field(page, texts::ASSUMED, assumed(finding));
    page.wrap("    ", &finding.advice);
    if let Some(proposal) = &finding.proposal {
        field(page, texts::CHANGE, &proposal.summary);
        field(page, texts::PLACE, &other_file(finding, proposal).unwrap_or_default());
        page.line("");
        diff(proposal).lines().for_each(|line| page.line(&format!("      {line}")));
        page.line("");
        let compared = comparison(report, finding, proposal);
        if compared.is_some() {
            page.wrap("    ", &(lang.stress_same_seeds(finding.worst.disruption) + ":"));
        }
        for (name, row) in compared.into_iter().flatten() {
            page.wrap(&format!("      {:<6} {}  ", word(lang, name), marks(row)), &row.verdict);
        }
        consequences(proposal).into_iter().for_each(|(name, text)| field(page, name, text));
    }
    field(page, texts::NAME, &id);
}
