//! What a container's program does, resolved fact by fact: annotation over profile over catalog
//! over assumption.

use std::fmt;
use std::sync::Arc;

use super::assumed::{self, Expectations};
use super::calls::{self, DeclaredCall};
use super::facts::{KnownProgram, Property};
use super::images::{Image, ResolvedImage, base_name};
use super::overrides::{self, Overrides};
use super::profile::settings::{Described, Items, Setting};
use super::profile::{Layer, Profiles};
use super::{Protocol, argv_with, is_sidecar, servers};
use orrery_api::types::{Container, ObjectMeta, PodSpec};
use orrery_api::{Str, Value};

pub use super::dependencies::Dependencies;

/// Where a fact comes from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Origin {
    Annotation,
    Profile { file: Str, line: u32 },
    Catalog,
    Assumption,
}

/// One thing that is known or assumed of a program.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fact {
    /// The key that sets it in a profile.
    pub key: &'static str,
    pub value: String,
    pub origin: Origin,
}

/// The behavior of one container.
#[derive(Clone, Debug)]
pub struct Behavior {
    image: ResolvedImage,
    overrides: Overrides,
    /// The facts that annotations and profiles state, except calls.
    stated: Vec<Fact>,
    /// What the catalog says of the program that the image is named after.
    properties: Vec<(Property, Origin)>,
    /// The declared calls, strongest origin first.
    calls: Vec<(DeclaredCall, Origin)>,
    /// The ports that it has unless an annotation or a profile states them.
    default_ports: Vec<(u16, Protocol, Origin)>,
    /// False if its command replaces the image's program.
    runs_own_program: bool,
    /// True if its command only uses tools such as `sleep` and `echo`.
    runs_plain_tools: bool,
    runs_to_completion: bool,
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Annotation => f.write_str("annotation"),
            Self::Profile { file, line } => write!(f, "profile {file}:{line}"),
            Self::Catalog => f.write_str("catalog"),
            Self::Assumption => f.write_str("assumption"),
        }
    }
}

/// Returns whether a stronger setting of `key` leaves a weaker one of `other` without effect.
fn replaces(key: &str, other: &str) -> bool {
    key == other
        || matches!(
            (key, other),
            ("responses", "status" | "response") | ("status" | "response", "responses")
        )
}

impl ResolvedImage {
    /// Returns whether its program may do more than Orrery simulates of it.
    pub(crate) fn may_have_unknown_calls(&self) -> bool {
        let Some(image) = self.known().filter(|_| !self.is_assumed()) else {
            return true;
        };
        match image.like() {
            "node" | "perl" | "python" | "ruby" => true,
            "redis" | "httpbin" => false,
            // Of an application such as Drupal, the catalog knows neither files nor answers.
            _ => image.is_configurable() || image.base().is_none() && image.text("body").is_none(),
        }
    }
}

impl Behavior {
    /// Resolves the behavior of a container of a pod or a pod template.
    pub fn of(
        container: &Container,
        pod: &PodSpec,
        meta: &ObjectMeta,
        profiles: &Profiles,
    ) -> Self {
        let image = ResolvedImage::of(container);
        let argv = argv_with(container, &[], || image.known());
        let has_command = !container.command.is_empty() || !container.args.is_empty();
        let runs_plain_tools = argv.first().is_some_and(|it| base_name(it) == "tail")
            || assumed::is_plain_probe(argv.iter().map(Str::as_str));
        let mut words = argv.iter().flat_map(|arg| arg.split([' ', '\n', ';']));
        let runs_own_program = match image.known().filter(|it| it.program().is_some()) {
            Some(known) => words.any(|word| known.is_own_program(word)),
            None => !runs_plain_tools,
        };
        let mut behavior = Self {
            image,
            overrides: Overrides::default(),
            stated: Vec::new(),
            properties: Vec::new(),
            calls: Vec::new(),
            default_ports: Vec::new(),
            runs_own_program,
            runs_plain_tools,
            runs_to_completion: assumed::runs_to_completion(container, pod, meta),
        };
        behavior.add_default_ports(container, pod, &argv);
        if let Some(program) = KnownProgram::of(&container.image).filter(|_| runs_own_program) {
            let held = Property::ALL.into_iter().filter(|it| program.has(*it, container));
            behavior.properties.extend(held.map(|it| (it, program.origin())));
        }
        let is_lasting =
            is_sidecar(container) || pod.containers.iter().any(|it| it.name == container.name);
        let mut layers = profiles.layers(&container.image);
        for layer in &mut layers {
            let is_replaced =
                has_command && (!is_lasting || layer.file.is_none() && !runs_own_program);
            layer.settings.retain(|setting| !is_replaced || setting.is_of_image());
        }
        let mut described = behavior.apply_profiles(&layers);
        for (key, value) in overrides::of_container(container, pod, meta) {
            behavior.apply_annotation(key, value, &mut described);
        }
        behavior.overrides.has_calls = !behavior.calls.is_empty();
        behavior.overrides.described =
            (described != Described::default()).then(|| Arc::new(described));
        behavior
    }

    fn apply_profiles(&mut self, layers: &[Layer<'_>]) -> Described {
        let mut winners: Vec<(&Setting, Origin)> = Vec::new();
        for layer in layers {
            let mut calls = &[][..];
            for setting in &layer.settings {
                if let Some(Items::Calls(listed)) = &setting.items {
                    calls = listed;
                    continue;
                }
                winners.retain(|(weaker, _)| !replaces(setting.key, weaker.key));
                winners.push((setting, layer.origin(setting.line)));
            }
            for (call, line) in calls.iter().rev() {
                self.calls.insert(0, (call.clone(), layer.origin(*line)));
            }
        }
        let mut described = Described::default();
        for (setting, origin) in winners {
            setting.apply(&mut self.overrides, &mut described);
            self.stated.push(Fact { key: setting.key, value: setting.text.to_string(), origin });
        }
        described
    }

    /// Applies an annotation, unless it is invalid.
    fn apply_annotation(&mut self, key: &'static str, value: &str, described: &mut Described) {
        if key == overrides::CALLS.0 {
            for call in calls::parse_list(value).unwrap_or_default().into_iter().rev() {
                self.calls.insert(0, (call, Origin::Annotation));
            }
        } else if self.overrides.set(key, value).is_some() {
            if key == "status" {
                described.fail_from_request = None;
                described.fail_after = None;
                self.stated.retain(|weaker| !weaker.key.starts_with("fail-"));
            }
            described.fills_log &= key != "log";
            described.fills_response &= key != "response";
            self.stated.retain(|weaker| !replaces(key, weaker.key));
            self.stated.push(Fact { key, value: value.to_owned(), origin: Origin::Annotation });
        }
    }

    /// Returns its entry in the catalog, if it runs that image's server.
    fn server(&self) -> Option<Image> {
        self.image.known().filter(|image| self.runs_own_program && image.server().is_some())
    }

    fn add_default_ports(&mut self, container: &Container, pod: &PodSpec, argv: &[Str]) {
        if let Some(image) = self.server() {
            let env = container.other("env").map_or(&[][..], Value::items);
            let variable = env.iter().rfind(|it| it.at("name").as_str() == image.text("port-env"));
            let first = servers::flag_of(image, "port-flag", argv)
                .or(variable.map(|it| it.at("value").text()));
            let mut first = first.and_then(|port| port.parse().ok());
            for (at, port) in image.ports().iter().enumerate() {
                self.default_ports.push((
                    first.take().unwrap_or(*port),
                    image.protocol(at),
                    Origin::Catalog,
                ));
            }
            if !image.is_configurable() {
                return;
            }
        }
        if let Some(port) = crate::interpreters::http_server_port(argv) {
            return self.default_ports.push((port, Protocol::Http, Origin::Catalog));
        }
        if self.runs_plain_tools || self.runs_to_completion {
            return;
        }
        for port in Expectations::ports(container, pod) {
            if self.default_ports.iter().all(|(known, ..)| *known != port) {
                self.default_ports.push((
                    port,
                    assumed::protocol(pod, port, &[]),
                    Origin::Assumption,
                ));
            }
        }
    }

    /// Returns what annotations and profiles change in the running program.
    pub fn overrides(&self) -> &Overrides {
        &self.overrides
    }

    /// Returns the fact that an annotation or a profile states with this key.
    pub fn stated(&self, key: &str) -> Option<&Fact> {
        self.stated.iter().find(|fact| fact.key == key)
    }

    /// Returns who says that the program has a property; `None` if nobody does, or if a profile
    /// denies it.
    pub fn has(&self, property: Property) -> Option<Origin> {
        if let Some(fact) = self.stated(property.key()) {
            return (fact.value == "true").then(|| fact.origin.clone());
        }
        self.properties.iter().find(|(it, _)| *it == property).map(|(_, origin)| origin.clone())
    }

    /// Returns whether a profile says that the program lacks a property, which ends any guess.
    pub fn denies(&self, property: Property) -> bool {
        self.stated(property.key()).is_some_and(|fact| fact.value == "false")
    }

    /// Returns its facts. Each call is one, with its variables as they are written.
    pub fn facts(&self) -> Vec<Fact> {
        let mut facts = self.default_facts();
        facts.retain(|fact| self.stated.iter().all(|it| !replaces(it.key, fact.key)));
        facts.extend_from_slice(&self.stated);
        for (call, origin) in &self.calls {
            let conditions = call.only.describe().chain(call.on_paths.iter().map(Str::to_string));
            let value = match conditions.collect::<Vec<_>>().join(", ") {
                conditions if conditions.is_empty() => call.to_string(),
                conditions => format!("{call} ({conditions})"),
            };
            facts.push(Fact { key: overrides::CALLS.0, value, origin: origin.clone() });
        }
        facts
    }

    /// Returns what `catalog.txt` and the assumptions say.
    fn default_facts(&self) -> Vec<Fact> {
        let mut facts = Vec::new();
        let mut add = |key, value: String, origin| {
            if !value.is_empty() {
                facts.push(Fact { key, value, origin });
            }
        };
        for origin in [Origin::Catalog, Origin::Assumption] {
            let ports = self.default_ports.iter().filter(|it| it.2 == origin);
            let ports: Vec<String> = ports.map(|it| overrides::port_text(it.0, it.1)).collect();
            add("ports", ports.join(", "), origin);
        }
        let is_unknown = self.image.is_assumed() && self.runs_own_program;
        if let Some(image) = self.server() {
            let startup = image.server().map(|timing| format!("{:?}", timing.ready_after));
            add("startup", startup.unwrap_or_default(), Origin::Catalog);
            for key in ["status", "on-sigterm"] {
                add(key, image.list(key).concat(), Origin::Catalog);
            }
        } else if is_unknown && !self.runs_to_completion {
            add("startup", format!("{:?}", assumed::TIMING.ready_after), Origin::Assumption);
        } else if is_unknown && self.overrides.exit().is_none() {
            add("exit-code", "0".to_owned(), Origin::Assumption);
            add("exit-after", format!("{:?}", assumed::RUN_TIME), Origin::Assumption);
        }
        // Only a profile's `needs-majority` changes the simulated program.
        let shown = self.properties.iter().filter(|(it, _)| *it != Property::NeedsMajority);
        for (property, origin) in shown {
            add(property.key(), "true".to_owned(), origin.clone());
        }
        facts
    }

    /// Returns the ports that it listens on, unless a configuration file or a Service changes them.
    pub fn ports(&self) -> Vec<(u16, Protocol)> {
        match self.overrides.ports {
            Some(_) => self.overrides.listeners().collect(),
            None => {
                self.default_ports.iter().map(|(port, protocol, _)| (*port, *protocol)).collect()
            }
        }
    }

    /// Returns whether neither the catalog nor a profile knows the image's program.
    pub fn is_assumed(&self) -> bool {
        self.image.is_assumed() && !self.overrides.is_described()
    }

    /// Returns its declared calls, strongest origin first, with the variables filled in.
    pub fn calls(&self, env: &[(Str, Str)]) -> Vec<(DeclaredCall, Origin)> {
        let calls = self.calls.iter();
        calls
            .filter_map(|(call, origin)| Some((call.with_variables(env)?, origin.clone())))
            .collect()
    }

    /// Returns false for a program that is really simulated, and so ignores a stray `DB_HOST`.
    pub fn may_have_unknown_calls(&self) -> bool {
        if self.runs_plain_tools {
            return false;
        }
        self.image.may_have_unknown_calls()
    }

    /// Returns the start-up time of its image, if that is a server that Orrery simulates.
    pub fn known_startup(&self) -> Option<orrery_sim::Duration> {
        Some(self.image.known().filter(|_| !self.image.is_assumed())?.server()?.ready_after)
    }

    pub fn needs_majority(&self) -> bool {
        self.overrides.described.as_ref().is_some_and(|it| it.needs_majority)
    }

    /// Returns whether it needs a majority, or its probes or its start-up need its required calls.
    pub fn has_dependencies(&self) -> bool {
        self.overrides.described.as_ref().is_some_and(|it| it.has_dependencies())
    }
}
