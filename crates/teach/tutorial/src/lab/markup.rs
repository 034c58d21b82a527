//! Finds the blocks in the text of a lab, and translates the platform's marks into ours.
//!
//! The marks follow their code, as in `` `ls`{{exec}} ``, so a Markdown parser does not see them.

use orrery_view::tutorial::{BLOCKS_MAX, Block};

use super::platform::WORKER;
use crate::text::{capture, clean, patterns};

/// These characters enclose a block's index in the Markdown. Unicode reserves them for private use.
const OPENING: char = '\u{e000}';
const CLOSING: char = '\u{e001}';
/// Maximum number of characters of a block's lead.
const LEAD_MAX: usize = 300;
/// Maximum number of bytes of a mark.
const MARK_MAX: usize = 80;

patterns! {
    /// The start of a fence, perhaps in a list or a quotation.
    FENCE = r"^([ \t>]*(?:(?:[-*+]|\d+[.)]) +)?)(`{3,}|~{3,})[ \t]*([\w+-]*)[^`]*$";
    FILE_NAME = r#"data-filename=["']([^"'\s,]+)"#;
    TAG = r"</?[a-zA-Z][^<>]*>";
    CODE_TAG = r"</?code[^<>]*>";
}

/// A text whose blocks have been taken out.
#[derive(Default)]
pub struct Markup {
    /// In place of each block stands its index, between U+E000 and U+E001.
    pub markdown: String,
    pub blocks: Vec<LabBlock>,
}

pub struct LabBlock {
    pub block: Block,
    /// The line of its code in the text, from 1.
    pub line: usize,
    /// Whether it stands within a sentence.
    pub is_inline: bool,
    /// Whether it is within `<details>`, as a solution is.
    pub is_folded: bool,
}

impl Markup {
    pub(super) fn parse(text: &str) -> Self {
        let text = text.replace([OPENING, CLOSING], "");
        let mut scanner =
            Scanner { rest: &text, line: 1, folds: 0, is_pre_open: false, found: Self::default() };
        while let Some(next) = scanner.rest.chars().next() {
            let has_room = scanner.found.blocks.len() < BLOCKS_MAX;
            if !has_room || scanner.code().is_none() {
                scanner.note_fold();
                scanner.copy(next.len_utf8());
            }
        }
        scanner.found
    }
}

/// Returns our marks for the words between `{{` and `}}`.
fn marks_of(mark: &str) -> String {
    let mut words = mark.split_whitespace();
    if !matches!(words.next(), Some("exec" | "execute")) {
        return String::new();
    }
    let option = |word: &str| match word {
        "interrupt" | "ctrl-seq" => Some(" interrupt".to_owned()),
        "HOST2" => Some(format!(" on={WORKER}")),
        _ => Some(format!(" terminal={}", word.strip_prefix('T')?.parse::<u8>().ok()?)),
    };
    std::iter::once("exec".to_owned()).chain(words.filter_map(option)).collect()
}

/// Returns the mark with which a text begins, and its length with the braces.
fn mark_at(text: &str) -> Option<(&str, usize)> {
    let inside = text.trim_start_matches([' ', '\t']).strip_prefix("{{")?;
    let end = inside.bytes().take(MARK_MAX).position(|byte| matches!(byte, b'}' | b'\n'))?;
    let after = inside[end..].strip_prefix("}}")?;
    Some((&inside[..end], text.len() - after.len()))
}

struct Scanner<'a> {
    rest: &'a str,
    line: usize,
    /// The number of open `<details>`.
    folds: usize,
    /// Whether a `<pre>` has no end, so that no later one has either.
    is_pre_open: bool,
    found: Markup,
}

impl Scanner<'_> {
    fn skip(&mut self, len: usize) {
        self.line += self.rest[..len].matches('\n').count();
        self.rest = &self.rest[len..];
    }

    fn copy(&mut self, len: usize) {
        self.found.markdown += &self.rest[..len];
        self.skip(len);
    }

    fn note_fold(&mut self) {
        if self.rest.starts_with("<details") {
            self.folds += 1;
        } else if self.rest.starts_with("</details") {
            self.folds = self.folds.saturating_sub(1);
        }
    }

    /// Takes the code that begins here, if there is any.
    fn code(&mut self) -> Option<()> {
        self.fence().or_else(|| self.span()).or_else(|| self.pre())
    }

    /// Takes the mark that follows some code, and returns ours.
    fn mark(&mut self) -> String {
        let (mark, len) = mark_at(self.rest).unwrap_or_default();
        self.skip(len);
        marks_of(mark)
    }

    fn fence(&mut self) -> Option<()> {
        if !self.found.markdown.is_empty() && !self.found.markdown.ends_with('\n') {
            return None;
        }
        let (first, body) = self.rest.split_once('\n')?;
        let parts = FENCE.captures(first).filter(|_| first.contains(['`', '~']))?;
        let margin = &parts[1];
        let fence = &parts[2];
        // The platforms also accept a closing fence at the end of the code's last line.
        let (code, after) = body.split_once(fence).unwrap_or((body, ""));
        let after = after.trim_start_matches(['`', '~']);
        let unquoted = |line| match margin.contains('>') {
            true => str::trim_start(line).strip_prefix('>').unwrap_or(line),
            false => line,
        };
        let lines: Vec<&str> = code.lines().map(unquoted).collect();
        let line = self.line + 1;
        self.skip(self.rest.len() - after.len());
        let block = Block {
            language: parts[3].to_ascii_lowercase(),
            marks: self.mark(),
            text: lines.join("\n"),
            ..Block::default()
        };
        self.add(block, margin, line, false);
        Some(())
    }

    /// Takes code between backticks. Only with a mark to run it is it a block.
    fn span(&mut self) -> Option<()> {
        let inside = self.rest.strip_prefix('`')?.trim_start_matches('`');
        let opening = self.rest.len() - inside.len();
        let end = inside.find('`').unwrap_or(inside.len());
        let code = &inside[..end];
        let after = inside[end..].trim_start_matches('`');
        let whole = self.rest.len() - after.len();
        let marks = mark_at(after).map(|(mark, _)| marks_of(mark));
        if marks.is_none() && code.contains('\n') {
            self.copy(opening);
        } else if marks.is_none_or(|it| it.is_empty()) {
            self.copy(whole);
            self.mark();
        } else {
            let line = self.line;
            self.skip(whole);
            let text = code.trim().to_owned();
            let is_inline = !text.contains('\n');
            let block = Block { marks: self.mark(), text, ..Block::default() };
            self.add(block, "", line, is_inline);
        }
        Some(())
    }

    fn pre(&mut self) -> Option<()> {
        if self.is_pre_open || !self.rest.starts_with("<pre>") && !self.rest.starts_with("<pre ") {
            return None;
        }
        let element = self.rest.split_once("</pre>");
        self.is_pre_open = element.is_none();
        let (element, after) = element?;
        let (tag, code) = element.split_once('>').unwrap_or((element, ""));
        let code = CODE_TAG.replace_all(code, "");
        let text = code.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&");
        let line = self.line + 1;
        self.skip(self.rest.len() - after.len());
        let own = self.mark();
        let marks = capture(&FILE_NAME, tag).map_or(own, |name| format!("file={name}"));
        self.add(Block { marks, text, ..Block::default() }, "", line, false);
        Some(())
    }

    /// Returns the end of the paragraph before the next block.
    fn lead(&self) -> String {
        let before = self.found.markdown.trim_end();
        let end: Vec<char> =
            before.chars().rev().take_while(|c| *c != CLOSING).take(LEAD_MAX).collect();
        let end: String = end.into_iter().rev().collect();
        let paragraph = end.rsplit("\n\n").next().unwrap_or_default();
        TAG.replace_all(paragraph, "").replace(['`', '*'], "").trim().to_owned()
    }

    fn add(&mut self, mut block: Block, margin: &str, line: usize, is_inline: bool) {
        block.lead = self.lead();
        block.text = clean(&block.text).trim_matches('\n').to_owned();
        let index = self.found.blocks.len();
        self.found.markdown += &format!("{margin}{OPENING}{index}{CLOSING}");
        self.found.blocks.push(LabBlock { block, line, is_inline, is_folded: self.folds > 0 });
    }
}
