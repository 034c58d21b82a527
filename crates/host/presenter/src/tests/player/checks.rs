//! Tests of actions, `always`, and what the player says about a mistake.

use super::*;
use orrery_scenario::{Script, check_lesson, from_markdown};
use orrery_view::app::AppQuery;

/// Returns the script of the manual's example.
fn sample() -> String {
    let path = orrery_testkit::checkout().join("docs/teach/lessons.md");
    let manual = std::fs::read_to_string(path).unwrap();
    let example = manual.split("````").find(|it| it.contains("\naction\n")).unwrap();
    from_markdown("a.md", example.trim_start_matches("markdown\n")).unwrap()
}

fn after_the_action() -> Page {
    let mut page = Page::opened(sample());
    page.act(PlayerAction::ShowSolution);
    page.act(PlayerAction::Next);
    page.enter("kubectl get pods");
    page
}

fn reason(page: &Page, check: usize) -> &str {
    &page.step().checks[check].as_ref().unwrap().reason[0]
}

#[test]
fn the_manuals_example_passes_its_check() {
    let (script, errors) = Script::parse(&sample());
    assert_eq!((errors, check_lesson(&script).errors), (vec![], vec![]));
}

#[test]
fn an_action_is_solved_by_a_state_that_passes() {
    let mut page = Page::opened(sample());
    page.send(Intent::Type("kubectl delete pods --all; sleep 10".into()));
    page.play(15);
    page.work();
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
    page.act(PlayerAction::Reset);
    page.play(15);
    assert_eq!(page.step().phase, Phase::Working);
}

#[test]
fn a_failed_check_explains_itself_after_a_try_and_a_watched_action_costs_nothing() {
    let mut page = after_the_action();
    assert_eq!(reason(&page, 0), "");
    page.enter("kubectl scale deployment web --replicas=3");
    page.play(10);
    page.work();
    assert_eq!(reason(&page, 0), "`web` asks for three pods. The task needs four.");
    page.enter("kubectl scale deployment web --replicas=2");
    page.play(10);
    page.work();
    assert_eq!(reason(&page, 0), "Only `2` pods are ready.");
    page.enter("kubectl scale deployment web --replicas=4");
    page.play(10);
    page.work();
    assert_eq!(page.player.as_ref().unwrap().outcome, Some(Outcome::Solved));
}

#[test]
fn a_broken_check_chooses_the_hint_and_stays_broken_in_a_link_until_a_reset() {
    let mut page = after_the_action();
    page.enter("kubectl scale deployment web --replicas=1");
    page.enter("kubectl scale deployment web --replicas=4");
    page.act(PlayerAction::Hint);
    page.open(page.save(OpenAt::Current).hash);
    page.play(10);
    page.work();
    assert_eq!(page.step().texts[0].hints, ["Change the Deployment that exists."]);
    assert_eq!(page.step().phase, Phase::Working);
    assert!(reason(&page, 1).contains("s into the task"), "{:?}", page.step());
    page.act(PlayerAction::Reset);
    page.enter("kubectl scale deployment web --replicas=4");
    page.play(10);
    page.work();
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
}

#[test]
fn a_reset_restores_the_files() {
    let mut page =
        Page::opened("cluster bare\nfile a <<EOF\nwhole\nEOF\ntask\ngoal namespace/dev\n");
    page.send(Intent::Save { file: "a".into(), text: "part".into() });
    page.host.send(Intent::Player(PlayerAction::Reset));
    let is_restored = |it: &Change| matches!(it, Change::Edited(file) if file.text == "whole\n");
    assert!(page.host.changes().iter().any(is_restored));
}

#[test]
fn a_task_opens_its_file_at_the_first_line_that_its_solution_changes() {
    let mut page = Page::new();
    let file = |last: &str| format!("file a <<EOF\none\ntwo\n{last}EOF\n");
    let before = file("");
    let after = file("three\n");
    page.open(format!("cluster bare\n{before}task\nshow files a\n{after}goal namespace/dev\n"));
    assert_eq!(page.step().line_to_edit, Some(3));
}

#[test]
fn an_action_opens_its_file_at_the_line_that_the_step_before_has_added() {
    let mut page = Page::opened(
        "cluster bare\nfile a <<EOF\none\nEOF\nbeat\nfile a <<EOF\none\ntwo\nEOF\n\
         action\nshow files a\ngoal namespace/dev\n",
    );
    page.watch();
    page.act(PlayerAction::Next);
    assert_eq!(page.step().line_to_edit, Some(2));
}

#[test]
fn traffic_that_a_step_has_played_stays_until_the_next_step() {
    let mut page = Page::opened(
        "cluster kubeadm\nnodes 1\n$ kubectl run web --image=nginx\n\
         $ kubectl expose pod web --port=81 --target-port=80 --cluster-ip=10.96.0.50\nwait 15s\n\
         beat\n$ traffic start web\nwait 2s\n$ traffic stop\naction\ngoal 1 namespace\n",
    );
    page.watch();
    let stream = page.traffic.view.stream.clone().unwrap();
    assert!(!stream.is_running && page.traffic.requests.answered > 0);
    page.send(Intent::App(AppQuery { is_open: true, calls_of: None }));
    let service = &page.app.view.card("Service/default/web").unwrap().services[0];
    let parts: Vec<_> = service.parts.iter().map(|it| it.1.as_str()).collect();
    assert_eq!(parts, ["10.96.0.50", "run=web", "81 → 80"]);
    page.act(PlayerAction::Next);
    page.play(2);
    page.work();
    assert_eq!(page.traffic.view.stream, None);
    assert!(page.step().checks[0].as_ref().unwrap().value[0].ends_with(" found"));
}

#[test]
fn the_editor_follows_a_redirection_but_not_its_own_save() {
    let mut page = Page::opened(
        "cluster bare\nfile a <<EOF\nold\nEOF\ntask\nshow files a\ngoal namespace/dev\n",
    );
    page.enter("true");
    page.editor.edited.clear();
    page.perform(Intent::Save { file: "a".into(), text: "saved".into() });
    page.enter("echo new > a");
    page.work();
    assert_eq!(page.editor.edited, ["new\n"]);
}

#[test]
fn only_a_real_value_is_a_headline() {
    for (command, value, headline) in
        [("echo kept", "kept", ""), ("echo no", "no", "아니요"), ("whoami", "root", "root")]
    {
        let mut page = Page::new();
        let text = format!("## A\n### Ask\nB?\n\n- `{value}` C\n");
        page.open(format!("cluster bare\nbeat\nask $ {command}\ntext en <<EOF\n{text}EOF\n"));
        assert_eq!(page.step().texts[1].headlines, [headline]);
    }
}

#[test]
fn a_skipped_step_shows_its_pod_that_has_come_and_gone() {
    let mut page = Page::opened("example=pod-stop");
    while page.player.as_ref().unwrap().current < 5 {
        page.zoom_to(&page.step().focus.zoom.clone());
        page.act(match page.step().phase {
            Phase::Predicting => PlayerAction::Predict(String::new()),
            Phase::Working => PlayerAction::ShowSolution,
            Phase::Playing | Phase::Done => PlayerAction::Next,
        });
    }
    page.send(Intent::Player(PlayerAction::Predict(String::new())));
    page.send(Intent::Player(PlayerAction::Next));
    while page.host.run(Duration::ZERO).busy {}
    page.drain();
    let shown = page.close_up();
    assert!(shown.is_gone && shown.pod.name == page.step().focus.zoom, "{:?}", shown.pod);
    assert!(page.main_container().stop.unwrap().was_killed);
}

#[test]
fn an_action_explains_another_command_and_a_deletion_that_is_not_its_own() {
    let script = "cluster bare\nnodes 1\n$ kubectl create deployment web --image=nginx\nwait 5s\n\
        action A\n$ kubectl delete pods --all; kubectl create ns a\ngoal namespace/a\ngoal namespace/b\n";
    for (line, expected) in [
        ("kubectl get pods", ""),
        ("touch a", "What you did has not reached"),
        ("kubectl create ns b", "Your Namespace `b` is stored."),
        ("kubectl create ns c", "You created the Namespace `c`."),
        ("kubectl delete deploy web", "You deleted the Deployment `web`."),
    ] {
        let mut page = Page::opened(script);
        page.enter(line);
        page.play(5);
        page.work();
        let reasons = [reason(&page, 0), reason(&page, 1)];
        assert!(reasons[0].starts_with(expected) && reasons[1].is_empty(), "{line}: {reasons:?}");
        assert_eq!(reasons[0].is_empty(), expected.is_empty(), "{line}");
    }
}

#[test]
fn a_rollout_is_the_reason_only_while_it_is_new() {
    let script = "cluster bare\nnodes 1\n$ kubectl create deployment web --image=nginx\n\
        $ kubectl patch deployment web -p '{\"spec\":{\"minReadySeconds\":60}}'\nwait 70s\n\
        task A\n$ kubectl create ns a\ngoal namespace/a\n";
    let mut page = Page::opened(script);
    page.enter("kubectl set image deployment web nginx=nginx:1.28");
    assert!(reason(&page, 0).contains("still has old pods"), "{}", reason(&page, 0));
    page.play(15);
    page.work();
    assert!(reason(&page, 0).starts_with("You set `image`"), "{}", reason(&page, 0));
}

#[test]
fn a_lesson_corrects_a_near_name_and_a_command_for_a_machine() {
    let mut page = Page::opened(
        "cluster teaching\n$ kubectl create deployment cache --image=nginx\naction A\n\
         $ kubectl create ns a\ngoal namespace/a\n",
    );
    for (line, hint) in [
        ("kubectl scale deployment cahce --replicas=0", "but there is cache"),
        ("swapoff -a", "Put ssh and a machine's name before it."),
    ] {
        page.enter(line);
        assert!(page.output.iter().any(|it| it.contains(hint)), "{:?}", page.output);
    }
}

#[test]
fn a_lesson_does_not_tell_in_which_namespace_an_object_is() {
    let mut page = Page::opened(
        "cluster teaching\n$ kubectl create deployment cache --image=nginx -n kube-public\n\
         action A\n$ kubectl create ns a\ngoal namespace/a\n",
    );
    page.enter("kubectl get deployment cache");
    assert!(page.output.iter().any(|it| it.contains("not found")), "{:?}", page.output);
    assert!(page.output.iter().all(|it| !it.contains("the command looked in")));
}

#[test]
fn a_slow_check_does_not_keep_another_behind_the_cluster() {
    let mut page = Page::opened(
        "cluster teaching\ntask A\n$ kubectl create ns a\ngoal namespace/a\ngoal $ sleep 110; false\n",
    );
    page.send(Intent::Type("sleep 6; kubectl create ns a".into()));
    page.send(Intent::Play);
    let end = page.clock.time + Duration::from_secs(9);
    while page.clock.time < end {
        page.host.run(Duration::from_millis(100));
        page.drain();
    }
    assert!(page.step().checks[0].as_ref().is_some_and(|it| it.holds), "{:?}", page.step());
}

#[test]
fn a_failed_check_names_reset_after_a_loss_and_slips_get_their_hints() {
    for (line, expected) in [
        (
            "kubectl delete service web",
            "You deleted the Service `web`. If that was a mistake, press **Reset**.",
        ),
        ("ssh node-1 poweroff", "You turned off `node-1`. If that was a mistake, press **Reset**."),
        ("kubectl create cm own; kubectl delete cm own", "Only `2` pods are ready."),
    ] {
        let script = sample().replacen(
            "\naction\n",
            "\n$ kubectl expose deployment web --port=80\naction\n",
            1,
        );
        let mut page = Page::opened(script.replace("cluster bare", "cluster teaching"));
        page.act(PlayerAction::ShowSolution);
        page.act(PlayerAction::Next);
        page.enter("kubctl get pods");
        assert!(page.output.iter().any(|it| it.ends_with("Did you mean kubectl?")));
        page.enter(line);
        page.play(5);
        page.work();
        assert!(reason(&page, 0).ends_with(expected), "{line}: {:?}", page.step());
    }
}
