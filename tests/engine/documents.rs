//! Session documents: a saved session must reopen to the same state.

use orrery::cluster::{Command, Config, Machine, Style};
use orrery::scenario::{self, Desk, Place};

use crate::sessions::{Deed, check, check_any, live, open};

#[test]
fn whatever_was_done_its_document_opens_to_the_same_record() {
    check_any(24);
}

#[test]
fn clusters_of_every_kind_open_to_the_same_record() {
    let typed = |line: &str| Deed::Does(Command::Type { line: line.to_owned() });
    let deeds = [
        typed("kubectl create deployment web --image=nginx --replicas=3"),
        Deed::Plays(3_000_000),
        Deed::Seeks(9_000_000),
        typed("kubectl get pods"),
        Deed::Plays(500_000),
        Deed::Back(3),
    ];
    let worker = Machine { labels: vec![("gpu".into(), "a b".into())], ..Machine::new("big") };
    let imported = Config { workers: vec![worker], ..Config::bare(3, 0) };
    let kubelets =
        Config { workers: vec![Machine::new("a")], ..Config::new(1, 1, Style::BareControlPlane) };
    for config in [Config::teaching(7), Config::etcd(1, 3, 2), imported, kubelets] {
        check(&live(config, &deeds));
    }
}

#[test]
fn moments_are_found_by_their_times_where_events_are_counted_otherwise() {
    let typed = |line: &str| Deed::Does(Command::Type { line: line.to_owned() });
    let deeds = [
        typed("kubectl create deployment web --image=nginx --replicas=3"),
        Deed::Plays(3_000_000),
        typed("kubectl get pods"),
        Deed::Seeks(9_000_000),
        typed("kubectl get nodes"),
        Deed::Plays(2_000_000),
    ];
    let session = live(Config::teaching(7), &deeds);
    let text = scenario::write(&session, &Desk::default(), Place::Here);
    let counted = |count: fn(u64) -> String| {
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
    for other in [counted(|_| String::new()), counted(|events| format!("#{}", events + 5000))] {
        let opened = open(&other);
        assert_eq!(opened.cluster().moment(), session.cluster().moment(), "{other}");
        assert_eq!(opened.cluster().record_hash(), session.cluster().record_hash());
        assert_eq!(opened.head(), session.head());
    }
    // The saved event counts are now too low, so the commands that follow them run earlier.
    let opened = open(&counted(|events| format!("#{}", events * 9 / 10)));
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
