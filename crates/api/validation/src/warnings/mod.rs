//! API warnings for objects that are valid but deprecated or likely misconfigured.
//!
//! Models WarningsOnCreate and WarningsOnUpdate of pkg/registry/*/*/strategy.go. The input is the
//! object as passed to validation; warnings depend on nothing else.

mod pod;

use crate::Field;
use orrery_api::{Quantity, Resource, Value, base64, parse_duration};

/// The annotation that limits a ServiceAccount's pods to the Secrets that it lists.
pub const ENFORCE_MOUNTABLE_SECRETS: &str = "kubernetes.io/enforce-mountable-secrets";

/// Returns the warnings for a valid object, in upstream's order.
pub fn of(resource: Resource, object: &Value) -> Vec<String> {
    let mut warnings = Warnings::default();
    let root = Field::root(object);
    match resource {
        Resource::PODS => {
            name_not_dns_label(&root, "the Pod's hostname", &mut warnings);
            pod::collect(&root, &mut warnings);
        }
        Resource::PODTEMPLATES => pod::collect(&root.at("template"), &mut warnings),
        Resource::DAEMONSETS
        | Resource::DEPLOYMENTS
        | Resource::JOBS
        | Resource::REPLICASETS
        | Resource::REPLICATIONCONTROLLERS
        | Resource::STATEFULSETS => workload(resource, &root, &mut warnings),
        Resource::CRONJOBS => cron_job(&root, &mut warnings),
        Resource::ENDPOINTSLICES if root.at("addressType").text() == "FQDN" => {
            let kind = root.called("spec", object);
            warnings.add(&kind.at("addressType"), "FQDN endpoints are deprecated");
        }
        Resource::INGRESSES if !root.at("spec").at("ingressClassName").is_set() => {
            let text = "is deprecated, please use 'spec.ingressClassName' instead";
            deprecated_annotation(&root, "kubernetes.io/ingress.class", text, &mut warnings);
        }
        Resource::PERSISTENTVOLUMECLAIMS => claim(&root, &mut warnings),
        Resource::PERSISTENTVOLUMES => volume(&root, &mut warnings),
        Resource::RESOURCEQUOTAS => quota(object.at_path(&["spec", "hard"]), &mut warnings),
        Resource::SECRETS => secret(&root, &mut warnings),
        Resource::SERVICEACCOUNTS if limits_secrets(object) => warnings.0.push(format!(
            "metadata.annotations[{ENFORCE_MOUNTABLE_SECRETS}]: deprecated in v1.32+; prefer \
             separate namespaces to isolate access to mounted secrets"
        )),
        Resource::SERVICES => service(&root, &mut warnings),
        Resource::STORAGECLASSES => storage_class(&root, &mut warnings),
        _ => warnings.0.extend(not_validated(resource)),
    }
    warnings.0
}

/// Returns the warnings for a valid update of `old`.
pub fn of_update(resource: Resource, object: &Value, old: &Value) -> Vec<String> {
    let warns = match resource {
        Resource::INGRESSES | Resource::PODS | Resource::RESOURCEQUOTAS => false,
        Resource::SERVICEACCOUNTS => !limits_secrets(old),
        // Some of a Service's warnings are about its annotations.
        Resource::SERVICES => true,
        _ => object.at("spec") != old.at("spec"),
    };
    if warns { of(resource, object) } else { not_validated(resource).into_iter().collect() }
}

/// Returns the simulation's own warning for a kind whose rules it does not have.
pub fn not_validated(resource: Resource) -> Option<String> {
    const UNCHECKED: [Resource; 4] = [
        Resource::DEVICECLASSES,
        Resource::RESOURCECLAIMS,
        Resource::RESOURCECLAIMTEMPLATES,
        Resource::RESOURCESLICES,
    ];
    UNCHECKED.contains(&resource).then(|| {
        let kind = resource.info().kind;
        format!(
            "this {kind} is not validated beyond its metadata and field types: the rules of \
             resource.k8s.io are not simulated, and a real cluster may refuse it"
        )
    })
}

fn limits_secrets(account: &Value) -> bool {
    !account.at_path(&["metadata", "annotations", ENFORCE_MOUNTABLE_SECRETS]).is_null()
}

/// Warns about a quota for requests that exceeds the one for limits.
fn quota(hard: &Value, warnings: &mut Warnings) {
    let amount = |name: &str| Quantity::parse(hard.at(name).text());
    for resource in ["cpu", "memory", "storage", "ephemeral-storage"] {
        let mut requests = format!("requests.{resource}");
        if amount(&requests).is_none() && matches!(resource, "cpu" | "memory") {
            requests = resource.to_owned();
        }
        let limits = format!("limits.{resource}");
        if let (Some(request), Some(limit)) = (amount(&requests), amount(&limits))
            && request > limit
        {
            warnings.0.push(format!(
                "ResourceQuota {requests} ({request}) should be less than {limits} ({limit})"
            ));
        }
    }
}

/// Warning messages, in the order in which they were added.
#[derive(Default)]
struct Warnings(Vec<String>);

impl Warnings {
    fn add(&mut self, field: &Field, text: &str) {
        self.0.push(format!("{field}: {text}"));
    }
}

fn workload(resource: Resource, root: &Field, warnings: &mut Warnings) {
    let spec = root.at("spec");
    if !matches!(resource, Resource::DAEMONSETS | Resource::STATEFULSETS) {
        name_not_dns_label(root, POD_NAMES, warnings);
    }
    if resource == Resource::JOBS {
        job(&spec, warnings);
    }
    pod::collect(&spec.at("template"), warnings);
    for (at, claim) in spec.value.at("volumeClaimTemplates").items().iter().enumerate() {
        let templates = spec.at("volumeClaimTemplates");
        let template = templates.index(at);
        claim_spec(&template.called("Spec", claim.at("spec")), warnings);
    }
}

/// Models pkg/apis/batch job strategy warningsForJob.
fn job(spec: &Field, warnings: &mut Warnings) {
    let completions = spec.at("completions");
    let parallelism = spec.at("parallelism");
    if spec.at("completionMode").text() == "Indexed"
        && completions.int().is_some_and(|count| count > 100_000)
        && parallelism.int().is_some_and(|count| count > 10_000)
    {
        let text = "In Indexed Jobs with a number of completions higher than 10^5 and a \
                    parallelism higher than 10^4, Kubernetes might not be able to track \
                    completedIndexes when a big number of indexes fail";
        warnings.add(spec, text);
    }
}

fn cron_job(root: &Field, warnings: &mut Warnings) {
    name_not_dns_label(root, POD_NAMES, warnings);
    if root.value.at_path(&["spec", "schedule"]).text().contains("TZ") {
        let text = "CRON_TZ or TZ used in spec.schedule is not officially supported, see \
                    https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more \
                    details";
        warnings.0.push(text.to_owned());
    }
    let spec = root.at("spec");
    let template = spec.at("jobTemplate");
    let job = template.at("spec");
    pod::collect(&job.at("template"), warnings);
}

/// The `used_in` text for workload names.
const POD_NAMES: &str = "Pod names and hostnames";

/// Warns if the name is not a DNS label, since it is used in hostnames.
fn name_not_dns_label(root: &Field, used_in: &str, warnings: &mut Warnings) {
    let metadata = root.at("metadata");
    let name = metadata.at("name");
    let messages = crate::dns1123_label(name.text());
    if !name.is_empty() && !messages.is_empty() {
        let reasons = messages.join(" ");
        warnings.0.push(format!(
            "metadata.name: this is used in {used_in}, which can result in surprising behavior; a \
             DNS label is recommended: [{reasons}]"
        ));
    }
}

fn deprecated_annotation(root: &Field, key: &str, text: &str, warnings: &mut Warnings) {
    if !root.value.at_path(&["metadata", "annotations", key]).is_null() {
        warnings.0.push(format!("annotation {} {text}", orrery_api::quote(key)));
    }
}

/// Models pkg/api/persistentvolumeclaim GetWarningsForPersistentVolumeClaim.
fn claim(root: &Field, warnings: &mut Warnings) {
    let metadata = root.at("metadata");
    let annotations = metadata.at("annotations");
    let class = annotations.key("volume.beta.kubernetes.io/storage-class");
    if class.is_set() {
        warnings.add(&class, "deprecated since v1.8; use \"storageClassName\" attribute instead");
    }
    claim_spec(&root.at("spec"), warnings);
}

/// Models GetWarningsForPersistentVolumeClaimSpec.
fn claim_spec(spec: &Field, warnings: &mut Warnings) {
    let resources = spec.at("resources");
    for list in ["requests", "limits"] {
        let quantities = resources.at(list);
        fractional_bytes(&quantities.key("storage"), warnings);
    }
}

/// Models pkg/api/persistentvolume GetWarningsForPersistentVolume.
fn volume(root: &Field, warnings: &mut Warnings) {
    let metadata = root.at("metadata");
    let spec = root.at("spec");
    let annotations = metadata.at("annotations");
    let class = annotations.key("volume.beta.kubernetes.io/storage-class");
    if class.is_set() {
        warnings.add(&class, "deprecated since v1.8; use \"storageClassName\" attribute instead");
    }
    let options = annotations.key("volume.beta.kubernetes.io/mount-options");
    if options.is_set() {
        warnings.add(&options, "deprecated since v1.31; use \"mountOptions\" attribute instead");
    }
    let reclaim = spec.at("persistentVolumeReclaimPolicy");
    if reclaim.text() == "Recycle" {
        let text = "The Recycle reclaim policy is deprecated. Instead, the recommended approach is \
                    to use dynamic provisioning.";
        warnings.add(&reclaim, text);
    }
    let affinity = spec.at("nodeAffinity");
    let required = affinity.at("required");
    for term in required.at("nodeSelectorTerms").items() {
        pod::node_term(&term, warnings);
    }
    for (name, text) in pod::DEPRECATED_VOLUMES {
        let source = spec.at(name);
        if source.is_set() && *name != "gitRepo" && *name != "storageos" {
            warnings.add(&source, text);
        }
    }
    if spec.at("storageos").is_set() {
        let source = spec.called("storageOS", spec.value.at("storageos"));
        warnings.add(&source, "deprecated in v1.22, non-functional in v1.25+");
    }
}

/// Warns about a TLS Secret with an invalid certificate or key. Models
/// pkg/registry/core/secret/strategy.go warningsForSecret, but only checks that PEM data is
/// present.
fn secret(root: &Field, warnings: &mut Warnings) {
    if root.at("type").text() != "kubernetes.io/tls" {
        return;
    }
    for (key, input_name) in [("tls.crt", "certificate"), ("tls.key", "key")] {
        let bytes = base64::decode(root.at("data").at(key).text()).unwrap_or_default();
        if !String::from_utf8_lossy(&bytes).contains("-----BEGIN ") {
            let text = format!("tls: failed to find any PEM data in {input_name} input");
            return warnings.0.push(text);
        }
    }
}

/// Models pkg/api/service GetWarningsForService.
fn service(root: &Field, warnings: &mut Warnings) {
    const HINTS: &str = "service.kubernetes.io/topology-aware-hints";
    const MODE: &str = "service.kubernetes.io/topology-mode";
    let spec = root.at("spec");
    let mut warn = |condition: bool, text: String| warnings.0.extend(condition.then_some(text));
    let has_hints = root.at("metadata").at("annotations").key(HINTS).is_set();
    warn(has_hints, format!("annotation {HINTS} is deprecated, please use {MODE} instead"));
    let kind = spec.at("type").text();
    let has = |field: &str| !spec.at(field).is_empty();
    let headless = matches!(kind, "" | "ClusterIP") && spec.at("clusterIP").text() == "None";
    let has_affinity = !matches!(spec.at("sessionAffinity").text(), "" | "None");
    for (condition, field) in [
        (has("loadBalancerIP"), "loadBalancerIP"),
        (has("externalIPs"), "externalIPs"),
        (has_affinity, "SessionAffinity"),
    ] {
        warn(headless && condition, format!("spec.{field} is ignored for headless services"));
    }
    const EXTERNAL_IPS_DEPRECATED: &str =
        "spec.externalIPs is deprecated and may no longer be implemented in some clusters";
    warn(has("externalIPs"), EXTERNAL_IPS_DEPRECATED.to_owned());
    let is_external_name = kind == "ExternalName";
    let ignored = |field: &str, when: &str| {
        format!("spec.{field} is ignored when spec.type is {when}\"ExternalName\"")
    };
    warn(is_external_name && has("externalIPs"), ignored("externalIPs", ""));
    warn(!is_external_name && has("externalName"), ignored("externalName", "not "));
    let prefers_close = spec.at("trafficDistribution").text() == "PreferClose";
    const PREFER_CLOSE_DEPRECATED: &str =
        "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"";
    warn(prefers_close, PREFER_CLOSE_DEPRECATED.to_owned());
    warnings.0.extend(endpoint_delay(root));
}

/// Warns about a value of the simulation's own annotation that kube-proxy will not follow.
fn endpoint_delay(root: &Field) -> Option<String> {
    const KEY: &str = "orrery.sim/endpoint-delay";
    match parse_duration(root.value.at_path(&["metadata", "annotations", KEY]).as_str()?) {
        Err(error) => Some(format!("annotation {KEY} is ignored: {error}")),
        Ok(delay) => {
            (delay.as_millis() > 60_000).then(|| format!("annotation {KEY} is cut to 60s"))
        }
    }
}

/// Warns about deprecated node labels in `allowedTopologies`. Models the StorageClass strategy's
/// warnings.
fn storage_class(root: &Field, warnings: &mut Warnings) {
    for (at, term) in root.value.at("allowedTopologies").items().iter().enumerate() {
        for (n, expression) in term.at("matchLabelExpressions").items().iter().enumerate() {
            let key = expression.at("key").text();
            if let Some(text) = pod::deprecated_label(key) {
                let path = format!("allowedTopologies[{at}].matchLabelExpressions[{n}].key");
                warnings.0.push(format!("{path}: {key} is {text}"));
            }
        }
    }
}

/// Warns about a fractional byte quantity.
fn fractional_bytes(amount: &Field, warnings: &mut Warnings) {
    let quantity = Quantity::parse(amount.text());
    if quantity.is_some_and(|quantity| !quantity.is_whole()) {
        let quoted = orrery_api::quote(amount.text());
        warnings
            .add(amount, &format!("fractional byte value {quoted} is invalid, must be an integer"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    #[track_caller]
    fn check(resource: Resource, manifest: &str, expected: &[&str]) {
        assert_eq!(of(resource, &document(manifest)), expected);
    }

    #[test]
    fn pods_and_templates() {
        check(
            Resource::DEPLOYMENTS,
            "spec: {template: {spec: {nodeSelector: {beta.kubernetes.io/arch: amd64}, volumes: \
             [{rbd: {}}]}}}",
            &[
                "spec.template.spec.nodeSelector[beta.kubernetes.io/arch]: deprecated since v1.14; \
                 use \"kubernetes.io/arch\" instead",
                "spec.template.spec.volumes[0].rbd: deprecated in v1.28, non-functional in v1.31+",
            ],
        );
        check(
            Resource::PODS,
            "spec:
              containers:
              - {name: a, ports: [{name: http, containerPort: 80, protocol: TCP}]}
              - {name: b, ports: [{name: http, containerPort: 80, protocol: TCP}]}
              - name: c
                env: [{name: X, value: a}, {name: X, value: b}]
                resources: {limits: {memory: 100m}}
            ",
            &[
                "spec.containers[2].resources.limits[memory]: fractional byte value \"100m\" is \
                 invalid, must be an integer",
                "spec.containers[2].env[1]: hides previous definition of \"X\", which may be \
                 dropped when using apply",
                "spec.containers[1].ports[0]: duplicate port name \"http\" with \
                 spec.containers[0].ports[0], services and probes that select ports by name will \
                 use spec.containers[0].ports[0]",
                "spec.containers[1].ports[0]: duplicate port definition with \
                 spec.containers[0].ports[0]",
            ],
        );
    }

    #[test]
    fn other_kinds() {
        check(
            Resource::PERSISTENTVOLUMES,
            "spec: {persistentVolumeReclaimPolicy: Recycle}",
            &["spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. \
               Instead, the recommended approach is to use dynamic provisioning."],
        );
        check(
            Resource::INGRESSES,
            "metadata: {annotations: {kubernetes.io/ingress.class: nginx}}",
            &["annotation \"kubernetes.io/ingress.class\" is deprecated, please use \
               'spec.ingressClassName' instead"],
        );
        check(Resource::CONFIGMAPS, "data: {a: b}", &[]);
        check(
            Resource::RESOURCEQUOTAS,
            "spec: {hard: {cpu: '2', limits.cpu: '1', requests.memory: 1Gi, limits.memory: 1Gi}}",
            &["ResourceQuota cpu (2) should be less than limits.cpu (1)"],
        );
    }

    #[test]
    fn every_write_of_an_unchecked_kind_says_so() {
        let object = document("spec: {}");
        let expected = Vec::from_iter(not_validated(Resource::RESOURCESLICES));
        assert_eq!(expected.len(), 1);
        assert_eq!(of(Resource::RESOURCESLICES, &object), expected);
        assert_eq!(of_update(Resource::RESOURCESLICES, &object, &object), expected);
    }
}
