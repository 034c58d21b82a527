//! A workspace hack: enables every feature that the workspace uses in its shared dependencies.
//!
//! Each engine crate has this crate as a dev-dependency. Without it, `cargo test -p CRATE` would
//! select fewer features than `cargo test` and compile its dependencies a second time. Downstream
//! users and the shipped page never build it. To compare the features, run
//! `cargo tree -f '{p} {f}'` with and without `-p`.
