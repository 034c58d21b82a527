//! Field sets and their `fieldsV1` encoding: `{"f:data":{".":{},"f:a":{}}}`.
//!
//! Models structured-merge-diff/fieldpath Set.
//!
//! Invariant: every node below the root is a member or has a member below it.

use super::element::{Element, Malformed};
use super::shape::{AtomKind, Shape};
use crate::{Fields, Value};
use orrery_sim::VecMap;

/// A set of field paths, stored as a trie.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct FieldSet {
    /// Whether this node itself is in the set.
    pub(super) member: bool,
    children: VecMap<Element, FieldSet>,
}

/// The `fieldsV1` key that marks a node with children as a member.
const SELF_KEY: &str = ".";

impl FieldSet {
    /// Parses `fieldsV1`.
    pub fn load(value: &Value) -> Result<Self, Malformed> {
        Ok(Self { member: false, ..Self::node(value)? })
    }

    fn node(value: &Value) -> Result<Self, Malformed> {
        let mut set = Self::default();
        let fields = match value {
            Value::Map(fields) => Some(fields),
            Value::Null => None,
            _ => return Err(Malformed),
        };
        for (key, child) in fields.iter().flat_map(|fields| fields.iter()) {
            if key == SELF_KEY {
                set.member = true;
            } else if let Some(element) = Element::parse(key)? {
                set.children.insert(element, Self::node(child)?);
            }
        }
        set.member |= set.children.is_empty();
        Ok(set)
    }

    /// Encodes the set as `fieldsV1`.
    pub fn dump(&self) -> Value {
        let children = self.children.iter().map(|(element, set)| (element.text(), set.dump()));
        let mut fields: Fields = children.collect();
        if self.member && !fields.is_empty() {
            fields.insert(SELF_KEY, Fields::new().into());
        }
        fields.into()
    }

    pub fn is_empty(&self) -> bool {
        !self.member && self.children.is_empty()
    }

    /// Inserts `path`. The empty path is ignored, since the root object has no manager.
    pub fn insert(&mut self, path: &[Element]) {
        if !path.is_empty() {
            let node =
                path.iter().fold(self, |set, step| set.children.entry(step.clone()).or_default());
            node.member = true;
        }
    }

    /// Sets the subtree at `step`, unless `set` is empty.
    pub fn put(&mut self, step: Element, set: Self) {
        if !set.is_empty() {
            self.children.insert(step, set);
        }
    }

    /// Removes the field at `path` and its descendants.
    pub fn forget(&mut self, path: &[&str]) {
        self.change(path, &|set| *set = Self::default());
    }

    /// Removes the field at `path`, but keeps its descendants.
    pub fn dismiss(&mut self, path: &[&str]) {
        self.change(path, &|set| set.member = false);
    }

    fn change(&mut self, path: &[&str], change: &dyn Fn(&mut Self)) {
        let [first, rest @ ..] = path else { return change(self) };
        let step = Element::Field((*first).into());
        if let Some(set) = self.children.get_mut(&step) {
            set.change(rest, change);
            if set.is_empty() {
                self.children.remove(&step);
            }
        }
    }

    /// Retains only the fields at `paths` and their descendants. `*` matches any element.
    pub fn keep_only(&mut self, paths: &[&[&str]]) {
        if paths.iter().any(|path| path.is_empty()) {
            return;
        }
        self.member = false;
        self.children.retain(|step, set| {
            let is_match =
                |name: &str| name == "*" || matches!(step, Element::Field(field) if field == name);
            let suffixes = paths.iter().filter_map(|path| {
                path.split_first().and_then(|(first, rest)| is_match(first).then_some(rest))
            });
            set.keep_only(&suffixes.collect::<Vec<_>>());
            !set.is_empty()
        });
    }

    /// Returns the subtree at `step`.
    pub fn step(&self, step: &Element) -> Option<&Self> {
        self.children.get(step)
    }

    /// Returns whether this node has children.
    pub fn is_parent(&self) -> bool {
        !self.children.is_empty()
    }

    /// Returns whether the field at `path` is a member.
    pub fn has(&self, path: &[&str]) -> bool {
        let node = path
            .iter()
            .try_fold(self, |set, name| set.children.get(&Element::Field((*name).into())));
        node.is_some_and(|set| set.member)
    }

    #[must_use]
    pub fn union(&self, other: &Self) -> Self {
        let mut all = self.clone();
        all.member |= other.member;
        for (step, set) in &other.children {
            let existing = all.children.entry(step.clone()).or_default();
            *existing = existing.union(set);
        }
        all
    }

    #[must_use]
    pub fn intersection(&self, other: &Self) -> Self {
        self.combined(Some(other), |in_self, other| in_self && other)
    }

    /// Returns the set difference: the members that are not in `other`.
    #[must_use]
    pub fn without(&self, other: &Self) -> Self {
        self.combined(Some(other), |in_self, other| in_self && !other)
    }

    fn combined(&self, other: Option<&Self>, keeps: fn(bool, bool) -> bool) -> Self {
        let children = self.children.iter().map(|(step, set)| {
            (step.clone(), set.combined(other.and_then(|other| other.children.get(step)), keeps))
        });
        Self {
            member: keeps(self.member, other.is_some_and(|other| other.member)),
            children: children.filter(|(_, set)| !set.is_empty()).collect(),
        }
    }

    /// Returns the set with every named struct field on the path to a member added. Models
    /// EnsureNamedFieldsAreMembers.
    #[must_use]
    pub fn with_parents(&self, shape: Shape<'_>) -> Self {
        let children = self.children.iter().map(|(step, set)| {
            let inner = shape.child(step);
            let mut set = set.with_parents(inner);
            set.member |= matches!(step, Element::Field(name) if shape.declares_field(name));
            (step.clone(), set)
        });
        Self { member: self.member, children: children.collect() }
    }

    /// Returns the set with each subtree that the schema now marks atomic collapsed into one
    /// member. Models ReconcileFieldSetWithSchema.
    #[must_use]
    pub fn reconciled(&self, shape: Shape<'_>) -> Self {
        let kind = shape.atom_kind(Value::null());
        if self.is_parent() && kind != AtomKind::Scalar && shape.is_atomic(kind) {
            return Self { member: true, children: VecMap::new() };
        }
        let children = self.children.iter();
        let children =
            children.map(|(step, set)| (step.clone(), set.reconciled(shape.child(step))));
        Self { member: self.member, children: children.collect() }
    }

    /// Returns the members as paths, such as `.spec.containers[name="nginx"].image`. A node's
    /// direct members come before deeper ones.
    pub fn paths(&self) -> Vec<String> {
        let mut paths = Vec::new();
        self.collect("", &mut paths);
        paths
    }

    fn collect(&self, path: &str, paths: &mut Vec<String>) {
        let members = self.children.iter().filter(|(_, set)| set.member);
        paths.extend(members.map(|(step, _)| format!("{path}{step}")));
        for (step, child) in self.children.iter().filter(|(_, set)| set.is_parent()) {
            child.collect(&format!("{path}{step}"), paths);
        }
    }
}
