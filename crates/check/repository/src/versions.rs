//! Reads the old version of `--from` or `--since` beside the new one.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::Request;
use super::context::Context;
use super::declared::{inherit, take_commands};
use super::dependents;
use super::files::{self, identity, name};
use super::git::Commit;
use super::reader::{self, Reader};
use super::scratch::inside;
use super::settings::Settings;
use super::snapshot::Snapshot;
use orrery_finding_texts::stress::{changed_command, since as texts, some_of};
use orrery_load::Repository;
use orrery_report::{Options, Recipe};

/// Reads the paths, and their old version if the request names one.
pub fn read(request: &Request, options: &Options, helm: &Recipe) -> Result<Repository, String> {
    if let Some(context) = Context::of(request) {
        let root = std::slice::from_ref(&context.root);
        let reader = Reader::new(request, root, &options.excluded, helm)?;
        if let Some(repository) = context.narrow(with_old(reader, options, Some(&context))?) {
            return Ok(repository);
        }
    }
    let reader = || Reader::new(request, &request.paths, &options.excluded, helm);
    let mut repository = with_old(reader()?, options, None)?;
    if repository.unchanged > 0 && dependents::may_exist(&repository, options) {
        let mut reader = reader()?;
        reader.reads_unchanged = true;
        // The names of findings must not depend on how much was read.
        repository = Repository { is_partial: true, ..with_old(reader, options, None)? };
    }
    dependents::join(&mut repository, options);
    Ok(repository)
}

fn with_old(
    mut new: Reader<'_>,
    options: &Options,
    context: Option<&Context>,
) -> Result<Repository, String> {
    let request = new.request;
    let mut repository = if let Some(reference) = &request.since {
        with_commit(reference, &mut new, options, context)?
    } else {
        new.declare(&request.settings.units, None)?;
        context.into_iter().for_each(|it| new.leave_out_others(it));
        let old = match request.from.is_empty() {
            true => new.check_helm_flags().map(|()| None)?,
            false => Some(Box::new(read_from(&mut new, options)?)),
        };
        Repository { old, ..new.finish()? }
    };
    let dropped = new.dropped_paths();
    if !dropped.is_empty() {
        let paths: Vec<&str> = dropped.iter().map(String::as_str).collect();
        repository.caveats.push(texts::undeployed(&some_of(&paths, reader::PATHS_MAX)));
    }
    mark_deleted(&mut repository, &dropped);
    reader::add_profiles(&mut repository, request)?;
    Ok(repository)
}

/// Marks the old units whose files are gone or `dropped`. Any other may have become a part of a new
/// one.
fn mark_deleted(new: &mut Repository, dropped: &[String]) {
    let Some(old) = &mut new.old else { return };
    let mut units = std::mem::take(&mut old.units);
    let is_gone = |path: &str| {
        let path = PathBuf::from(name(&Path::new(&new.root).join(old.below_root(path))));
        !path.exists() || dropped.iter().any(|it| path.starts_with(it))
    };
    for unit in &mut units {
        unit.is_deleted = is_gone(&unit.name) || unit.sources.iter().all(|it| is_gone(&it.name));
    }
    old.units = units;
}

/// Returns the path that `--from` has for a new one. Each of its paths stands for one of the new
/// paths, or for the folder of the settings.
fn counterpart(request: &Request, path: &Path) -> Option<PathBuf> {
    let old = &request.from;
    let folder = request.settings.file.as_ref().map(|it| PathBuf::from(name(&it.join(".."))));
    let of_settings = folder.iter().flat_map(|folder| old.iter().map(move |it| (folder, it)));
    let of_paths = request.paths.iter().zip(old).filter(|_| request.paths.len() == old.len());
    of_settings.chain(of_paths).find_map(|(new, old)| {
        let moved = old.join(identity(path).strip_prefix(identity(new)).ok()?);
        Some(PathBuf::from(name(&moved))).filter(|it| it.exists())
    })
}

/// Reads an old version's settings. Invalid ones are passed over, because the change may be the one
/// that corrects them.
fn old_settings(request: &Request, file: Option<PathBuf>) -> Settings {
    file.and_then(|it| (request.read_settings)(&it)).unwrap_or_default()
}

fn read_from(new: &mut Reader<'_>, options: &Options) -> Result<Repository, String> {
    let request = new.request;
    let all = request.paths.iter().chain(&request.from).chain(&request.values_files);
    if all.filter(|it| files::is_stdin(it)).count() > 1 {
        return Err("only one version or file of values can come from standard input".into());
    }
    let reader = Reader::new(request, &request.from, &options.excluded, new.helm);
    let mut reader = reader.map_err(|error| format!("--from {error}"))?;
    let own = old_settings(
        request,
        request.settings.file.as_ref().and_then(|it| counterpart(request, it)),
    );
    let old_path = &mut |path: &Path| counterpart(request, path).or_else(|| Some(path.to_owned()));
    let units = request.settings.units.iter().filter_map(|it| it.moved(old_path)).collect();
    reader.declare(&inherit(own.units, units), Some(new.as_new_version(old_path)))?;
    reader.values = request.settings.values.moved(old_path).overridden_by(own.values);
    new.check_helm_flags().or(reader.check_helm_flags())?;
    new.take_fingerprints();
    reader.compare(new, options);
    let version = reader.finish()?;
    // That is what a failed command leaves in a pipe.
    let is_blank =
        version.units.iter().flat_map(|it| &it.sources).all(|it| it.text.trim().is_empty());
    if is_blank && version.unread.is_empty() && version.unchanged == 0 {
        return Err("--from names no manifest, so there is no change to test".into());
    }
    Ok(version)
}

fn with_commit(
    reference: &str,
    new: &mut Reader<'_>,
    options: &Options,
    context: Option<&Context>,
) -> Result<Repository, String> {
    let request = new.request;
    if new.paths.iter().any(|it| files::is_stdin(it)) {
        return Err("--since cannot find an old version of standard input; use --from OLD".into());
    }
    let commit = Commit::find(new.paths.first().map_or(Path::new("."), |it| it), reference)?;
    let base = commit.merge_base();
    let caveats = Vec::from_iter(base.is_none().then(|| texts::no_merge_base(reference)));
    let values = new.helm.values.iter().map(|it| PathBuf::from(&it.name));
    let values = values.chain(new.values.files().chain(&request.settings.file).cloned());
    let named: Vec<PathBuf> = values
        .chain(request.set_files.iter().cloned())
        .chain(request.paths.iter().cloned())
        .collect();
    let mut snapshot = Snapshot::new(base.unwrap_or(commit), &named, request.allows_commands)?;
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
    let old_folder = snapshot.working_directory()?;
    let own = inside(&old_folder, || Ok(old_settings(request, settings)))?;
    let mut units = request.settings.units.clone();
    for unit in take_commands(&mut units, &own.units) {
        if new.is_in_scope(&unit.path) {
            new.unread.push(changed_command(&unit.label()));
        }
    }
    // To delete its values is to delete an environment.
    let is_deleted = |path: &PathBuf| !path.exists() && snapshot.old_path(path).is_some();
    let mut present = units.clone();
    present.retain(|it| !it.values.last().is_some_and(is_deleted));
    new.declare(&present, None)?;
    new.check_helm_flags()?;
    context.into_iter().for_each(|it| new.leave_out_others(it));
    let old_path = &mut |path: &Path| old_values(path, &mut snapshot);
    let units = inherit(own.units, units.iter().filter_map(|it| it.moved(old_path)).collect());
    let new_version = new.as_new_version(old_path);
    let relative = |pattern: &String| match Path::new(pattern) {
        path if path.is_absolute() => name(&files::relative(path)),
        _ => pattern.clone(),
    };
    let excluded: Vec<String> = options.excluded.iter().map(relative).collect();
    new.take_fingerprints();
    let (mut old, old_inputs) = inside(&old_folder, || {
        let mut reader = Reader::new(request, &paths, &excluded, &helm)?;
        reader.values = values.overridden_by(own.values);
        reader.declare(&units, Some(new_version))?;
        reader.compare(new, options);
        Ok((reader.finish()?, reader.inputs))
    })?;
    forget_scratch(&mut old);
    let borrowed: Vec<&str> = snapshot.borrowed.iter().map(String::as_str).collect();
    if !borrowed.is_empty() {
        new.notes.push(texts::untracked(&some_of(&borrowed, reader::PATHS_MAX)));
    }
    let mut repository = Repository { old: Some(Box::new(old)), caveats, ..new.finish()? };
    repository.caveats.extend(new.listed_changes(&snapshot, &own.excluded));
    repository.unread.extend(new.unread_changes(&snapshot, &old_inputs, context));
    Ok(repository)
}

/// Returns the commit's path for one under `values` in `orrery.yaml`, or else the work tree's if
/// git does not track the file.
fn old_values(path: &Path, snapshot: &mut Snapshot) -> Option<PathBuf> {
    let old = snapshot.old_path(path);
    if old.is_some() || !path.is_file() || snapshot.is_tracked(path) {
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
