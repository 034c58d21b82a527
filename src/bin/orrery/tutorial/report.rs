//! Judges the blocks of a file, and prints each problem as `FILE:LINE: MESSAGE`.
//!
//! The causes come first, then their consequences, and then what needs the reader. With
//! `--verbose`, every command is printed in the order of the page.

use std::fmt::Write;

use orrery::sim::SharedSort;
use orrery_i18n::Lang;
use orrery_tutorial::runner::{BlockReport, CommandReport, Outcome};
use orrery_tutorial::{Comparison, Kind, Marks, kind, placeholder};

use super::is_runnable;
use super::markdown::Document;

/// How many of the last lines of output accompany a problem, without `--verbose`.
const OUTPUT_LINES: usize = 10;

pub(super) struct Report<'a> {
    pub file: &'a str,
    /// The addresses that commands asked for in vain.
    pub missing_downloads: Vec<String>,
    /// The addresses that a file of the repository answered, with its path.
    pub own_downloads: Vec<(String, String)>,
    pub is_verbose: bool,
}

/// What a message is about, in the order in which they are printed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    Cause,
    Consequence,
    Reader,
    Note,
}

/// The messages and counts of one file.
#[derive(Default)]
struct Findings<'a> {
    messages: Vec<(Class, String)>,
    /// The worst class of each block that was checked.
    blocks: Vec<Class>,
    /// The number of blocks that passed with a remedy.
    remedied: usize,
    /// The line and the text of each command or manifest that has not passed.
    failed: Vec<(usize, &'a str)>,
}

impl Findings<'_> {
    fn count(&self, class: Class) -> usize {
        self.blocks.iter().filter(|it| **it == class).count()
    }

    /// Returns the line of the earlier failure that explains a command's.
    fn cause_of(&self, command: &CommandReport) -> Option<usize> {
        if command.outcome == Outcome::NoShell {
            return self.failed.last().map(|it| it.0);
        }
        let names = |text: &str, name: &str| {
            let mut words = text.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c));
            words.any(|word| word == name) || name.contains('.') && text.contains(name)
        };
        let mut earlier = self.failed.iter();
        earlier.find(|(_, text)| command.missing.iter().any(|it| names(text, it))).map(|it| it.0)
    }
}

impl Report<'_> {
    /// Prints the problems and a summary. Returns whether there is no problem.
    pub(super) fn print(&self, document: &Document, results: &[BlockReport]) -> bool {
        let file = self.file;
        let mut found = Findings::default();
        let mut left_out = Vec::new();
        for (at, (block, line)) in document.blocks.iter().zip(&document.lines).enumerate() {
            let marks = Marks::parse(&block.marks);
            if marks.optional {
                continue;
            }
            if is_runnable(block) || (marks.fails && !marks.skip) {
                let result = results.iter().find(|result| result.block == at);
                let manifest = (kind(block) == Kind::File).then_some(block.text.as_str());
                self.add_block(&mut found, *line, result, manifest, marks.fails);
            } else if kind(block) == Kind::None {
                left_out.push(line.to_string());
            }
        }
        if !self.is_verbose {
            found.messages.shared_sort_by_key(|(class, _)| *class);
        }
        found.messages.iter().for_each(|(_, message)| print!("{message}"));
        for (line, command) in &document.inline_commands {
            if !document.blocks.iter().any(|block| block.text.contains(command)) {
                println!("{file}:{line}: warning: not in a code block, so not run: {command}");
            }
        }
        for url in &self.missing_downloads {
            println!("{file}: nothing supplies {url}; add --download {url}=FILE");
        }
        let passed = found.count(Class::Note);
        println!(
            "{file}: {passed} of {} blocks passed{}",
            found.blocks.len(),
            summary(&found, &left_out)
        );
        passed == found.blocks.len() && self.missing_downloads.is_empty()
    }

    fn add_block<'a>(
        &self,
        found: &mut Findings<'a>,
        line: usize,
        result: Option<&'a BlockReport>,
        manifest: Option<&'a str>,
        should_fail: bool,
    ) {
        let at_block = |text: &str| format!("{}:{line}: {text}\n", self.file);
        let Some(result) = result.filter(|it| !it.commands.is_empty()) else {
            found.messages.push((
                Class::Cause,
                at_block("not run: the block has no command or whole manifest"),
            ));
            return found.blocks.push(Class::Cause);
        };
        let mut worst = Class::Note;
        let mut is_remedied = false;
        for command in &result.commands {
            let line = line + command.line;
            let (class, verdict) = self.judge(found, command, should_fail);
            worst = worst.min(class);
            if class != Class::Note {
                found.failed.push((line, manifest.unwrap_or(&command.text)));
            }
            if class != Class::Note || self.is_verbose {
                found.messages.push((class, self.command_text(line, &verdict, class, command)));
            }
            let remedies = self.remedies(command);
            is_remedied |= !remedies.is_empty();
            for warning in remedies.into_iter().chain(difference(command)) {
                found
                    .messages
                    .push((Class::Note, format!("{}:{line}: warning: {warning}\n", self.file)));
            }
        }
        let has_failed = |it: &CommandReport| {
            matches!(it.outcome, Outcome::Failed(_))
                || it.comparison == Comparison::ShownError
                || is_denial(it)
        };
        if worst == Class::Note && should_fail && !result.commands.iter().any(has_failed) {
            found
                .messages
                .push((Class::Cause, at_block("the block is marked `fails`, but it succeeded")));
            worst = Class::Cause;
        }
        for warning in &result.warnings {
            found.messages.push((Class::Note, at_block(&format!("warning: {warning}"))));
        }
        for skipped in &result.doubtful {
            let place = format!("{}:{}", self.file, line + skipped.line);
            let message =
                format!("{place}: warning: taken for output and not run: {}\n", skipped.text);
            found.messages.push((Class::Note, message));
        }
        found.remedied += usize::from(is_remedied && worst == Class::Note);
        found.blocks.push(worst);
    }

    fn remedies(&self, command: &CommandReport) -> Vec<String> {
        let taken = command.remedies.iter().map(|it| it.message().text(Lang::En));
        let own = self.own_downloads.iter().filter(|(url, _)| command.text.contains(url));
        let answered =
            own.map(|(url, path)| format!("Orrery used the repository's {path} for {url}"));
        taken.chain(answered).map(|text| format!("remedy: {text}")).collect()
    }

    /// Returns a command's class and verdict. `should_fail` excuses only a failure that a real
    /// cluster would give too.
    fn judge(
        &self,
        found: &Findings<'_>,
        command: &CommandReport,
        should_fail: bool,
    ) -> (Class, String) {
        if self.missing_downloads.iter().any(|url| command.text.contains(url)) {
            return (Class::Reader, "its download is not supplied".to_owned());
        }
        if let Some(blank) = placeholder(&command.text).filter(|_| command.outcome != Outcome::Done)
        {
            return (Class::Reader, format!("the reader must fill in {blank}"));
        }
        let code = if let Outcome::Failed(code) = command.outcome { code } else { 0 };
        let exit_code = format!("exit code {code}");
        let (class, verdict) = match command.outcome {
            Outcome::Done => (Class::Note, "ok"),
            Outcome::Stopped => (Class::Note, "stopped"),
            Outcome::NotSaved => (Class::Note, "not saved, because another file has its name"),
            Outcome::Failed(_) if should_fail => (Class::Note, "failed as marked"),
            Outcome::Failed(_) => (Class::Cause, exit_code.as_str()),
            Outcome::Contradicted => (Class::Cause, "the output contradicts the page"),
            Outcome::NotSimulated => (Class::Cause, "not simulated"),
            Outcome::TimedOut => (Class::Cause, "did not end"),
            Outcome::NotRun => {
                (Class::Reader, "not run, because it needs an editor or the reader's input")
            }
            Outcome::NoShell => {
                (Class::Cause, "not run, because the shell of its prompt is not open")
            }
            Outcome::Incomplete => (Class::Cause, "not run, because it is incomplete"),
        };
        match found.cause_of(command).filter(|_| class == Class::Cause) {
            Some(line) => {
                (Class::Consequence, format!("{verdict}, as a consequence of line {line}"))
            }
            None => (class, verdict.to_owned()),
        }
    }

    fn command_text(
        &self,
        line: usize,
        verdict: &str,
        class: Class,
        command: &CommandReport,
    ) -> String {
        let mut typed = command.text.lines();
        let first = typed.next().unwrap_or("(save the file)");
        let mut text = format!("{}:{line}: {verdict}: {first}\n", self.file);
        let mut hidden = 0;
        if self.is_verbose {
            typed.for_each(|more| _ = writeln!(text, "  > {more}"));
        } else if class == Class::Consequence {
            return text;
        } else {
            hidden = command.output.lines().count().saturating_sub(OUTPUT_LINES);
        }
        if hidden > 0 {
            text += "    (--verbose prints the earlier lines)\n";
        }
        command.output.lines().skip(hidden).for_each(|output| _ = writeln!(text, "    {output}"));
        if let Comparison::Contradicts { shown, own } = &command.comparison {
            _ = writeln!(text, "    The page shows {shown}, but this cluster has {own}.");
        }
        text
    }
}

/// Returns whether `kubectl auth can-i` has answered no, which it does with exit code 1.
fn is_denial(command: &CommandReport) -> bool {
    command.text.contains("can-i") && command.output.lines().any(|line| line.starts_with("no"))
}

fn difference(command: &CommandReport) -> Option<String> {
    let Comparison::Differs { lines, .. } = &command.comparison else { return None };
    let lines: Vec<String> =
        lines.iter().map(|it| it.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    Some(format!("the output lacks what the page shows: {}", lines.join(" | ")))
}

/// Returns what follows the count of the blocks that passed.
fn summary(found: &Findings<'_>, left_out: &[String]) -> String {
    let counts = [
        (found.remedied, "of them with a remedy"),
        (found.count(Class::Consequence), "failed as a consequence"),
        (found.count(Class::Reader), "left to the reader"),
    ];
    let mut text = String::new();
    for (count, what) in counts.into_iter().filter(|it| it.0 > 0) {
        _ = write!(text, "; {count} {what}");
    }
    text + &match left_out {
        [] => String::new(),
        [line] => format!("; the block at line {line} has no Run button"),
        lines => format!("; the blocks at lines {} have no Run button", lines.join(", ")),
    }
}
