//! The faults of the application, with which the "Break something" menu begins.
//!
//! Each is a kubectl command whose mark stays in the cluster. The repairs are found from these
//! marks, so they are also right after a rewind and in a shared session.

use smol_str::format_smolstr;

use crate::actions::{MenuGroup, MenuItem};
use crate::operations::{drain_command, set_image_command};
use orrery_i18n::app_faults::{CRASH_CODE, CRASH_KEY};
use orrery_i18n::{Lang, Message, app_faults as texts};
use orrery_view::object::ObjectView;
use orrery_view::picture::Picture;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::subject::ObjectId;

/// A bad image is the good one behind this prefix. A made-up tag of an unknown image would pull.
const BAD_REGISTRY: &str = "missing.example.com/";
const TARGETS_MAX: usize = 100;

/// Returns a group for each kind of fault that has targets, with an item for each target.
///
/// A large cluster gets no crash or bad image: its picture lacks pods, and its kubelets may be
/// stand-ins, which run no programs.
pub fn faults(picture: &Picture, is_large: bool, lang: Lang) -> Vec<MenuGroup> {
    let item =
        |label: Message, command: String| MenuItem::run(label.brief(lang), command).harmful();
    let mut deletions = Vec::new();
    let mut crashes = Vec::new();
    let mut images = Vec::new();
    for workload in workloads(picture) {
        let id = &workload.id;
        let name = name_of(picture, id);
        let mut pods = pods_of(picture, id);
        let ready = pods.iter().find(|pod| pod.look == PodDisplayState::Ready);
        let Some(&victim) = ready.or(pods.first()) else { continue };
        deletions.push(item(texts::delete_pod(&name), delete_command(id, &[victim])));
        if is_large {
            continue;
        }
        pods.retain(|pod| !pod.is_made_to_crash);
        if !pods.is_empty() {
            let targets = pod_arguments(id, &pods);
            let command =
                format!("kubectl annotate {targets} --overwrite {CRASH_KEY}={CRASH_CODE}");
            crashes.push(item(texts::crash(&name), command));
        }
        if let Some((container, image)) = workload.containers.first()
            && !image.starts_with(BAD_REGISTRY)
        {
            let bad = [(container.clone(), format_smolstr!("{BAD_REGISTRY}{image}"))];
            images.push(item(texts::bad_image(&name), set_image_command(id, &bad)));
        }
    }
    let mut drains = Vec::new();
    for node in picture.workers.values().filter(|node| !node.cordoned).take(TARGETS_MAX) {
        let is_here = |pod: &PodView| !pod.is_system() && pod.node.as_ref() == Some(&node.name);
        if picture.pods.values().any(is_here) {
            // A drain that a budget blocks must give the terminal back.
            let command = drain_command(&node.name) + " --timeout=2m";
            drains.push(item(texts::drain(&node.name), command));
        }
    }
    let groups = [
        MenuGroup::new(texts::DELETE_POD[lang], deletions),
        MenuGroup::new(texts::CRASH[lang], crashes),
        MenuGroup::new(texts::BAD_IMAGE[lang], images),
        MenuGroup::new(texts::DRAIN[lang], drains),
    ];
    groups.into_iter().flatten().collect()
}

/// Returns the items that undo the faults in effect. A deleted pod is replaced by its controller.
pub fn repairs(picture: &Picture, lang: Lang) -> Option<MenuGroup> {
    let mut items = Vec::new();
    let mut add = |label: Message, command| items.push(MenuItem::run(label.brief(lang), command));
    for workload in workloads(picture) {
        let id = &workload.id;
        let name = name_of(picture, id);
        let mut crashing = pods_of(picture, id);
        crashing.retain(|pod| pod.is_made_to_crash);
        if !crashing.is_empty() {
            // Removing the annotation would leave a back-off of up to five minutes.
            add(texts::replace_pods(&name), delete_command(id, &crashing));
        }
        if let Some(command) = restore_command(picture, workload) {
            add(texts::restore_image(&name), command);
        }
    }
    for node in picture.workers.values().filter(|node| node.cordoned).take(TARGETS_MAX) {
        add(texts::uncordon(&node.name), format!("kubectl uncordon {}", node.name));
    }
    MenuGroup::new(texts::REPAIR[lang], items)
}

/// Returns the command that takes a bad image back, if the workload has one.
fn restore_command(picture: &Picture, workload: &ObjectView) -> Option<String> {
    let id = &workload.id;
    let (container, image) = workload.containers.first()?;
    let good = image.strip_prefix(BAD_REGISTRY)?;
    let command = set_image_command(id, &[(container.clone(), good.into())]);
    // A StatefulSet waits forever for a pod that never became ready.
    let mut stuck = pods_of(picture, id);
    stuck.retain(|pod| pod.look != PodDisplayState::Ready);
    if id.kind == "StatefulSet" && !stuck.is_empty() {
        return Some(format!("{command} && {}", delete_command(id, &stuck)));
    }
    Some(command)
}

/// Returns the user's workloads that replace a lost pod.
fn workloads(picture: &Picture) -> impl Iterator<Item = &ObjectView> {
    let is_revision = |it: &ObjectView| it.id.kind == "ReplicaSet" && it.owner.is_some();
    let all = picture.objects.values().filter(|it| it.ready.is_some() && !it.id.is_system());
    all.filter(move |it| !is_revision(it)).take(TARGETS_MAX)
}

/// Returns the name of a workload, with its namespace if another has the same name.
fn name_of(picture: &Picture, id: &ObjectId) -> String {
    if workloads(picture).any(|it| it.id.name == id.name && it.id.namespace != id.namespace) {
        return format!("{}/{}", id.namespace, id.name);
    }
    id.name.to_string()
}

fn pods_of<'a>(picture: &'a Picture, workload: &ObjectId) -> Vec<&'a PodView> {
    let owned = picture.pods.values().filter(|pod| pod.owner.id == *workload);
    owned.filter(|pod| pod.look != PodDisplayState::Terminating).collect()
}

fn pod_arguments(workload: &ObjectId, pods: &[&PodView]) -> String {
    let names: Vec<&str> = pods.iter().map(|pod| pod.name.as_str()).collect();
    format!("pod {}{}", names.join(" "), workload.namespace_flag())
}

fn delete_command(workload: &ObjectId, pods: &[&PodView]) -> String {
    format!("kubectl delete {} --wait=false", pod_arguments(workload, pods))
}
