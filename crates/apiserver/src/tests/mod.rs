//! What a client of an apiserver sees, request by request.

mod admission;
mod custom;
mod dry_run;
mod lists;
mod webhooks;
