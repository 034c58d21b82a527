//! The ways in which the schema lets lines nest.

use orrery_api::schema::{Ty, Type};
use orrery_api::{Quantity, Str, Value};

use super::line::Content;
use orrery_rules::near_miss::is_slip;

/// One way to nest the lines so far.
#[derive(Clone)]
pub(super) struct Nesting {
    /// The blocks that the next line may join, outermost first.
    open: Vec<Block>,
    /// The place of each line.
    pub places: Vec<Place>,
}

/// Where a line stands.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Place {
    /// The number of blocks around its own.
    pub depth: usize,
    /// The field path of its block; empty at the top level.
    pub parent: Str,
}

/// A mapping or a sequence.
#[derive(Clone)]
struct Block {
    shape: Shape,
    path: Str,
    keys: Vec<Str>,
    /// The number of entries or items.
    len: usize,
}

#[derive(Clone, Copy)]
enum Shape {
    Struct(&'static Type),
    Map(Ty),
    List(Ty),
}

impl Shape {
    /// Returns `None` for a scalar, and for JSON without a schema.
    fn of(ty: Ty) -> Option<Self> {
        match ty {
            Ty::Object(id) => Some(Self::Struct(id.get())),
            Ty::Map(value) => Some(Self::Map(*value)),
            Ty::List(item) => Some(Self::List(*item)),
            _ => None,
        }
    }
}

impl Nesting {
    pub(super) fn new(root: &'static Type) -> Self {
        let mut nesting = Self { open: Vec::new(), places: Vec::new() };
        nesting.open_block(Shape::Struct(root), "");
        nesting
    }

    /// Returns every way to add a line, innermost first.
    pub(super) fn with_line(&self, line: &Content) -> Vec<Self> {
        let mut ways = Vec::new();
        // A label such as `version: 1` has the wrong type, but may have nowhere else to go.
        let mut mistyped = Vec::new();
        for (depth, block) in self.open.iter().enumerate().rev() {
            let Some(way) = self.with_line_at(depth, line) else { continue };
            if block.len == 0 {
                // A key without a value is taken to have content, if the next line can be that.
                return vec![way];
            }
            match block.shape {
                Shape::Map(ty) if !has_type(&line.value, ty) => mistyped.push(way),
                _ => ways.push(way),
            }
        }
        if ways.is_empty() { mistyped } else { ways }
    }

    /// Returns every way to add a line as a field whose name is nearly its key.
    pub(super) fn with_misspelled_line(&self, line: &Content) -> Vec<Self> {
        let written = line.key.as_deref().unwrap_or_default();
        let mut ways = Vec::new();
        for (depth, block) in self.open.iter().enumerate().rev() {
            let ty = match block.shape {
                Shape::Struct(ty) => ty,
                Shape::List(Ty::Object(id)) => id.get(),
                _ => continue,
            };
            if let Some(field) = ty.fields.iter().find(|it| is_slip(written, it.name)) {
                let key = Some(field.name.into());
                let meant = Content { key, value: line.value.clone(), ..*line };
                ways.extend(self.with_line_at(depth, &meant));
            }
        }
        ways
    }

    /// Returns whether a line may start a block that has no schema, such as a CRD's `items`.
    pub(super) fn may_open_untyped_block(&self, line: &Content) -> bool {
        let Some(key) = line.key.as_ref().filter(|_| line.opens_block) else { return false };
        self.open.iter().any(|block| match block.shape {
            Shape::Struct(ty) => ty.field(key).is_some_and(|field| matches!(field.ty, Ty::Any)),
            _ => false,
        })
    }

    fn with_line_at(&self, depth: usize, line: &Content) -> Option<Self> {
        let mut next = Self { open: self.open[..=depth].to_vec(), places: Vec::new() };
        if line.is_item {
            next.add_item(line)?;
        } else {
            next.add_entry(line)?;
        }
        next.places.clone_from(&self.places);
        next.places.push(Place { depth, parent: self.open[depth].path.clone() });
        Some(next)
    }

    fn add_item(&mut self, line: &Content) -> Option<()> {
        let list = self.open.last_mut()?;
        let Shape::List(item) = list.shape else { return None };
        let path = format!("{}[{}]", list.path, list.len);
        list.len += 1;
        if line.key.is_none() {
            return has_shape(&line.value, item).then_some(());
        }
        self.open_block(Shape::of(item)?, &path);
        self.add_entry(line)
    }

    fn add_entry(&mut self, line: &Content) -> Option<()> {
        let block = self.open.last_mut()?;
        let key = line.key.as_ref().filter(|key| !block.keys.contains(key))?;
        let ty = match block.shape {
            Shape::Struct(ty) => ty.field(key)?.ty,
            Shape::Map(ty) => ty,
            Shape::List(_) => return None,
        };
        block.keys.push(key.clone());
        block.len += 1;
        if !line.opens_block {
            return has_shape(&line.value, ty).then_some(());
        }
        let path = format!("{}.{key}", block.path);
        self.open_block(Shape::of(ty)?, path.trim_start_matches('.'));
        Some(())
    }

    fn open_block(&mut self, shape: Shape, path: &str) {
        self.open.push(Block { shape, path: path.into(), keys: Vec::new(), len: 0 });
    }
}

/// Returns whether a value is a mapping, a sequence or a scalar, as its type demands.
fn has_shape(value: &Value, ty: Ty) -> bool {
    match value {
        Value::Null => true,
        Value::Map(_) => matches!(ty, Ty::Object(_) | Ty::Map(_) | Ty::Any),
        Value::List(_) => matches!(ty, Ty::List(_) | Ty::Any),
        _ => Shape::of(ty).is_none(),
    }
}

/// Returns whether a map with values of a type can hold `value`.
fn has_type(value: &Value, ty: Ty) -> bool {
    match (ty, value) {
        (Ty::Quantity, Value::Str(text)) => Quantity::parse(text).is_some(),
        (Ty::Quantity, _) => matches!(value, Value::Int(_) | Value::Float(_)),
        (Ty::Text | Ty::Bytes, _) => value.as_str().is_some(),
        _ => true,
    }
}
