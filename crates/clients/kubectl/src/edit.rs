//! `kubectl edit` and `kubectl apply edit-last-applied`: edit objects as text.
//!
//! Models kubectl/pkg/cmd/util/editor/editoptions.go. The text opens in the page's editor, or in
//! the command named by `KUBE_EDITOR` or `EDITOR`. If the text fails to parse or the server rejects
//! the edit, the text is reopened with the errors as comments. `edit` sends a patch of the changes;
//! `edit-last-applied` replaces the whole annotation.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::last_applied::{LAST_APPLIED, annotated, record_change_cause};
use super::options;
use super::output::{self, Format};
use super::resources::{self, FindOptions, Keys};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::{Call, FieldValidation, Part, Patch};
use orrery_api::{Cause, Key, Resource, Str, Value, patch};
use orrery_manifest as manifest;

pub const COMMAND: Subcommand = Subcommand {
    path: "edit",
    usage: "(RESOURCE/NAME | -f FILENAME)",
    about: "Edit objects on the server",
    flags: &[
        options::FILES,
        options::VALIDATE,
        &[options::field_manager("kubectl-edit")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::switch("output-patch", "Print the patch that is sent."),
            Flag::switch("save-config", "Remember the configuration for kubectl apply."),
            Flag::text("subresource", "The subresource to edit: status or scale."),
            Flag::switch("windows-line-endings", "End lines as Windows does."),
        ],
    ],
    required: &[],
    start: |invocation, env| start(invocation, env, EditMode::Object),
};

pub const EDIT_LAST_APPLIED: Subcommand = Subcommand {
    path: "apply edit-last-applied",
    usage: "(RESOURCE/NAME | -f FILENAME)",
    about: "Edit the last-applied configuration of an object",
    flags: &[
        options::FILES,
        options::VALIDATE,
        &[options::field_manager("kubectl-client-side-apply")],
        options::RECORD,
        output::FLAGS,
        &[Flag::switch("windows-line-endings", "End lines as Windows does.")],
    ],
    required: &[],
    start: |invocation, env| start(invocation, env, EditMode::LastApplied),
};

/// The edit target: the object itself or its last-applied annotation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum EditMode {
    Object,
    LastApplied,
}

/// The state of a running `kubectl edit`.
#[derive(Clone, Debug)]
pub struct EditTask {
    walk: Walk,
    mode: EditMode,
    part: Part,
    validation: FieldValidation,
    is_json: bool,
    output_patch: bool,
    save_config: bool,
    /// The change-cause annotation from `--record`.
    cause: Option<Str>,
    /// The original objects; empty until they are fetched.
    objects: Vec<(Resource, Key, Value)>,
    /// The errors from the last failed save.
    errors: Vec<String>,
    /// The text of the last failed save.
    rejected_text: Option<Str>,
}

const HEADER: &str = "\
# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
";

fn start(invocation: &Invocation, env: &CommandEnv, mode: EditMode) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let part = options::subresource(flags).map_err(|other| {
        let hint = "Must be one of [status scale resize]";
        Error::plain(format!("invalid subresource value: \"{other}\". {hint}"))
    })?;
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let is_json = matches!(format, Format::Json(_));
    if !is_json && !matches!(format, Format::Human | Format::Yaml(_)) {
        let format = flags.text("output");
        let text = format!("The flag 'output' must be one of yaml|json: {format}");
        return Err(Error::plain(text));
    }
    let finding = FindOptions { type_means_all: true, ..FindOptions::default() };
    Ok(Task::from(EditTask {
        walk: Walk::of(resources::find(invocation, env, finding)?),
        mode,
        part,
        validation: options::validation(flags)?,
        is_json,
        output_patch: flags.is_on("output-patch"),
        save_config: flags.is_on("save-config"),
        cause: invocation.change_cause(),
        objects: Vec::new(),
        errors: Vec::new(),
        rejected_text: None,
    }))
}

impl EditTask {
    /// Fetches the objects, opens the editor, and sends the changes.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.objects.is_empty() {
            self.objects = self.read(ctx)?;
            return match self.objects.is_empty() {
                true => Err(Error::plain("edit cancelled, no objects found").into()),
                false => Ok(Next::Again),
            };
        }
        let original = self.text();
        let edited = ctx.edit(&original)??;
        if without_comments(&edited).trim().is_empty() {
            ctx.notify("Edit cancelled, saved file was empty.");
            return Ok(Next::Exit(0));
        }
        if without_comments(&edited) == without_comments(&original) {
            return self.unchanged(ctx);
        }
        self.errors.clear();
        match self.save(ctx, &edited)? {
            Ok(()) => Ok(Next::Exit(0)),
            Err(error) => {
                ctx.eprint(error.report().map(|it| format!("{}\n", it.trim_end())));
                self.errors = reasons(&error);
                self.rejected_text = Some(edited);
                Ok(Next::Again)
            }
        }
    }

    fn read(&mut self, ctx: &mut Ctx<'_>) -> Flow<Vec<(Resource, Key, Value)>> {
        let keys: Keys = self.walk.remaining_keys(ctx)??;
        let mut objects = Vec::new();
        for (resource, key) in keys {
            let object = ctx.get(resource, &key)??;
            let value = match (self.mode, object.meta().annotation(LAST_APPLIED)) {
                (EditMode::Object, _) => output::without_managed_fields(&object.to_value()),
                (EditMode::LastApplied, Some(text)) => {
                    manifest::parse_json(text).map_err(|error| Error::plain(error.to_string()))?
                }
                (EditMode::LastApplied, None) => continue,
            };
            objects.push((resource, key, value));
        }
        if objects.is_empty() && self.mode == EditMode::LastApplied {
            let text = "no last-applied-configuration annotation found on resources, to create the \
                        annotation, use command `kubectl apply set-last-applied --create-annotation`";
            return Err(Error::plain(text).into());
        }
        Ok(objects)
    }

    /// Builds the text to open in the editor.
    fn text(&self) -> String {
        let mut text = HEADER.to_owned();
        for error in &self.errors {
            error.lines().for_each(|line| text += &format!("# {line}\n"));
        }
        if !self.errors.is_empty() {
            text.push_str("#\n");
        }
        if let Some(rejected_text) = &self.rejected_text {
            return text + &without_comments(rejected_text);
        }
        let value = match &self.objects[..] {
            [(_, _, value)] => value.clone(),
            many => output::list(many.iter().map(|(_, _, value)| value.clone())),
        };
        text + &match self.is_json {
            true => value.to_json_pretty() + "\n",
            false => manifest::to_yaml(&value),
        }
    }

    fn unchanged(&self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.rejected_text.is_some() {
            return Err(Error::plain("Edit cancelled, no valid changes were saved.").into());
        }
        ctx.notify("Edit cancelled, no changes made.");
        Ok(Next::Exit(0))
    }

    /// Parses the edited text and patches each changed object.
    fn save(&self, ctx: &mut Ctx<'_>, text: &str) -> Flow<Result<(), Error>> {
        let (documents, error) = manifest::read(text);
        if let Some(error) = error {
            let reason = error.message;
            return Ok(Err(Error::plain(format!("The edited file had a syntax error: {reason}"))));
        }
        let values = documents.into_iter().flat_map(|document| match document.value.at("items") {
            Value::List(items) => items.to_vec(),
            _ => vec![document.value],
        });
        for after in values {
            let name = after.at_path(&["metadata", "name"]).text();
            let kind = after.at("kind").text();
            let is_same_object = |(resource, key, _): &&(Resource, Key, Value)| {
                resource.info().kind == kind && key.name() == name
            };
            let Some((resource, key, before)) = self.objects.iter().find(is_same_object) else {
                let text = "At least one of apiVersion, kind and name was changed";
                return Ok(Err(Error::plain(text)));
            };
            if let Err(error) = self.send(ctx, (*resource, key), before, &after)? {
                return Ok(Err(error));
            }
        }
        Ok(Ok(()))
    }

    fn send(
        &self,
        ctx: &mut Ctx<'_>,
        (resource, key): (Resource, &Key),
        before: &Value,
        after: &Value,
    ) -> Flow<Result<(), Error>> {
        if before == after {
            ctx.println(output::name_link(resource, key).with(" skipped"));
            return Ok(Ok(()));
        }
        let mut after = if self.save_config { annotated(after) } else { after.clone() };
        record_change_cause(&mut after, self.cause.as_ref());
        let change = match self.mode {
            EditMode::Object => match patch::two_way(resource, before, &after) {
                Ok(change) => Patch::Strategic(change),
                Err(_) => Patch::Merge(patch::create_merge(before, &after)),
            },
            EditMode::LastApplied => {
                let text = Value::from(after.to_json() + "\n");
                let annotations = Value::map([(LAST_APPLIED, text)]);
                let metadata = Value::map([("annotations", annotations)]);
                Patch::Merge(Value::map([("metadata", metadata)]))
            }
        };
        if self.output_patch
            && let Patch::Strategic(change) | Patch::Merge(change) = &change
        {
            ctx.println(format!("Patch: {}", change.to_json()));
        }
        let call = Call::Patch { resource, key: key.clone(), part: self.part, patch: change };
        let options = RequestOptions { validation: self.validation, ..RequestOptions::default() };
        let response =
            ctx.request(call, options)?.and_then(|response| step::response_value(&response));
        Ok(response.map(|_| ctx.println(output::name_link(resource, key).with(" edited"))))
    }
}

fn without_comments(text: &str) -> String {
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    lines.map(|line| format!("{line}\n")).collect()
}

/// Formats an error for the comment header of the reopened text.
fn reasons(error: &Error) -> Vec<String> {
    match error {
        Error::Api(status) if !status.causes.is_empty() => {
            let header = format!(
                "{} {} was not valid:",
                plural(&status.kind),
                orrery_api::quote(&status.name)
            );
            let causes = status.causes.iter();
            let one = |Cause { field, message, .. }: &Cause| format!("* {field}: {message}");
            std::iter::once(header).chain(causes.map(one)).collect()
        }
        other => vec![other.message().into_string()],
    }
}

fn plural(kind: &str) -> String {
    Resource::named(&kind.to_lowercase()).map_or(kind.to_owned(), |found| found.qualified())
}
