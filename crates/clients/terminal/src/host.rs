//! Cluster machines as seen from an SSH session.
//!
//! Models Debian with kubeadm, kubelet, containerd and their tools. A command that needs the
//! machine's state, such as `systemctl` or `crictl`, becomes a [`HostRequest`]: the owner of the
//! machines executes it and returns the result to the terminal.

use std::sync::Arc;

use orrery_api::Str;
use orrery_cli_runtime::files::Files;
use orrery_sim::support::Table;
use orrery_sim::{Address, HostId, Printout, Time};
use orrery_userland::getopt::{FlagError, Flags, Style};
use orrery_userland::shell::{Dialect, Shell};
use orrery_userland::{ProcessEnv, Stream};

/// Root's home directory.
pub const HOME: &str = "/root";
/// The programs that run as a [`HostRequest`].
pub const HOST_TOOLS: [&str; 40] = [
    "add-apt-repository",
    "apt",
    "apt-cache",
    "apt-get",
    "apt-key",
    "apt-mark",
    "containerd",
    "crictl",
    "ctr",
    "docker",
    "dpkg",
    "exportfs",
    "free",
    "gpg",
    "ip",
    "iptables",
    "iptables-save",
    "journalctl",
    "kubeadm",
    "kubelet",
    "lsb_release",
    "lsmod",
    "modprobe",
    "nerdctl",
    "nft",
    "poweroff",
    "ps",
    "reboot",
    "runc",
    "service",
    "showmount",
    "ss",
    "swapoff",
    "swapon",
    "sysctl",
    "systemctl",
    "tput",
    "tree",
    "uptime",
    "useradd",
];

/// A machine that the user has logged in to.
#[derive(Clone, Debug)]
pub struct RemoteMachine {
    pub id: HostId,
    /// The hostname, address and user that its processes see.
    pub env: ProcessEnv,
    pub files: Files,
    /// The clients of container runtimes that it does not have.
    pub absent_clients: &'static [&'static str],
    /// API server addresses by kubeconfig URL, as resolved from this machine.
    pub servers: Arc<[(Str, Address)]>,
}

/// A command that the owner of the machines must execute.
#[derive(Clone, PartialEq, Debug)]
pub struct HostRequest {
    /// The ID of the waiting process.
    pub id: u32,
    /// The environment ID of the machine it runs on.
    pub env_id: u16,
    pub argv: Arc<[Str]>,
    /// The working directory.
    pub cwd: Str,
    /// The piped input.
    pub stdin: Option<Str>,
}

/// The result of a [`HostRequest`].
#[derive(Clone, PartialEq, Debug)]
pub enum HostResult {
    /// The command exited with this output and exit code.
    Done(Vec<(Stream, Printout)>, i32),
    /// The process continues as a shell on the machine with this environment ID. It runs the given
    /// script, or is interactive for `None`.
    Login(u16, Option<Str>),
    /// The process continues as this command.
    #[doc(hidden)]
    Exec(Vec<String>),
    /// Like `Done`, for a command that found no machine of this name.
    #[doc(hidden)]
    NoMachine(Vec<(Stream, Printout)>, i32, Str),
}

/// Host requests in progress.
#[derive(Clone, Default, Debug)]
pub(crate) struct HostRequests {
    /// Requests that have not been taken yet.
    pub pending: Vec<HostRequest>,
    /// The number of requests so far.
    pub count: u64,
    /// Results, each with its delivery time and process ID.
    pub done: Vec<(Time, u32, HostResult)>,
}

/// Returns the environment ID of a host. The workstation's is 0.
pub fn env_id_of(host: HostId) -> u16 {
    host.0.saturating_add(1)
}

/// Returns the host with this environment ID, or `None` for the workstation.
pub fn host_at(env_id: u16) -> Option<HostId> {
    env_id.checked_sub(1).map(HostId)
}

/// Returns the command that `sshpass` runs, or its error and exit code.
pub(crate) fn sshpass_command(args: &[Str]) -> Result<&[Str], FlagError> {
    let tables = [Table::of(include_str!("sshpass.support"), "sshpass")];
    let flags = Flags { stops_at_operand: true, ..Flags::new("sshpass", &tables, Style::Gnu) };
    let count = flags.parse(&args.iter().map(Str::as_str).collect::<Vec<_>>())?.operands.len();
    match &args[args.len() - count..] {
        command @ [name, ..] if ["scp", "ssh", "ssh-copy-id"].contains(&name.as_str()) => {
            Ok(command)
        }
        _ => Err(FlagError {
            message: "Usage: sshpass [-p password] ssh|scp|ssh-copy-id ...".into(),
            code: 1,
        }),
    }
}

/// Returns whether a program runs as a [`HostRequest`].
pub(crate) fn is_tool(program: &str) -> bool {
    HOST_TOOLS.contains(&program)
}

/// Returns whether `openssl` reads stdin with these arguments.
pub(crate) fn openssl_reads_stdin(args: &[Str]) -> bool {
    const READERS: [&str; 4] = ["pkey", "req", "rsa", "x509"];
    let has_flag = |flag: &str| args.iter().any(|arg| arg == flag);
    let is_reader = args.first().is_some_and(|name| READERS.contains(&name.as_str()));
    let is_digest = args.first().is_some_and(|name| name == "dgst" || name == "sha256");
    is_digest && args[1..].iter().all(|arg| arg.starts_with('-'))
        || is_reader && !has_flag("-in") && !has_flag("-new") && !has_flag("-newkey")
}

/// Returns a root shell, interactive or for one script.
pub(crate) fn shell(hostname: &Str, is_interactive: bool) -> Shell {
    let mut shell = Shell {
        dialect: if is_interactive { Dialect::Interactive } else { Dialect::Bash },
        name: "bash".into(),
        cwd: HOME.into(),
        ..Shell::default()
    };
    let defaults = [
        ("HOME", HOME),
        ("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"),
        ("PWD", HOME),
        ("SHELL", "/bin/bash"),
        ("USER", "root"),
    ];
    for (name, value) in defaults {
        shell.set(name, value);
        shell.export(name);
    }
    shell.set("HOSTNAME", hostname);
    if is_interactive {
        shell.aliases.insert("k".into(), "kubectl".into());
    }
    shell
}

impl RemoteMachine {
    /// Returns the shell prompt for a working directory.
    pub fn prompt(&self, cwd: &str) -> String {
        let below = cwd.strip_prefix(HOME).filter(|rest| rest.is_empty() || rest.starts_with('/'));
        let dir = below.map_or_else(|| cwd.to_owned(), |rest| format!("~{rest}"));
        format!("root@{}:{dir}# ", self.env.hostname)
    }
}
