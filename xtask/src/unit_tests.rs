//! Compiles unit tests without optimization.
//!
//! Hot crates are optimized for the simulations that other crates' tests run. Cargo gives a crate's
//! unit tests the same level, though they take far longer to optimize than to run. A profile cannot
//! tell the two apart, so xtask acts as `RUSTC_WRAPPER`.

use std::env;
use std::process::{Command, ExitCode};

use crate::Result;

/// The variable that tells xtask that cargo started it as the wrapper.
const MARKER: &str = "ORRERY_RUSTC_WRAPPER";
/// The crates whose unit tests check that deep input fits a small stack, which needs optimization.
const OPTIMIZED: [&str; 2] = ["orrery_cel", "orrery_userland"];

/// Makes `cargo` compile through xtask, unless the user has a wrapper of their own.
pub fn skip_optimization(cargo: &mut Command) -> Result<()> {
    if env::var_os("RUSTC_WRAPPER").is_none() {
        cargo.env("RUSTC_WRAPPER", crate::tools::xtask()?).env(MARKER, "1");
    }
    Ok(())
}

/// Runs the compiler in `args` if cargo started xtask as the wrapper.
pub fn wrap_rustc(args: &[String]) -> Option<ExitCode> {
    let (rustc, args) = args.split_first().filter(|_| env::var_os(MARKER).is_some())?;
    let level = needs_no_optimization(args).then_some("-Copt-level=0");
    let status = Command::new(rustc).args(args).args(level).status();
    let status = status.inspect_err(|error| eprintln!("error: cannot start {rustc}: {error}"));
    let code = status.ok().and_then(|status| u8::try_from(status.code()?).ok());
    Some(code.map_or(ExitCode::FAILURE, ExitCode::from))
}

fn needs_no_optimization(args: &[String]) -> bool {
    let name = args.iter().skip_while(|arg| *arg != "--crate-name").nth(1);
    args.iter().any(|arg| arg == "--test")
        && name.is_some_and(|name| name.starts_with("orrery_") && !OPTIMIZED.contains(&&**name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libraries_and_integration_tests_keep_their_level() {
        let is_lowered = |line: &str| {
            needs_no_optimization(&line.split(' ').map(String::from).collect::<Vec<_>>())
        };
        assert!(is_lowered("--crate-name orrery_api src/lib.rs --test -C opt-level=1"));
        assert!(!is_lowered("--crate-name orrery_api src/lib.rs --crate-type lib"));
        assert!(!is_lowered("--crate-name engine tests/engine/main.rs --test"));
        assert!(!is_lowered("--crate-name orrery_cel src/lib.rs --test"));
        assert!(!is_lowered("-vV"));
    }
}
