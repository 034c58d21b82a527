//! Every released script of a lesson with a task is its present script or a frozen copy, so that
//! its hand-ins keep their grades.
//!
//! [`RELEASED`] has a row `VERSION NAME FINGERPRINT` for each script, under the version that
//! brought it. `ORRERY_REWRITE=1` adds the missing rows, and copies the missing scripts from Git's
//! history to [`FROZEN`]. It never changes a row or a copy.

use std::fs;
use std::process::Command;

use orrery::scenario::{Script, VERSION};
use orrery::view::library::built_in;
use orrery_protocol::teaching::frozen_copies;
use orrery_testkit::{checkout, is_rewriting};

const FROZEN: &str = "examples/lessons/frozen.txt";
const RELEASED: &str = "tests/recordings/hand-ins/lessons.txt";
const REWRITE: &str = "run `ORRERY_REWRITE=1 cargo test --test engine frozen::`";
/// The directives that only tell or show something, or test the lesson itself.
const UNGRADED: [&str; 6] = ["show", "control", "text", "also", "wrong", "then"];

fn read(path: &str) -> String {
    fs::read_to_string(checkout().join(path)).unwrap()
}

fn append(path: &str, text: &str) {
    fs::write(checkout().join(path), read(path) + text).unwrap();
}

/// Returns a hash of the lines of a script that can change a grade. It does not depend on the
/// parser, because the rows of [`RELEASED`] outlast it.
fn fingerprint(script: &str) -> String {
    let mut graded = String::new();
    let mut is_in_heredoc = false;
    let mut counts = false;
    for line in script.lines() {
        if is_in_heredoc {
            is_in_heredoc = line != "EOF";
        } else {
            let name = line.split_whitespace().next().unwrap_or("#");
            counts = !name.starts_with(['#', '>', '|', '~']) && !UNGRADED.contains(&name);
            is_in_heredoc = line.ends_with("<<EOF") || line.ends_with("<<EOF %");
        }
        if counts {
            graded.extend([line, "\n"]);
        }
    }
    format!("{:016x}", orrery_view::review::fingerprint(&graded))
}

/// Returns the name and the script of each lesson that has a task.
fn graded_lessons() -> Vec<(String, String)> {
    let files = orrery_bundle::pack_directory(&checkout().join("examples/lessons")).unwrap();
    let lessons = orrery_bundle::unpack(&files).filter_map(|(path, script)| {
        let name = path.rsplit('/').next()?.strip_suffix(".case")?;
        let has_task = script.lines().any(|line| line.split(' ').next() == Some("task"));
        has_task.then(|| (name.to_owned(), script.to_owned()))
    });
    lessons.collect()
}

fn git(arguments: &[&str]) -> String {
    let output = Command::new("git").current_dir(checkout()).args(arguments).output().unwrap();
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the committed script of a lesson that has this fingerprint.
fn committed_script(name: &str, wanted: &str) -> Option<String> {
    let path = format!("examples/lessons/*/{name}.case");
    let changes =
        git(&["log", "--format=", "--raw", "--no-abbrev", "--full-history", "-m", "--", &path]);
    // A change lists two modes, and then the IDs of the old and the new text.
    let ids = changes.lines().filter_map(|line| line.split(' ').nth(3));
    ids.map(|id| git(&["cat-file", "blob", id])).find(|script| fingerprint(script) == wanted)
}

/// Freezes the script of a row that is not kept, or says what to do about it.
fn freeze(version: &str, name: &str, wanted: &str) -> Result<(), String> {
    if version == VERSION {
        return Err(format!(
            "{name} has changed within {VERSION}. If {VERSION} is released, raise the version. \
             If not, delete the row `{VERSION} {name}` of {RELEASED}. Then {REWRITE}"
        ));
    }
    if !is_rewriting() {
        return Err(format!("{name} has changed. To freeze its script of {version}, {REWRITE}"));
    }
    let missing = || format!("Git's history lacks {name} of {version}; add it to {FROZEN}");
    let script = committed_script(name, wanted).ok_or_else(missing)?;
    append(FROZEN, &format!("\n=== {name} {version}\n{script}"));
    Ok(())
}

#[test]
fn every_released_script_of_a_lesson_is_kept() {
    let lessons = graded_lessons();
    assert!(lessons.len() > 100, "the lessons were not found");
    let frozen = read(FROZEN);
    let released = read(RELEASED);
    let mut errors: Vec<String> = Vec::new();
    for row in released.lines() {
        let fields: Vec<&str> = row.split(' ').collect();
        let [version, name, wanted] = fields[..] else { panic!("{RELEASED}: {row}") };
        let mut kept = frozen_copies(&frozen, name);
        kept.extend(lessons.iter().filter(|it| it.0 == name).map(|it| it.1.clone()));
        if kept.iter().all(|script| fingerprint(script) != wanted) {
            errors.extend(freeze(version, name, wanted).err());
        }
    }
    assert!(errors.is_empty(), "{}", errors.join("\n"));
    for (name, script) in &lessons {
        let row = format!(" {name} {}", fingerprint(script));
        if !released.contains(&row) {
            assert!(is_rewriting(), "{name} has a new script. To record it, {REWRITE}");
            append(RELEASED, &format!("{VERSION}{row}\n"));
        }
    }
}

#[test]
fn only_what_can_change_a_grade_changes_the_fingerprint() {
    let script = "file a <<EOF\n# kept\nEOF\ntask\n$ sh a\ngoal namespace/a\nhold 5s\n";
    let told = format!("# Title\n{script}\nshow placement\nwrong $ true\n");
    assert_eq!(fingerprint(&told), fingerprint(script));
    for part in ["kept", "sh a", "namespace/a", "5s"] {
        assert_ne!(fingerprint(&script.replace(part, "x")), fingerprint(script), "{part}");
    }
}

#[test]
fn each_frozen_copy_has_the_tasks_and_checks_of_its_lesson() {
    let file = read(FROZEN);
    let checks = |text: &str| {
        let (script, errors) = Script::parse(text);
        assert_eq!(errors, []);
        let tasks = script.beats.iter().filter(|step| step.is_graded()).flat_map(|step| &step.task);
        tasks.map(|task| task.checks.len()).collect::<Vec<usize>>()
    };
    let library = built_in();
    let headings = file.lines().filter_map(|line| line.strip_prefix("=== "));
    let names: Vec<&str> = headings.filter_map(|heading| heading.split(' ').next()).collect();
    assert!(names.len() > 50);
    let merged: Vec<&str> =
        library.entries().flat_map(|it| &it.merged).map(|it| it.as_str()).collect();
    assert!(!merged.is_empty() && merged.iter().all(|name| names.contains(name)), "{merged:?}");
    for name in names {
        let copies = frozen_copies(&file, name);
        let described = if merged.contains(&name) {
            // Nothing else has this lesson's title and goals.
            let last = copies.last().unwrap();
            assert!(last.contains("\n### Goals\n"), "{name}");
            assert!(orrery_player::Grader::new(&Script::parse(last).0).is_ok(), "{name}");
            checks(last)
        } else {
            checks(&library.named(name).unwrap().text)
        };
        // The table of grades names a copy's checks by their position, so a new task comes last.
        for copy in &copies {
            assert!(described.starts_with(&checks(copy)), "{name}");
        }
    }
}
