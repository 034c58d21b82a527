//! The names of workloads, as a report shows them and as the options choose them.

use super::accept;
use super::change::{Pair, Versions};
use orrery_api::{Resource, Value};
use orrery_finding_texts::stress as texts;
use orrery_lang::Message;
use orrery_load::input::{Input, Item};
use orrery_load::words::Error;
use orrery_report::{Acceptance, Options};
use orrery_userland::glob;

/// The most names that an error offers.
const OFFERED_MAX: usize = 20;

#[derive(Clone)]
pub(crate) struct Name {
    /// `[NAMESPACE/][KIND/]NAME[@UNIT]`, with only the parts that tell it from its namesakes.
    pub shown: String,
    /// `NAMESPACE/[KIND/]NAME[@UNIT]`, which only a namesake in its own namespace makes longer.
    pub stable: String,
    pub bare: String,
    kind: &'static str,
    namespace: String,
    pub unit: String,
    /// Why the workload cannot be tested, if it has no item.
    pub obstacle: Option<Message>,
    /// The findings that its annotations accept.
    pub acceptances: Vec<Acceptance>,
}

impl Name {
    /// Returns the name of each workload of a unit.
    pub(crate) fn all(input: &Input, unit: &str) -> Vec<Self> {
        let all = || input.items.iter().filter(|it| it.is_workload());
        let name = |item: &Item| {
            let namesakes = || all().filter(|it| it.name() == item.name());
            let kind = item.resource.info().singular;
            let parts = [
                namesakes().any(|it| it.namespace() != item.namespace()).then(|| item.namespace()),
                namesakes().any(|it| it.resource != item.resource).then_some(kind),
                Some(item.name()),
            ];
            let stable = match namesakes().filter(|it| it.namespace() == item.namespace()).count() {
                1 => format!("{}/{}", item.namespace(), item.name()),
                _ => format!("{}/{kind}/{}", item.namespace(), item.name()),
            };
            Self {
                stable,
                shown: parts.into_iter().flatten().collect::<Vec<_>>().join("/"),
                bare: item.name().to_owned(),
                kind,
                namespace: item.namespace().to_owned(),
                unit: unit.to_owned(),
                obstacle: None,
                acceptances: accept::annotated(input, item),
            }
        };
        let rollouts = input.notes.without_template.iter().map(|key| Self {
            shown: key.name().to_owned(),
            stable: format!("{}/{}", key.namespace(), key.name()),
            bare: key.name().to_owned(),
            kind: "rollout",
            namespace: key.namespace().to_owned(),
            unit: unit.to_owned(),
            obstacle: Some(texts::supply::no_template(key.name())),
            acceptances: Vec::new(),
        });
        all().map(name).chain(rollouts).collect()
    }

    /// Returns the name of any object, for a finding that no run has.
    pub(crate) fn of_object(object: &Value, namespace: &str, unit: &str) -> Self {
        let meta = object.at("metadata");
        let bare = meta.at("name").as_str().unwrap_or(meta.at("generateName").text());
        let namespace = meta.at("namespace").as_str().unwrap_or(namespace);
        let resource = Resource::all().find(|it| it.info().kind == object.at("kind").text());
        let kind = resource.map_or("object", |it| it.info().singular);
        Self {
            shown: format!("{kind}/{bare}"),
            stable: format!("{namespace}/{kind}/{bare}"),
            bare: bare.to_owned(),
            kind,
            namespace: namespace.to_owned(),
            unit: unit.to_owned(),
            obstacle: None,
            acceptances: Vec::new(),
        }
    }

    /// Returns the names of the new version's workloads, and of those that have no successor.
    pub(crate) fn of_versions(versions: &Versions, unit: &str) -> Vec<Self> {
        let pairs = versions.touched();
        let mut names = Self::all(&versions.new, unit);
        for mut old in Self::all(&versions.old, unit) {
            if pairs.contains(&Pair { old: old.find(&versions.old), new: None }) {
                if names.iter().any(|it| it.bare == old.bare) {
                    old.shown = old.stable.clone();
                }
                names.push(old);
            }
        }
        names
    }

    /// Returns whether two names of one unit mean the same workload.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.bare == other.bare && self.kind == other.kind && self.namespace == other.namespace
    }

    /// Returns the index of its item.
    pub(crate) fn find(&self, input: &Input) -> Option<usize> {
        input.items.iter().position(|it| {
            it.name() == self.bare
                && it.namespace() == self.namespace
                && it.resource.info().singular == self.kind
        })
    }

    /// Returns whether an option means this workload. It may give more parts than are shown, or
    /// fewer.
    pub(crate) fn is_called(&self, wanted: &str) -> bool {
        self.has_parts(wanted, |part, own| part == own)
    }

    /// Like [`Self::is_called`], but each part may be a pattern.
    pub(crate) fn matches(&self, pattern: &str) -> bool {
        self.has_parts(pattern, |part, own| part == own || glob::matches_text(part, own))
    }

    fn has_parts(&self, wanted: &str, fits: fn(&str, &str) -> bool) -> bool {
        let (path, unit) = wanted.split_once('@').unwrap_or((wanted, &self.unit));
        let mut parts = path.rsplit('/');
        fits(unit, &self.unit)
            && parts.next().is_some_and(|it| fits(it, &self.bare))
            && parts.all(|it| it == self.kind || fits(it, &self.namespace))
    }

    pub(crate) fn is_excluded(&self, options: &Options) -> bool {
        options.excluded.iter().any(|it| self.is_called(it))
    }

    pub(crate) fn is_chosen(&self, options: &Options) -> bool {
        let is_named = options.workloads.iter().any(|it| self.is_called(it));
        (is_named || options.workloads.is_empty()) && !self.is_excluded(options)
    }
}

/// Adds its unit to each name that several units have, or may have if some were not read.
pub(crate) fn qualify(names: &mut [Name], is_partial: bool) {
    let all = names.to_vec();
    for name in names {
        if is_partial || all.iter().any(|it| it.bare == name.bare && it.unit != name.unit) {
            name.shown = format!("{}@{}", name.shown, name.unit);
        }
        if is_partial || all.iter().any(|it| it.stable == name.stable && it.unit != name.unit) {
            name.stable = format!("{}@{}", name.stable, name.unit);
        }
    }
}

/// Returns the workloads that the options accept a finding of, or exclude.
pub(crate) fn exempted(options: &Options) -> impl Iterator<Item = &str> {
    let accepted = options.accepted.iter().filter_map(|it| Some(it.split_once(':')?.1));
    accepted.filter(|it| !glob::is_pattern(it)).chain(options.excluded.iter().map(String::as_str))
}

/// Fails unless `wanted` means one of the workloads.
pub(crate) fn check(names: &[Name], wanted: &str) -> Result<(), Error> {
    if names.iter().any(|it| it.is_called(wanted)) {
        return Ok(());
    }
    let shown: Vec<&str> = names.iter().map(|it| it.shown.as_str()).collect();
    Err(Error::new(texts::unknown_workload(wanted, &texts::some_of(&shown, OFFERED_MAX))))
}
