//! The files that a change takes away from a container, which still names them. Its pod starts
//! without them, and the assumed program reads nothing, so no run shows it.

use crate::input::{Input, Item};
use orrery_api::{Resource, Value};
use orrery_app::generated;
use orrery_finding_texts::diagnosis;
use orrery_finding_texts::stress::{since as texts, some_of};
use orrery_rules::Severity;

/// The most files of a volume that a finding lists.
const LISTED_MAX: usize = 8;

/// A ConfigMap or a Secret of which all files are known.
struct Volume<'a> {
    resource: Resource,
    name: &'a str,
    files: Vec<&'a str>,
    /// Whether `items` chooses the files, which otherwise are the object's keys.
    has_items: bool,
}

/// A file that a container expects in such a volume.
struct Expected<'a> {
    container: &'a str,
    /// Its path in the container.
    path: &'a str,
    /// Its path in the volume.
    file: &'a str,
    volume: Volume<'a>,
    /// The field that names it, from the pod's root.
    field: String,
    is_argument: bool,
}

impl Expected<'_> {
    fn is_present(&self) -> bool {
        let is_folder_of =
            |file: &str| file.strip_prefix(self.file).is_some_and(|it| it.starts_with('/'));
        self.volume.files.iter().any(|it| *it == self.file || is_folder_of(it))
    }
}

/// Returns whether a path has no pattern and no variable, and is none of the kubelet's own links.
fn is_literal(file: &str) -> bool {
    file.starts_with(char::is_alphanumeric)
        && file.chars().all(|c| c.is_alphanumeric() || "._-/".contains(c))
}

/// Returns each argument and each variable of a container that may be a path, with its field.
fn named_paths(container: &Value) -> Vec<(String, &str)> {
    let mut all = Vec::new();
    for list in ["command", "args"] {
        for (at, word) in container.at(list).items().iter().enumerate() {
            all.extend(word.text().rsplit('=').next().map(|it| (format!("{list}[{at}]"), it)));
        }
    }
    for (at, variable) in container.at("env").items().iter().enumerate() {
        all.push((format!("env[{at}].value"), variable.at("value").text()));
    }
    all
}

/// Returns the innermost mount that has a path, and the path in its volume.
fn mount_of<'a>(mounts: &'a [Value], path: &'a str) -> Option<(&'a Value, &'a str)> {
    let below = |mount: &'a Value| {
        let rest = path.strip_prefix(mount.at("mountPath").text().trim_end_matches('/'))?;
        (rest.is_empty() || rest.starts_with('/')).then_some((mount, rest.trim_matches('/')))
    };
    mounts.iter().filter_map(below).min_by_key(|(_, file)| file.len())
}

impl Input {
    fn volume_of<'a>(&'a self, item: &'a Item, mount: &Value) -> Option<Volume<'a>> {
        let volumes = item.pod_spec().at("volumes").items();
        let volume = volumes.iter().find(|it| it.at("name") == mount.at("name"))?;
        let (resource, source, name) = match volume.at("configMap") {
            Value::Null => (Resource::SECRETS, volume.at("secret"), "secretName"),
            source => (Resource::CONFIGMAPS, source, "name"),
        };
        let name = source.at(name).as_str()?;
        let files: Vec<&str> =
            match (source.at("items").items(), self.referred(item, resource, name)) {
                ([], _)
                    if resource == Resource::SECRETS
                        && self.is_generated(item.namespace(), name) =>
                {
                    let makers = self.custom.iter().filter(|it| it.namespace() == item.namespace());
                    let mut secrets = makers.flat_map(|it| generated::secrets(&it.value));
                    secrets.find(|it| it.name == name)?.keys
                }
                ([], object) => object?.entries().map(|(key, _)| key).collect(),
                (chosen, _) => {
                    chosen.iter().map(|it| it.at("path").text().trim_start_matches("./")).collect()
                }
            };
        let has_items = !source.at("items").is_empty();
        // A program fills an object that is deployed empty.
        (!files.is_empty()).then_some(Volume { resource, name, files, has_items })
    }

    fn expected_files<'a>(&'a self, item: &'a Item) -> Vec<Expected<'a>> {
        let mut all = Vec::new();
        for group in ["initContainers", "containers"] {
            for (at, container) in item.pod_spec().at(group).items().iter().enumerate() {
                let mut add = |mount: &Value, path: &'a str, file: &'a str, field: &str| {
                    let volume = is_literal(file).then(|| self.volume_of(item, mount)).flatten();
                    all.extend(volume.map(|volume| Expected {
                        container: container.at("name").text(),
                        path,
                        file,
                        volume,
                        field: format!("spec.{group}[{at}].{field}"),
                        is_argument: field.starts_with("args") || field.starts_with("command"),
                    }));
                };
                let mounts = container.at("volumeMounts").items();
                for (at, mount) in mounts.iter().enumerate() {
                    let file = mount.at("subPath").text().trim_end_matches('/');
                    add(
                        mount,
                        mount.at("mountPath").text(),
                        file,
                        &format!("volumeMounts[{at}].subPath"),
                    );
                }
                for (field, path) in named_paths(container) {
                    if let Some((mount, file)) = mount_of(mounts, path)
                        && mount.at("subPath").is_empty()
                        && mount.at("subPathExpr").is_empty()
                    {
                        add(mount, path, file, &field);
                    }
                }
            }
        }
        all
    }

    pub(super) fn report_lost_files(&mut self, item: &Item, old: &Self, before: Option<&Item>) {
        let earlier = before.map(|it| old.expected_files(it)).unwrap_or_default();
        let mut findings = Vec::new();
        for lost in self.expected_files(item).iter().filter(|it| !it.is_present()) {
            let same =
                earlier.iter().find(|it| it.container == lost.container && it.path == lost.path);
            if same.is_some_and(|it| !it.is_present()) {
                continue;
            }
            // A variable or a mount may be for a file that the program can do without.
            let is_needed = lost.is_argument || same.is_some();
            let severity = if is_needed { Severity::Error } else { Severity::Warning };
            let Volume { resource, name, files, has_items } = &lost.volume;
            let kind = resource.info().kind;
            let headline = match has_items {
                true => texts::not_among_items(kind, name, lost.file),
                false => diagnosis::missing_key(kind, name, lost.file).cause,
            };
            let field = item.template_field() + &lost.field;
            let mut found = super::finding("near-miss", severity, &field, headline);
            let files = some_of(files, LISTED_MAX);
            found.detail = Some(texts::expects_file(lost.container, lost.path, &files));
            findings.push(found);
        }
        for found in findings {
            if let Some(place) = item.place_of(&found.at.field.0) {
                self.report(found, place.clone(), None);
            }
        }
    }
}
