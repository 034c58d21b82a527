//! A change to one field of a workload, as an edit of its manifest or as a `kubectl patch`.

use orrery_api::{Object, Step, Str, Value};
use orrery_edit::value_at;
use orrery_manifest::{Document, read, to_yaml};

use crate::{lacks::defines, shell};

#[derive(Clone, Debug)]
pub struct Change {
    pub workload: Object,
    /// The container that gets the field; `None` for a field of the workload's `spec`.
    pub(super) container: Option<Str>,
    pub(super) key: &'static str,
    pub(super) value: Value,
}

impl Change {
    /// Returns the name by which the change is known.
    pub fn name(&self) -> &'static str {
        match self.key {
            "lifecycle" if self.value.at("preStop").is_null() => "postStart",
            "lifecycle" => "preStop",
            "strategy" => "RollingUpdate",
            key => key,
        }
    }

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
        let (index, document, mut path) = self.locate(text)?;
        path.push(Step::Key(self.key.into()));
        if value_at(&document.value, &path).is_null() {
            return orrery_edit::set(text, index, &path, &self.value);
        }
        // Of the fields that are set already, only a `type` is replaced.
        path.push(Step::Key("type".into()));
        value_at(&document.value, &path).as_str()?;
        orrery_edit::set(text, index, &path, self.value.at("type"))
    }

    /// Returns the workload's document with its index, and the path of the map that gets the field.
    fn locate(&self, text: &str) -> Option<(usize, Document, Vec<Step>)> {
        let is_workload = |document: &Document| {
            let namespace = document.value.at("metadata").at("namespace").as_str();
            defines(&document.value, self.workload.resource().info().kind, self.workload.name())
                && namespace.is_none_or(|it| it == self.workload.namespace())
        };
        let (documents, None) = read(text) else { return None };
        let (index, document) = documents.into_iter().enumerate().find(|it| is_workload(&it.1))?;
        let mut path = vec![Step::Key("spec".into())];
        if let Some(name) = &self.container {
            path.extend(["template", "spec", "containers"].map(|key| Step::Key(key.into())));
            let containers = value_at(&document.value, &path).items();
            path.push(Step::Index(containers.iter().position(|it| it.at("name").text() == name)?));
        }
        Some((index, document, path))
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
        let container = container.map(Str::from);
        let value = Value::map([("type", "B".into())]);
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
            " [{name: a, x: {type: B}, image: i}]\n"
        );
        assert_eq!(add(" [{name: a, image: i, x: {y: 1}}]\n"), None);
        assert_eq!(add(" [{name: other, image: i}]\n"), None);
        assert_eq!(edit(None, "s", "  s: {type: 'A'} # A\n").unwrap(), "  s: {type: 'B'} # A\n");
    }
}
