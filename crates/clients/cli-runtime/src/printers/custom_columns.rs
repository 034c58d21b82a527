//! `-o custom-columns`: a table whose columns are JSONPath expressions.
//!
//! Models kubectl/pkg/cmd/get/customcolumn.go.

use super::jsonpath::JsonPathTemplate;
use super::tabwriter::TabWriter;
use crate::text::Text;
use orrery_api::{Value, patch};
use orrery_sim::Printout;

/// A parsed column spec: a header and a JSONPath per column.
#[derive(Clone, PartialEq, Debug)]
pub struct CustomColumnsPrinter {
    columns: Vec<(String, JsonPathTemplate)>,
}

impl CustomColumnsPrinter {
    /// Parses a spec such as `NAME:.metadata.name,IMAGE:.spec.containers[*].image`.
    pub fn parse(spec: &str) -> Result<Self, Printout> {
        if spec.is_empty() {
            return Err("custom-columns format specified but no custom columns given".into());
        }
        let column = |part: &str| -> Result<_, Printout> {
            let (header, path) = part.split_once(':').ok_or_else(|| {
                format!(
                    "unexpected custom-columns spec: {part}, expected <header>:<json-path-expr>"
                )
            })?;
            Ok((header.to_owned(), JsonPathTemplate::parse(&relaxed_jsonpath(path)?)?))
        };
        Ok(Self { columns: spec.split(',').map(column).collect::<Result<_, Printout>>()? })
    }

    pub fn headers(&self) -> Vec<Text> {
        self.columns.iter().map(|(header, _)| header.into()).collect()
    }

    /// Evaluates every column for one object.
    pub fn row(&self, object: &Value) -> Result<Vec<Text>, Printout> {
        self.columns.iter().map(|(_, path)| cell(path, object)).collect()
    }

    /// Renders a table with one row per object.
    pub fn table(&self, objects: &[Value], with_headers: bool) -> Result<Text, Printout> {
        let mut writer = TabWriter::table();
        if with_headers {
            writer.line(self.headers());
        }
        for object in objects {
            writer.line(self.row(object)?);
        }
        Ok(writer.take())
    }
}

fn cell(path: &JsonPathTemplate, object: &Value) -> Result<Text, Printout> {
    let found = path.find(object)?;
    let mut values: Vec<String> = Vec::new();
    if found.first().is_none_or(Vec::is_empty) {
        values.push("<none>".into());
    }
    values.extend(found.iter().flatten().map(patch::printed));
    Ok((&*super::escaped(&values.join(","))).into())
}

/// Normalizes a path to `{.a.b}`; the braces and the leading dot are optional in the input. Models
/// RelaxedJSONPathExpression.
pub fn relaxed_jsonpath(path: &str) -> Result<String, Printout> {
    if path.is_empty() {
        return Ok(String::new());
    }
    let inner = path.strip_prefix('{').and_then(|path| path.strip_suffix('}')).unwrap_or(path);
    let inner = inner.strip_prefix('.').filter(|rest| !rest.is_empty()).unwrap_or(inner);
    if inner.is_empty() || inner.contains(['{', '}']) {
        return Err("unexpected path string, expected a 'name1.name2' or '.name1.name2' or \
                    '{name1.name2}' or '{.name1.name2}'"
            .into());
    }
    Ok(format!("{{.{inner}}}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest as manifest;

    #[track_caller]
    fn check(spec: &str, expected: &str) {
        let text = "metadata: {name: a, labels: {x: z}}\nspec: {ports: [80, 443], none: null}";
        let object = manifest::read(text).0.remove(0).value;
        let table =
            CustomColumnsPrinter::parse(spec).and_then(|columns| columns.table(&[object], true));
        let table = table.map(|table| table.to_string());
        assert_eq!(table.as_deref().unwrap_or_else(Printout::as_str), expected, "{spec}");
    }

    #[test]
    fn columns_are_evaluated_per_object() {
        check("NAME:.metadata.name,P:spec.ports[*]", "NAME   P\na      80,443\n");
        check("L:{.metadata.labels},N:{.spec.none}", "L          N\nmap[x:z]   <nil>\n");
        check("X:.missing.deep,Y:.spec.missing[*].x", "X        Y\n<none>   <none>\n");
    }

    #[test]
    fn invalid_specs_are_rejected() {
        check("", "custom-columns format specified but no custom columns given");
        check("A", "unexpected custom-columns spec: A, expected <header>:<json-path-expr>");
        check(
            "A:.a{",
            "unexpected path string, expected a 'name1.name2' or '.name1.name2' or \
             '{name1.name2}' or '{.name1.name2}'",
        );
        check("A:.spec.ports[7]", "array index out of bounds: index 7, length 2");
    }
}
