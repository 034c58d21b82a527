//! The calls of a pod: those that are declared, and those that are assumed from addresses.
//!
//! `inputs` reads what a container receives, `settings` splits that into keys and values, and
//! `mentions` and `nginx` pick the addresses. `assumed` decides which of them are calls, and
//! `declared` adds the calls of annotations, profiles and the catalog, which win.
//!
//! A loopback address means the other containers of the pod. nginx gets no assumed calls from its
//! variables. A short name counts as outside if the pod has its own search domains.

mod address;
mod assumed;
mod declared;
mod inputs;
mod mentions;
mod nginx;
mod resolve;
mod settings;

use orrery_api::types::{Container, Service};
use orrery_api::{Key, Object, Str, Typed};
use orrery_images::behavior::Behavior;
use orrery_images::calls::Restriction;
use orrery_images::facts::Property;
use orrery_images::is_sidecar;
use orrery_sim::SharedSort;

use crate::{CALLS_MAX, Call, CallSource, Callee, Sources, Template, top_owner};
use inputs::Inputs;
use resolve::Resolver;

/// Gives the variables with which the container of this name started, if it runs.
type StartedEnv<'a> = &'a dyn Fn(&str) -> Option<Vec<(Str, Str)>>;

#[derive(Default)]
pub(crate) struct Calls {
    pub made: Vec<Call>,
    /// The calls that an annotation sets to `none`.
    pub removed: Vec<Call>,
}

/// A container that runs for as long as its pod does.
struct Member<'a> {
    container: &'a Container,
    /// Its path in the pod.
    field: String,
    behavior: Behavior,
}

/// One container, with everything that its calls depend on.
struct Caller<'a> {
    behavior: &'a Behavior,
    inputs: Inputs<'a>,
    resolver: Resolver<'a>,
    members: &'a [Member<'a>],
}

/// Returns the calls of a pod. The variables in `env` win over today's ConfigMaps and Secrets.
pub fn calls_of_pod(sources: &Sources<'_>, pod: &Object, env: StartedEnv<'_>) -> Vec<Call> {
    let Some(own) = Template::of(pod) else { return Vec::new() };
    let template = Template { workload: top_owner(sources.objects, pod), ..own };
    find(sources, &template, env).made
}

/// Returns the calls that a new pod of a workload would make.
pub fn calls_of(sources: &Sources<'_>, template: &Template<'_>) -> Vec<Call> {
    find(sources, template, &|_| None).made
}

pub(crate) fn is_apiserver(service: &Key) -> bool {
    service.as_str() == "default/kubernetes"
}

pub(crate) fn find(sources: &Sources<'_>, template: &Template<'_>, env: StartedEnv<'_>) -> Calls {
    let spec = &template.spec;
    let mut members = Vec::new();
    for (group, list) in
        [("containers", &spec.containers), ("initContainers", &spec.init_containers)]
    {
        for (at, container) in list.iter().enumerate() {
            if group == "containers" || is_sidecar(container) {
                let behavior = Behavior::of(container, spec, &template.meta, sources.profiles);
                members.push(Member { container, field: format!("spec.{group}[{at}]"), behavior });
            }
        }
    }
    let objects = sources.objects;
    let mut all = Calls::default();
    for Member { container, field, behavior } in &members {
        let started = env(&container.name);
        let caller = Caller {
            behavior,
            inputs: Inputs::new(objects, template, container, field.clone(), started.as_deref()),
            resolver: Resolver { objects, template },
            members: &members,
        };
        let assumed = if sources.assumes_calls { caller.assumed_calls() } else { Vec::new() };
        let found = caller.with_declared_calls(assumed, sources.assumes_calls);
        add_new(&mut all.made, found.made);
        add_new(&mut all.removed, found.removed);
    }
    if all.made.len() > CALLS_MAX {
        // The calls that matter least are dropped.
        all.made
            .shared_sort_by_key(|it| (it.is_assumed(), it.service().is_none(), !it.is_required));
        all.made.truncate(CALLS_MAX);
    }
    all.removed.truncate(CALLS_MAX);
    all
}

/// Adds one container's calls to the pod's. Containers share annotations and often variables, and a
/// call that several of them have is made once.
fn add_new(all: &mut Vec<Call>, calls: Vec<Call>) {
    let earlier = all.len().min(CALLS_MAX);
    for call in calls {
        let same = all[..earlier].iter_mut().find(|it| {
            it.is_same_request(&call) && it.is_made_by_program == call.is_made_by_program
        });
        match same {
            Some(known) if known.is_assumed() && !call.is_assumed() => *known = call,
            Some(known) => known.is_required |= call.is_required && !call.is_assumed(),
            None => all.push(call),
        }
    }
}

impl Call {
    fn is_same_request(&self, other: &Self) -> bool {
        self.has_same_callee(other)
            && self.port == other.port
            && self.path == other.path
            && self.on_paths == other.on_paths
            && self.only == other.only
    }

    fn has_same_callee(&self, other: &Self) -> bool {
        match (&self.callee, &other.callee) {
            (Callee::Service(_) | Callee::Loopback, _) => self.callee == other.callee,
            _ => self.host == other.host || self.alias.is_some() && self.alias == other.alias,
        }
    }
}

impl Caller<'_> {
    /// Returns an optional call, as yet without a port, and the Service that it would reach.
    fn call_to(&self, host: &Str, source: CallSource) -> (Call, Option<Typed<Service>>) {
        let named = self.resolver.service(host);
        let alias = named.as_ref().filter(|it| resolve::is_alias(it)).map(Typed::key);
        let service = named.map(|it| self.resolver.follow(it));
        let callee = match &service {
            _ if address::is_loopback(host) => Callee::Loopback,
            Some(service) if !resolve::is_alias(service) => Callee::Service(service.key()),
            _ => Callee::Outside { near_miss: None },
        };
        let call = Call {
            container: self.inputs.container.name.clone(),
            host: host.clone(),
            port: 0,
            path: Str::default(),
            on_paths: Vec::new(),
            only: Restriction::default(),
            callee,
            alias,
            is_required: false,
            is_made_by_program: false,
            is_skipped: false,
            source,
        };
        (call, service)
    }

    /// Sets the callee of a call whose host matches no Service.
    fn classify_unmatched(&self, call: &mut Call) {
        let near_miss = self.resolver.near_miss(&call.host, Some(call.port).filter(|it| *it != 0));
        let aliases = self.resolver.template.spec.other("hostAliases");
        let aliases = aliases.into_iter().flat_map(|it| it.items());
        let mut names = aliases.flat_map(|it| it.at("hostnames").items());
        if names.any(|it| it.text() == call.host) {
            return;
        }
        let is_really_dialed = !call.is_assumed() || call.is_made_by_program;
        let may_be_outside = !is_really_dialed
            && (self.resolver.has_other_search_path()
                || self.behavior.has(Property::ResolvesOutside).is_some());
        if may_be_outside || !self.resolver.is_cluster_name(&call.host) {
            call.callee = Callee::Outside { near_miss };
        } else {
            call.callee = Callee::Missing { near_miss };
            call.is_skipped = !is_really_dialed && !call.is_required;
        }
    }

    /// Returns the behavior of the pod's other containers.
    fn others(&self) -> impl Iterator<Item = &Behavior> {
        let others =
            self.members.iter().filter(|it| it.container.name != self.inputs.container.name);
        others.map(|it| &it.behavior)
    }

    fn ports_of_others(&self) -> Vec<u16> {
        self.others().flat_map(Behavior::ports).map(|(port, _)| port).collect()
    }
}
