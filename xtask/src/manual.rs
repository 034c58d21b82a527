//! Adds the manual and the reader of tutorials to a built page, with the generator in `web/manual`.

use std::path::Path;

use crate::{Result, tools, web};

/// The directory of the built page that holds the manual and the Markdown reader.
pub const DIRECTORY: &str = "docs/";
/// The manual's source files and directories, apart from those that the page has too.
pub const SOURCES: [&str; 3] = ["docs", "ARCHITECTURE.md", "CONTRIBUTING.md"];

/// Writes the manual into the page in `dir`, if Node.js is there. A broken link is an error.
pub fn add(dir: &Path) -> Result<()> {
    if !tools::has_node() {
        return Ok(());
    }
    web::write("writing the manual", "manual/build.js", &dir.join(DIRECTORY))
}
