//! Tests of tasks, questions and their texts, through `check_lesson`.

use super::*;

const SETUP: &str =
    "cluster bare\nnodes 1\n$ kubectl create deployment web --image=nginx\nwait 5s\n";
const TASK: &str = "task\n$ kubectl scale deployment web --replicas=2\n\
    goal 2 pod/default status.phase is Running\nkeep deployment/default/web spec.template\n";
const ATTEMPTS: &str = "also $ kubectl get deployment web\n\
    then $ kubectl patch deployment web -p '{\"spec\":{\"replicas\":2}}'\n\
    wrong $ kubectl delete deployment web\n";

fn report(text: &str) -> LessonReport {
    let (script, errors) = Script::parse(text);
    assert_eq!(errors, []);
    check_lesson(&script)
}

#[track_caller]
fn check(text: &str, expected: &[&str]) {
    let (script, mut errors) = Script::parse(text);
    if errors.is_empty() {
        errors = check_lesson(&script).errors;
    }
    let found: Vec<String> = errors.iter().map(ToString::to_string).collect();
    let matches = found.iter().zip(expected).all(|(found, part)| found.contains(part));
    assert!(matches && found.len() == expected.len(), "{found:#?}");
}

#[test]
fn a_sound_task_passes() {
    check(&format!("{SETUP}{TASK}{ATTEMPTS}"), &[]);
}

#[test]
fn a_task_needs_a_second_solution_and_a_deletion() {
    let same = "also $ kubectl scale deployment web --replicas=2\n";
    check(&format!("{SETUP}{TASK}{same}"), &["5:1: the task needs an `also`"]);
    let file = "task\n$ touch a\ngoal $ test -f a\nwrong $ echo delete\n";
    check(&format!("{SETUP}{file}"), &["5:1: the task needs an `also`", "a `wrong` line"]);
}

#[test]
fn the_check_makes_up_the_attempts_of_a_task_about_objects() {
    check(&format!("{SETUP}{TASK}"), &[]);
    let hollow = "task\n$ kubectl scale deployment web --replicas=0\ngoal no pod/default\n";
    check(&format!("{SETUP}{hollow}"), &["5:1: the task needs a `wrong` line"]);
}

#[test]
fn attempts_with_the_other_result_are_named() {
    let lines = "wrong $ kubectl run a --image=nginx\nalso $ kubectl set image deployment web nginx=a\n\
                 then $ kubectl scale deployment web --replicas=2\n";
    let expected =
        ["12:1: this wrong attempt solves", "13:1: this does not solve the task: line 8"];
    check(&format!("{SETUP}{TASK}{ATTEMPTS}{lines}"), &expected);
}

#[test]
fn a_mistyped_attempt_does_not_count_as_refused() {
    for line in ["kubctl get pods", "kubectl scal web", "kubectl get pods --al", "kubectl get pdo"]
    {
        let expected = "12:1: this wrong attempt is mistyped";
        check(&format!("{SETUP}{TASK}{ATTEMPTS}wrong $ {line}\n"), &[expected]);
    }
}

#[test]
fn choices_can_be_a_numbered_list() {
    let text = "cluster bare\nbeat\nask ? pod/default\nwait 1s\n\
        text en <<EOF\n# A\n## B\n### Ask\nHow many?\n\n1. `1` One\n2. `2` Two\nEOF\n";
    check(text, &["the answer is \"0\", which 0 of the choices give"]);
}

#[test]
fn a_task_that_time_solves_is_refused() {
    let text = format!("{SETUP}$ (sleep 20; kubectl create ns dev) &\ntask\ngoal namespace/dev\n");
    check(&text, &["solved without doing anything", "`also`", "`wrong`"]);
}

#[test]
fn a_goal_that_holds_only_briefly_does_not_count() {
    let text = "cluster kubelets\nnodes 1\nimage busybox\ntask\n\
        $ kubectl run a --image=busybox --restart=Never -- sleep 10\n\
        goal pod/default/a status.phase is Running\nhold 30s\n";
    check(text, &["the solution does not solve the task: line 6", "`also`"]);
}

#[test]
fn a_command_runs_on_a_copy_and_in_a_new_shell() {
    let text = format!(
        "{SETUP}task\n$ kubectl create ns dev\ngoal $ kubectl -n dev create configmap fresh\n\
         also $ kubectl create namespace dev; sleep 1000 &\n\
         wrong $ kubectl delete ns dev; kubectl() {{ true; }}\n\
         beat\nask ? configmap/dev/fresh\n"
    );
    let report = report(&text);
    assert_eq!((report.errors, report.answers), (vec![], vec![(10, "0".to_owned())]));
}

#[test]
fn answers_are_read_from_the_cluster() {
    let answers = |text: &str| report(text).answers.into_iter().map(|it| it.1).collect::<Vec<_>>();
    let objects = "beat\nask seconds\nwait 2.5s\nbeat\nask ? pod/default\n\
        beat\nask deployment/default/web metadata.labels[a.io/b] is ?\n\
        $ kubectl label deployment web a.io/b=c\n\
        beat\nask pod/default spec.tolerations[key=node.kubernetes.io/unreachable].tolerationSeconds is ?\n\
        beat\nask $ kubectl get deployments -o name\nbeat\nask pod/default/nosuch status.phase is ?\n";
    let expected = ["2.5", "1", "c", "300", "deployment.apps/web", "none"];
    assert_eq!(answers(&format!("{SETUP}{objects}")), expected);
    let members =
        "cluster etcd\nmasters 3\nbeat\nask etcd/? role is leader\nbeat\nask etcd/m1 term is ?\n";
    assert_eq!(answers(members), ["m3", "2"]);
}

#[test]
fn goals_take_custom_kinds() {
    let text = "cluster bare\nfile a.yaml <<EOF\napiVersion: apiextensions.k8s.io/v1\n\
        kind: CustomResourceDefinition\nmetadata: {name: cats.example.org}\nspec:\n  group: example.org\n  \
        scope: Namespaced\n  names: {kind: Cat, plural: cats}\n  versions: [{name: v1, served: true, \
        storage: true, schema: {openAPIV3Schema: {type: object}}}]\nEOF \n\
        $ kubectl apply -f a.yaml\nwait 2s\nbeat\n\
        $ echo '{apiVersion: example.org/v1, kind: Cat, metadata: {name: tom}}' | kubectl create -f - \n\
        goal cat/default/tom\ngoal 1 cat.example.org/default\n";
    check(&text.replace("echo '{", "echo '# cat\\n{").replace("echo", "printf"), &[]);
}

#[test]
fn texts_must_fit_the_script() {
    let asks = |text: &str| {
        format!("{SETUP}beat\nask ? pod/default\ntext en a.md <<EOF\n## A\n{text}EOF\n")
    };
    check(&asks("### Ask\nHow many?\n- `1` One\n- `2` Two\n"), &[]);
    check(&asks("### Ask\nHow many?\n- `2` Two\n"), &["the answer is \"1\", which 0 of"]);
    check(
        &asks("### Aks\nHow many?\n"),
        &["a.md:2:5: \"Aks\": a part is Ask, Goals, Hint, Fails, Why or Recap; did you mean Ask?"],
    );
    check(&asks("Text.\n"), &["a.md:1:1: this beat asks"]);
    check(&asks("### Ask\nHow \u{fffd}?\n"), &["a.md:3:1: this is not UTF-8"]);
    let korean = "text ko <<EOF\n## 가\n### Ask\n몇 개?\nEOF\n";
    check(&(asks("### Ask\nHow many?\n### Why\nBecause.\n") + korean), &["no `### Why` in ko"]);
    let unnamed = format!("{SETUP}{TASK}text en <<EOF\n## A\n### Goals\n- Two pods.\nEOF\n");
    check(&unnamed, &["`### Goals` names 1 of the task's 2"]);
}

#[test]
fn errors_suggest_the_nearest_word() {
    check("beat\ngaol pod/a/b\n", &["did you mean goal?"]);
    check("beat\ngoal deploymnet/a/b\n", &["did you mean deployment?"]);
    check("beat\nshow netwrok\n", &["did you mean network?"]);
    check("addon metalb\n", &["did you mean metallb?"]);
    check("beat\nkeep pod/a/b spec\n", &["this must follow a task"]);
    check("task\n$ true\n", &["1:1: \"task\": a task needs a goal"]);
}

#[test]
fn a_lesson_can_be_one_markdown_file() {
    let markdown = "# Title\n\n```orrery\ncluster bare\n```\n\n## One\n\nText.\n\n```orrery\n\
        $ kubectl create ns dev\ngoal namespace/nosuch\n```\n\n## Two\n\n```orrery\ntask\n\
        goal no namespace/dev\n```\n\n### Goals\n\n- Gone.\n\n### Hint\n\n```sh\n# a comment\n```\n";
    let text = orrery_bundle::from_markdown("a.md", markdown).unwrap();
    let (script, errors) = Script::parse(&text);
    assert_eq!((errors, &script.titles[1]), (vec![], &"Title".to_owned()));
    assert_eq!(script.beats[1].words[1].exercise.hints, ["    # a comment"]);
    assert_eq!(check_lesson(&script).errors[0].line, 13, "the line of the Markdown file");
    assert_eq!(orrery_bundle::from_markdown("a.md", "# Notes\n\n```yaml\na: 1\n```\n"), None);
}

#[test]
fn an_added_annotation_solves_nothing() {
    let solution = "kubectl scale deployment web --replicas=2";
    let cheat = format!("wrong $ {solution}; kubectl annotate pods --all orrery.sim/ports=80\n");
    check(&format!("{SETUP}{TASK}{ATTEMPTS}{cheat}"), &[]);
    let own = "$ kubectl annotate pods --all orrery.sim/ports=80\n";
    check(&format!("{SETUP}{own}{TASK}{ATTEMPTS}{cheat}"), &["this wrong attempt solves the task"]);
}

#[test]
fn a_control_shows_and_sets_each_of_its_values() {
    let lesson = |control: &str| {
        format!(
            "{SETUP}beat A\ncontrol deployment/default/web spec.replicas {control}\n{TASK}{ATTEMPTS}"
        )
    };
    let scale = "$ kubectl scale deployment web --replicas={value}";
    check(&lesson(&format!("0 1 3 {scale}")), &[]);
    check(&lesson(&format!("2 3 {scale}")), &["6:1: the step ends with \"1\""]);
    check(&lesson("1 3 $ echo {value}"), &["6:1: the command for 3 leaves \"1\""]);
    check(&lesson(&format!("1 {scale}")), &["a control needs 2 to 10 values"]);
    check(&lesson("1 2"), &["`$ COMMAND`"]);
    check(&lesson(&format!("1 2 {scale}\ncontrol a b")), &["a step has only one control"]);
}

#[test]
fn a_command_that_never_ends_counts_as_timed_out() {
    let timed_out = |command: &str| {
        let (script, errors) = Script::parse(&format!("cluster bare\ntask\ngoal $ {command}\n"));
        assert_eq!(errors, []);
        let task = script.beats[0].task.clone().expect("the step is a task");
        let runner = crate::ScriptRunner::new(&script);
        let mut evaluation = Evaluation::start(&task, runner.session(), false);
        while evaluation.go_on(1000).is_none() {}
        evaluation.timed_out().as_secs()
    };
    assert_eq!(timed_out("false"), 0);
    assert_eq!(timed_out("while true; do :; done"), 120);
}

#[test]
fn a_command_that_must_always_succeed_catches_a_lapse() {
    let lines = "always $ ! kubectl get configmap a\n\
        also $ kubectl create configmap a; sleep 6; kubectl delete configmap a\n\
        then $ kubectl scale deployment web --replicas=2\n";
    check(&format!("{SETUP}{TASK}{ATTEMPTS}{lines}"), &["line 12 does not always hold"]);
}

#[test]
fn a_bound_compares_quantities_and_needs_its_field() {
    let action = "action\n$ kubectl set resources deployment web --limits=memory=512Mi\n\
        goal pod/default spec.containers[0].resources.limits.memory below 1Gi\n\
        wrong $ kubectl set resources deployment web --limits=memory=1024Mi\n";
    check(&format!("{SETUP}{action}"), &[]);
    check("beat\ngoal pod/default spec.priority above high\n", &["expected a number"]);
}

#[test]
fn a_numbered_part_names_a_check() {
    let text = |part| format!("action\ngoal namespace/a\ntext en <<EOF\n## A\n### {part}\nEOF\n");
    check(&text("Hint 2"), &["5:1: \"Hint 2\": expected a check from 1 to 1"]);
    check(&text("Fails"), &["5:1: each `### Fails` needs its own check"]);
}

#[test]
fn cited_output_must_be_printed_by_the_end_of_its_step() {
    let steps = "beat\nshow output web created\nshow output Ready\n$ echo NotReady\n\
                 beat\nshow output Ready\nshow output 10.0\n$ echo 10.0.0.1 is Ready.\n";
    let expected = ["5:1: show output: no command has printed \"Ready\"", "printed \"10.0\""];
    check(&format!("{SETUP}{steps}"), &expected);
}
