//! The built-in plugins that `transformers` and `generators` configure.
//!
//! Models kustomize/api/internal/builtins. A plugin runs as the field of a kustomization that does
//! the same, but only on the fields that its `fieldSpecs` name.

use super::config::TransformerConfig;
use super::field_spec::FieldSpec;
use super::id::ResId;
use super::loader::Loader;
use super::resmap::ResMap;
use super::resource::{Resource, scalar};
use super::{generators, names, target};
use orrery_api::{Fields, Value};
use orrery_sim::{Printout, declined};

/// Returns the kind of a built-in plugin; empty for an external program.
fn builtin_kind(plugin: &Value) -> &str {
    if plugin.at("apiVersion").text() == "builtin" { plugin.at("kind").text() } else { "" }
}

fn not_simulated(plugin: &Value) -> Printout {
    declined!("the plugin {} is not part of this simulation", ResId::of(plugin))
}

/// Returns a field whose name may be in any case, as Go reads it.
fn field(plugin: &Value, name: &str) -> Value {
    let mut all = plugin.as_map().into_iter().flat_map(Fields::iter);
    all.find(|it| it.0.eq_ignore_ascii_case(name)).map(|it| it.1.clone()).unwrap_or_default()
}

/// Returns a map with its numbers and booleans as strings.
fn strings(map: &Value) -> Value {
    let all = map.as_map().into_iter().flat_map(Fields::iter);
    all.map(|(key, it)| (key.clone(), scalar(it).into())).collect::<Fields>().into()
}

pub(super) fn generate(plugin: &Value, loader: &Loader<'_>) -> Result<Resource, Printout> {
    let kind = match builtin_kind(plugin) {
        "ConfigMapGenerator" => "ConfigMap",
        "SecretGenerator" => "Secret",
        _ => return Err(not_simulated(plugin)),
    };
    let mut args = plugin.clone();
    for name in ["name", "namespace"].into_iter().filter(|it| plugin.at(it).is_empty()) {
        *args.entry(name) = plugin.at("metadata").at(name).clone();
    }
    generators::generate(kind, &args, &Value::Null, loader)
}

pub(super) fn transform(
    resources: &mut ResMap,
    plugin: &Value,
    loader: &Loader<'_>,
) -> Result<(), Printout> {
    let specs: Vec<_> = field(plugin, "fieldSpecs").items().iter().map(FieldSpec::read).collect();
    let config = TransformerConfig::only(&specs);
    if builtin_kind(plugin) == "NamespaceTransformer" {
        let name = plugin.at("metadata").at("namespace").text();
        return Ok(names::namespace(resources, &config, name, plugin)?);
    }
    target::transform(resources, &config, &as_kustomization(plugin)?, loader)
}

fn as_kustomization(plugin: &Value) -> Result<Value, Printout> {
    let get = |name| field(plugin, name);
    let with = |name: &str, value| Value::map([(name, value)]);
    let listing = |name, item: Value| with(name, vec![item].into());
    let affix = |name| match get("fieldSpecs") {
        Value::Null => Err("fieldSpecs is not expected to be nil"),
        _ => Ok(Value::from(scalar(&get(name)))),
    };
    Ok(match builtin_kind(plugin) {
        "LabelTransformer" => with("commonLabels", strings(&get("labels"))),
        "AnnotationsTransformer" => with("commonAnnotations", strings(&get("annotations"))),
        "PrefixTransformer" => with("namePrefix", affix("prefix")?),
        "SuffixTransformer" => with("nameSuffix", affix("suffix")?),
        "PrefixSuffixTransformer" => {
            Value::map([("namePrefix", affix("prefix")?), ("nameSuffix", affix("suffix")?)])
        }
        "ImageTagTransformer" => listing("images", strings(&get("imageTag"))),
        "ReplicaCountTransformer" => listing("replicas", get("replica")),
        "ReplacementTransformer" => with("replacements", get("replacements")),
        "PatchTransformer" => listing("patches", plugin.clone()),
        "PatchJson6902Transformer" => {
            let mut patch = plugin.clone();
            *patch.entry("patch") = get("jsonOp");
            listing("patchesJson6902", patch)
        }
        "PatchStrategicMergeTransformer" => {
            let mut all = get("paths");
            all.make_list().push(get("patches"));
            with("patchesStrategicMerge", all)
        }
        _ => return Err(not_simulated(plugin)),
    })
}
