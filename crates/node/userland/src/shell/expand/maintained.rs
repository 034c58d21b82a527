//! The variables that bash maintains itself. Each gets its value when it is read.

use super::{ExpandError, Expander, Result};
use crate::shell::{Shell, Var};
use orrery_sim::{Time, declined};

impl Shell {
    /// Lets `SECONDS` count from its present value, in a new shell or after an assignment.
    pub(crate) fn start_clock(&mut self, now: Time) {
        if self.clock_start.is_none() {
            let assigned = self.vars.get("SECONDS").and_then(|it| it.text.parse().ok());
            self.clock_start = Some((now, assigned.unwrap_or(0)));
        }
    }
}

impl Expander<'_> {
    /// Brings a variable up to date, or fails if this shell cannot.
    pub(super) fn maintain(&mut self, name: &str) -> Result<()> {
        if !self.shell.dialect.is_bash() {
            return Ok(());
        }
        let value = match name {
            "PIPESTATUS" => return Err(ExpandError::Fail(declined!("{name} is not simulated"))),
            "SECONDS" | "EPOCHSECONDS" => {
                // No round of a loop that reads the clock repeats another.
                self.shell.clock_reads = self.shell.clock_reads.wrapping_add(1);
                let (start, assigned) = self.shell.clock_start.unwrap_or((self.now, 0));
                match name {
                    "SECONDS" => assigned.saturating_add_unsigned(self.now.since(start).as_secs()),
                    _ => self.now.as_secs().cast_signed(),
                }
                .to_string()
            }
            "BASHPID" => self.shell.pid_of(self.shell.id).to_string(),
            _ if self.shell.vars.contains_key(name) => return Ok(()),
            "BASH_VERSION" => "5.2.15(1)-release".to_owned(),
            "EUID" | "UID" => self.env.uid.to_string(),
            "HOSTNAME" => self.env.hostname.to_string(),
            "OSTYPE" => "linux-gnu".to_owned(),
            _ => return Ok(()),
        };
        self.shell.vars.insert(name.into(), Var::from(value.as_str()));
        Ok(())
    }
}
