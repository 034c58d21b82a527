//! Data-driven confchange tests: `simple`, `enter-joint autoleave=true` and `leave-joint`, with
//! input such as `v1 l2 r3 u4`.
//!
//! Models etcd-io/raft `confchange/datadriven_test.go`.

use std::fmt::Write as _;

use super::Runner;
use super::script::Directive;
use crate::confchange::{Changer, ConfChangeSingle};
use crate::tracker::{Config, Limits, ProgressMap};

/// The runner for confchange scripts. The configuration carries over between commands.
pub(super) struct ConfChangeRunner {
    changer: Changer,
}

impl Default for ConfChangeRunner {
    fn default() -> Self {
        Self {
            changer: Changer {
                config: Config::default(),
                progress: ProgressMap::new(),
                limits: Limits { inflight_msgs_max: 10, inflight_bytes_max: 0 },
                last_index: 0,
            },
        }
    }
}

impl Runner for ConfChangeRunner {
    fn run(&mut self, command: &Directive) -> Result<String, String> {
        let changer = self.changer.clone();
        // Each command increments the index, so the output shows when a progress was created.
        self.changer.last_index += 1;
        let changes = command.input.split_whitespace().map(str::parse);
        let changes: Vec<ConfChangeSingle> = match changes.collect() {
            Ok(changes) => changes,
            Err(error) => return Ok(error),
        };
        let auto_leave = command.args.iter().any(|arg| arg.values == ["true"]);
        let changed = match command.name.as_str() {
            "simple" => changer.simple(&changes),
            "enter-joint" => changer.enter_joint(auto_leave, &changes),
            "leave-joint" if changes.is_empty() => changer.leave_joint(),
            "leave-joint" => return Ok("this command takes no input\n".to_owned()),
            _ => return Ok("unknown command".to_owned()),
        };
        let (config, progress) = match changed {
            Ok(changed) => changed,
            Err(change_error) => return Ok(format!("{change_error}\n")),
        };
        let mut text = format!("{config}\n");
        for (id, progress) in &progress {
            writeln!(text, "{id}: {}", progress.view()).expect("writing to a String cannot fail");
        }
        (self.changer.config, self.changer.progress) = (config, progress);
        Ok(text)
    }
}
