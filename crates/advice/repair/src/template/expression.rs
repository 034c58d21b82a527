//! Evaluates the pipelines of a Helm template.
//!
//! The result of a function that is not modelled is asked for, like any other value.

use orrery_api::{Value, base64};
use orrery_manifest::{read, to_yaml};

use super::render::Renderer;
use super::suggest;
use crate::text;

#[derive(Clone)]
pub(super) enum Operand {
    Known(Value),
    /// The name of a value of the form. It is asked for where its use shows what to suggest.
    Unknown(String),
}

pub(super) fn printed(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Str(text) => text.to_string(),
        other => other.to_json(),
    }
}

/// Splits code at the separators outside quotes and parentheses.
fn split(code: &str, is_separator: fn(char) -> bool) -> Vec<&str> {
    let mut quote = None;
    let mut depth = 0;
    let mut previous = ' ';
    let pieces = code.split(|c: char| {
        match c {
            _ if quote == Some(c) && previous != '\\' => quote = None,
            _ if quote.is_some() => {}
            '"' | '`' | '\'' => quote = Some(c),
            '(' => depth += 1,
            ')' => depth -= 1,
            _ => {}
        }
        previous = c;
        quote.is_none() && depth == 0 && is_separator(c)
    });
    pieces.map(str::trim).filter(|it| !it.is_empty()).collect()
}

/// Reads a line of YAML; what is not YAML is text.
fn yaml(line: &str) -> Value {
    match read(line) {
        (documents, None) => documents.into_iter().next().unwrap_or_default().value,
        _ => line.into(),
    }
}

impl Operand {
    fn field(self, key: &str) -> Self {
        match self {
            Self::Known(value) => Self::Known(value.at(key).clone()),
            Self::Unknown(name) => Self::Unknown(format!("{name}.{key}")),
        }
    }
}

impl Renderer<'_> {
    /// Returns an operand that is printed, exactly as it was answered.
    pub(super) fn scalar(&mut self, operand: &Operand) -> Value {
        let name = match operand {
            Operand::Known(value) => return value.clone(),
            Operand::Unknown(name) if name == ".Release.Service" => return "Helm".into(),
            Operand::Unknown(name) => name,
        };
        let is_alone = self.action.starts_line && self.action.after.trim().is_empty();
        let is_block = self.action.code.contains("indent") || is_alone && !name.starts_with('.');
        let tail =
            &self.output[self.output.floor_char_boundary(self.output.len().saturating_sub(400))..];
        let before = tail.rsplit('\n').next().unwrap_or_default();
        let suggestion = match is_block {
            true => String::new(),
            false => suggest::value(name, before, self.action.after, &self.form.port).to_owned(),
        };
        self.form.ask(name, &suggestion).into()
    }

    /// Returns an operand whose answer is read as YAML.
    pub(super) fn structured(&mut self, operand: &Operand, suggestion: &str) -> Value {
        match operand {
            Operand::Known(value) => value.clone(),
            Operand::Unknown(name) => yaml(&self.form.ask(name, suggestion)),
        }
    }

    pub(super) fn is_true(&mut self, operand: &Operand) -> bool {
        let suggestion = match operand {
            Operand::Unknown(name) if self.prefers_true && name.ends_with("ame") => "app",
            _ if self.prefers_true => "true",
            Operand::Unknown(name) if name.ends_with("nabled") || name.ends_with("create") => {
                "false"
            }
            Operand::Unknown(name) if name.ends_with(".pathType") => "Prefix",
            _ => "",
        };
        !self.structured(operand, suggestion).is_empty()
    }

    pub(super) fn pipeline(&mut self, code: &str) -> Option<Operand> {
        self.spend(code.len())?;
        self.depth += 1;
        let result = self.commands(code);
        self.depth -= 1;
        result
    }

    fn commands(&mut self, code: &str) -> Option<Operand> {
        let mut piped = None;
        for command in split(code, |c| c == '|') {
            // Jinja writes `default(1)`.
            let command = command.replacen("default(", "default (", 1);
            let words = split(&command, char::is_whitespace);
            let (first, rest) = words.split_first()?;
            let result = if rest.is_empty() && piped.is_none() {
                self.term(first)?
            } else {
                let mut arguments = Vec::new();
                for word in rest {
                    arguments.push(self.term(word)?);
                }
                arguments.extend(piped);
                self.call(first, &arguments).unwrap_or_else(|| Operand::Unknown(code.trim().into()))
            };
            self.spend(match &result {
                Operand::Known(value) => printed(value).len(),
                Operand::Unknown(name) => name.len(),
            })?;
            piped = Some(result);
        }
        piped
    }

    fn term(&mut self, word: &str) -> Option<Operand> {
        let (name, path) = word.split_once('.').unwrap_or((word, ""));
        let (base, path) = match word.chars().next()? {
            '`' => return Some(Operand::Known(word.trim_matches('`').into())),
            '"' | '\'' | '-' | '0'..='9' => return Some(Operand::Known(yaml(word))),
            _ if word == "true" || word == "false" => return Some(Operand::Known(yaml(word))),
            '(' => {
                let (inner, path) = word[1..].rsplit_once(')')?;
                (self.pipeline(inner)?, path)
            }
            '.' => (self.dot.clone(), path),
            '$' if name == "$" => (Operand::Unknown(String::new()), path),
            '$' => (self.variables.iter().rfind(|it| it.0 == name)?.1.clone(), path),
            _ => (Operand::Unknown(name.into()), path),
        };
        Some(path.split('.').filter(|key| !key.is_empty()).fold(base, Operand::field))
    }

    /// Returns `None` if the function is not modelled.
    fn call(&mut self, function: &str, arguments: &[Operand]) -> Option<Operand> {
        let value: Value = match (function, arguments) {
            ("include" | "template", [Operand::Known(name), dot]) => {
                return self.include(name.text(), dot.clone());
            }
            ("required", [_, value]) | ("tpl", [value, _]) => return Some(value.clone()),
            ("int" | "int64" | "toString", [value]) => return Some(value.clone()),
            ("index" | "get", [map, Operand::Known(Value::Str(key))]) => {
                return Some(map.clone().field(key));
            }
            ("default", [default, value]) => {
                let suggestion = printed(&self.scalar(default));
                let value = match value {
                    Operand::Unknown(name) => self.form.ask(name, &suggestion).into(),
                    Operand::Known(value) => value.clone(),
                };
                if value.is_empty() { self.scalar(default) } else { value }
            }
            ("ternary", [yes, no, condition]) => {
                return Some(if self.is_true(condition) { yes } else { no }.clone());
            }
            ("not" | "empty", [value]) => {
                let preference = std::mem::take(&mut self.prefers_true);
                let holds = self.is_true(value);
                self.prefers_true = preference;
                (!holds).into()
            }
            ("and" | "or" | "coalesce", [others @ .., last]) => {
                let decisive = others.iter().find(|it| self.is_true(it) != (function == "and"));
                return Some(decisive.unwrap_or(last).clone());
            }
            ("eq" | "ne", [left, right]) => {
                let right = printed(&self.scalar(right));
                let left = match left {
                    Operand::Unknown(name) => self.form.ask(name, &right),
                    Operand::Known(value) => printed(value),
                };
                ((left == right) == (function == "eq")).into()
            }
            // Charts test for versions that are older than this one.
            ("semverCompare", [Operand::Known(range), _]) => range.text().starts_with('>').into(),
            (_, [Operand::Known(version)]) if function.ends_with("APIVersions.Has") => {
                let mut served = orrery_api::Resource::served();
                let asked = format!("{}/", version.text());
                served.any(|it| asked.starts_with(&format!("{}/", it.api_version()))).into()
            }
            ("toYaml", [value]) => match self.structured(value, "") {
                Value::Null => "".into(),
                value => to_yaml(&value).trim_end().into(),
            },
            ("toJson", [value]) => self.structured(value, "").to_json().into(),
            ("list" | "tuple", items) => items.iter().map(|it| self.scalar(it)).collect(),
            _ => self.call_on_text(function, arguments)?,
        };
        Some(Operand::Known(value))
    }

    fn call_on_text(&mut self, function: &str, arguments: &[Operand]) -> Option<Value> {
        // An argument is asked for only if the function is modelled.
        let mut at = |index: usize| {
            let text = printed(&self.scalar(arguments.get(index)?));
            self.spend(text.len()).map(|()| text)
        };
        let text = match function {
            "quote" => Value::from(at(0)?).to_json(),
            "squote" => format!("'{}'", at(0)?),
            "lower" => at(0)?.to_ascii_lowercase(),
            "upper" => at(0)?.to_ascii_uppercase(),
            "trim" => at(0)?.trim().to_owned(),
            "b64enc" => base64::encode_text(&at(0)?),
            "trunc" => at(1)?.chars().take(at(0)?.parse().ok()?).collect(),
            "contains" => return Some(at(1)?.contains(&at(0)?).into()),
            "replace" => at(2)?.replace(&at(0)?, &at(1).filter(|it| it.len() <= 16)?),
            "trimSuffix" => {
                let text = at(1)?;
                text.strip_suffix(&at(0)?).unwrap_or(&text).to_owned()
            }
            "indent" | "nindent" => {
                let width = at(0)?.parse().ok().filter(|it| *it <= 64)?;
                let lines: Vec<_> = at(1)?.lines().map(|it| text::shift(it, 0, width)).collect();
                let start = if function == "nindent" && !lines.is_empty() { "\n" } else { "" };
                start.to_owned() + &lines.join("\n")
            }
            "printf" => {
                let format = at(0)?;
                let mut pieces = format.split('%');
                let mut text = pieces.next()?.to_owned();
                for (index, piece) in pieces.enumerate() {
                    text += &at(index + 1)?;
                    text += piece.strip_prefix(['s', 'd', 'v'])?;
                }
                text
            }
            _ => return None,
        };
        Some(text.into())
    }
}
