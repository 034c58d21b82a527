//! `cargo xtask bench`: runs the benchmarks of `orrery bench`, natively or in a headless browser.
//!
//! Both print one line per result, `NAME VALUE UNIT`; browser names end in `-browser`. Invariant:
//! benchmarks run on the shipped builds (native release, and the page's profile).

use crate::console::run;
use crate::modules::Profile;
use crate::{Result, page, size, tools, unknown_argument};

/// Runs `cargo xtask bench`.
pub fn run_benchmarks(args: &[String]) -> Result<()> {
    let (flags, names): (Vec<_>, Vec<_>) = args.iter().partition(|arg| arg.starts_with('-'));
    if let Some(flag) = flags.iter().find(|flag| **flag != "--browser") {
        return Err(unknown_argument("bench", flag));
    }
    if flags.is_empty() {
        let native = "run --release -- bench";
        return run(tools::cargo().args(native.split_whitespace()).args(names));
    }
    page::build_page(Profile::Release, &page::dist())?;
    size::compress()?;
    run(tools::browser_script()?.arg("tests/e2e/bench.mjs").args(names))
}
