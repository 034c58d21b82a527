//! `kubectl annotate`: sets and removes annotations. Models kubectl/pkg/cmd/annotate/annotate.go.

use super::change::{Edit, EditResult};
use super::command::Subcommand;
use super::error::Error;
use super::last_applied::CHANGE_CAUSE;
use super::metadata::{self, MetadataEdit, Verb};
use orrery_api::{Fields, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "annotate",
    usage: "[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N \
            [--resource-version=version]",
    about: "Set the annotations of objects",
    flags: super::label::COMMAND.flags,
    required: &[],
    start: |invocation, env| metadata::start(&VERB, invocation, env),
};

const VERB: Verb =
    Verb { noun: "annotation", sample_file: "rsrc", validate: |_| Ok(()), edit: Edit::Annotate };

/// Computes the annotation change for one object.
pub fn edit(edit: &MetadataEdit, object: &Value) -> Result<EditResult, Error> {
    let annotations = object.at_path(&["metadata", "annotations"]);
    let mut change = Fields::new();
    let mut clashes = Vec::new();
    for (key, value) in &edit.pairs.set {
        match annotations.at(key).as_str() {
            Some(old) if !edit.overwrite && old != value && key != CHANGE_CAUSE => {
                clashes.push(format!("'{key}' already has a value ({old})"));
            }
            _ => _ = change.insert(key.clone(), value.clone().into()),
        }
    }
    if !clashes.is_empty() {
        let clashes = clashes.join("; ");
        return Err(Error::plain(format!(
            "--overwrite is false but found the following declared annotation(s): {clashes}"
        )));
    }
    for key in edit.pairs.removed.iter().filter(|key| !annotations.at(key).is_null()) {
        change.insert(key.clone(), Value::Null);
    }
    Ok(edit.finish("annotations", object, change, "annotated"))
}
