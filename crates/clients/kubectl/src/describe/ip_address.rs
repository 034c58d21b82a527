//! `kubectl describe` for ServiceCIDRs and IPAddresses.
//!
//! Models kubectl/pkg/describe describeServiceCIDRV1 and describeIPAddressV1.

use super::prefix_writer::{PrefixWriter, format_time, joined};
use crate::step::{Ctx, Flow};
use orrery_api::Object;

pub(super) fn describe_service_cidr(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    writer.field(0, "CIDRs", joined(value.at_path(&["spec", "cidrs"]), ", "));
    let conditions = value.at_path(&["status", "conditions"]).items();
    if !conditions.is_empty() {
        writer.line(0, "Status:\nConditions:");
        writer.line(1, "Type\tStatus\tLastTransitionTime\tReason\tMessage");
        writer.line(1, "----\t------\t------------------\t------\t-------");
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition.at(field).text());
        let changed = format_time(condition.at("lastTransitionTime"));
        writer.line(1, format!("{kind}\t{status}\t{changed}\t{reason}\t{message}"));
    }
    Ok(())
}

/// Describes an IPAddress and its parent reference.
pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    let parent = value.at_path(&["spec", "parentRef"]);
    if !parent.is_null() {
        writer.line(0, "Parent Reference:");
        let fields = [
            ("Group", "group"),
            ("Resource", "resource"),
            ("Namespace", "namespace"),
            ("Name", "name"),
        ];
        for (title, field) in fields {
            writer.field(1, title, parent.at(field).text());
        }
    }
    Ok(())
}
