//! Tests of stories, which hold each caption against what is highlighted and against the cluster.

use super::*;
use orrery_api::Resource;
use orrery_api::types::Pod;
use orrery_i18n::story;
use orrery_ui_model::caption::pods_state;
use orrery_view::story::StoryAction;

const WHOLE: &str = "Send, Store, ReplicaSet, Pods, Schedule, Pull image, Start, Ready";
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
    page.send(Intent::Play);
    page.send(Intent::Apply { file: "app.yaml".into(), text: text.into() });
    page.perform(Intent::Story(StoryAction::PlayFirst));
}

fn started(text: &str) -> Page {
    let mut page = Page::new();
    press_apply(&mut page, text);
    page
}

fn outline(page: &Page) -> Vec<Step> {
    page.host.derived.story.as_ref().map(|it| it.view().steps.clone()).unwrap_or_default()
}

fn watch(page: &mut Page, seconds: u64) {
    for _ in 0..seconds * 10 {
        page.host.run(Duration::from_millis(100));
        page.drain();
    }
}

/// Checks every step, forward and then backward, and returns their labels.
fn check_story(page: &mut Page) -> String {
    let steps = outline(page);
    assert!(steps.is_sorted_by_key(|step| step.position));
    for at in (0..steps.len()).chain((0..steps.len()).rev()) {
        page.send(Intent::Seek(SeekTo::Step(at)));
        check_step(page, &steps[at]);
    }
    let objects = steps.iter().map(|step| &step.story().unwrap().object);
    let mut pods: Vec<_> = objects.filter(|id| id.kind == "Pod").collect();
    pods.dedup();
    assert!(pods.len() <= 1, "{pods:?}");
    let labels: Vec<String> =
        steps.iter().map(|it| story::step_short(&it.content, Lang::En)).collect();
    labels.join(", ")
}

fn check_step(page: &Page, step: &Step) {
    let story = step.story().unwrap();
    let text = &story.text[0];
    let names = |name: &str| story.text.iter().all(|it| it.contains(&format!("`{name}`")));
    assert_eq!(page.clock.position, step.position, "{text}");
    assert_eq!(page.step.changed, [Subject::Object(story.object.clone())], "{text}");
    assert!(names(&story.object.name) && page.flights.len() <= 1, "{text}");
    let pod = page.picture.pods.values().find(|pod| pod.object() == story.object);
    let exists = pod.is_some() || page.picture.objects.contains_key(&story.object);
    let node = pod.and_then(|pod| pod.node.as_deref()).unwrap_or_default();
    let state = pod.map(|pod| pod.look);
    let acts = |part| matches!(page.step.parts[0], Location::Part(_, it) if it == part);
    let on_node = |part| names(node) && page.step.parts.contains(&Location::part(node, part));
    let holds = match story.label[0].as_str() {
        "Send" => !exists && page.step.parts == [Location::Terminal],
        "Refused" => !exists && acts(Part::Apiserver),
        "Store" => exists && acts(Part::Apiserver),
        "ReplicaSet" | "Pods" => exists && node.is_empty() && acts(Part::Controllers),
        "Schedule" => names(node) && acts(Part::Scheduler) && page.flights[0].label.ends_with(node),
        "Pull image" | "Init" | "Start" => {
            on_node(Part::Runtime) && state != Some(PodDisplayState::Ready)
        }
        "Ready" => on_node(Part::Kubelet) && state == Some(PodDisplayState::Ready),
        "Complete" => on_node(Part::Kubelet) && state == Some(PodDisplayState::Succeeded),
        _ => story.is_failure && exists && state != Some(PodDisplayState::Ready),
    };
    assert!(holds, "{text}: {pod:?}, {:?}", page.step);
}

#[test]
fn every_sentence_is_about_the_highlighted_pod() {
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
        for (image, end) in [(first, "Ready"), (second, "Ready"), (missing, "Problem")] {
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
    check(pod, "Send, Store, Schedule, Pull image, Init, Start, Ready");
    check(job, "Send, Store, Pods, Schedule, Pull image, Start, Ready, Complete");
    let set = workload("StatefulSet", 2, "image: nginx");
    check(&set, "Send, Store, Pods, Schedule, Pull image, Start, Ready");
    check(CONFIG_MAP, "Send, Store");
    check(&format!("{CONFIG_MAP}---\n{}", deployment("image: nginx")), WHOLE);
    check("not: [yaml", "");
    check(&format!("{CONFIG_MAP}---\n{}", deployment("image: nginx").replace("/v1", "/v9")), "");
}

#[test]
fn a_story_that_fails_stops_at_the_cause() {
    let quota =
        "apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: small}\nspec: {hard: {pods: 0}}";
    for (text, cause) in [
        (deployment("imagee: nginx"), "unknown field"),
        (format!("{quota}\n---\n{}", deployment("image: nginx")), "small"),
        (deployment("image: nginx, resources: {requests: {cpu: 64}}"), "CPU"),
        (deployment("image: 'nginx:no-such-tag'"), "no-such-tag"),
        (deployment("image: nginx, envFrom: [{secretRef: {name: keys}}]"), "keys"),
        (deployment("image: busybox, command: [sh, -c, 'sleep 2; exit 3']"), "code 3"),
        (deployment("image: nginx, readinessProbe: {httpGet: {port: 81}}"), "readinessProbe"),
    ] {
        let mut page = started(&text);
        watch(&mut page, 45);
        let last = outline(&page).pop().expect(cause);
        let sentence = &last.story().unwrap().text[0];
        assert!(last.is_failure() && sentence.contains(cause), "{sentence}");
        assert!(!page.clock.playing && page.clock.position == last.position, "{sentence}");
        check_story(&mut page);
    }
}

#[test]
fn time_plays_on_after_the_story_and_trace_repeats_it() {
    let mut page = started(&deployment("image: nginx"));
    let first = outline(&page);
    watch(&mut page, 10);
    assert_eq!(page.clock.position, first[2].position);
    assert!(!page.clock.is_rewound());
    watch(&mut page, 30);
    assert!(page.host.derived.story.is_none() && page.clock.playing);
    assert_eq!(page.clock.grain, StepSize::Message);

    page.perform(Intent::Story(StoryAction::Open(1)));
    assert_eq!(outline(&page), first);
    assert!(!page.clock.playing && page.clock.position == first[0].position);
    page.send(Intent::Select(Some(Subject::Command(1))));
    assert!(outline(&page).is_empty() && page.inspector.is_some());
    page.perform(Intent::Story(StoryAction::End));
    assert!(page.clock.playing && page.host.session.is_at_head() && page.inspector.is_none());
}

#[test]
fn a_command_ends_the_story_without_a_branch() {
    let apply = Intent::Apply { file: "app.yaml".into(), text: CONFIG_MAP.into() };
    for command in [Intent::Type("kubectl get pods".into()), apply] {
        let mut page = started(&deployment("image: nginx"));
        page.send(Intent::Seek(SeekTo::Step(7)));
        page.send(Intent::Seek(SeekTo::Step(0)));
        page.send(command);
        assert!(page.host.derived.story.is_none() && page.clock.playing);
        assert_eq!(page.host.session.branches().len(), 1);
    }
}

#[test]
fn only_the_first_apply_of_a_new_session_plays_its_story() {
    let mut page = Page::new();
    page.run("kubectl get nodes");
    let saved = page.save(OpenAt::Current);
    press_apply(&mut page, CONFIG_MAP);
    assert!(page.host.derived.story.is_some());
    press_apply(&mut page, &deployment("image: nginx"));
    assert!(page.host.derived.story.is_none());
    for document in [saved.hash, "example=first-pod".to_owned()] {
        page.open(document);
        press_apply(&mut page, CONFIG_MAP);
        assert!(page.host.derived.story.is_none());
    }
}

#[test]
fn a_command_without_a_pod_opens_its_whole_trace() {
    let mut page = Page::new();
    page.run("kubectl get nodes");
    page.perform(Intent::Story(StoryAction::Open(0)));
    assert_eq!(page.clock.position, page.details().steps()[0].position);
    page.perform(Intent::Select(None));
    assert!(page.host.derived.story.is_none() && !page.clock.is_rewound());
}

#[test]
fn the_sentence_on_the_state_counts_the_ready_pods() {
    for seed in 1..=3 {
        let mut page = Page::of(Config::teaching(seed));
        page.run("kubectl create deployment web --image=nginx --replicas=5");
        let text = |page: &Page| {
            let rollouts = crate::map::rollouts::view(page.host.session.cluster(), &page.picture);
            pods_state(&page.picture, &rollouts, Lang::En).unwrap().replace('`', "")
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
