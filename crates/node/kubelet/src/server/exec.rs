//! Exec and attach: runs a command in a container, or connects to the streams of its main process.
//!
//! Models pkg/kubelet/server/server.go getExec and the container runtime's streaming server
//! (k8s.io/kubelet/pkg/cri/streaming/remotecommand): output is sent on the stdout and stderr
//! channels, and the exit status on the error channel.

use super::{
    POLL_INTERVAL, Stream, StreamKind, StreamPoll, TEXT_PLAIN, end_stream, respond, send_chunk,
};
use crate::Kubelet;
use crate::go_format::exec_error;
use crate::node_context::Out;
use crate::worker::{PodWorker, container_at};
use orrery_api::channel::{CLOSE, END, ERROR, INTERRUPT, STDERR, STDIN, STDOUT};
use orrery_api::{Connect, ExecOptions, HttpResponse, Str, Value};
use orrery_images::PodProcesses;
use orrery_sim::{Printout, Time};
use orrery_userland::{Input, Stream as Channel};

/// The maximum number of buffered stdin bytes.
const INPUT_MAX: usize = 8 << 20;
/// The exit code after SIGKILL.
const KILLED: i32 = 137;

/// An exec or attach session.
#[derive(Clone, Debug)]
pub(super) struct ExecSession {
    /// The process's channel in the interpreter, once started. Channel 0 is the main process.
    channel: Option<u32>,
    /// Stdin that has not been passed to the process yet.
    input: String,
    /// True if stdin was closed and the process has yet to see that.
    is_stdin_closed: bool,
    /// True if the client sent more stdin than fits the buffer, which ends the session.
    has_overflowed: bool,
    has_terminal: bool,
    /// True if the user pressed Ctrl+C.
    is_interrupted: bool,
    /// True if the user pressed Ctrl+D.
    has_eof: bool,
    /// True while the process is blocked on stdin.
    awaits_input: bool,
    /// True if a prompt was sent since the client's last input.
    has_prompted: bool,
    /// The position up to which the main process's log has been sent.
    log_position: u64,
    /// The version of the pod's files at the last poll.
    files_version: u64,
    /// True if a program has declined something that no message has reported yet.
    has_declined: bool,
}

/// A chunk of output and its stream.
type OutputChunk = (Channel, Str);

impl ExecSession {
    /// Returns whether there is input or output to handle, now or before `next_poll`.
    pub(super) fn needs_poll(&self, inside: Option<&PodProcesses>, next_poll: Time) -> bool {
        let (Some(inside), Some(channel @ 1..)) = (inside, self.channel) else { return true };
        let is_pressed = self.is_interrupted || self.has_eof || self.has_overflowed;
        let is_quiet = self.input.is_empty() && !self.is_stdin_closed && !is_pressed;
        let needs_prompt = self.has_terminal && !self.has_prompted && inside.awaits("", channel);
        !is_quiet
            || needs_prompt
            || inside.has_news(channel)
            || inside.next_event().is_some_and(|at| at < next_poll)
    }

    /// Creates a session whose process has not been started or attached yet.
    pub(super) fn new(options: &ExecOptions) -> Self {
        Self {
            channel: None,
            input: options.input.as_ref().map(Str::to_string).unwrap_or_default(),
            is_stdin_closed: options.input.is_some() || !options.stdin,
            has_overflowed: false,
            has_terminal: options.tty,
            is_interrupted: false,
            has_eof: false,
            awaits_input: false,
            has_prompted: false,
            log_position: 0,
            files_version: 0,
            has_declined: false,
        }
    }

    /// Handles a message from the client, whose first character is the channel.
    pub(super) fn on_client_message(&mut self, text: &str) {
        let mut chars = text.chars();
        match chars.next() {
            Some(STDIN) if self.input.len() + text.len() <= INPUT_MAX => {
                self.input.push_str(chars.as_str());
                if !self.has_terminal {
                    return;
                }
                self.has_prompted = false;
                if let Some(at) = self.input.rfind(INTERRUPT) {
                    self.input.drain(..=at);
                    self.is_interrupted = true;
                }
                if let Some(at) = self.input.find(END) {
                    self.input.truncate(at);
                    self.has_eof = true;
                }
            }
            Some(STDIN) => self.has_overflowed = true,
            Some(CLOSE) if chars.next() == Some(STDIN) => self.is_stdin_closed = true,
            _ => {}
        }
    }

    /// Encodes output as channel messages.
    fn messages(&mut self, mut chunks: Vec<OutputChunk>) -> Vec<Printout> {
        chunks.retain(|(_, text)| !text.is_empty());
        if self.has_terminal && self.awaits_input {
            let (channel, last) = chunks.pop().unwrap_or((Channel::Out, Str::default()));
            let (lines, prompt) = last.split_at(last.rfind('\n').map_or(0, |at| at + 1));
            chunks.extend((!lines.is_empty()).then(|| (channel, lines.into())));
            if !std::mem::replace(&mut self.has_prompted, true) || !prompt.is_empty() {
                chunks.extend([(channel, Str::default()), (channel, prompt.into())]);
            }
        }
        let message = |(channel, text): OutputChunk| match (channel, self.has_terminal) {
            (_, true) => format!("{STDOUT}{}", text.replace('\n', "\r\n")),
            (Channel::Err, false) => format!("{STDERR}{text}"),
            (Channel::Out, false) => format!("{STDOUT}{text}"),
        };
        let mut messages: Vec<Printout> =
            chunks.into_iter().map(message).map(Printout::from).collect();
        if let Some(first) = messages.first_mut()
            && std::mem::take(&mut self.has_declined)
        {
            *first = Printout::declined(first.as_str());
        }
        messages
    }
}

/// Encodes an exit code as the session's final message.
pub(super) fn exit_message(code: i32) -> String {
    if code == 0 {
        return format!("{ERROR}{{\"metadata\":{{}},\"status\":\"Success\"}}");
    }
    let cause = Value::map([("reason", "ExitCode".into()), ("message", code.to_string().into())]);
    let exit_message = Value::map([
        ("metadata", Value::map::<&str, 0>([])),
        ("status", "Failure".into()),
        (
            "message",
            format!(
                "command terminated with non-zero exit code: command terminated with exit code \
                 {code}"
            )
            .into(),
        ),
        ("reason", "NonZeroExitCode".into()),
        ("details", Value::map([("causes", Value::from(vec![cause]))])),
    ]);
    format!("{ERROR}{}", exit_message.to_json())
}

/// Encodes the error for a command that could not be run. The apiserver wraps the runtime's error,
/// so the prefix appears twice.
fn error_message(reason: &str) -> String {
    let inner = format!("Internal error occurred: error executing command in container: {reason}");
    let cause = Value::map([("message", inner.as_str().into())]);
    let status = Value::map([
        ("metadata", Value::map::<&str, 0>([])),
        ("status", "Failure".into()),
        ("message", format!("Internal error occurred: {inner}").into()),
        ("reason", "InternalError".into()),
        ("details", Value::map([("causes", Value::from(vec![cause]))])),
        ("code", 500.into()),
    ]);
    format!("{ERROR}{}", status.to_json())
}

impl Kubelet {
    /// Starts the session if needed, and sends the output since the last poll.
    pub(super) fn poll_exec(&mut self, stream: &mut Stream, out: &mut Out) -> StreamPoll {
        let StreamKind::Exec(session) = &stream.kind else { return StreamPoll::Done };
        let client = stream.client;
        let mut session = session.clone();
        if session.channel.is_none() {
            let response = HttpResponse { streams: true, ..HttpResponse::new(101, TEXT_PLAIN, "") };
            respond(client, response, out);
            self.start_interpreting(stream.pod);
            if let Err(reason) = self.begin_exec(stream, &mut session, out) {
                send_chunk(client, error_message(&exec_error(&reason, out.now().as_micros())), out);
                end_stream(client, out);
                return StreamPoll::Done;
            }
        }
        if session.has_overflowed {
            let reason = format!("simulation limit exceeded: more than {INPUT_MAX} bytes of stdin");
            send_chunk(client, error_message(&reason), out);
            end_stream(client, out);
            return StreamPoll::Done;
        }
        let files_version = session.files_version;
        let (chunks, ended, next) = self.exchange_io(stream, &mut session, out);
        let has_written = session.files_version != files_version;
        for message in session.messages(chunks) {
            send_chunk(client, message, out);
        }
        stream.kind = StreamKind::Exec(session);
        // Other pods may see the process's writes, and its container may have exited.
        let notify = if has_written { PodWorker::on_files_changed } else { PodWorker::on_wake };
        self.update_worker(stream.pod, out, notify);
        let Some(code) = ended else {
            return StreamPoll::Until(next.unwrap_or(out.now() + POLL_INTERVAL));
        };
        send_chunk(client, exit_message(code), out);
        end_stream(client, out);
        StreamPoll::Done
    }

    /// Starts the command, or attaches to the container's main process.
    fn begin_exec(
        &mut self,
        stream: &Stream,
        session: &mut ExecSession,
        out: &Out,
    ) -> Result<(), String> {
        let Connect::Exec(options) = &*stream.request.how else {
            session.channel = Some(0);
            session.log_position = self.attach_position(stream);
            return Ok(());
        };
        let input = match (options.stdin, &options.input) {
            (_, Some(text)) => Input::Text(text.clone()),
            (true, None) => Input::Open,
            (false, None) => Input::Null,
        };
        if options.input.is_some() {
            session.input.clear();
        }
        let name = &stream.request.container;
        let launch = self.host.runtime.with_interpreter(stream.pod, out.now(), |inside, disks| {
            inside.exec(name, &options.command, (&input, options.tty), disks)
        });
        session.channel = Some(launch.unwrap_or_else(|| Err("container not found".to_owned()))?);
        Ok(())
    }

    /// Returns the log position to attach at: the end, or the start of an unterminated last line
    /// such as a prompt.
    fn attach_position(&self, stream: &Stream) -> u64 {
        let inside = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let log = inside.and_then(|it| it.log(&stream.request.container, stream.attempt));
        let Some(log) = log else { return 0 };
        let is_terminated = log.last().is_none_or(|entry| entry.text.ends_with('\n'));
        log.end() - u64::from(!is_terminated)
    }

    /// Passes buffered input to the process. Returns its output, its exit code if it exited, and
    /// the time of the next poll.
    fn exchange_io(
        &mut self,
        stream: &Stream,
        session: &mut ExecSession,
        out: &Out,
    ) -> (Vec<OutputChunk>, Option<i32>, Option<Time>) {
        let name = &stream.request.container;
        let now = out.now();
        let channel = session.channel.unwrap_or_default();
        let found = self.stream_target(stream);
        let had_exited = found.as_ref().is_none_or(|found| found.ended.is_some_and(|at| at <= now));
        // Unless the container has `stdinOnce`, the end of a client's input only detaches it.
        let is_once = found.is_some_and(|it| {
            let container = container_at(&it.worker.pod.spec, stream.at);
            container.other("stdinOnce").and_then(Value::as_bool) == Some(true)
        });
        let has_stdin = matches!(&*stream.request.how, Connect::Attach(options) if options.stdin);
        let keeps_stdin = channel == 0 && !(is_once && has_stdin);
        let detaches = keeps_stdin && std::mem::take(&mut session.is_stdin_closed) && has_stdin;
        let polled = self.host.runtime.with_interpreter(stream.pod, now, |inside, disks| {
            if !had_exited && std::mem::take(&mut session.is_interrupted) {
                inside.interrupt(name, channel, disks);
            }
            if !had_exited && !session.input.is_empty() {
                inside.write(name, channel, &std::mem::take(&mut session.input), disks);
            }
            if !had_exited && std::mem::take(&mut session.has_eof) {
                inside.end_input(name, channel, disks);
            }
            if !had_exited && std::mem::take(&mut session.is_stdin_closed) {
                inside.close(name, channel, disks);
            }
            session.files_version = inside.files_version(disks);
            session.awaits_input = !had_exited && inside.awaits(name, channel);
            if channel > 0 {
                let output = inside.take_output(channel);
                session.has_declined |= output.iter().any(|it| it.decline.is_some());
                let chunks: Vec<OutputChunk> =
                    output.into_iter().map(|output| (output.stream, output.text)).collect();
                return (chunks, inside.end_of(channel), inside.next_event());
            }
            let mut chunks = Vec::new();
            if let Some(log) = inside.log(name, stream.attempt) {
                let new = log.range(session.log_position.max(log.start())..log.end());
                for entry in new.take_while(|entry| entry.at <= now) {
                    session.has_declined |= entry.decline.is_some();
                    chunks.push((entry.stream, entry.text.clone()));
                }
                session.log_position = session.log_position.max(log.start()) + chunks.len() as u64;
            }
            (chunks, None, inside.next_event())
        });
        let (chunks, ended, next) = polled.unwrap_or((Vec::new(), Some(KILLED), None));
        // The pod status reports the main process's exit code, so attach just ends.
        let has_exited = detaches || channel == 0 && self.has_exited(stream, now);
        (chunks, if has_exited { Some(0) } else { ended }, next)
    }

    /// Returns whether the container instance that a stream targets has exited.
    fn has_exited(&self, stream: &Stream, now: Time) -> bool {
        let Some(found) = self.stream_target(stream) else { return true };
        let inside = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let is_running = inside.is_some_and(|inside| inside.is_running(&found.run.name));
        found.ended.is_some_and(|at| at <= now) || !is_running
    }

    /// Handles a client's disconnect: ends an exec'd process, or closes the main process's stdin if
    /// `stdinOnce` is set.
    pub(super) fn on_client_disconnected(&mut self, stream: &Stream, out: &mut Out) {
        let StreamKind::Exec(ExecSession { channel: Some(channel), .. }) = &stream.kind else {
            return;
        };
        let name = &stream.request.container;
        let channel = *channel;
        let Some(worker) = self.workers.get(&stream.pod) else { return };
        let once =
            container_at(&worker.pod.spec, stream.at).other("stdinOnce").and_then(Value::as_bool);
        self.host.runtime.with_interpreter(stream.pod, out.now(), |inside, disks| match channel {
            0 if once == Some(true) => inside.close(name, 0, disks),
            0 => {}
            channel => inside.leave(channel),
        });
        self.update_worker(stream.pod, out, PodWorker::on_files_changed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_message_carries_the_exit_status() {
        assert_eq!(exit_message(0), "\u{3}{\"metadata\":{},\"status\":\"Success\"}");
        assert!(exit_message(3).contains("\"reason\":\"NonZeroExitCode\""));
        assert!(exit_message(3).contains("command terminated with exit code 3"));
        assert!(
            error_message("x").contains("Internal error occurred: Internal error occurred: error")
        );
    }

    #[test]
    fn client_messages_are_routed_by_channel() {
        let mut session = ExecSession::new(&ExecOptions { stdin: true, ..ExecOptions::default() });
        session.on_client_message("\u{0}ab");
        session.on_client_message("\u{4}{\"Width\":80}");
        session.on_client_message("");
        assert_eq!((session.input.as_str(), session.is_stdin_closed), ("ab", false));
        session.on_client_message("\u{ff}\u{0}");
        assert!(session.is_stdin_closed);
        session.on_client_message(&format!("\u{0}{}", "x".repeat(INPUT_MAX)));
        assert_eq!(session.input, "ab", "the stdin buffer is bounded");
        assert!(session.has_overflowed);
    }
}
