//! The kustomize build: accumulates a kustomization and all that it references, and runs the
//! generators and transformers.
//!
//! Models kustomize/api/internal/target and api/krusty. Invariant: the build always terminates; it
//! loads at most [`MAX_DIRS`] directories, nested at most [`MAX_DEPTH`] deep.

use super::config::Config;
use super::loader::{self, Loader};
use super::names::{self, End};
use super::resource;
use super::resources::Resources;
use super::variables::{self, Variable};
use super::{fields, generators, images, labels, order, patches, references, replacements};
use orrery_api::{Fields, Str, Value, quote};
use orrery_manifest as manifest;

const FOLDERS_MAX: usize = 200;
const DEPTH_MAX: usize = 30;
/// Maximum characters kept of a nested error, because each level of nesting quotes it again.
const MESSAGE_MAX: usize = 4000;

const FILES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// Kustomization fields that are not simulated: external programs and third-party schemas.
const MISSING: [&str; 9] = [
    "openapi",
    "crds",
    "helmGlobals",
    "helmCharts",
    "helmChartInflationGenerator",
    "generators",
    "transformers",
    "validators",
    "buildMetadata",
];

/// Each deprecated field, its replacement, and a prefix for the warning's advice.
const OLD: [(&str, &str, &str); 6] = [
    ("bases", "resources", ""),
    ("commonLabels", "labels", ""),
    ("imageTags", "images", ""),
    ("patchesJson6902", "patches", ""),
    ("patchesStrategicMerge", "patches", ""),
    ("vars", "replacements", "[EXPERIMENTAL] "),
];

/// Builds the kustomization at the loader's root. Deprecated fields and unused vars are reported in
/// `warnings`.
pub fn build(loader: &Loader<'_>, warnings: &mut Vec<String>) -> Result<Vec<Value>, String> {
    Builder { warnings, folders: 0 }.build(loader)
}

/// Formats the error for an invalid built-in plugin configuration. Models configureBuiltinPlugin.
pub fn misconfigured(part: &str, config: &Value, why: &str) -> String {
    let config = manifest::to_yaml(config);
    format!("trouble configuring builtin {part} with config: `\n{config}`: {why}")
}

/// The resources, transformer configuration and vars accumulated so far.
#[derive(Clone, Debug, Default)]
struct Parts {
    resources: Resources,
    config: Option<Config>,
    variables: Vec<Variable>,
}

struct Builder<'a> {
    warnings: &'a mut Vec<String>,
    folders: usize,
}

impl Builder<'_> {
    fn build(&mut self, loader: &Loader<'_>) -> Result<Vec<Value>, String> {
        let settings = self.load(loader)?;
        let Parts { mut resources, config, variables } =
            self.accumulate(loader, &settings, Parts::default())?;
        let config = config.unwrap_or_default();
        names::add_hashes(&mut resources);
        references::follow(&mut resources, &config)?;
        self.warnings.extend(variables::resolve(&mut resources, &config, &variables)?);
        resources.0.retain(|resource| {
            let path = ["metadata", "annotations", "config.kubernetes.io/local-config"];
            let local = resource.value.at_path(&path);
            local.is_null() || resource::scalar(local) == "false"
        });
        order::sort(&mut resources, settings.at("sortOptions"))?;
        Ok(resources.0.into_iter().map(resource::Resource::finished).collect())
    }

    /// Loads and validates the kustomization file at the loader's root.
    fn load(&mut self, loader: &Loader<'_>) -> Result<Value, String> {
        let mut found = FILES.iter().filter_map(|file| loader.read(file).ok());
        let text = found.next().ok_or_else(|| {
            let [first, second, third] = FILES;
            let root = &loader.root;
            format!(
                "unable to find one of '{first}', '{second}' or '{third}' in directory '{root}'"
            )
        })?;
        if found.next().is_some() {
            return Err(format!("Found multiple kustomization files under: {}\n", loader.root));
        }
        let invalid = |why: &str| format!("invalid Kustomization: {why}");
        let (documents, error) = manifest::read(&text);
        let value = match (documents.into_iter().next(), error) {
            (None, Some(error)) => return Err(invalid(resource::problem(&error))),
            (document, _) => document.map(|document| document.value).unwrap_or_default(),
        };
        let mut settings = fields::read("Kustomization", &value).map_err(|why| invalid(&why))?;
        for (old, new, sign) in OLD.iter().filter(|(old, ..)| !settings.at(old).is_null()) {
            self.warnings.push(format!(
                "# Warning: '{old}' is deprecated. Please use '{new}' instead. {sign}Run 'kustomize \
                 edit fix' to update your Kustomization automatically."
            ));
        }
        for (old, new) in [("bases", "resources"), ("imageTags", "images")] {
            let more = settings.make_map().remove(old).unwrap_or_default();
            if !more.items().is_empty() {
                settings.entry(new).make_list().extend(more.items().iter().cloned());
            }
        }
        check(&settings, loader)?;
        Ok(settings)
    }

    /// Adds a kustomization's resources to `acc`, then runs its generators, components and
    /// transformers.
    fn accumulate(
        &mut self,
        loader: &Loader<'_>,
        settings: &Value,
        mut parts: Parts,
    ) -> Result<Parts, String> {
        for path in settings.at("resources").items() {
            self.add(loader, path.text(), &mut parts)
                .map_err(|why| format!("accumulating resources: {why}"))?;
        }
        let mut config = parts.config.take().unwrap_or_default();
        for path in settings.at("configurations").items() {
            config.add(&loader.read(path.text())?)?;
        }
        for resource in generators::run(settings, loader)? {
            // Upstream's message includes the generator's memory address.
            parts
                .resources
                .absorb(resource)
                .map_err(|why| format!("merging from generator &{{0xc000010000 <nil>}}: {why}"))?;
        }
        parts.config = Some(config);
        for path in settings.at("components").items() {
            parts = self
                .add_component(loader, path.text(), parts)
                .map_err(|why| format!("accumulating components: {why}"))?;
        }
        let config = parts.config.take().unwrap_or_default();
        transform(&mut parts.resources, &config, settings, loader)?;
        parts.config = Some(config);
        variables::add(&mut parts.variables, &mut parts.resources, settings)?;
        Ok(parts)
    }

    /// Accumulates one `resources` entry: a file, or a directory with a kustomization.
    fn add(&mut self, loader: &Loader<'_>, path: &str, parts: &mut Parts) -> Result<(), String> {
        let read = loader
            .read(path)
            .and_then(|text| resource::read(&text).map_err(|why| patches::within(&why, path)));
        let failed = match read {
            Err(why) => format!("accumulating resources from '{path}': {why}"),
            Ok(resources) => match parts.resources.append_all(resources) {
                Ok(()) => return Ok(()),
                Err(why) => format!("merging resources from '{path}': {why}"),
            },
        };
        if failed.contains("MalformedYAMLError") || loader::is_remote(path) {
            return Err(failed);
        }
        let inner = loader.enter(path).and_then(|inner| {
            let settings = self.enter(&inner, "Kustomization")?;
            let root = &inner.root;
            let added = self.accumulate(&inner, &settings, Parts::default());
            let added =
                added.map_err(|why| format!("recursed accumulation of path '{root}': {why}"))?;
            parts.merge(added).map_err(|why| format!("recursed merging from path '{root}': {why}"))
        });
        inner.map_err(|why| format!("accumulation err='{failed}': {why}"))
    }

    /// Applies a component to everything accumulated so far.
    fn add_component(
        &mut self,
        loader: &Loader<'_>,
        path: &str,
        parts: Parts,
    ) -> Result<Parts, String> {
        let quoted = |why: &str| quote(&why.chars().take(MESSAGE_MAX).collect::<String>());
        let inner = loader.enter(path).map_err(|why| format!("loader.New {}", quoted(&why)))?;
        let changed = self.enter(&inner, "Component").and_then(|settings| {
            let changed = self.accumulate(&inner, &settings, parts);
            changed.map_err(|why| format!("recursed accumulation of path '{}': {why}", inner.root))
        });
        changed.map_err(|why| format!("accumulateDirectory: {}", quoted(&why)))
    }

    /// Loads a referenced kustomization, enforcing the limits and the expected `kind`.
    fn enter(&mut self, loader: &Loader<'_>, kind: &str) -> Result<Value, String> {
        let root = &loader.root;
        self.folders += 1;
        if self.folders > FOLDERS_MAX || loader.depth() > DEPTH_MAX {
            return Err(format!("too many kustomizations lead to '{root}'"));
        }
        let settings = self
            .load(loader)
            .map_err(|why| format!("couldn't make target for path '{root}': {why}"))?;
        let found = match settings.at("kind").text() {
            "" => "Kustomization",
            kind => kind,
        };
        match (kind, found) {
            ("Component", "Component") => Ok(settings),
            ("Component", found) => {
                Err(format!("expected kind 'Component' for path '{root}' but got '{found}'"))
            }
            (_, "Component") => Err(format!("expected kind != 'Component' for path '{root}'")),
            _ => Ok(settings),
        }
    }
}

impl Parts {
    /// Merges in the result of another kustomization.
    fn merge(&mut self, other: Self) -> Result<(), String> {
        self.resources.append_all(other.resources.0)?;
        let config = self.config.get_or_insert_default();
        config.merge(&other.config.unwrap_or_default())?;
        variables::merge(&mut self.variables, other.variables)
    }
}

/// Rejects a kustomization that is empty, has the wrong kind or API version, or uses a field that
/// is not simulated.
fn check(settings: &Value, loader: &Loader<'_>) -> Result<(), String> {
    let mut fields = settings.as_map().into_iter().flat_map(Fields::iter);
    let says = |(name, value): &(&Str, &Value)| {
        !matches!(name.as_str(), "apiVersion" | "kind") && **value != Value::from("")
    };
    if !fields.any(|field| says(&field)) {
        return Err("kustomization.yaml is empty".to_owned());
    }
    let (kind, version) = (settings.at("kind").text(), settings.at("apiVersion").text());
    let is_component = kind == "Component";
    let name = if kind.is_empty() { "Kustomization" } else { kind };
    let wanted = if is_component { "v1alpha1" } else { "v1beta1" };
    let wanted = format!("kustomize.config.k8s.io/{wanted}");
    let mut wrong = Vec::new();
    if !matches!(kind, "" | "Kustomization" | "Component") {
        wrong.push("kind should be Kustomization or Component".to_owned());
    }
    if !version.is_empty() && version != wanted {
        wrong.push(format!("apiVersion for {name} should be {wanted}"));
    }
    if !wrong.is_empty() {
        let (root, wrong) = (&loader.root, wrong.join("\n"));
        return Err(format!("Failed to read kustomization file under {root}:\n{wrong}"));
    }
    match MISSING.iter().find(|name| !settings.at(name).is_empty()) {
        Some(name) => Err(format!("the field '{name}' is not part of this simulation")),
        None => Ok(()),
    }
}

/// Runs the built-in transformers in upstream's order, after loading all patches and replacements.
fn transform(
    resources: &mut Resources,
    config: &Config,
    settings: &Value,
    loader: &Loader<'_>,
) -> Result<(), String> {
    let merges = patches::read_merges(settings, loader)?;
    let changes = patches::read(settings, loader)?;
    let operations = patches::read_json(settings, loader)?;
    let replacements = replacements::read(settings, loader)?;
    merges.iter().chain(&changes).try_for_each(|patch| patch.apply(resources))?;
    let text = |field: &str| Some(settings.at(field).text()).filter(|text| !text.is_empty());
    if let Some(namespace) = text("namespace") {
        names::namespace(resources, config, namespace)?;
    }
    for (field, end) in [("namePrefix", End::Prefix), ("nameSuffix", End::Suffix)] {
        if let Some(affix) = text(field) {
            names::affix(resources, config, end, affix)?;
        }
    }
    labels::add(resources, config, settings)?;
    operations.iter().try_for_each(|patch| patch.apply(resources))?;
    images::scale(resources, config, settings)?;
    images::replace(resources, config, settings)?;
    replacements::apply(resources, &replacements)
}
