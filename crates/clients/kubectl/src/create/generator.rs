//! Generators: shared code of the commands that build an object from command-line arguments.
//!
//! Models kubectl/pkg/cmd/create CreateSubcommandOptions. Invariant: the object sent is the one
//! that `--dry-run=client -o yaml` prints.

use super::Create;
use crate::command::Invocation;
use crate::error::Error;
use crate::flags::{Flag, FlagTables};
use crate::manifests::Manifest;
use crate::options::{self, DryRun};
use crate::output::{self, Format};
use crate::resources::Target;
use crate::step::CommandEnv;
use crate::task::Task;
use orrery_api::rpc::FieldValidation;
use orrery_api::{Key, Resource, Value};

/// The flags common to all generators.
pub const FLAGS: FlagTables = &[options::DRY_RUN, options::VALIDATE, output::FLAGS, CREATE_FLAGS];
const CREATE_FLAGS: &[Flag] = &[
    Flag::switch("save-config", "Save the configuration for kubectl apply."),
    options::field_manager("kubectl-create"),
];

/// Returns `metadata` with only a name.
pub fn metadata_with_name(name: &str) -> Value {
    Value::map([("name", name.into())])
}

/// Sets the `apiVersion` and `kind` of an object.
pub fn with_type_meta(resource: Resource, mut value: Value) -> Value {
    *value.entry("apiVersion") = resource.api_version().into();
    *value.entry("kind") = resource.info().kind.into();
    value
}

/// Converts strings to a list value.
pub fn string_list<T: AsRef<str>>(strings: &[T]) -> Value {
    strings.iter().map(|text| Value::from(text.as_ref())).collect()
}

/// Returns the single NAME argument. Models NameFromCommandArgs.
pub fn name(invocation: &Invocation) -> Result<&str, Error> {
    match &invocation.args[..] {
        [name] => Ok(name),
        args => {
            let count = args.len();
            Err(invocation.usage(format!("exactly one NAME is required, got {count}")))
        }
    }
}

/// Returns a task that creates `value`. Errors start with `error_prefix`, if given.
pub fn create(
    invocation: &Invocation,
    env: &CommandEnv,
    resource: Resource,
    value: Value,
    error_prefix: Option<&'static str>,
) -> Result<Task, Error> {
    create_all(invocation, env, vec![(resource, value)], error_prefix)
}

/// Returns a task that prints `warnings` and then creates `object`.
pub fn create_with_warnings(
    invocation: &Invocation,
    env: &CommandEnv,
    object: (Resource, Value),
    error_prefix: Option<&'static str>,
    warnings: Vec<String>,
) -> Result<Task, Error> {
    let create = build_task(invocation, env, vec![object], error_prefix)?;
    Ok(Task::from(Create { warnings, ..create }))
}

/// Returns a task that creates objects in order and stops at the first failure. They are reported
/// in reverse order, as `kubectl run` prints the Service before its pod.
pub fn create_all(
    invocation: &Invocation,
    env: &CommandEnv,
    objects: Vec<(Resource, Value)>,
    error_prefix: Option<&'static str>,
) -> Result<Task, Error> {
    let create = build_task(invocation, env, objects, error_prefix)?;
    Ok(Task::from(Create { deferred: Some(Vec::new()), ..create }))
}

/// Builds the [`Create`] task for generated objects.
pub fn build_task(
    invocation: &Invocation,
    env: &CommandEnv,
    objects: Vec<(Resource, Value)>,
    error_prefix: Option<&'static str>,
) -> Result<Create, Error> {
    let flags = &invocation.flags;
    let dry_run = DryRun::of(flags)?;
    let globals = &env.globals;
    let manifest = |(resource, value): (Resource, Value)| {
        let info = resource.info();
        let mut value = with_type_meta(resource, value);
        let namespace = if info.namespaced { globals.namespace.as_str() } else { "" };
        if info.namespaced && (dry_run != DryRun::Client || globals.namespace_given) {
            *value.entry_path(&["metadata", "namespace"]) = namespace.into();
        }
        let key = Key::new(namespace, value.at_path(&["metadata", "name"]).text());
        Ok(Target::File(Manifest { resource, key, value, source: "".into() }))
    };
    Ok(Create {
        targets: objects.into_iter().map(manifest).collect(),
        next: 0,
        count: 0,
        errors: Vec::new(),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run,
        validation: FieldValidation::Strict,
        save_config: flags.is_on("save-config"),
        cause: invocation.change_cause(),
        error_prefix,
        warnings: Vec::new(),
        printed: false,
        deferred: None,
    })
}
