//! `kubectl explain`: prints the documentation of a resource and its fields.
//!
//! Models kubectl/pkg/explain/v2 with its plaintext template. The `schema` module supplies types
//! and descriptions.
//!
//! Invariant: recursion is bounded by the schema's depth, and a recursive type is not expanded
//! inside itself.

mod schema;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use orrery_api::schema::Type;
use orrery_api::{Key, Resource, quote};
use schema::Schema;

pub const COMMAND: Subcommand = Subcommand {
    path: "explain",
    usage: "TYPE [--recursive=FALSE|TRUE] [--api-version=api-version-group] \
            [-o|--output=plaintext|plaintext-openapiv2]",
    about: "Show the fields of a kind",
    flags: &[&[
        Flag::text("api-version", "The API version to explain, as group/version."),
        Flag::text("output", "Output format: plaintext.").short('o').default("plaintext"),
        Flag::switch("recursive", "Show nested fields as well.").short('R'),
    ]],
    required: &[],
    start,
};

/// The column at which descriptions are wrapped, before indentation.
const WRAP_WIDTH: usize = 76;

/// Maximum number of enum values listed beside a field.
const MAX_ENUM_VALUES: usize = 4;

/// The arguments of `kubectl explain`.
#[derive(Clone, Debug)]
pub struct Explain {
    resource: Resource,
    /// The path to the field to explain; empty for the resource itself.
    field_path: Vec<String>,
    recursive: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let path = match &invocation.args[..] {
        [path] => path,
        [] => {
            return Err(Error::plain(
                "You must specify the type of resource to explain. Use \"kubectl api-resources\" \
                 for a complete list of supported resources.",
            ));
        }
        _ => {
            return Err(Error::plain("We accept only this format: explain RESOURCE"));
        }
    };
    let output = flags.text("output");
    if !matches!(output, "plaintext" | "plaintext-openapiv2") {
        return Err(Error::plain(format!("unrecognized format: {output}")));
    }
    if path.starts_with('.') || path.contains("..") || path.contains('[') {
        return Err(Error::plain("invalid jsonpath syntax, first node must be field node"));
    }
    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    let resource = env.resource(name).map_err(|_| {
        let name = quote(name);
        env.needs_discovery(Error::Bare(
            format!("the server doesn't have a resource type {name}").into(),
        ))
    })?;
    // The plural may be followed by its API group, which is not part of the field path.
    let info = resource.info();
    let has_group = !info.group.is_empty() && name == info.plural;
    let rest = match rest.strip_prefix(info.group).filter(|_| has_group) {
        Some(rest) if rest.is_empty() || rest.starts_with('.') => rest,
        _ => rest,
    };
    let resource = with_api_version(resource, flags.text("api-version"))?;
    let field_path: Vec<&str> = rest.split('.').filter(|segment| !segment.is_empty()).collect();
    let field_path = field_path.into_iter().map(str::to_owned).collect();
    Ok(Task::from(Explain { resource, field_path, recursive: flags.is_on("recursive") }))
}

/// Returns the `GROUP`, `KIND` and `VERSION` header.
fn heading(resource: Resource) -> String {
    let info = resource.info();
    let group = match info.group {
        "" => String::new(),
        group => format!("GROUP:      {group}\n"),
    };
    format!("{group}KIND:       {}\nVERSION:    {}\n\n", info.kind, info.version)
}

fn with_api_version(resource: Resource, version: &str) -> Result<Resource, Error> {
    if version.is_empty() {
        return Ok(resource);
    }
    let info = resource.info();
    Resource::of_kind(version, info.kind).ok_or_else(|| {
        let plural = info.plural;
        Error::plain(format!("couldn't find resource for \"{version}, Resource={plural}\""))
    })
}

impl Explain {
    /// Resolves the field path in the schema and prints the documentation.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let mut schema = self.root_schema(ctx)?;
        let mut text = heading(self.resource);
        for step in &self.field_path {
            let Some(field) = schema.fields().into_iter().find(|field| field.name == *step) else {
                ctx.print(text);
                // The error names the last field of the path, whichever one is missing.
                let last = quote(self.field_path.last().expect("the path is not empty"));
                return Err(Error::plain(format!("field {last} does not exist")).into());
            };
            schema = field.schema;
        }
        if let Some(name) = self.field_path.last() {
            text += &format!("FIELD: {name} <{}>\n", schema.type_name());
            text += if schema.enum_values().is_empty() { "" } else { "ENUM:" };
            schema.enum_values().iter().for_each(|value| text += &format!("\n    {value}"));
            text += "\n\n";
        }
        let description = match schema.descriptions() {
            description if description.is_empty() => "<empty>".to_owned(),
            description => description,
        };
        text += &format!("DESCRIPTION:\n{}\n", indent(&wrap(&description, WRAP_WIDTH), 4));
        let mut fields = String::new();
        write_fields(&schema, 1, self.recursive, &mut Vec::new(), &mut fields);
        if !fields.is_empty() {
            text += &format!("FIELDS:\n{fields}");
        }
        ctx.print(text + "\n");
        Ok(Next::Exit(0))
    }

    /// Returns the resource's schema, fetching the CRD for a custom resource.
    fn root_schema(&self, ctx: &mut Ctx<'_>) -> Flow<Schema> {
        if !self.resource.is_custom() {
            return Ok(Schema::Type(self.resource.ty()));
        }
        let info = self.resource.info();
        let key = Key::new("", &info.with_group(info.plural));
        let definition = ctx.get(Resource::CUSTOMRESOURCEDEFINITIONS, &key)??.to_value();
        let versions = definition.at_path(&["spec", "versions"]).items();
        let version = versions.iter().find(|version| version.at("name").text() == info.version);
        let schema = version.map(|version| version.at_path(&["schema", "openAPIV3Schema"]));
        Ok(Schema::Root(schema.cloned().unwrap_or_default()))
    }
}

/// Appends the fields of `schema` to `text`. `ancestors` holds the enclosing types, to detect
/// cycles.
fn write_fields(
    schema: &Schema,
    level: usize,
    recursive: bool,
    ancestors: &mut Vec<&'static Type>,
    text: &mut String,
) {
    let ty = schema.ty();
    if ty.is_some_and(|ty| ancestors.iter().any(|outer| std::ptr::eq(*outer, ty))) {
        return;
    }
    ancestors.extend(ty);
    let space = "  ".repeat(level);
    for field in schema.fields() {
        let required = if field.required { " -required-" } else { "" };
        *text += &format!("{space}{}\t<{}>{required}\n", field.name, field.schema.type_name());
        let values = field.schema.enum_values();
        if !values.is_empty() {
            let shown = values[..values.len().min(MAX_ENUM_VALUES)].join(", ");
            let more = if values.len() > MAX_ENUM_VALUES { ", ...." } else { "" };
            *text += &format!("{space}enum: {shown}{more}\n");
        }
        if recursive {
            write_fields(&field.schema, level + 1, true, ancestors, text);
        } else {
            let description = match field.schema.description() {
                description if description.is_empty() => "<no description>".to_owned(),
                description => description,
            };
            *text += &format!("{}\n\n", indent(&wrap(&description, WRAP_WIDTH), 4));
        }
    }
    if ty.is_some() {
        ancestors.pop();
    }
}

fn indent(text: &str, columns: usize) -> String {
    let space = " ".repeat(columns);
    format!("{space}{}", text.replace('\n', &format!("\n{space}")))
}

/// Wraps lines at whitespace to `limit` columns, never splitting a word. Models
/// github.com/mitchellh/go-wordwrap.
fn wrap(text: &str, limit: usize) -> String {
    let mut out = String::new();
    for (at, line) in text.split('\n').enumerate() {
        if at > 0 {
            out.push('\n');
        }
        let mut width = 0;
        let mut rest = line;
        while !rest.is_empty() {
            let word = rest.trim_start();
            let (gap, word) = rest.split_at(rest.len() - word.len());
            let end = word.find(char::is_whitespace).unwrap_or(word.len());
            let (word, tail) = word.split_at(end);
            let space = gap.chars().count();
            let length = word.chars().count();
            // A word longer than the limit starts a new line.
            if width + space + length.min(limit - 1) > limit {
                out.push('\n');
                width = length;
            } else {
                out.push_str(gap);
                width += space + length;
            }
            out.push_str(word);
            rest = tail;
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::wrap;

    #[test]
    fn breaks_lines_between_words() {
        let cases = [
            ("one two three", "one two\nthree"),
            ("one\n\n - two three four", "one\n\n - two\nthree four"),
            ("a https://example.com b", "a\nhttps://example.com\nb"),
            ("two  gaps", "two  gaps"),
            ("end ", "end "),
        ];
        for (text, expected) in cases {
            assert_eq!(wrap(text, 10), expected);
        }
    }
}
