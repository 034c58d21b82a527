//! Splits a shell block into its commands and the text that the author shows between them.

use orrery_userland::shell::{Dialect, parse_interactive};

use crate::kind::{COMMAND_LIKE, PROMPT, file_names};
use crate::prompts::{
    INNER_PROMPT, OPENS_SHELL, is_known_command, is_other_command, may_be_command, prompt_len,
};
use crate::shown_files::opened_file;
use crate::text::{capture, is_comment, patterns};

/// How often a growing command is parsed. One that is still open then takes the rest of its block.
const PARSES_MAX: usize = 200;

patterns! {
    HEREDOC = r#"(?:^|[^<])<<-? *['"\\]?([A-Za-z_][\w-]*)"#;
    SECONDARY_PROMPT = r"^(>>?|(pipe |for |heredoc|d?quote|pipe|for|while)+>)( |$)";
    /// A line between two ways to do one thing.
    OR = r"(?i)^[#/ (-]*(or|또는|혹은)[ ):,-]*$";
}

/// A command of a shell block.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ShellCommand {
    /// What is typed, which can have several lines.
    pub text: String,
    /// Its first line in the block, from 0.
    pub line: usize,
    /// The author's prompt without the space after it, or nothing.
    pub prompt: String,
    /// The output that the page shows for it; may be empty.
    pub output: String,
    /// Whether that output belongs to several commands.
    pub shares_output: bool,
    /// Whether the page gives it as another way to do what the command above it does.
    pub is_alternative: bool,
    /// Whether it quotes a container's command from a manifest above it.
    pub is_quotation: bool,
}

/// A command, and the lines between it and the next one.
pub(crate) struct Step {
    pub(crate) command: ShellCommand,
    pub(crate) shown: String,
}

/// A parsed shell block.
#[derive(Default)]
pub(crate) struct ShellBlock {
    /// The lines before the first command.
    pub(crate) preamble: String,
    pub(crate) steps: Vec<Step>,
    /// The lines that were taken for output, but could be commands.
    pub(crate) doubtful: Vec<ShellCommand>,
}

impl ShellBlock {
    pub(crate) fn parse(text: &str) -> Self {
        let lines: Vec<&str> = text.lines().collect();
        let as_root = Self::read(&lines, true);
        let has_root_prompt = as_root.steps.first().is_some_and(|step| step.command.prompt == "#");
        if has_root_prompt && as_root.has_other_commands() {
            Self::read(&lines, false)
        } else {
            as_root
        }
    }

    /// Splits a text that has nothing but commands and comments.
    pub(crate) fn typed(text: &str) -> Self {
        let lines: Vec<&str> = text.lines().collect();
        let mut block = Self::default();
        let mut at = 0;
        while let Some(line) = lines.get(at).map(|it| it.trim()) {
            if line.is_empty() || line.starts_with('#') || line == "^C" {
                at += 1;
                continue;
            }
            let text = complete(line, &lines[at + 1..], false);
            let command = ShellCommand { text, line: at, ..Default::default() };
            at += command.text.split('\n').count();
            block.steps.push(Step { command, shown: String::new() });
        }
        block
    }

    /// Returns whether the block has prompts or output.
    pub(crate) fn is_transcript(&self) -> bool {
        let is_output =
            |line: &str| !line.is_empty() && !is_comment(line) || line.starts_with("# NAME  ");
        self.steps.iter().any(|step| {
            !step.command.prompt.is_empty() || step.shown.lines().map(str::trim).any(is_output)
        })
    }

    /// Returns whether some commands lack the prompt `#`, which shows that it begins comments.
    fn has_other_commands(&self) -> bool {
        let is_command = |line: &str| !line.starts_with(' ') && is_known_command(line);
        for step in &self.steps {
            if step.command.prompt != "#" || step.shown.lines().any(is_command) {
                return true;
            }
            if OPENS_SHELL.is_match(&step.command.text) {
                return self.steps.iter().any(|step| step.command.prompt == "$");
            }
        }
        false
    }

    /// Reads the lines. With `is_root`, the first prompt may be `#`.
    fn read(lines: &[&str], is_root: bool) -> Self {
        let is_prompted = |line: &str| prompt_len(line.trim(), is_root).is_some();
        let first = lines.iter().find(|line| is_prompted(line) || is_known_command(line));
        let needs_prompt = first.is_some_and(|line| is_prompted(line));
        let mut block = Self::default();
        let mut is_inner = is_root;
        let mut at = 0;
        while let Some(whole) = lines.get(at) {
            let line = whole.trim();
            let is_plain_command = line.starts_with("kubectl ") || PROMPT.is_match(line);
            let is_output = whole.starts_with("  ") && block.is_in_output() && !is_plain_command;
            let len = prompt_len(line, is_inner)
                .or_else(|| block.repeated_prompt_len(line))
                .or_else(|| (!needs_prompt && block.is_command(line)).then_some(0))
                .filter(|_| !is_output && (needs_prompt || !is_comment(line)));
            let Some(len) = len else {
                if !needs_prompt && block.is_doubtful(whole) {
                    let text = line.to_owned();
                    block.doubtful.push(ShellCommand { text, line: at, ..Default::default() });
                }
                let shown = block.steps.last_mut().map(|step| &mut step.shown);
                shown.unwrap_or(&mut block.preamble).extend([*whole, "\n"]);
                at += 1;
                continue;
            };
            let (prompt, typed) = line.split_at(len);
            if typed.is_empty() || is_comment(typed) || typed == "^C" {
                at += 1;
                continue;
            }
            let text = complete(typed, &lines[at + 1..], !prompt.is_empty());
            let command = ShellCommand {
                text,
                line: at,
                prompt: prompt.trim_end().to_owned(),
                is_alternative: !block.steps.is_empty() && OR.is_match(block.shown().trim()),
                ..Default::default()
            };
            let first = block.steps.first().map_or(&command, |step| &step.command);
            is_inner = first.prompt == "#"
                || command.prompt == "#"
                || INNER_PROMPT.is_match(line)
                || OPENS_SHELL.is_match(&command.text);
            at += command.text.split('\n').count();
            block.steps.push(Step { command, shown: String::new() });
        }
        block
    }

    /// Returns whether the next line, which does not run, may have been meant to.
    fn is_doubtful(&self, line: &str) -> bool {
        let above = self.steps.last().map(|step| &step.command);
        above.is_none_or(|command| command.prompt.is_empty())
            && !is_comment(line)
            && !OR.is_match(line.trim())
            && may_be_command(line, above.map_or("", |command| &command.text))
    }

    /// Finds the last command's prompt again, before a program that is not known.
    fn repeated_prompt_len(&self, line: &str) -> Option<usize> {
        let prompt = &self.steps.last()?.command.prompt;
        let rest = line.strip_prefix(prompt)?.strip_prefix(' ')?;
        (prompt != "#" && COMMAND_LIKE.is_match(rest)).then_some(prompt.len() + 1)
    }

    /// Returns the lines since the last command.
    fn shown(&self) -> &str {
        self.steps.last().map_or(&self.preamble, |step| &step.shown)
    }

    /// Returns whether one of the last few lines since the last command is output.
    fn is_in_output(&self) -> bool {
        let mut last = self.shown().lines().rev().take(8).map(str::trim);
        last.any(|line| !line.is_empty() && !is_comment(line))
    }

    /// Returns whether the next line, which has no prompt, is a command.
    fn is_command(&self, line: &str) -> bool {
        if is_known_command(line) {
            return true;
        }
        let last = self.steps.last().map(|step| step.command.text.as_str());
        let may_be_file = last.and_then(opened_file).is_some() && !line.contains(" -");
        match self.shown().lines().next_back().map(str::trim) {
            Some(above) if is_comment(above) => is_other_command(line, None),
            _ if may_be_file => false,
            None => is_other_command(line, last),
            Some("") => is_other_command(line, last.filter(|_| self.is_in_output())),
            Some(_) => {
                (line.contains(" --") || line.contains("=$")) && is_other_command(line, last)
            }
        }
    }
}

/// Returns the command that begins with `first`, with as many of the next lines as it needs.
fn complete(first: &str, next: &[&str], has_prompt: bool) -> String {
    let has_secondary =
        has_prompt && next.first().is_some_and(|second| is_secondary(first, second));
    let mut text = with_backslash(first);
    let mut delimiter = capture(&HEREDOC, first);
    let mut is_open = is_incomplete(&text);
    let mut parses = 0;
    for line in next {
        if !is_open || (has_prompt && delimiter.is_none() && PROMPT.is_match(line)) {
            break;
        }
        let secondary = SECONDARY_PROMPT.find(line).filter(|_| has_secondary);
        let line = &line[secondary.map_or(0, |prompt| prompt.end())..];
        text.push('\n');
        if delimiter.is_some_and(|delimiter| delimiter != line.trim()) {
            text.push_str(line);
            continue;
        }
        text.push_str(&with_backslash(line));
        parses += 1;
        is_open = parses > PARSES_MAX || is_incomplete(&text);
        delimiter = capture(&HEREDOC, line);
    }
    text
}

/// Returns whether `second` begins with a secondary prompt, and not with a redirection.
fn is_secondary(first: &str, second: &str) -> bool {
    let Some(prompt) = SECONDARY_PROMPT.find(second) else { return false };
    let rest = second[prompt.end()..].trim();
    first.ends_with("-f \\") || file_names(rest).next() != Some(rest)
}

/// Replaces the continuation character of PowerShell or cmd with the shell's.
fn with_backslash(line: &str) -> String {
    let line = line.trim_end();
    let backtick = line.strip_suffix(" `").filter(|start| start.split('`').count() % 2 == 1);
    match backtick.or_else(|| line.strip_suffix(" ^")) {
        Some(start) => format!("{start} \\"),
        None => line.to_owned(),
    }
}

/// Returns whether the terminal would wait for another line.
fn is_incomplete(text: &str) -> bool {
    // Without the line end, the `>` of a placeholder would wait for its file.
    let parsed = parse_interactive(&format!("{text}\n"), Dialect::Interactive);
    text.ends_with('\\') || parsed.is_err_and(|error| error.is_incomplete())
}
