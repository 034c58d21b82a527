//! Describes a network call for display: its target, steps and outcome.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::{hop_location, id_of};
use crate::network::hop_texts::{error_texts, hop_step};
use orrery_api::types::Service;
use orrery_api::{Key, Resource};
use orrery_cluster::{CallError, Cluster, Hop};
use orrery_i18n::{in_each, network};
use orrery_view::inspector::WalkthroughView;
use orrery_view::network::RequestOutcome;
use orrery_view::subject::ObjectId;
use orrery_view::walkthrough::{HopStep, Step, StepContent};

use super::calls::Call;
use crate::lookup::all_served;

/// The DNS suffix of Service names.
const SUFFIX: &str = ".svc.cluster.local";

/// The destination of a call.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct CallTarget {
    /// The name as the caller would write it.
    pub name: SmolStr,
    /// The Service, if the target is one.
    pub service: Option<ObjectId>,
}

/// Returns a target that is no Service.
fn named(name: impl ToSmolStr) -> CallTarget {
    CallTarget { name: name.to_smolstr(), service: None }
}

impl Call {
    /// Returns the caller's namespace.
    fn namespace(&self) -> &str {
        self.caller.as_ref().map_or("default", Key::namespace)
    }

    /// Returns the calling pod's name; empty for the user's machine.
    pub(crate) fn caller_name(&self) -> SmolStr {
        self.caller.as_ref().map(|pod| pod.name().into()).unwrap_or_default()
    }

    /// Returns the target given by the first hop that names one.
    pub(crate) fn target(&self, cluster: &Cluster) -> CallTarget {
        let found = self.hops.iter().find_map(|timed| match &*timed.hop {
            Hop::Found(name, _) => {
                match name.strip_suffix(SUFFIX).and_then(|it| it.split_once('.')) {
                    Some((name, namespace)) => Some(self.service(name, namespace)),
                    None => Some(named(name)),
                }
            }
            Hop::Rule(rule) => {
                let id = service_at(rule_destination(rule)?, cluster)?;
                Some(self.service(&id.name, &id.namespace))
            }
            Hop::Reached(pod, port) => Some(named(format_args!("{pod}:{port}"))),
            Hop::Answered(..) => None,
            Hop::Failed(error) => self.error_target(error),
        });
        found.unwrap_or_default()
    }

    fn service(&self, name: &str, namespace: &str) -> CallTarget {
        let id = ObjectId::new("Service", namespace, name);
        let name = if namespace == self.namespace() {
            name.into()
        } else {
            format_smolstr!("{name}.{namespace}")
        };
        CallTarget { name, service: Some(id) }
    }

    /// Returns the target that an error names.
    fn error_target(&self, error: &CallError) -> Option<CallTarget> {
        Some(match error {
            CallError::NoService(name, namespace) => named(self.service(name, namespace).name),
            CallError::Nameless(name)
            | CallError::NoHealthyNode(name)
            | CallError::NoSuchMember(name, _)
            | CallError::Unresolved(name)
            | CallError::NoSelector(name)
            | CallError::NoPods(name, _)
            | CallError::NotReady(name, _)
            | CallError::NoneReady(name, _)
            | CallError::Lagging(_, name)
            | CallError::NoLocalPod(_, name)
            | CallError::Unannounced(name, _)
            | CallError::NoPortNamed(name, _)
            | CallError::NoPort(name, ..) => self.service(name, self.namespace()),
            CallError::Elsewhere(name, ..)
            | CallError::ContainerDown(name)
            | CallError::Cut(name)
            | CallError::Hung(name)
            | CallError::Overloaded(name)
            | CallError::Slow(name)
            | CallError::Silent(name)
            | CallError::NoRoute(name) => named(name),
            CallError::Closed(port, pod)
            | CallError::NotHttp(port, pod)
            | CallError::Starting(port, pod)
            | CallError::Terminating(port, pod) => named(format_args!("{pod}:{port}")),
            CallError::Policy(refusal) => named(refusal.pod.name()),
            CallError::NoServiceAt(ip)
            | CallError::NoPodAt(ip)
            | CallError::NoMachineAt(ip)
            | CallError::ClosedAt(_, ip)
            | CallError::NoEcho(ip)
            | CallError::Inside(ip) => named(ip),
            CallError::SecretAddress | CallError::NoDns | CallError::NoDnsFor(_) => return None,
        })
    }

    pub(crate) fn outcome(&self) -> RequestOutcome {
        let (Some(first), Some(last)) = (self.hops.first(), self.hops.last()) else {
            return RequestOutcome::InFlight;
        };
        match &*last.hop {
            Hop::Answered(_, code @ 400..) => RequestOutcome::ErrorStatus(*code),
            Hop::Answered(..) => RequestOutcome::Succeeded(last.at.saturating_sub(first.at)),
            Hop::Reached(..) if self.has_result => RequestOutcome::Connected,
            Hop::Failed(error) => RequestOutcome::Failed(error_texts(error)),
            _ => RequestOutcome::InFlight,
        }
    }

    /// Returns the call as a walkthrough: one step per hop, with consecutive rules merged.
    pub(crate) fn walkthrough(&self, cluster: &Cluster) -> WalkthroughView {
        let topology = cluster.topology();
        let target = self.target(cluster);
        // A request from outside meets the rules of the node that it enters.
        let way = self.hops.iter().find_map(|it| cluster.way_ending_with(it.record));
        let host = topology.name(way.map_or(self.host, |it| it.node));
        let mut steps: Vec<Step> = Vec::new();
        for timed in &self.hops {
            let content = hop_step(host, &timed.hop);
            match (steps.last_mut().map(|step| &mut step.content), &content) {
                (
                    Some(StepContent::Hop(HopStep::Forwarded(_, rules))),
                    HopStep::Forwarded(_, more),
                ) => {
                    rules.extend(more.iter().cloned());
                }
                // A lookup tries each search domain and fails the same way for each.
                (Some(StepContent::Hop(last)), content) if last == content => {}
                _ => {
                    let step = Step::new(timed.at, timed.position, StepContent::Hop(content));
                    let locations = vec![hop_location(self.host, &timed.hop, topology)];
                    steps.push(Step { locations, ..step });
                }
            }
        }
        let title = in_each(|lang| {
            network::request_endpoints(&self.caller_name(), &target.name, lang).into()
        });
        WalkthroughView { title, steps }
    }
}

/// Returns the `-d` address of an iptables rule.
fn rule_destination(rule: &str) -> Option<&str> {
    let (_, to) = rule.split_once(" -d ")?;
    to.split(['/', ' ']).next()
}

/// Returns the Service with cluster IP `ip`.
fn service_at(ip: &str, cluster: &Cluster) -> Option<ObjectId> {
    let has_ip = |service: &Service| service.spec.cluster_ip == ip;
    all_served(cluster, Resource::SERVICES).find(|it| it.get().is_some_and(has_ip)).map(id_of)
}
