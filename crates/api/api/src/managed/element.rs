//! Path elements of `fieldsV1`: `f:NAME` is a field, `k:{KEYS}` a list item by its keys, `v:VALUE`
//! a set item, and `i:NUMBER` a list item by index.
//!
//! Models structured-merge-diff/fieldpath PathElement.
//!
//! Invariant: elements sort in the order in which conflicts list them: fields, then keys, then
//! values, with numbers compared numerically.

use std::cmp::Ordering;
use std::fmt;

use crate::{Fields, Str, Value, quote};

/// One element of a field path.
#[derive(Clone, Debug)]
pub enum Element {
    /// A struct field or map entry, by name.
    Field(Str),
    /// An associative list item, by the values of its keys.
    Keys(Fields),
    /// A set item, by value.
    Item(Value),
    /// A list item, by index.
    Index(i64),
}

/// The error for an invalid path element or field set.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Malformed;

impl std::fmt::Display for Malformed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("malformed path element in managedFields")
    }
}

impl std::error::Error for Malformed {}

impl Element {
    /// Parses an element. Returns `None` for an unknown type prefix.
    pub fn parse(text: &str) -> Result<Option<Self>, Malformed> {
        let (prefix, rest) = text.split_at_checked(2).ok_or(Malformed)?;
        Ok(Some(match prefix {
            "f:" => Self::Field(rest.into()),
            "k:" => Self::Keys(ElementParser(rest).keys().ok_or(Malformed)?),
            "v:" => Self::Item(ElementParser(rest).scalar().ok_or(Malformed)?),
            "i:" => Self::Index(rest.parse().map_err(|_| Malformed)?),
            _ if prefix.ends_with(':') => return Ok(None),
            _ => return Err(Malformed),
        }))
    }

    /// Serializes the element as a `fieldsV1` key.
    pub fn text(&self) -> Str {
        match self {
            Self::Field(name) => ["f:", name].concat().into(),
            Self::Keys(keys) => format!("k:{}", Value::from(keys.clone()).to_json()).into(),
            Self::Item(value) => format!("v:{}", value.to_json()).into(),
            Self::Index(at) => format!("i:{at}").into(),
        }
    }

    fn rank(&self) -> u8 {
        match self {
            Self::Field(_) => 0,
            Self::Keys(_) => 1,
            Self::Item(_) => 2,
            Self::Index(_) => 3,
        }
    }
}

/// Formats the element for messages: `.name`, `[name="nginx"]`, `[="a/b"]`, `[0]`.
impl fmt::Display for Element {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Field(name) => write!(f, ".{name}"),
            Self::Keys(keys) => {
                let keys =
                    keys.iter().map(|(name, value)| format!("{name}={}", format_value(value)));
                write!(f, "[{}]", keys.collect::<Vec<_>>().join(","))
            }
            Self::Item(value) => write!(f, "[={}]", format_value(value)),
            Self::Index(at) => write!(f, "[{at}]"),
        }
    }
}

fn format_value(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_json(), quote)
}

impl Ord for Element {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Field(a), Self::Field(b)) => a.cmp(b),
            (Self::Keys(a), Self::Keys(b)) => {
                let mut pairs = a.iter().zip(b.iter());
                let differs = pairs.find_map(|((name, value), (other_name, other))| {
                    Some(name.cmp(other_name).then_with(|| compare(value, other)))
                        .filter(|order| order.is_ne())
                });
                differs.unwrap_or_else(|| a.len().cmp(&b.len()))
            }
            (Self::Item(a), Self::Item(b)) => compare(a, b),
            (Self::Index(a), Self::Index(b)) => a.cmp(b),
            _ => self.rank().cmp(&other.rank()),
        }
    }
}

impl PartialOrd for Element {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Element {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Element {}

/// Orders numbers before strings, then booleans, then everything else.
fn compare(a: &Value, b: &Value) -> Ordering {
    let number = |value: &Value| match value {
        Value::Int(number) => Some(*number as f64),
        Value::Float(number) => Some(*number),
        _ => None,
    };
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => a.cmp(b),
        (Value::Str(a), Value::Str(b)) => a.cmp(b),
        _ => match (number(a), number(b)) {
            (Some(a), Some(b)) => a.total_cmp(&b),
            (a_number, b_number) => {
                let rank = |value: &Value, is_number: bool| match value {
                    _ if is_number => 0,
                    Value::Str(_) => 1,
                    Value::Bool(_) => 2,
                    _ => 3,
                };
                let ranks = (rank(a, a_number.is_some()), rank(b, b_number.is_some()));
                ranks.0.cmp(&ranks.1).then_with(|| a.to_json().cmp(&b.to_json()))
            }
        },
    }
}

/// A parser for the JSON subset in path elements: scalars, and flat maps of scalars.
struct ElementParser<'a>(&'a str);

impl ElementParser<'_> {
    fn keys(mut self) -> Option<Fields> {
        let mut keys = Fields::new();
        self.consume('{')?;
        if self.consume('}').is_none() {
            loop {
                let name = self.string()?;
                self.consume(':')?;
                keys.insert(name, self.value()?);
                if self.consume(',').is_none() {
                    self.consume('}')?;
                    break;
                }
            }
        }
        self.0.trim().is_empty().then_some(keys)
    }

    fn scalar(mut self) -> Option<Value> {
        self.value().filter(|_| self.0.trim().is_empty())
    }

    fn consume(&mut self, expected: char) -> Option<()> {
        self.0 = self.0.trim_start().strip_prefix(expected)?;
        Some(())
    }

    fn value(&mut self) -> Option<Value> {
        self.0 = self.0.trim_start();
        if self.0.starts_with('"') {
            return self.string().map(Value::Str);
        }
        let end = self.0.find([',', '}', ' ']).unwrap_or(self.0.len());
        let (token, rest) = self.0.split_at(end);
        self.0 = rest;
        Some(match token {
            "null" => Value::Null,
            "true" => Value::Bool(true),
            "false" => Value::Bool(false),
            number => match number.parse() {
                Ok(integer) => Value::Int(integer),
                Err(_) => Value::Float(number.parse().ok().filter(|n: &f64| n.is_finite())?),
            },
        })
    }

    fn string(&mut self) -> Option<Str> {
        self.consume('"')?;
        let mut text = String::new();
        let mut chars = self.0.char_indices();
        loop {
            match chars.next()?.1 {
                '"' => break,
                '\\' => text.push(match chars.next()?.1 {
                    'n' => '\n',
                    't' => '\t',
                    'r' => '\r',
                    'b' => '\u{8}',
                    'f' => '\u{c}',
                    'u' => {
                        let mut code = 0;
                        for _ in 0..4 {
                            code = code * 16 + chars.next()?.1.to_digit(16)?;
                        }
                        char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER)
                    }
                    other => other,
                }),
                other => text.push(other),
            }
        }
        self.0 = chars.as_str();
        Some(text.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::SharedSort;

    #[test]
    fn parses_serializes_and_displays() {
        let check = |text: &str, written: &str, displayed: &str| {
            let element = Element::parse(text).unwrap().unwrap();
            assert_eq!(
                (element.text().as_str(), element.to_string().as_str()),
                (written, displayed)
            );
            assert_eq!(Element::parse(written), Ok(Some(element)));
        };
        check("f:a/b", "f:a/b", ".a/b");
        check(
            r#"k:{ "protocol" : "TCP", "containerPort":80}"#,
            r#"k:{"containerPort":80,"protocol":"TCP"}"#,
            r#"[containerPort=80,protocol="TCP"]"#,
        );
        check("k:{}", "k:{}", "[]");
        check("v:\"a\\u003c\\n\"", "v:\"a\\u003c\\n\"", "[=\"a<\\n\"]");
        check("v:1.5", "v:1.5", "[=1.5]");
        check("i:3", "i:3", "[3]");
    }

    #[test]
    fn rejects_malformed_elements() {
        for text in ["", "f", "fx:", "k:", "k:{", "k:{a:1}", r#"k:{"a":1"#, "v:x", "v:1 2", "i:a"] {
            assert_eq!(Element::parse(text), Err(Malformed), "{text}");
        }
        assert_eq!(Element::parse("z:1"), Ok(None));
    }

    #[test]
    fn numbers_sort_numerically() {
        let mut texts =
            vec!["v:\"a\"", "k:{\"port\":443}", "v:10", "k:{\"port\":80}", "v:9", "f:z"];
        texts.shared_sort_by_key(|text| Element::parse(text).unwrap());
        let sorted = ["f:z", "k:{\"port\":80}", "k:{\"port\":443}", "v:9", "v:10", "v:\"a\""];
        assert_eq!(texts, sorted);
    }
}
