//! kubectl, the Kubernetes command-line client, as a simulated process.
//!
//! A command line is parsed with its command's flag tables ([`command`], [`flags`]), becomes a
//! [`task`], and runs as a [`process`] that sends requests over the network and waits for the
//! responses ([`step`]). Each verb has its own module. Models kubectl/pkg/cmd and cli-runtime,
//! v1.36.
//!
//! Invariant: kubectl learns about the cluster only through the API server.

pub mod alpha;
pub mod annotate;
pub mod api_resources;
pub mod api_versions;
pub mod apply;
pub mod attach;
pub mod auth;
pub mod autoscale;
pub mod certificate;
pub mod change;
pub mod cluster_info;
pub mod command;
pub mod completion;
pub mod config;
pub mod cordon;
pub mod cp;
pub mod create;
pub mod debug;
pub mod delete;
pub mod describe;
pub mod diff;
pub mod drain;
pub mod edit;
mod env_file;
pub mod error;
pub mod events;
pub mod examples;
pub mod exec;
pub mod explain;
pub mod expose;
pub mod flags;
pub mod get;
pub mod global_options;
pub mod globals;
pub mod guest;
pub mod help;
pub mod kustomize;
pub mod label;
mod label_selector;
pub mod last_applied;
pub mod logs;
pub mod manifests;
pub mod metadata;
pub mod options;
pub mod output;
pub mod pairs;
pub mod patch;
pub mod plugin;
mod pod_choice;
pub mod port_forward;
pub mod process;
pub mod proxy;
pub mod raw;
mod rediscover;
pub mod replace;
pub mod resources;
pub mod revisions;
pub mod rollout;
pub mod rules;
pub mod run;
pub mod scale;
pub mod set;
pub mod step;
mod subjects;
mod support;
pub mod taint;
pub mod task;
mod tls;
pub mod top;
mod tty;
pub mod unsupported;
pub mod until;
pub mod url;
mod verbosity;
pub mod version;
pub mod wait;
pub mod walk;
pub mod watch;
