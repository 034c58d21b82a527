//! The methods of `Lang` that a later release renamed.

use orrery_view::raft::{MemberAction, MessageAction, SafetyInvariant, StabilityWarning};
use orrery_view::story::{ActivityEvent, Explanation, Sentence};

use super::Lang;

/// Defines a deprecated method for each `fn old(arguments) -> Type = new;`.
macro_rules! renamed {
    ($($($word:ident)+ ($($arg:ident: $ty:ty),*) -> $output:ty = $new:ident;)*) => {
        #[doc(hidden)]
        impl Lang {
            $(
                #[deprecated(note = "renamed; see docs/reference/generated/renamed.md")]
                pub $($word)+(self, $($arg: $ty),*) -> $output {
                    self.$new($($arg),*)
                }
            )*
        }
    };
}

renamed! {
    fn grain_message() -> &'static str = step_message;
    fn grain_write() -> &'static str = step_write;
    fn grain_action() -> &'static str = step_action;
    fn grain_tick() -> &'static str = step_tick;
    fn grain_tick_hint() -> &'static str = step_tick_hint;
    fn grain_phase() -> &'static str = step_phase;
    fn grain_phase_hint() -> &'static str = step_phase_hint;
    fn grain_term() -> &'static str = step_term;
    fn grain_term_hint() -> &'static str = step_term_hint;
    fn grain_message_hint() -> &'static str = step_message_hint;
    fn grain_write_hint() -> &'static str = step_write_hint;
    fn grain_action_hint() -> &'static str = step_action_hint;
    fn grain_commit() -> &'static str = step_commit;
    fn grain_commit_hint() -> &'static str = step_commit_hint;
    fn deed(event: &ActivityEvent) -> Sentence = event;
    fn answer(explanation: &Explanation) -> Sentence = explanation;
    fn marker_trouble() -> &'static str = marker_unschedulable;
    fn hand_scale() -> &'static str = action_scale;
    fn hand_delete_pod() -> &'static str = action_delete_pod;
    fn hand_delete() -> &'static str = action_delete;
    fn hand_heal_all() -> &'static str = action_heal_all;
    fn hand_heal_all_hint() -> &'static str = action_heal_all_hint;
    fn hand_stop(host: &str) -> String = action_stop;
    fn hand_stop_leader(host: &str) -> String = action_stop_leader;
    fn hand_start(host: &str) -> String = action_start;
    fn hand_restart(host: &str) -> String = action_restart;
    fn hand_isolate(host: &str) -> String = action_isolate;
    fn hand_cut(a: &str, b: &str) -> String = action_cut;
    fn hand_heal(a: &str, b: &str) -> String = action_heal;
    fn raft_said() -> &'static str = raft_log_lines;
    fn raft_luck() -> &'static str = raft_timer_jitter;
    fn raft_troupe() -> &'static str = raft_sandbox_members;
    fn raft_hands() -> &'static str = raft_actions;
    fn raft_unrest(warning: StabilityWarning) -> String = raft_stability_warning;
    fn raft_known(matched: u64, next: u64) -> String = raft_progress;
    const fn lamp(invariant: SafetyInvariant) -> &'static str = invariant;
    const fn lamp_reason(invariant: SafetyInvariant) -> &'static str = invariant_reason;
    const fn message_deed(action: MessageAction) -> &'static str = message_action;
    const fn member_deed(action: MemberAction) -> &'static str = member_action;
}
