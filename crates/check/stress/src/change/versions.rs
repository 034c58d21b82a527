//! Two versions of an input, as the cluster has them.
//!
//! Invariant: the new version includes the old objects that stay, so whatever it lacks is deleted.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::diff;
use orrery_api::{Resource, Value};
use orrery_finding_texts::stress::transition as texts;
use orrery_load::input::{Input, Item, Notes, Place, Placeholders, ingress_class, is_dumped};
use orrery_load::words::Error;
use orrery_manifest::{read, to_yaml};
use orrery_report::{Options, Source, Tool};

/// The annotations, each with a part of its value, for which a tool does not prune an object.
const KEPT: [(&str, &str); 6] = [
    ("helm.sh/resource-policy", "keep"),
    ("helm.sh/hook", ""),
    ("argocd.argoproj.io/hook", ""),
    ("argocd.argoproj.io/sync-options", "Prune=false"),
    ("kustomize.toolkit.fluxcd.io/prune", "disabled"),
    ("kapp.k14s.io/delete-strategy", "orphan"),
];
/// The labels and annotations with which a tool marks the objects of one release.
const RELEASE_MARKS: [&str; 6] = [
    "meta.helm.sh/release-name",
    "argocd.argoproj.io/tracking-id",
    "argocd.argoproj.io/instance",
    "kustomize.toolkit.fluxcd.io/name",
    "applyset.kubernetes.io/part-of",
    "kapp.k14s.io/app",
];

#[derive(Clone)]
pub(crate) struct Versions {
    pub old: Arc<Input>,
    pub new: Arc<Input>,
}

impl Versions {
    /// Reads both versions. Either may have no object.
    pub(crate) fn load(
        old: Vec<Source>,
        new: Vec<Source>,
        options: &Options,
    ) -> Result<Self, Error> {
        let mut old = load(old, options, Placeholders::default())?;
        let mut new = next(&old, new, options)?;
        new.follow(&mut old);
        Ok(Self { old: Arc::new(old), new: Arc::new(new) })
    }

    /// Returns an input whose cluster suits both versions.
    pub(super) fn merged(&self) -> Input {
        let mut merged = Input::clone(&self.new);
        merged.needs_local_provisioner |= self.old.needs_local_provisioner;
        let is_same = |old: &Item| {
            self.new.item(old.resource, &old.key()).is_some_and(|it| it.spec() == old.spec())
        };
        merged.items.extend(self.old.items.iter().filter(|it| !is_same(it)).cloned());
        merged
    }

    /// Notes the changes that can stop requests or lose data, if no old workload can show that.
    fn note_unreached(&self, notes: &mut Notes) {
        let has_workload = |input: &Input| input.items.iter().any(Item::is_workload);
        if has_workload(&self.old) {
            return;
        }
        for item in self.old.items.iter().chain(&self.new.items) {
            let [old, new] = [&self.old, &self.new].map(|input| {
                let place = input.item(item.resource, &item.key())?.place.as_ref()?;
                Some(input.written(place).at("spec"))
            });
            let can_harm = match item.kind() {
                "Service" | "PersistentVolumeClaim" | "Namespace" => old.is_some(),
                "NetworkPolicy" => !has_workload(&self.new),
                _ => false,
            };
            if can_harm && old != new {
                notes.not_tested(texts::unreached(&item.label()));
            }
        }
    }

    /// Notes each Ingress that moves to another controller, because the runs have only one.
    fn note_new_classes(&self, notes: &mut Notes) {
        for new in self.new.all_of(Resource::INGRESSES) {
            if let Some(old) = self.old.item(new.resource, &new.key())
                && let Some(from) = ingress_class(written(&self.old, old))
                && let Some(to) = ingress_class(written(&self.new, new))
                && from != to
            {
                notes.not_tested(texts::new_class(&new.label(), from, to));
            }
        }
    }

    pub(super) fn write_notes(&self, notes: &mut Notes) {
        self.note_new_classes(notes);
        self.note_unreached(notes);
        super::unjudged::custom_resources(&self.old, &self.new)
            .into_iter()
            .for_each(|it| notes.not_tested(it));
        if self.old.items.iter().any(|it| is_dumped(written(&self.old, it))) {
            notes.add(texts::DUMP_PRUNING);
            for new in self.new.items.iter().filter(|it| it.is_workload()) {
                let mut namesakes = self.old.all_of(new.resource);
                if self.old.item(new.resource, &new.key()).is_none()
                    && self.new.written_namespace(new).is_empty()
                    && let Some(old) = namesakes.find(|it| it.name() == new.name())
                {
                    let label = new.label();
                    notes.not_tested(texts::elsewhere(&label, old.namespace(), new.namespace()));
                }
            }
        }
        if is_chart(&self.new) {
            notes.add(texts::AS_HELM);
        }
        self.removed_rules().iter().for_each(|it| notes.leave_out(texts::rule_removed(it)));
    }

    /// Returns the hosts and paths that only the old version routes.
    pub(crate) fn removed_rules(&self) -> Vec<String> {
        let rules = |input: &Input| -> BTreeSet<String> {
            input.app.routes.iter().flat_map(|it| &it.rules).map(|it| it.label()).collect()
        };
        rules(&self.old).difference(&rules(&self.new)).cloned().collect()
    }
}

fn load(
    sources: Vec<Source>,
    options: &Options,
    placeholders: Placeholders,
) -> Result<Input, Error> {
    let is_blank = |source: &Source| match read(&source.text) {
        (documents, None) => documents.iter().all(|it| it.is_profile()),
        _ => false,
    };
    if sources.iter().all(is_blank) {
        return Ok(Input::default());
    }
    Input::load_with(sources, options, placeholders)
}

/// Reads the version that follows `old`, with one more source for the objects that stay.
pub(super) fn next(
    old: &Input,
    mut sources: Vec<Source>,
    options: &Options,
) -> Result<Input, Error> {
    let mut new = load(sources.clone(), options, old.placeholders.clone())?;
    let ids: BTreeSet<_> = diff::objects(&new).map(|it| diff::id(it.value)).collect();
    let (common, removed): (Vec<_>, Vec<_>) =
        diff::objects(old).partition(|it| ids.contains(&diff::id(it.value)));
    let releases: BTreeSet<_> =
        common.iter().filter_map(|it| release_of(old.written(it.place))).collect();
    let prunes = options.prunes || is_chart(old) || is_chart(&new);
    let mut kept = BTreeSet::new();
    let mut file = "";
    for object in removed {
        let written = old.written(object.place);
        let [_, kind, namespace, name] = diff::id(object.value);
        let is_foreign = is_dumped(written)
            && (release_of(written).is_none_or(|it| !releases.contains(&it))
                || !written.at("metadata").at("ownerReferences").is_empty());
        // A Job has ended, and the twin of a headless Service is made anew.
        let is_lasting = kind != "Job" && written.at("metadata").at("name").text() == name;
        let has_moved = options.surroundings.has(kind, namespace, name);
        if is_lasting && (!prunes || has_moved || is_foreign || is_kept(written)) {
            let mut value = written.clone();
            if !namespace.is_empty() {
                *value.entry_path(&["metadata", "namespace"]) = namespace.into();
            }
            kept.insert(to_yaml(&value));
            file = &old.sources[object.place.source].name;
        }
    }
    if !kept.is_empty() {
        let mut source = Source::new(format!("{file} (old)"), Vec::from_iter(kept).join("---\n"));
        source.is_rendered = true;
        sources.push(source);
        new = load(sources, options, old.placeholders.clone())?;
    }
    if new.workers.is_empty() {
        new.workers.clone_from(&old.workers);
    }
    Ok(new)
}

/// Returns an object as its source has it; null if the test has added it.
pub(super) fn written<'a>(input: &'a Input, item: &Item) -> &'a Value {
    item.place.as_ref().map_or(Value::null(), |it| input.written(it))
}

fn mark<'a>(object: &'a Value, key: &str) -> Option<&'a str> {
    ["annotations", "labels"].iter().find_map(|it| object.at("metadata").at(it).at(key).as_str())
}

/// Returns whether an object asks not to be pruned.
pub(super) fn is_kept(written: &Value) -> bool {
    KEPT.iter().any(|(key, part)| mark(written, key).is_some_and(|it| it.contains(part)))
}

/// Returns the name and the namespace of the release that an object of a cluster belongs to.
fn release_of(object: &Value) -> Option<[&str; 2]> {
    let name = RELEASE_MARKS.iter().find_map(|it| mark(object, it))?.split(':').next()?;
    Some([name, object.at("metadata").at("namespace").text()])
}

pub(crate) fn is_chart(input: &Input) -> bool {
    input.sources.iter().filter_map(|it| it.recipe.as_ref()).any(|it| it.tool == Tool::Helm)
}

/// Returns whether a chart's template may give another object in a real upgrade, because it reads
/// the cluster, the release's history or a random value.
pub(super) fn is_volatile(input: &Input, place: &Place) -> bool {
    const WORDS: [&str; 7] =
        ["lookup ", ".Release.Is", ".Release.Revision", "randA", "randN", "uuidv4", "now |"];
    let source = &input.sources[place.source];
    let Some(recipe) = source.recipe.as_ref().filter(|it| it.tool == Tool::Helm) else {
        return false;
    };
    let helpers = recipe.files.iter().filter(|it| it.name.ends_with(".tpl"));
    let mut files = source.origins.iter().chain(helpers);
    // The templates of a packed chart are not at hand.
    source.origins.is_empty() || files.any(|file| WORDS.iter().any(|it| file.text.contains(it)))
}
