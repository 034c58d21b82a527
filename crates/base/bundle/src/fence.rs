//! Tells the fenced code blocks of a Markdown text from its prose, line by line.

/// The least number of backticks or tildes in a fence.
const MARKS_MIN: usize = 3;

/// What a line is. A fence and the code within it have the language of their block.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Line<'a> {
    Prose,
    Fence(&'a str),
    Code(&'a str),
}

/// Follows the blocks of one text.
#[derive(Default)]
pub struct Fences<'a> {
    /// The marks and the language of the block that is open.
    open: Option<(&'a str, &'a str)>,
}

impl<'a> Fences<'a> {
    /// Reads the next line. Only a fence of the same marks, and at least as many, closes a block.
    pub fn read(&mut self, line: &'a str) -> Line<'a> {
        match self.open {
            Some((marks, language)) if line.starts_with(marks) => {
                self.open = None;
                Line::Fence(language)
            }
            Some((_, language)) => Line::Code(language),
            None => {
                self.open = split(line);
                self.open.map_or(Line::Prose, |(_, language)| Line::Fence(language))
            }
        }
    }
}

pub fn is_fence(line: &str) -> bool {
    split(line).is_some()
}

/// Splits a fence into its marks and its language.
fn split(line: &str) -> Option<(&str, &str)> {
    let mark = line.chars().next().filter(|it| matches!(it, '`' | '~'))?;
    let rest = line.trim_start_matches(mark);
    let marks = &line[..line.len() - rest.len()];
    (marks.len() >= MARKS_MIN).then_some((marks, rest.trim()))
}

#[cfg(test)]
mod tests {
    use super::Line::{Code, Fence, Prose};
    use super::*;

    #[test]
    fn a_block_ends_at_its_own_marks() {
        let expected = [
            ("~~a~~", Prose),
            ("~~~ md", Fence("md")),
            ("```", Code("md")),
            ("~~~~", Fence("md")),
            ("````", Fence("")),
            ("```sh", Code("")),
            ("````", Fence("")),
            ("`a`", Prose),
        ];
        let mut fences = Fences::default();
        assert_eq!(expected.map(|(line, _)| (line, fences.read(line))), expected);
    }
}
