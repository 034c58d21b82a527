//! Prints a report in the chosen format, and writes its SARIF file.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use clap::Args;
use orrery_output::{TextStyle, run_name, styled_text};
use orrery_stress::{Excerpt, Lang, Report};

use super::flags::{FailOn, Flags, Format};
use orrery_repository::files;
use orrery_repository::platform::{Platform, shell_word};

#[derive(Args)]
pub(super) struct OutputFlags {
    /// Add the details of fragile findings, every run, the assumptions and what is not covered to
    /// the text
    #[arg(short, long, help_heading = "Output")]
    verbose: bool,
    /// Also write the report to this file, as SARIF
    #[arg(long, value_name = "FILE", conflicts_with = "link", help_heading = "Output")]
    sarif_file: Option<PathBuf>,
}

/// Returns whether a report of this many workloads has the proposals for fragile ones.
pub(super) fn shows_fragile_proposals(flags: &Flags, workloads: usize) -> bool {
    let is_only_text = flags.output == Format::Text && flags.report.sarif_file.is_none();
    let is_brief = is_only_text || flags.fail_on == FailOn::Broken;
    flags.report.verbose || !is_brief || !orrery_output::is_folded(workloads, flags.old.is_given())
}

/// Prints a report. `links` has the links of runs, by their names.
pub(super) fn print(
    report: &Report,
    flags: &Flags,
    links: &BTreeMap<String, String>,
) -> Result<(), String> {
    let worst = |at: usize| run_name(report, &report.findings[at]);
    let as_link = |at: usize| links.get(&worst(at)).cloned();
    let as_flag = |at: usize| Some(format!("add --link {}", shell_word(&worst(at))));
    let style = TextStyle { is_verbose: flags.report.verbose, snippet };
    let output = match flags.output {
        Format::Text => styled_text(report, Lang::En, &as_flag, style),
        Format::Markdown => orrery_output::markdown(report, Lang::En, &as_link),
        Format::Json => orrery_output::json(report, &as_link),
        Format::Sarif => sarif(report.clone()),
    };
    print!("{output}");
    let Some(path) = &flags.report.sarif_file else { return Ok(()) };
    fs::write(path, sarif(report.clone()))
        .map_err(|error| format!("cannot write {}: {error}", path.display()))
}

/// Draws source lines with their numbers, and underlines the last.
fn snippet(excerpt: &Excerpt) -> String {
    let source = excerpt.lines.join("\n");
    let length = excerpt.lines.last().map_or(0, |it| it.trim_start().len());
    let field = AnnotationKind::Primary.span(source.len() - length..source.len());
    let lines = Snippet::source(&source).line_start(excerpt.first_line as usize).fold(false);
    Renderer::plain().render(&[Group::with_level(Level::ERROR).element(lines.annotation(field))])
}

/// Formats a report as SARIF, whose paths start at the root of the repository.
fn sarif(mut report: Report) -> String {
    let here = files::identity(Path::new("."));
    let root = here.ancestors().find(|it| it.join(".git").exists()).unwrap_or(&here);
    let from_root = |path: &Path| {
        let real = files::identity(&here.join(path));
        let name = real.strip_prefix(root).unwrap_or(&real).to_string_lossy();
        Platform::HOST.uri_path(name.trim_start_matches(r"\\?\"))
    };
    let reads_stdin = report.findings.iter().any(|it| it.file == "stdin");
    if reads_stdin {
        eprintln!("warning: code scanning cannot annotate standard input; check a file instead");
    }
    for finding in report.findings.iter_mut().filter(|it| it.file != "stdin") {
        let path = Path::new(&finding.file);
        // The archive of a packed chart stands for its templates.
        let archive = path.ancestors().skip(1).find(|it| it.is_file());
        finding.is_rendered |= archive.is_some();
        finding.file = from_root(archive.unwrap_or(path));
        if let Some(proposal) = &mut finding.proposal {
            proposal.file = from_root(Path::new(&proposal.file));
        }
    }
    orrery_output::sarif(&report, Lang::En)
}
