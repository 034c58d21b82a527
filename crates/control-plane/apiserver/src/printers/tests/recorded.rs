//! Compares columns with recordings from a real server, and rows where the full object was recorded
//! too.

use super::now;
use crate::printers::{PRINTERS, columns, layout, row};
use orrery_api::{Object, Resource};
use orrery_sim::SharedSort;
use orrery_testkit::{RecordedStep, document, recordings, resource_of, steps};

/// Splits a table line into cells.
fn split_cells(line: &str) -> Vec<String> {
    let line_cells = line.split("  ").map(str::trim).filter(|cell| !cell.is_empty());
    line_cells.map(str::to_owned).collect()
}

/// Returns the resource of a command that prints a table of one kind, and whether the table is
/// wide.
fn printed_table(step: &RecordedStep) -> Option<(Resource, bool)> {
    let mut arguments = step.command.strip_prefix("kubectl get ")?.split(' ');
    let resource = Resource::named(arguments.next()?)?;
    let wide = step.command.contains("-o wide");
    let has_output_flag = step.command.contains("-o ");
    let has_printer =
        PRINTERS.iter().any(|(of, _)| *of == resource) || layout::of(resource).is_some();
    (has_printer && (wide || !has_output_flag)).then_some((resource, wide))
}

/// Returns all recorded cases with their names.
fn cases() -> Vec<(String, Vec<RecordedStep>)> {
    let mut cases: Vec<_> = std::fs::read_dir(recordings("kubectl"))
        .expect("a directory")
        .map(|entry| entry.expect("an entry").path())
        .map(|path| {
            (path.display().to_string(), std::fs::read_to_string(&path).expect("a UTF-8 file"))
        })
        .map(|(name, text)| (name, steps(&text)))
        .collect();
    cases.shared_sort_by(|a, b| a.0.cmp(&b.0));
    cases
}

#[test]
fn columns_match_recordings() {
    let mut compared = 0;
    for (name, steps) in cases() {
        for step in &steps {
            let Some((resource, wide)) = printed_table(step) else { continue };
            let heading = step.output.as_deref().and_then(|output| output.lines().next());
            let Some(heading) = heading.filter(|it| it.starts_with("NAME")) else { continue };
            let mut actual = split_cells(heading);
            actual.retain(|cell| cell != "NAMESPACE");
            let expected: Vec<String> = columns(resource)
                .iter()
                .filter(|column| wide || column.priority == 0)
                .map(|column| column.name.to_uppercase())
                .collect();
            actual.truncate(expected.len());
            assert_eq!(actual, expected, "{name}: {}", step.command);
            compared += 1;
        }
    }
    println!("{compared} recorded headings match");
}

/// Returns the objects that the steps printed with `kubectl get -o yaml`.
fn recorded_objects(steps: &[RecordedStep]) -> Vec<Object> {
    let full = steps.iter().filter(|step| step.command.starts_with("kubectl get "));
    let full = full.filter(|step| step.command.ends_with("-o yaml"));
    let values = full.filter_map(|step| Some(document(step.output.as_deref()?)));
    let objects = values.filter_map(|value| Some(Object::load(resource_of(&value)?, &value)));
    objects.collect()
}

/// Returns an object's non-empty cells, with the age masked as in the recordings.
fn normalized(object: &Object, wide: bool) -> Vec<String> {
    let columns = columns(object.resource()).iter();
    let cells = row(object, now()).cells;
    let cells = cells.iter().zip(columns).filter(|(_, column)| wide || column.priority == 0);
    let cells = cells.map(|(cell, column)| match column.name.as_str() {
        "Age" => "AGE".to_owned(),
        _ => cell.to_string(),
    });
    cells.filter(|cell| !cell.is_empty()).collect()
}

#[test]
fn rows_match_recordings() {
    let mut found = 0;
    let mut all = 0;
    for (name, steps) in cases() {
        for object in recorded_objects(&steps) {
            let Some(_) = PRINTERS.iter().find(|(of, _)| *of == object.resource()) else {
                continue;
            };
            let tables =
                steps.iter().filter_map(|step| Some((printed_table(step)?, step.output.as_ref()?)));
            let tables = tables.filter(|((of, _), _)| *of == object.resource());
            let rows: Vec<(bool, Vec<String>)> = tables
                .flat_map(|((_, wide), output)| {
                    output.lines().map(move |line| (wide, split_cells(line)))
                })
                .filter(|(_, cells)| cells.first().is_some_and(|first| object.name() == first))
                .collect();
            if rows.is_empty() {
                continue;
            }
            all += 1;
            let ours = |wide: bool| normalized(&object, wide);
            let is_match = rows.iter().any(|(wide, row)| *row == ours(*wide));
            assert!(is_match, "{name}: {:?} is not among {rows:#?}", ours(true));
            found += 1;
        }
    }
    println!("{found} of {all} recorded objects match their recorded row");
}
