//! The scheduler's decision for a pod: the selected node first, filtered nodes last.

use leptos::prelude::*;

use super::InspectorContext;
use crate::context::context;
use crate::text::{RichText, t};
use orrery_i18n::panels;
use orrery_view::inspector::{Decision, NodeScore, NodeVerdict};
use orrery_view::story::TextSpan;
use orrery_view::subject::Subject;

/// The table of node scores.
#[component]
pub fn DecisionTable(
    /// The result of one scheduling cycle.
    decision: Decision,
) -> impl IntoView {
    let cx: InspectorContext = context();
    let columns = decision.plugins.clone();
    let scored = decision.nodes.iter().any(|node| node.total().is_some());
    let width = columns.len() + 1;
    let headers = columns.into_iter().map(|plugin| {
        let tip = plugin.to_string();
        let short = move || panels::plugin(&plugin, cx.lang.get()).to_string();
        view! { <th scope="col" data-tip=tip>{short}</th> }
    });
    let headers = scored.then(|| headers.collect_view());
    let rows = decision.ranked().into_iter().map(|it| node_row(it.clone(), width)).collect_view();
    let message = decision.message.to_string();
    view! {
        {(!message.is_empty()).then(|| view! { <p class="verdict">{message}</p> })}
        <div class="scores__frame">
        <table class="scores">
            <caption class="unseen">{t(&panels::SCORES)}</caption>
            <thead>
                <tr>
                    <th scope="col">{t(&panels::SCORE_NODE)}</th>
                    {headers}
                    {scored.then(|| view! { <th scope="col">{t(&panels::SCORE_TOTAL)}</th> })}
                    {(!scored).then(|| view! { <td></td> })}
                </tr>
            </thead>
            <tbody>{rows}</tbody>
        </table>
        </div>
    }
}

/// Renders a node, with `width` cells after its name.
fn node_row(row: NodeScore, width: usize) -> impl IntoView {
    let cx: InspectorContext = context();
    let total = row.total();
    let name = vec![TextSpan::Link(row.node.clone(), Subject::node(&row.node))];
    let rest = match row.verdict {
        NodeVerdict::Scored(scores) => {
            let cells = scores.into_iter().map(|score| view! { <td>{score}</td> });
            view! { {cells.collect_view()} <td class="scores__total">{total}</td> }.into_any()
        }
        NodeVerdict::Refused(plugin, reason) => view! {
            <td class="scores__refused" colspan=width.to_string() data-tip=plugin.to_string()>
                {move || cx.lang.get().pick(&reason).to_string()}
            </td>
        }
        .into_any(),
    };
    view! {
        <tr class="scores__row" class:scores__row--chosen=row.chosen>
            <th scope="row">
                <RichText sentence=name/>
                {row.chosen.then(|| view! { <span class="unseen">{t(&panels::SCORE_CHOSEN)}</span> })}
            </th>
            {rest}
        </tr>
    }
}
