//! View models: what the page shows of a cluster, as language-neutral data, and its layout.
//!
//! `orrery_presenter` fills these values, `orrery_i18n` words them, and the page only renders them.
//! Reading order:
//!
//! - `subject`, `story`: selectable things and events; `caption`: the sentence above the picture.
//! - `walkthrough`: the steps of a story; `beat`: what travels in one.
//! - `pod`, `node`, `object`, `owners`, `picture`: the cluster; `flight`: messages in flight.
//! - `stored`: what etcd holds, and what the last command did to it.
//! - `overview`: a large cluster, counted by node.
//! - `app`: the application. `network`: Service traffic. `raft`: etcd members.
//! - `clock`, `timebar`: time; `stream`: the Activity log; `inspector`: the Details panel.
//! - `compare`: branch comparison. `player`, `progress`: lessons with tasks.
//! - `editor`, `library`, `highlight`, `vi`: editor text; `document`: saving and opening sessions.
//! - `map`, `geometry`, `app_layout`, `float`, `layout`, `embed`: geometry.
//! - `format`, `order`: numbers, times and names.
//! - `sample`: fixture clusters for tests.
//!
//! The steps of a `walkthrough` get equal width and playback time. `map` chooses the form of the
//! control plane, and gives each pod a seat that it keeps. `stored` picks the most detailed picture
//! that fits its box, and counts what it leaves out. `pod_card` has the space that each size of a
//! pod needs, and `focus` what a lesson or a link chooses to show. `app_layout` places cards in
//! layers with orthogonal edges. It is our own code, because the small layout crates do not route
//! edges around cards.
//!
//! Invariant: no Leptos, no browser and no `Lang` here, and no arithmetic in the page.

pub mod affixes;
pub mod app;
pub mod app_layout;
pub mod beat;
pub mod caption;
pub mod citation;
pub mod clock;
#[doc(hidden)]
pub mod close_up;
pub mod compare;
pub mod course;
pub mod document;
pub mod download;
pub mod draft;
pub mod editor;
pub mod embed;
pub mod escapes;
pub mod exam;
pub mod flight;
pub mod float;
pub mod focus;
pub mod format;
pub mod geometry;
pub mod glossary;
pub mod grading;
pub mod highlight;
pub mod inspector;
pub mod interned;
pub mod layout;
pub mod library;
pub mod map;
pub mod masters;
pub mod network;
pub mod node;
pub mod object;
pub mod order;
pub mod overview;
pub mod owners;
pub mod picture;
pub mod player;
pub mod pod;
pub mod pod_card;
pub mod progress;
pub mod raft;
mod released;
pub mod review;
pub mod rollout;
pub mod sample;
pub mod source_line;
pub mod spread;
pub mod stored;
pub mod story;
pub mod stream;
pub mod subject;
pub mod timebar;
pub mod traffic;
pub mod treegrid;
pub mod tutorial;
pub mod vi;
pub mod walkthrough;

pub use orrery_lang::Bilingual;
