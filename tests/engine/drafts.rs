//! A teacher's draft grades what the cluster does: another right answer gets full marks, and one
//! that allows too much gets more than one that does not work.

use orrery::scenario::{Script, ScriptRunner, check_lesson, from_markdown, task_draft};
use orrery_player::{Origin, Rehearsal};
use orrery_view::grading::credit;

/// A teacher's session, and three answers to its task.
#[derive(Clone, Copy)]
struct Subject<'a> {
    setup: &'a str,
    solution: &'a str,
    /// Sentences that the draft's goals must have.
    goals: &'a [&'a str],
    other: &'a str,
    generous: &'a str,
    broken: &'a str,
}

fn draft(setup: &str, solution: &str) -> (String, Script) {
    let (script, errors) = Script::parse(&format!("{setup}$ clear\n{solution}wait 5s\n"));
    assert_eq!(errors, []);
    let mut runner = ScriptRunner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    let draft = task_draft(runner.session(), false);
    let (lesson, errors) = Script::parse(&from_markdown("a.md", &draft).unwrap());
    assert_eq!(errors, [], "{draft}");
    (draft, lesson)
}

impl Subject<'_> {
    fn is_graded_in_order(self) {
        let (draft, lesson) = draft(self.setup, self.solution);
        for goal in self.goals {
            assert!(draft.contains(&format!("\n- {goal}\n")), "{goal}\n{draft}");
        }
        assert_eq!(check_lesson(&lesson).errors, [], "{draft}");
        let last = lesson.beats.len() - 1;
        let mut rehearsal = Rehearsal::new(Origin::default(), &lesson, last).unwrap();
        let mut holds = |answer: &str| -> Vec<bool> {
            let (_, step) = rehearsal.attempt(&Script::parse(answer).0.steps);
            step.checks.iter().map(|it| it.as_ref().unwrap().holds).collect()
        };
        let start = holds("");
        let answers = [self.solution, self.other, self.generous, self.broken];
        let results = answers.map(holds);
        let grades = results.each_ref().map(|it| credit(&start, it));
        let [right, other, generous, broken] = grades;
        let is_in_order = right == 100 && other == 100 && generous < 100 && broken < generous;
        assert!(is_in_order, "{grades:?}\n{start:?}\n{results:?}\n{draft}");
    }
}

fn apply(manifest: &str) -> String {
    format!("$ printf -- '---\\n{manifest}\\n' | kubectl apply -f -\n")
}

const DEV: &str = "cluster bare\n$ kubectl create namespace dev\n$ kubectl create sa ci -n dev\n";
const READER: &str = "$ kubectl create role reader -n dev --verb=get,list --resource=pods\n";
const BINDING: &str =
    "$ kubectl create rolebinding ci -n dev --role=reader --serviceaccount=dev:ci\n";
const APPS: &str = "cluster kubeadm\nnodes 1\nimage nginx\nimage busybox\n\
    $ kubectl create deployment web --image=nginx\n$ kubectl create deployment api --image=nginx\n";

#[test]
fn a_role_and_its_binding() {
    let other_group = apply(
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: reader, \
         namespace: dev}, rules: [{apiGroups: [v1], resources: [pods], verbs: [get, list]}]}",
    );
    Subject {
        setup: DEV,
        solution: &[READER, BINDING].concat(),
        goals: &[
            "ServiceAccount `ci` can list `pods` in `dev`.",
            "ServiceAccount `ci` has that access, but cannot watch, create, update, patch or \
             delete `pods`.",
            "ServiceAccount `ci` has that access, but not in other namespaces.",
        ],
        other: "$ kubectl create clusterrole r --verb=list,get --resource=pods\n\
            $ kubectl create rolebinding b -n dev --clusterrole=r \
            --user=system:serviceaccount:dev:ci\n",
        generous: &[&READER.replace("pods", "pods,secrets"), BINDING].concat(),
        broken: &(other_group + BINDING),
    }
    .is_graded_in_order();
}

#[test]
fn a_binding_of_a_built_in_role() {
    Subject {
        setup: DEV,
        solution: "$ kubectl create rolebinding jane -n dev --clusterrole=view --user=jane\n",
        goals: &["User `jane` can list `deployments.apps` in `dev`."],
        other: "$ kubectl create rolebinding readers -n dev --clusterrole=view --user=jane\n",
        generous: "$ kubectl create clusterrolebinding jane --clusterrole=view --user=jane\n",
        broken: "$ kubectl create rolebinding jane --clusterrole=view --user=jane\n",
    }
    .is_graded_in_order();
}

#[test]
fn a_role_without_a_binding_for_one_object() {
    let role = "$ kubectl create role r -n dev --verb=get --resource=secrets --resource-name=db\n";
    Subject {
        setup: DEV,
        solution: role,
        goals: &["A user with Role `r` can get `secrets/db` in `dev`."],
        other: &role.replace("--resource=secrets", "--resource=secret"),
        generous: &role.replace(" --resource-name=db", ""),
        broken: &role.replace("get", "watch"),
    }
    .is_graded_in_order();
}

#[test]
fn a_service() {
    Subject {
        setup: APPS,
        solution: "$ kubectl expose deployment web --port=8080 --target-port=80\n",
        goals: &[
            "Service `web` answers on port 8080.",
            "Service `web` leads to the pods of `web`, and to no other.",
        ],
        other: "$ kubectl create service clusterip web --tcp=8080:80\n",
        generous: "$ kubectl expose deployment web --port=8080 --target-port=80 --type=NodePort\n",
        broken: "$ kubectl expose deployment api --name=web --port=8080\n",
    }
    .is_graded_in_order();
}

#[test]
fn a_network_policy() {
    let policy = |name: &str, ingress: &str| {
        apply(&format!(
            "{{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {{name: {name}}}, \
             spec: {{podSelector: {{matchLabels: {{app: api}}}}, ingress: [{ingress}]}}}}"
        ))
    };
    let from_web = "{from: [{podSelector: {matchLabels: {app: web}}}]}";
    let expression =
        "{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}}]}";
    Subject {
        setup: &format!("{APPS}wait 10s\n"),
        solution: &policy("api", from_web),
        goals: &[
            "A pod with `app=web` in `default` reaches port 80 of one with `app=api` in `default`.",
        ],
        other: &policy("only-web", expression),
        generous: &policy("api", "{from: [{podSelector: {}}]}"),
        broken: &policy("api", ""),
    }
    .is_graded_in_order();
}

#[test]
fn an_ingress() {
    let setup = APPS.replace("image busybox\n", "addon ingress-nginx\n")
        + "$ kubectl expose deployment web --port=80; kubectl expose deployment api --port=80\n\
           wait 60s\n";
    let ingress = |rules: [&str; 2]| {
        format!(
            "$ kubectl create ingress shop --class=nginx --rule='{}' --rule='{}'\n",
            rules[0], rules[1]
        )
    };
    Subject {
        setup: &setup,
        solution: &ingress(["shop.example/api*=api:80", "shop.example/web*=web:80"]),
        goals: &["Requests for `shop.example/api` and below it reach Service `api`."],
        other: &ingress(["shop.example/web*=web:80", "shop.example/api*=api:80"])
            .replace("ingress shop", "ingress routes"),
        generous: &ingress(["/api*=api:80", "/web*=web:80"]),
        broken: &ingress(["shop.example/api*=web:80", "shop.example/web*=api:80"]),
    }
    .is_graded_in_order();
}

#[test]
fn a_deployment_in_other_spellings() {
    let deployment = |image: &str, memory: &str| {
        format!(
            "$ kubectl create deployment web --image={image} --replicas=2\n\
             $ kubectl set resources deployment web --limits=memory={memory}\n"
        )
    };
    Subject {
        setup: "cluster kubeadm\nnodes 1\n",
        solution: &deployment("nginx:1.28", "128Mi"),
        goals: &[
            "Deployment `web` runs the image `nginx:1.28`.",
            "Deployment `web` is limited to `128Mi` of memory.",
        ],
        other: &deployment("docker.io/library/nginx:1.28", "134217728"),
        generous: &deployment("nginx:1.28", "1Gi"),
        broken: &deployment("nginx:1.288", "128Mi"),
    }
    .is_graded_in_order();
}

#[test]
fn a_quota() {
    let quota = |hard: &str| format!("$ kubectl create quota q -n dev --hard={hard}\n");
    Subject {
        setup: DEV,
        solution: &quota("pods=3,requests.memory=1Gi"),
        goals: &["ResourceQuota `dev/q` allows at most `3` of `pods`."],
        other: &quota("requests.memory=1073741824,pods=3"),
        generous: &quota("pods=30,requests.memory=1Gi"),
        broken: &quota("pods=3,requests.memory=1Gi").replace(" -n dev", ""),
    }
    .is_graded_in_order();
}

#[test]
fn a_setting_that_the_teacher_read_in_the_container() {
    let check = "$ kubectl rollout status deployment web\nwait 5s\n\
                 $ kubectl exec deploy/web -- printenv MODE\n";
    let solution = format!("$ kubectl set env deployment web MODE=dark USERS=5\n{check}");
    Subject {
        setup: &format!("{APPS}wait 10s\n"),
        solution: &solution,
        goals: &["`kubectl exec deploy/web -- printenv MODE` prints `dark`."],
        other: "$ kubectl set env deployment web USERS=5; kubectl set env deployment web MODE=dark\n",
        generous: "$ kubectl set env deployment web MODE=dark USERS=500\n",
        broken: "$ kubectl set env deployment web MOOD=dark\n",
    }
    .is_graded_in_order();
}

#[test]
fn a_permission_that_is_taken_away() {
    let verbs = |verbs: &str| {
        format!(
            "$ kubectl create role reader -n dev --verb={verbs} --resource=pods,secrets \
             --dry-run=client -o yaml | kubectl replace -f -\n"
        )
    };
    let ask = "kubectl auth can-i delete pods -n dev --as=system:serviceaccount:dev:ci";
    let all = READER.replace("get,list", "list,delete").replace("pods", "pods,secrets");
    let rules = r#"[{"apiGroups":[""],"resources":["pods","secrets"],"verbs":["list"]}"#;
    let patch = |more: &str| {
        format!("$ kubectl patch role reader -n dev -p '{{\"rules\":{rules}{more}]}}'\n")
    };
    Subject {
        setup: &[DEV, &all, BINDING].concat(),
        solution: &format!("{}$ {ask}\n", verbs("list")),
        goals: &[&format!("`{ask}` prints `no`.")],
        other: &patch(""),
        generous: &patch(r#",{"apiGroups":[""],"resources":["secrets"],"verbs":["delete"]}"#),
        broken: "$ kubectl delete rolebinding ci -n dev\n",
    }
    .is_graded_in_order();
}

#[test]
fn a_command_that_only_looks_is_no_goal() {
    let solution = "$ kubectl create deployment db --image=nginx\nwait 10s\n$ kubectl get pods\n\
                    $ kubectl get deployment db\n$ kubectl get deploymnet\n";
    let (draft, _) = draft(APPS, solution);
    assert!(!draft.contains("goal $"), "{draft}");
}
