//! Test helpers that run a script and then keep driving its session.

use std::time::Duration;

use orrery::cluster::{Cluster, Command, Session};
use orrery::scenario::{Script, ScriptRunner};

/// Runs a script and returns the resulting session.
pub(crate) fn run_script(text: &str) -> Session {
    let (script, problems) = Script::parse(text);
    assert_eq!(problems, []);
    let mut runner = ScriptRunner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    runner.into_session()
}

/// Advances simulated time.
pub(crate) fn advance(session: &mut Session, seconds: u64) {
    session.play(session.cluster().now() + Duration::from_secs(seconds), u64::MAX);
}

/// Runs a shell command to completion and returns its output.
pub(crate) fn run(session: &mut Session, line: &str) -> String {
    session.execute(Command::Type { line: line.to_owned() });
    while session.cluster().terminal().busy() {
        advance(session, 1);
    }
    let screen = session.cluster().terminal().screen();
    screen.output(screen.commands_end() - 1)
}

/// Leaves a cluster alone for `wait`, then checks that its rate of events is bounded.
///
/// A small healthy cluster handles about 30, 130 or 260 events a second with 1, 3 or 5 masters,
/// mostly Raft heartbeats. One key that is requeued every 5 ms adds 200.
pub(crate) fn check_at_rest(
    cluster: &mut Cluster,
    wait: Duration,
    state: &str,
) -> Result<(), String> {
    const SECONDS: u64 = 30;
    let rate_max = 70 * u64::from(cluster.topology().masters()) + 70;
    cluster.run_until(cluster.now() + wait, u64::MAX, &mut ());
    let end = cluster.now() + Duration::from_secs(SECONDS);
    let rate = cluster.run_until(end, u64::MAX, &mut ()) / SECONDS;
    if rate > rate_max {
        return Err(format!("at rest {state}: {rate} events a second, more than {rate_max}"));
    }
    Ok(())
}
