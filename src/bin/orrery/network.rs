//! `orrery conform-network DIR`: compares simulated kube-proxy rules and DNS lookups with
//! recordings.

use std::fs;
use std::path::{Path, PathBuf};

use orrery::scenario::network::{self, Difference};
use orrery::sim::SharedSort;

use super::CommandResult;

/// Runs `orrery conform-network DIR`.
pub(crate) fn conform(dir: &Path) -> CommandResult {
    let cases = cases(&dir.join("kube-proxy"))?;
    let dns_dir = dir.join("dns");
    if cases.is_empty() && !dns_dir.is_dir() {
        return Err(format!("{}: contains neither kube-proxy/ nor dns/", dir.display()));
    }
    let mut equal = 0;
    for case in &cases {
        let read_file = |name: &str| fs::read_to_string(case.join(name)).ok();
        let with_path = |error| format!("{}: {error}", case.display());
        let differences = network::rules(&read_file).map_err(with_path)?;
        equal += usize::from(differences.is_empty());
        print_differences(&case.file_name().unwrap_or_default().to_string_lossy(), &differences);
    }
    let mut all_match = equal == cases.len();
    println!("{equal} of {} cases", cases.len());
    if dns_dir.is_dir() {
        let read_file = |name: &str| fs::read_to_string(dns_dir.join(name)).ok();
        let results = network::lookups(&read_file)?;
        print_differences("lookups", &results.wrong_lookups);
        print_differences("commands", &results.wrong_commands);
        let lookups = results.wrong_lookups.len();
        let commands = results.wrong_commands.len();
        println!("{} of {} lookups", results.lookups - lookups, results.lookups);
        println!(
            "{} of {} commands that print lookups",
            results.commands - commands,
            results.commands
        );
        all_match &= lookups + commands == 0;
    }
    Ok(all_match)
}

fn print_differences(name: &str, differences: &[Difference]) {
    if !differences.is_empty() {
        println!("{name}");
        differences.iter().for_each(|difference| println!("{difference}"));
    }
}

/// Returns the sorted subdirectories of `dir`, or none if it does not exist.
fn cases(dir: &Path) -> Result<Vec<PathBuf>, String> {
    if !dir.is_dir() {
        return Ok(Vec::new());
    }
    let with_path = |error| format!("{}: {error}", dir.display());
    let entries = fs::read_dir(dir).map_err(with_path)?;
    let mut cases: Vec<PathBuf> =
        entries.filter_map(|entry| Some(entry.ok()?.path())).filter(|path| path.is_dir()).collect();
    cases.shared_sort();
    Ok(cases)
}
