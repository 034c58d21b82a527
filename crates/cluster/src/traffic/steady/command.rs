//! The terminal's `traffic` command.

use std::net::Ipv4Addr;

use super::{Plan, report};
use crate::Style;
use crate::traffic::{DataPlane, View};
use orrery_api::types::Service;
use orrery_api::{HttpRequest, Key, Object, Resource, Str, parse_duration, quote};
use orrery_sim::support::Table;
use orrery_sim::{Duration, HostId};
use orrery_terminal::HostResult;
use orrery_userland::Stream;
use orrery_userland::getopt::{self, Args, Flags};
use orrery_userland::net::Fetch;

/// The most requests per second of all streams together.
const RATE_MAX: u32 = 2_000;
/// The most keep-alive connections of one stream.
const CONNECTIONS_MAX: u32 = 1_000;
/// The most streams at one time.
const STREAMS_MAX: usize = 8;
const TIMEOUT_MAX: Duration = Duration::from_secs(60);
const USAGE: &str = "\
Sends steady requests to an application, and reports which of them fail.
It exists only in the simulation.

  traffic start SERVICE|ingress/NAME [-n NAMESPACE] [--rate N]
                [--keep-alive CONNECTIONS] [--timeout DURATION] [--from NODE]
  traffic stop
  traffic report [-o json]
";

/// Parses the flags of a subcommand.
fn flags<'a>(subcommand: &str, args: &[&'a str]) -> Result<Args<'a>, String> {
    let tables = [Table::of(include_str!("traffic.support"), subcommand)];
    let parsed = Flags::new("traffic", &tables, getopt::Style::Pflag).parse(args);
    parsed.map_err(|error| error.message.trim_start_matches("traffic: ").to_owned())
}

/// Returns the value of a flag that counts something, from 1 to `max`.
fn count(args: &Args<'_>, name: &str, max: u32) -> Result<Option<u32>, String> {
    let parse = |text: &str| {
        let number = text.parse().ok().filter(|number| (1..=max).contains(number));
        number
            .ok_or_else(|| format!("--{name} takes a number from 1 to {max}, not {}", quote(text)))
    };
    args.value(name).map(parse).transpose()
}

/// Returns the cluster IP of a Service and its first TCP port, which is `wanted` if that is given.
fn address(object: &Object, wanted: Option<u16>) -> Result<(Ipv4Addr, u16), String> {
    let name = quote(object.name());
    let spec = &object.get::<Service>().ok_or_else(|| format!("{name} is not a Service"))?.spec;
    let ip = spec.cluster_ip.parse().map_err(|_| format!("service {name} has no cluster IP"))?;
    let tcp = spec.ports.iter().filter(|port| port.protocol == "TCP");
    let mut ports = tcp.filter_map(|port| u16::try_from(port.port).ok());
    let port = ports.find(|port| wanted.is_none_or(|wanted| wanted == *port));
    let wanted = wanted.map(|port| format!(" {port}")).unwrap_or_default();
    Ok((ip, port.ok_or_else(|| format!("service {name} has no TCP port{wanted}"))?))
}

impl View<'_> {
    fn plan(&self, args: &Args<'_>) -> Result<Plan, String> {
        let [target] = args.operands[..] else {
            return Err("start needs one Service, or ingress/NAME".to_owned());
        };
        let timeout = args.value("timeout").unwrap_or("2s");
        let timeout = parse_duration(timeout)
            .ok()
            .filter(|it| (Duration::from_millis(1)..=TIMEOUT_MAX).contains(it))
            .ok_or_else(|| {
                format!(
                    "--timeout takes a duration from 1ms to {}s, not {}",
                    TIMEOUT_MAX.as_secs(),
                    quote(timeout)
                )
            })?;
        let rate = count(args, "rate", RATE_MAX)?.unwrap_or(25);
        let connections = count(args, "keep-alive", CONNECTIONS_MAX)?.unwrap_or(0);
        let from = args.value("from").map(|name| self.client_node(name)).transpose()?;
        let (kind, name) = target.split_once('/').unwrap_or(("service", target));
        let key = Key::new(args.value("n").unwrap_or("default"), name);
        let (kind, (ip, mut fetch, service)) = match kind {
            "service" | "services" | "svc" => {
                let (ip, port) = address(self.stored(Resource::SERVICES, "service", &key)?, None)?;
                let mut request = HttpRequest::get("/");
                request.headers.push(("host".into(), name.into()));
                let mut fetch = Fetch::proxied(ip, port, request);
                fetch.tls.0 = port == 443;
                ("service", (ip, fetch, key.clone()))
            }
            "ingress" | "ingresses" | "ing" => ("ingress", self.through_ingress(&key)?),
            _ => return Err(format!("{} is neither a Service nor an Ingress", quote(target))),
        };
        fetch.request.headers.push(("user-agent".into(), "traffic".into()));
        fetch.timeout = Some(timeout);
        fetch.response_timeout = Some(timeout);
        let target = format!("{kind}/{name}").into();
        let is_ingress = kind == "ingress";
        let fetch = fetch.into();
        Ok(Plan { target, service, is_ingress, ip, fetch, rate, connections, timeout, from })
    }

    fn client_node(&self, name: &str) -> Result<HostId, String> {
        let host =
            self.topology.host(name).ok_or_else(|| format!("node {} not found", quote(name)))?;
        self.has_rules(host).then_some(host).ok_or_else(|| format!("{name} runs no kube-proxy"))
    }

    fn stored(&self, resource: Resource, kind: &str, key: &Key) -> Result<&Object, String> {
        let found = self.collection(resource).and_then(|all| all.get(key));
        found.ok_or_else(|| {
            format!("{kind} {} not found in namespace {}", quote(key.name()), key.namespace())
        })
    }

    /// Returns the address of ingress-nginx, a request for the first rule of an Ingress, and that
    /// rule's Service.
    fn through_ingress(&self, key: &Key) -> Result<(Ipv4Addr, Fetch, Key), String> {
        let ingress = self.stored(Resource::INGRESSES, "ingress", key)?.to_value();
        let spec = ingress.at("spec");
        let rule = spec.at("rules").items().first().unwrap_or(spec);
        let path = rule.at_path(&["http", "paths"]).items().first();
        let backend = path.map_or(spec.at("defaultBackend"), |path| path.at("backend"));
        let backend = Key::new(key.namespace(), backend.at_path(&["service", "name"]).text());
        // A path may be a regular expression, which its literal start stands for.
        let path = path.and_then(|it| it.at("path").text().split(['(', '[', '*', '$']).next());
        let is_tls = !spec.at("tls").is_empty();
        let is_controller = |service: &&Object| {
            let selector = service.get::<Service>().map(|it| &it.spec.selector);
            let name = selector.and_then(|it| it.get("app.kubernetes.io/name"));
            name.is_some_and(|name| name == "ingress-nginx") && address(service, Some(80)).is_ok()
        };
        let controller =
            self.collection(Resource::SERVICES).and_then(|all| all.iter().find(is_controller));
        let controller = controller.ok_or("the cluster has no Service of ingress-nginx")?;
        let (ip, port) = address(controller, Some(if is_tls { 443 } else { 80 }))?;
        let mut request = HttpRequest::get(path.filter(|path| !path.is_empty()).unwrap_or("/"));
        let host = Some(rule.at("host").text().replace('*', "www")).filter(|host| !host.is_empty());
        let host = Str::from(host.unwrap_or_else(|| ip.to_string()));
        request.headers.push(("host".into(), host.clone()));
        let mut fetch = Fetch::proxied(ip, port, request);
        fetch.host = host;
        fetch.tls.0 = is_tls;
        Ok((ip, fetch, backend))
    }

    fn traffic_report(&self, args: &Args<'_>) -> Result<String, String> {
        let streams = &self.traffic.steady.streams;
        match args.value("o") {
            _ if !args.operands.is_empty() => Err("report takes no arguments".to_owned()),
            _ if streams.is_empty() => {
                Err("nothing was sent; use traffic start SERVICE".to_owned())
            }
            None => Ok(streams.iter().map(report::to_text).collect::<Vec<_>>().join("\n")),
            Some("json") => {
                Ok(report::to_value(streams).to_json_pretty().trim_end().to_owned() + "\n")
            }
            Some(other) => Err(format!("unknown output format {}; use json", quote(other))),
        }
    }
}

impl DataPlane<'_> {
    /// Runs `traffic`.
    pub(crate) fn run_traffic_command(&mut self, args: &[Str]) -> HostResult {
        let args: Vec<&str> = args.iter().map(Str::as_str).collect();
        let result = match &args[..] {
            [] | ["help"] | [.., "-h" | "--help"] => Ok(USAGE.to_owned()),
            ["start", rest @ ..] => {
                flags("traffic start", rest).and_then(|it| self.start_traffic(&it))
            }
            ["stop"] => Ok(self.stop_traffic()),
            ["stop", ..] => Err("stop takes no arguments".to_owned()),
            ["report", rest @ ..] => {
                flags("traffic report", rest).and_then(|it| self.view().traffic_report(&it))
            }
            [other, ..] => {
                Err(format!("unknown command {}; use start, stop or report", quote(other)))
            }
        };
        match result {
            Ok(text) => HostResult::Done(vec![(Stream::Out, text)], 0),
            Err(reason) => HostResult::Done(vec![(Stream::Err, format!("traffic: {reason}\n"))], 1),
        }
    }

    fn start_traffic(&mut self, args: &Args<'_>) -> Result<String, String> {
        if self.config.style == Style::Bare {
            return Err("requests are not simulated on stand-in kubelets".to_owned());
        }
        let plan = self.view().plan(args)?;
        let streams = self.traffic.steady.streams.iter();
        let others = streams.filter(|it| it.is_running && !it.plan.has_target_of(&plan));
        if others.clone().count() >= STREAMS_MAX {
            return Err(format!("at most {STREAMS_MAX} streams can run at one time"));
        }
        if others.map(|it| it.plan.rate).sum::<u32>() + plan.rate > RATE_MAX {
            return Err(format!(
                "all streams together can send at most {RATE_MAX} requests a second"
            ));
        }
        let node = plan
            .from
            .or_else(|| self.view().default_client_node())
            .ok_or("no node runs kube-proxy")?;
        let Plan { target, ip, rate, fetch, .. } = &plan;
        if self.has_other_protocol(&plan, node) {
            return Err(format!(
                "{target} does not speak HTTP, and other traffic is not simulated"
            ));
        }
        let from = self.topology.name(node);
        let port = fetch.port;
        let plural = if *rate == 1 { "" } else { "s" };
        let text = format!(
            "sending {rate} request{plural} a second from {from} to {target} ({ip}:{port})\n"
        );
        self.start_stream(plan, node);
        Ok(text)
    }

    /// Returns whether the first endpoint of a plan is a database, or another server without HTTP.
    fn has_other_protocol(&mut self, plan: &Plan, node: HostId) -> bool {
        let rules = self.hosts.rules(node).filter(|_| !plan.is_ingress);
        let endpoints = rules.map(|it| it.endpoints_of(&plan.service, plan.fetch.port, None));
        let Some(&(ip, port)) = endpoints.as_ref().and_then(|it| it.first()) else { return false };
        let now = self.sim.now;
        let Some((host, pod)) = self.view().pod_at(ip) else { return false };
        self.hosts
            .last_kubelet_mut(host)
            .is_some_and(|it| it.speaks_other_protocol(pod.uid(), port, now))
    }

    fn stop_traffic(&mut self) -> String {
        let running = self.traffic.steady.streams.iter_mut().filter(|stream| stream.is_running);
        let stopped = running.map(|stream| {
            stream.is_running = false;
            format!("stopped the traffic to {}\n", stream.plan.target)
        });
        Some(stopped.collect::<String>())
            .filter(|text| !text.is_empty())
            .unwrap_or("no traffic is running\n".to_owned())
    }
}
