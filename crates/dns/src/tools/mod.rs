//! What people look names up with: `nslookup` in its three forms, `host`, `getent` and `dig`.
//!
//! Each is a function of its arguments, of `/etc/resolv.conf` and of a server that is asked, to
//! what it prints and its exit code.

mod bind;
mod busybox;
mod getent;

use super::resolver::{Ask, Resolver};

pub use bind::{dig, host, nslookup as nslookup_of_bind, shown};
pub use busybox::{nslookup as nslookup_of_busybox, old_nslookup as nslookup_of_old_busybox};
pub use getent::getent;

/// What a program printed, and its exit code.
pub type Printed = (String, i32);

/// A program as it is called: with these arguments, in a place with this `/etc/resolv.conf`.
#[derive(Clone, Copy, Debug)]
pub struct Call<'a> {
    /// Its arguments, without its own name.
    pub args: &'a [&'a str],
    /// What `/etc/resolv.conf` says.
    pub resolver: &'a Resolver,
}

impl Call<'_> {
    /// The arguments that are no flags.
    fn plain(&self) -> impl Iterator<Item = &str> {
        self.args.iter().copied().filter(|arg| !arg.starts_with(['-', '+']))
    }

    /// The server that is asked: one that is named, or the first of the file.
    fn server(&self, named: Option<&str>) -> String {
        let first =
            || self.resolver.servers.first().map_or("127.0.0.1".into(), |ip| ip.to_string());
        named.map_or_else(first, str::to_owned)
    }
}

/// A text for when nobody answers.
fn unreachable(server: &str) -> String {
    format!(";; connection timed out; no servers could be reached at {server}\n")
}

/// A name without its last dot.
fn plain(name: &str) -> &str {
    name.strip_suffix('.').unwrap_or(name)
}
