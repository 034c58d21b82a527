//! The parser of `sed` scripts. Blocks and labels become jumps in a flat list of commands.

use super::substitute::Substitution;
use crate::files::FsError;
use crate::regex::{Regex, Syntax};
use orrery_api::Str;
use orrery_api::bytes::{canonical, to_text};
use orrery_sim::budget::Budget;
use orrery_sim::{Printout, VecMap, declined};

/// The bytes charged for a command, besides its text.
const COMMAND_BYTES: usize = 1024;

pub(super) struct SedCommand {
    pub from: Option<Address>,
    pub to: Option<Address>,
    pub is_negated: bool,
    pub action: Action,
}

pub(super) enum Address {
    Line(usize),
    Last,
    Matching(Regex),
    /// `FIRST~STEP`.
    Every(usize, usize),
    /// `+N`, as the end of a range.
    Following(usize),
}

pub(super) enum Action {
    /// A command without an argument, by its letter.
    Plain(char),
    /// `{`, with the index of the command after its block.
    Block(usize),
    /// `b`, `t` or `T`, with the index of its target.
    Jump(char, usize),
    /// `a`, `i` or `c`, with its lines. `r` appends the text of its file.
    Text(char, Str),
    /// `q` or `Q`, with the exit code.
    Quit(char, i32),
    Transliterate(Vec<char>, Vec<char>),
    Substitute(Substitution),
}

impl SedCommand {
    /// Returns whether the command depends on the existence of another line of input.
    pub(super) fn looks_ahead(&self) -> bool {
        matches!(self.action, Action::Plain('n' | 'N'))
            || [&self.from, &self.to].iter().any(|it| matches!(it, Some(Address::Last)))
    }
}

type Read<'a> = &'a dyn Fn(&str) -> Result<Str, FsError>;

/// Parses a script. An error has the number of characters read and the reason.
pub(super) fn parse(
    text: &str,
    extended: bool,
    read: Read<'_>,
) -> Result<Vec<SedCommand>, (usize, Printout)> {
    let syntax = if extended { Syntax::Extended } else { Syntax::Basic };
    let mut parser = Parser { rest: text, syntax, last_regex: None, read };
    let script = parser.script();
    script.map_err(|reason| (text[..text.len() - parser.rest.len()].chars().count(), reason))
}

struct Parser<'a> {
    rest: &'a str,
    syntax: Syntax,
    /// The regular expression that an empty one stands for.
    last_regex: Option<Regex>,
    read: Read<'a>,
}

impl<'a> Parser<'a> {
    fn take(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    /// Skips blanks, and then `c` if it is next.
    fn eat(&mut self, c: char) -> bool {
        self.rest = self.rest.trim_start_matches([' ', '\t']);
        self.rest.starts_with(c) && self.take().is_some()
    }

    fn take_until(&mut self, is_end: fn(char) -> bool) -> &'a str {
        let (taken, rest) = self.rest.split_at(self.rest.find(is_end).unwrap_or(self.rest.len()));
        self.rest = rest;
        taken
    }

    fn number(&mut self) -> Option<usize> {
        self.rest = self.rest.trim_start_matches(' ');
        self.take_until(|c| !c.is_ascii_digit()).parse().ok()
    }

    fn script(&mut self) -> Result<Vec<SedCommand>, Printout> {
        let mut commands = Vec::<SedCommand>::new();
        let mut budget = Budget::default();
        let mut blocks = Vec::new();
        let mut labels = VecMap::new();
        let mut jumps = Vec::new();
        loop {
            self.rest = self.rest.trim_start_matches([';', ' ', '\n', '\t']);
            if self.rest.is_empty() {
                break;
            }
            let from = self.address()?;
            let to = match from.is_some() && self.eat(',') {
                true if self.eat('+') => Some(self.number().map(Address::Following)),
                true => Some(self.address()?),
                false => None,
            };
            let to = to.map(|to| to.ok_or("unexpected `,'")).transpose()?;
            if matches!(from, Some(Address::Line(0))) && !matches!(to, Some(Address::Matching(_))) {
                return Err("invalid usage of line address 0".into());
            }
            let is_negated = self.eat('!');
            let at = commands.len();
            self.rest = self.rest.trim_start_matches(' ');
            let letter = self.take().ok_or("missing command")?;
            let action = self.action(letter)?;
            match letter {
                '#' => _ = self.take_until(|c| c == '\n'),
                '{' => blocks.push(at),
                '}' => commands[blocks.pop().ok_or("unexpected `}'")?].action = Action::Block(at),
                ':' => _ = labels.insert(self.label(), at),
                'b' | 't' | 'T' => jumps.push((at, letter, self.label())),
                _ => {}
            }
            self.rest = self.rest.trim_start_matches([' ', '\t']);
            let is_ended = self.rest.is_empty() || self.rest.starts_with([';', '\n', '}', '#']);
            if !is_ended && !"{:".contains(letter) {
                self.take();
                return Err("extra characters after command".into());
            }
            let text_bytes = if let Action::Text(_, text) = &action { text.len() } else { 0 };
            budget.allocate(COMMAND_BYTES + text_bytes)?;
            commands.push(SedCommand { from, to, is_negated, action });
        }
        for (at, letter, label) in jumps {
            let target = if label.is_empty() { Some(&usize::MAX) } else { labels.get(&label) };
            let target = target.ok_or_else(|| format!("can't find label for jump to `{label}'"))?;
            commands[at].action = Action::Jump(letter, *target);
        }
        if blocks.is_empty() { Ok(commands) } else { Err("unmatched `{'".into()) }
    }

    fn label(&mut self) -> &'a str {
        self.rest = self.rest.trim_start_matches(' ');
        self.take_until(|c| "; \n}".contains(c))
    }

    fn address(&mut self) -> Result<Option<Address>, Printout> {
        if self.eat('$') {
            return Ok(Some(Address::Last));
        }
        if self.eat('\\') || self.rest.starts_with('/') {
            let delimiter = self.take().unwrap_or('/');
            let source = self.delimited(delimiter, true).ok_or("unterminated address regex")?;
            let ignores_case = self.eat('I');
            return Ok(Some(Address::Matching(self.regex(&source, ignores_case)?)));
        }
        let first = self.number();
        Ok(first.map(|first| match self.eat('~').then(|| self.number()).flatten() {
            Some(step @ 1..) => Address::Every(first, step),
            _ => Address::Line(first),
        }))
    }

    fn regex(&mut self, source: &str, ignores_case: bool) -> Result<Regex, Printout> {
        if !source.is_empty() {
            self.last_regex = Some(Regex::compile(source, self.syntax, ignores_case)?);
        }
        Ok(self.last_regex.clone().ok_or("no previous regular expression")?)
    }

    /// Parses the argument of a command. Blocks, labels and comments are left to the caller.
    fn action(&mut self, letter: char) -> Result<Action, Printout> {
        Ok(match letter {
            _ if "#{}:btT=dDgGhHnNpPxz".contains(letter) => Action::Plain(letter),
            'q' | 'Q' => Action::Quit(letter, self.number().unwrap_or(0) as i32),
            'a' | 'i' | 'c' => Action::Text(letter, self.text()?.into()),
            'r' => {
                let name = self.take_until(|c| c == '\n').trim_start();
                if matches!(name, "/dev/stdin" | "-") {
                    return Err(declined!("`r' from stdin is not simulated"));
                }
                Action::Text('a', (self.read)(name).unwrap_or_default())
            }
            'y' => {
                let (from, to) = self.pair(false).ok_or("unterminated `y' command")?;
                let [from, to] =
                    [from, to].map(|it| it.replace(r"\\", r"\").chars().collect::<Vec<_>>());
                if from.len() != to.len() {
                    return Err("strings for `y' command are different lengths".into());
                }
                Action::Transliterate(from, to)
            }
            's' => Action::Substitute(self.substitution()?),
            _ if "elFRvwW".contains(letter) => {
                return Err(declined!("`{letter}' is not simulated"));
            }
            _ => return Err(format!("unknown command: `{letter}'").into()),
        })
    }

    /// Parses the text of `a`, `i` or `c`. Blanks are kept after a backslash.
    fn text(&mut self) -> Result<String, String> {
        if self.eat('\\') {
            let after = self.rest.trim_start_matches([' ', '\t']).strip_prefix('\n');
            self.rest = after.unwrap_or(self.rest);
        } else if self.rest.is_empty() {
            return Err("expected \\ after `a', `c' or `i'".into());
        }
        let mut text = String::new();
        while let Some(c) = (!self.rest.starts_with('\n')).then(|| self.take()).flatten() {
            text.extend(if c == '\\' {
                self.take().map(|c| control(c).unwrap_or(c))
            } else {
                Some(c)
            });
        }
        Ok(if text.is_empty() && self.rest.is_empty() { text } else { text + "\n" })
    }

    fn substitution(&mut self) -> Result<Substitution, Printout> {
        let (source, with) = self.pair(true).ok_or("unterminated `s' command")?;
        let mut first = 1;
        let mut is_global = false;
        let mut prints = false;
        let mut ignores_case = false;
        loop {
            first = self.number().unwrap_or(first);
            if self.rest.is_empty() || self.rest.starts_with([';', '\n', '}', '#']) {
                break;
            }
            match self.take().unwrap_or_default() {
                'g' => is_global = true,
                'p' => prints = true,
                'i' | 'I' => ignores_case = true,
                flag if "emMw".contains(flag) => {
                    return Err(declined!("`s///{flag}' is not simulated"));
                }
                _ => return Err("unknown option to `s'".into()),
            }
        }
        let regex = self.regex(&source, ignores_case)?;
        let escapes = with.replace(r"\\", "");
        let mut groups =
            escapes.split('\\').skip(1).filter_map(|it| it.chars().next()?.to_digit(10));
        match groups.find(|group| *group as usize > regex.groups()) {
            Some(group) => Err(format!("invalid reference \\{group} on `s' command's RHS").into()),
            None => Ok(Substitution { regex, with, first, is_global, prints }),
        }
    }

    /// Parses `/FROM/TO/`, with any delimiter.
    fn pair(&mut self, is_regex: bool) -> Option<(String, String)> {
        let delimiter = self.take()?;
        Some((self.delimited(delimiter, is_regex)?, self.delimited(delimiter, false)?))
    }

    /// Parses text up to a delimiter, and replaces escaped delimiters and control characters.
    fn delimited(&mut self, delimiter: char, is_regex: bool) -> Option<String> {
        let mut text = String::new();
        let mut bracket_start = None;
        loop {
            match self.take()? {
                '\n' => return None,
                c if c == delimiter && bracket_start.is_none() => return Some(text),
                '\\' if bracket_start.is_some() && !self.rest.starts_with(['n', 't', 'r']) => {
                    text.push('\\')
                }
                '\\' => match self.take()? {
                    c if c == delimiter && c != '&' => text.push(c),
                    'x' => {
                        let code = u8::from_str_radix(self.rest.get(..2)?, 16).ok()?;
                        self.rest = &self.rest[2..];
                        text.extend(r"&\".contains(char::from(code)).then_some('\\'));
                        text = canonical(&(text + &to_text(&[code]))).into_owned();
                    }
                    c => match control(c) {
                        Some(c) => text.push(c),
                        None => text.extend(['\\', c]),
                    },
                },
                c => {
                    // A delimiter is literal in a bracket expression, as is a leading `]`.
                    bracket_start = match (c, bracket_start) {
                        ('[', None) if is_regex => Some(text.len() + 1),
                        (']', Some(start)) if is_complete(&text[start..]) => None,
                        _ => bracket_start,
                    };
                    text.push(c);
                }
            }
        }
    }
}

/// Returns whether a `]` after this content of a bracket expression closes it.
fn is_complete(content: &str) -> bool {
    let class = content.strip_suffix(':').map(|it| it.trim_end_matches(char::is_alphabetic));
    !matches!(content, "" | "^") && !class.is_some_and(|it| it.ends_with("[:"))
}

/// Returns the control character that an escape stands for.
fn control(letter: char) -> Option<char> {
    match letter {
        'n' | '\n' => Some('\n'),
        't' => Some('\t'),
        'r' => Some('\r'),
        _ => None,
    }
}
