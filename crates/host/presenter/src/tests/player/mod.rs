//! Tests of the lesson player.

mod beats;
mod challenges;
mod checks;
mod grading;

use orrery_ui_model::close_up::film;
use orrery_view::app::AppQuery;
use orrery_view::close_up::{Component, Diagram, Inside};
use orrery_view::layout::terminal_height;
use orrery_view::library::{CHALLENGES, COURSE};
use orrery_view::player::{Outcome, Phase, PlayerStep};

use super::*;

const LESSON: &str = "cluster bare\nnodes 2\n$ kubectl create deployment web --image=nginx\n\
    beat Start\nwait 5s\n\
    beat Scale\nask ? pod/default\n$ kubectl scale deployment web --replicas=2\nwait 5s\n\
    task Namespace\n$ kubectl create namespace dev\ngoal namespace/dev\n\
    keep deployment/default/web spec.replicas\n\
    beat After\nask ? namespace\n";

impl Page {
    fn step(&self) -> &PlayerStep {
        &self.player.as_ref().unwrap().step
    }

    /// Performs an action, and lets the step play that it starts.
    fn act(&mut self, action: PlayerAction) {
        self.send(Intent::Player(action));
        self.watch();
    }

    fn watch(&mut self) {
        while self.step().phase == Phase::Playing {
            self.host.run(Duration::from_secs(1));
            self.drain();
        }
    }

    fn enter(&mut self, line: &str) {
        self.send(Intent::Type(line.into()));
        self.play(2);
        self.work();
    }

    fn at_task() -> Self {
        let mut page = Self::opened(LESSON);
        page.watch();
        for action in [PlayerAction::Next, PlayerAction::Predict("1".into()), PlayerAction::Next] {
            page.act(action);
        }
        page
    }

    fn branches(&self) -> usize {
        self.host.session.branches().len()
    }
}

#[test]
fn a_prediction_comes_first_and_reading_starts_no_branch() {
    let mut page = Page::opened(LESSON);
    page.watch();
    assert!(page.output.is_empty(), "the set-up is hidden");
    page.act(PlayerAction::Next);
    page.act(PlayerAction::Next);
    assert_eq!((page.step().phase, &page.step().prediction), (Phase::Predicting, &None));
    page.enter("kubectl get pods | grep web");
    page.act(PlayerAction::Predict("1".into()));
    let prediction = page.step().prediction.clone().unwrap();
    assert_eq!((prediction.answer.as_str(), prediction.is_right, page.branches()), ("2", false, 1));
}

#[test]
fn a_diagram_opens_once_the_prediction_is_made() {
    let mut page =
        Page::opened(LESSON.replace("beat Scale\n", "beat Scale\nshow zoom diagram:timeline\n"));
    page.watch();
    page.act(PlayerAction::Next);
    assert_eq!((page.step().phase, page.step().focus.zoom.as_str()), (Phase::Predicting, ""));
    page.act(PlayerAction::Predict("1".into()));
    assert_eq!(page.step().focus.zoom, "diagram:timeline");
}

#[test]
fn later_steps_continue_from_the_solution_and_the_attempt_stays() {
    let mut page = Page::at_task();
    page.enter("kubectl create namespace dev; kubectl create ns other; kubectl scale deploy web --replicas=1");
    let checks: Vec<bool> = page.step().checks.iter().flatten().map(|it| it.holds).collect();
    assert_eq!((page.step().phase, checks), (Phase::Working, vec![true, false]));
    page.enter("kubectl scale deployment web --replicas=2");
    assert_eq!(page.player.as_ref().unwrap().outcome, Some(Outcome::Solved));
    page.act(PlayerAction::Next);
    page.act(PlayerAction::Predict(String::new()));
    assert_eq!(
        (page.step().prediction.as_ref().unwrap().answer.as_str(), page.branches()),
        ("5", 2)
    );
}

#[test]
fn a_shown_solution_never_counts_as_solved() {
    let mut page = Page::at_task();
    page.enter("kubectl create namespace wrong");
    page.act(PlayerAction::ShowSolution);
    assert_eq!((page.step().phase, page.branches()), (Phase::Done, 2));
    page.act(PlayerAction::Reset);
    assert_eq!(page.step().phase, Phase::Working);
    page.enter("kubectl create namespace dev");
    assert_eq!((page.step().phase, page.step().outcome), (Phase::Done, Some(Outcome::Shown)));
}

#[test]
fn a_link_replays_the_attempt_and_the_lesson_goes_on() {
    let mut page = Page::at_task();
    page.enter("kubectl scale deployment web --replicas=3");
    let link = page.save(OpenAt::Current).hash;
    let mut other = Page::opened(&link);
    assert_eq!(other.player, page.player);
    other.act(PlayerAction::GoTo(1));
    assert_eq!(other.step().prediction.as_ref().unwrap().guess, "1");
    other.act(PlayerAction::Next);
    other.enter("kubectl create namespace dev; kubectl scale deployment web --replicas=2");
    assert_eq!(other.step().outcome, Some(Outcome::Solved));
}

#[test]
fn a_stored_attempt_opens_and_can_be_finished() {
    let path = orrery_testkit::checkout().join("tests/recordings/links/attempt.link");
    let mut page = Page::opened(std::fs::read_to_string(path).unwrap().trim());
    assert_eq!((page.player.as_ref().unwrap().current, page.step().phase), (2, Phase::Working));
    page.enter("kubectl create namespace dev; kubectl scale deployment web --replicas=2");
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
}

#[test]
fn a_challenge_hides_its_cause_and_cannot_be_rewound_away() {
    let mut page = Page::opened("example=image-pull");
    let pod = page.picture.pods.values().find(|pod| pod.status.contains("Image")).unwrap();
    let topic = Topic::Diagnosis(pod.subject());
    assert!(page.host.panel(&topic, Lang::En).blocks.is_empty());
    page.seek(SeekTo::Start);
    assert_eq!(page.step().phase, Phase::Working);
    page.seek(SeekTo::Now);
    page.send(Intent::Player(PlayerAction::Leave));
    assert!(!page.host.panel(&topic, Lang::En).blocks.is_empty());
}

#[test]
fn a_challenge_hides_the_editors_warnings_and_fixes() {
    let text = "apiVersion: v1\nkind: Pod\nmetadata: {name: shop, labels: {app: shop}}\n\
                spec: {containers: [{name: shop, image: nginx}]}\n---\n\
                apiVersion: v1\nkind: Service\nmetadata: {name: shop}\n\
                spec: {selector: {app: shpo}, ports: [{port: 80}]}\n";
    let mut page = Page::opened("example=no-endpoints");
    assert!(page.edit(text).diagnostics.is_empty());
    assert_eq!(page.preview(text, None).text, None);
    page.send(Intent::Player(PlayerAction::Leave));
    assert!(!page.edit(text).diagnostics[0].fixes.is_empty());
}

#[test]
fn a_challenge_hides_why_a_request_failed() {
    let mut page = Page::opened("example=no-endpoints");
    page.send(Intent::Network(true));
    let reasons = |page: &mut Page| {
        let request = page.network.requests[0].clone();
        page.send(Intent::Select(Some(orrery_view::subject::Subject::Request(request.id))));
        [format!("{:?}", page.network), format!("{:?}", page.inspector)]
    };
    for text in reasons(&mut page) {
        assert!(text.contains("hidden during a challenge") && !text.contains("back-end"), "{text}");
    }
    page.send(Intent::Player(PlayerAction::Leave));
    assert!(reasons(&mut page).iter().all(|text| text.contains("tier=back-end")));
}

#[test]
fn a_drill_that_a_script_starts_opens_in_the_player() {
    let page = Page::opened("cluster kubeadm\nnodes 1\ndrill kubelet-stopped\nwait 5s\n");
    assert_eq!(page.step().phase, Phase::Working);
}

#[test]
fn a_task_is_fast_forwarded_for_one_minute() {
    let mut page = Page::at_task();
    let usual = page.host.speed();
    page.act(PlayerAction::FastForward);
    assert!(page.host.speed() > usual);
    page.play(61);
    page.send(Intent::Play);
    assert_eq!(page.host.speed(), usual);
}

#[test]
fn a_step_opens_its_file_and_the_editor_knows_installed_custom_kinds() {
    let pool = "apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: {name: a}\n\
                spec: {addresses: [192.168.1.240/30]}\n";
    let mut page = Page::new();
    assert_eq!(page.edit(pool).diagnostics.len(), 1);
    page.open(format!(
        "cluster kubeadm\nnodes 1\naddon metallb\nfile pool.yaml <<EOF\n{pool}EOF\n\
         beat A\nwait 1s\nbeat B\nshow files pool.yaml\nask seconds\n"
    ));
    page.watch();
    assert_eq!(page.edit(pool).diagnostics.len(), 0);
    page.host.send(Intent::Player(PlayerAction::Next));
    let is_opened = |it: &Change| matches!(it, Change::Edited(file) if file.text == pool);
    assert!(page.host.changes().iter().any(is_opened));
}

#[test]
fn a_drill_has_hints_and_names_its_fault_only_in_the_debrief() {
    let mut page = Page::new();
    page.send(Intent::Drill("kubelet-stopped".into()));
    page.act(PlayerAction::Hint);
    page.enter("ssh node-1");
    let texts = &page.step().texts[1];
    assert_eq!((texts.hints.len(), texts.why.as_str()), (1, ""));
    assert!(page.host.panel(&Topic::Machine, Lang::En).blocks.is_empty());
    page.enter("exit");
    page.enter("for n in 1 2 3; do ssh node-$n systemctl start kubelet; done");
    page.play(20);
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
    assert!(page.step().texts[0].why.contains("kubelet on node-"), "{:?}", page.step());
}

#[test]
fn a_missed_goal_is_reported_with_its_line() {
    let mut page =
        Page::opened("cluster bare\nbeat A\ngoal namespace/nosuch\nbeat B\nask seconds\n");
    page.watch();
    assert!(page.step().error.as_ref().unwrap().starts_with("3: the goal was not met"));
}

#[test]
fn a_command_ends_a_step_that_would_take_a_day() {
    let mut page = Page::opened("cluster bare\nbeat A\nwait 24h\nbeat B\nask seconds\n");
    page.send(Intent::Type("ls".into()));
    assert_eq!(page.step().error.as_deref(), Some("2: the step was interrupted"));
}

/// Checks that the step's diagram, if it has one, is not empty and fits at every size.
fn assert_diagram_is_drawn(page: &mut Page, what: &str) {
    let Some(diagram) = Diagram::named(&page.step().focus.zoom) else { return };
    page.send(Intent::ZoomComponent(Component::Diagram(diagram)));
    page.host.run(Duration::ZERO);
    page.drain();
    let view = page.component.clone().unwrap();
    assert_ne!(view.inside, Inside::Idle, "{what}");
    super::close_up_fit::assert_fits(what, &|screen| film(&view, None, screen));
    page.send(Intent::Zoom(None));
}

#[test]
fn the_whole_course_plays_to_its_end() {
    let library = library();
    let is_course = |id: &str| id.starts_with(COURSE) || id.starts_with(CHALLENGES);
    let mut page = Page::new();
    for entry in library.groups.iter().filter(|it| is_course(it.id)).flat_map(|it| &it.examples) {
        page.open(format!("example={}", entry.id));
        loop {
            let player = page.player.clone().unwrap();
            assert_eq!(player.step.error, None, "{}", entry.id);
            if player.step.phase == Phase::Done {
                assert_diagram_is_drawn(&mut page, &format!("{} {}", entry.id, player.current + 1));
            }
            page.send(Intent::Player(match player.step.phase {
                Phase::Predicting => PlayerAction::Predict(String::new()),
                Phase::Working => PlayerAction::ShowSolution,
                Phase::Done if player.current + 1 == player.total => break,
                Phase::Playing | Phase::Done => PlayerAction::Next,
            }));
            page.host.player().finish_playback();
            page.drain();
        }
        assert_eq!(page.player.as_ref().unwrap().outcome, Some(Outcome::Shown), "{}", entry.id);
    }
}

#[test]
fn a_control_follows_its_field_and_the_next_step_ignores_it() {
    let control = "control deployment/default/web spec.replicas 1 3 \
                   $ kubectl scale deployment web --replicas={value}\nbeat Scale";
    let mut page = Page::opened(LESSON.replace("beat Scale", control));
    assert_eq!(page.player.as_ref().unwrap().control, None, "the step still plays");
    page.watch();
    let control = |page: &Page| page.player.as_ref().unwrap().control.clone().unwrap();
    assert_eq!((control(&page).name, control(&page).value), ("replicas".into(), "1".into()));
    page.enter(&control(&page).stops[1].1);
    assert_eq!(control(&page).value, "3");
    page.act(PlayerAction::Next);
    assert_eq!(page.own_pods().count(), 1);
}

#[test]
fn an_added_annotation_is_named_and_keeps_a_task_open() {
    let mut page = Page::at_task();
    page.enter("kubectl annotate pods --all orrery.sim/status=200; kubectl create namespace dev");
    let step = page.step();
    let last = page.step().checks[2].as_ref().unwrap();
    assert!(step.phase == Phase::Working && step.texts[1].goals[2].contains("orrery.sim/"));
    assert_eq!((last.holds, last.value[0].as_str()), (false, "orrery.sim/status"));
    page.enter("kubectl annotate pods --all orrery.sim/status-");
    assert_eq!((page.step().outcome, page.step().checks.len()), (Some(Outcome::Solved), 2));
}

#[test]
fn a_lesson_in_one_language_is_saved_with_its_title_and_gains_the_other() {
    for (name, path) in [("first-pod", "first-steps/first-pod"), ("pending", "pending")] {
        let read = |path: &str| {
            std::fs::read_to_string(orrery_testkit::checkout().join("examples/lessons").join(path))
        };
        let path = format!("{path}.case");
        let script = |suffix: &str| {
            let text = |file: &str| read(file).ok().filter(|_| file.ends_with(suffix));
            orrery_view::library::with_translations(&path, &read(&path).unwrap(), text)
        };
        let title = |page: &Page| page.player.as_ref().unwrap().title.clone();
        let titles = library().entries().find(|it| it.id == name).unwrap().title.clone();
        let mut page = Page::opened(format!("example={name}\n{}", script(".ko.md")));
        page.send(Intent::Type("ls".into()));
        let selected = page.inspector.as_ref().map(|it| it.subject.clone());
        let workspace = Workspace { selected, ..Workspace::default() };
        page.open(page.host.save(&workspace, OpenAt::Current).script);
        assert_eq!(title(&page), [titles[1].as_str(); 2]);
        page.send(Intent::Translate(script(".md").replace("파드", "포드")));
        assert_eq!(title(&page), [titles[1].as_str(); 2], "another text is no translation");
        page.send(Intent::Translate(script(".md")));
        assert_eq!(title(&page), titles.each_ref().map(|it| it.as_str()));
    }
}

#[test]
fn a_question_keeps_room_for_the_output_that_its_answer_cites() {
    let height = |page: &Page| terminal_height(page.player.as_ref().unwrap(), false);
    let mut page = Page::opened(LESSON.replace("beat Scale\n", "beat Scale\nshow output scaled\n"));
    page.watch();
    page.act(PlayerAction::Next);
    assert!(page.step().focus.output.is_empty());
    let while_asking = height(&page);
    page.act(PlayerAction::Predict("1".into()));
    assert_eq!(page.step().focus.output, ["scaled"]);
    assert_eq!(height(&page), while_asking);
}

#[test]
fn no_warning_in_the_picture_gives_a_task_away() {
    let warns = |page: &mut Page| {
        page.perform(Intent::App(AppQuery { is_open: true, ..AppQuery::default() }));
        page.app.view.cards.iter().flat_map(|it| &it.chips).any(|it| it.kind.is_warning())
    };
    let start = "beat Start\n$ kubectl create service clusterip shop --tcp=80\n";
    let mut page = Page::opened(LESSON.replace("beat Start\n", start));
    page.watch();
    assert!(warns(&mut page));
    for action in [PlayerAction::Next, PlayerAction::Predict("1".into()), PlayerAction::Next] {
        page.act(action);
        assert!(!warns(&mut page));
    }
    page.act(PlayerAction::ShowSolution);
    assert!(warns(&mut page));
}
