//! Calls to the ports of `kubectl port-forward` and `kubectl proxy`, which those processes carry
//! instead of the network.
//!
//! Invariant: a port belongs to the machine on which its kubectl runs.
//!
//! Departure: a connection carries one request and its response.

use std::net::Ipv4Addr;

use crate::clients::Clients;
use crate::program::ClientProgram;
use crate::world::Workstation;
use crate::{MACHINE, Out, Terminal};
use orrery_kubectl::process::ProcessSpec;
use orrery_kubectl::step::LocalListener;
use orrery_userland::net::{NetRequest, NetResult};
use orrery_userland::{Machine, Stream, World as _};

/// The ports that a kubectl process serves.
#[derive(Clone, Debug)]
pub(crate) struct Served {
    pub pid: u32,
    /// The environment ID of the machine it runs on.
    pub env_id: u16,
    pub listener: LocalListener,
}

/// A call that waits to be handed to a kubectl process.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ForwardedCall {
    pub number: u32,
    pub kubectl_pid: u32,
}

pub(crate) fn is_localhost(host: &str) -> bool {
    matches!(host, "localhost" | "127.0.0.1" | "[::1]" | "0.0.0.0")
}

impl Workstation {
    /// Returns the ID of the process that forwards a request from the machine `env_id` to `ip`.
    pub(crate) fn forwarder(&self, env_id: u16, ip: Ipv4Addr, request: &NetRequest) -> Option<u32> {
        let is_at_ip = |served: &&Served| match self.hosts.get(&served.env_id) {
            _ if ip.is_loopback() => served.env_id == env_id,
            host => host.is_some_and(|host| host.env.address.parse() == Ok(ip)),
        };
        let mut reached = self.served.iter().filter(is_at_ip);
        reached.find(|it| it.listener.forwards(ip, request)).map(|it| it.pid)
    }

    /// Returns the ports that kubectl has bound on a machine.
    pub(crate) fn ports_in_use(&self, env_id: u16) -> Vec<u16> {
        let here = self.served.iter().filter(|served| served.env_id == env_id);
        here.flat_map(|served| served.listener.ports()).collect()
    }

    /// Gives the results that a program has received to the calls that still wait for them.
    pub(crate) fn finish_forwarded(&mut self, program: &mut ClientProgram, machine: &mut Machine) {
        let ClientProgram::Kubectl(process) = program else { return };
        for (number, result) in process.take_forwarded() {
            let Some(at) = self.inflight.iter().position(|it| it.number == number) else {
                continue;
            };
            let call = self.inflight.remove(at);
            if machine.is_external(call.id) {
                self.finish_call(&call, &result, machine);
            }
        }
    }
}

impl Clients {
    /// Hands the waiting calls to their kubectl processes. Returns whether there were any.
    pub(crate) fn forward_calls(
        &mut self,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) -> bool {
        let now = world.now();
        let waiting = std::mem::take(&mut world.forwarded);
        for &ForwardedCall { number, kubectl_pid } in &waiting {
            let Some(call) = world.inflight.iter_mut().find(|it| it.number == number) else {
                continue;
            };
            let proxy = self.get(kubectl_pid).and_then(|it| it.program.kubectl()?.proxy_spec());
            let fetch = call.request.fetch(Ipv4Addr::LOCALHOST);
            let line = match self.get(kubectl_pid).map(|client| &mut client.program) {
                _ if proxy.is_some() => Some(String::new()),
                Some(ClientProgram::Kubectl(process)) => {
                    out.nested(|out| process.forward(number, &call.request, out))
                }
                _ => None,
            };
            // The client gives up in time, even if the pod's node no longer responds.
            let timed_out =
                |after| (now + after, NetResult::NoResponse(Ipv4Addr::LOCALHOST, after));
            call.result = match line {
                Some(_) if proxy.is_some() && fetch.is_none() => {
                    Some((now, NetResult::Reached(Ipv4Addr::LOCALHOST)))
                }
                Some(_) => call.request.response_timeout().map(timed_out),
                None => Some((now, NetResult::Refused(Ipv4Addr::LOCALHOST))),
            };
            if let Some((at, _)) = call.result {
                out.timer_at(at, MACHINE);
            }
            if let Some(proxy) = proxy.filter(|_| fetch.is_some()) {
                let call = call.clone();
                let spec = ProcessSpec { curl_fetch: fetch, ..proxy };
                self.start_relay(&call, spec, machine, world, out);
                continue;
            }
            machine.write_output(kubectl_pid, Stream::Out, &line.unwrap_or_default().into(), world);
        }
        !waiting.is_empty()
    }
}

impl Terminal {
    /// Names the ports of the workstation whose calls its owner routes to a machine.
    #[doc(hidden)]
    pub fn set_mapped_ports(&mut self, ports: Vec<u16>) {
        self.world.mapped_ports = ports;
    }

    /// Takes a call back if it goes to a port that kubectl forwards at `ip`, and returns whether it
    /// does. The call continues on the next [`MACHINE`] timer.
    #[doc(hidden)]
    pub fn forward_call(&mut self, number: u32, ip: Ipv4Addr) -> bool {
        let world = &mut self.world;
        let call = world.inflight.iter().find(|call| call.number == number);
        let pid = call.and_then(|it| world.forwarder(self.machine.env_id(it.id), ip, &it.request));
        world.forwarded.extend(pid.map(|kubectl_pid| ForwardedCall { number, kubectl_pid }));
        pid.is_some()
    }
}
