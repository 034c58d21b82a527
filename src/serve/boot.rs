//! Boots the served cluster, with its add-ons and manifests.

use std::sync::Arc;

use super::{Options, Setup};
use orrery_cluster::{Cluster, Command, Config};
use orrery_scenario::{Action, Script, user_file};
use orrery_sim::{Duration, Time};

/// The time that a cluster gets until its nodes are Ready.
const NODES_TIME: Duration = Duration::from_secs(40);
/// The time that each add-on gets to start. The next may need its custom resources.
const ADDON_TIME: Duration = Duration::from_secs(60);
/// The time that the manifests get before serving starts.
const MANIFESTS_TIME: Duration = Duration::from_secs(20);

/// Returns the script lines that declare the cluster's machines.
pub(super) fn script_header(options: &Options, setup: &Setup) -> String {
    let Options { masters, workers, .. } = options;
    let zones = if setup.zones > 0 { format!(" zones={}", setup.zones) } else { String::new() };
    format!("cluster kubeadm\nmasters {masters}\nnodes {workers} cpu=2 memory=4Gi{zones}\n")
}

/// Parses a script, or returns its first error.
pub(super) fn parse(text: &str) -> Result<Script, String> {
    let (script, errors) = Script::parse(text);
    errors.into_iter().next().map_or(Ok(script), |error| Err(error.message))
}

/// Creates a cluster that has run until `now`.
pub(super) fn boot(
    header: &str,
    options: &Options,
    addons: &[String],
    now: Time,
) -> Result<Cluster, String> {
    let age = NODES_TIME + ADDON_TIME * addons.len() as u32 + MANIFESTS_TIME;
    let start = Time::from_secs(now.as_secs().saturating_sub(age.as_secs()));
    let config = Config { seed: options.seed, start, ..parse(header)?.config };
    let mut cluster = Cluster::new(config, &mut ());
    cluster.run_until(start + NODES_TIME, u64::MAX, &mut ());
    for addon in addons {
        for step in parse(&format!("{header}addon {addon}\n"))?.steps {
            if let Action::Do(Command::Write { name, text }) = step.action {
                apply(&mut cluster, name, text);
            }
        }
        cluster.run_until(cluster.now() + ADDON_TIME, u64::MAX, &mut ());
    }
    for (name, text) in &options.manifests {
        if let Some(error) = user_file::profile_error(cluster.profiles(), name, text) {
            return Err(format!("{name}:{error}"));
        }
        apply(&mut cluster, name.clone(), text.clone());
    }
    cluster.run_until(now, u64::MAX, &mut ());
    Ok(cluster)
}

fn apply(cluster: &mut Cluster, name: String, text: String) {
    let line = format!("kubectl apply -f {name}");
    let commands = user_file::apply_commands(&name, &text, line);
    for command in [Command::Write { name, text }].into_iter().chain(commands) {
        cluster.execute(&Arc::new(command), &mut ());
    }
}
