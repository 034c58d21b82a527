//! The names that messages had in earlier releases.

use super::Lang;
use orrery_view::raft::{MemberAction, MessageAction, SafetyInvariant, StabilityWarning};

/// Defines methods that forward to their new names. `as const` makes one a `const fn`.
macro_rules! aliases {
    ($($old:ident($($arg:ident: $ty:ty),*) -> $output:ty = $new:ident $(as $kind:tt)?;)*) => {
        impl Lang {
            $(
                #[doc(hidden)]
                #[deprecated(note = "renamed; see docs/reference/upgrading.md")]
                pub $($kind)? fn $old(self, $($arg: $ty),*) -> $output {
                    self.$new($($arg),*)
                }
            )*
        }
    };
}

aliases! {
    grain_message() -> &'static str = step_message;
    grain_write() -> &'static str = step_write;
    grain_action() -> &'static str = step_action;
    grain_tick() -> &'static str = step_tick;
    grain_tick_hint() -> &'static str = step_tick_hint;
    grain_phase() -> &'static str = step_phase;
    grain_phase_hint() -> &'static str = step_phase_hint;
    grain_term() -> &'static str = step_term;
    grain_term_hint() -> &'static str = step_term_hint;
    grain_message_hint() -> &'static str = step_message_hint;
    grain_write_hint() -> &'static str = step_write_hint;
    grain_action_hint() -> &'static str = step_action_hint;
    grain_commit() -> &'static str = step_commit;
    grain_commit_hint() -> &'static str = step_commit_hint;
    marker_trouble() -> &'static str = marker_unschedulable;
    hand_scale() -> &'static str = action_scale;
    hand_delete_pod() -> &'static str = action_delete_pod;
    hand_delete() -> &'static str = action_delete;
    hand_heal_all() -> &'static str = action_heal_all;
    hand_heal_all_hint() -> &'static str = action_heal_all_hint;
    hand_stop(host: &str) -> String = action_stop;
    hand_stop_leader(host: &str) -> String = action_stop_leader;
    hand_start(host: &str) -> String = action_start;
    hand_restart(host: &str) -> String = action_restart;
    hand_isolate(host: &str) -> String = action_isolate;
    hand_cut(a: &str, b: &str) -> String = action_cut;
    hand_heal(a: &str, b: &str) -> String = action_heal;
    raft_said() -> &'static str = raft_log_lines;
    raft_luck() -> &'static str = raft_timer_jitter;
    raft_troupe() -> &'static str = raft_sandbox_members;
    raft_hands() -> &'static str = raft_actions;
    raft_unrest(warning: StabilityWarning) -> String = raft_stability_warning;
    raft_known(matched: u64, next: u64) -> String = raft_progress;
    lamp(invariant: SafetyInvariant) -> &'static str = invariant as const;
    lamp_reason(invariant: SafetyInvariant) -> &'static str = invariant_reason as const;
    message_deed(action: MessageAction) -> &'static str = message_action as const;
    member_deed(action: MemberAction) -> &'static str = member_action as const;
}
