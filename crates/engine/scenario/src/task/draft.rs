//! Drafts a Markdown lesson from a session: its set-up, narrated steps, and a task whose goals are
//! the outcome of the teacher's solution.
//!
//! Each `clear` ends a part. The first part is the set-up, the last one is the solution, and each
//! one between them is a narrated step.

use std::time::Duration;

use super::CHECKS_MAX;
use super::behavior::Comparison;
use super::outcomes::{self, DraftGoal};
use super::values::Typed;
use crate::document::{drafted, is_clear};
use crate::{ScriptError, setup};
use orrery_cluster::{Command, IssuedCommand, Session, Time};
use orrery_terminal::RunState;

/// The time that the solution gets to take effect, since the teacher may not have waited.
const SETTLE: Duration = Duration::from_secs(60);
/// Maximum number of events for that, because a large cluster would freeze the page.
const SETTLE_EVENTS: u64 = 100_000;
/// The shortest and the longest pause of the teacher's that a draft repeats, in seconds.
const PAUSE: (u64, u64) = (5, 600);

/// The texts that the teacher replaces, in English and Korean.
const TITLE: [&str; 2] = ["Title", "레슨 제목"];
const SUMMARY: [&str; 2] = ["A summary in one sentence.", "한 문장 요약."];
const FIRST_HEADING: [&str; 2] = ["The starting point", "시작 상태"];
const STEP_HEADING: [&str; 2] = ["Watch what happens", "지켜보기"];
const NARRATION: [&str; 2] =
    ["Describe what the learner sees, and why.", "화면에 보이는 것과 그 이유를 설명하세요."];
const TASK_HEADING: [&str; 2] = ["Your turn", "과제"];
const TASK: [&str; 2] = ["Say what the learner must do.", "학습자가 할 일을 적으세요."];
const NO_GOALS: [&str; 2] = [
    " The solution changed no object, so add a `goal` line of your own.",
    " 풀이에서 바뀐 오브젝트가 없으니 `goal` 줄을 직접 추가하세요.",
];
const HINT: [&str; 2] = ["A first hint.", "첫 번째 힌트."];
const WHY: [&str; 2] = ["Explain why it works.", "이유를 설명하세요."];

/// Returns a lesson with narration and one task.
pub fn task_draft(session: &Session, is_korean: bool) -> String {
    let language = usize::from(is_korean);
    let mut parts: Vec<&[IssuedCommand]> = session.done().split(is_clear).collect();
    let solution = parts.pop().unwrap_or_default();
    // A new file is part of the start, unless an editor such as `vi` was waiting for one.
    let has_edit = solution.iter().any(is_edit);
    let earlier = &session.done()[..session.done().len() - solution.len()];
    let is_rewritten = |name: &str| {
        let versions = earlier.iter().enumerate().filter(|(_, it)| written(it) == Some(name));
        versions.into_iter().any(|(at, it)| is_used(it, &earlier[at + 1..]))
    };
    let is_given =
        |it: &IssuedCommand| is_file(it) && !has_edit && !written(it).is_some_and(is_rewritten);
    let edited = solution.iter().filter_map(written).find(|name| is_rewritten(name));
    let mut offset = 0;
    let mut blocks = Vec::new();
    for part in &parts {
        let next = offset + part.len() + 1;
        let end = session.done().get(next).map_or(session.cluster().now(), |it| it.at.time);
        // A narrated step may be about an error.
        let is_wanted = |it: &IssuedCommand| offset > 0 || !is_slip(session, it);
        blocks.push(lines(session, offset..next - 1, &is_wanted, Some(end)));
        offset = next;
    }
    let solution = offset..session.done().len();
    let mut blocks = blocks.into_iter();
    let setup = setup::written(session.cluster().config())
        + &blocks.next().unwrap_or_default()
        + &lines(session, solution.clone(), &is_given, None);
    let mut steps: Vec<_> =
        blocks.filter(|it| !it.is_empty()).map(|it| (STEP_HEADING[language], it)).collect();
    if steps.is_empty() {
        steps.push((FIRST_HEADING[language], "show placement\n".to_owned()));
    }
    let mut text = format!("# {}\n\n{}\n\n{}", TITLE[language], SUMMARY[language], block(&setup));
    for (heading, script) in steps {
        text += &format!("## {heading}\n\n{}\n\n{}", NARRATION[language], block(&script));
    }
    let commands = lines(session, solution, &|it| !is_given(it) && !is_slip(session, it), None);
    text + &task(session, offset, &commands, edited, language)
}

/// Returns the task's step. Its solution is `commands`, which start at the session's `first`, and
/// change the file `edited`.
fn task(
    session: &Session,
    first: usize,
    commands: &str,
    edited: Option<&str>,
    language: usize,
) -> String {
    let mut start = session.clone();
    if let Some(first) = session.done().get(first) {
        start.seek_position(first.at.position);
    }
    let mut solved = session.scratch_copy();
    solved.play(session.cluster().now() + SETTLE, SETTLE_EVENTS);
    let typed = Typed::of(session);
    let changes = outcomes::changes(start.cluster(), solved.cluster(), &typed);
    let comparison = Comparison { start: &start, solved: &solved };
    let mut goals: Vec<DraftGoal> = comparison.goals(&changes, &typed);
    goals.extend(comparison.own_checks(session, first));
    let warning = match (goals.len() > CHECKS_MAX, language) {
        _ if goals.is_empty() => NO_GOALS[language].to_owned(),
        (false, _) => String::new(),
        (true, 0) => format!(" Only the first {CHECKS_MAX} changes became goals."),
        (true, _) => format!(" 변경 사항 중 처음 {CHECKS_MAX}개만 목표로 추가했습니다."),
    };
    goals.truncate(CHECKS_MAX);
    let shown = edited.map(|name| format!("show files {name}\n")).unwrap_or_default();
    let mut script = format!("task\n{shown}{commands}");
    script.extend(goals.iter().map(|goal| format!("goal {}\n", goal.condition)));
    let names: String = goals.iter().map(|goal| format!("- {}\n", goal.name[language])).collect();
    format!(
        "## {}\n\n{}{warning}\n\n{}### Goals\n\n{names}\n### Hint\n\n{}\n\n### Why\n\n{}\n",
        TASK_HEADING[language],
        TASK[language],
        block(&script),
        HINT[language],
        WHY[language],
    )
}

fn block(script: &str) -> String {
    format!("```orrery\n{script}```\n\n")
}

/// Returns the directives for the wanted ones of the session's commands in `range`. They wait as
/// the teacher did, and with an `end` after the last command too.
fn lines(
    session: &Session,
    range: std::ops::Range<usize>,
    is_wanted: &dyn Fn(&IssuedCommand) -> bool,
    end: Option<Time>,
) -> String {
    let all = session.done();
    let mut text = String::new();
    let mut last = None;
    let wait = |last: Option<Time>, now: Time| {
        let seconds = now.since(last?.min(now)).as_secs();
        (seconds >= PAUSE.0).then(|| format!("wait {}s\n", seconds.min(PAUSE.1)))
    };
    for at in range.filter(|at| is_wanted(&all[*at]) && is_used(&all[*at], &all[at + 1..])) {
        if !is_file(&all[at]) {
            text.extend(wait(last, all[at].at.time));
            last = Some(all[at].at.time);
        }
        text += &(drafted(session, &all[at]) + "\n");
    }
    let shortest = || last.map(|_| format!("wait {}s\n", PAUSE.0));
    text.extend(end.and_then(|end| wait(last, end).or_else(shortest)));
    text
}

/// Returns whether a line has failed without changing anything. A line of several commands or with
/// a redirection may have changed a file.
fn is_slip(session: &Session, issued: &IssuedCommand) -> bool {
    session.run_of(&issued.command).is_some_and(|run| {
        let has_written = run.results.changed() > 0 || run.results.deleted().next().is_some();
        let has_failed = matches!(run.state, RunState::Exited(code) if code != 0);
        has_failed && !has_written && !run.line.contains([';', '&', '>', '\n'])
    })
}

/// Returns a warning if a line of a lesson's text is still as its draft had it.
pub(crate) fn placeholder_warning(line: usize, text: &str) -> Option<ScriptError> {
    let sentences = [SUMMARY, NARRATION, TASK, HINT, WHY];
    let is_placeholder = text.strip_prefix("# ").is_some_and(|title| TITLE.contains(&title))
        || sentences.as_flattened().iter().any(|sentence| text.starts_with(sentence));
    let message = "this is still the draft's placeholder; write your own text".to_owned();
    is_placeholder.then(|| ScriptError { file: String::new(), line, column: 1, message })
}

/// Returns the name of the file that a command writes.
fn written(issued: &IssuedCommand) -> Option<&str> {
    match &*issued.command {
        Command::Write { name, .. } => Some(name),
        _ => None,
    }
}

fn is_file(issued: &IssuedCommand) -> bool {
    matches!(
        *issued.command,
        Command::Write { .. } | Command::Download { .. } | Command::Profile { .. }
    )
}

/// Returns whether a command is the saving of a file that an editor such as `vi` waited for.
fn is_edit(issued: &IssuedCommand) -> bool {
    let is_awaited = issued.context.as_ref().is_some_and(|context| context.is_busy);
    is_awaited && matches!(*issued.command, Command::Write { .. })
}

/// Returns false for a file that was only open in the editor: none of the `later` lines names it,
/// its directory or the working directory before the file is written again.
fn is_used(issued: &IssuedCommand, later: &[IssuedCommand]) -> bool {
    let Command::Write { name, .. } = &*issued.command else { return true };
    let is_rewrite =
        |it: &Command| matches!(it, Command::Write { name: other, .. } if other == name);
    let top = name.split('/').next().unwrap_or(name);
    let is_read = |it: &Command| {
        let Command::Type { line } = it else { return false };
        line.contains(top)
            || line.split(' ').any(|it| matches!(it, "." | "./") || it.contains("*."))
    };
    let mut later = later.iter().map(|it| &*it.command).take_while(|it| !is_rewrite(it));
    // A name with a colon is that of a file on a machine.
    is_edit(issued) || name.contains(':') || later.any(is_read)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Script, ScriptRunner, check_lesson, from_markdown};

    fn draft_of(done: &str) -> String {
        let script = Script::parse(done).0;
        let mut runner = ScriptRunner::new(&script);
        script.steps.iter().for_each(|step| _ = runner.play(step));
        task_draft(runner.session(), false)
    }

    /// Asserts that a draft passes `orrery lesson check`, and returns its goals' names.
    fn checked_goals(draft: &str) -> Vec<String> {
        let (lesson, errors) = Script::parse(&from_markdown("a.md", draft).unwrap());
        assert_eq!(errors, [], "{draft}");
        assert_eq!(check_lesson(&lesson).errors, [], "{draft}");
        let mut names = lesson.beats.last().unwrap().words[0].exercise.goals.clone();
        orrery_sim::SharedSort::shared_sort(&mut names[..]);
        names
    }

    fn with_attempts(draft: &str, attempts: &str) -> String {
        draft.replace("```\n\n### Goals", &format!("{attempts}```\n\n### Goals"))
    }

    #[test]
    fn rules_subjects_annotations_and_texts_are_goals_in_any_order() {
        let role = "$ kubectl create role reader --verb=get,list --resource=pods\n";
        let binding = "$ kubectl create rolebinding jane --role=reader --user=jane\n";
        let map =
            "$ kubectl create configmap c --from-file=a.txt; kubectl annotate cm c owner=kim\n";
        let start = "cluster bare\nnodes 1\n$ printf 'a\\nb\\n' > a.txt\n$ clear\n";
        let solution = [role, binding, map].join("then ");
        let mut attempts = format!("also {}", solution.replace("get,list", "list,get"));
        for (right, wrong) in [
            ("get,list", "get"),
            ("user=jane", "user=joe"),
            ("owner=kim", "owner=lee"),
            ("--from-file=a.txt", "--from-literal=a.txt=a"),
        ] {
            attempts += &format!("wrong {}", solution.replace(right, wrong));
        }
        let draft = draft_of(&[start, role, binding, map].concat());
        let goals = checked_goals(&with_attempts(&draft, &attempts));
        for goal in [
            "User `jane` can list `pods` in `default`.",
            "ConfigMap `c` has the annotation `owner=kim`.",
            "The `a.txt` of ConfigMap `c` has the required value.",
        ] {
            assert!(goals.iter().any(|it| it == goal), "{goal}: {goals:#?}");
        }
    }

    #[test]
    fn the_values_of_a_custom_resource_are_goals() {
        let done = "cluster bare\nnodes 1\nfile crd.yaml <<EOF\napiVersion: apiextensions.k8s.io/v1\n\
            kind: CustomResourceDefinition\nmetadata: {name: cats.example.org}\nspec:\n  \
            group: example.org\n  scope: Namespaced\n  names: {kind: Cat, plural: cats}\n  \
            versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: \
            {type: object, x-kubernetes-preserve-unknown-fields: true}}}]\nEOF\n\
            $ kubectl apply -f crd.yaml\nwait 2s\n$ clear\nfile cat.yaml <<EOF\n\
            apiVersion: example.org/v1\nkind: Cat\nmetadata: {name: tom}\nspec: {lives: 9}\nEOF\n\
            $ kubectl apply -f cat.yaml\nwait 1s\n";
        assert_eq!(checked_goals(&draft_of(done)), ["The `lives` of Cat `tom` is `9`."]);
    }

    #[test]
    fn a_node_port_is_a_goal_only_if_the_teacher_chose_it() {
        for (flag, is_goal) in [(" --node-port=30080", true), ("", false)] {
            let create = format!("$ kubectl create service nodeport web --tcp=80:8080{flag}\n");
            let goals =
                checked_goals(&draft_of(&format!("cluster bare\nnodes 1\n{create}wait 1s\n")));
            assert_eq!(goals.iter().any(|it| it.contains("nodePort")), is_goal, "{goals:#?}");
            assert!(goals.iter().any(|it| it.ends_with("is `8080`.")), "{goals:#?}");
        }
    }

    #[test]
    fn only_a_file_that_an_editor_wrote_is_part_of_the_solution() {
        for (command, is_edit) in [("nano a.txt", true), ("echo do not edit it", false)] {
            let mut session = ScriptRunner::new(&Script::parse("nodes 1\n").0).into_session();
            session.execute(Command::Type { line: command.into() });
            session.play(session.cluster().now() + orrery_sim::Duration::from_secs(1), u64::MAX);
            session.execute(Command::Write { name: "a.txt".into(), text: "text\n".into() });
            let draft = task_draft(&session, false);
            let solution = draft.split_once("\ntask\n").unwrap().1;
            assert_eq!(solution.contains("file a.txt"), is_edit, "{draft}");
        }
    }

    #[test]
    fn a_draft_says_when_it_omits_goals() {
        for (count, is_cut) in [(CHECKS_MAX, false), (CHECKS_MAX + 1, true)] {
            let creates = (0..count).map(|at| format!("$ kubectl create namespace n{at}\n"));
            let creates: String = creates.collect();
            let draft = draft_of(&format!("cluster bare\nnodes 1\n{creates}wait 5s\n"));
            assert_eq!(draft.lines().filter(|line| line.starts_with("goal")).count(), CHECKS_MAX);
            assert_eq!(draft.contains("Only the first 50 changes"), is_cut, "{draft}");
            assert_eq!(Script::parse(&from_markdown("a.md", &draft).unwrap()).1, []);
        }
    }

    #[test]
    fn a_draft_has_narration_the_files_that_were_used_and_a_task() {
        let done = "cluster bare\nnodes 1\nfile unused.yaml <<EOF\na: 1\nEOF\nfile note.txt <<EOF\nb\nEOF\n\
            $ kubectl create deployment web --image=nginx:1.28\n$ kubectl run old --image=nginx\nwait 9s\n\
            $ clear\n$ cat note.txt\n$ clear\n$ kubectl set image deployment web nginx=nginx:1.29\n\
            $ kubectl create namespace dev\n$ kubectl create configmap a -n dev --from-literal=b=\"it's\"\n\
            $ kubectl delete pod old --now\n";
        let draft = draft_of(done);
        let expected = [
            "ConfigMap `dev/a` holds `it's` under `b`.",
            "Deployment `web` has 1 ready pod.",
            "Deployment `web` has replaced all its pods.",
            "Deployment `web` runs the image `nginx:1.29`.",
            "Namespace `dev` exists.",
            "Pod `old` is gone.",
        ];
        assert_eq!(checked_goals(&draft), expected, "{draft}");
        let step = draft.split("\n## ").nth(1).unwrap();
        assert!(step.contains("$ cat note.txt\n") && draft.contains("file note.txt"), "{draft}");
        assert!(!draft.contains("unused.yaml") && !draft.contains("clear"), "{draft}");
    }

    #[test]
    fn removals_restarts_releases_and_repaired_files_have_goals_that_a_learner_can_meet() {
        let pod = |image: &str| {
            format!(
                "file p.yaml <<EOF\napiVersion: v1\nkind: Pod\nmetadata: {{name: p}}\n\
                spec: {{containers: [{{name: p, image: {image}}}]}}\nEOF\n$ kubectl apply -f p.yaml\n"
            )
        };
        let web = "$ kubectl create deployment web --image=nginx\nwait 20s\n";
        let chart = "$ helm create a; helm install a ./a\nwait 20s\n";
        for (before, solution, goal) in [
            ("$ kubectl cordon node-1\n", "$ kubectl uncordon node-1\n", "is no longer `true`."),
            (web, "$ kubectl rollout restart deployment web\n", "has been updated."),
            (chart, "$ helm upgrade a ./a --set replicaCount=2\n", "has 2 ready pods."),
            (&pod("nginx:nope"), &pod("nginx"), "Pod `p` is ready."),
        ] {
            let draft = draft_of(&format!("cluster bare\nnodes 1\n{before}$ clear\n{solution}"));
            let goals = checked_goals(&draft);
            assert!(
                goals.iter().any(|it| it.ends_with(goal)) && !draft.contains("secret/"),
                "{draft}"
            );
        }
    }

    #[test]
    fn each_value_of_a_new_object_is_a_goal_and_a_slip_is_dropped() {
        let create = "$ kubectl create deployment web --image=httpd:2.4 --replicas=3\n";
        let limit = "$ kubectl set resources deployment web --limits=memory=128Mi\n";
        let variables = "$ kubectl set env deployment web A=1 B=2\n";
        let slip = "$ kubectl create deploymnet web\n";
        let draft =
            draft_of(&format!("cluster bare\nnodes 1\n$ clear\n{slip}{create}{limit}{variables}"));
        assert!(!draft.contains("deploymnet"), "{draft}");
        let attempt = |kind: &str, lines: [&str; 3]| format!("{kind} {}", lines.join("then "));
        let reordered =
            "$ kubectl set env deployment web B=2; kubectl set env deployment web A=1\n";
        let attempts = [
            attempt("also", [create, limit, reordered]),
            attempt("wrong", [&create.replace("httpd:2.4", "nginx"), limit, variables]),
            attempt("wrong", [create, &limit.replace("128", "256"), variables]),
        ];
        assert!(!draft.contains("also ") && !draft.contains("wrong "), "{draft}");
        let draft = with_attempts(&draft, &attempts.concat());
        let expected = [
            "Deployment `web` has 3 ready pods.",
            "Deployment `web` is limited to `128Mi` of memory.",
            "Deployment `web` runs the image `httpd:2.4`.",
            "Deployment `web` sets the variable `A` to `1`.",
            "Deployment `web` sets the variable `B` to `2`.",
        ];
        assert_eq!(checked_goals(&draft), expected, "{draft}");
    }

    #[test]
    fn each_placeholder_gets_a_warning_at_its_line() {
        let draft = draft_of("cluster bare\nnodes 1\n$ clear\n$ kubectl create namespace a\n");
        let warned = |draft: &str| -> Vec<String> {
            let warnings = crate::text_warnings(&from_markdown("a.md", draft).unwrap());
            let line = |it: &ScriptError| draft.lines().nth(it.line - 1).unwrap().to_owned();
            warnings.iter().map(line).collect()
        };
        assert_eq!(warned(&draft), ["# Title", SUMMARY[0], NARRATION[0], TASK[0], HINT[0], WHY[0]]);
        assert_eq!(warned(&draft.replace("# Title", "# Namespaces")).len(), 5);
    }

    #[test]
    fn a_dead_application_does_not_solve_a_draft() {
        let done = "cluster teaching\n$ kubectl create deployment web --image=nginx --replicas=2\nwait 20s\n\
            $ clear\n$ kubectl scale deployment web --replicas=4\n$ kubectl expose deployment web --port=80\n";
        let dead = "wrong $ kubectl scale deployment web --replicas=0; kubectl set image deployment/web nginx=nginx:nope\n\
            then $ kubectl scale deployment web --replicas=4; kubectl expose deployment web --port=80\n\
            wrong $ kubectl scale deployment web --replicas=4; kubectl create service clusterip web --tcp=80:9\n";
        let draft = with_attempts(&draft_of(done), dead);
        let expected = [
            "Deployment `web` has 4 ready pods.",
            "Service `web` answers on port 80.",
            "Service `web` answers only inside the cluster.",
        ];
        assert_eq!(checked_goals(&draft), expected, "{draft}");
    }
}
