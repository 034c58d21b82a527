//! Parses redirections: `>`, `<`, `2>&1` and here-documents.
//!
//! Models the redirections of POSIX sh (2.7), plus `&>` and `<<<` from bash.

use super::ast::{Part, Redirect, Word};
use super::lex::ShellParser;
use super::syntax_error::{SyntaxError, SyntaxErrorKind};

impl ShellParser<'_> {
    /// Parses a redirection, if one is next.
    pub fn redirect(&mut self) -> Result<Option<Redirect>, SyntaxError> {
        let rest = self.rest();
        if rest.starts_with("&>") && self.dialect.is_bash() {
            self.at += 2;
            let append = self.eat(">");
            return Ok(Some(Redirect::Both(self.target()?, append)));
        }
        let fd = rest.chars().next().filter(char::is_ascii_digit);
        let after = if fd.is_some() { &rest[1..] } else { rest };
        if !after.starts_with(['<', '>']) || after.starts_with("<(") {
            return Ok(None);
        }
        self.at += usize::from(fd.is_some());
        let fd = fd.and_then(|digit| digit.to_digit(10)).map(|digit| digit as u8);
        if self.eat("<<<") {
            return Ok(Some(Redirect::Text(self.target()?, true)));
        }
        if self.eat("<<") {
            let strip_tabs = self.eat("-");
            return self.heredoc(strip_tabs).map(Some);
        }
        if self.eat("<&-") || self.eat(">&-") {
            let null = vec![Part::Quoted("/dev/null".into())];
            return Ok(Some(match fd.unwrap_or(u8::from(after.starts_with('>'))) {
                0 => Redirect::From(null),
                fd => Redirect::To(fd, null, false),
            }));
        }
        if self.eat("<&") {
            let path = [vec![Part::Quoted("/dev/fd/".into())], self.target()?].concat();
            return Ok(Some(Redirect::From(path)));
        }
        if let Some(fd @ 1..) = fd
            && self.eat("<>")
        {
            return Ok(Some(Redirect::To(fd, self.target()?, true)));
        }
        if self.eat("<") {
            return Ok(Some(Redirect::From(self.target()?)));
        }
        let append = self.eat(">>");
        if !append {
            self.at += 1;
            self.eat("|");
        }
        let fd = fd.unwrap_or(1);
        if !append && self.eat("&") {
            let other = self.rest().chars().next().and_then(|c| c.to_digit(10));
            return match other {
                Some(other) => {
                    self.at += 1;
                    Ok(Some(Redirect::Duplicate(fd, other as u8)))
                }
                None => Ok(Some(Redirect::Both(self.target()?, false))),
            };
        }
        Ok(Some(Redirect::To(fd, self.target()?, append)))
    }

    fn target(&mut self) -> Result<Word, SyntaxError> {
        self.skip_blanks();
        let word = self.word()?;
        match (word.is_empty(), self.rest().is_empty()) {
            (true, true) => Err(self.error(SyntaxErrorKind::Unexpected("\n".to_owned()))),
            (true, false) => Err(self.unexpected()),
            _ => Ok(word),
        }
    }

    /// Parses a here-document (`<<EOF`), whose body is the following lines up to the delimiter.
    fn heredoc(&mut self, strip_tabs: bool) -> Result<Redirect, SyntaxError> {
        let word = self.target()?;
        // Quoting the delimiter disables expansion in the body.
        let expands = word.iter().all(|part| matches!(part, Part::Plain(_)));
        let literal_text = |part: &Part| match part {
            Part::Plain(text) | Part::Quoted(text) => text.to_string(),
            Part::Value(..) => String::new(),
        };
        let delimiter: String = word.iter().map(literal_text).collect();
        let line_end = self.at + self.rest().find('\n').unwrap_or(self.rest().len());
        let from = match self.heredoc_span {
            Some((end, next)) if end == line_end => next,
            _ => (line_end + 1).min(self.text.len()),
        };
        let mut text = String::new();
        let mut at = from;
        self.has_open_heredoc = true;
        while at < self.text.len() {
            let line = self.text[at..].split_inclusive('\n').next().unwrap_or_default();
            at += line.len();
            let line = if strip_tabs { line.trim_start_matches('\t') } else { line };
            if line.trim_end_matches(['\n', '\r']) == delimiter {
                self.has_open_heredoc = false;
                break;
            }
            text.push_str(line.trim_end_matches('\n'));
            text.push('\n');
        }
        self.heredoc_span = Some((line_end, at));
        let word = match expands {
            true => self.quoted_text(&text)?,
            false => vec![Part::Quoted(text.into())],
        };
        Ok(Redirect::Text(word, false))
    }
}
