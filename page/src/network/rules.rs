//! A summary of a node's kube-proxy rules, with matched rules highlighted.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::NetworkContext;
use crate::context::context;
use crate::dom;
use crate::page::Centre;
use crate::text::{label, t};
use crate::widgets::IconButton;
use orrery_i18n::{Lang, chrome, network};
use orrery_view::network::{Chain, NodeRules, Rule};
use orrery_view::walkthrough::{HopStep, StepContent};

use super::network_memo;

/// The expanded rules of one node.
#[component]
pub fn RulesPanel(
    /// The node whose rules are expanded.
    expanded: RwSignal<Option<SmolStr>>,
) -> impl IntoView {
    let cx: NetworkContext = context();
    let rules = network_memo(cx, move |view| {
        expanded.with(|node| node.as_ref().and_then(|node| view.rules_of(node).cloned()))
    });
    let chains = move || match rules.get().filter(|rules| !rules.chains.is_empty()) {
        Some(rules) => list(rules, cx.lang.get()),
        None => network::RULES_NONE[cx.lang.get()].into_any(),
    };
    move || {
        let node = expanded.get()?;
        Some(view! {
            <section class="net__reader">
                <header>
                    <h3>{move || network::rules_of_node(&node).plain(cx.lang.get())}</h3>
                    <IconButton
                        icon="close"
                        label=label(&chrome::CLOSE)
                        on_click=move |_| close(expanded)
                    />
                </header>
                {chains}
            </section>
        })
    }
}

/// Returns the `id` of the button that expands a node's rules.
pub fn button_id(node: &str) -> String {
    format!("rules-of-{node}")
}

/// Folds the expanded rules, and returns the focus to their button.
pub fn close(expanded: RwSignal<Option<SmolStr>>) {
    if let Some(node) = expanded.get_untracked() {
        expanded.set(None);
        dom::focus(&button_id(&node));
    }
}

fn list(rules: NodeRules, lang: Lang) -> AnyView {
    let line = |Rule { condition, to, is_matched, text }: Rule| {
        let class = dom::classes("ipt__rule", &[("hit", is_matched)]);
        view! {
            <li class=class data-tip=text.to_string()>
                <span>{network::rule_match(&condition).plain(lang)}</span>
                <span class="ipt__to">{to.to_string()}</span>
                {is_matched.then(|| view! { <em class="ipt__hit">{network::RULE_MATCHED[lang]}</em> })}
            </li>
        }
    };
    let chain = |chain: Chain| {
        view! {
            <h3 class="ipt__chain">{chain.name.to_string()}</h3>
            <ul>{chain.rules.into_iter().map(line).collect_view()}</ul>
        }
    };
    rules.chains.into_iter().map(chain).collect_view().into_any()
}

/// The rules a packet traversed on a node, shown under its trace step: the candidate rules (in the
/// close-up only) and the matched rules verbatim.
#[component]
pub fn MatchedRules(
    /// The step's content; only a routing step renders anything.
    content: StepContent,
) -> impl IntoView {
    let cx: NetworkContext = context();
    let StepContent::Hop(HopStep::Forwarded(node, hits)) = content else {
        return ().into_any();
    };
    let rules = network_memo(cx, move |view| view.rules_of(&node).cloned());
    let hit = |rule: SmolStr| view! { <li>{rule.to_string()}</li> };
    view! {
        <div class="met">
            {move || {
                let rules = rules.get().filter(|_| cx.centre.get() == Centre::Network);
                rules.map(|rules| list(rules, cx.lang.get()))
            }}
            <details>
                <summary>{t(&network::MATCHED_RULES)}</summary>
                <ol class="met__printed">{hits.into_iter().map(hit).collect_view()}</ol>
            </details>
        </div>
    }
    .into_any()
}
