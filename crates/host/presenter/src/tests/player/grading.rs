//! Tests of handing in, of grading, and of the player in an exam.

use super::*;
use crate::teaching::{Teaching, check};
use orrery_view::grading::{Grade, GradeError, HandIn, TaskState};

const TWO_TASKS: &str = "# Two tasks\ncluster bare\nnodes 2\n\
    $ kubectl create deployment web --image=nginx\nuntil 1 pod/default status.phase is Running\n\
    task Namespaces\n$ kubectl create ns a; kubectl create ns b\ngoal namespace/a\ngoal namespace/b\n\
    keep deployment/default/web spec.replicas\n\
    task Grow\n$ kubectl scale deployment web --replicas=3\n\
    goal deployment/default/web status.readyReplicas is 3\n\
    always deployment/default/web spec.replicas above 0\n";

impl Page {
    fn after(lines: &[&str]) -> Self {
        let mut page = Self::opened(TWO_TASKS);
        for line in lines {
            match *line {
                "next" => page.act(PlayerAction::Next),
                "reset" => page.act(PlayerAction::Reset),
                "show" => page.act(PlayerAction::ShowSolution),
                line => page.enter(line),
            }
        }
        page
    }

    fn hand_in(&self) -> String {
        let workspace = Workspace { learner: "김 \"MJ\"\n=1".into(), ..Workspace::default() };
        self.host.save(&workspace, OpenAt::Current).script
    }
}

pub(super) fn grades(
    teaching: &mut Teaching,
    lesson: &str,
    text: &str,
) -> Result<Vec<Grade>, GradeError> {
    let hand_in = HandIn { source: "a.orrery".into(), text: text.into() };
    teaching.grade(lesson.into(), &[], &hand_in)?.grades
}

fn summary(grades: &[Grade]) -> Vec<(TaskState, u8)> {
    grades.iter().map(|it| (it.state, it.percent)).collect()
}

const BOTH: &str = "kubectl create ns b; kubectl create ns a";
const GROW: &str = "kubectl scale deployment web --replicas=3";

#[test]
fn each_task_gets_the_credit_of_its_replay() {
    use TaskState::*;
    let mut teaching = Teaching::default();
    let dip = "kubectl scale deployment web --replicas=0";
    let attempts: [(&[&str], _); 8] = [
        (&[], [(Unsolved, 0), (NotReached, 0)]),
        (&["kubectl create ns a"], [(Unsolved, 50), (NotReached, 0)]),
        (&["kubectl create ns a; kubectl delete deploy web"], [(Unsolved, 0), (NotReached, 0)]),
        (&[BOTH, "kubectl delete deploy web", "reset"], [(Solved, 100), (NotReached, 0)]),
        (&["show", "reset", BOTH, "next", GROW], [(Shown, 0), (Solved, 100)]),
        (&[BOTH, "next"], [(Solved, 100), (Unsolved, 0)]),
        (&[BOTH, "next", dip, GROW], [(Solved, 100), (Unsolved, 0)]),
        (&[BOTH, "next", dip, "reset", GROW], [(Solved, 100), (Solved, 100)]),
    ];
    for (lines, expected) in attempts {
        let found = grades(&mut teaching, TWO_TASKS, &Page::after(lines).hand_in());
        assert_eq!(summary(&found.unwrap()), expected, "{lines:?}");
    }
}

#[test]
fn a_hand_in_is_graded_against_the_version_that_it_was_made_with() {
    let changed = TWO_TASKS.replace("namespace/b", "namespace/c").replace("ns b", "ns c");
    let mut new = Page::opened(&changed);
    new.enter("kubectl create ns a; kubectl create ns c");
    let second = TWO_TASKS.replace("namespace/b", "namespace/d").replace("ns b", "ns d");
    let mut between = Page::opened(&second);
    between.enter("kubectl create ns a; kubectl create ns d");
    let old = Page::after(&[BOTH]).hand_in();
    // A script that is not kept gets the oldest copy.
    let unknown = old.replace("namespace/b", "namespace/e");
    let frozen = [TWO_TASKS.to_owned(), second];
    let mut teaching = Teaching::default();
    for text in [old.clone(), between.hand_in(), new.hand_in(), unknown] {
        let hand_in = HandIn { source: "a.orrery".into(), text };
        let row = teaching.grade(changed.clone(), &frozen, &hand_in).unwrap();
        assert_eq!(row.grades.unwrap()[0].percent, 100);
    }
    assert_eq!(grades(&mut Teaching::default(), &changed, &old).unwrap()[0].percent, 50);
}

#[test]
fn a_task_that_was_added_later_does_not_lower_a_grade() {
    let longer =
        format!("{TWO_TASKS}task Later\n$ kubectl create ns later\ngoal namespace/later\n");
    let hand_in = HandIn { source: "a.orrery".into(), text: Page::after(&[BOTH]).hand_in() };
    let before = Teaching::default().grade(TWO_TASKS.into(), &[], &hand_in).unwrap();
    let after = Teaching::default().grade(longer, &[TWO_TASKS.into()], &hand_in).unwrap();
    assert_eq!(after.percent(), before.percent());
    assert_eq!(after.grades.unwrap()[2].state, TaskState::AddedLater);
}

#[test]
fn an_open_task_is_graded_at_the_moment_on_the_screen_and_only_from_its_start() {
    let mut teaching = Teaching::default();
    let mut percent =
        |page: &Page| grades(&mut teaching, TWO_TASKS, &page.hand_in()).unwrap()[0].percent;
    let mut page = Page::after(&["kubectl create ns a"]);
    let before_the_mistake = page.clock.time - Duration::from_secs(1);
    page.enter("kubectl delete deployment web");
    assert_eq!(percent(&page), 0);
    page.seek(SeekTo::Time(before_the_mistake));
    assert_eq!(percent(&page), 50);
    page.seek(SeekTo::Time(Duration::from_secs(19)));
    page.enter(BOTH);
    page.play(20);
    assert_eq!(percent(&page), 0);
}

#[test]
fn what_comes_right_by_itself_earns_nothing() {
    let lesson = "# Idle\ncluster kubeadm\nnodes 1\n$ kubectl run p --image=busybox --restart=Never -- sleep 20\n\
        task\n$ kubectl create ns a\ngoal namespace/a\ngoal pod/default/p status.phase is Succeeded\n";
    let mut page = Page::opened(lesson);
    page.enter("kubectl create ns other");
    let grade = grades(&mut Teaching::default(), lesson, &page.hand_in()).unwrap().remove(0);
    assert!(grade.checks[1].as_ref().unwrap().holds && grade.percent == 0, "{grade:?}");
}

#[test]
fn only_the_teachers_copy_decides() {
    let mut teaching = Teaching::default();
    let mut percent =
        |lesson: &str, text: &str| grades(&mut teaching, lesson, text).unwrap()[0].percent;
    let claim = Page::after(&[]).hand_in().replace(" hints=0", " solved= over= hints=0");
    assert!(claim.contains("solved="));
    assert_eq!(percent(TWO_TASKS, &claim), 0);

    let mut page = Page::new();
    let easier = TWO_TASKS.replace("until 1 pod", "$ kubectl create ns b\nuntil 1 pod");
    page.open(&easier);
    page.enter("kubectl create ns a");
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
    assert_eq!(percent(TWO_TASKS, &page.hand_in()), 50);

    // The teacher has added narration since, so the task starts later.
    let longer = TWO_TASKS.replace("task Namespaces", "beat Look\nwait 7s\ntask Namespaces");
    assert_eq!(percent(&longer, &Page::after(&[BOTH]).hand_in()), 100);
}

#[test]
fn a_bad_hand_in_gets_an_error_of_its_own() {
    let mut teaching = Teaching::default();
    let page = Page::after(&[BOTH]);
    let good = page.hand_in();
    let link = page.save(OpenAt::Current).hash;
    let plain = Page::new().save(OpenAt::Current).script;
    let endless =
        Page::after(&[]).hand_in().replace("\nhere ", "\nhere 0 8000h\nat 8000h $ true\n# ");
    let other = ["Other".to_owned(), "Other".to_owned()];
    for (text, error) in [
        ("Dear teacher,", GradeError::NotAHandIn),
        (&link[..link.len() - 20], GradeError::Truncated),
        (&plain, GradeError::NoLesson),
        (&good.replace("start=0/", "start=7/"), GradeError::NoLesson),
        (&good.replace("# Two tasks", "# Other"), GradeError::OtherLesson(other)),
        (&good.replace("task Grow", "action Grow"), GradeError::OtherTasks(1)),
        (&endless, GradeError::Endless),
    ] {
        assert_eq!(grades(&mut teaching, TWO_TASKS, text), Err(error));
    }
    let damaged = grades(&mut teaching, TWO_TASKS, &good.replace("\nhere ", "\nhare "));
    assert!(matches!(damaged, Err(GradeError::Damaged(_))), "{damaged:?}");
    assert_eq!(grades(&mut teaching, TWO_TASKS, &link).unwrap()[0].percent, 100);
    let unsolvable = TWO_TASKS.replace("goal namespace/b", "goal namespace/c");
    assert!(matches!(grades(&mut teaching, &unsolvable, &good), Err(GradeError::Lesson(_))));
}

#[test]
fn a_grade_opens_its_attempt_under_the_learners_name() {
    let text = Page::after(&[&format!("{BOTH}; kubectl create ns own"), "next", GROW]).hand_in();
    let found = grades(&mut Teaching::default(), TWO_TASKS, &text).unwrap();
    let mut page = Page::opened(&found[0].attempt);
    // The name outlasts a reload.
    page.open(page.save(OpenAt::Resume).hash);
    let view = page.player.clone().unwrap();
    assert_eq!((view.current, &*view.learner), (0, "김 \"MJ\" =1"));
    page.enter("kubectl get ns own -o name");
    assert_eq!(page.output.last().unwrap(), "namespace/own");
}

#[test]
fn an_exam_runs_no_check_and_offers_no_help_until_it_ends() {
    let mut page = Page::after(&[]);
    page.act(PlayerAction::SetExam(true));
    page.act(PlayerAction::ShowSolution);
    page.enter(BOTH);
    page.open(page.save(OpenAt::Resume).hash);
    assert_eq!((page.step().phase, &page.step().checks), (Phase::Working, &vec![None; 3]));
    let found = grades(&mut Teaching::default(), TWO_TASKS, &page.hand_in()).unwrap();
    assert_eq!(found[0].percent, 100);
    page.act(PlayerAction::SetExam(false));
    page.work();
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
}

#[test]
fn a_link_opens_a_markdown_lesson_and_check_plays_its_attempts() {
    let markdown = "# 제목\n\n```orrery\ncluster bare\n```\n\n## A\n\n```orrery\ntask\n\
        $ kubectl create ns a\ngoal namespace/a\nalso $ kubectl create namespace a\n\
        wrong $ kubectl create ns a; kubectl delete events --all\n```\n\n### Goals\n\n- B\n";
    let page = Page::opened(format!("#lesson={}", orrery_scenario::escape_token(markdown)));
    assert_eq!(page.player.as_ref().unwrap().title[0], "제목");
    let errors = check(&orrery_scenario::from_markdown("a.md", markdown).unwrap()).errors;
    let [error] = &errors[..] else { panic!("{errors:?}") };
    assert!(error.at.line == 14 && error.message.starts_with("this wrong attempt solves the task"));
}
