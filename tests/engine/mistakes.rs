//! A check that fails says what was found, and a challenge keeps its planted fault hidden.

use orrery::scenario::Script;
use orrery_player::{Origin, Rehearsal};

const TASK: &str = "cluster kubeadm\nnodes 1\nimage nginx:1.28\n\
    $ kubectl create namespace mail\n$ kubectl create deployment web --image=nginx:nope\nwait 20s\n\
    task\n$ kubectl create configmap settings -n mail --from-literal=port=25\n\
    $ kubectl set image deployment/web nginx=nginx:1.28\n\
    goal configmap/mail/settings data.port is 25\n\
    goal deployment/default/web status.readyReplicas is 1\n\
    text en <<EOF\n# T\n## A\n### Goals\n- A\n- B\n### Fails 2\nGeneral.\n\
    ### Fails 1 if secret/mail/settings\nA Secret.\n### Fails 1 if found 587\nThe old port.\n\
    ### Fails 1 if output hello\nA greeting.\nEOF\n";
const SETTINGS: &str = "$ kubectl create configmap settings -n mail --from-literal=port=25\n";

/// Returns the sentence below the first check that fails after each attempt.
fn sentences<const N: usize>(is_challenge: bool, attempts: [&str; N]) -> [String; N] {
    let (script, errors) = Script::parse(TASK);
    assert_eq!(errors, []);
    let origin = Origin { is_challenge, ..Origin::default() };
    let mut rehearsal = Rehearsal::new(origin, &script, 0).unwrap();
    attempts.map(|attempt| {
        let (_, step) = rehearsal.attempt(&Script::parse(attempt).0.steps);
        step.checks.iter().flatten().find(|it| !it.holds).unwrap().reason[0].clone()
    })
}

#[test]
fn a_slip_is_named() {
    let attempts = [
        "",
        &SETTINGS.replace(" -n mail", ""),
        &SETTINGS.replace("settings", "setings"),
        &SETTINGS.replace("25", "26"),
        &SETTINGS.replace("-n mail", "-n mial"),
        &SETTINGS.replace("kubectl", "kubctl"),
    ];
    let expected = [
        "",
        "Your ConfigMap `settings` is in the namespace `default`. It belongs in `mail`.",
        "You created the ConfigMap `setings`. The check looks for one named `settings`.",
        "You set `port` of `settings` to `26`. The goal needs `25`.",
        "Your last command failed: `Error from server (NotFound): namespaces \"mial\" not found`",
        "Your last command did not run: the shell has no `kubctl`.",
    ];
    assert_eq!(sentences(false, attempts), expected);
}

#[test]
fn the_author_s_sentence_is_chosen_by_its_condition() {
    let secret = SETTINGS.replace("configmap", "secret generic");
    let attempts = [&secret, &SETTINGS.replace("25", "587"), "$ printf 'hello\\n'\n", SETTINGS];
    assert_eq!(
        sentences(false, attempts),
        ["A Secret.", "The old port.", "A greeting.", "General."]
    );
}

#[test]
fn a_challenge_names_the_learner_s_own_fault_and_not_the_planted_one() {
    let mistyped = format!("{SETTINGS}$ kubectl set image deployment/web nginx=nginx:1.288\n");
    let restarted = format!("{SETTINGS}$ kubectl rollout restart deployment web\n");
    let [own, planted, value] =
        sentences(true, [&mistyped, &restarted, &SETTINGS.replace("25", "26")]);
    assert!(
        own.starts_with("Your Deployment `web` has a problem.") && own.contains("1.288"),
        "{own}"
    );
    assert_eq!(planted, "General.");
    assert!(!value.contains("25"), "{value}");
}

#[test]
fn a_wrong_condition_is_an_error_at_its_place() {
    let errors = Script::parse(&TASK.replace("if secret/", "if secert/")).1;
    let [error] = &errors[..] else { panic!("{errors:?}") };
    assert!(error.to_string().starts_with("20:16: \"secert/mail/settings\""), "{error}");
}
