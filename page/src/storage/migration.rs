//! Migration of the attempts that versions up to 0.9.2 kept in `localStorage`.
//!
//! Invariant: an attempt leaves its old place only once the database has it.

use super::DEVICE;
use orrery_sessions::{Entry, Session, attempt_id, hash};
use orrery_view::exam::ExamWork;

/// The name of the last lesson, and below it the link to that attempt.
const ATTEMPT: &str = "attempt";
/// An `ExamWork`.
pub const EXAM: &str = "exam";

/// Returns the attempts that are still in their old places.
pub fn sessions() -> Vec<Session> {
    let work = exam_work();
    let tasks = work.attempts.iter().map(|(task, document)| of_exam(&work, task, document));
    tasks.chain(of_lesson()).collect()
}

pub fn remove_if(is_obsolete: &dyn Fn(&Entry) -> bool) {
    if of_lesson().is_some_and(|session| is_obsolete(&session.entry)) {
        DEVICE.remove(ATTEMPT);
    }
    let work = exam_work();
    let mut rest = work.clone();
    rest.attempts.retain(|task, document| !is_obsolete(&of_exam(&work, task, document).entry));
    if rest != work {
        DEVICE.put(EXAM, &rest.to_text());
    }
}

fn exam_work() -> ExamWork {
    DEVICE.find(EXAM).and_then(|text| ExamWork::parse(&text)).unwrap_or_default()
}

fn of_lesson() -> Option<Session> {
    let text = DEVICE.find(ATTEMPT)?;
    let (lesson, document) = text.split_once('\n')?;
    Some(attempt(format!("{:x}", hash(document)), lesson, document))
}

fn of_exam(work: &ExamWork, task: &str, document: &str) -> Session {
    let mut session = attempt(attempt_id(&work.tasks, task), task, document);
    session.entry.is_exam = true;
    session
}

fn attempt(id: String, lesson: &str, document: &str) -> Session {
    let mut entry = Entry { id, lesson: lesson.to_owned(), ..Entry::default() };
    // Two tabs that migrate one attempt arrive at the same version.
    entry.note_edit(hash(document));
    Session { entry, document: document.to_owned() }
}
