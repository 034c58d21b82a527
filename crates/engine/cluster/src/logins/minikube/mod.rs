//! `minikube`, which acts on the running cluster instead of creating one.
//!
//! One node, the primary, stands for minikube's machine. Invariant: objects change only through
//! kubectl, which the command continues as.

mod addons;
mod service;
mod start;

use orrery_api::Resource;
use orrery_machines::tools::ToolResult;
use orrery_sim::HostId;
use orrery_sim::support::Table;
use orrery_terminal::HostResult;
use orrery_userland::Stream;
use orrery_userland::getopt::{Args, Flags, Style};

use super::adoption::{KEPT, remove_contexts};
use super::docker::{self, ON_NODES};
use super::script::{Outcome, exec, note, noted, printed, run_script};
use super::{alternatives, shell_word};
use crate::Cluster;

const SUPPORT: &str = include_str!("minikube.support");
const VERSION: &str = "v1.36.0";
const DEFAULT_PROFILE: &str = "minikube";
const HELP: &str = "In Orrery, minikube acts on the cluster that is already running.

  start                           Add a context and a default StorageClass
  delete                          Remove that context
  status                          Show the state of each node
  ip                              Print a node's address
  service NAME [--url] | list     Show the URLs of node ports
  addons list | enable | disable  Manage ingress, metrics-server and storage
  tunnel                          Give LoadBalancer Services an address
  image load IMAGE                Put an image on the nodes
  docker-env                      Let docker build put its images on the nodes
  ssh [-n NODE] [COMMAND]         Log in to a node
  kubectl -- ARGS                 Run kubectl
  version                         Print the version
";

impl Cluster {
    /// Returns the node called `minikube`, or else the first worker or master that runs containers.
    pub(super) fn primary_node(&self) -> Option<HostId> {
        let named = self.topology.host("minikube");
        let candidates = [named, self.topology.workers().next(), Some(self.topology.master(0))];
        candidates.into_iter().flatten().find(|host| self.has_kubelet(*host))
    }

    pub(super) fn run_minikube(&mut self, args: &[&str], from: HostId) -> Outcome {
        let mut own = args.iter().take_while(|it| !matches!(**it, "--" | "ssh" | "kubectl"));
        if own.any(|it| matches!(*it, "-h" | "--help")) {
            return Ok(printed(HELP.into()));
        }
        let operands = parse("minikube", args)?.operands;
        let Some((command, after)) = operands.split_first() else {
            return Ok(printed(HELP.into()));
        };
        let rest = [&args[..args.len() - operands.len()], after].concat();
        let flags = || parse(&format!("minikube {command}"), &rest);
        match (*command, after) {
            ("help", _) => Ok(printed(HELP.into())),
            ("start", _) => self.minikube_start(&rest, from),
            ("stop", _) => Ok(noted(&format!("* {KEPT}"))),
            ("delete", _) => {
                let profile = shell_word(flags()?.value("p").unwrap_or(DEFAULT_PROFILE));
                Ok(run_script(&(remove_contexts(&profile) + &note(&format!("* {KEPT}")))))
            }
            ("config", ["set", _, _]) => {
                Ok(noted("* Orrery stores no settings of minikube, so this one has no effect"))
            }
            ("docker-env", _) => Ok(docker_env(&flags()?)),
            ("status", _) => self.minikube_status(&flags()?),
            ("service", _) => self.minikube_service(&flags()?),
            ("addons", _) => self.minikube_addons(&flags()?),
            ("tunnel", _) => flags().and_then(|_| self.minikube_tunnel()),
            ("ip", _) => {
                let node = self.minikube_node(flags()?.value("n"))?;
                Ok(printed(format!("{}\n", self.topology.ip(node))))
            }
            ("ssh", _) => {
                let args = flags()?;
                let node = self.minikube_node(args.value("n"))?;
                Ok(exec(&["ssh", self.topology.name(node)], &args.operands))
            }
            ("kubectl", _) => {
                let parts: Vec<&[&str]> = after.splitn(2, |it| *it == "--").collect();
                Ok(exec(&["kubectl"], &parts.concat()))
            }
            ("image", ["load", images @ ..]) => self.run_image_load("minikube", images),
            ("image", ["build", rest @ ..]) => Ok(docker::build_on_nodes(rest)),
            ("version", _) if is_on(&flags()?, "short") => Ok(printed(format!("{VERSION}\n"))),
            ("version", _) => Ok(printed(format!("minikube version: {VERSION}\n"))),
            _ => Err(alternatives::refusal("minikube", &operands)),
        }
    }

    /// Returns the node that `--node` names, by default the primary one.
    fn minikube_node(&self, name: Option<&str>) -> Result<HostId, ToolResult> {
        let Some(name) = name.filter(|it| *it != "minikube") else {
            let refusal = || ToolResult::not_simulated("minikube in a cluster without containers");
            return self.primary_node().ok_or_else(refusal);
        };
        let host = self.topology.host(name).filter(|it| self.has_kubelet(*it));
        host.ok_or_else(|| {
            let failed = exiting(85, &format!("GUEST_NODE_RETRIEVE: Could not find node {name}"));
            ToolResult { unknown_machine: Some(name.into()), ..failed }
        })
    }

    /// Returns the primary node, if it is on and an apiserver answers.
    fn running_primary(&self) -> Result<HostId, ToolResult> {
        let node = self.minikube_node(None)?;
        if !self.network().is_up(node) {
            let name = self.topology.name(node);
            return Err(exiting(80, &format!("GUEST_STATUS: {name} is off. Power it on first.")));
        }
        let namespaces = self.list_from_host(self.topology.user_host(), Resource::NAMESPACES);
        namespaces.map(|_| node).ok_or_else(|| exiting(80, "GUEST_STATUS: no API server answers"))
    }

    fn minikube_status(&self, args: &Args<'_>) -> Outcome {
        let named = self.minikube_node(args.value("n"))?;
        let state = |is_running| if is_running { "Running" } else { "Stopped" };
        let mut text = String::new();
        let mut code = 0;
        for host in self.topology.hosts().filter(|it| !args.has("n") || *it == named) {
            let master = self.masters.get(usize::from(host.0));
            if master.is_none() && !self.has_kubelet(host) {
                continue;
            }
            let role = if master.is_some() { "Control Plane" } else { "Worker" };
            let is_up = self.network().is_up(host);
            text +=
                &format!("{}\ntype: {role}\nhost: {}\n", self.topology.name(host), state(is_up));
            code |= if is_up { 0 } else { 7 };
            let kubelet = self.has_kubelet(host).then(|| self.hosts[host].kubelet.get().is_some());
            let apiserver = master.map(|it| it.apiserver.get().is_some());
            for (name, is_running) in [("kubelet", kubelet), ("apiserver", apiserver)] {
                let Some(is_running) = is_running else { continue };
                text += &format!("{name}: {}\n", state(is_running));
                code |= if is_running { 0 } else { 2 };
            }
            text += if master.is_some() { "kubeconfig: Configured\n\n" } else { "\n" };
        }
        Ok(HostResult::Done(vec![(Stream::Out, text.into())], code))
    }
}

fn parse<'a>(command: &str, args: &[&'a str]) -> Result<Args<'a>, ToolResult> {
    let tables = [Table::of(SUPPORT, command), Table::of(SUPPORT, "minikube")];
    let stops_at_operand = matches!(command, "minikube" | "minikube ssh");
    Ok(Flags { stops_at_operand, ..Flags::new(command, &tables, Style::Pflag) }.parse(args)?)
}

fn is_on(args: &Args<'_>, switch: &str) -> bool {
    args.value(switch).is_some_and(|value| value != "false")
}

/// Prints the shell code after which `docker build` gives its images to the nodes.
fn docker_env(args: &Args<'_>) -> HostResult {
    if is_on(args, "u") {
        return printed(format!("unset {ON_NODES};\n"));
    }
    let notice = "* Orrery has no Docker daemon. Once this shell evaluates the output, docker \
        build gives the nodes the name of its image\n";
    let code = format!("export {ON_NODES}={DEFAULT_PROFILE};\n");
    HostResult::Done(vec![(Stream::Err, notice.into()), (Stream::Out, code.into())], 0)
}

fn exiting(code: i32, reason: &str) -> ToolResult {
    ToolResult::failed(code, format!("X Exiting due to {reason}\n"))
}

/// Draws a table whose first row is its heading.
fn table(rows: &[Vec<String>]) -> String {
    let Some((heading, body)) = rows.split_first() else { return String::new() };
    let width = |at: usize| rows.iter().map(|row| row[at].len()).max().unwrap_or_default();
    let widths: Vec<usize> = (0..heading.len()).map(width).collect();
    let dashes: Vec<String> = widths.iter().map(|width| "-".repeat(width + 2)).collect();
    let rule = format!("|{}|\n", dashes.join("|"));
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(cell, &width)| format!(" {cell:width$} "));
        format!("|{}|\n", cells.collect::<Vec<_>>().join("|"))
    };
    format!("{rule}{}{rule}{}{rule}", line(heading), body.iter().map(line).collect::<String>())
}
