//! The `cloud …` directive: the initial instances of a cloud, and operations on it.
//!
//! Every form except `cloud have` and `cloud none` runs the terminal's `cloud` command. A script
//! that uses the directive runs in a cloud.

use std::time::Duration;

use super::setup::Setup;
use super::tokens::Tokens;
use super::{Action, ScriptError};
use orrery_bundle::escape;
use orrery_cluster::Ground;

/// Parses the arguments of `cloud`. Returns `None` if the line is to be run as a command; otherwise
/// it is cluster setup, and these actions complete it.
pub(crate) fn parse(
    tokens: &mut Tokens<'_>,
    setup: &mut Setup,
    has_acted: bool,
) -> Result<Option<Vec<Action>>, ScriptError> {
    let subcommand = tokens.require("a subcommand, such as `have node-1 node-2`,")?;
    if setup.config.ground == Ground::Own {
        setup.config.ground = Ground::Managed;
    }
    match subcommand.text {
        "have" | "none" if has_acted => Err(subcommand.error("setup must precede actions")),
        "have" | "none" => {
            let names =
                std::iter::from_fn(|| tokens.next().map(|token| escape::unescape(token.text)));
            setup.provision_only(names.collect());
            if subcommand.text == "none" {
                setup.config.ground = Ground::Cloud;
            }
            // The route controller runs every ten seconds.
            Ok(Some(vec![Action::Wait(Duration::from_secs(10))]))
        }
        "add" | "unmanaged" | "stranger" => {
            setup.keep_spare(escape::unescape(tokens.require("the name of the machine")?.text));
            Ok(None)
        }
        _ => Ok(None),
    }
}
