//! `kubectl describe` for Namespaces, including their ResourceQuotas and LimitRanges.
//!
//! Models kubectl/pkg/describe describeNamespace.

use super::prefix_writer::{PrefixWriter, format_time};
use super::{limit_range, quota};
use crate::step::{Ctx, Flow};
use orrery_api::rpc::Selection;
use orrery_api::{Object, Resource, Value};

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    writer.field(0, "Status", value.at_path(&["status", "phase"]).text());
    let conditions = value.at_path(&["status", "conditions"]).items();
    if !conditions.is_empty() {
        writer.line(0, "Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage");
        writer.line(1, "----\t------\t------------------\t------\t-------");
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition.at(field).text());
        let changed = format_time(condition.at("lastTransitionTime"));
        writer.line(1, format!("{kind}\t{status}\t{changed}\t{reason}\t{message}"));
    }
    let namespace = object.name().into();
    let selection = Selection { namespace, ..Selection::all(Resource::RESOURCEQUOTAS) };
    let quotas = ctx.list(selection)?.map(|(quotas, _)| quotas).unwrap_or_default();
    if quotas.is_empty() {
        writer.line(0, "\nNo resource quota.");
    } else {
        writer.line(0, "\nResource Quotas");
        for quota in quotas.iter().map(Object::to_value) {
            writer.field(1, "Name", quota.at_path(&["metadata", "name"]).text());
            quota::scopes(&quota, 1, writer);
            writer.line(1, "Resource\tUsed\tHard");
            writer.line(1, "--------\t---\t---");
            describe_usage(&quota, writer);
        }
    }
    let namespace = object.name().into();
    let selection = Selection { namespace, ..Selection::all(Resource::LIMITRANGES) };
    let ranges = ctx.list(selection)?.map(|(ranges, _)| ranges).unwrap_or_default();
    if ranges.is_empty() {
        writer.line(0, "\nNo LimitRange resource.");
    } else {
        writer.line(0, "\nResource Limits");
        let ranges: Vec<Value> = ranges.iter().map(Object::to_value).collect();
        limit_range::table(&ranges, " ", writer);
    }
    Ok(())
}

fn describe_usage(quota: &Value, writer: &mut PrefixWriter) {
    for (name, used, hard) in quota::usage(quota) {
        writer.line(1, format!("{name}\t{used}\t{hard}"));
    }
}
