//! `virsh`, as far as it is the power switch of the cluster's machines.

use orrery_api::Str;
use orrery_machines::tools::ToolResult;
use orrery_sim::{HostId, RecordId, declined};

use crate::{AnySink, Cluster};

const USAGE: &str = "Cut a machine's power with virsh destroy NAME, and restore it with virsh \
    start NAME.";

impl Cluster {
    pub(super) fn run_virsh(
        &mut self,
        args: &[Str],
        record: RecordId,
        sink: &mut AnySink,
    ) -> ToolResult {
        let args: Vec<&str> = args.iter().map(Str::as_str).collect();
        let [verb @ ("destroy" | "start"), name] = args[..] else {
            let typed = [&["virsh"], &args[..]].concat().join(" ");
            return ToolResult::failed(2, declined!("{typed} is not simulated\n{USAGE}\n"));
        };
        let Some(host) = self.domain(name) else {
            return ToolResult::failed(1, format!("error: failed to get domain '{name}'\n\n"));
        };
        match (verb, self.is_powered(host)) {
            ("destroy", true) => {
                self.power_off(host, record, sink);
                ToolResult::stdout(format!("Domain '{name}' destroyed\n\n"))
            }
            ("destroy", false) => {
                let reason = "Requested operation is not valid: domain is not running";
                let text = format!("error: Failed to destroy domain '{name}'\nerror: {reason}\n\n");
                ToolResult::failed(1, text)
            }
            (_, true) => ToolResult::failed(1, "error: Domain is already active\n\n"),
            (_, false) => {
                self.power_on(host, record, sink);
                ToolResult::stdout(format!("Domain '{name}' started\n\n"))
            }
        }
    }

    /// Returns the master or the worker with this name.
    fn domain(&self, name: &str) -> Option<HostId> {
        let host = self.topology.host(name)?;
        (host < self.topology.balancer() && self.is_there(host)).then_some(host)
    }
}
