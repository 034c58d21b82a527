//! Action menus: the operations that a user can perform on a subject.
//!
//! Every item shows the equivalent command on a real cluster. An item that `kubectl` can perform
//! runs exactly that command in the terminal.

use smol_str::{SmolStr, format_smolstr};

use crate::intent::Intent;
use crate::operations;
use orrery_i18n::{Lang, cluster, dashboards, overview};
use orrery_view::compare::{SubjectState, part_state};
use orrery_view::document::NewCluster;
use orrery_view::node::{ComponentState, MasterView, NodeComponents, Power, WorkerView};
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

impl MenuGroup {
    /// Returns a group, unless it would be empty.
    pub(crate) fn new(title: &str, items: impl IntoIterator<Item = MenuItem>) -> Option<Self> {
        let hands = Vec::from_iter(items);
        (!hands.is_empty()).then(|| Self { title: title.to_owned(), hands })
    }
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
    match subject {
        Subject::Object(id) if id.kind == "Pod" => {
            let mut pods = picture.pods.values();
            let pod = pods.find(|pod| pod.name == id.name && pod.namespace == id.namespace);
            pod.map(|pod| pod_actions(picture, pod, lang)).unwrap_or_default()
        }
        Subject::Object(id) if id.kind == "Node" => node_actions(picture, &id.name, lang),
        Subject::Place(Location::Part(host, Part::Host)) => node_actions(picture, host, lang),
        Subject::Object(id) => {
            Vec::from_iter(picture.objects.get(id).and_then(|it| object_actions(it, lang)))
        }
        Subject::Place(Location::Part(host, part)) => {
            let process = MenuGroup::new("", process_action(picture, host, *part, lang));
            let [power, links] = host_actions(picture, host, lang);
            menu([process, power, links])
        }
        _ => Vec::new(),
    }
}

fn menu<const N: usize>(groups: [Option<MenuGroup>; N]) -> Vec<MenuGroup> {
    groups.into_iter().flatten().collect()
}

/// Returns the faults of machines in the "Break something" menu. Those of `app_faults` come first.
pub fn break_menu(picture: &Picture, lang: Lang) -> Vec<MenuGroup> {
    let workers = picture.workers.values().take(6);
    let items = workers.map(|worker| power_item(&worker.name, worker.power, false, lang));
    let nodes = MenuGroup::new(cluster::MENU_NODES[lang], items);
    fault_groups(nodes, picture, !picture.workers.is_empty(), is_broken(picture), lang)
}

pub(crate) fn power_item(name: &SmolStr, power: Power, is_leader: bool, lang: Lang) -> MenuItem {
    match power {
        Power::Off => start(name, lang),
        _ if is_leader => stop(cluster::action_stop_leader(name).plain(lang), name),
        _ => stop(cluster::action_stop(name).plain(lang), name),
    }
}

/// Returns `first`, then the groups that every "Break something" menu has.
fn fault_groups(
    first: Option<MenuGroup>,
    picture: &Picture,
    has_drills: bool,
    can_heal: bool,
    lang: Lang,
) -> Vec<MenuGroup> {
    let drill = has_drills.then(|| MenuItem {
        act: MenuAction::Send(Intent::Drill("any".into())),
        ..MenuItem::run(dashboards::DRILL_START[lang], String::new())
    });
    let power = |it: &MasterView| power_item(&it.name, it.power, it.leads(), lang);
    menu([
        first,
        MenuGroup::new(cluster::MENU_MASTERS[lang], picture.masters.values().map(power)),
        MenuGroup::new(cluster::MENU_LINKS[lang], master_links(picture, lang)),
        MenuGroup::new(dashboards::DRILL_MENU[lang], drill),
        MenuGroup::new("", can_heal.then(|| heal_all(lang))),
    ])
}

/// Returns the "Break something" menu of a large cluster, which can also lose a zone.
pub fn large_break_menu(picture: &Picture, overview: &Overview, lang: Lang) -> Vec<MenuGroup> {
    let power = |zone: &Zone| {
        let target = format_smolstr!("zone/{}", zone.name);
        let item = match zone.cells.iter().all(|cell| cell.is_off) {
            true => MenuItem {
                label: cluster::action_start(&zone.name).plain(lang),
                ..start(&target, lang)
            },
            false => stop(cluster::action_stop(&zone.name).plain(lang), &target),
        };
        MenuItem { command: String::new(), ..item }
    };
    let zones = overview.zones.iter().filter(|zone| !zone.name.is_empty());
    let items = zones.take(NewCluster::ZONES_MAX.into()).map(power);
    // A node is stopped from its card, and a drill needs a full kubelet.
    let zones = MenuGroup::new(overview::MENU_ZONES[lang], items);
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
    let hint = cluster::ACTION_HEAL_ALL_HINT[lang].to_string();
    MenuItem::fault(cluster::ACTION_HEAL_ALL[lang].to_string(), hint, Fault::HealAll)
}

fn pod_actions(picture: &Picture, pod: &PodView, lang: Lang) -> Vec<MenuGroup> {
    let command = format!("kubectl delete pod {}{}", pod.name, pod.object().namespace_flag());
    let delete = MenuItem::run(cluster::ACTION_DELETE_POD[lang], command).harmful();
    let owner = picture.objects.get(&pod.owner.id).into_iter();
    let of_owner = owner.flat_map(|owner| operations::of_workload(owner, lang));
    menu([MenuGroup::new("", [delete]), MenuGroup::new(&pod.owner.id.slash(), of_owner)])
}

fn object_actions(object: &ObjectView, lang: Lang) -> Option<MenuGroup> {
    let id = &object.id;
    let mut items = operations::of_workload(object, lang);
    let command = format!("kubectl delete {id}{}", id.namespace_flag());
    items.push(MenuItem::run(cluster::ACTION_DELETE[lang], command).harmful());
    MenuGroup::new("", items)
}

/// Returns the actions of a host, and of a worker's components, which a small map does not show.
fn node_actions(picture: &Picture, name: &SmolStr, lang: Lang) -> Vec<MenuGroup> {
    let worker = picture.workers.get(name);
    let scheduling = worker.and_then(|it| MenuGroup::new("", operations::of_node(it, lang)));
    let parts = Part::WORKER.into_iter().filter_map(|part| worker_action(worker?, part, lang));
    let [power, links] = host_actions(picture, name, lang);
    menu([scheduling, power, MenuGroup::new(cluster::MENU_COMPONENTS[lang], parts), links])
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
    let name = components.name(part);
    let location = Location::part(host, part);
    let (label, verb, signal, fault) = match starts {
        true => {
            (cluster::action_start(&name).plain(lang), "start", "CONT", Fault::StartPart(location))
        }
        false => {
            (cluster::action_stop(&name).plain(lang), "stop", "STOP", Fault::StopPart(location))
        }
    };
    let command = match part {
        // The kubelet would restart a kube-proxy that exited.
        Part::Proxy => format!("ssh {host} sudo pkill -{signal} {name}"),
        _ => format!("ssh {host} sudo systemctl {verb} {name}"),
    };
    Some(MenuItem { harmful: !starts, ..MenuItem::fault(label, command, fault) })
}

/// Returns the actions on a host's power, and those on its links.
fn host_actions(picture: &Picture, name: &SmolStr, lang: Lang) -> [Option<MenuGroup>; 2] {
    let worker = picture.workers.get(name).map(|worker| worker.power);
    let master = picture.masters.get(name).map(|master| master.power);
    let Some(power) = worker.or(master) else {
        return [None, None];
    };
    let items = match power {
        Power::Off => vec![start(name, lang)],
        Power::On | Power::Starting => {
            let command = format!("ssh {name} sudo reboot");
            let fault = Fault::RestartHost(name.clone());
            vec![
                MenuItem::fault(cluster::action_restart(name).plain(lang), command, fault),
                stop(cluster::action_stop(name).plain(lang), name),
                MenuItem::run(dashboards::action_log_in(name).plain(lang), format!("ssh {name}")),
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
        cluster::action_isolate(name).plain(lang),
        if is_stand_in { String::new() } else { format!("ssh {name} sudo ip link set eth0 down") },
        Fault::Isolate(name.clone()),
    );
    let links = links.chain(std::iter::once(isolate.harmful()));
    [MenuGroup::new("", items), MenuGroup::new(cluster::MENU_LINKS[lang], links)]
}

/// Returns the item that stops a component, or starts it if it is down.
pub(crate) fn process_action(
    picture: &Picture,
    host: &SmolStr,
    part: Part,
    lang: Lang,
) -> Option<MenuItem> {
    if let Some(worker) = picture.workers.get(host) {
        return worker_action(worker, part, lang).filter(|_| Part::WORKER.contains(&part));
    }
    let master = picture.masters.get(host).filter(|master| master.power == Power::On)?;
    if !Part::MASTER.contains(&part) {
        return None;
    }
    let location = Location::part(host, part);
    let name = location.label();
    let program = part.program();
    let manifest = format!("{program}.yaml /etc/kubernetes");
    Some(if part_state(master, part) != SubjectState::Down {
        let command = format!("ssh {host} sudo mv /etc/kubernetes/manifests/{manifest}/");
        MenuItem::fault(cluster::action_stop(&name).plain(lang), command, Fault::StopPart(location))
            .harmful()
    } else {
        let command = format!("ssh {host} sudo mv /etc/kubernetes/{manifest}/manifests/");
        MenuItem::fault(
            cluster::action_start(&name).plain(lang),
            command,
            Fault::StartPart(location),
        )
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
    let command = power_command(name, false);
    MenuItem::fault(label, command, Fault::StopHost(name.clone())).harmful()
}

/// Returns the line that switches a machine on, or cuts its power.
pub fn power_command(name: &str, is_on: bool) -> String {
    format!("virsh {} {name}", if is_on { "start" } else { "destroy" })
}

fn start(name: &SmolStr, lang: Lang) -> MenuItem {
    let command = power_command(name, true);
    MenuItem::fault(
        cluster::action_start(name).plain(lang),
        command,
        Fault::StartHost(name.clone()),
    )
}

/// Returns the item that cuts a link, or reconnects it if it is cut.
fn link(picture: &Picture, one: &SmolStr, other: &SmolStr, lang: Lang) -> MenuItem {
    let cut = picture.cuts.contains(&Cut::between(one, other));
    let verb = if cut { "-D" } else { "-I" };
    let command = format!("ssh {one} sudo iptables {verb} INPUT -s {other} -j DROP");
    let one = one.clone();
    let other = other.clone();
    if cut {
        let label = cluster::action_heal(&one, &other).plain(lang);
        MenuItem::fault(label, command, Fault::HealLink(one, other))
    } else {
        let label = cluster::action_cut(&one, &other).plain(lang);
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
        assert_eq!(commands(&node)[3], "virsh destroy node-1");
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
