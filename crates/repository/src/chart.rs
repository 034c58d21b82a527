//! Reads and renders a Helm chart, from its folder or its archive.

use std::path::{Path, PathBuf};

use super::files::{self, Collected, name};
use super::walk::matches;
use crate::platform::shell_word;
use orrery_i18n::{Message, stress as texts};
use orrery_userland::{gzip, tar_members};
use orrery_view::stress::{Recipe, Source, Tool};

pub(super) const INDEX: &str = "Chart.yaml";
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

/// Returns a chart's other files of values, such as `values-prod.yaml` and `envs/qa/values.yaml`.
pub(super) fn other_values(chart: &Path) -> Vec<PathBuf> {
    let mut all = files::list(chart).unwrap_or_default();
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
    let own = values.strip_prefix(chart).ok().filter(|it| !name(it).contains("secret"))?;
    super::units::environment_of(own)
}

/// Renders a chart with the values and the flags of `given`.
pub(super) fn render(path: &Path, given: &Recipe) -> Result<Vec<Source>, Message> {
    let rendered = collect(path).and_then(|files| files.render(Tool::Helm, path, given.clone()));
    rendered.map_err(|reason| {
        let mut line = real_command(path, given);
        if reason.contains("missing in charts/") {
            line = format!("helm dependency build {} && {line}", shell_word(&name(path)));
        }
        texts::unrendered(&name(path), reason.trim_start_matches("Error: "), &line)
    })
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

pub(super) fn collect(chart: &Path) -> Result<Collected, String> {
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
