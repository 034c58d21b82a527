//! `--fix` and `--diff`: apply the proposals that need no knowledge of the program to each `file`.

mod budgets;
mod file;

use std::path::Path;

use super::flags::Flags;
use super::{outcome, play, printable, versions};
use budgets::Budgets;
use clap::Args;
use file::{Original, Update};
use orrery_finding_texts::stress::fix as texts;
use orrery_repository::files;
use orrery_stress::fix::{self, FileId, Fixes, Note};
use orrery_stress::{Lang, Options, Recipe, Source, Suite};

#[derive(Args)]
pub(super) struct FixFlags {
    /// Write the proposed preStop sleeps, grace periods, budgets and spreads into plain manifests
    #[arg(long, conflicts_with = "link", help_heading = "Fixing")]
    pub fix: bool,
    /// Print what --fix would change as a patch for git apply, in place of the report
    #[arg(long, conflicts_with_all = ["fix", "link", "output", "sarif_file"])]
    #[arg(help_heading = "Fixing")]
    pub diff: bool,
}

/// Replaces the files, and says what it has changed and what it has left.
pub(super) fn write(flags: &Flags, options: &Options, helm: &Recipe) -> Result<(), String> {
    let (fixes, updates) = find(flags, options, helm)?;
    file::replace_all(&updates)?;
    explain(&fixes, "Fixed");
    Ok(())
}

/// Prints the patch. Returns what a check of the unchanged files returns.
pub(super) fn diff(flags: &Flags, options: &Options, helm: &Recipe) -> crate::CommandResult {
    let (fixes, updates) = find(flags, options, helm)?;
    let here = files::identity(Path::new("."));
    // Git takes no path that leaves the folder in which it runs.
    let has_all = |folder: &&Path| updates.iter().all(|it| it.path.starts_with(folder));
    let around = updates.iter().take(1).flat_map(|it| it.path.ancestors().skip(1));
    let root = [&*here].into_iter().chain(around).find(has_all).unwrap_or(&here);
    updates.iter().for_each(|it| crate::print::print_bytes(&it.patch(root)));
    explain(&fixes, "Would fix");
    if root != here {
        say(&format!("Apply the patch in {}.", root.display()));
    }
    fixes.report.not_tested.iter().for_each(|it| say(&format!("Not tested: {it}")));
    outcome(&fixes.report, flags.fail_on)
}

fn find(flags: &Flags, options: &Options, helm: &Recipe) -> Result<(Fixes, Vec<Update>), String> {
    // A pipe can be neither written nor read again.
    let is_pipe = |it: &Path| files::is_stdin(it) || it.exists() && !it.is_file() && !it.is_dir();
    if flags.paths.iter().any(|it| is_pipe(it)) {
        return Err("--fix and --diff need files; save the piped manifests to one".to_owned());
    }
    let repository = versions::read(flags, options, helm)?;
    let mut options = options.clone();
    // Fixing searches only for the changes that it may apply.
    options.proposes = false;
    let mut budgets = Budgets::outside(&repository);
    let suite = Suite::new(repository, options).map_err(printable)?;
    let mut originals: Vec<Original> = Vec::new();
    let mut identify = |source: &Source| -> FileId {
        let original = Original::of(source)?;
        if flags.fix.fix && original.is_read_only {
            return Err(texts::READ_ONLY);
        }
        let known = originals.iter().position(|it| it.path == original.path);
        Ok(known.unwrap_or_else(|| {
            originals.push(original);
            originals.len() - 1
        }))
    };
    let fixes = fix::run(
        suite,
        Lang::En,
        &mut identify,
        &mut |source, workload| budgets.find(source, workload),
        &|test| play(test, flags.threads()),
    );
    let fixes = fixes.map_err(printable)?;
    let updates = fixes.edited.iter().map(|it| originals[it.file].update(&it.text));
    let updates = updates.collect::<Result<_, _>>()?;
    Ok((fixes, updates))
}

fn explain(fixes: &Fixes, verb: &str) {
    let list = |verb: &str, note: &Note| {
        say(&format!("{verb} {} in {}", note.finding, files::name(Path::new(&note.file))));
        say(&format!("  {}", note.text.replace('`', "")));
    };
    for note in &fixes.applied {
        match fixes.left.iter().any(|it| it.finding == note.finding) {
            true => list(&format!("{verb} a part of"), note),
            false => list(verb, note),
        }
    }
    fixes.left.iter().for_each(|it| list("Left", it));
    if fixes.applied.is_empty() {
        say("Orrery has no change to apply.");
    }
    say("");
}

fn say(line: &str) {
    eprintln!("{}", line.replace(char::is_control, " "));
}
