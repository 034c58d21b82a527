//! The table of learner by task, as CSV for a spreadsheet.
//!
//! Invariant: no cell is a formula, whatever a learner has typed.

use orrery_i18n::{Lang, teaching as texts};
use orrery_view::grading::{Column, GradeRow, GradedLesson, Submission, TaskState};

/// Returns the heading of each task's column.
pub fn task_headings(lesson: &GradedLesson, lang: Lang) -> Vec<String> {
    let heading = |at: usize| match lesson.tasks[at].heading[lang].replace('`', "") {
        heading if heading.is_empty() => texts::task(at + 1).text(lang),
        heading => format!("{}: {heading}", texts::task(at + 1).text(lang)),
    };
    (0..lesson.tasks.len()).map(heading).collect()
}

/// Returns the heading of a column that came from a form.
pub fn column_heading(column: &Column, lang: Lang) -> String {
    match column {
        Column::Named(heading, _) => heading.clone(),
        Column::Numbered(number) => texts::column(*number).text(lang),
    }
}

/// Returns the table with each credit in percent. A hand-in with an error has no numbers.
///
/// `rows` has the grades of each submission. A form's columns come last, so the others never move.
pub fn csv(
    lesson: &GradedLesson,
    submissions: &[Submission],
    rows: &[GradeRow],
    lang: Lang,
) -> String {
    let columns = Submission::columns(submissions);
    let mut head = vec![texts::LEARNER[lang].to_owned()];
    head.extend(task_headings(lesson, lang));
    head.extend([texts::TOTAL, texts::NOTES, texts::SOURCE].map(|it| it[lang].to_owned()));
    head.extend(columns.iter().map(|column| column_heading(column, lang)));
    // Without a byte order mark, Excel reads the file in the system's legacy encoding.
    let mut text = "\u{feff}".to_owned() + &line(&head);
    for (row, submission) in rows.iter().zip(submissions) {
        let grades = row.grades.as_deref().unwrap_or_default();
        let judged = |at: usize| grades.get(at).filter(|it| it.counts());
        let percent = |at: usize| judged(at).map(|it| it.percent.to_string());
        let mut cells = vec![row.learner.clone()];
        cells.extend((0..lesson.tasks.len()).map(|at| percent(at).unwrap_or_default()));
        cells.push(row.percent().map(|it| it.to_string()).unwrap_or_default());
        cells.extend([notes(row, lang), row.source.clone()]);
        cells.extend(columns.iter().map(|column| submission.cell(column).to_owned()));
        text += &line(&cells);
    }
    text
}

/// Says what a row's numbers do not: its error, or why a task has no credit.
fn notes(row: &GradeRow, lang: Lang) -> String {
    let grades = match &row.grades {
        Ok(grades) => grades.iter().enumerate(),
        Err(error) => return texts::grade_error(error, lang),
    };
    let noted =
        grades.filter(|(_, it)| !matches!(it.state, TaskState::Unsolved | TaskState::Solved));
    let notes = noted
        .map(|(at, it)| format!("{}: {}", texts::task(at + 1).text(lang), texts::grade(it, lang)));
    notes.collect::<Vec<_>>().join("; ")
}

fn line(cells: &[String]) -> String {
    cells.iter().map(|text| cell(text)).collect::<Vec<_>>().join(",") + "\r\n"
}

fn cell(text: &str) -> String {
    const FORMULA: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];
    // A spreadsheet may split cells at a semicolon instead, and then ignores our quotes.
    let guard = |part: &str| match part.trim_start_matches([' ', '"']).starts_with(FORMULA) {
        true => format!("'{part}"),
        false => part.to_owned(),
    };
    let text = text.replace(char::is_control, " ");
    let text = text.split(';').map(guard).collect::<Vec<_>>().join(";");
    match text.contains([',', '"', ';']) {
        true => format!("\"{}\"", text.replace('"', "\"\"")),
        false => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_never_becomes_a_formula_or_another_cell() {
        for (name, expected) in [
            ("김민준", "김민준"),
            ("=1+1", "'=1+1"),
            ("\t@SUM(A1)", "' @SUM(A1)"),
            ("a;=1", "\"a;'=1\""),
            ("Kim, \"MJ\"\r\n", "\"Kim, \"\"MJ\"\"  \""),
            ("Anne-Marie", "Anne-Marie"),
        ] {
            assert_eq!(cell(name), expected);
        }
    }
}
