//! The flags of `orrery check` that go to Helm.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::flags::{positions, text};
use clap::{ArgMatches, Args};
use orrery_repository::files;
use orrery_stress::{Recipe, Source};

#[derive(Args, Default, PartialEq)]
#[command(next_help_heading = "Helm")]
pub(super) struct HelmFlags {
    /// Values for a Helm chart, or - for standard input; repeatable
    #[arg(short = 'f', long, value_name = "FILE")]
    pub values: Vec<PathBuf>,
    /// A value for a Helm chart; repeatable
    #[arg(long, value_name = "KEY=VALUE", value_parser = text())]
    set: Vec<String>,
    /// Like --set, but the value is always a string; repeatable
    #[arg(long, value_name = "KEY=VALUE", value_parser = text())]
    set_string: Vec<String>,
    /// Like --set, but the value is JSON; repeatable
    #[arg(long, value_name = "KEY=VALUE", value_parser = text())]
    set_json: Vec<String>,
    /// Like --set-string, but commas belong to the value; repeatable
    #[arg(long, value_name = "KEY=VALUE", value_parser = text())]
    set_literal: Vec<String>,
    /// Like --set, but the value is the text of a file; repeatable
    #[arg(long, value_name = "KEY=FILE", value_parser = text(), value_delimiter = ',')]
    set_file: Vec<String>,
    /// The name of the release [default: the chart's name]
    #[arg(long, value_name = "NAME", value_parser = text())]
    release: Option<String>,
    /// The Kubernetes version that templates see
    #[arg(long, value_name = "VERSION", value_parser = text())]
    kube_version: Vec<String>,
    /// API versions that templates see besides the cluster's; repeatable
    #[arg(short, long, value_name = "NAMES", value_parser = text())]
    api_versions: Vec<String>,
    /// Do not check the values against the chart's schema
    #[arg(long)]
    skip_schema_validation: bool,
}

impl HelmFlags {
    pub(super) fn is_given(&self) -> bool {
        *self != Self::default()
    }

    /// Reads the files that the flags name, and returns a recipe that lacks only its chart.
    pub(super) fn recipe(&self, matches: &ArgMatches, namespace: &str) -> Result<Recipe, String> {
        let mut recipe = Recipe {
            release: self.release.clone().unwrap_or_default(),
            flags: [vec![format!("--namespace={namespace}")], self.words(matches)].concat(),
            ..Recipe::default()
        };
        for path in &self.values {
            let paths = match path.to_str() {
                Some(list) if !path.exists() => list.split(',').map(Path::new).collect(),
                _ => vec![path.as_path()],
            };
            for path in paths {
                recipe.values.push(files::raw(path)?);
            }
        }
        for pair in &self.set_file {
            let (key, path) = pair.split_once('=').ok_or("--set-file takes KEY=FILE")?;
            recipe.set_files.push(Source::new(key, files::raw(Path::new(path))?.text));
        }
        Ok(recipe)
    }

    pub(super) fn set_file_paths(&self) -> impl Iterator<Item = PathBuf> {
        self.set_file.iter().filter_map(|it| Some(it.split_once('=')?.1.into()))
    }

    /// Returns the flags that name no file in the order in which they were given, each as one word.
    pub(super) fn words(&self, matches: &ArgMatches) -> Vec<String> {
        let mut words = BTreeMap::new();
        for (id, values) in [
            ("set", &self.set),
            ("set_string", &self.set_string),
            ("set_json", &self.set_json),
            ("set_literal", &self.set_literal),
            ("kube_version", &self.kube_version),
            ("api_versions", &self.api_versions),
        ] {
            let word = |value| format!("--{}={value}", id.replace('_', "-"));
            words.extend(positions(matches, id).zip(values.iter().map(word)));
        }
        let switch = self.skip_schema_validation.then(|| "--skip-schema-validation".to_owned());
        words.into_values().chain(switch).collect()
    }
}
