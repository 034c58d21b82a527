//! What the page stores on the device.
//!
//! - `sessions`: the one store of the playground's, the lessons' and the exam's sessions.
//! - `database`: its tables in IndexedDB.
//! - `journal`: the writes that a closing tab leaves for another to finish.
//! - `migration`: the attempts that versions up to 0.9.2 kept in `localStorage`.
//! - `web`: `localStorage` and `sessionStorage`, for progress and settings.

mod database;
mod journal;
mod migration;
mod sessions;
pub mod web;

pub use database::StorageError;
pub use migration::EXAM;
pub use sessions::{Conflict, SessionStore, new_session, random};
pub use web::{DEVICE, TAB};
