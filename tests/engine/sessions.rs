//! Generators of random sessions, and the check that a saved document reopens to the same record at
//! the same moment.

use std::sync::Arc;
use std::time::Duration;

use orrery::api::{Clock, HttpRequest};
use orrery::cluster::{
    Command, Component, Config, Grain, Limit, MemberDeed, MessageDeed, Session, Tuning,
};
use orrery::scenario::{self, Beat, Desk, Place, Runner, Script, link};
use proptest::prelude::*;
use proptest::test_runner::{Config as Cases, RngAlgorithm, TestRng, TestRunner};

/// A user operation on a session. Times are in microseconds.
#[derive(Clone, Debug)]
pub enum Deed {
    Does(Command),
    Plays(u64),
    Steps(u8),
    Back(u8),
    Seeks(u64),
    Switches(usize),
}

/// Generates strings that need escaping in a document.
fn odd_text() -> impl Strategy<Value = String> {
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
    prop_oneof![proptest::sample::select(lines.to_vec()).prop_map(str::to_owned), odd_text()]
}

fn component() -> impl Strategy<Value = Component> {
    let node = orrery::cluster::Places::new(&Config::teaching(1)).host("node-1").unwrap();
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
    (odd_text(), odd_text(), odd_text(), any::<(u8, u32)>()).prop_map(|(path, value, body, n)| {
        let (line, number) = (n.0.into(), n.1);
        let request = HttpRequest {
            headers: vec![("accept".into(), value.as_str().into())],
            clock: Clock::of((i64::from(n.1) - 5, n.0.into())),
            ..HttpRequest::post(&format!("/{path}?x={value}"), body)
        };
        Command::Http { line, number, user: value, request: Arc::new(request) }
    })
}

fn command() -> impl Strategy<Value = Command> {
    let member = prop_oneof![
        Just(MemberDeed::Pause),
        Just(MemberDeed::Crash),
        Just(MemberDeed::FullDisk { is_full: true }),
        (0..9_000_000_u64).prop_map(|micros| MemberDeed::SlowDisk { micros }),
    ];
    let message = prop_oneof![
        Just(MessageDeed::Hold),
        (0..9_000_000_u64).prop_map(|micros| MessageDeed::Delay { micros }),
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
        3 => (odd_text(), odd_text()).prop_map(|(name, text)| Command::Write { name, text }),
        4 => simple,
        1 => host().prop_map(|host| Command::PowerOff { host }),
        1 => host().prop_map(|host| Command::PowerOn { host }),
        1 => component().prop_map(|component| Command::Stop { component }),
        1 => component().prop_map(|component| Command::Start { component }),
        1 => (host(), host()).prop_map(|(a, b)| Command::Cut { a, b }),
        1 => (host(), host()).prop_map(|(from, to)| Command::CutOneWay { from, to }),
        1 => (host(), host(), 0..1_000_000_u32, 0..999_999_u64).prop_map(|(a, b, loss, micros)| {
            let (delay_micros, jitter_micros) = (micros, micros / 3);
            Command::Worsen { a, b, loss_per_million: loss, delay_micros, jitter_micros }
        }),
        1 => groups.prop_map(|groups| Command::Partition { groups }),
        1 => (host(), member).prop_map(|(host, deed)| Command::Member { host, deed }),
        1 => (0..9000_u64, message).prop_map(|(number, deed)| Command::Message { number, deed }),
        1 => tuning,
        1 => (odd_text(), any::<i32>()).prop_map(|(prefix, code)| Command::Finish { prefix, code }),
        1 => odd_text().prop_map(|directory| Command::Restore { directory }),
        2 => request(),
        1 => odd_text().prop_map(|text| Command::Input { line: 1, number: 2, text }),
    ]
}

fn deed() -> impl Strategy<Value = Deed> {
    prop_oneof![
        6 => command().prop_map(Deed::Does),
        4 => (0..4_000_000_u64).prop_map(Deed::Plays),
        2 => (0..9_u8).prop_map(Deed::Steps),
        1 => (0..9_u8).prop_map(Deed::Back),
        2 => (0..30_000_000_u64).prop_map(Deed::Seeks),
        1 => (0..4_usize).prop_map(Deed::Switches),
    ]
}

/// Applies `ops` to a cluster that has been running for 8 s.
pub fn live(config: Config, deeds: &[Deed]) -> Session {
    let mut session = Session::new(config);
    let start = session.cluster().now();
    session.play(start + Duration::from_secs(8), u64::MAX);
    for deed in deeds {
        let now = session.cluster().now();
        match deed {
            Deed::Does(command) => session.execute(command.clone()),
            Deed::Plays(micros) => _ = session.play(now + Duration::from_micros(*micros), u64::MAX),
            Deed::Steps(steps) => {
                let limit = Limit { events: 1, time: Duration::from_secs(60) };
                (0..*steps).for_each(|_| _ = session.step(Grain::Message, limit));
            }
            Deed::Back(steps) => {
                (0..*steps).for_each(|_| _ = session.step_back(Grain::Message));
            }
            Deed::Seeks(micros) => session.seek(start + Duration::from_micros(*micros)),
            Deed::Switches(branch) => session.switch(branch % session.branches().len()),
        }
        session.settle();
    }
    session
}

/// Opens a document incrementally, 100 events at a time, like the page.
pub fn open(text: &str) -> Session {
    let (script, problems) = Script::parse(text);
    assert_eq!(problems, [], "{text}");
    let mut runner = Runner::switched_on(&script);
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
pub fn check(session: &Session) -> String {
    let mut told = Beat::new("What is told");
    told.say("and why");
    told.at = Some((0, session.branches()[0].head()));
    let desk = Desk {
        drafts: vec![("a b.yaml".into(), Some("kind: Pod".into())), ("c".into(), None)],
        typing: "kubectl get ".into(),
        selected: "pod/default/web".into(),
        aside: "cluster teaching\nfile a <<EOF\nEOF\n".into(),
        titles: ["A".to_owned(), "나".to_owned()],
        beats: vec![told],
    };
    let text = scenario::write(session, &desk, Place::Here);
    let read = link::read(&link::write(&text)).unwrap();
    assert_eq!(read.text, text);
    let script = Script::parse(&text).0;
    assert_eq!((&script.titles, &script.beats), (&desk.titles, &desk.beats));
    let told = Desk { titles: script.titles, beats: script.beats, ..script.desk };
    assert_eq!(told, desk);
    let opened = open(&text);
    let (there, here) = (session.cluster(), opened.cluster());
    assert_eq!(here.moment(), there.moment(), "{text}");
    assert_eq!(here.record_hash(), there.record_hash(), "{text}");
    assert_eq!(here.state_hash(), there.state_hash(), "{text}");
    assert_eq!(scenario::write(&opened, &desk, Place::Here), text);
    link::write(&text)
}

/// Round-trips `cases` deterministically generated sessions and stores them as cases for the
/// WebAssembly engine.
pub fn check_any(cases: u32) {
    let cases = Cases { cases, failure_persistence: None, ..Cases::default() };
    let rng = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let number = std::cell::Cell::new(0);
    let outcome = TestRunner::new_with_rng(cases, rng).run(
        &proptest::collection::vec(deed(), 0..14),
        |deeds| {
            let session = live(Config { masters: 3, ..Config::bare(7, 2) }, &deeds);
            let name = format!("session-{}", number.replace(number.get() + 1));
            crate::wasm_cases::write(&name, &session, &check(&session));
            Ok(())
        },
    );
    outcome.unwrap();
}
