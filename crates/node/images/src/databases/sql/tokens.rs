//! SQL tokenizer: splits text into statements, comma-separated lists and parenthesized groups.

use super::Dialect;

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Token {
    /// An identifier, a keyword or a number.
    Word(String),
    /// A string literal.
    Text(String),
    /// Any other character.
    Punct(char),
}

impl Token {
    /// Returns the text without quotes; empty for punctuation.
    pub(super) fn text(&self) -> &str {
        match self {
            Self::Word(text) | Self::Text(text) => text,
            Self::Punct(_) => "",
        }
    }

    /// Returns whether this is a command of psql, such as `\connect`.
    fn is_command(&self) -> bool {
        matches!(self, Self::Word(word) if word.starts_with('\\'))
    }

    /// Returns whether this is the keyword, ignoring case.
    pub(super) fn is(&self, keyword: &str) -> bool {
        matches!(self, Self::Word(word) if word.eq_ignore_ascii_case(keyword))
    }
}

/// Splits a text into statements. Returns the line on which each starts, and its tokens.
pub(super) fn statements(text: &str, dialect: Dialect) -> Vec<(usize, Vec<Token>)> {
    let mut all = Vec::new();
    let mut current = Vec::<Token>::new();
    let mut rest = text;
    let mut delimiter = ";";
    let mut line = 1;
    let mut first_line = 1;
    while let Some(c) = rest.chars().next() {
        let up_to = |end: &str, from: usize| {
            rest[from..].find(end).map_or(rest.len(), |at| from + at + end.len())
        };
        let line_len = || rest.find('\n').unwrap_or(rest.len());
        // The client's own commands end with their line.
        let is_command = current.first().is_some_and(|first| first.is("use") || first.is_command())
            || current.last().is_some_and(Token::is_command);
        let is_end = rest.starts_with(delimiter);
        let (len, token) = match c {
            _ if is_end => (delimiter.len(), None),
            _ if c.is_whitespace() => (c.len_utf8(), None),
            _ if rest.starts_with("--") || c == '#' && dialect == Dialect::MySql => {
                (line_len(), None)
            }
            _ if rest.starts_with("/*") => (up_to("*/", 2), None),
            _ if current.is_empty()
                && rest.get(..10).is_some_and(|it| it.eq_ignore_ascii_case("delimiter ")) =>
            {
                delimiter = rest[..line_len()].split_whitespace().nth(1).unwrap_or(";");
                (line_len(), None)
            }
            '$' if dialect == Dialect::Postgres && dollar_tag(rest).is_some() => {
                let tag = dollar_tag(rest).unwrap_or_default();
                (up_to(tag, tag.len()), Some(Token::Text(String::new())))
            }
            '\'' | '"' | '`' => {
                let (len, inner) = quoted(rest, c, dialect);
                let is_text = c == '\'' || c == '"' && dialect == Dialect::MySql;
                (len, Some(if is_text { Token::Text(inner) } else { Token::Word(inner) }))
            }
            _ if c.is_alphanumeric() || "_@-\\".contains(c) => {
                let is_end = |it: char| !it.is_alphanumeric() && !"_@.-".contains(it);
                let len =
                    rest[c.len_utf8()..].find(is_end).map_or(rest.len(), |at| at + c.len_utf8());
                (len, Some(Token::Word(rest[..len].to_owned())))
            }
            _ => (c.len_utf8(), Some(Token::Punct(c))),
        };
        // The rows of `COPY … FROM stdin` follow the statement.
        let has_rows = is_end && current.last().is_some_and(|last| last.is("stdin"));
        let len = if has_rows { up_to("\n\\.", 0) } else { len };
        if current.is_empty() {
            first_line = line;
        }
        token.into_iter().for_each(|token| push_qualified(&mut current, token));
        if (is_end || c == '\n' && is_command) && !current.is_empty() {
            all.push((first_line, std::mem::take(&mut current)));
        }
        line += rest[..len].matches('\n').count();
        rest = &rest[len..];
    }
    all.extend((!current.is_empty()).then_some((first_line, current)));
    all
}

/// Appends a token, joining the parts of a name such as `shop`.`items`.
fn push_qualified(tokens: &mut Vec<Token>, token: Token) {
    match (tokens.last_mut(), &token) {
        (Some(Token::Word(name)), Token::Punct('.')) => name.push('.'),
        (Some(Token::Word(name)), Token::Word(part)) if name.ends_with('.') => name.push_str(part),
        _ => tokens.push(token),
    }
}

/// Returns the `$tag$` that opens a PostgreSQL string at the start of `text`.
fn dollar_tag(text: &str) -> Option<&str> {
    let end = text[1..].find(|c: char| !c.is_ascii_alphabetic() && c != '_')? + 1;
    text[end..].starts_with('$').then(|| &text[..=end])
}

/// Reads the text between the quotation marks at the start of `text`. Returns the bytes that it
/// spans, and its value.
fn quoted(text: &str, mark: char, dialect: Dialect) -> (usize, String) {
    let mut inner = String::new();
    let mut chars = text.char_indices().skip(1).peekable();
    while let Some((at, c)) = chars.next() {
        match c {
            '\\' if dialect == Dialect::MySql => inner.extend(chars.next().map(|(_, c)| c)),
            _ if c == mark && chars.next_if(|(_, c)| *c == mark).is_none() => {
                return (at + 1, inner);
            }
            _ => inner.push(c),
        }
    }
    (text.len(), inner)
}

/// Splits tokens at the commas outside of parentheses.
pub(super) fn split_commas(tokens: &[Token]) -> Vec<&[Token]> {
    let mut depth = 0;
    let mut from = 0;
    let mut all = Vec::new();
    for (at, token) in tokens.iter().enumerate() {
        match token {
            Token::Punct('(') => depth += 1,
            Token::Punct(')') => depth -= 1,
            Token::Punct(',') if depth == 0 => {
                all.push(&tokens[from..at]);
                from = at + 1;
            }
            _ => {}
        }
    }
    all.push(&tokens[from..]);
    all.retain(|part| !part.is_empty());
    all
}

/// Returns the tokens inside the leading parentheses, and those that follow.
pub(super) fn parenthesized(tokens: &[Token]) -> Option<(&[Token], &[Token])> {
    let mut depth = 0;
    for (at, token) in tokens.iter().enumerate() {
        match token {
            Token::Punct('(') => depth += 1,
            Token::Punct(')') => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return (at > 0).then(|| (&tokens[1..at], &tokens[at + 1..]));
        }
    }
    None
}
