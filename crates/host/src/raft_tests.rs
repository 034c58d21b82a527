//! Tests that the Raft sandbox shows what the Raft lessons describe.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::EngineHost;
use orrery_cluster::Config;
use orrery_sim::Duration;
use orrery_view::clock::ClockView;
use orrery_view::console::{ConsoleChange, Line};
use orrery_view::host::{Change, Host};
use orrery_view::inspector::InspectorView;
use orrery_view::intent::Intent;
use orrery_view::library::RAFT;
use orrery_view::node::RaftRole;
use orrery_view::picture::PictureChange;
use orrery_view::raft::{RaftMember, RaftView, Troupe};
use orrery_view::subject::Subject;

/// A fake page with the Raft view open.
struct Bench {
    host: EngineHost,
    raft: Arc<RaftView>,
    clock: ClockView,
    told: Option<Arc<InspectorView>>,
    /// The masters in the picture.
    masters: BTreeSet<smol_str::SmolStr>,
    said: Vec<String>,
}

impl Bench {
    fn of(config: Config) -> Self {
        let (raft, clock, told) = (Arc::default(), ClockView::default(), None);
        let (host, masters, said) = (
            EngineHost::with_library(config, crate::library_tests::library()),
            BTreeSet::new(),
            Vec::new(),
        );
        let mut bench = Self { host, raft, clock, told, masters, said };
        bench.send(Intent::Bench(true));
        bench
    }

    /// Opens a lesson at its first step.
    fn lesson(name: &str) -> Self {
        let mut bench = Self::of(Config::etcd(1, 3, 0));
        bench.send(Intent::Open(format!("example={name}")));
        bench
    }

    /// Sends an intent and runs until idle.
    fn send(&mut self, intent: Intent) {
        self.host.send(intent);
        self.drain();
        while self.host.run(Duration::ZERO).goes_on() {
            self.drain();
        }
        self.drain();
    }

    fn drain(&mut self) {
        for change in self.host.changes() {
            match change {
                Change::Raft(raft) => self.raft = raft,
                Change::Clock(clock) => self.clock = clock,
                Change::Inspector(view) => self.told = view,
                Change::Console(ConsoleChange::Clear) => self.said.clear(),
                Change::Console(ConsoleChange::Lines(lines)) => {
                    self.said.extend(lines.iter().map(Line::text));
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
        let broken: Vec<_> = self.raft.lamps.iter().filter(|(_, holds)| !holds).collect();
        assert!(broken.is_empty(), "{broken:?} at {:?}", self.clock);
    }

    /// Steps forward to lesson step `step`, counted from 1.
    fn come_to(&mut self, beat: usize) {
        while self.beat() < beat {
            self.send(Intent::Beat { back: false });
        }
    }

    /// Returns the current lesson step, counted from 1.
    fn beat(&self) -> usize {
        let steps = self.told.as_ref().expect("a lesson is open").steps();
        orrery_view::telling::present(steps, self.clock.stand()).map_or(0, |at| at + 1)
    }

    fn beats(&self) -> usize {
        self.told.as_ref().expect("a lesson is open").steps().len()
    }

    fn member(&self, name: &str) -> &RaftMember {
        self.raft.members.iter().find(|member| member.name == name).expect("the member exists")
    }

    /// Returns the entry terms of each log after index `skipped`, numbered as in the Raft paper,
    /// whose term 1 is term 2 here.
    fn terms(&self, skipped: u64) -> Vec<String> {
        let log = |member: &RaftMember| {
            let own = member.cells.iter().filter(|cell| cell.index > skipped);
            own.map(|cell| (cell.term - 1).to_string()).collect::<String>()
        };
        self.raft.members.iter().map(log).collect()
    }
}

#[test]
fn every_lesson_is_told_to_its_end_and_back() {
    let groups = crate::library_tests::library().groups;
    let lessons = groups.iter().find(|group| group.id == RAFT).expect("Raft lessons exist");
    for lesson in &lessons.examples {
        let mut bench = Bench::lesson(&lesson.id);
        let beats = bench.beats();
        let mut places = vec![(bench.clock.branch, bench.clock.position)];
        for beat in 2..=beats {
            bench.send(Intent::Beat { back: false });
            assert_eq!(bench.beat(), beat, "{}", lesson.id);
            places.push((bench.clock.branch, bench.clock.position));
        }
        for (_, position) in places.iter().rev().skip(1) {
            bench.send(Intent::Beat { back: true });
            assert_eq!(bench.clock.position, *position, "{} {}", lesson.id, bench.beat());
        }
        for place in &places[1..] {
            bench.send(Intent::Beat { back: false });
            assert_eq!((bench.clock.branch, bench.clock.position), *place, "{}", lesson.id);
        }
    }
}

#[test]
fn the_logs_of_figure_7_come_about_and_are_repaired() {
    let mut bench = Bench::lesson("figure-7");
    let skipped = bench.raft.window.1 - 3;
    assert_eq!(bench.terms(skipped), ["111"; 7]);
    bench.come_to(9);
    let figure = [
        "1114455666",
        "111445566",
        "1114",
        "11144556666",
        "111445566677",
        "1114444",
        "11122233333",
    ];
    assert_eq!(bench.terms(skipped), figure);
    bench.come_to(10);
    assert_eq!(bench.member("m1").role, RaftRole::Leader);
    let mut repaired = figure.map(String::from);
    repaired[0].push('8');
    for (beat, whole) in [(11, vec![1]), (12, vec![2]), (13, vec![5]), (14, vec![3, 4])] {
        bench.come_to(beat);
        let top = repaired[0].clone();
        whole.into_iter().for_each(|at| repaired[at] = top.clone());
        assert_eq!(bench.terms(skipped), repaired, "beat {beat}");
    }
    bench.come_to(15);
    let logs = bench.terms(skipped);
    assert!(logs.iter().all(|log| *log == logs[0] && log.starts_with("11144556668")), "{logs:?}");
    let member = bench.member("m7");
    assert_eq!(member.log.committed, member.log.last);
}

#[test]
fn figure_8_comes_about_both_ways() {
    let mut bench = Bench::lesson("figure-8");
    let skipped = bench.raft.window.1 - 1;
    let check = |bench: &mut Bench, beat, figure: [&str; 5]| {
        bench.come_to(beat);
        assert_eq!(bench.terms(skipped), figure, "beat {beat}");
    };
    check(&mut bench, 1, ["1", "1", "1", "1", "1"]);
    check(&mut bench, 2, ["12", "12", "1", "1", "1"]);
    check(&mut bench, 3, ["12", "12", "1", "1", "13"]);
    check(&mut bench, 5, ["124", "12", "12", "1", "13"]);
    let committed = |bench: &Bench| bench.raft.members.iter().map(|m| m.log.committed).max();
    assert_eq!(committed(&bench), Some(skipped + 1), "a majority has it, and it is not committed");
    check(&mut bench, 7, ["124", "135", "135", "135", "135"]);
    let other = bench.clock.branch;
    bench.come_to(8);
    assert_ne!(bench.clock.branch, other, "a second branch is used");
    let logs = bench.terms(skipped);
    assert!(logs[..3].iter().all(|log| *log == logs[0] && log.starts_with("124")), "{logs:?}");
    assert_eq!(logs[3..], ["1", "13"]);
    assert!(committed(&bench) >= Some(skipped + 3), "a current-term entry commits it");
    bench.come_to(9);
    assert_ne!(bench.member("m5").role, RaftRole::Leader);
    bench.come_to(10);
    let logs = bench.terms(skipped);
    assert!(logs.iter().all(|log| *log == logs[0] && log.starts_with("124")), "{logs:?}");
}

#[test]
fn members_come_and_go_in_the_words_of_etcd() {
    let mut bench = Bench::lesson("membership");
    assert_eq!((bench.raft.members.len(), bench.raft.quorum()), (3, 2), "{:?}", bench.said);
    bench.come_to(2);
    let refused = "can only promote a learner member which is in sync with leader";
    assert!(bench.said.iter().any(|line| line.contains(refused)), "{:?}", bench.said);
    bench.come_to(3);
    assert!(bench.member("m4").is_learner);
    bench.come_to(4);
    assert_eq!((bench.member("m4").is_learner, bench.raft.quorum()), (false, 3));
    bench.come_to(7);
    let gone = bench.raft.members.iter().filter(|member| !member.belongs).count();
    assert_eq!((bench.raft.members.len(), gone, bench.raft.voters), (5, 1, 4), "{:?}", bench.said);
}

#[test]
fn a_backup_brings_back_what_it_holds() {
    let mut bench = Bench::lesson("restore");
    bench.come_to(3);
    let failed = |line: &String| line.contains("Error:");
    assert!(bench.said.last().is_some_and(failed), "{:?}", bench.said);
    bench.come_to(4);
    assert_eq!(bench.said.last().map(String::as_str), Some("raft"));
    bench.come_to(7);
    assert_eq!(bench.said.last().map(String::as_str), Some("raft"), "{:?}", bench.said);
    assert!(bench.raft.members.iter().all(|member| member.runs));
}

#[test]
fn the_cluster_waits_while_others_are_on_the_bench() {
    let mut bench = Bench::of(Config::teaching(7));
    let (before, shown) = (bench.clock.clone(), bench.masters.clone());
    bench.send(Intent::Troupe(Troupe::Alone(9)));
    assert_eq!((bench.raft.members.len(), bench.raft.troupe), (9, Troupe::Alone(9)));
    bench.send(Intent::Bench(false));
    assert_eq!((bench.clock.time, &bench.masters), (before.time, &shown));

    bench.send(Intent::Open("example=snapshot".into()));
    let lesson = bench.clock.clone();
    bench.send(Intent::Bench(true));
    bench.send(Intent::Bench(false));
    assert_eq!(bench.clock.time, lesson.time, "a lesson survives a view change");
    bench.send(Intent::Select(None));
    assert_eq!(bench.told.as_ref().map(|view| view.subject.clone()), None::<Subject>);
    bench.send(Intent::Bench(true));
    bench.send(Intent::Bench(false));
    assert_eq!((bench.clock.time, bench.masters), (before.time, shown), "until it is closed");
}

#[test]
fn the_dials_reject_exactly_what_etcd_rejects() {
    use orrery_view::raft::Timing;
    let stops = |stops: [u64; 8]| stops.map(|stop| stop as u32).into_iter().chain([0, 50_001]);
    for heartbeat_ms in stops(Timing::HEARTBEAT_STOPS) {
        for election_ms in stops(Timing::ELECTION_STOPS) {
            let etcd = orrery_cluster::Tuning { heartbeat_ms, election_ms, ..Default::default() };
            let dials = Timing { heartbeat_ms, election_ms, ..Timing::default() };
            assert_eq!(dials.refusal(), etcd.check().err().map(|error| error.to_string()));
        }
    }
}
