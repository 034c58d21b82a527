//! cli-runtime: the flag parser, printers, files and screen that kubectl and etcdctl share.
//!
//! Models staging/src/k8s.io/cli-runtime, cobra and pflag.

pub mod files;
pub mod flags;
pub mod printers;
mod process;
pub mod record;
pub mod screen;
pub mod text;

pub use process::{Event, Exec, Message, Out, Saved, Step, Timer};
