//! `orrery init`: writes a repository's first `orrery.yaml` and a workflow, and says what its units
//! still need.
//!
//! Invariant: it overwrites nothing, and neither writes nor runs a command of a unit.

use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

use super::{config, printable, versions};
use clap::Args;
use orrery::manifest::to_yaml;
use orrery_api::Value;
use orrery_repository::files::{identity, name};
use orrery_repository::settings::FILE;
use orrery_repository::{Declared, Survey, default_branch, survey};
use orrery_stress::{Lang, Options, Suite};

const WORKFLOW: &str = ".github/workflows/orrery.yml";
const UNKNOWN_REPOSITORY: &str = "OWNER/orrery";
const HEADER: &str = "\
# The settings of `orrery check`. A unit takes a namespace, and a chart also values and set:
#
#   - path: charts/web
#     namespace: shop
#     values: [charts/web/values-prod.yaml]
#     set: {image.tag: v1}
#
# Orrery also tests the units that this list lacks. To leave a path out, list it under exclude.
fail-on: broken
";

/// Write orrery.yaml and a GitHub workflow that checks each change
#[derive(Args)]
pub(crate) struct Flags {
    /// The top of the repository [default: that of the working directory]
    #[arg(value_name = "DIR")]
    folder: Option<PathBuf>,
    /// The action that the workflow uses
    #[arg(long, value_name = "OWNER/REPOSITORY@REF", default_value_t = own_action())]
    action: String,
}

/// Returns the action of this version. Only a released command knows its repository.
fn own_action() -> String {
    let repository = option_env!("ORRERY_REPOSITORY").unwrap_or(UNKNOWN_REPOSITORY);
    format!("{repository}@v{}", env!("CARGO_PKG_VERSION"))
}

pub(crate) fn init(flags: &Flags) -> crate::CommandResult {
    let here = identity(Path::new("."));
    let top = here.ancestors().find(|it| it.join(".git").exists()).unwrap_or(&here);
    let top = flags.folder.as_deref().unwrap_or(top);
    std::env::set_current_dir(top).map_err(|error| format!("{}: {error}", top.display()))?;
    let (check, matches) = config::without_arguments()?;
    let helm = check.helm.recipe(&matches, &check.namespace)?;
    let survey = survey(&versions::request(&check), &helm).map_err(printable)?;
    if survey.units.is_empty() && check.config.file.is_none() {
        return Err(format!(
            "{} has no chart, kustomization or manifest of a workload",
            top.display()
        ));
    }
    let count = orrery_finding_texts::stress::count(
        Lang::En,
        survey.units.len(),
        orrery_finding_texts::stress::since::units,
    );
    println!("Orrery found {count} in {}.", top.display());
    create(FILE, &settings(&survey.units))?;
    if create(WORKFLOW, &workflow(&flags.action))? && flags.action.starts_with(UNKNOWN_REPOSITORY) {
        println!(
            "In it, replace {} with your source of Orrery, at a tag or a commit.",
            flags.action
        );
    }
    if !survey.unset_values.is_empty() {
        println!("\nYour CI passes these values to Helm. Give each a sample in its unit's set:");
        println!("  {}", survey.unset_values.join(", "));
    }
    let needs = needs(survey, check.options(&matches));
    if needs.is_empty() {
        println!("\nEvery unit renders. `orrery check` tests them all.");
        return Ok(true);
    }
    println!("\nThese parts cannot be tested yet. To leave one out, list it under exclude:");
    for need in needs {
        println!("- {}", printable(need).replace('`', "").replace('\n', "\n  "));
    }
    println!("\nRun `orrery init` again to see what is left.");
    Ok(true)
}

/// Writes a file unless it exists. Returns whether it is new.
fn create(path: &str, text: &str) -> Result<bool, String> {
    let failure = |error: std::io::Error| format!("cannot write {path}: {error}");
    Path::new(path).parent().map_or(Ok(()), fs::create_dir_all).map_err(failure)?;
    let is_new = match File::create_new(path) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => false,
        file => {
            file.and_then(|mut it| it.write_all(text.as_bytes())).map(|()| true).map_err(failure)?
        }
    };
    println!("{} {path}.", if is_new { "Wrote" } else { "Kept the existing" });
    Ok(is_new)
}

fn settings(units: &[Declared]) -> String {
    let entry = |unit: &Declared| {
        let mut entry = Value::map([("path", name(&unit.path).into())]);
        unit.values.iter().for_each(|it| entry.entry("values").make_list().push(name(it).into()));
        entry
    };
    let units: Vec<Value> = units.iter().map(entry).collect();
    HEADER.to_owned() + &to_yaml(&Value::map([("units", units.into())]))
}

fn workflow(action: &str) -> String {
    let branch = default_branch(Path::new(".")).unwrap_or_else(|| "main".to_owned());
    let [branch, action] = [branch.as_str(), action].map(|it| Value::from(it).to_json());
    format!(
        "\
# Tests each pull request against its base, and each push against the commit before it.
name: Orrery
on:
  pull_request:
  merge_group:
  push:
    branches: [{branch}]
permissions:
  contents: read
  security-events: write
  actions: read # The upload of findings needs this in a private repository.
jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2
      - uses: {action}
"
    )
}

/// Returns a sentence for each part that a check could not test.
fn needs(survey: Survey, options: Options) -> Vec<String> {
    let mut needs = Suite::obstacles(survey.repository, options, Lang::En);
    if !survey.unused_values.is_empty() {
        let paths = survey.unused_values.join(", ");
        needs.push(format!("No unit uses these values: {paths}. Add them to a unit's values."));
    }
    if !survey.unincluded.is_empty() {
        let paths = survey.unincluded.join(", ");
        needs.push(format!(
            "No kustomization includes these manifests: {paths}. List them as units."
        ));
    }
    needs
}
