//! The everyday kubectl operations on a workload or a node, which its menu and its details offer.

use smol_str::SmolStr;

use crate::actions::{MenuAction, MenuItem, power_item};
use orrery_i18n::Lang;
use orrery_view::node::WorkerView;
use orrery_view::object::ObjectView;
use orrery_view::picture::Picture;
use orrery_view::subject::{ObjectId, Subject};

/// Returns the operations that the details of `subject` show as buttons.
pub fn of(picture: &Picture, subject: &Subject, lang: Lang) -> Vec<MenuItem> {
    let Subject::Object(id) = subject else { return Vec::new() };
    match picture.workers.get(&id.name).filter(|_| id.kind == "Node") {
        Some(node) => {
            [of_node(node, lang), vec![power_item(&node.name, node.power, false, lang)]].concat()
        }
        None => picture.objects.get(id).map(|it| of_workload(it, lang)).unwrap_or_default(),
    }
}

/// Returns the command line that sets the images of containers, given by name.
pub fn set_image_command(id: &ObjectId, images: &[(SmolStr, SmolStr)]) -> String {
    let pair = |(name, image): &(SmolStr, SmolStr)| match image
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-_./:@".contains(c))
    {
        true => format!(" {name}={image}"),
        false => format!(" {name}='{}'", image.replace('\'', "'\\''")),
    };
    format!(
        "kubectl set image {id}{}{}",
        images.iter().map(pair).collect::<String>(),
        id.namespace_flag()
    )
}

pub(crate) fn of_workload(object: &ObjectView, lang: Lang) -> Vec<MenuItem> {
    let id = &object.id;
    let item = |label: &str, verb: &str, rest: &str| {
        MenuItem::run(label, format!("kubectl {verb} {id}{rest}{}", id.namespace_flag()))
    };
    let mut items = Vec::new();
    if object.can_scale() {
        let act =
            MenuAction::AskReplicas(id.clone(), object.ready.map_or(0, |(_, desired)| desired));
        items.push(MenuItem { act, ..item(lang.action_scale(), "scale", " --replicas=…") });
    }
    if let Some((container, _)) = object.containers.first() {
        let act = MenuAction::AskImages(id.clone(), object.containers.clone());
        items.extend([
            item(lang.action_rollout_restart(), "rollout restart", ""),
            MenuItem {
                act,
                ..item(lang.action_set_image(), "set image", &format!(" {container}=…"))
            },
            item(lang.action_rollout_undo(), "rollout undo", ""),
        ]);
    }
    items
}

pub(crate) fn of_node(node: &WorkerView, lang: Lang) -> Vec<MenuItem> {
    let name = &node.name;
    let cordon = match node.cordoned {
        true => MenuItem::run(lang.action_uncordon(), format!("kubectl uncordon {name}")),
        false => MenuItem::run(lang.action_cordon(), format!("kubectl cordon {name}")),
    };
    vec![cordon, MenuItem::run(lang.action_drain(), drain_command(name))]
}

pub(crate) fn drain_command(node: &str) -> String {
    format!("kubectl drain {node} --ignore-daemonsets --delete-emptydir-data")
}
