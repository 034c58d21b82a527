//! Judges the blocks of a file, and prints each problem as `FILE:LINE: MESSAGE`.

use orrery_tutorial::runner::{BlockReport, CommandReport, Outcome};
use orrery_tutorial::{Kind, Marks, kind, placeholder};

use super::is_runnable;
use super::markdown::Document;

/// How many of the last lines of output accompany a problem, without `--verbose`.
const OUTPUT_LINES: usize = 10;

pub(super) struct Report<'a> {
    pub file: &'a str,
    /// The addresses that commands asked for in vain.
    pub missing_downloads: Vec<String>,
    pub is_verbose: bool,
}

impl Report<'_> {
    /// Prints the problems and a summary. Returns whether there is no problem.
    pub(super) fn print(&self, document: &Document, results: &[BlockReport]) -> bool {
        let file = self.file;
        let mut checked = 0;
        let mut passed = 0;
        let mut left_out = Vec::new();
        for (at, (block, line)) in document.blocks.iter().zip(&document.lines).enumerate() {
            let marks = Marks::parse(&block.marks);
            if is_runnable(block) || (marks.fails && !marks.skip) {
                let result = results.iter().find(|result| result.block == at);
                let commands = result.map(|result| result.commands.as_slice()).unwrap_or_default();
                checked += 1;
                passed += usize::from(self.print_block(*line, commands, marks.fails));
                for warning in result.iter().flat_map(|result| &result.warnings) {
                    println!("{file}:{line}: warning: {warning}");
                }
                for skipped in result.iter().flat_map(|result| &result.doubtful) {
                    let line = line + skipped.line;
                    println!(
                        "{file}:{line}: warning: taken for output and not run: {}",
                        skipped.text
                    );
                }
            } else if kind(block) == Kind::None {
                left_out.push(line.to_string());
            }
        }
        for (line, command) in &document.inline_commands {
            if !document.blocks.iter().any(|block| block.text.contains(command)) {
                println!("{file}:{line}: warning: not in a code block, so not run: {command}");
            }
        }
        for url in &self.missing_downloads {
            println!("{file}: nothing supplies {url}; add --download {url}=FILE");
        }
        let rest = match left_out.as_slice() {
            [] => String::new(),
            [line] => format!("; the block at line {line} has no Run button"),
            lines => format!("; the blocks at lines {} have no Run button", lines.join(", ")),
        };
        println!("{file}: {passed} of {checked} blocks passed{rest}");
        passed == checked && self.missing_downloads.is_empty()
    }

    fn print_block(&self, line: usize, commands: &[CommandReport], should_fail: bool) -> bool {
        let file = self.file;
        if commands.is_empty() {
            println!("{file}:{line}: not run: the block has no command or whole manifest");
            return false;
        }
        let mut passes = true;
        for command in commands {
            let problem = self.problem(command, should_fail);
            passes &= problem.is_none();
            if problem.is_some() || self.is_verbose {
                let verdict = problem.as_deref().unwrap_or(match command.outcome {
                    Outcome::Failed(_) => "failed as marked",
                    Outcome::Stopped => "stopped",
                    _ => "ok",
                });
                self.print_command(line + command.line, verdict, command);
            }
        }
        let has_failed = commands.iter().any(|it| matches!(it.outcome, Outcome::Failed(_)));
        if passes && should_fail && !has_failed {
            println!("{file}:{line}: the block is marked `fails`, but it succeeded");
            return false;
        }
        passes
    }

    /// Describes what is wrong with a command. `should_fail` excuses only a failure that a real
    /// cluster would give too.
    fn problem(&self, command: &CommandReport, should_fail: bool) -> Option<String> {
        if self.missing_downloads.iter().any(|url| command.text.contains(url)) {
            return Some("its download is not supplied".to_owned());
        }
        if let Some(blank) = placeholder(&command.text).filter(|_| command.outcome != Outcome::Done)
        {
            return Some(format!("the reader must fill in {blank}"));
        }
        let message = match command.outcome {
            Outcome::Done | Outcome::Stopped => return None,
            Outcome::Failed(_) if should_fail => return None,
            Outcome::Failed(code) => &format!("exit code {code}"),
            Outcome::NotSimulated => "not simulated",
            Outcome::TimedOut => "did not end",
            Outcome::NotRun => "not run, because it needs an editor or the reader's input",
            Outcome::NoShell => "not run, because the shell of its prompt is not open",
            Outcome::Incomplete => "not run, because it is incomplete",
        };
        Some(message.to_owned())
    }

    fn print_command(&self, line: usize, verdict: &str, command: &CommandReport) {
        let mut typed = command.text.lines();
        println!("{}:{line}: {verdict}: {}", self.file, typed.next().unwrap_or("(save the file)"));
        let mut hidden = 0;
        if self.is_verbose {
            typed.for_each(|more| println!("  > {more}"));
        } else {
            hidden = command.output.lines().count().saturating_sub(OUTPUT_LINES);
        }
        if hidden > 0 {
            println!("    (--verbose prints the earlier lines)");
        }
        command.output.lines().skip(hidden).for_each(|output| println!("    {output}"));
    }
}
