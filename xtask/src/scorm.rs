//! `cargo xtask scorm`: packs the page and chosen lessons for a learning platform.
//!
//! Invariant: every lesson of a package reports an outcome, so a learner can complete it.

use std::path::Path;

use crate::console::{run, step};
use crate::files::{files_below, write};
use crate::library::{self, Group, Lesson};
use crate::modules::Profile;
use crate::{Result, lesson_pages, manual, page, tools, web};

/// The path prefix of the built page's files that a visit downloads only to pack lessons.
pub const PREFIX: &str = "lazy/scorm";

/// Runs `cargo xtask scorm`.
pub fn pack(names: &[String]) -> Result<()> {
    check_names(names, &library::groups(&library::bundle()?)?)?;
    let mut packer = web::script("scorm/pack.mjs")?;
    page::build_page(Profile::Release, &page::dist())?;
    let file = tools::root().join("target/scorm/orrery-scorm.zip");
    step("packing the lessons for SCORM", || run(packer.arg(file).args(names)))
}

/// Lists the files of the page in `dir` that go into a package. A browser cannot list a directory.
pub fn write_file_list(dir: &Path) -> Result<()> {
    let list = format!("{PREFIX}/files.txt");
    let packer = format!("{PREFIX}.js");
    let omitted = [list.as_str(), packer.as_str(), lesson_pages::DIRECTORY, manual::DIRECTORY];
    let mut lines = String::new();
    for file in files_below(dir)? {
        let path = file.strip_prefix(dir).expect("files_below stays below");
        let path = path.to_string_lossy().replace('\\', "/");
        if !omitted.iter().any(|prefix| path.starts_with(prefix)) {
            lines += &path;
            lines.push('\n');
        }
    }
    write(&dir.join(list), lines)
}

fn check_names(names: &[String], groups: &[Group<'_>]) -> Result<()> {
    let lessons: Vec<&Lesson<'_>> = groups.iter().flat_map(|group| &group.lessons).collect();
    let choices: Vec<_> =
        lessons.iter().filter(|it| it.has_exercises()).map(|it| it.name).collect();
    let refuse = |reason: String| Err(format!("{reason}; choose from: {}", choices.join(" ")));
    if names.is_empty() {
        return refuse("`cargo xtask scorm` needs the names of lessons".to_owned());
    }
    for (at, name) in names.iter().enumerate() {
        if names[..at].contains(name) {
            return Err(format!("the lesson `{name}` is named twice"));
        }
        if lessons.iter().all(|lesson| lesson.name != name) {
            return refuse(format!("the library has no lesson `{name}`"));
        }
        if !choices.contains(&name.as_str()) {
            return refuse(format!("the lesson `{name}` has no question or task to score"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::read;

    #[test]
    fn the_file_list_omits_the_manual_the_lesson_pages_and_the_packer() {
        let dir = tools::scratch_dir().unwrap().join("scorm-list");
        let listed = "index.html\nlazy/lessons/1/a.case.txt\nlazy/scorm/launch.js\n";
        let omitted = "docs/index.html\nlessons/a.en.html\nlazy/scorm.js\nlazy/scorm/files.txt\n";
        for path in listed.lines().chain(omitted.lines()) {
            write(&dir.join(path), "").unwrap();
        }
        write_file_list(&dir).unwrap();
        assert_eq!(read(&dir.join("lazy/scorm/files.txt")).unwrap(), listed);
    }

    #[test]
    fn only_lessons_that_report_an_outcome_are_accepted() {
        let bundle = library::tests::sample();
        let check = |names: &str| {
            let names: Vec<String> = names.split_whitespace().map(str::to_owned).collect();
            check_names(&names, &library::groups(&bundle).unwrap())
        };
        assert_eq!(check("shop"), Ok(()));
        for (names, error) in [
            ("", "`cargo xtask scorm` needs the names of lessons; choose from: shop"),
            ("shop pod", "the library has no lesson `pod`; choose from: shop"),
            ("tour", "the lesson `tour` has no question or task to score; choose from: shop"),
            ("shop shop", "the lesson `shop` is named twice"),
        ] {
            assert_eq!(check(names).unwrap_err(), error);
        }
    }
}
