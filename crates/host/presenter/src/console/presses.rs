//! Follows the command of each button and of the embed API to its end, and reports the result.
//!
//! Invariant: a toast is worded from the run, and every `Intent::Exec` gets one response.

use std::sync::Arc;

use orrery_cluster::{Command, Session, run_of};
use orrery_i18n::shells as texts;
use orrery_protocol::host::{Change, Notice};
use orrery_terminal::{Run, RunState};
use orrery_ui_model::console::ConsoleChange;
use orrery_view::story::ActivityEvent;

use crate::command_events::{brief_line, has_applied_any, run_event};
use crate::console;
use crate::context::{Context, notice};
use crate::work::Work;

/// A command line whose result has not been reported.
struct Press {
    command: Arc<Command>,
    /// The ID under which the embed API waits for its output.
    exec: Option<u64>,
    /// Whether its success is worth a reminder that time is paused.
    offers_play: bool,
    /// Whether a toast has said why it is held up.
    is_delay_reported: bool,
}

impl Press {
    fn abandon(self) -> Option<Change> {
        let reason = "the session was rewound or replaced before the command ended".to_owned();
        Some(Change::Console(ConsoleChange::Executed(self.exec?, Err(reason))))
    }
}

#[derive(Default)]
pub(crate) struct Presses {
    open: Vec<Press>,
    /// The embed API's latest command.
    last_exec: Option<Arc<Command>>,
}

impl Presses {
    /// Starts following the session's last command.
    pub(crate) fn follow_last(&mut self, session: &Session) {
        let Some(command) = session.done().last().map(|it| it.command.clone()) else { return };
        self.open.push(Press { command, exec: None, offers_play: false, is_delay_reported: false });
    }

    /// Asks for a reminder that time is paused, if the latest press succeeds. An empty map shows
    /// its own hint.
    pub(crate) fn offer_play(&mut self, cx: Context<'_>) {
        let picture = cx.pictures.current();
        let mut pods = picture.pods.values().filter(|pod| !pod.is_system());
        let has_pods = cx.pictures.loads().is_some()
            || pods.any(|pod| pod.node.as_ref().is_none_or(|it| picture.workers.contains_key(it)));
        if let Some(press) = self.open.last_mut() {
            press.offers_play |= has_pods && cx.work != Work::Play;
        }
    }

    /// Stops following, and returns the responses that the embed API is owed.
    pub(crate) fn abandon(&mut self) -> Vec<Change> {
        std::mem::take(self).open.into_iter().filter_map(Press::abandon).collect()
    }

    /// Reports the output of the last press to the embed API, under this ID.
    pub(crate) fn report_last_as(&mut self, id: u64) {
        if let Some(press) = self.open.last_mut() {
            press.exec = Some(id);
            self.last_exec = Some(press.command.clone());
        }
    }

    /// Returns the shell in which the embed API left a program waiting for input.
    pub(crate) fn shell_awaiting_exec(&self, cx: Context<'_>) -> Option<u8> {
        let start = Self::present_run(cx.session, self.last_exec.as_ref()?)?.start?;
        let shell = cx.session.cluster().terminal().shell(start.shell)?;
        let is_last = shell.screen().commands_end() == start.command + 1;
        (is_last && !shell.is_busy() && !shell.is_free()).then_some(start.shell)
    }

    fn present_run<'a>(session: &'a Session, command: &Arc<Command>) -> Option<&'a Run> {
        run_of(command, session.cluster().terminal().runs(), session.timeline())
    }

    /// Reports the presses that have ended or are held up.
    pub(crate) fn report(
        &mut self,
        cx: Context<'_>,
        has_story: bool,
        is_in_raft: bool,
        out: &mut Vec<Change>,
    ) {
        if cx.session.is_seeking() {
            return;
        }
        for mut press in std::mem::take(&mut self.open) {
            let Some(run) = Self::present_run(cx.session, &press.command).cloned() else {
                out.extend(press.abandon());
                continue;
            };
            let terminal = cx.session.cluster().terminal();
            if terminal.is_pending(&run) {
                press.is_delay_reported =
                    press.is_delay_reported || Self::report_delay(cx, &run, has_story, out);
                self.open.push(press);
            } else if let Some(id) = press.exec {
                let output = match run.state {
                    RunState::Discarded => Err("the command was canceled before it ran".to_owned()),
                    _ => Ok(console::output_of(terminal, &run)),
                };
                out.push(Change::Console(ConsoleChange::Executed(id, output)));
            } else {
                Self::report_result(cx, &run, press.offers_play, is_in_raft, out);
            }
        }
    }

    /// Says why a line is held up, if only the user can change that. Returns whether it did.
    fn report_delay(cx: Context<'_>, run: &Run, has_story: bool, out: &mut Vec<Change>) -> bool {
        let terminal = cx.session.cluster().terminal();
        let is_full =
            terminal.unused_shell().is_none() && !terminal.shells().any(|it| it.is_free());
        let is_paused = cx.work == Work::Idle && !has_story;
        let text = match run.state {
            RunState::Waiting if is_full => texts::all_busy,
            RunState::Waiting if is_paused => texts::paused_before,
            RunState::Running if is_paused && run.applied_file().is_some() => texts::paused_during,
            _ => return false,
        };
        out.push(notice(text(&brief_line(&run.line))));
        true
    }

    fn report_result(
        cx: Context<'_>,
        run: &Run,
        offers_play: bool,
        is_in_raft: bool,
        out: &mut Vec<Change>,
    ) {
        // The page shows kubectl's own refusal of a file. A lesson and the Raft view run commands
        // that are meant to fail, and explain them.
        let is_explained = match run.applied_file() {
            _ if run.state == RunState::Discarded => false,
            Some(_) => !has_applied_any(run),
            None => is_in_raft || cx.has_player,
        };
        let notice = match run_event(run) {
            ActivityEvent::Did(_) if is_explained || run.state == RunState::Interrupted => return,
            ActivityEvent::Did(texts) => Notice::Message(texts.map(String::from)),
            _ if offers_play && cx.work != Work::Play => Notice::AppliedWhilePaused,
            _ => return,
        };
        out.push(Change::Notice(notice));
    }
}
