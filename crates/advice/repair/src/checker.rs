//! Runs the checks in order, and keeps one finding for each cause.

use std::collections::BTreeSet;

use orrery_finding_texts::repair as say;
use orrery_manifest::{
    BYTES_MAX, Diagnoser, Diagnostic, Document, Issue, Span, SyntaxError, artifacts, read,
};
use orrery_rules::Severity;
use orrery_sim::SharedSort;

use crate::indentation::{self, Reading};
use crate::repair::Repair;
use crate::{
    Finding, Fix, Offline, Server, TextFinding, object, paste, syntax, template, text, trial,
};

/// The most documents in which corrections are tried out.
const EXPLAINED_MAX: usize = 3;

/// What the findings of a text are for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The user reads the first few.
    Showing,
    /// All that is refused is fixed, so the rules do not matter.
    Fixing,
}

impl Purpose {
    pub(crate) const fn findings_max(self) -> usize {
        match self {
            Self::Showing => 100,
            Self::Fixing => 10_000,
        }
    }
}

/// Checks a text that is being edited. Reusing it between calls is faster.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    diagnoser: Diagnoser,
}

/// The text from one `---` to the next.
pub(crate) struct Part<'a> {
    pub(crate) index: usize,
    /// The row of the file at which it starts.
    pub(crate) row: usize,
    pub(crate) text: &'a str,
    pub(crate) lines: Vec<&'a str>,
    pub(crate) documents: Vec<Document>,
    pub(crate) error: Option<SyntaxError>,
    /// Whether it is an image profile, which is not for the cluster.
    is_profile: bool,
}

/// A finding that stands for the others at its rows, and is an error if one of them is.
pub(crate) struct RootCause {
    pub(crate) finding: Finding,
    pub(crate) rows: Vec<usize>,
    /// Whether it also stands for those in the rest of the documents.
    pub(crate) explains_document: bool,
}

impl Part<'_> {
    /// Converts a span of the part into one of the file.
    pub(crate) fn in_file(&self, mut span: Span) -> Span {
        span.from.line += self.row as u32;
        span.to.line += self.row as u32;
        span
    }
}

pub(crate) fn is_profile(part: &str) -> bool {
    part.lines().any(|line| {
        line.starts_with("apiVersion:") && line.contains("orrery.sim/")
            || line.starts_with("kind: ImageProfile")
    })
}

fn parts(text: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let mut row = 0;
    for (index, text) in text::split(text).into_iter().enumerate() {
        let (mut documents, mut error) = read(text);
        let is_profile = is_profile(text) || documents.iter().any(Document::is_profile);
        if is_profile {
            documents.clear();
            error = None;
        }
        let lines = text.lines().collect();
        parts.push(Part { index, row, text, lines, documents, error, is_profile });
        row += parts[index].lines.len();
    }
    parts
}

fn part_at<'a>(parts: &'a [Part<'a>], row: usize) -> &'a Part<'a> {
    &parts[parts.partition_point(|part| part.row <= row) - 1]
}

impl Checker {
    /// Returns the findings of a text in source order. Image profiles in it are skipped.
    pub fn check(&mut self, text: &str, server: &mut dyn Server) -> Vec<Finding> {
        let mut findings = self.find(text, server, Purpose::Showing);
        trial::retain_fixes(&mut findings, text, server);
        findings
    }

    /// Returns the findings with fixes that were not tried.
    pub(crate) fn find(
        &mut self,
        text: &str,
        server: &mut dyn Server,
        purpose: Purpose,
    ) -> Vec<Finding> {
        if text.len() > BYTES_MAX {
            return vec![Finding::error(text::row_span(text, 0), say::TOO_LARGE.into())];
        }
        let text = &text::normalize(text);
        if let Some(finding) = paste::gutter::check(text).or_else(|| paste::wrapper::check(text)) {
            return vec![finding];
        }
        let parts = &parts(text);
        let part_of = |span: Span| part_at(parts, text::row_of(span));
        let mut diagnostics = self.diagnoser.diagnose(text);
        diagnostics.retain(|it| !part_of(it.span).is_profile);
        let mut findings = object::check(parts, &diagnostics, server, purpose);
        let lines: Vec<&str> = text.lines().collect();
        findings.extend(diagnostics.iter().filter_map(|it| remark(it, &lines)));
        let errors =
            parts.iter().filter_map(|it| Some(syntax::unexplained(it, it.error.as_ref()?)));
        findings.extend(errors.take(Purpose::Showing.findings_max()));

        let found = artifacts::find(text);
        let mut causes = Vec::new();
        for cause in
            template::check(text, &found).into_iter().chain(paste::characters::check(&found))
        {
            causes.push(cause.absorb(parts, &mut findings));
        }
        for cause in check_layout(text, parts, &diagnostics, &findings) {
            causes.push(cause.absorb(parts, &mut findings));
        }
        causes.append(&mut findings);
        for accepted in causes.iter_mut().filter(|it| it.severity != Severity::Error) {
            accepted.fixes.iter_mut().for_each(|fix| fix.is_certain = false);
        }
        causes.shared_sort_by_key(|it| it.severity);
        causes.truncate(purpose.findings_max());
        causes.shared_sort_by_key(|it| it.at.span.from);
        causes
    }
}

/// Returns the first error, if copying or an editor has caused it. Its sentence quotes no value.
pub fn paste_error(text: &str) -> Option<Finding> {
    let findings = Checker::default().find(text, &mut Offline, Purpose::Fixing);
    let first = findings.into_iter().find(|it| it.severity == Severity::Error)?;
    let is_of_paste = matches!(
        first.fixes.first()?.repair,
        Repair::RemoveGutter
            | Repair::KeepManifests
            | Repair::ReplaceCharacters
            | Repair::RestoreIndentation
    );
    (is_of_paste || first.headline == say::TABS.into()).then_some(first)
}

impl RootCause {
    /// Removes the findings that this one explains.
    fn absorb(self, parts: &[Part], findings: &mut Vec<Finding>) -> Finding {
        let Self { mut finding, rows, explains_document } = self;
        let touched = rows.iter().map(|row| part_at(parts, *row));
        let explained = touched.filter(|part| explains_document || part.error.is_some());
        let explained: BTreeSet<usize> = explained.map(|part| part.index).collect();
        findings.retain(|other| {
            let row = text::row_of(other.at.span);
            let is_explained =
                explained.contains(&part_at(parts, row).index) || rows.contains(&row);
            if is_explained && other.severity > finding.severity {
                finding.severity = other.severity;
                finding.at.original.clone_from(&other.at.original);
                finding.at.refusal.clone_from(&other.at.refusal);
            }
            !is_explained
        });
        finding
    }
}

/// Returns the faults of lines and indentation that explain some of `findings`.
fn check_layout(
    text: &str,
    parts: &[Part],
    diagnostics: &[Diagnostic],
    findings: &[Finding],
) -> Vec<RootCause> {
    let part_of = |span: Span| part_at(parts, text::row_of(span));
    let faulty = findings.iter().filter(|it| it.severity != Severity::Info);
    let faulty: BTreeSet<usize> = faulty.map(|it| part_of(it.at.span).index).collect();
    let misfits: Vec<&Diagnostic> = diagnostics.iter().filter(|it| is_malformed(it)).collect();
    let misfits_in = |part: &Part| -> Vec<usize> {
        let own = misfits.iter().filter(|it| part_of(it.span).index == part.index);
        own.map(|it| text::row_of(it.span) - part.row).collect()
    };
    let mut malformed: Vec<&Part> = faulty.iter().map(|index| &parts[*index]).collect();
    malformed.retain(|part| part.error.is_some() || !misfits_in(part).is_empty());
    if let Some(cause) = syntax::check_lines(text, &malformed) {
        return vec![cause];
    }
    let tried = malformed.iter().take(EXPLAINED_MAX);
    let slips: Vec<RootCause> =
        tried.filter_map(|part| syntax::explain(part, &misfits_in(part))).collect();
    if slips.iter().flat_map(|it| &it.finding.fixes).any(|fix| fix.is_certain) {
        return slips;
    }
    // Under an old `apiVersion`, a document without indentation shows no misfit.
    let mut suspects: Vec<&Part> = faulty.iter().map(|index| &parts[*index]).collect();
    suspects.retain(|part| is_flat(part) || malformed.iter().any(|it| it.index == part.index));
    let lost = lost_indentation(text, &suspects);
    // A line that the schema cannot place may only lack a space.
    if lost.as_ref().is_some_and(|it| it.finding.fixes.is_empty())
        && let Some(cause) = syntax::check_lines(text, &suspects)
    {
        return vec![cause];
    }
    let lost =
        lost.filter(|it| !it.finding.fixes.is_empty() || suspects.iter().any(|it| is_flat(it)));
    lost.map_or(slips, |cause| vec![cause])
}

/// Returns whether a part has at most two depths of indentation.
fn is_flat(part: &Part) -> bool {
    let lines = part.text.lines().filter(|line| text::is_content(line));
    lines.map(text::indent).collect::<BTreeSet<_>>().len() <= 2
}

fn is_malformed(diagnostic: &Diagnostic) -> bool {
    match diagnostic.issue {
        Issue::DuplicateKey(_) | Issue::NotRead => true,
        Issue::UnknownKind { .. } | Issue::Syntax(_) => false,
        _ => diagnostic.severity == orrery_manifest::Severity::Error,
    }
}

/// Returns the finding for a diagnostic that does not keep the text from being applied.
fn remark(diagnostic: &Diagnostic, lines: &[&str]) -> Option<Finding> {
    let warning = |sentence| Finding::warning(diagnostic.span, sentence);
    Some(match &diagnostic.issue {
        Issue::NotRead => warning(say::NOT_READ.into()),
        Issue::DuplicateKey(key) => {
            let fixes = Vec::from_iter(syntax::missing_dash(lines, text::row_of(diagnostic.span)));
            warning(say::duplicate_key(key)).quoting(&diagnostic.issue).with_choice(fixes)
        }
        Issue::NotServed(kind) => warning(say::not_served(kind)),
        Issue::NotSimulated(kind) => {
            Finding { severity: Severity::Info, ..warning(say::not_simulated(kind)) }
        }
        _ => return None,
    })
}

fn lost_indentation(text: &str, malformed: &[&Part]) -> Option<RootCause> {
    malformed.first()?;
    let at = |line: u32, sentence| {
        Finding::warning(text::row_span(text, line.saturating_sub(1) as usize), sentence)
    };
    let finding = match indentation::read(text) {
        Reading::Intact => return None,
        Reading::Restored { line, .. } => at(line, say::LOST_INDENTATION.into())
            .with(Fix::new(say::INDENT.into(), Repair::RestoreIndentation)),
        Reading::Unreadable { line } => at(line, say::unreadable_indentation(line)),
        Reading::Ambiguous { line, key, parents } => {
            let parents: Vec<&str> =
                parents.iter().map(|it| if it.is_empty() { "." } else { it }).collect();
            let mut finding = at(line, say::ambiguous_indentation(line, &key, &parents.join(", ")));
            for (index, parent) in parents.into_iter().enumerate() {
                let label =
                    if parent == "." { say::MOVE_TO_TOP.into() } else { say::move_to(parent) };
                finding.fixes.push(Fix::new(label, Repair::ChooseParent(index)).uncertain());
            }
            finding
        }
    };
    let rows = malformed.iter().map(|part| part.row).collect();
    Some(RootCause { finding, rows, explains_document: true })
}
