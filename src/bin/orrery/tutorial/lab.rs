//! Plays a lab of Killercoda or Katacoda, and prints why it has not run whole.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use orrery_i18n::Lang;
use orrery_repository::author_files::AuthorFiles;
use orrery_tutorial::lab::{Lab, Loader, Part};
use orrery_tutorial::runner::{
    Checker, CommandReport, Notice, Outcome, PartReport, Shortfall, Supplies,
};
use orrery_view::tutorial::{LISTED_MAX, LISTING};

use super::{Flags, supplies};
use crate::CommandResult;

const INDEX: &str = "index.json";
/// How many of the last lines of output accompany a problem, without `--verbose`.
const OUTPUT_LINES: usize = 10;

/// Returns the index of the lab that an argument names, if it is a folder or an index.
pub(crate) fn index_at(path: &Path) -> Option<PathBuf> {
    if path.is_dir() {
        return Some(path.join(INDEX));
    }
    path.file_name().is_some_and(|name| name == INDEX).then(|| path.to_owned())
}

/// Reads the lab of an index, and returns it with the files of its repository.
pub(crate) fn read(index: &Path) -> Result<(Lab, AuthorFiles), String> {
    let name = name_of(index);
    let files = AuthorFiles::around(index, LISTED_MAX);
    let files = files.ok_or_else(|| format!("{name}: the folder has no {INDEX}"))?;
    Ok((load(&files).map_err(|error| format!("{name}: {error}"))?, files))
}

fn name_of(index: &Path) -> String {
    index.parent().unwrap_or(index).display().to_string()
}

pub(super) fn check(index: &Path, flags: &Flags) -> CommandResult {
    let name = name_of(index);
    let (lab, files) = read(index)?;
    let lab = Arc::new(lab);
    let read = |path: &str| supplies::read(&files, path);
    let download = |url: &str| {
        supplies::download(&flags.download, url)
            .or_else(|| read(&supplies::path_in_repository(url)?))
    };
    let supplies = Supplies { download: &download, read: &read, report_missing: &|_| {} };
    let mut checker = Checker::new(lab.setup()).map_err(|error| format!("{name}: {error}"))?;
    let reports = checker.play_lab(&lab, &supplies);
    for note in &lab.notes {
        println!("{name}: warning: {}", note[Lang::En]);
    }
    for (part, report) in lab.parts.iter().zip(&reports) {
        let file = if part.path.is_empty() { INDEX } else { &part.path };
        let file = file.strip_prefix(&format!("{}/", files.folder)).unwrap_or(file);
        let path = index.with_file_name(file).display().to_string();
        Printer { path, is_verbose: flags.verbose }.part(part, report);
    }
    let shortfall = shortfall(&lab, &reports);
    println!("{name}: {}; {}", shortfall.map_or("ran whole", words), counts(&reports));
    Ok(shortfall.is_none())
}

fn load(files: &AuthorFiles) -> Result<Lab, String> {
    let mut loader = Loader::new(&files.folder);
    loop {
        if let Some(lab) = loader.load().map_err(|[english, _]| english)? {
            return Ok(lab);
        }
        for path in loader.wanted() {
            let listing = (path == LISTING).then(|| files.paths.join("\n"));
            loader.supply(&path, listing.or_else(|| supplies::read(files, &path)));
        }
    }
}

/// Returns the first reason why a lab has not run whole, because later ones may follow from it.
fn shortfall(lab: &Lab, reports: &[PartReport]) -> Option<Shortfall> {
    let is_idle = reports.iter().all(|it| it.check.is_none() && it.commands().next().is_none());
    let first = reports.iter().find_map(PartReport::shortfall);
    first
        .or(lab.is_incomplete.then_some(Shortfall::Failed))
        .or(is_idle.then_some(Shortfall::NeedsReader))
}

const fn words(shortfall: Shortfall) -> &'static str {
    match shortfall {
        Shortfall::NeedsInternet => "needs the internet",
        Shortfall::NotSimulated => "not simulated",
        Shortfall::NeedsReader => "needs the reader",
        Shortfall::Failed => "failed",
    }
}

fn counts(reports: &[PartReport]) -> String {
    let checks = reports.iter().filter(|it| it.check.is_some()).count();
    let passed = || reports.iter().filter(|it| it.check.as_ref().is_some_and(|it| it.is_clean()));
    let early = passed().filter(|it| it.passed_before).count();
    let refused = reports.iter().any(PartReport::has_refusal);
    format!(
        "{} of {checks} checks passed, {early} of them before their step; {} was refused",
        passed().count(),
        if refused { "something" } else { "nothing" }
    )
}

struct Printer {
    /// The file of the part's text.
    path: String,
    is_verbose: bool,
}

impl Printer {
    fn part(&self, part: &Part, report: &PartReport) {
        if let Some(setup) = report.setup.as_ref().filter(|it| !it.is_clean()) {
            self.notice(&setup.as_setup());
        }
        let is_solved = report.check.as_ref().is_some_and(|it| it.is_clean());
        for block in &report.blocks {
            for command in &block.commands {
                self.command(part.markup.blocks[block.block].line, command, is_solved);
            }
        }
        match &report.check {
            Some(_) if is_solved && report.passed_before => {
                println!("{}: warning: the check passes before the step is done", self.path);
            }
            Some(check) if !is_solved && !report.has_solution && check.refusal.is_none() => {
                println!("{}: needs the reader: the step has no solution that can run", self.path);
            }
            Some(check) if !is_solved || self.is_verbose => self.notice(&check.as_check()),
            _ => {}
        }
    }

    fn notice(&self, notice: &Notice) {
        println!("{}: {}", self.path, notice.sentence[Lang::En]);
        self.output(&notice.output);
        notice.diagnosis.iter().for_each(|it| println!("    {}", it[Lang::En]));
    }

    fn command(&self, start: usize, command: &CommandReport, is_solved: bool) {
        let verdict = match (Shortfall::of_command(command), command.outcome) {
            (None, _) if !self.is_verbose => return,
            (None, _) => "ok".to_owned(),
            (Some(Shortfall::Failed), Outcome::Failed(code)) => format!("exit code {code}"),
            (Some(Shortfall::Failed), Outcome::TimedOut) => "did not end".to_owned(),
            (Some(shortfall), _) => words(shortfall).to_owned(),
        };
        let level = if is_solved && verdict != "ok" { "warning: " } else { "" };
        let first = command.text.lines().next().unwrap_or("(save the file)");
        println!("{}:{}: {level}{verdict}: {first}", self.path, start + command.line);
        self.output(&command.output);
    }

    fn output(&self, text: &str) {
        let hidden =
            if self.is_verbose { 0 } else { text.lines().count().saturating_sub(OUTPUT_LINES) };
        text.lines().skip(hidden).for_each(|line| println!("    {line}"));
    }
}
