//! Adds the manual to a built page, with the generator in `manual/`.

use std::path::Path;

use crate::console::{run, step};
use crate::{Result, tools};

/// The directory of the generator.
pub const PACKAGE: &str = "manual";
/// The directory of the built page that holds the manual and the Markdown reader.
pub const DIRECTORY: &str = "docs/";
/// The manual's source files and directories, apart from its stylesheets.
pub const SOURCES: [&str; 5] =
    ["docs", "embed/src", "manual/src", "ARCHITECTURE.md", "CONTRIBUTING.md"];

/// Writes the manual into the page in `dir`. A broken link is an error.
pub fn add(dir: &Path) -> Result<()> {
    if !tools::has_node() {
        println!("-- Node.js 20 or newer not found: the page lacks the manual");
        return Ok(());
    }
    tools::install_npm_packages(PACKAGE)?;
    step("writing the manual", || {
        run(tools::node()?.arg("manual/src/build.js").arg(dir.join(DIRECTORY)))
    })
}
