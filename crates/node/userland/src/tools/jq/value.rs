//! The values of jq. Unlike those of the API, objects keep the order of their keys.
//!
//! Invariant: each array and object knows an upper bound of its size and depth, so that checking
//! the limits takes constant time even if parts are shared.

use std::cmp::Ordering;
use std::rc::Rc;

use orrery_api::Str;
use orrery_sim::SharedSort;

/// The bytes charged for one item or entry. They are the same on every platform.
pub(super) const ITEM_BYTES: usize = 24;

#[derive(Clone, Default)]
pub(super) enum Json {
    #[default]
    Null,
    Bool(bool),
    Number(f64),
    Text(Str),
    Array(Rc<Node>),
    Object(Rc<Node>),
}

/// The items of an array, or the keys and values of an object.
#[derive(Clone, Default)]
pub(super) struct Node {
    pub keys: Vec<Str>,
    pub items: Vec<Json>,
    size: usize,
    depth: usize,
}

impl Node {
    pub(super) fn position(&self, key: &str) -> Option<usize> {
        self.keys.iter().position(|known| known == key)
    }

    /// Appends an item, with its key if this is an object.
    pub(super) fn push(&mut self, key: Option<Str>, item: Json) {
        self.size = self.size.saturating_add(key.as_ref().map_or(0, Str::len));
        self.keys.extend(key);
        self.items.push(Json::Null);
        self.put(self.items.len() - 1, item);
    }

    /// Takes an item out, to be put back.
    pub(super) fn take(&mut self, at: usize) -> Json {
        self.size -= self.items[at].size();
        std::mem::take(&mut self.items[at])
    }

    pub(super) fn put(&mut self, at: usize, item: Json) {
        self.size = self.size.saturating_add(item.size());
        self.depth = self.depth.max(item.depth() + 1);
        self.items[at] = item;
    }
}

impl From<bool> for Json {
    fn from(value: bool) -> Self {
        Self::Bool(value)
    }
}

impl From<usize> for Json {
    fn from(value: usize) -> Self {
        Self::Number(value as f64)
    }
}

impl From<&str> for Json {
    fn from(value: &str) -> Self {
        Self::Text(value.into())
    }
}

impl From<String> for Json {
    fn from(value: String) -> Self {
        value.as_str().into()
    }
}

impl Json {
    pub(super) fn array(items: Vec<Self>) -> Self {
        let mut node = Node::default();
        items.into_iter().for_each(|item| node.push(None, item));
        Self::Array(node.into())
    }

    /// Builds an object. A repeated key keeps its first place and gets its last value.
    pub(super) fn object(entries: Vec<(Str, Self)>) -> Self {
        let mut order: Vec<usize> = (0..entries.len()).collect();
        order.shared_sort_by(|a, b| entries[*a].0.cmp(&entries[*b].0));
        let mut sources = vec![None; entries.len()];
        for same in order.chunk_by(|a, b| entries[*a].0 == entries[*b].0) {
            sources[same[0]] = same.last();
        }
        let mut node = Node::default();
        for (key, value) in sources.into_iter().flatten().map(|at| entries[*at].clone()) {
            node.push(Some(key), value);
        }
        Self::Object(node.into())
    }

    /// Builds an object from keys that are separated by spaces, and their values.
    pub(super) fn record(keys: &str, values: Vec<Self>) -> Self {
        Self::object(keys.split(' ').map(Str::from).zip(values).collect())
    }

    pub(super) fn node(&self) -> Option<&Node> {
        if let Self::Array(node) | Self::Object(node) = self { Some(node) } else { None }
    }

    /// Returns the items of an array or the values of an object.
    pub(super) fn items(&self) -> &[Self] {
        self.node().map_or(&[], |node| &node.items)
    }

    pub(super) fn entries(&self) -> Vec<(Str, Self)> {
        let keys = self.node().into_iter().flat_map(|node| &node.keys);
        keys.cloned().zip(self.items().iter().cloned()).collect()
    }

    pub(super) fn sorted_entries(&self) -> Vec<(Str, Self)> {
        let mut entries = self.entries();
        entries.shared_sort_by(|a, b| a.0.cmp(&b.0));
        entries
    }

    /// Returns the key or index of the item at `at`.
    pub(super) fn key(&self, at: usize) -> Self {
        let key = self.node().and_then(|node| node.keys.get(at));
        key.map_or(at.into(), |key| Self::Text(key.clone()))
    }

    pub(super) fn get(&self, key: &str) -> Option<&Self> {
        self.items().get(self.node()?.position(key)?)
    }

    pub(super) fn as_str(&self) -> Option<&str> {
        if let Self::Text(text) = self { Some(text) } else { None }
    }

    pub(super) fn as_number(&self) -> Option<f64> {
        if let Self::Number(number) = self { Some(*number) } else { None }
    }

    pub(super) fn is_true(&self) -> bool {
        !matches!(self, Self::Null | Self::Bool(false))
    }

    /// Returns the bytes that it would take without sharing.
    pub(super) fn size(&self) -> usize {
        match self.node() {
            Some(node) => node.size.saturating_add(node.items.len() * ITEM_BYTES),
            None => self.as_str().map_or(0, str::len),
        }
    }

    pub(super) fn depth(&self) -> usize {
        self.node().map_or(0, |node| node.depth)
    }

    fn rank(&self) -> usize {
        match self {
            Self::Null => 0,
            Self::Bool(_) => 1,
            Self::Number(_) => 2,
            Self::Text(_) => 3,
            Self::Array(_) => 4,
            Self::Object(_) => 5,
        }
    }

    pub(super) fn type_name(&self) -> &'static str {
        ["null", "boolean", "number", "string", "array", "object"][self.rank()]
    }

    /// Returns the value or, if it is large, only its start.
    pub(super) fn abbreviated(&self) -> Self {
        let start = |text: &str| Str::from(&text[..text.floor_char_boundary(32)]);
        match self {
            Self::Text(text) => Self::Text(start(text)),
            Self::Array(node) | Self::Object(node)
                if self.size() > 256 && !node.items.is_empty() =>
            {
                let mut first = Node::default();
                first.push(node.keys.first().map(|key| start(key)), node.items[0].abbreviated());
                if node.keys.is_empty() {
                    Self::Array(first.into())
                } else {
                    Self::Object(first.into())
                }
            }
            _ => self.clone(),
        }
    }

    /// Returns the type and the start of the value, as error messages show them.
    pub(super) fn describe(&self) -> String {
        let text = self.abbreviated().to_json();
        match text.len() {
            ..15 => format!("{} ({text})", self.type_name()),
            _ => format!("{} ({}...)", self.type_name(), &text[..text.floor_char_boundary(11)]),
        }
    }

    pub(super) fn compare(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Bool(a), Self::Bool(b)) => a.cmp(b),
            (Self::Number(a), Self::Number(b)) => (a + 0.0).total_cmp(&(b + 0.0)),
            (Self::Text(a), Self::Text(b)) => a.cmp(b),
            (Self::Array(a), Self::Array(b)) => {
                let mut pairs = a.items.iter().zip(&b.items).map(|(a, b)| a.compare(b));
                pairs.find(|order| order.is_ne()).unwrap_or(a.items.len().cmp(&b.items.len()))
            }
            (Self::Object(_), Self::Object(_)) => {
                let a = self.sorted_entries();
                let b = other.sorted_entries();
                a.iter().map(|it| &it.0).cmp(b.iter().map(|it| &it.0)).then_with(|| {
                    let mut pairs = a.iter().zip(&b).map(|(a, b)| a.1.compare(&b.1));
                    pairs.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
                })
            }
            _ => self.rank().cmp(&other.rank()),
        }
    }
}
