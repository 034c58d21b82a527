//! A server for tests, on free ports of the loopback interface.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;

use orrery::api::base64;
use orrery::serve::{ControlHandle, Options, Server, Setup};
use orrery::sim::Time;

/// The initial wall-clock time that clients see.
pub(crate) const START: Time = Time::from_secs(1_767_603_600);

/// A server that runs on a background thread until dropped.
pub(crate) struct TestServer {
    pub(crate) https: SocketAddr,
    pub(crate) http: SocketAddr,
    pub(crate) kubeconfig: PathBuf,
    pub(crate) control: ControlHandle,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl TestServer {
    pub(crate) fn start(name: &str, masters: u8) -> Self {
        Self::start_with(name, masters, &Setup::default())
    }

    #[expect(clippy::disallowed_methods, reason = "a server runs beside its clients")]
    pub(crate) fn start_with(name: &str, masters: u8, setup: &Setup) -> Self {
        let dir = std::env::temp_dir().join(format!("orrery-{}-{name}", std::process::id()));
        let options = Options {
            https_port: 0,
            http_port: 0,
            masters,
            // Run at 20 times real time to keep the tests short.
            speed_thousandths: 20_000,
            kubeconfig: dir.join("kubeconfig"),
            ..Options::default()
        };
        let server = Server::start_with(&options, setup, START).unwrap();
        let (https, http) = server.addresses();
        let control = server.control();
        let stop = Arc::new(AtomicBool::new(false));
        let thread = std::thread::spawn({
            let stop = stop.clone();
            move || server.run(&stop)
        });
        Self { https, http, kubeconfig: options.kubeconfig, control, stop, thread: Some(thread) }
    }

    /// Returns the PEM text in a field of the kubeconfig.
    pub(crate) fn pem(&self, field: &str) -> String {
        let config = std::fs::read_to_string(&self.kubeconfig).unwrap();
        let (_, rest) = config.split_once(&format!("{field}: ")).unwrap();
        String::from_utf8(base64::decode(rest.lines().next().unwrap()).unwrap()).unwrap()
    }
}

impl Drop for TestServer {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        let ended = self.thread.take().map(JoinHandle::join);
        _ = std::fs::remove_dir_all(self.kubeconfig.parent().unwrap());
        assert!(std::thread::panicking() || ended.is_some_and(|ended| ended.is_ok()));
    }
}
