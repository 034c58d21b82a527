//! The hooks of Helm and Argo CD: objects that their tool creates at a certain moment, or never.

use super::Item;
use orrery_api::Value;

const BEFORE_RELEASE: [&str; 3] = ["pre-upgrade", "PreSync", "Sync"];
const AFTER_RELEASE: [&str; 2] = ["post-upgrade", "PostSync"];
const AT_INSTALL: [&str; 2] = ["pre-install", "post-install"];

/// When a hook runs. One that runs neither before a release nor after it belongs to the first
/// install.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Hook {
    pub before_release: bool,
    pub after_release: bool,
    /// Hooks run in the order of their weights.
    pub weight: i64,
}

/// Returns the events of a hook; none for any other object.
fn events(meta: &Value) -> impl Iterator<Item = &str> {
    let lists = ["helm.sh/hook", "argocd.argoproj.io/hook"].map(|it| meta.at("annotations").at(it));
    lists.into_iter().flat_map(|it| it.text().split(',')).map(str::trim).filter(|it| !it.is_empty())
}

/// Returns whether an installation or an upgrade creates the object with this metadata.
pub(super) fn is_deployed(meta: &Value) -> bool {
    let deploying = [&BEFORE_RELEASE[..], &AFTER_RELEASE, &AT_INSTALL].concat();
    events(meta).next().is_none() || events(meta).any(|it| deploying.contains(&it))
}

impl Item {
    pub fn hook(&self) -> Option<Hook> {
        let meta = self.value.at("metadata");
        events(meta).next()?;
        let mut keys = ["helm.sh/hook-weight", "argocd.argoproj.io/sync-wave"].into_iter();
        Some(Hook {
            before_release: events(meta).any(|it| BEFORE_RELEASE.contains(&it)),
            after_release: events(meta).any(|it| AFTER_RELEASE.contains(&it)),
            weight: keys
                .find_map(|it| meta.at("annotations").at(it).text().parse().ok())
                .unwrap_or(0),
        })
    }
}
