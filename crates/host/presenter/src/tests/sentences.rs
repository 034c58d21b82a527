//! Single sentences of the page, each in a state where a simpler rule would make it false.

use orrery_view::node::ComponentState;

use super::*;

fn web_on_a_stopped_node() -> Page {
    let mut page = Page::with_web();
    page.send(Intent::Select(Some(web())));
    page.send(Intent::Fault(Fault::StopHost("node-2".into())));
    page
}

fn web() -> Subject {
    ObjectId::new("Deployment", "default", "web").into()
}

fn skip(page: &mut Page, seconds: u64) {
    page.perform(Intent::SkipAhead(Duration::from_secs(seconds)));
}

#[test]
fn a_workload_follows_its_node_from_the_stop_to_the_eviction() {
    let mut page = web_on_a_stopped_node();
    assert_eq!(page.causes().last().unwrap(), "You stopped node-2");
    skip(&mut page, 70);
    let chain = page.causes();
    assert!(chain.iter().any(|it| it.ends_with("marked Node node-2 NotReady")), "{chain:#?}");
    assert!(page.headline(&Topic::Diagnosis(web())).unwrap().title.contains("powered off"));
    skip(&mut page, 300);
    let chain = page.causes();
    let [.., not_ready, taint, eviction] = &chain[..] else { panic!("{chain:#?}") };
    assert!(not_ready.ends_with("NotReady") && taint.ends_with(":NoExecute"), "{chain:#?}");
    assert!(eviction.contains("evicted Pod web-"), "{chain:#?}");
    assert!(chain.iter().all(|it| !it.contains("updated")), "{chain:#?}");
    // The pod has been replaced, so its node is no longer the Deployment's fault.
    assert_eq!(page.headline(&Topic::Diagnosis(web())), None);
}

#[test]
fn kube_proxy_lacks_a_pod_only_if_there_is_none() {
    let proxy = |page: &Page| {
        page.picture.workers["node-2"].components.as_ref().unwrap().state(Part::Proxy)
    };
    let mut page = web_on_a_stopped_node();
    skip(&mut page, 70);
    page.send(Intent::Fault(Fault::HealAll));
    while proxy(&page) != ComponentState::Running {
        assert_ne!(proxy(&page), ComponentState::NoPod);
        page.perform(Intent::SkipAhead(Duration::from_millis(50)));
    }
    page.run_for("kubectl delete daemonset kube-proxy -n kube-system", 40);
    assert_eq!(proxy(&page), ComponentState::NoPod);
}

#[test]
fn a_history_says_what_it_leaves_out() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx");
    (2..9).for_each(|n| page.run(&format!("kubectl scale deploy/web --replicas={n}")));
    page.send(Intent::Select(Some(web())));
    let chain = page.causes();
    assert_eq!(chain[2], "Changes before the last 5 are not shown");
    assert_eq!(chain.last().unwrap(), "kubectl scaled Deployment web from 7 to 8");
}

#[test]
fn the_sixth_silent_node_has_a_countdown_too() {
    let mut page = Page::opened("cluster kubeadm\nnodes 14");
    (1..6).for_each(|n| page.send(Intent::Fault(Fault::StopHost(format!("node-{n}").into()))));
    skip(&mut page, 70);
    page.send(Intent::Fault(Fault::StopHost("node-9".into())));
    assert!(page.sentence().starts_with("node-9 is silent"));
}

#[test]
fn only_the_users_write_has_stages() {
    let mut page = Page::new();
    page.send(Intent::Bench(true));
    page.send(Intent::Raft(RaftAction::Write));
    page.play(1);
    page.send(Intent::Fold(true));
    let captions: Vec<String> = (0..60).map(|_| page.next_step()).collect();
    assert!(captions.iter().any(|it| it.contains("so it is committed")), "{captions:#?}");
    assert!(captions.iter().all(|it| !it.starts_with("Commit:")), "{captions:#?}");
}

#[test]
fn a_lost_message_is_named_and_unlisted_timers_are_counted() {
    let mut page = Page::in_raft(Config::etcd(1, 7, 2));
    let leader = page.raft.leader().unwrap().name.clone();
    page.send(Intent::Raft(RaftAction::Member(leader, MemberAction::Crash)));
    assert!(page.next_step().ends_with("and 4 more."), "{}", page.caption());

    let mut page = Page::in_raft(Config::etcd(1, 3, 6));
    page.next_step();
    page.send(Intent::Raft(RaftAction::Member("m1".into(), MemberAction::Crash)));
    let captions: Vec<String> = (0..6).map(|_| page.next_step()).collect();
    assert!(captions.iter().any(|it| it.ends_with("is lost: heartbeat.")), "{captions:#?}");
}

#[test]
fn a_pod_that_does_not_fit_is_offered_the_cordoned_node() {
    let mut page = Page::new();
    page.run("kubectl cordon node-1 && kubectl create deployment web --image=nginx --replicas=0");
    page.run("kubectl set resources deploy/web --requests=cpu=1500m");
    page.run_for("kubectl scale deploy/web --replicas=3", 20);
    let blocks = page.panel(&Topic::Diagnosis(web())).blocks;
    let Block::Headline(fix) = &blocks[2] else { panic!("{blocks:#?}") };
    assert!(fix.text.starts_with("Node `node-1` is cordoned, so it accepts no pod."), "{fix:?}");
    assert_eq!(fix.buttons[0].0, "Uncordon node-1");
    page.run_for(fix.buttons[0].1.command().unwrap(), 20);
    assert_eq!(page.ready("web"), 3);
}

#[test]
fn a_write_that_outlives_its_leader_is_named_when_it_commits() {
    let mut page = Page::in_raft(Config::etcd(1, 3, 6));
    page.perform(Intent::Raft(RaftAction::Write));
    while !page.next_step().starts_with("Majority") {}
    page.send(Intent::Raft(RaftAction::Member("m3".into(), MemberAction::Crash)));
    let commit = (0..90).map(|_| page.next_step()).find(|it| it.starts_with("Commit")).unwrap();
    assert!(commit.contains("This step also covers x=1, at index"), "{commit}");
}

#[test]
fn a_link_opens_with_the_same_colors() {
    let colors = |page: &Page| {
        let workloads = page.picture.objects.values().filter(|it| it.slot.is_some());
        workloads.map(|it| (it.id.name.clone(), it.slot)).collect::<Vec<_>>()
    };
    let mut page = Page::new();
    let mut other = Page::new();
    page.run("kubectl create deployment web --image=nginx");
    page.run("kubectl create deployment api --image=nginx");
    other.open(page.host.report());
    assert_eq!(colors(&page).len(), 2);
    assert_eq!(colors(&other), colors(&page));
}

#[test]
fn a_workload_is_not_called_ready_during_its_rollout() {
    let mut page = Page::with_web();
    page.send(Intent::Select(Some(web())));
    page.run_for("kubectl set image deploy/web nginx=httpd", 1);
    let answer = |page: &Page| page.details().answer.clone().unwrap();
    assert_eq!(answer(&page), Explanation::RollingOut(1, 3, 3));
    page.play(60);
    assert_eq!(answer(&page), Explanation::Progress(3, 3));
}

#[test]
fn a_lesson_is_shared_without_the_progress_in_it() {
    let start = |page: &Page| page.save(OpenAt::Start);
    assert_eq!(start(&Page::opened("example=one-write")).hash, "example=one-write");
    let library = start(&Page::opened("example=one-command"));
    assert_eq!(library.hash, "example=one-command");
    let mut own = Page::opened(library.script);
    let first = start(&own).hash;
    own.perform(Intent::Player(PlayerAction::GoTo(1)));
    assert!(first.starts_with("s1.") && start(&own).hash == first);
    assert_eq!(Page::opened(first).player.unwrap().current, 0);
}

#[test]
fn a_custom_resource_has_details_and_its_kind_becomes_valid() {
    let mut page = Page::new();
    let text = "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: web}\nspec: {}\n";
    page.send(Intent::Check { file: "route.yaml".into(), text: text.into() });
    assert_eq!(page.review().diagnostics.len(), 1);
    page.send(Intent::Apply { file: "route.yaml".into(), text: text.into() });
    page.play(5);
    let install = page.problems().remove(0).buttons.remove(0);
    let ButtonAction::Send(install) = install.1 else { panic!() };
    page.send(install);
    page.play(20);
    assert_eq!(page.review().diagnostics.len(), 0);
    page.send(Intent::Select(Some(ObjectId::new("HTTPRoute", "default", "web").into())));
    assert!(page.inspector.as_ref().is_some_and(|it| !it.gone && it.yaml.contains("HTTPRoute")));
    assert_eq!(page.causes().last().unwrap(), "kubectl created HTTPRoute web");
}

#[test]
fn a_command_in_a_narrated_lesson_runs_until_it_times_out() {
    let mut page = Page::opened("example=figure-8");
    page.send(Intent::Bench(true));
    page.seek(SeekTo::Step(1));
    for line in ["etcdctl member list", "etcdctl put a 1", "etcdctl endpoint status --cluster"] {
        page.run(line);
        assert!(!page.host.session.cluster().terminal().busy(), "{line}");
    }
}

#[test]
fn a_drain_that_a_budget_blocks_says_so_and_can_be_stopped() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx --replicas=3");
    page.run_for("kubectl create pdb web --selector=app=web --min-available=3", 20);
    page.run_for("kubectl drain node-1 --ignore-daemonsets", 32);
    let node = page.panel(&Topic::Diagnosis(Subject::node("node-1"))).blocks;
    assert!(format!("{node:?}").contains("kubectl uncordon node-1"), "{node:#?}");
    assert!(page.sentence().starts_with("The drain waits"), "{}", page.sentence());
    page.press_in_caption();
    assert!(!page.sentence().contains("waits") && !page.host.session.cluster().terminal().busy());
}
