//! `curl` on the workstation: reaches the local ports of `kubectl proxy` and
//! `kubectl port-forward`.

use orrery_api::Str;
use orrery_kubectl::script::Serving;
use orrery_programs::net::Fetch;

/// A `curl` request translated into a request to the API server.
pub struct Aim {
    /// The request, with the API server path.
    pub fetch: Fetch,
    /// The local port if it belongs to `port-forward`; `None` for `proxy`.
    pub forwards: Option<u16>,
}

/// Translates `curl` arguments if their URL names a locally served port.
pub fn aim(args: &[Str], served: &[Serving]) -> Option<Aim> {
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    let mut fetch = Fetch::read("curl", &args).ok()?;
    let is_here = matches!(fetch.whom(), "127.0.0.1" | "localhost" | "[::1]");
    let served = served.iter().find(|served| is_here && served.port() == fetch.port)?;
    let Serving::Forward(port, pod, remote) = served else {
        return Some(Aim { fetch, forwards: None });
    };
    let (namespace, name, path) = (pod.namespace(), pod.name(), &fetch.request.path);
    fetch.request.path =
        format!("/api/v1/namespaces/{namespace}/pods/{name}:{remote}/proxy{path}").into();
    Some(Aim { fetch, forwards: Some(*port) })
}
