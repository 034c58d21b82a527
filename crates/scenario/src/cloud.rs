//! The `cloud …` directive: the initial instances of a cloud, and operations on it.
//!
//! Every form except `cloud have` and `cloud none` runs the terminal's `cloud` command. A script
//! that uses the directive runs in a cloud.

use std::time::Duration;

use super::setup::Setup;
use super::words::Words;
use super::{Action, Problem};
use orrery_bundle::escape;
use orrery_cluster::Ground;

/// Parses the arguments of `cloud`. Returns `None` if the line is to be run as a command; otherwise
/// it is cluster setup, and these actions complete it.
pub fn read(
    words: &mut Words<'_>,
    setup: &mut Setup,
    has_acted: bool,
) -> Result<Option<Vec<Action>>, Problem> {
    let what = words.need("a subcommand, such as `have node-1 node-2`,")?;
    if setup.config.ground == Ground::Own {
        setup.config.ground = Ground::Managed;
    }
    match what.text {
        "have" | "none" if has_acted => Err(what.problem("setup must precede actions")),
        "have" | "none" => {
            let names = std::iter::from_fn(|| words.next().map(|word| escape::plain(word.text)));
            setup.rent_only(names.collect());
            if what.text == "none" {
                setup.config.ground = Ground::Cloud;
            }
            // The route controller runs every ten seconds.
            Ok(Some(vec![Action::Wait(Duration::from_secs(10))]))
        }
        "add" | "unmanaged" | "stranger" => {
            setup.keep_spare(escape::plain(words.need("the name of the machine")?.text));
            Ok(None)
        }
        _ => Ok(None),
    }
}
