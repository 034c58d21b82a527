//! A workspace hack: turns on every feature that the workspace uses of its shared dependencies.
//!
//! Each engine crate has this one as a dev-dependency. Without it, `cargo test -p CRATE` would
//! select fewer features than `cargo test` and compile the crates below it a second time.
//! Downstream users and the shipped page never build it. To compare the features, run
//! `cargo tree -f '{p} {f}'` with and without `-p`.
