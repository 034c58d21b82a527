//! The format of the catalog's tables.
//!
//! A record begins with a name and continues on indented lines. Fields are separated by " | " and
//! list items by commas. A line that begins with `#` is a comment.

/// A name with its fields.
#[derive(PartialEq, Debug)]
pub(crate) struct Record {
    pub name: &'static str,
    /// The items of each field. Few names are equally long, so a scan beats a map.
    fields: Vec<(&'static str, Vec<&'static str>)>,
}

impl Record {
    /// Returns the items of a field; empty if the record lacks it.
    pub(crate) fn list(&self, field: &str) -> &[&'static str] {
        let found = self.fields.iter().rfind(|(name, _)| *name == field);
        found.map_or(&[], |(_, items)| items)
    }

    pub(crate) fn has(&self, field: &str) -> bool {
        !self.list(field).is_empty()
    }
}

pub(crate) fn parse(text: &'static str) -> Vec<Record> {
    let mut records: Vec<Record> = Vec::new();
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        let Some((name, fields)) = line.split_once(' ') else { continue };
        if !name.is_empty() {
            records.push(Record { name, fields: Vec::new() });
        }
        let Some(record) = records.last_mut() else { continue };
        // A body has a line of its own, because it may contain the separators.
        if let Some(body) = fields.strip_prefix(" body ") {
            record.fields.push(("body", vec![body]));
            continue;
        }
        for field in fields.trim_start().split(" | ") {
            let (key, value) = field.split_once(' ').unwrap_or((field, ""));
            record.fields.push((key, value.split(',').collect()));
        }
    }
    records
}

/// Asserts that a table is sorted by name, and that its comments document each field.
#[cfg(test)]
pub(crate) fn assert_well_formed(text: &'static str) {
    let header: Vec<&str> = text.lines().filter(|it| it.starts_with('#')).collect();
    let records = parse(text);
    assert!(records.is_sorted_by(|a, b| a.name < b.name));
    for record in &records {
        for (key, _) in &record.fields {
            let mentions = [format!("# {key} "), format!("`{key}`")];
            let is_documented = header.iter().any(|it| mentions.iter().any(|key| it.contains(key)));
            assert!(is_documented, "{} has the field {key}", record.name);
        }
    }
}
