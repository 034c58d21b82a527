//! Static cost estimation: the worst-case cost of a CEL expression, from its source and the schema
//! of its input.
//!
//! Models cel-go's checker/cost.go with apiserver/pkg/cel/library/cost.go. A macro costs as much as
//! its expansion.

use super::bounds::{Bounds, Kind};
use super::parse::{self, Expr, Node};
use super::token::Kind as Token;
use super::{eval, functions};

/// The cost of traversing a string, per character.
const TRAVERSAL: f64 = 0.1;
/// The cost of a regular expression, per character of the pattern.
const PATTERN: f64 = 0.25;
const LIST: u64 = 10;
const MAP: u64 = 30;
const STRUCT: u64 = 40;

/// The minimum and maximum size of a value.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Size {
    least: u64,
    most: u64,
}

const UNKNOWN: Size = Size { least: 0, most: u64::MAX };

impl Size {
    const fn exactly(size: u64) -> Self {
        Self { least: size, most: size }
    }

    fn plus(self, other: Self) -> Self {
        let (least, most) =
            (self.least.saturating_add(other.least), self.most.saturating_add(other.most));
        Self { least, most }
    }

    fn times(self, other: Self) -> Self {
        let (least, most) =
            (self.least.saturating_mul(other.least), self.most.saturating_mul(other.most));
        Self { least, most }
    }

    fn or(self, other: Self) -> Self {
        Self { least: self.least.min(other.least), most: self.most.max(other.most) }
    }
}

fn factor(size: u64, factor: f64) -> u64 {
    // The cast saturates at `u64::MAX`.
    (size as f64 * factor).ceil() as u64
}

/// Estimates the worst-case cost of `text` on a value within `bounds`. Returns 0 if it does not
/// parse.
pub fn worst(text: &str, bounds: &Bounds) -> u64 {
    let Ok(expr) = parse::parse(text) else { return 0 };
    Coster { root: bounds, locals: Vec::new() }.cost(&expr).0
}

/// The position of a value in the schema.
#[derive(Clone, Copy)]
enum Place<'a> {
    /// A value computed by the expression, which has no field path.
    Nowhere,
    /// A field path that the schema does not describe.
    Lost,
    At(&'a Bounds),
}

/// The static information about a value.
#[derive(Clone, Copy)]
struct Known<'a> {
    place: Place<'a>,
    kind: Kind,
    /// The size, if it was computed; otherwise it is derived from `path` or `kind`.
    size: Option<Size>,
    /// The size of the items, if it was computed.
    item: Option<Size>,
    item_kind: Kind,
}

impl Known<'_> {
    const fn made(kind: Kind, size: Option<Size>) -> Self {
        Self { place: Place::Nowhere, kind, size, item: None, item_kind: Kind::Other }
    }

    fn size(&self) -> Size {
        match (self.size, self.place) {
            (Some(size), _) => size,
            (None, Place::At(bounds)) => Size { least: 0, most: bounds.most },
            (None, _) if self.kind == Kind::Scalar => Size::exactly(1),
            (None, _) => UNKNOWN,
        }
    }
}

struct Coster<'a> {
    root: &'a Bounds,
    locals: Vec<(String, Known<'a>)>,
}

/// The cost of an expression and the information about its result.
type Cost<'a> = (u64, Known<'a>);

impl<'a> Coster<'a> {
    /// Returns the information about field `name` of `parent`, or about its items. For a computed
    /// value, upstream's path has a single element, which resolves to the schema root.
    fn below(&self, known: &Known<'a>, name: Option<&str>) -> Known<'a> {
        let place = match known.place {
            Place::Nowhere => Place::At(self.root),
            Place::Lost => Place::Lost,
            Place::At(bounds) => {
                let field = |name: &str| bounds.fields.iter().find(|(own, _)| own == name);
                let found = match name {
                    Some(name) => field(name).map(|(_, found)| found).or(bounds.item.as_deref()),
                    None => bounds.item.as_deref(),
                };
                found.map_or(Place::Lost, Place::At)
            }
        };
        let kind = match (known.place, place) {
            (Place::At(_), Place::At(found)) => found.kind,
            _ => known.item_kind,
        };
        Known { place, kind, size: None, item: None, item_kind: Kind::Other }
    }

    fn cost(&mut self, expr: &Expr) -> Cost<'a> {
        match &expr.node {
            Node::Literal(kind) => (0, literal(kind)),
            Node::Name(name) => self.name(name),
            Node::Field(inner, name, may_miss) => {
                let (cost, inner) = self.cost(inner);
                // `a.?b` is a function call, so it costs 1 whatever the type of `a`.
                let own = u64::from(*may_miss || inner.kind == Kind::Map);
                (cost.saturating_add(own), self.below(&inner, Some(name)))
            }
            Node::Index(inner, index, _) => {
                let ((a, inner), (b, _)) = (self.cost(inner), self.cost(index));
                let found = Known { size: inner.item, ..self.below(&inner, None) };
                (a.saturating_add(b).saturating_add(1), found)
            }
            Node::Unary("-", inner) if matches!(inner.node, Node::Literal(_)) => self.cost(inner),
            Node::Unary(_, inner) => {
                (self.cost(inner).0.saturating_add(1), Known::made(Kind::Scalar, None))
            }
            Node::Binary(sign, a, b) => {
                let (a, b) = (self.cost(a), self.cost(b));
                binary(sign, a, b)
            }
            Node::Choice(parts) => {
                let [(condition, _), (yes, a), (no, b)] = [0, 1, 2].map(|at| self.cost(&parts[at]));
                let size = Some(a.size().or(b.size()));
                (condition.saturating_add(yes.max(no)), Known { place: Place::Nowhere, size, ..a })
            }
            Node::List(items) => {
                let mut total = LIST;
                let mut known = Known::made(Kind::List, Some(Size::exactly(items.len() as u64)));
                for item in items {
                    let (cost, item) = self.cost(item);
                    total = total.saturating_add(cost);
                    let size = item.size();
                    known.item = Some(known.item.map_or(size, |own: Size| own.or(size)));
                    known.item_kind = item.kind;
                }
                (total, known)
            }
            Node::Map(entries) => {
                let costs = entries
                    .iter()
                    .map(|(key, value)| self.cost(key).0.saturating_add(self.cost(value).0));
                let total = costs.fold(MAP, u64::saturating_add);
                (total, Known::made(Kind::Map, Some(Size::exactly(entries.len() as u64))))
            }
            Node::Struct(_, fields) => {
                let costs = fields.iter().map(|(_, field)| self.cost(field).0);
                (costs.fold(STRUCT, u64::saturating_add), Known::made(Kind::Map, None))
            }
            Node::Call(target, name, arguments) => self.call(target.as_deref(), name, arguments),
        }
    }

    fn name(&self, name: &str) -> Cost<'a> {
        if let Some((_, known)) = self.locals.iter().rev().find(|(own, _)| own == name) {
            return (1, *known);
        }
        match name {
            "true" | "false" | "null" => (0, Known::made(Kind::Scalar, Some(Size::exactly(1)))),
            _ => (
                1,
                Known {
                    place: Place::At(self.root),
                    kind: self.root.kind,
                    size: None,
                    item: None,
                    item_kind: Kind::Other,
                },
            ),
        }
    }

    fn call(&mut self, target: Option<&Expr>, name: &str, arguments: &[Expr]) -> Cost<'a> {
        if let ("has", [Expr { node: Node::Field(inner, ..), .. }]) = (name, arguments) {
            return (self.cost(inner).0, Known::made(Kind::Scalar, None));
        }
        let library =
            |expr: &&Expr| !matches!(&expr.node, Node::Name(name) if functions::is_library(name));
        let bound = eval::bound(name, arguments);
        if name == "bind" && bound.len() == 1 {
            let (made, known) = self.cost(&arguments[1]);
            let (body, known) = self.with(vec![(bound[0].to_string(), known)], &arguments[2]);
            return (made.saturating_add(body).saturating_add(LIST), known);
        }
        let is_sets =
            target.is_some_and(|target| matches!(&target.node, Node::Name(name) if name == "sets"));
        let target = target.filter(library).map(|target| self.cost(target));
        if let (Some(target), false) = (target, bound.is_empty()) {
            let names: Vec<String> = bound.iter().map(ToString::to_string).collect();
            return self.comprehension(target, name, names, &arguments[bound.len()..]);
        }
        let arguments: Vec<Cost<'a>> = arguments.iter().map(|own| self.cost(own)).collect();
        let all = target.iter().chain(&arguments).map(|(cost, _)| *cost);
        let all = all.fold(0, u64::saturating_add);
        let arguments: Vec<Known<'a>> = arguments.into_iter().map(|(_, known)| known).collect();
        if let (true, [a, b]) = (is_sets, &arguments[..]) {
            // Set functions compare every pair of items; `equivalent` does so in both directions.
            let rounds = a.size().most.saturating_mul(b.size().most);
            let times = if name == "equivalent" { 2 } else { 1 };
            let own = rounds.saturating_mul(times).saturating_add(1);
            return (all.saturating_add(own), Known::made(Kind::Scalar, None));
        }
        let (own, known) = function(name, target.map(|(_, known)| known), &arguments);
        (all.saturating_add(own), known)
    }

    fn with(&mut self, variables: Vec<(String, Known<'a>)>, expr: &Expr) -> Cost<'a> {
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
        let item = Known { size: None, ..self.below(&target, None) };
        let key = Known { kind: Kind::Text, ..Known::made(Kind::Text, Some(Size::exactly(0))) };
        let index = Known::made(Kind::Scalar, Some(Size::exactly(0)));
        let is_list = target.kind != Kind::Map;
        let values = match names.len() {
            1 => vec![if is_list { item } else { key }],
            _ => vec![if is_list { index } else { key }, item],
        };
        let variables: Vec<_> = names.into_iter().zip(values).collect();
        let mut costs = [0; 2];
        let mut made = Known::made(Kind::Scalar, None);
        for (at, part) in rest.iter().enumerate().take(2) {
            (costs[at], made) = self.with(variables.clone(), part);
        }
        let [first, second] = costs;
        // These are the costs of the accumulator's initial value, one iteration, and the result.
        let (begin, round, end) = match (name, rest.len()) {
            ("all", _) => (0, first.saturating_add(3), 1),
            ("exists", _) => (0, first.saturating_add(4), 1),
            ("exists_one" | "existsOne", _) => (0, first.saturating_add(2), 2),
            ("filter", _) => (LIST, first.saturating_add(LIST + 3), 1),
            _ => (LIST, first.saturating_add(second).saturating_add(LIST + 2), 1),
        };
        let rounds = target.size();
        let total = range.saturating_add(rounds.most.saturating_mul(round));
        let known = match name {
            "filter" => {
                Known { place: Place::Nowhere, size: Some(rounds), item_kind: item.kind, ..target }
            }
            "map" | "transformList" | "transformMap" => Known {
                item: Some(made.size()),
                item_kind: made.kind,
                ..Known::made(Kind::List, Some(rounds))
            },
            _ => Known::made(Kind::Scalar, Some(Size::exactly(1))),
        };
        (total.saturating_add(begin + end), known)
    }
}

fn literal(kind: &Token) -> Known<'static> {
    match kind {
        Token::Text(text) => {
            Known::made(Kind::Text, Some(Size::exactly(text.chars().count() as u64)))
        }
        Token::Bytes(bytes) => Known::made(Kind::Text, Some(Size::exactly(bytes.len() as u64))),
        _ => Known::made(Kind::Scalar, Some(Size::exactly(1))),
    }
}

fn binary<'a>(sign: &str, (a, left): Cost<'a>, (b, right): Cost<'a>) -> Cost<'a> {
    let (both, truth) = (a.saturating_add(b), Known::made(Kind::Scalar, None));
    let is_text = left.kind == Kind::Text || right.kind == Kind::Text;
    let smaller = left.size().most.min(right.size().most);
    match sign {
        "&&" | "||" => (both, truth),
        "in" if right.kind == Kind::List => (both.saturating_add(right.size().most), truth),
        "==" | "!=" => (both.saturating_add(factor(smaller, TRAVERSAL)), truth),
        "<" | ">" | "<=" | ">=" if is_text => {
            (both.saturating_add(factor(smaller, TRAVERSAL)), truth)
        }
        "+" if is_text || left.kind == Kind::List => {
            let size = left.size().plus(right.size());
            let own = if is_text { factor(size.most, TRAVERSAL) } else { 1 };
            let known = Known { place: Place::Nowhere, size: Some(size), ..left };
            (both.saturating_add(own), known)
        }
        _ => (both.saturating_add(1), truth),
    }
}

/// Estimates the cost of a call, excluding its arguments, and describes its result. Models
/// EstimateCallCost and functionCost.
// long: one arm per group of functions with the same cost.
fn function<'a>(name: &str, target: Option<Known<'a>>, arguments: &[Known<'a>]) -> Cost<'a> {
    let first = arguments.first().map_or(UNKNOWN, Known::size);
    let own = target.map_or(first, |target| target.size());
    let through = |size: Size, times: f64| factor(size.most, times * TRAVERSAL);
    let text = |size| Known::made(Kind::Text, size);
    let truth = Known::made(Kind::Scalar, None);
    let is_list = target.is_some_and(|target| target.kind == Kind::List);
    match name {
        "check" => (350_000, Known::made(Kind::Other, None)),
        "isSorted" | "sum" | "max" | "min" | "indexOf" | "lastIndexOf" if is_list => {
            let item = target.and_then(|target| match target.place {
                Place::At(bounds) => bounds.item.as_deref().map(|item| (item.kind, item.most)),
                _ => Some((target.item_kind, u64::MAX)),
            });
            let each = match item {
                Some((Kind::Text, most)) => factor(most, TRAVERSAL).saturating_add(1),
                _ => 1,
            };
            (own.most.saturating_mul(each), truth)
        }
        "indexOf" | "lastIndexOf" => (through(own, 1.0), truth),
        "url" | "lowerAscii" | "upperAscii" | "substring" | "trim" => {
            (through(own, 1.0), text(Some(own)))
        }
        "replace" => {
            let with = arguments.get(1).map_or(UNKNOWN, Known::size);
            (through(own, 2.0), text(Some(replaced(own, first, with))))
        }
        "split" => {
            let size = Some(Size { least: 0, most: own.most });
            let known = Known { item_kind: Kind::Text, ..Known::made(Kind::List, size) };
            (through(own, 2.0), known)
        }
        "join" => {
            let item = target.and_then(|target| match target.place {
                Place::At(bounds) => {
                    bounds.item.as_deref().map(|item| Size { least: 0, most: item.most })
                }
                _ => None,
            });
            let joined = own.times(item.unwrap_or(UNKNOWN));
            let gaps =
                Size { least: own.least.saturating_sub(1), most: own.most.saturating_sub(1) };
            let size = match arguments {
                [] => joined,
                _ => joined.plus(first.times(gaps)),
            };
            (through(size, 1.0), text(Some(size)))
        }
        "matches" | "find" | "findAll" => {
            let pattern = if target.is_some() { arguments.first() } else { arguments.get(1) };
            let pattern = factor(pattern.map_or(UNKNOWN, Known::size).most, PATTERN);
            let cost = through(own.plus(Size::exactly(1)), 1.0).saturating_mul(pattern);
            let size = Some(Size { least: 0, most: own.most });
            match name {
                "matches" => (cost, truth),
                "find" => (cost, text(size)),
                _ => (cost, Known { item_kind: Kind::Text, ..Known::made(Kind::List, size) }),
            }
        }
        "contains" if !is_list => (through(own, 1.0).saturating_mul(through(first, 1.0)), truth),
        "startsWith" | "endsWith" => (through(first, 1.0), truth),
        "isIP" | "isCIDR" | "isQuantity" | "isSemver" => (through(first, 1.0), truth),
        "ip" | "cidr" | "quantity" | "semver" => {
            (through(first, 1.0), Known::made(Kind::Other, Some(Size::exactly(1))))
        }
        "format" => (through(own, 1.0), text(None)),
        "string" | "charAt" | "quote" => (1, text(None)),
        "dyn" => (1, arguments.first().copied().unwrap_or(truth)),
        "resource" | "group" | "path" | "orValue" | "value" | "optional" => {
            (1, target.unwrap_or(Known::made(Kind::Other, None)))
        }
        _ => (1, truth),
    }
}

/// Returns the size bounds of a string after `replace(from, to)`.
fn replaced(text: Size, from: Size, to: Size) -> Size {
    let most = match from.least {
        0 => text.most.saturating_add(1).saturating_mul(to.most).saturating_add(text.most),
        least if to.most <= least => text.most,
        least => text.most.div_ceil(least).saturating_mul(to.most),
    };
    let least = match from.most {
        0 => text.least.saturating_add(1).saturating_mul(to.least).saturating_add(text.least),
        most if most <= to.least => text.least,
        most => text.least.div_ceil(most).saturating_mul(to.least),
    };
    Size { least, most }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    // long: one line per expression.
    #[test]
    fn costs_what_the_real_server_says() {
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
            assert_eq!(worst(text, &bounds), expected, "{text}");
        }
    }
}
