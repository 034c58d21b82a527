//! The ports of an unknown program that a change tells nothing new.
//!
//! Such a program is assumed to listen where its manifest expects. It would therefore follow a
//! probe or a `containerPort` that moves by mistake.

use std::collections::BTreeSet;

use crate::input::{Input, Item};
use orrery_api::{Resource, Value};
use orrery_i18n::stress::since as texts;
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

impl Input {
    /// Returns all that a container's program can read of the manifests.
    fn settings<'a>(&'a self, workload: &Item, container: &'a Value) -> Vec<&'a Value> {
        let mut all = SETTINGS.map(|it| container.at(it)).to_vec();
        for reference in workload.references() {
            let object = self.referred(workload, reference.resource, reference.name);
            all.extend(
                object.into_iter().flat_map(|it| [it.value.at("data"), it.value.at("stringData")]),
            );
        }
        all
    }

    /// Returns where the Services of a workload lead.
    fn target_ports<'a>(&'a self, workload: &'a Item) -> Vec<&'a Value> {
        let services = self.targeting(Resource::SERVICES, workload);
        let ports = services.flat_map(|it| it.spec().at("ports").items());
        ports
            .map(|it| it.at(if it.at("targetPort").is_null() { "port" } else { "targetPort" }))
            .collect()
    }

    /// Keeps the old ports of each container whose port moves, while its settings and Services
    /// stay.
    pub(super) fn keep_ports(&mut self, at: usize, old: &Self, before: &Item) {
        let workload = self.items[at].clone();
        let targets = old.target_ports(before);
        if self.target_ports(&workload) != targets {
            return;
        }
        for (container, behavior) in workload.containers().iter().zip(&workload.behaviors) {
            let name = container.at("name").text();
            let mut namesakes = before.containers().iter().zip(&before.behaviors);
            let Some((previous, known)) = namesakes.find(|it| it.0.at("name").text() == name)
            else {
                continue;
            };
            let settings = self.settings(&workload, container);
            let key = format!("ports.{name}");
            let is_guessed = behavior.is_assumed() && behavior.stated("ports").is_none();
            // Other settings can move a port, but hardly to one that the container does not
            // declare.
            let may_be_told = settings != old.settings(before, previous)
                && (container.at("image") != previous.at("image")
                    || declared(container) != declared(previous)
                    || declared(container).is_empty());
            if !is_guessed || may_be_told || key.len() > NAME_MAX {
                continue;
            }
            let mut open: BTreeSet<i64> = known.ports().iter().map(|it| it.0.into()).collect();
            let mut closed = &moved(previous, container) - &open;
            closed.retain(|port| {
                let number = port.to_string();
                let has_it =
                    |text: &str| text.split(|c: char| !c.is_ascii_digit()).any(|it| it == number);
                !targets.contains(&&Value::from(*port))
                    && !settings.iter().any(|it| has_text(it, &has_it))
            });
            if closed.is_empty() || open.is_empty() {
                continue;
            }
            open.extend(behavior.ports().iter().map(|it| i64::from(it.0)));
            let ports = Vec::from_iter(open.difference(&closed).map(i64::to_string)).join(",");
            self.notes.guess(texts::keeps_ports(name, &workload.label(), &ports));
            self.items[at].kept_ports.push((format!("{PREFIX}{key}"), ports));
        }
    }
}
