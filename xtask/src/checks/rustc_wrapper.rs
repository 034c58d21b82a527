//! Wraps rustc for the tests, to do what a cargo profile cannot express.
//!
//! - It compiles unit tests without optimization. Hot crates are optimized for the simulations that
//!   other crates' tests run, and their own tests take far longer to optimize than to run.
//! - In CI it compiles the tests with Clippy, which saves `cargo clippy` reading every crate twice
//!   more. Cargo keeps that build apart from that of a plain `cargo test`, so it suits only CI.
//! - In CI it also documents the library against its compiled dependencies, which `cargo doc`
//!   would type-check again.

use std::process::{Command, ExitCode};
use std::{env, fs};

use crate::{Result, tools};

/// The variable that tells xtask that cargo started it as the wrapper.
const MARKER: &str = "ORRERY_RUSTC_WRAPPER";
/// The crates whose unit tests check that deep input fits a small stack, which needs optimization.
const OPTIMIZED: [&str; 2] = ["orrery_cel", "orrery_userland"];

/// Makes `cargo` compile through xtask. Outside CI, a user's own wrapper takes precedence.
pub fn install(cargo: &mut Command) -> Result<()> {
    if tools::is_ci() {
        cargo.env("RUSTC_WORKSPACE_WRAPPER", tools::xtask()?).env(MARKER, "1");
    } else if env::var_os("RUSTC_WRAPPER").is_none() {
        install_for_all_crates(cargo)?;
    }
    Ok(())
}

/// Makes `cargo` compile through xtask, and reuse what it has compiled without it.
pub fn install_for_all_crates(cargo: &mut Command) -> Result<()> {
    cargo.env("RUSTC_WRAPPER", tools::xtask()?).env(MARKER, "1");
    Ok(())
}

/// Runs the compiler in `args` if cargo started xtask as the wrapper.
pub fn run(args: &[String]) -> Option<ExitCode> {
    let (rustc, args) = args.split_first().filter(|_| env::var_os(MARKER).is_some())?;
    let lints = tools::is_ci() && needs_clippy(args, has_unit_tests());
    let program = if lints { "clippy-driver" } else { rustc };
    let mut compiler = Command::new(program);
    compiler.args(args);
    if tools::is_ci() {
        compiler.arg("--deny=warnings");
    }
    if needs_no_optimization(args) {
        compiler.arg("-Copt-level=0");
    }
    let code = exit_code(&mut compiler);
    if code == ExitCode::SUCCESS && tools::is_ci() && is_public_library(args) {
        let args = args.iter().filter(|arg| !arg.starts_with("--emit="));
        return Some(exit_code(Command::new("rustdoc").args(args).arg("--deny=warnings")));
    }
    Some(code)
}

fn exit_code(command: &mut Command) -> ExitCode {
    let status = command.status();
    let program = command.get_program().display();
    let status = status.inspect_err(|error| eprintln!("error: cannot start {program}: {error}"));
    let code = status.ok().and_then(|status| u8::try_from(status.code()?).ok());
    code.map_or(ExitCode::FAILURE, ExitCode::from)
}

fn is_public_library(args: &[String]) -> bool {
    value_of("--crate-name", args) == Some("orrery")
        && value_of("--crate-type", args) == Some("lib")
}

fn value_of<'a>(flag: &str, args: &'a [String]) -> Option<&'a str> {
    args.iter().skip_while(|arg| *arg != flag).nth(1).map(String::as_str)
}

/// Returns whether cargo builds unit tests for every target of the package being compiled.
fn has_unit_tests() -> bool {
    let manifest = env::var_os("CARGO_MANIFEST_PATH").unwrap_or_default();
    fs::read_to_string(manifest).is_ok_and(|text| !text.contains("\ntest = false"))
}

/// Returns whether to lint this target. A library is linted as part of its unit tests, because
/// Clippy turns off some optimizations.
fn needs_clippy(args: &[String], has_unit_tests: bool) -> bool {
    // Cargo also calls the compiler to ask about it.
    let compiles = value_of("--out-dir", args).is_some();
    let is_library = value_of("--crate-type", args) == Some("lib");
    compiles && !(is_library && has_unit_tests)
}

fn needs_no_optimization(args: &[String]) -> bool {
    let name = value_of("--crate-name", args).unwrap_or_default();
    args.iter().any(|arg| arg == "--test")
        && name.starts_with("orrery_")
        && !OPTIMIZED.contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn args(line: &str) -> Vec<String> {
        line.split(' ').map(String::from).collect()
    }

    #[test]
    fn libraries_and_integration_tests_keep_their_level() {
        let is_lowered = |line: &str| needs_no_optimization(&args(line));
        assert!(is_lowered("--crate-name orrery_api src/lib.rs --test -C opt-level=1"));
        assert!(!is_lowered("--crate-name orrery_api src/lib.rs --crate-type lib"));
        assert!(!is_lowered("--crate-name engine tests/engine/main.rs --test"));
        assert!(!is_lowered("--crate-name orrery_cel src/lib.rs --test"));
        assert!(!is_lowered("-vV"));
    }

    #[test]
    fn only_the_public_library_is_documented() {
        assert!(is_public_library(&args("--crate-name orrery src/lib.rs --crate-type lib")));
        assert!(!is_public_library(&args("--crate-name orrery src/lib.rs --test")));
        assert!(!is_public_library(&args("--crate-name orrery main.rs --crate-type bin")));
        assert!(!is_public_library(&args("--crate-name orrery_api src/lib.rs --crate-type lib")));
    }

    #[test]
    fn every_source_file_is_linted_in_some_target() {
        let library = args("src/lib.rs --crate-type lib --out-dir deps");
        assert!(!needs_clippy(&library, true));
        assert!(needs_clippy(&library, false));
        assert!(needs_clippy(&args("src/lib.rs --test --out-dir deps"), true));
        assert!(needs_clippy(&args("build.rs --crate-type bin --out-dir deps"), true));
        assert!(needs_clippy(&args("tests/cases/main.rs --cfg test --out-dir deps"), true));
        assert!(!needs_clippy(&args("-vV"), false));
    }
}
