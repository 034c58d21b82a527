//! `kubectl auth`: inspects permissions and identity, and reconciles RBAC objects.
//!
//! Models kubectl/pkg/cmd/auth. Each subcommand has its own file.

pub mod can_i;
pub mod reconcile;
pub mod whoami;

use super::step::CommandEnv;
use orrery_api::List;
use orrery_api::rpc::Subject;

/// Returns the effective user: the impersonated one with `--as`, otherwise the authenticated one.
fn subject(env: &CommandEnv) -> Subject {
    if let Some(subject) = &env.globals.impersonate {
        return subject.clone();
    }
    let groups: List<_> = env.globals.groups.clone().into();
    Subject { user: env.globals.user.clone(), groups }
}
