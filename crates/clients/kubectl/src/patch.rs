//! `kubectl patch`: applies a JSON, merge or strategic merge patch. Models
//! kubectl/pkg/cmd/patch/patch.go.

use super::change::{Change, Edit, EditResult};
use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::resources::{self, FindOptions, Target};
use super::step::CommandEnv;
use super::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Reason, Status, Value, quote};
use orrery_manifest as manifest;

pub const COMMAND: Subcommand = Subcommand {
    path: "patch",
    usage: "(-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]",
    about: "Change fields of objects",
    flags: &[
        options::FILES,
        options::DRY_RUN,
        &[options::field_manager("kubectl-patch")],
        options::RECORD,
        output::FLAGS,
        &[
            options::LOCAL,
            Flag::text("patch", "The patch, as JSON or YAML.").short('p'),
            Flag::text("patch-file", "A file that holds the patch."),
            Flag::text("subresource", "The subresource to patch: status or scale."),
            Flag::text("type", "The patch type: json, merge or strategic.").default("strategic"),
        ],
    ],
    required: &[],
    start,
};

/// The prefix of manifest parse errors, which patch parse errors omit.
const YAML_ERROR_PREFIX: &str = "error converting YAML to JSON: ";

/// The edit that `kubectl patch` makes to each object.
#[derive(Clone, Debug)]
pub struct PatchEdit {
    patch: Patch,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let text = flags.text("patch");
    let file = flags.text("patch-file");
    if text.is_empty() == file.is_empty() {
        return Err(Error::plain(match text.is_empty() {
            true => "must specify --patch or --patch-file containing the contents of the patch",
            false => "cannot specify --patch and --patch-file together",
        }));
    }
    let text = match file {
        "" => text,
        file => env.files.get(file).map(|text| text.as_str()).ok_or_else(|| {
            let text = format!("unable to read patch file: open {file}: no such file or directory");
            Error::plain(text)
        })?,
    };
    let is_local = options::is_local(flags)?;
    let kind = flags.text("type");
    let value = match parse_patch(text, flags.text("patch")) {
        // With `--local`, the error comes from the client's patch libraries instead of the server.
        Err(Error::Api(status)) if is_local => {
            return Err(Error::plain(match kind {
                "merge" => "Invalid JSON Patch",
                "json" => &status.message,
                _ => "invalid JSON document",
            }));
        }
        value => value?,
    };
    let patch = match kind {
        "strategic" | "merge" if value.as_map().is_none() && !is_local => {
            let prefix = if kind == "merge" { "error decoding patch: " } else { "" };
            return Err(Status::bad_request(format!(
                "{prefix}json: cannot unmarshal {} into Go value of type \
                 map[string]interface {{}}",
                value.go_kind()
            ))
            .into());
        }
        "strategic" => Patch::Strategic(value),
        "merge" => Patch::Merge(value),
        "json" => Patch::Json(value),
        other => {
            let message = "--type must be one of [json merge strategic]";
            return Err(Error::plain(format!("{message}, not {}", quote(other))));
        }
    };
    let subresource = match options::subresource(flags) {
        Ok(subresource) => subresource,
        Err(other) => return Err(unknown_subresource(invocation, env, other)),
    };
    if is_local && !invocation.args.is_empty() {
        return Err(Error::plain("cannot specify --local and server resources"));
    }
    let find_options = FindOptions { is_local, ..FindOptions::default() };
    let targets = resources::find(invocation, env, find_options)?;
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let edit = Edit::Patch(PatchEdit { patch });
    let change = Change::new(targets, edit, format, DryRun::of(flags)?);
    Ok(change
        .with_subresource(subresource)
        .locally(is_local)
        .caused_by(invocation.change_cause())
        .task())
}

/// Returns the error for an unknown `--subresource`.
pub fn unknown_subresource(invocation: &Invocation, env: &CommandEnv, subresource: &str) -> Error {
    let targets = match resources::find(invocation, env, FindOptions::default()) {
        Ok(targets) => targets,
        Err(error) => return error,
    };
    match targets.list.iter().next() {
        Some(Ok(Target::Named(..))) => {
            let text = "the server could not find the requested resource";
            Status::new(404, Reason::NotFound, text).into()
        }
        _ => Error::plain(format!(
            "the server has no subresource {} for this type",
            quote(subresource)
        )),
    }
}

/// Parses a patch. `patch_flag` is the value of `--patch`, for error messages.
fn parse_patch(text: &str, patch_flag: &str) -> Result<Value, Error> {
    let (documents, error) = manifest::read(text);
    match (error, documents.into_iter().next()) {
        // Input that starts like JSON is sent unchanged, so the server rejects it.
        (Some(_), _) if text.trim_start().starts_with('{') => {
            let error = manifest::parse_json(text).err();
            let reason = error.map_or_else(String::new, |error| error.message);
            Err(Status::bad_request(reason).into())
        }
        (Some(error), _) => {
            let text = quote(patch_flag);
            let message = &error.message;
            let message = message.strip_prefix(YAML_ERROR_PREFIX).unwrap_or(message);
            Err(Error::plain(format!("unable to parse {text}: {message}")))
        }
        (None, document) => Ok(document.map(|document| document.value).unwrap_or_default()),
    }
}

impl PatchEdit {
    /// Returns the change for one object.
    pub fn edit(&self) -> Result<EditResult, Error> {
        let patch = Some(self.patch.clone());
        Ok(EditResult { patch, verb: "patched".to_owned(), ..EditResult::default() })
    }
}
