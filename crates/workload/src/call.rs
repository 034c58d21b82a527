//! Outbound network calls made by the processes of a pod.
//!
//! Models no program: the cluster network decides which peer is reached, and how.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use super::databases::Client;
use super::load::Load;
use super::pages;
use super::view::View;
use orrery_programs::files::{Files, Kind};
use orrery_programs::net::{Heard, Want, in_hosts};
use orrery_programs::{Seat, Start};

/// A network request that a process is blocked on.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// The calling process's ID.
    pub process: u32,
    /// The container and channel the process is attached to.
    pub seat: Seat,
    /// Distinguishes this call from other calls of the process.
    pub number: u64,
    /// The request.
    pub want: Want,
    /// The destination address, if it is known without a DNS query.
    pub ip: Option<Ipv4Addr>,
    /// The source address.
    pub from: Ipv4Addr,
}

/// The outbound calls of a pod's processes.
#[derive(Clone, Default, Debug)]
pub struct Calls {
    /// Calls made since they were last taken.
    pub made: Vec<Call>,
    /// Running load generators, by process ID.
    pub loads: BTreeMap<u32, Load>,
    /// Database clients waiting for a response or an input line, by process ID.
    pub clients: BTreeMap<u32, Client>,
}

impl View<'_> {
    /// Looks up a name in `/etc/hosts`.
    fn in_hosts(&self, name: &str) -> Option<Ipv4Addr> {
        let text = match self.entry("/etc/hosts").ok()?.kind {
            Kind::Text(text) => text,
            _ => return None,
        };
        in_hosts(&text, name)
    }

    /// Resolves a host without DNS: an IP literal, `localhost` or an `/etc/hosts` entry.
    fn address_of(&self, name: &str) -> Option<Ipv4Addr> {
        match name {
            "localhost" => Some(Ipv4Addr::LOCALHOST),
            _ => name.parse().ok().or_else(|| self.in_hosts(name)),
        }
    }

    /// Returns whether `host` refers to this pod.
    pub fn is_own(&self, host: &str) -> bool {
        let place = &self.room().scene.place;
        matches!(host, "" | "::1")
            || *place.hostname == *host
            || self
                .address_of(host)
                .is_some_and(|ip| ip.is_loopback() || place.address == ip.to_string())
    }

    /// Serves a request to the pod itself immediately; blocks the process on any other request.
    pub fn call(&mut self, process: u32, want: Want) -> Start {
        let ip = want.host().and_then(|host| self.address_of(host));
        let own = self.room().scene.place.address.parse();
        let from = own.unwrap_or(Ipv4Addr::UNSPECIFIED);
        if let Some(here) = ip.filter(|ip| ip.is_loopback() || *ip == from) {
            let heard = self.answer_here(&want, here);
            let here = self.room().scene.directory.clone();
            let (said, code) = want.outcome(&heard, (&here, self));
            return Start::Done { said, code };
        }
        self.calls.loads.remove(&process);
        self.calls.clients.remove(&process);
        self.ask(process, want, ip, from);
        Start::Outside
    }

    /// Queues an outbound call and returns its number.
    fn ask(&mut self, process: u32, want: Want, ip: Option<Ipv4Addr>, from: Ipv4Addr) -> u64 {
        // A process that waits for the network is no longer in a steady loop.
        *self.version += 1;
        let (seat, number) = (self.seat, *self.version);
        self.calls.made.push(Call { process, seat, number, want, ip, from });
        number
    }

    /// Starts a load generator and sends its first request.
    pub fn start_load(&mut self, process: u32, load: Load) -> Start {
        self.calls.clients.remove(&process);
        self.calls.loads.insert(process, load);
        self.ask_more(process, 1);
        Start::Outside
    }

    /// Sends `count` more requests for a load generator.
    pub fn ask_more(&mut self, process: u32, times: u32) {
        let own = self.room().scene.place.address.parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        let Some(load) = self.calls.loads.get(&process) else { return };
        let (fetch, known) = (load.fetch.clone(), load.ip);
        let ip = known.or_else(|| self.address_of(fetch.whom()));
        for _ in 0..times {
            let number = self.ask(process, Want::Page(fetch.clone()), ip, own);
            if let Some(load) = self.calls.loads.get_mut(&process) {
                load.ask(number, self.now);
            }
        }
    }

    fn answer_here(&mut self, want: &Want, ip: Ipv4Addr) -> Heard {
        let port = want.port();
        if port.is_some_and(|port| self.listener(port).is_none()) {
            return Heard::Refused(ip);
        }
        let (Want::Page(fetch), Some(port)) = (want, port) else { return Heard::Reached(ip) };
        match pages::visit(self, port, &fetch.request, "127.0.0.1") {
            Some(answer) => Heard::Answer(ip, answer.into()),
            None => Heard::Refused(ip),
        }
    }
}
