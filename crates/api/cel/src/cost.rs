//! Static cost estimation: the worst-case cost of a CEL expression, from its source and the schema
//! of its input.
//!
//! Models cel-go's checker/cost.go with apiserver/pkg/cel/library/cost.go. A macro costs as much as
//! its expansion.

use super::bounds::{Bounds, ValueKind};
use super::parse::{self, Expr, Node};
use super::token::Kind as Token;
use super::{eval, functions};

/// The cost of traversing a string, per character.
const STRING_TRAVERSAL_COST_FACTOR: f64 = 0.1;
/// The cost of a regular expression, per character of the pattern.
const REGEX_COST_FACTOR: f64 = 0.25;
const LIST_CREATE_COST: u64 = 10;
const MAP_CREATE_COST: u64 = 30;
const STRUCT_CREATE_COST: u64 = 40;

/// The minimum and maximum size of a value.
#[derive(Clone, Copy, PartialEq, Debug)]
struct SizeEstimate {
    min: u64,
    max: u64,
}

const UNKNOWN_SIZE: SizeEstimate = SizeEstimate { min: 0, max: u64::MAX };

impl SizeEstimate {
    const fn exactly(size: u64) -> Self {
        Self { min: size, max: size }
    }

    fn plus(self, other: Self) -> Self {
        let min = self.min.saturating_add(other.min);
        let max = self.max.saturating_add(other.max);
        Self { min, max }
    }

    fn times(self, other: Self) -> Self {
        let min = self.min.saturating_mul(other.min);
        let max = self.max.saturating_mul(other.max);
        Self { min, max }
    }

    fn union(self, other: Self) -> Self {
        Self { min: self.min.min(other.min), max: self.max.max(other.max) }
    }
}

fn factor(size: u64, factor: f64) -> u64 {
    // The cast saturates at `u64::MAX`.
    (size as f64 * factor).ceil() as u64
}

/// Estimates the worst-case cost of `text` on a value within `bounds`. Returns 0 if it does not
/// parse.
pub fn estimate_max_cost(text: &str, bounds: &Bounds) -> u64 {
    let Ok(expr) = parse::parse(text) else { return 0 };
    Coster { root: bounds, locals: Vec::new() }.cost(&expr).0
}

/// The position of a value in the schema.
#[derive(Clone, Copy)]
enum SchemaPath<'a> {
    /// A value computed by the expression, which has no field path.
    Computed,
    /// A field path that the schema does not describe.
    Unresolved,
    Resolved(&'a Bounds),
}

/// The static information about a value.
#[derive(Clone, Copy)]
struct ValueInfo<'a> {
    path: SchemaPath<'a>,
    kind: ValueKind,
    /// The size, if it was computed; otherwise it is derived from `path` or `kind`.
    size: Option<SizeEstimate>,
    /// The size of the items, if it was computed.
    item_size: Option<SizeEstimate>,
    item_kind: ValueKind,
}

impl ValueInfo<'_> {
    const fn computed(kind: ValueKind, size: Option<SizeEstimate>) -> Self {
        Self {
            path: SchemaPath::Computed,
            kind,
            size,
            item_size: None,
            item_kind: ValueKind::Other,
        }
    }

    fn size(&self) -> SizeEstimate {
        match (self.size, self.path) {
            (Some(size), _) => size,
            (None, SchemaPath::Resolved(bounds)) => SizeEstimate { min: 0, max: bounds.max_size },
            (None, _) if self.kind == ValueKind::Scalar => SizeEstimate::exactly(1),
            (None, _) => UNKNOWN_SIZE,
        }
    }
}

struct Coster<'a> {
    root: &'a Bounds,
    locals: Vec<(String, ValueInfo<'a>)>,
}

/// The cost of an expression and the information about its result.
type Cost<'a> = (u64, ValueInfo<'a>);

impl<'a> Coster<'a> {
    /// Returns the information about field `name` of `parent`, or about its items. For a computed
    /// value, upstream's path has a single element, which resolves to the schema root.
    fn child(&self, parent: &ValueInfo<'a>, name: Option<&str>) -> ValueInfo<'a> {
        let path = match parent.path {
            SchemaPath::Computed => SchemaPath::Resolved(self.root),
            SchemaPath::Unresolved => SchemaPath::Unresolved,
            SchemaPath::Resolved(bounds) => {
                let field = |name: &str| bounds.fields.iter().find(|(key, _)| key == name);
                let found = match name {
                    Some(name) => field(name).map(|(_, found)| found).or(bounds.item.as_deref()),
                    None => bounds.item.as_deref(),
                };
                found.map_or(SchemaPath::Unresolved, SchemaPath::Resolved)
            }
        };
        let kind = match (parent.path, path) {
            (SchemaPath::Resolved(_), SchemaPath::Resolved(found)) => found.kind,
            _ => parent.item_kind,
        };
        ValueInfo { path, kind, size: None, item_size: None, item_kind: ValueKind::Other }
    }

    // long: one match arm per kind of expression.
    fn cost(&mut self, expr: &Expr) -> Cost<'a> {
        match &expr.node {
            Node::Literal(kind) => (0, literal(kind)),
            Node::Name(name) => self.name(name),
            Node::Field(inner, name, is_optional) => {
                let (cost, inner) = self.cost(inner);
                // `a.?b` is a function call, so it costs 1 whatever the type of `a`.
                let current = u64::from(*is_optional || inner.kind == ValueKind::Map);
                (cost.saturating_add(current), self.child(&inner, Some(name)))
            }
            Node::Index(inner, index, _) => {
                let (a, inner) = self.cost(inner);
                let (b, _) = self.cost(index);
                let found = ValueInfo { size: inner.item_size, ..self.child(&inner, None) };
                (a.saturating_add(b).saturating_add(1), found)
            }
            Node::Unary("-", inner) if matches!(inner.node, Node::Literal(_)) => self.cost(inner),
            Node::Unary(_, inner) => {
                (self.cost(inner).0.saturating_add(1), ValueInfo::computed(ValueKind::Scalar, None))
            }
            Node::Binary(operator, a, b) => {
                let a = self.cost(a);
                let b = self.cost(b);
                binary(operator, a, b)
            }
            Node::Conditional(parts) => {
                let [(condition, _), (true_cost, a), (false_cost, b)] =
                    [0, 1, 2].map(|at| self.cost(&parts[at]));
                let size = Some(a.size().union(b.size()));
                (
                    condition.saturating_add(true_cost.max(false_cost)),
                    ValueInfo { path: SchemaPath::Computed, size, ..a },
                )
            }
            Node::List(items) => {
                let mut total = LIST_CREATE_COST;
                let mut info = ValueInfo::computed(
                    ValueKind::List,
                    Some(SizeEstimate::exactly(items.len() as u64)),
                );
                for item in items {
                    let (cost, item) = self.cost(item);
                    total = total.saturating_add(cost);
                    let size = item.size();
                    info.item_size = Some(
                        info.item_size.map_or(size, |current: SizeEstimate| current.union(size)),
                    );
                    info.item_kind = item.kind;
                }
                (total, info)
            }
            Node::Map(entries) => {
                let costs = entries
                    .iter()
                    .map(|(key, value)| self.cost(key).0.saturating_add(self.cost(value).0));
                let total = costs.fold(MAP_CREATE_COST, u64::saturating_add);
                (
                    total,
                    ValueInfo::computed(
                        ValueKind::Map,
                        Some(SizeEstimate::exactly(entries.len() as u64)),
                    ),
                )
            }
            Node::Struct(_, fields) => {
                let costs = fields.iter().map(|(_, field)| self.cost(field).0);
                (
                    costs.fold(STRUCT_CREATE_COST, u64::saturating_add),
                    ValueInfo::computed(ValueKind::Map, None),
                )
            }
            Node::Call(target, name, arguments) => self.call(target.as_deref(), name, arguments),
        }
    }

    fn name(&self, name: &str) -> Cost<'a> {
        if let Some((_, info)) = self.locals.iter().rev().find(|(key, _)| key == name) {
            return (1, *info);
        }
        match name {
            "true" | "false" | "null" => {
                (0, ValueInfo::computed(ValueKind::Scalar, Some(SizeEstimate::exactly(1))))
            }
            _ => (
                1,
                ValueInfo {
                    path: SchemaPath::Resolved(self.root),
                    kind: self.root.kind,
                    size: None,
                    item_size: None,
                    item_kind: ValueKind::Other,
                },
            ),
        }
    }

    fn call(&mut self, target: Option<&Expr>, name: &str, arguments: &[Expr]) -> Cost<'a> {
        if let ("has", [Expr { node: Node::Field(inner, ..), .. }]) = (name, arguments) {
            return (self.cost(inner).0, ValueInfo::computed(ValueKind::Scalar, None));
        }
        let is_receiver =
            |expr: &&Expr| !matches!(&expr.node, Node::Name(name) if functions::is_namespace(name));
        let bound = eval::bound_variables(name, arguments);
        if name == "bind" && bound.len() == 1 {
            let (init_cost, info) = self.cost(&arguments[1]);
            let (body, info) =
                self.cost_with_locals(vec![(bound[0].to_string(), info)], &arguments[2]);
            return (init_cost.saturating_add(body).saturating_add(LIST_CREATE_COST), info);
        }
        let is_sets =
            target.is_some_and(|target| matches!(&target.node, Node::Name(name) if name == "sets"));
        let target = target.filter(is_receiver).map(|target| self.cost(target));
        if let (Some(target), false) = (target, bound.is_empty()) {
            let names: Vec<String> = bound.iter().map(ToString::to_string).collect();
            return self.comprehension(target, name, names, &arguments[bound.len()..]);
        }
        let arguments: Vec<Cost<'a>> = arguments.iter().map(|current| self.cost(current)).collect();
        let all = target.iter().chain(&arguments).map(|(cost, _)| *cost);
        let all = all.fold(0, u64::saturating_add);
        let arguments: Vec<ValueInfo<'a>> = arguments.into_iter().map(|(_, info)| info).collect();
        if let (true, [a, b]) = (is_sets, &arguments[..]) {
            // Set functions compare every pair of items; `equivalent` does so in both directions.
            let iterations = a.size().max.saturating_mul(b.size().max);
            let times = if name == "equivalent" { 2 } else { 1 };
            let current = iterations.saturating_mul(times).saturating_add(1);
            return (all.saturating_add(current), ValueInfo::computed(ValueKind::Scalar, None));
        }
        let (current, info) = function(name, target.map(|(_, info)| info), &arguments);
        (all.saturating_add(current), info)
    }

    fn cost_with_locals(
        &mut self,
        variables: Vec<(String, ValueInfo<'a>)>,
        expr: &Expr,
    ) -> Cost<'a> {
        let count = self.locals.len();
        self.locals.extend(variables);
        let cost = self.cost(expr);
        self.locals.truncate(count);
        cost
    }

    /// Estimates the cost of a macro that iterates over the items of a list or the keys of a map.
    fn comprehension(
        &mut self,
        (range, target): Cost<'a>,
        name: &str,
        names: Vec<String>,
        rest: &[Expr],
    ) -> Cost<'a> {
        let item = ValueInfo { size: None, ..self.child(&target, None) };
        let key = ValueInfo {
            kind: ValueKind::Text,
            ..ValueInfo::computed(ValueKind::Text, Some(SizeEstimate::exactly(0)))
        };
        let index = ValueInfo::computed(ValueKind::Scalar, Some(SizeEstimate::exactly(0)));
        let is_list = target.kind != ValueKind::Map;
        let values = match names.len() {
            1 => vec![if is_list { item } else { key }],
            _ => vec![if is_list { index } else { key }, item],
        };
        let variables: Vec<_> = names.into_iter().zip(values).collect();
        let mut costs = [0; 2];
        let mut result = ValueInfo::computed(ValueKind::Scalar, None);
        for (at, part) in rest.iter().enumerate().take(2) {
            (costs[at], result) = self.cost_with_locals(variables.clone(), part);
        }
        let [first, second] = costs;
        // These are the costs of the accumulator's initial value, one iteration, and the result.
        let (init_cost, step_cost, result_cost) = match (name, rest.len()) {
            ("all", _) => (0, first.saturating_add(3), 1),
            ("exists", _) => (0, first.saturating_add(4), 1),
            ("exists_one" | "existsOne", _) => (0, first.saturating_add(2), 2),
            ("filter", _) => (LIST_CREATE_COST, first.saturating_add(LIST_CREATE_COST + 3), 1),
            _ => (
                LIST_CREATE_COST,
                first.saturating_add(second).saturating_add(LIST_CREATE_COST + 2),
                1,
            ),
        };
        let iterations = target.size();
        let total = range.saturating_add(iterations.max.saturating_mul(step_cost));
        let info = match name {
            "filter" => ValueInfo {
                path: SchemaPath::Computed,
                size: Some(iterations),
                item_kind: item.kind,
                ..target
            },
            "map" | "transformList" | "transformMap" => ValueInfo {
                item_size: Some(result.size()),
                item_kind: result.kind,
                ..ValueInfo::computed(ValueKind::List, Some(iterations))
            },
            _ => ValueInfo::computed(ValueKind::Scalar, Some(SizeEstimate::exactly(1))),
        };
        (total.saturating_add(init_cost + result_cost), info)
    }
}

fn literal(kind: &Token) -> ValueInfo<'static> {
    match kind {
        Token::Text(text) => ValueInfo::computed(
            ValueKind::Text,
            Some(SizeEstimate::exactly(text.chars().count() as u64)),
        ),
        Token::Bytes(bytes) => {
            ValueInfo::computed(ValueKind::Text, Some(SizeEstimate::exactly(bytes.len() as u64)))
        }
        _ => ValueInfo::computed(ValueKind::Scalar, Some(SizeEstimate::exactly(1))),
    }
}

fn binary<'a>(operator: &str, (a, left): Cost<'a>, (b, right): Cost<'a>) -> Cost<'a> {
    let both = a.saturating_add(b);
    let scalar = ValueInfo::computed(ValueKind::Scalar, None);
    let is_text = left.kind == ValueKind::Text || right.kind == ValueKind::Text;
    let smaller = left.size().max.min(right.size().max);
    match operator {
        "&&" | "||" => (both, scalar),
        "in" if right.kind == ValueKind::List => (both.saturating_add(right.size().max), scalar),
        "==" | "!=" => (both.saturating_add(factor(smaller, STRING_TRAVERSAL_COST_FACTOR)), scalar),
        "<" | ">" | "<=" | ">=" if is_text => {
            (both.saturating_add(factor(smaller, STRING_TRAVERSAL_COST_FACTOR)), scalar)
        }
        "+" if is_text || left.kind == ValueKind::List => {
            let size = left.size().plus(right.size());
            let concat_cost =
                if is_text { factor(size.max, STRING_TRAVERSAL_COST_FACTOR) } else { 1 };
            let info = ValueInfo { path: SchemaPath::Computed, size: Some(size), ..left };
            (both.saturating_add(concat_cost), info)
        }
        _ => (both.saturating_add(1), scalar),
    }
}

/// Estimates the cost of a call, excluding its arguments, and describes its result. Models
/// EstimateCallCost and functionCost.
// long: one arm per group of functions with the same cost.
fn function<'a>(
    name: &str,
    target: Option<ValueInfo<'a>>,
    arguments: &[ValueInfo<'a>],
) -> Cost<'a> {
    let first = arguments.first().map_or(UNKNOWN_SIZE, ValueInfo::size);
    let target_size = target.map_or(first, |target| target.size());
    let traversal_cost =
        |size: SizeEstimate, times: f64| factor(size.max, times * STRING_TRAVERSAL_COST_FACTOR);
    let text = |size| ValueInfo::computed(ValueKind::Text, size);
    let scalar = ValueInfo::computed(ValueKind::Scalar, None);
    let is_list = target.is_some_and(|target| target.kind == ValueKind::List);
    match name {
        "check" => (350_000, ValueInfo::computed(ValueKind::Other, None)),
        "isSorted" | "sum" | "max" | "min" | "indexOf" | "lastIndexOf" if is_list => {
            let item = target.and_then(|target| match target.path {
                SchemaPath::Resolved(bounds) => {
                    bounds.item.as_deref().map(|item| (item.kind, item.max_size))
                }
                _ => Some((target.item_kind, u64::MAX)),
            });
            let item_cost = match item {
                Some((ValueKind::Text, max)) => {
                    factor(max, STRING_TRAVERSAL_COST_FACTOR).saturating_add(1)
                }
                _ => 1,
            };
            (target_size.max.saturating_mul(item_cost), scalar)
        }
        "indexOf" | "lastIndexOf" => (traversal_cost(target_size, 1.0), scalar),
        "url" | "lowerAscii" | "upperAscii" | "substring" | "trim" => {
            (traversal_cost(target_size, 1.0), text(Some(target_size)))
        }
        "replace" => {
            let replacement = arguments.get(1).map_or(UNKNOWN_SIZE, ValueInfo::size);
            (
                traversal_cost(target_size, 2.0),
                text(Some(replace_result_size(target_size, first, replacement))),
            )
        }
        "split" => {
            let size = Some(SizeEstimate { min: 0, max: target_size.max });
            let info = ValueInfo {
                item_kind: ValueKind::Text,
                ..ValueInfo::computed(ValueKind::List, size)
            };
            (traversal_cost(target_size, 2.0), info)
        }
        "join" => {
            let item = target.and_then(|target| match target.path {
                SchemaPath::Resolved(bounds) => {
                    bounds.item.as_deref().map(|item| SizeEstimate { min: 0, max: item.max_size })
                }
                _ => None,
            });
            let joined = target_size.times(item.unwrap_or(UNKNOWN_SIZE));
            let separators = SizeEstimate {
                min: target_size.min.saturating_sub(1),
                max: target_size.max.saturating_sub(1),
            };
            let size = match arguments {
                [] => joined,
                _ => joined.plus(first.times(separators)),
            };
            (traversal_cost(size, 1.0), text(Some(size)))
        }
        "matches" | "find" | "findAll" => {
            let pattern = if target.is_some() { arguments.first() } else { arguments.get(1) };
            let pattern =
                factor(pattern.map_or(UNKNOWN_SIZE, ValueInfo::size).max, REGEX_COST_FACTOR);
            let cost = traversal_cost(target_size.plus(SizeEstimate::exactly(1)), 1.0)
                .saturating_mul(pattern);
            let size = Some(SizeEstimate { min: 0, max: target_size.max });
            match name {
                "matches" => (cost, scalar),
                "find" => (cost, text(size)),
                _ => (
                    cost,
                    ValueInfo {
                        item_kind: ValueKind::Text,
                        ..ValueInfo::computed(ValueKind::List, size)
                    },
                ),
            }
        }
        "contains" if !is_list => {
            (traversal_cost(target_size, 1.0).saturating_mul(traversal_cost(first, 1.0)), scalar)
        }
        "startsWith" | "endsWith" => (traversal_cost(first, 1.0), scalar),
        "isIP" | "isCIDR" | "isQuantity" | "isSemver" => (traversal_cost(first, 1.0), scalar),
        "ip" if arguments.is_empty() => (1, scalar),
        "containsIP" => (traversal_cost(first, 1.0).saturating_add(4), scalar),
        "containsCIDR" => (traversal_cost(first, 1.0).saturating_add(7), scalar),
        "isCanonical" => (traversal_cost(first, 2.0), scalar),
        "ip" | "cidr" | "quantity" | "semver" => (
            traversal_cost(first, 1.0),
            ValueInfo::computed(ValueKind::Other, Some(SizeEstimate::exactly(1))),
        ),
        "format" => (traversal_cost(target_size, 1.0), text(None)),
        "string" | "charAt" | "quote" => (1, text(None)),
        "dyn" => (1, arguments.first().copied().unwrap_or(scalar)),
        "resource" | "group" | "path" | "orValue" | "value" | "optional" => {
            (1, target.unwrap_or(ValueInfo::computed(ValueKind::Other, None)))
        }
        _ => (1, scalar),
    }
}

/// Returns the size bounds of a string after `replace(from, to)`.
fn replace_result_size(text: SizeEstimate, from: SizeEstimate, to: SizeEstimate) -> SizeEstimate {
    let max = match from.min {
        0 => text.max.saturating_add(1).saturating_mul(to.max).saturating_add(text.max),
        min if to.max <= min => text.max,
        min => text.max.div_ceil(min).saturating_mul(to.max),
    };
    let min = match from.max {
        0 => text.min.saturating_add(1).saturating_mul(to.min).saturating_add(text.min),
        max if max <= to.min => text.min,
        max => text.min.div_ceil(max).saturating_mul(to.min),
    };
    SizeEstimate { min, max }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    // long: one line per expression.
    #[test]
    fn estimates_match_the_real_apiserver() {
        let schema = document(
            "{type: object, properties: {s: {type: string, maxLength: 10}, t: {type: string, \
             maxLength: 20}, u: {type: string}, n: {type: integer}, b: {type: boolean}, e: {type: \
             string, enum: [red, blue]}, l: {type: array, maxItems: 5, items: {type: string, \
             maxLength: 10}}, o: {type: array, maxItems: 4, items: {type: object, properties: {k: \
             {type: string, maxLength: 10}, v: {type: integer}}}}, m: {type: object, \
             maxProperties: 3, additionalProperties: {type: string, maxLength: 10}}, i: \
             {x-kubernetes-int-or-string: true}, p: {type: object, properties: {q: {type: string, \
             maxLength: 10}}}, d: {type: string, format: date-time}, li: {type: array, maxItems: \
             6, items: {type: integer}}}}",
        );
        let bounds = Bounds::of(&schema, false);
        let cases = [
            ("self.n > 1", 3),
            ("self.n == 1", 2),
            ("self.s == 'abc'", 3),
            ("self.s == self.t", 8),
            ("self.s.startsWith('ab')", 3),
            ("self.s.matches('^[a-z]+$')", 12),
            ("self.s.contains('abc')", 6),
            ("size(self.s) > 3", 4),
            ("self.s.size() > 3", 4),
            ("has(self.p.q) && self.p.q == 'a'", 6),
            ("self.b || self.n > 3 && self.b", 7),
            ("!self.b", 3),
            ("self.b ? self.n > 1 : self.s == 'a'", 5),
            ("self.l.all(x, x == 'a')", 28),
            ("self.l.exists(x, x.startsWith('ab'))", 33),
            ("self.l.exists_one(x, x == 'ab')", 24),
            ("self.l.filter(x, x == 'a').size() > 0", 90),
            ("self.l.map(x, x + 'a').size() > 1", 105),
            ("self.o.all(x, x.k == 'a' && x.v > 1)", 39),
            ("self.o.all(x, self.o.exists(y, x.k == y.k))", 219),
            ("self.m.all(k, self.m[k] == 'a')", 27),
            ("'a' in self.l", 7),
            ("'a' in self.m", 3),
            ("self.s in ['a', 'b']", 14),
            ("['a','bc'].exists(x, x == self.s)", 25),
            ("self.l[0] == 'a'", 4),
            ("self.m['a'] == 'b'", 4),
            ("self.s + self.t == 'abc'", 17),
            ("self.s.lowerAscii() == self.s", 12),
            ("self.s.replace('a','bc') == self.t", 20),
            ("self.s.split(',').size() > 1", 12),
            ("self.l.join(',') == 'a'", 24),
            ("self.s.trim() != ''", 6),
            ("self.li.sum() > 3", 9),
            ("self.l.isSorted()", 27),
            ("self.li.max() > 1", 9),
            ("self.l.indexOf('a') > 0", 28),
            ("self.s.indexOf('a') > 0", 7),
            ("string(self.n) == self.s", 9),
            ("int(self.s) > 3", 4),
            ("self.i == 1", 3),
            ("type(self.i) == int", 4),
            ("self == oldSelf", 2),
            ("self.p == oldSelf.p", 4),
            ("self.l == oldSelf.l", 5),
            ("self.e == 'red'", 3),
            ("self.e in ['red','blue']", 14),
            ("self.d > timestamp('2020-01-01T00:00:00Z')", 4),
            ("duration('1h') > duration('2h')", 3),
            ("quantity(self.s).isGreaterThan(quantity('1'))", 8),
            ("isQuantity(self.s)", 6),
            ("self.s.find('[a-z]+') == 'a'", 13),
            ("isIP(self.s)", 6),
            ("self.?s.orValue('a') == 'b'", 4),
            ("self.s < self.t", 8),
            ("-self.n > 3", 4),
            ("self.n + 1 > 2 * self.n", 7),
            ("{'a': 1}.size() > 0", 32),
            ("self.l.map(x, x == 'a', x).size() > 0", 90),
            ("self.s.substring(1) == 'a'", 7),
            ("url(self.s).getHost() == 'a'", 8),
            ("self.l.all(x, self.l.all(y, x == y))", 258),
            ("self.o.map(x, x.k).exists(y, y == self.s)", 98),
            ("self.o.filter(x, x.v > 1).all(y, y.k == 'a')", 102),
            ("dyn(self.n) == 1", 3),
            ("self.s.matches(self.t)", 104),
            ("'%s'.format([self.s]) == 'a'", 14),
            ("self.o.exists(x, has(x.k) && x.k.matches('a*'))", 51),
            ("size(self.l) > 1 && size(self.m) > 1", 8),
            ("self.l.exists(x, x in ['a','b','c'])", 93),
            ("sets.contains(self.l, ['a'])", 18),
        ];
        for (text, expected) in cases {
            assert_eq!(estimate_max_cost(text, &bounds), expected, "{text}");
        }
    }
}
