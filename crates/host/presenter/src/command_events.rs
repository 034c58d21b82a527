//! Converts the user's commands into the page's events.

use smol_str::{SmolStr, ToSmolStr};

use orrery_cluster::{Command, MemberAction, MessageAction, Topology};
use orrery_i18n::{Message, Texts, raft_steps as texts, shells, shorten};
use orrery_terminal::{Run, RunState, ShellAction};
use orrery_tutorial::runner::own_purpose;
use orrery_view::story::{ActivityEvent, Fault};

use super::names::component_location;

/// Returns as much of a command line as a sentence or a tab shows.
pub(crate) fn brief_line(line: &str) -> String {
    shorten(line, 80).replace('\n', " ")
}

/// Returns whether the server accepted any object of a `kubectl apply`.
pub(crate) fn has_applied_any(run: &Run) -> bool {
    run.results.changed() + run.results.unchanged() > 0
}

/// Returns whether a tutorial, and not its reader, typed this for a purpose of its own.
pub(crate) fn is_tutorials_own(command: &Command) -> bool {
    matches!(command, Command::Type { line } if own_purpose(line).is_some())
}

/// Returns the event that says what a command line did.
pub(crate) fn run_event(run: &Run) -> ActivityEvent {
    let line = brief_line(&run.line);
    match (run.state, run.applied_file()) {
        _ if let Some(purpose) = own_purpose(&run.line) => did(purpose),
        (RunState::Waiting, _) => did(shells::waits(&line)),
        (RunState::Discarded, _) => did(shells::discarded(&line)),
        (RunState::Interrupted, _) => did(shells::interrupted(&line)),
        (RunState::Running, Some(file)) => did(shells::applying(file)),
        (RunState::Exited(0), Some(file)) if run.results.changed() > 0 => {
            ActivityEvent::Applied(file.into())
        }
        (RunState::Exited(0), Some(file)) if run.results.unchanged() > 0 => {
            did(shells::unchanged(file))
        }
        (RunState::Running | RunState::HandedOn | RunState::Exited(0), _) => {
            ActivityEvent::Ran(run.line.clone())
        }
        (RunState::Exited(_), Some(file)) if has_applied_any(run) => {
            did(shells::partly_refused(file))
        }
        (RunState::Exited(_), Some(file)) => did(shells::refused(file)),
        (RunState::Exited(code), None) => did(shells::exited(&line, code)),
    }
}

/// Returns the event for a user command. For a line whose run is known, [`run_event`] says more.
pub(crate) fn command_event(command: &Command, topology: &Topology) -> ActivityEvent {
    let name = |host: &str| SmolStr::from(host);
    match command {
        Command::Type { line } if let Some(purpose) = own_purpose(line) => did(purpose),
        Command::Type { line } => ActivityEvent::Ran(line.into()),
        Command::Shell(ShellAction::Select(number)) => did(shells::selected(*number)),
        Command::Shell(ShellAction::Close(number)) => did(shells::closed(*number)),
        Command::Shell(ShellAction::Copy) => did(shells::COPIED),
        Command::Shell(ShellAction::Free) => did(shells::SEEKS_FREE),
        Command::Write { name, .. } => ActivityEvent::Wrote(name.into()),
        Command::Profile { name, text } if text.trim().is_empty() => {
            did(orrery_i18n::behavior::you_unloaded(name))
        }
        Command::Profile { name, .. } => did(orrery_i18n::behavior::you_loaded(name)),
        Command::Interrupt => ActivityEvent::Ran("^C".into()),
        Command::PowerOff { host } => ActivityEvent::Fault(Fault::StopHost(name(host))),
        Command::PowerOn { host } => ActivityEvent::Fault(Fault::StartHost(name(host))),
        Command::Stop { component } => {
            ActivityEvent::Fault(Fault::StopPart(component_location(*component, topology)))
        }
        Command::Start { component } => {
            ActivityEvent::Fault(Fault::StartPart(component_location(*component, topology)))
        }
        Command::Cut { a, b } => ActivityEvent::Fault(Fault::CutLink(name(a), name(b))),
        Command::Mend { a, b } => ActivityEvent::Fault(Fault::HealLink(name(a), name(b))),
        Command::Isolate { host } => ActivityEvent::Fault(Fault::Isolate(name(host))),
        Command::MendAll => ActivityEvent::Fault(Fault::HealAll),
        Command::Member { host, deed } => member_event(host, deed),
        Command::Message { deed, .. } => did(message_text(deed)),
        Command::CutOneWay { from, to } => did(texts::blocked(from, to)),
        Command::Worsen { a, b, .. } => did(texts::degraded(a, b)),
        Command::Partition { groups } => {
            let groups: Vec<String> = groups.iter().map(|group| group.join(", ")).collect();
            did(texts::split(&groups.join(" | ")))
        }
        Command::Timers { .. } => did(texts::RESET_TIMERS),
        Command::Tune { .. } => did(texts::TUNED),
        // The name of a drill would give a challenge's fault away.
        Command::Drill { deed: orrery_cluster::DrillAction::Named(_) } => {
            ActivityEvent::Ran("drill".into())
        }
        Command::Finish { .. }
        | Command::Drill { .. }
        | Command::Restore { .. }
        | Command::Http { .. }
        | Command::Input { .. }
        | Command::Download { .. }
        | Command::HangUp { .. } => ActivityEvent::Ran(command.to_smolstr()),
    }
}

fn did(message: impl Into<Message>) -> ActivityEvent {
    ActivityEvent::Did(message.into().brief_in_both())
}

fn member_event(host: &str, action: &MemberAction) -> ActivityEvent {
    let text = match action {
        MemberAction::Pause => texts::paused_member,
        MemberAction::Resume => texts::resumed_member,
        MemberAction::TimeOut => texts::expired_timer,
        MemberAction::Crash | MemberAction::CrashStop => texts::crashed,
        MemberAction::SlowDisk { micros } => {
            return did(texts::slowed_disk(host, micros / 1000));
        }
        MemberAction::FullDisk { is_full: true } => texts::filled_disk,
        MemberAction::FullDisk { is_full: false } => texts::freed_disk,
        MemberAction::CorruptData | MemberAction::CorruptSnapshot => texts::corrupted,
        MemberAction::Wipe => texts::wiped,
        MemberAction::Manual { is_manual: true } => texts::took_over,
        MemberAction::Manual { is_manual: false } => texts::handed_back,
        MemberAction::Answer { is_granted: true } => texts::granted,
        MemberAction::Answer { is_granted: false } => texts::refused,
    };
    did(text(host))
}

const fn message_text(action: &MessageAction) -> Texts {
    match action {
        MessageAction::Deliver => texts::DELIVERED_MESSAGE,
        MessageAction::Hold => texts::HELD_MESSAGE,
        MessageAction::Drop => texts::DROPPED_MESSAGE,
        MessageAction::Duplicate => texts::DUPLICATED_MESSAGE,
        MessageAction::Delay { .. } => texts::DELAYED_MESSAGE,
    }
}
