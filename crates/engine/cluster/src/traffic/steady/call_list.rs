//! `traffic calls`: the known calls of the workloads, and whether each would connect now.
//!
//! It reads the present ConfigMaps and Secrets, while a running container keeps the variables of
//! its start. The JSON has the lists `calls`, `loopback`, `outside` and `skipped`. An entry of
//! `calls` has `caller`, `service`, `required`, `source`, `connects` and any `error`.

use crate::traffic::{CallError, DataPlane};
use orrery_api::Value;
use orrery_app::{Call, Callee, Graph, Workload};
use orrery_machines::tools::text::columns;

const NOTE: &str =
    "Manifests do not name every call. Add one with the annotation orrery.sim/calls.";

struct Row<'a> {
    caller: &'a Workload,
    call: &'a Call,
    result: Result<(), CallError>,
}

impl Row<'_> {
    fn is_outside(&self) -> bool {
        matches!(self.call.callee, Callee::Outside { .. })
    }

    /// Returns the list of the JSON output that it belongs to.
    fn list(&self) -> &'static str {
        match self.call.callee {
            _ if self.call.is_skipped => "skipped",
            Callee::Service(_) | Callee::Missing { .. } => "calls",
            Callee::Loopback => "loopback",
            Callee::Outside { .. } => "outside",
        }
    }

    fn to_value(&self) -> Value {
        let Self { caller, call, result } = self;
        let mut value = Value::map([
            ("namespace", caller.id.key.namespace().into()),
            ("caller", caller.id.key.name().into()),
            ("kind", caller.id.resource.info().kind.into()),
            ("container", call.container.clone().into()),
            ("address", call.label().into()),
            ("required", call.is_required.into()),
            ("assumed", call.is_assumed().into()),
            ("source", call.source.to_string().into()),
        ]);
        match &call.callee {
            Callee::Service(service) => {
                *value.entry("service") = service.name().into();
                *value.entry("serviceNamespace") = service.namespace().into();
            }
            Callee::Missing { .. } => {
                let name = call.host.split('.').next().filter(|_| !call.is_secret());
                *value.entry("service") = name.unwrap_or_default().into();
            }
            Callee::Loopback | Callee::Outside { .. } => {}
        }
        if !self.is_outside() {
            *value.entry("connects") = result.is_ok().into();
        }
        if let Err(error) = result {
            *value.entry("error") = error.to_string().into();
        }
        if let Some(service) = call.near_miss() {
            *value.entry("nearMiss") = service.name().into();
        }
        value
    }

    fn cells(&self) -> [String; 6] {
        let Self { caller, call, result } = self;
        let mut connects = match result {
            _ if self.is_outside() => "taken to work: it matches no Service".to_owned(),
            _ if call.is_skipped => "not made: it is optional, and matches no Service".to_owned(),
            Ok(()) => "yes".to_owned(),
            Err(error) => format!("no: {error}"),
        };
        if let Some(service) = call.near_miss() {
            connects += &format!("; did you mean {}.{}?", service.name(), service.namespace());
        }
        let assumed = if call.is_assumed() { "assumed from " } else { "" };
        [
            caller.id.key.namespace().to_owned(),
            caller.id.key.name().to_owned(),
            call.label(),
            if call.is_required { "yes" } else { "no" }.to_owned(),
            format!("{assumed}{}", call.source),
            connects,
        ]
    }
}

impl DataPlane<'_> {
    /// Lists the calls of one namespace, or of all.
    pub(super) fn list_calls(&mut self, namespace: Option<&str>, is_json: bool) -> String {
        let is_listed = |name: &str| namespace.is_none_or(|wanted| wanted == name);
        let graph = Graph::of(&self.view().app_sources(), &is_listed);
        let mut rows = Vec::new();
        // The control plane's components are simulated in full, so nothing is assumed of them.
        let is_component = |it: &Workload| {
            it.id.key.namespace() == "kube-system" && it.meta.label("tier") == Some("control-plane")
        };
        let callers = graph.workloads.iter().filter(|it| is_listed(it.id.key.namespace()));
        for caller in callers.filter(|it| !is_component(it)) {
            let results = caller.calls.iter().zip(self.test_calls(caller));
            rows.extend(results.map(|(call, result)| Row { caller, call, result }));
        }
        if is_json {
            let list = |name: &'static str| {
                (name, rows.iter().filter(|row| row.list() == name).map(Row::to_value).collect())
            };
            let value = Value::map(["calls", "loopback", "outside", "skipped"].map(list));
            return value.to_json_pretty().trim_end().to_owned() + "\n";
        }
        if rows.is_empty() {
            let place = namespace.map(|name| format!(" in namespace {name}")).unwrap_or_default();
            return format!("No calls are known{place}.\n{NOTE}\n");
        }
        let head = ["NAMESPACE", "CALLER", "CALLS", "REQUIRED", "SOURCE", "CONNECTS"];
        let lines = [head.map(str::to_owned)].into_iter().chain(rows.iter().map(Row::cells));
        let first = usize::from(namespace.is_some());
        let lines: Vec<Vec<String>> = lines.map(|cells| cells[first..].to_vec()).collect();
        format!("{}\n{NOTE}\n", columns(&lines, 0))
    }
}
