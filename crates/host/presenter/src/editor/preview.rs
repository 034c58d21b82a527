//! The preview of a fix: the new text, and how it differs from the old one.

use std::sync::Arc;

use super::{Reviewer, caret};
use crate::context::Context;
use orrery_i18n::shorten;
use orrery_protocol::host::Change;
use orrery_report::DiffLine;
use orrery_view::review::{FixChoice, FixPreview, FixRequest};

/// Maximum number of lines of a preview.
const LINES_MAX: usize = 400;
/// Maximum number of characters shown of a line.
const LINE_MAX: usize = 200;
/// The number of unchanged lines on each side of a change.
const CONTEXT: usize = 2;

impl Reviewer {
    /// Returns what a fix would make of the text in the request, which was checked last.
    pub(crate) fn preview_fix(&mut self, cx: Context<'_>, request: FixRequest) -> Change {
        let file = &request.file;
        let mut labels = Vec::new();
        let text = match &request.choice {
            _ if cx.hides_causes => None,
            Some(choice) => self.fixed_by(choice, &file.text),
            None => {
                let fixed = self.fix_all(cx.session, file);
                labels = fixed.labels;
                labels.dedup();
                Some(fixed.text).filter(|text| *text != file.text)
            }
        };
        let new = text.as_deref().unwrap_or(&file.text);
        let same = file.text.lines().zip(new.lines()).take_while(|(old, new)| old == new);
        let line = same.count() as u32 + 1;
        let mut diff = diff(&file.text, new);
        let omitted = diff.len().saturating_sub(LINES_MAX);
        diff.truncate(LINES_MAX);
        let preview = FixPreview { request, text, labels, diff, omitted, line };
        Change::FixPreview(Arc::new(preview))
    }

    fn fixed_by(&self, choice: &FixChoice, text: &str) -> Option<String> {
        let findings = self.findings.iter();
        let here = findings.filter(|it| caret(it.at.span.from) == choice.at);
        let fix = here.flat_map(|it| &it.fixes).find(|fix| fix.label[0] == choice.label)?;
        fix.apply(text, &choice.values)
    }
}

/// Returns the changed lines with their context. The sign `⋮` stands for the lines in between.
fn diff(old: &str, new: &str) -> Vec<DiffLine> {
    let old: Vec<&str> = old.lines().collect();
    let new: Vec<&str> = new.lines().collect();
    let mut lines = Vec::new();
    let mut add = |sign: char, texts: &[&str]| {
        for text in texts {
            let mut line = DiffLine::default();
            line.sign = sign;
            line.text = shorten(text, LINE_MAX);
            lines.push(line);
        }
    };
    let blocks = orrery_diff::blocks(&old, &new);
    for (at, hunk) in orrery_diff::hunks(&blocks, CONTEXT).into_iter().enumerate() {
        if at > 0 {
            add('⋮', &[""]);
        }
        for block in hunk {
            if block.same {
                add(' ', &old[block.old]);
            } else {
                add('-', &old[block.old]);
                add('+', &new[block.new]);
            }
        }
    }
    lines
}
