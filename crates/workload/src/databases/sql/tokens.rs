//! SQL tokenizer: splits text into statements, comma-separated lists and parenthesized groups.

#[derive(Clone, PartialEq, Debug)]
pub enum Token {
    /// An identifier, a keyword or a number.
    Word(String),
    /// A string literal.
    Text(String),
    /// Any other character.
    Punct(char),
}

impl Token {
    /// Returns the text without quotes; empty for punctuation.
    pub fn text(&self) -> &str {
        match self {
            Self::Word(text) | Self::Text(text) => text,
            Self::Punct(_) => "",
        }
    }

    /// Returns whether this is the keyword, ignoring case.
    pub fn is(&self, keyword: &str) -> bool {
        matches!(self, Self::Word(word) if word.eq_ignore_ascii_case(keyword))
    }
}

/// Splits a text into statements and tokenizes each.
pub fn statements(text: &str) -> Vec<Vec<Token>> {
    let (mut all, mut chars) = (vec![Vec::new()], text.chars().peekable());
    while let Some(c) = chars.next() {
        let last = all.last_mut().expect("there is one");
        match c {
            ';' => all.push(Vec::new()),
            c if c.is_whitespace() => {}
            '\'' | '"' | '`' => {
                let inner: String = std::iter::from_fn(|| chars.next_if(|it| *it != c)).collect();
                chars.next();
                last.push(if c == '\'' { Token::Text(inner) } else { Token::Word(inner) });
            }
            c if c.is_alphanumeric() || "_@-\\".contains(c) => {
                let is_more = |it: &char| it.is_alphanumeric() || "_@.-".contains(*it);
                let rest: String = std::iter::from_fn(|| chars.next_if(is_more)).collect();
                last.push(Token::Word(format!("{c}{rest}")));
            }
            c => last.push(Token::Punct(c)),
        }
    }
    all.retain(|statement| !statement.is_empty());
    all
}

/// Splits tokens at the commas outside of parentheses.
pub fn split_commas(tokens: &[Token]) -> Vec<&[Token]> {
    let (mut depth, mut from, mut all) = (0, 0, Vec::new());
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
pub fn parenthesized(tokens: &[Token]) -> Option<(&[Token], &[Token])> {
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
