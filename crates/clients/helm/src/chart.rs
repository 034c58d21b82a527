//! Charts: loading one from its files, and choosing its subcharts.
//!
//! Models helm/pkg/chart/v2/{loader,util/dependencies.go}.
//!
//! One command may load 100 charts and unpack 32 MiB of archives.

pub(crate) use crate::chart_files::ChartFiles;
use crate::chart_files::{read_archive, read_dir};
use crate::command::Invocation;
use crate::{imports, repo, semver, values};
use orrery_api::{Fields, Str, Value, base64, quote};
use orrery_cli_runtime::files::Files;
use orrery_sim::budget::Budget;
use orrery_sim::{Printout, wrap};

/// The fields of `Chart.yaml`, as templates name them.
const FIELDS: &str = "Name Home Sources Version Description Keywords Maintainers Icon APIVersion \
    Condition Tags AppVersion Deprecated Annotations KubeVersion Dependencies Type";
/// The steps charged for each subchart, which allow 100 of them.
const SUBCHART_STEPS: u64 = orrery_sim::budget::STEPS_MAX / 100;

#[derive(Clone, Debug, Default)]
pub(crate) struct Chart {
    /// The known fields of `Chart.yaml` that are not empty.
    pub metadata: Value,
    pub values: Value,
    pub files: ChartFiles,
    pub subcharts: Vec<Chart>,
}

/// Reads the chart at a local path, or from the repository.
pub(crate) fn locate(
    name: &str,
    invocation: &Invocation,
    files: &Files,
) -> Result<Chart, Printout> {
    let is_local = invocation.text("repo").is_empty();
    let budget = &mut Budget::default();
    let found = match () {
        () if is_local && files.is_dir(name) => read_dir(files, name)?,
        () if is_local && files.has(name) => {
            read_archive(files.get(name).map_or("", Str::as_str), budget).map_err(|error| {
                match error.as_str() {
                    "gzip: invalid header" => format!(
                        "file '{}' does not appear to be a gzipped archive",
                        files.path(name)
                    )
                    .into(),
                    _ => error,
                }
            })?
        }
        () if is_local && name.starts_with(['.', '/']) => {
            return Err(format!("path {} not found", quote(name)).into());
        }
        () => repo::fetch(name, invocation, files)?,
    };
    Chart::load(found, budget)
}

/// Returns the JSON name of a field of `Chart.yaml`.
fn json_name(field: &str) -> String {
    let capitals = if field == "APIVersion" { 3 } else { 1 };
    field[..capitals].to_lowercase() + &field[capitals..]
}

/// Parses `Chart.yaml`.
fn metadata(text: &str) -> Result<Value, Printout> {
    let parsed = values::parse_yaml(text).and_then(values::table);
    let parsed = parsed.map_err(|error| format!("cannot load Chart.yaml: {error}"))?;
    let mut known = Value::map([("apiVersion", "v1".into())]);
    for name in FIELDS.split_whitespace().map(json_name) {
        match parsed.at(&name) {
            number @ (Value::Int(_) | Value::Float(_)) => {
                *known.entry(&name) = number.to_json().into()
            }
            value if value.is_empty() => {}
            Value::Str(text) => *known.entry(&name) = text.replace(char::is_whitespace, " ").into(),
            value => *known.entry(&name) = value.clone(),
        }
    }
    let [name, version, kind] = ["name", "version", "type"].map(|key| known.at(key).text());
    match known.at("apiVersion").text() {
        "v1" | "v2" => {}
        "v3" => return Err("invalid chart apiVersion".into()),
        _ => return Err("unsupported chart version".into()),
    }
    check_dependencies(known.at("dependencies").items())
        .map_err(|it| wrap!(it, "validation: {it}"))?;
    let problem = match () {
        () if name.is_empty() => "name is required".into(),
        () if name.contains('/') || name.trim_matches('.').is_empty() => {
            format!("name {} is invalid", quote(name))
        }
        () if version.is_empty() => "version is required".into(),
        () if semver::Version::parse(version).is_none() => {
            format!("version {} is invalid", quote(version))
        }
        () if !matches!(kind, "" | "application" | "library") => {
            "type must be application or library".into()
        }
        () => return Ok(known),
    };
    Err(format!("validation: chart.metadata.{problem}").into())
}

fn check_dependencies(all: &[Value]) -> Result<(), Printout> {
    let mut names = std::collections::BTreeSet::new();
    for dependency in all {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "_-".contains(c);
        if dependency.is_null() {
            return Err("dependencies must not contain empty or null nodes".into());
        } else if !dependency.at("alias").text().chars().all(is_allowed) {
            let name = quote(dependency.at("name").text());
            return Err(format!("dependency {name} has disallowed characters in the alias").into());
        } else if !names.insert(alias(dependency)) {
            let name = quote(alias(dependency));
            return Err(format!("more than one dependency with name or alias {name}").into());
        }
    }
    Ok(())
}

impl Chart {
    pub(crate) fn load(all: ChartFiles, budget: &mut Budget) -> Result<Self, Printout> {
        budget.step(SUBCHART_STEPS)?;
        let mut chart = Self::default();
        let mut inner = std::collections::BTreeMap::<String, ChartFiles>::new();
        for (path, text) in all {
            let Some(below) = path.strip_prefix("charts/") else {
                chart.files.push((path, text));
                continue;
            };
            let (dir, rest) = below.split_once('/').unwrap_or((below, ""));
            if !dir.starts_with(['_', '.']) && !dir.ends_with(".prov") {
                inner.entry(dir.to_owned()).or_default().push((rest.to_owned(), text));
            }
        }
        chart.metadata = metadata(chart.file("Chart.yaml").ok_or("Chart.yaml file is missing")?)?;
        if let Some(text) = chart.file("requirements.yaml") {
            *chart.metadata.entry("dependencies") =
                values::parse_yaml(text)?.at("dependencies").clone();
        }
        let defaults = values::parse(chart.file("values.yaml").unwrap_or_default());
        chart.values = defaults.map_err(|error| format!("cannot load values.yaml: {error}"))?;
        for (dir, files) in inner {
            let name = chart.name();
            let files = match &files[..] {
                [(_, archive)] if dir.ends_with(".tgz") => read_archive(archive, budget),
                _ => Ok(files),
            };
            let loaded = files.and_then(|files| Self::load(files, budget));
            let loaded =
                loaded.map_err(|it| wrap!(it, "error unpacking subchart {dir} in {name}: {it}"))?;
            chart.subcharts.push(loaded);
        }
        Ok(chart)
    }

    pub(crate) fn name(&self) -> &str {
        self.metadata.at("name").text()
    }

    pub(crate) fn is_library(&self) -> bool {
        self.metadata.at("type").text() == "library"
    }

    pub(crate) fn file(&self, name: &str) -> Option<&str> {
        self.files.iter().find(|(path, _)| path == name).map(|(_, text)| text.as_str())
    }

    pub(crate) fn templates(&self) -> impl Iterator<Item = (&str, &Str)> {
        self.files
            .iter()
            .map(|(path, text)| (path.as_str(), text))
            .filter(|it| it.0.starts_with("templates/"))
    }

    /// Returns the files that templates see as `.Files`.
    pub(crate) fn other_files(&self) -> impl Iterator<Item = (&str, &Str)> {
        const OWN: [&str; 4] = ["Chart.yaml", "Chart.lock", "values.yaml", "values.schema.json"];
        let all = self.files.iter().map(|(path, text)| (path.as_str(), text));
        all.filter(|(path, _)| !path.starts_with("templates/") && !OWN.contains(path))
    }

    /// Returns the manifests in `crds/` of the chart at `path` and its subcharts.
    pub(crate) fn crds(&self, path: &str) -> ChartFiles {
        let is_manifest =
            |name: &str| [".yaml", ".yml", ".json"].iter().any(|it| name.ends_with(it));
        let own =
            self.files.iter().filter(|(name, _)| name.starts_with("crds/") && is_manifest(name));
        let mut all: ChartFiles =
            own.map(|(name, text)| (format!("{path}/{name}"), text.clone())).collect();
        for subchart in &self.subcharts {
            all.extend(subchart.crds(&format!("{path}/charts/{}", subchart.name())));
        }
        all
    }

    pub(crate) fn dependencies(&self) -> &[Value] {
        self.metadata.at("dependencies").items()
    }

    /// Returns the names of the dependencies that `charts/` lacks.
    pub(crate) fn missing_dependencies(&self) -> Vec<&str> {
        let names = self.dependencies().iter().map(|it| it.at("name").text());
        names.filter(|name| self.subcharts.iter().all(|it| it.name() != *name)).collect()
    }

    /// Returns `.Chart`, whose fields have Go's names and zero values.
    pub(crate) fn template_metadata(&self) -> Value {
        let capitalized = |item: &Value| match item {
            Value::Map(fields) => {
                let name = |key: &str| match key {
                    "url" => "URL".into(),
                    _ => key
                        .chars()
                        .take(1)
                        .flat_map(char::to_uppercase)
                        .chain(key.chars().skip(1))
                        .collect::<String>()
                        .into(),
                };
                fields.iter().map(|(key, it)| (name(key), it.clone())).collect::<Fields>().into()
            }
            other => other.clone(),
        };
        let mut all = values::empty();
        for field in FIELDS.split_whitespace() {
            let value = self.metadata.at(&json_name(field));
            *all.entry(field) = match field {
                "Sources" | "Keywords" | "Maintainers" | "Dependencies" => {
                    value.items().iter().map(capitalized).collect()
                }
                "Annotations" => values::table(value.clone()).unwrap_or_default(),
                "Deprecated" => (!value.is_empty()).into(),
                _ => value.text().into(),
            };
        }
        all
    }

    /// Returns the chart as a release stores it.
    pub(crate) fn to_value(&self) -> Value {
        let encoded = |text: &str| Value::from(base64::encode_text(text));
        let file = |(name, text): (&str, &Str)| {
            Value::map([("name", name.into()), ("data", encoded(text))])
        };
        Value::map([
            ("metadata", self.metadata.clone()),
            ("lock", Value::Null),
            ("templates", self.templates().map(file).collect()),
            ("values", self.values.clone()),
            ("schema", self.file("values.schema.json").map(encoded).unwrap_or_default()),
            ("files", self.other_files().map(file).collect()),
        ])
    }

    /// Gives subcharts their aliases, drops the disabled ones and imports values from the rest.
    pub(crate) fn process_dependencies(&mut self, given: &Value) -> Result<(), Printout> {
        let tags = values::coalesce(self, given, false)?.at("tags").clone();
        self.choose_subcharts(given, &tags, &mut Budget::default())?;
        self.import_values(&mut Budget::default())
    }

    fn choose_subcharts(
        &mut self,
        given: &Value,
        tags: &Value,
        budget: &mut Budget,
    ) -> Result<(), Printout> {
        let declared = self.dependencies().to_vec();
        let present = std::mem::take(&mut self.subcharts);
        let is_for = |dependency: &Value, chart: &Self| {
            dependency.at("name").text() == chart.name()
                && semver::is_compatible(
                    chart.metadata.at("version").text(),
                    dependency.at("version").text(),
                )
        };
        let undeclared =
            present.iter().filter(|chart| !declared.iter().any(|it| is_for(it, chart)));
        self.subcharts.extend(undeclared.cloned());
        for dependency in &declared {
            budget.step(SUBCHART_STEPS)?;
            if let Some(mut chart) = present.iter().find(|it| is_for(dependency, it)).cloned() {
                *chart.metadata.entry("name") = alias(dependency).into();
                self.subcharts.push(chart);
            }
        }
        let all = values::coalesce(self, given, false)?;
        for dependency in &declared {
            let mut paths = dependency.at("condition").text().trim().split(',');
            let condition = paths.find_map(|path| values::at_dotted(&all, path).as_bool());
            let tagged =
                dependency.at("tags").items().iter().filter_map(|it| tags.at(it.text()).as_bool());
            if condition.or(tagged.max()) == Some(false) {
                self.subcharts.retain(|chart| chart.name() != alias(dependency));
                self.metadata.entry("dependencies").make_list().retain(|it| it != dependency);
            }
        }
        for subchart in &mut self.subcharts {
            subchart.choose_subcharts(all.at(subchart.name()), tags, budget)?;
        }
        Ok(())
    }

    fn import_values(&mut self, budget: &mut Budget) -> Result<(), Printout> {
        self.subcharts.iter_mut().try_for_each(|it| it.import_values(budget))?;
        if self.dependencies().is_empty() {
            return Ok(());
        }
        let all = values::coalesce(self, &Value::Null, true)?;
        self.values = imports::apply(all, self.dependencies(), budget)
            .map_err(|limit| wrap!(limit, "import-values of {}: {limit}", self.name()))?;
        Ok(())
    }
}

/// Returns the name under which a dependency is rendered.
pub(crate) fn alias(dependency: &Value) -> &str {
    dependency.at("alias").as_str().unwrap_or(dependency.at("name").text())
}
