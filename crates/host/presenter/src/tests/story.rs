//! Tests of when a story plays, and of its player.

use super::*;
use orrery_api::Resource;
use orrery_api::types::Pod;
use orrery_i18n::story;
use orrery_ui_model::caption::pods_state;
use orrery_view::caption::CaptionKind;
use orrery_view::story::StoryAction;

const WHOLE: &str = "Send, ReplicaSet, Pods, Schedule, Start, Ready, Result";
const CONFIG_MAP: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: pages}\n";

fn workload(kind: &str, replicas: u32, container: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: {kind}
metadata: {{name: web}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      containers: [{{name: web, {container}}}]
"
    )
}

fn deployment(container: &str) -> String {
    workload("Deployment", 3, container)
}

/// Does what the Apply button does.
fn press_apply(page: &mut Page, text: &str) {
    press_apply_of(page, FileView { name: "app.yaml".into(), text: text.into() });
}

fn press_apply_of(page: &mut Page, file: FileView) {
    page.send(Intent::Motion(true));
    page.send(Intent::Play);
    page.send(Intent::Apply { file: file.name, text: file.text });
    page.perform(Intent::Story(StoryAction::PlayFirst));
}

fn started(text: &str) -> Page {
    let mut page = Page::new();
    press_apply(&mut page, text);
    page
}

fn watch(page: &mut Page, seconds: u64) {
    page.let_pass(Duration::from_secs(seconds));
}

/// Checks the open story, if there is one, and returns the labels of its steps.
fn check_story(page: &mut Page) -> String {
    if page.story.is_some() {
        story_truth::check_story(page);
    }
    let label = |it: &Step| story::step_short(&it.content, Lang::En);
    page.steps().iter().map(label).collect::<Vec<String>>().join(", ")
}

#[test]
fn a_deployment_of_any_size_has_the_same_steps() {
    for (seed, replicas) in [(1, 1), (2, 3), (3, 3), (4, 30), (5, 100)] {
        let mut page = Page::of(Config::teaching(seed));
        press_apply(&mut page, &workload("Deployment", replicas, "image: nginx"));
        assert_eq!(check_story(&mut page), WHOLE, "seed {seed}");
    }
}

#[test]
fn of_the_images_to_try_the_first_runs_and_the_second_fails() {
    let offered = |image: &str| orrery_ui_model::operations::images_to_try(image).unwrap();
    for [first, missing] in ["httpd", "nginx"].map(offered) {
        let [second, _] = offered(&first);
        for (image, end) in [(first, "Result"), (second, "Result"), (missing, "Problem")] {
            let mut page = Page::of(Config::teaching(1));
            press_apply(&mut page, &workload("Deployment", 1, &format!("image: '{image}'")));
            assert!(check_story(&mut page).ends_with(end), "{image}");
        }
    }
}

#[test]
fn other_kinds_have_their_own_steps() {
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:
  initContainers: [{name: setup, image: busybox, command: [sleep, '1']}]
  containers: [{name: web, image: nginx}]";
    let job = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: once}\nspec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: once, image: busybox, command: [sleep, '3']}]";
    let check = |text: &str, labels| assert_eq!(check_story(&mut started(text)), labels);
    check(pod, "Send, Schedule, Start, Ready, Result");
    check(job, "Send, Pods, Schedule, Start, Ready, Complete, Complete, Result");
    let set = workload("StatefulSet", 2, "image: nginx");
    check(&set, "Send, Pods, Schedule, Start, Ready, Result");
    check(CONFIG_MAP, "");
    check(&format!("{CONFIG_MAP}---\n{}", deployment("image: nginx")), WHOLE);
    check("not: [yaml", "");
    check(&format!("{CONFIG_MAP}---\n{}", deployment("image: nginx").replace("/v1", "/v9")), "");
}

#[test]
fn a_story_that_fails_stops_at_the_cause() {
    for (text, cause) in [
        (deployment("image: nginx, resources: {requests: {cpu: 64}}"), "CPU"),
        (deployment("image: 'nginx:no-such-tag'"), "no-such-tag"),
        (deployment("image: nginx, envFrom: [{secretRef: {name: keys}}]"), "keys"),
        (deployment("image: busybox, command: [sh, -c, 'sleep 2; exit 3']"), "code 3"),
        (deployment("image: nginx, readinessProbe: {httpGet: {port: 81}}"), "readinessProbe"),
    ] {
        let mut page = started(&text);
        watch(&mut page, 90);
        let last = page.steps().pop().expect(cause);
        let sentence = page.sentence();
        assert!(last.is_failure() && sentence.contains(cause), "{sentence}");
        assert!(!page.clock.playing && page.clock.position == last.position, "{sentence}");
        check_story(&mut page);
    }
}

#[test]
fn time_plays_on_after_the_story_which_can_be_opened_again() {
    let mut page = started(&deployment("image: nginx"));
    let first = page.steps();
    watch(&mut page, 8);
    assert_eq!(page.headline.number, Some((2, first.len())));
    assert!(!page.clock.is_rewound());
    watch(&mut page, 55);
    assert!(page.story.is_none() && page.clock.playing);
    assert_eq!(page.clock.grain, StepSize::Message);
    assert_eq!(page.sentence(), "All 3 pods of web are ready.");

    page.perform(Intent::Select(Some(Subject::Command(1))));
    assert_eq!(page.steps(), first);
    assert!(!page.clock.playing && page.inspector.is_none());
    page.perform(Intent::Story(StoryAction::End));
    assert!(page.clock.playing && page.host.session.is_at_head() && page.story.is_none());
}

#[test]
fn next_finishes_a_running_step_and_back_shows_a_last_frame() {
    let mut page = started(&deployment("image: nginx"));
    let mut press = |back| {
        page.perform(Intent::Step { grain: StepSize::Walkthrough, back });
        (page.headline.number.unwrap().0, page.motion.running.is_some(), page.motion.done.len())
    };
    assert_eq!(
        [false, false, false, false, true].map(&mut press),
        [(1, false, 1), (2, true, 0), (2, false, 3), (3, true, 0), (2, false, 3)]
    );
    assert!(page.host.speed().is_none());
}

#[test]
fn without_motion_a_story_shows_last_frames_and_waits() {
    let mut page = Page::new();
    page.send(Intent::Play);
    page.send(Intent::Apply { file: "app.yaml".into(), text: deployment("image: nginx") });
    page.perform(Intent::Story(StoryAction::PlayFirst));
    assert!(page.host.speed().is_none() && page.motion.running.is_none());
    assert_eq!((page.headline.number.unwrap().0, page.motion.done.len()), (1, 1));
}

#[test]
fn a_link_opens_the_story_of_a_command_or_an_incident() {
    let mut page = Page::new();
    page.run_for("kubectl run app --image=busybox -- sh -c 'sleep 30; exit 3'", 40);
    let incident = page.narration.as_ref().unwrap().subject.clone();
    assert!(matches!(incident, Subject::Incident(_)), "{incident:?}");
    for subject in [Subject::Command(0), incident] {
        page.perform(Intent::Story(StoryAction::Open(subject.clone())));
        let workspace = Workspace { selected: Some(subject), ..Workspace::default() };
        let mut other = Page::opened(page.host.save(&workspace, OpenAt::Current).hash);
        assert_eq!(other.story, page.story);
        assert_eq!(other.headline, page.headline);
        other.perform(Intent::Story(StoryAction::End));
        assert!(other.story.is_none());
    }
}

#[test]
fn a_stored_link_to_an_incident_opens_its_story() {
    let path = orrery_testkit::recordings("stored").join("0.10.0/incident.link");
    let page = Page::opened(std::fs::read_to_string(path).unwrap().trim());
    assert!(page.sentence().contains("exit with code 3"), "{}", page.sentence());
    assert_eq!(page.headline.number, Some((1, 3)));
}

#[test]
fn a_command_ends_the_story_without_a_branch() {
    let apply = Intent::Apply { file: "app.yaml".into(), text: CONFIG_MAP.into() };
    for command in [Intent::Type("kubectl get pods".into()), apply] {
        let mut page = started(&deployment("image: nginx"));
        page.send(Intent::Seek(SeekTo::Step(6)));
        page.send(Intent::Seek(SeekTo::Step(0)));
        page.send(command);
        assert!(page.story.is_none() && page.clock.playing);
        assert_eq!(page.host.session.branches().len(), 1);
    }
}

#[test]
fn the_first_apply_that_makes_a_pod_plays_and_so_does_the_first_of_ones_own() {
    let named = |name: &str| deployment("image: nginx").replace("web", name);
    let mut page = Page::new();
    page.run("kubectl get nodes");
    let saved = page.save(OpenAt::Current);
    press_apply(&mut page, &deployment("imagee: nginx"));
    watch(&mut page, 1);
    assert!(
        page.story.is_none() && page.headline.kind == CaptionKind::Fault,
        "{}",
        page.sentence()
    );
    assert!(page.sentence().contains("unknown field"), "{}", page.sentence());
    press_apply(&mut page, CONFIG_MAP);
    assert!(page.story.is_none() && page.clock.playing);
    for (example, plays) in [("deployment", true), ("pod", false)] {
        press_apply_of(&mut page, library().named(example).unwrap());
        assert_eq!(page.story.is_some(), plays, "{example}");
    }
    for (name, plays) in [("mine", true), ("second", false)] {
        watch(&mut page, 1);
        press_apply(&mut page, &named(name));
        assert_eq!(page.story.is_some(), plays, "{name}");
    }
    for document in [saved.hash, "example=first-pod".to_owned()] {
        page.open(document);
        press_apply(&mut page, &named("late"));
        assert!(page.host.derived.walkthrough.story.is_none());
    }
}

#[test]
fn scaling_down_is_not_called_all_ready() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment web --image=nginx --replicas=60", 40);
    page.run_for("kubectl scale deployment web --replicas=6", 1);
    let count = pods_state(&page.picture, &Default::default()).unwrap().count.unwrap();
    assert!(count.brief(Lang::En).ends_with("present, with `6` wanted."), "{count:?}");
}

#[test]
fn the_sentence_on_the_state_counts_the_ready_pods() {
    for seed in 1..=3 {
        let mut page = Page::of(Config::teaching(seed));
        page.run("kubectl create deployment web --image=nginx --replicas=5");
        let text = |page: &Page| {
            let rollouts = crate::map::rollouts::view(page.host.session.cluster(), &page.picture);
            let state = pods_state(&page.picture, &rollouts).unwrap();
            let sentences = state.count.into_iter().chain(state.problem);
            sentences.map(|it| it.brief(Lang::En).replace('`', "")).collect::<Vec<_>>().join(" ")
        };
        for _ in 0..15 {
            page.play(1);
            let keys = page.host.session.cluster().store().unwrap().keys();
            let pods = crate::map::picture::objects_with_prefix(keys, Resource::PODS, "default/");
            let expected = match pods.filter(|it| it.get::<Pod>().unwrap().is_ready()).count() {
                5 => "All 5 pods of web".to_owned(),
                ready => format!("{ready} of 5 pods"),
            };
            assert!(text(&page).starts_with(&expected), "{}", text(&page));
        }
        page.run_for("kubectl set image deployment/web nginx=nginx:no-such-tag", 15);
        let stuck = text(&page);
        assert!(
            stuck.contains("0 new and 4 old are ready") && stuck.contains("ImagePull"),
            "{stuck}"
        );
    }
}

#[test]
fn a_stored_link_to_a_write_opens_inside_etcd() {
    for (name, first) in [("write", "The API server on"), ("write-messages", "The request of")] {
        let path = orrery_testkit::recordings("stored").join(format!("0.10.1/{name}.link"));
        let page = Page::opened(std::fs::read_to_string(path).unwrap().trim());
        let entry = page.masters.as_ref().and_then(|it| it.entry.as_ref()).unwrap();
        assert_eq!(entry.name, "storefront");
        let text = orrery_view::story::plain(
            &page.story.as_ref().unwrap().steps[0].story().unwrap().text[0],
        );
        assert!(text.starts_with(first), "{text}");
    }
}
