//! Runs a `sed` script: one cycle for each line, with a pattern space and a hold space.

use std::mem::{swap, take};

use super::parse::{Action, Address, SedCommand};
use orrery_sim::budget::{Budget, Exceeded, check_size};

/// The bytes of the pattern and hold space that cost one step to copy.
const BYTES_PER_STEP: usize = 256;

/// How a cycle ends.
enum End {
    Print,
    Delete,
    /// The next cycle starts without reading a line.
    Restart,
}

#[derive(Default)]
pub(super) struct Editor<'a> {
    script: &'a [SedCommand],
    is_quiet: bool,
    terminator: char,
    /// The unread lines, last first.
    lines: Vec<&'a str>,
    number: usize,
    /// Whether the last line read had no terminator.
    is_unterminated: bool,
    pattern: String,
    hold: String,
    /// The text to print at the end of the cycle.
    appended: String,
    out: String,
    /// Whether the output lacks the terminator of its last line.
    owes_terminator: bool,
    has_replaced: bool,
    /// For each command, the line at which its active range began.
    ranges: Vec<Option<usize>>,
    budget: Budget,
    /// Set by `q` and `Q`.
    pub exit_code: Option<i32>,
}

impl<'a> Editor<'a> {
    pub(super) fn new(script: &'a [SedCommand], is_quiet: bool, terminator: char) -> Self {
        Self { script, is_quiet, terminator, ..Self::default() }
    }

    /// Edits `texts` as one input, and returns the output.
    pub(super) fn edit(&mut self, texts: &[&'a str]) -> Result<String, Exceeded> {
        let lines = texts.iter().flat_map(|text| text.split_inclusive(self.terminator));
        (self.lines, self.number) = (lines.rev().collect(), 0);
        let starts_at_zero =
            |it: &SedCommand| matches!(it.from, Some(Address::Line(0))).then_some(0);
        self.ranges = self.script.iter().map(starts_at_zero).collect();
        let mut end = End::Print;
        while self.exit_code.is_none() {
            if !matches!(end, End::Restart) {
                let Some(line) = self.read_line() else { break };
                (self.pattern, self.has_replaced) = (line.to_owned(), false);
            }
            end = self.cycle()?;
            self.flush(matches!(end, End::Print));
            check_size(self.out.len())?;
        }
        self.owes_terminator = false;
        Ok(take(&mut self.out))
    }

    fn read_line(&mut self) -> Option<&'a str> {
        let line = self.lines.pop()?;
        self.number += 1;
        self.is_unterminated = !line.ends_with(self.terminator);
        Some(line.strip_suffix(self.terminator).unwrap_or(line))
    }

    fn print(&mut self, text: &str) {
        self.out.extend(take(&mut self.owes_terminator).then_some(self.terminator));
        self.out += text;
    }

    fn print_pattern(&mut self) {
        self.print("");
        self.out += &self.pattern;
        self.owes_terminator = self.is_unterminated;
        self.out.extend((!self.is_unterminated).then_some(self.terminator));
    }

    /// Prints what is due before the next line is read.
    fn flush(&mut self, prints_pattern: bool) {
        if prints_pattern && !self.is_quiet {
            self.print_pattern();
        }
        let appended = take(&mut self.appended);
        if !appended.is_empty() {
            self.print(&appended);
        }
    }

    fn cycle(&mut self) -> Result<End, Exceeded> {
        let script = self.script;
        let mut next = 0;
        while let Some(command) = script.get(next) {
            let at = next;
            let spaces = self.pattern.len() + self.hold.len();
            check_size(spaces + self.out.len() + self.appended.len())?;
            self.budget.step(1)?;
            next += 1;
            if self.selects(command, at)? == command.is_negated {
                next = if let Action::Block(end) = command.action { end } else { next };
                continue;
            }
            match &command.action {
                Action::Block(_) => {}
                Action::Plain(letter) => {
                    if let Some(end) = self.run_plain(*letter)? {
                        return Ok(end);
                    }
                }
                Action::Jump(letter, target) => {
                    let jumps = *letter == 'b' || take(&mut self.has_replaced) == (*letter == 't');
                    next = if jumps { *target } else { next };
                }
                Action::Text('a', text) => self.appended += text,
                Action::Text('i', text) => self.print(text),
                Action::Text(_, text) => {
                    // `c` replaces a whole range with one copy of its text.
                    if self.ranges[at].is_none() || command.is_negated {
                        self.print(text);
                    }
                    return Ok(End::Delete);
                }
                Action::Quit(letter, code) => {
                    self.exit_code = Some(*code);
                    return Ok(if *letter == 'q' { End::Print } else { End::Delete });
                }
                Action::Transliterate(from, to) => {
                    self.budget.step(self.pattern.len() as u64 * (8 + from.len() as u64) / 256)?;
                    let translate = |c| from.iter().position(|it| *it == c).map_or(c, |at| to[at]);
                    self.pattern = self.pattern.chars().map(translate).collect();
                }
                Action::Substitute(substitution) => {
                    if let Some(new) = substitution.apply(&self.pattern, &mut self.budget)? {
                        (self.pattern, self.has_replaced) = (new, true);
                        if substitution.prints {
                            self.print_pattern();
                        }
                    }
                }
            }
        }
        Ok(End::Print)
    }

    /// Runs a command without an argument. Returns how the cycle ends, if the command ends it.
    fn run_plain(&mut self, letter: char) -> Result<Option<End>, Exceeded> {
        let copied = match letter {
            'g' | 'G' => self.hold.len(),
            'h' | 'H' | 'D' | 'P' => self.pattern.len(),
            _ => 0,
        };
        self.budget.step((copied / BYTES_PER_STEP) as u64)?;
        let append = |to: &mut String, text: &str| to.extend(["\n", text]);
        match letter {
            '=' => self.print(&format!("{}\n", self.number)),
            'd' => return Ok(Some(End::Delete)),
            'D' => {
                let Some(at) = self.pattern.find('\n') else { return Ok(Some(End::Delete)) };
                self.pattern.drain(..=at);
                return Ok(Some(End::Restart));
            }
            'g' => self.pattern.clone_from(&self.hold),
            'G' => append(&mut self.pattern, &self.hold),
            'h' => self.hold.clone_from(&self.pattern),
            'H' => append(&mut self.hold, &self.pattern),
            'n' | 'N' if self.lines.is_empty() => return Ok(Some(End::Print)),
            'n' | 'N' => {
                self.flush(letter == 'n');
                match (letter, self.read_line().unwrap_or_default()) {
                    ('n', line) => line.clone_into(&mut self.pattern),
                    (_, line) => append(&mut self.pattern, line),
                }
            }
            'p' => self.print_pattern(),
            'P' => {
                let line = self.pattern.split('\n').next().unwrap_or_default().to_owned();
                self.print(&(line + "\n"));
            }
            'x' => swap(&mut self.pattern, &mut self.hold),
            'z' => self.pattern.clear(),
            _ => {}
        }
        Ok(None)
    }

    /// Returns whether the addresses of the command at index `at` select the current line.
    fn selects(&mut self, command: &SedCommand, at: usize) -> Result<bool, Exceeded> {
        let Some(from) = &command.from else { return Ok(true) };
        let Some(to) = &command.to else { return self.matches(from) };
        let active = self.ranges[at];
        let start = match active {
            Some(start) => start,
            None if self.matches(from)? => self.number,
            None => return Ok(false),
        };
        let ends = match to {
            Address::Line(last) => self.number >= *last,
            Address::Following(count) => self.number - start >= *count,
            Address::Matching(_) if start == self.number => false,
            to => self.matches(to)?,
        };
        self.ranges[at] = (!ends).then_some(start);
        Ok(true)
    }

    fn matches(&mut self, address: &Address) -> Result<bool, Exceeded> {
        Ok(match address {
            Address::Line(number) | Address::Following(number) => self.number == *number,
            Address::Last => self.lines.is_empty(),
            Address::Every(first, step) => {
                self.number.checked_sub(*first).is_some_and(|it| it.is_multiple_of(*step))
            }
            Address::Matching(regex) => {
                self.budget.step(regex.steps(&self.pattern))?;
                regex.is_match(&self.pattern)
            }
        })
    }
}
