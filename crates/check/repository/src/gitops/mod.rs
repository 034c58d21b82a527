//! The units that the objects of Argo CD and Flux deploy from this repository.
//!
//! An object names its repository by an address, which a fork or a mirror does not share. A source
//! is therefore taken for this repository if its path exists here.

mod application_set;
mod fields;

use std::path::{Path, PathBuf};

use crate::Declared;
use crate::files::{absolute, name};
use orrery_api::Value;
use orrery_finding_texts::stress as texts;
use orrery_lang::Message;
use orrery_manifest::to_yaml;
use orrery_report::Source;

const ARGO_FINALIZER: &str = "resources-finalizer.argocd.argoproj.io";

/// Returns whether a text may have such an object.
pub(crate) fn is_mentioned(text: &str) -> bool {
    text.contains("argoproj.io/v") && text.contains("Application") || text.contains(".fluxcd.io/v")
}

/// Returns the units that an object in a file deploys.
pub(crate) fn units(object: &Value, file: &Path) -> Vec<Declared> {
    let group = object.at("apiVersion").text().split('/').next().unwrap_or_default();
    let mut units = match (group, object.at("kind").text()) {
        ("argoproj.io", "Application") => of_application(object, file),
        ("argoproj.io", "ApplicationSet") => {
            let applications = application_set::expand(object, &roots(file));
            applications.iter().flat_map(|it| of_application(it, file)).collect()
        }
        ("kustomize.toolkit.fluxcd.io", "Kustomization") => Vec::from_iter(of_flux(object, file)),
        ("helm.toolkit.fluxcd.io", "HelmRelease") => Vec::from_iter(of_release(object, file)),
        _ => Vec::new(),
    };
    for unit in &mut units {
        unit.is_synced = true;
        unit.is_pruned = prunes(object);
        // Two Applications of one kustomization differ only in what Helm would read.
        unit.release.take_if(|_| !crate::chart::is_chart(&unit.path));
    }
    units
}

/// Returns whether an object takes what it has deployed with it. An ApplicationSet does not count,
/// because a generator that Orrery does not know may keep its Applications.
fn prunes(object: &Value) -> bool {
    let mut finalizers = object.at("metadata").at("finalizers").items().iter();
    match object.at("kind").text() {
        "Application" => finalizers.any(|it| it.text().starts_with(ARGO_FINALIZER)),
        "Kustomization" => object.at("spec").at("prune").as_bool() == Some(true),
        kind => kind == "HelmRelease",
    }
}

/// A folder or a file of values that Argo CD or Flux reads from a Git repository.
pub(crate) struct SourcePath {
    /// What names the repository and its revision.
    pub origin: String,
    pub path: String,
    /// The file of the object.
    pub file: String,
    /// Where this repository has it.
    pub found: Option<PathBuf>,
}

/// Returns the paths that an Application or Flux's Kustomization reads.
pub(crate) fn source_paths(object: &Value, file: &Path) -> Vec<SourcePath> {
    let spec = object.at("spec");
    let sources: Vec<&Value> = match object.at("kind").text() {
        "Application" => spec.at("sources").items().iter().chain([spec.at("source")]).collect(),
        "Kustomization" => vec![spec],
        _ => Vec::new(),
    };
    let mut all = Vec::new();
    let mut add = |source: &Value, path: &str| {
        let names =
            [source.at("repoURL"), source.at("targetRevision"), source.at("sourceRef").at("name")];
        let origin = names.map(|it| it.text().trim_end_matches(".git")).join(" ");
        all.push(SourcePath {
            origin,
            path: path.to_owned(),
            file: name(file),
            found: find(path, file),
        });
    };
    for source in &sources {
        if let Some(path) =
            literal(source.at("path")).filter(|it| !it.trim_matches(['.', '/']).is_empty())
        {
            add(source, &path);
        }
        let helm = source.at("helm");
        let files = helm
            .at("valueFiles")
            .items()
            .iter()
            .filter(|_| helm.at("ignoreMissingValueFiles").is_null());
        for (reference, path) in files.filter_map(|it| it.text().strip_prefix('$')?.split_once('/'))
        {
            sources
                .iter()
                .filter(|it| it.at("ref").text() == reference)
                .for_each(|it| add(it, path));
        }
    }
    all
}

/// Names the paths that this repository lacks, and did not lack in the `old` version.
pub(crate) fn missing_paths(new: &[SourcePath], old: &[SourcePath]) -> Vec<Message> {
    let is_own =
        |origin: &str| new.iter().chain(old).any(|it| it.origin == origin && it.found.is_some());
    let is_old = |path: &str| old.iter().any(|it| it.path == path && it.found.is_none());
    let missing =
        new.iter().filter(|it| it.found.is_none() && is_own(&it.origin) && !is_old(&it.path));
    missing.map(|it| texts::missing_source(&it.file, &it.path)).collect()
}

/// Returns the folders that may be the top of a file's repository, the outermost first.
fn roots(file: &Path) -> Vec<PathBuf> {
    let mut roots = Vec::new();
    let mut folder = file.to_owned();
    for _ in absolute(file).ancestors().skip(1) {
        folder = name(&folder.join("..")).into();
        roots.push(folder.clone());
        if folder.join(".git").exists() {
            roots.reverse();
            break;
        }
    }
    roots
}

/// Finds a path that starts at the top of the repository. The top itself exists in any repository.
fn find(path: &str, file: &Path) -> Option<PathBuf> {
    let path = name(Path::new(path.trim_start_matches('/')));
    let is_below = path != "." && !path.starts_with("..");
    let all = roots(file).into_iter().map(|it| PathBuf::from(name(&it.join(&path))));
    all.filter(|_| is_below).find(|it| it.exists())
}

/// Returns a name, unless it has a variable that only the controller can fill in.
fn literal(value: &Value) -> Option<String> {
    value.as_str().filter(|it| !it.is_empty() && !it.contains('{')).map(str::to_owned)
}

fn inline_values(values: &Value, file: &Path) -> Option<Source> {
    let text = values.as_str().map_or_else(|| to_yaml(values), str::to_owned);
    let mut source = Source::new(format!("{} (values)", name(file)), text);
    source.is_rendered = true;
    (!values.is_empty()).then_some(source)
}

fn of_application(application: &Value, file: &Path) -> Vec<Declared> {
    let spec = application.at("spec");
    let all = spec.at("sources").items().iter().chain([spec.at("source")]);
    let sources: Vec<&Value> =
        all.filter(|it| !it.at("path").is_null() || !it.at("chart").is_null()).collect();
    let unit = |source: &&Value| {
        let path = find(source.at("path").as_str()?, file)?;
        let helm = source.at("helm");
        let inline = Some(helm.at("valuesObject")).filter(|it| !it.is_null());
        Some(Declared {
            namespace: literal(source.at("kustomize").at("namespace"))
                .or(literal(spec.at("destination").at("namespace"))),
            release: literal(helm.at("releaseName"))
                .or(literal(application.at("metadata").at("name"))),
            values: value_files(helm, &path, file),
            inline_values: inline_values(inline.unwrap_or(helm.at("values")), file),
            flags: helm.at("parameters").items().iter().map(parameter).collect(),
            is_flat: source.at("directory").at("recurse").as_bool() != Some(true),
            has_other_sources: sources.len() > 1,
            ..fields::add(Declared::at(&path), source, file)
        })
    };
    sources.iter().filter_map(unit).collect()
}

fn value_files(helm: &Value, chart: &Path, file: &Path) -> Vec<PathBuf> {
    let resolve = |path: &str| match path.split_once('/') {
        Some((first, rest)) if first.is_empty() || first.starts_with('$') => {
            find(rest, file).unwrap_or_else(|| path.into())
        }
        _ => name(&chart.join(path)).into(),
    };
    let may_lack = helm.at("ignoreMissingValueFiles").as_bool() == Some(true);
    let paths = helm.at("valueFiles").items().iter().map(|it| resolve(it.text()));
    paths.filter(|it| !may_lack || it.exists()).collect()
}

fn parameter(parameter: &Value) -> String {
    let is_string = parameter.at("forceString").as_bool() == Some(true);
    let flag = if is_string { "--set-string" } else { "--set" };
    let value = parameter.at("value").text();
    let value = if value.starts_with('{') { value.to_owned() } else { value.replace(',', "\\,") };
    format!("{flag}={}={value}", parameter.at("name").text())
}

fn of_flux(kustomization: &Value, file: &Path) -> Option<Declared> {
    let spec = kustomization.at("spec");
    Some(Declared {
        namespace: literal(spec.at("targetNamespace")),
        is_unrestricted: true,
        has_substitutions: !spec.at("postBuild").is_null(),
        ..fields::add(Declared::at(&find(spec.at("path").as_str()?, file)?), spec, file)
    })
}

fn of_release(release: &Value, file: &Path) -> Option<Declared> {
    let spec = release.at("spec");
    let chart = spec.at("chart").at("spec");
    if chart.at("sourceRef").at("kind").text() != "GitRepository" {
        return None;
    }
    let target = literal(spec.at("targetNamespace"));
    let prefix = target.as_ref().map(|it| format!("{it}-")).unwrap_or_default();
    let own_name = literal(release.at("metadata").at("name")).map(|it| prefix + &it);
    let files = chart.at("valuesFiles").items().iter().map(Value::text);
    Some(Declared {
        namespace: target.or(literal(release.at("metadata").at("namespace"))),
        release: literal(spec.at("releaseName")).or(own_name),
        values: files.map(|it| find(it, file).unwrap_or_else(|| it.into())).collect(),
        inline_values: inline_values(spec.at("values"), file),
        ..fields::add(Declared::at(&find(chart.at("chart").as_str()?, file)?), spec, file)
    })
}
