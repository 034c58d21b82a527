//! `kubectl get`: prints objects as tables or in another output format.
//!
//! Models kubectl/pkg/cmd/get/get.go. The server supplies the table rows; the client computes the
//! column widths. Invariant: objects that were found are printed even if others were not.

use std::sync::Arc;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::options;
use super::output::{self, Format};
use super::patch::unknown_subresource;
use super::raw::Raw;
use super::resources::{self, FindOptions, Target};
use super::step::{self, CommandEnv, Ctx, Flow, Next};
use super::task::{Local, Task};
use super::verbosity;
use super::walk::Walk;
use super::watch::WatchPrinter;
use orrery_api::rpc::{Call, Column, ListMeta, Part, ResponseBody, Row, Selection, Table};
use orrery_api::{Object, Resource, Str, Value, age};
use orrery_cli_runtime::printers::sort::{self, SortError};
use orrery_cli_runtime::printers::table::{PrintOptions, TablePrinter};
use orrery_sim::Time;
use orrery_telemetry::klog;

pub const COMMAND: Subcommand = Subcommand {
    path: "get",
    usage: " \
            [(-o|--output=)json|yaml|kyaml|name|go-template|go-template-file|template|templatefile|jsonpath|jsonpath-as-json|jsonpath-file|custom-columns|custom-columns-file|wide] \
            (TYPE[.VERSION][.GROUP] [NAME | -l label] | TYPE[.VERSION][.GROUP]/NAME ...) [flags]",
    about: "Show objects",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::FIELD_SELECTOR,
        options::ALL_NAMESPACES,
        options::CHUNK_SIZE,
        output::FLAGS,
        &[
            Flag::switch("ignore-not-found", "Do not fail if an object does not exist."),
            Flag::text("label-columns", "Labels that get a column each.")
                .short('L')
                .kind(super::flags::FlagKind::List),
            Flag::switch("no-headers", "Do not print headers."),
            Flag::switch("output-watch-events", "Show the event type of each change."),
            Flag::text("raw", "A raw path to request from the server."),
            Flag::switch("server-print", "Let the server make tables.").default("true"),
            Flag::switch("show-kind", "Put the kind before the name."),
            Flag::switch("show-labels", "Show all labels in the last column."),
            Flag::text("sort-by", "Sort by the field at this JSONPath."),
            Flag::text("subresource", "The subresource to get: status or scale."),
            Flag::switch("watch", "After listing, watch for changes.").short('w'),
            Flag::switch("watch-only", "Show only what changes from now on."),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl get`.
#[derive(Clone, Debug)]
pub struct Get {
    walk: Walk,
    results: Vec<Fetched>,
    format: Format,
    options: PrintOptions,
    sort_by: Str,
    ignore_not_found: bool,
    all_namespaces: bool,
    part: Part,
    /// Whether the client builds name and age tables itself (`--server-print=false`).
    is_client_table: bool,
    watching: Option<WatchPrinter>,
}

/// The response for one target.
#[derive(Clone, Debug)]
enum Fetched {
    Table(Arc<Table>),
    Values(Vec<Value>),
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !flags.text("raw").is_empty() {
        if !invocation.args.is_empty() {
            return Err(Error::plain("arguments may not be passed when --raw is specified"));
        }
        if flags.is_given("output") {
            return Err(Error::plain("--raw and --output are mutually exclusive"));
        }
        return Raw::get(flags.text("raw"));
    }
    if invocation.args.is_empty() && !options::has_file_input(flags) {
        return Ok(Local::fail_with_message(MISSING_TYPE_MESSAGE));
    }
    let part = match options::subresource(flags) {
        Ok(part) => part,
        Err(other) => return Err(unknown_subresource(invocation, env, other)),
    };
    let finding = FindOptions { type_means_all: true, ..FindOptions::default() };
    let format = Format::of(flags, output::GET_FORMATS)?;
    let targets = resources::find(invocation, env, finding)?;
    if part != Part::Main && targets.list.iter().any(|t| matches!(t, Ok(Target::Selected(_)))) {
        let text = "subresource cannot be used when bulk resources are specified";
        return Err(Error::plain(text));
    }
    let watches = flags.is_on("watch") || flags.is_on("watch-only");
    if flags.is_on("output-watch-events") && !watches {
        let text = "--output-watch-events option can only be used with --watch or --watch-only";
        return Err(Error::plain(text));
    }
    if flags.is_on("show-labels") && !format.is_human() {
        let format = flags.text("output").split('=').next().unwrap_or_default();
        let text = format!("--show-labels option cannot be used with {format} printer");
        return Err(Error::plain(text));
    }
    let all_namespaces = flags.is_on("all-namespaces");
    let options = PrintOptions {
        wide: format == Format::Wide,
        no_headers: flags.is_on("no-headers"),
        with_namespace: all_namespaces,
        with_kind: flags.is_on("show-kind"),
        show_labels: flags.is_on("show-labels"),
        label_columns: flags.list("label-columns").iter().map(Str::from).collect(),
    };
    let watching = if watches {
        Some(WatchPrinter::of(
            &targets,
            flags.is_on("watch-only"),
            flags.is_on("output-watch-events"),
        )?)
    } else {
        None
    };
    let get = Get {
        results: Vec::new(),
        options,
        format,
        sort_by: flags.text("sort-by").into(),
        ignore_not_found: flags.is_on("ignore-not-found"),
        all_namespaces,
        part,
        is_client_table: !flags.is_on("server-print"),
        watching,
        walk: Walk::of(targets),
    };
    Ok(Task::from(get))
}

/// Builds a table of names and ages. Models the default handler of cli-runtime/pkg/printers.
fn default_table(ctx: &Ctx<'_>, target: &Target, response: ResponseBody) -> Result<Table, Error> {
    let objects: Vec<Object> = match response {
        ResponseBody::List(_, objects, _) => objects.iter().cloned().collect(),
        response => vec![step::response_object(response)?],
    };
    let column = |name| Column { name: Str::new_static(name), priority: 0 };
    let row = |object: Object| {
        let age = age::since(object.meta().creation_timestamp, ctx.now());
        Row { cells: vec![object.name().into(), age], object }
    };
    Ok(Table {
        resource: target.of(),
        columns: [column("Name"), column("Age")].into(),
        rows: objects.into_iter().map(row).collect(),
        meta: ListMeta::default(),
    })
}

const MISSING_TYPE_MESSAGE: &str = "You must specify the type of resource to get. Use \"kubectl \
api-resources\" for a complete list of supported resources.

error: Required resource not specified.
Use \"kubectl explain <resource>\" for a detailed description of that resource (e.g. kubectl \
explain pods).
See 'kubectl get -h' for help and examples";

impl Get {
    /// Fetches the next target, and prints all results after the last.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some(watching) = &mut self.watching {
            return watching.step(ctx, &self.format, &self.options);
        }
        let Some(target) = self.walk.next_target() else { return self.finish(ctx) };
        let results = match target {
            Ok(target) => self.fetch(ctx, &target)?,
            Err(Error::Manifest(error)) => Err(Error::Bare(error.message())),
            Err(error) => Err(error),
        };
        match results {
            Ok(results) => self.results.push(results),
            Err(error) if error.is_not_found() && self.ignore_not_found => {}
            Err(error) => self.walk.collect_error(Err(error)),
        }
        Ok(Next::Again)
    }

    fn fetch(&self, ctx: &mut Ctx<'_>, target: &Target) -> Flow<Result<Fetched, Error>> {
        let call = match target {
            Target::Selected(selection) => Call::List(selection.clone()),
            Target::Named(resource, key) => {
                Call::Get { resource: *resource, key: key.clone(), part: self.part }
            }
            Target::File(manifest) => {
                let resource = manifest.resource;
                let key = manifest.key.clone();
                Call::Get { resource, key, part: self.part }
            }
        };
        if self.format.is_human() && self.is_client_table {
            let response = ctx.request(call, step::RequestOptions::default())?;
            return Ok(match response.and_then(|response| default_table(ctx, target, response)) {
                Ok(table) => Ok(Fetched::Table(Arc::new(table))),
                Err(error) => Err(self.refine_error(ctx, error, target)?),
            });
        }
        if self.format.is_human() {
            return Ok(match ctx.table(call)? {
                Ok(table) => Ok(Fetched::Table(table)),
                Err(error) => Err(self.refine_error(ctx, error, target)?),
            });
        }
        if let Target::Selected(selection) = target {
            let objects = self.walk.targets.list(ctx, selection)?;
            let values = |objects: orrery_api::Collection| {
                Fetched::Values(objects.iter().map(Object::to_value).collect())
            };
            return Ok(objects.map(|(objects, _)| values(objects)));
        }
        let response = ctx.request(call, step::RequestOptions::default())?;
        match response
            .and_then(|response| Ok(Fetched::Values(vec![step::response_value(&response)?])))
        {
            Err(error) => Ok(Err(self.refine_error(ctx, error, target)?)),
            results => Ok(results),
        }
    }

    fn refine_error(&self, ctx: &mut Ctx<'_>, error: Error, target: &Target) -> Flow<Error> {
        match target {
            Target::Selected(Selection { resource, .. }) => Ok(resources::enhance_list_error(
                error,
                *resource,
                &self.walk.targets.raw_selectors,
            )),
            Target::Named(_, key) => ctx.check_namespace(error, key),
            Target::File(manifest) => ctx.check_namespace(error, &manifest.key),
        }
    }

    fn finish(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.format.is_human() {
            self.print_tables(ctx)?;
        } else {
            self.print_values(ctx)?;
        }
        self.walk.finish()?;
        Ok(Next::Exit(0))
    }

    fn print_tables(&mut self, ctx: &mut Ctx<'_>) -> Flow<()> {
        let mut tables = Vec::new();
        for results in std::mem::take(&mut self.results) {
            let Fetched::Table(mut table) = results else { continue };
            match self.sort(&mut table) {
                Ok(()) => tables.push(table),
                // A table that lacks the field is omitted.
                Err(SortError::Path(_)) => {}
                Err(error) => return Err(sort_error(error, TABLE_SORTER, ctx.now()).into()),
            }
        }
        // Names are prefixed with their kind when the results span several resources.
        let is_other = |table: &Arc<Table>| table.resource != tables[0].resource;
        self.options.with_kind |= tables.iter().any(is_other);
        let rows: usize = tables.iter().map(|table| table.rows.len()).sum();
        if rows == 0 {
            if self.walk.errors.is_empty() && !self.ignore_not_found {
                ctx.notify(self.no_resources_message(ctx.env()));
            }
            return Ok(());
        }
        let mut printer = TablePrinter::new();
        for table in &tables {
            // Only namespaced resources get a NAMESPACE column.
            let with_namespace = self.all_namespaces && table.resource.info().namespaced;
            printer.print(table, &PrintOptions { with_namespace, ..self.options.clone() });
        }
        ctx.print(printer.take());
        Ok(())
    }

    fn no_resources_message(&self, env: &CommandEnv) -> String {
        let namespaced = |resource: Resource| resource.info().namespaced;
        let mut resources = self.walk.targets.list.iter().filter_map(Target::resource);
        if self.all_namespaces || !resources.all(namespaced) {
            return "No resources found".to_owned();
        }
        format!("No resources found in {} namespace.", env.globals.namespace)
    }

    fn sort(&self, table: &mut Arc<Table>) -> Result<(), SortError> {
        if self.sort_by.is_empty() {
            return Ok(());
        }
        let objects: Vec<Value> = table.rows.iter().map(|row| row.object.to_value()).collect();
        let order = sort::order(&objects, &self.sort_by)?;
        let rows = order.into_iter().map(|at| table.rows[at].clone()).collect();
        Arc::make_mut(table).rows = rows;
        Ok(())
    }

    fn print_values(&mut self, ctx: &mut Ctx<'_>) -> Flow<()> {
        let mut values: Vec<Value> = Vec::new();
        for results in std::mem::take(&mut self.results) {
            if let Fetched::Values(results) = results {
                values.extend(results);
            }
        }
        if values.is_empty() && (!self.walk.errors.is_empty() || self.ignore_not_found) {
            return Ok(());
        }
        if !self.sort_by.is_empty() {
            let order = sort::order(&values, &self.sort_by);
            let order = order.map_err(|error| sort_error(error, OBJECT_SORTER, ctx.now()))?;
            values = order.into_iter().map(|at| values[at].clone()).collect();
        }
        let document = match &values[..] {
            [one] if self.walk.targets.single => one.clone(),
            _ => output::list(values),
        };
        ctx.print(self.format.print_with(&[document], !self.options.no_headers)?);
        Ok(())
    }
}

/// The source line of a sorter, and the Go type of what it sorts.
type Sorter = (&'static str, &'static str);
const TABLE_SORTER: Sorter = ("sorter.go:375", "[][][]reflect.Value");
const OBJECT_SORTER: Sorter = ("sorter.go:329", "*unstructured.Unstructured");

/// Words the failure of `--sort-by`. For a value without an order, kubectl exits with a log line.
fn sort_error(error: SortError, (source, sorted): Sorter, now: Time) -> Error {
    match error {
        SortError::Path(text) => Error::plain(text),
        SortError::Unsortable { path, go_type } => {
            let text = format!(
                "Field {path} in {sorted} is an unsortable type: interface, err: unsortable type: \
                 {go_type}"
            );
            Error::Bare(klog::line('F', now, verbosity::PID, source, &text).into())
        }
    }
}
