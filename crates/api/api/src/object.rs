//! API objects of any kind, behind a shared immutable handle.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use super::codec::{Codec, Measure, fields_len, share_fields};
use super::types::*;
use super::{Fields, Key, Resource, Str, Value};
use orrery_sim::Shared;

/// A handle to an object at one store revision.
///
/// The store's members, all caches and all messages share one allocation; cloning increments a
/// reference count. `revision` is the `resourceVersion`, or 0 if the object has not been stored.
#[derive(Clone)]
pub struct Object {
    /// The revision at which the store wrote the object.
    pub revision: u64,
    data: Shared<Data>,
}

#[derive(Debug)]
struct Data {
    head: Shared<Head>,
    body: Body,
    /// The encoded size, 0 until first computed.
    encoded_len: AtomicUsize,
}

// Every revision of every object has one. With its count, it fills a size class of the allocator.
const _: () = assert!(size_of::<Data>() <= 40);

/// The metadata and key, which most revisions of an object share.
#[derive(Debug)]
struct Head {
    meta: ObjectMeta,
    /// The key, stored here so that about a dozen caches share one string.
    key: Key,
}

/// A kind that has a Rust struct.
pub trait Kind: Clone + Default {
    const RESOURCE: Resource;

    /// Downcasts `body` to this kind.
    fn of(body: &Body) -> Option<&Self>;

    fn into_body(self) -> Body;
}

/// Declares the kinds that have a Rust struct, and the top-level fields of each. `*` marks a field
/// that is inlined at the top level of the object.
macro_rules! kinds {
    ($($kind:ident $resource:ident { $($part:ident $json:tt),* })*) => {
        /// The contents of an object other than its metadata.
        #[derive(Clone, PartialEq, Debug)]
        pub enum Body {
            $(
                #[doc = concat!("A ", stringify!($kind), ".")]
                $kind($kind),
            )*
            /// A kind without a Rust struct, kept unstructured.
            Other(Resource, Arc<Fields>),
        }

        impl Body {
            pub fn resource(&self) -> Resource {
                match self {
                    $(Self::$kind(_) => Resource::$resource,)*
                    Self::Other(resource, _) => *resource,
                }
            }

            /// Loads the body from an object of `resource`.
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

            /// Returns this body with the status of `other`, which must be of the same kind.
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
                        kinds!(@dump $($json body.$part),*)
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

            fn encoded_len(&self) -> usize {
                match self {
                    $(Self::$kind(body) => 0 $(+ Codec::encoded_len(&body.$part))*,)*
                    Self::Other(_, fields) => fields_len(fields),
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
    (@dump * $part:expr) => { std::mem::take($part.dump().make_map()) };
    (@dump $($json:literal $part:expr),*) => {
        [$((Str::new_static($json), $part.dump())),*].into_iter().collect()
    };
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
    /// Creates an object that has not been stored yet.
    pub fn new(meta: ObjectMeta, body: impl Into<Body>) -> Self {
        Self::from_parts(0, Head::new(meta), body.into())
    }

    fn from_parts(revision: u64, head: Shared<Head>, body: Body) -> Self {
        let encoded_len = AtomicUsize::new(0);
        Self { revision, data: Shared::new(Data { head, body, encoded_len }) }
    }

    /// Loads an object of `resource` from a type-checked value.
    pub fn load(resource: Resource, value: &Value) -> Self {
        let mut meta = ObjectMeta::load(value.at("metadata"));
        let version = meta.rest.remove("resourceVersion");
        let revision = version.and_then(|v| v.text().parse().ok()).unwrap_or(0);
        Self::from_parts(revision, Head::new(meta), Body::load(resource, value))
    }

    /// Returns the full unstructured object, including `apiVersion`, `kind` and `resourceVersion`.
    pub fn to_value(&self) -> Value {
        let info = self.resource().info();
        let mut fields = self.data.body.dump();
        let mut meta = self.data.head.meta.dump();
        if self.revision != 0 {
            *meta.entry("resourceVersion") = self.revision.to_string().into();
        }
        fields.reserve(3);
        fields.insert(Str::new_static("metadata"), meta);
        fields.insert(Str::new_static("apiVersion"), self.resource().api_version().into());
        fields.insert(Str::new_static("kind"), Str::new_static(info.kind).into());
        fields.into()
    }

    /// Returns the object without `apiVersion`, `kind` and `metadata`. For a kind that has no
    /// struct, this copies nothing.
    pub fn body_value(&self) -> Value {
        match self.body() {
            Body::Other(_, fields) => Value::Map(fields.clone()),
            body => body.dump().into(),
        }
    }

    pub fn resource(&self) -> Resource {
        self.data.body.resource()
    }

    pub fn meta(&self) -> &ObjectMeta {
        &self.data.head.meta
    }

    /// Returns whether both objects share one metadata allocation, a cheap test that implies equal
    /// metadata.
    pub fn shares_meta_with(&self, other: &Self) -> bool {
        Shared::ptr_eq(&self.data.head, &other.data.head)
    }

    pub fn body(&self) -> &Body {
        &self.data.body
    }

    /// Returns a top-level field of an unstructured object, such as the `rules` of a Role; `Null`
    /// if the field is missing or the kind has a struct.
    pub fn part(&self, name: &str) -> &Value {
        match self.body() {
            Body::Other(_, fields) => fields.at(name),
            _ => Value::null(),
        }
    }

    pub fn name(&self) -> &str {
        &self.data.head.meta.name
    }

    /// Returns the namespace; empty for a cluster-scoped object.
    pub fn namespace(&self) -> &str {
        &self.data.head.meta.namespace
    }

    pub fn key(&self) -> Key {
        self.data.head.key.clone()
    }

    pub fn uid(&self) -> Uid {
        self.data.head.meta.uid
    }

    /// Returns a reference to the object, as used in Events.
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

    /// Returns the value of a field that field selectors support; `None` if the resource has no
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

    /// Downcasts the object to kind `K`.
    pub fn get<K: Kind>(&self) -> Option<&K> {
        K::of(&self.data.body)
    }

    /// Returns a copy with `change` applied to the metadata.
    #[must_use]
    pub fn with_meta(&self, change: impl FnOnce(&mut ObjectMeta)) -> Self {
        let mut meta = self.meta().clone();
        change(&mut meta);
        let head = if meta == *self.meta() {
            self.data.head.clone()
        } else if meta.name == self.name() && meta.namespace == self.namespace() {
            Shared::new(Head { meta, key: self.key() })
        } else {
            Head::new(meta)
        };
        Self::from_parts(self.revision, head, self.data.body.clone())
    }

    /// Returns a copy with the body replaced.
    #[must_use]
    pub fn with_body(&self, body: impl Into<Body>) -> Self {
        Self::from_parts(self.revision, self.data.head.clone(), body.into())
    }

    /// Shares memory with `other` where parts are equal, since most objects are created by the
    /// thousand from one template. Has no effect once this handle has been cloned.
    pub fn share_with(&mut self, other: &Self) {
        if let Some(data) = Shared::get_mut(&mut self.data) {
            let head = &other.data.head;
            if Shared::get_mut(&mut data.head).is_some_and(|own| own.meta.share_with(&head.meta)) {
                data.head = head.clone();
            }
            data.body.share_with(&other.data.body);
        }
    }

    /// Returns a handle to the same contents at `revision`.
    #[must_use]
    pub fn at_revision(&self, revision: u64) -> Self {
        Self { revision, data: self.data.clone() }
    }

    /// Returns a hash of everything except the revision. It reads the whole object.
    pub fn hash(&self) -> u64 {
        self.measure().hash.finish()
    }

    /// Returns the approximate size in the store, in bytes.
    pub fn encoded_len(&self) -> usize {
        let Data { head, body, encoded_len } = &*self.data;
        if encoded_len.load(Relaxed) == 0 {
            let bytes = head.meta.encoded_len() + body.encoded_len();
            debug_assert_eq!(bytes, self.measure().bytes, "both ways to count agree");
            encoded_len.store(bytes, Relaxed);
        }
        encoded_len.load(Relaxed)
    }

    /// Returns whether both handles point to the same allocation, regardless of revision.
    pub fn same(&self, other: &Self) -> bool {
        Shared::ptr_eq(&self.data, &other.data)
    }

    fn measure(&self) -> Measure {
        let mut measure = Measure::default();
        self.data.head.meta.measure(&mut measure);
        self.data.body.measure(&mut measure);
        measure
    }
}

impl Head {
    fn new(meta: ObjectMeta) -> Shared<Self> {
        Shared::new(Self { key: Key::new(&meta.namespace, &meta.name), meta })
    }
}

impl<K: Kind> From<K> for Body {
    fn from(kind: K) -> Self {
        kind.into_body()
    }
}

/// Compares everything except the revision.
impl PartialEq for Object {
    fn eq(&self, other: &Self) -> bool {
        let a = &*self.data;
        let b = &*other.data;
        let has_equal_meta = || self.shares_meta_with(other) || a.head.meta == b.head.meta;
        self.same(other) || (has_equal_meta() && a.body == b.body)
    }
}

/// With `Eq`, two `Arc`s of one allocation are equal without being read.
impl Eq for Object {}

impl fmt::Debug for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {}@{}", self.resource(), self.key(), self.revision)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_trip_keeps_unknown_fields() {
        let mut value = Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Pod".into()),
            ("metadata", Value::map([("name", "a".into()), ("resourceVersion", "7".into())])),
            ("spec", Value::map([("dnsPolicy", Value::from("Default"))])),
            ("status", Value::map::<&str, 0>([])),
        ]);
        // An empty required list is serialized as null.
        *value.entry_path(&["spec", "containers"]) = Value::Null;
        let object = Object::load(Resource::PODS, &value);
        assert_eq!((object.revision, object.name()), (7, "a"));
        assert_eq!(object.to_value(), value);
        let other = Object::load(Resource::SERVICEACCOUNTS, &Value::map([("x", Value::Int(1))]));
        assert_eq!(other.to_value().at("x"), &Value::Int(1));
    }

    #[test]
    fn hash_depends_on_content() {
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
