//! Runs the scripts of `web/`, the checkout's one npm package.

use std::path::Path;
use std::process::Command;

use crate::console::{run, step};
use crate::{Result, tools};

pub const PACKAGE: &str = "web";

/// Returns the command that runs a script of the package, once its dependencies are installed.
pub fn script(path: &str) -> Result<Command> {
    let mut node = tools::node()?;
    tools::install_npm_packages(PACKAGE)?;
    node.arg(format!("{PACKAGE}/{path}"));
    Ok(node)
}

/// Runs a script whose one argument is the path that it writes to, as a step with this title.
pub fn write(title: &str, path: &str, output: &Path) -> Result<()> {
    let mut node = script(path)?;
    step(title, || run(node.arg(output)))
}
