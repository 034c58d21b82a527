//! `curl` on the person's own machine: it reaches the ports that `kubectl proxy` and `kubectl
//! port-forward` serve there.

use orrery_api::Str;
use orrery_kubectl::script::Serving;
use orrery_programs::net::Fetch;

/// Where a URL leads.
pub struct Aim {
    /// What `curl` wants, at the path that the API server is asked for.
    pub fetch: Fetch,
    /// The port that is forwarded, if one is.
    pub forwards: Option<u16>,
}

/// Where `curl` is to ask, if its URL is one of a port that is served here.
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
