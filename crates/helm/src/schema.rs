//! `values.schema.json`: checks values against the common keywords of JSON Schema.
//!
//! Models santhosh-tekuri/jsonschema as Helm uses it. A keyword that asserts something and is not
//! checked here is reported in a warning.

use crate::chart::Chart;
use crate::values;
use orrery_api::Value;
use orrery_sim::budget::{Budget, Exceeded};

const UNCHECKED: &str = "not if contains dependencies dependentRequired dependentSchemas format \
    exclusiveMinimum exclusiveMaximum multipleOf minProperties maxProperties patternProperties \
    prefixItems propertyNames uniqueItems unevaluatedProperties";

/// Checks the values of a chart and its subcharts. Appends warnings to `log`.
pub(crate) fn validate(chart: &Chart, all: &Value, log: &mut String) -> Result<(), String> {
    let mut report = String::new();
    if let Some(text) = chart.file("values.schema.json") {
        let root = values::parse_json(text).map_err(|it| format!("{}:\n{it}\n", chart.name()))?;
        let mut check = Check { root: &root, budget: Budget::default(), log };
        let errors =
            check.errors(&root, &values::integers(all), "").map_err(|it| it.to_string())?;
        if !errors.is_empty() {
            report = format!("{}:\n{errors}", chart.name());
        }
    }
    for subchart in &chart.subcharts {
        report.extend(validate(subchart, all.at(subchart.name()), log).err());
    }
    if report.is_empty() { Ok(()) } else { Err(report) }
}

struct Check<'a> {
    root: &'a Value,
    budget: Budget,
    log: &'a mut String,
}

impl Check<'_> {
    /// Returns a line for each way in which `value`, at the JSON pointer `at`, breaks `schema`.
    fn errors(&mut self, schema: &Value, value: &Value, at: &str) -> Result<String, Exceeded> {
        self.budget.enter()?;
        self.budget.step(100)?;
        let line = |problem: &str| format!("- at '{at}': {problem}\n");
        let mut out: String = problems(schema, value).iter().map(|it| line(it)).collect();
        self.budget.allocate(out.len())?;
        let reference = schema.at("$ref").text();
        let keywords = UNCHECKED.split_whitespace().filter(|it| !schema.at(it).is_null());
        for keyword in keywords.chain(reference.contains("://").then_some("a remote $ref")) {
            let warning = format!("Warning: values.schema.json: {keyword} is not simulated\n");
            self.log.extend((!self.log.contains(&warning)).then_some(warning));
        }
        let target = reference
            .strip_prefix('#')
            .map(|path| path.split('/').skip(1).fold(self.root, Value::at));
        for inner in target.into_iter().chain(schema.at("allOf").items()) {
            out += &self.errors(inner, value, at)?;
        }
        for keyword in ["anyOf", "oneOf"].into_iter().filter(|it| !schema.at(it).is_null()) {
            let mut matched = 0;
            for inner in schema.at(keyword).items() {
                matched += usize::from(self.errors(inner, value, at)?.is_empty());
            }
            if matched == 0 || keyword == "oneOf" && matched > 1 {
                out += &line(&format!("'{keyword}' failed"));
            }
        }
        for (index, item) in value.items().iter().enumerate() {
            out += &self.errors(schema.at("items"), item, &format!("{at}/{index}"))?;
        }
        for (key, member) in values::entries(value) {
            let inner = match (schema.at("properties").at(key), schema.at("additionalProperties")) {
                (Value::Null, _) if !schema.at("patternProperties").is_null() => continue,
                (Value::Null, Value::Bool(false)) => {
                    out += &line(&format!("additional properties '{key}' not allowed"));
                    continue;
                }
                (Value::Null, inner) | (inner, _) => inner,
            };
            out += &self.errors(inner, member, &format!("{at}/{key}"))?;
        }
        self.budget.leave();
        Ok(out)
    }
}

/// Checks the keywords that hold no schema.
fn problems(schema: &Value, value: &Value) -> Vec<String> {
    let shown = |it: &Value| it.as_str().map_or_else(|| it.to_json(), |text| format!("'{text}'"));
    let number = |it: &Value| it.to_json().parse::<f64>().ok();
    let (kind, size, bounds) = match value {
        Value::Null => ("null", None, ["", ""]),
        Value::Bool(_) => ("boolean", None, ["", ""]),
        Value::Map(_) => ("object", None, ["", ""]),
        Value::Str(text) => {
            ("string", Some(text.chars().count() as f64), ["minLength", "maxLength"])
        }
        Value::List(items) => ("array", Some(items.len() as f64), ["minItems", "maxItems"]),
        _ => ("number", number(value), ["minimum", "maximum"]),
    };
    let types = schema.at("type");
    let types: Vec<&str> =
        types.as_str().into_iter().chain(types.items().iter().map(Value::text)).collect();
    let is_integer = value.as_int().is_some() && types.contains(&"integer");
    if !(types.is_empty() || types.contains(&kind) || is_integer) {
        return vec![format!("got {kind}, want {}", types.join(" or "))];
    }
    let mut all = Vec::new();
    let allowed = schema.at("enum").items();
    if !allowed.is_empty() && !allowed.contains(value) {
        let allowed: Vec<String> = allowed.iter().map(shown).collect();
        all.push(format!("value must be one of {}", allowed.join(", ")));
    }
    if !schema.at("const").is_null() && schema.at("const") != value {
        all.push(format!("value must be {}", shown(schema.at("const"))));
    }
    for (keyword, sign) in bounds.into_iter().zip([1.0, -1.0]) {
        if let (Some(size), Some(bound)) = (size, number(schema.at(keyword)))
            && size * sign < bound * sign
        {
            all.push(format!("{keyword}: got {size}, want {bound}"));
        }
    }
    if let (Some(text), Some(pattern)) = (value.as_str(), schema.at("pattern").as_str())
        && regex_lite::Regex::new(pattern).is_ok_and(|regex| !regex.is_match(text))
    {
        all.push(format!("'{text}' does not match pattern '{pattern}'"));
    }
    let required = schema.at("required").items().iter();
    let missing =
        required.filter(|key| value.as_map().is_some_and(|it| !it.contains_key(key.text())));
    match &missing.map(shown).collect::<Vec<_>>()[..] {
        [] => {}
        [one] => all.push(format!("missing property {one}")),
        many => all.push(format!("missing properties {}", many.join(", "))),
    }
    all
}
