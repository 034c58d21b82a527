//! `kubectl describe` for Secrets: prints the size of each value instead of its content.
//!
//! Models kubectl/pkg/describe SecretDescriber.

use super::prefix_writer::PrefixWriter;
use crate::step::{Ctx, Flow};
use orrery_api::{Object, base64};

/// The Secret type whose `token` is printed in full; a user who can describe it can already read
/// it.
const SERVICE_ACCOUNT_TOKEN: &str = "kubernetes.io/service-account-token";

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let kind = value.at("type").text();
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    writer.line(0, format!("\nType:\t{kind}"));
    writer.line(0, "\nData\n====");
    for (key, data) in value.at("data").as_map().into_iter().flat_map(|map| map.iter()) {
        let bytes = base64::decode(data.text()).unwrap_or_default();
        match (key.as_str(), kind) {
            ("token", SERVICE_ACCOUNT_TOKEN) => {
                writer.field(0, key, orrery_api::bytes::to_text(&bytes))
            }
            _ => writer.field(0, key, format!("{} bytes", bytes.len())),
        }
    }
    Ok(())
}
