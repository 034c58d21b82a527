//! Text in which some words name objects, so that the page can lead from the word to the object.
//!
//! Models nothing of Kubernetes: a real terminal prints letters only. Invariant: links lie within
//! the text, in order, and do not overlap; what each covers ends with the name of its object.

use std::fmt;
use std::iter::Peekable;
use std::ops::Range;
use std::vec;

use orrery_api::{Key, Object, Resource, Str};

/// Text with links.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Text {
    text: String,
    links: Vec<Link>,
}

/// A part of a text that names an object.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Link {
    /// Where it begins, in bytes.
    pub start: u32,
    /// Where it ends, in bytes.
    pub end: u32,
    /// The resource of the object.
    pub resource: Resource,
    /// The namespace of the object; empty where there is none.
    pub namespace: Str,
}

impl Text {
    /// No text.
    pub fn new() -> Self {
        Self::default()
    }

    /// `text`, which ends with the name of an object, as a link to it.
    pub fn link(text: impl Into<String>, resource: Resource, namespace: impl Into<Str>) -> Self {
        let text = text.into();
        let link = Link { start: 0, end: text.len() as u32, resource, namespace: namespace.into() };
        Self { links: vec![link], text }
    }

    /// The letters.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// The links, in order.
    pub fn links(&self) -> &[Link] {
        &self.links
    }

    /// The object that a link of this text names.
    pub fn linked(&self, link: &Link) -> Key {
        let covered = &self.text[link.start as usize..link.end as usize];
        // No name has a slash in it, but a kind may stand before it.
        let name = covered.rsplit('/').next().unwrap_or(covered);
        Key::new(&link.namespace, name)
    }

    /// Whether there is no text.
    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    /// Adds `more` at the end.
    pub fn push(&mut self, more: &Self) {
        let shift = self.text.len() as u32;
        self.text.push_str(&more.text);
        self.links.extend(more.links.iter().map(|link| link.shifted(shift)));
    }

    /// Adds letters at the end.
    pub fn push_str(&mut self, text: &str) {
        self.text.push_str(text);
    }

    /// Makes everything from byte `start` on a link to `object`, with whose name it ends.
    pub fn link_since(&mut self, start: usize, object: &Object) {
        let (start, end) = (start as u32, self.text.len() as u32);
        let (resource, namespace) = (object.resource(), object.meta().namespace.clone());
        self.links.push(Link { start, end, resource, namespace });
    }

    /// Adds `count` spaces at the end.
    pub fn pad(&mut self, count: usize) {
        self.text.extend(std::iter::repeat_n(' ', count));
    }

    /// The text followed by `more`.
    #[must_use]
    pub fn with(mut self, more: impl Into<Self>) -> Self {
        self.push(&more.into());
        self
    }

    /// Where the lines of the text lie, without their ends.
    pub fn lines(&self) -> impl Iterator<Item = Range<usize>> {
        self.text.split_inclusive('\n').scan(0, |start, piece| {
            let line = *start..*start + piece.trim_end_matches('\n').len();
            *start += piece.len();
            Some(line)
        })
    }

    /// Several texts as one, a line each.
    pub fn of_lines<'a>(lines: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut all = Self::new();
        for line in lines {
            all.push(line);
            all.push_str("\n");
        }
        all
    }

    /// A part of the text, with the links that lie within it.
    pub fn slice(&self, range: Range<usize>) -> Self {
        let (start, end) = (range.start as u32, range.end as u32);
        let first = self.links.partition_point(|link| link.start < start);
        let inside = self.links[first..].iter().take_while(|link| link.end <= end);
        let links = inside.map(|link| Link {
            start: link.start - start,
            end: link.end - start,
            ..link.clone()
        });
        Self { text: self.text[range].to_owned(), links: links.collect() }
    }
}

/// A text that moves into another, piece by piece from its beginning on.
#[derive(Debug)]
pub struct Pieces {
    text: String,
    links: Peekable<vec::IntoIter<Link>>,
    start: usize,
}

impl Pieces {
    /// Adds everything up to byte `end` that is still here to `out`.
    pub fn move_to(&mut self, end: usize, out: &mut Text) {
        let (start, at) = (std::mem::replace(&mut self.start, end), out.text.len());
        out.text.push_str(&self.text[start..end]);
        while let Some(mut link) = self.links.next_if(|link| link.end as usize <= end) {
            let moved = |place: u32| (place as usize - start + at) as u32;
            (link.start, link.end) = (moved(link.start), moved(link.end));
            out.links.push(link);
        }
    }
}

impl From<Text> for Pieces {
    fn from(Text { text, links }: Text) -> Self {
        Self { text, links: links.into_iter().peekable(), start: 0 }
    }
}

impl Link {
    fn shifted(&self, by: u32) -> Self {
        Self { start: self.start + by, end: self.end + by, ..self.clone() }
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        Self { text: text.to_owned(), links: Vec::new() }
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Self { text, links: Vec::new() }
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
        f.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_follow_their_words() {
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
        assert_eq!(Text::of_lines(&lines).to_string(), "a pod/파드\npod/b c\n");
    }
}
