//! Stored links open to their state in every later version, also when the engine's timing changes.
//!
//! `tests/recordings/links` has each link with a `.check` file: commands and their output.

use std::fs;

use orrery::api::Resource;
use orrery::cluster::{Command, DrillAction, Session};
use orrery::scenario::{self, OpenPosition, Script, VERSION, Workspace, link};
use orrery::sim::Duration;
use orrery_testkit::{checkout, record_hashes};

use super::helpers::{advance, run, run_script};

/// Returns the name, script and checks of each stored link.
fn stored_links() -> Vec<(String, String, String)> {
    let files = fs::read_dir(checkout().join("tests/recordings/links")).unwrap();
    let paths = files.map(|file| file.unwrap().path());
    let links = paths.filter(|path| path.extension().is_some_and(|it| it == "link")).map(|path| {
        let script = link::read(&fs::read_to_string(&path).unwrap()).unwrap().text;
        let checks = fs::read_to_string(path.with_extension("check")).unwrap();
        (path.file_stem().unwrap().to_string_lossy().into_owned(), script, checks)
    });
    let links: Vec<_> = links.collect();
    assert!(links.len() >= 4, "the stored links were not found");
    links
}

#[track_caller]
fn assert_plays(name: &str, text: &str) {
    let (script, errors) = Script::parse(text);
    assert_eq!(errors, [], "{name}");
    let differences: Vec<_> = scenario::run(&script).differences().collect();
    assert_eq!(differences, [], "{name}");
}

fn save(session: &Session) -> String {
    scenario::write(session, &Workspace::default(), OpenPosition::Here)
}

/// Makes a session look as if a different version had saved it.
fn from_other_version(script: &str) -> String {
    script.replacen(&format!("# Orrery {VERSION}\n"), "# Orrery 99.0.0\n", 1)
}

/// Inserts directives before a session's first command.
fn prepend(script: &str, directives: &str) -> String {
    from_other_version(script).replacen("\nat ", &format!("\n{directives}at "), 1)
}

fn pod_names(session: &Session) -> Vec<String> {
    let pods = session.cluster().collection(Resource::PODS).unwrap();
    pods.in_namespace("default").map(|pod| pod.name().to_owned()).collect()
}

fn screen(session: &Session) -> String {
    let lines = session.cluster().terminal().screen().lines();
    lines.map(|(_, line)| format!("{}\n", line.text.as_str())).collect()
}

#[test]
fn stored_links_open_to_their_state() {
    let mut names = Vec::new();
    for (name, script, checks) in stored_links() {
        assert_plays(&name, &format!("{script}{checks}"));
        // This also asserts that the page's way of opening a link gives the same record.
        let session = run_script(&script);
        crate::wasm_cases::check(&format!("link-{name}"), &session, &link::write(&script));
        // A migrated session saves and opens as an ordinary one.
        assert_plays(&name, &format!("{}{checks}", save(&session)));
        record_hashes::assert_unchanged("links", &name, session.cluster().record_hash());
        names.push(name);
    }
    record_hashes::assert_no_stale_rows("links", &names);
}

#[test]
fn stored_links_survive_more_timers_more_draws_and_other_timing() {
    let perturbations = [
        "at 15s $ while true; do sleep 0.37; done &\n",
        "at 15s $ kubectl create deployment other -n kube-public --image=nginx --replicas=0\n\
         at 16s $ kubectl expose deployment other -n kube-public --port=80 --type=NodePort\n",
        "at 15s degrade master-1 master-2 delay=3ms\nat 15s degrade master-1 master-3 delay=2ms\n\
         at 15s degrade master-2 master-3 delay=4ms jitter=1ms\n",
    ];
    for (name, script, checks) in stored_links() {
        let master = if script.contains("cluster etcd") { "m" } else { "master-" };
        // The last perturbation is between masters, of which a lesson's cluster may have one.
        let count = if Script::parse(&script).0.config.masters == 1 { 2 } else { 3 };
        for extra in perturbations[..count].iter().map(|extra| extra.replace("master-", master)) {
            assert_plays(&format!("{name} after {extra}"), &(prepend(&script, &extra) + &checks));
        }
    }
}

#[test]
fn names_ties_the_first_leader_and_the_drill_are_frozen() {
    let outcome = |before: &str| {
        let mut session = run_script(&format!(
            "cluster teaching\nseed 7\n{before}\n$ kubectl create deployment web --image=nginx\n\
             wait 5s\n$ kubectl expose deployment web --port=80\ndrill any\n"
        ));
        let drill =
            save(&session).lines().find_map(|it| Some(it.split_once(" drill ")?.1.to_owned()));
        session.step_back(orrery::cluster::StepSize::Message);
        let facts = run(
            &mut session,
            "kubectl get pods -o jsonpath='{..metadata.name} {..nodeName} '; \
             kubectl get service web -o jsonpath='{.spec.clusterIP} '; \
             etcdctl endpoint status --cluster | grep -v 'false, false' | cut -d, -f1",
        );
        format!("{} {}", drill.unwrap(), facts.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let frozen = "any-10040526 web-7957885594-gxmzp node-3 10.98.121.70 https://192.168.1.13:2379";
    assert_eq!(outcome(""), frozen);
    let unrelated = "$ kubectl create configmap a; kubectl create service clusterip b --tcp=80\n\
                     degrade master-1 master-2 delay=1ms\nwait 7s";
    assert_eq!(outcome(unrelated), frozen);
}

#[test]
fn times_decide_when_event_counts_are_wrong() {
    for count in [1, 60_000, 9_000_000] {
        let script =
            format!("cluster teaching\nat 60s#{count} power off node-1\nat 420s#{count}\n");
        let session = run_script(&script);
        let elapsed = |time: orrery::sim::Time| time.since(session.cluster().config().start);
        assert_eq!(elapsed(session.commands()[0].at.time), Duration::from_secs(60), "{count}");
        assert_eq!(elapsed(session.cluster().now()), Duration::from_secs(420), "{count}");
    }
}

#[test]
fn a_branch_that_forks_during_a_command_replays_alike() {
    let mut session =
        run_script("cluster teaching\n$ kubectl create deployment web --image=nginx\n");
    session.execute(Command::Type { line: "kubectl scale deployment web --replicas=9".into() });
    let fork = session.cluster().moment().position + 8;
    advance(&mut session, 30);
    session.seek_position(fork);
    run(&mut session, "kubectl delete deployment web");
    advance(&mut session, 30);
    let saved = save(&session);
    assert_plays("the record hash", &saved);
    crate::wasm_cases::check("fork", &session, &link::write(&saved));
}

#[test]
fn a_stale_name_is_bound_to_the_recorded_pod_only_in_another_version() {
    let mut session = run_script(
        "cluster teaching\n$ kubectl create deployment web --image=nginx --replicas=3\nwait 9s",
    );
    let name = pod_names(&session)[1].clone();
    run(&mut session, &format!("kubectl label pod {name} chosen=yes"));
    let saved = save(&session).replace(&name, "web-bbbbbbbbbb-bbbbb");
    let chosen = |script: &str| {
        let mut session = run_script(script);
        (screen(&session), run(&mut session, "kubectl get pods -l chosen -o name"))
    };
    let (terminal, pods) = chosen(&from_other_version(&saved));
    assert_eq!(pods, format!("pod/{name}\n"));
    let note = format!("{name} chosen=yes # was web-bbbbbbbbbb-bbbbb when this session was saved");
    assert!(terminal.contains(&note), "{terminal}");
    let (terminal, pods) = chosen(&saved);
    assert!(terminal.contains("NotFound") && pods.is_empty(), "{terminal}");
}

#[test]
fn a_fault_waits_for_the_line_that_it_followed() {
    let off_at = |context: &str| {
        let session = run_script(&format!(
            "# Orrery 99.0.0\ncluster teaching\nat 20s#1 $ sleep 5\n{context}at 22s#2 power off node-1\n"
        ));
        session.commands()[1].at.time.since(session.cluster().config().start).as_secs()
    };
    assert_eq!((off_at(""), off_at("context busy\n")), (25, 22));
}

#[test]
fn a_session_stores_its_drill_without_naming_it() {
    let mut session = run_script("cluster teaching\n");
    session.execute(Command::Drill { deed: DrillAction::Any });
    let saved = save(&session);
    assert!(orrery::machines::drills::DRILLS.iter().all(|drill| !saved.contains(drill.name)));
    let fault = |session: &Session| {
        let host = session.cluster().exercise().unwrap().host;
        format!("{host:?} {:?}", session.cluster().findings(host))
    };
    assert_eq!(fault(&run_script(&prepend(&saved, "at 15s $ date\n"))), fault(&session));
    let redraws = |text: &str| {
        let script = Script::parse(text).0;
        let mut runner = scenario::ScriptRunner::new(&script);
        script.steps.iter().for_each(|step| _ = runner.play(step));
        runner.redraws_drill()
    };
    assert!(!redraws(&from_other_version(&saved)));
    assert!(redraws("# Orrery 0.1.0\ncluster teaching\nat 20s#9 drill any\n"));
}

#[test]
fn a_link_ends_where_prose_continues() {
    let hash = link::write("cluster teaching\n");
    for prose in [")", ".", ").", "에서", "%EC%97%90"] {
        assert_eq!(link::read(&format!("{hash}{prose}")), link::read(&hash), "{prose}");
    }
}

#[test]
fn library_manifests_are_named_in_links() {
    let session = run_script("cluster teaching cloud=yes\naddon csi-disk\naddon metrics-server\n");
    let saved = save(&session);
    assert!(link::write(&saved).len() < 500, "{saved}");
    assert_plays("the record hash", &saved);
}

#[test]
fn a_session_from_before_calls_keeps_its_traffic_when_it_is_saved_again() {
    let text = include_str!("../scenarios/session-before-calls.case");
    let (old, checks) = text.split_at(text.find("\n$ traffic report").unwrap());
    let saved = save(&run_script(old));
    assert!(saved.contains("assumed-calls no\noutside-users no\n"), "{saved}");
    assert_plays("saved again", &format!("{saved}{checks}"));
    for directive in ["assumed-calls yes", "outside-users yes"] {
        let mut session = run_script(&old.replace("seed 7", directive));
        let fails = run(&mut session, "traffic report -o json | jq '.failed > 0'");
        assert_eq!(fails, "true\n", "{directive}");
    }
}

#[test]
fn a_session_from_before_strict_etcd_stays_lenient_when_it_is_saved_again() {
    let is_lenient = |text: &str| Script::parse(text).0.config.lenient_etcd;
    let old = "# Orrery 0.9.3\ncluster teaching\n";
    let saved = save(&run_script(old));
    assert!(saved.contains("\nlenient-etcd yes\n") && is_lenient(&saved), "{saved}");
    assert!(is_lenient(&from_other_version(&saved)));
    assert!(is_lenient("# Orrery 0.1.0\r\ncluster etcd\r\n"));
    assert!(!is_lenient(&format!("{old}lenient-etcd no\n")));
    for title in ["Orrery 0.10.0", "Orrery 0.11.2", "Orrery 1.0.0", "A lesson"] {
        assert!(!is_lenient(&format!("# {title}\ncluster teaching\n")), "{title}");
    }
}

#[test]
fn valid_invalid_and_unloaded_profiles_are_saved() {
    let saved = save(&run_script(include_str!("../scenarios/session-with-profile.case")));
    assert_eq!(saved.matches(" profile shop.yaml ").count(), 3, "{saved}");
    assert_plays("the record hash", &saved);
}

#[test]
fn shells_are_saved_and_converted() {
    let script = include_str!("../scenarios/session-with-shells.case");
    let saved = save(&run_script(script));
    assert!(saved.contains(" shell free\n") && saved.contains(" shell close 3\n"), "{saved}");
    assert_plays("the record hash", &saved);
    assert_plays("another version", &script.replace("# Orrery 0.8.0", "# Orrery 0.8.999"));
}

#[test]
fn an_open_quote_of_an_old_session_swallows_no_command() {
    let old = "# Orrery 0.7.0\ncluster bare\nat 20s $ echo it's\nat 21s $ echo kept > a\n";
    assert_plays("the next command", &format!("{old}$ cat a\n| kept\n"));
    let behind = old.replace("at 20s $", "at 20s $ sleep 5\nat 20s $");
    assert_plays("behind a command", &format!("{behind}wait 9s\n$ cat a\n| kept\n"));
}

#[test]
fn a_ping_of_an_old_session_swallows_no_command() {
    let old = "# Orrery 0.8.0\ncluster bare\nat 20s $ ping localhost\nat 21s $ echo kept > a\n";
    assert_plays("the next command", &format!("{old}$ cat a\n| kept\n"));
}

#[test]
fn a_session_from_before_missing_names_keeps_its_outcome_when_it_is_saved_again() {
    let text = include_str!("../scenarios/session-with-outside-name.case");
    let (old, checks) = text.split_at(text.find("\n$ traffic report").unwrap());
    let saved = save(&run_script(old));
    assert_eq!(saved.matches(" profile outside-names.yaml ").count(), 1, "{saved}");
    assert_plays("saved again", &format!("{saved}{checks}"));
    let mut session = run_script(&old.replace("0.9.3", "99.0.0"));
    assert_eq!(run(&mut session, "traffic report -o json | jq '.failed > 200'"), "true\n");
}
