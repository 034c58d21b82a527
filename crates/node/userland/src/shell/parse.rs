//! The shell parser: builds the syntax tree of a script.
//!
//! Models the grammar of POSIX sh (2.10), plus `function_header`, `((…))`, `&>` and `<<<` from
//! bash.

use std::sync::Arc;

use super::ast::{Connector, Dialect, Node, Part, Redirect, Script, Value};
use super::expand::is_declaration;
use super::lex::{ShellParser, is_name};
use super::syntax_error::{SyntaxError, SyntaxErrorKind};
use orrery_api::Str;
use orrery_sim::budget::Budget;

/// Tokens that end a list when they appear in command position.
const CLOSING: [&str; 9] = ["do", "done", "then", "else", "elif", "fi", "}", "esac", ";;"];
/// Control operators, longest first.
const OPERATORS: [&str; 9] = ["&&", "||", ";;", "&", "|", ";", "\n", "(", ")"];

/// Parses a complete script.
pub(super) fn parse(text: &str, dialect: Dialect) -> Result<Script, SyntaxError> {
    ShellParser::new(text, dialect, Budget::default()).script()
}

/// Parses interactive input. An unterminated here-document is an error, so that the shell prompts
/// for more.
pub fn parse_interactive(text: &str, dialect: Dialect) -> Result<Script, SyntaxError> {
    let mut parser = ShellParser::new(text, dialect, Budget::default());
    let script = parser.script()?;
    if parser.has_open_heredoc {
        Err(parser.error(SyntaxErrorKind::UnexpectedEof("")))
    } else {
        Ok(script)
    }
}

/// Returns the name of the last command of a line, if that is a simple one in the line's own shell.
pub fn last_command_name(line: &str) -> Option<Str> {
    let mut script = parse(line, Dialect::Bash).ok()?;
    loop {
        script = match &*script {
            Node::List(all) => all.last()?.clone(),
            Node::AndOr(all) => all.last()?.1.clone(),
            Node::Simple(words, ..) => {
                let [Part::Plain(name)] = &words.first()?[..] else { return None };
                return Some(name.clone());
            }
            _ => return None,
        };
    }
}

/// A byte offset in a script and its line number.
pub(super) type SourcePos = (usize, u32);

/// Parses the line at `from`, including any lines that continue it. Returns it with the position of
/// the next line, or `None` at the end of input.
pub(super) fn next_line(
    text: &str,
    from: SourcePos,
    dialect: Dialect,
) -> Result<Option<(Script, SourcePos)>, SyntaxError> {
    let mut parser = ShellParser::new(text, dialect, Budget::default());
    (parser.at, parser.line_cache) = (from.0, from);
    parser.skip_linebreaks();
    let start = parser.at;
    if parser.rest().is_empty() {
        return Ok(None);
    }
    let script = parser.commands(&[], true)?;
    let is_complete = parser.rest().is_empty() || text[..parser.at].ends_with('\n');
    if parser.at == start || !is_complete {
        return Err(parser.unexpected());
    }
    // Skipping blank lines lets the caller detect the end of the script.
    parser.skip_linebreaks();
    let line = parser.line();
    Ok(Some((script, (parser.at, line))))
}

impl ShellParser<'_> {
    /// Parses a script up to the end of input.
    pub fn script(&mut self) -> Result<Script, SyntaxError> {
        let script = self.list(&[])?;
        match self.rest().is_empty() {
            true => Ok(script),
            false => Err(self.unexpected()),
        }
    }

    /// Returns an error for the next token, or for the end of input.
    pub fn unexpected(&mut self) -> SyntaxError {
        let rest = self.rest();
        let operator = OPERATORS.iter().find(|operator| rest.starts_with(**operator));
        let token = operator.map_or_else(|| self.keyword().to_owned(), |it| (*it).to_owned());
        match rest.is_empty() {
            true => self.error(SyntaxErrorKind::UnexpectedEof("")),
            false => self.error(SyntaxErrorKind::Unexpected(token)),
        }
    }

    /// Peeks at the next word if it is entirely unquoted; otherwise returns an empty string.
    pub(super) fn keyword(&self) -> &str {
        let rest = self.rest();
        let end = |c: char| c.is_whitespace() || "();&|<>\"'\\$`".contains(c);
        let len = rest.find(end).unwrap_or(rest.len());
        if rest[len..].starts_with(['"', '\'', '\\', '$', '`']) { "" } else { &rest[..len] }
    }

    pub(super) fn eat_keyword(&mut self, word: &str) -> bool {
        let is_next = self.keyword() == word;
        self.at += if is_next { word.len() } else { 0 };
        is_next
    }

    /// Skips blanks, comments and newlines.
    pub(super) fn skip_linebreaks(&mut self) {
        loop {
            self.skip_blanks();
            if !self.rest().starts_with('\n') {
                return;
            }
            self.end_line();
        }
    }

    fn expect_keyword(&mut self, word: &'static str) -> Result<(), SyntaxError> {
        self.skip_linebreaks();
        match () {
            () if self.eat_keyword(word) => Ok(()),
            () if self.rest().is_empty() => Err(self.error(SyntaxErrorKind::UnexpectedEof(word))),
            () => Err(self.unexpected()),
        }
    }

    /// Parses a command list up to a closing keyword or parenthesis. If `needed` names the expected
    /// terminator, the list must not be empty.
    pub fn list(&mut self, needed: &[&'static str]) -> Result<Script, SyntaxError> {
        self.commands(needed, false)
    }

    /// Parses a command list; with `is_line`, stops at the end of the line.
    fn commands(&mut self, needed: &[&'static str], is_line: bool) -> Result<Script, SyntaxError> {
        let mut all: Vec<Script> = Vec::new();
        loop {
            if is_line && !all.is_empty() {
                self.skip_blanks();
                if self.rest().starts_with('\n') {
                    self.end_line();
                    break;
                }
            }
            self.skip_linebreaks();
            let rest = self.rest();
            let is_closed = rest.starts_with([')']) || CLOSING.contains(&self.keyword());
            if rest.is_empty() || is_closed || rest.starts_with(";;") {
                break;
            }
            let from = self.at;
            let script = self.and_or_list()?;
            self.skip_blanks();
            if self.rest().starts_with('&') {
                let text = self.text[from..self.at].trim_end().into();
                self.at += 1;
                all.push(Arc::new(Node::Background(script, text)));
                continue;
            }
            all.push(script);
            let is_separated = !self.rest().starts_with(";;") && self.eat(";");
            // A simple command takes a keyword as its argument, so only a compound one gets here.
            let is_closed = CLOSING.contains(&self.keyword());
            if !is_separated
                && !is_closed
                && !self.rest().starts_with(['\n', ')', ';'])
                && !self.rest().is_empty()
            {
                return Err(self.unexpected());
            }
        }
        if let (true, Some(word)) = (all.is_empty(), needed.first()) {
            return Err(match self.rest().is_empty() {
                true => self.error(SyntaxErrorKind::UnexpectedEof(word)),
                false => self.unexpected(),
            });
        }
        Ok(match all.len() {
            1 => all.swap_remove(0),
            _ => Arc::new(Node::List(all)),
        })
    }

    fn and_or_list(&mut self) -> Result<Script, SyntaxError> {
        let mut parts = vec![(Connector::And, self.pipeline()?)];
        loop {
            self.skip_blanks();
            let connector = match () {
                () if self.eat("&&") => Connector::And,
                () if self.eat("||") => Connector::Or,
                () => break,
            };
            self.skip_linebreaks();
            parts.push((connector, self.pipeline()?));
        }
        Ok(match parts.len() {
            1 => parts.swap_remove(0).1,
            _ => Arc::new(Node::AndOr(parts)),
        })
    }

    fn pipeline(&mut self) -> Result<Script, SyntaxError> {
        self.skip_blanks();
        let mut is_negated = false;
        while self.eat_keyword("!") {
            is_negated = !is_negated;
            self.skip_blanks();
        }
        let mut parts = vec![self.command()?];
        loop {
            self.skip_blanks();
            if self.rest().starts_with("||") || !self.eat("|") {
                break;
            }
            // `|&` is short for `2>&1 |`.
            if self.eat("&") {
                let last = parts.pop().expect("a pipeline has at least one command");
                parts.push(Arc::new(Node::Redirected(last, vec![Redirect::Duplicate(2, 1)])));
            }
            self.skip_linebreaks();
            parts.push(self.command()?);
        }
        let script = match parts.len() {
            1 => parts.swap_remove(0),
            _ => Arc::new(Node::Pipeline(parts)),
        };
        Ok(if is_negated { Arc::new(Node::Not(script)) } else { script })
    }

    fn command(&mut self) -> Result<Script, SyntaxError> {
        self.descend()?;
        let compound = self.compound()?;
        self.ascend();
        let Some(node) = compound else { return self.simple() };
        let mut redirects = Vec::new();
        self.skip_blanks();
        while let Some(redirect) = self.redirect()? {
            redirects.push(redirect);
            self.skip_blanks();
        }
        let script = Arc::new(node);
        Ok(match redirects.is_empty() {
            true => script,
            false => Arc::new(Node::Redirected(script, redirects)),
        })
    }

    /// Parses a compound command or function definition, if one is next.
    fn compound(&mut self) -> Result<Option<Node>, SyntaxError> {
        if self.rest().starts_with("((")
            && self.dialect.is_bash()
            && let Some(len) = self.rest().find("))")
        {
            let arithmetic = self.quoted_text(&self.rest()[2..len])?;
            self.at += len + 2;
            return Ok(Some(Node::Arithmetic(arithmetic)));
        }
        if self.eat("(") {
            let inner = self.list(&[")"])?;
            self.expect_token(")")?;
            return Ok(Some(Node::Subshell(inner)));
        }
        if self.eat_keyword("[[") {
            let tests = self.conditional("||")?;
            self.expect_keyword("]]")?;
            return Ok(Some(Node::Conditional(tests)));
        }
        let word = self.keyword().to_owned();
        if let Some(name) = self.function_header(&word) {
            self.skip_linebreaks();
            return Ok(Some(Node::Function(name, self.command()?)));
        }
        match word.as_str() {
            "while" | "until" | "for" | "if" | "case" | "{" => self.at += word.len(),
            _ => return Ok(None),
        }
        Ok(Some(match word.as_str() {
            "while" | "until" => {
                let condition = self.list(&["do"])?;
                self.expect_keyword("do")?;
                let body = self.list(&["done"])?;
                self.expect_keyword("done")?;
                Node::While(word == "until", condition, body)
            }
            "for" => self.for_clause()?,
            "if" => self.condition()?,
            "case" => self.case_clause()?,
            _ => {
                let inner = self.list(&["}"])?;
                self.expect_keyword("}")?;
                Node::List(vec![inner])
            }
        }))
    }

    pub(super) fn expect_token(&mut self, token: &'static str) -> Result<(), SyntaxError> {
        self.skip_linebreaks();
        match () {
            () if self.eat(token) => Ok(()),
            () if self.rest().is_empty() => Err(self.error(SyntaxErrorKind::UnexpectedEof(token))),
            () => Err(self.unexpected()),
        }
    }

    /// Parses a function header, including its `()`, and returns the name.
    fn function_header(&mut self, word: &str) -> Option<Str> {
        if word == "function" && self.dialect.is_bash() {
            self.at += word.len();
            self.skip_blanks();
            let name = Str::from(self.keyword());
            self.at += name.len();
            self.skip_blanks();
            if self.eat("(") {
                self.skip_blanks();
                self.eat(")");
            }
            return Some(name);
        }
        let after = self.rest()[word.len()..].trim_start_matches([' ', '\t']);
        let inner = after.strip_prefix('(')?.trim_start_matches([' ', '\t']);
        let rest = inner.strip_prefix(')')?;
        let is_valid = is_name(&word.replace('-', "_"));
        is_valid.then(|| {
            self.at = self.text.len() - rest.len();
            word.into()
        })
    }

    /// Parses `for ((START; CONDITION; STEP))` as a `while` loop that runs STEP before every test
    /// of CONDITION but the first.
    fn arithmetic_for(&mut self) -> Result<Option<Node>, SyntaxError> {
        const HAS_BEGUN: &str = "_for";
        let header = self.rest().strip_prefix("((").filter(|_| self.dialect.is_bash());
        let Some((inner, _)) = header.and_then(|rest| rest.split_once("))")) else {
            return Ok(None);
        };
        let parts: Vec<&str> = inner.split(';').collect();
        let [start, condition, step] = parts[..] else { return Err(self.unexpected()) };
        let condition = if condition.trim().is_empty() { "1" } else { condition };
        let arithmetic = |text: &str| -> Result<Script, SyntaxError> {
            Ok(Arc::new(Node::Arithmetic(self.quoted_text(text)?)))
        };
        let step = Node::If(arithmetic(HAS_BEGUN)?, arithmetic(step)?, None);
        let tests =
            vec![step.into(), arithmetic(&format!("{HAS_BEGUN} = 1"))?, arithmetic(condition)?];
        let init = vec![arithmetic(start)?, arithmetic(&format!("{HAS_BEGUN} = 0"))?];
        // The `if` discards the exit code of the initialization.
        let init = Node::If(Arc::new(Node::List(init)), Arc::new(Node::List(vec![])), None);
        let len = inner.len() + 4;
        self.at += len;
        self.skip_blanks();
        self.eat(";");
        self.expect_keyword("do")?;
        let body = self.list(&["done"])?;
        self.expect_keyword("done")?;
        let while_loop = Node::While(false, Arc::new(Node::List(tests)), body);
        Ok(Some(Node::List(vec![init.into(), while_loop.into()])))
    }

    fn for_clause(&mut self) -> Result<Node, SyntaxError> {
        self.skip_blanks();
        if let Some(arithmetic_for) = self.arithmetic_for()? {
            return Ok(arithmetic_for);
        }
        let name = Str::from(self.keyword());
        if !is_name(&name) {
            return Err(self.unexpected());
        }
        self.at += name.len();
        self.skip_linebreaks();
        let mut words = None;
        if self.eat_keyword("in") {
            let mut all = Vec::new();
            loop {
                self.skip_blanks();
                let word = self.word()?;
                if word.is_empty() {
                    break;
                }
                all.push(word);
            }
            words = Some(all);
        }
        self.skip_blanks();
        self.eat(";");
        self.expect_keyword("do")?;
        let body = self.list(&["done"])?;
        self.expect_keyword("done")?;
        Ok(Node::For(name, words, body))
    }

    fn condition(&mut self) -> Result<Node, SyntaxError> {
        self.descend()?;
        let condition = self.list(&["then"])?;
        self.expect_keyword("then")?;
        let then = self.list(&["fi"])?;
        self.skip_linebreaks();
        let otherwise = if self.eat_keyword("elif") {
            let node = self.condition()?;
            self.ascend();
            return Ok(Node::If(condition, then, Some(Arc::new(node))));
        } else if self.eat_keyword("else") {
            Some(self.list(&["fi"])?)
        } else {
            None
        };
        self.expect_keyword("fi")?;
        self.ascend();
        Ok(Node::If(condition, then, otherwise))
    }

    fn case_clause(&mut self) -> Result<Node, SyntaxError> {
        self.skip_blanks();
        let word = self.word()?;
        self.expect_keyword("in")?;
        let mut arms = Vec::new();
        loop {
            self.skip_linebreaks();
            if self.eat_keyword("esac") {
                return Ok(Node::Case(word, arms));
            }
            self.eat("(");
            let mut patterns = Vec::new();
            loop {
                self.skip_blanks();
                let pattern = self.word()?;
                if pattern.is_empty() {
                    return Err(match self.rest().is_empty() {
                        true => self.error(SyntaxErrorKind::UnexpectedEof("esac")),
                        false => self.unexpected(),
                    });
                }
                patterns.push(pattern);
                self.skip_blanks();
                if !self.eat("|") {
                    break;
                }
            }
            self.expect_token(")")?;
            arms.push((patterns, self.list(&[])?));
            self.skip_linebreaks();
            if !self.eat(";;") && self.keyword() != "esac" {
                return Err(match self.rest().is_empty() {
                    true => self.error(SyntaxErrorKind::UnexpectedEof("esac")),
                    false => self.unexpected(),
                });
            }
        }
    }

    fn simple(&mut self) -> Result<Script, SyntaxError> {
        let mut words = Vec::new();
        let mut redirects = Vec::new();
        let line = self.line();
        loop {
            self.skip_blanks();
            if let Some(redirect) = self.redirect()? {
                redirects.push(redirect);
                continue;
            }
            let word = self.word()?;
            if word.is_empty() {
                break;
            }
            words.push(word);
        }
        if words.is_empty() && redirects.is_empty() {
            return Err(self.unexpected());
        }
        // `local a=(x y)` runs as `local a; a=(x y)`.
        let mut arrays = Vec::new();
        if words.first().is_some_and(is_declaration) {
            for word in &mut words {
                if let [Part::Plain(name), Part::Value(Value::Array(_), _)] = &word[..] {
                    let name = vec![Part::Plain(name.trim_end_matches(['+', '=']).into())];
                    arrays.push(std::mem::replace(word, name));
                }
            }
        }
        let command = Arc::new(Node::Simple(words, redirects, line));
        if arrays.is_empty() {
            return Ok(command);
        }
        let assign = Arc::new(Node::Simple(arrays, Vec::new(), line));
        Ok(Arc::new(Node::AndOr(vec![(Connector::And, command), (Connector::And, assign)])))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_message(text: &str, dialect: Dialect) -> String {
        match parse(text, dialect) {
            Ok(_) => "fine".to_owned(),
            Err(error) => error.message("sh", dialect).as_str().trim_end().to_owned(),
        }
    }

    #[test]
    fn valid_scripts_parse() {
        for script in [
            "",
            "# nothing",
            "a 'b  c' \"d\\\"e\"f\\ g ''",
            "for i in 1 2 3; do echo $i; done",
            "for i in `seq 1 3`\ndo\n  x\ndone",
            "if a; then b; elif c; then d; else e; fi > x 2>&1",
            "while read a b; do echo $a; done < f",
            "case $1 in a|b) x;; (c) y ;; *) z; esac",
            "f() { echo $1; }; f a",
            "a() (b)",
            "cat <<EOF | grep x; echo y\na $b\nEOF\necho z",
            "cat <<A <<'B'\n1\nA\n2\nB",
            "x=$((1 + (2 * 3))); y=$(echo \"$(echo ')')\")",
            "echo ${a:-b c} ${a%%.*} ${a/b/c} ${#a} \"${a:-\"d\"}\"",
            "{ a; b; } && ! c || (d; e) &",
            "a | b |\n c",
            "f() { a || { b; } }",
            "{ if a; then b; fi }; { for i in 1; do a; done }",
            "if (a) then { b; } else while c; do { d; } done fi",
            "case a in a) { b; } esac",
        ] {
            assert_eq!(parse_message(script, Dialect::Ash), "fine", "{script}");
        }
        for script in ["a=(b c); echo ${a[1]}", "source <(a b)", "a &> b", "a <<< b", "((1))"] {
            assert_eq!(parse_message(script, Dialect::Interactive), "fine", "{script}");
        }
    }

    #[test]
    fn syntax_errors_match_the_dialect() {
        let check = |text: &str, dialect, expected: &str| {
            assert_eq!(parse_message(text, dialect), expected)
        };
        let unexpected = "sh: syntax error near unexpected token";
        check("a &&", Dialect::Interactive, "sh: syntax error: unexpected end of file");
        check("; a", Dialect::Interactive, &format!("{unexpected} `;'"));
        check("a <", Dialect::Interactive, &format!("{unexpected} `newline'"));
        check("{ a; } }", Dialect::Interactive, &format!("{unexpected} `}}'"));
        check("a )", Dialect::Interactive, &format!("{unexpected} `)'"));
        check("a 'b", Dialect::Interactive, "sh: unexpected EOF while looking for matching `''");
        check("for i in 1; do a", Dialect::Ash, {
            "sh: syntax error: unexpected end of file (expecting \"done\")"
        });
        check("a\ndone", Dialect::Dash, "sh: 2: Syntax error: \"done\" unexpected");
        check("echo \"a", Dialect::Ash, "sh: syntax error: unterminated quoted string");
    }

    #[test]
    fn malformed_input_parses_in_bounded_time() {
        for part in [
            "(",
            "$(",
            "\"$(",
            "! ",
            "{ ",
            "if ",
            "`",
            "${a:-",
            "while a; do ",
            "$((",
            "<",
            "[[ ( ",
            "[[ ! ",
            "[[ a =~ (",
            "cat <<A\n$(",
        ] {
            _ = parse(&part.repeat(20_000), Dialect::Interactive);
            _ = parse(&part.repeat(20_000), Dialect::Ash);
        }
    }
}
