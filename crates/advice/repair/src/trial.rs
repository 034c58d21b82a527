//! Trials of fixes: the finding must be gone, and the fix must cause no other.
//!
//! A fix is tried on the documents that it changes, and on the whole text only if the cluster
//! decides. Invariant: the trials of one check read a bounded amount of text.

use orrery_rules::Severity;

use crate::checker::Purpose;
use crate::repair::Repair;
use crate::{Checker, Finding, Offline, Server, text};

/// The bytes after which no further fix is tried, or offered.
const BYTES_MAX: usize = 96 * 1024;

/// A text and its findings, before or after a fix.
pub(crate) struct Checked<'a> {
    text: &'a str,
    lines: Vec<&'a str>,
    findings: &'a [Finding],
}

impl<'a> Checked<'a> {
    pub(crate) fn new(text: &'a str, findings: &'a [Finding]) -> Self {
        Self { text, lines: text.lines().collect(), findings }
    }

    fn line(&self, finding: &Finding) -> &'a str {
        self.lines.get(text::row_of(finding.at.span)).copied().unwrap_or_default()
    }

    /// Returns whether a finding of an earlier text is still there.
    pub(crate) fn still_has(&self, finding: &Finding, before: &Self) -> bool {
        let first =
            self.findings.partition_point(|it| it.at.span.from.line < finding.at.span.from.line);
        let on_line = self.findings[first..].iter();
        let mut on_line =
            on_line.take_while(|it| it.at.span.from.line == finding.at.span.from.line);
        on_line.any(|it| it.headline == finding.headline)
            && self.line(finding).trim() == before.line(finding).trim()
    }

    /// Returns whether a fix has written something that is wrong. A finding about a word that the
    /// user wrote was only hidden before.
    pub(crate) fn has_caused(&self, repair: &Repair, before: &Self) -> bool {
        let is_of_fix = |finding: &Finding| {
            let before_end = self
                .line(finding)
                .chars()
                .take(finding.at.span.to.column.saturating_sub(1) as usize);
            let marked: String =
                before_end.skip(finding.at.span.from.column.saturating_sub(1) as usize).collect();
            let word = marked.split_whitespace().last().unwrap_or_default();
            !before.text.contains(word.trim_matches(['"', '\'', ':']))
        };
        matches!(repair, Repair::Lines(_) | Repair::Documents(_))
            && self.findings.iter().any(|it| it.severity != Severity::Info && is_of_fix(it))
    }
}

/// Removes the fixes that fail their trial. The rules try their own, and a form lacks its values.
pub(crate) fn retain_fixes(findings: &mut [Finding], text: &str, server: &mut dyn Server) {
    if findings.iter().all(|it| it.fixes.is_empty() || it.is_of_rule()) {
        return;
    }
    let text = &text::normalize(text);
    let mut trials = Trials { text, parts: text::split(text), server, bytes: 0 };
    for finding in findings.iter_mut().filter(|it| !it.is_of_rule()) {
        let mut fixes = std::mem::take(&mut finding.fixes);
        fixes.retain(|fix| !fix.fields.is_empty() || trials.passes(finding, &fix.repair));
        finding.fixes = fixes;
    }
}

struct Trials<'a> {
    text: &'a str,
    parts: Vec<&'a str>,
    server: &'a mut dyn Server,
    /// How much text was checked.
    bytes: usize,
}

impl Trials<'_> {
    fn passes(&mut self, finding: &Finding, repair: &Repair) -> bool {
        if self.bytes >= BYTES_MAX {
            return false;
        }
        let Some(fixed) = repair.apply_keeping_line_ends(self.text, &[]) else { return false };
        let (old, new) = self.changed_parts(&fixed);
        self.bytes += old.len() + new.len();
        let offline = find(&old, &mut Offline);
        let is_same = |it: &&Finding| {
            it.headline == finding.headline && it.at.original == finding.at.original
        };
        if let Some(local) = offline.iter().find(is_same) {
            return resolves(local, repair, &old, &new, &mut Offline);
        }
        self.bytes += fixed.len();
        resolves(finding, repair, self.text, &fixed, self.server)
    }

    /// Returns the parts that a fix has changed, as they were and as they are.
    fn changed_parts(&self, fixed: &str) -> (String, String) {
        let mut old = &self.parts[..];
        let parts = text::split(fixed);
        let mut new = &parts[..];
        while old.len().min(new.len()) > 1 && old[0] == new[0] {
            old = &old[1..];
            new = &new[1..];
        }
        while old.len().min(new.len()) > 1 && old.last() == new.last() {
            old = &old[..old.len() - 1];
            new = &new[..new.len() - 1];
        }
        (old.concat(), new.concat())
    }
}

fn find(text: &str, server: &mut dyn Server) -> Vec<Finding> {
    Checker::default().find(text, server, Purpose::Fixing)
}

fn resolves(
    finding: &Finding,
    repair: &Repair,
    old: &str,
    new: &str,
    server: &mut dyn Server,
) -> bool {
    let findings = find(new, server);
    let before = Checked::new(old, &[]);
    let after = Checked::new(new, &findings);
    !after.still_has(finding, &before) && !after.has_caused(repair, &before)
}
