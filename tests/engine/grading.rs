//! `orrery lesson grade`, on hand-ins that the page wrote.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use orrery_testkit::checkout;

fn samples() -> PathBuf {
    checkout().join("tests/recordings/hand-ins")
}

fn scratch(name: &str) -> PathBuf {
    let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    _ = fs::remove_dir_all(&dir);
    fs::create_dir_all(&dir).unwrap();
    dir
}

/// Encodes a text that is ASCII except for one learner's name.
fn cp949(text: &str) -> Vec<u8> {
    let parts: Vec<&[u8]> = text.split("김민준").map(str::as_bytes).collect();
    parts.join(&b"\xb1\xe8\xb9\xce\xc1\xd8"[..])
}

/// Returns the exit code, and the output of both streams.
fn grade(dir: &Path, args: &[&str]) -> (i32, String) {
    let mut orrery = Command::new(env!("CARGO_BIN_EXE_orrery"));
    let output = orrery.current_dir(dir).args(["lesson", "grade"]).args(args).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), text)
}

#[test]
fn the_manuals_class_is_graded_into_its_table_and_a_csv() {
    let csv = scratch("grades").join("grades.csv");
    let (code, table) = grade(&samples(), &["lesson.md", "class", "--csv", csv.to_str().unwrap()]);
    // The manual shows an ordinary name in place of the one that tests escaping in the CSV.
    let table = table.replace("=Lee <b>", "Lee Jian");
    let manual = fs::read_to_string(checkout().join("docs/teach/grading.md")).unwrap();
    assert!(code == 0 && manual.contains(&format!("grades.csv\n{table}```")), "{table}");
    let expected = "\u{feff}Learner,Task 1: Your turn,Total,Notes,File\r\n\
        김민준,100,100,,class/kim.orrery\r\n'=Lee <b>,50,50,,class/lee.txt\r\n";
    assert_eq!(fs::read_to_string(csv).unwrap(), expected);
}

#[test]
fn a_lab_s_folder_grades_a_hand_in_with_its_own_checks() {
    let lab = scratch("graded-lab");
    let index = r#"{"title": "Tea", "details": {"steps": [{"text": "a.md", "verify": "a.sh"}]}}"#;
    fs::write(lab.join("index.json"), index).unwrap();
    fs::write(lab.join("a.md"), "Repair the pod.").unwrap();
    for (check, cell) in [
        ("kubectl wait --for=condition=Ready pod/tea --timeout=1s", " Solved "),
        ("kubectl get pod coffee", " Not solved "),
    ] {
        fs::write(lab.join("a.sh"), check).unwrap();
        let (code, table) = grade(&samples(), &[lab.to_str().unwrap(), "lab.orrery"]);
        assert!(code == 0 && table.contains(cell), "{table}");
    }
}

#[test]
fn a_merged_lesson_grades_its_hand_ins() {
    let (code, table) = grade(&samples(), &["namespaces", "namespaces.orrery"]);
    let row = table.lines().nth(1).unwrap_or_default();
    assert!(code == 0 && row.starts_with("Ada") && row.contains(" 100% "), "{table}");
}

#[test]
fn hand_ins_and_exam_tasks_about_the_control_plane_keep_their_grades() {
    let dir = samples().join("0.9.4");
    let expected = fs::read_to_string(dir.join("grades.txt")).unwrap();
    let mut lessons: Vec<&str> = expected.lines().filter_map(|it| it.split('/').next()).collect();
    lessons.dedup();
    let tables: String = lessons.into_iter().map(|name| grade(&dir, &[name, name]).1).collect();
    let tables = tables.replace('\\', "/");
    let is_lost = |expected: &&str| {
        let (file, total) = expected.split_once(' ').unwrap();
        !tables.lines().any(|row| row.split_whitespace().rev().take(2).eq([file, total]))
    };
    let lost: Vec<&str> = expected.lines().filter(is_lost).collect();
    assert!(lost.is_empty(), "{lost:#?}\n{tables}");
}

#[test]
fn a_lesson_of_the_course_is_named_and_another_lessons_hand_in_has_an_error() {
    let (code, table) = grade(&samples(), &["first-pod", "first-pod.orrery", "class/kim.orrery"]);
    let rows: Vec<&str> = table.lines().skip(1).take(2).collect();
    assert!(code == 1 && rows[0].starts_with("Ada") && rows[0].contains(" 100% "), "{table}");
    assert!(rows[1].ends_with("This hand-in is for another lesson: Title"), "{table}");
}

#[test]
fn hand_ins_are_read_as_people_save_them_and_no_bad_one_stops_the_rest() {
    let dir = scratch("hand-ins");
    let kim = fs::read_to_string(samples().join("class/kim.orrery")).unwrap();
    let lee = fs::read_to_string(samples().join("class/lee.txt")).unwrap();
    let utf16 = format!("\u{feff}{kim}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let form = [&b"\xc0\xcc\xb8\xa7,link\r\n\xb1\xe8,\""[..], lee.trim().as_bytes(), b"\"\r\n"];
    let files: [(&str, Vec<u8>); 7] = [
        ("1-windows.orrery", format!("\u{feff}{}", kim.replace('\n', "\r\n")).into()),
        ("2-utf16.txt", utf16),
        ("3-older.orrery", kim.replacen("# Orrery 0.9.0", "# Orrery 0.8.0", 1).into()),
        ("4-cp949.csv", form.concat()),
        ("5-cut.txt", lee[..lee.len() / 2].into()),
        ("6-picture.png", b"\x89PNG\r\n\x1a\n\0\0".to_vec()),
        // Numbers in names are ordered by their value.
        ("10-empty.txt", Vec::new()),
    ];
    files.iter().for_each(|(name, bytes)| fs::write(dir.join(name), bytes).unwrap());
    let (code, table) = grade(&dir, &[samples().join("lesson.md").to_str().unwrap(), "."]);
    let expected = ["100%", "100%", "100%", "50%", "cut off", "neither", "not read"];
    let mut rows = table.lines().skip(1);
    assert!(expected.iter().all(|text| rows.next().unwrap().contains(text)), "{table}");
    assert_eq!(code, 1);
}

#[test]
fn every_row_and_column_of_a_forms_export_is_kept() {
    let dir = scratch("form-export");
    let lee = fs::read_to_string(samples().join("class/lee.txt")).unwrap();
    let link = lee.trim();
    let redirect = link.replace('#', "%23");
    let form = format!(
        "ID;Link;=Note\r\n01;{link};\"a\r\nb\"\r\n02;{redirect};=1+1\r\n03;;김민준\r\n\
         04;https://example.org/#tab.19b;\r\n05;https://example.org/#saved.19b;\r\n"
    );
    let stored = "This address only names a session stored on the learner's device. Ask for the \
        link or the file from “Hand in to your teacher”.";
    let expected = format!(
        "\u{feff}Learner,Task 1: Your turn,Total,Notes,File,ID,'=Note\r\n\
         '=Lee <b>,50,50,,form.csv:2,01,a b\r\n'=Lee <b>,50,50,,form.csv:4,02,'=1+1\r\n\
         ,,,This row has no link to a hand-in.,form.csv:5,03,김민준\r\n\
         ,,,{stored},form.csv:6,04,\r\n,,,{stored},form.csv:7,05,\r\n"
    );
    let tabs = format!("\u{feff}{}", form.replace(';', "\t"));
    let utf16: Vec<u8> = tabs.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let lesson = samples().join("lesson.md");
    for bytes in [cp949(&form), utf16] {
        fs::write(dir.join("form.csv"), bytes).unwrap();
        let (code, table) = grade(&dir, &[lesson.to_str().unwrap(), "form.csv", "--csv", "out"]);
        assert!(code == 1 && table.contains("Total   ID   =Note    File\n"), "{table}");
        assert!(table.contains("03   김민준   form.csv:5: This row has no link"), "{table}");
        assert_eq!(fs::read_to_string(dir.join("out")).unwrap(), expected);
    }
}

#[test]
fn a_hand_in_that_went_through_an_editor_or_a_mail_keeps_its_name_and_grade() {
    let dir = scratch("edited-hand-ins");
    let kim = fs::read_to_string(samples().join("class/kim.orrery")).unwrap();
    let lee = fs::read_to_string(samples().join("class/lee.txt")).unwrap();
    let wrapped: Vec<_> = lee.trim().as_bytes().chunks(76).map(String::from_utf8_lossy).collect();
    let files: [(&str, Vec<u8>); 4] = [
        ("1-blank.orrery", format!("\n{kim}").into()),
        ("2-spaces.orrery", kim.replace('\n', "  \r\n").into()),
        ("3-cp949.orrery", cp949(&kim)),
        ("4-mail.txt", format!("Hello,\r\n{}\r\nLee\r\n", wrapped.join("\r\n")).into()),
    ];
    files.iter().for_each(|(name, bytes)| fs::write(dir.join(name), bytes).unwrap());
    let (code, table) = grade(&dir, &[samples().join("lesson.md").to_str().unwrap(), "."]);
    assert_eq!(table.matches("김민준     Solved").count(), 3, "{table}");
    assert!(code == 0 && table.contains("=Lee <b>   Partly, 50%"), "{table}");
}

#[test]
fn a_lesson_that_cannot_grade_is_an_error() {
    for (lesson, error) in [("spread", "no task to grade"), ("no-such-lesson", "no-such-lesson")] {
        let (code, text) = grade(&samples(), &[lesson, "class"]);
        assert!(code == 2 && text.contains(error), "{text}");
    }
}
