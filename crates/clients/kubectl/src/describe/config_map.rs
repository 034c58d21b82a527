//! `kubectl describe` for ConfigMaps. Models kubectl/pkg/describe ConfigMapDescriber.

use super::prefix_writer::PrefixWriter;
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value, base64};

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    let entries = |map: &Value| map.as_map().map(|map| map.iter().map(entry).collect::<Vec<_>>());
    writer.line(0, "\nData\n====");
    for (key, text) in entries(value.at("data")).unwrap_or_default() {
        writer.line(0, format!("{key}:\n----\n{text}\n"));
    }
    writer.line(0, "\nBinaryData\n====");
    for (key, text) in entries(value.at("binaryData")).unwrap_or_default() {
        let bytes = base64::decode(&text).map_or(0, |bytes| bytes.len());
        writer.line(0, format!("{key}: {bytes} bytes"));
    }
    writer.line(0, "");
    Ok(())
}

fn entry((key, value): (&orrery_api::Str, &Value)) -> (String, String) {
    (key.to_string(), value.text().to_owned())
}
