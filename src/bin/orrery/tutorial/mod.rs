//! `orrery tutorial check`: runs the code blocks of Markdown files as a reader's page does, and
//! plays labs.
//!
//! Invariant: a block passes only if it ran, and a file only if it has such a block.

mod dialects;
pub(crate) mod lab;
mod markdown;
mod report;
mod setup;
mod supplies;

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use clap::Args;
use orrery_repository::author_files::AuthorFiles;
use orrery_tutorial::runner::{Checker, Supplies, setup_of};
use orrery_tutorial::{Kind, Marks, kind};
use orrery_view::tutorial::{Block, Folder, LISTED_MAX, TEXT_BYTES_MAX, TutorialPage};

use crate::{CommandResult, read_text};
use markdown::Document;
use report::Report;
use supplies::Download;

/// Run the code blocks of tutorials, and name each one that fails or is not simulated
#[derive(Args)]
pub(crate) struct Flags {
    /// Markdown files, or the folders of labs that have an index.json
    #[arg(value_name = "FILE", required = true)]
    pages: Vec<PathBuf>,
    /// A script that sets up the cluster, as data-setup does in a page
    #[arg(long, value_name = "FILE")]
    setup: Option<PathBuf>,
    /// Keep one cluster from file to file, as data-course does
    #[arg(long)]
    course: bool,
    /// Copy the text files below DIR to the terminal's working directory
    #[arg(long, value_name = "DIR")]
    files: Option<PathBuf>,
    /// Answer URL with a file, or the addresses below URL with a directory; repeatable
    #[arg(long, value_name = "URL=PATH", value_parser = Download::parse)]
    download: Vec<Download>,
    /// Write the remedies that the check took as a set-up script
    #[arg(long, value_name = "FILE")]
    write_setup: Option<PathBuf>,
    /// Print each command with its output
    #[arg(short, long)]
    verbose: bool,
}

/// Checks every file, also after one that cannot be checked.
pub(crate) fn check(flags: &Flags) -> CommandResult {
    let setup = flags.setup.as_deref().map(read_text).transpose()?.unwrap_or_default();
    let files = flags.files.as_deref().map(supplies::file_directives).transpose()?;
    let mut check = Check {
        flags,
        setup,
        files: files.unwrap_or_default(),
        course: None,
        taken: setup::Taken::default(),
    };
    let mut all_pass = true;
    let mut errors = Vec::new();
    for path in &flags.pages {
        match check.file(path) {
            Ok(passes) => all_pass &= passes,
            Err(error) if errors.contains(&error) => {}
            Err(error) => errors.push(error),
        }
    }
    if let Some(path) = &flags.write_setup {
        let written = std::fs::write(path, check.taken.script(&check.setup));
        errors.extend(written.err().map(|error| format!("{}: {error}", path.display())));
    }
    if errors.is_empty() { Ok(all_pass) } else { Err(errors.join("\n")) }
}

struct Check<'a> {
    flags: &'a Flags,
    /// The script of `--setup`.
    setup: String,
    /// The directives that write `--files`.
    files: String,
    /// The cluster of the previous file, with `--course`.
    course: Option<Cluster>,
    taken: setup::Taken,
}

struct Cluster {
    checker: Checker,
    setup: String,
}

impl Check<'_> {
    fn file(&mut self, path: &Path) -> CommandResult {
        if let Some(index) = lab::index_at(path) {
            return lab::check(&index, self.flags);
        }
        let text = read_text(path)?;
        let id = path.display().to_string();
        if text.len() > TEXT_BYTES_MAX {
            return Err(format!("{id}: a page can have at most {} MiB", TEXT_BYTES_MAX >> 20));
        }
        let document = markdown::read(&text);
        validate(&id, &document)?;
        let around = AuthorFiles::around(path, LISTED_MAX);
        let files = around.as_ref().map(|it| Folder {
            path: it.folder.clone(),
            listing: Some(it.paths.clone()),
            may_list: false,
        });
        let blocks = document.blocks.clone();
        let page = TutorialPage { id, setup: self.setup.clone(), blocks, files, source: None };
        page.excess().map_or(Ok(()), |limit| Err(format!("{}: {limit}", page.id)))?;
        let mut cluster = self.cluster_for(&page, &document)?;
        let missing = RefCell::new(Vec::new());
        let answered = RefCell::new(Vec::new());
        let read = |path: &str| supplies::read(around.as_ref()?, path);
        let download = |url: &str| {
            supplies::download(&self.flags.download, url).or_else(|| {
                let path = supplies::path_in_repository(url)?;
                read(&path).inspect(|_| answered.borrow_mut().push((url.to_owned(), path)))
            })
        };
        let report_missing = |url: &str| missing.borrow_mut().push(url.to_owned());
        let supplies =
            Supplies { download: &download, read: &read, report_missing: &report_missing };
        let mut results = cluster.checker.run_page(&page, &supplies);
        for (at, block) in page.blocks.iter().enumerate() {
            if is_runnable(block) && Marks::parse(&block.marks).separate {
                let blocks = vec![Block { marks: String::new(), ..block.clone() }];
                let alone = TutorialPage { blocks, ..TutorialPage::default() };
                let mut checker = Checker::new("").map_err(|error| error.to_string())?;
                for mut result in checker.run_page(&alone, &supplies) {
                    result.block = at;
                    results.push(result);
                }
            }
        }
        self.taken.add(&results, &read);
        let left_out = cluster.checker.files_left_out();
        self.course = self.flags.course.then_some(cluster);
        let report = Report {
            file: &page.id,
            missing_downloads: missing.into_inner(),
            own_downloads: answered.into_inner(),
            is_verbose: self.flags.verbose,
        };
        if let Some(message) = &left_out {
            println!("{}: {message}", page.id);
        }
        Ok(report.print(&document, &results) && left_out.is_none())
    }

    fn cluster_for(&mut self, page: &TutorialPage, document: &Document) -> Result<Cluster, String> {
        let setup = setup_of(page);
        if self.course.as_ref().is_some_and(|cluster| cluster.setup != setup)
            && let Some((_, line)) = setup_blocks(document).next()
        {
            let message = "this set-up differs from the one that started the course's cluster";
            return Err(format!("{}:{line}: {message}", page.id));
        }
        if let Some(cluster) = self.course.take() {
            return Ok(cluster);
        }
        let checker = Checker::new(&format!("{setup}{}", self.files)).map_err(|error| {
            format!("{}: {}", self.setup_position(&page.id, document, error.line), error.message)
        })?;
        Ok(Cluster { checker, setup })
    }

    /// Returns the `FILE:LINE` from which a line of the joined set-up comes.
    fn setup_position(&self, file: &str, document: &Document, mut line: usize) -> String {
        let len = |text: &str| text.trim_end().lines().count();
        if let Some(path) = self.flags.setup.as_ref().filter(|_| line <= len(&self.setup)) {
            return format!("{}:{line}", path.display());
        }
        line -= len(&self.setup);
        for (block, start) in setup_blocks(document) {
            if line <= len(&block.text) {
                return format!("{file}:{}", start + line - 1);
            }
            line -= len(&block.text);
        }
        "--files".to_owned()
    }
}

fn setup_blocks(document: &Document) -> impl Iterator<Item = (&Block, &usize)> {
    document.blocks.iter().zip(&document.lines).filter(|(block, _)| kind(block) == Kind::Setup)
}

fn is_runnable(block: &Block) -> bool {
    matches!(kind(block), Kind::File | Kind::Shell)
}

fn validate(file: &str, document: &Document) -> Result<(), String> {
    for (block, line) in document.blocks.iter().zip(&document.lines) {
        if let Some(mark) = Marks::parse(&block.marks).unknown.first() {
            let known = "skip, fails, separate, setup, stop, exec, interrupt, optional, file=NAME, \
                         on=NODE, terminal=NUMBER and wait=DURATION (at most 10m)";
            return Err(format!("{file}:{line}: unknown mark {mark:?}; the marks are {known}"));
        }
    }
    match document.blocks.iter().any(is_runnable) {
        true => Ok(()),
        false => Err(format!("{file}: the file has no block that can run")),
    }
}
