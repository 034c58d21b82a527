//! Tests of *Why this spread?* and of its reruns.

use orrery_view::spread::{RERUNS, Rerun, Spread};

use super::*;

fn skewed() -> Page {
    let case = include_str!("../panel/why/cases/spread.case");
    let script = case.lines().take_while(|it| !it.contains("3-2-1"));
    let script: Vec<&str> = script.filter(|it| !it.starts_with("#?")).collect();
    Page::after_script(script.join("\n") + "\n")
}

fn spread(page: &mut Page, name: &str) -> Spread {
    match page.panel(&Topic::Spread(ObjectId::new("Deployment", "default", name))).blocks.pop() {
        Some(Block::Spread(spread)) => *spread,
        other => panic!("{other:?}"),
    }
}

fn counts(spread: &Spread) -> Vec<u32> {
    spread.domains.iter().map(|it| it.pods).collect()
}

#[test]
fn a_broken_constraint_shows_the_old_pod_that_was_counted() {
    let mut page = skewed();
    let found = spread(&mut page, "web");
    assert_eq!((counts(&found), found.broken), (vec![1, 3, 2], Some(1)));
    let before = found.before.unwrap();
    assert_eq!(before.iter().map(|it| it[0]).collect::<Vec<_>>(), [1, 3, 2]);
    assert!(before[0][1] > 0, "{before:?}");
    assert!(page.sentence().contains("3-2-1"), "{}", page.sentence());
}

#[test]
fn reruns_differ_without_the_fix_and_each_opens_as_it_ended() {
    let recipe = spread(&mut skewed(), "web").recipe;
    let run = |number, has_fix, wants_script| {
        crate::reruns::run(&Rerun { recipe: recipe.clone(), number, has_fix, wants_script })
    };
    let uneven = (0..RERUNS).find(|it| run(*it, false, false).is_uneven).unwrap();
    assert!((0..RERUNS).any(|it| run(it, false, false).counts == [2, 2, 2]));
    assert_eq!(run(uneven, true, false).counts, [2, 2, 2]);
    let outcome = run(uneven, false, true);
    let mut opened = Page::opened(outcome.script.unwrap());
    assert_eq!(counts(&spread(&mut opened, "web")), outcome.counts);
}

#[test]
fn a_rerun_deletes_the_counterpart_of_a_named_pod() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment web --image=nginx --replicas=3", 20);
    let pod = page.own_pods().next().unwrap().name.clone();
    page.run_for(&format!("kubectl delete pod {pod}"), 10);
    let recipe = spread(&mut page, "web").recipe;
    let outcome =
        crate::reruns::run(&Rerun { recipe, number: 0, has_fix: false, wants_script: true });
    let opened = Page::opened(outcome.script.unwrap());
    let run = opened.host.session.runs().newest_first().next().unwrap();
    assert!(!run.line.contains(pod.as_str()));
    assert_eq!(run.state, orrery_terminal::RunState::Exited(0));
}

#[test]
fn the_reasons_account_for_every_pod() {
    let mut page = Page::new();
    page.run_for(
        "kubectl cordon node-3 && kubectl create deployment web --image=nginx --replicas=4",
        20,
    );
    let found = spread(&mut page, "web");
    assert_eq!((counts(&found).iter().sum::<u32>(), found.broken), (4, None));
    let (filters, scores): (Vec<_>, Vec<_>) = found.reasons.iter().partition(|it| it.is_filter);
    let filters: Vec<_> = filters.iter().map(|it| (it.pods, it.text.as_str())).collect();
    assert_eq!(filters, [(4, "a node was cordoned")]);
    assert_eq!(scores.iter().map(|it| it.pods).sum::<u32>(), 4);
}

#[test]
fn the_reasons_name_a_workers_taint_and_a_preferred_anti_affinity() {
    let mut page = Page::new();
    page.run("kubectl taint node node-3 gpu:NoSchedule");
    let text = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2,
        selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {
        containers: [{name: web, image: nginx}], affinity: {podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {
        topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}}]}}}}}}";
    page.apply_text("web.yaml", text);
    page.play(20);
    let found = spread(&mut page, "web");
    let reasons: Vec<_> = found.reasons.iter().map(|it| (it.pods, it.text.as_str())).collect();
    assert_eq!(reasons[0], (2, "a taint ruled nodes out"));
    let won = (1, "the score for pod affinity or anti-affinity won");
    assert!(reasons.contains(&won), "{reasons:?}");
}

#[test]
fn a_workers_taint_is_a_reason_also_if_the_masters_taint_is_tolerated() {
    let mut page = Page::new();
    page.run("kubectl taint node node-3 gpu:NoSchedule");
    let text = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {
        selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {
        tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}],
        containers: [{name: web, image: nginx}]}}}}";
    page.apply_text("web.yaml", text);
    page.play(20);
    assert_eq!(spread(&mut page, "web").reasons[0].text, "a taint ruled nodes out");
}
