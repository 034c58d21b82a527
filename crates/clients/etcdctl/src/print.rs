//! `--write-out=simple` for key-values, and checks for unsupported formats.
//!
//! Models etcdctl/ctlv3/command/printer.go and util.go printKV.

use super::command::Format;
use super::replay::{Flow, StepContext, Stop, exit};
use orrery_api::Stored;
use orrery_etcd::mvcc::{KeyValue, StoredValue};

/// Options for printing a key-value.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct KvOptions {
    /// Leaves the value line empty.
    pub keys_only: bool,
    /// Omits the key line.
    pub value_only: bool,
    /// Prints bytes as hex escapes.
    pub hex: bool,
}

/// Formats a key and its value, one line each.
pub fn kv(kv: &KeyValue<Stored>, options: KvOptions) -> String {
    let value = if options.keys_only { String::new() } else { kv.value.text() };
    let encode = |text: &str| if options.hex { hex(text) } else { text.to_owned() };
    match options.value_only {
        true => format!("{}\n", encode(&value)),
        false => format!("{}\n{}\n", encode(&kv.key), encode(&value)),
    }
}

fn hex(text: &str) -> String {
    orrery_api::bytes::from_text(text).iter().map(|byte| format!("\\x{byte:02x}")).collect()
}

/// Fails for `--write-out=table`, which only list-like commands support.
pub fn reject_table(ctx: &StepContext<'_>) -> Flow<()> {
    match ctx.env.format {
        Format::Table => unsupported("table"),
        _ => Ok(()),
    }
}

/// Fails for `--write-out=fields` or `table`, which member changes do not support.
pub fn reject_fields_and_table(ctx: &StepContext<'_>) -> Flow<()> {
    match ctx.env.format {
        Format::Fields => unsupported("fields"),
        _ => reject_table(ctx),
    }
}

fn unsupported(format: &str) -> Flow<()> {
    let text = format!("{format} not supported as output format");
    Err(Stop::Failed(text, exit::BAD_FEATURE))
}
