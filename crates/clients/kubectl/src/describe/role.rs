//! `kubectl describe` for Roles, ClusterRoles and their bindings.
//!
//! Models kubectl/pkg/describe RoleDescriber and the other RBAC describers.

use super::prefix_writer::PrefixWriter;
use crate::rules;
use crate::step::{Ctx, Flow};
use orrery_api::Object;

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    writer.line(0, "PolicyRule:\n  Resources\tNon-Resource URLs\tResource Names\tVerbs");
    writer.line(1, "---------\t-----------------\t--------------\t-----");
    for rule in rules::compacted(value.at("rules").items()) {
        writer.line(1, rule.cells().join("\t"));
    }
    Ok(())
}

pub(super) fn describe_binding(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    let role = value.at("roleRef");
    writer.line(0, "Role:");
    writer.field(1, "Kind", role.at("kind").text());
    writer.field(1, "Name", role.at("name").text());
    writer.line(0, "Subjects:\n  Kind\tName\tNamespace");
    writer.line(1, "----\t----\t---------");
    for subject in value.at("subjects").items() {
        let cells = ["kind", "name", "namespace"].map(|field| subject.at(field).text());
        writer.line(1, cells.join("\t"));
    }
    Ok(())
}
