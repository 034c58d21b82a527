//! A kustomization without its remote resources, charts and plugins, and with placeholders for the
//! Secrets that it cannot generate.

use super::{
    Gap, GapKind, documents_of, file_from, is_index, local_chart, parse, path_from, retain,
};
use crate::KUSTOMIZATIONS;
use crate::input::fingerprint;
use orrery_api::Value;
use orrery_finding_texts::stress as texts;
use orrery_manifest::to_yaml;
use orrery_report::{Recipe, Source};

/// The fields that only annotate or check the output, or concern custom resources and charts.
const WITHOUT_EFFECT: [&str; 5] = ["buildMetadata", "validators", "crds", "openapi", "helmGlobals"];
const ANNOTATION_PREFIX: &str = "kustomize.config.k8s.io/";

/// Rewrites each kustomization of a recipe that has such a part.
pub(in crate::render) fn reduce(recipe: &mut Recipe) -> Vec<Gap> {
    let original = recipe.clone();
    let mut reducer = Reducer {
        recipe: &original,
        gaps: Vec::new(),
        unknown_secrets: Vec::new(),
        outputs: Vec::new(),
    };
    original.files.iter().filter(|it| is_index(it)).for_each(|it| reducer.find_unknown_secrets(it));
    for index in recipe.files.iter_mut().filter(|it| is_index(it)) {
        let written = parse(index);
        if written.as_map().is_none() {
            continue;
        }
        let mut reduced = written.clone();
        if KUSTOMIZATIONS.iter().any(|it| original.path(it) == index.name) {
            add_overrides(&mut reduced, &original.overrides);
        }
        reducer.reduce(index, &mut reduced);
        if reduced != written {
            // kustomize refuses a file without any field.
            reduced.entry("resources").make_list();
            index.text = to_yaml(&reduced);
        }
    }
    recipe.files.extend(reducer.outputs);
    reducer.gaps
}

/// Adds fields as `kustomize edit` does. An item of a list replaces its namesake.
fn add_overrides(fields: &mut Value, overrides: &str) {
    let documents = super::documents(overrides);
    for (key, value) in documents.iter().filter_map(Value::as_map).flat_map(|it| it.iter()) {
        let Value::List(items) = value else {
            *fields.entry(key) = value.clone();
            continue;
        };
        let is_replaced =
            |name: &Value| !name.is_null() && items.iter().any(|it| it.at("name") == name);
        retain(fields, key, |it| !is_replaced(it.at("name")));
        fields.entry(key).make_list().extend(items.iter().cloned());
    }
}

fn is_remote(name: &str) -> bool {
    name.contains("://") || name.starts_with("git@") || name.starts_with("github.com")
}

/// Returns an address without the user and the query, either of which can hold a token.
fn shown(address: &str) -> &str {
    let address = address.split('?').next().unwrap_or_default();
    address.split_once('@').map_or(address, |it| it.1)
}

struct Reducer<'a> {
    recipe: &'a Recipe,
    gaps: Vec<Gap>,
    /// The generated Secrets of which a file is missing, so that not all of their keys are known.
    unknown_secrets: Vec<Value>,
    /// The manifests of the local charts.
    outputs: Vec<Source>,
}

impl Reducer<'_> {
    fn find_unknown_secrets(&mut self, index: &Source) {
        for generator in parse(index).at("secretGenerator").items() {
            let lists = ["envs", "files"].into_iter().flat_map(|it| generator.at(it).items());
            let entries = lists.chain([generator.at("env")]).filter_map(Value::as_str);
            let mut paths = entries.filter_map(|it| it.rsplit('=').next());
            if let Some(path) = paths.find(|it| file_from(self.recipe, index, it).is_none()) {
                let secret = format!("Secret {}", generator.at("name").text());
                let file = path_from(index, shown(path));
                let reason = texts::supplied_file(&file, &secret);
                let kind = GapKind::MissingFile(file);
                self.gaps.push(Gap { reason, inputs: path.to_owned(), kind });
                self.unknown_secrets.push(generator.at("name").clone());
            }
        }
    }

    fn reduce(&mut self, index: &Source, fields: &mut Value) {
        for list in ["resources", "bases", "components"] {
            retain(fields, list, |entry| {
                let is_local = !is_remote(entry.text());
                if !is_local {
                    let reason = texts::remote_part(shown(entry.text()));
                    let kind = if list == "components" { GapKind::Edits } else { GapKind::Objects };
                    self.gaps.push(Gap { reason, inputs: entry.to_json(), kind });
                }
                is_local
            });
        }
        for list in ["helmCharts", "helmChartInflationGenerator"] {
            for chart in fields.at(list).clone().items() {
                let Some(text) = local_chart::render(self.recipe, index, chart, fields) else {
                    self.leave_out_chart(index, chart, fields.at("helmGlobals").at("chartHome"));
                    continue;
                };
                let name = format!("helm-output-{}.yaml", self.outputs.len());
                self.outputs.push(Source::new(path_from(index, &name), text));
                fields.entry("resources").make_list().push(name.into());
            }
            fields.make_map().remove(list);
        }
        fields.make_map().retain(|key, _| !WITHOUT_EFFECT.contains(&key));
        retain(fields, "configMapGenerator", |generator| {
            self.supply_remote_files(generator);
            true
        });
        let mut secrets = Vec::new();
        for list in ["generators", "transformers"] {
            retain(fields, list, |entry| self.reduce_plugins(index, entry, &mut secrets));
        }
        secrets.into_iter().for_each(|it| fields.entry("secretGenerator").make_list().push(it));
        retain(fields, "secretGenerator", |generator| {
            if self.unknown_secrets.contains(generator.at("name")) {
                self.note_literals(generator);
                remove_data(generator);
            }
            true
        });
    }

    fn note_literals(&mut self, generator: &Value) {
        let literals = generator.at("literals");
        if !literals.is_empty() {
            let secret = format!("Secret {}", generator.at("name").text());
            let inputs = format!("{secret} {:x}", fingerprint(literals));
            let reason = texts::unused_literals(&secret);
            self.gaps.push(Gap { reason, inputs, kind: GapKind::Data });
        }
    }

    fn leave_out_chart(&mut self, index: &Source, chart: &Value, home: &Value) {
        let name = chart.at("name").as_str().unwrap_or(chart.at("chartName").text());
        let paths =
            chart.at("additionalValuesFiles").items().iter().chain([chart.at("valuesFile")]);
        let values = paths.flat_map(|it| documents_of(self.recipe, index, it.text()));
        let mut inputs: String = values.chain([chart.clone()]).map(|it| it.to_json()).collect();
        let folder =
            path_from(index, &format!("{}/{name}", home.as_str().unwrap_or("charts"))) + "/";
        let files = self.recipe.files.iter().filter(|it| it.name.starts_with(&folder));
        inputs.extend(files.map(|it| it.text.as_str()));
        let reason = match chart.at("repo").as_str() {
            Some(repo) => {
                texts::remote_part(&format!("{}/{name}", shown(repo).trim_end_matches('/')))
            }
            None => texts::unsimulated_part(&format!("helmCharts: {name}"), &index.name),
        };
        self.gaps.push(Gap { reason, inputs, kind: GapKind::Objects });
    }

    /// Gives a ConfigMap the key of each file that kustomize would download.
    fn supply_remote_files(&mut self, generator: &mut Value) {
        let map = format!("ConfigMap {}", generator.at("name").text());
        for entry in generator.clone().at("files").items().iter().filter(|it| is_remote(it.text()))
        {
            let text = entry.text();
            let file_name = shown(text).rsplit('/').next().unwrap_or_default();
            let named = text.split_once('=').filter(|it| !is_remote(it.0));
            let (key, address) = named.unwrap_or((file_name, text));
            retain(generator, "files", |it| it != entry);
            generator.entry("literals").make_list().push(literal(key, entry));
            let reason = texts::supplied_file(shown(address), &map);
            self.gaps.push(Gap { reason, inputs: key.to_owned(), kind: GapKind::Data });
        }
    }

    /// Leaves only the simulated plugins in an entry. Returns whether it has any.
    fn reduce_plugins(
        &mut self,
        index: &Source,
        entry: &mut Value,
        secrets: &mut Vec<Value>,
    ) -> bool {
        let is_chart = |it: &Value| it.at("kind").text() == "HelmChartInflationGenerator";
        let is_simulated =
            |it: &Value| matches!(it.at("apiVersion").text(), "" | "builtin") && !is_chart(it);
        let all = documents_of(self.recipe, index, entry.text());
        let (simulated, others): (Vec<Value>, Vec<Value>) = all.into_iter().partition(is_simulated);
        if others.is_empty() {
            return true;
        }
        for plugin in &others {
            match plugin.at("kind").text() {
                _ if is_chart(plugin) => self.leave_out_chart(index, plugin, Value::null()),
                "ksops" => secrets.extend(self.encrypted_secrets(index, plugin)),
                kind => self.gaps.push(Gap {
                    reason: texts::unsimulated_part(kind, &index.name),
                    inputs: plugin.to_json(),
                    kind: if kind.contains("Secret") { GapKind::Data } else { GapKind::Edits },
                }),
            }
        }
        *entry = Vec::from_iter(simulated.iter().map(to_yaml)).join("---\n").into();
        !simulated.is_empty()
    }

    /// Returns a generator for each Secret that ksops decrypts. SOPS leaves its keys readable.
    fn encrypted_secrets(&mut self, index: &Source, plugin: &Value) -> Vec<Value> {
        let mut generators = Vec::new();
        for path in plugin.at("files").items().iter().map(Value::text) {
            for object in documents_of(self.recipe, index, path) {
                let kind = object.at("kind").text();
                let is_encrypted = object.at("metadata").at("name").text().starts_with("ENC[");
                if kind == "Secret" && !is_encrypted {
                    generators.push(generator_of(&object));
                } else if is_encrypted || kind.is_empty() {
                    let reason = texts::supplied_file(&path_from(index, path), "Secret");
                    self.gaps.push(Gap { reason, inputs: path.to_owned(), kind: GapKind::Data });
                } else {
                    let reason = texts::unsimulated_part(path, &index.name);
                    let inputs = object.to_json();
                    self.gaps.push(Gap { reason, inputs, kind: GapKind::Objects });
                }
            }
        }
        generators
    }
}

/// Makes a generator give an empty Secret, to which the test adds whichever keys the pods need.
fn remove_data(generator: &mut Value) {
    generator
        .make_map()
        .retain(|key, _| !["env", "envs", "files", "literals", "type"].contains(&key));
    if generator.at("behavior").text() == "merge" {
        *generator.entry("behavior") = "replace".into();
    }
}

/// Returns a generator's literal, whose value changes when `content` does.
fn literal(key: &str, content: &Value) -> Value {
    format!("{key}=placeholder{:x}", fingerprint(content)).into()
}

fn generator_of(secret: &Value) -> Value {
    let meta = secret.at("metadata");
    let annotation = |name: &str| meta.at("annotations").at(&format!("{ANNOTATION_PREFIX}{name}"));
    let maps = ["data", "stringData"].into_iter().filter_map(|it| secret.at(it).as_map());
    let entries = maps.flat_map(|it| it.iter());
    let literals: Vec<Value> = entries.map(|(key, it)| literal(key, it)).collect();
    let is_unhashed = annotation("needs-hash").text() != "true";
    let mut generator = Value::map([
        ("name", meta.at("name").clone()),
        ("namespace", meta.at("namespace").clone()),
        ("behavior", annotation("behavior").clone()),
        ("literals", literals.into()),
        ("options", Value::map([("disableNameSuffixHash", is_unhashed.into())])),
    ]);
    generator.make_map().retain(|_, it| !it.is_null());
    generator
}
