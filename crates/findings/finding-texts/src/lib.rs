//! The sentences of findings, in English and Korean: what is wrong, why, and what to do.
//!
//! The page and `orrery check` show the same ones. `diagnosis`, `application`, `app_faults` and
//! `machine` word a live fault, and `hints` follow a command. `rules`, `repair` and `stress` belong
//! to the crates of those names.
//!
//! Invariant: Kubernetes' own output is never translated.

pub mod app_faults;
pub mod application;
pub mod diagnosis;
pub mod hints;
pub mod machine;
mod macros;
pub mod repair;
pub mod rules;
pub mod stress;

use macros::{faults, proposals};
use orrery_lang::{Lang, Message, Texts, texts};
