//! The Kubernetes API: types, the field table, labels, quantities, patches, requests and responses.
//! Defaults and validation are in `orrery-validation`.
//!
//! Models staging/src/k8s.io/api and apimachinery. Every component depends on this crate, and it
//! depends on no component.

mod access;
pub mod age;
pub mod base64;
mod boolean;
pub mod bootstrap;
pub mod budget;
pub mod calendar;
pub mod channel;
mod clock;
pub mod codec;
mod collection;
mod connect;
pub mod convert;
pub mod decode;
pub mod discovery;
mod duration;
mod fields;
pub mod formats;
pub mod gates;
mod http;
mod intstr;
pub mod json;
mod key;
pub mod labels;
pub mod managed;
pub mod names;
mod object;
mod paging;
pub mod patch;
mod placement;
pub mod qos;
mod quantity;
pub mod quota;
mod quote;
pub mod rbac;
pub mod registry;
mod released;
pub mod resources;
pub mod restarts;
pub mod rpc;
pub mod schema;
mod selection;
mod selector;
mod status;
mod stored;
mod str_map;
mod subresource;
mod table;
mod time;
pub mod token;
mod typed;
pub mod types;
pub mod uri;
mod value;
pub mod volumes;

pub use boolean::parse_bool;
pub use clock::Clock;
pub use codec::{Codec, List, StrMap};
pub use collection::{Change, Collection};
pub use connect::{Connect, ExecOptions, LogOptions, ProxyOptions};
pub use decode::{Path, Step};
pub use duration::parse_duration;
pub use http::{HttpRequest, HttpResponse};
pub use intstr::IntOrString;
pub use key::Key;
pub use object::{Body, Kind, Object};
pub use orrery_encoding::bytes;
pub use paging::{ListMeta, Version};
pub use quantity::{Format, Quantity};
pub use quote::quote;
pub use registry::{Resource, Served};
pub use status::{Cause, Reason, Status};
pub use stored::Stored;
pub use time::{MicroTime, Timestamp, parse_rfc3339};
pub use typed::Typed;
pub use types::Uid;
pub use value::{Fields, Str, Value};

// `orrery-testkit` depends on this crate, so the tests here compile its source as a module.
#[cfg(test)]
extern crate self as orrery_api;
#[cfg(test)]
#[allow(dead_code, unreachable_pub)]
#[path = "../../testkit/src/fixtures.rs"]
mod testkit;
