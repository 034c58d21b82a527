//! The difference between two versions of an input, by object and by field.
//!
//! Invariant: comments, layout, and the order of objects and of files make no difference.

use std::collections::BTreeMap;

use orrery_api::{Path, Step, Value};
use orrery_load::input::{Input, Place};

/// An object of one version. Only a custom resource still has its passwords.
#[derive(Clone, Copy)]
pub(crate) struct Object<'a> {
    pub place: &'a Place,
    pub value: &'a Value,
}

/// An object that is added, removed or changed.
pub(crate) struct ObjectDiff<'a> {
    pub old: Option<Object<'a>>,
    pub new: Option<Object<'a>>,
    /// Empty unless both versions have the object.
    pub fields: Vec<FieldDiff<'a>>,
}

/// A field that differs. It is null in a version that lacks it.
pub(crate) struct FieldDiff<'a> {
    pub old_path: Path,
    pub new_path: Path,
    pub old: &'a Value,
    pub new: &'a Value,
}

/// Returns the API group, kind, namespace and name of an object.
pub(crate) fn id(object: &Value) -> [&str; 4] {
    let group = object.at("apiVersion").text().rsplit_once('/').map_or("", |it| it.0);
    let meta = object.at("metadata");
    [group, object.at("kind").text(), meta.at("namespace").text(), meta.at("name").text()]
}

/// Returns the objects that the user wrote.
pub(crate) fn objects(input: &Input) -> impl Iterator<Item = Object<'_>> {
    let items = input.items.iter();
    let items = items.filter_map(|it| Some(Object { place: it.place.as_ref()?, value: &it.value }));
    items.chain(input.custom.iter().map(|it| Object { place: &it.place, value: &it.value }))
}

/// Compares two versions, of which the new one was loaded with the old one's placeholders. The
/// objects of the new version come in its order, and then the removed ones.
pub(crate) fn of<'a>(old: &'a Input, new: &'a Input) -> Vec<ObjectDiff<'a>> {
    // Custom resources can share a name.
    let mut left: BTreeMap<_, Vec<Object<'a>>> = BTreeMap::new();
    objects(old).for_each(|it| left.entry(id(it.value)).or_default().insert(0, it));
    let mut all = Vec::new();
    for new in objects(new) {
        let old = left.get_mut(&id(new.value)).and_then(Vec::pop);
        let fields = old.map(|it| fields(it.value, new.value)).unwrap_or_default();
        if old.is_none() || !fields.is_empty() {
            all.push(ObjectDiff { old, new: Some(new), fields });
        }
    }
    for old in left.into_values().flatten() {
        all.push(ObjectDiff { old: Some(old), new: None, fields: Vec::new() });
    }
    all
}

impl<'a> ObjectDiff<'a> {
    /// Returns the object in its latest version.
    pub(crate) fn value(&self) -> &'a Value {
        self.new.or(self.old).map_or(Value::null(), |it| it.value)
    }
}

/// Returns the innermost fields in which two values differ.
pub(crate) fn fields<'a>(old: &'a Value, new: &'a Value) -> Vec<FieldDiff<'a>> {
    let mut all = Vec::new();
    let whole = FieldDiff { old_path: Path(Vec::new()), new_path: Path(Vec::new()), old, new };
    whole.split(&mut all);
    all
}

impl FieldDiff<'_> {
    fn split(self, all: &mut Vec<Self>) {
        match (self.old, self.new) {
            (old, new) if old == new => {}
            (Value::Map(old), Value::Map(new)) => {
                let removed = old.iter().filter(|(key, _)| !new.contains_key(key));
                for (key, _) in new.iter().chain(removed) {
                    let old_path = self.old_path.key(key.clone());
                    let new_path = self.new_path.key(key.clone());
                    Self { old_path, new_path, old: old.at(key), new: new.at(key) }.split(all);
                }
            }
            (Value::List(old), Value::List(new)) => {
                let count = all.len();
                for [from, to] in pairs(old, new) {
                    let item = Self {
                        old_path: item_of(&self.old_path, from),
                        new_path: item_of(&self.new_path, to),
                        old: old.get(from).unwrap_or(Value::null()),
                        new: new.get(to).unwrap_or(Value::null()),
                    };
                    item.split(all);
                }
                // Only the order differs, which replaces pods too.
                if all.len() == count {
                    all.push(self);
                }
            }
            _ => all.push(self),
        }
    }
}

pub(crate) fn item_of(list: &Path, index: usize) -> Path {
    Path([&list.0[..], &[Step::Index(index)]].concat())
}

/// Pairs the indexes of two lists: equal items, then namesakes, then the rest in order. An item
/// without a partner gets the length of the other list.
fn pairs(old: &[Value], new: &[Value]) -> Vec<[usize; 2]> {
    let keys: [fn(&Value) -> Option<String>; 3] = [
        |it| Some(it.to_json()),
        |it| it.at("name").as_str().map(str::to_owned),
        |_| Some(String::new()),
    ];
    let mut is_free = vec![true; old.len()];
    let mut pairs: Vec<[usize; 2]> = (0..new.len()).map(|to| [old.len(), to]).collect();
    for key in keys {
        let mut free: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for from in (0..old.len()).rev().filter(|it| is_free[*it]) {
            key(&old[from]).into_iter().for_each(|it| free.entry(it).or_default().push(from));
        }
        for [from, to] in pairs.iter_mut().filter(|[from, _]| *from == old.len()) {
            if let Some(found) = key(&new[*to]).and_then(|it| free.get_mut(&it)?.pop()) {
                is_free[found] = false;
                *from = found;
            }
        }
    }
    pairs.extend((0..old.len()).filter(|it| is_free[*it]).map(|from| [from, new.len()]));
    pairs
}

#[cfg(test)]
mod tests {
    fn paths(old: &str, new: &str) -> Vec<String> {
        let [old, new] = [old, new].map(|it| orrery_manifest::read(it).0.remove(0).value);
        let fields = super::fields(&old, &new);
        fields.iter().map(|it| format!("{} {}", it.old_path, it.new_path)).collect()
    }

    #[test]
    fn items_are_compared_with_their_namesakes() {
        let old = "env: [{name: a, value: 1}]\ngone: 1";
        let new = "env: [{name: b}, {name: a, value: 2}]";
        assert_eq!(paths(old, new), ["env[1] env[0]", "env[0].value env[1].value", "gone gone"]);
        assert_eq!(paths("args: [a, b]", "args: [b, a]"), ["args args"]);
        assert!(paths("a: 1\nb: null", "a: 1").is_empty());
    }
}
