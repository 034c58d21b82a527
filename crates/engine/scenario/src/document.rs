//! Saved sessions: serializes a session as a script, with every action at its exact moment.
//!
//! Invariant: the script parses back to the same session, including its record hash, and serializes
//! again to the same text.

use super::directive::STANDALONE_COMPONENTS;
use super::run::WARM_UP;
use super::{LessonStep, VERSION, context, external, lesson, library, setup, user_file};
use orrery_bundle::escape;
use orrery_cluster::{Command, Component, Config, IssuedCommand, Moment, Session, Time, Topology};
use orrery_images::profile::Profiles;
use orrery_terminal::{SHELLS_MAX, ShellAction};

/// The UI state saved with a session.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Workspace {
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
    pub beats: Vec<LessonStep>,
    /// The script of the lesson that is being taken, if it has tasks or questions.
    pub lesson: String,
    /// The learner's progress in that lesson, in lines whose format the caller defines.
    pub progress: Vec<String>,
}

/// The position at which a saved session opens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OpenPosition {
    /// The session's current position.
    Here,
    /// Before the first action on the active branch.
    Start,
}

/// Serializes a session as a script.
pub fn write(session: &Session, workspace: &Workspace, position: OpenPosition) -> String {
    let log = write_header(session.cluster().config()) + &write_log(session);
    log + &write_position(session, position)
        + &write_lesson(session, workspace)
        + &write_page_state(workspace)
}

/// Returns the first part of a session's script: the version and the cluster.
pub fn write_header(config: &Config) -> String {
    format!("# Orrery {VERSION}\n") + &setup::written(config)
}

/// Returns the part of a session's script with the commands of every branch.
pub fn write_log(session: &Session) -> String {
    let cluster = session.cluster();
    let start = cluster.config().start;
    let topology = cluster.topology();
    let mut out = String::new();
    for branch in session.branches() {
        let mut last = Moment { position: 0, time: start };
        let own_commands = branch.own_commands();
        if let Some((parent, from)) = branch.parent() {
            let by = session.branches()[parent].issued_by(from);
            let shared = branch.commands().len() - own_commands.len();
            let undone = undone(by, shared);
            out += &format!("branch {parent} {}{undone}\n", moment(start, from));
            last = from;
        }
        for given in own_commands {
            last = given.at;
            let command = command(&given.command, topology);
            out.extend(given.context.as_deref().map(context::serialize));
            out += &format!("at {} {command}\n", moment(start, given.at));
        }
        if branch.head() != last {
            out.extend(branch.is_busy_at_head().then_some("context busy\n"));
            out += &format!("at {}\n", moment(start, branch.head()));
        }
    }
    out
}

/// Returns the lines that issue commands at the opening position, without waiting for them.
pub fn write_pending(commands: &[Command]) -> String {
    // The hosts of another cluster are unknown here, which `command` marks as allowed.
    let topology = Topology::new(&Config::etcd(0, 1, 0));
    let line = |pending: &Command| match pending {
        Command::Type { line } => format!("type {}\n", escape::line(line)),
        _ => command(pending, &topology) + "\n",
    };
    commands.iter().map(line).collect()
}

/// Returns the part of a session's script for its lesson and the learner's progress.
pub fn write_lesson(session: &Session, workspace: &Workspace) -> String {
    let start = session.cluster().config().start;
    let mut out = lesson::serialize(&workspace.titles, &workspace.beats, start);
    if !workspace.lesson.is_empty() {
        out += &format!("lesson {}\n", escape::text(&workspace.lesson));
    }
    out.extend(workspace.progress.iter().map(|line| format!("progress {line}\n")));
    out
}

/// Returns the last part of a session's script: the selection, unsaved text and a stashed session.
pub fn write_page_state(workspace: &Workspace) -> String {
    let mut out = String::new();
    if !workspace.selected.is_empty() {
        out += &format!("select {}\n", escape::line(&workspace.selected));
    }
    for (name, text) in &workspace.drafts {
        let text =
            text.as_ref().map_or_else(String::new, |text| format!(" {}", library::serialize(text)));
        out += &format!("draft {}{text}\n", escape::escape_token(name));
    }
    if !workspace.typing.is_empty() {
        out += &format!("typing {}\n", escape::line(&workspace.typing));
    }
    if !workspace.aside.is_empty() {
        out += &format!("stash {}\n", escape::text(&workspace.aside));
    }
    out
}

/// Returns the script lines that write a manifest to a file and apply it, with its image profile.
pub fn applied(name: &str, manifest: &str) -> String {
    // The shell would split a name that contains whitespace.
    let name = name.replace(char::is_whitespace, "-");
    let text = library::serialize(manifest);
    let token = escape::escape_token(&name);
    let mut script = format!("file {token} {text}\n");
    for command in user_file::apply_commands(&name, manifest, format!("kubectl apply -f {name}")) {
        script += &match command {
            Command::Profile { text, .. } => format!("profile {token} {}\n", escape::text(&text)),
            line => format!("$ {line}\n"),
        };
    }
    script
}

/// Returns a lesson draft for the active branch, with one lesson step per command for the author to
/// fill in.
pub fn lesson_draft(session: &Session) -> String {
    let cluster = session.cluster();
    let start = cluster.config().start;
    let mut out = "# What this shows\n".to_owned() + &setup::written(cluster.config());
    let mut last = start + WARM_UP;
    let wait = |last: Time, now: Time| match now.since(last.min(now)).as_millis() {
        0..100 => String::new(),
        millis => format!("wait {}\n", escape::time(millis as u64 / 100 * 100_000)),
    };
    // A `$` line runs to its end, so the files that it downloads must come first.
    let is_download = |given: &&IssuedCommand| matches!(*given.command, Command::Download { .. });
    let (downloads, others): (Vec<_>, Vec<_>) = session.done().iter().partition(is_download);
    for given in downloads.into_iter().chain(others).filter(|given| !is_clear(given)) {
        let command = drafted(session, given);
        if !matches!(
            *given.command,
            Command::Write { .. }
                | Command::Download { .. }
                | Command::Profile { .. }
                | Command::Shell(_)
        ) {
            let heading = command.lines().next().unwrap_or_default().trim_start_matches("$ ");
            out += &wait(last, given.at.time);
            out += &format!("\nbeat {heading}\n> Describe what happens here, and why.\n");
            last = given.at.time;
        }
        out += &format!("{command}\n");
    }
    out + &wait(last, cluster.now())
}

pub(super) fn is_clear(issued: &IssuedCommand) -> bool {
    matches!(&*issued.command, Command::Type { line } if line.trim() == "clear")
}

/// Formats a command for a draft, which must not wait for a line that ran on beside later ones.
pub(super) fn drafted(session: &Session, issued: &IssuedCommand) -> String {
    let overlapped = session.run_of(&issued.command).filter(|run| {
        let later = session.runs().newest_first().take_while(|it| it.entered > run.entered);
        later.filter_map(|it| it.start).any(|other| {
            run.start.is_some_and(|own| own.shell != other.shell)
                && run.ended_by.is_none_or(|end| other.trigger < end)
        })
    });
    match overlapped {
        Some(run) => format!("type {}", escape::line(&run.line)),
        None => command(&issued.command, session.cluster().topology()),
    }
}

/// Returns the `here` directive for the opening position.
pub fn write_position(session: &Session, position: OpenPosition) -> String {
    let cluster = session.cluster();
    let active = session.active();
    let start = cluster.config().start;
    let branch = &session.branches()[active];
    let first = branch.commands().first().filter(|_| position == OpenPosition::Start);
    if let Some(first) = first {
        let undone = undone(branch.issued_by(first.at), 0);
        return format!("here {active} {}{undone}\n", moment(start, first.at));
    }
    let here = cluster.moment();
    let undone = undone(branch.issued_by(here), session.done().len());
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
// long: one arm for each command.
pub(super) fn command(command: &Command, topology: &Topology) -> String {
    let mut unknown = false;
    let mut host = |name: &String| {
        unknown |= topology.host(name).is_none();
        escape::escape_token(name).replace(',', "%2C")
    };
    let text = match command {
        Command::Type { line } => {
            let is_plain = !line.is_empty() && line.trim() == line;
            let is_plain = is_plain && !line.contains(char::is_control);
            let keyword = if is_plain { "$" } else { "type" };
            let line = if is_plain { line.clone() } else { escape::line(line) };
            return format!("{keyword} {line}");
        }
        Command::Write { name, text } => {
            return format!("file {} {}", escape::escape_token(name), library::serialize(text));
        }
        Command::Profile { name, text } => {
            let is_valid = Profiles::default().load(name, text).is_ok();
            let optional = if is_valid { "" } else { " optional" };
            let name = escape::escape_token(name);
            return format!("profile {name}{optional} {}", escape::text(text));
        }
        Command::Download { url, outcome } => {
            let outcome = match outcome {
                Ok(text) => library::serialize(text),
                Err(error) => format!("failed={error}"),
            };
            return format!("download {} {outcome}", escape::escape_token(url));
        }
        Command::PowerOff { host: name } => format!("power off {}", host(name)),
        Command::PowerOn { host: name } => format!("power on {}", host(name)),
        Command::Stop { component } => format!("stop {}", process(*component, topology)),
        Command::Start { component } => format!("start {}", process(*component, topology)),
        Command::Cut { a, b } => format!("cut {} {}", host(a), host(b)),
        Command::CutOneWay { from, to } => format!("cut {} {} one-way", host(from), host(to)),
        Command::Worsen { a, b, loss_per_million, delay_micros, jitter_micros } => format!(
            "degrade {} {} loss={loss_per_million}ppm delay={delay_micros}us jitter={jitter_micros}us",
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
        Command::Mend { a, b } => format!("heal {} {}", host(a), host(b)),
        Command::Isolate { host: name } => format!("isolate {}", host(name)),
        Command::Member { host: name, deed: action } => format!("etcd {} {action}", host(name)),
        Command::Tune { tuning } => {
            unknown = tuning.check().is_err();
            format!("etcd-flags{tuning}")
        }
        Command::Restore { directory } => format!("restore {}", escape::escape_token(directory)),
        Command::Drill { .. } => command.to_string(),
        Command::Finish { prefix, code } => {
            format!("finish {} exit={code}", escape::escape_token(prefix))
        }
        Command::Http { line, number, user, request } => {
            return external::serialize((*line, *number), user, request);
        }
        Command::Input { line, number, text } => {
            return format!("send {line} {number} {}", escape::line(text));
        }
        Command::HangUp { line } => format!("hang-up {line}"),
        // These commands already display in script syntax.
        Command::Timers { .. } | Command::Message { .. } => command.to_string(),
        Command::Shell(action) => {
            if let ShellAction::Select(number) | ShellAction::Close(number) = action {
                unknown = !(1..=SHELLS_MAX).contains(number);
            }
            command.to_string()
        }
        Command::MendAll => "heal all".to_owned(),
        Command::Interrupt => "interrupt".to_owned(),
    };
    if unknown { text + " optional" } else { text }
}

/// Formats a component with the host that it runs on.
fn process(component: Component, topology: &Topology) -> String {
    let host = topology.name(topology.address(component).host);
    let name = match component {
        Component::Etcd(_) => "etcd",
        Component::Apiserver(_) => "kube-apiserver",
        Component::Scheduler(_) => "kube-scheduler",
        Component::ControllerManager(_) => "kube-controller-manager",
        Component::Kubelet(_) => "kubelet",
        Component::Proxy(_) => "kube-proxy",
        other => STANDALONE_COMPONENTS
            .into_iter()
            .find(|(_, it)| *it == other)
            .map_or("", |(name, _)| name),
    };
    format!("{name} {}", escape::escape_token(host))
}
