//! `curl` on the workstation: reaches the local port of `kubectl proxy`.

use crate::forwarding::{Served, is_localhost};
use orrery_api::Str;
use orrery_kubectl::step::LocalListener;
use orrery_userland::net::{ClientEnv, Fetch};

/// Returns the request of `curl`, if its URL names the port of a `kubectl proxy`.
pub(crate) fn proxied(args: &[Str], served: &[Served], env: ClientEnv<'_>) -> Option<Fetch> {
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    let fetch = Fetch::start("curl", &args, env).ok()?;
    let is_served = served.iter().any(|it| it.listener == LocalListener::Proxy(fetch.port));
    (is_served && is_localhost(fetch.connect_host())).then_some(fetch)
}
