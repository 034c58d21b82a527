//! The machine panels: a host's containers and services, its diagnosed faults, and drill status.

use orrery_api::{Key, Resource};
use orrery_cluster::{Cluster, Engine};
use orrery_kubelet::Kubelet;
use orrery_machines::diagnosis::{Ailment, Finding};
use orrery_machines::tools::{Look, Service, Unit, journal};
use orrery_sim::{HostId, SharedSort};
use orrery_view::intent::Intent;
use orrery_view::manuscript::FileView;
use orrery_view::pod::PodLook;
use orrery_view::sheet::{Block, Cell, Head, Press, runs};
use orrery_view::subject::{ObjectId, Place, Subject};
use orrery_view::words::Lang;

const CONTAINERS_MAX: usize = 30;
const JOURNAL_LINES: usize = 4;

/// Returns the status of the current drill.
pub fn drill(cluster: &Cluster, lang: Lang) -> Option<Vec<Block>> {
    let exercise = cluster.exercise()?;
    let host = exercise.host;
    let does =
        |label: &str, deed: &str| (label.to_owned(), Press::Send(Intent::Drill(deed.into())));
    let head = |look, title: &str, text: &str, buttons| Head {
        look: Some(look),
        title: title.into(),
        text: text.into(),
        buttons,
        ..Head::default()
    };
    let undo = does(lang.drill_undo(), "undo");
    let found = cluster.findings(host).into_iter().find(|it| it.ailment != Ailment::NoEffect);
    Some(vec![Block::Head(match found {
        Some(finding) if exercise.is_revealed => {
            let mut head = told(cluster, host, &finding, lang);
            head.buttons.push(undo);
            head
        }
        Some(_) => head(
            PodLook::Unknown,
            lang.drill_title(),
            lang.drill_hint(),
            vec![does(lang.drill_reveal(), "reveal"), undo],
        ),
        None if cluster.is_well(host) => {
            let buttons = vec![does(lang.drill_again(), "any"), does(lang.close(), "undo")];
            head(PodLook::Ready, &lang.drill_mended(cluster.places().name(host)), "", buttons)
        }
        None => {
            head(PodLook::Waiting, lang.drill_recovers(), lang.drill_recovers_hint(), vec![undo])
        }
    })])
}

/// Returns the fault on the host of a node, component or pod. A drill's fault stays hidden until
/// the user reveals it.
pub fn beneath(cluster: &Cluster, subject: &Subject, lang: Lang) -> Option<Vec<Block>> {
    let (node, program) = match subject {
        Subject::Place(Place::Part(host, part)) => (host.clone(), Some(part.program())),
        Subject::Object(id) if id.kind == "Node" => (id.name.clone(), None),
        Subject::Object(id) if id.kind == "Pod" => {
            let pod =
                cluster.collection(Resource::PODS)?.get(&Key::new(&id.namespace, &id.name))?;
            (pod.field("spec.nodeName")?, Some(id.name.as_str()))
        }
        _ => return None,
    };
    let host = cluster.places().host(&node)?;
    if cluster.exercise().is_some_and(|it| it.host == host && !it.is_revealed) {
        return None;
    }
    // A kubelet or runtime fault affects everything on the host.
    let matters = |it: &&Finding| {
        let is_one_program = it.program == "etcd" || it.program.starts_with("kube-");
        !is_one_program || program.is_none_or(|name| name.starts_with(it.program.as_str()))
    };
    let found = cluster.findings(host);
    let first = found.iter().find(matters)?;
    Some(vec![Block::Card(vec![Block::Head(told(cluster, host, first, lang))])])
}

/// Returns the header for a finding, with a button that opens the offending line.
fn told(cluster: &Cluster, host: HostId, finding: &Finding, lang: Lang) -> Head {
    let machine = cluster.places().name(host);
    let (title, text) = lang.ailment(ailment_view(finding.ailment), &finding.program, machine);
    let open = finding.place.as_ref().and_then(|(path, line)| {
        let name = format!("{machine}:{path}");
        let file =
            FileView { text: cluster.terminal().file(&name)?.to_string(), name: name.into() };
        Some((lang.machine_go_to(path.rsplit('/').next()?, *line), Press::Open(file, *line)))
    });
    let is_harmless = matches!(finding.ailment, Ailment::NoEffect | Ailment::NotJoined);
    let look = Some(if is_harmless { PodLook::Waiting } else { PodLook::Failed });
    Head {
        look,
        title,
        text: text.into(),
        said: format!("{:.400}", finding.said),
        buttons: open.into_iter().collect(),
    }
}

/// Returns the blocks for the host that the user is logged in to.
pub fn visited(cluster: &Cluster, lang: Lang) -> Option<Vec<Block>> {
    let host = cluster.terminal().logged_in()?;
    let name = cluster.places().name(host);
    let mut head = Head { title: lang.machine_logged_in(name), ..Head::default() };
    if cluster.exercise().is_none() {
        if let Some(finding) = cluster.findings(host).first() {
            head = told(cluster, host, finding, lang);
        } else if cluster.is_well(host) {
            (head.look, head.title) = (Some(PodLook::Ready), lang.machine_well(name));
        }
    }
    head.buttons.push(runs(lang.machine_log_out(), "exit"));
    let columns = cluster.look_into(host, |look| {
        let containers = look.kubelet.map(|kubelet| containers(kubelet, look, lang));
        containers.into_iter().chain([services(look, lang)]).collect()
    })?;
    let chain = cluster.kubelet(host).map(|kubelet| runtime(kubelet, lang));
    Some(
        [Block::Head(head), Block::Columns(columns)]
            .into_iter()
            .chain(chain.unwrap_or_default())
            .collect(),
    )
}

fn containers(kubelet: &Kubelet, look: &Look<'_>, lang: Lang) -> Vec<Block> {
    let title = Block::title(lang.machine_containers(), "crictl ps -a");
    if let Some(said) = look.outage(look.about.runtime.socket()) {
        return vec![title, Block::Head(Head { said, ..Head::default() })];
    }
    let mut all: Vec<_> = kubelet.containers_called("").collect();
    all.retain(|(seen, run)| {
        seen.containers().all(|it| it.name != run.name || it.attempt <= run.attempt)
    });
    all.shared_sort_by_key(|(_, run)| (run.is_running(), run.name.clone()));
    let rows = all.iter().take(CONTAINERS_MAX).map(|(seen, run)| {
        let state = match run.exited().map(|ending| ending.code) {
            _ if run.is_running() => Cell::State(PodLook::Ready, "Running".into()),
            Some(0) => Cell::State(PodLook::Succeeded, "Exited".into()),
            Some(_) => Cell::State(PodLook::Failed, "Exited".into()),
            None => Cell::State(PodLook::Waiting, "Created".into()),
        };
        let pod = ObjectId::pod(seen.key().namespace(), seen.key().name());
        vec![Cell::to(&run.name, pod), state, Cell::of(run.attempt)]
    });
    vec![title, Block::table(&["NAME", "STATE", "ATTEMPT"], rows.collect())]
}

fn services(look: &Look<'_>, lang: Lang) -> Vec<Block> {
    let row = |it: &Service| {
        let sign = if it.stopped.is_none() { PodLook::Ready } else { PodLook::Failed };
        vec![Cell::of(it.unit.name()), Cell::State(sign, it.state().0.into())]
    };
    let failing = look.services.iter().find(|it| it.trouble.is_some());
    let unit = failing.or(look.services.last()).map_or(Unit::Kubelet, |it| it.unit);
    let line = |line: &str| {
        let text = line.split_once("]: ").map_or(line, |(_, text)| text);
        let short = format!("{:.220}", text.split_once("] ").map_or(text, |(_, text)| text));
        let cell = if text.starts_with('E') { Cell::Bad } else { Cell::Text };
        [Cell::of(line.split(' ').nth(2).unwrap_or_default()), Cell::of(""), cell(short)]
    };
    let lines = journal::lines(unit, look);
    let latest =
        lines.iter().rev().filter(|it| !it.contains("operationExecutor")).take(JOURNAL_LINES);
    vec![
        Block::title(lang.machine_services(), "systemctl list-units"),
        Block::table(&["UNIT", "ACTIVE"], look.services.iter().map(row).collect()),
        Block::title(lang.tab_logs(), &format!("journalctl -r -u {}", unit.name())),
        Block::Lines(latest.map(|it| line(it)).collect()),
    ]
}

/// Returns the call chain from kubelet to container, highlighted as far as the current CRI call
/// goes.
pub fn runtime(kubelet: &Kubelet, lang: Lang) -> Vec<Block> {
    let (engine, call) = (kubelet.runtime().engine, kubelet.runtime_call());
    let all: Vec<&str> = ["kubelet", "CRI"].iter().chain(engine.chain()).copied().collect();
    let lit = match call {
        None => 0,
        // These calls neither start nor signal a process.
        Some((_, "PullImage" | "CreateContainer")) => all.len() - 2,
        Some(_) => all.len(),
    };
    let said = call.map_or(lang.machine_runtime_idle().to_owned(), |(pod, call)| {
        lang.machine_calls(call, pod.name())
    });
    let chain = Block::Chain(
        all.iter().enumerate().map(|(at, name)| (name.to_string(), at < lit)).collect(),
    );
    let shim = (engine == Engine::Docker).then(|| Block::Note(lang.machine_docker().into()));
    [Block::title(lang.machine_runtime(), ""), chain, Block::Note(said)]
        .into_iter()
        .chain(shim)
        .collect()
}

const fn ailment_view(ailment: Ailment) -> orrery_view::sheet::Ailment {
    use orrery_view::sheet::Ailment as View;
    match ailment {
        Ailment::NotJoined => View::NotJoined,
        Ailment::Stopped => View::Stopped,
        Ailment::Fails => View::Fails,
        Ailment::Unreadable => View::Unreadable,
        Ailment::NoManifest => View::NoManifest,
        Ailment::WrongServer => View::WrongServer,
        Ailment::Expired => View::Expired,
        Ailment::NoNetwork => View::NoNetwork,
        Ailment::FullDisk => View::FullDisk,
        Ailment::NoEffect => View::NoEffect,
    }
}
