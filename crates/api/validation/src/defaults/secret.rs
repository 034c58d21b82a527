//! Secret defaults. Models pkg/apis/core/v1/defaults.go SetDefaults_Secret and conversion.go
//! Convert_v1_Secret_To_core_Secret.

use super::{Value, set_if_empty};
use orrery_api::{Fields, base64};

pub(super) fn apply(secret: &mut Value) {
    set_if_empty(secret, "type", "Opaque");
    // `stringData` is write-only: its entries are encoded into `data` and override the same keys
    // there.
    let string_data = secret.make_map().remove("stringData");
    for (key, text) in string_data.iter().filter_map(Value::as_map).flat_map(Fields::iter) {
        *secret.entry("data").entry(key) = base64::encode_text(text.text()).into();
    }
}
