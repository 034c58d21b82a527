//! What the checker asks of a cluster, and the answers that need none.

use orrery_api::{Resource, Status, Value, convert, decode};
use orrery_images::profile::Profiles;
use orrery_rules::Live;
use orrery_validation::{defaults, validate_create, warnings};

/// The server's warnings about an object that it accepts, or its refusal.
pub type Verdict = Result<Vec<String>, Status>;

/// The cluster that a text would be applied to.
pub trait Server: Live {
    /// Returns a verdict for each object, as if they were applied in order. The objects are as the
    /// user wrote them, of served kinds, with Lists unpacked.
    fn dry_run(&mut self, objects: &[Value]) -> Vec<Verdict>;

    /// Returns whether a CRD of the cluster serves a kind.
    fn serves(&self, api_version: &str, kind: &str) -> bool;

    /// Returns the namespace of the objects that name none.
    fn namespace(&self) -> &str {
        "default"
    }

    /// Returns the image profiles that are loaded.
    fn profiles(&self) -> Profiles {
        Profiles::default()
    }
}

/// An empty cluster that only validates.
pub struct Offline;

impl Live for Offline {}

impl Server for Offline {
    fn dry_run(&mut self, objects: &[Value]) -> Vec<Verdict> {
        objects.iter().map(validate).collect()
    }

    fn serves(&self, _: &str, _: &str) -> bool {
        false
    }
}

fn validate(object: &Value) -> Verdict {
    let resource = Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text());
    let Some(written) = resource.filter(|it| it.stored().is_stored()) else {
        return Ok(Vec::new());
    };
    let decoded = decode::decode(written, object).map_err(Status::bad_request)?;
    let mut object = convert::to_stored(written, decoded.value);
    let resource = written.stored();
    object.make_map().remove("status");
    let metadata = object.entry("metadata");
    if metadata.at("name").is_empty() && !metadata.at("generateName").is_empty() {
        *metadata.entry("name") = format!("{}x", metadata.at("generateName").text()).into();
    }
    if !resource.info().namespaced {
        metadata.make_map().remove("namespace");
    } else if metadata.at("namespace").is_empty() {
        *metadata.entry("namespace") = "default".into();
    }
    defaults::apply(resource, &mut object);
    if resource == Resource::SERVICES && object.at_path(&["spec", "clusterIP"]).text() == "None" {
        *object.entry_path(&["spec", "clusterIPs"]) = vec![Value::from("None")].into();
    }
    let mut deprecated =
        orrery_validation::profiles::copy_app_armor_annotations(resource, &mut object);
    let mut causes = validate_create(resource, &object);
    // A server fills in these fields before it validates.
    let generated: &[&str] = match resource {
        Resource::JOBS => &["spec.selector", "spec.template.metadata.labels"],
        Resource::SERVICES => &["spec.clusterIPs", "spec.ipFamil", "spec.healthCheckNodePort"],
        _ => &["status"],
    };
    causes.retain(|cause| !generated.iter().any(|field| cause.field.starts_with(field)));
    if causes.is_empty() {
        deprecated.extend(warnings::of(resource, &object));
        return Ok(deprecated);
    }
    let name = object.at("metadata").at("name").text();
    Err(Status::invalid(resource, name, causes.into_iter().collect()))
}
