//! `--sort-by`: sorts objects by a JSONPath expression.
//!
//! Models kubectl/pkg/cmd/get/sorter.go: numbers sort by value, quantities by amount, and other
//! strings by their bytes (`a10` before `a2`). Maps, lists and booleans have no order.

use std::cmp::Ordering;

use super::custom_columns::relaxed_jsonpath;
use super::jsonpath::JsonPathTemplate;
use orrery_api::{Quantity, Value, quote};
use orrery_sim::{Printout, SharedSort};

/// The reason why objects were not sorted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SortError {
    /// The path is invalid, or no object has the field.
    Path(Printout),
    /// The field at `path` has this Go type, which has no order.
    Unsortable { path: String, go_type: &'static str },
}

/// Returns the indices of `objects`, sorted by the value at `path`.
pub fn order(objects: &[Value], path: &str) -> Result<Vec<usize>, SortError> {
    let path = relaxed_jsonpath(path).map_err(SortError::Path)?;
    let template = JsonPathTemplate::parse(&path).map_err(SortError::Path)?;
    let first = |object: &Value| -> Result<Option<Value>, Printout> {
        Ok(template.find(object)?.into_iter().next().and_then(|found| found.into_iter().next()))
    };
    let keys = objects.iter().map(first).collect::<Result<Vec<_>, _>>().map_err(SortError::Path)?;
    if !keys.is_empty() && keys.iter().all(Option::is_none) {
        let path = quote(&path);
        let text = format!("couldn't find any field with path {path} in the list of objects");
        return Err(SortError::Path(text.into()));
    }
    let values: Vec<&Value> = keys.iter().flatten().filter(|key| !key.is_null()).collect();
    // A single value is never compared.
    if values.len() > 1
        && let Some(go_type) = values.into_iter().find_map(unsortable_type)
    {
        return Err(SortError::Unsortable { path, go_type });
    }
    let mut order: Vec<usize> = (0..objects.len()).collect();
    // Objects without the field sort first.
    order.shared_sort_by(|&a, &b| match (&keys[a], &keys[b]) {
        (Some(a), Some(b)) => compare(a, b),
        (a, b) => a.is_some().cmp(&b.is_some()),
    });
    Ok(order)
}

fn unsortable_type(value: &Value) -> Option<&'static str> {
    match value {
        Value::Bool(_) => Some("bool"),
        Value::List(_) => Some("[]interface {}"),
        Value::Map(_) => Some("map[string]interface {}"),
        Value::Null | Value::Int(_) | Value::Float(_) | Value::Str(_) => None,
    }
}

fn compare(a: &Value, b: &Value) -> Ordering {
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => a.cmp(b),
        (Value::Float(a), Value::Float(b)) => a.total_cmp(b),
        (Value::Str(a), Value::Str(b)) => match (Quantity::parse(a), Quantity::parse(b)) {
            (Some(a), Some(b)) => a.cmp(&b),
            _ => a.as_str().cmp(b.as_str()),
        },
        // Null sorts before everything else, as for events without a timestamp.
        _ => (!a.is_null()).cmp(&!b.is_null()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(values: &[&str], expected: &[usize]) {
        let object = |value: &&str| match *value {
            "" => Value::map::<&str, 0>([]),
            text => Value::map([("x", text.parse().map_or(text.into(), Value::Int))]),
        };
        let objects: Vec<_> = values.iter().map(object).collect();
        assert_eq!(order(&objects, ".x").as_deref(), Ok(expected), "{values:?}");
    }

    #[test]
    fn sorts_numbers_quantities_and_strings() {
        check(&["10", "9", "-1"], &[2, 1, 0]);
        check(&["1Gi", "500Mi", "2Ki"], &[2, 1, 0]);
        check(&["node-10", "node-9", "node-1"], &[2, 0, 1]);
        check(&["b", "", "a"], &[1, 2, 0]);
        check(&["same", "same"], &[0, 1]);
    }

    #[test]
    fn null_comes_first() {
        let object = |value: &Value| Value::map([("x", value.clone())]);
        let objects = ["b".into(), Value::Null, "a".into(), Value::Null];
        let objects: Vec<_> = objects.iter().map(object).collect();
        assert_eq!(order(&objects, ".x"), Ok(vec![1, 3, 2, 0]));
    }

    #[test]
    fn two_booleans_have_no_order() {
        let objects = [true, false].map(|value| Value::map([("x", Value::Bool(value))]));
        let error = SortError::Unsortable { path: "{.x}".into(), go_type: "bool" };
        assert_eq!(order(&objects, ".x"), Err(error));
        assert_eq!(order(&objects[..1], ".x"), Ok(vec![0]));
    }

    #[test]
    fn field_missing_from_all_objects_is_an_error() {
        let objects = [Value::map::<&str, 0>([])];
        let error = "couldn't find any field with path \"{.y}\" in the list of objects";
        assert_eq!(order(&objects, "y"), Err(SortError::Path(error.into())));
        assert_eq!(order(&[], "y"), Ok(vec![]));
    }
}
