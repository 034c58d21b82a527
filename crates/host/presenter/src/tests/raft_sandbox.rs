//! The Raft sandbox across views and reloads, and its folded steps.

use orrery_view::raft::CLIENT;

use super::*;

pub(super) fn sandbox(seed: u64, members: u8) -> Page {
    Page::in_raft(Config::etcd(seed, members, 9 - members))
}

pub(super) fn split(page: &mut Page) {
    page.send(Intent::Raft(RaftAction::Groups(page.raft.split().into())));
}

fn reloaded(page: &Page) -> Page {
    Page::opened(page.save(OpenAt::Resume).hash)
}

#[test]
fn the_sandbox_and_the_cluster_outlast_other_views_and_a_reload() {
    let mut page = Page::with_storefront();
    let cluster = page.host.report();
    let lane = page.lanes.ready.clone();
    page.send(Intent::Bench(true));
    page.perform(Intent::Troupe(SandboxMembers::Alone(5)));
    page.perform(Intent::Raft(RaftAction::Write));
    page.step_until("Response");
    page.perform(Intent::Step { grain: StepSize::Message, back: true });
    let experiment = page.host.report();
    page.perform(Intent::Bench(false));
    assert_eq!(page.lanes.ready, lane);
    for mut page in [reloaded(&page), page] {
        for (intent, expected) in [
            (Intent::Bench(true), &experiment),
            (Intent::Troupe(SandboxMembers::Alone(5)), &experiment),
            (Intent::Troupe(SandboxMembers::Cluster), &cluster),
            (Intent::Bench(false), &cluster),
            (Intent::Bench(true), &cluster),
            (Intent::Troupe(SandboxMembers::Alone(5)), &experiment),
        ] {
            page.perform(intent.clone());
            assert_eq!(page.host.report(), *expected, "{intent:?}");
        }
        assert_eq!(page.raft.writes.len(), 1);
    }
}

#[test]
fn an_opened_link_has_the_history_of_its_ready_pods() {
    let mut page = Page::new();
    page.apply("deployment");
    page.play(30);
    let watched = page.lanes.ready.last().unwrap();
    let opened = reloaded(&page).lanes.ready.clone();
    assert!(opened.iter().any(|point| point.wanted == 3 && point.ready == 0), "{opened:?}");
    let last = opened.last().unwrap();
    assert!(last.ready == 3 && last.at.abs_diff(watched.at).as_secs() < 2, "{opened:?}");
}

#[test]
fn the_heartbeats_before_a_timeout_are_one_step_unless_all_are_wanted() {
    for members in [3, 5] {
        let rounds = |captions: &[String]| {
            captions.iter().filter(|caption| caption.contains("cannot reach")).count()
        };
        let mut page = sandbox(1, members);
        split(&mut page);
        let captions = page.step_until("timer runs out");
        assert_eq!(rounds(&captions), 1, "{captions:#?}");
        assert!(captions.iter().any(|it| it.starts_with("The next heartbeats")), "{captions:#?}");
        for caption in captions.iter().rev().skip(1) {
            page.perform(Intent::Step { grain: StepSize::Message, back: true });
            assert_eq!(page.caption(), *caption);
        }
        page.send(Intent::ShowRepeats(true));
        assert!(rounds(&page.step_until("timer runs out")) >= 7);
    }
}

/// Lets `seconds` pass in frames, and returns the caption at each new position.
fn watch(page: &mut Page, seconds: u64) -> Vec<String> {
    let mut captions = Vec::new();
    for _ in 0..seconds * 10 {
        let position = page.clock.position;
        page.host.run(Duration::from_millis(100));
        page.work();
        captions.extend((page.clock.position != position).then(|| page.caption()));
    }
    captions
}

#[test]
fn play_gives_each_sentence_its_time_to_read_and_rests_on_an_election() {
    let [mut played, mut stepped] = [sandbox(1, 3), sandbox(1, 3)];
    for page in [&mut played, &mut stepped] {
        page.perform(Intent::Raft(RaftAction::Member("m3".into(), MemberAction::Crash)));
    }
    played.send(Intent::PlayBySteps(true));
    played.send(Intent::Play);
    assert!(watch(&mut played, 1).is_empty() && played.caption().starts_with("You crashed"));
    let mut shown: Vec<(String, f64)> = Vec::new();
    for _ in 0..600 {
        let position = played.clock.position;
        played.host.run(Duration::from_millis(100));
        played.work();
        shown.extend((played.clock.position != position).then(|| (played.caption(), 0.0)));
        shown.last_mut().into_iter().for_each(|it| it.1 += 0.1);
    }
    assert!(
        played.clock.playing && shown.iter().any(|it| it.0.contains("wins term 3")),
        "{shown:#?}"
    );
    for (caption, seconds) in &shown[..shown.len() - 1] {
        let spare = seconds - caption.split_whitespace().count() as f64 * 0.22;
        let expected = if caption.contains("wins term") { 3.1 } else { 0.6 };
        assert!((spare - expected).abs() < 0.15, "{seconds} s for {caption}");
    }
    for (caption, _) in shown {
        assert_eq!(caption, stepped.next_step());
    }
    let before = played.clock.time;
    played.send(Intent::PlayBySteps(false));
    watch(&mut played, 2);
    played.send(Intent::Pause);
    assert!(played.clock.time > before + Duration::from_secs(1));
}

#[test]
fn play_by_steps_ends_at_a_pause_and_when_nothing_follows() {
    for intent in [Intent::Pause, Intent::Fold(true)] {
        let mut page = sandbox(1, 3);
        page.send(Intent::PlayBySteps(true));
        page.send(Intent::Play);
        page.send(intent);
        assert!(watch(&mut page, 2).is_empty() && !page.clock.playing);
    }
}

#[test]
fn a_write_travels_from_the_client_and_its_answer_back() {
    let arrival = |page: &Page| {
        let message = page.raft.arrived.clone().unwrap();
        (message.from, message.to, message.label)
    };
    let mut page = sandbox(1, 3);
    page.perform(Intent::Raft(RaftAction::Write));
    assert_eq!(page.raft.client_member, Some(2));
    assert_eq!(arrival(&page), (CLIENT, 2, "x=1".into()));
    page.step_until("Response");
    assert_eq!(arrival(&page), (2, CLIENT, "OK".into()));
    page.perform(Intent::Step { grain: StepSize::Message, back: true });
    assert_eq!(page.raft.client_messages.len(), 1);
}

#[test]
fn the_raft_view_opens_a_sandbox_until_the_user_chooses_otherwise() {
    let mut page = Page::new();
    let open = |page: &mut Page| {
        page.perform(Intent::PreferSandbox);
        page.perform(Intent::Bench(true));
        page.raft.troupe
    };
    page.send(Intent::Play);
    assert_eq!(open(&mut page), SandboxMembers::Alone(3));
    assert!(!page.clock.playing);
    for members in [SandboxMembers::Alone(5), SandboxMembers::Cluster] {
        page.perform(Intent::Troupe(members));
        page.perform(Intent::Bench(false));
        assert_eq!(page.clock.playing, members != SandboxMembers::Cluster);
        assert_eq!(open(&mut page), members);
    }
}

#[test]
fn a_session_saved_in_the_sandbox_opens_on_its_cluster_in_other_views() {
    let mut page = Page::new();
    page.apply("deployment");
    let cluster = page.host.report();
    page.perform(Intent::PreferSandbox);
    page.perform(Intent::Bench(true));
    page.perform(Intent::Raft(RaftAction::Write));
    let mut page = reloaded(&page);
    assert_eq!(page.host.report(), cluster);
    page.perform(Intent::Bench(true));
    assert_eq!(page.raft.writes.len(), 1);
}

#[test]
fn export_gives_the_cluster_behind_the_sandbox_also_after_a_reload() {
    let mut page = Page::new();
    page.apply("deployment");
    let script = page.host.export();
    page.perform(Intent::PreferSandbox);
    page.perform(Intent::Bench(true));
    assert_eq!(page.host.export(), script);
    let link = page.save(OpenAt::Resume).hash;
    page.open(link);
    assert_eq!(page.raft.troupe, SandboxMembers::Alone(3));
    assert_eq!(page.host.export(), script);
}

#[test]
fn no_member_is_highlighted_while_only_timers_advance() {
    let mut page = sandbox(1, 3);
    page.perform(Intent::Raft(RaftAction::Member("m3".into(), MemberAction::Crash)));
    page.step_until("Time passes");
    assert!(page.step.parts.is_empty());
    page.step_until("runs out");
    assert_eq!(page.step.parts.len(), 1);
}
