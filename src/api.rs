//! Kubernetes objects, typed or as JSON values.

#[doc(inline)]
pub use orrery_api::{Collection, Key, Object, Quantity, Resource, Status, Str, Value};

#[doc(hidden)]
pub use crate::compat::api::*;
