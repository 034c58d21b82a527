//! Action menus: the operations that a user can perform on a subject.
//!
//! Every item shows the equivalent command on a real cluster. An item that `kubectl` can perform
//! runs exactly that command in the terminal.

use smol_str::{SmolStr, format_smolstr};

use crate::intent::Intent;
use crate::operations;
use orrery_i18n::Lang;
use orrery_view::document::NewCluster;
use orrery_view::node::{ComponentState, NodeComponents, Power, WorkerView};
use orrery_view::object::ObjectView;
use orrery_view::overview::{Overview, Zone};
use orrery_view::picture::{Cut, Picture};
use orrery_view::pod::PodView;
use orrery_view::story::Fault;
use orrery_view::subject::{Location, ObjectId, Part, Subject};

/// The effect of choosing a menu item.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MenuAction {
    /// Sends this intent.
    Send(Intent),
    /// Turns to the object's Replicas slider; holds the current count.
    AskReplicas(ObjectId, u32),
    /// Prompts for the images of the workload's containers; holds their names and present images.
    AskImages(ObjectId, Vec<(SmolStr, SmolStr)>),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MenuItem {
    pub label: String,
    /// The equivalent command line; empty if there is none.
    pub command: String,
    /// Whether the action is destructive.
    pub harmful: bool,
    pub act: MenuAction,
}

/// A group of menu items.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MenuGroup {
    /// May be empty.
    pub title: String,
    /// The items; never empty.
    pub hands: Vec<MenuItem>,
}

impl MenuItem {
    pub(crate) fn run(label: impl Into<String>, command: String) -> Self {
        Self {
            label: label.into(),
            act: MenuAction::Send(Intent::Run(command.clone())),
            command,
            harmful: false,
        }
    }

    fn fault(label: String, command: String, fault: Fault) -> Self {
        Self { label, command, harmful: false, act: MenuAction::Send(Intent::Fault(fault)) }
    }

    pub(crate) const fn harmful(mut self) -> Self {
        self.harmful = true;
        self
    }
}

/// Returns the command line that scales `id` to `replicas`.
pub fn scale_command(id: &ObjectId, replicas: u32) -> String {
    format!("kubectl scale {id} --replicas={replicas}{}", id.namespace_flag())
}

/// Returns the action menu of `subject`; empty if `picture` does not contain it.
pub fn actions_for(picture: &Picture, subject: &Subject, lang: Lang) -> Vec<MenuGroup> {
    let groups = match subject {
        Subject::Object(id) if id.kind == "Pod" => {
            let pods = picture.pods.values();
            let mut found = pods.filter(|pod| pod.name == id.name && pod.namespace == id.namespace);
            found.next().map(|pod| {
                let owner = picture.objects.get(&pod.owner.id).into_iter();
                let hands = owner.flat_map(|owner| operations::of_workload(owner, lang)).collect();
                vec![pod_actions(pod, lang), MenuGroup { title: pod.owner.id.slash(), hands }]
            })
        }
        Subject::Object(id) if id.kind == "Node" => Some(node_actions(picture, &id.name, lang)),
        Subject::Place(Location::Part(host, Part::Host)) => Some(node_actions(picture, host, lang)),
        Subject::Object(id) => {
            (picture.objects.get(id)).map(|view| vec![object_actions(view, lang)])
        }
        Subject::Place(location @ Location::Part(host, part)) => {
            let process = process_action(picture, location, host, *part, lang);
            let process_group =
                MenuGroup { title: String::new(), hands: process.into_iter().collect() };
            Some(std::iter::once(process_group).chain(host_actions(picture, host, lang)).collect())
        }
        Subject::Place(_)
        | Subject::Message(_)
        | Subject::Command(_)
        | Subject::Request(_)
        | Subject::Failure(_)
        | Subject::Degraded
        | Subject::Script => None,
    };
    let groups = groups.unwrap_or_default();
    groups.into_iter().filter(|group| !group.hands.is_empty()).collect()
}

/// Returns the faults of machines in the "Break something" menu. Those of `app_faults` come first.
pub fn break_menu(picture: &Picture, lang: Lang) -> Vec<MenuGroup> {
    let workers = picture.workers.values().take(6);
    let hands = workers.map(|worker| power_item(&worker.name, worker.power, false, lang)).collect();
    let nodes = MenuGroup { title: lang.menu_nodes().to_string(), hands };
    fault_groups(nodes, picture, !picture.workers.is_empty(), is_broken(picture), lang)
}

pub(crate) fn power_item(name: &SmolStr, power: Power, is_leader: bool, lang: Lang) -> MenuItem {
    match power {
        Power::Off => start(name, lang),
        _ if is_leader => stop(lang.action_stop_leader(name), name),
        _ => stop(lang.action_stop(name), name),
    }
}

/// Returns `first`, then the groups that every "Break something" menu has.
fn fault_groups(
    first: MenuGroup,
    picture: &Picture,
    has_drills: bool,
    can_heal: bool,
    lang: Lang,
) -> Vec<MenuGroup> {
    let drill = has_drills.then(|| MenuItem {
        act: MenuAction::Send(Intent::Drill("any".into())),
        ..MenuItem::run(lang.drill_start(), String::new())
    });
    let masters = picture.masters.values();
    let groups = [
        first,
        MenuGroup {
            title: lang.menu_masters().to_string(),
            hands: masters.map(|it| power_item(&it.name, it.power, it.leads(), lang)).collect(),
        },
        MenuGroup { title: lang.menu_links().to_string(), hands: master_links(picture, lang) },
        MenuGroup { title: lang.drill_menu().to_string(), hands: drill.into_iter().collect() },
        MenuGroup {
            title: String::new(),
            hands: can_heal.then(|| heal_all(lang)).into_iter().collect(),
        },
    ];
    groups.into_iter().filter(|group| !group.hands.is_empty()).collect()
}

/// Returns the "Break something" menu of a large cluster, which can also lose a zone.
pub fn large_break_menu(picture: &Picture, overview: &Overview, lang: Lang) -> Vec<MenuGroup> {
    let power = |zone: &Zone| {
        let target = format_smolstr!("zone/{}", zone.name);
        match zone.cells.iter().all(|cell| cell.is_off) {
            true => MenuItem::fault(
                lang.action_start(&zone.name),
                String::new(),
                Fault::StartHost(target),
            ),
            false => MenuItem::fault(
                lang.action_stop(&zone.name),
                String::new(),
                Fault::StopHost(target),
            )
            .harmful(),
        }
    };
    let zones = overview.zones.iter().filter(|zone| !zone.name.is_empty());
    let hands = zones.take(NewCluster::ZONES_MAX.into()).map(power).collect();
    // A node is stopped from its card, and a drill needs a full kubelet.
    let zones = MenuGroup { title: lang.menu_zones().into(), hands };
    let is_off = overview.zones.iter().flat_map(|zone| &zone.cells).any(|cell| cell.is_off);
    fault_groups(zones, picture, !overview.has_stand_ins, is_broken(picture) || is_off, lang)
}

/// Returns whether a link is cut, a host is powered off or a worker's component is stopped.
pub fn is_broken(picture: &Picture) -> bool {
    let off = |power: Power| power == Power::Off;
    let has_stopped = |worker: &WorkerView| {
        worker.components.as_ref().is_some_and(|it| it.states.contains(&ComponentState::Stopped))
    };
    !picture.cuts.is_empty()
        || picture.masters.values().any(|master| off(master.power))
        || picture.workers.values().any(|worker| off(worker.power) || has_stopped(worker))
}

fn heal_all(lang: Lang) -> MenuItem {
    let hint = lang.action_heal_all_hint().to_string();
    MenuItem::fault(lang.action_heal_all().to_string(), hint, Fault::HealAll)
}

fn pod_actions(pod: &PodView, lang: Lang) -> MenuGroup {
    let id = pod.object();
    let command = format!("kubectl delete pod {}{}", pod.name, id.namespace_flag());
    MenuGroup {
        title: String::new(),
        hands: vec![MenuItem::run(lang.action_delete_pod(), command).harmful()],
    }
}

fn object_actions(object: &ObjectView, lang: Lang) -> MenuGroup {
    let id = &object.id;
    let mut items = operations::of_workload(object, lang);
    let command = format!("kubectl delete {id}{}", id.namespace_flag());
    items.push(MenuItem::run(lang.action_delete(), command).harmful());
    MenuGroup { title: String::new(), hands: items }
}

/// Returns the actions of a host, and of a worker's components, which a small map does not show.
fn node_actions(picture: &Picture, name: &SmolStr, lang: Lang) -> Vec<MenuGroup> {
    let mut groups = host_actions(picture, name, lang);
    let action = |part| worker_action(picture.workers.get(name)?, part, lang);
    let hands = Part::WORKER.into_iter().filter_map(action).collect();
    groups.insert(groups.len().min(1), MenuGroup { title: lang.menu_components().into(), hands });
    let hands =
        picture.workers.get(name).map(|it| operations::of_node(it, lang)).unwrap_or_default();
    groups.insert(0, MenuGroup { title: String::new(), hands });
    groups
}

fn worker_action(worker: &WorkerView, part: Part, lang: Lang) -> Option<MenuItem> {
    let components = worker.components.as_ref().filter(|_| worker.power == Power::On)?;
    component_action(&worker.name, components, part, lang)
}

/// Returns the item that stops one of [`Part::WORKER`] on a host that is up, or starts it if it is
/// down.
pub fn component_action(
    host: &str,
    components: &NodeComponents,
    part: Part,
    lang: Lang,
) -> Option<MenuItem> {
    let starts = match components.state(part) {
        ComponentState::NoPod | ComponentState::Hidden => return None,
        state => matches!(state, ComponentState::Stopped | ComponentState::Failed),
    };
    let (name, location) = (components.name(part), Location::part(host, part));
    let (label, verb, signal, fault) = match starts {
        true => (lang.action_start(&name), "start", "CONT", Fault::StartPart(location)),
        false => (lang.action_stop(&name), "stop", "STOP", Fault::StopPart(location)),
    };
    let command = match part {
        // The kubelet would restart a kube-proxy that exited.
        Part::Proxy => format!("ssh {host} sudo pkill -{signal} {name}"),
        _ => format!("ssh {host} sudo systemctl {verb} {name}"),
    };
    Some(MenuItem { harmful: !starts, ..MenuItem::fault(label, command, fault) })
}

fn host_actions(picture: &Picture, name: &SmolStr, lang: Lang) -> Vec<MenuGroup> {
    let worker = picture.workers.get(name).map(|worker| worker.power);
    let master = picture.masters.get(name).map(|master| master.power);
    let Some(power) = worker.or(master) else {
        return Vec::new();
    };
    let items = match power {
        Power::Off => vec![start(name, lang)],
        Power::On | Power::Starting => {
            let command = format!("ssh {name} sudo reboot");
            let fault = Fault::RestartHost(name.clone());
            vec![
                MenuItem::fault(lang.action_restart(name), command, fault),
                stop(lang.action_stop(name), name),
                MenuItem::run(lang.action_log_in(name), format!("ssh {name}")),
            ]
        }
    };
    // A stand-in kubelet has no shell.
    let is_stand_in = picture.workers.get(name).is_some_and(|worker| worker.components.is_none());
    // A worker talks to the load balancer, so its links to single masters are only ever repaired.
    let is_offered =
        |other: &&SmolStr| worker.is_none() || picture.cuts.contains(&Cut::between(name, other));
    let links =
        picture.masters.keys().filter(|other| *other != name && !is_stand_in).filter(is_offered);
    let links = links.map(|other| link(picture, name, other, lang));
    let isolate = MenuItem::fault(
        lang.action_isolate(name),
        if is_stand_in { String::new() } else { format!("ssh {name} sudo ip link set eth0 down") },
        Fault::Isolate(name.clone()),
    );
    let links = links.chain(std::iter::once(isolate.harmful()));
    vec![
        MenuGroup { title: String::new(), hands: items },
        MenuGroup { title: lang.menu_links().to_string(), hands: links.collect() },
    ]
}

/// Returns the item that stops a component, or starts it if it is down.
pub(crate) fn process_action(
    picture: &Picture,
    location: &Location,
    host: &SmolStr,
    part: Part,
    lang: Lang,
) -> Option<MenuItem> {
    if let Some(worker) = picture.workers.get(host) {
        return worker_action(worker, part, lang).filter(|_| Part::WORKER.contains(&part));
    }
    let master = picture.masters.get(host).filter(|master| master.power == Power::On)?;
    let is_running = match part {
        Part::Etcd => master.etcd.is_some(),
        Part::Apiserver => master.apiserver.is_some(),
        Part::Scheduler => master.scheduler.is_some(),
        Part::Controllers => master.controllers.is_some(),
        Part::Kubelet | Part::Runtime | Part::Proxy | Part::Host => return None,
    };
    let (name, program) = (location.label(), part.program());
    let manifest = format!("{program}.yaml /etc/kubernetes");
    Some(if is_running {
        let command = format!("ssh {host} sudo mv /etc/kubernetes/manifests/{manifest}/");
        MenuItem::fault(lang.action_stop(&name), command, Fault::StopPart(location.clone()))
            .harmful()
    } else {
        let command = format!("ssh {host} sudo mv /etc/kubernetes/{manifest}/manifests/");
        MenuItem::fault(lang.action_start(&name), command, Fault::StartPart(location.clone()))
    })
}

fn master_links(picture: &Picture, lang: Lang) -> Vec<MenuItem> {
    let names: Vec<&SmolStr> = picture.masters.keys().collect();
    let mut links = Vec::new();
    for (index, one) in names.iter().enumerate() {
        for other in &names[index + 1..] {
            links.push(link(picture, one, other, lang));
        }
    }
    links.truncate(6);
    links
}

fn stop(label: String, name: &SmolStr) -> MenuItem {
    let command = format!("ssh {name} sudo poweroff");
    MenuItem::fault(label, command, Fault::StopHost(name.clone())).harmful()
}

fn start(name: &SmolStr, lang: Lang) -> MenuItem {
    let command = format!("virsh start {name}");
    MenuItem::fault(lang.action_start(name), command, Fault::StartHost(name.clone()))
}

/// Returns the item that cuts a link, or reconnects it if it is cut.
fn link(picture: &Picture, one: &SmolStr, other: &SmolStr, lang: Lang) -> MenuItem {
    let cut = picture.cuts.contains(&Cut::between(one, other));
    let verb = if cut { "-D" } else { "-I" };
    let command = format!("ssh {one} sudo iptables {verb} INPUT -s {other} -j DROP");
    let (one, other) = (one.clone(), other.clone());
    if cut {
        let label = lang.action_heal(&one, &other);
        MenuItem::fault(label, command, Fault::HealLink(one, other))
    } else {
        let label = lang.action_cut(&one, &other);
        MenuItem::fault(label, command, Fault::CutLink(one, other)).harmful()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::sample;

    fn commands(groups: &[MenuGroup]) -> Vec<&str> {
        let items = groups.iter().flat_map(|group| &group.hands);
        items.map(|item| item.command.as_str()).collect()
    }

    #[test]
    fn every_item_shows_its_command() {
        let picture = sample::teaching();
        let web = ObjectId::new("Deployment", "default", "order-tracking");
        let groups = actions_for(&picture, &web.clone().into(), Lang::En);
        assert_eq!(
            commands(&groups),
            [
                "kubectl scale deployment/order-tracking --replicas=…",
                "kubectl delete deployment/order-tracking"
            ]
        );
        assert_eq!(groups[0].hands[0].act, MenuAction::AskReplicas(web, 6));
        let node = actions_for(&picture, &Subject::node("node-1"), Lang::Ko);
        assert_eq!(commands(&node)[0], "kubectl cordon node-1");
        assert_eq!(commands(&node)[3], "ssh node-1 sudo poweroff");
        assert!(actions_for(&picture, &Subject::node("nope"), Lang::En).is_empty());
    }

    #[test]
    fn break_menu_offers_to_clear_faults() {
        let mut picture = sample::teaching();
        assert!(!is_broken(&picture));
        picture.cuts.push(Cut::between("master-2", "master-1"));
        let broken = break_menu(&picture, Lang::En);
        let labels: Vec<&str> = broken[2].hands.iter().map(|item| item.label.as_str()).collect();
        assert_eq!(labels[0], "Reconnect master-1 – master-2");
        assert_eq!(broken[3].hands[0].act, MenuAction::Send(Intent::Drill("any".into())));
        assert_eq!(broken[4].hands[0].act, MenuAction::Send(Intent::Fault(Fault::HealAll)));
    }
}
