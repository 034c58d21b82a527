//! The time diagram of a failure: one lane for each party, on one clock.

use leptos::prelude::*;

use crate::text::StateIcon;
use orrery_i18n::{Lang, traffic};
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::failure::{Diagram, DiagramLane, Party, Stretch};

fn span_style(diagram: &Diagram, from: i32, to: i32) -> String {
    let left = diagram.percent(from);
    format!("left:{left:.2}%;width:{:.2}%", diagram.percent(to) - left)
}

pub fn diagram(diagram: &Diagram, lang: Lang) -> AnyView {
    let has_pod = diagram.lanes.iter().any(|lane| lane.party == Party::Pod);
    let lane = |lane: &DiagramLane| {
        let stretch = |Stretch { from, to, is_on }: Stretch| {
            view! {
                <span class="diagram__stretch" class:diagram__stretch--on=is_on style=span_style(diagram, from, to)>
                    <span>{traffic::party_state(&lane.party, is_on, has_pod)[lang]}</span>
                </span>
            }
        };
        let times: Vec<String> =
            lane.changes.iter().take(3).map(|at| traffic::offset(*at).text(lang)).collect();
        view! {
            <div class="diagram__title"><b>{traffic::party(&lane.party, lang)}</b><span>{times.join(", ")}</span></div>
            <div class="diagram__lane">{diagram.stretches(lane).into_iter().map(stretch).collect_view()}</div>
        }
    };
    let at = diagram.percent(diagram.sent);
    let gap = diagram.gap.map(|[from, to]| match has_pod {
        true => traffic::failing_for(to - from).text(lang),
        false => traffic::no_endpoints_for(to - from).text(lang),
    });
    view! {
        <figure class="diagram">
            <div class="diagram__field" style=format!("--at:{at:.2}%")>
                {diagram.gap.map(|[from, to]| view! {
                    <span class="diagram__gap" style=span_style(diagram, from, to)></span>
                })}
                <div class="diagram__request" class:diagram__request--late={at > 55.0}>
                    <StateIcon state=PodDisplayState::Failed/>
                    {traffic::this_request(&traffic::offset(diagram.sent).text(lang)).plain(lang)}
                </div>
                {diagram.lanes.iter().map(lane).collect_view()}
            </div>
            <figcaption>
                <strong>{gap}</strong>" "{diagram.starts_at_deletion.then(|| traffic::POD_DELETED_AT_ZERO[lang])}
            </figcaption>
        </figure>
    }
    .into_any()
}
