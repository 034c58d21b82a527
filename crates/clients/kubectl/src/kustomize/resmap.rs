//! Kustomize's ResMap: an ordered list of resources with unique IDs, and selectors over it.
//!
//! Models kustomize/api/resmap. Invariant: no two resources have the same kind, name and namespace.

use super::id::{Gvk, ResId};
use super::resource::Resource;
use orrery_api::labels::Selector;
use orrery_api::{Codec, StrMap, Value};

const MAX_RESOURCES: usize = 1000;

/// The resources of a kustomization, in order.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct ResMap(pub Vec<Resource>);

impl ResMap {
    /// Appends a resource; fails if its ID is taken or the list is full.
    pub(super) fn append(&mut self, resource: Resource) -> Result<(), String> {
        let id = resource.id();
        let has_name = |other: &&Resource| {
            other.value.at_path(&["metadata", "name"])
                == resource.value.at_path(&["metadata", "name"])
        };
        if self.0.iter().filter(has_name).any(|other| other.id().is_same(&id)) {
            return Err(format!("may not add resource with an already registered id: {id}"));
        }
        if self.0.len() >= MAX_RESOURCES {
            return Err(format!("too many objects: the limit is {MAX_RESOURCES}"));
        }
        self.0.push(resource);
        Ok(())
    }

    pub(super) fn append_all(&mut self, resources: Vec<Resource>) -> Result<(), String> {
        resources.into_iter().try_for_each(|resource| self.append(resource))
    }

    /// Adds a generated resource, or replaces or merges with an existing one according to its
    /// `behavior`. Models appendReplaceOrMerge.
    pub(super) fn absorb(&mut self, mut resource: Resource) -> Result<(), String> {
        let id = resource.id();
        let behavior = resource.behavior.clone().unwrap_or_default();
        let replaces = matches!(behavior.as_str(), "merge" | "replace");
        let found = self.matching(|other| other.is_same(&id));
        match found[..] {
            [] if replaces => {
                Err(format!("id {} does not exist; cannot merge or replace", id.to_go_syntax()))
            }
            [] => self.append(resource),
            [at] if replaces => {
                let old = &self.0[at];
                resource.merge_metadata_from(old);
                if behavior == "merge" {
                    resource.merge_data(old);
                }
                self.0[at] = resource;
                Ok(())
            }
            [_] => {
                let behavior = if behavior == "create" { "create" } else { "unspecified" };
                Err(format!(
                    "id {} exists; can not use behavior: '{behavior}', behavior must be merge or \
                     replace",
                    id.to_go_syntax()
                ))
            }
            _ => Err(format!(
                "found multiple objects {} that could accept merge of {id}",
                self.format_json(&found)
            )),
        }
    }

    /// Formats the resources at `indexes` for an error message.
    pub(super) fn format_json(&self, indexes: &[usize]) -> String {
        let all: Vec<String> = indexes.iter().map(|at| self.0[*at].value.to_json()).collect();
        format!("[{}]", all.join(" "))
    }

    /// Returns the indexes of the resources with a current or previous ID that satisfies
    /// `predicate`.
    pub(super) fn matching(&self, predicate: impl Fn(&ResId) -> bool) -> Vec<usize> {
        let is_match = |at: &usize| self.0[*at].ids().any(|id| predicate(&id));
        (0..self.0.len()).filter(is_match).collect()
    }

    /// Returns the index of the only resource whose current or previous ID is `id`.
    pub(super) fn find(&self, id: &ResId) -> Result<usize, String> {
        let reason = match self.matching(|other| other.is_same(id))[..] {
            [at] => return Ok(at),
            [] => "no matches",
            _ => "multiple matches",
        };
        Err(format!("{reason} for Id {id}; failed to find unique target for patch {id}"))
    }

    /// Returns the indexes of the resources that a patch's `target` selects.
    pub(super) fn select(&self, selector: &Value) -> Result<Vec<usize>, String> {
        let compiled = SelectorRegex::compile(selector)?;
        let is_selected = |at: &usize| {
            let resource = &self.0[*at];
            let current = resource.id();
            let original = resource.original();
            (compiled.matches_namespace(original.effective_namespace())
                || compiled.matches_namespace(current.effective_namespace()))
                && (compiled.matches_name(&original.name) || compiled.matches_name(&current.name))
                && compiled.matches_gvk(&current.gvk)
                && compiled.matches_labels(&resource.value)
        };
        Ok((0..self.0.len()).filter(is_selected).collect())
    }
}

/// A compiled selector. Each pattern is a regex that must match the whole value. Models
/// SelectorRegex.
pub(super) struct SelectorRegex {
    /// The patterns for group, version, kind, name and namespace; `None` matches anything.
    patterns: [Option<regex_lite::Regex>; 5],
    labels: Selector,
    annotations: Selector,
}

impl SelectorRegex {
    pub(super) fn compile(selector: &Value) -> Result<Self, String> {
        let pattern = |name: &str| match selector.at(name).text() {
            "" => Ok(None),
            text => regex_lite::Regex::new(&format!("^(?:{text})$"))
                .map(Some)
                .map_err(|error| format!("error parsing regexp: {error}")),
        };
        let parse_selector = |name: &str| {
            Selector::parse(selector.at(name).text()).map_err(|error| error.to_string())
        };
        Ok(Self {
            patterns: [
                pattern("group")?,
                pattern("version")?,
                pattern("kind")?,
                pattern("name")?,
                pattern("namespace")?,
            ],
            labels: parse_selector("labelSelector")?,
            annotations: parse_selector("annotationSelector")?,
        })
    }

    fn matches_pattern(&self, at: usize, text: &str) -> bool {
        self.patterns[at].as_ref().is_none_or(|pattern| pattern.is_match(text))
    }

    pub(super) fn matches_gvk(&self, gvk: &Gvk) -> bool {
        self.matches_pattern(0, &gvk.group)
            && self.matches_pattern(1, &gvk.version)
            && self.matches_pattern(2, &gvk.kind)
    }

    pub(super) fn matches_name(&self, name: &str) -> bool {
        self.matches_pattern(3, name)
    }

    pub(super) fn matches_namespace(&self, namespace: &str) -> bool {
        self.matches_pattern(4, namespace)
    }

    /// Returns whether an object satisfies both the label and the annotation selector.
    pub(super) fn matches_labels(&self, value: &Value) -> bool {
        let map = |field: &str| StrMap::load(value.at_path(&["metadata", field]));
        self.labels.matches(&map("labels")) && self.annotations.matches(&map("annotations"))
    }

    /// Returns whether a label or annotation selector is set.
    pub(super) fn has_label_selector(&self) -> bool {
        !(self.labels.is_everything() && self.annotations.is_everything())
    }

    /// Returns whether no GVK, name or namespace pattern is set.
    pub(super) fn has_no_id_patterns(&self) -> bool {
        self.patterns.iter().all(Option::is_none)
    }
}
