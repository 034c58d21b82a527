//! `cargo xtask test trunk`: Trunk builds the same site as xtask, and serves a page that works.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use super::child::ChildGuard;
use super::report::Report;
use super::steps::Options;
use crate::console::{run, step};
use crate::files::{digest, files_below, with_path};
use crate::tools::Bindgen;
use crate::{Result, page, tools};

/// Runs both checks. `dist/` must hold the shipped page.
pub fn test(_options: &Options, _report: &mut Report) -> Result<()> {
    // xtask's site has its brotli files too.
    super::SIZE_ERRORS.clone()?;
    step("trunk build --release", || run(trunk()?.args(["build", "--release"])))?;
    let expected = digests(&page::dist())?;
    let built = digests(&tools::root().join("target/trunk"))?;
    match differences(&expected, &built)[..] {
        [] => step("trunk serve", test_serve),
        ref files => Err(format!("target/trunk differs from dist in {}", files.join(", "))),
    }
}

/// Returns Trunk's command. With wasm-bindgen in its `PATH`, it downloads no binary.
fn trunk() -> Result<Command> {
    let bindgen = tools::bindgen(Bindgen::Command)?;
    let inherited = env::var_os("PATH").unwrap_or_default();
    let folders =
        bindgen.parent().map(PathBuf::from).into_iter().chain(env::split_paths(&inherited));
    let path = env::join_paths(folders).map_err(|error| error.to_string())?;
    let mut trunk = Command::new(tools::trunk()?);
    trunk.current_dir(tools::root()).env("PATH", path).args(["--offline", "--skip-version-check"]);
    Ok(trunk)
}

/// Returns the digest of each file below `dir`, by its relative path.
fn digests(dir: &Path) -> Result<BTreeMap<String, String>> {
    let mut digests = BTreeMap::new();
    for file in files_below(dir)? {
        let name = file.strip_prefix(dir).expect("files_below stays below");
        let content = fs::read(&file).map_err(with_path(&file))?;
        digests.insert(name.to_string_lossy().into_owned(), digest(&content));
    }
    Ok(digests)
}

/// Returns the files that differ, or that only one site has.
fn differences<'a>(
    expected: &'a BTreeMap<String, String>,
    built: &'a BTreeMap<String, String>,
) -> Vec<&'a str> {
    let changed = expected.keys().filter(|name| expected.get(*name) != built.get(*name));
    let added = built.keys().filter(|name| !expected.contains_key(*name));
    changed.chain(added).map(String::as_str).collect()
}

fn test_serve() -> Result<()> {
    // The server listens only after its first build, so a failed build shows here instead.
    run(trunk()?.arg("build"))?;
    let listener = TcpListener::bind(("127.0.0.1", 0)).and_then(|it| it.local_addr());
    let port = listener.map_err(|error| error.to_string())?.port();
    let mut serve = trunk()?;
    serve.args(["serve", "--port", &port.to_string()]).stdin(Stdio::null());
    let _server = ChildGuard::spawn(&mut serve)?;
    run(tools::browser_script()?
        .arg("tests/e2e/served.mjs")
        .arg(format!("http://127.0.0.1:{port}/")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changed_missing_and_added_files_are_differences() {
        let site = |files: [(&str, &str); 3]| files.map(|(a, b)| (a.into(), b.into())).into();
        let expected = site([("changed", "1"), ("missing", "2"), ("same", "3")]);
        let built = site([("added", "2"), ("changed", "0"), ("same", "3")]);
        assert_eq!(differences(&expected, &built), ["changed", "missing", "added"]);
    }
}
