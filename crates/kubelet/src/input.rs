//! What a kubelet hears of its machine, its clock and the API.

use std::sync::Arc;

use super::cri::{Failure, Plugins};
use super::message::Timer;
use orrery_api::rpc::{ToClient, ToNode};
use orrery_api::types::{Pod, Uid};
use orrery_api::{List, Str, Typed, volumes};
use orrery_programs::files::Entry;
use orrery_sim::Address;

/// What a kubelet hears.
#[derive(Clone, Debug)]
pub enum Input {
    /// Its process starts.
    Start,
    /// An apiserver says something.
    Message(ToClient),
    /// The connection to the apiserver is gone.
    Disconnected,
    /// An apiserver asks something of the node.
    Asked(Address, ToNode),
    /// An apiserver that asked something has gone.
    HungUp(Address),
    /// Something it asked to be reminded of.
    Timer(Timer),
    /// The process behind a static pod, by the name of its manifest, runs now or does so no
    /// longer.
    Process {
        /// Which.
        name: Str,
        /// Whether it runs.
        running: bool,
    },
    /// The containers of running pods whose names begin so end with this code.
    Finish {
        /// How the names begin.
        prefix: Str,
        /// The code.
        code: i32,
    },
    /// The process of a static pod has been started, and will end by itself.
    Failure {
        /// Which.
        name: Str,
        /// Why.
        failure: Arc<Failure>,
    },
    /// There are other manifests in the directory of static pods.
    Manifests(List<Typed<Pod>>),
    /// containerd runs now, or does so no longer.
    Containerd(bool),
    /// The pod network is configured otherwise now.
    Network(Plugins),
    /// A storage driver has registered, or has gone.
    Driver(volumes::Driver, bool),
    /// Somebody on the machine has changed its files: these are all there are now.
    Files(Vec<(Str, Entry)>),
    /// Somebody on the machine has killed a container.
    Killed {
        /// Of which pod.
        pod: Uid,
        /// Its name.
        container: Str,
    },
    /// The containers of pods whose names begin so fail their probes, or do so no longer.
    Sicken {
        /// How the names begin.
        prefix: Str,
        /// Whether they fail.
        sick: bool,
    },
}
