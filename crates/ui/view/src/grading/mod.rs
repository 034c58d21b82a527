//! Grading: learners' hand-ins, and what each has achieved in a lesson's tasks.
//!
//! A hand-in is a saved session of a lesson, as a file or a link, with the learner's name.
//!
//! - `submission`: the rows that a file adds to the table.
//! - `records`, `header`: a form's export. `links`, `text`: what mail programs and editors change.

mod header;
mod links;
mod records;
mod submission;
mod text;

use serde::{Deserialize, Serialize};

use crate::Bilingual;
use crate::player::CheckView;

pub use links::has_link;
pub use submission::{Column, Submission};
pub use text::{is_session, legacy_encodings};

/// Maximum number of characters in a learner's name.
pub const NAME_MAX: usize = 80;
/// Maximum number of hand-ins in one table.
pub const HAND_INS_MAX: usize = 1000;
/// The start of the line of a saved session that names its learner.
const NAME_LINE: &str = "progress hand-in ";

/// One learner's work, not read yet.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct HandIn {
    /// The file that it came from, with the line if that has several rows.
    pub source: String,
    /// A script, or the fragment of a link.
    pub text: String,
}

/// The tasks of a lesson that count.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct GradedLesson {
    /// The title in English and Korean.
    pub title: Bilingual,
    pub tasks: Vec<GradedTask>,
}

/// A task that counts. Its texts are in English and Korean.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct GradedTask {
    pub heading: Bilingual,
    /// The name of each check.
    pub goals: Bilingual<Vec<String>>,
    /// The lesson's own solution, as lines of its script.
    pub solution: String,
    pub why: Bilingual,
}

/// The grades of one hand-in.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct GradeRow {
    /// The learner's name; empty if the hand-in has none or cannot be read.
    pub learner: String,
    /// Where the hand-in came from.
    pub source: String,
    /// One grade for each task.
    pub grades: Result<Vec<Grade>, GradeError>,
}

/// The grade of one task.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Grade {
    pub state: TaskState,
    /// The credit, from 0 to 100. Only a solved task has 100.
    pub percent: u8,
    /// What each check found; empty unless the attempt was replayed.
    pub checks: Vec<Option<CheckView>>,
    /// The document that opens the attempt; empty if the task was not reached.
    pub attempt: String,
}

/// How far a learner got in a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TaskState {
    NotReached,
    /// The learner asked for the solution before solving the task.
    Shown,
    Unsolved,
    Solved,
    /// A lab's check needs something that the simulation lacks.
    Undecided,
    /// The lesson got the task after the hand-in was made.
    AddedLater,
}

/// The reason why a hand-in, or every hand-in, has no grades.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum GradeError {
    /// The teacher's lesson has this error.
    Lesson(String),
    /// The teacher's lesson has no task that counts.
    NoTasks,
    /// The file is empty, or could not be read as text.
    Unread,
    /// The text is neither a session nor a link to one.
    NotAHandIn,
    /// The end of the link is missing.
    Truncated,
    /// The session has this error.
    Damaged(String),
    /// The session is not that of a lesson in progress.
    NoLesson,
    /// The hand-in is for the lesson with this title.
    OtherLesson(Bilingual),
    /// The learner's copy of the lesson has this number of tasks, and the teacher's has another.
    OtherTasks(usize),
    /// The hand-in is too large, or its replay does not end.
    Endless,
    /// The engine failed or fell silent.
    EngineFailed,
    /// A row of a form's export has no link to a session.
    NoLink,
    /// The address only names a session that is stored in the learner's browser.
    StoredOnDevice,
}

impl HandIn {
    /// Returns whether a file that was dropped on the page holds hand-ins, rather than something to
    /// open: a session with a learner's name, or a list of links.
    pub fn is_in(name: &str, text: &str) -> bool {
        let name = name.to_ascii_lowercase();
        let is_list = [".txt", ".csv", ".tsv", ".html", ".url"].iter().any(|it| name.ends_with(it));
        let is_named = is_session(text) && text.lines().any(|it| it.starts_with(NAME_LINE));
        is_named || is_list && has_link(&links::unwrap(text))
    }
}

/// Returns a learner's name as one line of at most [`NAME_MAX`] characters.
pub fn clean_name(name: &str) -> String {
    // These would reorder the rest of a table's row.
    let is_bidi = |c: char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let words = name.split(|c: char| c.is_whitespace() || c.is_control() || is_bidi(c));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ").chars().take(NAME_MAX).collect()
}

impl Grade {
    /// Returns the grade of a task that was not replayed and earns nothing.
    pub const fn without_credit(state: TaskState) -> Self {
        Self { state, percent: 0, checks: Vec::new(), attempt: String::new() }
    }

    /// Returns whether the task is a part of the hand-in's total.
    #[doc(hidden)]
    pub const fn counts(&self) -> bool {
        !matches!(self.state, TaskState::Undecided | TaskState::AddedLater)
    }

    /// Returns the grade of a task that is known to be solved.
    pub const fn solved() -> Self {
        Self { state: TaskState::Solved, percent: 100, checks: Vec::new(), attempt: String::new() }
    }
}

impl GradeRow {
    /// Returns the row of a hand-in that could not be read.
    pub fn failed(source: &str, error: GradeError) -> Self {
        Self { learner: String::new(), source: source.to_owned(), grades: Err(error) }
    }

    /// Returns the mean credit of the tasks that could be judged, from 0 to 100.
    pub fn percent(&self) -> Option<u8> {
        let judged = self.grades.as_ref().ok()?.iter().filter(|it| it.counts());
        let sum: usize = judged.clone().map(|grade| usize::from(grade.percent)).sum();
        sum.checked_div(judged.count()).map(|mean| mean as u8)
    }
}

/// Returns the credit for a task, from whether each check held at its start and at its end.
///
/// Only the checks that failed at the start earn credit. Each check that the learner broke takes
/// one of those back, so neither doing nothing nor deleting everything earns any.
pub fn credit(before: &[bool], after: &[bool]) -> u8 {
    let count = |pair: (bool, bool)| {
        before.iter().zip(after).filter(|(before, after)| (**before, **after) == pair).count()
    };
    let fixed = count((false, true));
    let broken = count((true, false));
    let open = fixed + count((false, false));
    (100 * fixed.saturating_sub(broken) / open.max(1)) as u8
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_the_learner_fixed_earns_credit() {
        let bits = |text: &str| text.chars().map(|it| it == '1').collect::<Vec<_>>();
        for (after, percent) in
            [("0011", 0), ("1011", 50), ("1111", 100), ("1110", 50), ("1000", 0)]
        {
            assert_eq!(credit(&bits("0011"), &bits(after)), percent, "{after}");
        }
    }

    #[test]
    fn links_are_found_in_a_form_s_export_and_a_session_stays_whole() {
        let link = format!("s1.{}", "a-_9".repeat(8));
        let sheet =
            format!("time,link\r\n9:00,\"https://a/#{link}\"\r\n9:01,[{link}b]({link}b)\r\n");
        let found = Submission::all_in("a.csv", &sheet);
        let found: Vec<_> =
            found.iter().map(|it| (&*it.hand_in.source, it.hand_in.text.len())).collect();
        assert_eq!(found, [("a.csv:2", 35), ("a.csv:3", 36)]);
        assert!(HandIn::is_in("a.csv", &sheet) && !HandIn::is_in("a.md", &sheet));

        let session = format!("# Orrery 0.9.0\ntyping {link}\n");
        assert_eq!(Submission::all_in("a", &session)[0].hand_in.text, session);
        assert!(!HandIn::is_in("a.orrery", &session));
        assert!(HandIn::is_in("a.orrery", &format!("{session}{NAME_LINE}name=a\n")));
    }

    #[test]
    fn a_name_is_one_short_line() {
        assert_eq!(clean_name(" 김\r\n\t민준\u{202e}\u{1b} "), "김 민준");
        assert_eq!(clean_name(&"가".repeat(500)).chars().count(), NAME_MAX);
    }
}
