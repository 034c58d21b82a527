//! The ConfigMap and Secret manager: watches each object that the node's pods reference, by name.
//!
//! Models pkg/kubelet/util/manager/watch_based_manager.go. Invariant: a ConfigMap or Secret is
//! watched only while a pod on the node references it.

use std::sync::Arc;

use super::host::{Out, Token};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Response, Selection, WatchEvent};
use orrery_api::types::{Container, Pod, PodSpec};
use orrery_api::{Collection, Key, Object, Resource, Str, Typed, Value};
use orrery_client::{Client, Informer};
use orrery_sim::{Map, Rng};

/// The watch ID reserved for Services.
const SERVICES: u32 = 0;
/// The ConfigMap that every namespace has, and that is therefore not watched.
pub const ROOT_CA: &str = "kube-root-ca.crt";
/// The maximum number of objects watched for one pod.
const OBJECTS_MAX: usize = 64;

pub type Reference = (Resource, Key);

/// The watched objects, by watch ID.
#[derive(Clone, Default, Debug)]
pub struct Objects {
    all: Map<u32, Arc<Followed>>,
    last: u32,
}

#[derive(Clone, Debug)]
struct Followed {
    what: Reference,
    informer: Informer,
    /// The number of pods that reference the object.
    users: u32,
}

#[derive(Clone, Copy, Debug)]
pub enum Known<'a> {
    /// The object's informer has not synced yet.
    Unsure,
    Missing,
    Here(&'a Object),
}

/// A snapshot of the API objects that a container is configured from.
#[derive(Clone, Default, Debug)]
pub struct Given {
    pub services: Collection,
    /// The referenced ConfigMaps and Secrets.
    pub objects: Arc<[Object]>,
}

impl Given {
    /// Returns the keys and decoded values of a ConfigMap or Secret, or `None` if it is missing.
    pub fn data(&self, resource: Resource, key: &Key) -> Option<Vec<(String, Str)>> {
        if resource == Resource::CONFIGMAPS && key.name() == ROOT_CA {
            let text = "-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----\n";
            return Some(vec![("ca.crt".to_owned(), text.into())]);
        }
        let mut all = self.objects.iter();
        let found = all.find(|object| object.resource() == resource && object.key() == *key)?;
        let value = found.to_value();
        let plain = |text: &str| match resource {
            Resource::SECRETS => {
                let bytes = orrery_api::base64::decode(text).unwrap_or_default();
                String::from_utf8_lossy(&bytes).as_ref().into()
            }
            _ => Str::from(text),
        };
        let data = value.at("data").as_map().into_iter().flat_map(|data| data.iter());
        Some(data.map(|(name, text)| (name.to_string(), plain(text.text()))).collect())
    }
}

impl Objects {
    /// Adds a reference to each object, starting a watch for new ones.
    pub fn follow(&mut self, wanted: &[Reference], client: &mut Client<Token>, out: &mut Out) {
        for what in wanted {
            if let Some(number) = self.number(what) {
                if let Some(known) = self.all.get_mut(&number) {
                    Arc::make_mut(known).users += 1;
                }
                continue;
            }
            self.last += 1;
            let (resource, key) = what;
            let selection = Selection {
                namespace: key.namespace().into(),
                fields: FieldSelector::equal("metadata.name", key.name()),
                ..Selection::all(*resource)
            };
            self.add((self.last, what.clone()), selection, client, out);
        }
    }

    fn add(
        &mut self,
        (number, what): (u32, Reference),
        selection: Selection,
        client: &mut Client<Token>,
        out: &mut Out,
    ) {
        let mut informer = Informer::new(selection, &[]);
        informer.start(client, out, Token::Object(number));
        self.all.insert(number, Followed { what, informer, users: 1 }.into());
    }

    /// Starts watching Services, unless already watching.
    pub fn follow_services(&mut self, client: &mut Client<Token>, out: &mut Out) {
        if !self.all.contains_key(&SERVICES) {
            let selection = Selection::all(Resource::SERVICES);
            self.add((SERVICES, (Resource::SERVICES, Key::default())), selection, client, out);
        }
    }

    /// Returns the Services once their informer has synced.
    pub fn services(&self) -> Option<&Collection> {
        let known = self.all.get(&SERVICES).filter(|known| known.informer.is_synced());
        known.map(|known| known.informer.objects())
    }

    /// Drops a reference to each object, stopping the watches that are no longer needed.
    pub fn leave(&mut self, wanted: &[Reference], client: &mut Client<Token>, out: &mut Out) {
        for what in wanted {
            let Some(number) = self.number(what) else { continue };
            let Some(known) = self.all.get_mut(&number) else { continue };
            let known = Arc::make_mut(known);
            known.users -= 1;
            if known.users == 0 {
                self.all.remove(&number);
                client.abandon(out, |token| *token == Token::Object(number));
            }
        }
    }

    fn number(&self, what: &Reference) -> Option<u32> {
        self.all.iter().find(|(_, known)| known.what == *what).map(|(number, _)| *number)
    }

    pub fn get(&self, what: &Reference) -> Known<'_> {
        let found = self.number(what).and_then(|number| self.all.get(&number));
        let Some(known) = found.filter(|known| known.informer.is_synced()) else {
            return Known::Unsure;
        };
        known.informer.get(&what.1).map_or(Known::Missing, Known::Here)
    }

    /// Handles a list or watch response. `response` is `None` if the connection was lost.
    pub fn on_response(
        &mut self,
        number: u32,
        response: Option<&Response>,
        client: &mut Client<Token>,
        (out, rng): (&mut Out, &mut Rng),
    ) {
        let Some(known) = self.all.get_mut(&number) else { return };
        let informer = &mut Arc::make_mut(known).informer;
        match response {
            Some(response) => {
                informer.on_response(response, client, out, Token::Object(number), rng);
            }
            None => _ = informer.on_failure(None, rng),
        }
    }

    /// Restarts a closed watch.
    pub fn on_closed(
        &mut self,
        number: u32,
        client: &mut Client<Token>,
        out: &mut Out,
        rng: &mut Rng,
    ) {
        if let Some(known) = self.all.get_mut(&number) {
            let informer = &mut Arc::make_mut(known).informer;
            informer.on_watch_closed(None, rng);
            informer.start(client, out, Token::Object(number));
        }
    }

    /// Restarts the informers that are waiting after a failure.
    pub fn retry(&mut self, client: &mut Client<Token>, out: &mut Out) {
        // Touching any other entry would copy state that is shared with checkpoints.
        let waiting = self.all.iter().filter(|(_, known)| known.informer.is_waiting());
        let numbers: Vec<u32> = waiting.map(|(number, _)| *number).collect();
        for number in numbers {
            if let Some(known) = self.all.get_mut(&number) {
                Arc::make_mut(known).informer.start(client, out, Token::Object(number));
            }
        }
    }

    /// Applies watch events and returns the object that they concern.
    pub fn on_events(&mut self, number: u32, events: &[WatchEvent]) -> Option<Reference> {
        let known = Arc::make_mut(self.all.get_mut(&number)?);
        known.informer.on_events(events);
        Some(known.what.clone())
    }

    /// Returns the current versions of those objects that exist.
    pub fn snapshot(&self, wanted: &[Reference]) -> Arc<[Object]> {
        let found = wanted.iter().filter_map(|what| match self.get(what) {
            Known::Here(object) => Some(object.clone()),
            _ => None,
        });
        found.collect()
    }
}

/// Returns the ConfigMaps and Secrets that a pod references.
pub fn references(pod: &Typed<Pod>) -> Vec<Reference> {
    let (mut all, namespace) = (Vec::new(), pod.key().namespace().to_owned());
    let mut need = |resource, name: &Value| {
        let what = (resource, Key::new(&namespace, name.text()));
        let is_new = !name.text().is_empty() && name.text() != ROOT_CA && !all.contains(&what);
        if is_new && all.len() < OBJECTS_MAX {
            all.push(what);
        }
    };
    let (maps, secrets) = (Resource::CONFIGMAPS, Resource::SECRETS);
    for container in super::container::all(&pod.spec) {
        for from in items(container, "env").iter().map(|entry| entry.at("valueFrom")) {
            need(maps, from.at_path(&["configMapKeyRef", "name"]));
            need(secrets, from.at_path(&["secretKeyRef", "name"]));
        }
        for from in items(container, "envFrom") {
            need(maps, from.at_path(&["configMapRef", "name"]));
            need(secrets, from.at_path(&["secretRef", "name"]));
        }
    }
    for (resource, source) in volume_sources(&pod.spec) {
        let name = if resource == secrets { source.at("secretName") } else { source.at("name") };
        need(resource, if name.is_null() { source.at("name") } else { name });
    }
    all
}

/// Returns the items of a list field in a container's spec.
pub fn items<'a>(container: &'a Container, name: &str) -> &'a [Value] {
    container.other(name).map_or(&[], Value::items)
}

/// Returns the ConfigMap and Secret sources of a pod's volumes, including projected ones.
pub fn volume_sources(spec: &PodSpec) -> Vec<(Resource, &Value)> {
    let kinds = [("configMap", Resource::CONFIGMAPS), ("secret", Resource::SECRETS)];
    let mut all = Vec::new();
    for volume in spec.volumes.iter() {
        let projected = volume.at_path(&["projected", "sources"]).items();
        for part in std::iter::once(volume).chain(projected) {
            let here = kinds.iter().map(|(field, resource)| (*resource, part.at(field)));
            all.extend(here.filter(|(_, source)| !source.is_null()));
        }
    }
    all
}

/// The error for an object whose informer has not synced yet.
pub struct Unsure;

/// The referenced kinds, in both spellings that the kubelet's messages use.
const KINDS: [(&str, &str, Resource); 2] =
    [("configmap", "ConfigMap", Resource::CONFIGMAPS), ("secret", "Secret", Resource::SECRETS)];

/// Looks up a referenced object. The inner result is an error if a required object is missing, and
/// `None` if the reference is optional or absent.
fn needed<'a>(
    objects: &'a Objects,
    (resource, namespace, name): (Resource, &str, &str),
    source: &Value,
) -> Result<Result<Option<&'a Object>, String>, Unsure> {
    let is_optional = source.at("optional").as_bool() == Some(true);
    if source.is_null() || name == ROOT_CA {
        return Ok(Ok(None));
    }
    Ok(match objects.get(&(resource, Key::new(namespace, name))) {
        Known::Unsure => return Err(Unsure),
        Known::Here(object) if !is_optional => Ok(Some(object)),
        Known::Missing if !is_optional => {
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
pub fn missing_in_env(
    pod: &Typed<Pod>,
    container: &Container,
    objects: &Objects,
) -> Result<Option<String>, Unsure> {
    let namespace = pod.namespace();
    for from in items(container, "envFrom") {
        for (field, (_, _, resource)) in ["configMapRef", "secretRef"].iter().zip(KINDS) {
            let source = from.at(field);
            let what = (resource, namespace, source.at("name").text());
            if let Err(why) = needed(objects, what, source)? {
                return Ok(Some(why));
            }
        }
    }
    for from in items(container, "env").iter().map(|entry| entry.at("valueFrom")) {
        for (field, (_, kind, resource)) in ["configMapKeyRef", "secretKeyRef"].iter().zip(KINDS) {
            let source = from.at(field);
            let (name, key) = (source.at("name").text(), source.at("key").text());
            match needed(objects, (resource, namespace, name), source)? {
                Err(why) => return Ok(Some(why)),
                Ok(Some(object)) if !has_key(object, key) => {
                    let why = format!("couldn't find key {key} in {kind} {namespace}/{name}");
                    return Ok(Some(why));
                }
                Ok(_) => {}
            }
        }
    }
    Ok(None)
}

/// Returns the volume name and an error message if a volume references a missing object or key.
/// Models the SetUp of pkg/volume/configmap and secret.
pub fn missing_in_volume(
    pod: &Typed<Pod>,
    objects: &Objects,
) -> Result<Option<(String, String)>, Unsure> {
    for volume in pod.spec.volumes.iter() {
        let projected = volume.at_path(&["projected", "sources"]).items();
        for part in std::iter::once(volume).chain(projected) {
            for (field, (kind, _, resource)) in ["configMap", "secret"].iter().zip(KINDS) {
                let source = part.at(field);
                let name = source.at("secretName");
                let name = if name.is_null() { source.at("name") } else { name };
                let told = |why: String| Ok(Some((volume.at("name").text().to_owned(), why)));
                let object =
                    match needed(objects, (resource, pod.namespace(), name.text()), source)? {
                        Err(why) => return told(why),
                        Ok(Some(object)) => object,
                        Ok(None) => continue,
                    };
                let mut keys = source.at("items").items().iter().map(|item| item.at("key").text());
                if let Some(key) = keys.find(|key| !has_key(object, key)) {
                    let kind = kind.trim_end_matches("map");
                    return told(format!("references non-existent {kind} key: {key}"));
                }
            }
        }
    }
    Ok(None)
}
