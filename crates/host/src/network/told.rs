//! Describes a network call for display: its target, steps and outcome.

use std::net::Ipv4Addr;

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::inspect::follow::beat;
use crate::names::place_of;
use orrery_api::types::Service;
use orrery_api::{Key, Resource};
use orrery_cluster::{Cluster, Component, Hop, Trouble};
use orrery_view::inspector::StoryView;
use orrery_view::network::Outcome;
use orrery_view::subject::ObjectId;
use orrery_view::telling::{Beat, Step, Told};
use orrery_view::words::Lang;

use super::calls::Call;

/// The DNS suffix of Service names.
const SUFFIX: &str = ".svc.cluster.local";

/// The destination of a call.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Target {
    /// The name as the caller would write it.
    pub name: SmolStr,
    /// The Service, if the target is one.
    pub service: Option<ObjectId>,
}

impl Call {
    /// Returns the caller's namespace.
    fn namespace(&self) -> &str {
        self.caller.as_ref().map_or("default", Key::namespace)
    }

    /// Returns the calling pod's name; empty for the user's machine.
    pub fn from(&self) -> SmolStr {
        self.caller.as_ref().map(|pod| pod.name().into()).unwrap_or_default()
    }

    /// Returns the target given by the first hop that names one.
    pub fn target(&self, cluster: &Cluster) -> Target {
        let hops = self.hops.iter().map(|told| &*told.hop);
        let found = hops.filter_map(|hop| match hop {
            Hop::Found(name, _) => {
                match name.strip_suffix(SUFFIX).and_then(|it| it.split_once('.')) {
                    Some((name, space)) => Some(self.service(name, space)),
                    None => Some(Target { name: name.as_str().into(), service: None }),
                }
            }
            Hop::Rule(rule) => {
                let id = service_at(portal(rule)?, cluster)?;
                Some(self.service(&id.name, &id.namespace))
            }
            Hop::Reached(pod, port) => {
                Some(Target { name: format_smolstr!("{pod}:{port}"), service: None })
            }
            Hop::Answered(..) => None,
            Hop::Failed(why) => self.blamed(why),
        });
        { found }.next().unwrap_or_default()
    }

    fn service(&self, name: &str, space: &str) -> Target {
        let id = ObjectId::new("Service", space, name);
        let name =
            if space == self.namespace() { name.into() } else { format_smolstr!("{name}.{space}") };
        Target { name, service: Some(id) }
    }

    /// Returns the target that an error names.
    fn blamed(&self, why: &Trouble) -> Option<Target> {
        let address = |ip: &Ipv4Addr| Some(Target { name: ip.to_smolstr(), service: None });
        match why {
            Trouble::NoService(name, space) => {
                Some(Target { service: None, ..self.service(name, space) })
            }
            Trouble::Elsewhere(name, ..) => Some(Target { name: name.clone(), service: None }),
            Trouble::Nameless(name)
            | Trouble::NoSelector(name)
            | Trouble::NoPods(name, _)
            | Trouble::NotReady(name, _)
            | Trouble::NoneReady(name, _)
            | Trouble::Lagging(_, name)
            | Trouble::Unannounced(name, _)
            | Trouble::NoPort(name, ..) => Some(self.service(name, self.namespace())),
            Trouble::Closed(port, pod) => {
                Some(Target { name: format_smolstr!("{pod}:{port}"), service: None })
            }
            Trouble::Policy(refusal) => {
                Some(Target { name: refusal.pod.name().into(), service: None })
            }
            Trouble::NoServiceAt(ip)
            | Trouble::NoPodAt(ip)
            | Trouble::NoMachineAt(ip)
            | Trouble::ClosedAt(_, ip)
            | Trouble::NoEcho(ip)
            | Trouble::Inside(ip) => address(ip),
            Trouble::Silent(node) | Trouble::NoRoute(node) => {
                Some(Target { name: node.clone(), service: None })
            }
            Trouble::NoDns | Trouble::NoDnsFor(_) => None,
        }
    }

    pub fn outcome(&self) -> Outcome {
        let (Some(first), Some(last)) = (self.hops.first(), self.hops.last()) else {
            return Outcome::UnderWay;
        };
        match &*last.hop {
            Hop::Answered(_, code @ 400..) => Outcome::Refused(*code),
            Hop::Answered(..) => Outcome::Answered(last.at.saturating_sub(first.at)),
            hop @ Hop::Failed(_) => match beat(&SmolStr::default(), hop) {
                Beat::Fails(why) => Outcome::Failed(why),
                _ => Outcome::UnderWay,
            },
            _ => Outcome::UnderWay,
        }
    }

    /// Returns the call as a walkthrough: one step per hop, with consecutive rules merged.
    pub fn story(&self, cluster: &Cluster) -> StoryView {
        let (places, target) = (cluster.places(), self.target(cluster));
        let host = places.name(self.host);
        let place = place_of(Component::Kubelet(self.host), places);
        let mut steps: Vec<Step> = Vec::new();
        for told in &self.hops {
            let beat = beat(host, &told.hop);
            match (steps.last_mut().map(|step| &mut step.told), &beat) {
                (Some(Told::Beat(Beat::Routes(_, rules))), Beat::Routes(_, more)) => {
                    rules.extend(more.iter().cloned());
                }
                // A lookup tries each search domain and fails the same way for each.
                (Some(Told::Beat(last)), beat) if last == beat => {}
                _ => {
                    let step = Step::new(told.at, told.position, Told::Beat(beat));
                    steps.push(Step { places: vec![place.clone()], ..step });
                }
            }
        }
        let title = [Lang::En, Lang::Ko].map(|lang| lang.asks(&self.from(), &target.name).into());
        StoryView { title, steps, made: Vec::new(), goes_on: !self.is_over() }
    }
}

/// Returns the `-d` address of an iptables rule.
fn portal(rule: &str) -> Option<&str> {
    let (_, to) = rule.split_once(" -d ")?;
    to.split(['/', ' ']).next()
}

/// Returns the Service with cluster IP `ip`.
fn service_at(ip: &str, cluster: &Cluster) -> Option<ObjectId> {
    let has_it = |service: &Service| service.spec.cluster_ip == ip;
    let mut all = cluster.collection(Resource::SERVICES)?.iter();
    let found = all.find(|object| object.get::<Service>().is_some_and(has_it))?;
    Some(ObjectId::new("Service", found.namespace(), found.name()))
}
