//! `orrery.yaml`: a repository's settings for `orrery check`. `settings` reads its keys, and
//! `units` those of each unit.
//!
//! A key that has a flag becomes that flag, before those of the command line, which therefore win.

mod settings;
mod units;

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::flags::Flags;
use crate::args::{self, Command};
use clap::{ArgMatches, Args};
use orrery::manifest::{Document, read};
use orrery_images::profile::Profiles;
use orrery_load::input::paste_error;
use orrery_repository::files::{self, name};
use orrery_repository::settings::{FILE, Settings, is_settings};
use orrery_repository::{Declared, Values};
use orrery_scenario::user_file;
use orrery_stress::{Acceptance, Source};

#[derive(Args, Default)]
#[command(next_help_heading = "Input")]
pub(super) struct ConfigFlags {
    /// The file of settings [default: orrery.yaml in the only PATH, or in the working directory]
    #[arg(long, value_name = "FILE", overrides_with = "no_config")]
    config: Option<PathBuf>,
    /// Ignore the settings of orrery.yaml
    #[arg(long)]
    no_config: bool,
    /// Run the commands with which orrery.yaml renders its units; --since takes them from the base
    /// commit
    #[arg(long)]
    pub allow_commands: bool,
}

/// The contents of the file. Its paths start at the working directory.
#[derive(Default)]
pub(super) struct Config {
    pub file: Option<PathBuf>,
    /// The keys that have a flag, each as `--KEY=VALUE`.
    words: Vec<String>,
    paths: Vec<PathBuf>,
    pub excluded: Vec<String>,
    pub acceptances: Vec<Acceptance>,
    pub values: Values,
    units: Vec<Declared>,
    /// The image profiles in the file itself.
    profile: Option<Source>,
}

/// Returns the command line with the settings of the file.
pub(crate) fn configured(
    given: &Flags,
    matches: &ArgMatches,
    arguments: impl Iterator<Item = OsString>,
) -> Result<(Box<Flags>, ArgMatches), String> {
    let mut config = find(given).map(|it| load(&it)).transpose()?.unwrap_or_default();
    if matches.contains_id("only") {
        // A second `--only` would get a warning.
        config.words.retain(|it| !it.starts_with("--only="));
    }
    let words = config.words.iter().map(OsString::from).chain(arguments);
    let (mut flags, matches) = parse(words)?;
    if flags.paths.is_empty() {
        flags.paths = config.default_paths();
    }
    flags.config = config;
    Ok((flags, matches))
}

/// Returns what `orrery check` without arguments would do.
pub(super) fn without_arguments() -> Result<(Box<Flags>, ArgMatches), String> {
    let (flags, matches) = parse(std::iter::empty())?;
    configured(&flags, &matches, std::iter::empty())
}

/// Parses the arguments after `orrery check`.
fn parse(words: impl Iterator<Item = OsString>) -> Result<(Box<Flags>, ArgMatches), String> {
    let words = ["check".into()].into_iter().chain(words).collect();
    match args::parse(words).map_err(|error| error.to_string())? {
        (Command::Check(flags), matches) => Ok((flags, matches)),
        _ => unreachable!("the first argument names the subcommand"),
    }
}

fn find(flags: &Flags) -> Option<PathBuf> {
    let ConfigFlags { config, no_config, .. } = &flags.config_flags;
    let in_path = flags.paths.first().filter(|_| flags.paths.len() == 1).map(|it| it.join(FILE));
    let found = in_path.into_iter().chain([FILE.into()]).find(|it| it.is_file());
    config.clone().or(found).filter(|_| !no_config)
}

fn load(path: &Path) -> Result<Config, String> {
    let file = name(path);
    let text = files::text(path).map_err(|error| format!("{file}: {error}"))?;
    let (documents, error) = read(&text);
    if let Some(error) = error {
        let problem = format!("{file}:{}: {}", error.at.from.line, error.problem);
        let source = Source::new(file, text);
        return Err(paste_error(&source).map_or(problem, |it| it.to_string()));
    }
    let others: Vec<&Document> = documents.iter().filter(|it| !it.is_profile()).collect();
    let mut config = match others[..] {
        [only] if is_settings(only) => settings::read(path, only)?,
        [_, second, ..] if others.iter().any(|it| is_settings(it)) => {
            let line = second.spot.span.from.line;
            return Err(format!(
                "{file}:{line}: only image profiles may share a file with the settings"
            ));
        }
        _ => Config::default(),
    };
    if let Some(error) = user_file::profile_error(&Profiles::default(), &file, &text) {
        return Err(format!("{file}:{error}"));
    }
    config.file = Some(path.to_owned());
    config.profile = user_file::split(&text).map(|it| Source::new(file, it.profile));
    Ok(config)
}

impl Config {
    /// Returns its `paths` or else its folder, and the units outside those.
    fn default_paths(&self) -> Vec<PathBuf> {
        let mut paths = self.paths.clone();
        if paths.is_empty() {
            paths.push(
                name(self.file.as_deref().and_then(Path::parent).unwrap_or(Path::new("."))).into(),
            );
        }
        for unit in self.units.iter().filter(|it| it.path.exists()) {
            if paths.iter().all(|it| !files::absolute(&unit.path).starts_with(files::absolute(it)))
            {
                paths.push(unit.path.clone());
            }
        }
        paths
    }

    /// Returns the settings that decide what is read.
    pub(super) fn settings(&self, flags: &ConfigFlags) -> Settings {
        Settings {
            file: self.file.clone(),
            named_file: flags.config.clone(),
            excluded: self.excluded.clone(),
            values: self.values.clone(),
            units: self.units.clone(),
            profile: self.profile.clone(),
        }
    }
}

/// Reads another file of settings; `None` if it is invalid.
pub(super) fn read_settings(path: &Path) -> Option<Settings> {
    Some(load(path).ok()?.settings(&ConfigFlags::default()))
}
