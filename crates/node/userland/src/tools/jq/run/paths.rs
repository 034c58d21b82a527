//! Indexing, paths and assignment.

use std::ops::Range;
use std::rc::Rc;

use super::super::filter::Filter;
use super::super::value::{ITEM_BYTES, Json};
use super::{BYTES_PER_STEP, Evaluator, Item, Outcome, Scope, Stop, for_each};
use orrery_sim::SharedSort;
use orrery_sim::budget::{check_depth, check_size};

pub(super) fn is_assignment(operator: &str) -> bool {
    operator.ends_with('=') && !matches!(operator, "==" | "!=" | "<=" | ">=")
}

/// Returns the range that a slice, which is an object with `start` and `end`, selects.
fn slice_range(slice: &Json, len: usize) -> Outcome<Range<usize>> {
    let bound = |name, default| match slice.get(name) {
        Some(Json::Null) => Ok(default),
        Some(Json::Number(at)) => Ok((if *at < 0.0 { at + len as f64 } else { *at }) as usize),
        _ => Err("Start and end indices of an array slice must be numbers".to_owned()),
    };
    let start = bound("start", 0)?.min(len);
    Ok(start..bound("end", len)?.clamp(start, len))
}

/// Returns the position of an index, which may count from the end; `None` before the start.
fn position(index: f64, len: usize) -> Option<usize> {
    let at = if index < 0.0 { index + len as f64 } else { index };
    (at >= 0.0).then_some(at as usize)
}

fn cannot_index(target: &Json, key: &Json) -> Stop {
    let key = key.as_str().map_or(key.type_name().to_owned(), |key| format!("string \"{key}\""));
    format!("Cannot index {} with {key}", target.type_name()).into()
}

pub(super) fn items_of(value: &Json) -> Outcome<&[Json]> {
    let node = value.node().ok_or_else(|| format!("Cannot iterate over {}", value.describe()))?;
    Ok(&node.items)
}

/// Returns the path of an item, which fails for a computed value.
pub(super) fn path_of(item: &Item) -> Outcome<&[Json]> {
    let invalid =
        || format!("Invalid path expression with result {}", item.value.abbreviated().to_json());
    Ok(item.path.as_ref().ok_or_else(invalid)?)
}

impl<'p> Evaluator<'p> {
    fn index(&mut self, target: &Json, key: &Json) -> Outcome<Json> {
        let items = target.items();
        Ok(match (target, key) {
            (Json::Null, Json::Text(_) | Json::Number(_) | Json::Object(_)) => Json::Null,
            (Json::Object(_), Json::Text(name)) => {
                self.step(items.len() * (1 + name.len() / 256) / BYTES_PER_STEP)?;
                target.get(name).cloned().unwrap_or_default()
            }
            (Json::Array(_), Json::Number(index)) => position(*index, items.len())
                .and_then(|at| items.get(at))
                .cloned()
                .unwrap_or_default(),
            (Json::Array(_), Json::Object(_)) => {
                self.built(Json::array(items[slice_range(key, items.len())?].to_vec()))?
            }
            (Json::Text(text), Json::Object(_)) => {
                self.read(target)?;
                let range = slice_range(key, text.chars().count())?;
                text.chars().take(range.end).skip(range.start).collect::<String>().into()
            }
            _ => {
                self.read(key)?;
                return Err(cannot_index(target, key));
            }
        })
    }

    /// Indexes each target by each key, or iterates over it if there are no keys. yq skips the
    /// targets for which that fails.
    pub(super) fn index_all(
        &mut self,
        targets: (Vec<Item>, Outcome),
        keys: Outcome<Option<Vec<Json>>>,
        is_optional: bool,
        out: &mut Vec<Item>,
    ) -> Outcome {
        let keys = keys?;
        let is_optional = is_optional || self.is_yq();
        for_each(targets, &mut |target| {
            let count = keys.as_ref().map_or(target.value.items().len(), Vec::len);
            self.step(1 + count * (1 + target.path.as_ref().map_or(0, |path| path.len())))?;
            check_size((out.len() + count) * ITEM_BYTES)?;
            let Some(keys) = &keys else {
                if !is_optional && target.value.node().is_none() {
                    items_of(&target.value)?;
                }
                let items = target.value.items().iter().enumerate();
                out.extend(items.map(|(at, it)| target.child(&[target.value.key(at)], it.clone())));
                return Ok(());
            };
            for key in keys.chunks(1) {
                match self.index(&target.value, &key[0]) {
                    Err(Stop::Error(_)) if is_optional => {}
                    found => out.push(target.child(key, found?)),
                }
            }
            Ok(())
        })
    }

    pub(super) fn get_path(&mut self, root: &Json, path: &[Json]) -> Outcome<Json> {
        self.step(path.len())?;
        path.iter().try_fold(root.clone(), |value, key| self.index(&value, key))
    }

    /// Replaces the value at a path, or deletes it for `None`.
    pub(super) fn set_path(
        &mut self,
        root: &mut Json,
        path: &[Json],
        new: Option<Json>,
    ) -> Outcome {
        check_depth(path.len())?;
        let Some((key, rest)) = path.split_first() else {
            *root = new.unwrap_or_default();
            return Ok(());
        };
        match (&*root, key) {
            (Json::Null, _) if new.is_none() => return Ok(()),
            (Json::Null, Json::Text(_)) => *root = Json::object(Vec::new()),
            (Json::Null, _) => *root = Json::array(Vec::new()),
            _ => {}
        }
        let len = root.items().len();
        let (node, at) = match (&mut *root, key) {
            (Json::Object(node), Json::Text(name)) => {
                let at = node.position(name).unwrap_or(len);
                (node, at)
            }
            (Json::Array(node), Json::Number(index)) => (
                node,
                position(*index, len).ok_or("Out of bounds negative array index".to_owned())?,
            ),
            (Json::Array(_), Json::Object(_)) => {
                let range = slice_range(key, len)?;
                let mut part = self.index(root, key)?;
                self.set_path(&mut part, rest, new)?;
                let items = root.items();
                let items = [&items[..range.start], part.items(), &items[range.end..]].concat();
                *root = self.built(Json::array(items))?;
                return Ok(());
            }
            _ => return Err(cannot_index(root, key)),
        };
        if at >= len && new.is_none() {
            return Ok(());
        }
        check_size(at.saturating_mul(ITEM_BYTES))?;
        let copied =
            if Rc::strong_count(node) > 1 { len } else { node.keys.len() / BYTES_PER_STEP };
        self.step(1 + copied + at.saturating_sub(len))?;
        let node = Rc::make_mut(node);
        while node.items.len() <= at {
            node.push(key.as_str().map(Into::into), Json::Null);
        }
        let mut child = node.take(at);
        if new.is_none() && rest.is_empty() {
            node.items.remove(at);
            _ = (!node.keys.is_empty()).then(|| node.keys.remove(at));
            return self.step((len - at) / BYTES_PER_STEP);
        }
        self.set_path(&mut child, rest, new)?;
        node.put(at, child);
        Ok(check_depth(root.depth()).and(check_size(root.size()))?)
    }

    /// Deletes the values at these paths, the last one first so that the others stay valid.
    pub(super) fn delete_paths(&mut self, root: &mut Json, paths: Vec<Vec<Json>>) -> Outcome {
        let mut absolute = Vec::new();
        for mut path in paths {
            if let Some((Json::Number(index), parent)) =
                path.split_last_mut().filter(|it| it.0.as_number() < Some(0.0))
            {
                *index += self.get_path(root, parent)?.items().len() as f64;
            }
            absolute.push(Json::array(path));
        }
        absolute.shared_sort_by(|a, b| b.compare(a));
        absolute.dedup_by(|a, b| a.compare(b).is_eq());
        absolute.iter().try_for_each(|path| self.set_path(root, path.items(), None))
    }

    /// Evaluates an assignment to `targets`, which are parts of the input.
    pub(super) fn assign(
        &mut self,
        operator: &str,
        (targets, right): (&[Item], &'p Filter),
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        let mut operands = match operator {
            "|=" => vec![Json::Null],
            _ => self.values(right, &input.value, scope)?,
        };
        if self.is_yq() {
            operands.drain(..operands.len().saturating_sub(1));
            out.extend(operands.is_empty().then(|| input.clone()));
        }
        for operand in operands {
            let mut root = input.value.clone();
            let mut deleted = Vec::new();
            for target in targets {
                let path = path_of(target)?;
                let old = self.get_path(&root, path)?;
                let new = match &operator[..operator.len() - 1] {
                    "" => Some(operand.clone()),
                    "|" => self.values(right, &old, scope)?.into_iter().next(),
                    "//" => Some(if old.is_true() { old } else { operand.clone() }),
                    operator => Some(self.operate(operator, &old, &operand)?),
                };
                match new {
                    Some(new) => self.set_path(&mut root, path, Some(new))?,
                    None if self.is_yq() => {}
                    None => deleted.push(path.to_vec()),
                }
            }
            self.delete_paths(&mut root, deleted)?;
            out.push(root.into());
        }
        Ok(())
    }
}
