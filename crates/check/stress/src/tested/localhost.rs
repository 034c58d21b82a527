//! Finds a variable that says `localhost` and plainly means another workload, as one that is left
//! over from a developer's machine does.

use super::{TestedWorkload, ports};
use orrery_api::{Object, Resource, Value};
use orrery_app::{Call, Graph, Manifests, SourceKind, Sources};
use orrery_finding_texts::stress::entry as texts;
use orrery_images::conventions::{API_NAMES, BROWSER_KEYS, INJECTION_KEYS, VAGUE_WORDS};
use orrery_load::input::{Input, Item};
use orrery_rules::references::has_field;

/// The graph ignores a loopback address that no container serves, but lists a call to this host.
const MARKER: &str = "pod-loopback";

fn words(name: &str) -> Vec<String> {
    let name = name.to_ascii_lowercase();
    let all = name.split(|it: char| !it.is_alphanumeric()).map(|it| it.trim_end_matches("service"));
    all.filter(|it| !it.is_empty() && !VAGUE_WORDS.contains(it)).map(str::to_owned).collect()
}

fn mark(value: &mut Value) {
    match value {
        Value::List(_) => value.make_list().iter_mut().for_each(mark),
        Value::Map(_) => value.make_map().iter_mut().for_each(|(_, it)| mark(it)),
        Value::Str(text) => {
            *text = text.replace("localhost", MARKER).replace("127.0.0.1", MARKER).into()
        }
        _ => {}
    }
}

/// Returns the ConfigMaps of a workload.
fn config_maps<'a>(input: &'a Input, workload: &Item) -> impl Iterator<Item = &'a Item> {
    let known = input.app.graph.workload(&workload.reference());
    let attached = known.into_iter().flat_map(|it| &it.attachments);
    let maps = attached.filter(|it| it.id.resource == Resource::CONFIGMAPS);
    maps.filter_map(|it| input.item(it.id.resource, &it.id.key))
}

fn loopback_calls(input: &Input, workload: &Item) -> Vec<Call> {
    let mut objects = Manifests::default();
    for item in config_maps(input, workload).chain([workload]) {
        let mut value = item.value.clone();
        mark(&mut value);
        objects.insert(Object::load(item.resource, &value));
    }
    let sources = Sources { objects: &objects, profiles: &input.profiles, assumes_calls: true };
    let calls = Graph::of(&sources, &|_| true).workloads.into_iter().flat_map(|it| it.calls);
    calls.filter(|it| it.host == MARKER).collect()
}

/// Returns whether something that the manifest does not describe may listen on the pod's loopback.
fn may_have_listener(workload: &Item) -> bool {
    let pod = workload.pod_spec();
    let meta = workload.template().at("metadata");
    let native = pod.at("initContainers").items().iter();
    let native = native.filter(|it| it.at("restartPolicy").text() == "Always");
    pod.at("hostNetwork").as_bool() == Some(true)
        || has_field(meta, &|key, _| INJECTION_KEYS.is_in(key))
        || workload.containers().len() + native.count() > 1
}

/// Returns the Service that has a call's port, and whose name is in the call's variable. For a
/// database, the port is enough.
fn meant_service<'a>(input: &'a Input, workload: &Item, call: &Call) -> Option<&'a Item> {
    let SourceKind::Env(variable) = &call.source.kind else { return None };
    let mut named = words(variable);
    if !call.is_required && named.iter().any(|it| BROWSER_KEYS.contains(it)) {
        return None;
    }
    let port = Value::from(i64::from(call.port));
    let is_own_port = ports::has_port(workload, &port);
    let own = words(workload.name());
    named.retain(|it| !(own.contains(it) || is_own_port && API_NAMES.contains(it)));
    // In a ConfigMap that the server reads too, the address can be its own.
    let shares_source = |server: &Item| {
        config_maps(input, server).any(|it| it.reference() == call.source.location.object)
    };
    let known = input.app.graph.workload(&workload.reference())?;
    input.all_of(Resource::SERVICES).find(|service| {
        let mut listed = service.spec().at("ports").items().iter();
        let is_named = words(service.name()).iter().any(|it| named.contains(it));
        service.place.is_some()
            && service.namespace() == workload.namespace()
            && !service.targets(workload)
            && listed.any(|it| *it.at("port") == port || *ports::target_of(it) == port)
            && (is_named || call.is_required && !is_own_port)
            && known.calls.iter().all(|it| it.service() != Some(&service.key()))
            && !input.items.iter().any(|it| service.targets(it) && shares_source(it))
    })
}

impl TestedWorkload {
    pub(super) fn check_localhost(&mut self) {
        let input = self.input.clone();
        let workload = &input.items[self.index];
        for call in loopback_calls(&input, workload) {
            let Some(meant) = meant_service(&input, workload, &call) else { continue };
            let source = call.source.to_string();
            if !may_have_listener(workload) {
                let evidence = texts::localhost(workload.name(), call.port, &source, meant.name());
                self.add_call_fault(&call, self.wrong_address(&call, evidence));
            } else if !ports::has_port(workload, &i64::from(call.port).into()) {
                self.add_guess(texts::maybe_localhost(workload.name(), call.port, meant.name()));
            }
        }
    }
}
