//! `cargo xtask bench`: runs the benchmarks of `orrery bench`, natively or in a headless browser.
//!
//! Both print one line per result, `NAME VALUE UNIT`; browser names end in `-browser`. Invariant:
//! benchmarks run on the shipped builds (native release, and the page's profile). In the browser,
//! the engine's own benchmarks add the feature `bench`.

use crate::console::run;
use crate::modules::Profile;
use crate::{Result, instructions, page, size, tools, unknown_argument};

/// Runs `cargo xtask bench`.
pub fn run_benchmarks(args: &[String]) -> Result<()> {
    if args.iter().any(|arg| arg == "--instructions") {
        return count_instructions(args);
    }
    let (flags, names): (Vec<_>, Vec<_>) = args.iter().partition(|arg| arg.starts_with('-'));
    if let Some(flag) = flags.iter().find(|flag| **flag != "--browser") {
        return Err(unknown_argument("bench", flag));
    }
    if flags.is_empty() {
        let native = "run --release -- bench";
        return run(tools::cargo().args(native.split_whitespace()).args(names));
    }
    // These time the page from outside, so they get the engine that visitors download.
    let is_outside = |name: &&String| {
        let prefixes = ["beat-", "findings-", "first-", "large-", "offline-", "reruns", "stress-"];
        prefixes.iter().any(|it| name.starts_with(it))
    };
    let is_shipped = !names.is_empty() && names.iter().all(is_outside);
    let profile = if is_shipped { Profile::Release } else { Profile::Bench };
    page::build_page(profile, &page::dist())?;
    size::compress(&page::dist())?;
    run(tools::browser_script()?.arg("tests/e2e/bench.mjs").args(names))
}

/// Runs `cargo xtask bench --instructions`.
fn count_instructions(args: &[String]) -> Result<()> {
    let mut base = instructions::DEFAULT_BASE;
    let mut names = Vec::new();
    let mut args = args.iter().map(String::as_str);
    while let Some(arg) = args.next() {
        match arg {
            "--instructions" => {}
            "--base" => base = args.next().ok_or("--base needs a commit")?,
            name if name.ends_with("growth") => {
                return Err(format!(
                    "`{name}` has several figures; name a load, such as `growth-pods`"
                ));
            }
            flag if flag.starts_with('-') => return Err(unknown_argument("bench", flag)),
            name => names.push(name),
        }
    }
    instructions::compare(base, &names)
}
