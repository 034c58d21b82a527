//! `--write-out=simple` for key-values, and checks for unsupported formats.
//!
//! Models etcdctl/ctlv3/command/printer.go and util.go printKV.

use super::command::Format;
use super::script::{Ctx, Flow, Stop, exit};
use orrery_api::Stored;
use orrery_etcd::mvcc::{KeyValue, StoredValue};

/// Options for printing a key-value.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Parts {
    /// Leaves the value line empty.
    pub keys_only: bool,
    /// Omits the key line.
    pub value_only: bool,
    /// Prints bytes as hex escapes.
    pub hex: bool,
}

/// Formats a key and its value, one line each.
pub fn kv(kv: &KeyValue<Stored>, parts: Parts) -> String {
    let value = if parts.keys_only { String::new() } else { kv.value.text() };
    let shown = |text: &str| if parts.hex { hex(text) } else { text.to_owned() };
    match parts.value_only {
        true => format!("{}\n", shown(&value)),
        false => format!("{}\n{}\n", shown(&kv.key), shown(&value)),
    }
}

fn hex(text: &str) -> String {
    text.bytes().map(|byte| format!("\\x{byte:02x}")).collect()
}

/// Fails for `--write-out=table`, which only list-like commands support.
pub fn no_table(ctx: &Ctx<'_>) -> Flow<()> {
    match ctx.env.format {
        Format::Table => unsupported("table"),
        _ => Ok(()),
    }
}

/// Fails for `--write-out=fields` or `table`, which member changes do not support.
pub fn no_fields(ctx: &Ctx<'_>) -> Flow<()> {
    match ctx.env.format {
        Format::Fields => unsupported("fields"),
        _ => no_table(ctx),
    }
}

fn unsupported(format: &str) -> Flow<()> {
    let text = format!("{format} not supported as output format");
    Err(Stop::Failed(text, exit::BAD_FEATURE))
}
