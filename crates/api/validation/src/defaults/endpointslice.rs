//! Defaults for EndpointSlices. Models pkg/apis/discovery/v1/defaults.go SetDefaults_EndpointPort.

use super::{Value, each, set_if_unset};

pub(super) fn apply(slice: &mut Value) {
    each(slice, "ports", |port| {
        set_if_unset(port, "name", "");
        set_if_unset(port, "protocol", "TCP");
    });
}
