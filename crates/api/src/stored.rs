//! What a key of the store holds.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/etcd3: the value an apiserver writes, which is
//! an encoded object, and whatever others put beside it. Invariant: an object is stored as it is,
//! so that log, store, watches and caches hold one and the same.

use std::sync::Arc;

use orrery_sim::{Fingerprint, StoredValue};

use super::{Change, Object, Str};

/// A value in the store.
#[derive(Clone, PartialEq, Debug)]
pub enum Stored {
    /// An object.
    Object(Object),
    /// Anything else: bookkeeping of the apiservers, and what people put in by hand.
    Text(Str),
}

impl StoredValue for Stored {
    /// The change as the caches of all apiservers hold it, made by the first that needs it.
    type Derived = Option<Arc<Change>>;

    fn encoded_len(&self) -> usize {
        match self {
            Self::Object(object) => object.encoded_len(),
            Self::Text(text) => text.len(),
        }
    }

    fn hash(&self) -> u64 {
        match self {
            Self::Object(object) => object.hash(),
            Self::Text(text) => Fingerprint::of_str(text),
        }
    }

    fn text(&self) -> String {
        match self {
            Self::Object(object) => object.to_value().to_json(),
            Self::Text(text) => text.to_string(),
        }
    }

    fn from_text(text: &str) -> Self {
        Self::Text(text.into())
    }
}
