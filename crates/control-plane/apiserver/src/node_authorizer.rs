//! The Node authorizer: a kubelet may read what its pods reference and write its node's objects.
//!
//! Models plugin/pkg/auth/authorizer/node and pkg/auth/nodeidentifier. Upstream's graph leads from
//! an object to nodes; here it is walked from the node, through the cached pods bound to it: node
//! -> pod -> claim -> volume -> secret. Invariant: the cost of a decision does not grow with the
//! size of the cluster.

use super::bootstrap::node_rules;
use super::cache::WatchCache;
use super::rbac;
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Access, Subject};
use orrery_api::volumes::{bound_volume, claims_of};
use orrery_api::{Key, Object, Resource, Value};

/// The prefix of kubelet user names.
pub(crate) const USER_PREFIX: &str = "system:node:";
/// The group of all kubelets.
pub(crate) const GROUP: &str = "system:nodes";

/// The mirror pod annotation. A kubelet creates mirror pods itself, so their references grant it no
/// access.
const MIRROR: &str = "kubernetes.io/config.mirror";
const LEASE_NAMESPACE: &str = "kube-node-lease";

/// Returns the node name if `subject` is a kubelet. `subject.groups` must already include the
/// implied groups.
pub(crate) fn node_identity(subject: &Subject) -> Option<&str> {
    let node = subject.user.strip_prefix(USER_PREFIX).filter(|node| !node.is_empty())?;
    subject.groups.iter().any(|group| group == GROUP).then_some(node)
}

/// Authorizes a request from the kubelet of `node`. The error is a reason, which may be empty.
pub(crate) fn authorize(
    cache: &WatchCache,
    node: &str,
    access: &Access,
    fields: Option<&FieldSelector>,
) -> Result<(), String> {
    if !access.path.is_empty() {
        return Err(String::new());
    }
    let request = NodeAccess { cache, node, access };
    match (access.group.as_str(), access.resource.as_str()) {
        ("", "secrets" | "configmaps") => request.authorize_read_namespaced(),
        ("", "persistentvolumeclaims") if access.subresource == "status" => {
            request.authorize_status_update()
        }
        ("", "persistentvolumeclaims" | "persistentvolumes")
        | ("resource.k8s.io", "resourceclaims")
        | ("storage.k8s.io", "volumeattachments") => request.authorize_get(),
        ("", "serviceaccounts") => request.authorize_create_token(),
        ("coordination.k8s.io", "leases") => request.authorize_lease(),
        ("storage.k8s.io", "csinodes") => request.authorize_csi_node(),
        ("resource.k8s.io", "resourceslices") => request.authorize_resource_slice(fields),
        ("", "nodes") => request.authorize_node(),
        ("", "pods") => request.authorize_pod(fields),
        _ => allow(node_rules().iter().any(|rule| rbac::rule_allows(rule, access))),
    }
}

fn allow(is_allowed: bool) -> Result<(), String> {
    if is_allowed { Ok(()) } else { Err(String::new()) }
}

/// A kubelet request being authorized.
struct NodeAccess<'a> {
    cache: &'a WatchCache,
    node: &'a str,
    access: &'a Access,
}

impl NodeAccess<'_> {
    fn require_verb(&self, verbs: &[&str], reason: &str) -> Result<(), String> {
        let is_allowed = verbs.contains(&self.access.verb.as_str());
        if is_allowed { Ok(()) } else { Err(reason.to_owned()) }
    }

    fn require_no_subresource(&self, reason: &str) -> Result<(), String> {
        if self.access.subresource.is_empty() { Ok(()) } else { Err(reason.to_owned()) }
    }

    /// Models authorizeReadNamespacedObject.
    fn authorize_read_namespaced(&self) -> Result<(), String> {
        self.require_verb(&["get", "list", "watch"], "can only read resources of this type")?;
        self.require_no_subresource("cannot read subresource")?;
        if self.access.namespace.is_empty() {
            return Err("can only read namespaced object of this type".to_owned());
        }
        self.require_related()
    }

    /// Models authorizeGet.
    fn authorize_get(&self) -> Result<(), String> {
        self.require_verb(&["get"], "can only get individual resources of this type")?;
        self.require_no_subresource("cannot get subresource")?;
        self.require_related()
    }

    /// Models authorizeStatusUpdate.
    fn authorize_status_update(&self) -> Result<(), String> {
        self.require_verb(&["patch", "update"], "can only get/update/patch this type")?;
        self.require_related()
    }

    /// Models authorizeCreateToken.
    fn authorize_create_token(&self) -> Result<(), String> {
        const INDIVIDUAL_ONLY: &str = "can only create tokens for individual service accounts";
        self.require_verb(&["create"], INDIVIDUAL_ONLY)?;
        match (self.access.name.is_empty(), self.access.subresource.as_str()) {
            (true, _) => Err(INDIVIDUAL_ONLY.to_owned()),
            (false, "token") => self.require_related(),
            _ => Err("can only create token subresource of serviceaccount".to_owned()),
        }
    }

    /// Models authorizeLease.
    fn authorize_lease(&self) -> Result<(), String> {
        self.require_verb(
            &["create", "delete", "get", "patch", "update"],
            "can only get, create, update, patch, or delete a node lease",
        )?;
        if self.access.namespace != LEASE_NAMESPACE {
            return Err(format!(
                "can only access leases in the \"{LEASE_NAMESPACE}\" system namespace"
            ));
        }
        self.require_node_name(
            "can only access node lease with the same name as the requesting node",
        )
    }

    /// Models authorizeCSINode.
    fn authorize_csi_node(&self) -> Result<(), String> {
        self.require_verb(
            &["create", "delete", "get", "patch", "update"],
            "can only get, create, update, patch, or delete a CSINode",
        )?;
        self.require_no_subresource("cannot authorize CSINode subresources")?;
        self.require_node_name("can only access CSINode with the same name as the requesting node")
    }

    /// Models authorizeResourceSlice.
    fn authorize_resource_slice(&self, fields: Option<&FieldSelector>) -> Result<(), String> {
        self.require_no_subresource("cannot authorize ResourceSlice subresources")?;
        match self.access.verb.as_str() {
            "create" => Ok(()),
            "get" | "update" | "patch" | "delete" => self.require_related(),
            "watch" | "list" | "deletecollection" if self.selects_node(fields, "nodeName") => {
                Ok(())
            }
            "watch" | "list" | "deletecollection" => {
                let text = "can only list/watch/deletecollection resourceslices with nodeName \
                            field selector";
                Err(text.to_owned())
            }
            _ => {
                let text = "only the following verbs are allowed for a ResourceSlice: get, watch, \
                            list, create, update, patch, delete, deletecollection";
                Err(text.to_owned())
            }
        }
    }

    /// Models authorizeNode. NodeRestriction admission checks which node is written.
    fn authorize_node(&self) -> Result<(), String> {
        let node = self.node;
        let name = self.access.name.as_str();
        match (self.access.subresource.as_str(), self.access.verb.as_str()) {
            ("", "create" | "update" | "patch") | ("status", "update" | "patch") => Ok(()),
            ("", "get" | "list" | "watch") if name == node => Ok(()),
            ("", "get" | "list" | "watch") if name.is_empty() => {
                Err(format!("node '{node}' cannot read all nodes, only its own Node object"))
            }
            ("", "get" | "list" | "watch") => {
                Err(format!("node '{node}' cannot read '{name}', only its own Node object"))
            }
            _ => Err(String::new()),
        }
    }

    /// Models authorizePod. NodeRestriction admission checks which pod is written.
    fn authorize_pod(&self, fields: Option<&FieldSelector>) -> Result<(), String> {
        match (self.access.subresource.as_str(), self.access.verb.as_str()) {
            ("", "create" | "delete") | ("status", "update" | "patch") | ("eviction", "create") => {
                Ok(())
            }
            ("", "list" | "watch") if self.selects_node(fields, "spec.nodeName") => Ok(()),
            ("", "list" | "watch") if self.access.name.is_empty() => {
                Err("can only list/watch pods with spec.nodeName field selector".to_owned())
            }
            ("", "get" | "list" | "watch") => self.require_related(),
            _ => Err(String::new()),
        }
    }

    fn selects_node(&self, fields: Option<&FieldSelector>, path: &str) -> bool {
        let required = fields.and_then(|fields| fields.required(path));
        required.is_some_and(|required| required == self.node)
    }

    /// Requires the object to be named after the node. A create passes because its name is not
    /// known yet.
    fn require_node_name(&self, reason: &str) -> Result<(), String> {
        let is_own = self.access.verb == "create" || self.access.name == self.node;
        if is_own { Ok(()) } else { Err(reason.to_owned()) }
    }

    fn require_related(&self) -> Result<(), String> {
        if self.access.name.is_empty() {
            return Err("No Object name found".to_owned());
        }
        if self.is_related() {
            return Ok(());
        }
        let node = self.node;
        Err(format!("no relationship found between node '{node}' and this object"))
    }

    /// Returns whether the object is bound to the node or referenced by one of its pods.
    fn is_related(&self) -> bool {
        let cache = self.cache;
        let name = self.access.name.as_str();
        let key = Key::new(&self.access.namespace, name);
        let names_node = |resource: Resource| {
            let node = cache.get(resource, &key).and_then(|it| it.field("spec.nodeName"));
            node.is_some_and(|node| node == self.node)
        };
        match self.access.resource.as_str() {
            "pods" => names_node(Resource::PODS),
            "resourceslices" => names_node(Resource::RESOURCESLICES),
            "volumeattachments" => names_node(Resource::VOLUMEATTACHMENTS),
            resource => cache.pods_on(self.node).any(|pod| {
                let is_mirror = pod.meta().annotations.get(MIRROR).is_some();
                !is_mirror && pod_references(cache, pod, resource, &key)
            }),
        }
    }
}

/// Returns whether a pod references an object, directly or through its volumes.
fn pod_references(cache: &WatchCache, pod: &Object, resource: &str, key: &Key) -> bool {
    let name = key.name();
    let namespace = pod.namespace();
    let is_same_namespace = key.namespace() == namespace;
    let part = |name: &str| pod.body_value().at(name).clone();
    match resource {
        "serviceaccounts" => {
            is_same_namespace && pod.field("spec.serviceAccountName").is_some_and(|it| it == name)
        }
        "persistentvolumeclaims" => claims_of(pod).any(|claim| claim == *key),
        "persistentvolumes" => volumes(cache, pod).any(|volume| volume.name() == name),
        "resourceclaims" => {
            let spec = part("spec");
            let status = part("status");
            let statuses = status.at("resourceClaimStatuses").items();
            let claims = spec.at("resourceClaims").items().iter().chain(statuses);
            is_same_namespace
                && claims.into_iter().any(|it| it.at("resourceClaimName").text() == name)
        }
        "configmaps" => is_same_namespace && references(&part("spec"), &CONFIG_MAPS, name),
        _ if is_same_namespace && references(&part("spec"), &SECRETS, name) => true,
        _ => volumes(cache, pod).any(|volume| {
            // A volume's secret reference defaults to the namespace of the claim.
            let sources = volume.part("spec").as_map().into_iter().flat_map(|spec| spec.iter());
            let fields = sources.filter_map(|(_, source)| source.as_map()).flat_map(|s| s.iter());
            fields.filter(|(field, _)| field.to_lowercase().ends_with("secretref")).any(
                |(_, it)| {
                    let secret_namespace = it.at("namespace").text();
                    let secret_namespace =
                        if secret_namespace.is_empty() { namespace } else { secret_namespace };
                    secret_namespace == key.namespace() && it.at("name").text() == name
                },
            )
        }),
    }
}

/// Returns the PersistentVolumes bound to a pod's claims.
fn volumes<'a>(cache: &'a WatchCache, pod: &'a Object) -> impl Iterator<Item = &'a Object> {
    let claims = claims_of(pod).filter_map(|it| cache.get(Resource::PERSISTENTVOLUMECLAIMS, &it));
    claims.filter_map(|claim| cache.get(Resource::PERSISTENTVOLUMES, &bound_volume(claim)?))
}

/// The pod spec fields that reference one resource, as (field, subfield holding the name).
type ReferenceFields = [(&'static str, &'static str)];

/// Models podutil.VisitPodConfigmapNames.
const CONFIG_MAPS: [(&str, &str); 3] =
    [("configMap", "name"), ("configMapKeyRef", "name"), ("configMapRef", "name")];
/// Models podutil.VisitPodSecretNames.
const SECRETS: [(&str, &str); 7] = [
    ("azureFile", "secretName"),
    ("imagePullSecrets", "name"),
    ("nodePublishSecretRef", "name"),
    ("secret", "name"),
    ("secret", "secretName"),
    ("secretKeyRef", "name"),
    ("secretRef", "name"),
];

/// Returns whether one of `fields`, at any depth of a pod spec, references `name`. In a validated
/// pod these fields occur only as references, and the depth is bounded.
fn references(value: &Value, fields: &ReferenceFields, name: &str) -> bool {
    references_any(value, fields, &|it| it == name)
}

/// Returns whether a pod spec references any Secret.
pub(crate) fn references_secrets(spec: &Value) -> bool {
    references_any(spec, &SECRETS, &|name| !name.is_empty())
}

fn references_any(value: &Value, fields: &ReferenceFields, is_name: &dyn Fn(&str) -> bool) -> bool {
    match value {
        Value::List(items) => items.iter().any(|item| references_any(item, fields, is_name)),
        Value::Map(map) => map.iter().any(|(field, inner)| {
            let named = fields.iter().filter(|(candidate, _)| field == candidate);
            let mut names = named.map(|(_, field)| *field);
            let is_match = |it: &Value, at: &str| is_name(it.at(at).text());
            names.any(|at| {
                is_match(inner, at) || inner.items().iter().any(|item| is_match(item, at))
            }) || references_any(inner, fields, is_name)
        }),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    /// Returns a cache with pods on nodes `a` and `b`, a claim and a volume.
    fn cache() -> WatchCache {
        let mut cache = WatchCache::default();
        let mut insert =
            |resource, text: &str| cache.insert(Object::load(resource, &document(text)));
        insert(
            Resource::PODS,
            "metadata: {name: web, namespace: default}
spec:
  nodeName: a
  serviceAccountName: runner
  imagePullSecrets: [{name: pull}]
  containers:
  - name: c
    env: [{name: A, valueFrom: {secretKeyRef: {name: env, key: k}}}]
    envFrom: [{configMapRef: {name: all}}]
  volumes:
  - {name: v, secret: {secretName: mounted}}
  - {name: p, projected: {sources: [{configMap: {name: projected}}]}}
  - {name: d, persistentVolumeClaim: {claimName: data}}
  - {name: e, ephemeral: {}}
",
        );
        insert(
            Resource::PODS,
            "metadata: {name: other, namespace: default}
spec: {nodeName: b, volumes: [{name: v, secret: {secretName: others}}]}",
        );
        insert(
            Resource::PODS,
            "metadata: {name: m, namespace: default, annotations: {kubernetes.io/config.mirror: x}}
spec: {nodeName: a, volumes: [{name: v, secret: {secretName: others}}]}",
        );
        let claim = "metadata: {name: data, namespace: default}\nspec: {volumeName: disk}";
        insert(Resource::PERSISTENTVOLUMECLAIMS, claim);
        let volume = "metadata: {name: disk}\nspec: {csi: {nodeStageSecretRef: {name: key, \
                      namespace: vault}}}";
        insert(Resource::PERSISTENTVOLUMES, volume);
        cache
    }

    #[track_caller]
    fn check(verb: &str, target: &str, expected: Result<(), &str>) {
        let parts: Vec<&str> = target.split('/').collect();
        let [group, resource, namespace, name, part] = parts[..] else { panic!("{target}") };
        let access = Access {
            verb: verb.into(),
            group: group.into(),
            resource: resource.into(),
            subresource: part.into(),
            name: name.into(),
            namespace: namespace.into(),
            ..Access::default()
        };
        let found = authorize(&cache(), "a", &access, None);
        assert_eq!(found, expected.map_err(str::to_owned), "{verb} {target}");
    }

    const UNRELATED: Result<(), &str> =
        Err("no relationship found between node 'a' and this object");

    #[test]
    fn node_can_read_objects_its_pods_reference() {
        for name in ["pull", "env", "mounted"] {
            check("get", &format!("/secrets/default/{name}/"), Ok(()));
        }
        check("get", "/secrets/vault/key/", Ok(()));
        check("get", "/secrets/default/key/", UNRELATED);
        check("get", "/secrets/default/others/", UNRELATED);
        check("get", "/secrets/other/env/", UNRELATED);
        check("get", "/configmaps/default/all/", Ok(()));
        check("watch", "/configmaps/default/projected/", Ok(()));
        check("get", "/configmaps/default/env/", UNRELATED);
        check("get", "/persistentvolumeclaims/default/data/", Ok(()));
        check("get", "/persistentvolumeclaims/default/web-e/", Ok(()));
        check("get", "/persistentvolumes//disk/", Ok(()));
        check("create", "/serviceaccounts/default/runner/token", Ok(()));
        check("create", "/serviceaccounts/default/default/token", UNRELATED);
        check("get", "/pods/default/web/", Ok(()));
        check("get", "/pods/default/other/", UNRELATED);
    }

    #[test]
    fn node_access_is_otherwise_restricted() {
        check("list", "/secrets/default//", Err("No Object name found"));
        check("delete", "/secrets/default/env/", Err("can only read resources of this type"));
        check("get", "/nodes//b/", Err("node 'a' cannot read 'b', only its own Node object"));
        check("get", "/nodes//a/", Ok(()));
        check("list", "/pods/default//", {
            Err("can only list/watch pods with spec.nodeName field selector")
        });
        check("get", "coordination.k8s.io/leases/kube-node-lease/a/", Ok(()));
        check("get", "coordination.k8s.io/leases/kube-node-lease/b/", {
            Err("can only access node lease with the same name as the requesting node")
        });
        check("create", "/events/default//", Ok(()));
        check("get", "apps/deployments/default/web/", Err(""));
    }
}
