//! The everyday kubectl operations on a workload or a node, which its menu and its details offer.

use smol_str::SmolStr;

use crate::actions::{MenuAction, MenuItem, power_item, process_action};
use orrery_i18n::{Lang, cluster, operations};
use orrery_view::node::WorkerView;
use orrery_view::object::ObjectView;
use orrery_view::picture::Picture;
use orrery_view::subject::{Location, ObjectId, Part, Subject};

/// Returns the operations that the details of `subject` show as buttons.
pub fn of(picture: &Picture, subject: &Subject, lang: Lang) -> Vec<MenuItem> {
    match subject {
        Subject::Object(id) if id.kind == "Node" => of_host(picture, &id.name, lang),
        Subject::Object(id) => {
            picture.objects.get(id).map(|it| of_workload(it, lang)).unwrap_or_default()
        }
        Subject::Place(Location::Part(host, Part::Host)) => of_host(picture, host, lang),
        Subject::Place(Location::Part(host, part)) => {
            Vec::from_iter(process_action(picture, host, *part, lang))
        }
        _ => Vec::new(),
    }
}

fn of_host(picture: &Picture, name: &SmolStr, lang: Lang) -> Vec<MenuItem> {
    let worker = picture.workers.get(name);
    let power = worker.map(|it| it.power).or(picture.masters.get(name).map(|it| it.power));
    let mut items = worker.map(|it| of_node(it, lang)).unwrap_or_default();
    items.extend(power.map(|power| power_item(name, power, false, lang)));
    items
}

/// Returns another version of a web server of the examples, and one that does not exist.
pub fn images_to_try(image: &str) -> Option<[SmolStr; 2]> {
    let name = image.split(':').next()?;
    let versions = match name {
        "httpd" => ["httpd:2.4.62-alpine", "httpd:2.4.63-alpine"],
        "nginx" => ["nginx:1.28", "nginx:1.29"],
        _ => return None,
    };
    let other = versions.into_iter().find(|it| *it != image)?;
    Some([other.into(), format!("{name}:nope").into()])
}

/// Returns the command line that sets the images of containers, given by name.
pub fn set_image_command(id: &ObjectId, images: &[(SmolStr, SmolStr)]) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./:@".contains(c);
    let pair = |(name, image): &(SmolStr, SmolStr)| match image.chars().all(is_plain) {
        true => format!(" {name}={image}"),
        false => format!(" {name}='{}'", image.replace('\'', "'\\''")),
    };
    let pairs: String = images.iter().map(pair).collect();
    format!("kubectl set image {id}{pairs}{}", id.namespace_flag())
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
        items.push(MenuItem {
            act, ..item(cluster::ACTION_SCALE[lang], "scale", " --replicas=…")
        });
    }
    if let Some((container, _)) = object.containers.first() {
        let act = MenuAction::AskImages(id.clone(), object.containers.clone());
        items.extend([
            MenuItem {
                act,
                ..item(operations::ACTION_SET_IMAGE[lang], "set image", &format!(" {container}=…"))
            },
            item(operations::ACTION_ROLLOUT_UNDO[lang], "rollout undo", ""),
            item(operations::ACTION_ROLLOUT_RESTART[lang], "rollout restart", ""),
        ]);
    }
    items
}

pub(crate) fn of_node(node: &WorkerView, lang: Lang) -> Vec<MenuItem> {
    let name = &node.name;
    let cordon = match node.cordoned {
        true => {
            MenuItem::run(operations::ACTION_UNCORDON[lang], format!("kubectl uncordon {name}"))
        }
        false => MenuItem::run(operations::ACTION_CORDON[lang], format!("kubectl cordon {name}")),
    };
    vec![cordon, MenuItem::run(operations::ACTION_DRAIN[lang], drain_command(name))]
}

pub(crate) fn drain_command(node: &str) -> String {
    format!("kubectl drain {node} --ignore-daemonsets --delete-emptydir-data")
}
