//! Deserializes `&'static str` fields by interning their text.
//!
//! Such fields hold labels that are constants of the sender, so the set stays small: each distinct
//! label is leaked once.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use serde::{Deserialize, Deserializer};
use smol_str::SmolStr;

pub use orrery_lang::Texts;

/// A constant label. The alias keeps serde's derive from borrowing the field from its input.
pub type Label = &'static str;

static LABELS: Mutex<BTreeSet<Label>> = Mutex::new(BTreeSet::new());

/// Returns the one static copy of `text`.
pub fn intern(text: &str) -> Label {
    let mut labels = LABELS.lock().unwrap_or_else(PoisonError::into_inner);
    labels.get(text).copied().unwrap_or_else(|| {
        let label: Label = text.to_owned().leak();
        labels.insert(label);
        label
    })
}

/// A deserialized label.
struct Interned(Label);

impl<'de> Deserialize<'de> for Interned {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        String::deserialize(from).map(|text| Self(intern(&text)))
    }
}

/// Deserializes one label.
pub fn label<'de, D: Deserializer<'de>>(from: D) -> Result<Label, D::Error> {
    Interned::deserialize(from).map(|Interned(label)| label)
}

/// Deserializes an optional text in both languages.
pub fn texts<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Texts>, D::Error> {
    Ok(Option::<[Interned; 2]>::deserialize(from)?.map(|[en, ko]| [en.0, ko.0]))
}

/// Deserializes the bars of a gauge.
pub fn bars<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<(Label, String, u8)>, D::Error> {
    let bars = Vec::<(Interned, String, u8)>::deserialize(from)?;
    Ok(bars.into_iter().map(|(label, text, percent)| (label.0, text, percent)).collect())
}

/// Deserializes the fields of a Raft message.
pub fn fields<'de, D: Deserializer<'de>>(
    from: D,
) -> Result<Vec<(Label, SmolStr, Texts)>, D::Error> {
    let fields = Vec::<(Interned, SmolStr, [Interned; 2])>::deserialize(from)?;
    Ok(fields.into_iter().map(|(name, value, [en, ko])| (name.0, value, [en.0, ko.0])).collect())
}
