//! Admission of `exec`, `attach` and `portforward`: policies and webhooks see their options as the
//! object of a CONNECT.
//!
//! Models ConnectResource of apiserver/pkg/endpoints/handlers/rest.go.

use super::admit_dynamic;
use crate::Apiserver;
use crate::inflight::RequestJob;
use crate::plan::{PlanError, WriteContext};
use crate::stages::Stages;
use orrery_api::{Connect, Value};
use orrery_sim::Time;

impl Apiserver {
    pub(crate) fn admit_connect(
        &self,
        job: &RequestJob,
        connect: &Connect,
        now: Time,
    ) -> Result<(), PlanError> {
        let (subresource, kind) = match connect {
            Connect::Exec(_) => ("exec", "PodExecOptions"),
            Connect::Attach(_) => ("attach", "PodAttachOptions"),
            Connect::PortForward(_) => ("portforward", "PodPortForwardOptions"),
            Connect::Log(_) | Connect::Proxy(_) => return Ok(()),
        };
        let mut ctx = WriteContext {
            now,
            rng: &|| self.rng.clone(),
            cache: &self.cache,
            received: &job.received,
            lookups: &[],
            webhook_results: &job.webhook_results,
            conflicted: false,
            dry_run: false,
            warnings: Vec::new(),
            stages: Stages::default(),
        };
        let object = || options(kind, connect);
        admit_dynamic(("CONNECT", subresource), Some(&object), None, &job.request, &mut ctx)
    }
}

/// Returns the options of a connection, without the fields that are empty.
fn options(kind: &str, connect: &Connect) -> Value {
    let mut value = Value::map([("apiVersion", "v1".into()), ("kind", kind.into())]);
    if let Connect::Exec(options) | Connect::Attach(options) = connect {
        let stdin = options.stdin;
        let stdout = options.stdout;
        let stderr = options.stderr;
        let flags =
            [("stdin", stdin), ("stdout", stdout), ("stderr", stderr), ("tty", options.tty)];
        for (name, _) in flags.into_iter().filter(|(_, is_on)| *is_on) {
            *value.entry(name) = true.into();
        }
        *value.entry("container") = options.container.clone().into();
        *value.entry("command") = options.command.iter().cloned().map(Value::Str).collect();
    }
    value.make_map().retain(|_, field| !field.is_empty());
    value
}
