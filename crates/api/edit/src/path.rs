//! The fields of a value, by their paths.

use orrery_api::{Step, Value};

/// The maps that mean something else when they are empty than when they are missing.
const MEANINGFUL: [&str; 5] =
    ["emptyDir", "labelSelector", "namespaceSelector", "podSelector", "selector"];

/// Returns the value at a path; null if there is none.
pub fn value_at<'a>(value: &'a Value, path: &[Step]) -> &'a Value {
    path.iter().fold(value, |value, step| match step {
        Step::Key(key) => value.at(key),
        Step::Index(index) => value.items().get(*index).unwrap_or(Value::null()),
    })
}

/// Returns whether a value has a path, even if null is there.
pub fn has(value: &Value, path: &[Step]) -> bool {
    let Some((last, parent)) = path.split_last() else { return true };
    let parent = value_at(value, parent);
    match last {
        Step::Key(key) => parent.as_map().is_some_and(|it| it.contains_key(key)),
        Step::Index(index) => *index < parent.items().len(),
    }
}

/// Returns the place of a path in a value, which is created if it is missing.
pub fn slot<'a>(value: &'a mut Value, path: &[Step]) -> Option<&'a mut Value> {
    path.iter().try_fold(value, |value, step| match step {
        Step::Key(key) => Some(value.entry(key)),
        Step::Index(index) => {
            let items = value.make_list();
            items.extend((*index == items.len()).then_some(Value::Null));
            items.get_mut(*index)
        }
    })
}

/// Removes a field and the maps that this empties, and returns the outermost removed path.
pub(crate) fn take<'a>(value: &mut Value, path: &'a [Step]) -> Option<&'a [Step]> {
    let (Step::Key(key), parent) = path.split_last()? else { return None };
    let fields = slot(value, parent)?.make_map();
    fields.remove(key)?;
    let is_needless =
        matches!(parent.last(), Some(Step::Key(name)) if !MEANINGFUL.contains(&name.as_str()));
    if fields.is_empty() && is_needless { take(value, parent) } else { Some(path) }
}
