//! What a seed assumes of an application, written into its manifests as `orrery.sim/` annotations.
//!
//! Invariant: a seed's assumptions do not depend on the number of seeds. Seed 1 takes the upper end
//! of every range and seed 2 the lower, so that no test misses the extremes.

mod cpu;
mod shutdown;

use std::time::Duration;

use super::majority;
use super::tested::TestedWorkload;
use orrery_api::{Resource, Value, parse_duration};
use orrery_finding_texts::stress as texts;
use orrery_images::behavior::{Behavior, Fact, Origin};
use orrery_images::facts::Property;
use orrery_images::overrides::{self, PREFIX};
use orrery_load::driver::PATIENCE;
use orrery_load::input::{Input, Item, Notes};
use orrery_proxy::DELAY_ANNOTATION;
use orrery_report::{Options, Range, Sigterm};

/// The keys of the pod annotations that are drawn. A well-known server keeps its own behavior for
/// the last three.
const KEYS: [&str; 4] = ["request-time", "request-cpu", "startup", ON_SIGTERM];
const ON_SIGTERM: &str = "on-sigterm";
const CONTAINERS: [&str; 4] = ["spec", "template", "spec", "containers"];
/// The annotation that gives the pods of each seed other names, even if all its times are fixed.
const SEED: &str = "stress-test/seed";
/// The longest name of an annotation after its prefix.
const NAME_MAX: usize = 63;
/// The time by which a node's rules can lag without any delay: kube-proxy's `minSyncPeriod`.
pub(crate) const SYNC_PERIOD: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug)]
pub(crate) struct Assumptions {
    seed: u32,
    pub startup: Duration,
    request: Duration,
    request_cpu: Duration,
    is_load_assumed: bool,
    sigterm: Sigterm,
    /// Whether the user has said what apps do at SIGTERM, which holds for well-known ones too.
    is_sigterm_given: bool,
    delay: Duration,
}

/// The times of a workload in one run, whether drawn or fixed by its annotations.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Times {
    pub startup: Duration,
    pub request: Duration,
    /// The longest time that the nodes' rules take to follow the endpoints.
    pub lag: Duration,
}

impl Times {
    /// Returns how long a client waits, so that only a fault makes a request time out.
    pub(crate) fn timeout(self) -> Duration {
        Duration::from_secs((2 * self.request.as_millis() as u64).div_ceil(1000).clamp(2, 60))
    }
}

/// Returns what a profile says for a key. A drawn annotation would win over it.
fn from_profile<'a>(behavior: &'a Behavior, key: &str) -> Option<&'a Fact> {
    behavior.stated(key).filter(|it| it.origin != Origin::Annotation)
}

impl Assumptions {
    pub(crate) fn new(options: &Options, seed: u32) -> Self {
        // Steps of an irrational share of a range cover it evenly, however many are taken.
        let pick = |range: Range, step: u32| {
            let thousandths = if seed == 1 { 1000 } else { (seed - 2) * step % 1000 };
            let drawn = range.min + (range.max - range.min) * thousandths / 1000;
            Duration::from_millis(drawn.as_millis() as u64)
        };
        Self {
            seed,
            startup: pick(options.startup, 618),
            request: pick(options.request, 414),
            request_cpu: options.request_cpu,
            is_load_assumed: cpu::is_assumed(options),
            sigterm: options.sigterm[(seed as usize - 1) % options.sigterm.len()],
            is_sigterm_given: options.sigterm != Options::default().sigterm,
            delay: pick(options.delay, 732),
        }
    }

    /// Returns an object with this seed's annotations, except those that it has already.
    pub(crate) fn annotate(&self, input: &Input, item: &Item) -> Value {
        let mut value = self.with_drawn(item);
        for (at, (container, behavior)) in item.containers().iter().zip(&item.behaviors).enumerate()
        {
            if item.is_workload()
                && shutdown::missing_program(container, behavior).is_some()
                && let Some(own) = value.entry_path(&CONTAINERS).make_list().get_mut(at)
            {
                *own.entry_path(&shutdown::HOOK_COMMAND) = vec![Value::from("false")].into();
            }
        }
        for ShutdownDelay { container, delay, .. } in shutdown_delays(input, item) {
            let annotations = value.entry_path(&["spec", "template", "metadata", "annotations"]);
            *annotations.entry(&format!("{PREFIX}{ON_SIGTERM}.{container}")) = millis(delay).into();
        }
        value
    }

    /// Returns whether a container gets the drawn value for a key.
    fn is_drawn(&self, behavior: &Behavior, key: &str) -> bool {
        let is_for_all = key == KEYS[0] || key == ON_SIGTERM && self.is_sigterm_given;
        from_profile(behavior, key).is_none() && (is_for_all || behavior.known_startup().is_none())
    }

    fn with_drawn(&self, item: &Item) -> Value {
        let mut value = item.applied();
        if item.resource == Resource::SERVICES {
            let annotations = value.entry_path(&["metadata", "annotations"]);
            set_default(annotations, DELAY_ANNOTATION, &millis(self.delay));
        }
        if !item.is_workload() {
            return value;
        }
        let sigterm = ["exit", "drain", "ignore"][self.sigterm as usize].to_owned();
        let lowered = cpu::lowered(item).filter(|_| self.is_load_assumed);
        let cpu = format!("{}us", lowered.unwrap_or(self.request_cpu).as_micros());
        let drawn = [millis(self.request), cpu, millis(self.startup), sigterm];
        let annotations = value.entry_path(&["spec", "template", "metadata", "annotations"]);
        *annotations.entry(SEED) = self.seed.to_string().into();
        item.kept_ports.iter().for_each(|(key, ports)| set_default(annotations, key, ports));
        for (key, drawn) in KEYS.iter().zip(&drawn) {
            let containers = item.containers().iter().zip(&item.behaviors);
            let unknown: Vec<&Value> =
                containers.filter(|it| self.is_drawn(it.1, key)).map(|it| it.0).collect();
            let shared = format!("{PREFIX}{key}");
            if unknown.len() == item.containers().len() {
                set_default(annotations, &shared, drawn);
            } else if annotations.at(&shared).is_null() {
                let own = unknown.iter().map(|it| format!("{shared}.{}", it.at("name").text()));
                let own = own.filter(|key| key.len() <= PREFIX.len() + NAME_MAX);
                own.for_each(|key| set_default(annotations, &key, drawn));
            }
        }
        value
    }

    /// Returns the longest times of a workload and its Service.
    pub(crate) fn times(&self, workload: &Item, service: Option<&Item>) -> Times {
        let value = self.with_drawn(workload);
        let annotations = value.at_path(&["spec", "template", "metadata", "annotations"]);
        let longest = |key: &str| {
            let all = annotations.as_map().into_iter().flat_map(|it| it.iter());
            let own = all.filter(|(name, _)| {
                name.strip_prefix(PREFIX).is_some_and(|it| it.starts_with(key))
            });
            let stated = workload.behaviors.iter().filter_map(|it| from_profile(it, key));
            let values = own.map(|(_, it)| it.text()).chain(stated.map(|it| it.value.as_str()));
            values.filter_map(overrides::duration).max().unwrap_or_default()
        };
        let known = workload.behaviors.iter().filter_map(Behavior::known_startup).max();
        let fixed =
            service.map(|it| it.value.at_path(&["metadata", "annotations", DELAY_ANNOTATION]));
        let delay = fixed.and_then(|it| parse_duration(it.text()).ok()).unwrap_or(self.delay);
        Times {
            startup: longest("startup").max(known.unwrap_or_default()).min(PATIENCE),
            request: longest("request-time").min(PATIENCE),
            lag: delay.min(orrery_proxy::DELAY_MAX) + SYNC_PERIOD,
        }
    }
}

fn millis(length: Duration) -> String {
    format!("{}ms", length.as_millis())
}

/// A setting with which a container delays its own shutdown.
struct ShutdownDelay<'a> {
    container: &'a str,
    setting: &'static str,
    delay: Duration,
}

fn shutdown_delays<'a>(input: &Input, item: &'a Item) -> Vec<ShutdownDelay<'a>> {
    let containers = item.containers().iter().zip(&item.behaviors).filter(|_| item.is_workload());
    let delays = containers.filter_map(|(container, behavior)| {
        let name = container.at("name").text();
        let is_open = behavior.stated(ON_SIGTERM).is_none_or(|it| it.origin == Origin::Catalog);
        let (setting, delay) = shutdown::delay(input, item, container)?;
        (is_open && ON_SIGTERM.len() + name.len() < NAME_MAX).then_some(ShutdownDelay {
            container: name,
            setting,
            delay,
        })
    });
    delays.collect()
}

/// Notes where a workload does not follow the ranges: its images, profiles and annotations.
pub(crate) fn note_exceptions(tested: &TestedWorkload, name: &str, notes: &mut Notes) {
    let workload = tested.workload();
    let service = tested.service();
    let delays = shutdown_delays(&tested.input, workload);
    for ShutdownDelay { container, setting, .. } in &delays {
        notes.add(texts::serves_after_sigterm(name, container, setting));
    }
    let has_assumed_load = service.is_some() && cpu::is_assumed(&tested.options);
    if let Some(time) = cpu::lowered(workload).filter(|_| has_assumed_load) {
        notes.add(texts::supply::cheaper_requests(name, time.subsec_micros()));
    }
    if majority::is_needed(&tested.input, workload) {
        notes.add(texts::assumes_majority(name));
    } else if workload.resource == Resource::STATEFULSETS && tested.replicas() > 1 {
        notes.guess_namesakes(workload, Property::NeedsMajority);
    }
    let keeps_shutdown =
        delays.is_empty() && !Assumptions::new(&tested.options, 1).is_sigterm_given;
    for (container, behavior) in workload.containers().iter().zip(&workload.behaviors) {
        if let Some(program) = shutdown::missing_program(container, behavior) {
            notes.add(texts::hook_lacks_program(container.at("image").text(), program));
        }
        let stated = KEYS.map(|key| from_profile(behavior, key));
        let is_changed = stated[2..].iter().flatten().any(|it| it.origin != Origin::Catalog);
        if behavior.known_startup().is_some() && !is_changed && keeps_shutdown {
            notes.add(texts::known_image(container.at("image").text()));
        }
        for Fact { key, value, origin } in stated.into_iter().flatten() {
            notes.add(texts::fixed_by(name, &format!("{key}: {value}"), &origin.to_string()));
        }
    }
    let objects = [Some(workload.spec().at("template")), service.map(|it| &it.value)];
    let annotations =
        objects.into_iter().flatten().filter_map(|it| it.at("metadata").at("annotations").as_map());
    for (key, value) in annotations.flat_map(|it| it.iter()) {
        let own = key.strip_prefix(PREFIX).and_then(|it| it.split('.').next());
        if own.is_some_and(|it| KEYS.contains(&it)) || key == DELAY_ANNOTATION {
            notes.add(texts::fixed(name, &format!("{key}: {}", value.text())));
        }
    }
}

fn set_default(annotations: &mut Value, key: &str, value: &str) {
    if annotations.at(key).is_null() {
        *annotations.entry(key) = value.into();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn twenty_seeds_reach_both_ends_and_every_quarter_of_a_range() {
        let options = Options::default();
        let drawn: Vec<u64> =
            (1..=20).map(|it| Assumptions::new(&options, it).startup.as_secs()).collect();
        assert_eq!(drawn[..2], [20, 2]);
        for quarter in [2..6, 6..11, 11..15, 15..20] {
            assert!(drawn.iter().filter(|it| quarter.contains(*it)).count() >= 3, "{drawn:?}");
        }
    }
}
