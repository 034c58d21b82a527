//! ResourceClaim and ResourceClaimTemplate defaults. Models pkg/apis/resource/v1/defaults.go.

use super::{Value, each, set_if_empty, within};

/// Applies the defaults of a ResourceClaim, or of the claim embedded in a template.
pub(super) fn claim(claim: &mut Value) {
    spec(claim.entry("spec"));
}

/// Applies the defaults of a ResourceClaimTemplate.
pub(super) fn template(template: &mut Value) {
    claim(template.entry("spec"));
}

/// Applies SetDefaults_ExactDeviceRequest and SetDefaults_DeviceSubRequest.
fn spec(spec: &mut Value) {
    let request = |request: &mut Value| {
        set_if_empty(request, "allocationMode", "ExactCount");
        if request.at("allocationMode").text() == "ExactCount" {
            set_if_empty(request, "count", 1);
        }
        each(request, "tolerations", |toleration| set_if_empty(toleration, "operator", "Equal"));
    };
    within(spec, "devices", |devices| {
        each(devices, "requests", |it| {
            within(it, "exactly", request);
            each(it, "firstAvailable", request);
        });
    });
}
