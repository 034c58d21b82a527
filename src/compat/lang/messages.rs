//! The released methods of `Lang` that take arguments, or that return a `String`.

use orrery_report::{Disruption, Progress, Run};
use orrery_view::compare::{DiffMark, SubjectState};
use orrery_view::document::{Imported, OpenError};
use orrery_view::inspector::StageView;
use orrery_view::network::{Column, NoEndpoints, RequestRow, RuleMatch, RulesSync};
use orrery_view::node::{ComponentState, Power, RaftRole};
use orrery_view::overview::grid::Group;
use orrery_view::overview::{Cell, Overview, PodState, Totals};
use orrery_view::pod::PodDisplayState;
use orrery_view::raft::{MemberAction, MessageAction, SafetyInvariant, StabilityWarning};
use orrery_view::story::{ActivityEvent, Actor, Explanation, Sentence, WriteStage};
use orrery_view::traffic::failure::Party;
use orrery_view::walkthrough::StepContent;
use smol_str::SmolStr;

use super::{Lang, unshown};
use orrery_i18n::{
    ProblemKind, chrome, cluster, compare, course, dashboards, document, machine, network,
    operations, overview, panels, raft, share, story, stress, timebar, traffic, workspace,
};

/// Defines a method for each `fn name(arguments) -> Type = body;`, with the language as `$lang`.
macro_rules! forward {
    (|$lang:ident|
     $($($word:ident)+ ($($arg:ident: $ty:ty),*) -> $output:ty = $body:expr;)*) => {
        #[doc(hidden)]
        impl Lang {
            $(
                pub $($word)+(self, $($arg: $ty),*) -> $output {
                    let $lang = self.internal();
                    $body
                }
            )*
        }
    };
}

forward! {
    |lang|
    fn cluster_summary(masters: usize, workers: usize, seed: u64) -> String =
        chrome::cluster_summary(masters, workers, seed).text(lang);
    fn imported(it: Imported) -> String = chrome::imported(it, lang);
    fn actions_of(name: &str) -> String = chrome::actions_of(name).plain(lang);
    fn compared(differing: usize, at: &str) -> String =
        compare::compared(differing, at).plain(lang);
    fn diverged_at(at: &str) -> String = compare::diverged_at(at).plain(lang);
    fn compared_same(same: usize) -> String = compare::compared_same(same).text(lang);
    const fn sign(diff_mark: DiffMark) -> &'static str = unshown::sign(diff_mark)[lang as usize];
    fn state(state: &SubjectState) -> SmolStr = compare::state(state, lang);
    fn checks_met(met: usize, all: usize) -> String = course::checks_met(met, all).text(lang);
    fn solved_of(solved: usize, all: usize) -> String = course::solved_of(solved, all).text(lang);
    fn lesson_count(all: usize) -> String = course::lesson_count(all).text(lang);
    fn challenge_count(all: usize) -> String = course::challenge_count(all).text(lang);
    fn minutes_left(minutes: u64) -> String = course::minutes_left(minutes).text(lang);
    fn action_log_in(name: &str) -> String = dashboards::action_log_in(name).plain(lang);
    fn machine_logged_in(name: &str) -> String = dashboards::machine_logged_in(name).plain(lang);
    fn machine_healthy(name: &str) -> String = dashboards::machine_healthy(name).plain(lang);
    fn machine_go_to(file: &str, line: usize) -> String =
        machine::go_to(file, line).plain(lang);
    fn machine_calls(call: &str, pod: &str) -> String =
        dashboards::machine_calls(call, pod).plain(lang);
    fn drill_fixed(name: &str) -> String = dashboards::drill_fixed(name).plain(lang);
    fn dashboard_truncated(shown: usize, all: usize) -> String =
        dashboards::truncated(shown, all).text(lang);
    fn usage_left(cpu: &str, memory: &str, pods: i64) -> String =
        dashboards::usage_left(cpu, memory, pods).plain(lang);
    fn usage_no_fit(pod: &str, resource: &str, requested: &str, left: &str) -> String =
        dashboards::usage_no_fit(pod, resource, requested, left).plain(lang);
    fn usage_peak(amount: &str) -> String = dashboards::usage_peak(amount).plain(lang);
    fn logs_last(minutes: u64) -> String = dashboards::logs_last(minutes).text(lang);
    fn logs_collected(lines: &str) -> String = dashboards::logs_collected(lines).plain(lang);
    fn logs_latest(shown: usize) -> String = dashboards::logs_latest(shown).text(lang);
    fn cloud_price(price: &str) -> String = dashboards::cloud_price(price).plain(lang);
    fn cloud_spent(cost: &str) -> String = dashboards::cloud_spent(cost).plain(lang);
    fn pasted_characters(count: usize) -> String = unshown::pasted_characters(count).text(lang);
    fn raft_alone(members: u8) -> String = unshown::raft_alone(members).text(lang);
    fn ready_pods(ready: u32, all: u32) -> String = unshown::ready_pods(ready, all).text(lang);
    fn pods_more(more: usize) -> String = unshown::pods_more(more).text(lang);
    fn position_of(at: u64, of: u64) -> String = unshown::position_of(at, of).text(lang);
    fn rewound_by(events: u64) -> String = unshown::rewound_by(events).text(lang);
    fn seeking(percent: u8) -> String = unshown::seeking(percent).text(lang);
    fn past_term_of(term: u64, leader: &str) -> String =
        unshown::past_term_of(term, leader).plain(lang);
    fn masters_up(up: usize, all: usize) -> String = unshown::masters_up(up, all).text(lang);
    fn etcd_leader_is(name: &str, term: u64) -> String =
        unshown::etcd_leader_is(name, term).plain(lang);
    fn rollout_progress(name: &str, ready: u32, wanted: u32) -> String =
        unshown::rollout_progress(name, ready, wanted).plain(lang);
    fn failure_of(number: u64, all: u64) -> String = unshown::failure_of(number, all).text(lang);
    fn open_error(error: &OpenError) -> String = document::open_error(error, lang);
    fn problem(problem: ProblemKind, program: &str, host: &str) -> (String, &'static str) =
        machine::problem(problem, program, host, lang);
    fn ingress_at(name: &str, address: &str) -> String =
        network::ingress_at(name, address).plain(lang);
    fn seconds_ago(seconds: u64) -> String = network::seconds_ago(seconds).text(lang);
    fn send_requests(count: u32) -> String = network::send_requests(count).text(lang);
    fn requests_received(count: u32) -> String = network::requests_received(count).text(lang);
    fn client_blocked(who: &str) -> String = network::client_blocked(who).plain(lang);
    fn rules_pick(ip: &str) -> String = network::rules_pick(ip).plain(lang);
    fn rules_of_node(node: &str) -> String = network::rules_of_node(node).plain(lang);
    fn more_pods(count: usize) -> String = network::more_pods(count).text(lang);
    fn request_endpoints(from: &str, to: &str) -> String =
        network::request_endpoints(from, to, lang);
    fn network_column(column: &Column) -> String = network::column(column, lang);
    fn rules_sync(rules: RulesSync) -> String = network::rules_sync(rules).text(lang);
    fn no_endpoints(reason: &NoEndpoints) -> String = network::no_endpoints(reason).text(lang);
    fn outcome(row: &RequestRow) -> String = network::outcome(row, lang);
    fn rule_match(condition: &RuleMatch) -> String = network::rule_match(condition).plain(lang);
    fn send_test_requests() -> String = network::send_test_requests(lang);
    fn whole_number(min: u32, max: u32) -> String = operations::whole_number(min, max).text(lang);
    fn scale_autoscaled(name: &str, range: &str) -> String =
        operations::scale_autoscaled(name, range).plain(lang);
    fn nodes_in_state(nodes: u32, state: &str) -> String =
        overview::nodes_in_state(nodes, state).plain(lang);
    fn nodes_and_pods(nodes: u32, pods: u32) -> String =
        overview::nodes_and_pods(nodes, pods).text(lang);
    fn pods_grouped(pods: u32) -> String = overview::pods_grouped(pods).text(lang);
    fn percent_full(percent: u32) -> String = overview::percent_full(percent).text(lang);
    fn percent_updated(percent: u32) -> String = overview::percent_updated(percent).text(lang);
    fn nodes_not_ready(nodes: u32) -> String = overview::nodes_not_ready(nodes).text(lang);
    fn nodes_powered_off(nodes: u32) -> String = overview::nodes_powered_off(nodes).text(lang);
    fn pods_failing(pods: u32) -> String = overview::pods_failing(pods).text(lang);
    fn rows_shown(from: u32, to: u32, all: u32) -> String =
        overview::rows_shown(from, to, all).text(lang);
    fn too_many_workers(megabytes: u32, workers_max: u32) -> String =
        overview::too_many_workers(megabytes, workers_max).text(lang);
    fn zone_name(name: &str) -> &str = overview::zone_name(name, lang);
    const fn pod_state(state: PodState, has_old: bool) -> &'static str =
        overview::pod_state(state, has_old)[lang as usize];
    fn node_group(group: Group, count: usize) -> String = overview::node_group(group, count, lang);
    fn zone_flag(totals: &Totals) -> (PodDisplayState, String) = overview::zone_flag(totals, lang);
    fn zone_load(totals: &Totals) -> String = overview::zone_load(totals, lang);
    fn cell_sentence(cell: &Cell) -> String = overview::cell_sentence(cell, lang);
    fn overview_sentence(overview: &Overview) -> String =
        overview::overview_sentence(overview, lang);
    fn messages_count(count: usize) -> String = panels::messages_count(count).text(lang);
    fn queue_load(waiting: usize, working: usize) -> String =
        panels::queue_load(waiting, working).text(lang);
    fn and_more(count: usize) -> String = panels::and_more(count).text(lang);
    fn at_line(line: u32, col: u32) -> String = panels::at_line(line, col).text(lang);
    fn lines_printed(lines: usize) -> String = panels::lines_printed(lines).text(lang);
    fn logs_unreachable(node: &str) -> String = panels::logs_unreachable(node).plain(lang);
    fn record_rows(rows: usize) -> String = panels::record_rows(rows).text(lang);
    fn event_from(from: &str, count: u32) -> String = panels::event_from(from, count).plain(lang);
    fn in_namespace(namespace: &str) -> String = unshown::in_namespace(namespace).plain(lang);
    fn stored_as(revision: &str) -> String = panels::stored_as(revision).plain(lang);
    fn close_named(file: &str) -> String = panels::close_named(file).plain(lang);
    fn stage(stage: StageView) -> &'static str = panels::stage(stage)[lang];
    fn plugin(name: &str) -> &str = panels::plugin(name, lang);
    fn process_status(status: &str) -> &str = panels::process_status(status, lang);
    fn raft_startup(last: u64) -> String = raft::startup(last).text(lang);
    fn raft_summary(members: usize, quorum: usize) -> String =
        raft::summary(members, quorum).text(lang);
    fn raft_with(names: &str) -> String = raft::partition(names).plain(lang);
    fn raft_nothing(from: &str, to: &str) -> String = raft::block_link(from, to).plain(lang);
    fn raft_stability_warning(warning: StabilityWarning) -> String =
        raft::stability_warning(warning).text(lang);
    fn raft_voted(name: &str) -> String = raft::voted(name).plain(lang);
    fn raft_votes(yes: usize, needed: usize) -> String = raft::votes(yes, needed).text(lang);
    fn raft_log_ends(last: u64) -> String = raft::log_ends(last).text(lang);
    fn raft_progress(matched: u64, next: u64) -> String = raft::progress(matched, next).text(lang);
    const fn write_stage(stage: WriteStage) -> &'static str =
        raft::write_stage(stage)[lang as usize];
    fn raft_label(label: &str) -> String = raft::label(label, lang);
    const fn invariant(invariant: SafetyInvariant) -> &'static str =
        raft::invariant(invariant)[lang as usize];
    const fn invariant_reason(invariant: SafetyInvariant) -> &'static str =
        raft::invariant_reason(invariant)[lang as usize];
    const fn message_action(action: MessageAction) -> &'static str =
        raft::message_action(action)[lang as usize];
    const fn member_action(action: MemberAction) -> &'static str =
        raft::member_action(action)[lang as usize];
    fn share_moment(moment: &str) -> String = share::moment(moment).plain(lang);
    fn share_contents(letters: usize, commands: usize, files: usize) -> String =
        share::contents(letters, commands, files, lang);
    fn share_long(letters: usize) -> String = share::long(letters).text(lang);
    fn pod_name(name: &str, status: &str, owner: &str) -> String =
        cluster::pod_name(name, status, owner).plain(lang);
    fn worker_name(name: &str, status: &str, pods: usize) -> String =
        cluster::worker_name(name, status, pods).plain(lang);
    fn master_name(name: &str, power: &str) -> String =
        cluster::master_name(name, power).plain(lang);
    fn pods_count(pods: usize) -> String = cluster::pods_count(pods).text(lang);
    fn requested(pair: &str) -> String = cluster::requested(pair).plain(lang);
    fn map_title(masters: usize, workers: usize, pods: usize) -> String =
        cluster::map_title(masters, workers, pods).text(lang);
    fn action_stop(host: &str) -> String = cluster::action_stop(host).plain(lang);
    fn action_stop_leader(host: &str) -> String = cluster::action_stop_leader(host).plain(lang);
    fn action_start(host: &str) -> String = cluster::action_start(host).plain(lang);
    fn action_restart(host: &str) -> String = cluster::action_restart(host).plain(lang);
    fn action_isolate(host: &str) -> String = cluster::action_isolate(host).plain(lang);
    fn action_cut(a: &str, b: &str) -> String = cluster::action_cut(a, b).plain(lang);
    fn action_heal(a: &str, b: &str) -> String = cluster::action_heal(a, b).plain(lang);
    fn pods_live(counts: &str) -> String = cluster::pods_live(counts).plain(lang);
    fn waiting_live(name: &str, message: &str) -> String =
        cluster::waiting_live(name, message).plain(lang);
    const fn power(power: Power) -> &'static str = cluster::power(power)[lang as usize];
    const fn component_state(state: ComponentState) -> &'static str =
        cluster::component_state(state)[lang as usize];
    const fn raft_role(role: RaftRole) -> &'static str = cluster::raft_role(role)[lang as usize];
    fn spell_out_raft_label(label: &str) -> Option<String> =
        story::spell_out_raft_label(label, lang);
    fn event(event: &ActivityEvent) -> Sentence = story::event(event, lang);
    fn explanation(explanation: &Explanation) -> Sentence = story::explanation(explanation, lang);
    fn kind_name(kind: &str) -> &str = story::kind_name(kind, lang);
    fn actor(actor: &Actor) -> String = story::actor(actor, lang);
    fn step(content: &StepContent) -> Sentence = story::step(content, lang);
    fn step_short(content: &StepContent) -> String = story::step_short(content, lang);
    fn step_note(content: &StepContent) -> Sentence = story::step_note(content, lang);
    fn stress_progress(it: Progress) -> String = stress::page::progress(it).text(lang);
    fn stress_finding(number: usize) -> String = stress::page::finding(number).text(lang);
    fn stress_finished(uncovered: usize) -> String = stress::page::finished(uncovered).text(lang);
    fn stress_same_seeds(it: Disruption) -> String = stress::page::same_seeds(it, lang);
    fn stress_run(seed: usize, run: Run) -> String = stress::page::run(seed, run, lang);
    fn stress_result(findings: usize) -> String = stress::page::result(findings).text(lang);
    fn stress_incomplete(findings: usize) -> String = stress::page::incomplete(findings).text(lang);
    fn timeline_value(at: u64, time: &str, leader: Option<&str>) -> String =
        timebar::timeline_value(at, time, leader).plain(lang);
    fn speed_reached(speed: &str) -> String = timebar::speed_reached(speed).plain(lang);
    fn term_of(term: u64, leader: &str) -> String = timebar::term_of(term, leader).plain(lang);
    fn ready_of(ready: u32, wanted: u32) -> String = timebar::ready_of(ready, wanted).text(lang);
    fn branch_number(number: u32) -> String = timebar::branch_number(number).text(lang);
    fn branch_started(name: &str) -> String = timebar::branch_started(name).plain(lang);
    fn requests_per_second(rate: u32) -> String = traffic::requests_per_second(rate).text(lang);
    fn ready_endpoints(count: usize) -> String = traffic::ready_endpoints(count).text(lang);
    fn rules_on(node: &str) -> String = traffic::rules_on(node).plain(lang);
    fn pods_without_node(count: usize) -> String = traffic::pods_without_node(count).text(lang);
    fn pod_answered(count: &str) -> String = traffic::pod_answered(count).plain(lang);
    fn revision_number(number: u64) -> String = traffic::revision_number(number).text(lang);
    fn request_number(number: u64) -> String = traffic::request_number(number).text(lang);
    fn offset(millis: i32) -> String = traffic::offset(millis).text(lang);
    fn this_request(at: &str) -> String = traffic::this_request(at).plain(lang);
    fn failing_for(millis: i32) -> String = traffic::failing_for(millis).text(lang);
    fn no_endpoints_for(millis: i32) -> String = traffic::no_endpoints_for(millis).text(lang);
    fn replayed(before: u64, after: u64) -> String = traffic::replayed(before, after).text(lang);
    fn party(party: &Party) -> String = traffic::party(party, lang);
    fn party_state(party: &Party, is_on: bool, has_pod: bool) -> &'static str =
        traffic::party_state(party, is_on, has_pod)[lang];
    fn files_rejected(names: &[String]) -> String = workspace::files_rejected(names).plain(lang);
}
