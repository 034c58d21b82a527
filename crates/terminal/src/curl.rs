//! `curl` on the workstation: reaches the local ports of `kubectl proxy` and
//! `kubectl port-forward`.

use orrery_api::Str;
use orrery_kubectl::step::LocalListener;
use orrery_userland::net::{ClientEnv, Fetch};

/// A `curl` request translated into a request to the API server.
pub(crate) struct LocalTarget {
    /// The request, with the API server path.
    pub fetch: Fetch,
    /// The local port if it belongs to `port-forward`; `None` for `proxy`.
    pub forwarded_port: Option<u16>,
}

/// Translates `curl` arguments if their URL names a locally served port.
pub(crate) fn local_target(
    args: &[Str],
    served: &[LocalListener],
    env: ClientEnv<'_>,
) -> Option<LocalTarget> {
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    let mut fetch = Fetch::start("curl", &args, env).ok()?;
    let is_local = matches!(fetch.connect_host(), "127.0.0.1" | "localhost" | "[::1]");
    let served = served.iter().find(|served| is_local && served.port() == fetch.port)?;
    let LocalListener::Forward(port, pod, remote) = served else {
        return Some(LocalTarget { fetch, forwarded_port: None });
    };
    let (namespace, name, path) = (pod.namespace(), pod.name(), &fetch.request.path);
    fetch.request.path =
        format!("/api/v1/namespaces/{namespace}/pods/{name}:{remote}/proxy{path}").into();
    Some(LocalTarget { fetch, forwarded_port: Some(*port) })
}
