//! Lists the units of a repository as `orrery.yaml` would declare them.

use std::path::{Path, PathBuf};

use crate::reader::Reader;
use crate::walk::{Kind, Walk};
use crate::{Declared, Request, files, part};
use orrery_load::Repository;
use orrery_load::words::push_new;
use orrery_report::Recipe;
use orrery_sim::SharedSort;

pub struct Survey {
    pub units: Vec<Declared>,
    /// The files of Helm values that no unit uses.
    pub unused_values: Vec<String>,
    /// The manifests that the kustomization around them does not include.
    pub unincluded: Vec<String>,
    /// The keys of the values that a pipeline passes to Helm, and no unit sets.
    pub unset_values: Vec<String>,
    pub repository: Repository,
}

/// Reads the paths, and the hidden folders in them that have manifests, such as `.k8s`.
pub fn survey(request: &Request, helm: &Recipe) -> Result<Survey, String> {
    let mut reader = Reader::new(request, &request.paths, &request.settings.excluded, helm)?;
    let entries = request.paths.iter().flat_map(|it| files::list(it)).flatten();
    let hidden: Vec<Declared> =
        entries.filter(|it| hides_manifests(it)).map(|it| Declared::at(&it)).collect();
    reader.declare(&[&request.settings.units[..], &hidden].concat(), None)?;
    let repository = reader.finish()?;
    let mut units = hidden;
    reader.rendered.iter().for_each(|it| push_new(&mut units, it.clone()));
    for unit in repository.units.iter().filter(|it| it.sources.iter().all(|it| !it.is_rendered)) {
        let folder = Path::new(&unit.name).ancestors().find(|it| it.is_dir());
        if !unit.sources.is_empty() && !folder.is_some_and(crate::chart::is_chart) {
            push_new(&mut units, Declared::at(folder.unwrap_or(Path::new("."))));
        }
    }
    units.shared_sort_by_key(|it| it.path.clone());
    Ok(Survey {
        unset_values: crate::pipeline::unset_values(&units, &request.settings.units),
        units,
        unused_values: reader.unused_values(),
        unincluded: reader.unincluded(),
        repository,
    })
}

fn hides_manifests(folder: &Path) -> bool {
    let is_hidden = folder.file_name().is_some_and(|it| it.to_string_lossy().starts_with('.'));
    if !is_hidden
        || !folder.is_dir()
        || crate::gitignore::Rules::above(folder).ignores(folder, true)
    {
        return false;
    }
    let walk = Walk::new(&[PathBuf::from(folder)], &[]).unwrap_or_default();
    let is_manifest = |path: &Path| files::text(path).is_ok_and(|it| part::names_a_kind(&it));
    walk.found.iter().any(|it| it.kind != Kind::File || is_manifest(&it.path))
}
