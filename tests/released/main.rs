//! API compatibility with earlier releases.
//!
//! `items` names every public item of those releases, so this test fails to compile if one is
//! removed. The tests below exercise the deprecated wrappers.

#![allow(deprecated)]

#[rustfmt::skip]
#[allow(unused)]
mod items;

use std::time::Duration;

use orrery::api::{Object, Quantity, Resource, Uid, Version, quota};
use orrery::cluster::{Command, Config, Session};
use orrery::view::engine::EngineHost;
use orrery::view::host::{Change, Host};
use orrery::view::library;
use orrery::view::relay::Relay;

#[test]
fn uids_and_list_options_are_parsed() {
    let text = "0f8fad5b-d9cb-469f-a165-70867728950e";
    assert_eq!(Uid::parse(text), Some(Uid::of(text)));
    assert_eq!([Uid::parse("web"), Uid::parse(&text.replace('0', "+"))], [None, None]);
    assert_eq!(Version::parse(("", ""), 0, ""), Ok(Version::Newest));
    assert_eq!(Version::parse(("7", ""), 0, ""), Ok(Version::NotOlderThan(7)));
    assert_eq!(Version::parse(("7", ""), 5, ""), Ok(Version::Exact(7)));
    assert_eq!(Version::parse(("", "Exact"), 0, "").unwrap_err().code, 422);
}

#[test]
fn quota_names_map_to_resources_and_amounts() {
    for (name, resource) in [
        ("requests.cpu", Some(Resource::PODS)),
        ("services.nodeports", Some(Resource::SERVICES)),
        ("requests.storage", Some(Resource::PERSISTENTVOLUMECLAIMS)),
        ("count/deployments.apps", Some(Resource::DEPLOYMENTS)),
        ("count/nothing", None),
    ] {
        assert_eq!(quota::resource_of(name), resource, "{name}");
    }
    let pod = "spec: {containers: [{name: a, resources: {requests: {cpu: 250m}}}]}";
    let pod = Object::load(Resource::PODS, &orrery_testkit::document(pod));
    assert_eq!(quota::amount(&pod, "requests.cpu"), Quantity::parse("250m"));
    assert_eq!(quota::amount(&pod, "limits.memory"), None);
}

#[test]
fn the_runtime_reports_processes_and_its_network() {
    let mut runtime = orrery::kubelet::cri::Runtime::new([10, 244, 1]);
    runtime.set_process("etcd".into(), true);
    assert!(runtime.is_process_running("etcd"));
    runtime.set_process("etcd".into(), false);
    assert!(!runtime.is_process_running("etcd"));
    assert_eq!(runtime.network_ready_at(), None);
    let at = runtime.set_up_network(orrery::sim::Time::from_secs(3));
    assert_eq!(runtime.network_ready_at(), Some(at));
}

#[test]
fn the_terminal_lists_its_current_files() {
    let mut session = Session::new(Config::bare(1, 0));
    for text in ["one", "two"] {
        session.execute(Command::Write { name: "a.txt".into(), text: text.into() });
        session.play(session.cluster().now() + Duration::from_secs(1), u64::MAX);
        assert_eq!(session.cluster().terminal().files().get("a.txt").unwrap(), text);
    }
}

#[test]
fn relay_and_engine_host_provide_the_examples() {
    let mut relay = Relay::new(7);
    assert!(relay.changes().contains(&Change::Open(library::first())));
    relay.connect(Box::new(EngineHost::new(Config::teaching(7))));
    assert!(relay.changes().contains(&Change::Examples(library::examples())));
    assert_eq!(library::first().name, "deployment.yaml");
}

#[test]
fn errors_work_with_the_question_mark_operator() {
    fn open(link: &str) -> Result<Vec<u8>, Box<dyn std::error::Error>> {
        let script = orrery::scenario::link::read(link)?.text;
        Ok(orrery::api::base64::decode(&script)?)
    }
    assert_eq!(open("no link").unwrap_err().to_string(), "this is not a link, or it is damaged");
    let error = open(&orrery::scenario::link::write("AAAA!")).unwrap_err();
    assert_eq!(error.to_string(), "illegal base64 data at input byte 4");
}

#[test]
fn the_library_has_one_language_type_for_reports_and_for_the_page() {
    use orrery::stress::{Lang, Options, StressTest};
    use orrery::view::{announce, words};

    let korean: words::Lang = Lang::Ko;
    assert_eq!((korean.tag(), korean.other(), korean.close()), ("ko", Lang::En, "닫기"));
    assert_eq!(Lang::En.pods_count(2), "2 pods");
    let sentence = |lang| announce::pods_sentence(std::iter::empty(), lang);
    assert_ne!(sentence(Lang::En), sentence(korean));
    let error = StressTest::new(Vec::new(), Options::default()).err().unwrap();
    assert_eq!(error.message(Lang::En), error.to_string());
    assert_ne!(error.message(korean), error.to_string());
}
