//! YAML nodes under composition: a value with its spans and the counters needed to enforce limits.

use super::compose::Composer;
use super::resolve;
use super::scan::Result;
use super::token::YamlError;
use crate::cursor::Mark;
use crate::position::{MapBuilder, SpanTree};
use orrery_api::{Str, Value};
use orrery_sim::budget::DEPTH_MAX;

#[derive(Clone)]
pub(super) enum Anchor {
    /// The anchored node is still being parsed.
    Open,
    Done(Node),
}

#[derive(Clone)]
pub(super) struct Node {
    pub(super) value: Value,
    pub(super) span_tree: SpanTree,
    /// The value as a map key; `None` for a collection or null.
    pub(super) key: Option<Str>,
    /// Whether the node is the merge key `<<`, plain or tagged.
    pub(super) is_merge_key: bool,
    /// The nesting depth of collections within the node.
    pub(super) height: usize,
    /// The number of nodes the decoder would visit for it.
    pub(super) weight: u64,
    /// The bytes of its scalars, with all aliases expanded.
    pub(super) bytes: usize,
}

/// A list being parsed.
pub(super) struct ListNode {
    pub(super) items: Vec<Value>,
    span_trees: Vec<SpanTree>,
    from: Mark,
    height: usize,
}

impl ListNode {
    pub(super) fn begin(composer: &mut Composer, depth: usize, from: Mark) -> Result<Self> {
        check_depth(depth + 1, from)?;
        composer.visited += 1;
        Ok(Self { items: Vec::new(), span_trees: Vec::new(), from, height: 0 })
    }

    pub(super) fn push(&mut self, item: Node) {
        self.height = self.height.max(item.height);
        self.items.push(item.value);
        self.span_trees.push(item.span_tree);
    }

    pub(super) fn finish(self, composer: &Composer, end: Mark) -> Node {
        let span_tree = SpanTree::list(self.from.span(end, composer.lines_before), self.span_trees);
        let value = self.items.into();
        let height = self.height + 1;
        Node { value, span_tree, key: None, is_merge_key: false, height, weight: 0, bytes: 0 }
    }
}

/// A map being parsed.
pub(super) struct MapNode {
    map: MapBuilder,
    from: Mark,
    height: usize,
}

impl MapNode {
    pub(super) fn begin(composer: &mut Composer, depth: usize, from: Mark) -> Result<Self> {
        check_depth(depth + 1, from)?;
        composer.visited += 1;
        Ok(Self { map: MapBuilder::default(), from, height: 0 })
    }

    pub(super) fn push(&mut self, composer: &mut Composer, key: Node, value: Node) {
        self.height = self.height.max(value.height);
        let span = key.span_tree.span;
        let at = composer.mark_of(&key);
        if key.is_merge_key {
            return self.merge(composer, &value.value, &key.span_tree, at);
        }
        match (key.key, &key.value) {
            (Some(key), _) => self.map.push(key, span, value.value, value.span_tree),
            (None, Value::List(_) | Value::Map(_)) => {
                let key = resolve::go_syntax(&key.value);
                composer.defer_decode_error(format!("invalid map key: {key}"), at);
            }
            (None, _) => {
                let value = resolve::go_syntax(&value.value);
                let message = "unsupported map key of type: %!s(<nil>), key: <nil>";
                composer.defer_json_error(format!("{message}, value: {value}"), at);
            }
        }
    }

    /// Merges one map, or a list of maps in which earlier ones take precedence. The entries get the
    /// span of the `<<`.
    fn merge(&mut self, composer: &mut Composer, value: &Value, key: &SpanTree, at: Mark) {
        let sources = match value {
            Value::List(items) => items.iter().rev().collect::<Vec<_>>(),
            other => vec![other],
        };
        for source in sources {
            let Some(fields) = source.as_map() else {
                let text = "map merge requires map or sequence of maps as the value";
                return composer.defer_decode_error(text.into(), at);
            };
            for (name, value) in fields.iter() {
                let name = name.clone();
                let value = value.clone();
                self.map.push_merged(name, key.span, value);
            }
        }
    }

    pub(super) fn finish(mut self, composer: &mut Composer, end: Mark) -> Node {
        if !composer.dialect.merge_overrides {
            self.map.prefer_explicit();
        }
        let span = self.from.span(end, composer.lines_before);
        let (value, span_tree) = self.map.finish(span, &mut composer.duplicates);
        Node {
            value,
            span_tree,
            key: None,
            is_merge_key: false,
            height: self.height + 1,
            weight: 0,
            bytes: 0,
        }
    }
}

/// Rejects collections that are nested too deeply.
pub(super) fn check_depth(depth: usize, at: Mark) -> Result<()> {
    if depth <= DEPTH_MAX {
        return Ok(());
    }
    Err(YamlError::scanner(&format!("exceeded max depth of {DEPTH_MAX}"), at, at))
}
