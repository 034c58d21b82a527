//! The changes that point a misdirected probe at what its program serves.

use orrery_api::Value;
use orrery_images::Protocol;
use orrery_kubelet::failure::ProbeFailure;

use super::container::PodContainer;
use super::{Context, Remedy, exit, service, texts};

/// One of a container's probes.
#[derive(Clone, Copy)]
pub(crate) struct Probe<'a> {
    pub container: PodContainer<'a>,
    /// Its name in the container's spec.
    pub field: &'static str,
    pub spec: &'a Value,
}

impl Probe<'_> {
    /// Returns the remedies for a way in which it fails, the smallest first.
    pub(crate) fn remedies(self, ctx: Context<'_>, cause: &ProbeFailure) -> Vec<(String, Remedy)> {
        let remedies = match cause {
            ProbeFailure::Refused | ProbeFailure::UnknownPort => vec![self.other_port(ctx)],
            ProbeFailure::Status(404) => vec![self.root_path(ctx), self.port_only(ctx)],
            _ => Vec::new(),
        };
        remedies.into_iter().flatten().collect()
    }

    /// Offers the program's own port, or else one that is open. A probe that only comes too early
    /// gets neither.
    fn other_port(self, ctx: Context<'_>) -> Option<(String, Remedy)> {
        let handler =
            ["httpGet", "tcpSocket"].into_iter().find(|it| !self.spec.at(it).is_null())?;
        let ports = self.container.behavior(ctx).ports();
        let probed = super::probe::port_number(self.container, self.spec.at(handler).at("port"));
        let is_own = ports.iter().any(|it| Some(i64::from(it.0)) == probed);
        let known = ports.into_iter().find(|it| !is_own && it.1 != Protocol::Udp).map(|it| it.0);
        // In a pod of several containers, an open port may be another one's.
        let is_alone = self.container.pod.spec.containers.len() == 1;
        let open = || is_alone.then(|| service::open_port(ctx, self.container.object))?;
        let port = known.or_else(open).filter(|it| Some(i64::from(*it)) != probed)?;
        let path = [self.field, handler, "port"];
        exit::set(ctx, self.container, texts::probe_port(port), path, i64::from(port).into())
    }

    fn root_path(self, ctx: Context<'_>) -> Option<(String, Remedy)> {
        if self.spec.at("httpGet").at("path").text() == "/" {
            return None;
        }
        let path = [self.field, "httpGet", "path"];
        exit::set(ctx, self.container, texts::PROBE_ROOT.into(), path, "/".into())
    }

    fn port_only(self, ctx: Context<'_>) -> Option<(String, Remedy)> {
        let socket = Value::map([("port", self.spec.at("httpGet").at("port").clone())]);
        let patch = Value::map([("httpGet", Value::Null), ("tcpSocket", socket.clone())]);
        let edits = [(".tcpSocket", socket), (".httpGet", Value::Null)];
        let label = texts::PROBE_PORT_ONLY.into();
        exit::change(ctx, self.container, label, (self.field, patch), &edits)
    }
}
