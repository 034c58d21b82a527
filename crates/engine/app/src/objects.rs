//! The objects that the graph is computed from, and the addresses of objects and fields.

use orrery_api::{Collection, Key, Object, Path, Resource};
use orrery_images::profile::Profiles;
use orrery_sim::VecMap;

/// The longest chain of owners that is followed. Owner references can form a cycle.
const OWNERS_MAX: usize = 8;

/// Everything that the graph depends on.
#[derive(Clone, Copy)]
pub struct Sources<'a> {
    pub objects: &'a dyn Objects,
    pub profiles: &'a Profiles,
    /// If false, there are only the calls that an annotation or a profile declares.
    pub assumes_calls: bool,
}

/// The objects of a cluster or of a set of manifests.
pub trait Objects {
    fn collection(&self, resource: Resource) -> Option<&Collection>;

    /// Returns the last Service of this name that was deleted.
    fn deleted_service(&self, _key: &Key) -> Option<&Object> {
        None
    }

    /// Returns the configuration by which the nginx that runs in a container forwards requests.
    fn proxy_config(&self, _pod: &Object, _container: &str) -> Option<String> {
        None
    }

    /// Returns the objects of a custom resource whose definition is not among the objects.
    fn custom(&self, _group: &str, _plural: &str) -> Option<&Collection> {
        None
    }
}

impl dyn Objects + '_ {
    pub fn get(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.collection(resource)?.get(key)
    }

    /// Returns the objects of a custom resource. A cluster has a collection for each version.
    pub fn in_all_versions(&self, group: &str, plural: &str) -> Vec<&Collection> {
        let key = Key::new("", &format!("{plural}.{group}"));
        let Some(definition) = self.get(Resource::CUSTOMRESOURCEDEFINITIONS, &key) else {
            return Vec::from_iter(self.custom(group, plural));
        };
        let definition = definition.to_value();
        let versions = definition.at("spec").at("versions").items().iter();
        let resources = versions.map(|it| Resource::defined(&definition, it.at("name").text()));
        resources.filter_map(|it| self.collection(it)).collect()
    }

    /// Returns the objects in a namespace, or all of them if `namespace` is empty.
    pub(crate) fn list(&self, resource: Resource, namespace: &str) -> Vec<&Object> {
        let all = self.collection(resource);
        all.map(|all| all.in_namespace(namespace).collect()).unwrap_or_default()
    }
}

/// Objects that are in no cluster. They need namespaces, but no defaults and no UIDs.
#[derive(Clone, Default)]
pub struct Manifests(VecMap<Resource, Collection>);

impl Manifests {
    pub fn insert(&mut self, object: Object) {
        let info = object.resource().info();
        // All versions of a resource share one collection.
        let resource = self.resource(info.group, info.plural).unwrap_or(object.resource().stored());
        self.0.entry(resource).or_default().insert(object);
    }

    fn resource(&self, group: &str, plural: &str) -> Option<Resource> {
        self.0.keys().copied().find(|it| it.info().group == group && it.info().plural == plural)
    }
}

impl FromIterator<Object> for Manifests {
    fn from_iter<I: IntoIterator<Item = Object>>(objects: I) -> Self {
        let mut all = Self::default();
        objects.into_iter().for_each(|object| all.insert(object));
        all
    }
}

impl Objects for Manifests {
    fn collection(&self, resource: Resource) -> Option<&Collection> {
        self.0.get(&resource)
    }

    fn custom(&self, group: &str, plural: &str) -> Option<&Collection> {
        self.0.get(&self.resource(group, plural)?)
    }
}

/// The address of an object.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ObjectRef {
    pub resource: Resource,
    pub key: Key,
}

impl ObjectRef {
    pub fn new(resource: Resource, namespace: &str, name: &str) -> Self {
        Self { resource, key: Key::new(namespace, name) }
    }

    pub fn of(object: &Object) -> Self {
        Self { resource: object.resource(), key: object.key() }
    }
}

/// The address of a field, by which its line in a manifest can be found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Location {
    pub object: ObjectRef,
    /// A Secret's key is below `data`, even if its manifest has it below `stringData`.
    pub path: Path,
}

impl Location {
    pub fn new(object: &Object, path: &str) -> Self {
        Self { object: ObjectRef::of(object), path: Path::parse(path) }
    }
}

/// Returns the workload that controls an object, if it exists.
pub(crate) fn owner<'a>(objects: &'a dyn Objects, object: &Object) -> Option<&'a Object> {
    let owner = object.meta().controller()?;
    let resource = crate::template::KINDS.iter().find(|it| it.info().kind == owner.kind)?;
    let found = objects.get(*resource, &Key::new(object.namespace(), &owner.name));
    found.filter(|it| it.uid() == owner.uid)
}

/// Returns the topmost workload that controls an object, or else the object.
pub fn top_owner<'a>(objects: &'a dyn Objects, object: &'a Object) -> &'a Object {
    let chain = std::iter::successors(Some(object), |it| owner(objects, it));
    chain.take(OWNERS_MAX).last().unwrap_or(object)
}

/// Returns the address of a pod's workload: its topmost owner, or the pod.
pub fn workload_of(objects: &dyn Objects, pod: &Object) -> ObjectRef {
    ObjectRef::of(top_owner(objects, pod))
}
