//! `kubectl describe` for ServiceAccounts. Models kubectl/pkg/describe describeServiceAccount.

use super::prefix_writer::{PrefixWriter, or_none};
use crate::step::{Ctx, Flow};
use orrery_api::Object;

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    let secrets = value.at("imagePullSecrets").items().iter();
    let names: Vec<String> = secrets.map(|secret| secret.at("name").text().to_owned()).collect();
    let (first, rest) = match names.split_first() {
        Some((first, rest)) => (first.as_str(), rest),
        None => ("", &[][..]),
    };
    writer.field(0, "Image pull secrets", or_none(first));
    for name in rest {
        writer.line(0, format!("\t{name}"));
    }
    Ok(())
}
