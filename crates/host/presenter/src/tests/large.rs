//! Tests of the large map: its counts, its sample, its lessons and its guards.

use orrery_view::overview::{Coloring, Overview, OverviewQuery, PodState};
use orrery_view::player::Phase;
use orrery_view::story::Actor;

use super::*;

impl Page {
    fn overview(&self) -> &Overview {
        self.overview.as_ref().expect("the cluster is large")
    }

    fn query(&mut self, query: OverviewQuery) {
        self.send(Intent::Overview(query));
    }
}

const WEB: &str = "cluster bare qps=1000\nnodes 120 zones=3\n\
    $ kubectl create deployment web --image=nginx --replicas=240\nwait 5s\n";

#[test]
fn counts_follow_a_rollout_and_a_lost_zone_in_both_directions() {
    let mut page = Page::opened(WEB);
    let before = page.overview().clone();
    let position = page.clock.position;
    assert_eq!((before.zones.len(), before.totals().pods), (3, [240, 0, 0, 0, 0]));
    assert!(before.has_stand_ins && before.colored.as_ref().is_some_and(|it| it.id.name == "web"));

    page.send(Intent::Fault(Fault::StopHost("zone/zone-b".into())));
    assert_eq!(page.overview().zones[1].totals().off, 40);
    page.play(60);
    let lost = page.overview().zones[1].totals();
    assert_eq!((lost.not_ready, lost.count(PodState::Unready)), (40, lost.pods_total()));

    page.send(Intent::Run("kubectl set image deployment/web nginx=nginx:1.28".into()));
    page.play(1);
    assert!(page.overview().totals().updated_percent().is_some(), "{:?}", page.overview().totals());
    page.send(Intent::Fault(Fault::HealAll));
    assert!(page.host.report().contains("power on zone/zone-b"));
    page.play(15);
    assert_eq!(page.overview().totals().pods, [240, 0, 0, 0, 0]);

    page.seek(SeekTo::Position(position));
    assert_eq!(*page.overview(), before);
}

#[test]
fn the_picture_is_a_sample_that_follows_the_search_and_the_selection() {
    let mut page = Page::opened(WEB);
    assert!(page.overview().is_sampled && page.picture.workers.len() == 3);
    page.query(OverviewQuery { search: "NODE-11".into(), ..OverviewQuery::default() });
    assert_eq!(
        page.overview().matches[..2].iter().map(|it| &it.node).collect::<Vec<_>>(),
        ["node-11", "node-110"]
    );

    page.query(OverviewQuery { node: Some("node-77".into()), ..OverviewQuery::default() });
    let is_there = |pod: &&orrery_view::pod::PodView| pod.node.as_deref() == Some("node-77");
    let pods: Vec<_> = page.picture.pods.values().filter(is_there).map(|it| it.object()).collect();
    let zone = page.overview().zone_of("node-77").unwrap();
    let cell = zone.cells.iter().find(|cell| cell.name == "node-77").unwrap();
    assert!(!pods.is_empty() && pods.len() == cell.pods_total() as usize);

    page.query(OverviewQuery { coloring: Coloring::Fullness, ..OverviewQuery::default() });
    assert!(!page.picture.workers.contains_key("node-77") && page.overview().colored.is_none());
    page.send(Intent::Select(Some(pods[0].clone().into())));
    assert_eq!(page.picture.pods.values().filter(is_there).count(), 1);
    let events = &page.details().events;
    assert!(events.iter().any(|event| event.reason == "Scheduled"), "{events:?}");

    page.perform(Intent::CreateCluster(NewCluster::default()));
    assert!(page.overview.is_none() && page.picture.workers.len() == 3);
    assert!(page.picture.pods.values().all(|pod| pod.is_system()));
}

#[test]
fn the_causes_of_a_pod_are_its_own() {
    let mut page = Page::opened(WEB);
    let pods: Vec<_> = page.picture.pods.values().cloned().collect();
    assert!(pods.len() > 3);
    for pod in pods {
        page.send(Intent::Select(Some(pod.subject())));
        let causes = &page.details().causes;
        let events: Vec<_> = causes.iter().filter_map(Step::event).collect();
        let [ActivityEvent::Ran(_), .., ActivityEvent::Scheduled(_, node), last] = events[..]
        else {
            panic!("{events:#?}")
        };
        assert_eq!(Some(node), pod.node.as_ref());
        assert_eq!(*last, ActivityEvent::Updated(Actor::Kubelet("".into()), pod.object()));
    }
}

#[test]
fn pending_pods_are_counted_by_reason() {
    let page = Page::opened(
        "cluster bare\nnodes 21 pods=1\n\
         $ kubectl create deployment a --image=nginx --replicas=25\nwait 9s\n",
    );
    let pending: Vec<_> =
        page.overview().pending.iter().map(|it| (&*it.reason, it.count)).collect();
    assert_eq!((pending, page.overview().totals().fullness), (vec![("Too many pods", 4)], 100));
    assert!(!page.overview().is_sampled && page.picture.pods.len() == 25);
}

#[test]
fn a_large_cluster_can_be_canceled_and_has_stand_ins_above_500_workers() {
    let mut page = Page::new();
    let large = NewCluster { masters: 1, workers: 501, ..NewCluster::default() };
    page.send(Intent::CreateCluster(large.clone()));
    (0..20).for_each(|_| _ = page.host.run(Duration::ZERO));
    page.perform(Intent::Interrupt);
    assert!(page.overview.is_none() && page.picture.workers.len() == 3);
    page.perform(Intent::CreateCluster(large));
    assert_eq!((page.overview().totals().nodes, page.overview().totals().not_ready), (501, 0));
    assert!(page.host.report().contains("cluster bare qps=1000\n"));
}

#[test]
fn playback_pauses_once_when_the_memory_has_grown_past_its_limit() {
    let mut page = Page::new();
    page.host.memory.size = || 3000;
    for plays in [false, true] {
        page.send(Intent::Play);
        page.host.run(Duration::from_millis(10));
        assert_eq!(page.host.speed().is_some(), plays);
    }
}

/// Returns a lesson of the library with a fortieth of its nodes and a hundredth of its pods. At
/// its own size it takes minutes without optimizations.
fn scaled_lesson(id: &str) -> String {
    let text = library().named(id).unwrap().text;
    text.replace("nodes 1000", "nodes 25")
        .replace("10000", "100")
        .replace("is 8000", "is 80")
        .replace("wait 8s", "wait 300ms")
}

#[test]
fn the_large_lessons_reach_their_goals() {
    for id in ["large-spread", "large-update", "large-zone-lost"] {
        let (script, errors) = orrery_scenario::Script::parse(&scaled_lesson(id));
        let transcript = orrery_scenario::run(&script);
        assert!(errors.is_empty() && transcript.differences().count() == 0, "{id}: {transcript}");
    }
}

#[test]
fn a_seek_waits_for_the_step_that_is_playing() {
    let mut page = Page::opened(scaled_lesson("large-spread"));
    for _ in 0..2 {
        // The first press may only end the first step.
        page.perform(Intent::Player(PlayerAction::Next));
    }
    assert_eq!(page.player.as_ref().unwrap().step.phase, Phase::Predicting);
    page.send(Intent::Player(PlayerAction::Predict(String::new())));
    page.send(Intent::Seek(SeekTo::Start));
    assert!(page.clock.position > 0, "the step is not played at once");
    page.work();
    assert_eq!((page.clock.position, page.overview().totals().pods_total()), (0, 0));
    page.seek(SeekTo::Now);
    assert!(page.overview().zones.iter().all(|zone| zone.totals().pods_total() == 20));
}

#[test]
fn playback_takes_longer_slices_only_when_it_is_far_behind() {
    let mut page = Page::opened(WEB);
    page.run("kubectl scale deployment web --replicas=480");
    page.send(Intent::Play);
    let mut events = |millis| {
        let before = page.host.session.cluster().moment().position;
        page.host.run(Duration::from_millis(millis));
        page.host.session.cluster().moment().position - before
    };
    let short = events(999);
    let long = events(1000);
    assert!(short > 0 && long >= 4 * short, "{short} and {long}");
}

#[test]
fn fast_playback_updates_a_map_of_many_hosts_half_as_often() {
    let mut page = Page::opened("cluster bare qps=1000\nnodes 2000\n");
    let mut updates = |speed| {
        page.send(Intent::SetSpeed(speed));
        page.send(Intent::Play);
        let due = (0..24).filter(|_| {
            page.drain();
            crate::map::overview::LargeMap::is_picture_due(crate::context::context!(page.host))
        });
        due.count()
    };
    assert_eq!([Speed::REAL, Speed::REAL.shifted(true)].map(&mut updates), [4, 2]);
}
