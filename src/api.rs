//! The Kubernetes API: types, the field table, defaulting, validation, requests and responses.

pub use orrery_api::*;
#[doc(inline)]
pub use orrery_validation::{self as validation, defaults, warnings};
