//! A fake apiserver for client tests. It stores, watches and rejects like the real one, serves one
//! client, and has no latency.

use std::collections::BTreeMap;
use std::sync::Arc;

use orrery_api::rpc::{
    Call, DeleteOptions, ListMeta, Patch, Payload, Response, ResponseBody, Selection, ToClient,
    ToServer, WatchEvent,
};
use orrery_api::types::{Node, Pod, PodCondition, Uid};
use orrery_api::{Body, Change, Collection, Key, Object, Resource, Status, Timestamp, Value};
use orrery_sim::Time;

/// A fake apiserver with one client.
#[derive(Default)]
pub struct FakeServer {
    objects: BTreeMap<Resource, Collection>,
    revision: u64,
    changes: Vec<Arc<Change>>,
    watches: Vec<(u32, Selection)>,
    /// Messages not yet delivered to the client.
    outbox: Vec<ToClient>,
    /// Makes every request fail as unavailable.
    pub is_down: bool,
}

impl FakeServer {
    /// Returns all objects of a resource.
    pub fn objects(&self, resource: Resource) -> Collection {
        self.objects.get(&resource).cloned().unwrap_or_default()
    }

    pub fn get(&self, resource: Resource, key: &Key) -> Option<Object> {
        self.objects.get(&resource)?.get(key).cloned()
    }

    /// Handles a message from the client.
    pub fn handle(&mut self, now: Time, message: ToServer) {
        match message {
            ToServer::Request(id, request) => {
                let result = match self.is_down {
                    true => Err(Status::unavailable("the server is down")),
                    false => self.execute(now, id, &request.call),
                };
                let response = Response { result, warnings: [].into() };
                self.outbox.push(ToClient::Response(id, response.into()));
                if let Call::Watch { selection, from, .. } = &request.call {
                    self.replay(id, selection, *from);
                }
            }
            ToServer::Cancel(id) => self.watches.retain(|(watch, _)| *watch != id),
            ToServer::Input(..) => {}
        }
    }

    /// Simulates a broken connection: drops all watches and undelivered messages.
    pub fn disconnect(&mut self) {
        self.watches.clear();
        self.outbox.clear();
    }

    /// Takes the messages queued for the client.
    pub fn take_messages(&mut self) -> Vec<ToClient> {
        std::mem::take(&mut self.outbox)
    }

    /// Executes a call as if the client had sent it.
    pub fn execute(&mut self, now: Time, id: u32, call: &Call) -> Result<ResponseBody, Status> {
        match call {
            Call::Get { resource, key, .. } => Ok(ResponseBody::Object(self.find(*resource, key)?)),
            Call::List(selection) => {
                let all = self.objects(selection.resource);
                let selected = all.iter().filter(|object| selection.matches(object)).cloned();
                let meta = ListMeta::complete(self.revision);
                Ok(ResponseBody::List(selection.resource, selected.collect(), meta))
            }
            Call::Watch { selection, .. } => {
                self.watches.push((id, selection.clone()));
                Ok(ResponseBody::Watching)
            }
            Call::Create { resource, body: Payload::Object(object), namespace } => {
                self.create(now, *resource, namespace, object)
            }
            Call::Update { resource, key, body: Payload::Object(object), .. } => {
                let old = self.find(*resource, key)?;
                if object.revision != 0 && object.revision != old.revision {
                    return Err(Status::modified(*resource, key.name()));
                }
                Ok(ResponseBody::Object(self.write(Some(old), Some(object.clone()))))
            }
            Call::Patch { resource, key, patch, .. } => self.patch(*resource, key, patch),
            Call::Delete { resource, key, options } => self.delete(now, *resource, key, options),
            Call::Bind { key, node, .. } => self.bind(now, key, node),
            other => panic!("{other:?} is not supported by the fake server"),
        }
    }

    fn find(&self, resource: Resource, key: &Key) -> Result<Object, Status> {
        self.get(resource, key).ok_or_else(|| Status::not_found(resource, key.name()))
    }

    fn create(
        &mut self,
        now: Time,
        resource: Resource,
        namespace: &str,
        object: &Object,
    ) -> Result<ResponseBody, Status> {
        let key = Key::new(namespace, object.name());
        if self.get(resource, &key).is_some() {
            return Err(Status::already_exists(resource, object.name()));
        }
        let number = self.revision + 1;
        let object = object.with_meta(|meta| {
            meta.namespace = namespace.into();
            meta.uid = Uid::random(7, number);
            meta.creation_timestamp = Some(Timestamp::at(now));
            meta.generation = 1;
        });
        Ok(ResponseBody::Object(self.write(None, Some(object))))
    }

    fn patch(
        &mut self,
        resource: Resource,
        key: &Key,
        patch: &Patch,
    ) -> Result<ResponseBody, Status> {
        let old = self.find(resource, key)?;
        let new = match patch {
            Patch::Status(object) if object.uid() != old.uid() => {
                return Err(Status::conflict(resource, key.name(), "uid mismatch"));
            }
            Patch::Status(object) => old.with_body(match (old.body(), object.body()) {
                (Body::Pod(old), Body::Pod(new)) => {
                    Body::Pod(Pod { spec: old.spec.clone(), status: new.status.clone() })
                }
                (Body::Node(old), Body::Node(new)) => {
                    Body::Node(Node { spec: old.spec.clone(), status: new.status.clone() })
                }
                _ => panic!("only pods and nodes have their status patched here"),
            }),
            Patch::Metadata { to, .. } => old.with_meta(|meta| *meta = (**to).clone()),
            Patch::Merge(patch) => {
                let mut value = old.to_value();
                merge(&mut value, patch);
                Object::load(resource, &value)
            }
            other => panic!("{other:?} is not supported by the fake server"),
        };
        Ok(ResponseBody::Object(self.write(Some(old), Some(new))))
    }

    fn delete(
        &mut self,
        now: Time,
        resource: Resource,
        key: &Key,
        options: &DeleteOptions,
    ) -> Result<ResponseBody, Status> {
        let old = self.find(resource, key)?;
        if options.uid.is_some_and(|uid| uid != old.uid()) {
            return Err(Status::conflict(resource, key.name(), "uid mismatch"));
        }
        let grace = match old.get::<Pod>() {
            Some(pod) if pod.is_assigned() && !pod.is_terminal() => {
                options.grace_period_seconds.or(pod.spec.termination_grace_period_seconds)
            }
            _ => None,
        };
        let Some(grace) = grace.filter(|grace| *grace > 0) else {
            self.write(Some(old.clone()), None);
            return Ok(ResponseBody::Object(old));
        };
        let new = old.with_meta(|meta| {
            meta.deletion_timestamp = Some(Timestamp(Timestamp::at(now).0 + grace));
            meta.deletion_grace_period_seconds = Some(grace);
            meta.generation += 1;
        });
        Ok(ResponseBody::Object(self.write(Some(old), Some(new))))
    }

    fn bind(&mut self, now: Time, key: &Key, node: &str) -> Result<ResponseBody, Status> {
        let old = self.find(Resource::PODS, key)?;
        let mut pod = old.get::<Pod>().expect("it is a pod").clone();
        let scheduled = PodCondition {
            kind: "PodScheduled".into(),
            status: "True".into(),
            observed_generation: old.meta().generation,
            last_transition_time: Some(Timestamp::at(now)),
            ..PodCondition::default()
        };
        Arc::make_mut(&mut pod.spec).node_name = node.into();
        let status = Arc::make_mut(&mut pod.status);
        (status.phase, status.conditions) = ("Pending".into(), [scheduled].into());
        self.write(Some(old.clone()), Some(old.with_body(pod)));
        Ok(ResponseBody::Done)
    }

    /// Stores a change and notifies the matching watches.
    fn write(&mut self, before: Option<Object>, after: Option<Object>) -> Object {
        self.revision += 1;
        let after = after.map(|object| object.at_revision(self.revision));
        let object = after.clone().or_else(|| before.clone()).expect("something changed");
        let objects = self.objects.entry(object.resource()).or_default();
        match &after {
            Some(object) => objects.insert(object.clone()),
            None => objects.remove(&object.key()),
        };
        let change = Change::new(self.revision, before, after);
        self.changes.push(change.clone());
        for (id, selection) in &self.watches {
            if selection.resource == object.resource() {
                self.outbox.extend(watch_message(*id, &change, selection));
            }
        }
        object
    }

    fn replay(&mut self, id: u32, selection: &Selection, from: u64) {
        let is_missed = |change: &&Arc<Change>| {
            change.revision > from && change.object().resource() == selection.resource
        };
        let missed = self.changes.iter().filter(is_missed);
        self.outbox.extend(missed.filter_map(|change| watch_message(id, change, selection)));
    }
}

fn watch_message(id: u32, change: &Arc<Change>, selection: &Selection) -> Option<ToClient> {
    WatchEvent::of(change, selection).map(|event| ToClient::Events(id, [event].into()))
}

fn merge(target: &mut Value, patch: &Value) {
    for (key, value) in patch.as_map().into_iter().flat_map(|fields| fields.iter()) {
        match value.as_map() {
            Some(_) => merge(target.entry(key), value),
            None => *target.entry(key) = value.clone(),
        }
    }
}
