//! `ssh`, `scp` and `ssh-copy-id`: the programs that reach one machine from another.

use crate::Cluster;
use crate::config::{Machine, Style};
use orrery_machines::ssh::{self, Invocation};
use orrery_machines::tools::ToolResult;
use orrery_sim::{Duration, HostId, Printout, wrap};
use orrery_terminal::{self as terminal, HostResult, ROOT_HOME};
use orrery_userland::files::{Entry, absolute_path};
use orrery_userland::net::lookup_hosts_file;
use orrery_userland::{Files as _, Stream};

const LOGIN_DURATION: Duration = Duration::from_millis(120);
/// The time until ssh fails for a powered-off machine; `CONNECT_TIMEOUT` applies if the link is
/// cut.
const NO_ROUTE_DELAY: Duration = Duration::from_secs(3);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(130);
const AUTHORIZED_KEYS: &str = "/root/.ssh/authorized_keys";

impl Cluster {
    /// Runs `ssh`, `scp` or `ssh-copy-id` on the machine `from`.
    pub(super) fn run_ssh_program(
        &mut self,
        (program, args): (&str, &[&str]),
        cwd: &str,
        from: HostId,
    ) -> Result<(HostResult, Duration), ToolResult> {
        let invocation = Invocation::parse(program, args)?;
        let result = match program {
            "scp" => self.copy_files(&invocation, cwd, from)?,
            "ssh-copy-id" => self.copy_id(&invocation, cwd, from)?,
            _ => {
                let host = self.connect(invocation.args.operands[0], &invocation, from)?;
                let login = HostResult::Login(terminal::env_id_of(host), invocation.command());
                return Ok((login, LOGIN_DURATION));
            }
        };
        Ok((HostResult::Done(result.output, result.code), LOGIN_DURATION))
    }

    /// Connects to `[USER@]HOST`, and creates that machine's files.
    fn connect(
        &mut self,
        destination: &str,
        invocation: &Invocation<'_>,
        from: HostId,
    ) -> Result<HostId, ToolResult> {
        let name = destination.rsplit('@').next().unwrap_or_default();
        let hosts = self.files_of(from).and_then(|files| files.get("/etc/hosts"));
        let listed = hosts.and_then(|text| lookup_hosts_file(text, name));
        let address = listed.map_or_else(|| name.to_owned(), |it| it.to_string());
        let is_address = |host: &HostId| *self.topology.ip(*host) == *address;
        let host = self.topology.host(name).or_else(|| self.topology.hosts().find(is_address));
        let host = host.or(matches!(name, "localhost" | "127.0.0.1").then_some(from));
        let host = host.ok_or_else(|| {
            let text =
                format!("ssh: Could not resolve hostname {name}: Name or service not known\n");
            ToolResult { unknown_machine: Some(name.into()), ..ToolResult::failed(255, text) }
        })?;
        // The workstation forwards some of its ports to the machines, as Vagrant does.
        let is_workstation = host == from && from == self.topology.user_host();
        let port = invocation.other_port.and_then(|it| it.parse().ok()).filter(|_| is_workstation);
        let mapped = port.and_then(|it| self.config.mapped_port(it));
        let forwarded = mapped.filter(|it| it.1 == Machine::SSH_PORT).map(|it| it.0);
        let host = forwarded.unwrap_or(host);
        let refused = |reason: &str, duration: Duration| {
            let port = invocation.other_port.unwrap_or("22");
            let text = format!("ssh: connect to host {name} port {port}: {reason}\n");
            let duration = duration.min(invocation.timeout.unwrap_or(duration));
            Err(ToolResult { duration, ..ToolResult::failed(255, text) })
        };
        if !self.sim.network.is_up(host) {
            return refused("No route to host", NO_ROUTE_DELAY);
        }
        if host != from && !self.sim.network.is_reachable(from, None, host) {
            return refused("Connection timed out", CONNECT_TIMEOUT);
        }
        let has_sshd = ![self.topology.balancer(), self.topology.user_host()].contains(&host);
        let is_closed = invocation.other_port.is_some() && forwarded.is_none();
        if !has_sshd || self.config.style == Style::Etcd || is_closed {
            return refused("Connection refused", Duration::ZERO);
        }
        self.init_host_files(host);
        Ok(host)
    }

    /// Runs `scp SOURCE... TARGET`.
    fn copy_files(
        &mut self,
        invocation: &Invocation<'_>,
        cwd: &str,
        from: HostId,
    ) -> Result<ToolResult, ToolResult> {
        let mut places = Vec::new();
        for operand in &invocation.args.operands {
            places.push(match ssh::split_remote(operand) {
                (Some(to), path) => {
                    (self.connect(to, invocation, from)?, absolute_path(ROOT_HOME, path))
                }
                (None, path) => (from, absolute_path(cwd, path)),
            });
        }
        let Some(((to, target), sources @ [_, ..])) = places.split_last() else {
            return Err(ToolResult::failed(1, "usage: scp [-r] source ... target\n"));
        };
        let is_dir = self.files_of(*to).is_some_and(|files| files.is_dir(target));
        let has_slash = invocation.args.operands.last().is_some_and(|it| it.ends_with('/'));
        if !is_dir && (sources.len() > 1 || has_slash) {
            return Err(ToolResult::failed(
                1,
                format!("scp: {target}: No such file or directory\n"),
            ));
        }
        let mut result = ToolResult::default();
        for (host, source) in sources {
            let Some(files) = self.files_of(*host) else { continue };
            let tree = ssh::read_tree(source, invocation.args.has("r"), files);
            let name = source.rsplit('/').next().unwrap_or_default();
            let path = if is_dir { absolute_path(target, name) } else { target.clone() };
            let Some(files) = self.files_of_mut(*to) else { continue };
            let tree = tree.map_err(|reason| wrap!(reason, "{source}: {reason}"));
            if let Err(reason) = tree.and_then(|tree| ssh::write_tree(&path, tree, files)) {
                result.output.push((Stream::Err, wrap!(reason, "scp: {reason}\n")));
                result.code = 1;
            }
        }
        Ok(result)
    }

    /// Runs `ssh-copy-id`, which appends a public key to root's authorized keys.
    fn copy_id(
        &mut self,
        invocation: &Invocation<'_>,
        cwd: &str,
        from: HostId,
    ) -> Result<ToolResult, ToolResult> {
        let log = |code, text: Printout| {
            ToolResult::failed(code, wrap!(text, "/usr/bin/ssh-copy-id: {text}\n"))
        };
        let [destination] = invocation.args.operands[..] else {
            return Err(ToolResult::failed(
                1,
                "Usage: ssh-copy-id [-i identity_file] [user@]hostname\n",
            ));
        };
        let dirs = (self.user_on(from).1, cwd);
        let key =
            self.files_of(from).and_then(|files| ssh::public_key(&invocation.args, dirs, files));
        let (path, key) = key.ok_or_else(|| log(1, "ERROR: No identities found".into()))?;
        let host = self.connect(destination, invocation, from)?;
        let mut result =
            log(0, format!("INFO: Source of key(s) to be installed: \"{path}\"").into());
        let Some(files) = self.files_of_mut(host) else { return Ok(result) };
        let known = files.get(AUTHORIZED_KEYS).cloned().unwrap_or_default();
        if known.contains(key.as_str()) && !invocation.args.has("f") {
            let text =
                "WARNING: All keys were skipped because they already exist on the remote system.";
            result.output.extend(log(0, text.into()).output);
            return Ok(result);
        }
        let entry = Entry::text(format!("{known}{key}")).with_mode(0o600);
        (files.insert_with_parents(AUTHORIZED_KEYS, entry))
            .map_err(|error| log(1, wrap!(error, "ERROR: {error}")))?;
        _ = files.set_mode("/root/.ssh", 0o700);
        let text = format!(
            "\nNumber of key(s) added: 1\n\nNow try logging into the machine, with:   \"ssh \
             '{destination}'\"\nand check to make sure that only the key(s) you wanted were added.\n\n"
        );
        result.output.push((Stream::Out, text.into()));
        Ok(result)
    }
}
