//! Lesson directives: parses the lines that define lesson steps and their translations.

use super::task_directives::declares_kind;
use super::{Lines, Reader, text};
use crate::tokens::{Token, Tokens};
use crate::translation::{Translation, markup_warning};
use crate::{Action, Control, LessonStep, ScriptError, ShownFields, Task};
use orrery_bundle::picture::{
    BEATS, CHOICE, COMPONENT_PREFIX, COMPONENTS, CONTROLLERS, DIAGRAM_PREFIX, DIAGRAMS, EVERYTHING,
    FIELDS, OUTPUT, PARTS, ROLES, RULES, SETTINGS, STAGE, STAGES, TAB, TABS, YOU,
    is_unknown_component,
};

/// Returns a warning for each line of a lesson's text with Markdown that is shown as plain text,
/// or with a draft's placeholder.
pub fn text_warnings(script: &str) -> Vec<ScriptError> {
    let mut reader = Reader::new(script);
    reader.read(usize::MAX);
    let steps = reader.steps.iter();
    let inline = steps.filter_map(|it| markup_warning(it.line, it.source.strip_prefix("> ")?));
    inline.chain(reader.translations.iter().flat_map(Translation::warnings)).collect()
}

impl Reader {
    /// Parses `beat`, `task`, `action`, `beat-at`, `show`, `control` and `text`.
    pub(super) fn lesson_directive(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, ScriptError> {
        Ok(match name.text {
            "beat" | "task" | "action" => {
                self.conclude_lesson_step();
                let task = match name.text {
                    "task" => Some(Task::default()),
                    "action" => Some(Task::action()),
                    _ => None,
                };
                self.lesson_steps.push(LessonStep {
                    line: name.line,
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
            "show" if self.lesson_steps.is_empty() && tokens.clone().take_rest() == "terminal" => {
                tokens.next();
                Action::Tell
            }
            "show" | "control" if self.lesson_steps.is_empty() => {
                return Err(name.error("this must follow a beat HEADING"));
            }
            "control" => {
                let mut of_step = self.steps.iter().rev();
                let last =
                    of_step.find(|it| matches!(it.action, Action::Beat(_)) || Control::is_in(it));
                if last.is_some_and(Control::is_in) {
                    return Err(name.error("a step has only one control"));
                }
                Control::parse(tokens, &|kind| declares_kind(&self.text, kind))?;
                Action::Tell
            }
            "show" => {
                let token = tokens.require("a view or an object")?;
                // A saved session may lack the manifest that names a custom kind.
                let is_saved = self.lesson_steps.last().is_some_and(|step| step.at.is_some());
                let is_custom = |kind: &str| is_saved || declares_kind(&self.text, kind);
                let setting = shown_setting(token, tokens, &is_custom)?;

                if let Some(lesson_step) = self.lesson_steps.last_mut() {
                    match setting {
                        Some(setting) => lesson_step.show.push(setting),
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

/// Returns the error for a component, a diagram or a diagram's word that does not exist.
fn unknown_zoom(target: Token<'_>) -> ScriptError {
    let (problem, names): (&str, Vec<String>) = match target.text.strip_prefix(DIAGRAM_PREFIX) {
        Some(rest) => {
            let name = rest.split('/').next().unwrap_or_default();
            if let Some((_, words)) = DIAGRAMS.iter().find(|(own, _)| *own == name) {
                return target.error(format!("the words of `{name}` are {}", words.join(", ")));
            }
            ("unknown diagram", DIAGRAMS.map(|(it, _)| format!("{DIAGRAM_PREFIX}{it}")).into())
        }
        None => {
            let all = COMPONENTS.into_iter().chain(CONTROLLERS.map(|(name, _)| name));
            ("unknown component", all.map(|it| format!("{COMPONENT_PREFIX}{it}")).collect())
        }
    };
    target.unknown(problem, &names.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Parses a `show` that names a file or chooses the picture; `None` for a view or an object.
fn shown_setting(
    name: Token<'_>,
    tokens: &mut Tokens<'_>,
    is_custom: &dyn Fn(&str) -> bool,
) -> Result<Option<String>, ScriptError> {
    match name.text {
        EVERYTHING | BEATS => return Ok(Some(name.text.to_owned())),
        CHOICE => {
            let first = tokens.clone().require("NAME: VALUE")?;
            let choice = tokens.take_rest();
            if !choice.contains(": ") {
                return Err(first.error("expected `show choice NAME: VALUE`"));
            }
            return Ok(Some(format!("{CHOICE} {choice}")));
        }
        STAGE => {
            tokens.clone().require("a stage")?;
            let mut words = vec![STAGE];
            while let Some(stage) = tokens.next() {
                if !STAGES.contains(&stage.text) {
                    return Err(stage.unknown("unknown stage", &STAGES));
                }
                words.push(stage.text);
            }
            return Ok(Some(words.join(" ")));
        }
        "files" => return Ok(tokens.next().map(|file| format!("files {}", file.text))),
        "zoom" => {
            let target = tokens.require("a pod or a workload")?;
            if is_unknown_component(target.text) {
                return Err(unknown_zoom(target));
            }
            return Ok(Some(format!("zoom {}", target.text)));
        }
        FIELDS => {
            ShownFields::parse(&mut tokens.clone(), is_custom)?;
            return Ok(Some(format!("{FIELDS} {}", tokens.take_rest())));
        }
        RULES => return Ok(Some(format!("{RULES} {}", tokens.require("a node")?.text))),
        TAB => {
            let tab = tokens.require("a tab")?;
            if !TABS.contains(&tab.text) {
                return Err(tab.unknown("unknown tab", &TABS));
            }
            return Ok(Some(format!("{TAB} {}", tab.text)));
        }
        YOU => {
            let role = tokens.require("a component")?;
            if !ROLES.contains(&role.text) {
                return Err(role.unknown("a learner cannot take this component's place", &ROLES));
            }
            return Ok(Some(format!("{YOU} {}", role.text)));
        }
        OUTPUT => {
            tokens.clone().require("the text to mark")?;
            return Ok(Some(format!("{OUTPUT} {}", tokens.take_rest())));
        }
        // On its own, the word is a kind of object.
        "nodes" if tokens.clone().next().is_none() => return Ok(None),
        other if !SETTINGS.contains(&other) => return Ok(None),
        _ => {}
    }
    tokens.clone().require("a part of the picture")?;
    let mut words = vec![name.text];
    while let Some(value) = tokens.next() {
        if name.text != "nodes" && !PARTS.contains(&value.text) {
            return Err(value.unknown("unknown part of the picture", &PARTS));
        }
        words.push(value.text);
    }
    Ok(Some(words.join(" ")))
}
