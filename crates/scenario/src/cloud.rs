//! `cloud …`: what a cloud has when a script begins, and what is done to it.
//!
//! All but `cloud have` and `cloud none` are lines of the terminal's command `cloud`. A script that
//! speaks of a cloud is played in one.

use std::time::Duration;

use super::setup::Setup;
use super::words::Words;
use super::{Action, Problem};
use orrery_bundle::escape;
use orrery_cluster::Ground;

/// Reads what follows `cloud`. `None` says that the line is typed as it stands; otherwise it
/// describes the cluster, which needs these steps to be so.
pub fn read(
    words: &mut Words<'_>,
    setup: &mut Setup,
    has_acted: bool,
) -> Result<Option<Vec<Action>>, Problem> {
    let what = words.need("what the cloud has or does, such as: have node-1 node-2")?;
    if setup.config.ground == Ground::Own {
        setup.config.ground = Ground::Managed;
    }
    match what.text {
        "have" | "none" if has_acted => Err(what.problem("the cluster is there already")),
        "have" | "none" => {
            let names = std::iter::from_fn(|| words.next().map(|word| escape::plain(word.text)));
            setup.rent_only(names.collect());
            if what.text == "none" {
                setup.config.ground = Ground::Cloud;
            }
            // Routes are made every ten seconds.
            Ok(Some(vec![Action::Wait(Duration::from_secs(10))]))
        }
        "add" | "unmanaged" | "stranger" => {
            setup.keep_spare(escape::plain(words.need("the name of the machine")?.text));
            Ok(None)
        }
        _ => Ok(None),
    }
}
