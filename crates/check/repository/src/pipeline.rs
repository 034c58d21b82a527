//! Finds the values that a team's CI passes to Helm. A chart may render without them, and not work.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::{Declared, files};

const FOLDERS: [&str; 3] = [".github/workflows", "bin", "scripts"];
const FILES: [&str; 3] = [".gitlab-ci.yml", ".circleci/config.yml", "Jenkinsfile"];
const FLAGS: [&str; 5] = ["--set", "--set-string", "--set-json", "--set-file", "--set-literal"];

/// Returns the first key of each of Helm's flags in a script.
fn keys(script: &str) -> impl Iterator<Item = &str> {
    script.match_indices("--set").filter_map(|(at, _)| {
        let (flag, rest) = script[at..].split_once([' ', '='])?;
        let rest = rest.trim_start_matches([' ', '"', '\'']);
        let end = rest.find(|c: char| !c.is_alphanumeric() && !"._-".contains(c))?;
        (FLAGS.contains(&flag) && rest[end..].starts_with('=')).then_some(&rest[..end])
    })
}

/// Returns the keys that a pipeline sets and a chart's template names, and that no unit sets.
pub(crate) fn unset_values(found: &[Declared], declared: &[Declared]) -> Vec<String> {
    let mut paths: Vec<PathBuf> =
        FOLDERS.iter().flat_map(|it| files::list(Path::new(it))).flatten().collect();
    paths.extend(FILES.map(PathBuf::from));
    let scripts: Vec<String> = paths.iter().flat_map(|it| files::text(it)).collect();
    let mut unset: BTreeSet<&str> = scripts.iter().flat_map(|it| keys(it)).collect();
    for key in declared.iter().flat_map(|it| &it.flags).flat_map(|it| keys(it)) {
        unset.remove(key);
    }
    let charts = found.iter().filter(|it| crate::chart::is_chart(&it.path));
    let templates = Vec::from_iter(charts.flat_map(|it| crate::chart::templates(&it.path)));
    unset.retain(|key| templates.iter().any(|it| it.text.contains(&format!(".Values.{key}"))));
    unset.into_iter().map(str::to_owned).collect()
}
