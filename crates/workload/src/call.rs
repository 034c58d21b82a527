//! What programs ask of others outside their pod, and what comes of it.
//!
//! Models no program: who is reached, and how, is decided by the cluster's network.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use super::databases::Client;
use super::load::Load;
use super::pages;
use super::view::View;
use orrery_programs::files::{Files, Kind};
use orrery_programs::net::{Heard, Want, in_hosts};
use orrery_programs::{Seat, Start};

/// A program that waits for somebody.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// Its process.
    pub process: u32,
    /// Where that belongs.
    pub seat: Seat,
    /// Tells this call from others of the process.
    pub number: u64,
    /// What it wants.
    pub want: Want,
    /// The address of whom it wants it, where nobody has to be asked for that.
    pub ip: Option<Ipv4Addr>,
    /// Its own address.
    pub from: Ipv4Addr,
}

/// What processes ask of others.
#[derive(Clone, Default, Debug)]
pub struct Calls {
    /// What they have asked since this was last taken.
    pub made: Vec<Call>,
    /// Those that ask again and again.
    pub loads: BTreeMap<u32, Load>,
    /// The clients of databases that wait for an answer, or for a line.
    pub clients: BTreeMap<u32, Client>,
}

impl View<'_> {
    /// The address that `/etc/hosts` has for a name.
    fn in_hosts(&self, name: &str) -> Option<Ipv4Addr> {
        let text = match self.entry("/etc/hosts").ok()?.kind {
            Kind::Text(text) => text,
            _ => return None,
        };
        in_hosts(&text, name)
    }

    /// The address that a name or an address stands for without anybody being asked.
    fn address_of(&self, name: &str) -> Option<Ipv4Addr> {
        match name {
            "localhost" => Some(Ipv4Addr::LOCALHOST),
            _ => name.parse().ok().or_else(|| self.in_hosts(name)),
        }
    }

    /// Whether a name means the pod itself.
    pub fn is_own(&self, host: &str) -> bool {
        let place = &self.room().scene.place;
        matches!(host, "" | "::1")
            || *place.hostname == *host
            || self
                .address_of(host)
                .is_some_and(|ip| ip.is_loopback() || place.address == ip.to_string())
    }

    /// Answers at once what a program wants of its own pod; for everybody else its process waits.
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

    /// Has a process wait for what others say; the number of the call.
    fn ask(&mut self, process: u32, want: Want, ip: Option<Ipv4Addr>, from: Ipv4Addr) -> u64 {
        // Whoever waits for others does not go on as it did.
        *self.version += 1;
        let (seat, number) = (self.seat, *self.version);
        self.calls.made.push(Call { process, seat, number, want, ip, from });
        number
    }

    /// A process begins to ask again and again.
    pub fn start_load(&mut self, process: u32, load: Load) -> Start {
        self.calls.clients.remove(&process);
        self.calls.loads.insert(process, load);
        self.ask_more(process, 1);
        Start::Outside
    }

    /// A process that asks again and again asks so many times more.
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
