//! `kubectl label`: sets and removes labels. Models kubectl/pkg/cmd/label/label.go.

use super::change::{Edit, EditResult};
use super::command::Subcommand;
use super::error::Error;
use super::flags::Flag;
use super::metadata::{self, MetadataEdit, Verb};
use super::{options, output};
use orrery_api::{Fields, Value, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "label",
    usage: "[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N \
            [--resource-version=version]",
    about: "Set the labels of objects",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::FIELD_SELECTOR,
        options::ALL_NAMESPACES,
        options::DRY_RUN,
        &[options::field_manager("kubectl-label")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::switch("all", "All objects of the type."),
            Flag::switch("list", "Show the labels."),
            options::LOCAL,
            Flag::switch("overwrite", "Change labels that have a value."),
            Flag::text("resource-version", "Only if the object is of this version."),
        ],
    ],
    required: &[],
    start: |invocation, env| metadata::start(&VERB, invocation, env),
};

const VERB: Verb = Verb { noun: "label", sample_file: "pod", validate, edit: Edit::Label };

fn validate(pair: &str) -> Result<(), Error> {
    match pair.split_once('=') {
        Some((_, value)) if !is_label_value(value) => {
            Err(Error::plain(match value.contains('=') {
                true => format!("invalid label spec: {pair}"),
                false => format!("invalid label value: {}: {LABEL_VALUE}", quote(pair)),
            }))
        }
        _ => Ok(()),
    }
}

/// The error message for an invalid label value.
pub const LABEL_VALUE: &str = "a valid label must be an empty string or consist of alphanumeric \
    characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. \
    'MyValue',  or 'my_value',  or '12345', regex used for validation is \
    '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";

pub fn is_label_value(value: &str) -> bool {
    let ends = |c: Option<char>| c.is_none_or(|c| c.is_ascii_alphanumeric());
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    value.len() <= 63
        && value.chars().all(allowed)
        && ends(value.chars().next())
        && ends(value.chars().next_back())
}

/// Computes the label change for one object.
pub fn edit(edit: &MetadataEdit, object: &Value) -> Result<EditResult, Error> {
    let labels = object.at_path(&["metadata", "labels"]);
    let mut change = Fields::new();
    let mut notes = Vec::new();
    for (key, value) in &edit.pairs.set {
        match labels.at(key).as_str() {
            Some(old) if old == value => {}
            Some(old) if !edit.overwrite => {
                return Err(Error::plain(format!(
                    "'{key}' already has a value ({old}), and --overwrite is false"
                )));
            }
            _ => _ = change.insert(key.clone(), value.clone().into()),
        }
    }
    for key in &edit.pairs.removed {
        if labels.at(key).is_null() {
            notes.push(format!("label {} not found.", quote(key)));
        } else {
            change.insert(key.clone(), Value::Null);
        }
    }
    let sets = change.iter().any(|(_, value)| !value.is_null());
    let removes = change.iter().any(|(_, value)| value.is_null());
    let verb = match (sets, removes) {
        (false, false) => "not labeled",
        (false, true) => "unlabeled",
        (true, false) => "labeled",
        (true, true) => "modified",
    };
    let notes = if edit.list { Vec::new() } else { notes };
    Ok(EditResult { notes, ..edit.finish("labels", object, change, verb) })
}
