//! `cargo xtask scorm`: packs the page and chosen lessons for a learning platform.
//!
//! Invariant: every lesson of a package reports an outcome, so a learner can complete it.

use crate::console::{run, step};
use crate::library::{self, Group, Lesson};
use crate::modules::Profile;
use crate::{Result, page, tools};

/// The directory of the launch page and of the script that packs it.
pub const PACKAGE: &str = "page/scorm";

/// Runs `cargo xtask scorm`.
pub fn pack(names: &[String]) -> Result<()> {
    check_names(names, &library::groups(&library::bundle()?)?)?;
    let mut node = tools::node()?;
    tools::install_npm_packages(PACKAGE)?;
    page::build_page(Profile::Release, &page::dist())?;
    let file = tools::root().join("target/scorm/orrery-scorm.zip");
    step("packing the lessons for SCORM", || {
        run(node.arg(format!("{PACKAGE}/pack.mjs")).arg(file).args(names))
    })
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
