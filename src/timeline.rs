//! The record of everything that happened, with the causes of each entry.

#[doc(inline)]
pub use orrery_timeline::{Payload, Record, Timeline};

#[doc(hidden)]
pub use crate::compat::timeline::*;
