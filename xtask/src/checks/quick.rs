//! `cargo xtask test quick`: the checks for the edit loop.
//!
//! It runs rustfmt and the unit tests of the changed crates, then the scenarios and style rules.

use std::collections::BTreeSet;

use super::report::Report;
use super::steps::Options;
use super::{libtest, native};
use crate::console::{output, run};
use crate::{Result, tools};

/// Runs the checks. A filter replaces the choice of integration tests.
pub fn test(options: &Options, report: &mut Report) -> Result<()> {
    let packages = package_flags(&changed_files()?);
    if !packages.is_empty() {
        run(tools::cargo().args(["fmt", "--check"]).args(&packages))?;
        libtest::run(native::cargo("test")?.args(&packages), &[], report)?;
    }
    let default = ["scenarios::", "tidy::"].map(String::from);
    let filters = if options.filter.is_empty() { &default } else { options.filter };
    // The harness of `cases` takes one filter at a time.
    for filter in filters.chunks(1) {
        libtest::run(
            native::cargo("test")?.args(["--test=cases", "--test=engine"]),
            filter,
            report,
        )?;
    }
    Ok(())
}

/// Lists the files that differ from the upstream branch, or without one from the last commit.
fn changed_files() -> Result<String> {
    let git = |args: &[&str]| output(tools::git().args(args));
    let base = git(&["merge-base", "HEAD", "@{upstream}"]).unwrap_or_else(|| "HEAD".to_owned());
    let changed = git(&["diff", "--name-only", &base]).ok_or("this is not a git repository")?;
    let new = git(&["ls-files", "--others", "--exclude-standard"]).unwrap_or_default();
    Ok(format!("{changed}\n{new}"))
}

/// Returns the flags that select the crates of these files.
fn package_flags(files: &str) -> BTreeSet<String> {
    files.lines().filter_map(crate_of).map(|name| format!("--package=orrery-{name}")).collect()
}

/// Returns the name of the crate that holds a file, unless that crate was deleted.
fn crate_of(file: &str) -> Option<&str> {
    let mut folders = file.strip_prefix("crates/")?.split('/');
    let group = folders.next()?;
    let name = folders.next()?;
    let manifest = tools::root().join(format!("crates/{group}/{name}/Cargo.toml"));
    manifest.is_file().then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_changed_crate_is_selected_once_unless_it_was_deleted() {
        let files = "crates/node/README.md\ncrates/node/dns/src/a.rs\ncrates/node/dns/Cargo.toml\n\
                     crates/node/gone/src/lib.rs";
        assert_eq!(package_flags(files), ["--package=orrery-dns".to_owned()].into());
    }
}
