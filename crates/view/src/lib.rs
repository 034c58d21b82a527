//! View models: everything the page shows, computed and tested without a browser.
//!
//! The page only renders these values. An engine fills them through [`host::Host`], which takes
//! [`intent::Intent`]s and returns [`host::Change`]s; nothing else crosses that boundary. Reading
//! order:
//!
//! - `subject`, `story`: selectable things and events, as language-neutral data; `i18n` renders
//!   them in Korean and English; `walkthrough`: lessons and command traces.
//! - `pod`, `node`, `object`, `owners`, `picture`: the cluster; `flight`: messages in flight.
//! - `overview`: a large cluster, counted by node.
//! - `network`: Service traffic. `raft`: etcd members. `panel`: machines, logs, usage, the cloud.
//! - `clock`, `lanes`, `pace`: time; `stream`: the Activity log; `inspector`: the Details panel.
//! - `compare`: branch comparison.
//! - `console`, `editor`, `library`, `highlight`: terminal and editor text; `document`: saving and
//!   opening sessions; `actions`, `keys`: menus and keyboard shortcuts.
//! - `stage`, `float`: geometry. `announce`: screen reader output. `format`, `order`: numbers,
//!   times and names.
//! - `remote`: the protocol to the engine's module. `relay`: the queue used while that downloads.
//!   `worker`: the engine in a Web Worker.
//! - `share`, `embed`, `drawing`: links, embeds and standalone SVG images.
//! - `sample`: fixture clusters for tests.
//!
//! Invariant: no Leptos and no browser here, and no arithmetic in the page.

pub mod actions;
pub mod announce;
pub mod clock;
pub mod compare;
pub mod console;
pub mod document;
pub mod download;
pub mod drawing;
pub mod editor;
pub mod embed;
pub mod flight;
pub mod float;
pub mod format;
pub mod highlight;
pub mod host;
pub mod i18n;
pub mod inspector;
pub mod intent;
mod interned;
pub mod keys;
pub mod lanes;
pub mod layout;
pub mod library;
pub mod network;
pub mod node;
pub mod object;
pub mod order;
pub mod overview;
pub mod owners;
pub mod pace;
pub mod panel;
pub mod picture;
pub mod player;
pub mod pod;
pub mod progress;
pub mod raft;
pub mod relay;
pub mod remote;
#[cfg(test)]
mod sample;
pub mod share;
pub mod stage;
pub mod story;
pub mod stream;
pub mod subject;
pub mod treegrid;
pub mod vi;
pub mod walkthrough;
pub mod worker;
