//! Tests that the Raft sandbox shows what the Raft lessons describe.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::Presenter;
use orrery_cluster::Config;
use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host};
use orrery_sim::Duration;
use orrery_ui_model::console::{ConsoleChange, Line};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{ClockView, StepSize};
use orrery_view::inspector::InspectorView;
use orrery_view::library::RAFT;
use orrery_view::node::RaftRole;
use orrery_view::picture::PictureChange;
use orrery_view::raft::{MemberAction, RaftAction, RaftMember, RaftView, SandboxMembers};
use orrery_view::story::plain;
use orrery_view::subject::Subject;

/// A fake page with the Raft view open.
struct SandboxPage {
    host: Presenter,
    raft: Arc<RaftView>,
    clock: ClockView,
    inspector: Option<Arc<InspectorView>>,
    /// The masters in the picture.
    masters: BTreeSet<smol_str::SmolStr>,
    output: Vec<String>,
    caption: String,
}

impl SandboxPage {
    fn of(config: Config) -> Self {
        let (raft, clock, inspector) = (Arc::default(), ClockView::default(), None);
        let (host, masters, output) = (
            Presenter::with_library(config, crate::library_tests::library()),
            BTreeSet::new(),
            Vec::new(),
        );
        let mut page =
            Self { host, raft, clock, inspector, masters, output, caption: String::new() };
        page.send(Intent::Bench(true));
        page
    }

    /// Opens a lesson at its first step.
    fn lesson(name: &str) -> Self {
        let mut page = Self::of(Config::etcd(1, 3, 0));
        page.send(Intent::Open(format!("example={name}")));
        page
    }

    /// Sends an intent and runs until idle.
    fn send(&mut self, intent: Intent) {
        self.host.send(intent);
        self.drain();
        while self.host.run(Duration::ZERO).has_more_work() {
            self.drain();
        }
        self.drain();
    }

    fn drain(&mut self) {
        for change in self.host.changes() {
            match change {
                Change::Raft(raft) => self.raft = raft,
                Change::Clock(clock) => self.clock = clock,
                Change::Step(step) => {
                    self.caption =
                        step.deed.map_or_else(String::new, |it| plain(&Lang::En.event(&it)));
                }
                Change::Inspector(view) => self.inspector = view,
                Change::Console(ConsoleChange::Clear) => self.output.clear(),
                Change::Console(ConsoleChange::Lines(lines)) => {
                    self.output.extend(lines.iter().map(Line::text));
                }
                Change::Picture(PictureChange::Master(master)) => {
                    self.masters.insert(master.name);
                }
                Change::Picture(PictureChange::MasterGone(name)) => {
                    self.masters.remove(&name);
                }
                _ => {}
            }
        }
        let violated: Vec<_> = self.raft.lamps.iter().filter(|(_, holds)| !holds).collect();
        assert!(violated.is_empty(), "{violated:?} at {:?}", self.clock);
    }

    /// Presses Step, and returns the new position and caption.
    fn step(&mut self, grain: StepSize, back: bool) -> (u64, String) {
        self.send(Intent::Step { grain, back });
        (self.clock.position, self.caption.clone())
    }

    /// Steps forward to lesson step `step`, counted from 1.
    fn advance_to(&mut self, step: usize) {
        while self.current_step() < step {
            self.send(Intent::Beat { back: false });
        }
    }

    /// Returns the current lesson step, counted from 1.
    fn current_step(&self) -> usize {
        let steps = self.inspector.as_ref().expect("a lesson is open").steps();
        orrery_view::walkthrough::current_step(steps, self.clock.cursor()).map_or(0, |at| at + 1)
    }

    fn step_count(&self) -> usize {
        self.inspector.as_ref().expect("a lesson is open").steps().len()
    }

    fn member(&self, name: &str) -> &RaftMember {
        self.raft.members.iter().find(|member| member.name == name).expect("the member exists")
    }

    /// Returns the name and term of each running member that has this role.
    fn with_role(&self, role: RaftRole) -> Vec<(&str, u64)> {
        let members = self.raft.members.iter().filter(|member| member.runs && member.role == role);
        members.map(|member| (member.name.as_str(), member.term)).collect()
    }

    /// Returns the names of the members that do not run.
    fn stopped(&self) -> Vec<&str> {
        let members = self.raft.members.iter().filter(|member| !member.runs);
        members.map(|member| member.name.as_str()).collect()
    }

    #[track_caller]
    fn assert_printed(&self, text: &str) {
        assert!(self.output.iter().any(|line| line.contains(text)), "{:?}", self.output);
    }

    /// Returns the entry terms of each log after index `skipped`, numbered as in the Raft paper,
    /// whose term 1 is term 2 here.
    fn terms(&self, skipped: u64) -> Vec<String> {
        let log = |member: &RaftMember| {
            let cells = member.cells.iter().filter(|cell| cell.index > skipped);
            cells.map(|cell| (cell.term - 1).to_string()).collect::<String>()
        };
        self.raft.members.iter().map(log).collect()
    }
}

#[test]
fn every_step_by_message_changes_the_view_and_can_be_taken_back() {
    let mut page = SandboxPage::of(Config::teaching(7));
    page.send(Intent::Run("kubectl create deployment web --image=nginx".into()));
    let drawn = |page: &SandboxPage| {
        let messages: Vec<_> = page.raft.messages.iter().map(|message| message.id).collect();
        (page.raft.members.clone(), messages)
    };
    let mut stops = Vec::new();
    for _ in 0..400 {
        let before = drawn(&page);
        let stop = page.step(StepSize::Message, false);
        assert_ne!(drawn(&page), before, "{stop:?}");
        assert!(!stop.1.contains("Raft clock") && !stop.1.contains("kube-proxy"), "{stop:?}");
        stops.push(stop);
    }
    for text in ["sends heartbeats", "heartbeat response", "election timer", "append"] {
        assert!(stops.iter().any(|(_, caption)| caption.contains(text)), "{text}: {stops:?}");
    }
    for stop in stops.iter().rev().skip(1).take(60) {
        assert_eq!(page.step(StepSize::Message, true), *stop);
    }
}

#[test]
fn larger_steps_back_stop_where_steps_forward_did() {
    for size in [StepSize::Tick, StepSize::Phase, StepSize::Commit] {
        let mut page = SandboxPage::of(Config::teaching(7));
        let stops = [(); 3].map(|()| page.step(size, false));
        assert_eq!(
            [page.step(size, true), page.step(size, true)],
            [1, 0].map(|at| stops[at].clone())
        );
    }
}

#[test]
fn time_stands_still_if_only_skipped_events_follow() {
    let mut page = SandboxPage::of(Config::etcd(1, 3, 0));
    page.send(Intent::Fold(true));
    let before = page.clock.position;
    assert_eq!(page.step(StepSize::Message, false).0, before);
}

#[test]
fn crashed_member_stays_down_until_it_is_started() {
    let mut page = SandboxPage::of(Config::teaching(7));
    let leader = |page: &SandboxPage| {
        let leader = page.raft.members.iter().find(|member| member.role == RaftRole::Leader);
        leader.map(|member| member.name.clone())
    };
    let old = leader(&page).expect("a leader was elected");
    page.send(Intent::Raft(RaftAction::Member(old.clone(), MemberAction::Crash)));
    assert_eq!(page.caption, format!("You crashed etcd on {old}"));
    let until = page.clock.time + Duration::from_secs(30);
    while page.clock.time < until {
        page.step(StepSize::Commit, false);
    }
    assert_eq!(page.member(&old).actions(), [MemberAction::Start]);
    assert!(leader(&page).is_some_and(|new| new != old));
    page.send(Intent::Raft(RaftAction::Member(old.clone(), MemberAction::Start)));
    assert!(page.member(&old).runs);
}

#[test]
fn every_lesson_steps_forward_and_back() {
    let groups = crate::library_tests::library().groups;
    let lessons = groups.iter().find(|group| group.id == RAFT).expect("Raft lessons exist");
    for lesson in &lessons.examples {
        let mut page = SandboxPage::lesson(&lesson.id);
        let step_count = page.step_count();
        let mut positions = vec![(page.clock.branch, page.clock.position)];
        for step in 2..=step_count {
            page.send(Intent::Beat { back: false });
            assert_eq!(page.current_step(), step, "{}", lesson.id);
            positions.push((page.clock.branch, page.clock.position));
        }
        for (_, position) in positions.iter().rev().skip(1) {
            page.send(Intent::Beat { back: true });
            assert_eq!(page.clock.position, *position, "{} {}", lesson.id, page.current_step());
        }
        for expected in &positions[1..] {
            page.send(Intent::Beat { back: false });
            assert_eq!((page.clock.branch, page.clock.position), *expected, "{}", lesson.id);
        }
    }
}

#[test]
fn first_election_makes_a_leader() {
    let mut page = SandboxPage::lesson("first-election");
    assert!(page.with_role(RaftRole::Leader).is_empty());
    assert_eq!(page.with_role(RaftRole::PreCandidate).len(), 1);
    page.advance_to(2);
    assert_eq!(page.with_role(RaftRole::Leader), [("m3", 2)]);
}

#[test]
fn crashed_leader_returns_as_a_follower() {
    let mut page = SandboxPage::lesson("leader-crash");
    assert_eq!(page.stopped(), ["m3"]);
    page.advance_to(2);
    assert_eq!(page.member("m1").role, RaftRole::PreCandidate);
    page.advance_to(3);
    assert_eq!(page.with_role(RaftRole::Leader), [("m1", 3)]);
    page.advance_to(4);
    assert_eq!(page.with_role(RaftRole::Follower), [("m2", 3), ("m3", 3)]);
    assert!(page.stopped().is_empty());
}

#[test]
fn old_leader_returns_and_learns_the_term() {
    let mut page = SandboxPage::lesson("old-leader-returns");
    page.advance_to(2);
    assert_eq!(page.with_role(RaftRole::Leader).len(), 2);
    page.advance_to(3);
    assert_eq!(page.with_role(RaftRole::Leader), [("m1", 3)]);
    page.advance_to(4);
    assert_eq!(page.member("m3").term, 3);
}

#[test]
fn pre_vote_keeps_the_term_of_an_isolated_member() {
    let mut page = SandboxPage::lesson("pre-vote");
    page.advance_to(2);
    assert_eq!(page.with_role(RaftRole::PreCandidate), [("m1", 2)]);
    page.advance_to(3);
    assert!(page.with_role(RaftRole::PreCandidate).is_empty());
    assert_eq!(page.with_role(RaftRole::Leader), [("m3", 2)]);
}

#[test]
fn no_member_leads_until_quorum_is_restored() {
    let mut page = SandboxPage::lesson("quorum-lost");
    assert_eq!(page.stopped(), ["m1", "m2"]);
    page.advance_to(2);
    assert!(page.with_role(RaftRole::Leader).is_empty());
    page.advance_to(4);
    let leaders = page.with_role(RaftRole::Leader);
    assert!(matches!(leaders[..], [("m3", 3..)]), "{leaders:?}");
}

#[test]
fn split_vote_is_decided_in_a_later_term() {
    let mut page = SandboxPage::lesson("split-vote");
    page.advance_to(2);
    assert_eq!(page.with_role(RaftRole::Candidate).len(), 2);
    page.advance_to(3);
    assert_eq!(page.with_role(RaftRole::Leader), [("m1", 4)]);
    page.advance_to(4);
    assert!(page.stopped().is_empty());
}

#[test]
fn leadership_is_transferred() {
    let mut page = SandboxPage::lesson("transfer");
    page.advance_to(3);
    assert_eq!(page.with_role(RaftRole::Leader), [("m1", 3)]);
    page.assert_printed("Leadership transferred");
}

#[test]
fn majority_side_of_a_partition_stays_available() {
    let mut page = SandboxPage::lesson("partition");
    assert_eq!(page.raft.members.len(), 5);
    page.advance_to(5);
    page.assert_printed("OK");
    page.advance_to(6);
    assert_eq!(page.with_role(RaftRole::Leader).len(), 1);
}

#[test]
fn figure_7_logs_are_reproduced_and_repaired() {
    let mut page = SandboxPage::lesson("figure-7");
    let skipped = page.raft.window.1 - 3;
    assert_eq!(page.terms(skipped), ["111"; 7]);
    page.advance_to(9);
    let figure = [
        "1114455666",
        "111445566",
        "1114",
        "11144556666",
        "111445566677",
        "1114444",
        "11122233333",
    ];
    assert_eq!(page.terms(skipped), figure);
    page.advance_to(10);
    assert_eq!(page.member("m1").role, RaftRole::Leader);
    let mut repaired = figure.map(String::from);
    repaired[0].push('8');
    for (step, members) in [(11, vec![1]), (12, vec![2]), (13, vec![5]), (14, vec![3, 4])] {
        page.advance_to(step);
        let top = repaired[0].clone();
        members.into_iter().for_each(|at| repaired[at] = top.clone());
        assert_eq!(page.terms(skipped), repaired, "beat {step}");
    }
    page.advance_to(15);
    let logs = page.terms(skipped);
    assert!(logs.iter().all(|log| *log == logs[0] && log.starts_with("11144556668")), "{logs:?}");
    let member = page.member("m7");
    assert_eq!(member.log.committed, member.log.last);
}

#[test]
fn figure_8_reproduces_both_outcomes() {
    let mut page = SandboxPage::lesson("figure-8");
    let skipped = page.raft.window.1 - 1;
    let check = |page: &mut SandboxPage, step, figure: [&str; 5]| {
        page.advance_to(step);
        assert_eq!(page.terms(skipped), figure, "beat {step}");
    };
    check(&mut page, 1, ["1", "1", "1", "1", "1"]);
    check(&mut page, 2, ["12", "12", "1", "1", "1"]);
    check(&mut page, 3, ["12", "12", "1", "1", "13"]);
    check(&mut page, 5, ["124", "12", "12", "1", "13"]);
    let committed = |page: &SandboxPage| page.raft.members.iter().map(|m| m.log.committed).max();
    assert_eq!(committed(&page), Some(skipped + 1), "a majority has it, and it is not committed");
    check(&mut page, 7, ["124", "135", "135", "135", "135"]);
    let other = page.clock.branch;
    page.advance_to(8);
    assert_ne!(page.clock.branch, other, "a second branch is used");
    let logs = page.terms(skipped);
    assert!(logs[..3].iter().all(|log| *log == logs[0] && log.starts_with("124")), "{logs:?}");
    assert_eq!(logs[3..], ["1", "13"]);
    assert!(committed(&page) >= Some(skipped + 3), "a current-term entry commits it");
    page.advance_to(9);
    assert_ne!(page.member("m5").role, RaftRole::Leader);
    page.advance_to(10);
    let logs = page.terms(skipped);
    assert!(logs.iter().all(|log| *log == logs[0] && log.starts_with("124")), "{logs:?}");
}

#[test]
fn membership_lesson_adds_and_removes_members() {
    let mut page = SandboxPage::lesson("membership");
    assert_eq!((page.raft.members.len(), page.raft.quorum()), (3, 2), "{:?}", page.output);
    page.advance_to(2);
    page.assert_printed("can only promote a learner member which is in sync with leader");
    page.advance_to(3);
    assert!(page.member("m4").is_learner);
    page.advance_to(4);
    assert_eq!((page.member("m4").is_learner, page.raft.quorum()), (false, 3));
    page.advance_to(7);
    let gone = page.raft.members.iter().filter(|member| !member.belongs).count();
    assert_eq!((page.raft.members.len(), gone, page.raft.voters), (5, 1, 4), "{:?}", page.output);
}

#[test]
fn restore_lesson_recovers_the_backup() {
    let mut page = SandboxPage::lesson("restore");
    page.advance_to(3);
    let failed = |line: &String| line.contains("Error:");
    assert!(page.output.last().is_some_and(failed), "{:?}", page.output);
    page.advance_to(4);
    assert_eq!(page.output.last().map(String::as_str), Some("raft"));
    page.advance_to(7);
    assert_eq!(page.output.last().map(String::as_str), Some("raft"), "{:?}", page.output);
    assert!(page.raft.members.iter().all(|member| member.runs));
}

#[test]
fn user_cluster_is_paused_during_the_sandbox() {
    let mut page = SandboxPage::of(Config::teaching(7));
    let (before, shown) = (page.clock.clone(), page.masters.clone());
    page.send(Intent::Troupe(SandboxMembers::Alone(9)));
    assert_eq!((page.raft.members.len(), page.raft.troupe), (9, SandboxMembers::Alone(9)));
    page.send(Intent::Bench(false));
    assert_eq!((page.clock.time, &page.masters), (before.time, &shown));

    page.send(Intent::Open("example=snapshot".into()));
    let lesson = page.clock.clone();
    page.send(Intent::Bench(true));
    page.send(Intent::Bench(false));
    assert_eq!(page.clock.time, lesson.time, "a lesson survives a view change");
    page.send(Intent::Select(None));
    assert_eq!(page.inspector.as_ref().map(|view| view.subject.clone()), None::<Subject>);
    page.send(Intent::Bench(true));
    page.send(Intent::Bench(false));
    assert_eq!((page.clock.time, page.masters), (before.time, shown), "until it is closed");
}

#[test]
fn timing_controls_reject_exactly_what_etcd_rejects() {
    use orrery_view::raft::Timing;
    let stops = |stops: [u64; 8]| stops.map(|stop| stop as u32).into_iter().chain([0, 50_001]);
    for heartbeat_ms in stops(Timing::HEARTBEAT_STOPS) {
        for election_ms in stops(Timing::ELECTION_STOPS) {
            let etcd = orrery_cluster::Tuning { heartbeat_ms, election_ms, ..Default::default() };
            let timing = Timing { heartbeat_ms, election_ms, ..Timing::default() };
            assert_eq!(timing.refusal(), etcd.check().err().map(|error| error.to_string()));
        }
    }
}
