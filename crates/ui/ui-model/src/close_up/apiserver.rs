//! A request that passes the API server's five gates, and the clients that watch.

use orrery_i18n::{Lang, Message, Texts, close_up as texts, map};
use orrery_view::close_up::{Effect, Progress, Request, Watcher};
use orrery_view::subject::Part;

use super::{glyph, mark, stage};
use crate::pod_card::element::{group, text};
use crate::pod_card::{Context, Element};

/// The name of each gate, and what it asks.
const GATES: [(Texts, Texts); 5] = [
    (texts::AUTHENTICATION, texts::ASKS_WHO),
    (texts::AUTHORIZATION, texts::ASKS_RIGHT),
    (texts::MUTATING, texts::ASKS_CHANGES),
    (texts::VALIDATION, texts::ASKS_FORM),
    (texts::VALIDATING, texts::ASKS_POLICY),
];
const MUTATING: usize = 2;

pub(super) fn sentence(request: Option<&Request>, lang: Lang) -> Message {
    let Some(request) = request else { return texts::NO_REQUEST.into() };
    match (request.effect, request.gates.iter().position(|it| *it == Progress::Failed)) {
        (_, Some(at)) => texts::stopped_at(GATES[at].0[lang]),
        (Effect::Failed, _) => texts::request_failed(request.code.unwrap_or_default()),
        (Effect::Uncertain, _) => texts::etcd_failed(request.code.unwrap_or_default()),
        (Effect::UnderWay, _) => texts::UNANSWERED.into(),
        (Effect::Read, _) => texts::WAS_READ.into(),
        (Effect::Stored(_), _) => texts::WAS_STORED.into(),
        (Effect::Unchanged, _) => texts::WAS_UNCHANGED.into(),
    }
}

pub(super) fn picture(cx: Context<'_>, request: Option<&Request>, watchers: &[Watcher]) -> Element {
    let user = match request.map_or("kubectl", |it| &it.user) {
        "" => texts::UNKNOWN_USER[cx.lang],
        name => name,
    };
    let client = group("gates__end")
        .with(glyph("kubectl"))
        .with(text("inside__name", user))
        .with(request.map(|it| text("inside__pill", &it.action)));
    let mut gates = group("gates__all inside__panel");
    for at in 0..GATES.len() {
        gates.push(gate(cx, at, request));
    }
    let effect = request.map(|it| match it.effect {
        Effect::Stored(revision) => cx.label("inside__pill", texts::revision(revision)),
        Effect::Uncertain => cx.label("inside__note", texts::UNKNOWN),
        _ => cx.label("inside__note", texts::UNCHANGED),
    });
    let etcd = group("gates__end").with(glyph("etcd")).with(text("inside__name", "etcd"));
    let way = group("gates").with(client).with(gates).with(etcd.with(effect));
    let response = request.and_then(|it| Some(response(cx, it, it.code?)));
    group("inside__stack").with(way).with(response).with(watching(cx, watchers))
}

fn gate(cx: Context<'_>, at: usize, request: Option<&Request>) -> Element {
    let progress = request.map_or(Progress::NotReached, |it| it.gates[at]);
    let verdict = request.map(|request| match progress {
        Progress::Passed if at == MUTATING && !request.changed_by.is_empty() => texts::CHANGED_IT,
        Progress::Passed => texts::PASSED,
        Progress::Failed => texts::REFUSED,
        Progress::Skipped => texts::NOT_USED,
        Progress::NotReached => texts::NOT_REACHED,
        Progress::Running => texts::UNDECIDED,
        Progress::Unknown => texts::UNKNOWN,
    });
    let (name, question) = GATES[at];
    stage("gate", progress)
        .with(cx.label("gate__name inside__name", name))
        .with(cx.label("gate__question inside__note", question))
        .with(group("gate__arch").with(mark(progress)))
        .with(verdict.map(|it| cx.label("gate__verdict", it)))
}

fn response(cx: Context<'_>, request: &Request, code: u16) -> Element {
    let has_failed = matches!(request.effect, Effect::Failed | Effect::Uncertain);
    let message = match request.changed_by.join(", ") {
        _ if has_failed => Some(text("inside__message", &request.message)),
        plugins if plugins.is_empty() => None,
        plugins => Some(cx.label("inside__note", texts::changed_by(&plugins))),
    };
    stage("gates__response", if has_failed { Progress::Failed } else { Progress::Passed })
        .with(text("gates__code", &format!("HTTP {code}")))
        .with(message)
}

fn watching(cx: Context<'_>, watchers: &[Watcher]) -> Element {
    let mut all = group("inside__row").with(cx.label("inside__note", texts::WATCHING));
    for watcher in watchers {
        let name = match watcher.part {
            Part::Scheduler => map::SCHEDULER[cx.lang],
            Part::Controllers => map::CONTROLLERS[cx.lang],
            Part::Kubelet | Part::Proxy => watcher.part.program(),
            _ => texts::OTHER_CLIENTS[cx.lang],
        };
        let chip = text("inside__chip", &format!("{name} {}", watcher.watches));
        all.push(chip.class_if("inside__pill", watcher.is_concerned));
    }
    let is_marked = watchers.iter().any(|it| it.is_concerned);
    all.with(is_marked.then(|| cx.label("inside__note", texts::WATCH_THIS_KIND)))
}
