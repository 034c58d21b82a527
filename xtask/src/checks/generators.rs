//! Installs MkDocs Material and VitePress, with which the browser tests build real course sites.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::console::{output, run, step};
use crate::{Result, files, tools};

const PACKAGE: &str = "tests/sites";

/// Installs both generators, and returns the directory of MkDocs' packages. Returns `None` without
/// the sources of the sites.
pub fn install() -> Result<Option<PathBuf>> {
    let has_sources = tools::conformance_dir().is_some_and(|dir| dir.join("sites").is_dir());
    if !has_sources {
        return Ok(None);
    }
    tools::install_npm_packages(PACKAGE)?;
    let requirements = tools::root().join(PACKAGE).join("requirements.txt");
    let digest = files::digest(files::read(&requirements)?.as_bytes());
    let packages = tools::target()?.join(format!("mkdocs-{digest}"));
    let stamp = packages.join(".installed");
    if !stamp.is_file() {
        install_python_packages(&requirements, &packages)?;
        files::write(&stamp, "")?;
    }
    Ok(Some(packages))
}

/// Installs into a plain directory, because Debian's Python comes without virtual environments.
fn install_python_packages(requirements: &Path, directory: &Path) -> Result<()> {
    tools::ensure_packages("pip", &["python3-pip"], || output(pip().arg("--version")).is_some())?;
    step("installing MkDocs Material", || {
        let mut install = pip();
        install.args(["install", "--quiet", "--upgrade", "--no-deps", "--no-compile"]);
        run(install.arg("--requirement").arg(requirements).arg("--target").arg(directory))
    })
}

fn pip() -> Command {
    let mut python = Command::new(env::var_os("PYTHON").unwrap_or_else(|| "python3".into()));
    python.args(["-m", "pip", "--disable-pip-version-check"]);
    python
}
