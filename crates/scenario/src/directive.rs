//! Parses the one-line directives that act on a cluster.
//!
//! Host names are resolved while parsing, so that a misspelled one is a script error rather than a
//! step with no effect.

use super::words::{Word, Words};
use super::{Action, Problem, outside};
use orrery_bundle::escape;
use orrery_cluster::{
    Command, Component, Config, Grain, MemberDeed, MessageDeed, Places, Style, Tuning,
};

/// Parses an action directive for a cluster with this configuration and topology.
pub fn action(
    config: &Config,
    places: &Places,
    name: Word<'_>,
    words: &mut Words<'_>,
) -> Result<Action, Problem> {
    let action = match name.text {
        "wait" => Action::Wait(words.need("a duration")?.duration()?),
        "step" => go(false, words)?,
        "back" => go(true, words)?,
        "expect" => expect(words)?,
        _ => Action::Do(command(config, places, name, words)?),
    };
    words.end()?;
    Ok(action)
}

/// Parses a user action. A trailing `anyway` allows one that has no effect, since a saved session
/// records what was done whether or not it worked.
pub fn command(
    config: &Config,
    places: &Places,
    name: Word<'_>,
    words: &mut Words<'_>,
) -> Result<Command, Problem> {
    let anyway = !matches!(name.text, "type" | "send")
        && (words.cut_last("optional") || words.cut_last("anyway"));
    let command = Hands { config, places, anyway }.command(name, words)?;
    words.end()?;
    Ok(command)
}

fn go(back: bool, words: &mut Words<'_>) -> Result<Action, Problem> {
    let mut word = words.need("a step count or size")?;
    let mut count = 1;
    if word.text.starts_with(|c: char| c.is_ascii_digit()) {
        count = word.number()?;
        word = words.need("a step size")?;
    }
    let grain = match word.text.strip_suffix('s').unwrap_or(word.text) {
        "message" => Grain::Message,
        "tick" => Grain::Tick,
        "phase" => Grain::Phase,
        "term" => Grain::Term,
        "write" => Grain::Write,
        "commit" => Grain::Commit,
        "action" => Grain::Action,
        "marker" => Grain::Marker,
        _ => {
            return Err(
                word.problem("expected messages, phases, commits, writes, actions or markers")
            );
        }
    };
    Ok(Action::Go { back, count, grain })
}

fn expect(words: &mut Words<'_>) -> Result<Action, Problem> {
    let mut ahead = words.clone();
    let present = ahead.next().is_none_or(|word| word.text != "no");
    if !present {
        *words = ahead;
    }
    Ok(Action::Expect { text: words.rest("a text")?.to_owned(), present })
}

/// The parser for faults and other user actions.
struct Hands<'a> {
    config: &'a Config,
    places: &'a Places,
    /// Whether to accept unknown host names and invalid flags.
    anyway: bool,
}

impl Hands<'_> {
    fn command(&self, name: Word<'_>, words: &mut Words<'_>) -> Result<Command, Problem> {
        Ok(match name.text {
            "type" => Command::Type { line: escape::plain(words.take_rest()) },
            "interrupt" => Command::Interrupt,
            "finish" => finish(words)?,
            "drill" => {
                let word = words.need("any, reveal, undo or the name of a drill")?;
                Command::Drill { deed: word.text.parse().map_err(|why: String| word.problem(why))? }
            }
            "stop" => match self.component(words)? {
                Ok(component) => Command::Stop { component },
                Err(host) => Command::PowerOff { host },
            },
            "start" => match self.component(words)? {
                Ok(component) => Command::Start { component },
                Err(host) => Command::PowerOn { host },
            },
            "power" => {
                let way = words.need("on or off")?;
                let host = self.host(words)?;
                match way.text {
                    "off" => Command::PowerOff { host },
                    "on" => Command::PowerOn { host },
                    _ => return Err(way.problem("expected on or off")),
                }
            }
            "cut" => self.cut(words)?,
            "degrade" | "worsen" => self.worsen(words)?,
            "partition" => self.partition(words)?,
            "etcd" => Command::Member { host: self.host(words)?, deed: member_deed(words)? },
            "timers" => match words.need("align or spread")? {
                word if word.text == "align" => Command::Timers { aligned: true },
                word if word.text == "spread" => Command::Timers { aligned: false },
                word => return Err(word.problem("expected align or spread")),
            },
            "etcd-flags" => Command::Tune { tuning: tuning(words, self.anyway)? },
            "restore" => {
                let directory = words.need("a directory that etcdutl has restored")?;
                Command::Restore { directory: escape::plain(directory.text) }
            }
            "message" => Command::Message {
                number: words.need("the number of a message")?.number()?,
                deed: message_deed(words)?,
            },
            "send" => outside::input(words)?,
            "hang-up" => Command::HangUp { line: words.need("a connection number")?.number()? },
            "isolate" => Command::Isolate { host: self.host(words)? },
            "heal" | "mend" if words.clone().next().is_some_and(|word| word.text == "all") => {
                words.next();
                Command::MendAll
            }
            "heal" | "mend" => Command::Mend { a: self.host(words)?, b: self.host(words)? },
            _ => return Err(name.problem(format!("no such directive; expected {DIRECTIVES}"))),
        })
    }

    fn cut(&self, words: &mut Words<'_>) -> Result<Command, Problem> {
        let (a, b) = (self.host(words)?, self.host(words)?);
        match words.next() {
            None => Ok(Command::Cut { a, b }),
            Some(word) if word.text == "one-way" => Ok(Command::CutOneWay { from: a, to: b }),
            Some(word) => Err(word.problem("expected one-way or nothing")),
        }
    }

    fn worsen(&self, words: &mut Words<'_>) -> Result<Command, Problem> {
        let (a, b) = (self.host(words)?, self.host(words)?);
        let (mut loss_per_million, mut delay_micros, mut jitter_micros) = (0, 0, 0);
        while let Some(word) = words.next() {
            if let Some(loss) = word.after("loss=") {
                loss_per_million = match loss.text.strip_suffix("ppm") {
                    Some(parts) => Word { text: parts, ..loss }.number()?,
                    None => {
                        let percent = Word { text: loss.text.trim_end_matches('%'), ..loss };
                        percent.number::<u32>()?.min(100) * 10_000
                    }
                };
            } else if let Some(delay) = word.after("delay=") {
                delay_micros = delay.duration()?.as_micros() as u64;
            } else if let Some(jitter) = word.after("jitter=") {
                jitter_micros = jitter.duration()?.as_micros() as u64;
            } else {
                return Err(word.problem("expected loss=, delay= or jitter="));
            }
        }
        Ok(Command::Worsen { a, b, loss_per_million, delay_micros, jitter_micros })
    }

    fn partition(&self, words: &mut Words<'_>) -> Result<Command, Problem> {
        let mut groups = Vec::new();
        while let Some(word) = words.next() {
            let names = word.text.split(',').filter(|name| *name != "%");
            let names = names.map(|name| self.known(Word { text: name, ..word }));
            groups.push(names.collect::<Result<_, _>>()?);
        }
        Ok(Command::Partition { groups })
    }

    fn host(&self, words: &mut Words<'_>) -> Result<String, Problem> {
        self.known(words.need("the name of a host")?)
    }

    fn known(&self, word: Word<'_>) -> Result<String, Problem> {
        let name = escape::plain(word.text);
        match self.places.host(&name) {
            None if !self.anyway => Err(word.problem("there is no such host")),
            _ => Ok(name),
        }
    }

    /// Parses `COMPONENT HOST`, or `NODE` alone for its kubelet. A node with a stub kubelet has no
    /// process to stop, so its name is returned as the inner `Err`.
    fn component(&self, words: &mut Words<'_>) -> Result<Result<Component, String>, Problem> {
        let first = words.need("a component and its host")?;
        let Some(second) = words.next() else {
            let host = self.places.host(&escape::plain(first.text));
            let host = host.ok_or_else(|| first.problem("there is no such node"))?;
            return Ok(match self.config.style {
                Style::Bare => Err(escape::plain(first.text)),
                Style::Kubeadm | Style::BareControlPlane | Style::Etcd => {
                    Ok(Component::Kubelet(host))
                }
            });
        };
        let host = self.places.host(&escape::plain(second.text));
        let host = host.ok_or_else(|| second.problem("there is no such host"))?;
        match first.text {
            "kubelet" => return Ok(Ok(Component::Kubelet(host))),
            "kube-proxy" => return Ok(Ok(Component::Proxy(host))),
            _ => {}
        }
        let other = OTHERS.into_iter().find(|(name, _)| *name == first.text);
        if let Some((_, component)) = other {
            return Ok(Ok(component));
        }
        let master = u8::try_from(host.0).ok().filter(|_| self.places.is_master(host));
        let at = master.ok_or_else(|| second.problem("this is not a master"))?;
        Ok(Ok(match first.text {
            "etcd" => Component::Etcd(at),
            "kube-apiserver" => Component::Apiserver(at),
            "kube-scheduler" => Component::Scheduler(at),
            "kube-controller-manager" => Component::ControllerManager(at),
            _ => return Err(first.problem("there is no such component")),
        }))
    }
}

/// Components that run on neither a master nor a node.
pub const OTHERS: [(&str, Component); 4] = [
    ("kubelets", Component::StandIns),
    ("load-balancer", Component::LoadBalancer),
    ("terminal", Component::Terminal),
    ("outside", Component::Outside),
];

const DIRECTIVES: &str = "cluster, nodes, node, masters, spares, seed, addon, file, $, |, ~, at, branch, here, \
                          select, draft, typing, aside, type, wait, step, back, expect, stop, start, power, \
                          cut, worsen, partition, mend, isolate, etcd, etcd-flags, timers, message, \
                          restore, drill, cloud, finish or interrupt";

/// Parses etcd flags; omitted ones keep their defaults.
fn tuning(words: &mut Words<'_>, anyway: bool) -> Result<Tuning, Problem> {
    let mut tuning = Tuning::default();
    let mut last = None;
    while let Some(word) = words.next() {
        last = Some(word);
        let millis = |word: Word<'_>| word.duration().map(|time| time.as_millis() as u32);
        let switch = |word: Word<'_>| match word.text {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => Err(word.problem("true or false")),
        };
        if let Some(value) = word.after("heartbeat=") {
            tuning.heartbeat_ms = millis(value)?;
        } else if let Some(value) = word.after("election=") {
            tuning.election_ms = millis(value)?;
        } else if let Some(value) = word.after("spread=") {
            tuning.spread_ms = millis(value)?;
        } else if let Some(value) = word.after("corrupt-check=") {
            tuning.corrupt_check_ms = millis(value)?;
        } else if let Some(value) = word.after("pre-vote=") {
            tuning.pre_vote = switch(value)?;
        } else if let Some(value) = word.after("check-quorum=") {
            tuning.check_quorum = switch(value)?;
        } else if let Some(value) = word.after("single-entries=") {
            tuning.single_entries = switch(value)?;
        } else if let Some(value) = word.after("snapshot-count=") {
            tuning.snapshot_count = value.number()?;
        } else {
            return Err(word.problem(
                "expected heartbeat=, election=, spread=, corrupt-check=, pre-vote=, \
                 check-quorum=, single-entries= or snapshot-count=",
            ));
        }
    }
    match (tuning.check(), last) {
        (Err(error), Some(word)) if !anyway => Err(word.problem(error.to_string())),
        _ => Ok(tuning),
    }
}

fn member_deed(words: &mut Words<'_>) -> Result<MemberDeed, Problem> {
    let word = words.need("an action on the member")?;
    Ok(match word.text {
        "pause" => MemberDeed::Pause,
        "resume" => MemberDeed::Resume,
        "timeout" => MemberDeed::TimeOut,
        "crash" => MemberDeed::Crash,
        "slow-disk" => {
            let more = words.need("a disk delay")?.duration()?;
            MemberDeed::SlowDisk { micros: more.as_micros() as u64 }
        }
        "full-disk" => MemberDeed::FullDisk { is_full: true },
        "free-disk" => MemberDeed::FullDisk { is_full: false },
        "corrupt-data" => MemberDeed::CorruptData,
        "corrupt-snapshot" => MemberDeed::CorruptSnapshot,
        "wipe" => MemberDeed::Wipe,
        _ => {
            return Err(word.problem(
                "expected pause, resume, timeout, crash, slow-disk, full-disk, free-disk, \
                 corrupt-data, corrupt-snapshot or wipe",
            ));
        }
    })
}

fn message_deed(words: &mut Words<'_>) -> Result<MessageDeed, Problem> {
    let word = words.need("an action on the message")?;
    Ok(match word.text {
        "deliver" => MessageDeed::Deliver,
        "hold" => MessageDeed::Hold,
        "drop" => MessageDeed::Drop,
        "duplicate" => MessageDeed::Duplicate,
        "delay" => {
            let more = words.need("a delay")?.duration()?;
            MessageDeed::Delay { micros: more.as_micros() as u64 }
        }
        _ => return Err(word.problem("expected deliver, hold, drop, duplicate or delay")),
    })
}

fn finish(words: &mut Words<'_>) -> Result<Command, Problem> {
    let prefix = escape::plain(words.need("a pod name prefix")?.text);
    let word = words.need("exit=CODE")?;
    let code = word.after("exit=").ok_or_else(|| word.problem("exit=CODE is needed"))?;
    Ok(Command::Finish { prefix, code: code.number()? })
}
