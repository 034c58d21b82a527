//! *Fix all*: the certain fixes, in rounds. One round makes all edits of fields together.

use crate::checker::Purpose;
use crate::repair::Repair;
use crate::trial::{self, Checked};
use crate::{Checker, Finding, Fix, FixedText, Server, TextFinding};

/// How often the text is checked again.
const ROUNDS_MAX: usize = 24;

/// A text after one round.
struct Round {
    fixed: FixedText,
    findings: Vec<Finding>,
}

impl Checker {
    /// Applies the certain fixes, and those that they bring to light.
    pub fn fix_all(&mut self, text: &str, server: &mut dyn Server) -> FixedText {
        let mut fixed = FixedText { text: text.to_owned(), labels: Vec::new() };
        let mut findings = self.find(text, server, Purpose::Fixing);
        for _ in 0..ROUNDS_MAX {
            let round = self.round(&fixed.text, &findings, server).or_else(|| {
                // Some fix fails, or disturbs another.
                trial::retain_fixes(&mut findings, &fixed.text, server);
                findings.retain(|it| certain(it).is_some());
                self.round(&fixed.text, &findings, server)
                    .or_else(|| self.round(&fixed.text, findings.get(..1)?, server))
            });
            let Some(round) = round else { break };
            fixed.text = round.fixed.text;
            fixed.labels.extend(round.fixed.labels);
            findings = round.findings;
            if findings.iter().all(|it| certain(it).is_none()) {
                break;
            }
        }
        fixed
    }

    /// Makes the first certain fix, with the others if they all edit fields. Returns `None` if
    /// they fail their trial.
    fn round(&mut self, text: &str, all: &[Finding], server: &mut dyn Server) -> Option<Round> {
        let mut chosen: Vec<(&Finding, &Fix)> =
            all.iter().filter_map(|it| Some((it, certain(it)?))).collect();
        let mut repair = chosen.first()?.1.repair.clone();
        if let Repair::Documents(together) = &mut repair {
            together.clear();
            chosen.retain(|(_, fix)| match &fix.repair {
                Repair::Documents(edits) => {
                    together.extend_from_slice(edits);
                    true
                }
                _ => false,
            });
        } else {
            // An edit of lines holds only for the checked text, and outdates all others.
            chosen.truncate(1);
        }
        let new = repair.apply_keeping_line_ends(text, &[])?;
        let findings = self.find(&new, server, Purpose::Fixing);
        let before = Checked::new(text, all);
        let after = Checked::new(&new, &findings);
        if after.has_caused(&repair, &before)
            || chosen.iter().any(|it| after.still_has(it.0, &before))
        {
            return None;
        }
        let label = |(finding, fix): (&Finding, &Fix)| {
            [0, 1].map(|at| format!("{} → {}", finding.sentence()[at], fix.label[at]))
        };
        let labels = chosen.into_iter().map(label).collect();
        Some(Round { fixed: FixedText { text: new, labels }, findings })
    }
}

fn certain(finding: &Finding) -> Option<&Fix> {
    finding.fixes.iter().find(|it| it.is_certain)
}
