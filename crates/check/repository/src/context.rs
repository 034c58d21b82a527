//! Checks changed files in their context: with the units that deploy them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::Request;
use super::chart;
use super::files::{self, identity};
use super::part::Part;
use orrery_load::{KUSTOMIZATIONS, Repository, Unit};
use orrery_report::Source;

pub(super) struct Context {
    /// The folder in which the units are looked for.
    pub root: PathBuf,
    /// The identities of the named files.
    pub files: BTreeSet<PathBuf>,
}

impl Context {
    /// Returns `None` if the paths stand for themselves.
    pub(super) fn of(request: &Request) -> Option<Self> {
        let files: BTreeSet<PathBuf> = request.paths.iter().map(|it| identity(it)).collect();
        let is_wanted = request.in_context
            || request.since.is_some() && !files.iter().all(|it| names_a_unit(it))
            || request.from.is_empty() && files.iter().any(|it| needs_its_chart(it));
        if !is_wanted || !files.iter().all(|it| it.is_file()) {
            return None;
        }
        let here = identity(Path::new("."));
        let has_all = |folder: &&Path| files.iter().all(|it| it.starts_with(folder));
        let around: Vec<&Path> = files.first()?.ancestors().skip(1).filter(has_all).collect();
        let root = around
            .iter()
            .find(|it| it.join(".git").exists())
            .or(around.iter().find(|it| **it == here || chart::is_chart(it)))
            .or(around.first())?;
        Some(Self { root: files::relative(root), files })
    }

    /// Keeps the units that read one of the files. Returns `None` if no unit does.
    pub(super) fn narrow(&self, mut all: Repository) -> Option<Repository> {
        let is_other = |unit: &mut Unit| inputs(unit).is_disjoint(&self.files);
        let others: Vec<Unit> = all.units.extract_if(.., is_other).collect();
        if all.units.is_empty() && all.unread.is_empty() && all.unchanged == 0 {
            return None;
        }
        if let Some(old) = &mut all.old {
            old.units.retain(|unit| others.iter().all(|it| it.name != unit.name));
        }
        all.units.iter_mut().for_each(|it| self.choose_workloads(it));
        Some(all)
    }

    /// Leaves the workloads of the other files untested, if each named file has its own.
    fn choose_workloads(&self, unit: &mut Unit) {
        let (named, others): (Vec<&Source>, Vec<&Source>) =
            unit.sources.iter().partition(|it| self.files.contains(&identity(it.name.as_ref())));
        let has_workload =
            |it: &Source| Part::new(it.name.as_ref(), vec![it.clone()], "").workloads > 0;
        if unit.sources.iter().all(|it| !it.is_rendered) && named.into_iter().all(has_workload) {
            unit.companions.extend(others.iter().map(|it| it.name.clone()));
        }
    }
}

fn names_a_unit(file: &Path) -> bool {
    chart::is_archive(file)
        || KUSTOMIZATIONS.iter().chain([&chart::INDEX]).any(|it| file.ends_with(it))
}

/// Returns whether a file is a template or has the values of a chart.
fn needs_its_chart(file: &Path) -> bool {
    file.ancestors().skip(1).filter(|it| chart::is_chart(it)).any(|chart| {
        file.starts_with(chart.join("templates"))
            || file == chart.join("values.yaml")
            || chart::other_values(chart).iter().any(|it| it == file)
    })
}

/// Returns the identity of each file that a unit is made from.
fn inputs(unit: &Unit) -> BTreeSet<PathBuf> {
    let of = |it: &Source| identity(it.name.as_ref());
    let mut all: BTreeSet<PathBuf> = unit.sources.iter().map(of).collect();
    if let Some(recipe) = unit.sources.iter().find_map(|it| it.recipe.as_ref()) {
        all.extend(recipe.files.iter().map(of));
        if recipe.tool == orrery_report::Tool::Helm {
            for unused in chart::other_values(recipe.directory.as_ref()) {
                all.remove(&identity(&unused));
            }
        }
        all.extend(recipe.values.iter().map(of));
    } else {
        all.extend(unit.sources.iter().flat_map(|it| &it.origins).map(of));
    }
    all
}
