//! The words of SQL: how a text falls into statements, and these into lists and brackets.

/// A piece of a statement.
#[derive(Clone, PartialEq, Debug)]
pub enum Token {
    /// A name, a keyword or a number.
    Word(String),
    /// A text in quotes.
    Text(String),
    /// Anything else.
    Mark(char),
}

impl Token {
    /// What stands between its quotes, if it has any.
    pub fn text(&self) -> &str {
        match self {
            Self::Word(text) | Self::Text(text) => text,
            Self::Mark(_) => "",
        }
    }

    /// Whether it is this keyword.
    pub fn is(&self, keyword: &str) -> bool {
        matches!(self, Self::Word(word) if word.eq_ignore_ascii_case(keyword))
    }
}

/// The tokens of each statement of a text.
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
            c => last.push(Token::Mark(c)),
        }
    }
    all.retain(|statement| !statement.is_empty());
    all
}

/// The parts of a list that stand between commas outside of brackets.
pub fn parts(tokens: &[Token]) -> Vec<&[Token]> {
    let (mut depth, mut from, mut all) = (0, 0, Vec::new());
    for (at, token) in tokens.iter().enumerate() {
        match token {
            Token::Mark('(') => depth += 1,
            Token::Mark(')') => depth -= 1,
            Token::Mark(',') if depth == 0 => {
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

/// What stands in the brackets with which `tokens` begin, and what comes after them.
pub fn bracketed(tokens: &[Token]) -> Option<(&[Token], &[Token])> {
    let mut depth = 0;
    for (at, token) in tokens.iter().enumerate() {
        match token {
            Token::Mark('(') => depth += 1,
            Token::Mark(')') => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return (at > 0).then(|| (&tokens[1..at], &tokens[at + 1..]));
        }
    }
    None
}
