//! Buttons pressed during a command: what the page says is held against the cluster.

use orrery_api::Resource;
use orrery_i18n::story;
use orrery_terminal::{SHELLS_MAX, Terminal};
use orrery_ui_model::shells::ShellInput;
use orrery_view::stream::RecordKind;

use super::*;

const WATCH: &str = "kubectl get configmaps -w";
/// Lines after which a shell is not free.
const OCCUPATIONS: [&str; 7] = [
    WATCH,
    "sleep 9999",
    "ssh node-1",
    "kubectl run box -it --image=busybox -- sh",
    "vi notes",
    "echo 'open",
    "cat",
];

fn terminal(page: &Page) -> &Terminal {
    page.host.session.cluster().terminal()
}

fn exists(page: &Page, name: &str) -> bool {
    let all = page.host.session.cluster().collection(Resource::CONFIGMAPS);
    all.is_some_and(|all| all.iter().any(|it| it.name() == name))
}

fn apply(file: &str, names: &[String]) -> Intent {
    let document =
        |name| format!("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\n");
    Intent::Apply { file: file.into(), text: names.iter().map(document).collect() }
}

/// Returns the sentences about commands that both the timeline and Activity have.
fn reports(page: &mut Page) -> Vec<String> {
    let mut query = StreamQuery { count: 1000, ..StreamQuery::default() };
    query.filter.kinds.extend([RecordKind::Command]);
    page.perform(Intent::Stream(query));
    let events = page.lanes.markers.iter().map(|marker| &marker.deed);
    let listed = events.filter(|event| page.stream.rows.iter().any(|row| row.deed == **event));
    listed.map(|event| plain(&story::event(event, Lang::En))).collect()
}

#[test]
fn buttons_run_beside_any_command_and_report_what_they_did() {
    let mut seen = BTreeSet::new();
    for (line, seed) in OCCUPATIONS.into_iter().zip(0..) {
        let mut rng = Rng::new(seed);
        let mut page = Page::of(Config::teaching(seed));
        page.send(Intent::Type(line.into()));
        let mut expected = Vec::new();
        let mut created = BTreeSet::new();
        for press in 0..8 {
            match rng.below(3) {
                0 => page.work(),
                1 => page.play(1),
                _ => {}
            }
            let file = format!("{press}.yaml");
            let good = format!("map-{}", rng.below(4));
            let bad = "Not_A_Name".to_owned();
            let (names, phrase) = match rng.below(4) {
                0 => (vec![bad], "kubectl could not apply"),
                1 => (vec![good, bad], "kubectl applied only part of"),
                _ if created.contains(&good) => {
                    (vec![good], "Nothing changed: the cluster already matches")
                }
                _ => (vec![good], "You applied"),
            };
            page.send(apply(&file, &names));
            created.extend(names.into_iter().filter(|name| name.starts_with("map")));
            expected.push(format!("{phrase} {file}"));
            seen.insert(phrase);
        }
        page.play(5);
        assert_eq!(reports(&mut page)[1..], expected, "{line}");
        assert_eq!(terminal(&page).shells().count(), 2, "{line}");
        assert!(!terminal(&page).selected().is_free(), "{line}");
        let watched = terminal(&page).selected().last_output();
        for name in &created {
            assert!(exists(&page, name) && (line != WATCH || watched.contains(name)), "{line}");
        }

        let link = page.save(OpenAt::Resume).hash;
        let mut opened = Page::opened(link);
        assert_eq!(reports(&mut opened)[1..], expected, "{line}");
        page.send(Intent::Seek(SeekTo::Start));
        assert_eq!(reports(&mut page)[1..], expected, "{line}");
        assert_eq!(terminal(&page).shells().count(), 1);
    }
    assert_eq!(seen.len(), 4);
}

#[test]
fn a_refused_file_is_not_announced_as_applied() {
    let mut page = Page::new();
    page.apply("deployment");
    page.play(20);
    assert_eq!(page.toasts(apply("a.yaml", &["Not_A_Name".into()])), [""; 0]);
    page.send(Intent::Pause);
    assert_eq!(page.caption(), "kubectl could not apply a.yaml");
}

#[test]
fn a_press_waits_for_a_shell_and_says_so() {
    let mut page = Page::new();
    (0..SHELLS_MAX).for_each(|_| page.run("sleep 9999"));
    let said = page.toasts(apply("a.yaml", &["a".into()]));
    assert!(said[0].starts_with("Every shell is busy") && !exists(&page, "a"), "{said:?}");
    page.perform(Intent::Shell(3, ShellInput::Interrupt));
    assert!(exists(&page, "a"));
    assert_eq!(terminal(&page).shells().filter(|shell| shell.is_free()).count(), 1);
}

#[test]
fn a_write_belongs_to_the_command_of_its_own_shell() {
    let mut page = Page::new();
    let slow = "kubectl version; sleep 8; kubectl create configmap late";
    page.run(slow);
    page.run_for(WATCH, 10);
    page.send(Intent::Select(Some(ObjectId::new("ConfigMap", "default", "late").into())));
    let causes = &page.details().causes;
    assert_eq!(causes[0].event(), Some(&ActivityEvent::Ran(slow.into())));
    for (command, writes) in [(0, true), (2, false)] {
        page.perform(Intent::Select(Some(Subject::Command(command))));
        let trace = format!("{:?}", page.steps());
        assert_eq!(trace.contains("\"late\""), writes, "{trace}");
    }
}

#[test]
fn the_embed_api_gets_its_own_output_and_keeps_its_own_login() {
    let mut page = Page::new();
    page.perform(Intent::Type("ssh node-2".into()));
    let mut exec = |line: &str| {
        let output = |change| match change {
            Change::Console(ConsoleChange::Executed(7, lines)) => Some(lines.ok()?.last()?.text()),
            _ => None,
        };
        page.record(Intent::Exec(7, line.into())).into_iter().find_map(output)
    };
    assert_eq!(exec("hostname").as_deref(), Some("workstation"));
    exec("ssh node-1");
    assert_eq!(exec("hostname").as_deref(), Some("node-1"));
}

#[test]
fn log_out_reaches_the_shell_that_is_logged_in() {
    let mut page = Page::new();
    page.send(Intent::Type(WATCH.into()));
    page.run("ssh node-1");
    let (_, button) = page.headline(&Topic::Machine).unwrap().buttons.pop().unwrap();
    page.press(&button);
    assert!(terminal(&page).logged_in().is_none() && terminal(&page).shell(1).unwrap().is_busy());
}

#[test]
fn every_request_of_an_embed_is_answered_although_its_engine_stops() {
    use orrery_protocol::host::Host;
    use orrery_ui_model::js_api::{Method, Request};

    let mut presenter = crate::Presenter::new(orrery_cluster::Config::bare(1, 0));
    for id in [1, 2] {
        presenter.send(Intent::JsApi(Request { id, method: Method::Advance, value: "1".into() }));
    }
    let (changes, _) = presenter.stop();
    let is_error = |it: &&Change| matches!(it, Change::JsApi(it) if it.json().contains("replaced"));
    assert_eq!(changes.iter().filter(is_error).count(), 2);
}
