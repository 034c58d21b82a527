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
    Simple(&'static str),
    /// A list, with its item type.
    List(Box<Type<'a>>),
    /// A map with string keys, with its value type.
    Map(Box<Type<'a>>),
    /// An object with exactly these fields.
    Object(Vec<(&'a str, Type<'a>)>),
}

use Type::{Dyn, List, Map, Object, Simple, Unknown};

/// The byte offset and message of a type error.
type TypeError = (usize, String);
type CheckResult<'a> = Result<Type<'a>, TypeError>;
/// Declared variables with their types. Later entries shadow earlier ones.
pub type Variables<'a> = Vec<(&'a str, Type<'a>)>;

const NUMBERS: [&str; 3] = ["int", "uint", "double"];
const BOOL: Type = Simple("bool");

impl fmt::Display for Type<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unknown | Dyn => f.write_str("dyn"),
            Simple(name) => f.write_str(name),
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
        let is_set = |name: &str| schema.at(name).as_bool() == Some(true);
        if is_set("x-kubernetes-int-or-string") {
            return Dyn;
        }
        match (schema.at("type").text(), schema.at("format").text()) {
            ("string", "date" | "date-time") => Simple("timestamp"),
            ("string", "duration") => Simple("duration"),
            ("string", "byte") => Simple("bytes"),
            ("string", _) => Simple("string"),
            ("integer", _) => Simple("int"),
            ("number", _) => Simple("double"),
            ("boolean", _) => BOOL,
            ("array", _) => List(Box::new(Self::of(schema.at("items")))),
            ("object", _) if schema.at("additionalProperties").as_map().is_some() => {
                Map(Box::new(Self::of(schema.at("additionalProperties"))))
            }
            ("object", _) if is_set("x-kubernetes-embedded-resource") => Self::of_root(schema),
            ("object", _) => Object(properties(schema)),
            _ => Unknown,
        }
    }

    /// Returns the type of a resource root, which always has `apiVersion`, `kind`, `metadata.name`
    /// and `metadata.generateName`.
    pub fn of_root(schema: &'a Value) -> Self {
        let text = || Simple("string");
        let metadata = Object(vec![("name", text()), ("generateName", text())]);
        let mut fields = properties(schema);
        fields.retain(|(name, _)| !matches!(*name, "apiVersion" | "kind" | "metadata"));
        fields.extend([("apiVersion", text()), ("kind", text()), ("metadata", metadata)]);
        Object(fields)
    }

    /// Returns the primitive or `dyn` type called `name`, or `Unknown` for any other name.
    pub fn named(name: &str) -> Self {
        const ALL: [&str; 6] = ["bool", "int", "uint", "double", "string", "bytes"];
        match ALL.into_iter().find(|candidate| *candidate == name) {
            Some(name) => Simple(name),
            None if name == "dyn" => Dyn,
            None => Unknown,
        }
    }

    /// Returns whether this is the type called `name`, or `Unknown`.
    pub fn may_be(&self, name: &str) -> bool {
        match self {
            Unknown => true,
            Simple(actual) => *actual == name,
            _ => false,
        }
    }

    fn is_dynamic(&self) -> bool {
        matches!(self, Unknown | Dyn)
    }

    /// Returns whether values of the two types can be compared.
    fn is_compatible(&self, other: &Self) -> bool {
        match (self, other) {
            (Simple("null"), Simple(name)) | (Simple(name), Simple("null")) => {
                !matches!(*name, "bool" | "string" | "bytes") && !NUMBERS.contains(name)
            }
            (Simple(a), Simple(b)) => a == b,
            (List(a), List(b)) | (Map(a), Map(b)) => a.is_compatible(b),
            (List(_) | Map(_), Simple(name)) | (Simple(name), List(_) | Map(_)) => *name == "null",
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
pub(crate) fn check<'a>(expr: &'a Expr, env: &mut Variables<'a>) -> CheckResult<'a> {
    match &expr.node {
        Node::Literal(kind) => Ok(Simple(match kind {
            Kind::Int(_) => "int",
            Kind::Uint(_) => "uint",
            Kind::Double(_) => "double",
            Kind::Bytes(_) => "bytes",
            _ => "string",
        })),
        Node::Name(name) => Ok(match (name.as_str(), env.iter().rev().find(|v| v.0 == *name)) {
            (_, Some((_, ty))) => ty.clone(),
            ("true" | "false", _) => BOOL,
            ("null", _) => Simple("null"),
            _ => Unknown,
        }),
        Node::Field(inner, name, is_optional) => {
            let found = check_select(check(inner, env)?, name, expr.at)?;
            Ok(if *is_optional { Unknown } else { found })
        }
        Node::Index(list, index, is_optional) => {
            let list = check(list, env)?;
            let index = check(index, env)?;
            match list {
                _ if *is_optional => Ok(Unknown),
                List(item) | Map(item) => Ok(*item),
                Simple(_) => Err(no_matching_overload(expr.at, "_[_]", &[list, index])),
                Dyn => Ok(Dyn),
                Object(_) | Unknown => Ok(Unknown),
            }
        }
        Node::Unary(operator, inner) => {
            let inner = check(inner, env)?;
            let is_valid = match (*operator, &inner) {
                (_, Unknown | Dyn) => true,
                ("!", ty) => *ty == BOOL,
                (_, ty) => matches!(ty, Simple("int" | "double")),
            };
            match (is_valid, *operator) {
                (true, "!") => Ok(BOOL),
                (true, _) => Ok(inner),
                (false, _) => Err(no_matching_overload(expr.at, &format!("{operator}_"), &[inner])),
            }
        }
        Node::Binary("&&" | "||", a, b) => {
            check_bool(a, env)?;
            check_bool(b, env)?;
            Ok(BOOL)
        }
        Node::Binary(operator, a, b) => {
            check_binary(expr.at, operator, check(a, env)?, check(b, env)?)
        }
        Node::Conditional(parts) => {
            let [condition, if_true, if_false] = &**parts;
            let types = [check(condition, env)?, check(if_true, env)?, check(if_false, env)?];
            match types[1].is_compatible(&types[2]) && (types[0].is_dynamic() || types[0] == BOOL) {
                true => Ok(types[1].clone()),
                false => Err(no_matching_overload(expr.at, "_?_:_", &types)),
            }
        }
        Node::List(items) => Ok(List(Box::new(check_homogeneous(items.iter(), env)?))),
        Node::Struct(name, fields) => {
            fields.iter().try_for_each(|(_, field)| check(field, env).map(drop))?;
            Ok(match name.as_str() {
                "Object" => Simple("Object"),
                "JSONPatch" => Simple("JSONPatch"),
                _ => Unknown,
            })
        }
        Node::Map(entries) => {
            check_homogeneous(entries.iter().map(|(key, _)| key), env)?;
            Ok(Map(Box::new(check_homogeneous(entries.iter().map(|(_, value)| value), env)?)))
        }
        Node::Call(target, name, arguments) => {
            check_call(expr, target.as_deref(), name, arguments, env)
        }
    }
}

fn no_matching_overload(at: usize, name: &str, types: &[Type]) -> TypeError {
    let types: Vec<String> = types.iter().map(ToString::to_string).collect();
    let types = types.join(", ");
    (at, format!("found no matching overload for '{name}' applied to '({types})'"))
}

/// Checks that an expression is boolean.
fn check_bool<'a>(expr: &'a Expr, env: &mut Variables<'a>) -> Result<(), TypeError> {
    let found = check(expr, env)?;
    match found.is_dynamic() || found == BOOL {
        true => Ok(()),
        false => Err((expr.at, format!("expected type 'bool' but found '{found}'"))),
    }
}

/// Returns the element type of a list or map literal, which must be homogeneous.
fn check_homogeneous<'a>(
    parts: impl Iterator<Item = &'a Expr>,
    env: &mut Variables<'a>,
) -> CheckResult<'a> {
    let mut first = None;
    for part in parts {
        let ty = check(part, env)?;
        match &first {
            None => first = Some(ty),
            Some(first) if !first.is_compatible(&ty) => {
                return Err((part.at, format!("expected type '{first}' but found '{ty}'")));
            }
            Some(_) => {}
        }
    }
    Ok(first.unwrap_or(Dyn))
}

fn check_select<'a>(receiver: Type<'a>, name: &str, at: usize) -> CheckResult<'a> {
    match receiver {
        Object(fields) => match fields.into_iter().find(|(declared, _)| *declared == name) {
            Some((_, found)) => Ok(found),
            None => Err((at, format!("undefined field '{name}'"))),
        },
        Map(value) => Ok(*value),
        Simple(declared) => {
            Err((at, format!("type '{declared}' does not support field selection")))
        }
        Dyn => Ok(Dyn),
        List(_) | Unknown => Ok(Unknown),
    }
}

fn check_binary<'a>(at: usize, operator: &str, a: Type<'a>, b: Type<'a>) -> CheckResult<'a> {
    let is_number = |ty: &Type| matches!(ty, Simple(name) if NUMBERS.contains(name));
    let is_valid = match (operator, &b) {
        ("in", List(item)) => a.is_compatible(item),
        ("in", _) => true,
        ("==" | "!=", _) => a.is_compatible(&b),
        ("<" | ">" | "<=" | ">=", _) => a.is_compatible(&b) || is_number(&a) && is_number(&b),
        // Timestamps can be combined with durations, so the operand types may differ.
        _ => a.is_compatible(&b) || [&a, &b].iter().any(|ty| ty.may_be("timestamp")),
    };
    if !is_valid {
        let name = if operator == "in" { "@in".to_owned() } else { format!("_{operator}_") };
        return Err(no_matching_overload(at, &name, &[a, b]));
    }
    Ok(match (operator, a, b) {
        ("+" | "-" | "*" | "/" | "%", Dyn, other) | ("+" | "-" | "*" | "/" | "%", other, Dyn) => {
            other
        }
        ("+" | "-" | "*" | "/" | "%", ty, other) if ty == other => ty,
        ("+" | "-" | "*" | "/" | "%", ..) => Unknown,
        _ => BOOL,
    })
}

fn check_call<'a>(
    expr: &'a Expr,
    target: Option<&'a Expr>,
    name: &str,
    arguments: &'a [Expr],
    env: &mut Variables<'a>,
) -> CheckResult<'a> {
    let receiver = target.map(|target| check(target, env)).transpose()?;
    let bound = eval::bound_variables(name, arguments);
    if !bound.is_empty() {
        let item = match (&receiver, bound.len()) {
            (Some(List(item)), 1) => (**item).clone(),
            (Some(Map(_)), 1) => Simple("string"),
            (Some(Dyn), _) => Dyn,
            _ => Unknown,
        };
        let count = env.len();
        env.extend(bound.iter().map(|name| (name.as_str(), item.clone())));
        let result = check_comprehension(name, receiver, &arguments[bound.len()..], env);
        env.truncate(count);
        return result;
    }
    let types: Result<Vec<_>, _> = arguments.iter().map(|arg| check(arg, env)).collect();
    // An error inside `has()` is reported at the call, not at the field.
    let types =
        types.map_err(|(at, message)| (if name == "has" { expr.at } else { at }, message))?;
    if let Some(at) = find_invalid_literal(name, arguments) {
        return Err((at, format!("invalid {name} argument")));
    }
    let text = Simple("string");
    if let ("startsWith" | "endsWith" | "contains" | "matches", Some(receiver), [argument]) =
        (name, &receiver, &types[..])
        && !(text.is_compatible(receiver) && text.is_compatible(argument))
    {
        let signature = format!("'{name}' applied to '{receiver}.({argument})'");
        return Err((expr.at, format!("found no matching overload for {signature}")));
    }
    Ok(match name {
        "has" | "startsWith" | "endsWith" | "contains" | "matches" | "bool" => BOOL,
        "size" | "int" | "indexOf" | "lastIndexOf" => Simple("int"),
        "uint" => Simple("uint"),
        "double" => Simple("double"),
        "string" | "lowerAscii" | "upperAscii" | "replace" | "trim" | "substring" | "join"
        | "format" | "charAt" => text,
        _ => Unknown,
    })
}

/// Returns the offset of an invalid regex, duration or timestamp literal argument. Models
/// cel/validator.go.
fn find_invalid_literal(name: &str, arguments: &[Expr]) -> Option<usize> {
    let last = arguments.last()?;
    let Node::Literal(Kind::Text(text)) = &last.node else { return None };
    let is_valid = match (name, arguments.len()) {
        ("matches", _) => regex_lite::Regex::new(text).is_ok(),
        ("duration", 1) => functions::parse_duration(text).is_some(),
        ("timestamp", 1) => parse_rfc3339(text).is_some(),
        _ => true,
    };
    (!is_valid).then_some(last.at)
}

/// Infers the result type of a comprehension macro over `receiver`.
fn check_comprehension<'a>(
    name: &str,
    receiver: Option<Type<'a>>,
    body: &'a [Expr],
    env: &mut Variables<'a>,
) -> CheckResult<'a> {
    match (name, body) {
        ("all" | "exists" | "exists_one" | "existsOne", [condition]) => {
            check_bool(condition, env).map(|()| BOOL)
        }
        ("filter", [condition]) => {
            check_bool(condition, env)?;
            Ok(receiver.filter(|receiver| !receiver.is_dynamic()).unwrap_or(List(Box::new(Dyn))))
        }
        ("map", [.., transform]) => Ok(List(Box::new(check(transform, env)?))),
        _ => body.iter().try_for_each(|part| check(part, env).map(drop)).map(|()| Unknown),
    }
}

#[cfg(test)]
mod tests {
    use super::super::type_check;
    use super::*;
    use orrery_testkit::document;

    #[test]
    fn infers_types_and_reports_type_errors() {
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
            let found = match type_check(text, vec![("self", Type::of(&schema)), ("object", Dyn)]) {
                Ok(found) => found,
                Err(message) => {
                    let line = message.lines().next().unwrap_or_default();
                    line.trim_start_matches("ERROR: <input>:").to_owned()
                }
            };
            assert_eq!(found, expected, "{text}");
        }
    }
}
