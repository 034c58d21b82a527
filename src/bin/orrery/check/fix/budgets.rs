//! Finds the PodDisruptionBudgets in the files around a manifest that a test was not given.
//!
//! The API server evicts no pod that has two budgets, so a second one would block every drain.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use orrery::manifest;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, StrMap, Value};
use orrery_load::Repository;
use orrery_repository::files::{self, identity};
use orrery_repository::walk::{Kind, Walk};
use orrery_stress::Source;

const KIND: &str = "PodDisruptionBudget";

pub(super) struct Budgets {
    tested: BTreeSet<PathBuf>,
    /// What each folder that has been searched has.
    searched: BTreeMap<PathBuf, Survey>,
}

struct Survey {
    /// The objects of each untested file that has a budget.
    files: BTreeMap<PathBuf, Vec<Value>>,
    ignored: Vec<String>,
}

impl Budgets {
    pub(super) fn outside(repository: &Repository) -> Self {
        let sources = repository.units.iter().flat_map(|it| &it.sources);
        let tested = sources.map(|it| identity(it.name.as_ref())).collect();
        Self { tested, searched: BTreeMap::new() }
    }

    /// Returns the name of an untested file with a budget for a workload of `source`.
    pub(super) fn find(&mut self, source: &Source, workload: &Value) -> Option<String> {
        let path = identity(source.name.as_ref());
        let here = identity(Path::new("."));
        let repository = path.ancestors().find(|it| it.join(".git").exists());
        let roots = [path.parent(), path.ancestors().find(|it| *it == here), repository];
        roots.into_iter().flatten().find_map(|root| {
            let survey = self.searched.entry(root.to_owned());
            let survey = survey.or_insert_with(|| Survey::of(root, &self.tested));
            if survey.ignored.iter().any(|it| path.starts_with(it)) {
                return None;
            }
            let (file, _) = survey.files.iter().find(|(_, all)| has_budget(all, workload))?;
            Some(files::name(&files::relative_to(&here, file)))
        })
    }
}

impl Survey {
    fn of(root: &Path, tested: &BTreeSet<PathBuf>) -> Self {
        let walk = Walk::new(&[root.to_owned()], &[]).unwrap_or_default();
        let mut survey = Self { files: BTreeMap::new(), ignored: walk.ignored };
        for found in walk.found.into_iter().filter(|it| it.kind == Kind::File) {
            let text = files::text(&found.path).unwrap_or_default();
            if text.contains(KIND) && !tested.contains(&identity(&found.path)) {
                let documents = manifest::read(&text).0;
                let values = documents.iter().map(|it| &it.value);
                let objects = values.flat_map(|it| it.at("items").items().iter().chain([it]));
                survey.files.insert(found.path, objects.cloned().collect());
            }
        }
        survey
    }
}

/// Returns whether a file has a budget for a workload, and is no other version of that workload.
fn has_budget(objects: &[Value], workload: &Value) -> bool {
    let own = workload.at("metadata");
    let labels = StrMap::load(workload.at_path(&["spec", "template", "metadata", "labels"]));
    let is_namesake = |it: &Value| it.at("metadata").at("name") == own.at("name");
    let is_version = |it: &Value| it.at("kind") == workload.at("kind") && is_namesake(it);
    let clashes = |budget: &Value| {
        let namespace = budget.at("metadata").at("namespace").text();
        let selector = Selector::from(&LabelSelector::load(budget.at("spec").at("selector")));
        // `kubectl apply -n` decides on a namespace that is not written.
        let may_be_beside =
            namespace.is_empty() || ["default", namespace].contains(&own.at("namespace").text());
        may_be_beside && (selector.matches(&labels) || is_namesake(budget))
    };
    !objects.iter().any(is_version)
        && objects.iter().filter(|it| it.at("kind").text() == KIND).any(clashes)
}
