//! Machines of the cluster, as those who have logged in find them.
//!
//! Models Debian with kubeadm, kubelet, containerd and their tools. What only the machine itself
//! can do or tell, such as `systemctl` and `crictl`, is an [`Errand`]: the terminal takes it to
//! whoever knows the machines, and brings back what came of it.

use std::sync::Arc;

use super::world::World;
use orrery_api::Str;
use orrery_cli_runtime::files::Files;
use orrery_kubectl::config::KubeConfig;
use orrery_manifest as manifest;
use orrery_programs::shell::{Dialect, Shell};
use orrery_programs::{Place, Stream};
use orrery_sim::{Address, HostId, Time};

/// The folder that root begins in.
pub const HOME: &str = "/root";
/// The kubeconfig of root.
const KUBECONFIG: &str = "/root/.kube/config";
/// The programs that work for the machine.
const TOOLS: [&str; 26] = [
    "apt",
    "apt-cache",
    "apt-get",
    "apt-mark",
    "containerd",
    "crictl",
    "ctr",
    "docker",
    "free",
    "ip",
    "iptables",
    "iptables-save",
    "journalctl",
    "kubeadm",
    "kubelet",
    "nerdctl",
    "nft",
    "openssl",
    "poweroff",
    "ps",
    "reboot",
    "service",
    "ss",
    "systemctl",
    "uptime",
    "useradd",
];

/// A machine that somebody has logged in to.
#[derive(Clone, Debug)]
pub struct Host {
    /// Which it is.
    pub id: HostId,
    /// What programs are told of it.
    pub place: Place,
    /// Its files.
    pub files: Files,
    /// Where the URLs of kubeconfigs lead from there.
    pub servers: Arc<[(Str, Address)]>,
}

/// What a program wants of a machine.
#[derive(Clone, PartialEq, Debug)]
pub struct Errand {
    /// The process that waits for it.
    pub id: u32,
    /// The place of the machine that it runs on.
    pub place: u16,
    /// The program and its arguments.
    pub words: Arc<[Str]>,
    /// The folder in which it is started.
    pub here: Str,
    /// What is piped into it.
    pub input: Option<Str>,
}

/// What came of an errand.
#[derive(Clone, PartialEq, Debug)]
pub enum Upshot {
    /// The program has printed this and ended with a code.
    Done(Vec<(Stream, String)>, i32),
    /// It goes on as a shell at another place, with what that is to run, if not what is typed.
    Visit(u16, Option<Str>),
}

/// Errands that are under way.
#[derive(Clone, Default, Debug)]
pub struct Errands {
    /// Those that nobody has taken yet.
    pub begun: Vec<Errand>,
    /// What came of others, and when their programs learn of it.
    pub done: Vec<(Time, u32, Upshot)>,
}

/// The place of a host. The person's own machine is at 0.
pub fn place_of(host: HostId) -> u16 {
    host.0.saturating_add(1)
}

/// The host at a place, if it is one of the cluster.
pub fn host_at(place: u16) -> Option<HostId> {
    place.checked_sub(1).map(HostId)
}

/// Whether a machine of the cluster has a program that the person's does not.
pub fn has(program: &str) -> bool {
    is_tool(program) || program == "sudo"
}

/// Whether a program works for the machine that it runs on.
pub fn is_tool(program: &str) -> bool {
    TOOLS.contains(&program)
}

/// Whether `openssl` reads what is piped into it.
pub fn reads(args: &[Str]) -> bool {
    const READERS: [&str; 4] = ["pkey", "req", "rsa", "x509"];
    let has = |flag: &str| args.iter().any(|arg| arg == flag);
    let is_reader = args.first().is_some_and(|name| READERS.contains(&name.as_str()));
    is_reader && !has("-in") && !has("-new") && !has("-newkey")
}

/// A shell of root, for one text or to be typed into.
pub fn shell(hostname: &Str, is_typed: bool) -> Shell {
    let mut shell = Shell {
        dialect: if is_typed { Dialect::Typed } else { Dialect::Bash },
        name: "bash".into(),
        here: HOME.into(),
        ..Shell::default()
    };
    let known = [
        ("HOME", HOME),
        ("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"),
        ("PWD", HOME),
        ("SHELL", "/bin/bash"),
        ("USER", "root"),
    ];
    for (name, value) in known {
        shell.set(name, value);
        shell.export(name);
    }
    shell.set("HOSTNAME", hostname);
    if is_typed {
        shell.aliases.insert("k".into(), "kubectl".into());
    }
    shell
}

impl World {
    /// kubectl has changed the kubeconfig of root on a machine.
    pub fn write_kubeconfig(&mut self, place: u16, config: &KubeConfig) {
        let text = manifest::to_yaml(&config.to_value(true));
        _ = self.files_at_mut(place).put(KUBECONFIG, text.into());
    }
}

impl Host {
    /// What stands before a line that is typed in this folder.
    pub fn prompt(&self, here: &str) -> String {
        let below = here.strip_prefix(HOME).filter(|rest| rest.is_empty() || rest.starts_with('/'));
        let shown = below.map_or_else(|| here.to_owned(), |rest| format!("~{rest}"));
        format!("root@{}:{shown}# ", self.place.hostname)
    }

    /// What kubectl knows there when it is started with these variables: a machine without a
    /// kubeconfig knows no server.
    pub fn kubeconfig(&self, shell: &Shell) -> KubeConfig {
        let named = shell.exported().find(|(name, _)| *name == "KUBECONFIG");
        let file = named.map_or(KUBECONFIG, |(_, file)| file.as_str());
        let text = self.files.get(file).cloned().unwrap_or_default();
        KubeConfig::read(&text).unwrap_or_default()
    }
}
