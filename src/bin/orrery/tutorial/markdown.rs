//! Finds the code blocks of a Markdown file, as the page's script finds them in its HTML.

use orrery_view::tutorial::Block;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

use super::dialects::to_commonmark;

const LEAD_CHARS_MAX: usize = 300;

/// The code blocks of a file.
#[derive(Default)]
pub(super) struct Document {
    pub blocks: Vec<Block>,
    /// The line of each block's first line of code, from 1.
    pub lines: Vec<usize>,
    /// The commands in sentences that would change the cluster or watch it, with their lines.
    pub inline_commands: Vec<(usize, String)>,
}

pub(super) fn read(source: &str) -> Document {
    let source = to_commonmark(source);
    let line_ends: Vec<usize> = source.match_indices('\n').map(|(at, _)| at).collect();
    let mut reader = Reader::default();
    let mut info = String::new();
    let mut code: Option<String> = None;
    let mut code_line = 0;
    for (event, range) in Parser::new(&source).into_offset_iter() {
        let line = line_ends.partition_point(|end| *end < range.start) + 1;
        if let Event::Code(text) = &event
            && is_step(text)
        {
            reader.document.inline_commands.push((line, text.to_string()));
        }
        match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                code = Some(String::new());
                code_line = line + usize::from(kind.is_fenced());
                info = match kind {
                    CodeBlockKind::Fenced(info) => info.into_string(),
                    CodeBlockKind::Indented => String::new(),
                };
            }
            Event::End(TagEnd::CodeBlock) => {
                reader.add(&info, code.take().unwrap_or_default(), code_line);
                reader.last_end = line_ends.partition_point(|end| end + 1 < range.end) + 1;
            }
            Event::Text(text) | Event::Code(text) => match &mut code {
                Some(code) => code.push_str(&text.replace(super::dialects::LINE_GUARD, "")),
                None => reader.text(&text, line),
            },
            Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
                reader.html(&source[range], line)
            }
            Event::Start(Tag::Paragraph | Tag::Heading { .. } | Tag::Item) => reader.lead.clear(),
            Event::SoftBreak | Event::HardBreak => reader.lead.push(' '),
            _ => {}
        }
    }
    reader.document
}

/// Returns whether inline code is a step to do, and not just the name of a command.
fn is_step(code: &str) -> bool {
    const VERBS: [&str; 9] =
        ["apply", "create", "delete", "expose", "label", "patch", "run", "scale", "set"];
    let words: Vec<&str> = code.split_whitespace().collect();
    let ["kubectl", verb, _, _, ..] = words[..] else { return false };
    VERBS.contains(&verb) || words.contains(&"-w")
}

#[derive(Default)]
struct Reader {
    document: Document,
    lead: String,
    /// The marks for the next block.
    marks: Vec<String>,
    /// The marks of each open `<div>`.
    wrappers: Vec<Vec<String>>,
    /// The line on which the last block ended.
    last_end: usize,
}

impl Reader {
    fn add(&mut self, info: &str, text: String, line: usize) {
        let marks = [self.wrappers.concat(), std::mem::take(&mut self.marks), marks(info)].concat();
        let lead = std::mem::take(&mut self.lead);
        let surplus = lead.chars().count().saturating_sub(LEAD_CHARS_MAX);
        let first = info.trim_start_matches(['{', ' ', '.']).split([' ', '{', '}', ',']).next();
        let first = first.unwrap_or_default();
        let (language, suffix) = first.split_once(':').unwrap_or((first, ""));
        let title = attribute(info, "title").or(attribute(info, "filename"));
        let title = title.or(attribute(info, "sample").and_then(|path| path.rsplit('/').next()));
        let title = title.or(between(info, " [", "]")).unwrap_or(suffix);
        self.document.lines.push(line);
        self.document.blocks.push(Block {
            language: language.to_owned(),
            title: title.to_owned(),
            lead: lead.chars().skip(surplus).collect(),
            marks: marks.join(" "),
            text,
        });
    }

    /// Reads prose, or kramdown's attributes for the block above or below.
    fn text(&mut self, text: &str, line: usize) {
        // The indentation of a comment in a list arrives as text.
        if text.trim().is_empty() {
            self.lead += text;
        } else if !text.starts_with("{:") {
            self.marks.clear();
            self.lead += text;
        } else if line == self.last_end + 1
            && let Some(block) = self.document.blocks.last_mut()
        {
            block.marks = format!("{} {}", block.marks, marks(text).join(" ")).trim().to_owned();
            if let Some(title) = attribute(text, "title").or(attribute(text, "file")) {
                block.title = title.to_owned();
            }
        } else {
            self.marks.extend(marks(text));
        }
    }

    fn html(&mut self, mut html: &str, mut line: usize) {
        while let Some(start) = html.find('<') {
            let rest = &html[start..];
            let name = rest[1..].split([' ', '\n', '>']).next().unwrap_or_default();
            let close = match name {
                "pre" => "</pre>",
                _ if name.starts_with("!--") => "-->",
                _ => ">",
            };
            let (element, after) = rest.split_once(close).unwrap_or((rest, ""));
            line += html[..start].matches('\n').count();
            match name {
                "div" => self.wrappers.push(marks(element)),
                "/div" => _ = self.wrappers.pop(),
                "pre" => self.add_preformatted(element, line),
                _ => {
                    let comment = element.trim_start_matches("<!--").trim();
                    self.marks.extend(comment.strip_prefix("orrery:").map(|it| it.trim().into()));
                }
            }
            line += element.matches('\n').count();
            html = after;
        }
    }

    fn add_preformatted(&mut self, element: &str, line: usize) {
        let mut text = String::new();
        let mut rest = element;
        while let Some((before, tag, after)) = next_tag(rest) {
            self.marks.extend(marks(tag));
            text += before;
            text += if tag.trim_end_matches([' ', '/']) == "br" { "\n" } else { "" };
            rest = after;
        }
        let text = decode_entities(&(text + rest));
        self.add(between(element, "language-", "\"").unwrap_or_default(), text, line);
    }
}

/// Splits HTML at its first tag. As in a browser, a `<` that no letter follows is text.
fn next_tag(html: &str) -> Option<(&str, &str, &str)> {
    let is_tag = |at: &usize| {
        html[at + 1..].trim_start_matches('/').starts_with(|c: char| c.is_ascii_lowercase())
    };
    let start = html.match_indices('<').map(|(at, _)| at).find(is_tag)?;
    let (tag, after) = html[start + 1..].split_once('>')?;
    Some((&html[..start], tag, after))
}

/// Replaces the character references of a text, each once.
fn decode_entities(text: &str) -> String {
    let mut pieces = text.split('&');
    let mut decoded = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '#');
        let reference = piece.split_once(';').filter(|(name, _)| is_name(name));
        let source = reference.map(|(name, _)| format!("&{name};")).unwrap_or_default();
        let character = Parser::new(&source)
            .find_map(|event| if let Event::Text(it) = event { Some(it) } else { None });
        match character.zip(reference) {
            Some((character, (_, rest))) => decoded.extend([&*character, rest]),
            None => decoded.extend(["&", piece]),
        }
    }
    decoded
}

/// Returns the marks among the attributes and classes of an element or a fence.
fn marks(attributes: &str) -> Vec<String> {
    let words = attributes.split([' ', '"', '\'', '{', '}', ':', ',']);
    let classes = words.filter_map(|word| match word.trim_start_matches('.') {
        "no-orrery" => Some("skip"),
        class => class.strip_prefix("orrery-"),
    });
    classes.chain(attribute(attributes, "data-orrery")).map(str::to_owned).collect()
}

fn attribute<'a>(attributes: &'a str, name: &str) -> Option<&'a str> {
    let (_, value) = attributes.split_once(&format!("{name}="))?;
    match value.chars().next()? {
        quote @ ('"' | '\'') => value[1..].split(quote).next(),
        _ => value.split([' ', '}', ',']).next(),
    }
}

fn between<'a>(text: &'a str, open: &str, close: &str) -> Option<&'a str> {
    Some(text.split_once(open)?.1.split_once(close)?.0)
}

#[cfg(test)]
mod tests {
    use super::read;

    #[test]
    fn blocks_are_found_with_their_lines() {
        let table = include_str!("../../../../tests/tutorials/dialects.json");
        for (source, line) in serde_json::from_str::<Vec<(String, usize)>>(table).unwrap() {
            let document = read(&source);
            assert_eq!(document.lines, [line], "{source}");
            assert_eq!(document.blocks[0].language, "sh", "{source}");
            assert_eq!(document.blocks[0].text, "ls\n", "{source}");
        }
    }

    #[test]
    fn a_mark_belongs_to_one_block() {
        for source in [
            "<!-- orrery: fails -->\n```sh\nls\n```",
            "<div data-orrery=\"fails\" markdown>\n```sh\nls\n```\n</div>",
            "1. Step\n\n    <!-- orrery: fails -->\n    ```sh\n    ls\n    ```",
            "```sh {.orrery-fails}\nls\n```",
            "```{ .sh data-orrery='fails' }\nls\n```",
            "```sh\nls\n```\n{: .orrery-fails}",
            "{: data-orrery=\"fails\"}\n```sh\nls\n```",
        ] {
            let blocks = read(&format!("{source}\n\n```sh\npwd\n```\n")).blocks;
            let marks: Vec<&str> = blocks.iter().map(|block| block.marks.as_str()).collect();
            assert_eq!(marks, ["fails", ""], "{source}");
        }
    }

    #[test]
    fn a_block_has_its_title_and_the_paragraph_before_it() {
        for info in ["yaml title=\"a.yaml\"", "yaml [a.yaml]", "yaml:a.yaml"] {
            let blocks = read(&format!("Old.\n\nSave\n`b.yaml`:\n\n```{info}\na: b\n```")).blocks;
            assert_eq!(blocks[0].title, "a.yaml");
            assert_eq!(blocks[0].lead, "Save b.yaml:");
        }
    }
}
