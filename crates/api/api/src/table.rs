//! Server-side printing: the Table that `kubectl get` displays.
//!
//! Models apimachinery/pkg/apis/meta/v1 Table. A row has exactly one cell for every column.

use super::rpc::ListMeta;
use super::{List, Object, Resource, Str};

/// Objects rendered as rows. Models apimachinery/pkg/apis/meta/v1 Table.
#[derive(Clone, PartialEq, Debug)]
pub struct Table {
    pub resource: Resource,
    pub columns: List<Column>,
    pub rows: Vec<Row>,
    pub meta: ListMeta,
}

/// A column of a [`Table`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Column {
    /// The column heading, such as `Ready`.
    pub name: Str,
    /// 0 for columns that are always shown, higher for those of `-o wide`.
    pub priority: u8,
}

/// A row of a [`Table`].
#[derive(Clone, PartialEq, Debug)]
pub struct Row {
    /// One cell per column.
    pub cells: Vec<Str>,
    /// The object that the row describes.
    pub object: Object,
}
