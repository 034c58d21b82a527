//! Manifest diagnostics and completion for the editor.

use std::collections::BTreeSet;

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use super::hints::korean_artifact;
use orrery_api::{Collection, Value, quote};
use orrery_i18n::josa::Josa;
use orrery_manifest as manifest;
use orrery_manifest::artifacts::{self, Artifact, Found};
use orrery_scenario::{diagnose_profile, user_file};
use orrery_sim::SharedSort;
use orrery_view::editor::{Caret, Correction, Diagnostic, Severity, Suggestion, Suggestions};

/// Maximum number of diagnostics reported.
const DIAGNOSTICS_MAX: usize = 100;

/// Returns the diagnostics for `text`. Reusing `diagnoser` between calls is faster.
///
/// Paste artifacts come first, because they cause many of the other problems.
pub(crate) fn check(diagnoser: &mut manifest::Diagnoser, text: &str) -> Vec<Diagnostic> {
    check_against(diagnoser, text, &Collection::default())
}

/// Returns the diagnostics for `text` in a cluster that has the CRDs `definitions`.
pub(crate) fn check_against(
    diagnoser: &mut manifest::Diagnoser,
    text: &str,
    definitions: &Collection,
) -> Vec<Diagnostic> {
    let mut found = artifacts::find(text);
    let parts = user_file::split(text);
    if let Some(parts) = &parts {
        // The placeholders of a profile are its own.
        let own = artifacts::find(&parts.profile);
        let own = own
            .iter()
            .filter(|it| matches!(it.artifact, Artifact::Template | Artifact::Variable(_)));
        let own: BTreeSet<manifest::Pos> = own.map(|it| it.span.from).collect();
        found.retain(|it| !own.contains(&it.span.from));
    }
    let is_same_run = |a: &Found, b: &Found| {
        a.span.from.line == b.span.from.line && a.artifact.is_like(&b.artifact)
    };
    let pasted = found.chunk_by(is_same_run).take(DIAGNOSTICS_MAX / 2).map(artifact_diagnostic);
    let manifests = parts.as_ref().map_or(text, |it| it.manifests.as_deref().unwrap_or_default());
    let mut others = diagnoser.diagnose(manifests);
    others.extend(user_file::diagnose_annotations(manifests));
    others.extend(parts.iter().flat_map(|it| diagnose_profile(&it.profile)));
    others.shared_sort_by_key(|it| it.span.from);
    others.retain(|other| match &other.issue {
        manifest::Issue::UnknownKind { kind, api_version } => {
            !definitions.iter().any(|crd| defines(&crd.to_value(), kind, api_version))
        }
        _ => true,
    });
    if found.iter().any(|found| found.artifact == Artifact::Template) {
        for other in &mut others {
            other.hint.take_if(|hint| *hint == manifest::Hint::Template);
        }
    }
    pasted.chain(others.iter().map(diagnostic)).take(DIAGNOSTICS_MAX).collect()
}

/// Returns whether a CRD serves `kind` in `api_version`.
fn defines(crd: &Value, kind: &str, api_version: &str) -> bool {
    let (spec, (group, version)) =
        (crd.at("spec"), api_version.split_once('/').unwrap_or_default());
    spec.at("group").text() == group
        && spec.at("names").at("kind").text() == kind
        && spec.at("versions").items().iter().any(|served| served.at("name").text() == version)
}

/// Returns the errors and warnings of a script or a Markdown lesson; `None` for any other file.
pub(crate) fn check_lesson(file: &str, text: &str) -> Option<Vec<Diagnostic>> {
    let script = orrery_view::library::script_of(file, text)?;
    let diagnostic = |(error, severity): (orrery_scenario::ScriptError, Severity)| {
        let from = Caret { line: error.line as u32, col: error.column as u32 };
        let message = SmolStr::from(error.message);
        let to = Caret { col: u32::from(u16::MAX), ..from };
        Diagnostic { from, to, severity, message: [message.clone(), message] }
    };
    let errors = orrery_scenario::Script::parse(&script).1.into_iter();
    let errors = errors.map(|it| (it, Severity::Error));
    let warnings = orrery_scenario::text_warnings(&script).into_iter();
    let warnings = warnings.map(|it| (it, Severity::Warning));
    Some(errors.chain(warnings).take(DIAGNOSTICS_MAX).map(diagnostic).collect())
}

/// Returns the text with its pasted characters replaced, if it has any.
pub(crate) fn correction(file: &SmolStr, text: &str) -> Option<Correction> {
    let mut found = artifacts::find(text);
    found.retain(|found| found.replacement.is_some());
    let first = caret(found.first()?.span.from);
    let text = artifacts::replace(text, &found);
    Some(Correction { file: file.clone(), text, count: found.len(), first })
}

/// Returns one diagnostic for a run of similar artifacts.
fn artifact_diagnostic(run: &[Found]) -> Diagnostic {
    let (first, last) = (&run[0], &run[run.len() - 1]);
    let message = [first.artifact.to_smolstr(), korean_artifact(&first.artifact).into()];
    let (from, to) = (caret(first.span.from), caret(last.span.to));
    Diagnostic { from, to, severity: Severity::Warning, message }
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

fn diagnostic(found: &manifest::Diagnostic) -> Diagnostic {
    let severity = match (found.severity, &found.issue) {
        (_, manifest::Issue::NotSimulated(_)) => Severity::Note,
        (manifest::Severity::Error, _) => Severity::Error,
        (manifest::Severity::Warning, _) => Severity::Warning,
        (manifest::Severity::Hint, _) => Severity::Note,
    };
    let english = found.hint.as_ref().map(|hint| format!(" ({hint})")).unwrap_or_default();
    let korean = found.hint.as_ref().map(|hint| format!(" ({})", korean_hint(hint)));
    let message = [
        format_smolstr!("{}{english}", found.issue),
        format_smolstr!("{}{}", korean_issue(&found.issue), korean.unwrap_or_default()),
    ];
    let (from, to) = (caret(found.span.from), caret(found.span.to));
    Diagnostic { from, to: to.max(from), severity, message }
}

/// Translates an issue into Korean. Messages from Kubernetes itself stay in English.
fn korean_issue(issue: &manifest::Issue) -> String {
    use manifest::Issue;
    match issue {
        Issue::NotRead => "문서가 끝난 뒤의 내용이라 읽지 않습니다".into(),
        Issue::NotAnObject => "매니페스트는 apiVersion과 kind가 있는 오브젝트여야 합니다".into(),
        Issue::NotServed(kind) => {
            format!("{} 올바르지만 이 페이지에서 시뮬레이션하지 않습니다", Josa::Topic.join(kind))
        }
        Issue::NotSimulated(kind) => {
            format!("{} 저장되지만 이 페이지에 처리할 컨트롤러가 없습니다", Josa::Topic.join(kind))
        }
        other => other.to_string(),
    }
}

fn korean_hint(hint: &manifest::Hint) -> String {
    use manifest::Hint;
    match hint {
        Hint::DidYouMean(name) => format!("{} 아닌가요?", quote(name)),
        Hint::BelongsAt(path) => format!("{} 아닌가요?", quote(&path.to_string())),
        Hint::SpacesNotTabs => "탭 대신 공백으로 들여쓰세요".into(),
        Hint::Quote => "따옴표로 감싸면 문자열이 됩니다".into(),
        Hint::Template => "적용하기 전에 템플릿의 값을 채우세요".into(),
    }
}
