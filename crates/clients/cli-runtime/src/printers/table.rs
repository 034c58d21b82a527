//! The table printer: renders a server-side `Table`, plus namespace and label columns on request.
//!
//! Models cli-runtime/pkg/printers/tableprinter.go.

use super::tabwriter::TabWriter;
use crate::text::Text;
use orrery_api::rpc::{Column, Row, Table};
use orrery_api::{Object, Resource, Str};

/// Options of the table printer.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct PrintOptions {
    /// Whether to include the `-o wide` columns.
    pub wide: bool,
    /// Whether to omit the header row.
    pub no_headers: bool,
    /// Whether to prepend a NAMESPACE column.
    pub with_namespace: bool,
    /// Whether to prefix names with their kind.
    pub with_kind: bool,
    /// Whether to append a LABELS column.
    pub show_labels: bool,
    /// Label keys that each get a column.
    pub label_columns: Vec<Str>,
}

/// A printer of consecutive tables, with a blank line between different resources.
#[derive(Clone, Debug)]
pub struct TablePrinter {
    writer: TabWriter,
    /// The resource of the current group of rows.
    last: Option<Resource>,
    /// Whether the current group's header row has been printed.
    printed_headers: bool,
    out: Text,
}

impl TablePrinter {
    pub fn new() -> Self {
        Self { writer: TabWriter::table(), last: None, printed_headers: false, out: Text::new() }
    }

    /// Creates a printer that remembers column widths, for tables printed incrementally.
    pub fn with_remembered_widths() -> Self {
        Self { writer: TabWriter::table().with_remembered_widths(), ..Self::new() }
    }

    /// Appends a table.
    pub fn print(&mut self, table: &Table, options: &PrintOptions) {
        if self.last != Some(table.resource) {
            self.end_group(!options.no_headers);
            (self.last, self.printed_headers) = (Some(table.resource), false);
        }
        if table.rows.is_empty() {
            return;
        }
        if !options.no_headers && !self.printed_headers {
            self.printed_headers = true;
            self.writer.line(headers(table, options));
        }
        for row in &table.rows {
            write_row(&mut self.writer, table, row, options);
        }
    }

    /// Flushes and returns the output so far.
    pub fn take(&mut self) -> Text {
        self.end_group(self.printed_headers);
        std::mem::take(&mut self.out)
    }

    fn end_group(&mut self, add_blank_line: bool) {
        let group = self.writer.take();
        if self.out.is_empty() {
            self.out = group;
        } else if !group.is_empty() {
            self.out.push_str(if add_blank_line { "\n" } else { "" });
            self.out.push(&group);
        }
    }
}

impl Default for TablePrinter {
    fn default() -> Self {
        Self::new()
    }
}

fn visible_columns<'a>(
    table: &'a Table,
    options: &PrintOptions,
) -> impl Iterator<Item = (usize, &'a Column)> {
    let wide = options.wide;
    table.columns.iter().enumerate().filter(move |(_, column)| wide || column.priority == 0)
}

fn headers(table: &Table, options: &PrintOptions) -> Vec<Text> {
    let mut headers = Vec::new();
    if options.with_namespace {
        headers.push("NAMESPACE".into());
    }
    headers.extend(
        visible_columns(table, options).map(|(_, column)| column.name.to_uppercase().into()),
    );
    for label in &options.label_columns {
        let short = label.rsplit('/').next().unwrap_or(label);
        headers.push(short.to_uppercase().into());
    }
    if options.show_labels {
        headers.push("LABELS".into());
    }
    headers
}

fn write_row(writer: &mut TabWriter, table: &Table, row: &Row, options: &PrintOptions) {
    let object = &row.object;
    if options.with_namespace {
        writer.cell(|cell| cell.push_str(object.namespace()));
    }
    for (at, column) in visible_columns(table, options) {
        let text = row.cells.get(at).map(Str::as_str).unwrap_or_default();
        writer.cell(|cell| {
            let start = cell.as_str().len();
            if column.name != "Name" {
                return push_first_line(cell, text);
            }
            if options.with_kind {
                let info = table.resource.info();
                cell.push_str(&info.with_group(info.singular));
                cell.push_str("/");
            }
            push_first_line(cell, text);
            cell.link_since(start, object);
        });
    }
    write_labels(writer, object, options);
    writer.end_line();
}

fn write_labels(writer: &mut TabWriter, object: &Object, options: &PrintOptions) {
    let labels = &object.meta().labels;
    for label in &options.label_columns {
        writer.cell(|cell| cell.push_str(labels.get(label).map(Str::as_str).unwrap_or_default()));
    }
    if options.show_labels {
        let all: Vec<_> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
        let all = if all.is_empty() { "<none>".to_owned() } else { all.join(",") };
        writer.cell(|cell| cell.push_str(&all));
    }
}

/// Appends the first line of `text`, followed by `...` if there are more.
fn push_first_line(cell: &mut Text, text: &str) {
    if !text.bytes().any(|byte| byte.is_ascii_control()) {
        return cell.push_str(text);
    }
    let end = text.find(['\n', '\r', '\u{c}']);
    cell.push_str(&super::escaped(&text[..end.unwrap_or(text.len())]));
    cell.push_str(if end.is_some() { "..." } else { "" });
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::ListMeta;
    use orrery_api::StrMap;
    use orrery_api::types::{ConfigMap, ObjectMeta};

    const COLUMNS: [Column; 3] = [
        Column { name: Str::new_static("Name"), priority: 0 },
        Column { name: Str::new_static("Data"), priority: 0 },
        Column { name: Str::new_static("Extra"), priority: 1 },
    ];

    fn table(resource: Resource, names: &[&str]) -> Table {
        let row = |name: &&str| {
            let labels = StrMap::from([("app", "web"), ("b/c", "x")]);
            let name = Str::from(*name);
            let namespace = Str::new_static("default");
            let meta =
                ObjectMeta { name: name.clone(), namespace, labels, ..ObjectMeta::default() };
            let object = Object::new(meta, ConfigMap::default());
            Row { cells: vec![name, "1".into(), "two\nlines".into()], object }
        };
        Table {
            resource,
            columns: COLUMNS.into(),
            rows: names.iter().map(row).collect(),
            meta: ListMeta::default(),
        }
    }

    #[track_caller]
    fn check(options: &PrintOptions, expected: &str) {
        let mut printer = TablePrinter::new();
        printer.print(&table(Resource::CONFIGMAPS, &["a", "b"]), options);
        printer.print(&table(Resource::CONFIGMAPS, &["c"]), options);
        printer.print(&table(Resource::PODS, &[]), options);
        printer.print(&table(Resource::SERVICES, &["d"]), options);
        assert_eq!(printer.take().to_string(), expected);
    }

    #[test]
    fn groups_have_headers_and_are_separated() {
        check(
            &PrintOptions { with_kind: true, ..PrintOptions::default() },
            "NAME          DATA\nconfigmap/a   1\nconfigmap/b   1\nconfigmap/c   1\n\n\
             NAME        DATA\nservice/d   1\n",
        );
        check(
            &PrintOptions {
                no_headers: true,
                wide: true,
                with_namespace: true,
                ..PrintOptions::default()
            },
            "default   a     1     two...\ndefault   b     1     two...\n\
             default   c     1     two...\ndefault   d     1     two...\n",
        );
    }

    #[test]
    fn labels_get_columns() {
        let options = PrintOptions {
            show_labels: true,
            label_columns: vec!["b/c".into(), "none".into()],
            ..PrintOptions::default()
        };
        let mut printer = TablePrinter::new();
        printer.print(&table(Resource::CONFIGMAPS, &["a"]), &options);
        assert_eq!(
            printer.take().to_string(),
            "NAME   DATA   C     NONE   LABELS\na      1      x            app=web,b/c=x\n"
        );
    }
}
