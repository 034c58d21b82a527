//! The shell parser: builds the syntax tree of a script.
//!
//! Models the grammar of POSIX sh (2.10), plus `function`, `((…))`, `&>` and `<<<` from bash.

use std::sync::Arc;

use super::lex::{Reader, is_name};
use super::problem::{Mistake, Problem};
use super::tree::{Dialect, Joint, Node, Part, Redirect, Script};
use orrery_api::Str;

/// Tokens that end a list when they appear in command position.
const CLOSING: [&str; 9] = ["do", "done", "then", "else", "elif", "fi", "}", "esac", ";;"];
/// Control operators, longest first.
const OPERATORS: [&str; 9] = ["&&", "||", ";;", "&", "|", ";", "\n", "(", ")"];

/// Parses a complete script.
pub fn parse(text: &str, dialect: Dialect) -> Result<Script, Problem> {
    Reader::new(text, dialect, 0).whole()
}

/// Parses interactive input. An unterminated here-document is an error, so that the shell prompts
/// for more.
pub fn parse_typed(text: &str, dialect: Dialect) -> Result<Script, Problem> {
    let mut reader = Reader::new(text, dialect, 0);
    let script = reader.whole()?;
    if reader.lacks_mark { Err(reader.problem(Mistake::End(""))) } else { Ok(script) }
}

/// A byte offset in a script and its line number.
pub type Spot = (usize, u32);

/// Parses the line at `from`, including any lines that continue it. Returns it with the position of
/// the next line, or `None` at the end of input.
pub fn next_line(
    text: &str,
    from: Spot,
    dialect: Dialect,
) -> Result<Option<(Script, Spot)>, Problem> {
    let mut reader = Reader::new(text, dialect, 0);
    (reader.at, reader.counted) = (from.0, from);
    reader.gap();
    let start = reader.at;
    if reader.rest().is_empty() {
        return Ok(None);
    }
    let script = reader.commands(&[], true)?;
    let is_over = reader.rest().is_empty() || text[..reader.at].ends_with('\n');
    if reader.at == start || !is_over {
        return Err(reader.unexpected());
    }
    // Skipping blank lines lets the caller detect the end of the script.
    reader.gap();
    let line = reader.line();
    Ok(Some((script, (reader.at, line))))
}

impl Reader<'_> {
    /// Parses a script up to the end of input.
    pub fn whole(&mut self) -> Result<Script, Problem> {
        let script = self.list(&[])?;
        match self.rest().is_empty() {
            true => Ok(script),
            false => Err(self.unexpected()),
        }
    }

    /// Returns an error for the next token, or for the end of input.
    pub fn unexpected(&mut self) -> Problem {
        let rest = self.rest();
        let operator = OPERATORS.iter().find(|operator| rest.starts_with(**operator));
        let token = operator.map_or_else(|| self.keyword().to_owned(), |it| (*it).to_owned());
        match rest.is_empty() {
            true => self.problem(Mistake::End("")),
            false => self.problem(Mistake::Unexpected(token)),
        }
    }

    /// Peeks at the next word if it is entirely unquoted; otherwise returns an empty string.
    fn keyword(&self) -> &str {
        let rest = self.rest();
        let end = |c: char| c.is_whitespace() || "();&|<>\"'\\$`".contains(c);
        let len = rest.find(end).unwrap_or(rest.len());
        if rest[len..].starts_with(['"', '\'', '\\', '$', '`']) { "" } else { &rest[..len] }
    }

    fn takes_keyword(&mut self, word: &str) -> bool {
        let is_next = self.keyword() == word;
        self.at += if is_next { word.len() } else { 0 };
        is_next
    }

    /// Skips blanks, comments and newlines.
    fn gap(&mut self) {
        loop {
            self.blanks();
            if !self.rest().starts_with('\n') {
                return;
            }
            self.end_line();
        }
    }

    fn needs(&mut self, word: &'static str) -> Result<(), Problem> {
        self.gap();
        match () {
            () if self.takes_keyword(word) => Ok(()),
            () if self.rest().is_empty() => Err(self.problem(Mistake::End(word))),
            () => Err(self.unexpected()),
        }
    }

    /// Parses a command list up to a closing keyword or parenthesis. If `needed` names the expected
    /// terminator, the list must not be empty.
    pub fn list(&mut self, needed: &[&'static str]) -> Result<Script, Problem> {
        self.commands(needed, false)
    }

    /// Parses a command list; with `is_line`, stops at the end of the line.
    fn commands(&mut self, needed: &[&'static str], is_line: bool) -> Result<Script, Problem> {
        let mut all: Vec<Script> = Vec::new();
        loop {
            if is_line && !all.is_empty() {
                self.blanks();
                if self.rest().starts_with('\n') {
                    self.end_line();
                    break;
                }
            }
            self.gap();
            let rest = self.rest();
            let is_closed = rest.starts_with([')']) || CLOSING.contains(&self.keyword());
            if rest.is_empty() || is_closed || rest.starts_with(";;") {
                break;
            }
            let from = self.at;
            let script = self.chain()?;
            self.blanks();
            if self.rest().starts_with('&') {
                let text = self.text[from..self.at].trim_end().into();
                self.at += 1;
                all.push(Arc::new(Node::Background(script, text)));
                continue;
            }
            all.push(script);
            let is_separated = !self.rest().starts_with(";;") && self.takes(";");
            if !is_separated
                && !self.rest().starts_with(['\n', ')', ';'])
                && !self.rest().is_empty()
            {
                return Err(self.unexpected());
            }
        }
        if let (true, Some(word)) = (all.is_empty(), needed.first()) {
            return Err(match self.rest().is_empty() {
                true => self.problem(Mistake::End(word)),
                false => self.unexpected(),
            });
        }
        Ok(match all.len() {
            1 => all.swap_remove(0),
            _ => Arc::new(Node::List(all)),
        })
    }

    fn chain(&mut self) -> Result<Script, Problem> {
        let mut parts = vec![(Joint::And, self.pipeline()?)];
        loop {
            self.blanks();
            let joint = match () {
                () if self.takes("&&") => Joint::And,
                () if self.takes("||") => Joint::Or,
                () => break,
            };
            self.gap();
            parts.push((joint, self.pipeline()?));
        }
        Ok(match parts.len() {
            1 => parts.swap_remove(0).1,
            _ => Arc::new(Node::Chain(parts)),
        })
    }

    fn pipeline(&mut self) -> Result<Script, Problem> {
        self.blanks();
        let mut is_negated = false;
        while self.takes_keyword("!") {
            is_negated = !is_negated;
            self.blanks();
        }
        let mut parts = vec![self.command()?];
        loop {
            self.blanks();
            if self.rest().starts_with("||") || !self.takes("|") {
                break;
            }
            // `|&` is short for `2>&1 |`.
            if self.takes("&") {
                let last = parts.pop().expect("a pipeline has at least one command");
                parts.push(Arc::new(Node::Redirected(last, vec![Redirect::Same(2, 1)])));
            }
            self.gap();
            parts.push(self.command()?);
        }
        let script = match parts.len() {
            1 => parts.swap_remove(0),
            _ => Arc::new(Node::Pipe(parts)),
        };
        Ok(if is_negated { Arc::new(Node::Not(script)) } else { script })
    }

    fn command(&mut self) -> Result<Script, Problem> {
        self.deeper()?;
        let compound = self.compound()?;
        self.back();
        let Some(node) = compound else { return self.simple() };
        let mut redirects = Vec::new();
        self.blanks();
        while let Some(redirect) = self.redirect()? {
            redirects.push(redirect);
            self.blanks();
        }
        let script = Arc::new(node);
        Ok(match redirects.is_empty() {
            true => script,
            false => Arc::new(Node::Redirected(script, redirects)),
        })
    }

    /// Parses a compound command or function definition, if one is next.
    fn compound(&mut self) -> Result<Option<Node>, Problem> {
        if self.rest().starts_with("((")
            && self.dialect.is_bash()
            && let Some(len) = self.rest().find("))")
        {
            let sum = self.quoted_text(&self.rest()[2..len])?;
            self.at += len + 2;
            return Ok(Some(Node::Sum(sum)));
        }
        if self.takes("(") {
            let inner = self.list(&[")"])?;
            self.closed(")")?;
            return Ok(Some(Node::Subshell(inner)));
        }
        let word = self.keyword().to_owned();
        if let Some(name) = self.function(&word) {
            self.gap();
            return Ok(Some(Node::Function(name, self.command()?)));
        }
        match word.as_str() {
            "while" | "until" | "for" | "if" | "case" | "{" => self.at += word.len(),
            _ => return Ok(None),
        }
        Ok(Some(match word.as_str() {
            "while" | "until" => {
                let condition = self.list(&["do"])?;
                self.needs("do")?;
                let body = self.list(&["done"])?;
                self.needs("done")?;
                Node::While(word == "until", condition, body)
            }
            "for" => self.each()?,
            "if" => self.condition()?,
            "case" => self.choice()?,
            _ => {
                let inner = self.list(&["}"])?;
                self.needs("}")?;
                Node::List(vec![inner])
            }
        }))
    }

    fn closed(&mut self, mark: &'static str) -> Result<(), Problem> {
        self.gap();
        match () {
            () if self.takes(mark) => Ok(()),
            () if self.rest().is_empty() => Err(self.problem(Mistake::End(mark))),
            () => Err(self.unexpected()),
        }
    }

    /// Parses a function header, including its `()`, and returns the name.
    fn function(&mut self, word: &str) -> Option<Str> {
        if word == "function" && self.dialect.is_bash() {
            self.at += word.len();
            self.blanks();
            let name = Str::from(self.keyword());
            self.at += name.len();
            self.blanks();
            if self.takes("(") {
                self.blanks();
                self.takes(")");
            }
            return Some(name);
        }
        let behind = self.rest()[word.len()..].trim_start_matches([' ', '\t']);
        let inner = behind.strip_prefix('(')?.trim_start_matches([' ', '\t']);
        let rest = inner.strip_prefix(')')?;
        let is_fit = is_name(&word.replace('-', "_"));
        is_fit.then(|| {
            self.at = self.text.len() - rest.len();
            word.into()
        })
    }

    /// Parses `for ((START; CONDITION; STEP))` as a `while` loop that runs STEP before every test
    /// of CONDITION but the first.
    fn counted(&mut self) -> Result<Option<Node>, Problem> {
        const HAS_BEGUN: &str = "_for";
        let whole = self.rest().strip_prefix("((").filter(|_| self.dialect.is_bash());
        let Some((inner, _)) = whole.and_then(|rest| rest.split_once("))")) else {
            return Ok(None);
        };
        let parts: Vec<&str> = inner.split(';').collect();
        let [start, condition, step] = parts[..] else { return Err(self.unexpected()) };
        let condition = if condition.trim().is_empty() { "1" } else { condition };
        let sum = |text: &str| -> Result<Script, Problem> {
            Ok(Arc::new(Node::Sum(self.quoted_text(text)?)))
        };
        let step = Node::If(sum(HAS_BEGUN)?, sum(step)?, None);
        let looks = vec![step.into(), sum(&format!("{HAS_BEGUN} = 1"))?, sum(condition)?];
        let begins = vec![sum(start)?, sum(&format!("{HAS_BEGUN} = 0"))?];
        // The `if` discards the exit code of the initialization.
        let begins = Node::If(Arc::new(Node::List(begins)), Arc::new(Node::List(vec![])), None);
        let len = inner.len() + 4;
        self.at += len;
        self.blanks();
        self.takes(";");
        self.needs("do")?;
        let body = self.list(&["done"])?;
        self.needs("done")?;
        let again = Node::While(false, Arc::new(Node::List(looks)), body);
        Ok(Some(Node::List(vec![begins.into(), again.into()])))
    }

    fn each(&mut self) -> Result<Node, Problem> {
        self.blanks();
        if let Some(counted) = self.counted()? {
            return Ok(counted);
        }
        let name = Str::from(self.keyword());
        if !is_name(&name) {
            return Err(self.unexpected());
        }
        self.at += name.len();
        self.gap();
        let mut words = None;
        if self.takes_keyword("in") {
            let mut all = Vec::new();
            loop {
                self.blanks();
                let word = self.word()?;
                if word.is_empty() {
                    break;
                }
                all.push(word);
            }
            words = Some(all);
        }
        self.blanks();
        self.takes(";");
        self.needs("do")?;
        let body = self.list(&["done"])?;
        self.needs("done")?;
        Ok(Node::For(name, words, body))
    }

    fn condition(&mut self) -> Result<Node, Problem> {
        self.deeper()?;
        let condition = self.list(&["then"])?;
        self.needs("then")?;
        let then = self.list(&["fi"])?;
        self.gap();
        let otherwise = if self.takes_keyword("elif") {
            let node = self.condition()?;
            self.back();
            return Ok(Node::If(condition, then, Some(Arc::new(node))));
        } else if self.takes_keyword("else") {
            Some(self.list(&["fi"])?)
        } else {
            None
        };
        self.needs("fi")?;
        self.back();
        Ok(Node::If(condition, then, otherwise))
    }

    fn choice(&mut self) -> Result<Node, Problem> {
        self.blanks();
        let word = self.word()?;
        self.needs("in")?;
        let mut arms = Vec::new();
        loop {
            self.gap();
            if self.takes_keyword("esac") {
                return Ok(Node::Case(word, arms));
            }
            self.takes("(");
            let mut patterns = Vec::new();
            loop {
                self.blanks();
                let pattern = self.word()?;
                if pattern.is_empty() {
                    return Err(match self.rest().is_empty() {
                        true => self.problem(Mistake::End("esac")),
                        false => self.unexpected(),
                    });
                }
                patterns.push(pattern);
                self.blanks();
                if !self.takes("|") {
                    break;
                }
            }
            self.closed(")")?;
            arms.push((patterns, self.list(&[])?));
            self.gap();
            if !self.takes(";;") && self.keyword() != "esac" {
                return Err(match self.rest().is_empty() {
                    true => self.problem(Mistake::End("esac")),
                    false => self.unexpected(),
                });
            }
        }
    }

    fn simple(&mut self) -> Result<Script, Problem> {
        let (mut words, mut redirects, line) = (Vec::new(), Vec::new(), self.line());
        let is_test = self.dialect.is_bash() && self.keyword() == "[[";
        loop {
            self.blanks();
            // Inside `[[ … ]]` these operators are ordinary words.
            let marks = ["&&", "||", "<", ">", "(", ")"];
            let mark = marks.into_iter().find(|mark| is_test && self.takes(mark));
            if let Some(mark) = mark {
                words.push(vec![Part::Quoted(mark.into())]);
                continue;
            }
            if let Some(redirect) = self.redirect()? {
                redirects.push(redirect);
                continue;
            }
            let word = self.word()?;
            if word.is_empty() {
                break;
            }
            let is_over = is_test && matches!(&word[..], [Part::Plain(text)] if text == "]]");
            words.push(word);
            if is_over {
                break;
            }
        }
        if words.is_empty() && redirects.is_empty() {
            return Err(self.unexpected());
        }
        Ok(Arc::new(Node::Simple(words, redirects, line)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(text: &str, dialect: Dialect) -> String {
        match parse(text, dialect) {
            Ok(_) => "fine".to_owned(),
            Err(problem) => problem.told("sh", dialect).trim_end().to_owned(),
        }
    }

    #[test]
    fn scripts_are_read() {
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
        ] {
            assert_eq!(told(script, Dialect::Ash), "fine", "{script}");
        }
        for script in ["a=(b c); echo ${a[1]}", "source <(a b)", "a &> b", "a <<< b", "((1))"] {
            assert_eq!(told(script, Dialect::Typed), "fine", "{script}");
        }
    }

    #[test]
    fn mistakes_are_told_in_the_words_of_the_shell() {
        let check = |text: &str, dialect, expected: &str| assert_eq!(told(text, dialect), expected);
        let unexpected = "sh: syntax error near unexpected token";
        check("a &&", Dialect::Typed, "sh: syntax error: unexpected end of file");
        check("; a", Dialect::Typed, &format!("{unexpected} `;'"));
        check("a <", Dialect::Typed, &format!("{unexpected} `newline'"));
        check("a )", Dialect::Typed, &format!("{unexpected} `)'"));
        check("a 'b", Dialect::Typed, "sh: unexpected EOF while looking for matching `''");
        check("for i in 1; do a", Dialect::Ash, {
            "sh: syntax error: unexpected end of file (expecting \"done\")"
        });
        check("a\ndone", Dialect::Dash, "sh: 2: Syntax error: \"done\" unexpected");
        check("echo \"a", Dialect::Ash, "sh: syntax error: unterminated quoted string");
    }

    #[test]
    fn nonsense_is_read_in_bounded_time() {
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
            "cat <<A\n$(",
        ] {
            _ = parse(&part.repeat(20_000), Dialect::Typed);
            _ = parse(&part.repeat(20_000), Dialect::Ash);
        }
    }
}
