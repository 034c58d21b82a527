//! Values stored in etcd.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/etcd3: a value is an encoded object written by
//! an apiserver, or any other data. Invariant: objects are stored unserialized, so the log, store,
//! watches and caches share one allocation.

mod secret;

use std::sync::Arc;

use orrery_sim::{Fingerprint, Rng, StoredValue};

use super::{Change, Object, Resource, Str};

/// A value in the store.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Stored {
    Object(Object),
    /// Any other value: apiserver bookkeeping, or data that users write directly.
    Text(Str),
    /// An object that is encrypted at rest, with the prefix that names the provider and the key.
    Encrypted(Arc<(Object, Str)>),
}

impl Stored {
    /// Returns the object as an apiserver reads it.
    pub fn object(&self) -> Option<&Object> {
        match self {
            Self::Object(object) => Some(object),
            Self::Encrypted(encrypted) => Some(&encrypted.0),
            Self::Text(_) => None,
        }
    }
}

impl StoredValue for Stored {
    /// The change that the caches of all apiservers share, built by the first that needs it.
    type Derived = Option<Arc<Change>>;

    fn encoded_len(&self) -> usize {
        match self {
            Self::Object(object) => object.encoded_len(),
            Self::Text(text) => text.len(),
            Self::Encrypted(encrypted) => encrypted.0.encoded_len() + encrypted.1.len(),
        }
    }

    fn hash(&self) -> u64 {
        match self {
            Self::Object(object) => object.hash(),
            Self::Text(text) => Fingerprint::of_str(text),
            Self::Encrypted(encrypted) => encrypted.0.hash() ^ Fingerprint::of_str(&encrypted.1),
        }
    }

    fn text(&self) -> String {
        match self {
            Self::Object(it) if it.resource() == Resource::SECRETS => {
                secret::encode(&it.to_value())
            }
            Self::Object(object) => object.to_value().to_json(),
            Self::Text(text) => text.to_string(),
            // Printable noise stands in for the ciphertext.
            Self::Encrypted(encrypted) => {
                let mut rng = Rng::new(self.hash());
                let noise =
                    (0..encrypted.0.encoded_len()).map(|_| char::from(b'!' + rng.below(94) as u8));
                encrypted.1.chars().chain(noise).collect()
            }
        }
    }

    fn from_text(text: &str) -> Self {
        Self::Text(text.into())
    }
}
