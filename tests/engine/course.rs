//! The course: every lesson and challenge passes `orrery lesson check`.

use std::process::Command;

use orrery::scenario::Script;
use orrery::view::library::{built_in, with_translations};
use orrery_testkit::checkout;
use orrery_view::course::Path;
use orrery_view::editor::ExampleView;
use orrery_view::exam::Style;
use orrery_view::glossary::Glossary;

fn lesson_check(arguments: &[std::path::PathBuf]) -> (Option<i32>, String) {
    let mut orrery = Command::new(env!("CARGO_BIN_EXE_orrery"));
    let output = orrery.args(["lesson", "check"]).args(arguments).output().unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

pub(crate) fn entries(path: Path) -> Vec<ExampleView> {
    let groups = built_in().groups.into_iter().filter(|it| Path::of_group(it.id) == Some(path));
    groups.flat_map(|group| group.examples).collect()
}

/// Returns the number of choices and the position of the right one, for each question in a report.
fn right_positions(report: &str) -> Vec<(usize, usize)> {
    let mut steps = Vec::new();
    let mut found = Vec::new();
    for line in report.lines() {
        if let Some(path) = line.strip_prefix("ok ") {
            let read = |path: &str| std::fs::read_to_string(path).ok();
            steps = Script::parse(&with_translations(path, &read(path).unwrap(), read)).0.beats;
        } else if let Some((number, answer)) = line.split_once(" answers ") {
            let number: usize = number.trim_start_matches("  line ").parse().unwrap();
            let step = steps.iter().find(|step| step.line == number).unwrap();
            let question = step.question.as_ref();
            let choices = &step.words[0].exercise.choices;
            let answer = answer.trim_matches('"');
            let right = choices.iter().position(|it| question.unwrap().accepts(&it.0, answer));
            found.extend(right.map(|at| (choices.len(), at)));
        }
    }
    found
}

#[test]
fn every_lesson_and_challenge_passes_its_check_and_no_position_of_a_choice_is_favored() {
    let directory = |name: &str| checkout().join("examples/lessons").join(name);
    let mut lessons = Vec::from(["first-steps", "course", "production", "exams"].map(directory));
    lessons.push("--strict".into());
    // A challenge must not explain a failure, because that would name its cause.
    let challenges = vec![directory("challenges")];
    let all = Path::ALL.into_iter().flat_map(entries).count();
    let challenge_count = entries(Path::ExamPractice).len();
    let mut report = String::new();
    for (arguments, count) in [(lessons, all - challenge_count), (challenges, challenge_count)] {
        let (code, text) = lesson_check(&arguments);
        let summary = format!("{count} of {count} lessons pass\n");
        assert!(code == Some(0) && text.ends_with(&summary), "{text}");
        report += &text;
    }
    assert!(!report.contains("warning: "), "{report}");
    let found = right_positions(&report);
    assert!(found.len() > 80, "only {} questions have choices", found.len());
    for choices in 2..=4 {
        let count = |at| found.iter().filter(|it| **it == (choices, at)).count();
        let counts: Vec<usize> = (0..choices).map(count).collect();
        let spread = counts.iter().max().unwrap() - counts.iter().min().unwrap();
        assert!(spread <= 3, "the right one of {choices} choices, by position: {counts:?}");
    }
}

#[test]
fn lessons_ask_a_question_and_set_a_task_and_every_challenge_names_one() {
    assert_eq!(Path::ALL.map(|path| entries(path).len()), [16, 33, 11, 20, 43]);
    let paths = Path::ALL.into_iter().filter(|path| *path != Path::ExamPractice);
    let lessons: Vec<ExampleView> = paths.flat_map(entries).collect();
    for lesson in &lessons {
        // The exception is named after the task that the lessons before it lead to.
        let asks = lesson.title.iter().all(|title| title.ends_with('?'));
        assert!(asks || lesson.id == "no-dropped-requests", "{}", lesson.id);
        assert!(lesson.text.contains("\ntask\n"), "{}", lesson.id);
    }
    for challenge in entries(Path::ExamPractice) {
        assert!(lessons.iter().any(|lesson| lesson.id == challenge.review), "{}", challenge.id);
    }
    for lesson in entries(Path::FirstSteps) {
        assert!(
            !lesson.text.contains("`vi ") && !lesson.text.contains("kubectl edit"),
            "{}",
            lesson.id
        );
    }
}

#[test]
fn an_exam_draws_each_domain_by_its_weight_and_every_challenge_at_times() {
    let groups = built_in().groups;
    let challenges = entries(Path::ExamPractice);
    let mut undrawn: Vec<_> = challenges.iter().map(|it| it.id.clone()).collect();
    for (style, now) in Style::ALL.into_iter().flat_map(|it| (0..99).map(move |now| (it, now))) {
        let names: Vec<_> = style.draw(&groups, now).tasks.into_iter().map(|it| it.0).collect();
        let drawn: Vec<_> = challenges.iter().filter(|it| names.contains(&it.id)).collect();
        assert_eq!(drawn.len(), 12, "{names:?}");
        for (domain, weight) in style.domains() {
            let count = drawn.iter().filter(|it| style.domain_of(it) == Some(domain)).count();
            assert!((100 * count).abs_diff(12 * weight) < 100, "{domain:?}: {names:?}");
        }
        undrawn.retain(|name| !names.contains(name));
    }
    assert_eq!(undrawn, [""; 0]);
    for challenge in challenges {
        // An exam's task never ends, so a candidate could not reach a second one.
        assert_eq!(challenge.text.matches("\ntask\n").count(), 1, "{}", challenge.id);
        let domains = Style::ALL.iter().filter_map(|style| style.domain_of(&challenge));
        assert_eq!(domains.count(), challenge.exams.split(' ').count(), "{}", challenge.id);
    }
}

#[test]
fn the_glossary_has_each_term_in_both_languages_and_each_form_once() {
    let glossaries = ["en", "ko"].map(|language| {
        let file = checkout().join(format!("examples/lessons/glossary.{language}.md"));
        Glossary::parse(&std::fs::read_to_string(file).unwrap())
    });
    assert!(glossaries[0].terms.len() > 100);
    assert_eq!(glossaries[0].terms.len(), glossaries[1].terms.len());
    for glossary in &glossaries {
        for (at, term) in glossary.terms.iter().enumerate() {
            assert_eq!(term.definition.lines().count(), 1, "{term:?}");
            for form in &term.forms {
                let code = form.strip_prefix('`').map(|it| it.trim_end_matches('`'));
                let found = code.map_or(glossary.split(form)[0].1, |it| glossary.term_of_code(it));
                assert_eq!(found, Some(at), "{form}");
            }
        }
    }
}

#[test]
fn every_line_of_the_curricula_has_a_lesson_or_a_reason() {
    let text = std::fs::read_to_string(checkout().join("docs/reference/curricula.md"));
    let library = built_in();
    let text = text.unwrap();
    let mut counts = Vec::new();
    for section in text.split("\n## ").skip(1) {
        let rows = section.lines().filter(|line| line.starts_with("| ")).skip(1);
        let covers: Vec<&str> = rows.map(|row| row.split('|').nth(3).unwrap()).collect();
        for cell in &covers {
            let (names, reason) = cell.split_once("Not covered:").unwrap_or((cell, ""));
            let names: Vec<&str> = names.split('`').skip(1).step_by(2).collect();
            assert!(!names.is_empty() || !reason.trim().is_empty(), "{section}");
            names.iter().for_each(|name| assert!(library.named(name).is_some(), "{name}"));
        }
        counts.push(covers.len());
    }
    assert_eq!(counts, [27, 24], "the lines of the CKA and CKAD curricula v1.35");
}

#[test]
fn lesson_files_are_read_as_people_save_them_or_refused_by_name() {
    let dir = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("lesson-encodings");
    std::fs::create_dir_all(&dir).unwrap();
    let script = "\u{feff}file a <<EOF\r\na\r\nEOF \r\nbeat\r\n$ kubectl create ns dev\r\ngoal namespace/dev\r\n";
    std::fs::write(dir.join("a.case"), script).unwrap();
    let check = |korean: &[u8]| {
        std::fs::write(dir.join("a.ko.md"), korean).unwrap();
        lesson_check(&[dir.join("a.case")])
    };
    let utf16 = "\u{feff}# 제목\r\n## 값\r\n".encode_utf16().flat_map(u16::to_le_bytes);
    assert_eq!(check(&utf16.collect::<Vec<u8>>()).0, Some(0));
    let (code, report) = check(b"# Title\n## \xb0\xaa\n");
    assert!(code == Some(1) && report.contains("a.ko.md:2:1: this is not UTF-8"), "{report}");
}
