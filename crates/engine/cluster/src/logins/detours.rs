//! Finds the way to a target that the terminal called from the wrong place.

use std::net::Ipv4Addr;
use std::sync::Arc;

use orrery_api::{Key, Object, Resource};
use orrery_terminal::{self as terminal, Attempt, Detour, DetourKind};
use orrery_userland::getopt::{Args, Style, Syntax};
use orrery_userland::net::lookup_hosts_file;

use super::shell_word;
use crate::Cluster;

/// Runs a command in a temporary pod that has every network program of the terminal.
const IN_POD: &str = "kubectl run toolbox --rm -i --restart=Never --image=nicolaka/netshoot";
const QUOTES: [char; 2] = ['"', '\''];

impl Cluster {
    /// Gives a hint for each new call of the terminal that cannot arrive.
    pub(crate) fn show_detours(&mut self) {
        if !self.terminal.has_attempts() {
            return;
        }
        for attempt in Arc::make_mut(&mut self.terminal).take_attempts() {
            if let Some(detour) = self.detour(&attempt) {
                Arc::make_mut(&mut self.terminal).show_detour(&attempt, detour);
            }
        }
    }

    fn detour(&self, attempt: &Attempt) -> Option<Detour> {
        let node = self.primary_node()?;
        let machine = terminal::host_at(attempt.env_id);
        let words: Vec<String> = attempt.argv.iter().map(|it| shell_word(it)).collect();
        let command = words.join(" ");
        let target = attempt.host.clone();
        if matches!(target.as_str(), "localhost" | "127.0.0.1") {
            let port = attempt.port.filter(|it| machine.is_none() && self.is_node_port(*it))?;
            let line = command.replace(target.as_str(), self.topology.ip(node));
            return Some(Detour {
                kind: DetourKind::NodePort,
                target: port.to_string().into(),
                line,
            });
        }
        if let Ok(ip) = target.parse() {
            let line = format!("ssh {} {}", self.topology.name(node), shell_word(&command));
            let detour = Detour { kind: DetourKind::ClusterAddress, target, line };
            // A Service's address answers no ping, wherever that comes from.
            let would_answer = self.is_pod_address(ip)
                || attempt.port.is_some() && self.topology.is_service_address(ip);
            return (machine.is_none() && would_answer).then_some(detour);
        }
        let is_listed = |host| lookup_hosts_file(self.files_of(host)?.get("/etc/hosts")?, &target);
        if machine.into_iter().chain([self.topology.user_host()]).find_map(is_listed).is_some() {
            return None;
        }
        let service = self.service_called(&target)?;
        let flags = self.flags_of_failed_pod().unwrap_or(format!(" -n {}", service.namespace()));
        let line = format!("{IN_POD}{flags} -- {command}");
        Some(Detour { kind: DetourKind::ServiceName, target, line })
    }

    /// Returns the namespace and the labels of the pod in which a call was meant to run, if the
    /// last kubectl failed to open one. They decide what a NetworkPolicy lets the call reach.
    fn flags_of_failed_pod(&self) -> Option<String> {
        let mut runs = self.terminal.runs().newest_first();
        let last =
            runs.find(|it| !it.results.writes().is_empty() || !it.results.failures().is_empty())?;
        let words: Vec<&str> =
            last.line.split_whitespace().map(|it| it.trim_matches(QUOTES)).collect();
        let args = Args::parse(&words, Syntax::new(Style::Pflag, "n|namespace|l|labels|image"));
        let opens_pod = args.operands.get(1) == Some(&"run") && args.has("i|stdin");
        if !opens_pod || last.results.failures().is_empty() {
            return None;
        }
        let flag = |names: &str, name: &str| {
            let value = args.value(names)?.trim_matches(QUOTES);
            Some(format!(" {name} {}", shell_word(value)))
        };
        Some(
            [flag("n|namespace", "-n"), flag("l|labels", "--labels")]
                .into_iter()
                .flatten()
                .collect(),
        )
    }

    /// Returns whether an address is a pod's, or in the range of pods.
    fn is_pod_address(&self, ip: Ipv4Addr) -> bool {
        self.topology.is_pod_address(ip) || self.backend_pod(ip).is_some()
    }

    fn is_node_port(&self, port: u16) -> bool {
        let services = self.collection(Resource::SERVICES).into_iter().flat_map(|all| all.iter());
        services.map(Object::to_value).any(|service| {
            let mut ports = service.at("spec").at("ports").items().iter();
            ports.any(|it| it.at("nodePort").as_int() == Some(port.into()))
        })
    }

    /// Returns the Service that a pod in its namespace would find under a host name.
    fn service_called(&self, host: &str) -> Option<&Object> {
        let services = self.collection(Resource::SERVICES)?;
        let host = host.trim_end_matches('.').trim_end_matches(".svc.cluster.local");
        match host.trim_end_matches(".svc").split_once('.') {
            Some((name, namespace)) => services.get(&Key::new(namespace, name)),
            None => {
                services.in_namespace("default").chain(services.iter()).find(|it| it.name() == host)
            }
        }
    }
}
