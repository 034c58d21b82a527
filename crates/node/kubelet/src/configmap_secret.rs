//! The ConfigMap and Secret manager: watches each object that the node's pods reference, by name.
//!
//! Models pkg/kubelet/util/manager/watch_based_manager.go. Invariant: a ConfigMap or Secret is
//! watched only while a pod on the node references it.

use std::sync::Arc;

use super::node_context::{Out, Token};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Response, Selection, WatchEvent};
use orrery_api::types::{Container, Pod, PodSpec};
use orrery_api::{Collection, Key, Object, Resource, Str, Typed, Value};
use orrery_client::{Client, Informer};
use orrery_sim::{Map, Rng};

/// The watch ID reserved for Services.
const SERVICES: u32 = 0;
/// The ConfigMap that every namespace has, and that is therefore not watched.
pub(crate) const ROOT_CA: &str = "kube-root-ca.crt";
/// The maximum number of objects watched for one pod.
const OBJECTS_MAX: usize = 1000;

pub(crate) type ObjectRef = (Resource, Key);

/// The watched objects, by watch ID.
#[derive(Clone, Default, Debug)]
pub(crate) struct ObjectCache {
    all: Map<u32, Arc<WatchedObject>>,
    last_id: u32,
}

#[derive(Clone, Debug)]
struct WatchedObject {
    object_ref: ObjectRef,
    informer: Informer,
    /// The number of pods that reference the object.
    ref_count: u32,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum CacheLookup<'a> {
    /// The object's informer has not synced yet.
    NotSynced,
    NotFound,
    Found(&'a Object),
}

/// A snapshot of the API objects that a container is configured from.
#[derive(Clone, Default, Debug)]
pub(crate) struct ContainerInputs {
    /// The referenced ConfigMaps and Secrets.
    pub objects: Arc<[Object]>,
    /// The certificate in the ConfigMap [`ROOT_CA`].
    pub root_ca: Str,
}

impl ContainerInputs {
    /// Returns the keys and decoded values of a ConfigMap or Secret, or `None` if it is missing.
    pub(crate) fn data(&self, resource: Resource, key: &Key) -> Option<Vec<(String, Str)>> {
        if resource == Resource::CONFIGMAPS && key.name() == ROOT_CA {
            return Some(vec![("ca.crt".to_owned(), self.root_ca.clone())]);
        }
        self.field(resource, key, "data")
    }

    /// Returns the keys and decoded values of an object's `data` or `binaryData`.
    pub(crate) fn field(
        &self,
        resource: Resource,
        key: &Key,
        field: &str,
    ) -> Option<Vec<(String, Str)>> {
        let mut all = self.objects.iter();
        let found = all.find(|object| object.resource() == resource && object.key() == *key)?;
        let value = found.to_value();
        let decode = |text: &str| match (resource, field) {
            (Resource::CONFIGMAPS, "data") => Str::from(text),
            _ => {
                let bytes = orrery_api::base64::decode(text).unwrap_or_default();
                orrery_api::bytes::to_text(&bytes).into()
            }
        };
        let data = value.at(field).as_map().into_iter().flat_map(|data| data.iter());
        Some(data.map(|(name, text)| (name.to_string(), decode(text.text()))).collect())
    }
}

impl ObjectCache {
    /// Adds a reference to each object, starting a watch for new ones.
    pub(crate) fn register(
        &mut self,
        refs: &[ObjectRef],
        client: &mut Client<Token>,
        out: &mut Out,
    ) {
        for object_ref in refs {
            if let Some(watch_id) = self.watch_id(object_ref) {
                if let Some(watched) = self.all.get_mut(&watch_id) {
                    Arc::make_mut(watched).ref_count += 1;
                }
                continue;
            }
            self.last_id += 1;
            let (resource, key) = object_ref;
            let selection = Selection {
                namespace: key.namespace().into(),
                fields: FieldSelector::equal("metadata.name", key.name()),
                ..Selection::all(*resource)
            };
            self.add((self.last_id, object_ref.clone()), selection, client, out);
        }
    }

    fn add(
        &mut self,
        (watch_id, object_ref): (u32, ObjectRef),
        selection: Selection,
        client: &mut Client<Token>,
        out: &mut Out,
    ) {
        let mut informer = Informer::new(selection, &[]);
        informer.start(client, out, Token::Object(watch_id));
        self.all.insert(watch_id, WatchedObject { object_ref, informer, ref_count: 1 }.into());
    }

    /// Starts watching Services, unless already watching.
    pub(crate) fn watch_services(&mut self, client: &mut Client<Token>, out: &mut Out) {
        if !self.all.contains_key(&SERVICES) {
            let selection = Selection::all(Resource::SERVICES);
            self.add((SERVICES, (Resource::SERVICES, Key::default())), selection, client, out);
        }
    }

    /// Returns the Services once their informer has synced.
    pub(crate) fn services(&self) -> Option<&Collection> {
        let watched = self.all.get(&SERVICES).filter(|watched| watched.informer.is_synced());
        watched.map(|watched| watched.informer.objects())
    }

    /// Drops a reference to each object, stopping the watches that are no longer needed.
    pub(crate) fn unregister(
        &mut self,
        refs: &[ObjectRef],
        client: &mut Client<Token>,
        out: &mut Out,
    ) {
        for object_ref in refs {
            let Some(watch_id) = self.watch_id(object_ref) else { continue };
            let Some(watched) = self.all.get_mut(&watch_id) else { continue };
            let watched = Arc::make_mut(watched);
            watched.ref_count -= 1;
            if watched.ref_count == 0 {
                self.all.remove(&watch_id);
                client.abandon(out, |token| *token == Token::Object(watch_id));
            }
        }
    }

    fn watch_id(&self, object_ref: &ObjectRef) -> Option<u32> {
        self.all
            .iter()
            .find(|(_, watched)| watched.object_ref == *object_ref)
            .map(|(watch_id, _)| *watch_id)
    }

    pub(crate) fn get(&self, object_ref: &ObjectRef) -> CacheLookup<'_> {
        let found = self.watch_id(object_ref).and_then(|watch_id| self.all.get(&watch_id));
        let Some(watched) = found.filter(|watched| watched.informer.is_synced()) else {
            return CacheLookup::NotSynced;
        };
        watched.informer.get(&object_ref.1).map_or(CacheLookup::NotFound, CacheLookup::Found)
    }

    /// Handles a list or watch response. `response` is `None` if the connection was lost.
    pub(crate) fn on_response(
        &mut self,
        watch_id: u32,
        response: Option<&Response>,
        client: &mut Client<Token>,
        (out, rng): (&mut Out, &mut Rng),
    ) {
        let Some(watched) = self.all.get_mut(&watch_id) else { return };
        let informer = &mut Arc::make_mut(watched).informer;
        match response {
            Some(response) => {
                informer.on_response(response, client, out, Token::Object(watch_id), rng);
            }
            None => _ = informer.on_failure(None, rng),
        }
    }

    /// Restarts a closed watch.
    pub(crate) fn on_closed(
        &mut self,
        watch_id: u32,
        client: &mut Client<Token>,
        out: &mut Out,
        rng: &mut Rng,
    ) {
        if let Some(watched) = self.all.get_mut(&watch_id) {
            let informer = &mut Arc::make_mut(watched).informer;
            informer.on_watch_closed(None, rng);
            informer.start(client, out, Token::Object(watch_id));
        }
    }

    /// Restarts the informers that are waiting after a failure.
    pub(crate) fn retry(&mut self, client: &mut Client<Token>, out: &mut Out) {
        // Touching any other entry would copy state that is shared with checkpoints.
        let waiting = self.all.iter().filter(|(_, watched)| watched.informer.is_waiting());
        let numbers: Vec<u32> = waiting.map(|(watch_id, _)| *watch_id).collect();
        for watch_id in numbers {
            if let Some(watched) = self.all.get_mut(&watch_id) {
                Arc::make_mut(watched).informer.start(client, out, Token::Object(watch_id));
            }
        }
    }

    /// Applies watch events and returns the object that they concern.
    pub(crate) fn on_events(&mut self, watch_id: u32, events: &[WatchEvent]) -> Option<ObjectRef> {
        let watched = Arc::make_mut(self.all.get_mut(&watch_id)?);
        watched.informer.on_events(events);
        Some(watched.object_ref.clone())
    }

    /// Returns the latest known versions of objects, without those that are known to be deleted.
    pub(crate) fn latest_of(&self, objects: &[Object]) -> Arc<[Object]> {
        let latest =
            objects.iter().filter_map(|old| match self.get(&(old.resource(), old.key())) {
                CacheLookup::Found(object) => Some(object.clone()),
                CacheLookup::NotSynced => Some(old.clone()),
                CacheLookup::NotFound => None,
            });
        latest.collect()
    }

    /// Returns the current versions of those objects that exist.
    pub(crate) fn snapshot(&self, refs: &[ObjectRef]) -> Arc<[Object]> {
        let found = refs.iter().filter_map(|object_ref| match self.get(object_ref) {
            CacheLookup::Found(object) => Some(object.clone()),
            _ => None,
        });
        found.collect()
    }
}

/// Returns the ConfigMaps and Secrets that a pod references.
pub(crate) fn references(pod: &Typed<Pod>) -> Vec<ObjectRef> {
    let mut all = Vec::new();
    let namespace = pod.key().namespace().to_owned();
    let mut add_ref = |resource, name: &Value| {
        let object_ref = (resource, Key::new(&namespace, name.text()));
        let is_new =
            !name.text().is_empty() && name.text() != ROOT_CA && !all.contains(&object_ref);
        if is_new && all.len() < OBJECTS_MAX {
            all.push(object_ref);
        }
    };
    let maps = Resource::CONFIGMAPS;
    let secrets = Resource::SECRETS;
    for container in super::container::all_containers(&pod.spec) {
        for from in items(container, "env").iter().map(|entry| entry.at("valueFrom")) {
            add_ref(maps, from.at_path(&["configMapKeyRef", "name"]));
            add_ref(secrets, from.at_path(&["secretKeyRef", "name"]));
        }
        for from in items(container, "envFrom") {
            add_ref(maps, from.at_path(&["configMapRef", "name"]));
            add_ref(secrets, from.at_path(&["secretRef", "name"]));
        }
    }
    for (resource, source) in volume_sources(&pod.spec) {
        let name = if resource == secrets { source.at("secretName") } else { source.at("name") };
        add_ref(resource, if name.is_null() { source.at("name") } else { name });
    }
    all
}

/// Returns the items of a list field in a container's spec.
pub(crate) fn items<'a>(container: &'a Container, name: &str) -> &'a [Value] {
    container.other(name).map_or(&[], Value::items)
}

/// Returns the ConfigMap and Secret sources of a pod's volumes, including projected ones.
pub(crate) fn volume_sources(spec: &PodSpec) -> Vec<(Resource, &Value)> {
    let kinds = [("configMap", Resource::CONFIGMAPS), ("secret", Resource::SECRETS)];
    let mut all = Vec::new();
    for volume in spec.volumes.iter() {
        let projected = volume.at_path(&["projected", "sources"]).items();
        for part in std::iter::once(volume).chain(projected) {
            let sources = kinds.iter().map(|(field, resource)| (*resource, part.at(field)));
            all.extend(sources.filter(|(_, source)| !source.is_null()));
        }
    }
    all
}

/// The error for an object whose informer has not synced yet.
pub(crate) struct NotSynced;

/// The referenced kinds, in both spellings that the kubelet's messages use.
const KINDS: [(&str, &str, Resource); 2] =
    [("configmap", "ConfigMap", Resource::CONFIGMAPS), ("secret", "Secret", Resource::SECRETS)];

/// Looks up a referenced object. The inner result is an error if a required object is missing, and
/// `None` if the reference is optional or absent.
fn get_required<'a>(
    objects: &'a ObjectCache,
    (resource, namespace, name): (Resource, &str, &str),
    source: &Value,
) -> Result<Result<Option<&'a Object>, String>, NotSynced> {
    let is_optional = source.at("optional").as_bool() == Some(true);
    if source.is_null() || name == ROOT_CA {
        return Ok(Ok(None));
    }
    Ok(match objects.get(&(resource, Key::new(namespace, name))) {
        CacheLookup::NotSynced => return Err(NotSynced),
        CacheLookup::Found(object) if !is_optional => Ok(Some(object)),
        CacheLookup::NotFound if !is_optional => {
            let kind = if resource == Resource::SECRETS { "secret" } else { "configmap" };
            Err(format!("{kind} \"{name}\" not found"))
        }
        _ => Ok(None),
    })
}

/// Returns whether `data` or `binaryData` contains `key`.
fn has_key(object: &Object, key: &str) -> bool {
    let value = object.to_value();
    ["data", "binaryData"].iter().any(|part| !value.at(part).at(key).is_null())
}

/// Returns an error message if a container's environment references a missing object or key. Models
/// makeEnvironmentVariables.
pub(crate) fn missing_in_env(
    pod: &Typed<Pod>,
    container: &Container,
    objects: &ObjectCache,
) -> Result<Option<String>, NotSynced> {
    let namespace = pod.namespace();
    for from in items(container, "envFrom") {
        for (field, (_, _, resource)) in ["configMapRef", "secretRef"].iter().zip(KINDS) {
            let source = from.at(field);
            let object_ref = (resource, namespace, source.at("name").text());
            if let Err(error) = get_required(objects, object_ref, source)? {
                return Ok(Some(error));
            }
        }
    }
    for from in items(container, "env").iter().map(|entry| entry.at("valueFrom")) {
        for (field, (_, kind, resource)) in ["configMapKeyRef", "secretKeyRef"].iter().zip(KINDS) {
            let source = from.at(field);
            let name = source.at("name").text();
            let key = source.at("key").text();
            match get_required(objects, (resource, namespace, name), source)? {
                Err(error) => return Ok(Some(error)),
                Ok(Some(object)) if !has_key(object, key) => {
                    let error = format!("couldn't find key {key} in {kind} {namespace}/{name}");
                    return Ok(Some(error));
                }
                Ok(_) => {}
            }
        }
    }
    Ok(None)
}

/// Returns the volume name and an error message if a volume references a missing object or key.
/// Models the SetUp of pkg/volume/configmap and secret.
pub(crate) fn missing_in_volume(
    pod: &Typed<Pod>,
    objects: &ObjectCache,
) -> Result<Option<(String, String)>, NotSynced> {
    for volume in pod.spec.volumes.iter() {
        let projected = volume.at_path(&["projected", "sources"]).items();
        for part in std::iter::once(volume).chain(projected) {
            for (field, (kind, _, resource)) in ["configMap", "secret"].iter().zip(KINDS) {
                let source = part.at(field);
                let name = source.at("secretName");
                let name = if name.is_null() { source.at("name") } else { name };
                let fail = |error: String| Ok(Some((volume.at("name").text().to_owned(), error)));
                let object = match get_required(
                    objects,
                    (resource, pod.namespace(), name.text()),
                    source,
                )? {
                    Err(error) => return fail(error),
                    Ok(Some(object)) => object,
                    Ok(None) => continue,
                };
                let mut keys = source.at("items").items().iter().map(|item| item.at("key").text());
                if let Some(key) = keys.find(|key| !has_key(object, key)) {
                    let kind = kind.trim_end_matches("map");
                    return fail(format!("references non-existent {kind} key: {key}"));
                }
            }
        }
    }
    Ok(None)
}
