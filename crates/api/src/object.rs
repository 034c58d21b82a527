//! An object of any kind, and the handle by which everyone holds it.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use super::codec::{Codec, Measure, share_fields};
use super::types::*;
use super::{Fields, Key, Resource, Str, Value};

/// A handle on an object as it was at one revision of the store.
///
/// One object, once made, is shared by the store's members, every cache and every message; clones
/// cost a count. `revision` is its `resourceVersion`, 0 while it has not been stored.
#[derive(Clone)]
pub struct Object {
    /// The revision at which the store wrote it.
    pub revision: u64,
    data: Arc<Data>,
}

#[derive(Debug)]
struct Data {
    head: Arc<Head>,
    body: Body,
    /// Its hash and its encoded size, each 0 until it is first asked for. A lock around them would
    /// make every revision of every object a quarter larger.
    measure: [AtomicU64; 2],
}

/// What most revisions of an object have in common.
#[derive(Debug)]
struct Head {
    meta: ObjectMeta,
    /// A dozen caches hold it, and all hold the same text.
    key: Key,
}

/// A kind that has a Rust struct.
pub trait Kind: Clone + Default {
    /// The resource of its objects.
    const RESOURCE: Resource;

    /// The body as this kind, if it is one.
    fn of(body: &Body) -> Option<&Self>;

    /// A body of this kind.
    fn into_body(self) -> Body;
}

/// Lists the kinds that have a Rust struct, and the parts of each. `*` is a part that lies open at
/// the top level of the object.
macro_rules! kinds {
    ($($kind:ident $resource:ident { $($part:ident $json:tt),* })*) => {
        /// What an object holds beside its metadata.
        #[derive(Clone, PartialEq, Debug)]
        pub enum Body {
            $(
                #[doc = concat!("A ", stringify!($kind), ".")]
                $kind($kind),
            )*
            /// A kind that the simulation does not read.
            Other(Resource, Arc<Fields>),
        }

        impl Body {
            /// The resource of the object.
            pub fn resource(&self) -> Resource {
                match self {
                    $(Self::$kind(_) => Resource::$resource,)*
                    Self::Other(resource, _) => *resource,
                }
            }

            /// Reads the body of an object of `resource`.
            pub fn load(resource: Resource, value: &Value) -> Self {
                let open = || {
                    let mut open = value.clone();
                    let fields = open.make_map();
                    for key in ["apiVersion", "kind", "metadata"] {
                        fields.remove(key);
                    }
                    open
                };
                match resource {
                    $(Resource::$resource => Self::$kind($kind {
                        $($part: kinds!(@load $json, value, open),)*
                    }),)*
                    other => {
                        let mut open = open();
                        Self::Other(other, Arc::new(std::mem::take(open.make_map())))
                    }
                }
            }

            /// This body with the status of `other`, which is of the same kind.
            #[must_use]
            pub fn with_status(&self, other: &Self) -> Self {
                match (self, other) {
                    $((Self::$kind(body), Self::$kind(other)) => {
                        let _has_no_status = other;
                        Self::$kind($kind { $($part: kinds!(@status $part, body, other),)* })
                    })*
                    (Self::Other(resource, fields), Self::Other(_, from)) => {
                        let mut fields = (**fields).clone();
                        match from.get("status") {
                            Some(status) => _ = fields.insert("status", status.clone()),
                            None => _ = fields.remove("status"),
                        }
                        Self::Other(*resource, Arc::new(fields))
                    }
                    _ => self.clone(),
                }
            }

            fn dump(&self) -> Fields {
                match self {
                    $(Self::$kind(body) => {
                        let mut fields = Fields::new();
                        $(kinds!(@dump $json, body.$part, fields);)*
                        fields
                    })*
                    Self::Other(_, fields) => (**fields).clone(),
                }
            }

            fn share_with(&mut self, other: &Self) -> bool {
                match (self, other) {
                    $((Self::$kind(own), Self::$kind(other)) => {
                        let mut equal = true;
                        $(equal &= own.$part.share_with(&other.$part);)*
                        equal
                    })*
                    (Self::Other(_, own), Self::Other(_, other)) => share_fields(own, other),
                    _ => false,
                }
            }

            fn measure(&self, measure: &mut Measure) {
                match self {
                    $(Self::$kind(body) => { $(body.$part.measure(measure);)* })*
                    Self::Other(_, fields) => {
                        for (key, value) in fields.iter() {
                            measure.text(key);
                            value.measure(measure);
                        }
                    }
                }
            }
        }

        $(
            impl Kind for $kind {
                const RESOURCE: Resource = Resource::$resource;

                fn of(body: &Body) -> Option<&Self> {
                    if let Body::$kind(body) = body { Some(body) } else { None }
                }

                fn into_body(self) -> Body {
                    Body::$kind(self)
                }
            }
        )*
    };
    (@status status, $body:ident, $other:ident) => { $other.status.clone() };
    (@status $part:ident, $body:ident, $other:ident) => { $body.$part.clone() };
    (@load *, $value:ident, $open:ident) => { Codec::load(&$open()) };
    (@load $json:literal, $value:ident, $open:ident) => { Codec::load($value.at($json)) };
    (@dump *, $part:expr, $fields:ident) => {
        for (key, value) in $part.dump().make_map().iter() {
            $fields.insert(key.clone(), value.clone());
        }
    };
    (@dump $json:literal, $part:expr, $fields:ident) => { $fields.insert($json, $part.dump()); };
}

kinds! {
    ConfigMap CONFIGMAPS { body * }
    Deployment DEPLOYMENTS { spec "spec", status "status" }
    EndpointSlice ENDPOINTSLICES { body * }
    Event EVENTS { body * }
    Lease LEASES { spec "spec" }
    Namespace NAMESPACES { spec "spec", status "status" }
    Node NODES { spec "spec", status "status" }
    Pod PODS { spec "spec", status "status" }
    ReplicaSet REPLICASETS { spec "spec", status "status" }
    ReplicationController REPLICATIONCONTROLLERS { spec "spec", status "status" }
    ResourceQuota RESOURCEQUOTAS { spec "spec", status "status" }
    Service SERVICES { spec "spec", status "status" }
}

impl Object {
    /// An object that has not been stored yet.
    pub fn new(meta: ObjectMeta, body: impl Into<Body>) -> Self {
        Self::from_parts(0, Head::of(meta), body.into())
    }

    fn from_parts(revision: u64, head: Arc<Head>, body: Body) -> Self {
        Self { revision, data: Arc::new(Data { head, body, measure: Default::default() }) }
    }

    /// Reads an object of `resource` from a value whose types have been checked.
    pub fn load(resource: Resource, value: &Value) -> Self {
        let mut meta = ObjectMeta::load(value.at("metadata"));
        let version = meta.rest.remove("resourceVersion");
        let revision = version.and_then(|v| v.text().parse().ok()).unwrap_or(0);
        Self::from_parts(revision, Head::of(meta), Body::load(resource, value))
    }

    /// The object as a person reads it, `apiVersion`, `kind` and `resourceVersion` included.
    pub fn to_value(&self) -> Value {
        let info = self.resource().info();
        let mut fields = self.data.body.dump();
        let mut meta = self.data.head.meta.dump();
        if self.revision != 0 {
            *meta.entry("resourceVersion") = self.revision.to_string().into();
        }
        fields.insert("metadata", meta);
        fields.insert("apiVersion", self.resource().api_version().into());
        fields.insert("kind", Str::new_static(info.kind).into());
        fields.into()
    }

    /// The resource it belongs to.
    pub fn resource(&self) -> Resource {
        self.data.body.resource()
    }

    /// Its metadata.
    pub fn meta(&self) -> &ObjectMeta {
        &self.data.head.meta
    }

    /// Whether both have one and the same metadata, which tells without comparing it.
    pub fn shares_meta_with(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.data.head, &other.data.head)
    }

    /// What it holds beside its metadata.
    pub fn body(&self) -> &Body {
        &self.data.body
    }

    /// A part of an object whose kind has no struct, such as the rules of a role; `Null` when there
    /// is none.
    pub fn part(&self, name: &str) -> &Value {
        match self.body() {
            Body::Other(_, fields) => fields.at(name),
            _ => Value::null(),
        }
    }

    /// Its name.
    pub fn name(&self) -> &str {
        &self.data.head.meta.name
    }

    /// Its namespace; empty where there is none.
    pub fn namespace(&self) -> &str {
        &self.data.head.meta.namespace
    }

    /// Its name within its resource.
    pub fn key(&self) -> Key {
        self.data.head.key.clone()
    }

    /// Its identity.
    pub fn uid(&self) -> Uid {
        self.data.head.meta.uid
    }

    /// A reference to it, as events carry.
    pub fn reference(&self) -> ObjectReference {
        ObjectReference {
            kind: Str::new_static(self.resource().info().kind),
            namespace: self.data.head.meta.namespace.clone(),
            name: self.data.head.meta.name.clone(),
            uid: self.uid(),
            api_version: self.resource().api_version().into(),
            resource_version: if self.revision == 0 {
                Str::default()
            } else {
                self.revision.to_string().into()
            },
            ..ObjectReference::default()
        }
    }

    /// The value of a field that field selectors may ask about; `None` when the resource has no
    /// such field. Models pkg/registry/*/strategy.go ToSelectableFields.
    pub fn field(&self, path: &str) -> Option<Str> {
        match (path, self.body()) {
            ("metadata.name", _) => Some(self.meta().name.clone()),
            ("metadata.namespace", _) => Some(self.meta().namespace.clone()),
            ("spec.nodeName", Body::Pod(pod)) => Some(pod.spec.node_name.clone()),
            ("spec.restartPolicy", Body::Pod(pod)) => Some(pod.spec.restart_policy.clone()),
            ("spec.schedulerName", Body::Pod(pod)) => Some(pod.spec.scheduler_name.clone()),
            ("spec.serviceAccountName", Body::Pod(pod)) => {
                Some(pod.spec.service_account_name.clone())
            }
            ("spec.hostNetwork", Body::Pod(pod)) => Some(pod.spec.host_network.to_string().into()),
            ("status.phase", Body::Pod(pod)) => Some(pod.status.phase.clone()),
            ("status.podIP", Body::Pod(pod)) => Some(pod.status.pod_ip.clone()),
            ("status.nominatedNodeName", Body::Pod(pod)) => {
                Some(pod.status.nominated_node_name.clone())
            }
            ("status.phase", Body::Namespace(namespace)) => Some(namespace.status.phase.clone()),
            ("spec.unschedulable", Body::Node(node)) => {
                Some(node.spec.unschedulable.to_string().into())
            }
            ("status.replicas", Body::ReplicaSet(set)) => {
                Some(set.status.replicas.to_string().into())
            }
            ("status.replicas", Body::ReplicationController(set)) => {
                Some(set.status.replicas.to_string().into())
            }
            ("spec.clusterIP", Body::Service(service)) => Some(service.spec.cluster_ip.clone()),
            ("spec.type", Body::Service(service)) => Some(service.spec.kind.clone()),
            (_, Body::Event(event)) => event.body.field(path),
            (_, Body::Other(_, fields)) => fields.text_at(path),
            _ => None,
        }
    }

    /// The object as kind `K`, if it is one.
    pub fn get<K: Kind>(&self) -> Option<&K> {
        K::of(&self.data.body)
    }

    /// The object with other metadata.
    #[must_use]
    pub fn with_meta(&self, change: impl FnOnce(&mut ObjectMeta)) -> Self {
        let mut meta = self.meta().clone();
        change(&mut meta);
        let is_same = meta == *self.meta();
        let head = if is_same { self.data.head.clone() } else { Head::of(meta) };
        Self::from_parts(self.revision, head, self.data.body.clone())
    }

    /// The object with another body.
    #[must_use]
    pub fn with_body(&self, body: impl Into<Body>) -> Self {
        Self::from_parts(self.revision, self.data.head.clone(), body.into())
    }

    /// Takes the parts that are alike from `other`: most objects are made by the thousand from one
    /// template. To be done before anyone else holds this one.
    pub fn share_with(&mut self, other: &Self) {
        if let Some(data) = Arc::get_mut(&mut self.data) {
            let head = &other.data.head;
            if Arc::get_mut(&mut data.head).is_some_and(|own| own.meta.share_with(&head.meta)) {
                data.head = head.clone();
            }
            data.body.share_with(&other.data.body);
        }
    }

    /// The same object as written at `revision`.
    #[must_use]
    pub fn at_revision(&self, revision: u64) -> Self {
        Self { revision, data: self.data.clone() }
    }

    /// A hash of everything in it but the revision.
    pub fn hash(&self) -> u64 {
        self.measured(0)
    }

    /// About as many bytes as it takes in the store.
    pub fn encoded_len(&self) -> usize {
        self.measured(1) as usize
    }

    /// Whether both handles hold the very same object, whatever their revisions.
    pub fn same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.data, &other.data)
    }

    fn measured(&self, which: usize) -> u64 {
        let Data { head, body, measure: known } = &*self.data;
        if known[which].load(Relaxed) == 0 {
            let mut measure = Measure::default();
            head.meta.measure(&mut measure);
            body.measure(&mut measure);
            known[0].store(measure.hash.finish(), Relaxed);
            known[1].store(measure.bytes as u64, Relaxed);
        }
        known[which].load(Relaxed)
    }
}

impl Head {
    fn of(meta: ObjectMeta) -> Arc<Self> {
        Arc::new(Self { key: Key::new(&meta.namespace, &meta.name), meta })
    }
}

impl<K: Kind> From<K> for Body {
    fn from(kind: K) -> Self {
        kind.into_body()
    }
}

/// Equal in everything but the revision.
impl PartialEq for Object {
    fn eq(&self, other: &Self) -> bool {
        let (a, b) = (&*self.data, &*other.data);
        self.same(other) || (a.head.meta == b.head.meta && a.body == b.body)
    }
}

impl fmt::Debug for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {}@{}", self.resource(), self.key(), self.revision)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_trips_with_what_it_does_not_read() {
        let mut value = Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Pod".into()),
            ("metadata", Value::map([("name", "a".into()), ("resourceVersion", "7".into())])),
            ("spec", Value::map([("dnsPolicy", Value::from("Default"))])),
            ("status", Value::map::<&str, 0>([])),
        ]);
        // What has to be there and is empty is null.
        *value.entry_path(&["spec", "containers"]) = Value::Null;
        let object = Object::load(Resource::PODS, &value);
        assert_eq!((object.revision, object.name()), (7, "a"));
        assert_eq!(object.to_value(), value);
        let other = Object::load(Resource::SERVICEACCOUNTS, &Value::map([("x", Value::Int(1))]));
        assert_eq!(other.to_value().at("x"), &Value::Int(1));
    }

    #[test]
    fn measures_content_not_identity() {
        let make = |node: &str| {
            let spec = PodSpec { node_name: node.into(), ..PodSpec::default() };
            Object::new(ObjectMeta::default(), Pod { spec: spec.into(), ..Pod::default() })
        };
        assert_eq!(make("a").hash(), make("a").hash());
        assert_ne!(make("a").hash(), make("b").hash());
        assert!(make("a").encoded_len() > 0);
    }

    #[test]
    fn keys_of_a_namespace_form_a_range() {
        let range = Key::namespace_range("a");
        let inside = |namespace, name| range.contains(&Key::new(namespace, name));
        assert!(inside("a", "x") && inside("a", "~"));
        assert!(!inside("a-b", "x") && !inside("b", "x") && !inside("", "a"));
    }
}
