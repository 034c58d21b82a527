//! The read-modify-patch loop of `kubectl label`, `annotate`, `patch`, `set`, `cordon` and `taint`.
//!
//! Models the structure shared by kubectl/pkg/cmd/{label,annotate,patch,set,drain}. Each verb
//! implements its [`Edit`] in its own module and is listed once, here. Invariant: an edit is a pure
//! function of the object it receives; unchanged fields are not sent.

use std::collections::VecDeque;

use super::error::Error;
use super::last_applied::record_change_cause;
use super::metadata::MetadataEdit;
use super::options::DryRun;
use super::output::{self, Format};
use super::resources::{Target, Targets};
use super::step::{self, Ctx, Flow, Next};
use super::task::Task;
use super::walk::Walk;
use super::{annotate, cordon, label, patch as patch_verb, set, taint};
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Key, Object, Resource, Str, Value, decode, patch};

/// The modification to make to each object.
#[derive(Clone, Debug)]
pub enum Edit {
    /// Sets or removes labels.
    Label(MetadataEdit),
    /// Sets or removes annotations.
    Annotate(MetadataEdit),
    /// Applies a user-supplied patch.
    Patch(patch_verb::PatchEdit),
    /// Marks a node schedulable or unschedulable.
    Cordon(cordon::Cordon),
    /// Runs a `kubectl set` subcommand.
    Set(set::SetEdit),
    /// Adds or removes node taints.
    Taint(taint::TaintEdit),
}

/// The result of applying an edit to one object.
#[derive(Clone, Debug, Default)]
pub struct EditResult {
    /// The patch to send; `None` if nothing changes.
    pub patch: Option<Patch>,
    /// The word printed after the object's name, such as `labeled`; empty suppresses that line.
    pub verb: String,
    /// Lines printed before the result line.
    pub lines: Vec<String>,
    /// Like `lines`, but omitted with `--local` or `--dry-run=client`.
    pub notes: Vec<String>,
    /// Errors for parts of the edit that failed; the rest is still applied.
    pub errors: Vec<Error>,
    /// With `--list`, the name of the map that `lines` shows, such as `labels`.
    pub listed: Option<&'static str>,
}

/// The state of a running command that patches objects.
#[derive(Clone, Debug)]
pub struct Change {
    walk: Walk,
    /// The remaining objects, for `kubectl set`, which fetches all of them first.
    prefetched: Option<VecDeque<(Resource, Object)>>,
    count: usize,
    /// Whether to edit the manifests without contacting the server (`--local`).
    is_local: bool,
    /// The change-cause annotation from `--record`.
    cause: Option<Str>,
    format: Format,
    dry_run: DryRun,
    part: Part,
    edit: Edit,
}

impl Change {
    /// Creates a command that applies `edit` to `targets`.
    pub fn new(targets: Targets, edit: Edit, format: Format, dry_run: DryRun) -> Self {
        Self {
            walk: Walk::of(targets),
            prefetched: None,
            count: 0,
            is_local: false,
            cause: None,
            format,
            dry_run,
            part: Part::Main,
            edit,
        }
    }

    /// Sets the subresource to patch.
    #[must_use]
    pub fn with_subresource(self, part: Part) -> Self {
        Self { part, ..self }
    }

    /// Sets whether to edit the manifests without contacting the server.
    #[must_use]
    pub fn locally(self, is_local: bool) -> Self {
        Self { is_local, ..self }
    }

    /// Sets the change-cause annotation to record, if any.
    #[must_use]
    pub fn caused_by(self, cause: Option<Str>) -> Self {
        Self { cause, ..self }
    }

    /// Converts the command into a task.
    pub fn task(self) -> Task {
        Task::from(self)
    }

    /// Fetches or patches the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let result = match self.is_local {
            true => self.change_file(ctx)?,
            false => self.change_live(ctx)?,
        };
        if let Some(result) = result {
            self.walk.collect_error(result);
            return Ok(Next::Again);
        }
        self.walk.finish()?;
        match &self.edit {
            Edit::Patch(_) if self.count == 0 => {
                Err(Error::plain("no objects passed to patch").into())
            }
            // This error is reported only after the targets were found.
            Edit::Set(set::SetEdit::Image(images)) if images.is_empty() => {
                Err(Error::plain("at least one image update is required").into())
            }
            _ => Ok(Next::Exit(0)),
        }
    }

    /// Edits the next manifest; returns `None` when none is left.
    fn change_file(&mut self, ctx: &mut Ctx<'_>) -> Flow<Option<Result<(), Error>>> {
        let manifest = match self.walk.next_target() {
            Some(Ok(Target::File(manifest))) => manifest,
            Some(Ok(_)) => return Ok(Some(Ok(()))),
            Some(Err(error)) => return Ok(Some(Err(error))),
            None => return Ok(None),
        };
        let before = match &self.edit {
            // Upstream's `set` decodes into Go structs, which also serialize their non-pointer
            // fields.
            Edit::Set(_) => match decode::decode(manifest.resource, &manifest.value) {
                Ok(decoded) => decoded.value,
                Err(text) => return Ok(Some(Err(Error::plain(text.as_str())))),
            },
            _ => manifest.value,
        };
        self.change(ctx, manifest.resource, &manifest.key, before).map(Some)
    }

    /// Edits the next live object; returns `None` when none is left.
    fn change_live(&mut self, ctx: &mut Ctx<'_>) -> Flow<Option<Result<(), Error>>> {
        if matches!(self.edit, Edit::Set(_) | Edit::Cordon(_)) {
            return self.change_prefetched(ctx);
        }
        let (resource, key) = match self.walk.next_object(ctx)? {
            Some(Ok(object)) => object,
            Some(Err(error)) => return Ok(Some(Err(error))),
            None => return Ok(None),
        };
        match ctx.get(resource, &key)? {
            Ok(object) => self.change(ctx, resource, &key, object.to_value()).map(Some),
            Err(error) => {
                self.count += 1;
                Ok(Some(Err(error)))
            }
        }
    }

    /// Like `change_live`, but fetches all objects before editing the first.
    fn change_prefetched(&mut self, ctx: &mut Ctx<'_>) -> Flow<Option<Result<(), Error>>> {
        let Some(prefetched) = &mut self.prefetched else {
            self.prefetched = Some(self.walk.found(ctx)?);
            // `cordon` gives up at the first name that it does not find.
            if matches!(self.edit, Edit::Cordon(_)) {
                self.walk.errors.truncate(1);
            }
            self.walk.finish()?;
            return Ok(Some(Ok(())));
        };
        match prefetched.pop_front() {
            Some((resource, object)) => {
                self.change(ctx, resource, &object.key(), object.to_value()).map(Some)
            }
            None => Ok(None),
        }
    }

    /// Returns whether the patch is applied only in the client and never sent.
    fn is_client_side(&self) -> bool {
        self.is_local || self.dry_run == DryRun::Client
    }

    fn change(
        &mut self,
        ctx: &mut Ctx<'_>,
        resource: Resource,
        key: &Key,
        before: Value,
    ) -> Flow<Result<(), Error>> {
        self.count += 1;
        if let Edit::Set(edit) = &mut self.edit
            && !self.is_local
        {
            edit.prepare(ctx, key.namespace())?;
        }
        let edited = match &self.edit {
            Edit::Label(edit) => label::edit(edit, &before),
            Edit::Annotate(edit) => annotate::edit(edit, &before),
            Edit::Patch(edit) => edit.edit(),
            Edit::Cordon(edit) => edit.edit(&before),
            Edit::Set(edit) => edit.edit(resource, &before),
            Edit::Taint(edit) => edit.edit(&before),
        };
        let mut edited = match edited {
            Ok(edited) => edited,
            Err(error) => return Ok(Err(error)),
        };
        for error in edited.errors.drain(..) {
            self.walk.collect_error(Err(error));
        }
        if edited.listed.is_some() {
            self.print_list(ctx, &before, &edited);
            return Ok(Ok(()));
        }
        let patch = edited.patch.take().map(|patch| self.with_change_cause(patch));
        let after = match patch {
            // `kubectl set` reports only the objects that change.
            None if matches!(self.edit, Edit::Set(_)) => {
                edited.lines.iter().for_each(|line| ctx.println(line.as_str()));
                return Ok(Ok(()));
            }
            None => before.clone(),
            Some(change) if self.is_client_side() => {
                match apply_locally(resource, &before, &change) {
                    Ok(after) => after,
                    Err(error) => return Ok(Err(error)),
                }
            }
            Some(change) => {
                let part = self.part;
                let patch = change;
                let call = Call::Patch { resource, key: key.clone(), part, patch };
                let response = ctx.request(call, self.dry_run.request_options())?;
                match response.and_then(|response| step::response_value(&response)) {
                    Ok(after) => after,
                    Err(error) => return Ok(Err(self.wrap_error(resource, error))),
                }
            }
        };
        let notes = edited.notes.iter().filter(|_| !self.is_client_side());
        notes.chain(&edited.lines).for_each(|line| ctx.println(line.as_str()));
        self.report(ctx, (resource, key), (&before, after), edited)
    }

    /// Adds the command's own prefix to an error from the server.
    fn wrap_error(&self, resource: Resource, error: Error) -> Error {
        match &self.edit {
            Edit::Set(edit) if !edit.error_prefix().is_empty() => {
                error.with_prefix(edit.error_prefix())
            }
            Edit::Patch(_) if matches!(&error, Error::Api(status) if status.code == 415) => {
                let kind = resource.info().kind;
                error.with_prefix(&format!(
                    "application/strategic-merge-patch+json is not supported by {}, Kind={kind}: ",
                    resource.api_version()
                ))
            }
            _ => error,
        }
    }

    /// Adds the change-cause annotation to a merge or strategic merge patch.
    fn with_change_cause(&self, mut change: Patch) -> Patch {
        if let Patch::Merge(value) | Patch::Strategic(value) = &mut change {
            record_change_cause(value, self.cause.as_ref());
        }
        change
    }

    /// Prints the `--list` output, with a header if there may be several objects.
    fn print_list(&self, ctx: &mut Ctx<'_>, object: &Value, edited: &EditResult) {
        let indent = if self.walk.targets.single { "" } else { " " };
        if let Some(map_name) = edited.listed.filter(|_| !self.walk.targets.single) {
            let kind = object.at("kind").text();
            let version = object.at("apiVersion").text();
            let group = version.split_once('/').map_or("", |(group, _)| group);
            let name = object.at_path(&["metadata", "name"]).text();
            ctx.println(format!("Listing {map_name} for {kind}.{group}/{name}:"));
        }
        edited.lines.iter().for_each(|line| ctx.println(format!("{indent}{line}")));
    }

    fn report(
        &self,
        ctx: &mut Ctx<'_>,
        (resource, key): (Resource, &Key),
        (before, after): (&Value, Value),
        mut edited: EditResult,
    ) -> Flow<Result<(), Error>> {
        if !self.format.is_human() {
            ctx.print(self.format.print(&[after])?);
            return Ok(Ok(()));
        }
        let is_patch = matches!(self.edit, Edit::Patch(_));
        if is_patch && after == *before {
            edited.verb += " (no change)";
        }
        if !edited.verb.is_empty() {
            // `patch` and `taint` print no dry-run suffix.
            let omits_suffix = is_patch || matches!(self.edit, Edit::Taint(_));
            let suffix = if omits_suffix { "" } else { self.dry_run.suffix() };
            let verb = &edited.verb;
            let named = match self.part {
                Part::Scale => format!("scale.autoscaling/{}", key.name()).into(),
                _ => output::name_link(resource, key),
            };
            ctx.println(named.with(format!(" {verb}{suffix}")));
        }
        Ok(Ok(()))
    }
}

/// Applies a patch in the client to approximate the server's result.
fn apply_locally(resource: Resource, before: &Value, change: &Patch) -> Result<Value, Error> {
    let result = match change {
        Patch::Merge(change) => Ok(patch::apply_merge(before, change)),
        Patch::Strategic(change) => patch::apply_strategic(resource, before, change),
        Patch::Json(change) => patch::apply_json(before, change),
        Patch::Status(_) | Patch::Metadata { .. } | Patch::Apply(..) => Ok(before.clone()),
    };
    // The client-side library's message starts in lowercase.
    result.map_err(|error| Error::plain(error.to_string().replace("Unable to", "unable to")))
}
