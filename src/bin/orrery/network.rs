//! `orrery conform-network DIR`: compares simulated kube-proxy rules and DNS lookups with
//! recordings.

use std::fs;
use std::path::{Path, PathBuf};

use orrery::scenario::network::{self, Difference};
use orrery::sim::SharedSort;

use super::Outcome;

/// Runs `orrery conform-network DIR`.
pub fn conform(args: &[String]) -> Outcome {
    let [folder] = args else { return Err("usage: orrery conform-network DIR".to_owned()) };
    let folder = Path::new(folder);
    let cases = cases(&folder.join("kube-proxy"))?;
    let names = folder.join("dns");
    if cases.is_empty() && !names.is_dir() {
        return Err(format!("{}: contains neither kube-proxy/ nor dns/", folder.display()));
    }
    let mut equal = 0;
    for case in &cases {
        let files = |name: &str| fs::read_to_string(case.join(name)).ok();
        let told = |error| format!("{}: {error}", case.display());
        let differences = network::rules(&files).map_err(told)?;
        equal += usize::from(differences.is_empty());
        tell(&case.file_name().unwrap_or_default().to_string_lossy(), &differences);
    }
    let mut well = equal == cases.len();
    println!("{equal} of {} cases", cases.len());
    if names.is_dir() {
        let files = |name: &str| fs::read_to_string(names.join(name)).ok();
        let found = network::lookups(&files)?;
        tell("lookups", &found.wrong_lookups);
        tell("commands", &found.wrong_commands);
        let (lookups, commands) = (found.wrong_lookups.len(), found.wrong_commands.len());
        println!("{} of {} lookups", found.lookups - lookups, found.lookups);
        println!("{} of {} commands that print lookups", found.commands - commands, found.commands);
        well &= lookups + commands == 0;
    }
    Ok(well)
}

fn tell(name: &str, differences: &[Difference]) {
    if !differences.is_empty() {
        println!("{name}");
        differences.iter().for_each(|difference| println!("{difference}"));
    }
}

/// Returns the sorted subdirectories of `dir`, or none if it does not exist.
fn cases(folder: &Path) -> Result<Vec<PathBuf>, String> {
    if !folder.is_dir() {
        return Ok(Vec::new());
    }
    let told = |error| format!("{}: {error}", folder.display());
    let entries = fs::read_dir(folder).map_err(told)?;
    let mut cases: Vec<PathBuf> =
        entries.filter_map(|entry| Some(entry.ok()?.path())).filter(|path| path.is_dir()).collect();
    cases.shared_sort();
    Ok(cases)
}
