//! Derives the [`Results`] of a process from its requests, their responses and its last error.

use std::sync::Arc;

use orrery_api::rpc::{Call, Request, Response, ResponseBody, WatchEvent};
use orrery_api::{Key, Object, Resource, Status, Str};
use orrery_cli_runtime::files::HOME;
use orrery_cli_runtime::results::{Cause, Effect, Failure, FileUse, Read, Results, Write};

use super::ProcessSpec;
use crate::command::{self, ResolvedCommand};
use crate::error::{Error, Unknown};
use crate::step::CommandEnv;
use crate::{flags, manifests, options};

/// The commands whose purpose is the state of the objects that they read.
const READERS: [&str; 5] = ["describe", "exec", "get", "logs", "wait"];
/// The commands that write the objects of a file.
const WRITERS: [&str; 4] = ["apply", "create", "delete", "replace"];
/// The flags that choose another place for a file's objects, or only some of them.
const CHOOSERS: [&str; 4] = ["context", "kubeconfig", "namespace", "selector"];
/// Maximum number of refusals that wait for the end of the process.
const REFUSALS_MAX: usize = 200;

#[derive(Clone, Debug, Default)]
pub(super) struct Recorder {
    /// The results that have not been taken.
    pub results: Results,
    command: &'static str,
    /// The first argument, if it is a file and the command would read it after `-f`.
    stray_file: Option<Str>,
    /// Whether its latest raw request was to the metrics API.
    has_asked_for_metrics: bool,
    /// The request that awaits its response.
    pub request: Option<Arc<Request>>,
    /// The writes that were refused, and did not succeed later.
    refusals: Vec<(Resource, Key, Status)>,
}

impl Recorder {
    pub(super) fn new(spec: &ProcessSpec, env: &CommandEnv) -> Self {
        let Ok(ResolvedCommand::Command(invocation)) = command::find(&spec.args) else {
            return Self::default();
        };
        let lacks_flag = flags::find(invocation.command.flags, "filename").is_some()
            && !options::has_file_input(&invocation.flags);
        let first = invocation.args.first();
        let stray_file = first.filter(|name| lacks_flag && spec.files.get(name).is_some());
        let command = invocation.command.path;
        let is_given = |flag: &&str| invocation.flags.is_given(flag);
        let mut results = Results::default();
        if WRITERS.contains(&command) && !is_given(&"dry-run") {
            let is_plain = !CHOOSERS.iter().any(is_given);
            let names = manifests::texts(&spec.args, env).into_iter().map(|(name, _)| name);
            // Standard input and URLs are no files.
            for path in names.filter(|it| env.files.has(it)).map(|it| env.files.path(&it)) {
                let below_home = path.strip_prefix(HOME).and_then(|it| it.strip_prefix('/'));
                let name = below_home.unwrap_or(&path).into();
                results.add_file(FileUse { command, name, is_plain });
            }
        }
        Self { results, command, stray_file: stray_file.map(Str::from), ..Self::default() }
    }

    pub(super) fn on_response(&mut self, response: &Response) {
        let Some(request) = self.request.take() else { return };
        // The arguments were good enough for a request.
        self.stray_file.take_if(|_| !matches!(request.call, Call::Discover));
        if let Call::Http(http) = &request.call {
            self.has_asked_for_metrics = http.path.starts_with("/apis/metrics.k8s.io");
        }
        match &response.result {
            Err(status) if request.dry_run && self.refusals.len() < REFUSALS_MAX => {
                self.refusals.push((request.call.resource(), request.call.key(), status.clone()));
            }
            _ if request.dry_run => {}
            result if request.call.is_write() => self.on_write(&request.call, result),
            Ok(ResponseBody::Object(object)) => self.read(std::iter::once(object.clone())),
            Ok(ResponseBody::List(_, objects, _)) => self.read(objects.iter().cloned()),
            Ok(ResponseBody::Table(table)) => {
                self.read(table.rows.iter().map(|row| row.object.clone()));
            }
            Ok(ResponseBody::Http(http)) if http.is_declined => {
                self.results.add_declined(&http.body)
            }
            Ok(_) | Err(_) => {}
        }
    }

    pub(super) fn on_events(&mut self, events: &[WatchEvent]) {
        self.read(events.iter().filter_map(WatchEvent::object));
    }

    /// Notes a chunk of a container's stream in which its program declines something.
    pub(super) fn on_declining(&mut self, text: &str) {
        self.results.add_declined(text.trim_start_matches(char::is_control));
    }

    pub(super) fn on_unchanged(&mut self, object: Object) {
        self.results.add_write(Write {
            command: self.command,
            resource: object.resource(),
            key: object.key(),
            effect: Effect::Unchanged,
            object: Some(object),
        });
    }

    fn read(&mut self, objects: impl Iterator<Item = Object>) {
        let command = self.command;
        if READERS.contains(&command) {
            self.results.add_reads(objects.map(|object| Read { command, object }));
        }
    }

    fn on_write(&mut self, call: &Call, result: &Result<ResponseBody, Status>) {
        let object = match result {
            Ok(ResponseBody::Object(object)) => Some(object.clone()),
            _ => None,
        };
        let resource = call.resource();
        let key = object.as_ref().map_or_else(|| call.key(), Object::key);
        self.refusals.retain(|it| it.0 != resource || it.1 != key);
        let effect = match (result, call) {
            (Err(status), _) => Effect::Refused(Box::new(status.clone())),
            (_, Call::Create { .. }) => Effect::Created,
            (_, Call::Delete { .. } | Call::DeleteCollection { .. }) => Effect::Deleted,
            _ => Effect::Changed,
        };
        if let Err(status) = result
            && self.refusals.len() < REFUSALS_MAX
        {
            self.refusals.push((resource, key.clone(), status.clone()));
        }
        self.results.add_write(Write { command: self.command, resource, key, effect, object });
    }

    /// Adds the failures of a process that has failed. One without an `error` has printed its own.
    pub(super) fn on_failure(&mut self, error: Option<&Error>, namespace: &Str) {
        for (resource, key, status) in &self.refusals {
            let text = refusal_text(*resource, key, status);
            let cause = Cause::Refused(Box::new(status.clone()));
            self.results.add_failure(Failure { text, cause });
        }
        for error in error.map(Error::leaves).unwrap_or_default() {
            let message = error.message();
            // kubectl puts what it was doing before the server's message.
            if self.refusals.iter().all(|it| !message.as_str().ends_with(it.2.message.as_str())) {
                let text = error.report().as_str().trim_end().to_owned();
                let cause = self.cause_of(error, namespace);
                self.results.add_failure(Failure { text, cause });
            }
        }
    }

    fn cause_of(&self, error: &Error, namespace: &Str) -> Cause {
        if let Some(file) = &self.stray_file {
            return Cause::FileWithoutFlag(file.clone());
        }
        let unknown = match error {
            Error::Unknown(unknown, _) => unknown,
            Error::Api(status) if self.has_asked_for_metrics && status.name.is_empty() => {
                return if status.is_not_found() { Cause::NoMetrics } else { Cause::Other };
            }
            Error::Api(status) => return Cause::Unreadable(status.clone()),
            Error::Unreachable(request) => return Cause::Unreachable(request.host.as_str().into()),
            _ => return Cause::Other,
        };
        match (**unknown).clone() {
            Unknown::MetricsApi => Cause::NoMetrics,
            Unknown::Kind { api_version, kind } => Cause::UnknownKind { api_version, kind },
            Unknown::Command(name) => Cause::UnknownCommand(name),
            Unknown::Resource(name) => {
                Cause::UnknownResource { command: self.command, name, namespace: namespace.clone() }
            }
        }
    }
}

/// Words a refusal as kubectl does. The server quotes a patch that it cannot decode, or the whole
/// patched object, and names no object; this names the object instead.
fn refusal_text(resource: Resource, key: &Key, status: &Status) -> String {
    let of_patch = status.causes.iter().find(|cause| cause.field == "patch");
    match of_patch.and_then(|cause| after_quoted(&cause.message)) {
        Some(reason) => {
            format!("The {} \"{}\" is invalid{reason}", resource.info().kind, key.name())
        }
        None => Error::from(status.clone()).report().as_str().trim_end().to_owned(),
    }
}

/// Returns the text after the first string in Go's quotes.
fn after_quoted(text: &str) -> Option<&str> {
    let mut chars = text.split_once('"')?.1.chars();
    loop {
        match chars.next()? {
            '\\' => _ = chars.next(),
            '"' => return Some(chars.as_str()),
            _ => {}
        }
    }
}
