//! Test helpers that take a manifest through decoding, defaulting and validation, as the apiserver
//! does.

use orrery_api::schema::{Ty, Type};
use orrery_api::{Cause, Quantity, Resource, Value};
use orrery_testkit::{json, resource_of};

use crate::{defaults, validate_create};

/// Decodes `object` as a `resource`: canonicalizes quantities and drops unknown and null fields.
pub(crate) fn decode(resource: Resource, object: &Value) -> Value {
    decode_type(resource.ty(), object)
}

fn decode_type(ty: &Type, value: &Value) -> Value {
    let fields = value.as_map().into_iter().flat_map(|fields| fields.iter());
    let known_fields = fields
        .filter(|(_, value)| !value.is_null())
        .filter_map(|(name, value)| Some((name.clone(), decode_value(&ty.field(name)?.ty, value))));
    known_fields.collect::<orrery_api::Fields>().into()
}

fn decode_value(ty: &Ty, value: &Value) -> Value {
    match (ty, value) {
        (Ty::Object(id), _) => decode_type(id.get(), value),
        (Ty::List(of), Value::List(items)) => {
            items.iter().map(|item| decode_value(of, item)).collect()
        }
        (Ty::Map(of), Value::Map(fields)) => {
            let entries = fields.iter().map(|(key, value)| (key.clone(), decode_value(of, value)));
            entries.collect::<orrery_api::Fields>().into()
        }
        (Ty::Quantity, Value::Str(text)) => {
            Quantity::parse(text).map_or(value.clone(), |amount| amount.to_string().into())
        }
        (Ty::Quantity, number) => {
            Quantity::parse(&number.to_json()).map_or(value.clone(), |n| n.to_string().into())
        }
        _ => value.clone(),
    }
}

/// Runs the apiserver's create steps that precede validation: decode, default, admit and prepare.
pub(crate) fn prepare_for_create(resource: Resource, object: &Value) -> Value {
    let mut object = decode(resource, object);
    defaults::apply(resource, &mut object);
    // The recordings use these placeholders for values that differ between runs.
    *object.entry_path(&["metadata", "uid"]) = "UID".into();
    *object.entry_path(&["metadata", "creationTimestamp"]) = "TIME".into();
    if resource.info().namespaced {
        let namespace = object.entry_path(&["metadata", "namespace"]);
        if namespace.is_empty() {
            *namespace = "default".into();
        }
    }
    let finalizer = match resource {
        Resource::PERSISTENTVOLUMECLAIMS => "kubernetes.io/pvc-protection",
        Resource::PERSISTENTVOLUMES => "kubernetes.io/pv-protection",
        _ => "",
    };
    if !finalizer.is_empty() {
        object.entry_path(&["metadata", "finalizers"]).make_list().push(finalizer.into());
    }
    if resource == Resource::PODS {
        admit(&mut object);
    }
    defaults::prepare_create(resource, &mut object);
    object
}

/// Applies pod admission: service account and token volume, priority and default tolerations.
fn admit(pod: &mut Value) {
    let spec = pod.entry("spec");
    let mut set_if_empty = |key: &str, value: Value| {
        if spec.at(key).is_empty() {
            *spec.entry(key) = value;
        }
    };
    set_if_empty("serviceAccountName", "default".into());
    set_if_empty("priority", Value::Int(0));
    set_if_empty("preemptionPolicy", "PreemptLowerPriority".into());
    *spec.entry("serviceAccount") = spec.at("serviceAccountName").clone();
    for key in ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"] {
        let tolerations = spec.entry("tolerations").make_list();
        let tolerates = |toleration: &Value| {
            let toleration_key = toleration.at("key").text();
            let effect = toleration.at("effect").text();
            (toleration_key == key || toleration_key.is_empty())
                && (effect.is_empty() || effect == "NoExecute")
        };
        if !tolerations.iter().any(tolerates) {
            tolerations.push(Value::map([
                ("effect", "NoExecute".into()),
                ("key", key.into()),
                ("operator", "Exists".into()),
                ("tolerationSeconds", Value::Int(300)),
            ]));
        }
    }
    if spec.at("automountServiceAccountToken").as_bool() != Some(false) {
        mount_token(spec);
    }
}

fn mount_token(spec: &mut Value) {
    const VOLUME: &str = r#"{"name":"kube-api-access-xxxxx","projected":{"defaultMode":420,
        "sources":[{"serviceAccountToken":{"expirationSeconds":3607,"path":"token"}},
        {"configMap":{"items":[{"key":"ca.crt","path":"ca.crt"}],"name":"kube-root-ca.crt"}},
        {"downwardAPI":{"items":[{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"},
        "path":"namespace"}]}}]}}"#;
    const PATH: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
    let mut mounted = false;
    for list in ["initContainers", "containers"] {
        if spec.at(list).items().is_empty() {
            continue;
        }
        for container in spec.entry(list).make_list() {
            let mounts = container.entry("volumeMounts").make_list();
            if mounts.iter().any(|mount| mount.at("mountPath").text() == PATH) {
                continue;
            }
            mounted = true;
            mounts.push(Value::map([
                ("mountPath", PATH.into()),
                ("name", "kube-api-access-xxxxx".into()),
                ("readOnly", true.into()),
            ]));
        }
    }
    if mounted {
        spec.entry("volumes").make_list().push(json(VOLUME));
    }
}

/// Returns the error kubectl prints on creating `object`, or an empty string if it is valid.
pub(crate) fn create_error(object: &Value) -> String {
    let resource = resource_of(object).expect("a known kind");
    let prepared = prepare_for_create(resource, object);
    let causes = validate_create(resource, &prepared);
    format_invalid_error(resource, prepared.at_path(&["metadata", "name"]).text(), &causes)
}

/// Formats an Invalid error as kubectl prints it. Models kubectl/pkg/cmd/util/helpers.go.
pub(crate) fn format_invalid_error(resource: Resource, name: &str, causes: &[Cause]) -> String {
    let head = format!("The {} \"{name}\" is invalid: ", resource.info().kind);
    match causes {
        [] => String::new(),
        [one] => format!("{head}{one}").trim_end().to_owned(),
        many => {
            let lines: Vec<_> = many.iter().map(|cause| format!("* {cause}")).collect();
            format!("{head}\n{}", lines.join("\n")).trim_end().to_owned()
        }
    }
}
