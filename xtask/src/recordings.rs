//! Records the first cluster, its story and the narrated lessons with the new engine.
//!
//! Invariant: a recording is reused only for the same engine and the same lesson.

use std::fs;
use std::path::{Path, PathBuf};

use crate::console::{run, step};
use crate::files::{digest, with_path, write};
use crate::library::{self, Lesson};
use crate::modules::BindgenOutput;
use crate::{Result, tools, web};

/// The directory of the lessons' recordings. They are in a subdirectory named by their hash.
pub const DIRECTORY: &str = "lazy/recordings/";
/// The groups of the library whose lessons play without the engine in an embed.
const GROUPS: [&str; 2] = ["figures", "raft"];

/// Adds the recordings to the page in `dir`, and returns the attributes that name them in its
/// `index.html`. Without Node.js there are none.
pub fn add(engine: &BindgenOutput, examples: &str, dir: &Path) -> Result<String> {
    if !tools::has_node() {
        return Ok(String::new());
    }
    // A new engine empties the parent directory.
    let cache = engine.directory.with_file_name("recordings");
    let preview = cache.join("preview.bin");
    let story = cache.join(format!("story-{}.bin", digest(examples.as_bytes())));
    let groups = library::groups(examples)?;
    let lessons = groups.iter().filter(|it| GROUPS.contains(&it.id)).flat_map(|it| &it.lessons);
    let files: Vec<(&str, PathBuf)> =
        lessons.map(|it| (it.name, cache.join(file_of(it)))).collect();
    let firsts = [(":preview", preview.clone()), (":story", story.clone())];
    let mut missing = [files.as_slice(), &firsts].concat();
    missing.retain(|(_, file)| !file.is_file());
    if !missing.is_empty() {
        let bundle = cache.join("examples.txt");
        write(&bundle, examples)?;
        record(engine, &bundle, &missing)?;
    }

    let preview = add_first("preview", &preview, dir)?;
    // A first manifest that is being edited may have no story.
    let story = if story.is_file() { add_first("story", &story, dir)? } else { String::new() };
    // A lesson with errors has no recording.
    let read = |(name, file): (&str, PathBuf)| Some((name.to_owned(), fs::read(file).ok()?));
    let (names, contents): (Vec<String>, Vec<Vec<u8>>) = files.into_iter().filter_map(read).unzip();
    let directory = format!("{DIRECTORY}{}/", digest(&contents.concat()));
    for (name, content) in names.iter().zip(contents) {
        write(&dir.join(format!("{directory}{name}.bin")), content)?;
    }
    let names = names.join(" ");
    Ok(format!(r#"{preview}{story} data-recordings="{directory}" data-recorded="{names}""#))
}

/// Adds a recording that a first visit downloads, and returns the attribute that names it.
fn add_first(name: &str, recording: &Path, dir: &Path) -> Result<String> {
    let content = fs::read(recording).map_err(with_path(recording))?;
    let file = format!("{name}-{}.bin", digest(&content));
    write(&dir.join(&file), content)?;
    Ok(format!(r#" data-{name}="{file}""#))
}

fn file_of(lesson: &Lesson<'_>) -> String {
    let source = [lesson.script, lesson.markdown[0], lesson.markdown[1]].concat();
    format!("{}-{}.bin", lesson.name, digest(source.as_bytes()))
}

fn record(engine: &BindgenOutput, bundle: &Path, files: &[(&str, PathBuf)]) -> Result<()> {
    let mut node = web::script("build/record.mjs")?;
    node.arg(engine.directory.join(&engine.name)).arg(bundle);
    for (name, file) in files {
        node.arg(name).arg(file);
    }
    step("recording the first cluster and the figures", || run(&mut node))
}
