//! The values that a chart has, ranked by how likely each is to set a field.

use crate::proposal::{Edit, parse};
use orrery_api::patch::apply_merge;
use orrery_api::{Path, Step, Value};
use orrery_edit::value_at;
use orrery_load::default_values;
use orrery_report::{Recipe, Source};
use orrery_sim::SharedSort;

/// The most keys in the name of a value.
const DEPTH_MAX: usize = 6;
/// What charts call a field, besides its own name.
const SYNONYMS: [(&str, &[&str]); 6] = [
    ("replicas", &["replica", "instances"]),
    ("updateStrategy", &["strategy"]),
    ("podDisruptionBudget", &["pdb", "budget"]),
    ("readinessProbe", &["readiness"]),
    ("topologySpreadConstraints", &["spread"]),
    ("terminationGracePeriodSeconds", &["graceperiod"]),
];

pub(super) struct Knobs {
    /// The defaults, under the user's files.
    values: Value,
    /// A tree of maps with every name that those have or a template reads.
    names: Value,
    /// The text of the object's template.
    template: String,
    /// The object's name and its template's, in lower case and without hyphens.
    context: String,
    /// The keys under which the template's subchart has its values.
    scope: Vec<Step>,
}

/// Returns the keys of each `.Values.a.b` in a template.
fn references(template: &str) -> impl Iterator<Item = Vec<&str>> {
    template.split(".Values.").skip(1).map(|rest| {
        let mut names = rest.split(|c: char| !c.is_alphanumeric() && !"._".contains(c));
        names.next().unwrap_or_default().split_terminator('.').take(DEPTH_MAX).collect()
    })
}

/// Returns the subcharts that a file is in, from the outermost.
fn subcharts<'a>(recipe: &Recipe, file: &'a str) -> Vec<&'a str> {
    let mut names = Vec::new();
    let mut rest = file.strip_prefix(&(recipe.path("charts") + "/"));
    while let Some((name, inner)) = rest.and_then(|it| it.split_once('/')) {
        names.push(name);
        rest = inner.strip_prefix("charts/");
    }
    names
}

/// Returns the key of a subchart's values: its name, or the alias that the object is named after.
fn key_of<'a>(chart: &'a Value, folder: &'a str, object: &str) -> &'a str {
    let name = match folder.strip_suffix(".tgz") {
        Some(packed) => packed.rsplit_once('-').map_or(packed, |it| it.0),
        None => folder,
    };
    let entries = chart.at("dependencies").items().iter().filter(|it| it.at("name").text() == name);
    let keys = entries.map(|it| it.at("alias").as_str().unwrap_or(name));
    keys.max_by_key(|it| (object.contains(it), it.len())).unwrap_or(name)
}

/// Returns the defaults of a subchart, which may be packed.
fn subchart_values(recipe: &Recipe, folders: &[&str]) -> Option<String> {
    folders.first()?;
    let path = recipe.path(&format!("charts/{}", folders.join("/charts/")));
    let mut files = recipe.files.iter().filter_map(|it| Some((it, it.name.strip_prefix(&path)?)));
    files.find_map(|(file, rest)| match rest.as_bytes() {
        b"/values.yaml" => Some(file.text.clone()),
        [] | [b'-', b'0'..=b'9' | b'v', ..] if !rest.contains('/') => default_values(&Recipe {
            directory: file.name.clone(),
            files: vec![file.clone()],
            ..Recipe::default()
        }),
        _ => None,
    })
}

fn plain(name: &str) -> String {
    name.replace(['-', '_'], "").to_lowercase()
}

impl Knobs {
    /// Reads the chart that rendered `source`, which has an object of the name `object`.
    pub(super) fn new(recipe: &Recipe, source: &Source, object: &str) -> Self {
        let chart = recipe.files.iter().find(|it| it.name == recipe.path("Chart.yaml"));
        let chart = chart.map(|it| parse(&it.text)).unwrap_or_default();
        let folders = subcharts(recipe, &source.name);
        let scope: Vec<&str> = folders.iter().map(|it| key_of(&chart, it, object)).collect();
        let own = recipe.files.iter().filter(|it| subcharts(recipe, &it.name) == folders);
        let mut values = Value::Null;
        if let Some(text) = subchart_values(recipe, &folders) {
            *values.entry_path(&scope) = parse(&text);
        }
        let defaults = default_values(recipe);
        let layers = defaults.iter().chain(recipe.values.iter().map(|it| &it.text));
        for layer in layers.map(|it| parse(it)).filter(|it| it.as_map().is_some()) {
            values = apply_merge(&values, &layer);
        }
        let mut names = values.clone();
        let templates = own.filter(|it| it.name.contains("templates/")).chain(&source.origins);
        for keys in templates.flat_map(|it| references(&it.text)) {
            names.entry_path(&scope).entry_path(&keys);
        }
        let file = source.name.rsplit("templates/").next().unwrap_or_default();
        Self {
            values,
            names,
            template: source.origins.first().map(|it| it.text.clone()).unwrap_or_default(),
            context: plain(&format!("{object} {file}")),
            scope: scope.into_iter().map(|it| Step::Key(it.into())).collect(),
        }
    }

    pub(super) fn value(&self, knob: &[Step]) -> &Value {
        value_at(&self.values, knob)
    }

    pub(super) fn has(&self, knob: &[Step]) -> bool {
        orrery_edit::has(&self.names, knob)
    }

    pub(super) fn would_change(&self, edit: &Edit) -> bool {
        let present = self.value(&edit.path);
        !edit.value.is_null() || !present.is_null() && present.as_str() != Some("")
    }

    /// Returns the value that turns on a group of values that is off.
    pub(super) fn switch(&self, group: &[Step]) -> Option<Edit> {
        let names = value_at(&self.names, group).as_map()?;
        let key = ["enabled", "create", "enable"].into_iter().find(|it| names.contains_key(it))?;
        let is_off = self.value(group).at(key).as_bool() != Some(true);
        is_off.then(|| Edit { path: Path(group.to_vec()).key(key).0, value: true.into() })
    }

    /// Returns the values that are named like a field or that `lines` read, the best score first.
    pub(super) fn like(&self, field: &str, lines: &str) -> Vec<(i32, Vec<Step>)> {
        let synonyms = SYNONYMS.iter().find(|it| it.0 == field).map_or(&[][..], |it| it.1);
        let field = plain(field);
        let in_lines: Vec<Vec<&str>> = references(lines).collect();
        let in_template: Vec<Vec<&str>> = references(&self.template).collect();
        let mut found = Vec::new();
        let mut left = vec![(Vec::new(), value_at(&self.names, &self.scope))];
        while let Some((parents, group)) = left.pop() {
            for (key, inner) in group.as_map().into_iter().flat_map(|it| it.iter()) {
                let keys = [&parents[..], &[key.as_str()]].concat();
                let name = plain(key);
                let is_alike = name.contains(&field) || synonyms.iter().any(|it| name.contains(it));
                let is_read = in_lines.contains(&keys);
                // A flag of another name does something else, even if the field follows it.
                if is_alike || is_read && inner.as_bool().is_none() {
                    let is_own = |it: &&str| self.context.contains(&plain(it));
                    let score = 8 * i32::from(is_read)
                        + 4 * i32::from(is_alike)
                        + 3 * i32::from(in_template.iter().any(|it| it.starts_with(&keys)))
                        + i32::from(name == field)
                        + parents.iter().map(|it| if is_own(it) { 2 } else { -2 }).sum::<i32>();
                    let steps = keys.iter().map(|it| Step::Key((*it).into()));
                    found.push((score, self.scope.iter().cloned().chain(steps).collect()));
                }
                left.extend((keys.len() < DEPTH_MAX).then_some((keys, inner)));
            }
        }
        found.shared_sort_by_key(|it| -it.0);
        found
    }
}
