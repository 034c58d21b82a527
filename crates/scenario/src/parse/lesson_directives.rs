//! Lesson directives: parses the lines that define lesson steps and their translations.

use super::{Lines, Reader, text};
use crate::tokens::{Token, Tokens};
use crate::{Action, LessonStep, ScriptError, Task, translation::Translation};

impl Reader {
    /// Parses the lesson directives: `beat`, `task`, `beat-at`, `show` and `text`.
    pub(super) fn lesson_directive(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, ScriptError> {
        Ok(match name.text {
            "beat" | "task" => {
                self.conclude_lesson_step();
                let (line, task) = (name.line, (name.text == "task").then(Task::default));
                self.lesson_steps.push(LessonStep {
                    line,
                    task,
                    ..LessonStep::new(tokens.take_rest())
                });
                // The goals are filled in when parsing ends.
                Action::Beat(Vec::new())
            }
            "beat-at" | "told" => {
                let branch = self.branch(tokens)?;
                let moment =
                    tokens.require("a time since the start")?.moment(self.setup.config.start)?;
                let at = Some((branch, moment));
                self.lesson_steps.push(LessonStep { at, ..LessonStep::new(tokens.take_rest()) });
                Action::Tell
            }
            "show" if self.lesson_steps.is_empty() => {
                return Err(name.error("this must follow a beat HEADING"));
            }
            "show" => {
                let token = tokens.require("a view or an object")?;
                let file = (token.text == "files").then(|| tokens.next()).flatten();
                if let Some(lesson_step) = self.lesson_steps.last_mut() {
                    match file {
                        Some(file) => lesson_step.show.push(format!("files {}", file.text)),
                        None => lesson_step.add_shown(token)?,
                    }
                }
                Action::Tell
            }
            _ => {
                let language = tokens.require("en or ko")?;
                let mut ahead = tokens.clone();
                let file = ahead.next().filter(|token| token.text != "<<EOF");
                if file.is_some() {
                    *tokens = ahead;
                }
                let first = lines.line + 1;
                let text = text(name, tokens, lines)?;
                self.translations.push(Translation::new(language, file, first, text)?);
                Action::Tell
            }
        })
    }

    /// Parses `to beat N` after `back`.
    pub(super) fn back_to(&self, tokens: &mut Tokens<'_>) -> Result<Action, ScriptError> {
        tokens.next();
        let what = tokens.require("beat")?;
        if what.text != "beat" {
            return Err(what.error("expected `back to beat N`"));
        }
        let number = tokens.require("the number of a beat")?;
        let index = number.number()?;
        // The last lesson step has not ended yet.
        match (1..self.lesson_steps.len()).contains(&index) {
            true => Ok(Action::Return(index)),
            false => Err(number.error("no such beat has ended here")),
        }
    }
}
