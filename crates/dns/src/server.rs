//! The CoreDNS server: routes a query to the best-matching server block and runs its plugin chain.
//!
//! Models core/dnsserver/server.go and the plugins rewrite, cache, hosts and forward.

use super::corefile::{Block, Corefile, Plugin};
use super::kubernetes::{Kubernetes, View};
use super::message::{Code, Data, DnsResponse, Kind, Question, Record, fqdn, is_within};
use super::upstream::outside;
use orrery_api::Str;

/// The default TTL cap of the `cache` plugin, in seconds.
const DEFAULT_MAX_TTL: u32 = 3600;
/// The maximum depth of internal lookups for CNAME targets.
const MAX_LOOKUP_DEPTH: usize = 8;

/// A running CoreDNS instance.
#[derive(Clone, PartialEq, Debug)]
pub struct Server {
    corefile: Corefile,
}

impl Server {
    pub fn new(corefile: Corefile) -> Self {
        Self { corefile }
    }

    /// Returns whether the `reload` plugin is enabled.
    pub fn reloads(&self) -> bool {
        self.corefile.servers.iter().any(|block| block.plugins("reload").next().is_some())
    }

    /// Resolves a query.
    pub fn resolve(&self, question: &Question, view: View) -> DnsResponse {
        self.resolve_at_depth(question, view, 0)
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `resolve`")]
    pub fn answer(&self, question: &Question, view: View) -> DnsResponse {
        self.resolve(question, view)
    }

    fn resolve_at_depth(&self, question: &Question, view: View, depth: usize) -> DnsResponse {
        let name = &question.name;
        let serves = |block: &&Block| block.port == 53 && block.zone_match_len(name).is_some();
        let blocks = self.corefile.servers.iter().filter(serves);
        let Some(block) = blocks.max_by_key(|block| block.zone_match_len(name)) else {
            return DnsResponse::empty(Code::Refused);
        };
        let query = Question { name: rewritten(block, name), kind: question.kind };
        let mut response = self.run_plugins(block, &query, view, depth);
        for record in response.answer.iter_mut().filter(|record| record.name == query.name) {
            record.name = name.clone();
        }
        if let Some(cache) = block.plugins("cache").next() {
            let max_ttl =
                cache.args.first().and_then(|ttl| ttl.parse().ok()).unwrap_or(DEFAULT_MAX_TTL);
            let DnsResponse { answer: response, authority, additional, .. } = &mut response;
            let records = response.iter_mut().chain(authority).chain(additional);
            records.for_each(|record| record.ttl = record.ttl.min(max_ttl));
        }
        response
    }

    fn run_plugins(
        &self,
        block: &Block,
        question: &Question,
        view: View,
        depth: usize,
    ) -> DnsResponse {
        for hosts in block.plugins("hosts") {
            let found = hosts_records(hosts, question);
            if !found.is_empty() {
                return DnsResponse { answer: found, ..DnsResponse::default() };
            }
        }
        if let Some(plugin) = block.plugins("kubernetes").next() {
            let kubernetes = Kubernetes::new(view, plugin);
            if let Some(response) = self.run_kubernetes(&kubernetes, question, view, depth) {
                return response;
            }
        }
        let is_forwarded = |plugin: &Plugin| {
            plugin.args.first().is_some_and(|zone| is_within(&question.name, &fqdn(zone)))
        };
        match block.plugins("forward").any(is_forwarded) {
            true => outside(question),
            false => DnsResponse::empty(Code::ServFail),
        }
    }

    /// Runs the `kubernetes` plugin; `None` passes the query to the next plugin.
    fn run_kubernetes(
        &self,
        kubernetes: &Kubernetes,
        question: &Question,
        view: View,
        depth: usize,
    ) -> Option<DnsResponse> {
        let zone = kubernetes.zone(&question.name)?;
        let upstream = |question: &Question| match depth < MAX_LOOKUP_DEPTH {
            true => self.resolve_at_depth(question, view, depth + 1).answer,
            false => Vec::new(),
        };
        let negative = |code| DnsResponse {
            authority: vec![kubernetes.soa(&zone)],
            ..DnsResponse::empty(code)
        };
        Some(match kubernetes.resolve(question, &zone, &upstream) {
            Ok([records, _]) if records.is_empty() => negative(Code::NoError),
            Ok([records, additional]) => {
                DnsResponse { answer: records, additional, ..DnsResponse::default() }
            }
            Err(_) if kubernetes.falls_through(&question.name) => return None,
            Err(code) => negative(code),
        })
    }
}

impl Block {
    /// Returns the length of the block's longest zone that contains `name`.
    fn zone_match_len(&self, name: &str) -> Option<usize> {
        self.zones.iter().filter(|zone| is_within(name, zone)).map(|zone| zone.len()).max()
    }
}

/// Applies the `rewrite` plugin: `rewrite name [exact] FROM TO`.
fn rewritten(block: &Block, name: &Str) -> Str {
    for rewrite in block.plugins("rewrite") {
        let mut args: Vec<&str> = rewrite.args.iter().map(Str::as_str).collect();
        args.retain(|arg| !["stop", "continue", "exact"].contains(arg));
        if let ["name", from, to, ..] = args[..]
            && fqdn(from) == *name
        {
            return fqdn(to);
        }
    }
    name.clone()
}

/// Returns the A records from the inline entries of the `hosts` plugin.
fn hosts_records(hosts: &Plugin, question: &Question) -> Vec<Record> {
    let has_name = |line: &&Vec<Str>| line[1..].iter().any(|name| fqdn(name) == question.name);
    let lines = hosts.options.iter().filter(|_| question.kind == Kind::A).filter(has_name);
    let record = |line: &Vec<Str>| {
        let data = Data::A(line[0].parse().ok()?);
        Some(Record { name: question.name.clone(), ttl: 3600, data })
    };
    lines.filter_map(record).collect()
}
