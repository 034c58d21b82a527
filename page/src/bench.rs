//! In-page benchmarks: `index.html?bench=NAME,NAME` measures the page as shipped.
//!
//! Each result is a line in the `#bench-output` element; the last line is `done`. In addition to
//! the `orrery-bench` benchmarks there are frame-time benchmarks, for which the page plays its own
//! cluster: `frame-p95` on the map, `traffic-frame-p95` at 1,000 requests a second,
//! `cards-frame-p95` with full cards, `plots-frame-p95` with their traffic,
//! `close-up-frame-p95`, and `raft-frame-p95-N` in the Raft sandbox with N members.
//!
//! Invariant: nothing here runs without that query parameter.

use std::time::Duration;

use leptos::prelude::*;
use web_sys::Element;

use orrery_protocol::remote::Remote;
use orrery_ui_model::intent::Intent;
use orrery_view::pod::PodView;
use orrery_view::raft::SandboxMembers;
use orrery_view::subject::ObjectId;

use super::page::Centre;
use super::{dom, keystrokes};
use crate::context::feature_context;

feature_context! {
    BenchContext {
        raft: crate::raft::RaftState,
    }
}

/// Frame-time benchmarks, each with its number of standalone etcd members (`None`: a full cluster).
const FRAME_NAMES: [(&str, Option<u8>); 8] = [
    ("frame-p95", None),
    (TRAFFIC_FRAMES, None),
    (CARD_FRAMES, None),
    (PLOT_FRAMES, None),
    (CLOSE_UP_FRAMES, None),
    ("raft-frame-p95-5", Some(5)),
    ("raft-frame-p95-7", Some(7)),
    ("raft-frame-p95-9", Some(9)),
];
const TRAFFIC_FRAMES: &str = "traffic-frame-p95";
const CARD_FRAMES: &str = "cards-frame-p95";
const PLOT_FRAMES: &str = "plots-frame-p95";
const CLOSE_UP_FRAMES: &str = "close-up-frame-p95";
/// The one `orrery-bench` benchmark that the page measures itself, because it needs the editor.
const KEYSTROKE: &str = "keystroke-5000-lines";
/// Number of unmeasured frames, during which the page starts and the workload is submitted.
const WARMUP_FRAMES: usize = 120;
/// Number of frames until standalone etcd members are up.
const STARTUP_FRAMES: usize = 90;
/// Number of measured frames (ten seconds).
const FRAMES: usize = 600;
/// The workload for a full cluster.
const WORKLOAD: &str = "kubectl create deployment web --image=nginx:1.28 --replicas=30";
/// The workload of `TRAFFIC_FRAMES`, and the rollout that is measured once traffic flows.
const TRAFFIC: &str = "kubectl create deployment shop --image=nginx:1.28 --replicas=6 \
    && kubectl expose deployment shop --port=80 && sleep 15 && traffic start shop --rate 1000";
const ROLLOUT: &str = "sleep 2; kubectl rollout restart deployment shop";
/// The cluster of the benchmarks with full cards: one pod on each worker, probed every second.
const CARDS: &str = r#"# Full cards
cluster teaching
$ kubectl create deployment cards --image=nginx:1.28 --replicas=0
$ kubectl set resources deployment cards --requests=cpu=100m --limits=cpu=500m,memory=128Mi
$ kubectl patch deployment cards -p '{"spec":{"replicas":3,"template":{"spec":{"containers":[{"name":"nginx","readinessProbe":{"httpGet":{"port":80},"periodSeconds":1}}]}}}}'
$ kubectl expose deployment cards --port=80
wait 30s
"#;
/// What a full card shows. Unless they are named, a pod is a cube.
const CARD_PARTS: &str =
    "control-plane kubelet address endpoints containers image ports restarts cpu memory probes";
/// The workload for standalone members, run every `PUT_FRAMES` frames.
const PUT: &str = "etcdctl put bench frames --endpoints=https://192.168.1.11:2379";
const PUT_FRAMES: usize = 20;

/// The benchmarks that remain to be run.
struct BenchRun {
    cx: BenchContext,
    frames: std::vec::IntoIter<(&'static str, Option<u8>)>,
    names: std::vec::IntoIter<String>,
    engine: Remote,
    output: Element,
}

/// A frame-time benchmark in progress: main-thread milliseconds per frame, and the run to resume.
struct FrameSamples {
    cx: BenchContext,
    name: &'static str,
    members: Option<u8>,
    spent_ms: Vec<f64>,
    pending: Option<BenchRun>,
}

/// Returns the `bench` query parameter.
fn requested() -> Option<String> {
    let search = window().location().search().unwrap_or_default();
    web_sys::UrlSearchParams::new_with_str(&search).ok()?.get("bench")
}

/// Runs the benchmarks named in the URL. Must be called before the page requests its first frame.
pub fn start(cx: BenchContext, engine: Remote) {
    let Some(requested) = requested() else { return };
    let mut names: Vec<String> =
        requested.split(',').filter(|name| !name.is_empty()).map(Into::into).collect();
    if names.is_empty() {
        names = FRAME_NAMES.iter().map(|(name, _)| (*name).to_owned()).collect();
        names.extend(engine.benchmarks().names);
    }
    let Ok(output) = document().create_element("pre") else { return };
    output.set_id("bench-output");
    if let Some(body) = document().body() {
        // Appending a newly created element cannot fail.
        let _ = body.append_child(&output);
    }
    // Frame-time benchmarks run first, before other benchmarks create more clusters.
    let is_requested = |(name, _): &(&str, _)| names.iter().any(|requested| requested == name);
    let frames: Vec<_> = FRAME_NAMES.into_iter().filter(is_requested).collect();
    names.retain(|name| FRAME_NAMES.iter().all(|(frames, _)| frames != name));
    let run = BenchRun { cx, frames: frames.into_iter(), names: names.into_iter(), engine, output };
    run.run_next();
}

impl BenchRun {
    fn write(&self, line: &str) {
        let before = self.output.text_content().unwrap_or_default();
        self.output.set_text_content(Some(&format!("{before}{line}\n")));
    }

    /// Yields to the browser, then runs the next benchmark.
    fn schedule_next(self) {
        set_timeout(move || self.run_next(), Duration::from_millis(50));
    }

    fn run_next(mut self) {
        if let Some((name, members)) = self.frames.next() {
            let cx = self.cx;
            if let Some(members) = members {
                cx.raft.is_real_time.set(true);
                cx.centre.set(Centre::Raft);
                // The sandbox opens only once its view has rendered.
                set_timeout(
                    move || cx.send(Intent::Troupe(SandboxMembers::Alone(members))),
                    Duration::from_millis(200),
                );
            }
            cx.send(Intent::Zoom(None));
            if has_cards(name) {
                let users =
                    if name == PLOT_FRAMES { "$ traffic start cards\nwait 20s\n" } else { "" };
                cx.send(Intent::Open(format!("{CARDS}{users}")));
            }
            let frames =
                FrameSamples { cx, name, members, spent_ms: Vec::new(), pending: Some(self) };
            return watch_frames(StoredValue::new_local(frames));
        }
        let Some(name) = self.names.next() else { return self.write("done") };
        if self.engine.benchmarks().names.is_empty() {
            self.write(&format!("error {name} needs the engine of `cargo xtask bench --browser`"));
            return self.schedule_next();
        }
        if name == KEYSTROKE {
            let cx = self.cx;
            // The Raft view, in which the frame benchmarks end, has no editor.
            cx.show_view(Centre::Map);
            return keystrokes::measure(cx.to(), self.engine.benchmarks(), move |samples| {
                let p95 = match samples {
                    [] => f64::INFINITY,
                    _ => self.engine.percentile(samples, 95),
                };
                self.write(&format!("{KEYSTROKE} {p95:.3} ms"));
                self.schedule_next();
            });
        }
        match self.engine.measure(&name) {
            Some(result) => self.write(&result),
            None => self.write(&format!("error there is no figure {name}")),
        }
        self.schedule_next();
    }
}

/// Times every frame. This callback is registered first, so all other work in the frame follows the
/// start timestamp; the timeout it sets fires after layout and paint.
fn watch_frames(frames: StoredValue<FrameSamples, LocalStorage>) {
    request_animation_frame(move || {
        if frames.with_value(|frames| frames.pending.is_none()) {
            return;
        }
        watch_frames(frames);
        let start = dom::now_ms();
        set_timeout(move || on_frame(frames, dom::now_ms() - start), Duration::ZERO);
    });
}

fn has_cards(name: &str) -> bool {
    [CARD_FRAMES, PLOT_FRAMES, CLOSE_UP_FRAMES].contains(&name)
}

/// Returns a pod of `CARDS`, once that script has run.
fn card_pod(cx: BenchContext) -> Option<ObjectId> {
    let is_busy = cx.store.loading.get_untracked().is_some()
        || cx.store.clock.with_untracked(|it| it.seeking_percent.is_some());
    cx.store.picture.with_value(|picture| {
        picture
            .pods
            .values()
            .find(|it| !is_busy && it.owner.id.name == "cards")
            .map(PodView::object)
    })
}

fn on_frame(frames: StoredValue<FrameSamples, LocalStorage>, spent_ms: f64) {
    let counted = frames.try_update_value(|frames| {
        let has_traffic = frames.name == TRAFFIC_FRAMES;
        let is_waiting = has_traffic && !frames.cx.store.traffic.is_on.get_untracked()
            || has_cards(frames.name) && card_pod(frames.cx).is_none();
        frames.spent_ms.truncate(if is_waiting { 1 } else { usize::MAX });
        frames.spent_ms.push(spent_ms);
        (frames.cx, frames.members, has_traffic, frames.spent_ms.len())
    });
    let Some((cx, members, has_traffic, count)) = counted else { return };
    let run = |line: &str| cx.send(Intent::Run(line.to_owned()));
    let name = frames.with_value(|frames| frames.name);
    if members.is_none() && count == STARTUP_FRAMES {
        let has_users = has_traffic || name == PLOT_FRAMES;
        cx.centre.set(if has_users { Centre::App } else { Centre::Map });
        if matches!(name, CARD_FRAMES | PLOT_FRAMES) {
            cx.store.focus.update(|focus| _ = focus.set("only", CARD_PARTS));
        }
    }
    match (members, count) {
        (None, STARTUP_FRAMES) if has_cards(name) => {
            cx.send(Intent::Zoom(card_pod(cx).filter(|_| name == CLOSE_UP_FRAMES)));
            cx.send(Intent::Play);
        }
        (None, 1 | WARMUP_FRAMES) if has_cards(name) => {}
        (None, 1) if has_traffic => {
            run(TRAFFIC);
            cx.send(Intent::Play);
        }
        (None, WARMUP_FRAMES) if has_traffic => run(ROLLOUT),
        (None, 1) | (Some(_), STARTUP_FRAMES) => cx.send(Intent::Play),
        (None, WARMUP_FRAMES) => run(WORKLOAD),
        (_, count) if count == WARMUP_FRAMES + FRAMES => {
            cx.send(Intent::Pause);
            frames.update_value(finish);
        }
        (Some(_), count) if count > WARMUP_FRAMES && count.is_multiple_of(PUT_FRAMES) => run(PUT),
        _ => {}
    }
}

fn finish(frames: &mut FrameSamples) {
    if let Some(run) = frames.pending.take() {
        let p95 = run.engine.percentile(&frames.spent_ms[WARMUP_FRAMES..], 95);
        run.write(&format!("{} {p95:.3} ms", frames.name));
        run.schedule_next();
    }
}
