//! Programs that are run in containers beside their first, and who listens to the first or types
//! into it.
//!
//! Models pkg/kubelet/server/server.go getExec and the streaming server of the container runtime
//! (k8s.io/kubelet/pkg/cri/streaming/remotecommand): what is printed goes out over channels, how it
//! ended over the last of them.

use super::{Flow, LOOK, Stream, TEXT, Work, answer_with, end, more};
use crate::Kubelet;
use crate::host::Out;
use crate::text::exec_error;
use crate::worker::{PodWorker, nth};
use orrery_api::channel::{CLOSE, END, ERROR, INTERRUPT, STDERR, STDIN, STDOUT};
use orrery_api::{Connect, ExecOptions, HttpResponse, Str, Value};
use orrery_programs::{Input, Stream as Channel};
use orrery_sim::Time;
use orrery_workload::Inside;

/// How much is kept that a program has not read.
const INPUT_MAX: usize = 1 << 20;
/// What SIGKILL makes of a process.
const KILLED: i32 = 137;

/// A program that runs, or is listened to.
#[derive(Clone, Debug)]
pub struct Running {
    /// Where it is heard in its container, once it runs; the first program is on channel 0.
    channel: Option<u32>,
    /// What has been piped into it and is not passed on yet.
    input: String,
    /// Whether nothing more will be piped into it.
    is_closed: bool,
    has_terminal: bool,
    /// Whether somebody has pressed Ctrl+C.
    is_interrupted: bool,
    /// Whether somebody has pressed Ctrl+D.
    is_ended: bool,
    /// Whether its program waits for what is typed.
    waits: bool,
    /// Whether the client has been told so since it last typed something.
    has_asked: bool,
    /// Up to where the log of a first program has been told.
    told: u64,
    /// The version of the files in the pod when they were looked at last.
    version: u64,
}

/// Something that is to be sent: what was printed, and where.
type Said = (Channel, Str);

impl Running {
    /// Whether there is anything to hear of it, or will be before `wakes`.
    pub fn has_news(&self, inside: Option<&Inside>, wakes: Time) -> bool {
        let (Some(inside), Some(channel @ 1..)) = (inside, self.channel) else { return true };
        let is_pressed = self.is_interrupted || self.is_ended;
        let is_quiet = self.input.is_empty() && !self.is_closed && !is_pressed;
        let asks = self.has_terminal && !self.has_asked && inside.awaits("", channel);
        !is_quiet
            || asks
            || inside.has_news(channel)
            || inside.next_event().is_some_and(|at| at < wakes)
    }

    /// A program that is about to be run, or to be listened to.
    pub fn new(options: &ExecOptions) -> Self {
        Self {
            channel: None,
            input: options.input.as_ref().map(Str::to_string).unwrap_or_default(),
            is_closed: options.input.is_some() || !options.stdin,
            has_terminal: options.tty,
            is_interrupted: false,
            is_ended: false,
            waits: false,
            has_asked: false,
            told: 0,
            version: 0,
        }
    }

    /// Something has come over a channel.
    pub fn hear(&mut self, text: &str) {
        let mut chars = text.chars();
        match chars.next() {
            Some(STDIN) if self.input.len() + text.len() <= INPUT_MAX => {
                self.input.push_str(chars.as_str());
                if !self.has_terminal {
                    return;
                }
                self.has_asked = false;
                if let Some(at) = self.input.rfind(INTERRUPT) {
                    self.input.drain(..=at);
                    self.is_interrupted = true;
                }
                if let Some(at) = self.input.find(END) {
                    self.input.truncate(at);
                    self.is_ended = true;
                }
            }
            Some(CLOSE) if chars.next() == Some(STDIN) => self.is_closed = true,
            _ => {}
        }
    }

    /// The messages that tell what was printed.
    fn messages(&mut self, mut said: Vec<Said>) -> Vec<String> {
        said.retain(|(_, text)| !text.is_empty());
        if self.has_terminal && self.waits {
            let (channel, last) = said.pop().unwrap_or((Channel::Out, Str::default()));
            let (lines, prompt) = last.split_at(last.rfind('\n').map_or(0, |at| at + 1));
            said.extend((!lines.is_empty()).then(|| (channel, lines.into())));
            if !std::mem::replace(&mut self.has_asked, true) || !prompt.is_empty() {
                said.extend([(channel, Str::default()), (channel, prompt.into())]);
            }
        }
        let message = |(channel, text): Said| match (channel, self.has_terminal) {
            (_, true) => format!("{STDOUT}{}", text.replace('\n', "\r\n")),
            (Channel::Err, false) => format!("{STDERR}{text}"),
            (Channel::Out, false) => format!("{STDOUT}{text}"),
        };
        said.into_iter().map(message).collect()
    }
}

/// How a program ended, as the last message of its connection.
pub fn status(code: i32) -> String {
    if code == 0 {
        return format!("{ERROR}{{\"metadata\":{{}},\"status\":\"Success\"}}");
    }
    let cause = Value::map([("reason", "ExitCode".into()), ("message", code.to_string().into())]);
    let status = Value::map([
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
    format!("{ERROR}{}", status.to_json())
}

/// Why a program could not be run. The apiserver puts into its own words what the runtime has put
/// into its own: the beginning is there twice.
fn failure(why: &str) -> String {
    let inner = format!("Internal error occurred: error executing command in container: {why}");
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
    /// Tells what a program prints since it was last looked at.
    pub(super) fn run_on(&mut self, stream: &mut Stream, out: &mut Out) -> Flow {
        let Work::Exec(running) = &stream.work else { return Flow::Done };
        let (client, mut running) = (stream.client, running.clone());
        if running.channel.is_none() {
            let answer = HttpResponse { streams: true, ..HttpResponse::new(101, TEXT, "") };
            answer_with(client, answer, out);
            self.enter(stream.pod);
            if let Err(why) = self.begin(stream, &mut running, out) {
                more(client, failure(&exec_error(&why, out.now().as_micros())), out);
                end(client, out);
                return Flow::Done;
            }
        }
        let version = running.version;
        let (said, ended, next) = self.listen(stream, &mut running, out);
        let has_written = running.version != version;
        for message in running.messages(said) {
            more(client, message, out);
        }
        stream.work = Work::Exec(running);
        // Others may see what it has written, and its container may have ended.
        let look = if has_written { PodWorker::on_touched } else { PodWorker::on_wake };
        self.work(stream.pod, out, look);
        let Some(code) = ended else {
            return Flow::Until(next.unwrap_or(out.now() + LOOK));
        };
        more(client, status(code), out);
        end(client, out);
        Flow::Done
    }

    /// Runs a program, or begins to listen to the first of its container.
    fn begin(&mut self, stream: &Stream, running: &mut Running, out: &Out) -> Result<(), String> {
        let Connect::Exec(options) = &*stream.request.how else {
            running.channel = Some(0);
            running.told = self.unfinished(stream);
            return Ok(());
        };
        let input = match (options.stdin, &options.input) {
            (_, Some(text)) => Input::Text(text.clone()),
            (true, None) => Input::Open,
            (false, None) => Input::Nothing,
        };
        if options.input.is_some() {
            running.input.clear();
        }
        let name = &stream.request.container;
        let begun = self.host.runtime.within(stream.pod, out.now(), |inside, disks| {
            inside.exec(name, &options.command, (&input, options.tty), disks)
        });
        running.channel = Some(begun.unwrap_or_else(|| Err("container not found".to_owned()))?);
        Ok(())
    }

    /// Where the last line of a log begins if that is not whole: a question that waits for an
    /// answer.
    fn unfinished(&self, stream: &Stream) -> u64 {
        let inside = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let log = inside.and_then(|it| it.log(&stream.request.container, stream.attempt));
        let Some(log) = log else { return 0 };
        let is_whole = log.last().is_none_or(|said| said.text.ends_with('\n'));
        log.end() - u64::from(!is_whole)
    }

    /// Passes on what has been piped in; what has been printed, with what code it has ended and
    /// when to listen again.
    fn listen(
        &mut self,
        stream: &Stream,
        running: &mut Running,
        out: &Out,
    ) -> (Vec<Said>, Option<i32>, Option<Time>) {
        let (name, now) = (&stream.request.container, out.now());
        let channel = running.channel.unwrap_or_default();
        let found = self.found(stream);
        let was_over = found.is_none_or(|found| found.ended.is_some_and(|at| at <= now));
        let heard = self.host.runtime.within(stream.pod, now, |inside, disks| {
            if !was_over && std::mem::take(&mut running.is_interrupted) {
                inside.interrupt(name, channel, disks);
            }
            if !was_over && !running.input.is_empty() {
                inside.write(name, channel, &std::mem::take(&mut running.input), disks);
            }
            if !was_over && std::mem::take(&mut running.is_ended) {
                inside.end_input(name, channel, disks);
            }
            if !was_over && std::mem::take(&mut running.is_closed) {
                inside.close(name, channel, disks);
            }
            running.version = inside.files_version(disks);
            running.waits = !was_over && inside.awaits(name, channel);
            if channel > 0 {
                let told = inside.take_told(channel).into_iter();
                let said: Vec<Said> = told.map(|told| (told.stream, told.text)).collect();
                return (said, inside.end_of(channel), inside.next_event());
            }
            let mut said = Vec::new();
            if let Some(log) = inside.log(name, stream.attempt) {
                let new = log.range(running.told.max(log.start())..log.end());
                said.extend(
                    new.take_while(|said| said.at <= now).map(|it| (it.stream, it.text.clone())),
                );
                running.told = running.told.max(log.start()) + said.len() as u64;
            }
            (said, None, inside.next_event())
        });
        let (said, ended, next) = heard.unwrap_or((Vec::new(), Some(KILLED), None));
        // How the first program has ended its pod tells.
        let is_over = channel == 0 && self.is_over(stream, now);
        (said, if is_over { Some(0) } else { ended }, next)
    }

    /// Whether the run of a container that a stream is about is over.
    fn is_over(&self, stream: &Stream, now: Time) -> bool {
        let Some(found) = self.found(stream) else { return true };
        let inside = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let has_next = inside.is_some_and(|inside| inside.is_running(&found.run.name));
        found.ended.is_some_and(|at| at <= now) || !has_next
    }

    /// Nobody listens to a program any longer. One whose input is open only once hears of that.
    pub(super) fn on_left(&mut self, stream: &Stream, out: &mut Out) {
        let Work::Exec(Running { channel: Some(channel), .. }) = &stream.work else { return };
        let (name, channel) = (&stream.request.container, *channel);
        let Some(worker) = self.workers.get(&stream.pod) else { return };
        let once = nth(&worker.pod.spec, stream.at).other("stdinOnce").and_then(Value::as_bool);
        self.host.runtime.within(stream.pod, out.now(), |inside, disks| match channel {
            0 if once == Some(true) => inside.close(name, 0, disks),
            0 => {}
            channel => inside.leave(channel),
        });
        self.work(stream.pod, out, PodWorker::on_touched);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_message_tells_how_it_ended() {
        assert_eq!(status(0), "\u{3}{\"metadata\":{},\"status\":\"Success\"}");
        assert!(status(3).contains("\"reason\":\"NonZeroExitCode\""));
        assert!(status(3).contains("command terminated with exit code 3"));
        assert!(failure("x").contains("Internal error occurred: Internal error occurred: error"));
    }

    #[test]
    fn channels_are_told_apart() {
        let mut running = Running::new(&ExecOptions { stdin: true, ..ExecOptions::default() });
        running.hear("\u{0}ab");
        running.hear("\u{4}{\"Width\":80}");
        running.hear("");
        assert_eq!((running.input.as_str(), running.is_closed), ("ab", false));
        running.hear("\u{ff}\u{0}");
        assert!(running.is_closed);
        running.hear(&format!("\u{0}{}", "x".repeat(INPUT_MAX)));
        assert_eq!(running.input, "ab", "it is bounded");
    }
}
