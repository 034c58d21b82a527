//! `values.schema.json`: checks values against the common keywords of JSON Schema.
//!
//! Models santhosh-tekuri/jsonschema as Helm uses it. A keyword that asserts something and is not
//! checked here is reported in a warning.

use crate::chart::Chart;
use crate::{regexp, values};
use orrery_api::Value;
use orrery_sim::budget::{Budget, Exceeded};
use orrery_sim::{Printout, declined};

const UNCHECKED: &str = "contains dependencies dependentRequired dependentSchemas format \
    multipleOf prefixItems unevaluatedProperties";

/// Checks the values of a chart and its subcharts. Appends warnings to `log`.
pub(crate) fn validate(chart: &Chart, all: &Value, log: &mut Printout) -> Result<(), Printout> {
    let mut report = Printout::default();
    if let Some(text) = chart.file("values.schema.json") {
        let root = values::parse_json(text).map_err(|it| format!("{}:\n{it}\n", chart.name()))?;
        let mut check = Check { root: &root, budget: Budget::default(), log, skipped: 0 };
        let errors = check.errors(&root, &values::integers(all), "")?;
        if !errors.is_empty() {
            report = format!("{}:\n{errors}", chart.name()).into();
        }
    }
    for subchart in &chart.subcharts {
        report += validate(subchart, all.at(subchart.name()), log).err().unwrap_or_default();
    }
    if report.is_empty() { Ok(()) } else { Err(report) }
}

struct Check<'a> {
    root: &'a Value,
    budget: Budget,
    log: &'a mut Printout,
    /// The number of assertions that were not checked.
    skipped: usize,
}

fn line(at: &str, problem: &str) -> String {
    format!("- at '{at}': {problem}\n")
}

impl Check<'_> {
    fn skip(&mut self, what: &str) {
        let warning = declined!("Warning: values.schema.json: {what} is not simulated\n");
        if !self.log.as_str().contains(warning.as_str()) {
            *self.log += warning;
        }
        self.skipped += 1;
    }

    /// Returns whether `text` matches `pattern`, if that is known.
    fn matches(&mut self, pattern: &str, text: &str) -> Result<Option<bool>, Exceeded> {
        match regexp::compile(pattern, text, &mut self.budget) {
            Ok(regex) => return Ok(Some(regex.is_match(text))),
            Err(regexp::Error::Limit(limit)) => return Err(limit),
            Err(_) => self.skip("a pattern"),
        }
        Ok(None)
    }

    /// Returns whether `value` meets `schema`, if that is known.
    fn meets(&mut self, schema: &Value, value: &Value) -> Result<Option<bool>, Exceeded> {
        let skipped = self.skipped;
        let is_met = self.errors(schema, value, "")?.is_empty();
        Ok((!is_met || self.skipped == skipped).then_some(is_met))
    }

    /// Returns a line for each way in which `value`, at the JSON pointer `at`, breaks `schema`.
    fn errors(&mut self, schema: &Value, value: &Value, at: &str) -> Result<String, Exceeded> {
        self.budget.step(1)?;
        if schema.is_null() {
            return Ok(String::new());
        }
        self.budget.enter()?;
        self.budget.step(100)?;
        let mut out: String = problems(schema, value).iter().map(|it| line(at, it)).collect();
        if let (Some(text), Some(pattern)) = (value.as_str(), schema.at("pattern").as_str())
            && self.matches(pattern, text)? == Some(false)
        {
            out += &line(at, &format!("'{text}' does not match pattern '{pattern}'"));
        }
        self.budget.allocate(out.len())?;
        for keyword in UNCHECKED.split_whitespace().filter(|it| !schema.at(it).is_null()) {
            self.skip(keyword);
        }
        out += &self.combination_errors(schema, value, at)?;
        for (index, item) in value.items().iter().enumerate() {
            out += &self.errors(schema.at("items"), item, &format!("{at}/{index}"))?;
            if schema.at("uniqueItems").as_bool() == Some(true) {
                self.budget.step(index as u64)?;
                let first = value.items()[..index].iter().position(|it| it == item);
                out.extend(
                    first.map(|it| line(at, &format!("items at {it} and {index} are equal"))),
                );
            }
        }
        out += &self.property_errors(schema, value, at)?;
        self.budget.leave();
        Ok(out)
    }

    /// Checks the keywords that apply other schemas to the same value.
    fn combination_errors(
        &mut self,
        schema: &Value,
        value: &Value,
        at: &str,
    ) -> Result<String, Exceeded> {
        let mut out = String::new();
        let mut required: Vec<&Value> = Vec::new();
        match schema.at("$ref").as_str().map(|it| it.strip_prefix('#')) {
            Some(Some(path)) => required.push(path.split('/').skip(1).fold(self.root, Value::at)),
            Some(None) => self.skip("a remote $ref"),
            None => {}
        }
        required.extend(schema.at("allOf").items());
        if !schema.at("if").is_null()
            && let Some(holds) = self.meets(schema.at("if"), value)?
        {
            required.push(schema.at(if holds { "then" } else { "else" }));
        }
        for inner in required {
            out += &self.errors(inner, value, at)?;
        }
        if !schema.at("not").is_null() && self.meets(schema.at("not"), value)? == Some(true) {
            out += &line(at, "'not' failed");
        }
        for keyword in ["anyOf", "oneOf"].into_iter().filter(|it| !schema.at(it).is_null()) {
            let results = schema.at(keyword).items().iter().map(|it| self.meets(it, value));
            let results = results.collect::<Result<Vec<_>, _>>()?;
            let count = |is_met| results.iter().filter(|it| **it == Some(is_met)).count();
            if count(false) == results.len() || keyword == "oneOf" && count(true) > 1 {
                out += &line(at, &format!("'{keyword}' failed"));
            }
        }
        Ok(out)
    }

    fn property_errors(
        &mut self,
        schema: &Value,
        value: &Value,
        at: &str,
    ) -> Result<String, Exceeded> {
        let mut out = String::new();
        for (key, member) in values::entries(value) {
            if self.meets(schema.at("propertyNames"), &key.clone().into())? == Some(false) {
                out += &line(at, &format!("invalid propertyName '{key}'"));
            }
            let mut schemas = vec![schema.at("properties").at(key)];
            let mut is_additional = schemas[0].is_null();
            for (pattern, inner) in values::entries(schema.at("patternProperties")) {
                let is_match = self.matches(pattern, key)?;
                is_additional &= is_match == Some(false);
                schemas.extend((is_match == Some(true)).then_some(inner));
            }
            match schema.at("additionalProperties") {
                _ if !is_additional => {}
                Value::Bool(false) => {
                    out += &line(at, &format!("additional properties '{key}' not allowed"));
                }
                inner => schemas.push(inner),
            }
            for inner in schemas {
                out += &self.errors(inner, member, &format!("{at}/{key}"))?;
            }
        }
        Ok(out)
    }
}

/// Checks the keywords that hold no schema.
fn problems(schema: &Value, value: &Value) -> Vec<String> {
    if schema.as_bool() == Some(false) {
        return vec!["false schema".into()];
    }
    let shown = |it: &Value| it.as_str().map_or_else(|| it.to_json(), |text| format!("'{text}'"));
    let number = |it: &Value| it.to_json().parse::<f64>().ok();
    let (kind, size, bounds) = match value {
        Value::Null => ("null", None, ["", ""]),
        Value::Bool(_) => ("boolean", None, ["", ""]),
        Value::Map(all) => ("object", Some(all.len() as f64), ["minProperties", "maxProperties"]),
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
    for (keyword, sign) in [("exclusiveMinimum", 1.0), ("exclusiveMaximum", -1.0)] {
        if let ("number", Some(size), Some(bound)) = (kind, size, number(schema.at(keyword)))
            && size * sign <= bound * sign
        {
            all.push(format!("{keyword}: got {size}, want {bound}"));
        }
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
