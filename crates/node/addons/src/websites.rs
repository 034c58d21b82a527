//! The Website operator: a small operator of Orrery's own, which the course takes apart.
//!
//! For each Website it keeps a Deployment, a Service, and an entry in the ConfigMap `directory` of
//! its own namespace. The garbage collector deletes the first two with their owner. The entry is
//! no object, so a finalizer holds the Website until the operator has removed that.

use crate::caches::single_object;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Patch, Payload, Selection};
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::{Rng, VecMap};

const API: (&str, &str) = ("orrery.example", "v1");
const KIND: &str = "Website";
const FINALIZER: &str = "orrery.example/directory";
/// The label by which a Website's Deployment and Service select its pods.
const LABEL: &str = "orrery.example/website";
const IMAGE: &str = "hashicorp/http-echo:1.0";
const OWNED: [Resource; 2] = [Resource::DEPLOYMENTS, Resource::SERVICES];

#[derive(Clone, Debug)]
pub(crate) struct WebsiteOperator {
    /// The ConfigMap that lists the Websites.
    directory: Key,
    /// The error of each Website's last request, until its retry reports that.
    errors: VecMap<Key, Str>,
}

fn websites() -> Resource {
    Resource::custom(API, (KIND, "websites"), true)
}

impl WebsiteOperator {
    /// Creates the program for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        Self { directory: Key::new(ctx.pod.namespace(), "directory"), errors: VecMap::new() }
    }

    /// Adds a Website's entry to the directory, or removes it. Returns whether that was needed.
    fn list(&self, site: &Object, is_listed: bool, work: &mut ReconcileContext<'_>) -> bool {
        let name = format!("{}.{}", site.name(), site.namespace());
        let wanted =
            if is_listed { format!("http://{name}").into() } else { Value::null().clone() };
        let directory = work.caches.get(Resource::CONFIGMAPS, &self.directory);
        if *directory.map(Object::to_value).unwrap_or_default().at("data").at(&name) == wanted {
            return false;
        }
        let data = Value::map([("data", Value::map([(name.as_str(), wanted)]))]);
        work.request(match directory {
            Some(directory) => merge(directory, Part::Main, data),
            None => create(Resource::CONFIGMAPS, &self.directory, data),
        });
        match is_listed {
            true => work.normal(site, "Listing", format!("Adding {name} to the directory")),
            false => work.normal(site, "Unlisting", format!("Removing {name} from the directory")),
        }
        true
    }
}

impl Addon for WebsiteOperator {
    fn source(&self) -> Str {
        Str::new_static("website-operator")
    }

    fn watches(&self) -> Vec<Selection> {
        let all = [websites()].into_iter().chain(OWNED).map(Selection::all);
        all.chain([single_object(Resource::CONFIGMAPS, &self.directory)]).collect()
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        let verb = match (&delta.before, &delta.after) {
            (None, _) => "ADDED",
            (_, None) => "DELETED",
            _ => "MODIFIED",
        };
        let change = format!("{verb} {} {}", object.resource().info().singular, object.key());
        let keys: Vec<Key> = match object.resource() {
            Resource::CONFIGMAPS => caches.all(websites()).iter().map(Object::key).collect(),
            // An object that is in a Website's way concerns it as much as one that it owns.
            _ if caches.get(websites(), &object.key()).is_some() => vec![object.key()],
            _ => Vec::new(),
        };
        keys.into_iter().for_each(|key| tasks.add_recorded((websites(), key), change.as_str()));
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(websites(), caches);
    }

    fn on_error(&mut self, (_, key): &WorkItem, message: &Str) {
        self.errors.insert(key.clone(), message.clone());
    }

    /// Takes the first step that is missing. Its result comes back through a watch.
    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let error = self.errors.remove(key);
        let Some(site) = work.caches.get(*resource, key) else { return };
        // A cache that lags repeats a request, which is no fault.
        let is_race = |it: &Str| it.contains("already exists") || it.contains("has been modified");
        error.into_iter().filter(|it| !is_race(it)).for_each(|it| work.warning(site, "Failed", it));
        let has_finalizer = site.meta().finalizers.iter().any(|it| it == FINALIZER);
        match (site.meta().is_deleting(), has_finalizer) {
            (true, true) if !self.list(site, false, work) => set_finalizer(site, false, work),
            (true, _) => {}
            (false, false) => set_finalizer(site, true, work),
            (false, true) => {
                let has_acted = keep(site, Resource::DEPLOYMENTS, deployment_spec(site), work)
                    || keep(site, Resource::SERVICES, service_spec(site), work)
                    || self.list(site, true, work);
                if !has_acted {
                    update_status(site, work);
                }
            }
        }
    }
}

fn set_finalizer(site: &Object, is_set: bool, work: &mut ReconcileContext<'_>) {
    let others = site.meta().finalizers.iter().map(Str::as_str).filter(|it| *it != FINALIZER);
    let all: Vec<Value> = others.chain(is_set.then_some(FINALIZER)).map(Value::from).collect();
    let mut value = site.to_value();
    *value.entry("metadata").entry("finalizers") = all.into();
    let resource = site.resource();
    let key = site.key();
    let body = Payload::Text(value);
    work.request(Call::Update { resource, key, part: Part::Main, body });
    match is_set {
        true => work.normal(site, "AddingFinalizer", format!("Adding the finalizer {FINALIZER}")),
        false => {
            work.normal(site, "RemovingFinalizer", format!("Removing the finalizer {FINALIZER}"))
        }
    }
}

/// Creates or corrects an object that a Website owns. Returns whether that was needed.
fn keep(site: &Object, resource: Resource, spec: Value, work: &mut ReconcileContext<'_>) -> bool {
    let name = format!("{} {}", resource.info().kind, site.name());
    let mut body = Value::map([("spec", spec)]);
    match work.caches.get(resource, &site.key()) {
        None => {
            *body.entry("metadata").entry("ownerReferences") = vec![owner_reference(site)].into();
            work.request(create(resource, &site.key(), body));
            work.normal(site, "Creating", format!("Creating the {name}"));
        }
        Some(found) if found.meta().controller().is_none_or(|owner| owner.uid != site.uid()) => {
            work.warning(site, "NameInUse", format!("The {name} does not belong to this Website"));
        }
        Some(found) if includes(&found.to_value(), &body) => return false,
        Some(found) => {
            work.request(merge(found, Part::Main, body));
            work.normal(site, "Updating", format!("Making the {name} match the Website"));
        }
    }
    true
}

fn update_status(site: &Object, work: &mut ReconcileContext<'_>) {
    let deployment = work.caches.get(Resource::DEPLOYMENTS, &site.key()).map(Object::to_value);
    let ready = deployment.and_then(|it| it.at_path(&["status", "readyReplicas"]).as_int());
    let status = Value::map([
        ("observedGeneration", Value::from(site.meta().generation)),
        ("readyReplicas", ready.unwrap_or(0).into()),
    ]);
    if !includes(site.part("status"), &status) {
        work.request(merge(site, Part::Status, Value::map([("status", status)])));
    }
}

/// Returns whether `found` has every field of `wanted`. The API server adds defaults beside them.
fn includes(found: &Value, wanted: &Value) -> bool {
    match (wanted.as_map(), wanted.items(), found.items()) {
        (Some(fields), ..) => fields.iter().all(|(name, it)| includes(found.at(name), it)),
        (None, [], _) => found == wanted,
        (None, wanted, found) => {
            wanted.len() == found.len() && found.iter().zip(wanted).all(|(a, b)| includes(a, b))
        }
    }
}

fn labels(site: &Object) -> Value {
    Value::map([(LABEL, Value::from(site.name()))])
}

fn deployment_spec(site: &Object) -> Value {
    let spec = site.part("spec");
    let container = Value::map([
        ("name", Value::from("web")),
        ("image", IMAGE.into()),
        ("args", vec![Value::from(format!("-text={}", spec.at("message").text()))].into()),
    ]);
    let template = Value::map([
        ("metadata", Value::map([("labels", labels(site))])),
        ("spec", Value::map([("containers", Value::from(vec![container]))])),
    ]);
    Value::map([
        ("replicas", Value::from(spec.at("replicas").as_int().unwrap_or(1))),
        ("selector", Value::map([("matchLabels", labels(site))])),
        ("template", template),
    ])
}

fn service_spec(site: &Object) -> Value {
    let port = Value::map([("port", Value::from(80_i64)), ("targetPort", 5678_i64.into())]);
    Value::map([("selector", labels(site)), ("ports", vec![port].into())])
}

fn owner_reference(site: &Object) -> Value {
    Value::map([
        ("apiVersion", Value::from(format!("{}/{}", API.0, API.1))),
        ("kind", KIND.into()),
        ("name", site.name().into()),
        ("uid", site.uid().to_string().into()),
        ("controller", true.into()),
    ])
}

fn create(resource: Resource, key: &Key, mut body: Value) -> Call {
    *body.entry("apiVersion") = Value::from(&*resource.api_version());
    *body.entry("kind") = resource.info().kind.into();
    *body.entry("metadata").entry("name") = key.name().into();
    Call::Create { resource, namespace: key.namespace().into(), body: Payload::Text(body) }
}

fn merge(object: &Object, part: Part, patch: Value) -> Call {
    Call::Patch { resource: object.resource(), key: object.key(), part, patch: Patch::Merge(patch) }
}
