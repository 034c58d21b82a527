//! Saved sessions: serializes a session as a script, with every action at its exact moment.
//!
//! Invariant: the script parses back to the same session, including its record hash, and serializes
//! again to the same text.

use super::directive::OTHERS;
use super::run::WARM_UP;
use super::{Beat, beat, outside, setup};
use orrery_bundle::escape;
use orrery_cluster::{Command, Component, Moment, Places, Session, Time};

/// The UI state saved with a session.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Desk {
    /// The open files, in order: each name, with its text unless a command already contains it.
    pub drafts: Vec<(String, Option<String>)>,
    /// A half-typed command line.
    pub typing: String,
    /// The selection, in a format that the caller defines.
    pub selected: String,
    /// The script of another session, which was set aside for this one.
    pub aside: String,
    /// The lesson title in English and Korean.
    pub titles: [String; 2],
    /// The lesson steps, each with its moment.
    pub beats: Vec<Beat>,
}

/// The position at which a saved session opens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Place {
    /// The session's current position.
    Here,
    /// Before the first action on the active branch.
    Start,
}

/// Serializes a session as a script.
pub fn write(session: &Session, desk: &Desk, place: Place) -> String {
    let cluster = session.cluster();
    let (start, places) = (cluster.config().start, cluster.places());
    let mut out = format!("# Orrery {}\n", env!("CARGO_PKG_VERSION"));
    out += &setup::written(cluster.config());
    for branch in session.branches() {
        let mut last = Moment { position: 0, time: start };
        let own = branch.own_commands();
        if let Some((parent, from)) = branch.parent() {
            let by = session.branches()[parent].given_by(from);
            let shared = branch.commands().len() - own.len();
            let undone = undone(by, shared);
            out += &format!("branch {parent} {}{undone}\n", moment(start, from));
            last = from;
        }
        for given in own {
            last = given.at;
            let command = command(&given.command, places);
            out += &format!("at {} {command}\n", moment(start, given.at));
        }
        if branch.head() != last {
            out += &format!("at {}\n", moment(start, branch.head()));
        }
    }
    out += &standing(session, place);
    out += &beat::written(&desk.titles, &desk.beats, start);
    if !desk.selected.is_empty() {
        out += &format!("select {}\n", escape::line(&desk.selected));
    }
    for (name, text) in &desk.drafts {
        let text =
            text.as_ref().map_or_else(String::new, |text| format!(" {}", escape::text(text)));
        out += &format!("draft {}{text}\n", escape::word(name));
    }
    if !desk.typing.is_empty() {
        out += &format!("typing {}\n", escape::line(&desk.typing));
    }
    if !desk.aside.is_empty() {
        out += &format!("aside {}\n", escape::text(&desk.aside));
    }
    out
}

/// Returns the script lines that write a manifest to a file and apply it.
pub fn applied(name: &str, manifest: &str) -> String {
    // The shell would split a name that contains whitespace.
    let name = name.replace(char::is_whitespace, "-");
    let text = escape::text(manifest);
    format!("file {} {text}\n$ kubectl apply -f {name}\n", escape::word(&name))
}

/// Returns a lesson draft for the active branch, with one lesson step per command for the author to
/// fill in.
pub fn told(session: &Session) -> String {
    let cluster = session.cluster();
    let (start, places) = (cluster.config().start, cluster.places());
    let mut out = "# What this shows\n".to_owned() + &setup::written(cluster.config());
    let mut last = start + WARM_UP;
    let wait = |last: Time, now: Time| match now.since(last.min(now)).as_millis() {
        0..100 => String::new(),
        millis => format!("wait {}\n", escape::time(millis as u64 / 100 * 100_000)),
    };
    for given in session.done() {
        let command = command(&given.command, places);
        if !matches!(*given.command, Command::Write { .. }) {
            let heading = command.lines().next().unwrap_or_default().trim_start_matches("$ ");
            out += &wait(last, given.at.time);
            out += &format!("\nbeat {heading}\n> Describe what happens here, and why.\n");
            last = given.at.time;
        }
        out += &format!("{command}\n");
    }
    out + &wait(last, cluster.now())
}

/// Returns the `here` directive for the opening position.
fn standing(session: &Session, place: Place) -> String {
    let (cluster, active) = (session.cluster(), session.active());
    let (start, branch) = (cluster.config().start, &session.branches()[active]);
    let first = branch.commands().first().filter(|_| place == Place::Start);
    if let Some(first) = first {
        let undone = undone(branch.given_by(first.at), 0);
        return format!("here {active} {}{undone}\n", moment(start, first.at));
    }
    let here = cluster.moment();
    let undone = undone(branch.given_by(here), session.done().len());
    let hash = cluster.record_hash();
    format!("here {active} {}{undone} record={hash:016x}\n", moment(start, here))
}

/// Formats ` undone=N` for the commands up to a moment (`by`) that exceed `given`; empty if there
/// are none.
fn undone(by: usize, given: usize) -> String {
    match by.saturating_sub(given) {
        0 => String::new(),
        undone => format!(" undone={undone}"),
    }
}

pub(super) fn moment(start: Time, Moment { position, time }: Moment) -> String {
    let time = escape::time(time.since(start).as_micros() as u64);
    if position == u64::MAX { time } else { format!("{time}#{position}") }
}

/// Formats a command as a directive.
fn command(command: &Command, places: &Places) -> String {
    let mut unknown = false;
    let mut host = |name: &String| {
        unknown |= places.host(name).is_none();
        escape::word(name).replace(',', "%2C")
    };
    let text = match command {
        Command::Type { line } => {
            let is_plain = !line.is_empty() && line.trim() == line;
            let is_plain = is_plain && !line.contains(char::is_control);
            let sign = if is_plain { "$" } else { "type" };
            let line = if is_plain { line.clone() } else { escape::line(line) };
            return format!("{sign} {line}");
        }
        Command::Write { name, text } => {
            return format!("file {} {}", escape::word(name), escape::text(text));
        }
        Command::PowerOff { host: name } => format!("power off {}", host(name)),
        Command::PowerOn { host: name } => format!("power on {}", host(name)),
        Command::Stop { component } => format!("stop {}", process(*component, places)),
        Command::Start { component } => format!("start {}", process(*component, places)),
        Command::Cut { a, b } => format!("cut {} {}", host(a), host(b)),
        Command::CutOneWay { from, to } => format!("cut {} {} one-way", host(from), host(to)),
        Command::Worsen { a, b, loss_per_million, delay_micros, jitter_micros } => format!(
            "worsen {} {} loss={loss_per_million}ppm delay={delay_micros}us jitter={jitter_micros}us",
            host(a),
            host(b)
        ),
        Command::Partition { groups } => {
            let mut group = |names: &Vec<String>| match names.is_empty() {
                true => " %".to_owned(),
                false => {
                    let names: Vec<_> = names.iter().map(&mut host).collect();
                    format!(" {}", names.join(","))
                }
            };
            let groups: String = groups.iter().map(&mut group).collect();
            format!("partition{groups}")
        }
        Command::Mend { a, b } => format!("mend {} {}", host(a), host(b)),
        Command::Isolate { host: name } => format!("isolate {}", host(name)),
        Command::Member { host: name, deed } => format!("etcd {} {deed}", host(name)),
        Command::Tune { tuning } => {
            unknown = tuning.check().is_err();
            format!("etcd-flags{tuning}")
        }
        Command::Restore { directory } => format!("restore {}", escape::word(directory)),
        Command::Drill { .. } => command.to_string(),
        Command::Finish { prefix, code } => format!("finish {} exit={code}", escape::word(prefix)),
        Command::Http { line, number, user, request } => {
            return outside::written((*line, *number), user, request);
        }
        Command::Input { line, number, text } => {
            return format!("send {line} {number} {}", escape::line(text));
        }
        Command::HangUp { line } => format!("hang-up {line}"),
        // These commands already display in script syntax.
        Command::Timers { .. } | Command::Message { .. } | Command::MendAll => command.to_string(),
        Command::Interrupt => "interrupt".to_owned(),
    };
    if unknown { text + " anyway" } else { text }
}

/// Formats a component with the host that it runs on.
fn process(component: Component, places: &Places) -> String {
    let host = places.name(places.address(component).host);
    let name = match component {
        Component::Etcd(_) => "etcd",
        Component::Apiserver(_) => "kube-apiserver",
        Component::Scheduler(_) => "kube-scheduler",
        Component::ControllerManager(_) => "kube-controller-manager",
        Component::Kubelet(_) => "kubelet",
        Component::Proxy(_) => "kube-proxy",
        other => OTHERS.into_iter().find(|(_, it)| *it == other).map_or("", |(name, _)| name),
    };
    format!("{name} {}", escape::word(host))
}
