//! `--output`: selects a printer and prints objects with it.
//!
//! Models cli-runtime/pkg/genericclioptions/print_flags.go and its printers.

use super::error::Error;
use super::flags::{Flag, Flags};
use orrery_api::{Resource, Str, Value, quote};
use orrery_cli_runtime::printers::custom_columns::CustomColumnsPrinter;
use orrery_cli_runtime::printers::go_template::GoTemplate;
use orrery_cli_runtime::printers::jsonpath::JsonPathTemplate;
use orrery_cli_runtime::printers::kyaml;
use orrery_cli_runtime::text::Text;
use orrery_manifest as manifest;
use orrery_sim::{declined, wrap};

/// The flags of commands that print objects.
pub const FLAGS: &[Flag] = &[
    Flag::text("output", "Output format, such as yaml, json, name or jsonpath=….").short('o'),
    Flag::text("template", "The template, if it is not part of --output."),
    Flag::switch("allow-missing-template-keys", "Ignore missing keys in templates.")
        .default("true"),
    Flag::switch("show-managed-fields", "Keep managedFields when printing yaml or json."),
];

/// Formats that read their template from a file, each paired with its inline equivalent.
const FILE_FORMATS: [(&str, &str); 4] = [
    ("jsonpath-file", "jsonpath"),
    ("go-template-file", "go-template"),
    ("templatefile", "go-template"),
    ("custom-columns-file", "custom-columns"),
];

/// Converts a format that names a template file into the inline `format=template` form, or returns
/// `None` for other formats. `read` returns the contents of a file.
pub fn inline_template_file(
    format: &str,
    template: &str,
    read: impl Fn(&str) -> Option<Str>,
) -> Result<Option<String>, Error> {
    let (kind, file) = format.split_once('=').unwrap_or((format, template));
    let Some((_, inline_format)) = FILE_FORMATS.into_iter().find(|(name, _)| *name == kind) else {
        return Ok(None);
    };
    if file.is_empty() {
        let text = match inline_format {
            "custom-columns" => "custom-columns format specified but no custom columns given",
            _ => "template format specified but no template given",
        };
        return Err(Error::plain(text));
    }
    let text = read(file).ok_or_else(|| {
        let flag = if inline_format == "custom-columns" { "" } else { "--" };
        let text = format!("error reading {flag}template {file}");
        Error::plain(format!("{text}, open {file}: no such file or directory"))
    })?;
    if inline_format != "custom-columns" {
        return Ok(Some(format!("{inline_format}={text}")));
    }
    let mut lines = text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    let headers = lines.next().unwrap_or_default();
    let paths = lines.next().unwrap_or_default();
    if headers.len() != paths.len() || headers.is_empty() {
        return Err(Error::plain(format!(
            "number of headers ({}) and field specifications ({}) don't match",
            headers.len(),
            paths.len()
        )));
    }
    let columns = headers.iter().zip(paths).map(|(header, path)| format!("{header}:{path}"));
    Ok(Some(format!("{inline_format}={}", columns.collect::<Vec<_>>().join(","))))
}

/// Field names in Go struct order. They are printed first, at any depth.
const GO_ORDER: &[&str] = &[
    "kind",
    "apiVersion",
    "metadata",
    "name",
    "generateName",
    "namespace",
    "username",
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "labels",
    "annotations",
    "ownerReferences",
    "spec",
    "schedule",
    "replicas",
    "verbs",
    "apiGroups",
    "subjects",
    "roleRef",
    "volumes",
    "initContainers",
    "containers",
    "image",
    "command",
    "args",
    "protocol",
    "port",
    "targetPort",
    "ports",
    "selector",
    "template",
    "strategy",
    "immutable",
    "data",
];

/// The formats that `kubectl get` accepts.
pub const GET_FORMATS: &str = "custom-columns,custom-columns-file,go-template,go-template-file,\
    json,jsonpath,jsonpath-as-json,jsonpath-file,kyaml,name,template,templatefile,wide,yaml";
/// The formats that other commands accept.
pub const OPERATION_FORMATS: &str = "go-template,go-template-file,json,jsonpath,jsonpath-as-json,\
    jsonpath-file,kyaml,name,template,templatefile,yaml";

/// An output format.
#[derive(Clone, PartialEq, Debug)]
pub enum Format {
    /// The default: a table or a status line.
    Human,
    /// A table with extra columns.
    Wide,
    /// `kind.group/name`.
    Name,
    Yaml(ManagedFields),
    Json(ManagedFields),
    /// KYAML, the flow-style subset of YAML.
    Kyaml(ManagedFields),
    /// JSONPath results as text.
    JsonPath(JsonPathTemplate),
    /// JSONPath results as JSON.
    JsonPathAsJson(JsonPathTemplate),
    /// A table with one JSONPath per column.
    CustomColumns(CustomColumnsPrinter),
    GoTemplate(GoTemplate),
}

/// The visibility of `metadata.managedFields`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ManagedFields {
    Shown,
    Hidden,
}

impl Format {
    /// Parses the output flags. `allowed` lists the accepted formats, separated by commas.
    pub fn of(flags: &Flags, allowed: &str) -> Result<Self, Error> {
        let text = flags.text("output");
        let (format, argument) = match text.split_once('=') {
            Some((format, argument)) => (format, argument),
            None => (text, flags.text("template")),
        };
        let format = if text.is_empty() && !argument.is_empty() { "go-template" } else { format };
        // Only formats that take a template are split at `=`, so `json=x` is an unknown format.
        let is_plain = ["name", "wide", "json", "yaml", "kyaml"].contains(&format);
        let format = if is_plain && text.contains('=') { text } else { format };
        if !text.is_empty() && !allowed.split(',').any(|known| known == format) {
            return Err(Error::plain(format!(
                "unable to match a printer suitable for the output format {}, allowed formats \
                 are: {allowed}",
                quote(format),
            )));
        }
        let is_strict = !flags.is_on("allow-missing-template-keys");
        let template = || {
            if argument.is_empty() {
                let text = "template format specified but no template given";
                return Err(Error::plain(text));
            }
            let parse_error =
                |error| Error::plain(wrap!(error, "error parsing jsonpath {argument}, {error}\n"));
            JsonPathTemplate::parse(argument)
                .map(|template| template.strict(is_strict))
                .map_err(parse_error)
        };
        let managed = match flags.is_on("show-managed-fields") {
            true => ManagedFields::Shown,
            false => ManagedFields::Hidden,
        };
        Ok(match format {
            "" => Self::Human,
            "wide" => Self::Wide,
            "name" => Self::Name,
            "yaml" => Self::Yaml(managed),
            "json" => Self::Json(managed),
            "kyaml" => Self::Kyaml(managed),
            "jsonpath" => Self::JsonPath(template()?),
            "jsonpath-as-json" => Self::JsonPathAsJson(template()?),
            "custom-columns" => {
                Self::CustomColumns(CustomColumnsPrinter::parse(argument).map_err(Error::plain)?)
            }
            "go-template" | "template" => {
                if argument.is_empty() {
                    let text = "template format specified but no template given";
                    return Err(Error::plain(text));
                }
                let template = GoTemplate::parse(argument).map_err(Error::plain)?;
                Self::GoTemplate(template.strict(is_strict))
            }
            other => return Err(not_simulated(other)),
        })
    }

    /// Returns whether the format is human-readable, so that commands print status lines instead of
    /// objects.
    pub fn is_human(&self) -> bool {
        matches!(self, Self::Human | Self::Wide)
    }

    /// Formats `values` in order.
    pub fn print(&self, values: &[Value]) -> Result<Text, Error> {
        self.print_with(values, true)
    }

    /// Formats an object that upstream holds as a Go struct, so JSON fields are in struct order.
    pub fn print_typed(&self, value: &Value) -> Result<Text, Error> {
        self.print_ordered(value, GO_ORDER)
    }

    /// Formats an object with the JSON and KYAML fields in `order` first.
    pub fn print_ordered(&self, value: &Value, order: &[&str]) -> Result<Text, Error> {
        match self {
            Self::Json(_) => {
                let text = without_managed_fields(value).to_json_pretty_from(order) + "\n";
                Ok(text.into())
            }
            Self::Kyaml(_) => Ok(kyaml::print(&without_managed_fields(value), order).into()),
            _ => self.print(std::slice::from_ref(value)),
        }
    }

    /// Formats `values`, with or without column headers.
    pub fn print_with(&self, values: &[Value], headers: bool) -> Result<Text, Error> {
        let mut text = String::new();
        for (at, value) in values.iter().enumerate() {
            let value = match self {
                Self::Yaml(ManagedFields::Hidden)
                | Self::Json(ManagedFields::Hidden)
                | Self::Kyaml(ManagedFields::Hidden) => without_managed_fields(value),
                _ => value.clone(),
            };
            match self {
                Self::Human | Self::Wide | Self::Name => push_names(&value, &mut text),
                Self::Yaml(_) => {
                    text.push_str(if at > 0 { "---\n" } else { "" });
                    text.push_str(&manifest::to_yaml(&value));
                }
                Self::Json(_) => {
                    text.push_str(&value.to_json_pretty());
                    text.push('\n');
                }
                Self::Kyaml(_) => text.push_str(&kyaml::print(&value, &[])),
                Self::JsonPath(template) => {
                    text.push_str(&template.print(&value).map_err(Error::plain)?);
                }
                Self::JsonPathAsJson(template) => {
                    text.push_str(&template.print_json(&value).map_err(Error::plain)?);
                }
                Self::GoTemplate(template) => {
                    let printed = template.print(&value).map_err(|failure| {
                        let error = Error::plain(failure.message);
                        Error::WithOutput(format!("{text}{}", failure.printed), Box::new(error))
                    })?;
                    text.push_str(&printed);
                }
                Self::CustomColumns(columns) => {
                    let items = items(&value);
                    let table = columns.table(&items, headers && at == 0).map_err(Error::plain)?;
                    text.push_str(table.as_str());
                }
            }
        }
        Ok(text.into())
    }
}

fn not_simulated(format: &str) -> Error {
    Error::plain(declined!(
        "the output format {} is not part of this simulation; jsonpath, go-template and \
         custom-columns are",
        quote(format)
    ))
}

/// Returns the items of a list, or the object itself.
fn items(value: &Value) -> Vec<Value> {
    match value.at("items") {
        Value::List(items) => items.to_vec(),
        _ => vec![value.clone()],
    }
}

fn push_names(value: &Value, text: &mut String) {
    for item in items(value) {
        text.push_str(&name(&item));
        text.push('\n');
    }
}

/// Returns `kind.group/name`. Models cli-runtime/pkg/printers/name.go.
fn name(value: &Value) -> String {
    let kind = value.at("kind").text().to_lowercase();
    let group = value.at("apiVersion").text().split_once('/').map_or("", |(group, _)| group);
    let name = value.at_path(&["metadata", "name"]).text();
    let dot = if group.is_empty() { "" } else { "." };
    format!("{kind}{dot}{group}/{name}")
}

/// Returns `kind.group/name` as a link to the object.
pub fn name_link(resource: Resource, key: &orrery_api::Key) -> Text {
    let info = resource.info();
    let kind = info.with_group(info.singular);
    Text::link(format!("{kind}/{}", key.name()), resource, key.namespace())
}

/// Removes `managedFields` from an object, or from each item of a list.
pub fn without_managed_fields(value: &Value) -> Value {
    let mut value = value.clone();
    if let Some(meta) = value.make_map().get_mut("metadata") {
        meta.make_map().remove("managedFields");
    }
    if let Value::List(items) = value.at("items") {
        let items = items.iter().map(without_managed_fields).collect();
        *value.entry("items") = items;
    }
    value
}

/// Wraps objects in a `List`.
pub fn list(items: impl IntoIterator<Item = Value>) -> Value {
    Value::map([
        ("apiVersion", "v1".into()),
        ("items", items.into_iter().collect()),
        ("kind", "List".into()),
        ("metadata", Value::map([("resourceVersion", "".into())])),
    ])
}
