//! The kustomize build: accumulates a kustomization and all that it references, and runs the
//! generators and transformers.
//!
//! Models kustomize/api/internal/target and api/krusty. Invariant: the build always terminates; it
//! loads at most [`MAX_DIRS`] directories, nested at most [`MAX_DEPTH`] deep.

use super::config::TransformerConfig;
use super::loader::{self, Loader};
use super::names::{self, AffixKind};
use super::resmap::ResMap;
use super::resource;
use super::variables::{self, Variable};
use super::{
    fields, generators, images, labels, order, patches, plugins, references, replacements,
};
use orrery_api::{Fields, Str, Value, quote};
use orrery_manifest as manifest;
use orrery_sim::{Printout, declined, wrap};

const MAX_DIRS: usize = 200;
const MAX_DEPTH: usize = 30;
/// Maximum characters kept of a nested error, because each level of nesting quotes it again.
const MAX_ERROR_LEN: usize = 4000;

const FILE_NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// Kustomization fields that are not simulated: external programs and third-party schemas.
const UNSUPPORTED_FIELDS: [&str; 7] = [
    "openapi",
    "crds",
    "helmGlobals",
    "helmCharts",
    "helmChartInflationGenerator",
    "validators",
    "buildMetadata",
];

/// Each deprecated field, its replacement, and a prefix for the warning's advice.
const DEPRECATED_FIELDS: [(&str, &str, &str); 6] = [
    ("bases", "resources", ""),
    ("commonLabels", "labels", ""),
    ("imageTags", "images", ""),
    ("patchesJson6902", "patches", ""),
    ("patchesStrategicMerge", "patches", ""),
    ("vars", "replacements", "[EXPERIMENTAL] "),
];

/// Builds the kustomization at the loader's root. Deprecated fields and unused vars are reported in
/// `warnings`.
pub(super) fn build(
    loader: &Loader<'_>,
    warnings: &mut Vec<String>,
) -> Result<Vec<Value>, Printout> {
    KustomizeBuilder { warnings, dirs_loaded: 0 }.build(loader)
}

/// Formats the error for an invalid built-in plugin configuration. Models configureBuiltinPlugin.
pub(super) fn plugin_config_error(
    plugin: &str,
    config: &Value,
    error: impl Into<Printout>,
) -> Printout {
    let config = manifest::to_yaml(config);
    Printout::from(format!("trouble configuring builtin {plugin} with config: `\n{config}`: "))
        + error
}

/// The resources, transformer configuration and vars accumulated so far.
#[derive(Clone, Debug, Default)]
struct Accumulator {
    resources: ResMap,
    config: TransformerConfig,
    variables: Vec<Variable>,
}

struct KustomizeBuilder<'a> {
    warnings: &'a mut Vec<String>,
    dirs_loaded: usize,
}

impl KustomizeBuilder<'_> {
    fn build(&mut self, loader: &Loader<'_>) -> Result<Vec<Value>, Printout> {
        let kustomization = self.load(loader)?;
        let Accumulator { mut resources, config, variables } =
            self.accumulate(loader, &kustomization, Accumulator::default())?;
        for resource in resources.0.iter_mut().filter(|it| it.needs_hash_suffix) {
            resource.styles.marshal(&mut resource.value);
        }
        names::add_hashes(&mut resources);
        references::fix_name_references(&mut resources, &config)?;
        self.warnings.extend(variables::resolve(&mut resources, &config, &variables)?);
        resources.0.retain(|resource| {
            let path = ["metadata", "annotations", "config.kubernetes.io/local-config"];
            let local = resource.value.at_path(&path);
            local.is_null() || resource::scalar(local) == "false"
        });
        order::sort(&mut resources, kustomization.at("sortOptions"))?;
        resources.0.into_iter().map(|it| Ok(it.into_value()?)).collect()
    }

    /// Loads and validates the kustomization file at the loader's root.
    fn load(&mut self, loader: &Loader<'_>) -> Result<Value, Printout> {
        let mut found = FILE_NAMES.iter().filter_map(|file| loader.read(file).ok());
        let text = found.next().ok_or_else(|| {
            let [first, second, third] = FILE_NAMES;
            let root = &loader.root;
            format!(
                "unable to find one of '{first}', '{second}' or '{third}' in directory '{root}'"
            )
        })?;
        if found.next().is_some() {
            return Err(
                format!("Found multiple kustomization files under: {}\n", loader.root).into()
            );
        }
        let invalid = |reason: &str| format!("invalid Kustomization: {reason}");
        let (documents, error) = manifest::read_as(&text, manifest::Dialect::UNMARSHAL);
        let value = match (documents.into_iter().next(), error) {
            (None, Some(error)) => return Err(invalid(resource::yaml_error_message(&error)).into()),
            (document, _) => document.map(|document| document.value).unwrap_or_default(),
        };
        let mut kustomization =
            fields::read("Kustomization", &value).map_err(|reason| invalid(&reason))?;
        for (old, new, prefix) in
            DEPRECATED_FIELDS.iter().filter(|(old, ..)| !kustomization.at(old).is_null())
        {
            self.warnings.push(format!(
                "# Warning: '{old}' is deprecated. Please use '{new}' instead. {prefix}Run 'kustomize \
                 edit fix' to update your Kustomization automatically."
            ));
        }
        for (old, new) in [("bases", "resources"), ("imageTags", "images")] {
            let entries = kustomization.make_map().remove(old).unwrap_or_default();
            if !entries.items().is_empty() {
                kustomization.entry(new).make_list().extend(entries.items().iter().cloned());
            }
        }
        validate(&kustomization, loader)?;
        Ok(kustomization)
    }

    /// Adds a kustomization's resources to `acc`, then runs its generators, components and
    /// transformers.
    fn accumulate(
        &mut self,
        loader: &Loader<'_>,
        kustomization: &Value,
        mut acc: Accumulator,
    ) -> Result<Accumulator, Printout> {
        for path in kustomization.at("resources").items() {
            self.accumulate_entry(loader, path.text(), &mut acc)
                .map_err(|error| wrap!(error, "accumulating resources: {error}"))?;
        }
        let mut config = TransformerConfig::builtin();
        for path in kustomization.at("configurations").items() {
            config.merge_file(&loader.read(path.text())?)?;
        }
        acc.config.merge(&config)?;
        let mut generated = generators::run(kustomization, loader)?;
        for plugin in self.load_plugins(loader, kustomization.at("generators"))?.0 {
            generated.push(plugins::generate(&plugin.value, loader)?);
        }
        for resource in generated {
            // Upstream's message includes the generator's memory address.
            acc.resources.absorb(resource).map_err(|error| {
                format!("merging from generator &{{0xc000010000 <nil>}}: {error}")
            })?;
        }
        for path in kustomization.at("components").items() {
            acc = self
                .accumulate_component(loader, path.text(), acc)
                .map_err(|error| wrap!(error, "accumulating components: {error}"))?;
        }
        transform(&mut acc.resources, &acc.config, kustomization, loader)?;
        for plugin in self.load_plugins(loader, kustomization.at("transformers"))?.0 {
            plugins::transform(&mut acc.resources, &plugin.value, loader)?;
        }
        variables::add(&mut acc.variables, &mut acc.resources, kustomization)?;
        Ok(acc)
    }

    /// Loads the configurations of plugins: the inline ones, then those in files and directories.
    fn load_plugins(&mut self, loader: &Loader<'_>, entries: &Value) -> Result<ResMap, Printout> {
        let mut acc = Accumulator::default();
        let mut paths = Vec::new();
        for entry in entries.items().iter().map(Value::text) {
            match resource::read(entry) {
                Ok(inline) => acc.resources.append_all(inline)?,
                Err(_) => paths.push(entry),
            }
        }
        for path in paths {
            self.accumulate_entry(loader, path, &mut acc)?;
        }
        Ok(acc.resources)
    }

    /// Accumulates one `resources` entry: a file, or a directory with a kustomization.
    fn accumulate_entry(
        &mut self,
        loader: &Loader<'_>,
        path: &str,
        acc: &mut Accumulator,
    ) -> Result<(), Printout> {
        let read = loader.read(path).and_then(|text| {
            resource::read(&text).map_err(|error| patches::with_file_name(&error, path).into())
        });
        let file_error = match read {
            Err(error) => wrap!(error, "accumulating resources from '{path}': {error}"),
            Ok(resources) => match acc.resources.append_all(resources) {
                Ok(()) => return Ok(()),
                Err(error) => format!("merging resources from '{path}': {error}").into(),
            },
        };
        if file_error.as_str().contains("MalformedYAMLError") || loader::is_remote(path) {
            return Err(file_error);
        }
        let inner = loader.enter(path).and_then(|inner| {
            let kustomization = self.load_nested(&inner, "Kustomization")?;
            let root = &inner.root;
            let added = self.accumulate(&inner, &kustomization, Accumulator::default());
            let added = added
                .map_err(|error| wrap!(error, "recursed accumulation of path '{root}': {error}"))?;
            acc.merge(added)
                .map_err(|error| wrap!(error, "recursed merging from path '{root}': {error}"))
        });
        inner.map_err(|error| wrap!(file_error, "accumulation err='{file_error}': ") + error)
    }

    /// Applies a component to everything accumulated so far.
    fn accumulate_component(
        &mut self,
        loader: &Loader<'_>,
        path: &str,
        acc: Accumulator,
    ) -> Result<Accumulator, Printout> {
        let quoted = |error: &str| quote(&error.chars().take(MAX_ERROR_LEN).collect::<String>());
        let inner =
            loader.enter(path).map_err(|error| wrap!(error, "loader.New {}", quoted(error)))?;
        let changed = self.load_nested(&inner, "Component").and_then(|kustomization| {
            let changed = self.accumulate(&inner, &kustomization, acc);
            changed.map_err(|error| {
                wrap!(error, "recursed accumulation of path '{}': {error}", inner.root)
            })
        });
        changed.map_err(|error| wrap!(error, "accumulateDirectory: {}", quoted(error)))
    }

    /// Loads a referenced kustomization, enforcing the limits and the expected `kind`.
    fn load_nested(&mut self, loader: &Loader<'_>, kind: &str) -> Result<Value, Printout> {
        let root = &loader.root;
        self.dirs_loaded += 1;
        if self.dirs_loaded > MAX_DIRS || loader.depth() > MAX_DEPTH {
            return Err(format!("too many kustomizations lead to '{root}'").into());
        }
        let kustomization = self
            .load(loader)
            .map_err(|error| wrap!(error, "couldn't make target for path '{root}': {error}"))?;
        let found = match kustomization.at("kind").text() {
            "" => "Kustomization",
            kind => kind,
        };
        match (kind, found) {
            ("Component", "Component") => Ok(kustomization),
            ("Component", found) => {
                Err(format!("expected kind 'Component' for path '{root}' but got '{found}'").into())
            }
            (_, "Component") => {
                Err(format!("expected kind != 'Component' for path '{root}'").into())
            }
            _ => Ok(kustomization),
        }
    }
}

impl Accumulator {
    /// Merges in the result of another kustomization.
    fn merge(&mut self, other: Self) -> Result<(), Printout> {
        self.resources.append_all(other.resources.0)?;
        self.config.merge(&other.config)?;
        Ok(variables::merge(&mut self.variables, other.variables)?)
    }
}

/// Rejects a kustomization that is empty, has the wrong kind or API version, or uses a field that
/// is not simulated.
fn validate(kustomization: &Value, loader: &Loader<'_>) -> Result<(), Printout> {
    let mut fields = kustomization.as_map().into_iter().flat_map(Fields::iter);
    let is_content = |(name, value): &(&Str, &Value)| {
        !matches!(name.as_str(), "apiVersion" | "kind") && **value != Value::from("")
    };
    if !fields.any(|field| is_content(&field)) {
        return Err("kustomization.yaml is empty".into());
    }
    let kind = kustomization.at("kind").text();
    let version = kustomization.at("apiVersion").text();
    let is_component = kind == "Component";
    let name = if kind.is_empty() { "Kustomization" } else { kind };
    let expected = if is_component { "v1alpha1" } else { "v1beta1" };
    let expected = format!("kustomize.config.k8s.io/{expected}");
    let mut errors = Vec::new();
    if !matches!(kind, "" | "Kustomization" | "Component") {
        errors.push("kind should be Kustomization or Component".to_owned());
    }
    if !version.is_empty() && version != expected {
        errors.push(format!("apiVersion for {name} should be {expected}"));
    }
    if !errors.is_empty() {
        let root = &loader.root;
        let errors = errors.join("\n");
        return Err(format!("Failed to read kustomization file under {root}:\n{errors}").into());
    }
    match UNSUPPORTED_FIELDS.iter().find(|name| !kustomization.at(name).is_empty()) {
        Some(name) => {
            Err(declined!("the field '{name}' in '{}' is not part of this simulation", loader.root))
        }
        None => Ok(()),
    }
}

/// Runs the built-in transformers in upstream's order, after loading all patches and replacements.
pub(super) fn transform(
    resources: &mut ResMap,
    config: &TransformerConfig,
    kustomization: &Value,
    loader: &Loader<'_>,
) -> Result<(), Printout> {
    let merges = patches::read_strategic_merge(kustomization, loader)?;
    let changes = patches::read(kustomization, loader)?;
    let operations = patches::read_json(kustomization, loader)?;
    let replacements = replacements::read(kustomization, loader)?;
    merges.iter().chain(&changes).try_for_each(|patch| patch.apply(resources))?;
    let text = |field: &str| Some(kustomization.at(field).text()).filter(|text| !text.is_empty());
    names::namespace(resources, config, kustomization.at("namespace").text(), &Value::Null)?;
    for (field, affix_kind) in
        [("namePrefix", AffixKind::Prefix), ("nameSuffix", AffixKind::Suffix)]
    {
        if let Some(affix) = text(field) {
            names::affix(resources, config, affix_kind, affix)?;
        }
    }
    labels::add(resources, config, kustomization)?;
    operations.iter().try_for_each(|patch| patch.apply(resources))?;
    images::scale(resources, config, kustomization)?;
    images::replace(resources, config, kustomization)?;
    Ok(replacements::apply(resources, &replacements)?)
}
