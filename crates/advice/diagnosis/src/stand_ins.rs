//! Stand-ins for a volume that cannot be mounted, and for a program that a placeholder stops.

use orrery_api::types::Pod;
use orrery_api::{Fields, Object, Resource, Value, volumes};
use orrery_app::{Template, template_path};
use orrery_lang::Texts;

use super::container::PodContainer;
use super::{Context, Diagnosis, Remedy, local_image, missing_images, placeholders, shell, texts};

/// Diagnoses the volume that the kubelet names, by its own name or its PersistentVolume's.
pub(crate) fn volume(
    ctx: Context<'_>,
    object: &Object,
    named: &str,
    found: Diagnosis,
) -> Diagnosis {
    let Some((name, source)) = source_of(ctx, object, named) else { return found };
    let found = match (volumes::unsimulated_source(&source), source.at("nfs").at("server").as_str())
    {
        (Some(kind), _) => ctx.diagnosis(texts::unsimulated_volume(name, kind)).limit(),
        (_, Some(server)) if ctx.cluster.machine_called(server).is_some() => {
            ctx.diagnosis(texts::nfs_refused(name, server))
        }
        (_, Some(server)) => ctx.diagnosis(texts::no_nfs_server(name, server)),
        _ => match node_without_driver(ctx, object, &source) {
            Some(node) => ctx.diagnosis(texts::no_csi_driver(named, node)),
            None => found,
        },
    };
    found.remedy(empty_dir(ctx, object, name))
}

/// Returns a pod's node, if the CSI driver of a volume has not registered there.
fn node_without_driver<'a>(ctx: Context<'_>, pod: &'a Object, source: &Value) -> Option<&'a str> {
    let driver = source.at("csi").at("driver").as_str()?;
    let node = pod.get::<Pod>()?.spec.node_name.as_str();
    let registered =
        ctx.get(Resource::CSINODES, "", node).map(Object::to_value).unwrap_or_default();
    let mut drivers = registered.at("spec").at("drivers").items().iter();
    drivers.all(|it| it.at("name").text() != driver).then_some(node)
}

/// Diagnoses a volume whose path is not on the node, and offers to create a missing directory.
pub(crate) fn host_path(ctx: Context<'_>, object: &Object, named: &str, node: &str) -> Diagnosis {
    let line = source_of(ctx, object, named).and_then(|(_, source)| {
        let is_directory = source.at("hostPath").at("type").text() == "Directory";
        let kind = if is_directory { "hostPath" } else { "local" };
        let path = source.at(kind).at("path").as_str().filter(|it| it.starts_with('/'))?;
        let command = format!("sudo mkdir -p {}", shell::word(path));
        Some(format!("ssh {node} {}", shell::word(&command)))
    });
    let remedy = line.and_then(|it| ctx.run(texts::CREATE_DIRECTORY, it));
    ctx.diagnosis(texts::host_path(named, node)).remedy(remedy)
}

/// Returns the pod's name for the volume that the kubelet names, with the spec of its
/// PersistentVolume or else its own.
fn source_of<'a>(ctx: Context<'_>, pod: &'a Object, named: &str) -> Option<(&'a str, Value)> {
    let bound = |volume: &Value| {
        let claim = volumes::claim_of(pod.name(), volume)?;
        let claim = ctx.get(Resource::PERSISTENTVOLUMECLAIMS, pod.namespace(), &claim)?;
        ctx.get(Resource::PERSISTENTVOLUMES, "", volumes::bound_volume(claim)?.name())
    };
    pod.get::<Pod>()?.spec.volumes.iter().find_map(|volume| {
        let name = volume.at("name").text();
        match bound(volume) {
            Some(bound) => (bound.name() == named).then(|| (name, bound.part("spec").clone())),
            None => (name == named).then(|| (name, volume.clone())),
        }
    })
}

fn empty_dir(ctx: Context<'_>, pod: &Object, name: &str) -> Option<(String, Remedy)> {
    let owner = ctx.top_owner(pod);
    let template = Template::of(owner)?;
    let at = template.spec.volumes.iter().position(|it| it.at("name").text() == name)?;
    let start = template_path(owner.resource().info().kind).join(".");
    let path = format!("{start}.spec.volumes[{at}]");
    let volume = Value::map([("emptyDir", Fields::new().into()), ("name", name.into())]);
    let line = shell::patch_fields(owner, "replace", vec![(path, volume)]);
    change_template(ctx, pod, texts::USE_EMPTY_DIR, line)
}

/// Diagnoses an exit of a container that reads a ConfigMap or a Secret without real values.
pub(crate) fn program(ctx: Context<'_>, it: PodContainer<'_>, code: i32) -> Option<Diagnosis> {
    let mut spec = it.object.to_value().at("spec").clone();
    let own = orrery_api::Codec::dump(it.spec);
    let is_mounted = |volume: &&Value| {
        it.spec.volume_mounts.iter().any(|mount| mount.at("name") == volume.at("name"))
    };
    *spec.entry("volumes") = it.pod.spec.volumes.iter().filter(is_mounted).cloned().collect();
    *spec.entry("containers") = vec![own].into();
    *spec.entry("initContainers") = Value::Null;
    let named = placeholders::read_by(ctx, it.object.namespace(), &spec)?;
    let fault = texts::exit_with_placeholder(it.noun(ctx), &it.spec.name, code, &named);

    let owner = ctx.top_owner(it.object);
    let container = Value::map([
        ("args", Value::Null),
        ("command", Value::Null),
        ("image", missing_images::stand_in("stand-in").into()),
        ("name", it.spec.name.clone().into()),
    ]);
    let patch = local_image::patch_flag(owner.resource().info().kind, it.list(), container);
    let line = shell::kubectl("patch", owner, &patch);
    let remedy = change_template(ctx, it.object, texts::USE_STAND_IN_PROGRAM, line);
    Some(ctx.diagnosis(fault).remedy(remedy))
}

/// Returns the remedy that changes the template of a pod's workload, if that replaces the pod.
fn change_template(
    ctx: Context<'_>,
    pod: &Object,
    label: Texts,
    line: String,
) -> Option<(String, Remedy)> {
    match ctx.top_owner(pod).resource() {
        Resource::DEPLOYMENTS | Resource::DAEMONSETS => ctx.run(label, line),
        // A StatefulSet does not replace a pod that is not ready.
        Resource::STATEFULSETS => {
            ctx.run(label, format!("{line} && {}", shell::kubectl("delete", pod, "--wait=false")))
        }
        _ => None,
    }
}
