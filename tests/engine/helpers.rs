//! Test helpers that run a script and then keep driving its session.

use std::time::Duration;

use orrery::cluster::{Command, Session};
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
