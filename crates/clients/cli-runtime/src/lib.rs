//! cli-runtime: flag parsing, printers, the file system and the terminal screen shared by kubectl
//! and etcdctl.
//!
//! Models staging/src/k8s.io/cli-runtime, cobra and pflag.
//!
//! The `printers` only format: the apiserver chooses the columns of `kubectl get`.
//!
//! `capture` has the exact output of a command.
//!
//! `results` has what a command did. kubectl derives its part from its requests and their responses
//! (`process::recorder`). A refusal made with `declined!` is a `Printout`, whose cause survives
//! the program's own error handling. The process that prints it notifies its `World`. A container's
//! log and exec output keep that as a `Decline`, and the kubelet sends the stream's next chunk to
//! kubectl as `Declining`. A stand-in for an HTTP response is `declined()`.

pub mod capture;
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
