//! A missing, misspelled or outdated `kind` or `apiVersion`.

use orrery_api::{Path, Resource, Value, decode};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;
use orrery_manifest::Issue;

use super::{Object, entries, is_slip, meant, versions};
use crate::{Finding, Server, TextFinding, text};

/// The kinds that are offered for a manifest that has none.
const COMMON_KINDS: &str = "pod svc deploy sts ds job cj cm secret ing pvc pv hpa";

/// Checks an object that is of no built-in kind and version.
pub(super) fn check(object: &Object, all: &[Object], server: &dyn Server) -> Option<Finding> {
    let start = || object.key_span(&Path::default());
    if object.value.as_map().is_none() {
        let mut items = object.value.items().iter();
        let is_patch = items.any(|it| !it.at("op").is_null() && !it.at("path").is_null());
        let sentence = if is_patch { say::JSON_PATCH } else { say::NOT_AN_OBJECT };
        return Some(Finding::error(start(), sentence.into()));
    }
    for (name, issue) in [("apiVersion", Issue::NoApiVersion), ("kind", Issue::NoKind)] {
        if object.value.at(name).is_null()
            && let Some((key, _)) =
                entries(object.value).into_iter().find(|it| it.0 != name && is_slip(it.0, name))
        {
            let from = Path::default().key(key);
            let finding = Finding::error(object.key_span(&from), say::misspelled(key, name));
            let fix = object.fix(say::change_to(name), vec![Edit::Move(from, Path::parse(name))]);
            return Some(finding.quoting(&issue).with(fix));
        }
    }
    let kind = object.kind();
    let version = object.get("apiVersion").text();
    if kind.is_empty() {
        return Some(missing_kind(object).quoting(&Issue::NoKind));
    }
    if server.serves(version, kind) || all.iter().any(|it| defines(it.value, version, kind)) {
        return None;
    }
    let issue = match version {
        "" => Issue::NoApiVersion,
        _ => Issue::UnknownKind { kind: kind.into(), api_version: version.into() },
    };
    Some(unknown_kind(object, version, kind).quoting(&issue))
}

/// Returns whether an object is of another project, whose kind may share a built-in one's name.
pub(super) fn is_custom(object: &Object) -> bool {
    let group = object.get("apiVersion").text().split_once('/').unwrap_or_default().0;
    group.contains('.') && !Resource::served().any(|it| is_slip(group, it.info().group))
}

/// Returns whether an object is a CRD that serves `kind` in `api_version`.
fn defines(crd: &Value, api_version: &str, kind: &str) -> bool {
    let (group, version) = api_version.split_once('/').unwrap_or_default();
    let spec = crd.at("spec");
    spec.at("names").at("kind").text() == kind
        && spec.at("group").text() == group
        && spec.at("versions").items().iter().any(|it| it.at("name").text() == version)
}

fn missing_kind(object: &Object) -> Finding {
    let kind_path = Path::parse("kind");
    for key in ["type", "Type", "resource", "object"] {
        if let Some(resource) = Resource::named(object.get(key).text()) {
            let kind = resource.info().kind;
            let path = Path::parse(key);
            let finding = Finding::error(object.key_span(&path), say::kind_as(key, kind));
            let changes =
                vec![Edit::Move(path, kind_path.clone()), Edit::Set(kind_path, kind.into())];
            return finding.with(object.fix(say::change_to(&format!("kind: {kind}")), changes));
        }
    }
    let span = object.key_span(&Path::default());
    let version = object.get("apiVersion").text();
    if version.is_empty() && object.get("metadata").is_null() {
        let is_compose = object.get("services").as_map().is_some();
        return Finding::error(span, if is_compose { say::COMPOSE } else { say::FRAGMENT }.into());
    }
    let fitting = COMMON_KINDS.split(' ').filter_map(Resource::named).filter(|resource| {
        let decoded = decode::examine(resource.ty(), object.value);
        (version.is_empty() || resource.api_version() == version)
            && decoded.unknown.is_empty()
            && decoded.mistakes.is_empty()
    });
    let fixes = fitting.map(|it| object.setting(&kind_path, it.info().kind.into()));
    Finding::error(span, say::missing("kind")).with_choice(fixes.collect())
}

fn unknown_kind(object: &Object, version: &str, kind: &str) -> Finding {
    let path = Path::parse("kind");
    let error = |sentence| Finding::error(object.span(&path), sentence);
    match kind {
        "PodSecurityPolicy" | "PodPreset" => return error(say::removed_kind(kind)),
        "Kustomization" if version.is_empty() || version.starts_with("kustomize.config") => {
            return error(say::KUSTOMIZATION.into());
        }
        _ => {}
    }
    if is_custom(object) {
        return error(say::no_definition(kind, version));
    }
    let kinds: Vec<&str> = Resource::served().map(|it| it.info().kind).collect();
    let named = Resource::named(kind);
    let similar = || Resource::named(meant(text::first_word(kind), &kinds)?);
    let Some(resource) = named.or_else(|| Resource::named(meant(kind, &kinds)?)).or_else(similar)
    else {
        return error(match version {
            "" => say::missing("apiVersion"),
            _ => say::unknown_kind(kind),
        });
    };
    let right = resource.info().kind;
    if right == kind {
        return versions::check(object, resource);
    }
    let fix =
        object.setting(&path, right.into()).certain_if(named.is_some() || is_slip(kind, right));
    error(say::misspelled_kind(kind, right)).with(fix)
}
