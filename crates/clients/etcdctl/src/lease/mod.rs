//! `etcdctl lease`: helpers shared by the lease commands. Models
//! etcdctl/ctlv3/command/lease_command.go.

pub mod grant;
pub mod keep_alive;
pub mod list;
pub mod revoke;
pub mod timetolive;

use super::fields;
use super::replay::{Flow, Header, StepContext, Stop, bad_args, exit};
use orrery_api::quote;

/// Formats a header, lease ID and TTL in the `fields` format.
pub fn ttl_fields(
    ctx: &StepContext<'_>,
    header: &Header,
    id: i64,
    ttl: impl std::fmt::Display,
) -> String {
    let id = fields::lease(ctx, "ID", id);
    fields::header(ctx, header) + &id + &fields::field("TTL", ttl)
}

/// Returns the error message for an invalid lease ID; `label` names the argument.
pub fn bad_id(label: &str, text: &str) -> String {
    let reason = format!("strconv.ParseInt: parsing {}: invalid syntax", quote(text));
    format!("bad {label} ({reason}), expecting ID in Hex")
}

/// Returns the failure for an unsuccessful lease query.
pub fn failed(text: String) -> Stop {
    Stop::Failed(text, exit::BAD_CONNECTION)
}

/// Parses a hexadecimal lease ID.
pub fn parse_lease_id(text: &str) -> Flow<i64> {
    match i64::from_str_radix(text, 16) {
        Ok(id) => Ok(id),
        Err(_) => bad_args(bad_id("lease ID arg", text)),
    }
}
