//! `--write-out=fields`: prints responses one field per line.
//!
//! Models etcdctl/ctlv3/command/printer_fields.go.

use super::replay::{Header, StepContext};
use orrery_api::{Stored, quote};
use orrery_etcd::mvcc::{KeyValue, StoredValue};

/// Formats one field.
pub(crate) fn field(name: &str, value: impl std::fmt::Display) -> String {
    format!("\"{name}\" : {value}\n")
}

/// Formats a quoted string field.
pub(crate) fn text(name: &str, value: &str) -> String {
    field(name, quote(value))
}

/// Formats a cluster or member ID.
pub(crate) fn id(ctx: &StepContext<'_>, name: &str, id: u64) -> String {
    match ctx.env.flags.is_on("hex") {
        true => field(name, format_args!("{id:x}")),
        false => field(name, id),
    }
}

/// Formats a lease ID.
pub(crate) fn lease(ctx: &StepContext<'_>, name: &str, id: i64) -> String {
    match ctx.env.flags.is_on("hex") {
        true => field(name, format_args!("{id:016x}")),
        false => field(name, id),
    }
}

/// Formats a response header, omitting a zero revision.
pub(crate) fn header(ctx: &StepContext<'_>, header: &Header) -> String {
    let revision = match header.revision {
        0 => String::new(),
        revision => field("Revision", revision),
    };
    let ids = id(ctx, "ClusterID", header.cluster) + &id(ctx, "MemberID", header.member);
    ids + &revision + &field("RaftTerm", header.term)
}

/// Formats a key-value; `prefix` is `Prev` for a previous value, otherwise empty.
pub(crate) fn kv(
    ctx: &StepContext<'_>,
    prefix: &str,
    kv: &KeyValue<Stored>,
    keys_only: bool,
) -> String {
    let name = |name| format!("{prefix}{name}");
    let value = if keys_only { String::new() } else { kv.value.text() };
    text(&name("Key"), &kv.key)
        + &field(&name("CreateRevision"), kv.create_revision)
        + &field(&name("ModRevision"), kv.mod_revision)
        + &field(&name("Version"), kv.version)
        + &text(&name("Value"), &value)
        + &lease(ctx, &name("Lease"), kv.lease)
}
