//! The engine's side of checking a lesson and grading hand-ins in the page.

use orrery_player::{Grader, Player, describe, lesson_of};
use orrery_protocol::remote::encode;
use orrery_protocol::teaching::{Description, Graded, LessonCheck, Request};
use orrery_scenario::{LessonReport, Script, check_lesson, text_warnings, unchecked_values};
use orrery_tutorial::runner::{LabGrader, lab_of};
use orrery_view::grading::{GradeError, HandIn};

use crate::document::open::script_error;

/// Responds to a teacher's requests.
#[derive(Default)]
pub(crate) struct Teaching {
    /// The script of the lesson that graded last, and its grader.
    last: Option<(String, Grader)>,
}

impl Teaching {
    /// Returns the encoded response.
    pub(crate) fn handle(&mut self, request: Request) -> Vec<u8> {
        match request {
            Request::Ping => encode(&true),
            Request::Check(lesson) => encode(&check(&lesson)),
            Request::Describe(lesson) => encode(&description(&lesson)),
            Request::Grade(lesson, frozen, hand_in) => {
                encode(&self.grade(lesson, &frozen, &hand_in))
            }
            Request::Identify(text) => {
                encode(&lesson_of(&text).or_else(|| Some((String::new(), lab_of(&text)?))))
            }
        }
    }

    pub(crate) fn grade(&mut self, lesson: String, frozen: &[String], hand_in: &HandIn) -> Graded {
        if let Some(grader) = LabGrader::parse(&lesson) {
            return Ok(grader.grade(hand_in));
        }
        let grader = match self.last.take() {
            Some((last, grader)) if last == lesson => grader,
            _ => Grader::new(&parse(&lesson)?)?.with_frozen(frozen),
        };
        let row = grader.grade(hand_in);
        self.last = Some((lesson, grader));
        Ok(row)
    }
}

fn parse(lesson: &str) -> Result<Script, GradeError> {
    let (script, errors) = Script::parse(lesson);
    errors.first().map_or(Ok(script), |error| Err(GradeError::Lesson(error.to_string())))
}

fn description(lesson: &str) -> Description {
    if let Some(grader) = LabGrader::parse(lesson) {
        return grader.describe();
    }
    let script = parse(lesson)?;
    Player::setup_length(&script).ok_or(GradeError::NoTasks)?;
    Ok(describe(&script))
}

pub(crate) fn check(lesson: &str) -> LessonCheck {
    let (script, mut errors) = Script::parse(lesson);
    let has_steps = !script.beats.is_empty();
    let mut warnings = text_warnings(lesson);
    let is_playable = errors.is_empty() && has_steps;
    let report = if is_playable { check_lesson(&script) } else { LessonReport::default() };
    errors.extend(report.errors);
    if errors.is_empty() && has_steps {
        warnings.extend(unchecked_values(&script));
    }
    LessonCheck {
        has_steps,
        errors: errors.into_iter().map(script_error).collect(),
        warnings: warnings.into_iter().map(script_error).collect(),
        answers: report.answers.into_iter().map(|(line, answer)| (line as u32, answer)).collect(),
        accepted: report.accepted,
        refused: report.refused,
    }
}
