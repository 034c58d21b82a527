//! The API schema ("field table"): the fields of every type, and how its lists and maps merge.
//!
//! Generated from the OpenAPI document (`cargo xtask schema`), so that decoding, unknown field
//! detection, patches, `explain` and completion share one table. Models the types of
//! staging/src/k8s.io/api and apimachinery.

pub mod descriptions;
mod parse;

use std::sync::LazyLock;

/// An API type, such as `PodSpec`.
#[derive(Clone, Debug)]
pub struct Type {
    /// The name without the package, such as `PodSpec`.
    pub name: &'static str,
    /// The unique name in the table: `name`, prefixed with group and version if several types share
    /// it.
    pub key: &'static str,
    /// The OpenAPI package, such as `io.k8s.api.core.v1`.
    pub package: &'static str,
    /// The fields, sorted by name.
    pub fields: Vec<Field>,
}

/// A field of a [`Type`].
#[derive(Clone, Debug)]
pub struct Field {
    /// The JSON name.
    pub name: &'static str,
    pub ty: Ty,
    /// Whether OpenAPI lists the field as required.
    pub required: bool,
    /// Whether Go serializes the field even when it is empty (no `omitempty`).
    pub always: bool,
    /// Whether the Go field is a pointer, which preserves an explicit zero. A non-pointer zero is
    /// omitted, unless it is a struct or `always` is set.
    pub pointer: bool,
    /// The Go name of the field's type or item type, unless that is a primitive.
    pub go_type: Option<&'static str>,
    /// The embedded Go struct that declares the field.
    pub embedded: Option<&'static str>,
    /// The merge behavior of a list or map field.
    pub merge: Merge,
    /// The enum values, if OpenAPI lists any.
    pub values: Vec<&'static str>,
}

/// The type of a field's value.
#[derive(Clone, Copy, Debug)]
pub enum Ty {
    Bool,
    Int32,
    Int64,
    Double,
    /// A string.
    Text,
    /// Base64-encoded bytes.
    Bytes,
    /// A timestamp with second precision.
    Time,
    /// A timestamp with microsecond precision.
    MicroTime,
    /// A [`super::Quantity`].
    Quantity,
    IntOrString,
    /// Arbitrary JSON.
    Any,
    /// A struct of another API type.
    Object(TypeId),
    List(&'static Ty),
    /// A map with string keys.
    Map(&'static Ty),
}

/// The merge behavior of a list or map field.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Merge {
    /// The list type, for server-side apply.
    pub list: ListType,
    /// The strategic merge key. `None` replaces the list, and an empty key merges scalars as a set.
    pub patch_key: Option<&'static str>,
    /// Whether the patch strategy includes `retainKeys`, which drops the keys that a patch does not
    /// list.
    pub retain_keys: bool,
    /// Whether server-side apply treats the map as atomic.
    pub atomic_map: bool,
}

/// `x-kubernetes-list-type`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ListType {
    /// A list that is replaced as a whole.
    Atomic,
    /// A set of scalars.
    Set,
    /// An associative list with these key fields.
    Map(Vec<&'static str>),
}

/// The index of a type in the field table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct TypeId(pub(crate) u16);

/// The field table, parsed on first use: as text it is a fraction of its size as static data, which
/// keeps the page's download small. It is immutable, so the time of parsing has no effect.
static TYPES: LazyLock<Vec<Type>> =
    LazyLock::new(|| parse::types(include_str!("table.txt"), include_str!("packages.txt")));

/// What the OpenAPI documents say besides the field table, as JSON schemas by definition name and
/// without descriptions: the types that no stored kind contains, the extensions and orders that the
/// table omits, and the query parameters as the properties of names such as `ListOptions`.
pub const SUPPLEMENT: &str = include_str!("supplement.json");

/// The fields common to all custom resources; CRDs define the rest.
static CUSTOM: LazyLock<Type> = LazyLock::new(|| {
    let mut ty = named("Namespace").expect("Namespace is in the table").clone();
    ty.fields.retain(|field| matches!(field.name, "apiVersion" | "kind" | "metadata"));
    Type { name: "CustomResource", key: "CustomResource", ..ty }
});

impl TypeId {
    /// The type of custom resources.
    pub const CUSTOM: Self = Self(u16::MAX);

    pub fn get(self) -> &'static Type {
        if self == Self::CUSTOM {
            return &CUSTOM;
        }
        &TYPES[usize::from(self.0)]
    }
}

/// Looks up a type by its [`Type::key`].
pub fn named(name: &str) -> Option<&'static Type> {
    TYPES.iter().find(|ty| ty.key == name)
}

/// Looks up a type by the name of its OpenAPI definition, such as `io.k8s.api.core.v1.Pod`.
pub fn defined_as(definition: &str) -> Option<&'static Type> {
    let (package, name) = definition.rsplit_once('.')?;
    TYPES.iter().find(|ty| ty.name == name && ty.package == package)
}

impl Type {
    /// Looks up a field by its JSON name.
    pub fn field(&self, name: &str) -> Option<&Field> {
        let compare = |field: &Field| crate::fields::compare_keys(field.name, name);
        let at = self.fields.binary_search_by(compare).ok()?;
        Some(&self.fields[at])
    }

    /// Returns whether values may have undeclared fields, as custom resources do.
    pub fn is_open(&self) -> bool {
        self.key == CUSTOM.key
    }

    /// Returns whether this is a top-level object type, with `apiVersion`, `kind` and `metadata`.
    pub fn is_root(&self) -> bool {
        ["apiVersion", "kind", "metadata"].iter().all(|name| self.field(name).is_some())
    }
}
