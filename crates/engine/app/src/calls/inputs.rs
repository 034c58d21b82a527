//! The texts that a container receives: its variables, its arguments and its mounted files.

use orrery_api::types::{ConfigMap, Container, Service};
use orrery_api::{Key, Object, Resource, Step, Str, Value, base64};
use orrery_sim::VecMap;

use crate::references::{CONFIG_KINDS, name_field};
use crate::{Location, Objects, SourceKind, Template};

/// The most variables, the most arguments and the most files that are read of one container.
const ITEMS_MAX: usize = 500;
/// The size of the longest value or file that is read.
const TEXT_BYTES_MAX: usize = 64 << 10;
/// The size of the longest value that replaces a reference.
const REFERENCE_BYTES_MAX: usize = 1 << 10;
/// The endings of files that are content or certificates, not configuration.
const CONTENT: [&str; 9] = [".html", ".htm", ".css", ".md", ".svg", ".sql", ".crt", ".pem", ".key"];

/// A variable's value, an argument or a file, with its references expanded.
#[derive(Clone)]
pub(super) struct Input {
    pub kind: SourceKind,
    /// A variable's name, the flag before an argument, or a file's path.
    pub name: Str,
    pub text: Str,
    /// The text without the parts that come from Secrets.
    pub public: Str,
    pub location: Location,
}

impl Input {
    /// Returns whether a part of the text, in lower case, is known only from a Secret.
    pub(super) fn hides(&self, part: &str) -> bool {
        self.text != self.public && !self.public.to_ascii_lowercase().contains(part)
    }
}

/// Reads the inputs of one container.
pub(super) struct Inputs<'a> {
    objects: &'a dyn Objects,
    template: &'a Template<'a>,
    pub container: &'a Container,
    /// The container's path in the pod.
    field: String,
    /// In the order of their definitions.
    pub variables: Vec<Input>,
    by_name: VecMap<Str, usize>,
}

/// Returns the keys of a ConfigMap or a Secret that can hold text.
fn keys(object: &Object) -> Vec<&str> {
    if let Some(map) = object.get::<ConfigMap>() {
        return map.body.data.iter().take(ITEMS_MAX).map(|(key, _)| key.as_str()).collect();
    }
    let parts = ["data", "stringData"].into_iter().filter_map(|it| object.part(it).as_map());
    parts.flat_map(|it| it.iter()).take(ITEMS_MAX).map(|(key, _)| key.as_str()).collect()
}

fn value_of(object: &Object, key: &str) -> Option<Str> {
    let fits = |text: &&str| text.len() <= TEXT_BYTES_MAX;
    if let Some(map) = object.get::<ConfigMap>() {
        return map.body.data.get(key).filter(|it| fits(&it.as_str())).cloned();
    }
    if let Some(text) = object.part("stringData").at(key).as_str().filter(fits) {
        return Some(text.into());
    }
    let bytes = base64::decode(object.part("data").at(key).as_str().filter(fits)?).ok()?;
    str::from_utf8(&bytes).ok().map(Str::from)
}

fn location_of(object: &Object, key: &str) -> Location {
    let mut location = Location::new(object, "data");
    location.path.0.push(Step::Key(key.into()));
    location
}

/// Returns whether a variable is one of those that the kubelet adds for each Service.
fn is_service_link(name: &str) -> bool {
    name.ends_with("_SERVICE_HOST") || name.contains("_PORT_") || name.ends_with("_SERVICE_PORT")
}

impl<'a> Inputs<'a> {
    /// `started` holds the variables with which the container started, if it runs.
    pub(super) fn new(
        objects: &'a dyn Objects,
        template: &'a Template<'a>,
        container: &'a Container,
        field: String,
        started: Option<&[(Str, Str)]>,
    ) -> Self {
        let by_name = VecMap::default();
        let mut inputs =
            Self { objects, template, container, field, variables: Vec::new(), by_name };
        inputs.read_env_from();
        if let Some(started) = started.filter(|_| !inputs.items("envFrom").is_empty()) {
            inputs.restore_env_from(started);
        }
        for at in 0..inputs.items("env").len() {
            inputs.read_env(at, started);
        }
        inputs
    }

    /// Returns the address of one of the container's fields.
    pub(super) fn location(&self, field: &str) -> Location {
        self.template.location(&format!("{}.{field}", self.field))
    }

    fn items(&self, field: &str) -> &'a [Value] {
        let all = self.container.other(field).map_or(&[][..], Value::items);
        &all[..all.len().min(ITEMS_MAX)]
    }

    fn get(&self, resource: Resource, name: &str) -> Option<&'a Object> {
        self.objects.get(resource, &Key::new(&self.template.meta.namespace, name))
    }

    fn define(&mut self, variable: Input) {
        if let Some(at) = self.by_name.get(&variable.name) {
            self.variables[*at] = variable;
        } else if self.variables.len() < ITEMS_MAX {
            self.by_name.insert(variable.name.clone(), self.variables.len());
            self.variables.push(variable);
        }
    }

    fn set(&mut self, name: &str, text: Str, is_secret: bool, location: Location) {
        let public = if is_secret { Str::new_static("$") } else { text.clone() };
        let kind = SourceKind::Env(name.into());
        self.define(Input { kind, name: name.into(), text, public, location });
    }

    fn read_env_from(&mut self) {
        for from in self.items("envFrom") {
            for kind in &CONFIG_KINDS {
                let name = from.at(kind.in_env_from).at("name").text();
                let Some(object) = self.get(kind.resource, name) else { continue };
                for key in keys(object) {
                    let name = [from.at("prefix").text(), key].concat();
                    let text = value_of(object, key).unwrap_or_default();
                    self.set(
                        &name,
                        text,
                        kind.resource == Resource::SECRETS,
                        location_of(object, key),
                    );
                }
            }
        }
    }

    /// Replaces what `envFrom` gives today with what it gave when the container started.
    fn restore_env_from(&mut self, started: &[(Str, Str)]) {
        let today = std::mem::take(&mut self.variables);
        let by_name = std::mem::take(&mut self.by_name);
        // A value that has changed since may have come from any of the sources.
        let is_secret = self.items("envFrom").iter().any(|it| !it.at("secretRef").is_null());
        let mut changed = Vec::new();
        let mut is_kept = vec![false; today.len()];
        for (name, text) in started {
            let is_in_env = || self.items("env").iter().any(|it| it.at("name").text() == name);
            let is_link = is_service_link(name) || name.ends_with("_PORT") && text.contains("://");
            match by_name.get(name).copied() {
                Some(at) if today[at].text == *text || is_in_env() => is_kept[at] = true,
                Some(at) => changed.push((name, text, today[at].location.clone())),
                None if is_link || name == "HOSTNAME" || is_in_env() => {}
                None => changed.push((name, text, self.location("envFrom"))),
            }
        }
        for (variable, _) in today.into_iter().zip(is_kept).filter(|(_, is_kept)| *is_kept) {
            self.define(variable);
        }
        for (name, text, location) in changed {
            self.set(name, text.clone(), is_secret, location);
        }
    }

    fn read_env(&mut self, at: usize, started: Option<&[(Str, Str)]>) {
        let entries = self.items("env");
        let name = entries[at].at("name").text();
        let from = entries[at].at("valueFrom");
        if from.is_null() {
            let location = self.location(&format!("env[{at}].value"));
            let text = entries[at].at("value").text();
            return self.define(self.expanded(SourceKind::Env(name.into()), name, text, location));
        }
        let location = self.location(&format!("env[{at}].valueFrom"));
        let Some(kind) = CONFIG_KINDS.iter().find(|it| !from.at(it.in_value_from).is_null()) else {
            let is_namespace = from.at("fieldRef").at("fieldPath").text() == "metadata.namespace";
            let text = if is_namespace { self.template.meta.namespace.as_str() } else { "$" };
            return self.set(name, text.into(), false, location);
        };
        let source = from.at(kind.in_value_from);
        let key = source.at("key").text();
        let object = self.get(kind.resource, source.at("name").text());
        let today = object.and_then(|it| value_of(it, key));
        let is_final = || entries[at + 1..].iter().all(|it| it.at("name").text() != name);
        let text = match started.filter(|_| is_final()) {
            // An optional key that is missing leaves the earlier definition in place.
            Some(_) if today.is_none() && self.by_name.contains_key(name) => None,
            Some(all) => all.iter().rfind(|it| it.0 == name).map(|it| it.1.clone()),
            None => today,
        };
        if let Some(text) = text {
            let location = object.map_or(location, |it| location_of(it, key));
            self.set(name, text, kind.resource == Resource::SECRETS, location);
        }
    }

    pub(super) fn arguments(&self) -> Vec<Input> {
        let mut all = Vec::new();
        let mut flag = "";
        for (field, list) in [("command", &self.container.command), ("args", &self.container.args)]
        {
            for (at, text) in list.iter().take(ITEMS_MAX).enumerate() {
                let location = self.location(&format!("{field}[{at}]"));
                let is_flag = text.starts_with('-');
                let name = if is_flag { "" } else { flag };
                all.push(self.expanded(SourceKind::Args, name, text, location));
                flag = if is_flag && !text.contains('=') { text } else { "" };
            }
        }
        all
    }

    pub(super) fn files(&self) -> Vec<Input> {
        let mut all = Vec::new();
        for mount in self.container.volume_mounts.iter().take(ITEMS_MAX) {
            let mut volumes = self.template.spec.volumes.iter();
            let Some(volume) = volumes.find(|it| it.at("name") == mount.at("name")) else {
                continue;
            };
            for part in volume.at("projected").at("sources").items().iter().chain([volume]) {
                for kind in &CONFIG_KINDS {
                    let source = part.at(kind.in_volume);
                    let name = source.at(name_field(source)).as_str();
                    if let Some(object) = name.and_then(|name| self.get(kind.resource, name)) {
                        self.read_files(object, source.at("items").items(), mount, &mut all);
                    }
                }
            }
        }
        all
    }

    fn read_files(&self, object: &Object, items: &[Value], mount: &Value, all: &mut Vec<Input>) {
        let files: Vec<(&str, &str)> = match items {
            [] => keys(object).into_iter().map(|key| (key, key)).collect(),
            _ => items.iter().map(|it| (it.at("key").text(), it.at("path").text())).collect(),
        };
        let directory = mount.at("mountPath").text().trim_end_matches('/');
        let sub_path = mount.at("subPath").text();
        for (key, path) in files {
            let path = match path.strip_prefix(sub_path) {
                _ if sub_path.is_empty() => format!("{directory}/{path}"),
                Some(rest) if rest.is_empty() || rest.starts_with('/') => {
                    [directory, rest].concat()
                }
                _ => continue,
            };
            if all.len() >= ITEMS_MAX || CONTENT.iter().any(|it| path.ends_with(it)) {
                continue;
            }
            let Some(text) = value_of(object, key) else { continue };
            let kind = SourceKind::File { name: key.into(), line: 1 };
            let mut file = self.expanded(kind, &path, &text, location_of(object, key));
            if object.resource() == Resource::SECRETS {
                file.public = Str::default();
            }
            all.push(file);
        }
    }

    fn expanded(&self, kind: SourceKind, name: &str, text: &str, location: Location) -> Input {
        let mut full = String::new();
        let mut public = String::new();
        let text = if text.len() <= TEXT_BYTES_MAX { text } else { "" };
        for (at, piece) in text.split('$').enumerate() {
            let mut rest = piece;
            if at > 0 {
                let found = Placeholder::parse(piece).filter(|_| full.len() < TEXT_BYTES_MAX);
                let found = found.unwrap_or(Placeholder { name: "", fallback: "$", rest });
                let variable = self.by_name.get(found.name).map(|at| &self.variables[*at]);
                // A value of several lines would change the line numbers.
                let fits = |it: &&Input| {
                    it.text.len().max(it.public.len()) <= REFERENCE_BYTES_MAX
                        && !it.text.trim().contains('\n')
                };
                let variable = variable.filter(fits);
                let link = self.service_link(found.name);
                let fallback = link.as_deref().unwrap_or(found.fallback);
                full += variable.map_or(fallback, |it| it.text.trim());
                public += variable.map_or(fallback, |it| it.public.trim());
                rest = found.rest;
                // nginx has variables of its own.
                if variable.is_none() && link.is_none() && piece.starts_with(found.name) {
                    rest = piece;
                }
            }
            full += rest;
            public += rest;
        }
        Input { kind, name: name.into(), text: full.into(), public: public.into(), location }
    }

    /// Returns the value of a variable such as `DB_SERVICE_HOST`, which the kubelet defines.
    fn service_link(&self, variable: &str) -> Option<String> {
        let (name, part) = variable.rsplit_once("_SERVICE_")?;
        let name = name.to_ascii_lowercase().replace('_', "-");
        let spec = &self.get(Resource::SERVICES, &name)?.get::<Service>()?.spec;
        match (part, spec.cluster_ip.as_str()) {
            (_, "None") => None,
            ("HOST", "") => Some(name),
            ("HOST", address) => Some(address.to_owned()),
            ("PORT", _) => Some(spec.ports.first()?.port.to_string()),
            _ => None,
        }
    }
}

/// `$(NAME)`, or a form that shells and frameworks expand: `$NAME`, `${NAME}`, `${NAME:default}`.
struct Placeholder<'a> {
    name: &'a str,
    /// The default, or else `$`, which no host can contain.
    fallback: &'a str,
    rest: &'a str,
}

impl<'a> Placeholder<'a> {
    /// Parses the text after a dollar sign.
    fn parse(text: &'a str) -> Option<Self> {
        let (inner, rest) = match text.as_bytes().first()? {
            b'(' => text[1..].split_once(')')?,
            b'{' => text[1..].split_once('}')?,
            _ => {
                let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
                text.split_at(end.unwrap_or(text.len()))
            }
        };
        let (name, default) = inner.split_once(':').unwrap_or((inner, "$"));
        let fallback = default.trim_start_matches(['-', '=']);
        (!inner.contains(char::is_whitespace)).then_some(Self { name, fallback, rest })
    }
}
