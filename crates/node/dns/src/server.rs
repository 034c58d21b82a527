//! The CoreDNS server: routes a query to the best-matching server block and runs its plugin chain.
//!
//! Models core/dnsserver/server.go and the plugins log, errors, cache, loop and forward.

use std::net::{Ipv4Addr, SocketAddrV4};

use super::corefile::{Block, Corefile, Plugin, zone_name};
use super::kubernetes::{Kubernetes, View};
use super::message::{Code, DnsResponse, Question, Record, is_within};
use super::upstream::{is_outside_resolver, outside};
use super::{hosts, rewrite, template};
use orrery_api::{Collection, Str, parse_duration};
use orrery_sim::Duration;

/// The default TTL cap of the `cache` plugin, in seconds.
const DEFAULT_MAX_TTL: u32 = 3600;
/// The maximum number of internal lookups for CNAME targets.
const MAX_LOOKUPS: u32 = 8;
/// The ClusterIP of the cluster's own DNS.
const CLUSTER_DNS: Ipv4Addr = Ipv4Addr::new(10, 96, 0, 10);
/// The plugins that serve HTTP, with their default ports.
const HTTP_PLUGINS: [(&str, u16); 3] = [("health", 8080), ("ready", 8181), ("prometheus", 9153)];

/// The reason an upstream did not respond.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ForwardError {
    Refused,
    TimedOut,
}

/// A callback that sends a query to an upstream, over TCP if the flag is set.
pub type ForwardFn<'a> =
    &'a mut dyn FnMut(SocketAddrV4, bool, &Question) -> Result<DnsResponse, ForwardError>;

/// The circumstances of one query.
pub struct Exchange<'a> {
    pub view: View<'a>,
    pub pods: &'a Collection,
    pub client: Ipv4Addr,
    /// The port at which the query arrived.
    pub port: u16,
    pub is_tcp: bool,
    pub forward: ForwardFn<'a>,
    /// The lines that the server has logged.
    pub log: String,
}

/// A running CoreDNS instance.
#[derive(Clone, PartialEq, Debug)]
pub struct Server {
    corefile: Corefile,
}

/// The plugin chain, while it serves one query.
struct Chain<'a, 'e> {
    server: &'a Server,
    exchange: &'a mut Exchange<'e>,
    lookups: u32,
    is_forwarded: bool,
}

impl Server {
    pub fn new(corefile: Corefile) -> Self {
        Self { corefile }
    }

    fn plugin(&self, name: &'static str) -> Option<&Plugin> {
        self.corefile.servers.iter().find_map(|block| block.plugin(name))
    }

    /// Returns whether the `reload` plugin is enabled.
    pub fn reloads(&self) -> bool {
        self.plugin("reload").is_some()
    }

    /// Returns the time until a change of the Corefile is noticed, if it ever is.
    pub fn reload_interval(&self) -> Option<Duration> {
        parse_duration(self.plugin("reload")?.args.first().map_or("30s", Str::as_str)).ok()
    }

    /// Returns the time for which it keeps serving after SIGTERM.
    pub fn lameduck(&self) -> Duration {
        let text = self.plugin("health").and_then(|health| health.option("lameduck")?.first());
        text.and_then(|text| parse_duration(text).ok()).unwrap_or(Duration::ZERO)
    }

    /// Returns the zones that it serves, each with its port.
    pub fn zones(&self) -> impl Iterator<Item = &(Str, u16)> {
        self.corefile.servers.iter().flat_map(|block| &block.keys)
    }

    /// Returns the ports of its health, readiness and metrics endpoints.
    pub fn http_ports(&self) -> impl Iterator<Item = u16> {
        HTTP_PLUGINS.into_iter().filter_map(|(name, default)| {
            let address = self.plugin(name)?.args.first();
            Some(address.and_then(|it| it.rsplit(':').next()?.parse().ok()).unwrap_or(default))
        })
    }

    /// Returns the warnings that it logs when it loads its Corefile.
    pub fn warnings(&self) -> &str {
        &self.corefile.warnings
    }

    /// Returns the last words of a server at address `own`, if `loop` finds that it forwards to
    /// itself.
    pub fn loop_error(&self, own: Ipv4Addr) -> Option<String> {
        self.corefile.servers.iter().find_map(|block| {
            let (zone, port) = block.plugin("loop").and(block.keys.first())?;
            let name = format!("4547991504243258144.3688648895315093531.{zone}").replace("..", ".");
            let is_local =
                |plugin: &Plugin| plugin.zone(&name).is_some() && !plugin.falls_through(&name);
            if block.plugins("hosts").chain(block.plugins("kubernetes")).any(is_local) {
                return None;
            }
            let is_own = |to: &SocketAddrV4| match *to.ip() {
                CLUSTER_DNS => self.plugin("kubernetes").is_some(),
                ip => (ip.is_loopback() || ip == own) && to.port() == *port,
            };
            let to = upstreams(block.forward(&name)?).find(is_own)?;
            let from = if to.ip().is_loopback() { Ipv4Addr::LOCALHOST } else { own };
            Some(format!(
                "[FATAL] plugin/loop: Loop ({from}:55953 -> :{port}) detected for zone \"{zone}\", \
                 see https://coredns.io/plugins/loop#troubleshooting. Query: \"HINFO {name}\"\n"
            ))
        })
    }

    /// Resolves a query that arrives at port 53, with only the upstreams outside the cluster.
    pub fn resolve(&self, question: &Question, view: View) -> DnsResponse {
        let forward = &mut |to: SocketAddrV4, _, question: &Question| {
            is_outside_resolver(*to.ip()).then(|| outside(question)).ok_or(ForwardError::TimedOut)
        };
        let pods = &Collection::default();
        let client = view.own;
        let log = String::new();
        let mut exchange = Exchange { view, pods, client, port: 53, is_tcp: false, forward, log };
        self.serve(question, &mut exchange)
    }

    /// Responds to a query.
    pub fn serve(&self, question: &Question, exchange: &mut Exchange) -> DnsResponse {
        Chain { server: self, exchange, lookups: 0, is_forwarded: false }.run(question)
    }
}

impl Block {
    /// Returns the first `forward` directive that applies to `name`.
    fn forward(&self, name: &str) -> Option<&Plugin> {
        self.plugins("forward").find(|plugin| {
            let mut excepted = plugin.option("except").into_iter().flatten();
            plugin.zone(name).is_some() && !excepted.any(|zone| is_within(name, &zone_name(zone)))
        })
    }
}

fn upstreams(forward: &Plugin) -> impl Iterator<Item = SocketAddrV4> {
    forward.args.iter().filter_map(|address| address.parse().ok())
}

impl Chain<'_, '_> {
    fn run(&mut self, question: &Question) -> DnsResponse {
        let name = &question.name;
        let port = self.exchange.port;
        let blocks = self.server.corefile.servers.iter();
        let keys = blocks.flat_map(|block| block.keys.iter().map(move |key| (key, block)));
        let keys = keys.filter(|(key, _)| key.1 == port && is_within(name, &key.0));
        let Some((_, block)) = keys.max_by_key(|((zone, _), _)| zone.len()) else {
            return DnsResponse::empty(Code::Refused);
        };
        let mut response =
            rewrite::respond(block, question, &mut |it| self.run_backends(block, it));
        if let Some(cache) = block.plugin("cache").filter(|cache| cache.zone(name).is_some()) {
            let class = if response.answer.is_empty() { "denial" } else { "success" };
            let max_ttl = cache.number(class, 1).or_else(|| cache.args.first()?.parse().ok());
            let DnsResponse { answer, authority, additional, .. } = &mut response;
            for record in answer.iter_mut().chain(authority).chain(additional) {
                record.ttl = record.ttl.min(max_ttl.unwrap_or(DEFAULT_MAX_TTL));
            }
        }
        self.log_query(block, question, &response);
        response
    }

    /// Resolves a CNAME target through the whole chain.
    fn look_up(&mut self, question: &Question) -> Vec<Record> {
        self.lookups += 1;
        if self.lookups > MAX_LOOKUPS { Vec::new() } else { self.run(question).answer }
    }

    fn run_backends(&mut self, block: &Block, question: &Question) -> DnsResponse {
        if question.name.len() > rewrite::NAME_MAX {
            return self.fail(block, question, "invalid name");
        }
        let mut templates = block.plugins("template");
        templates
            .find_map(|plugin| template::respond(plugin, question, &mut |it| self.look_up(it)))
            .or_else(|| hosts::respond(block.plugin("hosts")?, question))
            .or_else(|| self.run_kubernetes(block.plugin("kubernetes")?, question))
            .unwrap_or_else(|| self.run_forward(block, question))
    }

    /// Runs the `kubernetes` plugin; `None` passes the query to the next plugin.
    fn run_kubernetes(&mut self, plugin: &Plugin, question: &Question) -> Option<DnsResponse> {
        let zone = plugin.zone(&question.name)?;
        let mut view = self.exchange.view;
        let no_slices = Collection::default();
        if plugin.option("noendpoints").is_some() {
            view.slices = &no_slices;
        }
        let kubernetes = Kubernetes::new(view, self.exchange.pods, plugin);
        let negative = |code| DnsResponse {
            authority: vec![kubernetes.soa(zone)],
            ..DnsResponse::empty(code)
        };
        Some(match kubernetes.resolve(question, zone, &mut |it| self.look_up(it)) {
            Ok([records, _]) if records.is_empty() => negative(Code::NoError),
            Ok([answer, additional]) => {
                DnsResponse { answer, additional, ..DnsResponse::default() }
            }
            Err(_) if plugin.falls_through(&question.name) => return None,
            Err(code) => negative(code),
        })
    }

    /// Tries each upstream of the `forward` plugin until one responds.
    fn run_forward(&mut self, block: &Block, question: &Question) -> DnsResponse {
        let mut error = "plugin/forward: no next plugin found".to_owned();
        if let Some(plugin) = block.forward(&question.name) {
            let is_tcp = self.exchange.is_tcp || plugin.option("force_tcp").is_some();
            for to in upstreams(plugin) {
                let reason = match (self.exchange.forward)(to, is_tcp, question) {
                    Ok(response) => {
                        self.is_forwarded = self.lookups == 0;
                        return response;
                    }
                    Err(ForwardError::Refused) => "read: connection refused",
                    Err(ForwardError::TimedOut) => "i/o timeout",
                };
                let own = self.exchange.view.own;
                let port = self.ephemeral_port(question);
                error = format!("read {} {own}:{port}->{to}: {reason}", protocol(is_tcp));
            }
        }
        self.fail(block, question, &error)
    }

    /// Returns SERVFAIL, and logs the reason with the `errors` plugin.
    fn fail(
        &mut self,
        block: &Block,
        Question { name, kind }: &Question,
        why: &str,
    ) -> DnsResponse {
        if block.plugin("errors").is_some() {
            self.exchange.log += &format!("[ERROR] plugin/errors: 2 {name} {kind}: {why}\n");
        }
        DnsResponse::empty(Code::ServFail)
    }

    /// Returns a source port that varies with the name and the time.
    fn ephemeral_port(&self, question: &Question) -> u32 {
        let mix = |sum: u32, byte| sum.wrapping_mul(31).wrapping_add(u32::from(byte));
        32_768 + question.name.bytes().fold(self.exchange.view.serial, mix) % 28_232
    }

    /// Runs the `log` plugin.
    fn log_query(&mut self, block: &Block, question: &Question, response: &DnsResponse) {
        let Question { name, kind } = question;
        let code = response.code;
        let class = match code {
            Code::ServFail | Code::Refused => "error",
            _ if response.answer.is_empty() => "denial",
            _ => "success",
        };
        let is_logged = block.plugins("log").any(|log| {
            let classes = log.option("class");
            log.zone(name).is_some()
                && classes.is_none_or(|all| all.iter().any(|it| it == class || it == "all"))
        });
        if !is_logged {
            return;
        }
        let client = self.exchange.client;
        let port = self.ephemeral_port(question);
        let id = (port * 7 + *kind as u32) % 65_536;
        // A header, a name and its type and class; a record adds its TTL, length and data.
        let size = 17 + name.len();
        let records = response.answer.iter().chain(&response.authority).chain(&response.additional);
        let response_size = size + records.map(Record::wire_size).sum::<usize>();
        let flags = if self.is_forwarded { "qr,rd,ra" } else { "qr,aa,rd" };
        let buffer = if self.exchange.is_tcp { 65_535 } else { 512 };
        self.exchange.log += &format!(
            "[INFO] {client}:{port} - {id} \"{kind} IN {name} {} {size} false {buffer}\" {code} \
             {flags} {response_size} 0.000{}s\n",
            protocol(self.exchange.is_tcp),
            100_000 + port
        );
    }
}

fn protocol(is_tcp: bool) -> &'static str {
    if is_tcp { "tcp" } else { "udp" }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kind;

    const COREFILE: &str = r#"
        (common) {
            rewrite stop {
                name regex (.*)\.old\.test {1}.lab
                answer name (.*)\.lab {1}.old.test
            }
            rewrite name suffix .corp .lab answer auto
        }
        . {
            import common
            template ANY AAAA {
                rcode NXDOMAIN
            }
            template IN A apps.test {
                match ^ip-(?P<n>[0-9]+)[.]
                answer "{{ .Name }} 60 IN A 10.0.0.{{ .Group.n }}"
            }
            hosts {
                10.1.2.3 db.lab
                fallthrough com
            }
            forward . 192.0.2.53 8.8.8.8 {
                except google.com
            }
            whoami
        }"#;

    #[test]
    fn plugins_run_in_the_order_of_the_chain() {
        let server = Server::new(Corefile::parse(COREFILE).unwrap());
        assert_eq!(server.warnings(), "[WARNING] plugin/whoami is not simulated\n");
        let none = &Collection::default();
        let view =
            View { services: none, slices: none, namespaces: none, own: CLUSTER_DNS, serial: 0 };
        for (name, kind, expected) in [
            ("db.old.test", Kind::A, "NOERROR db.old.test. 10.1.2.3"),
            ("db.corp", Kind::A, "NOERROR db.corp. 10.1.2.3"),
            ("db.lab", Kind::Txt, "NOERROR"),
            ("db.lab", Kind::Aaaa, "NXDOMAIN"),
            ("web.lab", Kind::A, "SERVFAIL"),
            ("3.2.1.10.in-addr.arpa", Kind::Ptr, "NOERROR 3.2.1.10.in-addr.arpa. db.lab."),
            ("ip-7.apps.test", Kind::A, "NOERROR ip-7.apps.test. 10.0.0.7"),
            ("example.com", Kind::A, "NOERROR example.com. 93.184.215.14"),
            ("google.com", Kind::A, "SERVFAIL"),
        ] {
            let response = server.resolve(&Question::new(name, kind), view);
            let records = response.answer.iter().map(|it| format!(" {} {}", it.name, it.data));
            assert_eq!(response.code.to_string() + &records.collect::<String>(), expected);
        }
    }
}
