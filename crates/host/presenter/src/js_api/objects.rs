//! `list` and `watch`: read the API server that is furthest ahead, and leave no record.

use orrery_api::{Collection, Object, Resource, Str, Value};
use orrery_apiserver::Apiserver;
use orrery_cluster::{Cluster, Session};

use super::{Outcome, arguments};

const NO_SERVER: &str = "no API server is running";

/// The objects that a request asks for.
pub(super) struct Selection {
    resource: Resource,
    /// `None` for all namespaces.
    namespace: Option<Str>,
}

impl Selection {
    /// Reads `{resource, options: {namespace, allNamespaces}}`.
    pub(super) fn parse(value: &Value, session: &Session) -> Result<Self, String> {
        let name = arguments::text(value.at("resource"), "the resource")?;
        let options = arguments::options(value.at("options"), &["namespace", "allNamespaces"])?;
        let namespace = match options.at("namespace") {
            Value::Null => "default",
            namespace => arguments::text(namespace, "namespace")?,
        };
        let is_everywhere = match options.at("allNamespaces") {
            Value::Null => false,
            flag => flag.as_bool().ok_or("allNamespaces must be true or false")?,
        };
        let server = session.cluster().furthest_apiserver().ok_or(NO_SERVER)?;
        let resource = server
            .resource_named(name)
            .ok_or_else(|| format!("the server stores no resource of the type {name:?}"))?;
        // The server computes or converts these for each request, so its cache lacks them.
        if !resource.is_stored() || resource.stored() != resource {
            return Err(format!("{name} is not stored in this form; run kubectl get {name}"));
        }
        let is_limited = resource.info().namespaced && !is_everywhere;
        Ok(Self { resource, namespace: is_limited.then(|| namespace.into()) })
    }

    pub(super) fn list(&self, cluster: &Cluster) -> Outcome {
        let objects = cluster.furthest_apiserver().ok_or(NO_SERVER)?.objects(self.resource);
        Ok(objects.iter().filter(|it| self.includes(it)).map(Object::to_value).collect())
    }

    fn includes(&self, object: &Object) -> bool {
        self.namespace.as_ref().is_none_or(|namespace| namespace == object.namespace())
    }
}

/// One change of an object, with the `type` that a Kubernetes watch gives it.
type Event = (&'static str, Object);

/// An open watch. Like an informer, it follows the history while it can, and lists again otherwise.
pub(super) struct Watch {
    pub id: u32,
    selection: Selection,
    /// The objects of all namespaces, as of the last update.
    known: Collection,
    /// The revision of `known`; `None` before the first update.
    revision: Option<u64>,
}

impl Watch {
    pub(super) fn new(id: u32, selection: Selection) -> Self {
        Self { id, selection, known: Collection::default(), revision: None }
    }

    /// Returns the events since the last call. The first call adds the objects that exist.
    pub(super) fn update(&mut self, cluster: &Cluster) -> Vec<Value> {
        let Some(server) = cluster.furthest_apiserver() else { return Vec::new() };
        let present = server.objects(self.selection.resource);
        let events = self.replay(server, &present).unwrap_or_else(|| self.compare(&present));
        self.known = present;
        self.revision = Some(server.revision());
        let included = events.into_iter().filter(|(_, object)| self.selection.includes(object));
        let event = |(kind, object): Event| {
            Value::map([("type", kind.into()), ("object", object.to_value())])
        };
        included.map(event).collect()
    }

    /// Returns the server's history since the last update. Returns `None` if that does not lead to
    /// `present`, as after a seek or a restore.
    fn replay(&self, server: &Apiserver, present: &Collection) -> Option<Vec<Event>> {
        let mut objects = self.known.clone();
        let mut events = Vec::new();
        for change in server.changes_since(self.selection.resource, self.revision?)? {
            events.push(match (objects.apply(&change), &change.after) {
                (None, Some(after)) => ("ADDED", after.clone()),
                (Some(_), Some(after)) => ("MODIFIED", after.clone()),
                (Some(_), None) => ("DELETED", change.object().at_revision(change.revision)),
                (None, None) => return None,
            });
        }
        (objects.version() == present.version()).then_some(events)
    }

    /// Returns the events that turn the known objects into `present`.
    fn compare(&self, present: &Collection) -> Vec<Event> {
        let is_gone =
            |old: &&Object| present.get(&old.key()).is_none_or(|it| it.uid() != old.uid());
        let gone = self.known.iter().filter(is_gone);
        let mut events: Vec<Event> = gone.map(|old| ("DELETED", old.clone())).collect();
        for object in present.iter() {
            match self.known.get(&object.key()).filter(|old| old.uid() == object.uid()) {
                None => events.push(("ADDED", object.clone())),
                Some(old) if old != object => events.push(("MODIFIED", object.clone())),
                Some(_) => {}
            }
        }
        events
    }
}
