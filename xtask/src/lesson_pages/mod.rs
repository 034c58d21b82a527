//! Writes `lessons/`: a static page for each lesson and language, and their indexes.
//!
//! `text` parses a lesson's Markdown, `choices` removes the internal keys from its questions,
//! `picture` gets its cluster drawn, and `html` lays the pages out.
//! Invariant: the pages have no scripts, and the playground loads none of these files.

mod choices;
mod html;
mod picture;
mod text;

use std::path::Path;

use orrery_bundle::LANGUAGES;

use crate::files::{read, write};
use crate::{Result, library, tools};

/// The directory of the pages within the site.
pub const DIRECTORY: &str = "lessons/";
/// The name of the pages that list the lessons.
const INDEX: &str = "index";

/// Writes the pages of the lessons in `bundle` into the site in `dir`.
pub fn add(bundle: &str, dir: &Path) -> Result<()> {
    let dir = dir.join(DIRECTORY);
    let groups = library::groups(bundle)?;
    for (language, code) in LANGUAGES.into_iter().enumerate() {
        let site = html::Site { language, pictures: picture::draw_all(code)? };
        for group in &groups {
            for lesson in &group.lessons {
                let name = lesson.name;
                let is_plain = name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
                if !is_plain || name == INDEX {
                    return Err(format!(
                        "examples/index.txt: rename the lesson `{name}`; a name has letters, \
                         digits, - and _, and is not `{INDEX}`"
                    ));
                }
                let page = site.lesson(group, lesson);
                for name in lesson.merged.iter().chain([&name]) {
                    write(&dir.join(format!("{name}.{code}.html")), &page)?;
                }
            }
        }
        let index = site.index(&groups);
        write(&dir.join(format!("{INDEX}.{code}.html")), &index)?;
        if language == 0 {
            write(&dir.join(format!("{INDEX}.html")), &index)?;
        }
    }
    write(&dir.join("lesson-page.css"), stylesheet()?)
}

/// Returns the pages' stylesheet. No script sets `data-theme`, so a media query selects the theme.
fn stylesheet() -> Result<String> {
    const DARK: &str = "[data-theme=\"dark\"] {";
    let tokens = read(&tools::root().join("style/tokens.css"))?;
    let parts =
        tokens.split_once(DARK).and_then(|(head, rest)| Some((head, rest.split_once('}')?)));
    let (light, (dark, rest)) = parts.ok_or(format!("style/tokens.css has no {DARK}"))?;
    let rules = read(&tools::root().join("style/lesson-page.css"))?;
    let picture = read(&tools::root().join("style/poster-picture.css"))?;
    let dark = format!("@media screen and (prefers-color-scheme: dark) {{ :root {{{dark}}} }}");
    Ok([light, &dark, rest, &picture, &rules].concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::remove_directory;

    #[test]
    fn every_lesson_of_the_library_has_a_page_with_its_steps_and_picture() {
        let dir = tools::scratch_dir().unwrap().join("lesson-pages");
        remove_directory(&dir).unwrap();
        let bundle = library::bundle().unwrap();
        add(&bundle, &dir).unwrap();
        let page =
            |name: &str, code| read(&dir.join(format!("lessons/{name}.{code}.html"))).unwrap();
        for lesson in library::groups(&bundle).unwrap().iter().flat_map(|group| &group.lessons) {
            for (code, markdown) in LANGUAGES.into_iter().zip(lesson.markdown) {
                let name = lesson.name;
                let html = page(lesson.name, code);
                let steps = html.matches("<section class=\"step\">").count();
                assert_eq!(steps, markdown.matches("\n## ").count(), "{name}");
                assert!(page(INDEX, code).contains(&format!("\"{name}.{code}.html\"")), "{name}");
                assert!(!html.contains("{answer}"), "{name}");
                assert!(lesson.merged.iter().all(|old| page(old, code) == html), "{name}");
                let has_picture = html.contains("poster__picture") || name.starts_with("large-");
                assert!(has_picture || !tools::has_node(), "web/poster/posters.js lacks {name}");
            }
        }
    }

    #[test]
    fn a_lesson_cannot_replace_the_index() {
        let dir = tools::scratch_dir().unwrap().join("lesson-pages-refused");
        let error = add(&library::tests::sample().replace("shop", "index"), &dir).unwrap_err();
        assert!(error.contains("rename the lesson `index`"), "{error}");
    }
}
