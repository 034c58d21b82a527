//! The ports of an unknown program after a change.
//!
//! Such a program is assumed to listen where its manifest expects. It would therefore follow a
//! probe or a `containerPort` that moves by mistake, and ignore a setting such as `PORT`.

use std::collections::{BTreeMap, BTreeSet};

use crate::input::item::command_words;
use crate::input::{Input, Item};
use orrery_api::{Resource, Value};
use orrery_finding_texts::stress::since as texts;
use orrery_images::behavior::Behavior;
use orrery_images::overrides::PREFIX;
use orrery_rules::references::has_text;

/// The fields of a container that can tell its program where to listen.
const SETTINGS: [&str; 6] = ["image", "command", "args", "env", "envFrom", "volumeMounts"];
/// The longest name of an annotation after its prefix.
const NAME_MAX: usize = 63;

fn declared(container: &Value) -> BTreeSet<i64> {
    container.at("ports").items().iter().filter_map(|it| it.at("containerPort").as_int()).collect()
}

fn probed<'a>(container: &'a Value, probe: &str) -> Option<&'a Value> {
    let ports = ["httpGet", "tcpSocket", "grpc"].map(|it| container.at(probe).at(it).at("port"));
    ports.into_iter().find(|it| !it.is_null())
}

/// Returns the ports that take the place of others. One that is only added may have been open.
fn moved(old: &Value, new: &Value) -> BTreeSet<i64> {
    let probes = ["startupProbe", "readinessProbe", "livenessProbe"].into_iter();
    let kept = probes.filter(|it| probed(old, it).is_some());
    let ports: BTreeSet<i64> = kept.filter_map(|it| probed(new, it)?.as_int()).collect();
    match declared(old).is_subset(&declared(new)) {
        true => &ports - &declared(new),
        false => &ports | &declared(new),
    }
}

/// One version of a container.
#[derive(Clone, Copy)]
struct Program<'a> {
    input: &'a Input,
    workload: &'a Item,
    container: &'a Value,
    behavior: &'a Behavior,
}

impl<'a> Program<'a> {
    fn all(input: &'a Input, workload: &'a Item) -> impl Iterator<Item = Self> {
        let containers = workload.containers().iter().zip(&workload.behaviors);
        containers.map(move |(container, behavior)| Self { input, workload, container, behavior })
    }

    fn name(self) -> &'a str {
        self.container.at("name").text()
    }

    /// Returns the ports on which its manifest expects it to listen.
    fn expected(self) -> BTreeSet<i64> {
        self.behavior.ports().iter().map(|it| it.0.into()).collect()
    }

    /// Returns all that it can read of the manifests.
    fn settings(self) -> Vec<&'a Value> {
        let mut all = SETTINGS.map(|it| self.container.at(it)).to_vec();
        for reference in self.workload.references() {
            let object = self.input.referred(self.workload, reference.resource, reference.name);
            all.extend(
                object.into_iter().flat_map(|it| [it.value.at("data"), it.value.at("stringData")]),
            );
        }
        all
    }

    fn is_in_settings(self, port: i64) -> bool {
        let number = port.to_string();
        let has_it = |text: &str| text.split(|c: char| !c.is_ascii_digit()).any(|it| it == number);
        self.settings().iter().any(|it| has_text(it, &has_it))
    }

    /// Returns where the Services of its workload lead.
    fn target_ports(self) -> Vec<&'a Value> {
        let services = self.input.targeting(Resource::SERVICES, self.workload);
        let ports = services.flat_map(|it| it.spec().at("ports").items());
        ports
            .map(|it| it.at(if it.at("targetPort").is_null() { "port" } else { "targetPort" }))
            .collect()
    }

    /// Returns its variables and flags, with their values.
    fn options(self) -> BTreeMap<&'a str, &'a str> {
        let config_map = |source: &Value| {
            self.input.referred(self.workload, Resource::CONFIGMAPS, source.at("name").text())
        };
        let mut all = BTreeMap::new();
        for source in self.container.at("envFrom").items() {
            all.extend(config_map(source.at("configMapRef")).into_iter().flat_map(Item::entries));
        }
        for variable in self.container.at("env").items() {
            let source = variable.at("valueFrom").at("configMapKeyRef");
            let referred =
                config_map(source).map(|it| it.value.at("data").at(source.at("key").text()));
            all.insert(variable.at("name").text(), referred.unwrap_or(variable.at("value")).text());
        }
        let words = command_words(self.container);
        for (at, word) in words.iter().enumerate().filter(|(_, it)| it.starts_with('-')) {
            let next = words.get(at + 1).copied().unwrap_or_default();
            all.extend([word.split_once('=').unwrap_or((word, next))]);
        }
        all
    }

    /// Returns the options that are named like a port, other than one that it calls.
    fn port_options(self) -> BTreeMap<&'a str, i64> {
        let calls = self.input.calls_of(self.workload);
        let port = |(key, value): (&'a str, &str)| {
            let is_named = key.rsplit(['_', '-', '.']).next()?.eq_ignore_ascii_case("port");
            let port: u16 = value.parse().ok().filter(|it| is_named && *it > 0)?;
            calls.iter().all(|it| it.port != port).then_some((key, port.into()))
        };
        self.options().into_iter().filter_map(port).collect()
    }

    /// Returns the option that named the `old` version's port, and the ports that follow from it,
    /// if its manifest now expects others.
    fn ports_by_option(self, old: Self) -> Option<(&'a str, BTreeSet<i64>)> {
        let before = old.expected();
        let after = self.expected();
        let options = self.port_options();
        old.port_options().into_iter().filter(|(_, it)| before.contains(it)).find_map(
            |(key, from)| {
                let to = *options.get(key).filter(|it| !after.contains(it))?;
                let mut closed = if to == from { &after - &before } else { BTreeSet::from([from]) };
                closed.retain(|port| after.contains(port) && options.values().all(|it| it != port));
                let mut open = &after - &closed;
                open.insert(to);
                (!closed.is_empty()).then_some((key, open))
            },
        )
    }

    /// Returns the `old` version's ports if one moves, while its settings and Services stay.
    fn untold_ports(self, old: Self) -> Option<BTreeSet<i64>> {
        let targets = old.target_ports();
        // Other settings can move a port, but hardly to one that the container does not declare.
        let may_be_told = self.settings() != old.settings()
            && (self.container.at("image") != old.container.at("image")
                || declared(self.container) != declared(old.container)
                || declared(self.container).is_empty());
        let before = old.expected();
        if may_be_told || before.is_empty() || self.target_ports() != targets {
            return None;
        }
        let mut closed = &moved(old.container, self.container) - &before;
        closed
            .retain(|port| !targets.contains(&&Value::from(*port)) && !self.is_in_settings(*port));
        (!closed.is_empty()).then(|| &(&before | &self.expected()) - &closed)
    }
}

impl Input {
    /// Makes each unknown program of a workload listen where its old version suggests.
    pub(super) fn keep_ports(&mut self, at: usize, old: &Self, before: &Item) {
        let workload = &self.items[at];
        let mut kept = Vec::new();
        for program in Program::all(self, workload) {
            let name = program.name();
            let key = format!("ports.{name}");
            let is_guessed =
                program.behavior.is_assumed() && program.behavior.stated("ports").is_none();
            let previous = Program::all(old, before).find(|it| it.name() == name);
            let Some(previous) = previous.filter(|_| is_guessed && key.len() <= NAME_MAX) else {
                continue;
            };
            let listed =
                |all: &BTreeSet<i64>| Vec::from_iter(all.iter().map(i64::to_string)).join(",");
            if let Some((option, ports)) = program.ports_by_option(previous) {
                let ports = listed(&ports);
                let guess = texts::follows_option(name, &workload.label(), option, &ports);
                kept.push((guess, key, ports));
            } else if let Some(ports) = program.untold_ports(previous) {
                let ports = listed(&ports);
                kept.push((texts::keeps_ports(name, &workload.label(), &ports), key, ports));
            }
        }
        for (guess, key, ports) in kept {
            self.notes.guess(guess);
            self.items[at].kept_ports.push((format!("{PREFIX}{key}"), ports));
        }
    }
}
