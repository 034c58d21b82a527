//! `orrery lesson grade`: replays hand-ins against a lesson, and prints a table of learner by task.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use encoding_rs::Encoding;
use orrery::scenario::{self, Script};
use orrery::sim::SharedSort;
use orrery::view::library::{SCRIPT, built_in};
use orrery_i18n::{Lang, teaching as texts};
use orrery_player::{Grader, describe};
use orrery_protocol::teaching::frozen_copies;
use orrery_tutorial::runner::LabGrader;
use orrery_ui_model::grades;
use orrery_view::grading::{
    GradeError, GradeRow, GradedLesson, HandIn, Submission, clean_name, has_link, legacy_encodings,
};
use orrery_view::library::current_name;
use orrery_view::order::natural;
use unicode_width::UnicodeWidthStr;

use crate::CommandResult;
use crate::script_file::ScriptFile;
use crate::threads::{cores, in_parallel};
use crate::tutorial::lab;

/// The earlier versions of the course's lessons.
const FROZEN: &str = include_str!("../../../examples/lessons/frozen.txt");
/// The depth below a directory to which hand-ins are looked for. It also ends a loop of links.
const DEPTH_MAX: usize = 4;
/// Maximum number of characters that the terminal shows of a form's cell. The CSV has them all.
const CELL_MAX: usize = 40;

/// Replay hand-ins against your copy of a lesson, and print each learner's result in each task
#[derive(clap::Args)]
pub(crate) struct Flags {
    /// Your lesson's file, the name of a lesson of the course, or the folder of a lab
    lesson: PathBuf,
    /// Hand-ins, files with links to them, directories of those, or links
    #[arg(value_name = "HAND_IN", required = true)]
    hand_ins: Vec<PathBuf>,
    /// Also write the table to this file, as CSV
    #[arg(long, value_name = "FILE")]
    csv: Option<PathBuf>,
    /// The language of the table
    #[arg(long, default_value = "en", value_parser = ["en", "ko"])]
    lang: String,
}

/// Runs `orrery lesson grade`. It fails if a hand-in cannot be graded, but not for a low grade.
pub(crate) fn grade(flags: &Flags) -> CommandResult {
    let lang = Lang::from_tag(&flags.lang).unwrap_or_default();
    let copy = read_copy(&flags.lesson)?;
    let mut hand_ins = Vec::new();
    let is_link = |it: &&str| it.contains("#s1.") || it.starts_with("s1.") || has_link(it);
    for (at, path) in flags.hand_ins.iter().enumerate() {
        match path.to_str().filter(is_link) {
            Some(link) if !path.exists() => {
                hand_ins.extend(Submission::all_in(&format!("link {}", at + 1), link));
            }
            _ => read_hand_ins(path, flags, 0, &mut hand_ins)?,
        }
    }
    if hand_ins.is_empty() {
        return Err(format!("{}: there is no hand-in here", flags.hand_ins[0].display()));
    }
    let (lesson, grader) = copy.prepare(&flags.lesson).map_err(|error| {
        format!("{}: {}", flags.lesson.display(), texts::grade_error(&error, lang))
    })?;
    let rows = vec![OnceLock::new(); hand_ins.len()];
    let row = |it: &Submission| it.failed_row().unwrap_or_else(|| grader(&it.hand_in));
    in_parallel(cores(), rows.len(), &|at| _ = rows[at].set(row(&hand_ins[at])));
    let rows: Vec<GradeRow> = rows.into_iter().filter_map(OnceLock::into_inner).collect();
    print!("{}", table(&lesson, &hand_ins, &rows, lang));
    if let Some(file) = &flags.csv {
        let csv = grades::csv(&lesson, &hand_ins, &rows, lang);
        fs::write(file, csv).map_err(|error| format!("{}: {error}", file.display()))?;
    }
    Ok(rows.iter().all(|row| row.grades.is_ok()))
}

/// The teacher's copy of what the learners did.
enum OwnCopy {
    Lesson(Box<Script>),
    Lab(LabGrader),
}

type Grade = Box<dyn Fn(&HandIn) -> GradeRow + Sync>;

impl OwnCopy {
    fn prepare(self, path: &Path) -> Result<(GradedLesson, Grade), GradeError> {
        match self {
            Self::Lab(grader) => Ok((grader.describe()?, Box::new(move |it| grader.grade(it)))),
            Self::Lesson(script) => {
                let frozen = library_name(path).map_or_default(|name| frozen_copies(FROZEN, name));
                let grader = Grader::new(&script)?.with_frozen(&frozen);
                Ok((describe(&script), Box::new(move |it| grader.grade(it))))
            }
        }
    }
}

fn read_copy(path: &Path) -> Result<OwnCopy, String> {
    Ok(match lab::index_at(path).filter(|it| it.is_file()) {
        Some(index) => OwnCopy::Lab(LabGrader::new(&lab::read(&index)?.0)),
        None => OwnCopy::Lesson(read_lesson(path)?.into()),
    })
}

fn library_name(lesson: &Path) -> Option<&str> {
    lesson.to_str().filter(|_| !lesson.is_file())
}

fn read_lesson(path: &Path) -> Result<Script, String> {
    let name = library_name(path);
    let is_merged = |name: &&str| current_name(&built_in().groups, name) != *name;
    let last_copy = |name: &str| frozen_copies(FROZEN, name).pop();
    if let Some(script) = name.filter(is_merged).and_then(last_copy) {
        return ScriptFile::generated(path, script).parse();
    }
    match name.and_then(|name| built_in().named(name)).filter(|it| it.name.ends_with(SCRIPT)) {
        Some(lesson) => ScriptFile::generated(path, lesson.text).parse(),
        None => ScriptFile::read(path)?.parse(),
    }
}

/// Reads a file, or the files in a directory other than hidden ones, the lesson and the table.
fn read_hand_ins(
    path: &Path,
    flags: &Flags,
    depth: usize,
    found: &mut Vec<Submission>,
) -> Result<(), String> {
    let with_path = |error| format!("{}: {error}", path.display());
    if !path.is_dir() {
        let bytes = fs::read(path).map_err(with_path)?;
        found.extend(Submission::all_in(&path.display().to_string(), &decode(&bytes)));
        return Ok(());
    }
    let entries = fs::read_dir(path).map_err(with_path)?.map(|entry| Ok(entry?.path()));
    let mut entries: Vec<PathBuf> = entries.collect::<Result<_, _>>().map_err(with_path)?;
    entries.shared_sort_by(|a, b| natural(&a.to_string_lossy(), &b.to_string_lossy()));
    let own = [Some(&flags.lesson), flags.csv.as_ref()].map(|it| it?.canonicalize().ok());
    for entry in entries {
        let is_hidden = entry.file_name().is_some_and(|it| it.to_string_lossy().starts_with('.'));
        let is_own = entry.canonicalize().is_ok_and(|entry| own.contains(&Some(entry)));
        if !is_hidden && !is_own && (entry.is_file() || entry.is_dir() && depth < DEPTH_MAX) {
            read_hand_ins(&entry, flags, depth + 1, found)?;
        }
    }
    Ok(())
}

fn decode(bytes: &[u8]) -> String {
    let legacy = legacy_encodings(bytes).iter().find_map(|label| {
        let encoding = Encoding::for_label(label.as_bytes())?;
        encoding.decode_without_bom_handling_and_without_replacement(bytes)
    });
    let text = legacy.map(String::from).or_else(|| scenario::decode(bytes, &|_| None));
    text.unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned())
}

/// Returns a form's cell as one short line.
fn shorten(cell: &str) -> String {
    let line = clean_name(cell);
    match line.char_indices().nth(CELL_MAX) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

/// Formats the table for a terminal. An error follows its row's file, since it has no column.
fn table(
    lesson: &GradedLesson,
    submissions: &[Submission],
    rows: &[GradeRow],
    lang: Lang,
) -> String {
    let columns = Submission::columns(submissions);
    let count = lesson.tasks.len();
    let mut head = vec![texts::LEARNER[lang].to_owned()];
    head.extend((1..=count).map(|number| texts::task(number).text(lang)));
    head.push(texts::TOTAL[lang].to_owned());
    head.extend(columns.iter().map(|column| shorten(&grades::column_heading(column, lang))));
    head.push(texts::SOURCE[lang].to_owned());
    let cells = |(row, submission): (&GradeRow, &Submission)| {
        let grades = row.grades.as_deref().unwrap_or_default();
        let grade = |at: usize| grades.get(at).map_or("-".to_owned(), |it| texts::grade(it, lang));
        let name = if row.learner.is_empty() { texts::NO_NAME[lang] } else { &row.learner };
        let mut cells = vec![name.to_owned()];
        cells.extend((0..count).map(grade));
        cells.push(row.percent().map_or("-".to_owned(), |percent| format!("{percent}%")));
        cells.extend(columns.iter().map(|column| shorten(submission.cell(column))));
        cells.push(match &row.grades {
            Ok(_) => row.source.clone(),
            Err(error) => format!("{}: {}", row.source, texts::grade_error(error, lang)),
        });
        cells
    };
    let body = rows.iter().zip(submissions).map(cells);
    let lines: Vec<Vec<String>> = [head].into_iter().chain(body).collect();
    let width = |at: usize| lines.iter().map(|line| line[at].width()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..lines[0].len()).map(width).collect();
    let mut text = String::new();
    for line in &lines {
        let pad = |(cell, width): (&String, &usize)| {
            cell.replace(char::is_control, " ") + &" ".repeat(width + 3 - cell.width())
        };
        text += line.iter().zip(&widths).map(pad).collect::<String>().trim_end();
        text.push('\n');
    }
    text + "\n" + &grades::task_headings(lesson, lang).join("\n") + "\n"
}
