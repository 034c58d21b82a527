//! Port checks by redirection to `/dev/tcp/HOST/PORT`.
//!
//! Models bash. Departure: the connection carries no data, so it behaves like `/dev/null`.

use std::sync::Arc;

use super::ast::{Node, Part, Redirect};
use super::expand::{ExpandError, Expander, RedirectTarget};
use orrery_sim::{declined, wrap};

/// The program that a world runs as `nc HOST PORT`, whether or not `nc` is installed.
pub const DEV_TCP: &str = "/dev/tcp/";

/// The reasons that bash gives, by the words in the output of `nc`.
const REASONS: [(&str, &str); 3] = [
    (": Connection refused", "Connection refused"),
    (": timed out", "Connection timed out"),
    (": bad address", "Name or service not known"),
];

impl Expander<'_> {
    /// Connects if `target` names a TCP port, and returns the redirection that replaces it.
    pub(super) fn check_port(
        &mut self,
        mut target: RedirectTarget,
    ) -> Result<RedirectTarget, ExpandError> {
        use RedirectTarget::{Both, From, To};
        let (To(_, path, _) | Both(path, _) | From(path)) = &mut target else { return Ok(target) };
        let address = path.strip_prefix(DEV_TCP).filter(|_| self.shell.dialect.is_bash());
        let Some((host, port)) = address.and_then(|it| it.split_once('/')) else {
            return Ok(target);
        };
        let words = [DEV_TCP, host, port].map(|text| vec![Part::Quoted(text.into())]).to_vec();
        let connect = Node::Simple(words, vec![Redirect::Duplicate(2, 1)], self.shell.line);
        let output = self.output(&Arc::new(connect))?;
        if output.ends_with(") open\n") {
            "/dev/null".clone_into(path);
            return Ok(target);
        }
        let reason = REASONS.iter().find(|(words, _)| output.contains(words));
        let reason = reason.map_or(declined!("not simulated"), |(_, reason)| (*reason).into());
        Ok(RedirectTarget::Failed(wrap!(reason, "{path}: {reason}")))
    }
}
