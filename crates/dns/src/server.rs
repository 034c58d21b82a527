//! The CoreDNS server: routes a query to the best-matching server block and runs its plugin chain.
//!
//! Models core/dnsserver/server.go and the plugins rewrite, cache, hosts and forward.

use super::corefile::{Block, Corefile, Plugin};
use super::kubernetes::{Kubernetes, View};
use super::message::{Answer, Code, Data, Kind, Question, Record, absolute, is_within};
use super::outside::outside;
use orrery_api::Str;

/// The default TTL cap of the `cache` plugin, in seconds.
const CACHED_MAX: u32 = 3600;
/// The maximum depth of internal lookups for CNAME targets.
const DEPTH_MAX: usize = 8;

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
    pub fn answer(&self, question: &Question, view: View) -> Answer {
        self.ask(question, view, 0)
    }

    fn ask(&self, question: &Question, view: View, depth: usize) -> Answer {
        let name = &question.name;
        let fits = |block: &&Block| block.port == 53 && block.fit(name).is_some();
        let blocks = self.corefile.servers.iter().filter(fits);
        let Some(block) = blocks.max_by_key(|block| block.fit(name)) else {
            return Answer::empty(Code::Refused);
        };
        let asked = Question { name: rewritten(block, name), kind: question.kind };
        let mut answer = self.pass(block, &asked, view, depth);
        for record in answer.answer.iter_mut().filter(|record| record.name == asked.name) {
            record.name = name.clone();
        }
        if let Some(cache) = block.plugins("cache").next() {
            let most = cache.args.first().and_then(|ttl| ttl.parse().ok()).unwrap_or(CACHED_MAX);
            let Answer { answer, authority, additional, .. } = &mut answer;
            let records = answer.iter_mut().chain(authority).chain(additional);
            records.for_each(|record| record.ttl = record.ttl.min(most));
        }
        answer
    }

    fn pass(&self, block: &Block, question: &Question, view: View, depth: usize) -> Answer {
        for hosts in block.plugins("hosts") {
            let found = named(hosts, question);
            if !found.is_empty() {
                return Answer { answer: found, ..Answer::default() };
            }
        }
        if let Some(plugin) = block.plugins("kubernetes").next() {
            let kubernetes = Kubernetes::new(view, plugin);
            if let Some(answer) = self.ask_cluster(&kubernetes, question, view, depth) {
                return answer;
            }
        }
        let is_forwarded = |plugin: &Plugin| {
            plugin.args.first().is_some_and(|zone| is_within(&question.name, &absolute(zone)))
        };
        match block.plugins("forward").any(is_forwarded) {
            true => outside(question),
            false => Answer::empty(Code::ServFail),
        }
    }

    /// Runs the `kubernetes` plugin; `None` passes the query to the next plugin.
    fn ask_cluster(
        &self,
        kubernetes: &Kubernetes,
        question: &Question,
        view: View,
        depth: usize,
    ) -> Option<Answer> {
        let zone = kubernetes.zone(&question.name)?;
        let other = |question: &Question| match depth < DEPTH_MAX {
            true => self.ask(question, view, depth + 1).answer,
            false => Vec::new(),
        };
        let nothing =
            |code| Answer { authority: vec![kubernetes.soa(&zone)], ..Answer::empty(code) };
        Some(match kubernetes.answer(question, &zone, &other) {
            Ok([answer, _]) if answer.is_empty() => nothing(Code::NoError),
            Ok([answer, additional]) => Answer { answer, additional, ..Answer::default() },
            Err(_) if kubernetes.falls_through(&question.name) => return None,
            Err(code) => nothing(code),
        })
    }
}

impl Block {
    /// Returns the length of the block's longest zone that contains `name`.
    fn fit(&self, name: &str) -> Option<usize> {
        self.zones.iter().filter(|zone| is_within(name, zone)).map(|zone| zone.len()).max()
    }
}

/// Applies the `rewrite` plugin: `rewrite name [exact] FROM TO`.
fn rewritten(block: &Block, name: &Str) -> Str {
    for rewrite in block.plugins("rewrite") {
        let mut args: Vec<&str> = rewrite.args.iter().map(Str::as_str).collect();
        args.retain(|arg| !["stop", "continue", "exact"].contains(arg));
        if let ["name", from, to, ..] = args[..]
            && absolute(from) == *name
        {
            return absolute(to);
        }
    }
    name.clone()
}

/// Returns the A records from the inline entries of the `hosts` plugin.
fn named(hosts: &Plugin, question: &Question) -> Vec<Record> {
    let is_it = |line: &&Vec<Str>| line[1..].iter().any(|name| absolute(name) == question.name);
    let lines = hosts.options.iter().filter(|_| question.kind == Kind::A).filter(is_it);
    let record = |line: &Vec<Str>| {
        let data = Data::A(line[0].parse().ok()?);
        Some(Record { name: question.name.clone(), ttl: 3600, data })
    };
    lines.filter_map(record).collect()
}
