//! The pictures of the lessons' clusters, which the script of the embeds' posters draws.

use std::collections::BTreeMap;

use crate::console::capture;
use crate::{Result, tools};

pub struct Picture {
    /// What the picture shows, in words.
    pub label: String,
    pub html: String,
}

/// Returns the picture of each lesson that has a poster, by name. Without Node.js there are none.
pub fn draw_all(language: &str) -> Result<BTreeMap<String, Picture>> {
    if !tools::has_node() {
        return Ok(BTreeMap::new());
    }
    let table = capture(tools::node()?.arg("web/build/lesson-pictures.mjs").arg(language))?;
    let entry = |line: &str| {
        let (name, rest) = line.split_once('\t')?;
        let (label, html) = rest.split_once('\t')?;
        Some((name.to_owned(), Picture { label: label.to_owned(), html: html.to_owned() }))
    };
    Ok(table.lines().filter_map(entry).collect())
}

impl Picture {
    /// Returns the element, with further `attributes`.
    pub fn element(&self, attributes: &str) -> String {
        format!(r#"<div class="picture poster__picture" {attributes}>{}</div>"#, self.html)
    }
}
