//! Text whose object names are links, so the page can navigate from a name to the object.
//!
//! A real terminal prints plain text only. Invariant: links lie within the text, are ordered and do
//! not overlap; each linked range ends with the name of its object.

use std::fmt;
use std::iter::Peekable;
use std::ops::Range;
use std::vec;

use orrery_api::{Key, Object, Resource, Str};
use orrery_sim::Printout;

/// Text with links to objects.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Text {
    text: Printout,
    links: Vec<Link>,
    is_notice: bool,
}

/// A range of text that names an object.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Link {
    /// The start offset, in bytes.
    pub start: u32,
    /// The exclusive end offset, in bytes.
    pub end: u32,
    /// The object's resource.
    pub resource: Resource,
    /// The object's namespace; empty if it is cluster-scoped.
    pub namespace: Str,
}

impl Text {
    /// Creates an empty text.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a link from `text`, which must end with the object's name.
    pub fn link(text: impl Into<String>, resource: Resource, namespace: impl Into<Str>) -> Self {
        let text = text.into();
        let link = Link { start: 0, end: text.len() as u32, resource, namespace: namespace.into() };
        Self { links: vec![link], text: text.into(), is_notice: false }
    }

    /// Returns the plain text.
    pub fn as_str(&self) -> &str {
        self.text.as_str()
    }

    /// Returns the plain text, with what it declines.
    pub fn printout(&self) -> &Printout {
        &self.text
    }

    /// Returns the same text as a warning or a progress line, which is no error although it goes to
    /// standard error.
    #[must_use]
    pub fn into_notice(self) -> Self {
        Self { is_notice: true, ..self }
    }

    pub fn is_notice(&self) -> bool {
        self.is_notice
    }

    /// Returns the links in order.
    pub fn links(&self) -> &[Link] {
        &self.links
    }

    /// Returns the key of the object that one of this text's links refers to.
    pub fn linked(&self, link: &Link) -> Key {
        let covered = &self.as_str()[link.start as usize..link.end as usize];
        // Names contain no slash, but may have a `kind/` prefix.
        let name = covered.rsplit('/').next().unwrap_or(covered);
        Key::new(&link.namespace, name)
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    /// Appends `more`, including its links.
    pub fn push(&mut self, more: &Self) {
        let shift = self.as_str().len() as u32;
        self.text.push(&more.text);
        self.links.extend(more.links.iter().map(|link| link.shifted(shift)));
    }

    /// Appends plain text.
    pub fn push_str(&mut self, text: &str) {
        self.text.push_str(text);
    }

    /// Links the text from byte `start` to the end, which must end with the name of `object`.
    pub fn link_since(&mut self, start: usize, object: &Object) {
        let start = start as u32;
        let end = self.as_str().len() as u32;
        let resource = object.resource();
        let namespace = object.meta().namespace.clone();
        self.links.push(Link { start, end, resource, namespace });
    }

    /// Appends `count` spaces.
    pub fn pad(&mut self, count: usize) {
        self.text.pad(count);
    }

    /// Returns this text with `more` appended.
    #[must_use]
    pub fn with(mut self, more: impl Into<Self>) -> Self {
        self.push(&more.into());
        self
    }

    /// Returns the byte range of each line, excluding the newline.
    pub fn lines(&self) -> impl Iterator<Item = Range<usize>> {
        self.as_str().split_inclusive('\n').scan(0, |start, piece| {
            let line = *start..*start + piece.trim_end_matches('\n').len();
            *start += piece.len();
            Some(line)
        })
    }

    /// Joins `lines`, ending each with a newline.
    pub fn from_lines<'a>(lines: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut all = Self::new();
        for line in lines {
            all.push(line);
            all.push_str("\n");
        }
        all
    }

    /// Returns a substring with the links that lie entirely within it.
    pub fn slice(&self, range: Range<usize>) -> Self {
        let start = range.start as u32;
        let end = range.end as u32;
        let first = self.links.partition_point(|link| link.start < start);
        let inside = self.links[first..].iter().take_while(|link| link.end <= end);
        let links = inside.map(|link| Link {
            start: link.start - start,
            end: link.end - start,
            ..link.clone()
        });
        Self { text: self.as_str()[range].into(), links: links.collect(), ..*self }
    }
}

/// A cursor that moves a [`Text`] into another one in consecutive pieces.
#[derive(Debug)]
pub struct TextCursor {
    text: String,
    links: Peekable<vec::IntoIter<Link>>,
    start: usize,
}

impl TextCursor {
    /// Appends the remaining text up to byte `end`, with its links, to `out`.
    pub fn move_to(&mut self, end: usize, out: &mut Text) {
        let start = std::mem::replace(&mut self.start, end);
        let at = out.as_str().len();
        out.text.push_str(&self.text[start..end]);
        while let Some(mut link) = self.links.next_if(|link| link.end as usize <= end) {
            let moved = |offset: u32| (offset as usize - start + at) as u32;
            (link.start, link.end) = (moved(link.start), moved(link.end));
            out.links.push(link);
        }
    }
}

impl From<Text> for TextCursor {
    fn from(Text { text, links, .. }: Text) -> Self {
        Self { text: text.into_string(), links: links.into_iter().peekable(), start: 0 }
    }
}

impl Link {
    fn shifted(&self, by: u32) -> Self {
        Self { start: self.start + by, end: self.end + by, ..self.clone() }
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        Printout::from(text).into()
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Printout::from(text).into()
    }
}

impl From<Printout> for Text {
    fn from(text: Printout) -> Self {
        Self { text, ..Self::default() }
    }
}

impl From<&String> for Text {
    fn from(text: &String) -> Self {
        text.as_str().into()
    }
}

impl From<Str> for Text {
    fn from(text: Str) -> Self {
        text.as_str().into()
    }
}

impl From<&Str> for Text {
    fn from(text: &Str) -> Self {
        text.as_str().into()
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_survive_appending_and_slicing() {
        let link = |name: &str| Text::link(format!("pod/{name}"), Resource::PODS, "default");
        let text = Text::from("a ").with(link("파드")).with("\n").with(link("b")).with(" c");
        assert_eq!(text.to_string(), "a pod/파드\npod/b c");
        let lines: Vec<Text> = text.lines().map(|line| text.slice(line)).collect();
        let links = |text: &Text| {
            let link = |link: &Link| (link.start, link.end, text.linked(link).to_string());
            text.links().iter().map(link).collect::<Vec<_>>()
        };
        assert_eq!(links(&lines[0]), [(2, 12, "default/파드".to_owned())]);
        assert_eq!(links(&lines[1]), [(0, 5, "default/b".to_owned())]);
        assert_eq!(Text::from_lines(&lines).to_string(), "a pod/파드\npod/b c\n");
    }
}
