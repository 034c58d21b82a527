//! DNS lookup tools: three variants of `nslookup`, `host`, `getent` and `dig`.
//!
//! Each is a function from its arguments, `/etc/resolv.conf` and a query callback to its output and
//! exit code.

mod bind;
mod busybox;
mod dig;
mod getent;
mod options;

use super::resolver::{QueryFn, Resolver};
use orrery_sim::Printout;

pub use bind::{host, nslookup as nslookup_of_bind};
pub use busybox::{nslookup as nslookup_of_busybox, old_nslookup as nslookup_of_old_busybox};
pub use dig::{dig, format_dig_response};
pub use getent::getent;
pub use options::Options;

const TIMED_OUT: &str = ";; connection timed out; no servers could be reached\n";

/// The output and exit code of a tool.
pub type Printed = (String, i32);

/// An invocation of a tool.
#[derive(Clone, Copy, Debug)]
pub struct Call<'a> {
    /// The arguments, without the program name.
    pub args: &'a [&'a str],
    /// The caller's `/etc/resolv.conf`.
    pub resolver: &'a Resolver,
}

impl Call<'_> {
    /// Returns the arguments that are not flags.
    fn positional(&self) -> impl Iterator<Item = &str> {
        self.args.iter().copied().filter(|arg| !arg.starts_with(['-', '+']))
    }

    /// Returns the server to query: `explicit` if given, or else the first `nameserver`.
    fn server(&self, explicit: Option<&str>) -> String {
        let first =
            || self.resolver.servers.first().map_or("127.0.0.1".into(), |ip| ip.to_string());
        explicit.map_or_else(first, str::to_owned)
    }
}

/// Returns the message with which a tool declines its arguments, if it does.
pub fn declined(program: &str, args: &[&str], is_busybox: bool) -> Option<Printout> {
    let options = match Options::read(program, args) {
        Ok(options) => options,
        Err((text, _)) => return text.is_declined().then_some(text),
    };
    let is_interactive = program == "nslookup" && !is_busybox && bind::subject(&options).is_none();
    is_interactive.then(|| Printout::declined(bind::INTERACTIVE_MODE))
}

/// Strips the trailing dot from a name.
fn strip_dot(name: &str) -> &str {
    name.strip_suffix('.').unwrap_or(name)
}
