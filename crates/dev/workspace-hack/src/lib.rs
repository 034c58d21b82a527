//! A workspace hack: enables every feature that the workspace uses in its shared dependencies.
//!
//! Each engine crate has this crate as a dev-dependency, and the command depends on it. Without it,
//! `cargo test -p CRATE` and `cargo run` would select fewer features than `cargo test` and compile
//! the engine a second time. A test of xtask keeps it current. To compare the features, run
//! `cargo tree -f '{p} {f}'` with and without `-p`.
