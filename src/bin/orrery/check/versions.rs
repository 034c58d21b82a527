//! Reads the old version of `--from` or `--since` beside the new one.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::context::Context;
use super::files::{self, name};
use super::flags::{Flags, text};
use super::git::Commit;
use super::repository::{self, Reader};
use super::scratch::inside;
use super::snapshot::Snapshot;
use clap::Args;
use orrery_i18n::stress::{since as texts, some_of};
use orrery_stress::{Options, Recipe, Repository};

#[derive(Args)]
#[command(next_help_heading = "Change")]
pub(super) struct OldFlags {
    /// Test the change from this old version, which is any kind of PATH or a dump; repeatable
    #[arg(long, value_name = "OLD", group = "old_version")]
    #[arg(conflicts_with_all = ["fix", "diff"])]
    pub from: Vec<PathBuf>,
    /// Test the change from this commit to the work tree
    #[arg(long, value_name = "GIT_REF", value_parser = text(), group = "old_version")]
    #[arg(conflicts_with_all = ["fix", "diff"])]
    pub since: Option<String>,
    /// Keep the objects that the new version lacks, as a plain kubectl apply does
    #[arg(long, requires = "old_version")]
    pub no_prune: bool,
    /// Test each named file with the unit that deploys it; --since implies this
    #[arg(long, conflicts_with = "from")]
    pub in_context: bool,
}

impl OldFlags {
    pub(super) fn is_given(&self) -> bool {
        self.since.is_some() || !self.from.is_empty()
    }
}

/// Reads the paths, and their old version if the flags name one.
pub(super) fn read(flags: &Flags, options: &Options, helm: &Recipe) -> Result<Repository, String> {
    if let Some(row) = options.disruptions.iter().find(|it| it.is_of_change())
        && !flags.old.is_given()
    {
        return Err(format!("{} needs an old version; add --from or --since", row.name()));
    }
    if let Some(context) = Context::of(flags) {
        let root = std::slice::from_ref(&context.root);
        let mut reader = Reader::new(flags, root, &options.excluded, helm)?;
        reader.leave_out_others(&context);
        if let Some(repository) = context.narrow(with_old(reader, options)?) {
            return Ok(repository);
        }
    }
    with_old(Reader::new(flags, &flags.paths, &options.excluded, helm)?, options)
}

fn with_old(mut new: Reader<'_>, options: &Options) -> Result<Repository, String> {
    let flags = new.flags;
    let mut old = None;
    if let Some(reference) = &flags.old.since {
        new.check_helm_flags()?;
        old = Some(read_commit(reference, &mut new, options)?);
    } else if flags.old.is_given() {
        let all = flags.paths.iter().chain(&flags.old.from).chain(&flags.helm.values);
        if all.filter(|it| files::is_stdin(it)).count() > 1 {
            return Err("only one version or file of values can come from standard input".into());
        }
        let reader = Reader::new(flags, &flags.old.from, &options.excluded, new.helm);
        let mut reader = reader.map_err(|error| format!("--from {error}"))?;
        reader.values = flags.config.values_from(new.paths, &flags.old.from);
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
    repository::add_profiles(&mut repository, flags)?;
    Ok(repository)
}

fn read_commit(
    reference: &str,
    new: &mut Reader<'_>,
    options: &Options,
) -> Result<Repository, String> {
    let flags = new.flags;
    if new.paths.iter().any(|it| files::is_stdin(it)) {
        return Err("--since cannot find an old version of standard input; use --from OLD".into());
    }
    let commit = Commit::find(new.paths.first().map_or(Path::new("."), |it| it), reference)?;
    let values = new.helm.values.iter().map(|it| PathBuf::from(&it.name));
    let values = values.chain(new.values.files().chain(&flags.config.file).cloned());
    let named: Vec<PathBuf> =
        values.chain(flags.helm.set_file_paths()).chain(flags.paths.iter().cloned()).collect();
    let mut snapshot = Snapshot::new(commit, &named)?;
    if let Some(path) = new.paths.iter().find(|it| !snapshot.covers(it)) {
        return Err(format!(
            "--since needs all paths in one Git repository, unlike {}",
            name(path)
        ));
    }
    let paths: Vec<PathBuf> = new.paths.iter().filter_map(|it| snapshot.old_path(it)).collect();
    let helm = old_recipe(flags, new.helm, &mut snapshot)?;
    let values = new.values.moved(|path| old_values(path, &mut snapshot));
    let settings = flags.config.file.as_ref().and_then(|it| snapshot.old_path(it));
    let relative = |pattern: &String| match Path::new(pattern) {
        path if path.is_absolute() => name(&files::relative(path)),
        _ => pattern.clone(),
    };
    let excluded: Vec<String> = options.excluded.iter().map(relative).collect();
    new.take_fingerprints();
    let mut old = inside(&snapshot.working_directory()?, || {
        let mut reader = Reader::new(flags, &paths, &excluded, &helm)?;
        reader.values = values.overridden_by(settings);
        reader.compare(new, options);
        reader.finish()
    })?;
    forget_scratch(&mut old);
    let borrowed: Vec<&str> = snapshot.borrowed.iter().map(String::as_str).collect();
    if !borrowed.is_empty() {
        new.notes.push(texts::untracked(&some_of(&borrowed, repository::PATHS_MAX)));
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
fn old_recipe(flags: &Flags, new: &Recipe, snapshot: &mut Snapshot) -> Result<Recipe, String> {
    let mut old = new.clone();
    let paths = new.values.iter().map(|it| PathBuf::from(&it.name));
    let sources = old.values.iter_mut().chain(&mut old.set_files);
    for (source, path) in sources.zip(paths.chain(flags.helm.set_file_paths())) {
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
