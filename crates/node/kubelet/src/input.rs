//! Kubelet inputs: messages from the API, timers, and changes on the machine.

use std::sync::Arc;

use super::cri::{Failure, Health, HealthCheck, Plugins};
use super::timer::Timer;
use orrery_api::rpc::{ToClient, ToNode};
use orrery_api::types::{Pod, Uid};
use orrery_api::{List, Str, Typed, volumes};
use orrery_images::profile::Profiles;
use orrery_sim::Address;
use orrery_userland::files::Entry;

/// An input to the kubelet.
#[derive(Clone, Debug)]
pub enum Input {
    /// The kubelet process starts.
    Start,
    /// A response or watch event from an apiserver.
    Message(ToClient),
    /// The connection to the apiserver was lost.
    Disconnected,
    /// A request from an apiserver to the kubelet's server.
    Asked(Address, ToNode),
    /// An apiserver closed its connection to the kubelet's server.
    HungUp(Address),
    /// A request is about to reach a pod, whose programs need the Services in their environment.
    WatchServices,
    /// The image profiles changed.
    #[doc(hidden)]
    Profiles(Profiles),
    /// A timer fired.
    Timer(Timer),
    /// The external process of a static pod started or stopped.
    Process {
        /// The manifest name.
        name: Str,
        running: bool,
    },
    /// Makes the app containers of running pods exit.
    Finish {
        /// The prefix of the pod names.
        prefix: Str,
        /// The exit code.
        code: i32,
    },
    /// The external process of a static pod was started and is going to fail.
    Failure {
        /// The manifest name.
        name: Str,
        failure: Arc<Failure>,
    },
    /// The external processes now give these answers to their probes.
    Health(Vec<(HealthCheck, Health)>),
    /// The new contents of the static pod manifest directory.
    Manifests(List<Typed<Pod>>),
    /// containerd started (`true`) or stopped.
    Containerd(bool),
    /// systemd is shutting the machine down. Repeated while the kubelet delays that.
    Shutdown,
    /// The CNI configuration changed.
    Network(Plugins),
    /// A CSI driver registered (`true`) or was removed.
    Driver(volumes::Driver, bool),
    /// A user changed files on the machine. Carries the complete new file tree.
    Files(Vec<(Str, Entry)>),
    /// A user on the machine killed a container.
    Killed {
        pod: Uid,
        /// The container name.
        container: Str,
    },
    /// A user on the machine sent SIGTERM to a container.
    Terminated {
        pod: Uid,
        /// The container name.
        container: Str,
    },
    /// Injects or clears probe failures in running pods.
    Sicken {
        /// The prefix of the pod names.
        prefix: Str,
        /// True to make the probes fail.
        sick: bool,
    },
}
