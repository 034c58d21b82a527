//! Reads and renders a Helm chart, from its folder or its archive.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::files::{self, Collected, name};
use super::walk::matches;
use crate::failure::{Failure, FailureKind};
use crate::platform::shell_word;
use orrery_load::Rendered;
use orrery_report::{Recipe, Source, Tool};
use orrery_userland::{gzip, tar_members};

pub(super) const INDEX: &str = "Chart.yaml";
/// The most missing values that an error names.
const MISSING_MAX: usize = 40;
/// What Helm reads of a chart's folder.
const OWN_ENTRIES: [&str; 7] = [
    INDEX,
    "values.yaml",
    "values.schema.json",
    "requirements.yaml",
    "templates",
    "charts",
    "crds",
];
/// The folders in which a chart keeps the values of its environments.
const VALUES_FOLDERS: [&str; 4] = ["env", "environments", "envs", "values"];

pub(super) fn is_archive(path: &Path) -> bool {
    [".tgz", ".tar.gz"].iter().any(|it| path.to_string_lossy().ends_with(it))
}

pub fn is_chart(path: &Path) -> bool {
    path.join(INDEX).is_file() || packed_index(path).is_some()
}

/// Returns the `Chart.yaml` in an archive.
fn packed_index(path: &Path) -> Option<String> {
    if !is_archive(path) || !path.is_file() {
        return None;
    }
    let archive = files::raw(path).ok()?.text;
    let members = tar_members(&gzip::decompress(&orrery_api::bytes::from_text(&archive)).ok()?)?;
    let index = members.iter().find(|it| it.0.split_once('/').is_some_and(|it| it.1 == INDEX))?;
    index.2.text().map(ToString::to_string)
}

pub(super) fn is_library(path: &Path) -> bool {
    let index = packed_index(path).or_else(|| files::text(&path.join(INDEX)).ok());
    let documents = orrery_manifest::read(&index.unwrap_or_default()).0;
    documents.iter().any(|it| it.value.at("type").text() == "library")
}

/// Returns the dependencies that a chart asks for, and those that it has locked.
pub(super) fn dependencies(chart: &Path) -> [Option<orrery_api::Value>; 4] {
    [INDEX, "Chart.lock", "requirements.yaml", "requirements.lock"].map(|file| {
        let documents = orrery_manifest::read(&files::text(&chart.join(file)).ok()?).0;
        Some(documents.first()?.value.at("dependencies").clone())
    })
}

/// Returns the templates of a chart, without those of its subcharts.
pub(super) fn templates(chart: &Path) -> Vec<Source> {
    collect(&chart.join("templates")).unwrap_or_default().files
}

/// Returns whether Helm reads an entry of a chart's folder. Any other may be deployed by itself.
pub(super) fn reads(chart: &Path, entry: &str) -> bool {
    let is_read_by =
        |it: &Source| it.text.contains(".Files") && it.text.contains(&format!("\"{entry}"));
    OWN_ENTRIES.contains(&entry) || templates(chart).iter().any(is_read_by)
}

/// Returns a chart's other files of values, such as `values-prod.yaml` and `envs/qa/values.yaml`.
pub(super) fn other_values(chart: &Path) -> Vec<PathBuf> {
    let mut all = files::list(chart).unwrap_or_default();
    let beside = files::list(name(&chart.join("..")).as_ref()).unwrap_or_default();
    if !chart.join(".git").exists() && beside.iter().filter(|it| is_chart(it)).take(2).count() == 1
    {
        all.extend(beside);
    }
    all.retain(|path| {
        let own = path.file_name().unwrap_or_default().to_string_lossy();
        own.contains("values") && own != "values.yaml"
    });
    let below = VALUES_FOLDERS.iter().flat_map(|it| files::list(&chart.join(it))).flatten();
    all.extend(below.map(|it| if it.is_dir() { it.join("values.yaml") } else { it }));
    all.retain(|it| it.is_file() && it.extension().is_some_and(|it| it == "yaml" || it == "yml"));
    all
}

/// Returns the environment that a file has the values of. One with secrets only adds to another.
pub(super) fn environment(chart: &Path, values: &Path) -> Option<&'static str> {
    let own = files::relative_to(chart, values);
    super::units::environment_of(&own).filter(|_| !name(&own).contains("secret"))
}

/// Renders a chart with the values and the flags of `given`.
pub(super) fn render(path: &Path, given: &Recipe) -> Result<Rendered, Failure> {
    let recipe = collect(path).map(|it| it.recipe(Tool::Helm, path, given.clone()));
    recipe.and_then(files::render).map_err(|reason| {
        let mut line = real_command(path, given);
        if reason.contains("missing in charts/") {
            line = format!("helm dependency build {} && {line}", shell_word(&name(path)));
        }
        let kind = match missing_values(path, given, &reason) {
            keys if keys.is_empty() => FailureKind::Unrendered(line),
            keys => FailureKind::MissingValues(keys),
        };
        Failure { unit: name(path), cause: reason.trim_start_matches("Error: ").to_owned(), kind }
    })
}

/// Returns the values that a chart lacks. Helm stops at the first, so each gets a placeholder in
/// turn.
fn missing_values(path: &Path, given: &Recipe, error: &str) -> Vec<String> {
    let mut recipe = collect(path).unwrap_or_default().recipe(Tool::Helm, path, given.clone());
    let mut keys = Vec::new();
    let mut next = missing_value(path, error);
    while let Some(key) = next.filter(|it| !keys.contains(it) && keys.len() < MISSING_MAX) {
        recipe.flags.push(format!("--set={key}=placeholder"));
        keys.push(key);
        next = files::render(recipe.clone()).err().and_then(|it| missing_value(path, &it));
    }
    keys
}

/// Returns the key of the value whose absence has stopped a template.
fn missing_value(chart: &Path, error: &str) -> Option<String> {
    let is_nil = ["nil pointer", "invalid value; expected", "got interface {}"]
        .iter()
        .any(|it| error.contains(it));
    let expression = error.rsplit_once(" at <").and_then(|it| it.1.split_once(">:"));
    if let Some(key) = expression.filter(|_| is_nil).and_then(|it| only_value(it.0)) {
        return Some(key);
    }
    let file = error.rsplit_once("/templates/")?.1.split([':', '"']).next()?;
    let number =
        error.rsplit_once(&format!("{file}:"))?.1.split(':').next()?.parse::<usize>().ok()?;
    let text = files::text(&chart.join("templates").join(file)).ok()?;
    let line = text.lines().nth(number.checked_sub(1)?)?;
    only_value(line)
        .filter(|_| is_nil || error.contains("execution error") && line.contains("required "))
}

/// Returns the key of the value in a piece of a template, if it has just one.
fn only_value(template: &str) -> Option<String> {
    let rest = template.split_once(".Values.")?.1;
    let key = rest.split(|c: char| !c.is_alphanumeric() && !"._".contains(c)).next()?;
    (!rest.contains(".Values.")).then(|| key.to_owned())
}

/// Returns the line that pipes in Helm's own output. It repeats no value, which may be a password.
fn real_command(path: &Path, given: &Recipe) -> String {
    let mut words = vec!["helm template".to_owned()];
    words.extend((!given.release.is_empty()).then(|| shell_word(&given.release)));
    words.push(shell_word(&name(path)));
    words.extend(given.values.iter().map(|it| format!("-f {}", shell_word(&it.name))));
    words.extend(given.set_files.iter().map(|_| "--set-file …".to_owned()));
    let mut check = "| orrery check -".to_owned();
    for (flag, value) in given.flags.iter().filter_map(|it| it.split_once('=')) {
        match flag {
            "--namespace" if value == "default" => {}
            "--namespace" => {
                words.push(format!("-n {}", shell_word(value)));
                check += &format!(" -n {}", shell_word(value));
            }
            _ if flag.starts_with("--set") => words.push(format!("{flag} …")),
            _ => words.push(format!("{flag} {}", shell_word(value))),
        }
    }
    format!("{} {check}", words.join(" "))
}

/// Reads a chart, with its local dependencies in `charts/`.
pub(super) fn collect(chart: &Path) -> Result<Collected, String> {
    let mut collected = collect_folder(chart)?;
    for folder in local_dependencies(chart) {
        let target = chart.join("charts").join(folder.file_name().unwrap_or_default());
        for file in collect_folder(&folder)?.files {
            let path = target.join(files::relative_to(&folder, file.name.as_ref()));
            collected.push(Source::new(name(&path), file.text))?;
        }
    }
    Ok(collected)
}

fn collect_folder(chart: &Path) -> Result<Collected, String> {
    let rules = files::text(&chart.join(".helmignore")).unwrap_or_default();
    let mut collected = Collected::default();
    let mut left = vec![chart.to_owned()];
    while let Some(path) = left.pop() {
        if path.is_dir() {
            collected.count()?;
            let entries = files::list(&path).map_err(|it| format!("{}: {it}", name(&path)))?;
            left.extend(entries.into_iter().filter(|it| {
                !is_ignored(&rules, &name(it.strip_prefix(chart).unwrap_or(it)), it.is_dir())
            }));
        } else if path.is_file() || !path.exists() {
            collected.add(&path)?;
        }
    }
    Ok(collected)
}

/// Returns the folder of each dependency that `helm dependency build` would copy from the disk.
pub(super) fn local_dependencies(chart: &Path) -> Vec<PathBuf> {
    let [listed, ..] = dependencies(chart);
    let present = files::list(&chart.join("charts")).unwrap_or_default();
    let folder = |dependency: &orrery_api::Value| {
        let path = dependency.at("repository").text().strip_prefix("file://")?;
        let own = name(&chart.join("charts").join(dependency.at("name").text()));
        let folder = PathBuf::from(name(&chart.join(path)));
        let is_present =
            present.iter().any(|it| name(it).starts_with(&own) || name(it) == name(&folder));
        (Path::new(path).is_relative() && is_chart(&folder) && !is_present).then_some(folder)
    };
    let folders: BTreeSet<PathBuf> =
        listed.iter().flat_map(|it| it.items()).filter_map(folder).collect();
    folders.into_iter().collect()
}

/// Returns whether a `.helmignore` spares reading a path. Helm itself applies the rules with `!`,
/// which never bring a file back.
fn is_ignored(rules: &str, path: &str, is_dir: bool) -> bool {
    let is_match = |rule: &str| {
        let pattern = rule.trim_end_matches('/');
        let own = path.rsplit('/').next().filter(|_| !pattern.contains('/')).unwrap_or(path);
        (is_dir || pattern == rule) && matches(pattern.trim_start_matches('/'), own)
    };
    let mut rules = rules.lines().map(str::trim).filter(|it| !it.starts_with(['#', '!']));
    path != ".helmignore" && rules.any(is_match)
}
