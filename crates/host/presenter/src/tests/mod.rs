//! End-to-end tests from intents to view changes, on the teaching cluster.

mod app;
mod app_faults;
mod application;
mod applied;
mod causes;
mod close_up_fit;
mod close_up_truth;
mod diagnosis;
mod diagrams;
mod document;
mod downloads;
mod editing;
mod figures;
mod first_visit;
mod focus;
mod hints;
mod large;
mod masters;
mod masters_truth;
mod narrator;
mod network;
mod page;
mod past;
mod pastes;
mod player;
mod pod_env;
mod pod_truth;
mod posters;
mod profiles;
mod provided;
mod raft;
mod raft_sandbox;
mod raft_writes;
mod recordings;
mod relay;
mod results;
mod router;
pub(crate) mod scripts;
mod sentences;
mod server;
mod shells;
mod spread;
mod stored;
mod stored_truth;
mod story;
mod story_truth;
mod traffic;
mod traffic_truth;
mod truth;
mod tutorial;
mod users;
mod verdict;
mod walkthrough;
mod workers;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use self::page::Page;
use super::Presenter;
use crate::library_tests::library;
use orrery_cluster::Config;
use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host, Notice};
use orrery_protocol::relay::Relay;
use orrery_sim::{Duration, Rng};
use orrery_ui_model::console::ConsoleChange;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Headline, Topic};
use orrery_view::clock::{BranchId, ClockView, SeekTo, Speed, StepSize};
use orrery_view::compare::{Comparison, SubjectState};
use orrery_view::document::{NewCluster, OpenAt, OpenError, OpenResult, SavedSession, Workspace};
use orrery_view::editor::FileView;
use orrery_view::flight::{Flight, StepView};
use orrery_view::inspector::InspectorView;
use orrery_view::network::NetworkView;
use orrery_view::picture::{Picture, diff};
use orrery_view::player::PlayerAction;
use orrery_view::pod::PodDisplayState;
use orrery_view::raft::{MemberAction, RaftAction, RaftMember, RaftView, SandboxMembers};
use orrery_view::story::{ActivityEvent, Explanation, Fault, plain};
use orrery_view::stream::{StreamQuery, StreamWindow};
use orrery_view::subject::{Location, ObjectId, Part, Subject};
use orrery_view::walkthrough::Step;

#[test]
fn applied_deployment_schedules_its_pods() {
    let mut page = Page::new();
    assert_eq!(page.picture.workers.len(), 3);
    page.apply("deployment");
    assert_eq!(page.output.last().unwrap(), "deployment.apps/storefront created");
    page.play(10);
    assert_eq!(page.ready("storefront"), 3);

    let pod = page.own_pods().next().unwrap().clone();
    page.send(Intent::Select(Some(pod.subject())));
    let view = page.inspector.clone().unwrap();
    let Some(Explanation::Placed(node, 3, _)) = view.answer else { panic!("{:?}", view.answer) };
    assert_eq!(Some(node), pod.node);
    let first = view.causes[0].event().unwrap();
    assert_eq!(*first, ActivityEvent::Applied("deployment.yaml".into()), "{:#?}", view.causes);
    let mut events = view.causes.iter().filter_map(Step::event);
    assert!(events.any(|event| matches!(event, ActivityEvent::Scheduled(3, _))));
    assert!(view.events.iter().any(|event| event.reason == "Scheduled"));
    assert!(view.yaml.contains("nodeName:"));
    let write = view.write.unwrap();
    assert_eq!(write.changed_by, ["ServiceAccount", "Priority", "DefaultTolerationSeconds"]);
    assert_eq!(write.user, "system:serviceaccount:kube-system:replicaset-controller");
    assert!(write.revision > 0);
}

#[test]
fn apply_while_paused_notifies_if_pods_exist() {
    let mut page = Page::new();
    page.apply("deployment");
    assert_eq!(page.paused_notices, 0, "the empty view has its own hint");
    page.play(10);
    page.apply("pod");
    assert_eq!(page.paused_notices, 1);
    page.send(Intent::Play);
    page.apply("rs");
    assert_eq!(page.paused_notices, 1);
}

#[test]
fn inspector_shows_pod_logs() {
    let mut page = Page::new();
    page.apply("deployment");
    let logs = |page: &Page| {
        page.own_pods().take(1).map(|it| page.host.logs(&it.subject())).collect::<String>()
    };
    assert_eq!(logs(&page), "");
    page.play(10);
    assert!(logs(&page).contains("httpd -D FOREGROUND"), "{}", logs(&page));
    assert_eq!(page.host.logs(&ObjectId::node("node-1").into()), "");
}

#[test]
fn a_meter_counts_a_pod_that_crashes_but_not_one_that_has_failed() {
    let spec = r#"{"spec":{"containers":[{"name":"a","image":"busybox","command":["false"],"resources":{"requests":{"cpu":"1"}}}]}}"#;
    for (restart, is_counted) in [("Always", true), ("Never", false)] {
        let mut page = Page::new();
        let line =
            format!("kubectl run a --image=busybox --restart={restart} --overrides='{spec}'");
        page.send(Intent::Run(line));
        page.play(20);
        let mut shares = page.picture.workers.values().flat_map(|it| &it.cpu.shares);
        assert_eq!(shares.any(|it| it.amount == 1000), is_counted, "{restart}");
    }
}

#[test]
fn pending_pod_reports_the_insufficient_resource() {
    let mut page = Page::new();
    let requests = "{\"spec\":{\"containers\":[{\"name\":\"big\",\"image\":\"nginx\",\
                    \"resources\":{\"requests\":{\"cpu\":\"3\"}}}]}}";
    page.send(Intent::Run(format!("kubectl run big --image=nginx --overrides='{requests}'")));
    page.play(5);
    page.send(Intent::Select(Some(ObjectId::new("Pod", "default", "big").into())));
    let view = page.inspector.clone().expect("the pod");
    let Some(Explanation::Lacking(resource, needs, node, free)) = view.answer else {
        panic!("{:?} {:?}", view.answer, page.output)
    };
    assert_eq!((resource.as_str(), needs.as_str()), ("cpu", "3"));
    assert!(node.starts_with("node-") && free.as_str() <= "2", "{node} has {free}");
}

#[test]
fn typed_line_runs_until_its_shell_opens() {
    let mut page = Page::new();
    let line = "kubectl run box -it --rm --restart=Never --image=busybox -- sh";
    page.run(line);
    assert!(page.in_container, "{:?}", page.clock);
    page.perform(Intent::Type("echo in $PWD".into()));
    assert!(page.output.iter().any(|line| line == "in /"), "{:?}", page.output);

    // An interrupt stops the command but not the shell.
    for intent in [Intent::Type("sleep 10000".into()), Intent::Interrupt] {
        page.perform(intent);
    }
    page.perform(Intent::Type("echo still".into()));
    assert!(
        page.in_container && page.output.iter().any(|line| line == "still"),
        "{:?}",
        page.output
    );
    page.perform(Intent::Type("exit".into()));
    let gone = "pod \"box\" deleted from default namespace";
    assert!(!page.in_container && page.output.iter().any(|line| line == gone), "{:?}", page.output);
}

#[test]
fn long_output_is_emitted_in_order_over_several_frames() {
    let mut page = Page::new();
    let text = (0..2000).map(|number| format!("{number}\n")).collect();
    page.send(Intent::Save { file: "many.txt".into(), text });
    page.send(Intent::Run("cat many.txt".into()));
    let mut frames = vec![page.output.len()];
    while page.host.run(Duration::ZERO).has_more_work() {
        page.drain();
        frames.push(page.output.len());
    }
    assert!(frames.windows(2).all(|frame| frame[1] - frame[0] <= 50), "{frames:?}");
    let expected: Vec<_> = (1000..2000).map(|number| number.to_string()).collect();
    assert!(page.output.ends_with(&expected), "{:?}", page.output.last());
}

#[test]
fn seeking_back_restores_the_picture() {
    let mut page = Page::new();
    page.apply("deployment");
    for step_size in
        StepSize::ALL.into_iter().filter(|step_size| *step_size != StepSize::Walkthrough)
    {
        let before = (page.picture.clone(), page.clock.position);
        page.perform(Intent::Step { grain: step_size, back: false });
        // No new term starts, so that step must not move or extend the timeline.
        let stays = step_size == StepSize::Term;
        assert_eq!(page.clock.position == before.1, stays, "{step_size:?}");
        assert!(!page.clock.is_rewound());
        let target = SeekTo::Position(before.1);
        page.seek(target);
        assert_eq!(page.clock.position, before.1);
        assert_eq!(diff(&page.picture, &before.0), []);
        page.seek(SeekTo::Now);
        assert!(!page.clock.is_rewound());
    }
}

#[test]
fn delivered_and_in_flight_messages_can_be_inspected() {
    let mut page = Page::new();
    page.send(Intent::Play);
    let mut play_until_a_message_shows = |speed| {
        page.send(Intent::SetSpeed(speed));
        (0..1000).any(|_| {
            page.host.run(Duration::from_millis(16));
            page.drain();
            !page.flights.is_empty()
        })
    };
    assert!(!play_until_a_message_shows(Speed::REAL), "routine messages would cover the map");
    assert!(play_until_a_message_shows(Speed { thousandths: 500 }));
    let delivered = page.flights[0].clone();
    page.send(Intent::Select(Some(Subject::Message(delivered.id))));
    page.send(Intent::Pause);
    page.perform(Intent::Step { grain: StepSize::Message, back: false });
    while page.flights.is_empty() {
        page.perform(Intent::Step { grain: StepSize::Message, back: false });
    }
    let in_flight = page.flights.iter().find(|flight| !flight.lost).unwrap().clone();
    let view = page.inspector.clone().unwrap();
    assert_eq!((view.gone, &view.title), (false, &delivered.label));

    page.send(Intent::Select(Some(Subject::Message(in_flight.id))));
    let view = page.inspector.clone().unwrap();
    // The label may also count further messages on the same route.
    assert!(
        !view.gone && in_flight.label.starts_with(view.title.as_str()),
        "{view:?} {in_flight:?}"
    );
}

#[test]
fn commit_step_stops_at_the_first_entry_of_a_new_leader() {
    let mut page = Page::new();
    let leader = page.picture.masters.values().find(|master| master.leads()).unwrap().name.clone();
    page.send(Intent::Fault(Fault::StopHost(leader)));
    let mut step = |step_size| {
        page.send(Intent::SetGrain(step_size));
        page.perform(Intent::Step { grain: step_size, back: false });
        page.step.deed.clone().unwrap()
    };
    let elected = std::iter::from_fn(|| Some(step(StepSize::Term)));
    let elected = elected.take(20).find_map(|event| match event {
        ActivityEvent::BecameLeader(_, term) => Some(term),
        _ => None,
    });
    let committed = step(StepSize::Commit);
    assert!(
        matches!(committed, ActivityEvent::Committed(_, term) if Some(term) == elected),
        "{committed:?}"
    );
}

#[test]
fn a_change_in_the_past_starts_a_branch() {
    let mut page = Page::new();
    page.apply("deployment");
    page.play(5);
    page.seek(SeekTo::Start);
    assert_eq!(page.clock.position, 0);
    assert_eq!(page.ready("storefront"), 0);
    page.perform(Intent::Fault(Fault::StopHost("node-1".into())));
    assert_eq!(page.clock.branch.0, 1);
}

#[test]
fn pods_move_away_from_a_node_that_is_off() {
    let mut page = Page::with_storefront();
    page.send(Intent::Fault(Fault::StopHost("node-1".into())));
    page.play(400);
    let ready = page.picture.pods.values().filter(|pod| pod.look == PodDisplayState::Ready);
    assert_eq!(ready.filter(|pod| pod.node.as_deref() == Some("node-1")).count(), 0);
    assert_eq!(page.ready("storefront"), 3);
    page.send(Intent::Select(Some(Subject::Object(ObjectId::node("node-1")))));
    let view = page.inspector.unwrap();
    assert_eq!(view.answer, Some(Explanation::StoppedByYou));
    let stopped = ActivityEvent::Fault(Fault::StopHost("node-1".into()));
    assert_eq!(view.causes.first().and_then(Step::event), Some(&stopped));
}

#[test]
fn activity_log_reads_and_filters_all_records() {
    let mut page = Page::new();
    page.perform(Intent::Stream(StreamQuery { count: 20, ..StreamQuery::default() }));
    assert_eq!(page.stream.rows.len(), 20);
    assert_eq!(page.stream.current, page.stream.total.checked_sub(1));
    let mut query = StreamQuery { count: 20, ..StreamQuery::default() };
    query.filter.text = "became leader in term".into();
    page.perform(Intent::Stream(query));
    assert!((1..10).contains(&page.stream.total), "{}", page.stream.total);
}

#[test]
fn causes_of_a_pod_exclude_sibling_pods() {
    let mut page = Page::new();
    let leader = page.picture.masters.values().find(|master| master.leads()).unwrap().name.clone();
    let etcd = Location::Part(leader, Part::Etcd);
    for fault in [Fault::StopPart(etcd.clone()), Fault::StartPart(etcd)] {
        page.send(Intent::Fault(fault));
        page.play(5);
    }
    page.apply("deployment");
    page.play(15);
    let pods = page.picture.pods.values().filter(|pod| pod.namespace == "default");
    let pods: Vec<_> = pods.map(|pod| pod.subject()).collect();
    assert_eq!(pods.len(), 3);
    for pod in pods {
        page.send(Intent::Select(Some(pod.clone())));
        for cause in page.inspector.clone().unwrap().causes {
            if let Some(ActivityEvent::Created(_, id, _)) = cause.event()
                && id.kind == "Pod"
            {
                assert_eq!(Subject::from(id.clone()), pod);
            }
        }
    }
}

#[test]
fn compared_branch_follows_the_displayed_time() {
    let mut page = Page::with_storefront();
    let diverged = page.clock.time - Duration::from_secs(4);
    let end = page.clock.time;
    page.seek(SeekTo::Time(diverged));
    page.send(Intent::Fault(Fault::StopHost("node-2".into())));
    page.play(8);
    page.perform(Intent::Compare(Some(BranchId(0))));
    let compared = page.comparison.clone().expect("a comparison");
    assert_eq!((compared.branches, compared.diverged_at), ([BranchId(1), BranchId(0)], diverged));
    assert!(compared.at > end, "the old branch runs past its head");
    let node = Subject::node("node-2");
    let row = compared.rows.iter().find(|row| row.subject == node).expect("the node differs");
    assert_eq!(row.states, [Some(SubjectState::Off), Some(SubjectState::Status("Ready".into()))]);
    // Before the divergence the branches are identical.
    page.seek(SeekTo::Time(diverged - Duration::from_millis(1)));
    let compared = page.comparison.clone().expect("a comparison");
    assert!(compared.rows.is_empty(), "{:?}", compared.rows);
    let [here, there] = compared.pictures.expect("both are shown");
    assert_eq!(here, there);
    // Switching to the compared branch keeps the comparison.
    page.perform(Intent::Branch(BranchId(0)));
    let branches = page.comparison.as_ref().map(|compared| compared.branches);
    assert_eq!(branches, Some([BranchId(0), BranchId(1)]));
    page.send(Intent::CreateCluster(Default::default()));
    assert!(page.comparison.is_none(), "another cluster has no such branch");
}

#[test]
fn only_a_generated_name_is_shortened_whoever_owns_the_pod() {
    let mut page = Page::new();
    page.run("kubectl run adopted-by-web --image=nginx --labels=app=web");
    let set = app::tier("web", 80, "").replace("Deployment", "ReplicaSet");
    page.apply_text("web.yaml", &set);
    page.run_for("kubectl scale rs web --replicas=2", 5);
    assert_eq!(page.own_pods().filter(|pod| pod.controller.is_some()).count(), 2);
    for pod in page.own_pods() {
        assert_eq!(pod.short_name(), pod.name.trim_start_matches("web-"));
    }
}
