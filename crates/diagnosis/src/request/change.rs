//! A change to one field of a workload, as an edit of its manifest or as a `kubectl patch`.
//!
//! Invariant: an edit keeps all other text, and is used only if the result parses to the change.

use orrery_api::{Object, Step, Str, Value};
use orrery_manifest::{Document, Pos, read, to_yaml};

use crate::shell;

#[derive(Clone, Debug)]
pub struct Change {
    pub workload: Object,
    /// The container that gets the field; `None` for a field of the workload's `spec`.
    pub(super) container: Option<Str>,
    pub(super) key: &'static str,
    pub(super) value: Value,
}

/// Returns the byte offset of a position.
fn offset(text: &str, at: Pos) -> Option<usize> {
    let start: usize = text.split_inclusive('\n').take(at.line as usize - 1).map(str::len).sum();
    let (within, _) = text[start..].char_indices().nth(at.column as usize - 1)?;
    Some(start + within)
}

fn value_at<'a>(document: &'a Document, path: &[Step]) -> &'a Value {
    path.iter().fold(&document.value, |value, step| match step {
        Step::Key(key) => value.at(key),
        Step::Index(index) => value.items().get(*index).unwrap_or(Value::null()),
    })
}

impl Change {
    /// Returns the field as lines of YAML.
    pub fn lines(&self) -> Vec<String> {
        to_yaml(&Value::map([(self.key, self.value.clone())])).lines().map(str::to_owned).collect()
    }

    /// Returns the command that makes the change.
    pub fn command(&self) -> String {
        let mut spec = Value::map([(self.key, self.value.clone())]);
        if let Some(name) = &self.container {
            *spec.entry("name") = name.clone().into();
            let pod = Value::map([("containers", [spec].into_iter().collect())]);
            spec = Value::map([("template", Value::map([("spec", pod)]))]);
        }
        let patch = shell::word(&Value::map([("spec", spec)]).to_json());
        shell::kubectl("patch", &self.workload, &format!("-p {patch}"))
    }

    /// Returns `text` with the change, if it defines the workload and can take the change.
    pub fn edit(&self, text: &str) -> Option<String> {
        let (document, parent) = self.locate(text)?;
        let within = |keys: &[&str]| {
            let keys = keys.iter().map(|key| Step::Key((*key).into()));
            parent.iter().cloned().chain(keys).collect::<Vec<_>>()
        };
        let (field, present) = (within(&[self.key]), value_at(&document, &parent).at(self.key));
        let attempts = if present.is_null() {
            self.insertions(text, document.spot.key_span(&within(&["image"])).from)?
        } else {
            // Of the fields that are set already, only a `type` is replaced.
            let at = offset(text, document.spot.value_span(&within(&[self.key, "type"])).from)?;
            let (old, new) = (present.at("type").as_str()?, self.value.at("type").as_str()?);
            vec![text[..at].to_owned() + &text[at..].replacen(old, new, 1)]
        };
        attempts.into_iter().find(|edited| {
            self.locate(edited).is_some_and(|(new, _)| *value_at(&new, &field) == self.value)
        })
    }

    /// Returns `text` with the field beside the key at a position, in block and in flow style.
    fn insertions(&self, text: &str, key: Pos) -> Option<Vec<String>> {
        let at = offset(text, key)?;
        let line_end = text[at..].find(['\r', '\n']).map_or(text.len(), |end| at + end);
        let newline = if text.contains("\r\n") { "\r\n" } else { "\n" };
        let indent = " ".repeat(key.column as usize - 1);
        let block: String = self.lines().iter().flat_map(|it| [newline, &indent, it]).collect();
        let flow = format!("\"{}\": {}, ", self.key, self.value.to_json());
        let insert = |at: usize, new: &str| [&text[..at], new, &text[at..]].concat();
        Some(vec![insert(line_end, &block), insert(at, &flow)])
    }

    /// Returns the document of the workload, and the path in it of the map that gets the field.
    fn locate(&self, text: &str) -> Option<(Document, Vec<Step>)> {
        let is_workload = |document: &Document| {
            let meta = document.value.at("metadata");
            document.value.at("kind").text() == self.workload.resource().info().kind
                && meta.at("name").text() == self.workload.name()
                && meta.at("namespace").as_str().is_none_or(|it| it == self.workload.namespace())
        };
        let (documents, None) = read(text) else { return None };
        let document = documents.into_iter().find(is_workload)?;
        let mut path = vec![Step::Key("spec".into())];
        if let Some(name) = &self.container {
            path.extend(["template", "spec", "containers"].map(|key| Step::Key(key.into())));
            let containers = value_at(&document, &path).items();
            path.push(Step::Index(containers.iter().position(|it| it.at("name").text() == name)?));
        }
        Some((document, path))
    }
}

#[cfg(test)]
mod tests {
    use orrery_api::Resource;

    use super::*;

    const HEAD: &str = "kind: Deployment\nmetadata: {name: web}\nspec:\n";

    fn edit(container: Option<&str>, key: &'static str, spec: &str) -> Option<String> {
        let value = &read("metadata: {name: web, namespace: default}").0[0].value;
        let workload = Object::load(Resource::DEPLOYMENTS, value);
        let (container, value) = (container.map(Str::from), Value::map([("type", "B".into())]));
        let edited = Change { workload, container, key, value }.edit(&[HEAD, spec].concat())?;
        Some(edited[HEAD.len()..].to_owned())
    }

    #[test]
    fn an_edit_follows_the_style_of_the_manifest() {
        let add = |containers: &str| {
            let start = "  template:\n    spec:\n      containers:";
            Some(edit(Some("a"), "x", &[start, containers].concat())?[start.len()..].to_owned())
        };
        assert_eq!(
            add("\n      - image: 가 # c\n        name: a").unwrap(),
            "\n      - image: 가 # c\n        x:\n          type: B\n        name: a"
        );
        assert_eq!(
            add(" [{name: a, image: i}]\n").unwrap(),
            " [{name: a, \"x\": {\"type\":\"B\"}, image: i}]\n"
        );
        assert_eq!(add(" [{name: a, image: i, x: {y: 1}}]\n"), None);
        assert_eq!(add(" [{name: other, image: i}]\n"), None);
        assert_eq!(edit(None, "s", "  s: {type: 'A'} # A\n").unwrap(), "  s: {type: 'B'} # A\n");
    }
}
