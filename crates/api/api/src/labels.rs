//! Label selectors and field selectors.
//!
//! Models apimachinery/pkg/labels/selector.go and apimachinery/pkg/fields/selector.go.

use std::fmt;

use super::codec::{List, StrMap};
use super::types::{LabelSelector, LabelSelectorRequirement};
use super::{Object, Str};
use orrery_sim::SharedSort;

/// A compiled label selector: requirements that must all hold.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Selector {
    requirements: List<Requirement>,
    /// True if the selector matches nothing, which requirements cannot express.
    nothing: bool,
}

/// One requirement on the labels of an object.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Requirement {
    /// The label key.
    pub key: Str,
    pub operator: Operator,
    /// The values to compare with, sorted.
    pub values: List<Str>,
}

/// A label selector operator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operator {
    /// `key=value`.
    Equals,
    /// `key==value`.
    DoubleEquals,
    /// `key!=value`; also matches if the label is absent.
    NotEquals,
    /// `key in (a,b)`.
    In,
    /// `key notin (a,b)`; also matches if the label is absent.
    NotIn,
    /// `key`.
    Exists,
    /// `!key`.
    DoesNotExist,
    /// `key>value`, compared as integers.
    GreaterThan,
    /// `key<value`, compared as integers.
    LessThan,
}

impl Selector {
    /// Returns a selector that matches every object.
    pub fn everything() -> Self {
        Self::default()
    }

    /// Returns a selector that matches no object.
    pub fn nothing() -> Self {
        Self { nothing: true, ..Self::default() }
    }

    /// Returns whether the selector matches every object.
    pub fn is_everything(&self) -> bool {
        !self.nothing && self.requirements.is_empty()
    }

    /// Returns the requirements, sorted by key.
    pub fn requirements(&self) -> &[Requirement] {
        &self.requirements
    }

    /// Returns whether `labels` satisfy the selector.
    pub fn matches(&self, labels: &StrMap) -> bool {
        !self.nothing && self.requirements.iter().all(|requirement| requirement.matches(labels))
    }

    /// Returns a selector that requires every label in `map`. Models SelectorFromSet.
    pub fn from_map(map: &StrMap) -> Self {
        let equals = |(key, value): (&Str, &Str)| Requirement {
            key: key.clone(),
            operator: Operator::Equals,
            values: [value.clone()].into(),
        };
        Self { requirements: map.iter().map(equals).collect(), nothing: false }
    }

    /// Returns a selector for `requirements`, which may be in any order.
    pub(super) fn from_requirements(mut requirements: Vec<Requirement>) -> Self {
        requirements.shared_sort_by(|a, b| a.key.cmp(&b.key));
        Self { requirements: requirements.into(), nothing: false }
    }
}

/// A selector that caches its last result. Consecutive objects that share one label map, such as
/// the pods of a template, are evaluated only once.
#[derive(Debug)]
pub struct Matcher<'a> {
    selector: &'a Selector,
    last: Option<(StrMap, bool)>,
}

impl<'a> Matcher<'a> {
    pub const fn new(selector: &'a Selector) -> Self {
        Self { selector, last: None }
    }

    /// Returns whether `labels` satisfy the selector.
    pub fn matches(&mut self, labels: &StrMap) -> bool {
        match &self.last {
            Some((last, matched)) if last.same(labels) => *matched,
            _ => {
                let matched = self.selector.matches(labels);
                self.last = Some((labels.clone(), matched));
                matched
            }
        }
    }
}

/// Models apimachinery/pkg/apis/meta/v1/helpers.go LabelSelectorAsSelector.
impl From<&LabelSelector> for Selector {
    fn from(selector: &LabelSelector) -> Self {
        let equal = selector.match_labels.iter().map(|(key, value)| Requirement {
            key: key.clone(),
            operator: Operator::Equals,
            values: [value.clone()].into(),
        });
        let expressions =
            selector.match_expressions.iter().filter_map(Requirement::from_expression);
        Self::from_requirements(equal.chain(expressions).collect())
    }
}

/// Converts `None` to a selector that matches nothing.
impl From<Option<&LabelSelector>> for Selector {
    fn from(selector: Option<&LabelSelector>) -> Self {
        selector.map_or_else(Self::nothing, Self::from)
    }
}

impl Requirement {
    /// Returns whether `labels` satisfy the requirement.
    pub fn matches(&self, labels: &StrMap) -> bool {
        let value = labels.get(&self.key);
        match self.operator {
            Operator::In | Operator::Equals | Operator::DoubleEquals => {
                value.is_some_and(|value| self.values.contains(value))
            }
            Operator::NotIn | Operator::NotEquals => {
                value.is_none_or(|value| !self.values.contains(value))
            }
            Operator::Exists => value.is_some(),
            Operator::DoesNotExist => value.is_none(),
            Operator::GreaterThan => self.compares(value, |label, bound| label > bound),
            Operator::LessThan => self.compares(value, |label, bound| label < bound),
        }
    }

    fn from_expression(expression: &LabelSelectorRequirement) -> Option<Self> {
        let operator = match expression.operator.as_str() {
            "In" => Operator::In,
            "NotIn" => Operator::NotIn,
            "Exists" => Operator::Exists,
            "DoesNotExist" => Operator::DoesNotExist,
            _ => return None,
        };
        let mut values = expression.values.to_vec();
        values.shared_sort();
        Some(Self { key: expression.key.clone(), operator, values: values.into() })
    }

    fn compares(&self, label: Option<&Str>, compare: impl Fn(i64, i64) -> bool) -> bool {
        let number = |text: &Str| text.parse::<i64>().ok();
        match (label.and_then(number), self.values.first().and_then(number)) {
            (Some(label), Some(bound)) => compare(label, bound),
            _ => false,
        }
    }
}

/// Formats the selector like kubectl: `app=web,tier in (a,b)`.
impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, requirement) in self.requirements.iter().enumerate() {
            if at > 0 {
                f.write_str(",")?;
            }
            requirement.fmt(f)?;
        }
        Ok(())
    }
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = &self.key;
        let list = self.values.join(",");
        match self.operator {
            Operator::Equals => write!(f, "{key}={list}"),
            Operator::DoubleEquals => write!(f, "{key}=={list}"),
            Operator::NotEquals => write!(f, "{key}!={list}"),
            Operator::In => write!(f, "{key} in ({list})"),
            Operator::NotIn => write!(f, "{key} notin ({list})"),
            Operator::Exists => write!(f, "{key}"),
            Operator::DoesNotExist => write!(f, "!{key}"),
            Operator::GreaterThan => write!(f, "{key}>{list}"),
            Operator::LessThan => write!(f, "{key}<{list}"),
        }
    }
}

/// A field selector: fields that must, or must not, have a value.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct FieldSelector {
    terms: List<FieldTerm>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct FieldTerm {
    path: Str,
    value: Str,
    equal: bool,
}

impl fmt::Display for FieldSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, FieldTerm { path, value, equal }) in self.terms.iter().enumerate() {
            let comma = if at == 0 { "" } else { "," };
            let not = if *equal { "" } else { "!" };
            write!(f, "{comma}{path}{not}={value}")?;
        }
        Ok(())
    }
}

impl FieldSelector {
    /// Returns a selector that requires the field at `path` to equal `value`.
    pub fn equal(path: &'static str, value: impl Into<Str>) -> Self {
        let term = FieldTerm { path: Str::new_static(path), value: value.into(), equal: true };
        Self { terms: [term].into() }
    }

    /// Parses a selector such as `status.phase=Running,spec.nodeName!=a`. The error is the invalid
    /// term.
    pub fn parse(text: &str) -> Result<Self, Str> {
        let terms = text.split(',').filter(|term| !term.is_empty()).map(|term| {
            let split = |operator, equal| {
                let (path, value) = term.split_once(operator)?;
                Some(FieldTerm { path: path.into(), value: value.into(), equal })
            };
            split("!=", false)
                .or_else(|| split("==", true))
                .or_else(|| split("=", true))
                .ok_or_else(|| Str::from(term))
        });
        Ok(Self { terms: terms.collect::<Result<_, _>>()? })
    }

    /// Returns whether the selector matches every object.
    pub fn is_everything(&self) -> bool {
        self.terms.is_empty()
    }

    /// Returns the field paths that the selector refers to.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.terms.iter().map(|term| term.path.as_str())
    }

    /// Returns the selector with each field path renamed.
    #[must_use]
    pub fn with_paths(&self, rename: fn(&str) -> Str) -> Self {
        let renamed = |term: &FieldTerm| FieldTerm { path: rename(&term.path), ..term.clone() };
        Self { terms: self.terms.iter().map(renamed).collect() }
    }

    /// Returns the value that the field at `path` must equal, if any.
    pub fn required(&self, path: &str) -> Option<&Str> {
        self.terms.iter().find(|term| term.equal && term.path == path).map(|term| &term.value)
    }

    /// Returns whether `object` satisfies the selector.
    pub fn matches(&self, object: &Object) -> bool {
        self.terms.iter().all(|term| {
            let field = object.field(&term.path).unwrap_or_default();
            (field == term.value) == term.equal
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn requirement(key: &str, operator: &str, values: &[&str]) -> LabelSelectorRequirement {
        LabelSelectorRequirement {
            key: key.into(),
            operator: operator.into(),
            values: values.iter().map(|v| Str::from(*v)).collect(),
            ..LabelSelectorRequirement::default()
        }
    }

    #[test]
    fn selects_by_every_operator() {
        let labels = StrMap::from([("app", "web"), ("tier", "front"), ("gen", "3")]);
        let check = |key, operator, values: &[&str], expected| {
            let selector = LabelSelector {
                match_expressions: [requirement(key, operator, values)].into(),
                ..LabelSelector::default()
            };
            assert_eq!(Selector::from(&selector).matches(&labels), expected, "{key} {operator}");
        };
        check("app", "In", &["db", "web"], true);
        check("app", "In", &["db"], false);
        check("app", "NotIn", &["web"], false);
        check("none", "NotIn", &["web"], true);
        check("tier", "Exists", &[], true);
        check("none", "Exists", &[], false);
        check("none", "DoesNotExist", &[], true);
        assert!(Selector::from(&LabelSelector::default()).matches(&labels));
        assert!(!Selector::from(None).matches(&labels));
    }

    #[test]
    fn prints_as_kubectl_does() {
        let selector = LabelSelector {
            match_labels: StrMap::from([("b", "x")]),
            match_expressions: [requirement("a", "NotIn", &["z", "y"])].into(),
            ..LabelSelector::default()
        };
        assert_eq!(Selector::from(&selector).to_string(), "a notin (y,z),b=x");
        assert_eq!(Selector::from_map(&selector.match_labels).to_string(), "b=x");
    }

    #[test]
    fn field_selector_errors_name_the_invalid_term() {
        let selector = FieldSelector::parse("spec.nodeName=a,status.phase!=Running").unwrap();
        assert_eq!(selector.required("spec.nodeName").map(Str::as_str), Some("a"));
        assert_eq!(selector.required("status.phase"), None);
        assert_eq!(FieldSelector::parse("a=b,c"), Err("c".into()));
    }
}
