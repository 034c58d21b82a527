//! A lesson's Markdown, in the subset that docs/lessons.md describes, and its conversion to HTML.
//!
//! Invariant: every character of a lesson reaches a page through `escape`.

const FENCE: &str = "```";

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

pub enum Block {
    Paragraph(String),
    Item(String),
    Code(String),
}

impl Block {
    pub fn text(&self) -> &str {
        let (Self::Paragraph(text) | Self::Item(text) | Self::Code(text)) = self;
        text
    }
}

impl<'a> Text<'a> {
    pub fn parse(markdown: &'a str) -> Self {
        let mut text = Self::default();
        let mut lines = markdown.lines();
        // Whether the next line continues a paragraph or a list item.
        let mut is_open = false;
        while let Some(line) = lines.next() {
            let (heading, words) = (line.trim_start_matches('#').trim(), line.trim());
            let was_open = std::mem::take(&mut is_open);
            if line.starts_with(FENCE) {
                let code: Vec<_> = lines.by_ref().take_while(|it| !it.starts_with(FENCE)).collect();
                text.blocks().push(Block::Code(code.join("\n")));
            } else if line.starts_with("# ") {
                text.title = heading;
            } else if let Some(step) = text.steps.last_mut().filter(|_| line.starts_with("###")) {
                step.parts.push((heading, Vec::new()));
            } else if line.starts_with("##") {
                text.steps.push(Step { heading, blocks: Vec::new(), parts: Vec::new() });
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
    escape(&line.replace('`', ""))
}

/// Converts a line in which backticks mark code.
pub fn inline(line: &str) -> String {
    let span = |(at, part): (usize, &str)| match at % 2 {
        0 => escape(part),
        _ => format!("<code>{}</code>", escape(part)),
    };
    line.split('`').enumerate().map(span).collect()
}

/// Converts paragraphs, lists and code blocks.
pub fn prose(blocks: &[Block]) -> String {
    let block = |block: &Block| match block {
        Block::Paragraph(text) => format!("<p>{}</p>\n", inline(text)),
        Block::Item(text) => format!("<ul><li>{}</li></ul>\n", inline(text)),
        Block::Code(code) => format!("<pre tabindex=\"0\"><code>{}</code></pre>\n", escape(code)),
    };
    // Adjacent items form one list.
    blocks.iter().map(block).collect::<String>().replace("</ul>\n<ul>", "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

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
