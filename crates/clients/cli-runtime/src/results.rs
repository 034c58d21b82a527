//! The results of a command line, as data: what it wrote, read, declined and failed to do.
//!
//! Invariant: every list is bounded, and nothing here is a record.

use orrery_api::{Key, Object, Resource, Status, Str};

/// Maximum number of writes, of files, and of failures.
const WRITES_MAX: usize = 1000;
/// Maximum number of objects that were read.
const READS_MAX: usize = 100;
/// Maximum number of declined requests, and of missing programs.
const MESSAGES_MAX: usize = 8;
/// Maximum number of characters of a message that declines something.
const MESSAGE_CHARS: usize = 400;

/// What the programs of a command line did.
#[derive(Clone, Debug, Default)]
pub struct Results {
    writes: Vec<Write>,
    reads: Vec<Read>,
    files: Vec<FileUse>,
    failures: Vec<Failure>,
    declined: Vec<Str>,
    missing_programs: Vec<MissingProgram>,
    unknown_machines: Vec<Str>,
    failed_downloads: Vec<Str>,
}

/// The last attempt to write an object. A dry run is none.
#[derive(Clone, Debug)]
pub struct Write {
    /// kubectl's command, such as `apply` or `create job`; empty for another client.
    pub command: &'static str,
    pub resource: Resource,
    pub key: Key,
    pub effect: Effect,
    /// The object that the server returned, until [`Results::forget_objects`].
    pub object: Option<Object>,
}

#[derive(Clone, PartialEq, Debug)]
pub enum Effect {
    Created,
    Changed,
    /// `kubectl apply` found nothing to change.
    Unchanged,
    Deleted,
    Refused(Box<Status>),
}

/// The last state in which `kubectl get`, `describe`, `wait`, `exec` or `logs` saw an object.
#[derive(Clone, Debug)]
pub struct Read {
    pub command: &'static str,
    pub object: Object,
}

impl Read {
    /// Returns whether the command reports on the object itself, and not on a container of it.
    pub fn is_shown(&self) -> bool {
        !matches!(self.command, "exec" | "logs")
    }
}

/// A file whose objects kubectl was to apply, create, replace or delete. A dry run is none.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FileUse {
    pub command: &'static str,
    /// Its path, which is relative if it is below the home directory.
    pub name: Str,
    /// Whether no flag chose another place for its objects, or only some of them.
    pub is_plain: bool,
}

/// An error of kubectl or Helm.
#[derive(Clone, PartialEq, Debug)]
pub struct Failure {
    /// The error as kubectl words it, without the patch or the object that it may print too.
    pub text: String,
    pub cause: Cause,
}

#[derive(Clone, PartialEq, Debug)]
pub enum Cause {
    /// The server refused a write.
    Refused(Box<Status>),
    /// The server answered a read with an error.
    Unreadable(Box<Status>),
    /// The server at this host and port gave no answer.
    Unreachable(Str),
    /// The cluster does not serve the metrics API.
    NoMetrics,

    /// The server does not have the kind of a manifest.
    UnknownKind {
        api_version: Str,
        kind: Str,
    },
    /// An argument of this command of kubectl should have been a resource type.
    UnknownResource {
        command: &'static str,
        name: Str,
        namespace: Str,
    },
    UnknownCommand(Str),
    /// The first argument is this file, and the command takes files only after `-f`.
    FileWithoutFlag(Str),
    Other,
}

impl Failure {
    /// Returns the server's answer, if that is the cause.
    pub fn status(&self) -> Option<&Status> {
        match &self.cause {
            Cause::Refused(status) | Cause::Unreadable(status) => Some(status),
            _ => None,
        }
    }

    /// Returns the resource and the name of the object that the server did not find.
    pub fn not_found(&self) -> Option<(Resource, &str)> {
        let status = self.status().filter(|it| it.is_not_found() && !it.name.is_empty())?;
        Some((Resource::named(status.kind.split('.').next()?)?, &status.name))
    }
}

/// A program that a shell did not find, outside a container.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MissingProgram {
    pub name: Str,
    pub is_on_node: bool,
}

impl Results {
    pub fn writes(&self) -> &[Write] {
        &self.writes
    }

    pub fn reads(&self) -> &[Read] {
        &self.reads
    }

    /// Returns the files that were used, in their order.
    pub fn files(&self) -> &[FileUse] {
        &self.files
    }

    pub fn failures(&self) -> &[Failure] {
        &self.failures
    }

    /// Returns the messages with which programs declined what is not simulated.
    pub fn declined(&self) -> &[Str] {
        &self.declined
    }

    pub fn missing_programs(&self) -> &[MissingProgram] {
        &self.missing_programs
    }

    /// Returns the names under which `ssh` or `minikube` found no machine.
    pub fn unknown_machines(&self) -> &[Str] {
        &self.unknown_machines
    }

    /// Returns the addresses on the internet from which no answer came.
    pub fn failed_downloads(&self) -> &[Str] {
        &self.failed_downloads
    }

    /// Returns the number of objects that `kubectl apply` created or changed.
    pub fn changed(&self) -> usize {
        self.applied().filter(|it| matches!(it, Effect::Created | Effect::Changed)).count()
    }

    /// Returns the number of objects that `kubectl apply` left as they were.
    pub fn unchanged(&self) -> usize {
        self.applied().filter(|it| **it == Effect::Unchanged).count()
    }

    /// Returns whether kubectl or Helm was asked to create objects, with or without success.
    pub fn creates_objects(&self) -> bool {
        // Helm's writes have no command.
        let creates = |command: &str| {
            matches!(command.split(' ').next(), Some("apply" | "create" | "expose" | "run" | ""))
        };
        self.files.iter().any(|it| creates(it.command))
            || self.writes.iter().any(|it| creates(it.command) && it.effect != Effect::Deleted)
    }

    /// Returns the writes of `kubectl delete` that succeeded.
    pub fn deleted(&self) -> impl Iterator<Item = &Write> {
        self.writes.iter().filter(|it| it.command == "delete" && it.effect == Effect::Deleted)
    }

    fn applied(&self) -> impl Iterator<Item = &Effect> {
        self.writes.iter().filter(|it| it.command == "apply").map(|it| &it.effect)
    }

    pub fn is_empty(&self) -> bool {
        self.writes.is_empty()
            && self.reads.is_empty()
            && self.files.is_empty()
            && self.failures.is_empty()
            && self.declined.is_empty()
            && self.missing_programs.is_empty()
            && self.unknown_machines.is_empty()
            && self.failed_downloads.is_empty()
    }

    /// Adds a write. It replaces a refused attempt of the same command at the same object.
    pub fn add_write(&mut self, write: Write) {
        self.writes.retain(|it| {
            let is_same = it.key == write.key && it.resource == write.resource;
            !(is_same && it.command == write.command && matches!(it.effect, Effect::Refused(_)))
        });
        if self.writes.len() < WRITES_MAX {
            self.writes.push(write);
        }
    }

    /// Adds the states of objects, which replace their earlier ones.
    pub fn add_reads(&mut self, reads: impl Iterator<Item = Read>) {
        for read in reads.take(READS_MAX) {
            match self.reads.iter().position(|it| it.object.uid() == read.object.uid()) {
                Some(at) => self.reads[at] = read,
                None if self.reads.len() < READS_MAX => self.reads.push(read),
                None => {}
            }
        }
    }

    /// Adds the use of a file, which replaces its earlier one.
    pub fn add_file(&mut self, file: FileUse) {
        self.files.retain(|it| it.name != file.name);
        add_new(&mut self.files, file, WRITES_MAX);
    }

    pub fn add_failure(&mut self, failure: Failure) {
        add_new(&mut self.failures, failure, WRITES_MAX);
    }

    pub fn add_declined(&mut self, message: &str) {
        let line = message.lines().next().unwrap_or_default();
        let line = match line.char_indices().nth(MESSAGE_CHARS) {
            Some((end, _)) => format!("{}…", &line[..end]).into(),
            None => line.into(),
        };
        add_new(&mut self.declined, line, MESSAGES_MAX);
    }

    pub fn add_missing_program(&mut self, program: MissingProgram) {
        add_new(&mut self.missing_programs, program, MESSAGES_MAX);
    }

    pub fn add_unknown_machine(&mut self, name: Str) {
        add_new(&mut self.unknown_machines, name, MESSAGES_MAX);
    }

    pub fn add_failed_download(&mut self, url: Str) {
        add_new(&mut self.failed_downloads, url, MESSAGES_MAX);
    }

    /// Adds the results of a later program.
    pub fn merge(&mut self, later: Self) {
        later.writes.into_iter().for_each(|it| self.add_write(it));
        self.add_reads(later.reads.into_iter());
        later.files.into_iter().for_each(|it| self.add_file(it));
        later.failures.into_iter().for_each(|it| self.add_failure(it));
        later.declined.iter().for_each(|it| self.add_declined(it));
        later.missing_programs.into_iter().for_each(|it| self.add_missing_program(it));
        later.unknown_machines.into_iter().for_each(|it| self.add_unknown_machine(it));
        later.failed_downloads.into_iter().for_each(|it| self.add_failed_download(it));
    }

    /// Drops the objects, so that an old command keeps no old versions alive.
    pub fn forget_objects(&mut self) {
        self.reads = Vec::new();
        self.writes.iter_mut().for_each(|write| write.object = None);
    }
}

fn add_new<T: PartialEq>(list: &mut Vec<T>, item: T, max: usize) {
    if list.len() < max && !list.contains(&item) {
        list.push(item);
    }
}
