//! `kubectl get --watch`: prints objects, then each change to them.
//!
//! Models kubectl/pkg/cmd/get/get.go watch. The real server sends table rows over the watch; here
//! each event triggers a GET for the row, with the same output. Invariant: the command never exits
//! while the watch is open.

use super::error::Error;
use super::output::Format;
use super::resources::{Target, Targets};
use super::step::{Ctx, Flow, InboundEvent, Next, RequestOptions};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Call, Column, ListMeta, Part, Row, Selection, Table, WatchEvent};
use orrery_api::{Change, Key, List, Object, Value};
use orrery_cli_runtime::printers::table::{PrintOptions, TablePrinter};
use orrery_cli_runtime::text::Text;
use orrery_sim::Map;

/// The type of the event that stands for an object of the first list.
const LISTED: &str = "ADDED";

/// The state of a running `kubectl get --watch`.
#[derive(Clone, Debug)]
pub struct WatchPrinter {
    selection: Selection,
    /// The object that was named, which must exist at the start.
    named: Option<Key>,
    watch_only: bool,
    output_watch_events: bool,
    /// Whether custom columns need no more header.
    has_header: bool,
    phase: WatchPhase,
    printer: TablePrinter,
    /// The last row of each object, printed again when the object is deleted.
    rows: Map<Key, Row>,
    /// The columns of `rows`.
    columns: List<Column>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum WatchPhase {
    Listing,
    Opening(u64),
    Watching,
}

impl WatchPrinter {
    /// Creates a watch on `targets`, which must hold exactly one target.
    pub fn of(
        targets: &Targets,
        watch_only: bool,
        output_watch_events: bool,
    ) -> Result<Self, Error> {
        let [target] = &targets.list[..] else {
            return Err(Error::plain("you may only specify a single resource type"));
        };
        let named = match target.clone()? {
            Target::Selected(_) => None,
            Target::Named(_, key) => Some(key),
            Target::File(manifest) => Some(manifest.key.clone()),
        };
        let selection = match target.clone()? {
            Target::Selected(selection) => selection,
            Target::Named(resource, key) => select_by_name(resource, &key),
            Target::File(manifest) => select_by_name(manifest.resource, &manifest.key),
        };
        Ok(Self {
            selection,
            named,
            watch_only,
            output_watch_events,
            has_header: false,
            phase: WatchPhase::Listing,
            printer: TablePrinter::with_remembered_widths(),
            rows: Map::default(),
            columns: [].into(),
        })
    }

    /// Runs the next phase: prints the initial list, opens the watch, or prints a batch of events.
    pub fn step(
        &mut self,
        ctx: &mut Ctx<'_>,
        format: &Format,
        options: &PrintOptions,
    ) -> Flow<Next> {
        match self.phase {
            WatchPhase::Listing => {
                // `--no-headers` leaves that of custom columns out too.
                self.has_header = options.no_headers;
                let (objects, revision) = ctx.list(self.selection.clone())??;
                if let Some(key) = self.named.as_ref().filter(|_| objects.is_empty()) {
                    ctx.get(self.selection.resource, key)??;
                }
                if format.is_human() {
                    let table = (*ctx.table(Call::List(self.selection.clone()))??).clone();
                    self.print_table(ctx, table, options, (!self.watch_only).then_some(LISTED));
                } else if !self.watch_only {
                    for object in objects.iter() {
                        ctx.print(self.formatted(format, LISTED, object)?);
                    }
                }
                self.phase = WatchPhase::Opening(revision);
            }
            WatchPhase::Opening(from) => {
                ctx.watch(self.selection.clone(), from, RequestOptions::default())??;
                self.phase = WatchPhase::Watching;
            }
            WatchPhase::Watching => match ctx.events(None)? {
                InboundEvent::Events(events) => {
                    for event in events.iter() {
                        self.print_event(ctx, event, format, options)?;
                    }
                }
                InboundEvent::TimedOut | InboundEvent::Text(..) | InboundEvent::StreamEnded => {}
                InboundEvent::Closed => return Ok(Next::Exit(0)),
            },
        }
        Ok(Next::Again)
    }

    fn print_event(
        &mut self,
        ctx: &mut Ctx<'_>,
        event: &WatchEvent,
        format: &Format,
        options: &PrintOptions,
    ) -> Flow<()> {
        let Some(change) = event.change() else { return Ok(()) };
        let object: &Object = Change::object(change);
        if !format.is_human() {
            ctx.print(self.formatted(format, event.name(), object)?);
            return Ok(());
        }
        let resource = object.resource();
        let key = object.key();
        let is_deleted = matches!(event, WatchEvent::Deleted(_));
        let response = match is_deleted {
            true => None,
            false => ctx.table(Call::Get { resource, key: key.clone(), part: Part::Main })?.ok(),
        };
        let table = match (response, self.rows.get(&key)) {
            (Some(table), _) => (*table).clone(),
            (None, Some(row)) => Table {
                resource,
                columns: self.columns.clone(),
                rows: vec![row.clone()],
                meta: ListMeta::default(),
            },
            (None, None) => return Ok(()),
        };
        self.print_table(ctx, table, options, Some(event.name()));
        Ok(())
    }

    /// Formats an object, or with `--output-watch-events` the event that carries it.
    fn formatted(&mut self, format: &Format, event: &str, object: &Object) -> Result<Text, Error> {
        let needs_header = !std::mem::replace(&mut self.has_header, true);
        if !self.output_watch_events || *format == Format::Name {
            return format.print_with(&[object.to_value()], needs_header);
        }
        let object = object.to_value();
        match format {
            Format::Json(_) => {
                Ok(format!("{{\"type\":\"{event}\",\"object\":{}}}\n", object.to_json()).into())
            }
            _ => {
                let event = Value::map([("object", object), ("type", event.into())]);
                format.print_with(&[event], needs_header)
            }
        }
    }

    /// Prints the rows of an event. Without one, it only remembers them and their widths.
    fn print_table(
        &mut self,
        ctx: &mut Ctx<'_>,
        table: Table,
        options: &PrintOptions,
        event: Option<&str>,
    ) {
        self.columns = table.columns.clone();
        for row in &table.rows {
            self.rows.insert(row.object.key(), row.clone());
        }
        self.printer.print(&table, options);
        let text = self.printer.take();
        let Some(event) = event else { return };
        if !self.output_watch_events {
            return ctx.print(text);
        }
        let text = text.as_str();
        let headers = text.lines().count().saturating_sub(table.rows.len());
        for (at, line) in text.lines().enumerate() {
            ctx.print(format!("{:<11}{line}\n", if at < headers { "EVENT" } else { event }));
        }
    }
}

fn select_by_name(resource: orrery_api::Resource, key: &Key) -> Selection {
    Selection {
        namespace: key.namespace().into(),
        fields: FieldSelector::equal("metadata.name", key.name()),
        ..Selection::all(resource)
    }
}
