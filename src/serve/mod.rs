//! `orrery serve`: exposes a simulated cluster to real clients over real sockets.
//!
//! Serves HTTPS with client certificates, and plain HTTP like `kubectl proxy`. Simulated time
//! follows the wall clock at a configurable speed. Each request becomes a simulation command and
//! travels through the load balancer to an apiserver like any other client's packets, so master
//! failures affect it. Native only; this is the only module that uses sockets, threads and real
//! clocks.
//!
//! Invariant: the wall clock affects the simulation only through the times at which commands
//! arrive.
//!
//! Invariant: a panic in a connection closes only that connection. A panic in the simulation closes
//! all connections and both ports.

#![deny(clippy::print_stdout, clippy::print_stderr)]

mod boot;
mod bridge;
mod certificates;
mod connection;
mod control;
mod kubeconfig;
mod line_discipline;
mod listener;
mod protobuf;
mod response;
mod spdy;
mod subprotocol;
mod websocket;
mod write_timeout;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc;

#[doc(hidden)]
pub use crate::compat::serve::*;
use bridge::Bridge;
pub use control::ControlHandle;
use orrery_sim::Time;

/// The configuration of a [`Server`].
#[derive(Clone, Debug)]
pub struct Options {
    /// The listen address.
    pub address: IpAddr,
    /// The HTTPS port; 0 picks a free one.
    pub https_port: u16,
    /// The HTTP port; 0 picks a free one.
    pub http_port: u16,
    /// Simulated milliseconds per wall-clock second.
    pub speed_thousandths: u32,
    /// The number of masters: 1, 3 or 5.
    pub masters: u8,
    /// The number of workers.
    pub workers: u16,
    /// The random seed.
    pub seed: u64,
    /// The path that the kubeconfig is written to.
    pub kubeconfig: PathBuf,
    /// Manifests to apply at startup, as (file name, content).
    pub manifests: Vec<(String, String)>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            address: IpAddr::V4(Ipv4Addr::LOCALHOST),
            https_port: 6443,
            http_port: 8001,
            speed_thousandths: 1000,
            masters: 3,
            workers: 3,
            seed: 1,
            kubeconfig: PathBuf::from("kubeconfig"),
            manifests: Vec::new(),
        }
    }
}

/// The settings of a [`Server`] besides its [`Options`].
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Setup {
    /// The number of zones that the workers are spread over; 0 for none.
    pub zones: u8,
    /// The add-ons to install, named as in a script.
    pub addons: Vec<String>,
    /// Further host names and addresses for the serving certificate.
    pub alt_names: Vec<String>,
}

/// A simulated cluster with HTTPS and HTTP listeners.
pub struct Server {
    bridge: Bridge,
    control: ControlHandle,
    https: SocketAddr,
    http: SocketAddr,
    /// Keeps the connections alive. It must be dropped after `bridge`, because it waits for
    /// hang-ups that block while the bridge's inbox is full.
    _runtime: tokio::runtime::Runtime,
}

impl Server {
    /// Boots a cluster up to the wall-clock time `now`, binds the listeners, and writes the
    /// kubeconfig.
    pub fn start(options: &Options, now: Time) -> Result<Self, String> {
        Self::start_with(options, &Setup::default(), now)
    }

    /// Like [`Server::start`], with zones, add-ons or further names for the certificate.
    pub fn start_with(options: &Options, setup: &Setup, now: Time) -> Result<Self, String> {
        let header = boot::script_header(options, setup);
        let cluster = boot::boot(&header, options, &setup.addons, now)?;
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(2)
            .enable_all()
            .build()
            .map_err(|error| format!("cannot start threads: {error}"))?;
        let certs = certificates::issue(options.address, &setup.alt_names)?;
        let (inbox_sender, inbox) = mpsc::sync_channel(INBOX_CAPACITY);
        let control = ControlHandle::new(header, inbox_sender.clone());
        let pool = listener::LinePool::new(inbox_sender);
        let bind = |port| {
            let address = SocketAddr::new(options.address, port);
            let bind_error = |error| format!("cannot listen on {address}: {error}");
            runtime.block_on(tokio::net::TcpListener::bind(address)).map_err(bind_error)
        };
        let tls = bind(options.https_port)?;
        let plain = bind(options.http_port)?;
        let address = |listener: &tokio::net::TcpListener| {
            listener.local_addr().map_err(|error| format!("cannot listen: {error}"))
        };
        let https = address(&tls)?;
        let http = address(&plain)?;
        kubeconfig::write(&options.kubeconfig, https, &certs)?;
        runtime.spawn(listener::serve_tls(tls, Arc::new(certs), pool.clone()));
        runtime.spawn(listener::serve_plain(plain, options.address.is_loopback(), pool));
        let bridge = Bridge::new(cluster, options.speed_thousandths, inbox);
        Ok(Self { bridge, control, https, http, _runtime: runtime })
    }

    /// Returns the HTTPS and HTTP addresses, in that order.
    pub fn addresses(&self) -> (SocketAddr, SocketAddr) {
        (self.https, self.http)
    }

    /// Returns a handle for sending commands to the cluster, also while it runs.
    pub fn control(&self) -> ControlHandle {
        self.control.clone()
    }

    /// Runs the simulation and serves requests until `stop` is set.
    pub fn run(mut self, stop: &AtomicBool) {
        self.bridge.run(stop);
    }

    /// Returns the output of the cluster's terminal, which shows the result of applying the
    /// manifests.
    pub fn screen(&self) -> String {
        let lines = self.bridge.cluster().terminal().screen().lines();
        lines.map(|(_, line)| line.text.to_string() + "\n").collect()
    }
}

/// The capacity of the queue from connections to the simulation thread.
const INBOX_CAPACITY: usize = 256;

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpStream;
    use std::time::Duration;

    use super::*;

    const PATIENCE: Duration = Duration::from_secs(60);

    #[test]
    fn a_panic_on_the_thread_of_the_simulation_leaves_nothing_waiting() {
        let kubeconfig = std::env::temp_dir().join(format!("orrery-panic-{}", std::process::id()));
        let options = Options { https_port: 0, http_port: 0, kubeconfig, ..Options::default() };
        let server = Server::start(&options, Time::from_secs(1_800_000_000)).unwrap();
        std::fs::remove_file(options.kubeconfig).unwrap();
        let control = server.control();
        for _ in 0..INBOX_CAPACITY {
            control.execute("heal all").unwrap();
        }
        let request = |connection: &str| {
            let mut client = TcpStream::connect(server.http).unwrap();
            client.set_read_timeout(Some(PATIENCE)).unwrap();
            write!(client, "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: {connection}\r\n\r\n")
                .unwrap();
            let mut status = [0; 12];
            client.read_exact(&mut status).unwrap();
            assert_eq!(&status, b"HTTP/1.1 429");
            client
        };
        // The hang-up of this connection blocks on the full inbox.
        request("close").read_to_end(&mut Vec::new()).unwrap();
        let mut open = request("keep-alive");

        let (alive, ended) = mpsc::channel::<()>();
        let simulate = move || {
            let _alive = alive;
            let _server = server;
            panic!("a bug");
        };
        std::thread::Builder::new().spawn::<_, ()>(simulate).unwrap();
        assert_eq!(ended.recv_timeout(PATIENCE), Err(mpsc::RecvTimeoutError::Disconnected));
        open.read_to_end(&mut Vec::new()).expect("the connection is closed");
        assert_eq!(control.execute("heal all").unwrap_err(), "the cluster has stopped");
    }
}
