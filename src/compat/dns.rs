//! CoreDNS, its Corefile, and the resolver of a pod.

pub use orrery_dns::*;

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

#[deprecated(note = "renamed to `DnsResponse`")]
pub type Answer = DnsResponse;

#[deprecated(note = "renamed to `QueryFn`")]
pub use orrery_dns::QueryFn as Ask;

#[deprecated(note = "renamed to `LookupResult`")]
pub use orrery_dns::LookupResult as Found;

pub mod tools {
    pub use orrery_dns::tools::*;

    #[deprecated(note = "renamed to `format_dig_response`")]
    pub use orrery_dns::tools::format_dig_response as shown;
}
