//! Generators of random sessions, and the check that a saved document reopens to the same record at
//! the same moment.

use std::sync::Arc;
use std::time::Duration;

use orrery::api::{Clock, HttpRequest};
use orrery::cluster::{
    Command, Component, Config, Limit, MemberAction, MessageAction, Session, StepSize, Tuning,
};
use orrery::scenario::{self, LessonStep, OpenPosition, Script, ScriptRunner, Workspace, link};
use proptest::prelude::*;
use proptest::test_runner::{Config as Cases, RngAlgorithm, TestRng, TestRunner};

/// A user operation on a session. Times are in microseconds.
#[derive(Clone, Debug)]
pub(crate) enum SessionOp {
    Execute(Command),
    Play(u64),
    Step(u8),
    StepBack(u8),
    Seek(u64),
    SwitchBranch(usize),
}

/// Generates strings that need escaping in a document.
fn awkward_text() -> impl Strategy<Value = String> {
    let parts =
        ["a", "kind: Pod", " ", "\n", "\r\n", "\0", "EOF", "%", "%0A", "한", "\t", "#", ","];
    let parts = proptest::collection::vec(proptest::sample::select(parts.to_vec()), 0..6);
    parts.prop_map(|parts| parts.concat())
}

fn host() -> impl Strategy<Value = String> {
    let names = ["master-1", "master-2", "master-3", "node-1", "node-2", "nobody"];
    proptest::sample::select(names.to_vec()).prop_map(str::to_owned)
}

fn typed() -> impl Strategy<Value = String> {
    let lines = [
        "kubectl create deployment web --image=nginx --replicas=3",
        "kubectl scale deployment web --replicas=1",
        "kubectl get pods -w",
        "sleep 3; echo done > a.txt",
        "kubectl delete pod --all --wait=false",
    ];
    prop_oneof![proptest::sample::select(lines.to_vec()).prop_map(str::to_owned), awkward_text()]
}

fn component() -> impl Strategy<Value = Component> {
    let node = orrery::cluster::Topology::new(&Config::teaching(1)).host("node-1").unwrap();
    let all = vec![
        Component::Etcd(1),
        Component::Apiserver(0),
        Component::Scheduler(2),
        Component::ControllerManager(1),
        Component::Kubelet(node),
        Component::Terminal,
    ];
    proptest::sample::select(all)
}

fn request() -> impl Strategy<Value = Command> {
    (awkward_text(), awkward_text(), awkward_text(), any::<(u8, u32)>()).prop_map(
        |(path, value, body, n)| {
            let line = n.0.into();
            let number = n.1;
            let request = HttpRequest {
                headers: vec![("accept".into(), value.as_str().into())],
                clock: Clock::of((i64::from(n.1) - 5, n.0.into())),
                ..HttpRequest::post(&format!("/{path}?x={value}"), body)
            };
            Command::Http { line, number, user: value, request: Arc::new(request) }
        },
    )
}

fn command() -> impl Strategy<Value = Command> {
    let member = prop_oneof![
        Just(MemberAction::Pause),
        Just(MemberAction::Crash),
        Just(MemberAction::FullDisk { is_full: true }),
        (0..9_000_000_u64).prop_map(|micros| MemberAction::SlowDisk { micros }),
    ];
    let message = prop_oneof![
        Just(MessageAction::Hold),
        (0..9_000_000_u64).prop_map(|micros| MessageAction::Delay { micros }),
    ];
    let tuning = (1..400_u32, any::<bool>()).prop_map(|(heartbeat_ms, pre_vote)| Command::Tune {
        tuning: Tuning { heartbeat_ms, pre_vote, ..Tuning::default() },
    });
    let simple = proptest::sample::select(vec![
        Command::Interrupt,
        Command::MendAll,
        Command::Timers { aligned: true },
        Command::HangUp { line: 3 },
    ]);
    let groups = proptest::collection::vec(proptest::collection::vec(host(), 0..3), 0..3);
    prop_oneof![
        6 => typed().prop_map(|line| Command::Type { line }),
        3 => (awkward_text(), awkward_text())
            .prop_map(|(name, text)| Command::Write { name, text }),
        1 => (awkward_text(), awkward_text())
            .prop_map(|(url, text)| Command::Download { url, outcome: Ok(text) }),
        4 => simple,
        1 => host().prop_map(|host| Command::PowerOff { host }),
        1 => host().prop_map(|host| Command::PowerOn { host }),
        1 => component().prop_map(|component| Command::Stop { component }),
        1 => component().prop_map(|component| Command::Start { component }),
        1 => (host(), host()).prop_map(|(a, b)| Command::Cut { a, b }),
        1 => (host(), host()).prop_map(|(from, to)| Command::CutOneWay { from, to }),
        1 => (host(), host(), 0..1_000_000_u32, 0..999_999_u64).prop_map(|(a, b, loss, micros)| {
            let delay_micros = micros;
            let jitter_micros = micros / 3;
            Command::Worsen { a, b, loss_per_million: loss, delay_micros, jitter_micros }
        }),
        1 => groups.prop_map(|groups| Command::Partition { groups }),
        1 => (host(), member).prop_map(|(host, action)| Command::Member { host, deed: action }),
        1 => (0..9000_u64, message)
            .prop_map(|(number, action)| Command::Message { number, deed: action }),
        1 => tuning,
        1 => (awkward_text(), any::<i32>())
            .prop_map(|(prefix, code)| Command::Finish { prefix, code }),
        1 => awkward_text().prop_map(|directory| Command::Restore { directory }),
        2 => request(),
        1 => awkward_text().prop_map(|text| Command::Input { line: 1, number: 2, text }),
    ]
}

fn op() -> impl Strategy<Value = SessionOp> {
    prop_oneof![
        6 => command().prop_map(SessionOp::Execute),
        4 => (0..4_000_000_u64).prop_map(SessionOp::Play),
        2 => (0..9_u8).prop_map(SessionOp::Step),
        1 => (0..9_u8).prop_map(SessionOp::StepBack),
        2 => (0..30_000_000_u64).prop_map(SessionOp::Seek),
        1 => (0..4_usize).prop_map(SessionOp::SwitchBranch),
    ]
}

/// Applies `ops` to a cluster that has been running for 8 s.
pub(crate) fn run_session(config: Config, ops: &[SessionOp]) -> Session {
    let mut session = Session::new(config);
    let start = session.cluster().now();
    session.play(start + Duration::from_secs(8), u64::MAX);
    for op in ops {
        let now = session.cluster().now();
        match op {
            SessionOp::Execute(command) => session.execute(command.clone()),
            SessionOp::Play(micros) => {
                _ = session.play(now + Duration::from_micros(*micros), u64::MAX)
            }
            SessionOp::Step(steps) => {
                let limit = Limit { events: 1, time: Duration::from_secs(60) };
                (0..*steps).for_each(|_| _ = session.step(StepSize::Message, limit));
            }
            SessionOp::StepBack(steps) => {
                (0..*steps).for_each(|_| _ = session.step_back(StepSize::Message));
            }
            SessionOp::Seek(micros) => session.seek(start + Duration::from_micros(*micros)),
            SessionOp::SwitchBranch(branch) => session.switch(branch % session.branches().len()),
        }
        session.settle();
    }
    session
}

/// Opens a document incrementally, 100 events at a time, like the page.
pub(crate) fn open(text: &str) -> Session {
    let (script, problems) = Script::parse(text);
    assert_eq!(problems, [], "{text}");
    let mut runner = ScriptRunner::switched_on(&script);
    for step in &script.steps {
        while !runner.begin(step) {
            while !runner.go_on(100) {}
        }
        while !runner.go_on(100) {}
    }
    while runner.catch_up() {
        while !runner.go_on(100) {}
    }
    runner.into_session()
}

/// Asserts that `session` survives a round trip through a document and a link. Returns the link.
pub(crate) fn check_round_trip(session: &Session) -> String {
    let mut lesson = LessonStep::new("What is told");
    lesson.push_line("and why");
    lesson.at = Some((0, session.branches()[0].head()));
    let workspace = Workspace {
        drafts: vec![("a b.yaml".into(), Some("kind: Pod".into())), ("c".into(), None)],
        typing: "kubectl get ".into(),
        selected: "pod/default/web".into(),
        aside: "cluster teaching\nfile a <<EOF\nEOF\n".into(),
        titles: ["A".to_owned(), "나".to_owned()],
        beats: vec![lesson],
        ..Workspace::default()
    };
    let text = scenario::write(session, &workspace, OpenPosition::Here);
    let read = link::read(&link::write(&text)).unwrap();
    assert_eq!(read.text, text);
    let script = Script::parse(&text).0;
    assert_eq!((&script.titles, &script.beats), (&workspace.titles, &workspace.beats));
    let parsed = Workspace { titles: script.titles, beats: script.beats, ..script.desk };
    assert_eq!(parsed, workspace);
    let opened = open(&text);
    let original = session.cluster();
    let reopened = opened.cluster();
    assert_eq!(reopened.moment(), original.moment(), "{text}");
    assert_eq!(reopened.record_hash(), original.record_hash(), "{text}");
    assert_eq!(reopened.state_hash(), original.state_hash(), "{text}");
    assert_eq!(scenario::write(&opened, &workspace, OpenPosition::Here), text);
    link::write(&text)
}

/// Round-trips `cases` deterministically generated sessions and checks their cases for the
/// WebAssembly engine.
pub(crate) fn check_random_sessions(cases: u32) {
    let cases = Cases { cases, failure_persistence: None, ..Cases::default() };
    let rng = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let number = std::cell::Cell::new(0);
    let outcome =
        TestRunner::new_with_rng(cases, rng).run(&proptest::collection::vec(op(), 0..14), |ops| {
            let session = run_session(Config { masters: 3, ..Config::bare(7, 2) }, &ops);
            let name = format!("session-{}", number.replace(number.get() + 1));
            crate::wasm_cases::check(&name, &session, &check_round_trip(&session));
            Ok(())
        });
    outcome.unwrap();
}
