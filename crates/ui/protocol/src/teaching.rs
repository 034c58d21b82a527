//! Checking a lesson and grading hand-ins. These requests need no session, and each may take
//! seconds, so the page sends them to a worker.
//!
//! Invariant: a request holds all that it needs, so a new worker can take the place of a lost one.

use serde::{Deserialize, Serialize};

use orrery_view::document::ScriptDiagnostic;
use orrery_view::grading::{GradeError, GradeRow, GradedLesson, HandIn};

/// A request. A lesson is given as its script, with its texts.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Request {
    /// Shows that the engine has started. Returns `true`.
    Ping,
    /// Does what `orrery lesson check` does. Returns a [`LessonCheck`].
    Check(String),
    /// Returns a [`Description`], without playing the lesson.
    Describe(String),
    /// Returns [`Graded`]. The other scripts are the lesson's [`frozen_copies`].
    Grade(String, Vec<String>, HandIn),
    /// Returns the [`LessonName`] of a hand-in's text, if that can be read.
    Identify(String),
}

/// A lesson's title and tasks, if it has a question or a task and no syntax error.
pub type Description = Result<GradedLesson, GradeError>;
/// A hand-in's row, or an error of the lesson.
pub type Graded = Result<GradeRow, GradeError>;
/// A lesson's name in the library, which may be empty, and its title.
pub type LessonName = (String, String);

/// The result of checking a lesson.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct LessonCheck {
    pub has_steps: bool,
    pub errors: Vec<ScriptDiagnostic>,
    pub warnings: Vec<ScriptDiagnostic>,
    /// The line of each step that asks, and the cluster's answer.
    pub answers: Vec<(u32, String)>,
    /// The number of solutions that were accepted, and of wrong attempts that were refused.
    pub accepted: usize,
    pub refused: usize,
}

/// The file among the lessons that holds their earlier versions.
pub const FROZEN_FILE: &str = "frozen.txt";

/// Returns the earlier scripts of the library's lesson `name`, oldest first, from the text of
/// [`FROZEN_FILE`]. Each follows a line `=== NAME`, which may go on with the script's version.
pub fn frozen_copies(file: &str, name: &str) -> Vec<String> {
    let sections = file.split("\n=== ").skip(1).filter_map(|it| it.split_once('\n'));
    let own = sections.filter(|(heading, _)| heading.split_whitespace().next() == Some(name));
    own.map(|(_, script)| script.to_owned()).collect()
}
