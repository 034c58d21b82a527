//! The lines that a proposal changes: for a reader, as a patch and as replacements.
//!
//! Invariant: none of them has a line that may hold a password.

use std::ops::Range;

use crate::patch;
use crate::proposal::Rewrite;
use orrery_diff::Block;
use orrery_finding_texts::stress::advice::ALSO_IN_FLAGS;
use orrery_lang::shorten;
use orrery_load::input::Input;
use orrery_report::{DiffLine, Replacement};

/// The most characters that a line of a change shows. JSON can have a whole file on one line.
const LINE_MAX: usize = 200;
/// The characters that such a line shows before its first difference.
const LEAD: usize = 40;

/// Returns whether a line may give a password to a key, a variable or an address.
fn may_have_password(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let words = ["passw", "token", "apikey", "api_key", "secretkey", "secret_key", "credential"];
    words.iter().any(|it| line.contains(it)) || line.contains("://") && line.contains('@')
}

/// One version of the file.
struct Side<'a> {
    input: &'a Input,
    /// The file's index among the sources; `None` for a chart's values or a kustomization.
    source: Option<usize>,
    lines: Vec<&'a str>,
}

impl Side<'_> {
    fn is_secret(&self, at: usize) -> bool {
        match self.source {
            Some(source) => self.input.is_secret_line(source, at as u32 + 1),
            None => may_have_password(self.lines[at]),
        }
    }

    /// Returns whether a line that does not change may be shown. Any value of a variable, a chart
    /// or a generator can be a password.
    fn is_safe_context(&self, at: usize) -> bool {
        let text = self.lines[at].trim_end();
        let has_value = text.contains("value:")
            || text.contains("\"value\"")
            || self.source.is_none() && !text.ends_with(':');
        !(has_value || self.is_secret(at) || may_have_password(text))
    }

    /// Returns the lines without the white space that has no meaning.
    fn trimmed(&self) -> Vec<&str> {
        let is_json = self.lines.first().is_some_and(|it| it.starts_with('{'));
        self.lines.iter().map(|it| if is_json { it.trim() } else { it.trim_end() }).collect()
    }

    fn shown(&self, sign: char, at: usize, skipped: usize) -> DiffLine {
        let line = self.lines[at].trim_end_matches(['\r', '\n']);
        let rest = (skipped > 0).then_some('…').into_iter().chain(line.chars().skip(skipped));
        filled!(DiffLine { sign: sign, text: shorten(&rest.collect::<String>(), LINE_MAX) })
    }
}

pub(crate) struct ChangedLines<'a> {
    rewrite: &'a Rewrite,
    old: Side<'a>,
    new: Side<'a>,
    blocks: Vec<Block>,
}

impl<'a> ChangedLines<'a> {
    pub(crate) fn new(rewrite: &'a Rewrite, old: &'a Input, new: &'a Input) -> Self {
        let source = old.sources.iter().position(|it| it.text == rewrite.file.text);
        let old = Side { input: old, source, lines: patch::lines(&rewrite.file.text) };
        let new = Side { input: new, source, lines: patch::lines(&rewrite.edited) };
        let mut blocks = orrery_diff::blocks(&old.lines, &new.lines);
        blocks.retain(|it| !it.same);
        Self { rewrite, old, new, blocks }
    }

    /// Returns the first line that changes, from 1.
    pub(crate) fn first(&self) -> u32 {
        self.blocks.first().map_or(1, |it| it.old.start as u32 + 1)
    }

    /// Returns the changed lines, each group after one line of context.
    pub(crate) fn diff(&self) -> Vec<DiffLine> {
        let mut lines = Vec::new();
        let blocks = orrery_diff::blocks(&self.old.trimmed(), &self.new.trimmed());
        for Block { old, new, .. } in blocks.into_iter().filter(|it| !it.same) {
            let context = old.start.checked_sub(1).filter(|at| self.old.is_safe_context(*at));
            lines.extend(context.map(|at| self.old.shown(' ', at, 0)));
            let skipped = self.common_start(&old, &new);
            for (sign, side, range) in [('-', &self.old, old), ('+', &self.new, new)] {
                let open = range.filter(|at| !side.is_secret(*at));
                lines.extend(open.map(|at| side.shown(sign, at, skipped)));
            }
        }
        lines
    }

    /// Returns the characters to leave out of one long line, so that its difference shows.
    fn common_start(&self, old: &Range<usize>, new: &Range<usize>) -> usize {
        match (&self.old.lines[old.clone()], &self.new.lines[new.clone()]) {
            ([old], [new]) if new.len().max(old.len()) > LINE_MAX => {
                let common = old.chars().zip(new.chars()).take_while(|(old, new)| old == new);
                common.count().saturating_sub(LEAD)
            }
            _ => 0,
        }
    }

    /// Returns whether the lines are those of a file that exists, and may all be shown.
    fn can_be_applied(&self) -> bool {
        let file = &self.rewrite.file;
        let is_split = self.old.input.sources.iter().filter(|it| it.name == file.name).count() > 1;
        let is_overridden = self.rewrite.directions.contains(&ALSO_IN_FLAGS.into());
        // A line also changes if it only gets an indent, a line end or a further field of JSON.
        let may_leak = |at: usize| match self.old.source {
            None if self.old.lines[at].ends_with('\n') => self.old.is_secret(at),
            _ => !self.old.is_safe_context(at),
        };
        let is_secret = |it: &Block| {
            it.old.clone().any(may_leak) || it.new.clone().any(|at| self.new.is_secret(at))
        };
        let is_whole_file = !(file.is_rendered || file.text.is_empty() || is_split);
        is_whole_file && !is_overridden && !self.blocks.iter().any(is_secret)
    }

    pub(super) fn patch(&self) -> String {
        let around =
            self.blocks.iter().flat_map(|it| [it.old.start.checked_sub(1), Some(it.old.end)]);
        let mut context = around.flatten().filter(|at| *at < self.old.lines.len());
        let is_safe =
            |at: usize| self.old.lines[at].trim().is_empty() || self.old.is_safe_context(at);
        if !self.can_be_applied() || !context.all(is_safe) {
            return String::new();
        }
        let Rewrite { file, edited, .. } = self.rewrite;
        patch::header(&file.name) + &patch::hunks(&file.text, edited, 1)
    }

    pub(super) fn replacements(&self) -> Vec<Replacement> {
        let replacement = |it: &Block| {
            filled!(Replacement {
                line: it.old.start as u32 + 1,
                removed: it.old.len() as u32,
                text: self.new.lines[it.new.clone()].concat(),
            })
        };
        if self.can_be_applied() { self.blocks.iter().map(replacement).collect() } else { vec![] }
    }
}
