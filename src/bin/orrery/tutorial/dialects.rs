//! Rewrites the syntax of site generators as CommonMark. Every line keeps its number.

/// The fence that replaces a highlight tag.
const TAG_FENCE: &str = "~~~~~~~~";
/// Elements that wrap Markdown. CommonMark would take a fence right below them for HTML.
const WRAPPERS: [&str; 7] = ["div", "details", "summary", "p", "br", "Tabs", "TabItem"];
/// An HTML block that begins with a comment ends with its line. A block of code must drop it.
pub(super) const LINE_GUARD: &str = "<!--\t-->";

pub(super) fn to_commonmark(source: &str) -> String {
    let lines: Vec<&str> = source.lines().collect();
    let front_matter = front_matter_len(&lines);
    let mut text = "\n".repeat(front_matter);
    let mut rewriter = Rewriter::default();
    for line in &lines[front_matter..] {
        text += &rewriter.rewrite(line);
        text.push('\n');
    }
    text
}

fn front_matter_len(lines: &[&str]) -> usize {
    let Some(rule @ ("---" | "+++")) = lines.first().map(|line| line.trim_end()) else { return 0 };
    let mut before_code = lines[1..].iter().take_while(|line| fence(line).is_none());
    before_code.position(|line| line.trim_end() == rule).map_or(0, |end| end + 2)
}

#[derive(Default)]
struct Rewriter {
    /// The indentation of the header of each open admonition or tab of MkDocs.
    headers: Vec<usize>,
    open_fence: Option<String>,
    /// What ends the open comment, of HTML or of Liquid.
    comment_end: Option<&'static str>,
}

impl Rewriter {
    fn rewrite(&mut self, line: &str) -> String {
        let line = line.replace("{% raw %}", "").replace("{% endraw %}", "");
        let content = line.trim_start_matches([' ', '\t']);
        let mut margin = &line[..line.len() - content.len()];
        let indent = margin.replace('\t', "    ").len();
        if self.open_fence.is_none() && !content.is_empty() {
            self.headers.retain(|header| indent >= header + 4);
        }
        for _ in &self.headers {
            margin = margin.strip_prefix("    ").or(margin.strip_prefix('\t')).unwrap_or(margin);
        }
        let content = match self.open_fence {
            Some(_) => self.rewrite_code(content),
            None => self.rewrite_text(content, indent),
        };
        format!("{margin}{content}")
    }

    fn rewrite_code(&mut self, line: &str) -> String {
        let closes = |open: &mut String| match open.as_str() {
            TAG_FENCE => matches!(tag(line), Some("endhighlight" | "/highlight" | "/ highlight")),
            // Killercoda puts an action, such as `{{exec}}`, after the fence.
            open => line.strip_prefix(open).is_some_and(|rest| {
                rest.starts_with("{{") || rest.trim_end().chars().all(|c| open.contains(c))
            }),
        };
        self.open_fence.take_if(closes).unwrap_or_else(|| line.to_owned())
    }

    fn rewrite_text(&mut self, line: &str, indent: usize) -> String {
        if let Some(end) = self.comment_end {
            self.comment_end.take_if(|_| line.contains(end));
            return if end == "-->" { line.to_owned() } else { String::new() };
        }
        if tag(line) == Some("comment") {
            self.comment_end = Some("endcomment");
        } else if line.starts_with("<!--") && !line.contains("-->") {
            self.comment_end = Some("-->");
        }
        if let Some(options) = tag(line).and_then(|tag| tag.strip_prefix("highlight ")) {
            self.open_fence = Some(TAG_FENCE.to_owned());
            return format!("{TAG_FENCE}{}", options.replace('"', ""));
        }
        let (marker, title) = line.split_once(' ').unwrap_or_default();
        if matches!(marker, "!!!" | "???" | "???+" | "===" | "===+" | "===!") {
            self.headers.push(indent);
            return format!("# {title}");
        }
        if line.starts_with(":::") || tag(line).is_some() {
            return String::new();
        }
        let element = line.strip_prefix('<').unwrap_or_default().trim_start_matches('/');
        let name = element.split([' ', '>', '/']).next().unwrap_or_default();
        if WRAPPERS.contains(&name) && !line.contains("<pre") {
            return format!("{LINE_GUARD}{line}");
        }
        let item = line.trim_start_matches(|c: char| c.is_ascii_digit() || "-*+.) ".contains(c));
        self.open_fence = fence(item).map(str::to_owned);
        line.to_owned()
    }
}

/// Returns the fence that a line opens.
fn fence(line: &str) -> Option<&str> {
    let info = line.trim_start_matches(['`', '~']);
    let fence = &line[..line.len() - info.len()];
    (fence.len() >= 3 && !info.contains('`')).then_some(fence)
}

/// Returns the inside of a line that is one Liquid tag or Hugo shortcode.
fn tag(line: &str) -> Option<&str> {
    let inside = |open: &str, close: &str| line.trim_end().strip_prefix(open)?.strip_suffix(close);
    let inside = inside("{%", "%}").or(inside("{{<", ">}}")).or(inside("{{%", "%}}"))?;
    Some(inside.trim_matches([' ', '-']))
}
