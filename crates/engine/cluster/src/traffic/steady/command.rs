//! The terminal's `traffic` command.

use super::{Options, Plan, Way, report};
use crate::Style;
use crate::traffic::{DataPlane, View};
use orrery_api::{Key, Resource, Str, parse_duration, quote};
use orrery_app::ObjectRef;
use orrery_sim::support::Table;
use orrery_sim::{Duration, HostId, Printout, declined, wrap};
use orrery_terminal::HostResult;
use orrery_userland::Stream;
use orrery_userland::getopt::{self, Args, Flags};

/// The most requests per second of all streams together.
pub const RATE_MAX: u32 = 2_000;
/// The most keep-alive connections of one stream.
const CONNECTIONS_MAX: u32 = 1_000;
/// The most streams at one time.
const STREAMS_MAX: usize = 8;
const STATUS_MAX: u32 = 599;
const TIMEOUT_MAX: Duration = Duration::from_secs(60);
const USAGE: &str = "\
Sends steady requests to an application, and reports which of them fail.
It exists only in the simulation.

  traffic start SERVICE|ingress/NAME...|httproute/NAME... [-n NAMESPACE]
                [--path PATH] [--port PORT] [--rate N] [--expect STATUS]
                [--keep-alive CONNECTIONS] [--timeout DURATION] [--from NODE]
  traffic stop
  traffic report [-o json]
  traffic calls [-n NAMESPACE | -A] [-o json]
";

/// Parses the flags of a subcommand.
fn flags<'a>(subcommand: &str, args: &[&'a str]) -> Result<Args<'a>, Printout> {
    let tables = [Table::of(include_str!("traffic.support"), subcommand)];
    let parsed = Flags::new("traffic", &tables, getopt::Style::Pflag).parse(args);
    parsed.map_err(|error| error.message.map(|it| it.trim_start_matches("traffic: ").to_owned()))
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

fn wants_json(args: &Args<'_>) -> Result<bool, String> {
    match args.value("o") {
        None => Ok(false),
        Some("json") => Ok(true),
        Some(other) => Err(format!("unknown output format {}; use json", quote(other))),
    }
}

impl View<'_> {
    fn options(&self, args: &Args<'_>) -> Result<Options, String> {
        let named = args.operands.iter().map(|target| self.entry(args, target));
        let mut others: Vec<ObjectRef> = named.collect::<Result<_, String>>()?;
        let are_routes = others.iter().all(|it| it.resource != Resource::SERVICES);
        if others.is_empty() || others.len() > 1 && !are_routes {
            return Err("start needs one Service, ingress/NAME or httproute/NAME".to_owned());
        }
        let entry = others.remove(0);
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
        let path = args.value("path").map(Str::from);
        let is_path = |path: &str| path.starts_with('/') && !path.contains(char::is_whitespace);
        if let Some(path) = path.as_deref().filter(|path| !is_path(path)) {
            return Err(format!("--path takes a path such as /api, not {}", quote(path)));
        }
        let port = args.value("port").map(Str::from);
        let expected = count(args, "expect", STATUS_MAX)?.map(|status| status as u16);
        Ok(Options { entry, others, rate, connections, timeout, from, path, port, expected })
    }

    /// Returns the object that an operand names.
    fn entry(&self, args: &Args<'_>, target: &str) -> Result<ObjectRef, String> {
        let (kind, name) = target.split_once('/').unwrap_or(("service", target));
        let key = Key::new(args.value("n").unwrap_or("default"), name);
        let resource = match kind {
            "service" | "services" | "svc" => Resource::SERVICES,
            "ingress" | "ingresses" | "ing" => Resource::INGRESSES,
            "httproute" | "httproutes" => self
                .custom_resource("gateway.networking.k8s.io", "httproutes")
                .ok_or("the cluster does not have the Gateway API")?,
            _ => {
                return Err(format!(
                    "{} is not a Service, an Ingress or an HTTPRoute",
                    quote(target)
                ));
            }
        };
        Ok(ObjectRef { resource, key })
    }

    fn client_node(&self, name: &str) -> Result<HostId, String> {
        let host =
            self.topology.host(name).ok_or_else(|| format!("node {} not found", quote(name)))?;
        self.has_rules(host).then_some(host).ok_or_else(|| format!("{name} runs no kube-proxy"))
    }

    /// Returns what `traffic start` says about the requests that pass through a node.
    fn announcement(&self, plans: &[Plan], node: HostId) -> String {
        let plan = &plans[0];
        let Plan { target, rate, .. } = plan;
        let name = self.topology.name(node);
        let address = format!("{}:{}", self.dialed_ip(plan, node), plan.fetch.port);
        let way = match plan.way {
            Way::ClusterIp => format!("from {name} to {target} ({address})"),
            Way::NodePort(_) => format!("from outside to {target} (node port {address} of {name})"),
            Way::LoadBalancer(_) => format!("from outside to {target} (load balancer {address})"),
        };
        let plural = if *rate == 1 { "" } else { "s" };
        let mut text = format!("sending {rate} request{plural} a second {way}\n");
        if plans.len() > 1 {
            text.extend(plans.iter().map(|plan| format!("  {}\n", plan.url())));
        }
        text
    }

    fn traffic_report(&self, args: &Args<'_>) -> Result<String, String> {
        let streams = &self.traffic.steady.streams;
        if !args.operands.is_empty() {
            return Err("report takes no arguments".to_owned());
        }
        if streams.is_empty() {
            return Err("nothing was sent; use traffic start SERVICE".to_owned());
        }
        Ok(match wants_json(args)? {
            true => report::to_value(streams).to_json_pretty().trim_end().to_owned() + "\n",
            false => streams.iter().map(report::to_text).collect::<Vec<_>>().join("\n"),
        })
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
            ["stop", ..] => Err("stop takes no arguments".into()),
            ["report", rest @ ..] => {
                flags("traffic report", rest).and_then(|it| Ok(self.view().traffic_report(&it)?))
            }
            ["calls", rest @ ..] => {
                flags("traffic calls", rest).and_then(|it| self.traffic_calls(&it))
            }
            [other, ..] => {
                Err(format!("unknown command {}; use start, stop, report or calls", quote(other))
                    .into())
            }
        };
        match result {
            Ok(text) => HostResult::Done(vec![(Stream::Out, text.into())], 0),
            Err(reason) => {
                HostResult::Done(vec![(Stream::Err, wrap!(reason, "traffic: {reason}\n"))], 1)
            }
        }
    }

    fn check_has_kubelets(&self) -> Result<(), Printout> {
        match self.config.style {
            Style::Bare => Err(declined!("requests are not simulated on stand-in kubelets")),
            _ => Ok(()),
        }
    }

    fn traffic_calls(&mut self, args: &Args<'_>) -> Result<String, Printout> {
        self.check_has_kubelets()?;
        if !args.operands.is_empty() {
            return Err("calls takes no arguments".into());
        }
        if self.view().collection(Resource::SERVICES).is_none() {
            return Err("no API server is running".into());
        }
        let namespace = (!args.has("A")).then(|| args.value("n").unwrap_or("default"));
        Ok(self.list_calls(namespace, wants_json(args)?))
    }

    fn start_traffic(&mut self, args: &Args<'_>) -> Result<String, Printout> {
        self.check_has_kubelets()?;
        let options = self.view().options(args)?;
        let plans = self.view().plans(&options)?;
        let plan = &plans[0];
        let streams = self.traffic.steady.streams.iter();
        let others = streams.filter(|it| it.is_running && it.plan.entry != plan.entry);
        if others.clone().count() >= STREAMS_MAX {
            return Err(format!("at most {STREAMS_MAX} streams can run at one time").into());
        }
        if others.map(|it| it.plan.rate).sum::<u32>() + plan.rate > RATE_MAX {
            return Err(format!(
                "all streams together can send at most {RATE_MAX} requests a second"
            )
            .into());
        }
        let node = self.view().entry_node(plan, None).ok_or("no node runs kube-proxy")?;
        let mut text = self.view().announcement(&plans, node);
        if self.has_other_protocol(plan, node) {
            let target = &plan.target;
            if !self.config.has_outside_users {
                return Err(declined!(
                    "{target} does not speak HTTP, and other traffic is not simulated"
                ));
            }
            text += &format!("{target} does not speak HTTP, so each request tests a connection\n");
        }
        self.start_stream(options, plans, node);
        Ok(text)
    }

    /// Returns whether the first endpoint of a plan is a database, or another server without HTTP.
    fn has_other_protocol(&mut self, plan: &Plan, node: HostId) -> bool {
        let rules = self.hosts.rules(node).filter(|_| !plan.is_ingress);
        let endpoints = rules.map(|it| it.endpoints_of(&plan.service, plan.port, None));
        let Some(&(ip, port)) = endpoints.as_ref().and_then(|it| it.first()) else { return false };
        let now = self.sim.now;
        let Some((host, pod)) = self.view().pod_at(ip) else { return false };
        self.update_port_context(host, &pod, port);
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
