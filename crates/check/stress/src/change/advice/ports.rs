//! Edits for a port that moves: a name that old and new pods share, or two ports for a while.

use super::draft::Edit;
use super::labels::selects;
use super::plan::{Situation, StepEdit, TemporaryEdit, written};
use crate::tested::ports::{container_at, is_named_by, target_of};
use orrery_api::{Resource, Value};
use orrery_finding_texts::stress::steps as texts;
use orrery_load::input::Item;

#[derive(Default)]
pub(super) struct NamedPorts {
    pub in_old: Vec<StepEdit>,
    pub in_new: Vec<StepEdit>,
}

/// The port of a container to which a Service sends requests.
struct Listener<'a> {
    workload: &'a Item,
    container: usize,
    /// Its index among the container's ports; their count if it is not declared.
    index: usize,
    number: i64,
    name: Option<&'a str>,
}

impl<'a> Listener<'a> {
    fn of(workload: &'a Item, target: &Value) -> Option<Self> {
        let is_alone = workload.containers().len() == 1;
        let container = container_at(workload, target);
        let container =
            container.or((is_alone && declared(workload).next().is_none()).then_some(0))?;
        let ports = workload.containers()[container].at("ports").items();
        let index = ports.iter().position(|it| is_named_by(it, target));
        let port = index.map_or(Value::null(), |it| &ports[it]);
        Some(Self {
            workload,
            container,
            index: index.unwrap_or(ports.len()),
            number: port.at("containerPort").as_int().or(target.as_int())?,
            name: port.at("name").as_str(),
        })
    }

    /// Names the port, also in the probes that used another name.
    fn rename(&self, name: &str) -> Vec<Edit> {
        let container = &self.workload.containers()[self.container];
        let set = |field: String, value: Value| {
            let field = format!("spec.template.spec.containers[{}].{field}", self.container);
            Edit::set(self.workload, &field, value)
        };
        let mut port = container.at("ports").items().get(self.index).cloned().unwrap_or_default();
        *port.entry("containerPort") = self.number.into();
        *port.entry("name") = name.into();
        let mut edits = vec![set(format!("ports[{}]", self.index), port)];
        for probe in ["readinessProbe", "livenessProbe", "startupProbe"] {
            for action in ["httpGet", "tcpSocket"] {
                if Some(container.at(probe).at(action).at("port").text()) == self.name {
                    edits.push(set(format!("{probe}.{action}.port"), name.into()));
                }
            }
        }
        edits
    }
}

fn declared(workload: &Item) -> impl Iterator<Item = &Value> {
    workload.containers().iter().flat_map(|it| it.at("ports").items())
}

fn ports(service: &Item) -> &[Value] {
    service.spec().at("ports").items()
}

/// Returns the port of a Service that stands for one of its other version.
fn counterpart<'a>(service: &'a Item, port: &Value) -> Option<&'a Value> {
    let with_same = |key: &str| ports(service).iter().find(|it| it.at(key) == port.at(key));
    with_same("port").or_else(|| with_same("name"))
}

impl Situation<'_> {
    /// Makes each changed `targetPort` a name that both versions of the pods have.
    pub(super) fn named_ports(self) -> NamedPorts {
        let mut all = NamedPorts::default();
        // The old number and the name of each port so far, which several Services can share.
        let mut named: Vec<(i64, String)> = Vec::new();
        for [old, new] in self.services() {
            for (at, port) in ports(new).iter().enumerate() {
                let target = target_of(port);
                let before = counterpart(old, port).map(target_of).filter(|it| *it != target);
                let from = before.and_then(|it| Listener::of(self.from, it));
                let Some((from, to)) = from.zip(Listener::of(self.to, target)) else { continue };
                if Listener::of(self.from, target).is_some_and(|it| it.number == from.number) {
                    continue;
                }
                let known = named.iter().find(|it| it.0 == from.number).map(|it| it.1.clone());
                let name = known.unwrap_or_else(|| {
                    let given = from.name.or(to.name).map(str::to_owned);
                    let name = given.unwrap_or_else(|| self.free_name(&named));
                    self.share_name(&name, [&from, &to], &mut all);
                    named.push((from.number, name.clone()));
                    name
                });
                if target.text() != name {
                    let edit = Edit::set(new, &format!("spec.ports[{at}].targetPort"), &*name);
                    all.in_new
                        .push(StepEdit::new(texts::target_name(new.name(), &name), vec![edit]));
                }
            }
        }
        all
    }

    fn free_name(self, named: &[(i64, String)]) -> String {
        let used = declared(self.from).chain(declared(self.to)).map(|it| it.at("name").text());
        let used: Vec<&str> = used.chain(named.iter().map(|it| &*it.1)).collect();
        let numbered = (2..used.len() + 2).map(|it| format!("app-{it}"));
        let mut names = ["app".to_owned()].into_iter().chain(numbered);
        names.find(|it| !used.contains(&it.as_str())).unwrap_or_default()
    }

    fn share_name(self, name: &str, [from, to]: [&Listener<'_>; 2], all: &mut NamedPorts) {
        let step_edit = |it: &Listener<'_>| {
            let text = texts::name_port(it.number, it.workload.name(), name);
            (it.name != Some(name)).then(|| StepEdit::new(text, it.rename(name)))
        };
        all.in_old.extend(step_edit(from).map(|it| it.costs(texts::REPLACED_TWICE)));
        all.in_new.extend(step_edit(to));
        for policy in self.new.all_of(Resource::NETWORKPOLICIES) {
            // Another workload under the policy may not know the name, so the number stays.
            let mut edits = Vec::new();
            for (at, rule) in policy.spec().at("ingress").items().iter().enumerate() {
                let ports = rule.at("ports").items();
                let has = |port: Value| ports.iter().any(|it| *it.at("port") == port);
                if (has(to.number.into()) || to.name.is_some_and(|it| has(it.into())))
                    && !has(name.into())
                {
                    let field = format!("spec.ingress[{at}].ports[{}]", ports.len());
                    edits.push(Edit::set(policy, &field, Value::map([("port", name.into())])));
                }
            }
            let selector = policy.spec().at("podSelector").at("matchLabels");
            let applies = policy.namespace() == self.to.namespace() && selects(selector, self.to);
            if !edits.is_empty() && applies {
                all.in_new.push(StepEdit::new(texts::admit_name(policy.name(), name), edits));
            }
        }
    }

    /// Keeps the ports that the rules of a NetworkPolicy lose, on which the old pods still listen.
    pub(super) fn admitted_ports(self) -> impl Iterator<Item = TemporaryEdit> {
        let policies = self.members.iter().filter(|it| it.resource == Resource::NETWORKPOLICIES);
        policies.filter_map(move |old| {
            let new = written(self.new, old)?;
            let mut edits = Vec::new();
            for direction in ["ingress", "egress"] {
                let [before, after] = [old, new].map(|it| it.spec().at(direction).items());
                for (at, (before, after)) in before.iter().zip(after).enumerate() {
                    let stated = after.at("ports").items();
                    let lost = before.at("ports").items().iter().filter(|it| !stated.contains(it));
                    let all: Vec<Value> = stated.iter().chain(lost).cloned().collect();
                    if !stated.is_empty() && all.len() > stated.len() {
                        edits.push(Edit::set(new, &format!("spec.{direction}[{at}].ports"), all));
                    }
                }
            }
            edits.first()?;
            let step_edit = StepEdit::new(texts::admit_old_ports(new.name()), edits);
            Some(step_edit.until(texts::drop_old_ports(new.name())))
        })
    }

    /// Keeps the ports that a Service loses, beside its new ones.
    pub(super) fn kept_ports(self) -> impl Iterator<Item = TemporaryEdit> {
        self.services().filter_map(|[old, new]| {
            let mut all = ports(new).to_vec();
            let mut numbers = Vec::new();
            let is_lost =
                |port: &&Value| ports(new).iter().all(|it| it.at("port") != port.at("port"));
            for port in ports(old).iter().filter(is_lost) {
                let mut kept = port.clone();
                if let Some(successor) = counterpart(new, port) {
                    *kept.entry("targetPort") = target_of(successor).clone();
                    kept.make_map().retain(|key, _| !matches!(key, "name" | "nodePort"));
                }
                numbers.push(port.at("port").to_json());
                all.push(kept);
            }
            numbers.first()?;
            // Each of several ports needs a name.
            for port in all.iter_mut().filter(|it| it.at("name").is_empty()) {
                *port.entry("name") = format!("port-{}", port.at("port").to_json()).into();
            }
            let numbers = numbers.join(", ");
            let edits = vec![Edit::set(new, "spec.ports", all)];
            let step_edit = StepEdit::new(texts::keep_port(&numbers, new.name()), edits);
            Some(
                step_edit
                    .costs(texts::OTHER_CALLERS)
                    .until(texts::remove_port(&numbers, new.name())),
            )
        })
    }
}
