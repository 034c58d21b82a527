//! The Markdown text of a lesson in one language.
//!
//! `# title` and a summary come first, then one `## heading` with its text for each `beat` or
//! `task`. A step's text may have the parts `### Ask`, `### Goals`, `### Hint`, `### Hint N`,
//! `### Fails N`, `### Fails N if …`, `### Why` and `### Recap`.

use std::collections::BTreeMap;

use super::task::{GoalParser, Mistake, Sign};
use super::tokens::{Token, Tokens};
use super::{LessonStep, LessonText, ScriptError};
use orrery_bundle::fence::{Fences, Line};
use orrery_bundle::{LANGUAGES, escape, prose};

/// The names of a step's parts.
const PARTS: [&str; 6] = ["Ask", "Goals", "Hint", "Fails", "Why", "Recap"];
/// The placeholder for the answer that the cluster gave.
pub const ANSWER: &str = "{answer}";
/// The placeholder for what a failed check found.
pub const FOUND: &str = "{found}";

/// The texts of a step's prediction or task in one language.
///
/// In every text, a line is a paragraph, a list item (`- `), a table's row (`|`) or a line of code
/// (`orrery_bundle::prose::CODE`).
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ExerciseText {
    pub question: String,
    /// The value and the label of each choice. Without choices, the learner types a prediction.
    pub choices: Vec<(String, String)>,
    /// The name of each check.
    pub goals: Vec<String>,
    pub hints: Vec<String>,
    /// The index of the check that each hint is for, if it is for one.
    #[doc(hidden)]
    pub hint_checks: Vec<Option<usize>>,
    /// Why a check fails, by its index.
    #[doc(hidden)]
    pub failures: BTreeMap<usize, String>,
    /// The sentences for certain mistakes. The first one that is seen replaces that of its check.
    #[doc(hidden)]
    pub mistakes: Vec<Mistake>,
    /// The explanation that follows the answer or the solution.
    pub why: String,
    /// The summary at the end of the lesson.
    pub recap: String,
}

/// The Markdown text of a whole lesson in one language.
#[derive(Clone, Debug)]
pub(crate) struct Translation {
    /// 0 for English, 1 for Korean.
    language: usize,
    /// The source file; empty if the text is inline in the script.
    file: String,
    /// The line of the script or file at which the text starts.
    first: usize,
    text: String,
}

/// A heading with the lines below it.
struct Section<'a> {
    line: usize,
    heading: &'a str,
    lines: Vec<&'a str>,
    parts: Vec<Section<'a>>,
}

impl Translation {
    /// Creates a translation that starts at line `first` of the script, or comes from `file`.
    pub(crate) fn new(
        language: Token<'_>,
        file: Option<Token<'_>>,
        first: usize,
        text: String,
    ) -> Result<Self, ScriptError> {
        let at = LANGUAGES.iter().position(|code| *code == language.text);
        let at = at.ok_or_else(|| language.error("expected en or ko"))?;
        let first = if file.is_some() { 1 } else { first };
        let file = file.map(|file| escape::unescape(file.text)).unwrap_or_default();
        Ok(Self { language: at, file, first, text })
    }

    fn error<T>(&self, line: usize, message: String) -> Result<T, ScriptError> {
        Err(ScriptError { file: self.file.clone(), line, column: 1, message })
    }

    /// Sets the script's title and the text of its lesson steps in this language.
    pub(crate) fn apply(
        &self,
        titles: &mut [String; 2],
        steps: &mut [LessonStep],
        parse_goal: GoalParser<'_>,
    ) -> Result<(), ScriptError> {
        let has_parts = steps.iter().any(LessonStep::is_exercise);
        // An older version could save such characters in a link, which must keep opening.
        let garbled = self.text.lines().position(|line| line.contains(char::REPLACEMENT_CHARACTER));
        if let Some(at) = garbled.filter(|_| !self.file.is_empty()) {
            return self.error(self.first + at, "this is not UTF-8; save the file as UTF-8".into());
        }
        let sections = self.sections(has_parts, &mut titles[self.language]);
        let headings = sections.len();
        let beats = steps.len();
        if let Some(Section { line, heading, .. }) = sections.get(beats) {
            let heading = format!("## {heading}");
            return self
                .error(*line, format!("{heading:?}: one heading too many for {beats} beats"));
        }
        if headings < beats {
            let line = self.first + self.text.lines().count().saturating_sub(1);
            let message =
                format!("{headings} headings such as `## Two more pods` for {beats} beats");
            return self.error(line, message);
        }
        for (step, section) in steps.iter_mut().zip(sections) {
            let exercise = self.exercise(step, &section, parse_goal)?;
            let heading = section.heading.to_owned();
            let text = paragraphs(&section.lines);
            step.words[self.language] = LessonText { heading, text, exercise };
        }
        Ok(())
    }

    /// Returns a warning for each line with Markdown that the page shows as plain text.
    pub(crate) fn warnings(&self) -> impl Iterator<Item = ScriptError> {
        let mut fences = Fences::default();
        let mut is_ask = false;
        (self.first..).zip(self.text.lines()).filter_map(move |(line, text)| {
            let is_code = fences.read(text) != Line::Prose;
            if !is_code && text.starts_with('#') {
                is_ask = text.trim_start_matches('#').trim() == "Ask";
            }
            let choice = numbered_choice(text).filter(|_| is_ask);
            let warning = markup_warning(line, choice.unwrap_or(text));
            let warning = warning.or_else(|| crate::task::placeholder_warning(line, text));
            let warning = warning.filter(|_| !is_code)?;
            Some(ScriptError { file: self.file.clone(), ..warning })
        })
    }

    /// Splits the text at its headings. Unless it `has_parts`, `###` also begins a step.
    fn sections(&self, has_parts: bool, title: &mut String) -> Vec<Section<'_>> {
        let mut found = Vec::<Section<'_>>::new();
        let mut fences = Fences::default();
        for (line, text) in (self.first..).zip(self.text.lines()) {
            let is_code = has_parts && fences.read(text) != Line::Prose;
            let heading = text.trim_start_matches('#').trim();
            let section = Section { line, heading, lines: Vec::new(), parts: Vec::new() };
            match found.last_mut() {
                _ if !is_code && text.starts_with("# ") => heading.clone_into(title),
                Some(step) if !is_code && has_parts && text.starts_with("###") => {
                    step.parts.push(section);
                }
                _ if !is_code && text.starts_with("##") => found.push(section),
                Some(step) => match step.parts.last_mut() {
                    Some(part) => part.lines.push(text),
                    None => step.lines.push(text),
                },
                None => {}
            }
        }
        found
    }

    /// Splits a heading such as `Hint 2` into the part's name and the index of its check.
    fn part_name<'a>(
        &self,
        step: &LessonStep,
        line: usize,
        heading: &'a str,
    ) -> Result<(&'a str, Option<usize>), ScriptError> {
        let Some((name @ ("Hint" | "Fails"), number)) = heading.split_once(' ') else {
            return Ok((heading, None));
        };
        let Some(task) = &step.task else { return Ok((name, None)) };
        let checks = task.checks.len();
        match number.trim().parse::<usize>() {
            Ok(number) if (1..=checks).contains(&number) => Ok((name, Some(number - 1))),
            _ => self.error(line, format!("{heading:?}: expected a check from 1 to {checks}")),
        }
    }

    /// Splits a heading such as `Fails 2 if found 0` before its `if`, and parses what follows.
    fn split_sign<'a>(
        &self,
        line: usize,
        heading: &'a str,
        parse_goal: GoalParser<'_>,
    ) -> Result<(&'a str, Option<Sign>), ScriptError> {
        let split = heading.split_once(" if ").filter(|_| heading.starts_with("Fails "));
        let Some((name, condition)) = split else { return Ok((heading, None)) };
        let indent = "### ".len() + heading.len() - condition.len();
        let placed = |it: ScriptError| ScriptError {
            file: self.file.clone(),
            column: it.column + indent,
            ..it
        };
        let sign = Sign::parse(&mut Tokens::of(line, condition), parse_goal).map_err(placed)?;
        Ok((name, Some(sign)))
    }

    /// Reads the parts of a step's text, and checks that they fit its question or task.
    fn exercise(
        &self,
        step: &LessonStep,
        section: &Section<'_>,
        parse_goal: GoalParser<'_>,
    ) -> Result<ExerciseText, ScriptError> {
        let mut found = ExerciseText::default();
        for Section { line, heading, lines, .. } in &section.parts {
            let bulleted = |line: &&str| match numbered_choice(line) {
                Some(choice) if *heading == "Ask" => format!("- {choice}"),
                _ => (*line).to_owned(),
            };
            let lines: Vec<String> = lines.iter().map(bulleted).collect();
            let text = paragraphs(&lines.iter().map(String::as_str).collect::<Vec<_>>());
            let items = text.lines().filter_map(|line| line.strip_prefix("- "));
            let (heading, sign) = self.split_sign(*line, heading, parse_goal)?;
            let (name, check) = self.part_name(step, *line, heading)?;
            match name {
                "Ask" if step.question.is_some() => {
                    let choice = |item: &str| {
                        let (value, label) = item.strip_prefix('`')?.split_once('`')?;
                        Some((value.to_owned(), label.trim().to_owned()))
                    };
                    let Some(choices) = items.map(choice).collect() else {
                        return self
                            .error(*line, "a choice begins with its value in backticks".into());
                    };
                    let question = text.lines().filter(|line| !line.starts_with("- "));
                    (found.question, found.choices) =
                        (question.collect::<Vec<_>>().join("\n"), choices);
                }
                "Goals" if step.task.is_some() => found.goals = items.map(str::to_owned).collect(),
                "Hint" if step.task.is_some() => {
                    found.hints.push(text);
                    found.hint_checks.push(check);
                }
                "Fails" if let (Some(check), Some(sign)) = (check, sign) => {
                    found.mistakes.push(Mistake { check, sign, sentence: text.replace('\n', " ") });
                }
                "Fails" if step.task.is_some() => {
                    let Some(check) = check.filter(|it| !found.failures.contains_key(it)) else {
                        let message = "each `### Fails` needs its own check, as in `### Fails 1`";
                        return self.error(*line, message.into());
                    };
                    found.failures.insert(check, text.replace('\n', " "));
                }
                "Why" if step.question.is_none() && text.contains(ANSWER) => {
                    return self.error(*line, format!("{ANSWER} needs an `ask` line in this beat"));
                }
                "Why" => found.why = text,
                "Recap" => found.recap = text,
                "Ask" => return self.error(*line, "this beat has no `ask` line".into()),
                "Goals" | "Hint" | "Fails" => {
                    return self.error(*line, "this step is not a `task`".into());
                }
                other => {
                    let name = Token { line: *line, column: 5, text: other };
                    let error =
                        name.unknown("a part is Ask, Goals, Hint, Fails, Why or Recap", &PARTS);
                    return Err(ScriptError { file: self.file.clone(), ..error });
                }
            }
        }
        let named = found.goals.len();
        let checks = step.task.as_ref().map_or(0, |it| it.checks.len());
        if named != checks {
            let message = format!("`### Goals` names {named} of the task's {checks} checks");
            return self.error(section.line, message);
        }
        if step.question.is_some() && found.question.is_empty() {
            return self
                .error(section.line, "this beat asks, so it needs a question in `### Ask`".into());
        }
        Ok(found)
    }
}

/// Applies the translations and returns their errors. If a lesson has only one, and no headings in
/// its script, both languages show it.
pub(crate) fn translate(
    translations: &[Translation],
    titles: &mut [String; 2],
    steps: &mut [LessonStep],
    parse_goal: GoalParser<'_>,
) -> Vec<ScriptError> {
    let has_no_text =
        steps.iter().all(|step| step.words[0].heading.is_empty() || step.is_exercise());
    let errors = translations.iter().filter_map(|it| it.apply(titles, steps, parse_goal).err());
    let errors = errors.collect();
    if let ([Translation { language, .. }], true) = (translations, has_no_text) {
        titles[1 - language] = titles[*language].clone();
        steps.iter_mut().for_each(|step| step.words[1 - language] = step.words[*language].clone());
    }
    errors
}

/// Returns the item of a numbered list, if it begins with a value in backticks.
fn numbered_choice(line: &str) -> Option<&str> {
    let (number, item) = line.split_once(". ")?;
    (number.parse::<u8>().is_ok() && item.starts_with('`')).then_some(item)
}

/// Returns a warning if a line of text has Markdown that the page shows as plain text.
pub(crate) fn markup_warning(line: usize, text: &str) -> Option<ScriptError> {
    let message = format!("a lesson shows {} as plain text", prose::unsupported(text)?);
    Some(ScriptError { file: String::new(), line, column: 1, message })
}

/// Joins lines into one line for each paragraph, list item, table row and line of code.
fn paragraphs(lines: &[&str]) -> String {
    let mut blocks = Vec::<String>::new();
    let mut fences = Fences::default();
    let mut is_open = false;
    for line in lines {
        let kind = fences.read(line);
        let is_text = !matches!(kind, Line::Fence(_)) && !line.trim().is_empty();
        let is_row = prose::cells(line.trim()).is_some();
        match (blocks.last_mut(), kind) {
            _ if !is_text => {}
            // The first column of a diff completes the indentation that marks code.
            (_, Line::Code("diff")) if line.starts_with([' ', '+', '-']) => {
                blocks.push(format!("{}{line}", &prose::CODE[1..]));
            }
            (_, Line::Code(_)) => blocks.push(format!("{}{line}", prose::CODE)),
            // Line breaks within a paragraph are only source formatting; the page wraps the text.
            (Some(last), _) if is_open && !is_row && !line.starts_with("- ") => {
                last.extend([" ", line.trim()]);
            }
            _ => blocks.push(line.trim().to_owned()),
        }
        is_open = is_text && kind == Line::Prose && !is_row;
    }
    blocks.join("\n")
}

#[cfg(test)]
mod tests {
    use crate::{Script, text_warnings};

    const TEXT: &str = "beat\n> _a_\nask seconds\ntext en a.md <<EOF\n## S\na\n| b |\n|---|\nc\n\
                        ```diff\n *d*\n+e\n```\n1. `f`\n### Ask\ng\n\n1. `1` h\nEOF\n";

    #[test]
    fn tables_and_diffs_keep_their_lines() {
        let text = &Script::parse(TEXT).0.beats[0].words[0].text;
        assert_eq!(text, "a\n| b |\n|---|\nc\n    *d*\n   +e\n1. `f`");
    }

    #[test]
    fn markdown_that_stays_text_gets_a_warning() {
        let warnings: Vec<String> = text_warnings(TEXT).iter().map(|it| it.to_string()).collect();
        let expected = [
            "2:1: a lesson shows italics as plain text",
            "a.md:10:1: a lesson shows a numbered list as plain text",
        ];
        assert_eq!(warnings, expected);
    }
}
