//! The machine panels: a host's containers and services, its diagnosed faults, and drill status.

use orrery_cluster::{Cluster, Engine};
use orrery_diagnosis::machine::{FindingText, describe};
use orrery_i18n::{Lang, chrome, dashboards, panels};
use orrery_kubelet::Kubelet;
use orrery_machines::diagnosis::{Finding, ProblemKind};
use orrery_machines::tools::{MachineContext, Service, Unit, journal};
use orrery_sim::{HostId, SharedSort};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, Headline};
use orrery_ui_model::shells::ShellInput;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{Location, ObjectId, Subject};

use super::why;
use crate::lookup::served;

const CONTAINERS_MAX: usize = 30;
const JOURNAL_LINES: usize = 4;

/// Returns the status of the current drill.
pub(super) fn drill(cluster: &Cluster, lang: Lang) -> Option<Vec<Block>> {
    let current_drill = cluster.exercise()?;
    let host = current_drill.host;
    let button = |label: &str, action: &str| {
        (label.to_owned(), ButtonAction::Send(Intent::Drill(action.into())))
    };
    let head = |display_state, title: &str, text: &str, buttons| Headline {
        state: Some(display_state),
        title: title.into(),
        text: text.into(),
        buttons,
        ..Headline::default()
    };
    let undo = button(dashboards::DRILL_UNDO[lang], "undo");
    let found = cluster.findings(host).into_iter().find(|it| it.kind != ProblemKind::IgnoredFlag);
    Some(vec![Block::Headline(match found {
        Some(finding) if current_drill.is_revealed => {
            let mut head = finding_head(cluster, host, &finding, lang);
            head.buttons.push(undo);
            head
        }
        Some(_) => head(
            PodDisplayState::Unknown,
            dashboards::DRILL_TITLE[lang],
            dashboards::DRILL_HINT[lang],
            vec![button(dashboards::DRILL_REVEAL[lang], "reveal"), undo],
        ),
        None if cluster.is_well(host) => {
            let buttons = vec![
                button(dashboards::DRILL_NEXT[lang], "any"),
                button(chrome::CLOSE[lang], "undo"),
            ];
            let title = dashboards::drill_fixed(cluster.topology().name(host)).plain(lang);
            head(PodDisplayState::Ready, &title, "", buttons)
        }
        None => head(
            PodDisplayState::Waiting,
            dashboards::DRILL_RECOVERS[lang],
            dashboards::DRILL_RECOVERS_HINT[lang],
            vec![undo],
        ),
    })])
}

/// Returns the fault on the host of a node, component or pod. A drill's fault stays hidden until
/// the user reveals it.
pub(super) fn host_fault(cluster: &Cluster, subject: &Subject, lang: Lang) -> Option<Vec<Block>> {
    let (node, program) = match subject {
        Subject::Place(Location::Part(host, part)) => (host.clone(), Some(part.program())),
        Subject::Object(id) if id.kind == "Node" => (id.name.clone(), None),
        Subject::Object(id) if id.kind == "Pod" => {
            (served(cluster, id)?.field("spec.nodeName")?, Some(id.name.as_str()))
        }
        _ => return None,
    };
    let host = cluster.topology().host(&node)?;
    if cluster.exercise().is_some_and(|it| it.host == host && !it.is_revealed) {
        return None;
    }
    // A kubelet or runtime fault affects everything on the host.
    let is_relevant = |it: &&Finding| {
        let is_one_program = it.program == "etcd" || it.program.starts_with("kube-");
        !is_one_program || program.is_none_or(|name| name.starts_with(it.program.as_str()))
    };
    let found = cluster.findings(host);
    let first = found.iter().find(is_relevant)?;
    Some(vec![Block::Card(vec![Block::Headline(finding_head(cluster, host, first, lang))])])
}

/// Returns the header for a finding, with a button that opens the offending line.
fn finding_head(cluster: &Cluster, host: HostId, finding: &Finding, lang: Lang) -> Headline {
    let FindingText { state, title, text, message, remedy } =
        describe(cluster, host, finding, lang);
    let buttons = remedy.into_iter().map(why::button).collect();
    Headline { state: Some(why::icon(state)), title, text: text.into(), message, buttons }
}

/// Returns the blocks for the host that the user is logged in to.
pub(super) fn logged_in_host(cluster: &Cluster, lang: Lang) -> Option<Vec<Block>> {
    let host = cluster.terminal().logged_in()?;
    let name = cluster.topology().name(host);
    let mut head =
        Headline { title: dashboards::machine_logged_in(name).plain(lang), ..Headline::default() };
    if cluster.exercise().is_none() {
        if let Some(finding) = cluster.findings(host).first() {
            head = finding_head(cluster, host, finding, lang);
        } else if cluster.is_well(host) {
            (head.state, head.title) =
                (Some(PodDisplayState::Ready), dashboards::machine_healthy(name).plain(lang));
        }
    }
    let exit = Intent::Shell(cluster.terminal().shell_on(host), ShellInput::Send("exit".into()));
    head.buttons.push((dashboards::MACHINE_LOG_OUT[lang].to_owned(), ButtonAction::Send(exit)));
    let columns = cluster.inspect_machine(host, |ctx| {
        let containers = ctx.kubelet.map(|kubelet| containers(kubelet, ctx, lang));
        containers.into_iter().chain([services(ctx, lang)]).collect()
    })?;
    let chain = cluster.kubelet(host).map(|kubelet| runtime(kubelet, lang));
    let mut blocks = vec![Block::Headline(head), Block::Columns(columns)];
    blocks.extend(chain.unwrap_or_default());
    Some(blocks)
}

fn containers(kubelet: &Kubelet, ctx: &MachineContext<'_>, lang: Lang) -> Vec<Block> {
    let title = Block::title(dashboards::MACHINE_CONTAINERS[lang], "crictl ps -a");
    if let Some(message) = ctx.cri_error(ctx.info.runtime.socket()) {
        return vec![title, Block::Headline(Headline { message, ..Headline::default() })];
    }
    let mut all: Vec<_> = kubelet.containers_called("").collect();
    all.retain(|(pod_state, run)| {
        pod_state.containers().all(|it| it.name != run.name || it.attempt <= run.attempt)
    });
    all.shared_sort_by_key(|(_, run)| (run.is_running(), run.name.clone()));
    let rows = all.iter().take(CONTAINERS_MAX).map(|(pod_state, run)| {
        let state = match run.exited().map(|ending| ending.code) {
            _ if run.is_running() => Cell::State(PodDisplayState::Ready, "Running".into()),
            Some(0) => Cell::State(PodDisplayState::Succeeded, "Exited".into()),
            Some(_) => Cell::State(PodDisplayState::Failed, "Exited".into()),
            None => Cell::State(PodDisplayState::Waiting, "Created".into()),
        };
        let pod = ObjectId::pod(pod_state.key().namespace(), pod_state.key().name());
        vec![Cell::link(&run.name, pod), state, Cell::text(run.attempt)]
    });
    vec![title, Block::table(&["NAME", "STATE", "ATTEMPT"], rows.collect())]
}

fn services(ctx: &MachineContext<'_>, lang: Lang) -> Vec<Block> {
    let row = |it: &Service| {
        let display_state =
            if it.stopped.is_none() { PodDisplayState::Ready } else { PodDisplayState::Failed };
        vec![Cell::text(it.unit.name()), Cell::State(display_state, it.state().0.into())]
    };
    let failing = ctx.services.iter().find(|it| it.failure.is_some());
    let unit = failing.or(ctx.services.last()).map_or(Unit::Kubelet, |it| it.unit);
    let line = |line: &str| {
        let text = line.split_once("]: ").map_or(line, |(_, text)| text);
        let short = orrery_i18n::shorten(text.split_once("] ").map_or(text, |(_, text)| text), 220);
        let cell = if text.starts_with('E') { Cell::Error } else { Cell::Text };
        [Cell::text(line.split(' ').nth(2).unwrap_or_default()), Cell::text(""), cell(short)]
    };
    let lines = journal::lines(unit, ctx);
    let latest =
        lines.iter().rev().filter(|it| !it.contains("operationExecutor")).take(JOURNAL_LINES);
    vec![
        Block::title(dashboards::MACHINE_SERVICES[lang], "systemctl list-units"),
        Block::table(&["UNIT", "ACTIVE"], ctx.services.iter().map(row).collect()),
        Block::title(panels::TAB_LOGS[lang], &format!("journalctl -r -u {}", unit.name())),
        Block::Lines(latest.map(|it| line(it)).collect()),
    ]
}

/// Returns the call chain from kubelet to container, highlighted as far as the current CRI call
/// goes.
pub(super) fn runtime(kubelet: &Kubelet, lang: Lang) -> Vec<Block> {
    let engine = kubelet.runtime().engine;
    let call = kubelet.runtime_call();
    let all: Vec<&str> = ["kubelet", "CRI"].iter().chain(engine.chain()).copied().collect();
    let highlighted = match call {
        None => 0,
        // These calls neither start nor signal a process.
        Some((_, "PullImage" | "CreateContainer")) => all.len() - 2,
        Some(_) => all.len(),
    };
    let message = call.map_or(dashboards::MACHINE_RUNTIME_IDLE[lang].to_owned(), |(pod, call)| {
        dashboards::machine_calls(call, pod.name()).plain(lang)
    });
    let chain = Block::Chain(
        all.iter().enumerate().map(|(at, name)| (name.to_string(), at < highlighted)).collect(),
    );
    let shim =
        (engine == Engine::Docker).then(|| Block::Note(dashboards::MACHINE_DOCKER[lang].into()));
    [Block::title(dashboards::MACHINE_RUNTIME[lang], ""), chain, Block::Note(message)]
        .into_iter()
        .chain(shim)
        .collect()
}
