//! `kubectl events`: lists events, oldest first. Models kubectl/pkg/cmd/events/events.go.
//!
//! Departure: it sorts by whole seconds. The real one can list `Pulling` before a `Scheduled` of
//! the same second.

use super::command::{Invocation, Subcommand};
use super::describe::events as shown;
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::options;
use super::output::{self, Format};
use super::step::{CommandEnv, Ctx, Flow, InboundEvent, Next, RequestOptions};
use super::task::Task;
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Selection, WatchEvent};
use orrery_api::{Object, Resource, Str, Value};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;

pub const COMMAND: Subcommand = Subcommand {
    path: "events",
    usage: " \
            [(-o|--output=)json|yaml|kyaml|name|go-template|go-template-file|template|templatefile|jsonpath|jsonpath-as-json|jsonpath-file] \
            [--for TYPE/NAME] [--watch] [--types=Normal,Warning]",
    about: "Show events",
    flags: &[
        options::ALL_NAMESPACES,
        options::CHUNK_SIZE,
        output::FLAGS,
        &[
            Flag::text("for", "Only events about this object."),
            Flag::switch("no-headers", "Do not print headers."),
            Flag::text("types", "Only events of these types.").kind(FlagKind::List),
            Flag::switch("watch", "After listing the events, watch for more.").short('w'),
        ],
    ],
    required: &[],
    start,
};

/// The options of a running `kubectl events`.
#[derive(Clone, Debug)]
pub struct Events {
    for_object: Option<(Resource, Str)>,
    types: Vec<String>,
    all_namespaces: bool,
    with_headers: bool,
    format: Format,
    watches: bool,
    /// True once the events are listed and the watch is open.
    is_watching: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let for_object = match flags.text("for") {
        "" => None,
        text => {
            let Some((kind, name)) = text.split_once('/') else {
                return Err(Error::plain("--for must be in resource/name form"));
            };
            if name.contains('/') {
                let text = "arguments in resource/name form may not have more than one slash";
                return Err(Error::plain(text));
            }
            let bare = |error: Error| match error {
                Error::NeedsDiscovery(_) => error,
                _ => Error::Bare(error.message()),
            };
            Some((env.resource(kind).map_err(bare)?, Str::from(name)))
        }
    };
    let is_type = |kind: &String| ["normal", "warning"].contains(&kind.to_lowercase().as_str());
    if !flags.list("types").iter().all(is_type) {
        return Err(Error::plain("valid --types are Normal or Warning"));
    }
    Ok(Task::from(Events {
        for_object,
        types: flags.list("types").to_vec(),
        all_namespaces: flags.is_on("all-namespaces"),
        with_headers: !flags.is_on("no-headers"),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        watches: flags.is_on("watch"),
        is_watching: false,
    }))
}

impl Events {
    /// Lists and prints the events.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.is_watching {
            return self.print_changes(ctx);
        }
        let namespace = ctx.env().globals.namespace.clone();
        let fields = match &self.for_object {
            Some((resource, name)) => {
                let kind = resource.info().kind;
                let fields = format!("involvedObject.kind={kind},involvedObject.name={name}");
                FieldSelector::parse(&fields).unwrap_or_default()
            }
            None => FieldSelector::default(),
        };
        let selection = Selection {
            namespace: if self.all_namespaces { Str::default() } else { namespace.clone() },
            fields,
            ..Selection::all(Resource::EVENTS)
        };
        let (events, revision) = ctx.list(selection.clone())??;
        let events = shown::sorted(self.of_wanted_types(events.iter().cloned().collect()));
        if self.watches {
            self.print_each(ctx, &events)?;
            ctx.watch(selection, revision, RequestOptions::default())??;
            self.is_watching = true;
            return Ok(Next::Again);
        }
        if events.is_empty() {
            ctx.notify(match self.all_namespaces {
                true => "No events found.".to_owned(),
                false => format!("No events found in {namespace} namespace."),
            });
            return Ok(Next::Exit(0));
        }
        if !self.format.is_human() {
            let list = Value::map([
                ("apiVersion", "v1".into()),
                ("items", events.into()),
                ("kind", "EventList".into()),
                ("metadata", Value::map::<&str, 0>([])),
            ]);
            ctx.print(self.format.print_typed(&list)?);
            return Ok(Next::Exit(0));
        }
        let text = self.table(ctx, &events);
        ctx.print(text);
        Ok(Next::Exit(0))
    }

    fn of_wanted_types(&self, events: Vec<Object>) -> Vec<Value> {
        let is_wanted = |event: &Value| {
            let is_type = |wanted: &String| wanted.eq_ignore_ascii_case(event.at("type").text());
            self.types.is_empty() || self.types.iter().any(is_type)
        };
        events.iter().map(Object::to_value).filter(is_wanted).collect()
    }

    /// Prints the next events of the watch, but not their deletions.
    fn print_changes(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let InboundEvent::Events(changes) = ctx.events(None)? else { return Ok(Next::Exit(0)) };
        let changes = changes.iter().filter(|it| !matches!(it, WatchEvent::Deleted(_)));
        self.print_each(
            ctx,
            &self.of_wanted_types(changes.filter_map(WatchEvent::object).collect()),
        )?;
        Ok(Next::Again)
    }

    /// Prints events as a watch does: without a surrounding list, and with the headers only once.
    fn print_each(&mut self, ctx: &mut Ctx<'_>, events: &[Value]) -> Flow<()> {
        if !self.format.is_human() {
            for event in events {
                ctx.print(self.format.print_typed(event)?);
            }
        } else if !events.is_empty() {
            ctx.print(self.table(ctx, events));
            self.with_headers = false;
        }
        Ok(())
    }

    fn table(&self, ctx: &Ctx<'_>, events: &[Value]) -> Text {
        let mut writer = TabWriter::table();
        let namespace = self.all_namespaces.then_some("NAMESPACE");
        if self.with_headers {
            let headers = ["LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"];
            writer.line(namespace.into_iter().chain(headers).map(Text::from).collect());
        }
        for event in events {
            let object = event.at("involvedObject");
            let object = format!("{}/{}", object.at("kind").text(), object.at("name").text());
            let [kind, reason, message] =
                ["type", "reason", "message"].map(|field| event.at(field).text());
            let mut cells: Vec<Text> = Vec::new();
            if self.all_namespaces {
                cells.push(event.at_path(&["metadata", "namespace"]).text().into());
            }
            let interval = shown::interval(event, ctx.now());
            cells.extend([interval.into(), kind.into(), reason.into(), object.into()]);
            cells.push(message.trim().into());
            writer.line(cells);
        }
        writer.take()
    }
}
