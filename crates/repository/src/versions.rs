//! Reads the old version of `--from` or `--since` beside the new one.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::Request;
use super::context::Context;
use super::files::{self, name};
use super::git::Commit;
use super::reader::{self, Reader};
use super::scratch::inside;
use super::snapshot::Snapshot;
use orrery_i18n::stress::{since as texts, some_of};
use orrery_load::Repository;
use orrery_view::stress::{Options, Recipe};

/// Reads the paths, and their old version if the request names one.
pub fn read(request: &Request, options: &Options, helm: &Recipe) -> Result<Repository, String> {
    if let Some(context) = Context::of(request) {
        let root = std::slice::from_ref(&context.root);
        let mut reader = Reader::new(request, root, &options.excluded, helm)?;
        reader.leave_out_others(&context);
        if let Some(repository) = context.narrow(with_old(reader, options)?) {
            return Ok(repository);
        }
    }
    with_old(Reader::new(request, &request.paths, &options.excluded, helm)?, options)
}

fn with_old(mut new: Reader<'_>, options: &Options) -> Result<Repository, String> {
    let request = new.request;
    let mut old = None;
    if let Some(reference) = &request.since {
        new.check_helm_flags()?;
        old = Some(read_commit(reference, &mut new, options)?);
    } else if !request.from.is_empty() {
        let all = request.paths.iter().chain(&request.from).chain(&request.values_files);
        if all.filter(|it| files::is_stdin(it)).count() > 1 {
            return Err("only one version or file of values can come from standard input".into());
        }
        let reader = Reader::new(request, &request.from, &options.excluded, new.helm);
        let mut reader = reader.map_err(|error| format!("--from {error}"))?;
        reader.values = request.values_from(new.paths);
        new.check_helm_flags().or(reader.check_helm_flags())?;
        new.take_fingerprints();
        reader.compare(&mut new, options);
        let version = reader.finish()?;
        // That is what a failed command leaves in a pipe.
        let is_blank =
            version.units.iter().flat_map(|it| &it.sources).all(|it| it.text.trim().is_empty());
        if is_blank && version.unread.is_empty() && version.unchanged == 0 {
            return Err("--from names no manifest, so there is no change to test".into());
        }
        old = Some(version);
    } else {
        new.check_helm_flags()?;
    }
    let mut repository = Repository { old: old.map(Box::new), ..new.finish()? };
    reader::add_profiles(&mut repository, request)?;
    Ok(repository)
}

fn read_commit(
    reference: &str,
    new: &mut Reader<'_>,
    options: &Options,
) -> Result<Repository, String> {
    let request = new.request;
    if new.paths.iter().any(|it| files::is_stdin(it)) {
        return Err("--since cannot find an old version of standard input; use --from OLD".into());
    }
    let commit = Commit::find(new.paths.first().map_or(Path::new("."), |it| it), reference)?;
    let values = new.helm.values.iter().map(|it| PathBuf::from(&it.name));
    let values = values.chain(new.values.files().chain(&request.settings.file).cloned());
    let named: Vec<PathBuf> = values
        .chain(request.set_files.iter().cloned())
        .chain(request.paths.iter().cloned())
        .collect();
    let mut snapshot = Snapshot::new(commit, &named)?;
    if let Some(path) = new.paths.iter().find(|it| !snapshot.covers(it)) {
        return Err(format!(
            "--since needs all paths in one Git repository, unlike {}",
            name(path)
        ));
    }
    let paths: Vec<PathBuf> = new.paths.iter().filter_map(|it| snapshot.old_path(it)).collect();
    let helm = old_recipe(request, new.helm, &mut snapshot)?;
    let values = new.values.moved(|path| old_values(path, &mut snapshot));
    let settings = request.settings.file.as_ref().and_then(|it| snapshot.old_path(it));
    let relative = |pattern: &String| match Path::new(pattern) {
        path if path.is_absolute() => name(&files::relative(path)),
        _ => pattern.clone(),
    };
    let excluded: Vec<String> = options.excluded.iter().map(relative).collect();
    new.take_fingerprints();
    let mut old = inside(&snapshot.working_directory()?, || {
        let mut reader = Reader::new(request, &paths, &excluded, &helm)?;
        reader.values = values.overridden_by(settings, request);
        reader.compare(new, options);
        reader.finish()
    })?;
    forget_scratch(&mut old);
    let borrowed: Vec<&str> = snapshot.borrowed.iter().map(String::as_str).collect();
    if !borrowed.is_empty() {
        new.notes.push(texts::untracked(&some_of(&borrowed, reader::PATHS_MAX)));
    }
    Ok(old)
}

/// Returns the commit's path for one under `values` in `orrery.yaml`, or else the work tree's if
/// git does not track the file.
fn old_values(path: &Path, snapshot: &mut Snapshot) -> Option<PathBuf> {
    let old = snapshot.old_path(path);
    if old.is_some() || path.is_dir() || snapshot.is_tracked(path) {
        return old;
    }
    snapshot.borrowed.insert(name(path));
    Some(files::absolute(path))
}

/// Returns the values of `-f` and `--set-file` as the commit has them.
fn old_recipe(request: &Request, new: &Recipe, snapshot: &mut Snapshot) -> Result<Recipe, String> {
    let mut old = new.clone();
    let paths = new.values.iter().map(|it| PathBuf::from(&it.name));
    let sources = old.values.iter_mut().chain(&mut old.set_files);
    for (source, path) in sources.zip(paths.chain(request.set_files.iter().cloned())) {
        match snapshot.old_path(&path) {
            Some(path) => source.text = files::raw(&snapshot.copy_of(&path))?.text,
            None if snapshot.is_tracked(&path) => source.text.clear(),
            None => _ = snapshot.borrowed.insert(name(&path)),
        }
    }
    Ok(old)
}

/// Takes the temporary folder's name out of the recipes, so that no run depends on it.
fn forget_scratch(old: &mut Repository) {
    for unit in &mut old.units {
        let mut moved = None;
        for recipe in unit.sources.iter_mut().filter_map(|it| it.recipe.as_mut()) {
            let copy = || {
                let working_directory = files::working_directory();
                Arc::new(Recipe { working_directory, ..Recipe::clone(recipe) })
            };
            *recipe = moved.get_or_insert_with(copy).clone();
        }
    }
}
