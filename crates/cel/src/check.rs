//! The CEL type checker: infers the type of an expression before evaluation.
//!
//! Models cel-go's checker with the declarations of apiserver/pkg/cel. It rejects only definite
//! errors: anything it cannot infer is accepted.

use std::fmt;

use super::parse::{Expr, Node};
use super::token::Kind;
use super::{eval, functions};
use orrery_api::{Fields, Value, parse_rfc3339};

/// The static type of an expression.
#[derive(Clone, PartialEq, Debug)]
pub enum Type<'a> {
    /// A type that was not inferred.
    Unknown,
    /// CEL's `dyn`: any type.
    Dyn,
    /// A type without parameters, such as `int` or `timestamp`.
    Plain(&'static str),
    /// A list, with its item type.
    List(Box<Type<'a>>),
    /// A map with string keys, with its value type.
    Map(Box<Type<'a>>),
    /// An object with exactly these fields.
    Object(Vec<(&'a str, Type<'a>)>),
}

use Type::{Dyn, List, Map, Object, Plain, Unknown};

/// The byte offset and message of a type error.
type Mistake = (usize, String);
type Checked<'a> = Result<Type<'a>, Mistake>;
/// Declared variables with their types. Later entries shadow earlier ones.
pub type Variables<'a> = Vec<(&'a str, Type<'a>)>;

const NUMBERS: [&str; 3] = ["int", "uint", "double"];
const BOOL: Type = Plain("bool");

impl fmt::Display for Type<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unknown | Dyn => f.write_str("dyn"),
            Plain(name) => f.write_str(name),
            List(item) => write!(f, "list({item})"),
            Map(value) => write!(f, "map(string, {value})"),
            Object(_) => f.write_str("object"),
        }
    }
}

impl<'a> Type<'a> {
    /// Returns the type of a schema's values. Objects have only the fields that the schema
    /// declares.
    pub fn of(schema: &'a Value) -> Self {
        let is_on = |name: &str| schema.at(name).as_bool() == Some(true);
        if is_on("x-kubernetes-int-or-string") {
            return Dyn;
        }
        match (schema.at("type").text(), schema.at("format").text()) {
            ("string", "date" | "date-time") => Plain("timestamp"),
            ("string", "duration") => Plain("duration"),
            ("string", "byte") => Plain("bytes"),
            ("string", _) => Plain("string"),
            ("integer", _) => Plain("int"),
            ("number", _) => Plain("double"),
            ("boolean", _) => BOOL,
            ("array", _) => List(Box::new(Self::of(schema.at("items")))),
            ("object", _) if schema.at("additionalProperties").as_map().is_some() => {
                Map(Box::new(Self::of(schema.at("additionalProperties"))))
            }
            ("object", _) if is_on("x-kubernetes-embedded-resource") => Self::of_root(schema),
            ("object", _) => Object(properties(schema)),
            _ => Unknown,
        }
    }

    /// Returns the type of a resource root, which always has `apiVersion`, `kind`, `metadata.name`
    /// and `metadata.generateName`.
    pub fn of_root(schema: &'a Value) -> Self {
        let text = || Plain("string");
        let metadata = Object(vec![("name", text()), ("generateName", text())]);
        let mut fields = properties(schema);
        fields.retain(|(name, _)| !matches!(*name, "apiVersion" | "kind" | "metadata"));
        fields.extend([("apiVersion", text()), ("kind", text()), ("metadata", metadata)]);
        Object(fields)
    }

    /// Returns the primitive or `dyn` type called `name`, or `Unknown` for any other name.
    pub fn named(name: &str) -> Self {
        const ALL: [&str; 6] = ["bool", "int", "uint", "double", "string", "bytes"];
        match ALL.into_iter().find(|own| *own == name) {
            Some(name) => Plain(name),
            None if name == "dyn" => Dyn,
            None => Unknown,
        }
    }

    /// Returns whether this is the type called `name`, or `Unknown`.
    pub fn may_be(&self, name: &str) -> bool {
        match self {
            Unknown => true,
            Plain(own) => *own == name,
            _ => false,
        }
    }

    fn is_open(&self) -> bool {
        matches!(self, Unknown | Dyn)
    }

    /// Returns whether values of the two types can be compared.
    fn fits(&self, other: &Self) -> bool {
        match (self, other) {
            (Plain("null"), Plain(name)) | (Plain(name), Plain("null")) => {
                !matches!(*name, "bool" | "string" | "bytes") && !NUMBERS.contains(name)
            }
            (Plain(a), Plain(b)) => a == b,
            (List(a), List(b)) | (Map(a), Map(b)) => a.fits(b),
            (List(_) | Map(_), Plain(name)) | (Plain(name), List(_) | Map(_)) => *name == "null",
            _ => true,
        }
    }
}

fn properties(schema: &Value) -> Vec<(&str, Type<'_>)> {
    let all = schema.at("properties").as_map().into_iter().flat_map(Fields::iter);
    all.map(|(name, property)| (name.as_str(), Type::of(property))).collect()
}

/// Infers the type of an expression.
// long: one arm per kind of expression.
pub fn check<'a>(expr: &'a Expr, known: &mut Variables<'a>) -> Checked<'a> {
    match &expr.node {
        Node::Literal(kind) => Ok(Plain(match kind {
            Kind::Int(_) => "int",
            Kind::Uint(_) => "uint",
            Kind::Double(_) => "double",
            Kind::Bytes(_) => "bytes",
            _ => "string",
        })),
        Node::Name(name) => Ok(match (name.as_str(), known.iter().rev().find(|v| v.0 == *name)) {
            (_, Some((_, own))) => own.clone(),
            ("true" | "false", _) => BOOL,
            ("null", _) => Plain("null"),
            _ => Unknown,
        }),
        Node::Field(inner, name, may_miss) => {
            let found = member(check(inner, known)?, name, expr.at)?;
            Ok(if *may_miss { Unknown } else { found })
        }
        Node::Index(list, index, may_miss) => {
            let (list, index) = (check(list, known)?, check(index, known)?);
            match list {
                _ if *may_miss => Ok(Unknown),
                List(item) | Map(item) => Ok(*item),
                Plain(_) => Err(overload(expr.at, "_[_]", &[list, index])),
                Dyn => Ok(Dyn),
                Object(_) | Unknown => Ok(Unknown),
            }
        }
        Node::Unary(sign, inner) => {
            let inner = check(inner, known)?;
            let is_right = match (*sign, &inner) {
                (_, Unknown | Dyn) => true,
                ("!", own) => *own == BOOL,
                (_, own) => matches!(own, Plain("int" | "double")),
            };
            match (is_right, *sign) {
                (true, "!") => Ok(BOOL),
                (true, _) => Ok(inner),
                (false, _) => Err(overload(expr.at, &format!("{sign}_"), &[inner])),
            }
        }
        Node::Binary("&&" | "||", a, b) => {
            truth(a, known)?;
            truth(b, known)?;
            Ok(BOOL)
        }
        Node::Binary(sign, a, b) => binary(expr.at, sign, check(a, known)?, check(b, known)?),
        Node::Choice(parts) => {
            let [condition, yes, no] = &**parts;
            let types = [check(condition, known)?, check(yes, known)?, check(no, known)?];
            match types[1].fits(&types[2]) && (types[0].is_open() || types[0] == BOOL) {
                true => Ok(types[1].clone()),
                false => Err(overload(expr.at, "_?_:_", &types)),
            }
        }
        Node::List(items) => Ok(List(Box::new(alike(items.iter(), known)?))),
        Node::Struct(name, fields) => {
            fields.iter().try_for_each(|(_, field)| check(field, known).map(drop))?;
            Ok(match name.as_str() {
                "Object" => Plain("Object"),
                "JSONPatch" => Plain("JSONPatch"),
                _ => Unknown,
            })
        }
        Node::Map(entries) => {
            alike(entries.iter().map(|(key, _)| key), known)?;
            Ok(Map(Box::new(alike(entries.iter().map(|(_, value)| value), known)?)))
        }
        Node::Call(target, name, arguments) => {
            call(expr, target.as_deref(), name, arguments, known)
        }
    }
}

fn overload(at: usize, name: &str, types: &[Type]) -> Mistake {
    let types: Vec<String> = types.iter().map(ToString::to_string).collect();
    let types = types.join(", ");
    (at, format!("found no matching overload for '{name}' applied to '({types})'"))
}

/// Checks that an expression is boolean.
fn truth<'a>(expr: &'a Expr, known: &mut Variables<'a>) -> Result<(), Mistake> {
    let found = check(expr, known)?;
    match found.is_open() || found == BOOL {
        true => Ok(()),
        false => Err((expr.at, format!("expected type 'bool' but found '{found}'"))),
    }
}

/// Returns the element type of a list or map literal, which must be homogeneous.
fn alike<'a>(parts: impl Iterator<Item = &'a Expr>, known: &mut Variables<'a>) -> Checked<'a> {
    let mut first = None;
    for part in parts {
        let own = check(part, known)?;
        match &first {
            None => first = Some(own),
            Some(first) if !first.fits(&own) => {
                return Err((part.at, format!("expected type '{first}' but found '{own}'")));
            }
            Some(_) => {}
        }
    }
    Ok(first.unwrap_or(Dyn))
}

fn member<'a>(owner: Type<'a>, name: &str, at: usize) -> Checked<'a> {
    match owner {
        Object(fields) => match fields.into_iter().find(|(own, _)| *own == name) {
            Some((_, found)) => Ok(found),
            None => Err((at, format!("undefined field '{name}'"))),
        },
        Map(value) => Ok(*value),
        Plain(own) => Err((at, format!("type '{own}' does not support field selection"))),
        Dyn => Ok(Dyn),
        List(_) | Unknown => Ok(Unknown),
    }
}

fn binary<'a>(at: usize, sign: &str, a: Type<'a>, b: Type<'a>) -> Checked<'a> {
    let is_number = |own: &Type| matches!(own, Plain(name) if NUMBERS.contains(name));
    let is_right = match (sign, &b) {
        ("in", List(item)) => a.fits(item),
        ("in", _) => true,
        ("==" | "!=", _) => a.fits(&b),
        ("<" | ">" | "<=" | ">=", _) => a.fits(&b) || is_number(&a) && is_number(&b),
        // Timestamps can be combined with durations, so the operand types may differ.
        _ => a.fits(&b) || [&a, &b].iter().any(|own| own.may_be("timestamp")),
    };
    if !is_right {
        let name = if sign == "in" { "@in".to_owned() } else { format!("_{sign}_") };
        return Err(overload(at, &name, &[a, b]));
    }
    Ok(match (sign, a, b) {
        ("+" | "-" | "*" | "/" | "%", Dyn, other) | ("+" | "-" | "*" | "/" | "%", other, Dyn) => {
            other
        }
        ("+" | "-" | "*" | "/" | "%", own, other) if own == other => own,
        ("+" | "-" | "*" | "/" | "%", ..) => Unknown,
        _ => BOOL,
    })
}

fn call<'a>(
    expr: &'a Expr,
    target: Option<&'a Expr>,
    name: &str,
    arguments: &'a [Expr],
    known: &mut Variables<'a>,
) -> Checked<'a> {
    let owner = target.map(|target| check(target, known)).transpose()?;
    let bound = eval::bound(name, arguments);
    if !bound.is_empty() {
        let item = match (&owner, bound.len()) {
            (Some(List(item)), 1) => (**item).clone(),
            (Some(Map(_)), 1) => Plain("string"),
            (Some(Dyn), _) => Dyn,
            _ => Unknown,
        };
        let count = known.len();
        known.extend(bound.iter().map(|name| (name.as_str(), item.clone())));
        let result = over_items(name, owner, &arguments[bound.len()..], known);
        known.truncate(count);
        return result;
    }
    let types: Result<Vec<_>, _> = arguments.iter().map(|own| check(own, known)).collect();
    // An error inside `has()` is reported at the call, not at the field.
    let types = types.map_err(|(at, why)| (if name == "has" { expr.at } else { at }, why))?;
    if let Some(at) = wrong_literal(name, arguments) {
        return Err((at, format!("invalid {name} argument")));
    }
    let text = Plain("string");
    if let ("startsWith" | "endsWith" | "contains" | "matches", Some(owner), [argument]) =
        (name, &owner, &types[..])
        && !(text.fits(owner) && text.fits(argument))
    {
        let what = format!("'{name}' applied to '{owner}.({argument})'");
        return Err((expr.at, format!("found no matching overload for {what}")));
    }
    Ok(match name {
        "has" | "startsWith" | "endsWith" | "contains" | "matches" | "bool" => BOOL,
        "size" | "int" | "indexOf" | "lastIndexOf" => Plain("int"),
        "uint" => Plain("uint"),
        "double" => Plain("double"),
        "string" | "lowerAscii" | "upperAscii" | "replace" | "trim" | "substring" | "join"
        | "format" | "charAt" => text,
        _ => Unknown,
    })
}

/// Returns the offset of an invalid regex, duration or timestamp literal argument. Models
/// cel/validator.go.
fn wrong_literal(name: &str, arguments: &[Expr]) -> Option<usize> {
    let last = arguments.last()?;
    let Node::Literal(Kind::Text(text)) = &last.node else { return None };
    let is_right = match (name, arguments.len()) {
        ("matches", _) => regex_lite::Regex::new(text).is_ok(),
        ("duration", 1) => functions::duration(text).is_some(),
        ("timestamp", 1) => parse_rfc3339(text).is_some(),
        _ => true,
    };
    (!is_right).then_some(last.at)
}

/// Infers the result type of a comprehension macro over `receiver`.
fn over_items<'a>(
    name: &str,
    owner: Option<Type<'a>>,
    body: &'a [Expr],
    known: &mut Variables<'a>,
) -> Checked<'a> {
    match (name, body) {
        ("all" | "exists" | "exists_one" | "existsOne", [condition]) => {
            truth(condition, known).map(|()| BOOL)
        }
        ("filter", [condition]) => {
            truth(condition, known)?;
            Ok(owner.filter(|owner| !owner.is_open()).unwrap_or(List(Box::new(Dyn))))
        }
        ("map", [.., made]) => Ok(List(Box::new(check(made, known)?))),
        _ => body.iter().try_for_each(|part| check(part, known).map(drop)).map(|()| Unknown),
    }
}

#[cfg(test)]
mod tests {
    use super::super::typed;
    use super::*;
    use orrery_testkit::document;

    #[test]
    fn knows_what_is_wrong_before_it_happens() {
        let schema = document(
            "{type: object, properties: {s: {type: string}, n: {type: integer}, f: {type: number}, \
             l: {type: array, items: {type: object, properties: {x: {type: integer}}}}, \
             m: {type: object, additionalProperties: {type: integer}}}}",
        );
        let cases = [
            ("self.n", "int"),
            ("self.f > 1 && self.m.a == 1", "bool"),
            ("self.l.map(i, i.x)", "list(int)"),
            ("object.x + 1", "int"),
            ("object.x", "dyn"),
            ("has(self.s)", "bool"),
            ("!object.x", "bool"),
            ("self.x == 1", "1:5: undefined field 'x'"),
            ("has(self.z)", "1:4: undefined field 'z'"),
            ("self.l.all(i, i.y > 1)", "1:16: undefined field 'y'"),
            ("self.s > 1", "1:8: found no matching overload for '_>_' applied to '(string, int)'"),
            (
                "self.s in [1]",
                "1:8: found no matching overload for '@in' applied to '(string, list(int))'",
            ),
            ("!self.n", "1:1: found no matching overload for '!_' applied to '(int)'"),
            ("self.s.matches('a[')", "1:16: invalid matches argument"),
            ("duration('1x') == duration('1h')", "1:10: invalid duration argument"),
            ("self.n && true", "1:5: expected type 'bool' but found 'int'"),
            (
                "self.s.startsWith(1)",
                "1:18: found no matching overload for 'startsWith' applied to 'string.(int)'",
            ),
            (
                "true ? 1 : 'a'",
                "1:6: found no matching overload for '_?_:_' applied to '(bool, int, string)'",
            ),
        ];
        for (text, expected) in cases {
            let found = match typed(text, vec![("self", Type::of(&schema)), ("object", Dyn)]) {
                Ok(found) => found,
                Err(why) => {
                    let line = why.lines().next().unwrap_or_default();
                    line.trim_start_matches("ERROR: <input>:").to_owned()
                }
            };
            assert_eq!(found, expected, "{text}");
        }
    }
}
