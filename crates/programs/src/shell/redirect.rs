//! Parses redirections: `>`, `<`, `2>&1` and here-documents.
//!
//! Models the redirections of POSIX sh (2.7), plus `&>` and `<<<` from bash.

use super::lex::Reader;
use super::problem::{Mistake, Problem};
use super::tree::{Part, Redirect, Word};

impl Reader<'_> {
    /// Parses a redirection, if one is next.
    pub fn redirect(&mut self) -> Result<Option<Redirect>, Problem> {
        let rest = self.rest();
        if rest.starts_with("&>") && self.dialect.is_bash() {
            self.at += 2;
            let adds = self.takes(">");
            return Ok(Some(Redirect::Both(self.target()?, adds)));
        }
        let stream = rest.chars().next().filter(char::is_ascii_digit);
        let behind = if stream.is_some() { &rest[1..] } else { rest };
        if !behind.starts_with(['<', '>']) || behind.starts_with("<(") {
            return Ok(None);
        }
        self.at += usize::from(stream.is_some());
        let stream = stream.and_then(|digit| digit.to_digit(10)).map(|digit| digit as u8);
        if self.takes("<<<") {
            return Ok(Some(Redirect::Text(self.target()?, true)));
        }
        if self.takes("<<") {
            let trims = self.takes("-");
            return self.here(trims).map(Some);
        }
        if self.takes("<") {
            return Ok(Some(Redirect::From(self.target()?)));
        }
        let adds = self.takes(">>");
        if !adds {
            self.at += 1;
            self.takes("|");
        }
        let stream = stream.unwrap_or(1);
        if !adds && self.takes("&") {
            let other = self.rest().chars().next().and_then(|c| c.to_digit(10));
            return match other {
                Some(other) => {
                    self.at += 1;
                    Ok(Some(Redirect::Same(stream, other as u8)))
                }
                None => Ok(Some(Redirect::Both(self.target()?, false))),
            };
        }
        Ok(Some(Redirect::To(stream, self.target()?, adds)))
    }

    fn target(&mut self) -> Result<Word, Problem> {
        self.blanks();
        let word = self.word()?;
        match (word.is_empty(), self.rest().is_empty()) {
            (true, true) => Err(self.problem(Mistake::Unexpected("\n".to_owned()))),
            (true, false) => Err(self.unexpected()),
            _ => Ok(word),
        }
    }

    /// Parses a here-document (`<<EOF`), whose body is the following lines up to the delimiter.
    fn here(&mut self, trims: bool) -> Result<Redirect, Problem> {
        let word = self.target()?;
        // Quoting the delimiter disables expansion in the body.
        let expands = word.iter().all(|part| matches!(part, Part::Plain(_)));
        let letters = |part: &Part| match part {
            Part::Plain(text) | Part::Quoted(text) => text.to_string(),
            Part::Value(..) => String::new(),
        };
        let mark: String = word.iter().map(letters).collect();
        let line_end = self.at + self.rest().find('\n').unwrap_or(self.rest().len());
        let from = match self.below {
            Some((end, next)) if end == line_end => next,
            _ => (line_end + 1).min(self.text.len()),
        };
        let (mut text, mut at) = (String::new(), from);
        self.lacks_mark = true;
        while at < self.text.len() {
            let line = self.text[at..].split_inclusive('\n').next().unwrap_or_default();
            at += line.len();
            let line = if trims { line.trim_start_matches('\t') } else { line };
            if line.trim_end_matches(['\n', '\r']) == mark {
                self.lacks_mark = false;
                break;
            }
            text.push_str(line.trim_end_matches('\n'));
            text.push('\n');
        }
        self.below = Some((line_end, at));
        let word = match expands {
            true => self.quoted_text(&text)?,
            false => vec![Part::Quoted(text.into())],
        };
        Ok(Redirect::Text(word, false))
    }
}
