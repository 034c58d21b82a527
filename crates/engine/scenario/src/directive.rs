//! Parses the one-line directives that act on a cluster.
//!
//! Host names are resolved while parsing, so that a misspelled one is a script error rather than a
//! step with no effect.

use super::tokens::{Token, Tokens};
use super::{Action, ScriptError, external};
use orrery_bundle::escape;
use orrery_cluster::{
    Command, Component, Config, MemberAction, MessageAction, StepSize, Style, Topology, Tuning,
};
use orrery_terminal::{SHELLS_MAX, ShellAction};

/// Parses an action directive for a cluster with this configuration and topology.
pub(crate) fn action(
    config: &Config,
    topology: &Topology,
    name: Token<'_>,
    tokens: &mut Tokens<'_>,
) -> Result<Action, ScriptError> {
    let action = match name.text {
        "wait" => parse_wait(tokens)?,
        "step" => parse_step(false, tokens)?,
        "back" => parse_step(true, tokens)?,
        "expect" => expect(tokens)?,
        _ => Action::Do(command(config, topology, name, tokens)?),
    };
    tokens.end()?;
    Ok(action)
}

/// Parses a user action. A trailing `optional` allows one that has no effect, since a saved session
/// records what was done whether or not it worked.
pub(crate) fn command(
    config: &Config,
    topology: &Topology,
    name: Token<'_>,
    tokens: &mut Tokens<'_>,
) -> Result<Command, ScriptError> {
    let is_optional = !matches!(name.text, "type" | "send")
        && (tokens.strip_last("optional") || tokens.strip_last("anyway"));
    let command = CommandParser { config, topology, is_optional }.command(name, tokens)?;
    tokens.end()?;
    Ok(command)
}

fn shell_action(tokens: &mut Tokens<'_>, is_optional: bool) -> Result<ShellAction, ScriptError> {
    let number = |token: Token<'_>| {
        let is_valid = |number: &u8| is_optional || (1..=SHELLS_MAX).contains(number);
        let error = || token.error(format!("expected a shell from 1 to {SHELLS_MAX}"));
        token.text.parse().ok().filter(is_valid).ok_or_else(error)
    };
    let token = tokens.require("the number of a shell, free, copy or close")?;
    match token.text {
        "free" => Ok(ShellAction::Free),
        "copy" => Ok(ShellAction::Copy),
        "close" => number(tokens.require("the number of a shell")?).map(ShellAction::Close),
        _ => number(token).map(ShellAction::Select),
    }
}

fn parse_step(back: bool, tokens: &mut Tokens<'_>) -> Result<Action, ScriptError> {
    let mut token = tokens.require("a step count or size")?;
    let mut count = 1;
    if token.text.starts_with(|c: char| c.is_ascii_digit()) {
        count = token.number()?;
        token = tokens.require("a step size")?;
    }
    let step_size = match token.text.strip_suffix('s').unwrap_or(token.text) {
        "message" => StepSize::Message,
        "tick" => StepSize::Tick,
        "phase" => StepSize::Phase,
        "term" => StepSize::Term,
        "write" => StepSize::Write,
        "commit" => StepSize::Commit,
        "action" => StepSize::Action,
        "marker" => StepSize::Marker,
        _ => {
            return Err(
                token.error("expected messages, phases, commits, writes, actions or markers")
            );
        }
    };
    Ok(Action::Go { back, count, grain: step_size })
}

fn expect(tokens: &mut Tokens<'_>) -> Result<Action, ScriptError> {
    let mut ahead = tokens.clone();
    let is_negated = ahead.next().is_some_and(|token| token.text == "no");
    // No message begins with "such": in `expect no such file`, the "no" belongs to the text.
    let present = !is_negated || ahead.clone().next().is_some_and(|token| token.text == "such");
    if !present {
        *tokens = ahead;
    }
    Ok(Action::Expect { text: tokens.rest("a text")?.to_owned(), present })
}

/// The parser for faults and other user actions.
struct CommandParser<'a> {
    config: &'a Config,
    topology: &'a Topology,
    /// Whether to accept unknown host names and invalid flags.
    is_optional: bool,
}

impl CommandParser<'_> {
    fn command(&self, name: Token<'_>, tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
        Ok(match name.text {
            "type" => Command::Type { line: escape::unescape(tokens.take_rest()) },
            "interrupt" => Command::Interrupt,
            "shell" => Command::Shell(shell_action(tokens, self.is_optional)?),
            "finish" => finish(tokens)?,
            "drill" => {
                let token = tokens.require("any, reveal, undo or the name of a drill")?;
                Command::Drill {
                    deed: token.text.parse().map_err(|error: String| token.error(error))?,
                }
            }
            "stop" => match self.component(tokens)? {
                Ok(component) => Command::Stop { component },
                Err(host) => Command::PowerOff { host },
            },
            "start" => match self.component(tokens)? {
                Ok(component) => Command::Start { component },
                Err(host) => Command::PowerOn { host },
            },
            "power" => {
                let state = tokens.require("on or off")?;
                let host = self.host_or_zone(tokens)?;
                match state.text {
                    "off" => Command::PowerOff { host },
                    "on" => Command::PowerOn { host },
                    _ => return Err(state.error("expected on or off")),
                }
            }
            "cut" => self.cut(tokens)?,
            "degrade" | "worsen" => self.degrade(tokens)?,
            "partition" => self.partition(tokens)?,
            "etcd" => {
                let host = self.host(tokens)?;
                Command::Member { host, deed: member_action(self.config, tokens)? }
            }
            "timers" => match tokens.require("align or spread")? {
                token if token.text == "align" => Command::Timers { aligned: true },
                token if token.text == "spread" => Command::Timers { aligned: false },
                token => return Err(token.error("expected align or spread")),
            },
            "etcd-flags" => Command::Tune { tuning: tuning(tokens, self.is_optional)? },
            "restore" => {
                let directory = tokens.require("a directory that etcdutl has restored")?;
                Command::Restore { directory: escape::unescape(directory.text) }
            }
            "message" => Command::Message {
                number: tokens.require("the number of a message")?.number()?,
                deed: message_action(tokens)?,
            },
            "send" => external::input(tokens)?,
            "hang-up" => Command::HangUp { line: tokens.require("a connection number")?.number()? },
            "isolate" => Command::Isolate { host: self.host(tokens)? },
            "heal" | "mend" if tokens.clone().next().is_some_and(|token| token.text == "all") => {
                tokens.next();
                Command::MendAll
            }
            "heal" | "mend" => Command::Mend { a: self.host(tokens)?, b: self.host(tokens)? },
            _ => return Err(unknown_directive(name)),
        })
    }

    fn cut(&self, tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
        let a = self.host(tokens)?;
        let b = self.host(tokens)?;
        match tokens.next() {
            None => Ok(Command::Cut { a, b }),
            Some(token) if token.text == "one-way" => Ok(Command::CutOneWay { from: a, to: b }),
            Some(token) => Err(token.error("expected one-way or nothing")),
        }
    }

    fn degrade(&self, tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
        let a = self.host(tokens)?;
        let b = self.host(tokens)?;
        let mut loss_per_million = 0;
        let mut delay_micros = 0;
        let mut jitter_micros = 0;
        while let Some(token) = tokens.next() {
            if let Some(loss) = token.strip_prefix("loss=") {
                loss_per_million = match loss.text.strip_suffix("ppm") {
                    Some(parts) => Token { text: parts, ..loss }.number()?,
                    None => {
                        let percent = Token { text: loss.text.trim_end_matches('%'), ..loss };
                        percent.number::<u32>()?.min(100) * 10_000
                    }
                };
            } else if let Some(delay) = token.strip_prefix("delay=") {
                delay_micros = delay.duration()?.as_micros() as u64;
            } else if let Some(jitter) = token.strip_prefix("jitter=") {
                jitter_micros = jitter.duration()?.as_micros() as u64;
            } else {
                return Err(token.error("expected loss=, delay= or jitter="));
            }
        }
        Ok(Command::Worsen { a, b, loss_per_million, delay_micros, jitter_micros })
    }

    fn partition(&self, tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
        let mut groups = Vec::new();
        while let Some(token) = tokens.next() {
            let names = token.text.split(',').filter(|name| *name != "%");
            let names = names.map(|name| self.resolve_host(Token { text: name, ..token }));
            groups.push(names.collect::<Result<_, _>>()?);
        }
        Ok(Command::Partition { groups })
    }

    fn host(&self, tokens: &mut Tokens<'_>) -> Result<String, ScriptError> {
        self.resolve_host(tokens.require("the name of a host")?)
    }

    /// Parses the name of a host, or `zone/NAME`.
    fn host_or_zone(&self, tokens: &mut Tokens<'_>) -> Result<String, ScriptError> {
        let token = tokens.require("the name of a host")?;
        let name = escape::unescape(token.text);
        match name.starts_with("zone/") {
            true if self.config.has_zone(&name) || self.is_optional => Ok(name),
            true => Err(token
                .error("no worker is in this zone; add `optional` if it is only a label of Nodes")),
            false => self.resolve_host(token),
        }
    }

    fn resolve_host(&self, token: Token<'_>) -> Result<String, ScriptError> {
        let name = escape::unescape(token.text);
        match self.topology.host(&name) {
            None if !self.is_optional => {
                let hosts = self.topology.hosts().map(|host| &**self.topology.name(host));
                Err(token.unknown("there is no such host", &hosts.collect::<Vec<&str>>()))
            }
            _ => Ok(name),
        }
    }

    /// Parses `COMPONENT HOST`, or `NODE` alone for its kubelet. A node with a stand-in kubelet has
    /// no process to stop, so its name is returned as the inner `Err`.
    fn component(&self, tokens: &mut Tokens<'_>) -> Result<Result<Component, String>, ScriptError> {
        let first = tokens.require("a component and its host")?;
        let Some(second) = tokens.next() else {
            let host = self.topology.host(&escape::unescape(first.text));
            let host = host.ok_or_else(|| first.error("there is no such node"))?;
            return Ok(match self.config.style {
                Style::Bare => Err(escape::unescape(first.text)),
                Style::Kubeadm | Style::BareControlPlane | Style::Etcd => {
                    Ok(Component::Kubelet(host))
                }
            });
        };
        let host = self.topology.host(&escape::unescape(second.text));
        let host = host.ok_or_else(|| second.error("there is no such host"))?;
        match first.text {
            "kubelet" => return Ok(Ok(Component::Kubelet(host))),
            "kube-proxy" => return Ok(Ok(Component::Proxy(host))),
            _ => {}
        }
        let other = STANDALONE_COMPONENTS.into_iter().find(|(name, _)| *name == first.text);
        if let Some((_, component)) = other {
            return Ok(Ok(component));
        }
        let master = u8::try_from(host.0).ok().filter(|_| self.topology.is_master(host));
        let at = master.ok_or_else(|| second.error("this is not a master"))?;
        Ok(Ok(match first.text {
            "etcd" => Component::Etcd(at),
            "kube-apiserver" => Component::Apiserver(at),
            "kube-scheduler" => Component::Scheduler(at),
            "kube-controller-manager" => Component::ControllerManager(at),
            _ => return Err(first.error("there is no such component")),
        }))
    }
}

/// Components that run on neither a master nor a node.
pub(crate) const STANDALONE_COMPONENTS: [(&str, Component); 4] = [
    ("kubelets", Component::StandIns),
    ("load-balancer", Component::LoadBalancer),
    ("terminal", Component::Terminal),
    ("outside", Component::Outside),
];

const DIRECTIVES: &str = "\
    cluster, masters, master, spares, nodes, node, image, dns, seed, started, addon, $, |, ~, \
    expect, file, download, on, terminal, type, interrupt, shell, output, \
    wait, step, back, power, stop, start, cut, \
    isolate, partition, degrade, heal, finish, drill, etcd, timers, etcd-flags, restore, message, \
    cloud, http, send, hang-up, beat, >, show, goal, until, ask, task, action, keep, always, \
    hold, also, wrong, then, control, text, at, branch, here, context, beat-at, lesson, progress, \
    select, draft, typing, stash, profile, assumed-calls, outside-users or lenient-etcd";

/// Returns the error for an unknown directive: the nearest name, or else all of them.
fn unknown_directive(name: Token<'_>) -> ScriptError {
    let known: Vec<&str> =
        DIRECTIVES.split([',', ' ']).filter(|it| !matches!(*it, "" | "or")).collect();
    match orrery_manifest::nearest(name.text, known.iter().copied()) {
        Some(_) => name.unknown("no such directive", &known),
        None => name.error(format!("no such directive; expected {DIRECTIVES}")),
    }
}

/// The longest `wait`. An idle cluster simulates an hour in a few seconds.
const WAIT_HOURS_MAX: u64 = 24;

fn parse_wait(tokens: &mut Tokens<'_>) -> Result<Action, ScriptError> {
    let token = tokens.require("a duration")?;
    match token.duration()? {
        duration if duration.as_secs() <= WAIT_HOURS_MAX * 3600 => Ok(Action::Wait(duration)),
        _ => Err(token.error(format!("simulation limit exceeded: wait at most {WAIT_HOURS_MAX}h"))),
    }
}

/// Parses etcd flags; omitted ones keep their defaults.
fn tuning(tokens: &mut Tokens<'_>, is_optional: bool) -> Result<Tuning, ScriptError> {
    let mut tuning = Tuning::default();
    let mut last = None;
    while let Some(token) = tokens.next() {
        last = Some(token);
        let millis = |token: Token<'_>| token.duration().map(|time| time.as_millis() as u32);
        let switch = |token: Token<'_>| match token.text {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => Err(token.error("true or false")),
        };
        if let Some(value) = token.strip_prefix("heartbeat=") {
            tuning.heartbeat_ms = millis(value)?;
        } else if let Some(value) = token.strip_prefix("election=") {
            tuning.election_ms = millis(value)?;
        } else if let Some(value) = token.strip_prefix("spread=") {
            tuning.spread_ms = millis(value)?;
        } else if let Some(value) = token.strip_prefix("corrupt-check=") {
            tuning.corrupt_check_ms = millis(value)?;
        } else if let Some(value) = token.strip_prefix("pre-vote=") {
            tuning.pre_vote = switch(value)?;
        } else if let Some(value) = token.strip_prefix("check-quorum=") {
            tuning.check_quorum = switch(value)?;
        } else if let Some(value) = token.strip_prefix("single-entries=") {
            tuning.single_entries = switch(value)?;
        } else if let Some(value) = token.strip_prefix("snapshot-count=") {
            tuning.snapshot_count = value.number()?;
        } else {
            return Err(token.error(
                "expected heartbeat=, election=, spread=, corrupt-check=, pre-vote=, \
                 check-quorum=, single-entries= or snapshot-count=",
            ));
        }
    }
    match (tuning.check(), last) {
        (Err(error), Some(token)) if !is_optional => Err(token.error(error.to_string())),
        _ => Ok(tuning),
    }
}

fn member_action(config: &Config, tokens: &mut Tokens<'_>) -> Result<MemberAction, ScriptError> {
    let token = tokens.require("an action on the member")?;
    Ok(match token.text {
        "pause" => MemberAction::Pause,
        "resume" => MemberAction::Resume,
        "timeout" => MemberAction::TimeOut,
        "crash" => MemberAction::Crash,
        "crash-stop" => MemberAction::CrashStop,
        "slow-disk" => {
            let delay = tokens.require("a disk delay")?.duration()?;
            MemberAction::SlowDisk { micros: delay.as_micros() as u64 }
        }
        "full-disk" => MemberAction::FullDisk { is_full: true },
        "free-disk" => MemberAction::FullDisk { is_full: false },
        "corrupt-data" => MemberAction::CorruptData,
        "corrupt-snapshot" => MemberAction::CorruptSnapshot,
        "wipe" => MemberAction::Wipe,
        // An API server cannot survive the loss of a committed write.
        "manual" if config.style != orrery_cluster::Style::Etcd => {
            return Err(token.error("only a member of `cluster etcd` can be manual"));
        }
        "manual" => MemberAction::Manual { is_manual: true },
        "automatic" => MemberAction::Manual { is_manual: false },
        "grant" => MemberAction::Answer { is_granted: true },
        "refuse" => MemberAction::Answer { is_granted: false },
        _ => {
            return Err(token.error(
                "expected pause, resume, timeout, crash, crash-stop, slow-disk, full-disk, \
                 free-disk, corrupt-data, corrupt-snapshot, wipe, manual, automatic, grant or \
                 refuse",
            ));
        }
    })
}

fn message_action(tokens: &mut Tokens<'_>) -> Result<MessageAction, ScriptError> {
    let token = tokens.require("an action on the message")?;
    Ok(match token.text {
        "deliver" => MessageAction::Deliver,
        "hold" => MessageAction::Hold,
        "drop" => MessageAction::Drop,
        "duplicate" => MessageAction::Duplicate,
        "delay" => {
            let delay = tokens.require("a delay")?.duration()?;
            MessageAction::Delay { micros: delay.as_micros() as u64 }
        }
        _ => return Err(token.error("expected deliver, hold, drop, duplicate or delay")),
    })
}

fn finish(tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
    let prefix = escape::unescape(tokens.require("a pod name prefix")?.text);
    let token = tokens.require("exit=CODE")?;
    let code = token.strip_prefix("exit=").ok_or_else(|| token.error("exit=CODE is needed"))?;
    Ok(Command::Finish { prefix, code: code.number()? })
}
