//! Assumes that a command succeeds if it fails only for what Orrery or the input does not have.
//!
//! Every command first runs as it is written. `symptoms` finds those that failed in a start or
//! after it. `blame` tells from their causes and from a dry run of the `script` whether the
//! manifest is plainly at fault. Any other is replaced by an unknown program, and the start is
//! repeated.
//!
//! Invariant: each part of a container is replaced at most once, so the repetition ends.

mod blame;
mod endless;
mod script;
mod symptoms;

use std::time::Duration;

use super::item::containers_mut;
use super::{Input, Item, Notes, images};
use crate::driver::{Driver, PATIENCE};
use crate::words::{in_each, say};
pub(super) use endless::is_endless;
use orrery_api::{Resource, Value};
use orrery_app::references::containers;
use orrery_finding_texts::stress::supply as texts;
use orrery_images::assumed::is_addon;
use orrery_images::{Image, ResolvedImage, listed};
use orrery_lang::Message;
use orrery_scenario::user_file::template_path;
use script::Script;
use symptoms::Seen;

/// The name of the unknown program.
const PROGRAM: &str = "assumed-to-work";
const PROBES: [&str; 3] = ["startupProbe", "readinessProbe", "livenessProbe"];
/// The interval at which a script that is still running is looked at.
const LOOK_INTERVAL: Duration = Duration::from_secs(10);
/// The longest name of a container that fits into the key of an annotation.
const NAME_MAX: usize = 52;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Part {
    /// The container's command, with the probes that examine it.
    Program,
    Hook(&'static str),
}

/// A part of a container that is assumed to succeed.
#[derive(Clone, Debug)]
pub(super) struct Assumption {
    container: String,
    part: Part,
    /// The seconds for which it sleeps.
    sleep: u32,
    /// The host outside the input that it needs.
    host: Option<String>,
    /// The ports to which Services send, if the pod declares none.
    ports: Vec<Value>,
}

/// A container of the input, as it is written.
#[derive(Clone, Copy)]
struct Container<'a> {
    input: &'a Input,
    item: &'a Item,
    spec: &'a Value,
}

impl Container<'_> {
    fn name(&self) -> &str {
        self.spec.at("name").text()
    }

    fn image(&self) -> ResolvedImage {
        ResolvedImage::new(self.spec.at("image").text())
    }

    fn is_assumed(&self, part: Part) -> bool {
        self.item.assumptions.iter().any(|it| it.container == self.name() && it.part == part)
    }

    fn assume(&self, part: Part, failed: &Script) -> Assumption {
        let services = self.input.targeting(Resource::SERVICES, self.item);
        let ports = services.flat_map(|it| it.spec().at("ports").items());
        let ports = ports.filter_map(|it| it.at("targetPort").as_int().or(it.at("port").as_int()));
        let mut ports: Vec<Value> =
            ports.map(|it| Value::map([("containerPort", it.into())])).collect();
        let all = self.item.containers();
        if all.first() != Some(self.spec) || all.iter().any(|it| !it.at("ports").is_empty()) {
            ports.clear();
        }
        let sleep = match part {
            Part::Program => self.program().initial_sleep(),
            Part::Hook(_) => failed.total_sleep(),
        };
        Assumption {
            container: self.name().to_owned(),
            part,
            sleep,
            host: self.outside_host(failed),
            ports,
        }
    }
}

impl Input {
    /// Returns this input with further assumptions, if a start shows that it needs any.
    pub fn assuming(&self, driver: &Driver) -> Option<Self> {
        let mut next: Option<Self> = None;
        for (at, item) in self.items.iter().enumerate().filter(|(_, it)| it.is_workload()) {
            for seen in Seen::all(self, item, driver) {
                let container = seen.container;
                let failures = seen.failures().into_iter();
                let mut open = failures.filter(|it| !container.is_assumed(it.part));
                if let Some(failure) = open.find(|it| !container.is_to_blame(it)) {
                    let assumption = container.assume(failure.part, &failure.script);
                    next.get_or_insert_with(|| self.clone()).items[at].assumptions.push(assumption);
                }
            }
        }
        next
    }

    /// Like [`Self::assuming`], for the scripts that fail only after their pods are ready.
    pub fn assuming_later(&self, driver: &Driver) -> Option<Self> {
        let has_open_script =
            |item: &&Item| Seen::all(self, item, driver).iter().any(Seen::may_fail_later);
        let workloads = self.items.iter().filter(|it| it.is_workload());
        let watched: Vec<&Item> = workloads.filter(has_open_script).collect();
        watched.first()?;
        let mut later = driver.clone();
        let end = later.cluster.now() + PATIENCE;
        while later.cluster.now() < end {
            later.wait(LOOK_INTERVAL);
            let mut pods = watched.iter().filter_map(|it| symptoms::worst_pod(&later, it));
            if pods.any(symptoms::has_restarted) {
                return self.assuming(&later);
            }
        }
        None
    }

    /// Returns whether a workload fails in a container for which Orrery has declined a request.
    pub fn was_declined(&self, item: &Item, driver: &Driver) -> bool {
        Seen::all(self, item, driver).iter().any(Seen::was_declined)
    }

    /// Assumes that the Jobs succeed, since no start shows whether their commands can be simulated.
    pub(super) fn assume_jobs(&mut self) {
        for at in 0..self.items.len() {
            let item = &self.items[at];
            if !matches!(item.resource, Resource::JOBS | Resource::CRONJOBS) {
                continue;
            }
            let all = containers(item.pod_spec()).map(|spec| Container { input: self, item, spec });
            let run = all.filter(|it| it.is_simulated() && !it.program().is_trivial());
            let assumptions: Vec<Assumption> = run
                .map(|it| {
                    let script = it.program();
                    Assumption {
                        sleep: script.total_sleep(),
                        ports: Vec::new(),
                        ..it.assume(Part::Program, &script)
                    }
                })
                .collect();
            self.items[at].assumptions = assumptions;
        }
    }

    pub fn note_assumptions(&self, notes: &mut Notes) {
        for item in &self.items {
            for assumption in &item.assumptions {
                let note = assumption.note(&item.label());
                // A workload's command has failed here, and a Job's has not been tried.
                if item.is_workload() {
                    let advice = match assumption.part {
                        Part::Program => texts::IF_PROGRAM_FAILS,
                        Part::Hook(_) => texts::IF_HOOK_FAILS,
                    };
                    let join = |lang| format!("{} {}", note.text(lang), say(lang, advice));
                    notes.guess_words(in_each(join));
                } else {
                    notes.leave_out(note);
                }
            }
        }
    }
}

impl Item {
    /// Returns the object as a run applies it.
    pub fn applied(&self) -> Value {
        let mut value = self.value.clone();
        for assumption in &self.assumptions {
            assumption.apply(value.entry_path(template_path(self.kind())));
        }
        value
    }
}

fn command(words: &[&str]) -> Value {
    words.iter().map(|it| Value::from(*it)).collect()
}

impl Assumption {
    fn note(&self, object: &str) -> Message {
        match (self.part, &self.host) {
            (Part::Hook(hook), _) => texts::assumed_hook(object, &self.container, hook),
            (_, Some(host)) => texts::assumed_host(object, &self.container, host),
            (_, None) => texts::assumed_program(object, &self.container),
        }
    }

    fn apply(&self, template: &mut Value) {
        let found = containers_mut(template.entry("spec"))
            .find(|it| it.at("name").text() == self.container);
        let Some(container) = found else { return };
        if let Part::Hook(hook) = self.part {
            let sleep = Value::map([("seconds", i64::from(self.sleep).into())]);
            let exec = Value::map([("command", command(&["sleep", &self.sleep.to_string()]))]);
            // The API server refuses a built-in sleep that outlasts the grace period.
            let action = if self.sleep == 0 { ("sleep", sleep) } else { ("exec", exec) };
            *container.entry_path(&["lifecycle", hook]) = Value::map([action]);
            return;
        }
        let known = Image::find(container.at("image").text());
        self.replace_program(container, known);
        // A well-known server still stops in its own way.
        if let Some(reaction) = known.and_then(|it| it.text("on-sigterm"))
            && self.container.len() <= NAME_MAX
        {
            let annotations = template.entry_path(&["metadata", "annotations"]);
            let key = format!("orrery.sim/on-sigterm.{}", self.container);
            if annotations.at("orrery.sim/on-sigterm").is_null() && annotations.at(&key).is_null() {
                *annotations.entry(&key) = reaction.into();
            }
        }
    }

    fn replace_program(&self, container: &mut Value, known: Option<Image>) {
        let image = container.at("image").text();
        if known.is_some() || is_addon(image) {
            *container.entry("image") = images::stand_in(image).into();
            if !self.ports.is_empty() {
                *container.entry("ports") = self.ports.clone().into();
            }
        }
        container.make_map().remove("args");
        *container.entry("command") = match self.sleep {
            0 => command(&[PROGRAM]),
            seconds => command(&["sh", "-c", &format!("sleep {seconds}; exec {PROGRAM}")]),
        };
        for probe in PROBES {
            let written = listed(container.at(probe).at("exec").at("command"));
            if !written.is_empty() && !Script::of(&written, &[], &[]).is_trivial() {
                *container.entry_path(&[probe, "exec", "command"]) = command(&[PROGRAM]);
            }
        }
    }
}
