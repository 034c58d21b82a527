//! The editor's diagnostics, fixes and completions.

mod applied;
mod dry_run;
pub(crate) mod files;
mod preview;
mod review;
mod server;

use smol_str::{SmolStr, format_smolstr};

use orrery_manifest as manifest;
use orrery_repair::{Finding, Fix, InText, TextFinding};
use orrery_view::editor::{Caret, Diagnostic, Severity, Suggestion, Suggestions};
use orrery_view::review::FixView;

pub(crate) use applied::AppliedFiles;
pub(crate) use review::Reviewer;

/// Maximum number of diagnostics reported.
const DIAGNOSTICS_MAX: usize = 100;

/// Returns the errors and warnings of a script or a Markdown lesson; `None` for any other file.
fn check_lesson(file: &str, text: &str) -> Option<Vec<Diagnostic>> {
    let script = orrery_view::library::script_of(file, text)?;
    let diagnostic = |(error, severity): (orrery_scenario::ScriptError, Severity)| {
        let from = Caret { line: error.line as u32, col: error.column as u32 };
        let message = SmolStr::from(error.message);
        let to = Caret { col: u32::from(u16::MAX), ..from };
        let message = [message.clone(), message];
        Diagnostic { from, to, severity, message, original: String::new(), fixes: Vec::new() }
    };
    let errors = orrery_scenario::Script::parse(&script).1.into_iter();
    let errors = errors.map(|it| (it, Severity::Error));
    let warnings = orrery_scenario::text_warnings(&script).into_iter();
    let warnings = warnings.map(|it| (it, Severity::Warning));
    Some(errors.chain(warnings).take(DIAGNOSTICS_MAX).map(diagnostic).collect())
}

const fn caret(at: manifest::Pos) -> Caret {
    Caret { line: at.line, col: at.column }
}

/// Returns the completions at a caret position.
pub(crate) fn suggest(text: &str, at: Caret) -> Option<Suggestions> {
    let found = manifest::complete(text, manifest::Pos { line: at.line, column: at.col })?;
    let items = found.items.iter().map(suggestion).collect();
    Some(Suggestions { column: found.span.from.column, items })
}

fn suggestion(item: &manifest::Completion) -> Suggestion {
    let (detail, nests) = match &item.kind {
        manifest::CompletionKind::Field { ty, nests, .. } => (ty.as_str(), Some(*nests)),
        manifest::CompletionKind::Kind(version) => (version.as_str(), None),
        manifest::CompletionKind::Value | manifest::CompletionKind::ApiVersion => ("", None),
    };
    // A key is completed with its colon, plus a space if its value goes on the same line.
    let end = nests.map_or("", |nests| if nests { ":" } else { ": " });
    let text = format_smolstr!("{}{end}", item.label);
    Suggestion { label: item.label.as_str().into(), text, detail: detail.into() }
}

fn diagnostic(finding: &Finding) -> Diagnostic {
    let fix = |fix: &Fix| FixView {
        label: fix.label.clone(),
        is_certain: fix.is_certain,
        fields: fix.fields.iter().map(|it| (it.name.clone(), it.value.clone())).collect(),
    };
    let from = caret(finding.at.span.from);
    Diagnostic {
        from,
        to: caret(finding.at.span.to).max(from),
        severity: match finding.severity {
            orrery_report::Severity::Error => Severity::Error,
            orrery_report::Severity::Warning => Severity::Warning,
            _ => Severity::Note,
        },
        message: finding.sentence().map(SmolStr::from),
        original: finding.at.original.clone(),
        fixes: finding.fixes.iter().map(fix).collect(),
    }
}

/// Returns an error that has no fix.
fn error(span: manifest::Span, sentence: &orrery_i18n::Message) -> Finding {
    Finding::error(InText { is_unabridged: true, ..span.into() }, sentence.clone())
}

/// Converts a problem of an image profile or of an `orrery.sim/` annotation.
fn profile_finding(found: &manifest::Diagnostic) -> Finding {
    let severity = match found.severity {
        manifest::Severity::Error => orrery_report::Severity::Error,
        manifest::Severity::Warning => orrery_report::Severity::Warning,
        manifest::Severity::Hint => orrery_report::Severity::Info,
    };
    let issue = found.issue.to_string();
    let sentence = match &found.hint {
        Some(manifest::Hint::DidYouMean(name)) => {
            orrery_i18n::editor::issue_with_guess(&issue, &orrery_api::quote(name))
        }
        Some(hint) => orrery_i18n::editor::issue(&format!("{issue} ({hint})")),
        None => orrery_i18n::editor::issue(&issue),
    };
    Finding { severity, ..error(found.span, &sentence) }
}
