//! The library of example manifests and lessons, read from a bundle of `examples/`.
//!
//! `examples/index.txt` lists the entries and describes its own format. Nothing here is compiled
//! in, so editing a lesson rebuilds no crate.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use crate::Bilingual;
use crate::editor::{ExampleGroup, ExampleView, FileView};
use crate::interned::intern;

use orrery_bundle::fence;
pub use orrery_bundle::{LANGUAGES, from_markdown, with_translations};

/// The file extension of a lesson's script.
pub const SCRIPT: &str = ".case";
/// The ID of the group whose lessons play in the Raft view.
pub const RAFT: &str = "raft";
/// The start of the IDs of the groups that are parts of the cluster's diagram.
pub const COURSE: &str = "course-";
/// The start of the IDs of the groups of challenges.
pub const CHALLENGES: &str = "challenges-";
/// The file that lists the entries.
const INDEX: &str = "index.txt";

/// The examples and lessons that the editor's menu offers.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Library {
    /// The groups, in the order of the menu.
    pub groups: Vec<ExampleGroup>,
}

impl Library {
    /// Parses a bundle of `examples/`.
    ///
    /// # Errors
    ///
    /// Names the line of the index that is malformed or lists a missing file.
    pub fn parse(bundle: &str) -> Result<Self, String> {
        Self::parse_lines(bundle, |_| true)
    }

    /// Parses a bundle that lacks the lessons, which the page downloads later.
    ///
    /// # Errors
    ///
    /// Fails as [`Library::parse`] does.
    pub fn parse_manifests(bundle: &str) -> Result<Self, String> {
        let mut library = Self::parse_lines(bundle, |line| !line.contains(SCRIPT))?;
        library.groups.retain(|group| !group.examples.is_empty());
        Ok(library)
    }

    fn parse_lines(bundle: &str, is_wanted: fn(&str) -> bool) -> Result<Self, String> {
        let files: BTreeMap<&str, &str> = orrery_bundle::unpack(bundle).collect();
        let index = files.get(INDEX).ok_or_else(|| format!("examples/{INDEX} is missing"))?;
        let mut library = Self::default();
        for (at, line) in index.lines().map(str::trim).enumerate() {
            if !line.is_empty() && !line.starts_with('#') && is_wanted(line) {
                let added = library.add(line, &files);
                added.map_err(|error| format!("examples/{INDEX}:{}: {error}", at + 1))?;
            }
        }
        Ok(library)
    }

    /// Returns the file that links call `name`.
    pub fn named(&self, name: &str) -> Option<FileView> {
        let name = current_name(&self.groups, name);
        self.entries().find(|entry| entry.id == name).map(file_of)
    }

    /// Returns whether the entry `name` is a challenge.
    pub fn is_challenge(&self, name: &str) -> bool {
        let groups = self.groups.iter().filter(|group| group.id.starts_with(CHALLENGES));
        groups.flat_map(|group| &group.examples).any(|entry| entry.id == name)
    }

    /// Returns the manifest that is open on a first visit.
    pub fn first(&self) -> Option<FileView> {
        self.entries().find(|entry| !entry.file.ends_with(SCRIPT)).map(file_of)
    }

    /// Returns the groups without lessons, which can be opened before the engine has loaded.
    pub fn manifests(&self) -> Vec<ExampleGroup> {
        let has_lessons =
            |group: &ExampleGroup| group.examples.iter().any(|entry| entry.file.ends_with(SCRIPT));
        self.groups.iter().filter(|group| !has_lessons(group)).cloned().collect()
    }

    /// Iterates over the entries of all groups.
    pub fn entries(&self) -> impl Iterator<Item = &ExampleView> {
        self.groups.iter().flat_map(|group| &group.examples)
    }

    /// Adds one line of the index.
    fn add(&mut self, line: &str, files: &BTreeMap<&str, &str>) -> Result<(), String> {
        let read = |path: &str| files.get(path).copied().ok_or(format!("there is no file {path}"));
        if let Some(name) = line.strip_prefix("= ").and_then(|it| it.strip_suffix(SCRIPT)) {
            let entry = self.groups.last_mut().and_then(|group| group.examples.last_mut());
            entry.ok_or("list a lesson first")?.merged.push(name.into());
            return Ok(());
        }
        let columns: Vec<&str> = line.split('|').map(str::trim).collect();
        let entry = match columns[..] {
            [id, en, ko] if id.starts_with('[') => {
                let id = intern(id.trim_matches(['[', ']']));
                let title = [en.into(), ko.into()];
                self.groups.push(ExampleGroup { id, title, examples: Vec::new() });
                return Ok(());
            }
            [path, ref notes @ ..] if path.ends_with(SCRIPT) && notes.len() <= 2 => {
                let stem = path.trim_end_matches(SCRIPT);
                let script = read(path)?;
                let texts = [read(&format!("{stem}.en.md"))?, read(&format!("{stem}.ko.md"))?];
                let text =
                    with_translations(path, script, |path| read(path).ok().map(str::to_owned));
                let lesson = ExampleView {
                    about: texts.map(summary),
                    ..entry(path, texts.map(title), text)
                };
                let notes = [0, 1].map(|at| notes.get(at).copied().unwrap_or_default().into());
                match self.groups.last().is_some_and(|group| group.id.starts_with(CHALLENGES)) {
                    true => {
                        let [review, exams] = notes;
                        ExampleView { review, exams, ..lesson }
                    }
                    false => ExampleView { terms: notes, ..lesson },
                }
            }
            [path, en, ko] => entry(path, [en.into(), ko.into()], read(path)?.to_owned()),
            _ => return Err("expected NAME | ENGLISH TITLE | KOREAN TITLE, or FILE.case".into()),
        };
        if self.named(&entry.id).is_some() {
            return Err(format!("{} is listed twice", entry.id));
        }
        self.groups.last_mut().ok_or("start a group first")?.examples.push(entry);
        Ok(())
    }
}

/// Returns the name of the lesson that `name` was merged into, or else `name`.
pub fn current_name<'a>(groups: &'a [ExampleGroup], name: &'a str) -> &'a str {
    let mut entries = groups.iter().flat_map(|group| &group.examples);
    entries.find(|entry| entry.merged.iter().any(|it| it == name)).map_or(name, |it| &it.id)
}

/// Returns the name of the entry that the document `example=NAME` opens.
pub fn example_name(document: &str) -> Option<String> {
    let name = document.trim_start_matches('#').strip_prefix("example=")?;
    let name = orrery_bundle::escape::unescape(name.lines().next().unwrap_or_default());
    // Prose often continues right after a link, with `)` or a Korean particle.
    Some(name.trim_end_matches(|c: char| !c.is_ascii_alphanumeric()).to_owned())
}

/// Returns the script that a file holds: a script's text, or that of a Markdown lesson.
pub fn script_of(name: &str, text: &str) -> Option<String> {
    match name.rsplit_once('.').map(|(_, extension)| extension) {
        Some("case" | "orrery") => Some(text.to_owned()),
        Some("md") => from_markdown(name, text),
        _ => None,
    }
}

/// Returns whether a file is Markdown other than a lesson. Pasted text has no name to go by, so a
/// fence counts too, unless it is indented as far as a value in a manifest.
pub fn is_tutorial(name: &str, text: &str) -> bool {
    let is_fence = |line: &str| !line.starts_with("    ") && fence::is_fence(line.trim_start());
    let is_named = [".md", ".mdx", ".markdown"].iter().any(|suffix| name.ends_with(suffix));
    (is_named || text.lines().any(is_fence)) && script_of(name, text).is_none()
}

fn entry(path: &str, title: Bilingual<SmolStr>, text: String) -> ExampleView {
    let file = path.rsplit('/').next().unwrap_or(path);
    let id = file.rsplit_once('.').map_or(file, |(stem, _)| stem);
    let (about, review, exams, terms, merged) = Default::default();
    ExampleView {
        id: id.into(),
        file: file.into(),
        title,
        about,
        review,
        exams,
        terms,
        merged,
        text,
    }
}

fn file_of(entry: &ExampleView) -> FileView {
    FileView { name: entry.file.clone(), text: entry.text.clone() }
}

/// Returns the first heading of a lesson's text.
fn title(markdown: &str) -> SmolStr {
    markdown.lines().next().unwrap_or_default().trim_start_matches("# ").into()
}

/// Returns the paragraph between a lesson's title and its first step.
fn summary(markdown: &str) -> SmolStr {
    let lines = markdown.lines().skip(1).take_while(|line| !line.starts_with('#'));
    lines.collect::<Vec<_>>().join(" ").trim().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(index: &str) -> Result<Library, String> {
        Library::parse(&orrery_bundle::pack([
            (INDEX, index),
            ("pod.yaml", "kind: Pod\n"),
            ("lessons/a.case", "beat\n"),
            ("lessons/a.en.md", "# A\n\nAbout\nit.\n\n## One\n"),
            ("lessons/a.ko.md", "# 가\n\n## 하나\n"),
            ("lessons/b.case", "beat\n"),
        ]))
    }

    #[test]
    fn markdown_is_a_tutorial_unless_it_is_a_lesson() {
        let post = "1. Run:\n   ```sh\n   kubectl get pods\n   ```\n";
        assert!(is_tutorial("untitled.yaml", post));
        assert!(is_tutorial("lab.md", "Run:\n\n    kubectl get pods\n"));
        assert!(!is_tutorial("lab.case", post));
        assert!(!is_tutorial("lesson.md", "# Title\n\n```orrery\nwait 1s\n```\n"));
        assert!(!is_tutorial("map.yaml", "data:\n  README: |\n    ```sh\n    ls\n    ```\n"));
    }

    #[test]
    fn the_index_lists_lessons_and_manifests() {
        let index = "# note\n[lessons] | L | 레슨\nlessons/a.case\n\n[works] | W | 예제\npod.yaml | P | 파드\n";
        let library = parse(index).unwrap();
        let lesson = &library.groups[0].examples[0];
        assert_eq!((lesson.title[1].as_str(), lesson.about[0].as_str()), ("가", "About it."));
        assert!(library.named("a").unwrap().text.starts_with("beat\ntext en a.en.md <<EOF\n# A"));
        assert_eq!(library.first().unwrap().name, "pod.yaml");
        assert_eq!(library.manifests(), library.groups[1..]);
        assert_eq!(library.named("b"), None);
    }

    #[test]
    fn the_name_and_the_progress_of_a_merged_lesson_lead_to_the_one_that_remains() {
        use crate::{player::Outcome, progress::Progress};
        let library = parse("[a] | A | A\nlessons/a.case\n= old.case\n").unwrap();
        assert_eq!(library.named("old"), library.named("a"));
        assert_eq!(library.entries().count(), 1);
        let stored = "orrery-progress 1\nshown a\nsolved old\n";
        let progress = Progress::parse(stored).unwrap();
        assert_eq!(progress.outcome_of(&library.groups[0].examples[0]), Some(Outcome::Solved));
        assert_eq!(progress.to_text(), stored);
    }

    #[test]
    fn manifests_are_listed_without_the_files_of_lessons() {
        let index = "[lessons] | L | L\nlessons/a.case\n[works] | W | W\npod.yaml | P | P\n";
        let bundle = orrery_bundle::pack([(INDEX, index), ("pod.yaml", "kind: Pod\n")]);
        let library = Library::parse_manifests(&bundle).unwrap();
        assert_eq!(library.groups, parse(index).unwrap().manifests());
    }

    #[test]
    fn errors_name_their_line() {
        for (index, error) in [
            ("pod.yaml | P | P", "1: start a group first"),
            ("[a] | A | A\ngone.yaml | G | G", "2: there is no file gone.yaml"),
            ("[a] | A | A\nlessons/b.case", "2: there is no file lessons/b.en.md"),
            ("[a] | A | A\nlessons/a.case\nlessons/a.case", "3: a is listed twice"),
            ("\n[a] | A", "2: expected NAME | ENGLISH TITLE | KOREAN TITLE, or FILE.case"),
        ] {
            assert_eq!(parse(index), Err(format!("examples/index.txt:{error}")));
        }
        assert_eq!(Library::parse("<html>"), Err("examples/index.txt is missing".into()));
    }
}
