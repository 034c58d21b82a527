//! `kubectl describe` for ResourceQuotas. Models kubectl/pkg/describe describeQuota.

use super::prefix_writer::{PrefixWriter, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value};
use orrery_sim::SharedSort;

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.heading(&value);
    scopes(&value, 0, writer);
    writer.line(0, "Resource\tUsed\tHard");
    writer.line(0, "--------\t----\t----");
    for (name, used, hard) in usage(&value) {
        writer.line(0, format!("{name}\t{used}\t{hard}"));
    }
    Ok(())
}

/// Returns the name, used amount and hard limit of each resource.
pub(super) fn usage(quota: &Value) -> Vec<(String, String, String)> {
    let hard = quota.at_path(&["status", "hard"]);
    let used = quota.at_path(&["status", "used"]);
    let all = hard.as_map().into_iter().flat_map(|map| map.iter());
    all.map(|(name, amount)| {
        let used = scalar(used.at(name));
        let used = if used.is_empty() { "0".to_owned() } else { used };
        (name.to_string(), used, scalar(amount))
    })
    .collect()
}

/// Writes the quota's scopes, with their help texts.
pub(super) fn scopes(quota: &Value, level: usize, writer: &mut PrefixWriter) {
    let mut scopes: Vec<&str> =
        quota.at_path(&["spec", "scopes"]).items().iter().map(Value::text).collect();
    if scopes.is_empty() {
        return;
    }
    scopes.shared_sort();
    writer.field(level, "Scopes", scopes.join(", "));
    for scope in scopes {
        let help = match scope {
            "Terminating" => {
                "Matches all pods that have an active deadline. These pods have a limited \
                 lifespan on a node before being actively terminated by the system."
            }
            "NotTerminating" => "Matches all pods that do not have an active deadline.",
            "BestEffort" => {
                "Matches all pods that do not have resource requirements set. These pods have a \
                 best effort quality of service."
            }
            "NotBestEffort" => {
                "Matches all pods that have at least one resource requirement set. These pods \
                 have a burstable or guaranteed quality of service."
            }
            _ => "",
        };
        if !help.is_empty() {
            writer.line(level, format!(" * {help}"));
        }
    }
}
