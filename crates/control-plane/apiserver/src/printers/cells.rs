//! Cell formatters shared by several printers.
//!
//! Models the helpers of pkg/printers/internalversion/printers.go and FormatLabels of
//! apimachinery/pkg/labels.

use orrery_api::labels::Selector;
use orrery_api::rpc::Column;
use orrery_api::types::{Container, LabelSelector};
use orrery_api::{Object, Str, StrMap, age};
use orrery_sim::Time;

/// The placeholder for an empty cell.
pub(super) const NONE: Str = Str::new_static("<none>");

/// Returns a column that is always shown.
pub(super) const fn column(name: &'static str) -> Column {
    Column { name: Str::new_static(name), priority: 0 }
}

/// Returns a column that is shown only with `-o wide`.
pub(super) const fn wide(name: &'static str) -> Column {
    Column { name: Str::new_static(name), priority: 1 }
}

pub(super) fn age(object: &Object, now: Time) -> Str {
    age::since(object.meta().creation_timestamp, now)
}

pub(super) fn name(object: &Object) -> Str {
    object.meta().name.clone()
}

pub(super) fn number(number: impl Into<i64>) -> Str {
    number.into().to_string().into()
}

/// Formats a fraction such as `2/3`.
pub(super) fn fraction(part: i32, total: i32) -> Str {
    format!("{part}/{total}").into()
}

/// Returns `text`, or `<none>` if it is empty.
pub(super) fn or_none(text: &Str) -> Str {
    if text.is_empty() { NONE } else { text.clone() }
}

/// Joins strings with commas.
pub(super) fn joined<'a>(texts: impl IntoIterator<Item = &'a Str>) -> Str {
    let mut texts = texts.into_iter();
    let Some(first) = texts.next() else {
        return Str::default();
    };
    let Some(second) = texts.next() else {
        return first.clone();
    };
    let mut all = [first.as_str(), ",", second.as_str()].concat();
    for text in texts {
        all.push(',');
        all.push_str(text);
    }
    all.into()
}

/// Returns the container names cell and the images cell. Models layoutContainerCells.
pub(super) fn containers(containers: &[Container]) -> [Str; 2] {
    let names = joined(containers.iter().map(|container| &container.name));
    [names, joined(containers.iter().map(|container| &container.image))]
}

/// Formats labels as `a=1,b=2`. Models labels.FormatLabels.
pub(super) fn labels(labels: &StrMap) -> Str {
    if labels.is_empty() { NONE } else { Selector::from_map(labels).to_string().into() }
}

/// Formats a selector in kubectl's syntax. Models metav1.FormatLabelSelector.
pub(super) fn selector(selector: &LabelSelector) -> Str {
    let selector = Selector::from(selector);
    if selector.is_everything() { NONE } else { selector.to_string().into() }
}
