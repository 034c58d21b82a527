//! The lessons that `examples/index.txt` lists.
//!
//! `orrery_view::library` reads the same index for the page. Depending on that crate would make
//! `cargo xtask` slow to compile.

use std::collections::BTreeMap;

use crate::{Result, tools};

/// The start of the IDs of the groups of challenges.
const CHALLENGES: &str = "challenges-";

/// A group of the index that has lessons. Arrays are in the order of `orrery_bundle::LANGUAGES`.
pub struct Group<'a> {
    pub id: &'a str,
    pub title: [&'a str; 2],
    pub lessons: Vec<Lesson<'a>>,
}

pub struct Lesson<'a> {
    /// The name in `#example=NAME`.
    pub name: &'a str,
    /// The names of the lessons that were merged into this one.
    pub merged: Vec<&'a str>,
    pub script: &'a str,
    pub markdown: [&'a str; 2],
}

impl Group<'_> {
    pub fn has_challenges(&self) -> bool {
        self.id.starts_with(CHALLENGES)
    }
}

impl Lesson<'_> {
    /// Returns whether the lesson has a question or a task, and so is not narrated.
    pub fn has_exercises(&self) -> bool {
        let mut directives = self.script.lines().filter_map(|line| line.split(' ').next());
        directives.any(|name| matches!(name, "ask" | "task" | "action"))
    }
}

/// Returns `examples/` as a bundle.
pub fn bundle() -> Result<String> {
    orrery_bundle::pack_directory(&tools::root().join("examples")).map_err(|it| it.to_string())
}

/// Returns what lists need of a lesson's file: a text's title and summary, and nothing of a script.
pub fn summary_of<'a>(path: &str, text: &'a str) -> &'a str {
    if path.ends_with(".md") { text.split("\n## ").next().unwrap_or(text) } else { "" }
}

/// Returns the lessons of a bundle, by group.
pub fn groups(bundle: &str) -> Result<Vec<Group<'_>>> {
    let files: BTreeMap<&str, &str> = orrery_bundle::unpack(bundle).collect();
    let read = |path: &str| files.get(path).copied().ok_or(format!("examples/{path} is missing"));
    let mut groups: Vec<Group<'_>> = Vec::new();
    for line in read("index.txt")?.lines().filter(|line| !line.starts_with('#')) {
        let columns: Vec<&str> = line.split('|').map(str::trim).collect();
        if let [id, en, ko] = columns[..]
            && id.starts_with('[')
        {
            let id = id.trim_matches(['[', ']']);
            groups.push(Group { id, title: [en, ko], lessons: Vec::new() });
        } else if let Some(name) = line.strip_prefix("= ").and_then(|it| it.strip_suffix(".case")) {
            let lesson = groups.last_mut().and_then(|group| group.lessons.last_mut());
            lesson
                .ok_or(format!("examples/index.txt: {name} follows no lesson"))?
                .merged
                .push(name);
        } else if let Some(stem) = columns[0].strip_suffix(".case") {
            let name = stem.rsplit('/').next().unwrap_or(stem);
            let markdown = [read(&format!("{stem}.en.md"))?, read(&format!("{stem}.ko.md"))?];
            let group = groups.last_mut();
            let group = group.ok_or(format!("examples/index.txt: {name} is in no group"))?;
            group.lessons.push(Lesson {
                name,
                merged: Vec::new(),
                script: read(columns[0])?,
                markdown,
            });
        }
    }
    groups.retain(|group| !group.lessons.is_empty());
    Ok(groups)
}

#[cfg(test)]
pub mod tests {
    use super::*;

    /// Returns a bundle with the challenge `shop` and the lesson `tour`, which has no exercises.
    pub fn sample() -> String {
        let index = "# FILE.case\n[challenges-a] | A | 가\nlessons/x/shop.case | tour\n\n\
                     [works] | B | 나\npod.yaml | Pod | 파드\n[old] | C | 다\nlessons/tour.case\n";
        orrery_bundle::pack([
            ("index.txt", index),
            ("lessons/x/shop.case", "beat\ntask\n"),
            ("lessons/x/shop.en.md", "# Shop\n"),
            ("lessons/x/shop.ko.md", "# 상점\n"),
            ("lessons/tour.case", "beat\nfile a <<EOF\n  task: 1\nEOF\n"),
            ("lessons/tour.en.md", "# Tour\n"),
            ("lessons/tour.ko.md", "# 둘러보기\n"),
        ])
    }

    #[test]
    fn only_groups_with_lessons_are_listed() {
        let bundle = sample();
        let groups = groups(&bundle).unwrap();
        let found = groups.iter().map(|it| (it.title[1], it.has_challenges(), it.lessons[0].name));
        assert_eq!(found.collect::<Vec<_>>(), [("가", true, "shop"), ("다", false, "tour")]);
    }

    #[test]
    fn a_missing_text_is_named() {
        let bundle = sample().replace("tour.ko.md", "other.md");
        assert_eq!(groups(&bundle).err().unwrap(), "examples/lessons/tour.ko.md is missing");
    }
}
