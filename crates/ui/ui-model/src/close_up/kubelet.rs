//! The steps by which a kubelet starts a pod, and who does each.

use orrery_i18n::{Lang, Message, Texts, close_up as texts};
use orrery_view::close_up::{PodStart, Progress};

use super::{glyph, mark, stage};
use crate::pod_card::element::{group, text};
use crate::pod_card::{Context, Element};

/// The name of each step, the program that takes part in it, and that program's symbol.
const STEPS: [(Texts, Texts, &str); 6] = [
    (texts::ACCEPT, texts::FROM_API_SERVER, "apiserver"),
    (texts::MOUNT, texts::BY_KUBELET, "kubelet"),
    (texts::SANDBOX, texts::BY_PLUGIN, "runtime"),
    (texts::PULL, texts::BY_RUNTIME, "runtime"),
    (texts::START, texts::BY_RUNTIME, "runtime"),
    (texts::REPORT, texts::TO_API_SERVER, "apiserver"),
];

pub(super) fn sentence(start: Option<&PodStart>, lang: Lang) -> Message {
    let Some(PodStart { pod, stages }) = start else { return texts::NO_POD.into() };
    let find = |progress: Progress| stages.iter().position(|it| it.0 == progress);
    match (find(Progress::Failed), find(Progress::Running).or(find(Progress::NotReached))) {
        (Some(at), _) => texts::start_failed(pod, STEPS[at].0[lang]),
        (None, Some(at)) => texts::starting(pod, STEPS[at].0[lang]),
        (None, None) => texts::started(pod),
    }
}

pub(super) fn picture(cx: Context<'_>, start: Option<&PodStart>) -> Element {
    let mut steps = group("starting inside__panel");
    for (at, (name, actor, symbol)) in STEPS.into_iter().enumerate() {
        let (progress, detail) = start.map(|it| it.stages[at].clone()).unzip();
        let progress = progress.unwrap_or(Progress::NotReached);
        let detail = match progress {
            Progress::Skipped => cx.label("starting__detail inside__note", texts::NOTHING_TO_DO),
            _ => text("starting__detail", &detail.unwrap_or_default()),
        };
        let step = stage("starting__step", progress)
            .with(glyph(symbol).with(mark(progress)))
            .with(cx.label("inside__name", name))
            .with(cx.label("inside__note", actor))
            .with(detail);
        steps.push(step);
    }
    let pod = start.map(|it| group("inside__row").with(text("inside__pill", &it.pod)));
    group("inside__stack").with(pod).with(steps)
}
