//! `kubectl describe` for Endpoints. Models kubectl/pkg/describe describeEndpoints.

use super::prefix_writer::{PrefixWriter, or_none, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value};

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    writer.line(0, "Subsets:");
    for subset in value.at("subsets").items() {
        let addresses = |field: &str| {
            let all = subset.at(field).items().iter().map(|address| address.at("ip").text());
            or_none(&all.collect::<Vec<_>>().join(",")).to_owned()
        };
        writer.field(1, "Addresses", addresses("addresses"));
        writer.field(1, "NotReadyAddresses", addresses("notReadyAddresses"));
        let ports = subset.at("ports").items();
        if !ports.is_empty() {
            writer.line(1, "Ports:\n    Name\tPort\tProtocol");
            writer.line(2, "----\t----\t--------");
        }
        for port in ports {
            let name = match port.at("name") {
                Value::Null => "<unset>",
                name => name.text(),
            };
            let number = scalar(port.at("port"));
            let protocol = port.at("protocol").text();
            writer.line(2, format!("{name}\t{number}\t{protocol}"));
        }
        writer.line(0, "");
    }
    Ok(())
}
