//! Kubeconfig files: merges those of a command, and writes each change to the file it belongs in.
//!
//! Models the loading rules and ModifyConfig of client-go/tools/clientcmd. Invariant: the first
//! file that has an entry or a current context decides it.
//!
//! Departures: a changed file loses its `preferences` and `extensions`. In a pod, `$KUBECONFIG`
//! names one file.

use super::set::Section;
use super::{DEFAULT_PATH, KubeConfig, NamedEntry, get_or_insert};
use crate::error::Error;
use orrery_api::{Fields, Str, quote};
use orrery_cli_runtime::files::Files;
use orrery_userland::files::{absolute_path, parent_dir};

const SECTIONS: [Section; 3] = [Section::Clusters, Section::Contexts, Section::Users];
/// The fields that name a file, relative to their kubeconfig.
const PATH_FIELDS: [&str; 4] =
    ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/// The kubeconfig files of a command, in order of precedence.
#[derive(Clone, Debug, Default)]
pub struct ConfigFiles(Vec<ConfigFile>);

#[derive(Clone, Debug)]
struct ConfigFile {
    /// The name as the user gave it.
    name: String,
    path: String,
    exists: bool,
    config: KubeConfig,
}

impl ConfigFiles {
    /// Reads the files. One that is missing counts as empty.
    pub(crate) fn load(names: &[String], files: &Files) -> Result<Self, Error> {
        let mut all = Vec::new();
        for name in names {
            let text = files.get(name);
            let config = KubeConfig::read(text.map_or("", Str::as_str)).map_err(|reason| {
                Error::plain(format!("error loading config file {}: {reason}", quote(name)))
            })?;
            let path = files.path(name);
            all.push(ConfigFile { name: name.clone(), path, exists: text.is_some(), config });
        }
        Ok(Self(all))
    }

    /// Returns the names of the files that exist.
    pub(crate) fn loaded(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter(|file| file.exists).map(|file| file.name.as_str())
    }

    /// Returns the name of the file that receives new entries.
    pub(crate) fn default_name(&self) -> &str {
        self.0.get(self.default_index()).map_or(DEFAULT_PATH, |file| &file.name)
    }

    fn default_index(&self) -> usize {
        let last = self.0.len().saturating_sub(1);
        self.0.iter().position(|file| file.exists).unwrap_or(last)
    }

    /// Merges the files, with their paths as they are written.
    pub(crate) fn merged(&self) -> KubeConfig {
        self.merge(|_, entry| entry.fields.clone())
    }

    /// Merges the files, and makes their paths absolute.
    pub(crate) fn resolved(&self) -> KubeConfig {
        self.merge(|dir, entry| with_paths(entry, |path| absolute_path(dir, path)))
    }

    fn merge(&self, fields: fn(&str, &NamedEntry) -> Fields) -> KubeConfig {
        let mut merged = KubeConfig::default();
        for file in self.0.iter().rev() {
            for section in SECTIONS {
                for entry in section.entries(&file.config) {
                    let (target, _) = get_or_insert(section.entries_mut(&mut merged), &entry.name);
                    target.fields = fields(parent_dir(&file.path), entry);
                }
            }
            if !file.config.current_context.is_empty() {
                merged.current_context = file.config.current_context.clone();
            }
        }
        merged
    }

    /// Returns the path and the new text of each file that must change to give `new`.
    pub(crate) fn changes(&self, new: &KubeConfig) -> Vec<(String, Str)> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let old = self.merged();
        let mut configs: Vec<KubeConfig> = self.0.iter().map(|it| it.config.clone()).collect();
        for section in SECTIONS {
            let before = section.entries(&old);
            let after = section.entries(new);
            for entry in before.iter().filter(|it| !after.contains(it)) {
                let owner = &mut configs[self.owner(section, &entry.name)];
                section.entries_mut(owner).retain(|it| it.name != entry.name);
            }
            for entry in after.iter().filter(|it| !before.contains(it)) {
                let at = self.owner(section, &entry.name);
                let dir = format!("{}/", parent_dir(&self.0[at].path).trim_end_matches('/'));
                let (target, _) = get_or_insert(section.entries_mut(&mut configs[at]), &entry.name);
                target.fields = with_paths(entry, |it| it.strip_prefix(&dir).unwrap_or(it).into());
            }
        }
        if new.current_context != old.current_context {
            let setter = configs.iter().position(|it| !it.current_context.is_empty());
            let at = setter.filter(|_| new.current_context.is_empty());
            configs[at.unwrap_or(self.default_index())].current_context =
                new.current_context.clone();
        }
        let changed = self.0.iter().zip(configs).filter(|(file, config)| file.config != *config);
        changed.map(|(file, config)| (file.path.clone(), config.to_text())).collect()
    }

    /// Returns the index of the file that has an entry, or that would receive it.
    fn owner(&self, section: Section, name: &str) -> usize {
        let has_entry =
            |file: &ConfigFile| section.entries(&file.config).iter().any(|it| it.name == name);
        self.0.iter().position(has_entry).unwrap_or(self.default_index())
    }
}

/// Returns the fields of an entry, with each path converted.
fn with_paths(entry: &NamedEntry, convert: impl Fn(&str) -> String) -> Fields {
    let mut fields = entry.fields.clone();
    for field in PATH_FIELDS.into_iter().filter(|field| !entry.text(field).is_empty()) {
        fields.insert(field, convert(entry.text(field)).into());
    }
    fields
}
