//! The place in the input that a cause points to, and the changes that may remove the cause.
//!
//! A change is only a candidate here. Its runs decide whether it is proposed.

use super::cause::Cause;
use super::input::{Item, Place};
use super::protocol::Protocol;
use super::subject::Subject;
use orrery_api::{Key, Path, Resource, Value};
use orrery_cluster::ZONE_LABEL;
use orrery_diagnosis::advice::{self, Obstacle};
use orrery_i18n::stress::advice::{self as texts, ProposalText};
use orrery_manifest::edit;
use orrery_view::stress::Source;

const POD: &str = "spec.template.spec";
/// The shortest sleep that is proposed, in seconds: real load balancers are slower than rules.
const SLEEP_MIN: i64 = 5;
const DEFAULT_GRACE: i64 = 30;

enum Edit {
    Set(String, Value),
    Remove(String),
    /// Adds a document to the file.
    Append(Value),
}

/// Edits of one object.
pub(crate) struct Change {
    pub text: ProposalText,
    pub place: Option<Place>,
    edits: Vec<Edit>,
}

impl Change {
    fn new(text: ProposalText, item: &Item, edits: Vec<Edit>) -> Self {
        Self { text, place: item.place.clone(), edits }
    }

    /// Returns the sources with the change; `None` if the text cannot take it.
    pub(crate) fn apply(&self, sources: &[Source]) -> Option<Vec<Source>> {
        let (Place { source, document, prefix }, mut sources) =
            (self.place.as_ref()?, sources.to_vec());
        let path = |field: &str| [&prefix[..], &Path::parse(field).0].concat();
        for step in &self.edits {
            let text = &sources[*source].text;
            sources[*source].text = match step {
                Edit::Set(field, value) => edit::set(text, *document, &path(field), value),
                Edit::Remove(field) => edit::remove(text, *document, &path(field)),
                Edit::Append(value) => edit::append(text, value),
            }?;
        }
        Some(sources)
    }
}

/// Returns a map that has only `value`, at `path`.
fn nested(path: &[&str], value: impl Into<Value>) -> Value {
    let mut map = Value::Null;
    *map.entry_path(path) = value.into();
    map
}

impl Subject {
    fn first(&self, resource: Resource) -> Option<&Item> {
        self.input.targeting(resource, self.workload()).next()
    }

    /// Returns the path of a field of the container that answers the requests.
    fn in_server(&self, field: &str) -> String {
        format!("{POD}.containers[{}].{field}", self.server().0)
    }

    /// Returns the object and the field that set the number of replicas.
    fn replicas_field(&self) -> (&Item, &'static str) {
        let autoscaler = self.first(Resource::HORIZONTALPODAUTOSCALERS);
        autoscaler.map_or((self.workload(), "spec.replicas"), |it| (it, "spec.minReplicas"))
    }

    fn strategy_field(&self) -> &'static str {
        if self.workload().resource == Resource::DEPLOYMENTS {
            "strategy"
        } else {
            "updateStrategy"
        }
    }

    /// Returns the object and the field that a finding names.
    pub(crate) fn place_of(&self, cause: Cause) -> (&Item, String) {
        let (workload, budget) = (self.workload(), self.first(Resource::PODDISRUPTIONBUDGETS));
        let in_server = |field: &str| {
            (
                workload,
                self.in_server(if self.server().1.at(field).is_null() { "image" } else { field }),
            )
        };
        match (cause, budget, self.service()) {
            (Cause::SelectsNoPod, ..) => (self.workload(), "spec.selector".into()),
            (Cause::BudgetBlocks | Cause::NoBudget, Some(budget), _) => {
                (budget, format!("spec.{}", limit_of(budget)))
            }
            (Cause::UnreadyPublished, _, Some(service)) => {
                (service, "spec.publishNotReadyAddresses".into())
            }
            (Cause::NeverServes, _, Some(service)) => (service, "spec.ports".into()),
            (Cause::SingleReplica, ..) => (self.replicas_field().0, self.replicas_field().1.into()),
            (Cause::ReplacedAtOnce | Cause::RolloutStuck, ..) => {
                (workload, format!("spec.{}", self.strategy_field()))
            }
            (Cause::NoSpread | Cause::DrainStuck, ..) => {
                (workload, self.pins().into_iter().next().unwrap_or(POD.into()))
            }
            (Cause::StopsEarly, ..) => in_server("lifecycle"),
            (Cause::NoProbe | Cause::ShallowProbe | Cause::ReadyTooEarly, ..) => {
                in_server("readinessProbe")
            }
            (Cause::Overload, ..) => in_server("resources"),
            (Cause::Restarts, ..) => in_server("livenessProbe"),
            _ => (workload, "metadata.name".into()),
        }
    }

    /// Returns why the workload should get no further pod.
    pub(crate) fn obstacle(&self) -> Option<Obstacle> {
        let workload = self.workload();
        let is_shared = |name: &str| {
            let id = (Resource::PERSISTENTVOLUMECLAIMS, workload.namespace(), name);
            self.input.items.iter().any(|it| it.id() == id && advice::is_shared(&it.value))
        };
        let found = Obstacle::of(&workload.value, self.input.replicas(workload), &is_shared);
        found.or(self.must_run_once().then_some(Obstacle::RunsOnce))
    }

    /// Returns whether the manifest rules out a second pod.
    pub(crate) fn must_run_once(&self) -> bool {
        let workload = self.workload();
        match self.first(Resource::HORIZONTALPODAUTOSCALERS) {
            Some(autoscaler) => autoscaler.spec().at("maxReplicas").as_int() == Some(1),
            None => self.input.replicas(workload) == 1 && advice::runs_once(&workload.value),
        }
    }

    /// Returns whether further replicas would be copies that do not share their data.
    pub(crate) fn keeps_own_data(&self) -> bool {
        match self.obstacle() {
            Some(Obstacle::MayKeepData) => self.is_well_known(),
            other => other == Some(Obstacle::OwnDisk),
        }
    }

    /// Returns the changes to try for a cause, the most likely first.
    pub(crate) fn changes_for(&self, cause: Cause) -> Vec<Change> {
        let replicas = self.input.replicas(self.workload());
        let changes = match cause {
            Cause::StopsEarly => vec![self.stop_later()],
            Cause::NoProbe | Cause::ShallowProbe | Cause::ReadyTooEarly
                if self.protocol() == Protocol::Http =>
            {
                vec![self.probe_http()]
            }
            Cause::NoProbe | Cause::ReadyTooEarly => vec![self.probe_tcp()],
            // A broken app passes a TCP probe too.
            Cause::ShallowProbe => Vec::new(),
            Cause::NeverUp | Cause::Restarts => vec![self.probe_startup()],
            Cause::SingleReplica => vec![self.scale(2)],
            Cause::Overload => vec![self.scale(replicas * 2), self.scale(replicas * 4)],
            Cause::NoSpread => vec![self.unpin(), self.spread(false), self.spread(true)],
            Cause::NoBudget => vec![self.allow_one_eviction()],
            Cause::BudgetBlocks if replicas == 1 => vec![self.scale(2), self.allow_one_eviction()],
            Cause::BudgetBlocks => vec![self.allow_one_eviction()],
            Cause::DrainStuck => vec![self.unpin()],
            Cause::ReplacedAtOnce => vec![self.roll(true)],
            Cause::RolloutStuck => vec![self.roll(false)],
            Cause::UnreadyPublished => vec![self.service().map(|service| {
                Change::new(
                    texts::ready_only(),
                    service,
                    vec![Edit::Remove("spec.publishNotReadyAddresses".into())],
                )
            })],
            _ => Vec::new(),
        };
        changes.into_iter().flatten().collect()
    }

    /// Keeps a deleted pod alive until the nodes have left it out and its requests have ended.
    fn stop_later(&self) -> Option<Change> {
        let (times, workload) = (self.longest_times(), self.workload());
        let sleep = ((times.lag + times.request).as_secs() as i64 + 2).max(SLEEP_MIN);
        let hook = self.server().1.at("lifecycle").at("preStop");
        let command = hook
            .at("exec")
            .at("command")
            .items()
            .iter()
            .map(Value::text)
            .collect::<Vec<_>>()
            .join(" ");
        let slept = command.rsplit_once("sleep ").and_then(|(before, seconds)| {
            let is_only_sleep = before
                .split(' ')
                .all(|it| it.ends_with("sh") || matches!(it, "" | "-c") || it.ends_with('/'));
            seconds.parse::<i64>().ok().filter(|_| is_only_sleep)
        });
        let slept = slept.or(hook.at("sleep").at("seconds").as_int());
        let mut edits = Vec::new();
        // A hook that does more than sleep is the user's to change.
        if hook.is_null() || slept.is_some_and(|it| it < sleep) {
            edits.push(Edit::Set(self.in_server("lifecycle.preStop.sleep.seconds"), sleep.into()));
            edits.extend(
                (!command.is_empty())
                    .then(|| Edit::Remove(self.in_server("lifecycle.preStop.exec"))),
            );
        }
        let (has_sleep, needed) = (!edits.is_empty(), sleep.max(slept.unwrap_or(0)) + SLEEP_MIN);
        let grace = workload
            .pod_spec()
            .at("terminationGracePeriodSeconds")
            .as_int()
            .unwrap_or(DEFAULT_GRACE);
        edits.extend(
            (grace < needed)
                .then(|| Edit::Set(format!("{POD}.terminationGracePeriodSeconds"), needed.into())),
        );
        match has_sleep {
            _ if edits.is_empty() => None,
            true => Some(Change::new(texts::add_sleep(sleep), workload, edits)),
            false => Some(Change::new(texts::longer_grace(needed), workload, edits)),
        }
    }

    /// Adds a TCP probe or corrects its port. Any other probe checks more, and is not replaced.
    fn probe_tcp(&self) -> Option<Change> {
        let present = self.server().1.at("readinessProbe");
        let port = self.target_port()?.clone();
        let edits = vec![Edit::Set(self.in_server("readinessProbe.tcpSocket.port"), port)];
        (present.is_null() || !present.at("tcpSocket").is_null())
            .then(|| Change::new(texts::add_tcp_probe(), self.workload(), edits))
    }

    fn probe_http(&self) -> Option<Change> {
        let server = self.server().1;
        let port = self.target_port()?;
        let known = self.http_probe().cloned();
        let action =
            known.unwrap_or_else(|| Value::map([("path", "/".into()), ("port", port.clone())]));
        let path = action.at("path").as_str().unwrap_or("/").to_owned();
        let present = server.at("readinessProbe");
        let mut edits = Vec::new();
        if present.at("httpGet").is_null() {
            edits.push(Edit::Set(self.in_server("readinessProbe.httpGet"), action));
        } else {
            edits.push(Edit::Set(self.in_server("readinessProbe.httpGet.port"), port.clone()));
        }
        let others =
            ["tcpSocket", "exec", "grpc"].into_iter().filter(|it| !present.at(it).is_null());
        edits
            .extend(others.map(|it| Edit::Remove(self.in_server(&format!("readinessProbe.{it}")))));
        let path = present.at("httpGet").at("path").as_str().unwrap_or(&path);
        Some(Change::new(texts::add_probe(path), self.workload(), edits))
    }

    /// Holds the liveness probe back until the app has started.
    fn probe_startup(&self) -> Option<Change> {
        const PERIOD: i64 = 5;
        let server = self.server().1;
        let mut probe = server
            .at("livenessProbe")
            .as_map()
            .filter(|_| server.at("startupProbe").is_null())?
            .clone();
        probe.retain(|key, _| matches!(key, "httpGet" | "tcpSocket" | "grpc" | "exec"));
        let attempts = (2 * self.longest_times().startup.as_secs() as i64 / PERIOD).max(12);
        probe.insert("periodSeconds", PERIOD.into());
        probe.insert("failureThreshold", attempts.into());
        let edits = vec![Edit::Set(self.in_server("startupProbe"), probe.into())];
        Some(Change::new(texts::add_startup_probe(attempts * PERIOD), self.workload(), edits))
    }

    fn scale(&self, replicas: i64) -> Option<Change> {
        let (item, field) = self.replicas_field();
        let mut edits = vec![Edit::Set(field.into(), replicas.into())];
        if item.spec().at("maxReplicas").as_int().is_some_and(|max| max < replicas) {
            edits.push(Edit::Set("spec.maxReplicas".into(), replicas.into()));
        }
        let can_scale =
            self.workload().resource != Resource::DAEMONSETS && self.obstacle().is_none();
        can_scale.then(|| Change::new(texts::more_replicas(replicas), item, edits))
    }

    /// Returns the fields that can hold all pods on one node or in one zone.
    fn pins(&self) -> Vec<String> {
        let selector = |key: &str| format!("{POD}.nodeSelector[{key}]");
        let fields = [
            selector("kubernetes.io/hostname"),
            selector(ZONE_LABEL),
            format!("{POD}.nodeName"),
            format!("{POD}.affinity.podAffinity"),
        ];
        let is_set = |field: &String| {
            !edit::value_at(&self.workload().value, &Path::parse(field).0).is_null()
        };
        fields.into_iter().filter(is_set).collect()
    }

    fn unpin(&self) -> Option<Change> {
        let field = self.pins().into_iter().next()?;
        let name = field[POD.len() + 1..].to_owned();
        Some(Change::new(texts::unpin(&name), self.workload(), vec![Edit::Remove(field)]))
    }

    fn spread(&self, is_strict: bool) -> Option<Change> {
        let workload = self.workload();
        let (field, when) = (
            format!("{POD}.topologySpreadConstraints"),
            if is_strict { "DoNotSchedule" } else { "ScheduleAnyway" },
        );
        let present = workload.pod_spec().at("topologySpreadConstraints").items();
        let rule = Value::map([
            ("labelSelector", workload.spec().at("selector").clone()),
            ("maxSkew", 1.into()),
            ("topologyKey", ZONE_LABEL.into()),
            ("whenUnsatisfiable", when.into()),
        ]);
        let edit = match present.iter().position(|it| it.at("topologyKey").text() == ZONE_LABEL) {
            Some(at) if is_strict => {
                Edit::Set(format!("{field}[{at}].whenUnsatisfiable"), when.into())
            }
            Some(_) => return None,
            None if present.is_empty() => Edit::Set(field, vec![rule].into()),
            None => Edit::Set(format!("{field}[{}]", present.len()), rule),
        };
        let text = if is_strict { texts::spread_strictly() } else { texts::spread() };
        Some(Change::new(text, workload, vec![edit]))
    }

    fn allow_one_eviction(&self) -> Option<Change> {
        let workload = self.workload();
        let Some(budget) = self.first(Resource::PODDISRUPTIONBUDGETS) else {
            let mut fields = nested(&["spec", "maxUnavailable"], 1);
            *fields.entry_path(&["spec", "selector"]) = workload.spec().at("selector").clone();
            let key = Key::new(self.input.written_namespace(workload), workload.name());
            let edits =
                vec![Edit::Append(Item::new(Resource::PODDISRUPTIONBUDGETS, &key, fields).value)];
            return Some(Change::new(texts::add_budget(), workload, edits));
        };
        let mut edits = vec![Edit::Set("spec.maxUnavailable".into(), 1.into())];
        edits.extend(
            (limit_of(budget) == "minAvailable").then(|| Edit::Remove("spec.minAvailable".into())),
        );
        Some(Change::new(texts::change_budget(), budget, edits))
    }

    /// Makes an update start each new pod before it stops an old one, or else after.
    fn roll(&self, surges: bool) -> Option<Change> {
        let (workload, name) = (self.workload(), self.strategy_field());
        let strategy = workload.spec().at(name);
        let set = |field: &str, value: Value| Edit::Set(format!("spec.{name}.{field}"), value);
        let mut edits = Vec::new();
        if strategy.at("type").text() == "Recreate" {
            edits.push(set("type", "RollingUpdate".into()));
        }
        if edits.is_empty() || !surges {
            edits.push(set("rollingUpdate.maxUnavailable", i64::from(!surges).into()));
            edits.push(set("rollingUpdate.maxSurge", i64::from(surges).into()));
        }
        // Two versions must not use one data directory.
        let can_roll = workload.resource != Resource::STATEFULSETS
            && !(surges && (self.keeps_own_data() || self.must_run_once()));
        can_roll.then(|| {
            Change::new(
                if surges { texts::roll() } else { texts::roll_in_place() },
                workload,
                edits,
            )
        })
    }
}

/// Returns the field that limits the evictions of a budget.
fn limit_of(budget: &Item) -> &'static str {
    if budget.spec().at("minAvailable").is_null() { "maxUnavailable" } else { "minAvailable" }
}
