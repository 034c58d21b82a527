//! A lesson's Markdown, in the subset of docs/reference/lesson-format.md, and its HTML.
//!
//! Invariant: every character of a lesson reaches a page through `escape`.

use orrery_bundle::fence::{Fences, Line};
use orrery_bundle::prose::{Inline, cells, inlines, is_rule};

/// A lesson's text in one language.
#[derive(Default)]
pub struct Text<'a> {
    pub title: &'a str,
    pub summary: Vec<Block>,
    pub steps: Vec<Step<'a>>,
}

pub struct Step<'a> {
    pub heading: &'a str,
    pub blocks: Vec<Block>,
    /// The name and content of each `###` part.
    pub parts: Vec<(&'a str, Vec<Block>)>,
}

#[derive(Clone)]
pub enum Block {
    Paragraph(String),
    Item(String),
    Row(String),
    Code(String),
}

impl Block {
    pub fn text(&self) -> &str {
        let (Self::Paragraph(text) | Self::Item(text) | Self::Row(text) | Self::Code(text)) = self;
        text
    }
}

impl<'a> Text<'a> {
    pub fn parse(markdown: &'a str) -> Self {
        let mut text = Self::default();
        let mut lines = markdown.lines();
        let mut fences = Fences::default();
        // Whether the next line continues a paragraph or a list item.
        let mut is_open = false;
        while let Some(line) = lines.next() {
            let heading = line.trim_start_matches('#').trim();
            let words = line.trim();
            let was_open = std::mem::take(&mut is_open);
            if fences.read(line) != Line::Prose {
                let within =
                    lines.by_ref().take_while(|it| matches!(fences.read(it), Line::Code(_)));
                let code: Vec<_> = within.collect();
                text.blocks().push(Block::Code(code.join("\n")));
            } else if line.starts_with("# ") {
                text.title = heading;
            } else if let Some(step) = text.steps.last_mut().filter(|_| line.starts_with("###")) {
                step.parts.push((heading, Vec::new()));
            } else if line.starts_with("##") {
                text.steps.push(Step { heading, blocks: Vec::new(), parts: Vec::new() });
            } else if cells(words).is_some() {
                text.blocks().push(Block::Row(words.to_owned()));
            } else if !words.is_empty() {
                is_open = true;
                let blocks = text.blocks();
                match (line.strip_prefix("- "), blocks.last_mut()) {
                    (Some(item), _) => blocks.push(Block::Item(item.trim().to_owned())),
                    (None, Some(Block::Paragraph(last) | Block::Item(last))) if was_open => {
                        last.extend([" ", words]);
                    }
                    (None, _) => blocks.push(Block::Paragraph(words.to_owned())),
                }
            }
        }
        text
    }

    /// Returns the summary, or else the lesson's first paragraph.
    pub fn description(&self) -> &str {
        let first_step = self.steps.iter().take(1).flat_map(|step| &step.blocks);
        self.summary.iter().chain(first_step).next().map_or("", Block::text)
    }

    /// Returns the blocks below the last heading.
    fn blocks(&mut self) -> &mut Vec<Block> {
        let Some(step) = self.steps.last_mut() else { return &mut self.summary };
        step.parts.last_mut().map_or(&mut step.blocks, |(_, blocks)| blocks)
    }
}

/// Escapes text for an element's content or a quoted attribute.
pub fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// Converts a line for a place that allows no elements, such as `<title>`.
pub fn plain(line: &str) -> String {
    let text = |(part, _): (Inline<'_>, bool)| {
        let (Inline::Text(text) | Inline::Code(text) | Inline::Link { text, .. }) = part;
        escape(text)
    };
    inlines(line).into_iter().map(text).collect()
}

/// Converts a line with code, bold and links.
pub fn inline(line: &str) -> String {
    let span = |(part, is_bold): (Inline<'_>, bool)| {
        let html = match part {
            Inline::Text(text) => escape(text),
            Inline::Code(code) => format!("<code>{}</code>", escape(code)),
            Inline::Link { text, url } => {
                format!("<a href=\"{}\">{}</a>", escape(url), escape(text))
            }
        };
        if is_bold { format!("<strong>{html}</strong>") } else { html }
    };
    inlines(line).into_iter().map(span).collect()
}

/// Converts paragraphs, lists, tables and code blocks.
pub fn prose(blocks: &[Block]) -> String {
    let is_rule_at = |at: usize| match blocks.get(at) {
        Some(Block::Row(row)) => cells(row).is_some_and(|cells| is_rule(&cells)),
        _ => false,
    };
    let block = |(at, block): (usize, &Block)| match block {
        Block::Paragraph(text) => format!("<p>{}</p>\n", inline(text)),
        Block::Item(text) => format!("<ul><li>{}</li></ul>\n", inline(text)),
        Block::Row(_) if is_rule_at(at) => String::new(),
        Block::Row(row) => {
            let tag = if is_rule_at(at + 1) { "th" } else { "td" };
            let cell = |text: &str| format!("<{tag}>{}</{tag}>", inline(text));
            let cells: String = cells(row).into_iter().flatten().map(cell).collect();
            format!("<table><tr>{cells}</tr></table>\n")
        }
        Block::Code(code) => format!("<pre tabindex=\"0\"><code>{}</code></pre>\n", escape(code)),
    };
    // Adjacent items form one list, and adjacent rows one table.
    let html: String = blocks.iter().enumerate().map(block).collect();
    html.replace("</ul>\n<ul>", "\n").replace("</table>\n<table>", "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_bold_and_links_are_converted_and_escaped() {
        let text = Text::parse("## S\n| **a** |\n|---|\n| [<b>](https://c/\"d) |");
        assert_eq!(
            prose(&text.steps[0].blocks),
            "<table><tr><th><strong>a</strong></th></tr>\n\
             <tr><td><a href=\"https://c/&quot;d\">&lt;b&gt;</a></td></tr></table>\n"
        );
    }

    #[test]
    fn paragraphs_lists_and_code_are_converted() {
        let text =
            Text::parse("# T\n## S\na\n`b`\n\n- c\n  d\n- e\n```yaml\n## f\n\n- `g`\n```\nh");
        assert_eq!((text.title, text.description(), text.steps.len()), ("T", "a `b`", 1));
        assert_eq!(
            prose(&text.steps[0].blocks),
            "<p>a <code>b</code></p>\n<ul><li>c d</li>\n<li>e</li></ul>\n\
             <pre tabindex=\"0\"><code>## f\n\n- `g`</code></pre>\n<p>h</p>\n"
        );
    }
}
