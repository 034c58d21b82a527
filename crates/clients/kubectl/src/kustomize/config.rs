//! Kustomize transformer configuration: the field specs that locate names, labels, images and other
//! transformed fields in each kind.
//!
//! Models kustomize/api/internal/konfig/builtinpluginconsts and the `configurations` files that
//! extend it.

use super::field_spec::FieldSpec;
use super::fields;
use super::id::Gvk;
use super::resource;
use orrery_api::{Str, Value};
use orrery_manifest as manifest;
use orrery_sim::SharedSort;

/// Field specs, one per line: a path, then optionally a colon and the kinds it applies to.
///
/// A kind is written `KIND.VERSION.GROUP`; trailing parts may be omitted. A leading `+` creates the
/// field if it is missing, and `^` makes the path relative to the pod spec.
type FieldSpecTable = &'static str;

/// The first of the three sets of pod-bearing kinds that different parts of upstream's table use.
const PODS: &str = "Pod.v1 PodTemplate Deployment ReplicaSet DaemonSet StatefulSet Job CronJob";
const WORKLOADS: &str = "Pod StatefulSet Deployment ReplicationController CronJob Job DaemonSet";
const RUNNING: &str = "Pod Deployment ReplicaSet DaemonSet StatefulSet Job CronJob";

const TEMPLATE_LABELS: FieldSpecTable = "+metadata/labels
    +spec/template/metadata/labels:ReplicationController.v1 Deployment ReplicaSet DaemonSet StatefulSet..apps Job..batch
    +spec/volumeClaimTemplates[]/metadata/labels:StatefulSet..apps
    +spec/jobTemplate/metadata/labels:CronJob..batch
    +spec/jobTemplate/spec/template/metadata/labels:CronJob..batch";

const SELECTORS: FieldSpecTable = "+spec/selector:Service.v1 ReplicationController.v1
    +spec/selector/matchLabels:Deployment ReplicaSet DaemonSet StatefulSet..apps
    spec/selector/matchLabels:Job..batch PodDisruptionBudget..policy
    spec/jobTemplate/spec/selector/matchLabels:CronJob..batch
    ^affinity/podAffinity/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm/labelSelector/matchLabels:Deployment..apps StatefulSet..apps
    ^affinity/podAffinity/requiredDuringSchedulingIgnoredDuringExecution/labelSelector/matchLabels:Deployment..apps StatefulSet..apps
    ^affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm/labelSelector/matchLabels:Deployment..apps StatefulSet..apps
    ^affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/labelSelector/matchLabels:Deployment..apps StatefulSet..apps
    ^topologySpreadConstraints/labelSelector/matchLabels:Deployment..apps StatefulSet..apps
    spec/podSelector/matchLabels:NetworkPolicy..networking.k8s.io
    spec/ingress/from/podSelector/matchLabels:NetworkPolicy..networking.k8s.io
    spec/egress/to/podSelector/matchLabels:NetworkPolicy..networking.k8s.io";

const ANNOTATIONS: FieldSpecTable = "+metadata/annotations
    +spec/template/metadata/annotations:ReplicationController.v1 Deployment ReplicaSet DaemonSet StatefulSet Job..batch
    +spec/jobTemplate/metadata/annotations:CronJob..batch
    +spec/jobTemplate/spec/template/metadata/annotations:CronJob..batch";

const NAMESPACES: FieldSpecTable = "+metadata/name:Namespace
    +spec/service/namespace:APIService..apiregistration.k8s.io
    spec/conversion/webhook/clientConfig/service/namespace:CustomResourceDefinition..apiextensions.k8s.io";

const IMAGES: FieldSpecTable = "+spec/containers[]/image
    +spec/initContainers[]/image
    +spec/volumes[]/image/reference
    +spec/template/spec/containers[]/image
    +spec/template/spec/initContainers[]/image
    +spec/template/spec/volumes[]/image/reference";

const REPLICAS: FieldSpecTable =
    "+spec/replicas:Deployment StatefulSet ReplicaSet ReplicationController";

const VARIABLES: FieldSpecTable = "^containers/args:RUNNING
    ^containers/command:RUNNING
    ^containers/env/value:RUNNING
    ^containers/volumeMounts/mountPath:RUNNING
    ^initContainers/args:RUNNING
    ^initContainers/command:RUNNING
    ^initContainers/env/value:RUNNING
    ^initContainers/volumeMounts/mountPath:RUNNING
    ^volumes/nfs/server:Pod Deployment ReplicaSet DaemonSet Job
    spec/jobTemplate/spec/template/volumes/nfs/server:CronJob
    spec/template/metadata/annotations:Deployment
    spec/rules/host:Ingress
    spec/tls/hosts:Ingress
    spec/tls/secretName:Ingress
    spec/ports/port:Service
    spec/ports/targetPort:Service
    spec/volumeClaimTemplates/spec/nfs/server:StatefulSet
    spec/nfs/server:PersistentVolume
    metadata/labels
    metadata/annotations";

/// The default field specs of each section of a `configurations` file.
const SECTIONS: [(&str, &[FieldSpecTable]); 10] = [
    ("namePrefix", &["metadata/name"]),
    ("nameSuffix", &["metadata/name"]),
    ("namespace", &[NAMESPACES]),
    ("commonLabels", &[SELECTORS, TEMPLATE_LABELS]),
    ("labels", &[]),
    ("templateLabels", &[TEMPLATE_LABELS]),
    ("commonAnnotations", &[ANNOTATIONS]),
    ("varReference", &[VARIABLES]),
    ("images", &[IMAGES]),
    ("replicas", &[REPLICAS]),
];

/// Name references: each kind, with the fields that refer to it by name.
const NAME_REFERENCES: [(&str, FieldSpecTable); 15] = [
    (
        "StorageClass.v1.storage.k8s.io",
        "spec/storageClassName:PersistentVolume PersistentVolumeClaim
        spec/volumeClaimTemplates/spec/storageClassName:StatefulSet",
    ),
    (
        "ServiceAccount.v1",
        "subjects:RoleBinding..rbac.authorization.k8s.io ClusterRoleBinding..rbac.authorization.k8s.io
        ^serviceAccountName:WORKLOADS",
    ),
    ("Role..rbac.authorization.k8s.io", "roleRef/name:RoleBinding..rbac.authorization.k8s.io"),
    (
        "ClusterRole..rbac.authorization.k8s.io",
        "roleRef/name:RoleBinding..rbac.authorization.k8s.io ClusterRoleBinding..rbac.authorization.k8s.io",
    ),
    (
        "ConfigMap.v1",
        "^volumes/configMap/name:PODS
        ^containers/env/valueFrom/configMapKeyRef/name:PODS
        ^initContainers/env/valueFrom/configMapKeyRef/name:PODS
        ^containers/envFrom/configMapRef/name:PODS
        ^initContainers/envFrom/configMapRef/name:PODS
        ^volumes/projected/sources/configMap/name:PODS
        spec/configSource/configMap:Node
        rules/resourceNames:Role ClusterRole
        metadata/annotations/nginx.ingress.kubernetes.io\\/fastcgi-params-configmap:Ingress",
    ),
    (
        "Secret.v1",
        "^volumes/secret/secretName:PODS
        ^containers/env/valueFrom/secretKeyRef/name:PODS
        ^initContainers/env/valueFrom/secretKeyRef/name:PODS
        ^containers/envFrom/secretRef/name:PODS
        ^initContainers/envFrom/secretRef/name:PODS
        ^imagePullSecrets/name:PODS
        ^volumes/projected/sources/secret/name:PODS
        spec/tls/secretName:Ingress
        metadata/annotations/ingress.kubernetes.io\\/auth-secret:Ingress
        metadata/annotations/nginx.ingress.kubernetes.io\\/auth-secret:Ingress
        metadata/annotations/nginx.ingress.kubernetes.io\\/auth-tls-secret:Ingress
        imagePullSecrets/name:ServiceAccount
        parameters/secretName:StorageClass
        parameters/adminSecretName:StorageClass
        parameters/userSecretName:StorageClass
        parameters/secretRef:StorageClass
        rules/resourceNames:Role ClusterRole
        ^containers/env/valueFrom/secretKeyRef/name:Service.v1.serving.knative.dev
        spec/azureFile/secretName:PersistentVolume",
    ),
    (
        "Service.v1",
        "spec/serviceName:StatefulSet..apps
        spec/rules/http/paths/backend/serviceName:Ingress
        spec/backend/serviceName:Ingress
        spec/rules/http/paths/backend/service/name:Ingress
        spec/defaultBackend/service/name:Ingress
        spec/service/name:APIService..apiregistration.k8s.io
        webhooks/clientConfig/service:ValidatingWebhookConfiguration..admissionregistration.k8s.io MutatingWebhookConfiguration..admissionregistration.k8s.io",
    ),
    ("PriorityClass.v1.scheduling.k8s.io", "^priorityClassName:WORKLOADS"),
    (
        "PersistentVolume.v1",
        "spec/volumeName:PersistentVolumeClaim
        rules/resourceNames:ClusterRole",
    ),
    ("PersistentVolumeClaim.v1", "^volumes/persistentVolumeClaim/claimName:WORKLOADS"),
    ("Deployment", SCALE_TARGET_REFS),
    ("StatefulSet", SCALE_TARGET_REFS),
    ("ReplicaSet", SCALE_TARGET_REFS),
    ("ReplicationController", SCALE_TARGET_REFS),
    (
        "ValidatingAdmissionPolicy..admissionregistration.k8s.io",
        "spec/policyName:ValidatingAdmissionPolicyBinding..admissionregistration.k8s.io",
    ),
];

const SCALE_TARGET_REFS: FieldSpecTable = "spec/scaleTargetRef/name:HorizontalPodAutoscaler";

/// The field specs of all transformers.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct TransformerConfig {
    sections: [Vec<FieldSpec>; SECTIONS.len()],
    /// Each kind, with the fields that refer to it by name.
    pub references: Vec<(Gvk, Vec<FieldSpec>)>,
}

fn parse_gvk(text: &str) -> Gvk {
    let mut parts = text.splitn(3, '.').map(Str::from);
    let mut next = || parts.next().unwrap_or_default();
    Gvk { kind: next(), version: next(), group: next() }
}

fn field_specs(lines: FieldSpecTable) -> Vec<FieldSpec> {
    let mut field_specs = Vec::new();
    for line in lines.lines().map(str::trim) {
        let (path, kinds) = line.split_once(':').unwrap_or((line, ""));
        let kinds = match kinds {
            "PODS" => PODS,
            "WORKLOADS" => WORKLOADS,
            "RUNNING" => RUNNING,
            kinds => kinds,
        };
        let (create, path) = path.strip_prefix('+').map_or((false, path), |path| (true, path));
        for gvk in kinds.split(' ').map(parse_gvk) {
            let path = match path.strip_prefix('^') {
                Some(inner) => format!("{}/{inner}", pod_spec_path(&gvk.kind)).into(),
                None => Str::new_static(path),
            };
            field_specs.push(FieldSpec { gvk, path, create });
        }
    }
    field_specs
}

/// Returns the path of the pod spec in an object of `kind`.
fn pod_spec_path(kind: &str) -> &'static str {
    match kind {
        "Pod" => "spec",
        "PodTemplate" => "template/spec",
        "CronJob" => "spec/jobTemplate/spec/template/spec",
        _ => "spec/template/spec",
    }
}

impl TransformerConfig {
    /// Returns the field specs that kustomize comes with.
    pub(super) fn builtin() -> Self {
        let field_specs =
            |lines: &[FieldSpecTable]| lines.iter().flat_map(|&lines| field_specs(lines)).collect();
        let reference =
            |(kind, lines): &(&str, FieldSpecTable)| (parse_gvk(kind), field_specs(&[*lines]));
        Self {
            sections: SECTIONS.map(|(_, lines)| field_specs(lines)),
            references: NAME_REFERENCES.iter().map(reference).collect(),
        }
    }

    /// Returns the configuration in which every transformer has just `specs`.
    pub(super) fn only(specs: &[FieldSpec]) -> Self {
        Self { sections: SECTIONS.map(|_| specs.to_vec()), references: Vec::new() }
    }

    /// Returns the field specs of a section. Panics if it is not in `SECTIONS`.
    pub(super) fn section(&self, section: &str) -> &[FieldSpec] {
        let at = SECTIONS.iter().position(|(name, _)| *name == section);
        &self.sections[at.expect("the section is listed in SECTIONS")]
    }

    /// Merges another configuration into this one.
    pub(super) fn merge(&mut self, other: &Self) -> Result<(), String> {
        let pairs = self.sections.iter_mut().zip(&other.sections);
        for ((existing, other), (name, _)) in pairs.zip(SECTIONS) {
            merge(existing, other).map_err(|error| {
                let name = if name == "namespace" { "nameSpace" } else { name };
                let (first, rest) = name.split_at(1);
                format!("failed to merge {}{rest} fieldSpec: {error}", first.to_uppercase())
            })?;
        }
        for (kind, field_specs) in &other.references {
            match self.references.iter_mut().find(|(existing, _)| existing == kind) {
                Some((_, existing)) => merge(existing, field_specs)?,
                None => self.references.push((kind.clone(), field_specs.clone())),
            }
        }
        Ok(())
    }

    /// Parses a `configurations` file and merges it in.
    pub(super) fn merge_file(&mut self, text: &str) -> Result<(), String> {
        let (documents, error) = manifest::read(text);
        if let Some(error) = error {
            return Err(resource::yaml_error_message(&error).to_owned());
        }
        let value = documents.into_iter().next().map(|document| document.value).unwrap_or_default();
        let value = fields::read("TransformerConfig", &value)
            .map_err(|error| format!("error unmarshaling JSON: while decoding JSON: {error}"))?;
        let field_specs =
            |value: &Value| value.items().iter().map(FieldSpec::read).collect::<Vec<_>>();
        let reference =
            |value: &Value| (Gvk::from_fields(value), field_specs(value.at("fieldSpecs")));
        self.merge(&Self {
            sections: SECTIONS.map(|(name, _)| field_specs(value.at(name))),
            references: value.at("nameReference").items().iter().map(reference).collect(),
        })?;
        // In this order, the next merge drops a spec for all kinds if one kind has the same path.
        for specs in &mut self.sections {
            specs.shared_sort_by(|a, b| a.gvk.kind.is_empty().cmp(&b.gvk.kind.is_empty()));
        }
        Ok(())
    }
}

/// Appends the specs of `other` that `existing` lacks; fails if they disagree on `create`. Models
/// FsSlice.MergeAll.
pub(super) fn merge(existing: &mut Vec<FieldSpec>, other: &[FieldSpec]) -> Result<(), String> {
    for spec in other {
        let is_same_field = |existing: &&FieldSpec| {
            existing.path == spec.path && existing.gvk.is_selected_by(&spec.gvk)
        };
        match existing.iter().find(is_same_field) {
            Some(existing) if existing.create != spec.create => {
                return Err("conflicting fieldspecs".to_owned());
            }
            Some(_) => {}
            None => existing.push(spec.clone()),
        }
    }
    Ok(())
}
