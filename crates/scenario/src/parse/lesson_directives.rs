//! Lesson directives: parses the lines that define lesson steps, their goals and translations.

use super::{Lines, Reader, text};
use crate::tokens::{Token, Tokens};
use crate::{Action, Goal, LessonStep, ScriptError, lesson};
use orrery_cluster::Topology;

impl Reader {
    /// Parses the lesson directives: `beat`, `told`, `show`, `goal` and `words`.
    pub(super) fn lesson_directive(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, ScriptError> {
        Ok(match name.text {
            "beat" => {
                self.lesson_steps.push(LessonStep::new(tokens.take_rest()));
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
            "show" | "goal" if self.lesson_steps.is_empty() => {
                return Err(name.error("this must follow a beat HEADING"));
            }
            "show" => {
                let token = tokens.require("a view or an object")?;
                self.lesson_steps
                    .last_mut()
                    .map_or(Ok(()), |lesson_step| lesson_step.add_shown(token))?;
                Action::Tell
            }
            "goal" => {
                let config = &self.setup.config;
                let topology = self.topology.get_or_insert_with(|| Topology::new(config));
                let goal = Goal::read(tokens, topology)?;
                self.lesson_steps
                    .last_mut()
                    .into_iter()
                    .for_each(|lesson_step| lesson_step.goals.push(goal.clone()));
                Action::Await(goal)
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
                self.translations.push(lesson::Translation::new(language, file, first, text)?);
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
