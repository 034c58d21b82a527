//! cli-runtime: flag parsing, printers, the file system and the terminal screen shared by kubectl
//! and etcdctl.
//!
//! Models staging/src/k8s.io/cli-runtime, cobra and pflag.

pub mod files;
pub mod flags;
pub mod printers;
mod process;
pub mod record;
mod released;
pub mod results;
pub mod screen;
pub mod text;

pub use process::{Exec, Out, ProcessEvent, ProcessStep, Timer};
