//! Request-level tests of the apiserver, from a client's point of view.

mod admission;
mod custom;
mod dry_run;
mod lists;
mod reconnect;
mod webhooks;
