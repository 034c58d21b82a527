//! Renders a kustomization or a Helm chart with the simulated kubectl and helm.
//!
//! `workstation` runs them, `redact` keeps passwords out of their errors, and `large` splits what
//! is too long for the parser. `partial` takes out what they cannot render.

mod large;
mod partial;
mod redact;
mod workstation;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::words::{Error, Words, both};
use orrery_api::discovery;
use orrery_manifest::read;
use orrery_report::{Recipe, Source, Tool};
use workstation::Workstation;

pub use large::split_large;
pub use partial::{Gap, GapKind};

/// The names that the file of a kustomization can have.
pub const KUSTOMIZATIONS: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/// Helm's limit on the name of a release.
const RELEASE_MAX: usize = 53;
/// What Helm prints before the name of each template.
const TEMPLATE_START: &str = "---\n# Source: ";

/// Returns the output of `kubectl kustomize DIRECTORY`, named after the kustomization's file.
/// `files` are all that it reads, with relative paths.
///
/// # Errors
///
/// Fails with kubectl's message.
pub fn render_kustomization(files: &[Source], directory: &str) -> Result<Source, Error> {
    let recipe = Recipe {
        tool: Tool::Kustomize,
        directory: directory.to_owned(),
        files: files.to_vec(),
        ..Recipe::default()
    };
    Ok(of_kustomization(kustomize(&recipe)?, recipe))
}

/// Returns what `helm install RELEASE DIRECTORY FLAGS…` renders on the test's cluster, as one
/// source for each template. `files` are all that it reads, with relative paths.
///
/// # Errors
///
/// Fails with Helm's message.
pub fn render_chart(
    files: &[Source],
    release: &str,
    directory: &str,
    flags: &[&str],
) -> Result<Vec<Source>, Error> {
    let recipe = Recipe {
        directory: directory.to_owned(),
        files: files.to_vec(),
        release: release.to_owned(),
        flags: flags.iter().map(|it| (*it).to_owned()).collect(),
        ..Recipe::default()
    };
    chart(recipe.clone(), &recipe)
}

/// Returns the manifests of a recipe, each of which refers to it.
///
/// # Errors
///
/// Fails with the tool's message.
pub fn render(recipe: Recipe) -> Result<Vec<Source>, Error> {
    Ok(render_partly(recipe)?.sources)
}

/// The manifests of a recipe, and the parts that they lack.
pub struct Rendered {
    pub sources: Vec<Source>,
    pub gaps: Vec<Gap>,
}

/// Renders a recipe without the parts that need the network, a key or another program.
///
/// # Errors
///
/// Fails with the tool's message.
pub fn render_partly(recipe: Recipe) -> Result<Rendered, Error> {
    let mut reduced = recipe.clone();
    let mut gaps;
    let sources = match recipe.tool {
        Tool::Helm => {
            gaps = partial::chart::reduce(&mut reduced);
            // The templates may need a missing subchart, or have an error of their own.
            let with_gaps = |error: Error| {
                let reasons: Vec<Words> = gaps.iter().map(|it| both(it.reason.clone())).collect();
                Error::lines([&error.0].into_iter().chain(&reasons))
            };
            chart(recipe, &reduced).map_err(with_gaps)?
        }
        Tool::Kustomize => {
            gaps = partial::kustomization::reduce(&mut reduced);
            let text = match kustomize(&reduced) {
                Err(_) if gaps.iter().any(|it| !it.is_supplied()) => {
                    partial::patches::make_optional(&mut reduced);
                    kustomize(&reduced).or_else(|_| {
                        gaps.extend(partial::patches::drop_replacements(&mut reduced));
                        kustomize(&reduced)
                    })?
                }
                text => text?,
            };
            partial::patches::add_unused(&recipe, &text, &mut gaps);
            vec![of_kustomization(text, recipe)]
        }
    };
    Ok(Rendered { sources: sources.into_iter().flat_map(split_large).collect(), gaps })
}

/// Returns what a real tool has printed for the files of a recipe. Findings then name those files,
/// but nothing renders them again.
pub fn sources_of_output(text: String, recipe: Recipe) -> Vec<Source> {
    let mut sources = match recipe.tool {
        Tool::Helm if text.starts_with(TEMPLATE_START) => by_template(&text, &Arc::new(recipe)),
        _ => vec![of_kustomization(text, recipe)],
    };
    sources.iter_mut().for_each(|it| it.recipe = None);
    sources.into_iter().flat_map(split_large).collect()
}

/// Returns the `values.yaml` of a chart, which may be packed.
pub fn default_values(recipe: &Recipe) -> Option<String> {
    Workstation::new(recipe).run("helm show values", &[]).ok()
}

fn rendered(name: String, text: String, recipe: &Arc<Recipe>) -> Source {
    let mut source = Source::new(name, text);
    source.is_rendered = true;
    source.recipe = Some(recipe.clone());
    source
}

fn kustomize(recipe: &Recipe) -> Result<String, Error> {
    Workstation::new(recipe).run("kubectl kustomize", &recipe.flags)
}

fn of_kustomization(text: String, recipe: Recipe) -> Source {
    let names = KUSTOMIZATIONS.map(|it| recipe.path(it));
    let file = recipe.files.iter().find(|it| names.contains(&it.name));
    let name = file.map_or(&recipe.directory, |it| &it.name).clone();
    let recipe = Arc::new(recipe);
    let mut source = rendered(name, text, &recipe);
    source.origins = recipe.files.clone();
    source
}

/// Renders the files of `reduced`, as the sources of `recipe`.
fn chart(mut recipe: Recipe, reduced: &Recipe) -> Result<Vec<Source>, Error> {
    let mut workstation = Workstation::new(reduced);
    let release = match recipe.release.as_str() {
        "" => release_name(&workstation.run("helm show chart", &[])?),
        given => given.to_owned(),
    };
    let definitions = workstation.run("helm show crds", &[])?;
    let mut flags = recipe.flags.clone();
    flags.extend(workstation.value_flags());
    flags.push(format!("--api-versions={}", api_versions(&definitions)));
    // A dry run on a server would refuse the custom resources of operators that are not there.
    let quoted = orrery_diagnosis::shell::word(&release);
    let command = format!("ORRERY_EXACT_API_VERSIONS=1 helm template {quoted}");
    let text = workstation.run(&command, &flags)?;
    recipe.warnings = workstation.warnings();
    recipe.is_release_assumed |= recipe.release.is_empty();
    recipe.release = release;
    Ok(by_template(&text, &Arc::new(recipe)))
}

/// Returns a valid name for the release of the chart with this `Chart.yaml`.
fn release_name(metadata: &str) -> String {
    let documents = read(metadata).0;
    let name = documents.first().map_or("", |it| it.value.at("name").text()).to_lowercase();
    let mut name = name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "-");
    name.truncate(RELEASE_MAX);
    Some(name.trim_matches(['-', '.'])).filter(|it| !it.is_empty()).unwrap_or("release").to_owned()
}

/// Returns the API versions and kinds that the cluster serves once it has a chart's `crds/`.
fn api_versions(definitions: &str) -> String {
    let mut all = BTreeSet::new();
    let mut add = |version: String, kind: &str| all.extend([format!("{version}/{kind}"), version]);
    discovery::entries().for_each(|it| add(it.group_version(), it.kind));
    for document in definitions.split("\n---").flat_map(|it| read(it).0) {
        let spec = document.value.at("spec");
        let versions = spec.at("versions").items().iter();
        for version in versions.filter(|it| it.at("served").as_bool() == Some(true)) {
            let version = format!("{}/{}", spec.at("group").text(), version.at("name").text());
            add(version, spec.at("names").at("kind").text());
        }
    }
    Vec::from_iter(all).join(",")
}

fn by_template(output: &str, recipe: &Arc<Recipe>) -> Vec<Source> {
    let mut sources: Vec<Source> = Vec::new();
    for part in output.split(TEMPLATE_START).skip(1) {
        let (path, manifest) = part.split_once('\n').unwrap_or((part, ""));
        // Helm names a template after its chart, not after the chart's directory.
        let name = template_file(recipe, path.split_once('/').map_or(path, |it| it.1));
        match sources.iter_mut().find(|it| it.name == name) {
            Some(source) => source.text += &format!("---\n{manifest}"),
            None => sources.push(rendered(name, manifest.to_owned(), recipe)),
        }
    }
    for source in &mut sources {
        source.origins.extend(recipe.files.iter().find(|it| it.name == source.name).cloned());
    }
    sources
}

/// Returns the file of a template. Helm names a subchart after its alias or its `Chart.yaml`, while
/// the user knows its folder or its archive.
fn template_file(recipe: &Recipe, mut path: &str) -> String {
    let parse = |file: &Source| read(&file.text).0.pop().unwrap_or_default().value;
    let mut chart = recipe.path("");
    while let Some((alias, rest)) = path.strip_prefix("charts/").and_then(|it| it.split_once('/')) {
        let below =
            || recipe.files.iter().filter_map(|it| Some((it.name.strip_prefix(&chart)?, it)));
        let metadata = below().find(|it| it.0 == "Chart.yaml").map(|it| parse(it.1));
        let mut dependencies = metadata.iter().flat_map(|it| it.at("dependencies").items());
        let aliased = dependencies.find(|it| it.at("alias").text() == alias);
        let name = aliased.map_or(alias, |it| it.at("name").text());
        let entry = below().find_map(|(path, file)| {
            let path = path.strip_prefix("charts/")?;
            let Some((folder, inner)) = path.split_once('/') else {
                let version = path.strip_suffix(".tgz")?.strip_prefix(name)?.strip_prefix('-')?;
                return version
                    .trim_start_matches('v')
                    .starts_with(char::is_numeric)
                    .then_some(path);
            };
            (inner == "Chart.yaml" && parse(file).at("name").text() == name).then_some(folder)
        });
        chart = format!("{chart}charts/{}/", entry.unwrap_or(alias));
        path = rest;
    }
    chart + path
}
