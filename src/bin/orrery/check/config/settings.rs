//! The keys of `orrery.yaml`. Each error names its line.

use std::path::{Path, PathBuf};

use super::{Config, parse};
use orrery::manifest::{Document, nearest};
use orrery_api::{Step, Value};
use orrery_repository::{Entry, Values};
use orrery_repository::{chart, files::name};
use orrery_stress::{Acceptance, Options, check_options};

/// The keys, in the order in which they apply.
const KEYS: &str = "paths units values exclude profiles accept assumptions namespace fail-on only \
    skip seeds workers zones cpu memory";
const ASSUMPTIONS: &str = "startup request request-cpu sigterm delay rate keep-alive";

pub(super) fn read(file: &Path, document: &Document) -> Result<Config, String> {
    let root = Field { file, document, path: Vec::new(), value: &document.value };
    if let Some(duplicate) = document.duplicates.first() {
        let line = duplicate.span.from.line;
        return Err(format!("{}:{line}: the key {:?} is repeated", name(file), &*duplicate.key));
    }
    if let Some(rest) = document.rest {
        return Err(format!("{}:{}: unexpected text after the settings", name(file), rest.line));
    }
    let mut config = Config::default();
    for (key, field) in root.entries(KEYS)? {
        match key {
            "paths" => config.paths = field.each(Field::existing_path)?,
            "units" => config.units = field.each(super::units::read)?,
            "values" => config.values = Values(values(&field)?),
            "exclude" => config.excluded = field.each(exclusion)?.concat(),
            "accept" => config.acceptances = field.each(acceptance)?,
            "profiles" => {
                let paths = field.each(Field::existing_path)?;
                config.words.extend(paths.iter().map(|it| format!("--profile={}", name(it))));
            }
            "assumptions" => {
                for (key, field) in field.entries(ASSUMPTIONS)? {
                    config.words.extend(flag(key, &field)?);
                }
            }
            _ => config.words.extend(flag(key, &field)?),
        }
    }
    Ok(config)
}

/// Returns the flag that a key stands for, once the flag's own parser has taken the value.
fn flag(key: &str, field: &Field) -> Result<Option<String>, String> {
    let value = match key {
        "keep-alive" => {
            let is_on = field.value.as_bool().ok_or_else(|| field.error("expected true or false"));
            return Ok(is_on?.then(|| format!("--{key}")));
        }
        "skip" if field.each(Field::text)?.is_empty() => return Ok(None),
        "only" | "skip" | "sigterm" => field.each(Field::text)?.join(","),
        _ => field.text()?,
    };
    let word = format!("--{key}={value}");
    let (flags, matches) = parse([word.clone().into()].into_iter()).map_err(|error| {
        let lines = error.trim_start_matches("error: ").lines().take_while(|it| !it.is_empty());
        field.error(&lines.map(str::trim).collect::<Vec<_>>().join(" "))
    })?;
    field.check(&flags.options(&matches))?;
    Ok(Some(word))
}

fn values(field: &Field) -> Result<Vec<Entry>, String> {
    let Some(charts) = field.value.as_map() else {
        let files = field.each(Field::existing_path)?;
        return Ok((!files.is_empty())
            .then_some(Entry { chart: None, files })
            .into_iter()
            .collect());
    };
    let mut all = Vec::new();
    for (key, _) in charts.iter() {
        let files = field.at(key);
        let chart = field.resolve(key);
        if !chart::is_chart(&chart) {
            return Err(files.error(&format!("{} is not a Helm chart", name(&chart))));
        }
        all.push(Entry { chart: Some(chart), files: files.each(Field::existing_path)? });
    }
    Ok(all)
}

/// Returns an exclusion as the name of a workload, and as a path that starts at the file.
fn exclusion(field: &Field) -> Result<Vec<String>, String> {
    let text = field.text()?;
    let mut both = vec![name(&field.resolve(&text)), text];
    both.dedup();
    Ok(both)
}

fn acceptance(field: &Field) -> Result<Acceptance, String> {
    let [(_, finding), (_, reason)] = &field.entries("finding reason")?[..] else {
        return Err(field.error("an acceptance needs both a finding and a reason"));
    };
    let mut acceptance = Acceptance::default();
    acceptance.finding = finding.text()?;
    acceptance.reason = reason.text()?;
    acceptance.place = finding.place();
    let mut options = Options::default();
    options.acceptances.push(acceptance.clone());
    finding.check(&options)?;
    Ok(acceptance)
}

/// A value of the file, with its place.
pub(super) struct Field<'a> {
    file: &'a Path,
    document: &'a Document,
    path: Vec<Step>,
    pub value: &'a Value,
}

impl<'a> Field<'a> {
    fn child(&self, step: Step, value: &'a Value) -> Self {
        Self { path: [&self.path[..], &[step]].concat(), value, ..*self }
    }

    pub(super) fn at(&self, key: &str) -> Self {
        self.child(Step::Key(key.into()), self.value.at(key))
    }

    fn place(&self) -> String {
        format!("{}:{}", name(self.file), self.document.spot.key_span(&self.path).from.line)
    }

    pub(super) fn error(&self, message: &str) -> String {
        format!("{}: {message}", self.place()).replace(char::is_control, " ")
    }

    fn check(&self, options: &Options) -> Result<(), String> {
        check_options(options).map_err(|error| self.error(&error.to_string()))
    }

    /// Returns the entries that have a value, in the order of `keys`. Fails for any other key.
    pub(super) fn entries(&self, keys: &'static str) -> Result<Vec<(&'static str, Self)>, String> {
        let known = || keys.split(' ');
        let list = keys.replace(' ', ", ");
        let Some(map) = self.value.as_map() else {
            return Err(self.error(&format!("expected a map with these keys: {list}")));
        };
        let mut written = map.iter().map(|(key, _)| key.as_str());
        if let Some(key) = written.find(|key| known().all(|it| it != *key)) {
            let hint = match nearest(key, known()) {
                _ if ASSUMPTIONS.split(' ').any(|it| it == key) => {
                    "it belongs under \"assumptions\"".to_owned()
                }
                Some(meant) => format!("did you mean {meant:?}?"),
                None => format!("the keys are {list}"),
            };
            return Err(self.at(key).error(&format!("unknown key {key:?}; {hint}")));
        }
        Ok(known().map(|key| (key, self.at(key))).filter(|(_, it)| !it.value.is_null()).collect())
    }

    /// Reads each item of a list. Any other value counts as a list of one.
    pub(super) fn each<T>(
        &self,
        read: impl Fn(&Self) -> Result<T, String>,
    ) -> Result<Vec<T>, String> {
        let Value::List(items) = self.value else { return Ok(vec![read(self)?]) };
        items.iter().enumerate().map(|(at, it)| read(&self.child(Step::Index(at), it))).collect()
    }

    pub(super) fn text(&self) -> Result<String, String> {
        let text = match self.value {
            Value::Null | Value::Bool(_) | Value::List(_) | Value::Map(_) => {
                return Err(self.error("expected a string or a number"));
            }
            value => value.as_str().map_or_else(|| value.to_json(), |it| it.trim().to_owned()),
        };
        if text.is_empty() { Err(self.error("the value is empty")) } else { Ok(text) }
    }

    /// Returns a path that starts at the file as one that starts at the working directory.
    pub(super) fn resolve(&self, path: &str) -> PathBuf {
        name(&self.file.parent().unwrap_or(Path::new("")).join(path)).into()
    }

    fn existing_path(&self) -> Result<PathBuf, String> {
        let path = self.resolve(&self.text()?);
        path.metadata().map_err(|error| self.error(&format!("{}: {error}", name(&path))))?;
        Ok(path)
    }
}
