//! Session documents: a saved session must reopen to the same state.

use orrery::cluster::{Command, Config, Machine, Style};
use orrery::scenario::{self, OpenPosition, Workspace};

use crate::sessions::{SessionOp, check_random_sessions, check_round_trip, open, run_session};

#[test]
fn random_sessions_round_trip() {
    check_random_sessions(24);
}

#[test]
fn sessions_round_trip_for_every_cluster_kind() {
    let typed = |line: &str| SessionOp::Execute(Command::Type { line: line.to_owned() });
    let ops = [
        typed("kubectl create deployment web --image=nginx --replicas=3"),
        SessionOp::Play(3_000_000),
        SessionOp::Seek(9_000_000),
        typed("kubectl get pods"),
        SessionOp::Play(500_000),
        SessionOp::StepBack(3),
    ];
    let worker = Machine { labels: vec![("gpu".into(), "a b".into())], ..Machine::new("big") };
    let imported = Config { workers: vec![worker], ..Config::bare(3, 0) };
    let kubelets =
        Config { workers: vec![Machine::new("a")], ..Config::new(1, 1, Style::BareControlPlane) };
    for config in [Config::teaching(7), Config::etcd(1, 3, 2), imported, kubelets] {
        check_round_trip(&run_session(config, &ops));
    }
}

#[test]
fn moments_fall_back_to_time_when_event_counts_differ() {
    let typed = |line: &str| SessionOp::Execute(Command::Type { line: line.to_owned() });
    let ops = [
        typed("kubectl create deployment web --image=nginx --replicas=3"),
        SessionOp::Play(3_000_000),
        typed("kubectl get pods"),
        SessionOp::Seek(9_000_000),
        typed("kubectl get nodes"),
        SessionOp::Play(2_000_000),
    ];
    let session = run_session(Config::teaching(7), &ops);
    let text = scenario::write(&session, &Workspace::default(), OpenPosition::Here);
    let map_counts = |count: fn(u64) -> String| {
        let mut parts = text.split('#');
        let mut out = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let end = part.find(|c: char| !c.is_ascii_digit()).unwrap_or(part.len());
            let (events, rest) = part.split_at(end);
            let events = events.parse().map_or_else(|_| "#".to_owned(), count);
            out.extend([events.as_str(), rest]);
        }
        out
    };
    for other in [map_counts(|_| String::new()), map_counts(|events| format!("#{}", events + 5000))]
    {
        let opened = open(&other);
        assert_eq!(opened.cluster().moment(), session.cluster().moment(), "{other}");
        assert_eq!(opened.cluster().record_hash(), session.cluster().record_hash());
        assert_eq!(opened.head(), session.head());
    }
    // The saved event counts are now too low, so the commands that follow them run earlier.
    let opened = open(&map_counts(|events| format!("#{}", events * 9 / 10)));
    assert!(opened.cluster().now() <= session.cluster().now());
    assert_eq!(opened.done().len(), session.done().len());
    assert!(opened.is_at_head());
}

#[test]
fn new_keywords_mean_the_same_as_the_old_ones() {
    let script = "nodes 2\nnode extra rented=no\nbegan 5s\nworsen node-1 node-2 loss=10%\n\
                  mend node-1 node-2 anyway\nmend all\ntold 0 6s First\naside <<EOF\nwait 1s\nEOF\n\
                  words en <<EOF\n# Title\n\n## First\n\nText.\nEOF\n";
    let aliases = [
        ("rented", "provisioned"),
        ("began", "started"),
        ("worsen", "degrade"),
        ("mend", "heal"),
        ("anyway", "optional"),
        ("told", "beat-at"),
        ("aside", "stash"),
        ("words", "text"),
    ];
    let parse = |text: &str| {
        let (script, errors) = orrery::scenario::Script::parse(text);
        assert_eq!(errors, [], "{text}");
        let actions: Vec<_> = script.steps.iter().map(|step| &step.action).collect();
        format!("{:?}", (&script.config, actions, &script.beats, &script.desk))
    };
    for (old, new) in aliases {
        assert_eq!(parse(&script.replace(old, new)), parse(script), "{new}");
    }
}

#[test]
fn sessions_are_written_with_the_current_keywords() {
    let old = "nodes 2\nnode extra rented=no\nbegan 1767603000s\n\
               worsen node-1 node-2 loss=10%\nwait 1s\n\
               mend node-1 node-2\nmend node-1 nowhere anyway\nmend all\nwait 1s\n";
    let session = super::helpers::run_script(old);
    let (script, _) =
        orrery::scenario::Script::parse("told 0 6s First\naside <<EOF\nwait 1s\nEOF\n");
    let workspace = orrery::scenario::Workspace { beats: script.beats, ..script.desk };
    let saved = orrery::scenario::write(&session, &workspace, orrery::scenario::OpenPosition::Here);
    let words: Vec<&str> = saved.split([' ', '\n', '=']).collect();
    for new in ["provisioned", "started", "degrade", "heal", "optional", "beat-at", "stash"] {
        assert!(words.contains(&new), "{new} is not in\n{saved}");
    }
    for old in ["rented", "began", "worsen", "mend", "anyway", "told", "aside"] {
        assert!(!words.contains(&old), "{old} is in\n{saved}");
    }
    let opened = super::helpers::run_script(&saved);
    assert_eq!(opened.cluster().record_hash(), session.cluster().record_hash());
}
