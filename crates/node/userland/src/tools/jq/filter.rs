//! The syntax tree of a jq filter.

use super::value::Json;
use orrery_api::Str;

/// The language of a filter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Dialect {
    Jq,
    Yq,
}

/// A filter with the functions that it uses from the library.
pub(super) struct JqProgram {
    pub main: Filter,
    pub library: Vec<Function>,
    pub dialect: Dialect,
    /// Whether it calls `input` or `inputs`.
    pub reads_inputs: bool,
}

/// A filter, which maps one input to zero or more outputs.
pub(super) enum Filter {
    Identity,
    Literal(Json),
    /// A filter and the operations that are applied to its outputs, from left to right.
    Chain(Box<Filter>, Vec<Link>),
    Array(Box<Filter>),
    Object(Vec<(Filter, Filter)>),
    If(Box<[Filter; 3]>),
    /// A body and the handler of its error.
    Try(Box<[Filter; 2]>),
    /// A source, the pattern for each of its outputs, and the body.
    Bind(Pattern, Box<[Filter; 2]>),
    /// The source, start and update of `reduce`, and for `foreach` also the extraction.
    Fold(Pattern, Vec<Filter>),
    Label(Str, Box<Filter>),
    Break(Str),
    Define(Box<Function>, Box<Filter>),
    /// A variable, whose name starts with `$`, or a parameter or function of the filter.
    Call(Str, Vec<Filter>),
    /// A call of the library's function at this index.
    Library(usize, Vec<Filter>),
    Builtin(Str, Vec<Filter>),
}

pub(super) struct Function {
    pub name: Str,
    pub parameters: Vec<Str>,
    pub body: Filter,
}

/// The variables of a destructuring pattern, each with the filter that selects its value.
pub(super) type Pattern = Vec<(Str, Filter)>;

/// An operation on the outputs of the filter to its left.
pub(super) enum Link {
    /// An index, or `None` for all items. The flag is set by a following `?`.
    Index(Option<Filter>, bool),
    Binary(&'static str, Filter),
}

impl Filter {
    pub(super) fn then(self, link: Link) -> Self {
        let (first, mut links) = match self {
            Self::Chain(first, links) => (first, links),
            first => (first.into(), Vec::new()),
        };
        links.push(link);
        Self::Chain(first, links)
    }

    pub(super) fn binary(self, operator: &'static str, right: Self) -> Self {
        self.then(Link::Binary(operator, right))
    }

    pub(super) fn index(self, key: Self) -> Self {
        self.then(Link::Index(Some(key), false))
    }

    pub(super) fn text(text: &str) -> Self {
        Self::Literal(text.into())
    }

    /// Returns a variable, a parameter or a function without arguments.
    pub(super) fn named(name: Str) -> Self {
        Self::Call(name, Vec::new())
    }

    /// Returns a builtin without arguments.
    pub(super) fn builtin(name: &str) -> Self {
        Self::Builtin(name.into(), Vec::new())
    }
}
