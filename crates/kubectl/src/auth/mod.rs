//! `kubectl auth`: what someone may do, and who someone is.
//!
//! Models kubectl/pkg/cmd/auth. One file a command.

pub mod can_i;
pub mod reconcile;
pub mod whoami;

use super::script::Env;
use orrery_api::List;
use orrery_api::rpc::Subject;

/// Who asks, as the flags say.
fn subject(env: &Env) -> Subject {
    if let Some(subject) = &env.globals.acts_as {
        return subject.clone();
    }
    let groups: List<_> = env.globals.groups.clone().into();
    Subject { user: env.globals.user.clone(), groups }
}
