//! Finds what a change takes out of a kustomization, Argo CD or Flux, although its files stay. By
//! its files alone, it would still look deployed.

use std::path::PathBuf;

use super::Reader;
use crate::files::{identity, name};
use crate::walk::{Found, Kind};

/// What deploys a chart, a kustomization or a file.
#[derive(PartialEq)]
pub(super) enum Deployer {
    Unknown,
    /// The kustomizations with these keys include it.
    Kustomizations(Vec<PathBuf>),
    /// The settings or the command line name it.
    Settings,
    Controller {
        prunes: bool,
    },
}

impl Reader<'_> {
    pub(super) fn deployer(&self, found: &Found) -> Deployer {
        match &found.declared {
            _ if self.is_included(found) => {
                let id = identity(&found.path);
                let users = self.kustomizations.iter().filter(|it| it.identity != id);
                let users = users
                    .filter(|it| found.kind == Kind::Kustomization && it.included.contains(&id));
                let keys =
                    users.map(|it| self.key(&Found::new(&it.folder, Kind::Kustomization, false)));
                Deployer::Kustomizations(keys.collect())
            }
            Some(unit) if unit.is_synced => Deployer::Controller { prunes: unit.is_pruned },
            _ if found.is_explicit() => Deployer::Settings,
            _ => Deployer::Unknown,
        }
    }

    /// Marks what this new version no longer deploys.
    pub(super) fn find_dropped(&mut self, old: &Reader<'_>) {
        // A tool that meets an error prunes nothing.
        if self.unreadable_deployers > old.unreadable_deployers {
            return;
        }
        let is_dropped = |(key, deployer): &(&PathBuf, &Deployer)| match old.deployers.get(*key) {
            Some(Deployer::Kustomizations(users)) => {
                **deployer == Deployer::Unknown
                    && users.iter().any(|it| self.deployers.contains_key(it))
            }
            Some(Deployer::Controller { prunes: true }) => {
                matches!(deployer, Deployer::Unknown | Deployer::Settings)
            }
            _ => false,
        };
        self.dropped =
            self.deployers.iter().filter(is_dropped).map(|(key, _)| key.clone()).collect();
    }

    pub(crate) fn dropped_paths(&self) -> Vec<String> {
        let dropped = self.found.iter().filter(|it| self.dropped.contains(&self.key(it)));
        dropped.map(|it| name(&it.path)).collect()
    }
}
