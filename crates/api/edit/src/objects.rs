//! Further objects: a document at the end of a text, or an item of a List.

use orrery_api::{Path, Value};
use orrery_manifest::{parse_json, to_yaml};

use crate::Edit;
use crate::endings::values;
use crate::source::Source;

impl Source<'_> {
    pub(crate) fn append(&self, value: &Value) -> Option<String> {
        let mut wanted = values(self.text)?;
        wanted.push(value.clone());
        let start = if self.text.ends_with('\n') { "" } else { "\n" };
        let json = format!("{}{start}{}\n", self.text, value.to_json_pretty().trim_end());
        let yaml = format!("{}{start}---\n{}", self.text, to_yaml(value));
        let mut attempts = [json, yaml].into_iter().skip(usize::from(!self.is_json()));
        attempts.find(|text| values(text).as_ref() == Some(&wanted))
    }

    pub(crate) fn add_object(&self, object: &Value) -> Option<String> {
        let items = self.value().at("items");
        let is_one_json = self.documents.len() == 1 && parse_json(self.text).is_ok();
        if self.value().at("kind").text() == "List" {
            let path = Path::parse(&format!("items[{}]", items.items().len()));
            let edited = self.edit(&Edit::Set(path, object.clone()))?;
            let spread = with_item_on_lines(self.text, &edited, object).filter(|_| is_one_json);
            Some(spread.filter(|it| values(it) == values(&edited)).unwrap_or(edited))
        } else if is_one_json && items.is_null() {
            Source::read(&as_json_list(self.text), self.index)?.add_object(object)
        } else {
            self.append(object)
        }
    }
}

fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
}

/// Returns one level of a JSON text's indentation.
fn json_indent(text: &str) -> &str {
    text.trim().lines().nth(1).map_or("", indentation)
}

/// Lays out the item that `edited` has before a closing bracket, if that bracket starts a line.
fn with_item_on_lines(text: &str, edited: &str, item: &Value) -> Option<String> {
    let bracket = text.bytes().zip(edited.bytes()).position(|(old, new)| old != new)?;
    let head = text.get(..bracket)?.trim_end();
    let (_, margin) = text[head.len()..bracket].rsplit_once('\n')?;
    let pretty = item.to_json_pretty();
    let width = json_indent(&pretty).len().max(1);
    let mut all = format!("{head},");
    for line in pretty.lines() {
        let indent = json_indent(text).repeat(indentation(line).len() / width + 1);
        all.extend(["\n", margin, &indent, line.trim_start()]);
    }
    Some(all + &text[head.len()..])
}

/// Returns a List whose only item is the object of a JSON text.
fn as_json_list(text: &str) -> String {
    let object = text.trim();
    let end = if object.contains('\n') { "\n" } else { "" };
    let indent = json_indent(text);
    let item: String = object.split_inclusive('\n').flat_map(|it| [indent, indent, it]).collect();
    let next = [end, indent].concat();
    let head = format!(r#"{{{next}"apiVersion": "v1",{next}"kind": "List",{next}"items": ["#);
    format!("{head}{end}{item}{next}]{end}}}{}", &text[text.trim_end().len()..])
}
