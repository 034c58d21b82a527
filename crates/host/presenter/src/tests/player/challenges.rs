//! Tests that a challenge is one screen, and that all that is typed on it counts.

use orrery_scenario::Script;
use orrery_view::grading::{Grade, TaskState};

use super::grading::grades;
use super::*;
use crate::teaching::Teaching;

const FIX: &str = "kubectl set image deploy/shop nginx=nginx:1.28-alpine";

/// Returns a challenge's script without its texts.
fn script(name: &str) -> String {
    let path = format!("examples/lessons/challenges/{name}.case");
    std::fs::read_to_string(orrery_testkit::checkout().join(path)).unwrap()
}

fn link(host: &dyn Host) -> String {
    host.save(&Workspace::default(), OpenAt::Resume).hash
}

/// Grades an attempt at `image-pull`.
fn grade(attempt: &str) -> Grade {
    let lesson = library().named("image-pull").unwrap().text;
    grades(&mut Teaching::default(), &lesson, attempt).unwrap().remove(0)
}

/// Opens `image-pull` with a step before its task, as sessions of version 0.9.2 embed it.
fn at_introduction() -> Page {
    let two_steps = script("image-pull").replace("show terminal", "beat");
    let mut page = Page::opened(format!("example=image-pull\n{two_steps}"));
    page.watch();
    page
}

#[test]
fn every_challenge_is_one_task_with_its_message_and_its_evidence() {
    let library = library();
    let groups = library.groups.iter().filter(|it| it.id.starts_with(CHALLENGES));
    for entry in groups.flat_map(|it| &it.examples) {
        let steps = Script::parse(&entry.text).0.beats;
        let [step] = &steps[..] else { panic!("{} has {} steps", entry.id, steps.len()) };
        assert!(step.is_graded(), "{}", entry.id);
        assert!(step.words[0].text.starts_with("A message from a colleague: "), "{}", entry.id);
        assert!(step.words[1].text.starts_with("동료가 보낸 메시지: "), "{}", entry.id);
        assert!(entry.text.contains("\nshow terminal\n"), "{}", entry.id);
    }
}

#[test]
fn a_challenge_shows_its_evidence_and_hides_its_setup_also_after_a_reload() {
    let page = Page::opened("example=image-pull");
    let reloaded = Page::opened(link(&page.host));
    for output in [page.output.join("\n"), reloaded.output.join("\n")] {
        assert!(output.contains("ImagePullBackOff"), "{output}");
        assert!(!output.contains("shop.yaml") && !output.contains("created"), "{output}");
    }
}

#[test]
fn time_runs_on_the_first_screen_and_a_fix_there_solves_the_challenge() {
    let mut page = Page::opened("example=image-pull");
    page.send(Intent::Type(format!("{FIX}; kubectl rollout status deploy/shop")));
    assert!(page.host.speed().is_some());
    page.play(40);
    page.work();
    assert!(page.output.iter().any(|it| it.contains("successfully rolled out")));
    assert_eq!((page.step().outcome, page.branches()), (Some(Outcome::Solved), 1));
}

#[test]
fn an_exams_task_never_shows_a_result_and_a_fix_typed_while_it_loads_counts() {
    let mut relay = Page::waiting().connect().host;
    relay.send(Intent::Open("example=image-pull".into()));
    relay.send(Intent::Player(PlayerAction::SetExam(true)));
    relay.send(Intent::Type(FIX.into()));
    let mut views = Vec::new();
    while relay.run(Duration::ZERO).busy {
        for change in relay.changes() {
            if let Change::Player(Some(view)) = change {
                views.push(view);
            }
        }
    }
    assert!(!views.is_empty());
    assert!(views.iter().all(|it| it.is_exam && it.step.checks.iter().all(Option::is_none)));
    assert_eq!(grade(&link(&relay)).percent, 100);
}

#[test]
fn a_fix_in_a_stored_introduction_is_graded_and_goes_on_into_the_task() {
    let mut page = at_introduction();
    page.enter("kubectl get pods");
    assert_eq!(grade(&link(&page.host)).state, TaskState::NotReached);
    page.enter(FIX);
    let stored = link(&page.host);
    assert_eq!(grade(&stored).percent, 100);
    page.open(&stored);
    page.act(PlayerAction::Next);
    page.play(40);
    page.work();
    assert_eq!((page.step().outcome, page.branches()), (Some(Outcome::Solved), 1));
    assert_eq!(grade(&link(&page.host)).percent, 100);
}

#[test]
fn a_fix_that_a_stored_attempt_left_on_another_branch_is_graded() {
    let mut page = at_introduction();
    page.enter(FIX);
    // From here, the task begins on a new branch without the fix.
    page.act(PlayerAction::GoTo(0));
    page.act(PlayerAction::Next);
    assert_eq!(page.branches(), 2);
    let found = grade(&link(&page.host));
    assert_eq!(found.percent, 100);
    page.act(PlayerAction::ShowSolution);
    assert_eq!(grade(&link(&page.host)).state, TaskState::Shown);
    page.open(&found.attempt);
    assert_eq!((page.player.as_ref().unwrap().current, page.host.session.active()), (0, 0));
}

/// Each entry has a challenge, a change after its solution, a command, and what that prints.
const AFTER_THE_FIX: [[&str; 4]; 5] = [
    [
        "closed-shop",
        "kubectl label pod stranger role=frontend\nwait 5s",
        "kubectl exec stranger -- wget -qO- -T 2 http://shop >/dev/null && echo admitted",
        "admitted",
    ],
    [
        "config-error",
        "kubectl patch cm settings -p '{\"data\":{\"welcome-text\":\"Closed\"}}'\nwait 2m",
        "kubectl exec deployment/greeter -- printenv GREETING",
        "Welcome to the shop",
    ],
    [
        "ingress-404",
        "kubectl scale deployment blog --replicas=0\nwait 10s",
        "curl -s -m 2 -o /dev/null -w '%{http_code}' http://blog.example:30080",
        "503",
    ],
    [
        "never-ready",
        "kubectl annotate pods -l app=menu orrery.sim/status=503\nwait 60s",
        "kubectl get pods -l app=menu -o jsonpath='{.items[*].status.containerStatuses[0].\
         restartCount}'",
        "0 0",
    ],
    [
        "one-node",
        "kubectl delete daemonset kube-proxy -n kube-system\nwait 30s",
        "kubectl exec client-2 -- wget -qO- -T 2 http://web >/dev/null && echo served",
        "served",
    ],
];

#[test]
fn what_an_explanation_says_of_later_changes_is_true() {
    for [name, change, command, expected] in AFTER_THE_FIX {
        let text = format!("{}beat\nask $ {command}\n$ {change}\n", script(name));
        assert_eq!(scripts::run(&text).answer(), Some(expected), "{name}");
    }
}
