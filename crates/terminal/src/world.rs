//! The workstation as its processes see it: a screen, files and the installed programs.
//!
//! Models Debian with kubectl and the etcd clients. Programs that contact a server are only queued
//! here; [`Clients`](super::clients::Clients) starts them. A process in an SSH session sees that
//! [`Host`] instead, with the same screen.

use std::net::Ipv4Addr;

use super::curl;
use super::host::{self, Errand, Errands, Host};
use crate::trust;
use orrery_api::Str;
use orrery_cli_runtime::files::{Files, USER};
use orrery_cli_runtime::screen::{Piece, Screen, Stream};
use orrery_cli_runtime::text::Text;
use orrery_kubectl::script::Serving;
use orrery_programs::files::{Entry, Fault, Kind};
use orrery_programs::net::{Heard, Want};
use orrery_programs::shell::{Dialect, Shell};
use orrery_programs::{self as programs, Flavour, Place, Seat, Start};
use orrery_sim::{HostId, Time, VecMap};

/// The programs that the terminal implements itself.
const OWN: [&str; 15] = [
    "cloud", "curl", "etcdctl", "etcdutl", "help", "history", "kubectl", "nano", "nc", "ping",
    "ssh", "telnet", "vi", "vim", "wget",
];
/// Shells and process utilities, in addition to the common programs.
const TIMED: [&str; 10] =
    ["bash", "dash", "nice", "nohup", "sh", "sleep", "timeout", "watch", "xargs", "yes"];
/// The escape sequences that clear the screen and then the scrollback.
const CLEAR: [&str; 2] = ["\u{1b}[2J", "\u{1b}[3J"];

/// A client program that is waiting to be started.
#[derive(Clone, Debug)]
pub struct Begun {
    /// The ID of the waiting process.
    pub id: u32,
    /// The environment ID of the machine it runs on.
    pub place: u16,
    pub words: Vec<Str>,
    /// The piped input.
    pub input: Option<Str>,
}

/// A network request that a process is blocked on.
#[derive(Clone, Debug)]
pub struct Asked {
    /// The ID of the waiting process.
    pub id: u32,
    /// The call number.
    pub number: u32,
    pub want: Want,
    /// The cluster machine it runs on; `None` for the workstation.
    pub from: Option<HostId>,
    /// The result and its delivery time, once known.
    pub heard: Option<(Time, Heard)>,
}

/// The workstation, and the machines that the user has logged in to.
#[derive(Clone, Debug)]
pub struct World {
    pub screen: Screen,
    /// The workstation's files.
    pub files: Files,
    /// Client programs waiting to be started.
    pub begun: Vec<Begun>,
    /// Calls that have not been taken yet.
    pub calls: Vec<Asked>,
    /// Calls that have been taken and await their results.
    pub asked: Vec<Asked>,
    /// The number of the latest call.
    called: u32,
    /// The text being printed, with its links.
    pub said: Option<Text>,
    /// The local ports that kubectl serves, which `curl` can reach.
    pub served: Vec<Serving>,
    /// The ID and command of each workstation process.
    pub running: Vec<(u32, Str)>,
    /// The machines that the user has logged in to, by environment ID.
    pub hosts: VecMap<u16, Host>,
    pub errands: Errands,
    place: Place,
    /// The environment ID of the process that is currently running.
    at: u16,
}

impl Default for World {
    fn default() -> Self {
        let place = Place {
            hostname: "workstation".into(),
            full_name: "workstation".into(),
            address: "127.0.1.1".into(),
            user: USER,
            group: USER,
            groups: Vec::new(),
            flavour: Flavour::Gnu,
            // The page handles echo and prompts itself.
            has_terminal: false,
        };
        Self {
            screen: Screen::default(),
            files: Files::default(),
            begun: Vec::new(),
            calls: Vec::new(),
            asked: Vec::new(),
            called: 0,
            said: None,
            served: Vec::new(),
            running: Vec::new(),
            hosts: VecMap::new(),
            errands: Errands::default(),
            place,
            at: 0,
        }
    }
}

/// Returns the names of all programs and builtins.
pub fn names() -> impl Iterator<Item = &'static str> {
    let common = programs::names().filter(|name| *name != "[");
    common.chain(programs::shell::names()).chain(TIMED).chain(OWN)
}

/// Returns whether kubectl or an etcd tool reads stdin with these arguments.
fn reads(program: &str, args: &[Str]) -> bool {
    let own = args.iter().take_while(|arg| *arg != "--");
    if program == "kubectl" {
        const FLAGS: [&str; 7] = ["-", "-f-", "--filename=-", "-i", "-it", "-ti", "--stdin"];
        let mut own = own;
        return own.any(|arg| FLAGS.contains(&arg.as_str()) || arg.ends_with("/dev/stdin"));
    }
    let words: Vec<&Str> = own.filter(|arg| !arg.starts_with('-')).collect();
    matches!(&words[..], [verb, ..] if *verb == "txn")
        || matches!(&words[..], [verb] | [verb, _] if *verb == "put")
}

impl World {
    /// Returns the files of the machine `env_id`.
    pub fn files_at(&self, place: u16) -> &Files {
        self.hosts.get(&place).map_or(&self.files, |host| &host.files)
    }

    pub fn files_at_mut(&mut self, place: u16) -> &mut Files {
        self.hosts.get_mut(&place).map_or(&mut self.files, |host| &mut host.files)
    }

    /// Splits a name such as `node-1:/etc/hosts` into environment ID and path. Other names are on
    /// the workstation.
    pub fn find<'a>(&self, name: &'a str) -> (u16, &'a str) {
        let away = name.split_once(':').filter(|(_, path)| path.starts_with('/'));
        let known = away.and_then(|(host, path)| {
            let mut hosts = self.hosts.iter();
            Some((*hosts.find(|(_, it)| it.place.hostname == host)?.0, path))
        });
        known.unwrap_or((0, name))
    }

    /// Saves a file from the page. Empty text deletes it.
    pub fn keep(&mut self, name: &str, text: Str) {
        use programs::Files as _;
        let (place, name) = self.find(name);
        let files = self.files_at_mut(place);
        let path = files.path(name);
        _ = if text.is_empty() { files.remove(&path) } else { files.put(&path, text) };
    }

    /// Checks that an editor's arguments name a file and not a directory.
    fn edited(&self, args: &[Str]) -> Result<(), String> {
        let name = args.last().filter(|arg| !arg.starts_with(['-', '+']));
        let name = name.ok_or("name the file, such as vi web.yaml")?;
        if self.files_at(self.at).is_folder(name) {
            return Err(format!("{name}: {}", Fault::IsFolder.text()));
        }
        Ok(())
    }

    /// Blocks a process on a network call. A call to the workstation's localhost is refused at
    /// once.
    fn call(&mut self, id: u32, want: Want) -> Start {
        let host = want.host().unwrap_or_default();
        let from = self.hosts.get(&self.at).map(|host| host.id);
        if from.is_none() && matches!(host, "localhost" | "127.0.0.1" | "[::1]") {
            let heard = Heard::Refused(Ipv4Addr::LOCALHOST);
            let here = self.files_at(self.at).here.clone();
            let (said, code) = want.outcome(&heard, (&here, self));
            return Start::Done { said, code };
        }
        self.called = self.called.wrapping_add(1);
        self.asked.retain(|call| call.id != id);
        self.calls.push(Asked { id, number: self.called, want, from, heard: None });
        Start::Outside
    }

    /// Blocks a process on a host request.
    fn run_errand(&mut self, id: u32, words: &[Str], input: Option<&str>) -> Start {
        // Results of the process's abandoned requests are discarded.
        self.errands.done.retain(|(_, other, _)| *other != id);
        self.errands.begun.push(Errand {
            id,
            place: self.at,
            words: words.into(),
            here: Str::default(),
            input: input.map(Str::from),
        });
        Start::Outside
    }

    /// Returns the output of `history`.
    fn history(&self) -> String {
        let all = (1..=self.screen.commands_end())
            .filter_map(|number| Some((number, self.screen.command(number - 1)?)));
        all.map(|(number, command)| format!("{number:>5}  {}\n", command.typed)).collect()
    }
}

impl programs::Files for World {
    fn entry(&self, path: &str) -> Result<Entry, Fault> {
        self.files_at(self.at).entry(path)
    }

    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, Fault> {
        self.files_at(self.at).list(path)
    }

    fn write(&mut self, path: &str, kind: Kind) -> Result<(), Fault> {
        self.files_at_mut(self.at).write(path, kind)
    }

    fn make_folder(&mut self, path: &str) -> Result<(), Fault> {
        self.files_at_mut(self.at).make_folder(path)
    }

    fn remove(&mut self, path: &str) -> Result<(), Fault> {
        self.files_at_mut(self.at).remove(path)
    }

    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), Fault> {
        self.files_at_mut(self.at).set_mode(path, mode)
    }

    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), Fault> {
        self.files_at_mut(self.at).set_owner(path, owner, group)
    }

    fn version(&self) -> u64 {
        self.files.version() + self.hosts.values().map(|host| host.files.version()).sum::<u64>()
    }
}

impl programs::World for World {
    fn now(&self) -> Time {
        self.files.now
    }

    fn place(&self) -> &Place {
        self.hosts.get(&self.at).map_or(&self.place, |host| &host.place)
    }

    fn enter(&mut self, seat: Seat) {
        self.at = seat.place;
    }

    fn print(&mut self, stream: programs::Stream, text: &str) {
        let stream = match stream {
            programs::Stream::Out => Stream::Out,
            programs::Stream::Err => Stream::Err,
        };
        let mut text = self.said.take().unwrap_or_else(|| text.into());
        if let Some((_, rest)) = text.as_str().rsplit_once(CLEAR[0]) {
            text = rest.trim_start_matches(CLEAR[1]).into();
            self.screen.clear();
        }
        if !text.is_empty() {
            self.screen.print(&Piece { stream, text });
        }
    }

    fn has(&self, program: &str) -> bool {
        names().any(|name| name == program) || self.at > 0 && host::has(program)
    }

    fn has_own(&self, program: &str) -> bool {
        self.at > 0 && host::is_tool(program)
    }

    fn processes(&self) -> Vec<(u32, Str)> {
        self.running.clone()
    }

    fn device(&self, _: &str) -> (Str, u64, u64, Str) {
        let Some(host) = self.hosts.get(&self.at) else {
            return ("/dev/sda1".into(), 61_255_492, 18_482_284, "/".into());
        };
        ("/dev/sda1".into(), host.files.room >> 10, host.files.used() >> 10, "/".into())
    }

    fn start(&mut self, id: u32, words: &[Str], input: Option<&str>, _: &Shell) -> Start {
        let done = |said, code| Start::Done { said: vec![said], code };
        let name = words[0].rsplit('/').next().unwrap_or_default();
        let args = &words[1..];
        match name {
            _ if name != words[0] && !words[0].starts_with("/usr/") => return Start::Missing,
            "kubectl" | "etcdctl" | "etcdutl" if input.is_none() && reads(name, args) => {
                return Start::Reads;
            }
            "kubectl" | "etcdctl" | "etcdutl" => {}
            "curl" if curl::aim(args, &self.served).is_some() => {}
            "curl" | "nc" | "ping" | "telnet" | "wget" => {
                let distrust = trust::curl(args, &self.hosts, self.files.now);
                if let Some(why) = distrust.filter(|_| name == "curl") {
                    return done((programs::Stream::Err, why), 60);
                }
                return match Want::read(words) {
                    Some(Ok(want)) => self.call(id, want),
                    Some(Err(start)) => start,
                    None => Start::Missing,
                };
            }
            "nano" | "vi" | "vim" => {
                if let Err(why) = self.edited(args) {
                    return done((programs::Stream::Err, format!("{name}: {why}\n")), 1);
                }
            }
            "ssh" => return self.run_errand(id, words, None),
            "cloud" => return self.run_errand(id, words, None),
            "openssl" if self.at > 0 && input.is_none() && host::reads(args) => {
                return Start::Reads;
            }
            _ if self.at > 0 && host::is_tool(name) => return self.run_errand(id, words, input),
            "history" => return done((programs::Stream::Out, self.history()), 0),
            "help" => {
                let names = names().collect::<Vec<_>>().join(", ");
                let text = format!(
                    "Use kubectl for the cluster, and etcdctl and etcdutl to inspect the store \
                     behind it. Available commands: {names}.\n"
                );
                return done((programs::Stream::Out, text), 0);
            }
            _ => return Start::Missing,
        }
        let input = input.filter(|text| name == "kubectl" || !text.is_empty()).map(Str::from);
        self.begun.push(Begun { id, place: self.at, words: words.to_vec(), input });
        Start::Outside
    }

    fn start_typed(&mut self, id: u32, words: &[Str], shell: &Shell) -> Start {
        let start = self.start(id, words, Some(""), shell);
        // An interactive stdin is not an empty one: kubectl forwards the typed lines.
        if let Some(begun) = self.begun.last_mut().filter(|begun| begun.id == id) {
            begun.input = None;
        }
        start
    }
}

/// Returns the user's interactive shell.
pub fn shell(variables: impl IntoIterator<Item = (&'static str, Str)>) -> Shell {
    let mut shell = Shell {
        dialect: Dialect::Typed,
        name: "bash".into(),
        here: orrery_cli_runtime::files::HOME.into(),
        ..Default::default()
    };
    let known = [
        ("HOME", orrery_cli_runtime::files::HOME),
        ("PATH", "/usr/local/bin:/usr/bin:/bin"),
        ("PWD", orrery_cli_runtime::files::HOME),
        ("SHELL", "/bin/bash"),
        ("TERM", "xterm-256color"),
        ("USER", "user"),
    ];
    let known = known.map(|(name, value)| (name, Str::new_static(value)));
    for (name, value) in known.into_iter().chain(variables) {
        shell.set(name, &value);
        shell.export(name);
    }
    shell.set("HOSTNAME", "workstation");
    shell.aliases.insert("k".into(), "kubectl".into());
    shell
}
