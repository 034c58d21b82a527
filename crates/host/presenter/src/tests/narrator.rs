//! The narrator's exact words for each kind of story, which `stories.txt` holds.

use std::fmt::Write;

use super::*;
use orrery_i18n::story;
use orrery_view::story::StoryAction;
use orrery_view::walkthrough::StepContent;

const WEB: &str = "kubectl create deployment web --image=nginx:1.27 --replicas=3";
const STATEFUL_SET: &str = "echo '{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, \
    spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, \
    spec: {containers: [{name: db, image: redis}]}}}}' | kubectl apply -f -";
const EXPOSE: &str = "kubectl expose deployment web --port=80";
const DELETE: &str = "kubectl delete $(kubectl get pods -o name | head -1)";
const UPDATE: &str = "kubectl set image deployment/web nginx=nginx:1.28";
const BOX: &str = "kubectl run box --image=busybox -- sleep 1000";

const HANGING: &str = "kubectl --server=https://192.168.1.13:6443 create ns late";

const METRICS: &str = "minikube addons enable metrics-server";
const REQUESTS: &str = "kubectl set resources deployment web --requests=cpu=1m";

/// A title, the lines that lead up to a story, and the seconds after its last line.
const CASES: &[(&str, &[&str], u64)] = &[
    ("a new Deployment", &[WEB], 15),
    ("a new StatefulSet", &[STATEFUL_SET], 15),
    ("a deleted pod", &[WEB, DELETE], 8),
    ("scaling up", &[WEB, "kubectl scale deployment web --replicas=5"], 8),
    ("a thousand events", &[WEB, "kubectl scale deployment web --replicas=200"], 60),
    (
        "scaling down",
        &[
            "kubectl create deployment web --image=nginx --replicas=30",
            "kubectl scale deployment web --replicas=6",
        ],
        8,
    ),
    ("a rollout", &[WEB, EXPOSE, UPDATE], 25),
    ("its undo", &[WEB, UPDATE, "kubectl rollout undo deployment/web"], 25),
    ("a drain", &[WEB, "kubectl drain node-1 --ignore-daemonsets"], 15),
    (
        "a drain that a budget holds up",
        &[
            WEB,
            "kubectl create pdb web --selector=app=web --min-available=3",
            "kubectl drain node-1 --ignore-daemonsets",
        ],
        8,
    ),
    ("a lost node", &[WEB, "stop node-2"], 375),
    ("a node that returns", &[WEB, "stop node-2", "wait 60", "start node-2"], 20),
    (
        "a crash",
        &["kubectl run app --image=busybox -- sh -c 'sleep 40; exit 3'", "wait 15", "incident"],
        18,
    ),
    ("a crash loop", &["kubectl create deployment app --image=busybox -- sh -c 'exit 3'"], 30),
    ("a missing image", &["kubectl create deployment app --image=nginx:no-such-tag"], 20),
    ("a failed liveness probe", &[LIVENESS, "wait 10", "incident"], 14),
    (
        "a failed readiness probe",
        &[
            READINESS,
            EXPOSE,
            "kubectl exec deploy/web -- rm /usr/share/nginx/html/index.html",
            "incident",
        ],
        0,
    ),
    ("an eviction by a taint", &[WEB, "kubectl taint node node-1 repair:NoExecute"], 8),
    (
        "an autoscaler",
        &[
            METRICS,
            WEB,
            EXPOSE,
            REQUESTS,
            "traffic start web",
            "wait 60",
            "kubectl autoscale deployment web --cpu=50% --max=6",
            "incident",
        ],
        12,
    ),
    ("a Job", &["kubectl create job once --image=busybox -- sleep 12"], 25),
    (
        "a CronJob",
        &[
            "kubectl create cronjob tick --image=busybox --schedule='* * * * *' -- date",
            "wait 20",
            "incident",
        ],
        15,
    ),
    ("a claim", &[CLAIM], 8),
    ("a restart", &[WEB, "kubectl rollout restart deployment web"], 15),
    (
        "a deleted namespace",
        &[
            "kubectl create ns shop",
            "kubectl -n shop run a --image=nginx",
            "kubectl delete ns shop",
        ],
        14,
    ),
    (
        "a label that is taken away",
        &[WEB, "kubectl label $(kubectl get pods -o name | head -1) app-"],
        8,
    ),
    ("a deleted ReplicaSet", &[WEB, "kubectl delete rs --all"], 8),
    ("a forbidden request", &["kubectl create configmap pages --as=jane"], 2),
    ("a Job that fails", &["kubectl create job once --image=busybox -- false"], 30),
    ("a Service", &[WEB, EXPOSE], 5),
    ("a deleted Deployment", &[WEB, "kubectl delete deployment web"], 8),
    ("a refusal", &["kubectl run a --image=nginx -n nowhere"], 3),
    ("a quota", &["kubectl create quota small --hard=pods=2", WEB], 9),
    (
        "no room",
        &[
            "kubectl run big --image=nginx --overrides='{\"spec\":{\"containers\":[{\"name\":\"big\",\"image\":\"nginx\",\"resources\":{\"requests\":{\"cpu\":\"64\"}}}]}}'",
        ],
        5,
    ),
    ("no scheduler", &["stop scheduler", WEB], 5),
    ("no controller manager", &["stop controllers", WEB], 5),
    ("a lost master", &[WEB, "stop master-1"], 25),
    (
        "a lost leader, with users",
        &[WEB, EXPOSE, "traffic start web", "virsh destroy master-3"],
        25,
    ),
    ("a stopped etcd member", &[WEB, "stop etcd"], 25),
    ("a master that is cut off", &[WEB, "isolate master-3"], 25),
    ("a transfer of leadership", &["etcdctl move-leader 1", "incident"], 0),
    ("two lost masters", &[WEB, "stop master-1", "stop master-2"], 8),
    ("a request that hangs", &[WEB, "stop master-1", "stop master-2", HANGING], 70),
    (
        "a request without a server",
        &[WEB, "stop master-1", "stop master-2", "kubectl create ns a"],
        5,
    ),
    (
        "a majority that returns",
        &[WEB, "stop master-1", "stop master-2", "virsh start master-2"],
        60,
    ),
    ("a read", &[WEB, "kubectl get pods"], 1),
    ("a line without a request", &["echo hello"], 1),
    ("a request between pods", &[WEB, EXPOSE, BOX, "kubectl exec box -- wget -qO- web"], 2),
    ("a request that fails", &[BOX, "kubectl exec box -- wget -qO- wbe"], 2),
];

const LIVENESS: &str = r#"kubectl run app --image=busybox --overrides='{"spec":{"terminationGracePeriodSeconds":1,"containers":[{"name":"app","image":"busybox","command":["sh","-c","touch /tmp/ok; sleep 30; rm /tmp/ok; sleep 600"],"livenessProbe":{"exec":{"command":["cat","/tmp/ok"]},"periodSeconds":2}}]}}'"#;
const READINESS: &str = r#"kubectl create deployment web --image=nginx --dry-run=client -o json | jq '.spec.template.spec.containers[0].readinessProbe={httpGet:{port:80},periodSeconds:2}' | kubectl apply -f -"#;
const CLAIM: &str = r#"echo '{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"PersistentVolume","metadata":{"name":"disk"},"spec":{"capacity":{"storage":"1Gi"},"accessModes":["ReadWriteOnce"],"hostPath":{"path":"/data"}}},{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data"},"spec":{"storageClassName":"","accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}' | kubectl apply -f -"#;

fn perform(page: &mut Page, line: &str) {
    let on_every_master =
        |part| ["master-1", "master-2", "master-3"].map(|it| Location::part(it, part));
    let faults = match line.split_once(' ').unwrap_or((line, "")) {
        ("stop", "scheduler") => on_every_master(Part::Scheduler).map(Fault::StopPart).into(),
        ("stop", "controllers") => on_every_master(Part::Controllers).map(Fault::StopPart).into(),
        ("stop", "etcd") => vec![Fault::StopPart(Location::part("master-2", Part::Etcd))],
        ("isolate", host) => vec![Fault::Isolate(host.into())],
        ("stop", host) => vec![Fault::StopHost(host.into())],
        ("start", host) => vec![Fault::StartHost(host.into())],
        ("wait", seconds) => return page.play(seconds.parse().unwrap()),
        ("incident", _) => return,
        _ => return page.run(line),
    };
    faults.into_iter().for_each(|fault| page.perform(Intent::Fault(fault)));
}

fn describe(step: &Step, out: &mut String) {
    let text = |lang: Lang| match &step.content {
        StepContent::Story(story) => plain(&story.text[lang]),
        other => plain(&story::step(other, lang)),
    };
    let label = step.story().map_or("", |it| &it.label[0]);
    writeln!(out, "  {label}: {}\n    {}", text(Lang::En), text(Lang::Ko)).unwrap();
    let beats: Vec<String> =
        step.beats.iter().map(|it| format!("{} [{}]", it.kind.slug(), it.label[0])).collect();
    if !beats.is_empty() {
        writeln!(out, "    {}", beats.join(", ")).unwrap();
    }
}

fn tell(lines: &[&str], seconds: u64) -> String {
    let mut page = Page::new();
    for (at, line) in lines.iter().enumerate() {
        perform(&mut page, line);
        page.play(if at + 1 == lines.len() { seconds } else { 15 });
    }
    let mut out = String::new();
    let [english, korean] = page.headline.text.each_ref().map(|it| plain(it));
    writeln!(out, "{:?}: {english}\n  {korean}", page.headline.kind).unwrap();
    for step in page.narration.iter().flat_map(|it| &it.steps) {
        let story = step.story().unwrap();
        let count = story.census.as_ref().map(|it| format!(" ({} of {})", it.ready, it.wanted));
        let [heading, note] = [&story.heading, &story.note].map(|it| plain(&it[0]));
        writeln!(out, "- {heading} | {note}{}", count.unwrap_or_default()).unwrap();
    }
    let subject = match lines.last() {
        Some(&"incident") => page.narration.as_ref().unwrap().subject.clone(),
        _ => Subject::Command(page.host.session.commands().len() as u32 - 1),
    };
    page.perform(Intent::Story(StoryAction::Open(subject)));
    story_truth::check_story(&mut page);
    page.steps().iter().for_each(|step| describe(step, &mut out));
    out
}

#[test]
fn every_kind_of_story_is_told() {
    let told =
        CASES.iter().map(|(title, lines, seconds)| format!("# {title}\n{}", tell(lines, *seconds)));
    let told = told.collect::<Vec<String>>().join("\n");
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/tests/stories.txt");
    if std::env::var_os("ORRERY_REWRITE").is_some() {
        std::fs::write(path, &told).unwrap();
    }
    let expected = std::fs::read_to_string(path).unwrap();
    for (told, expected) in told.lines().zip(expected.lines()) {
        assert_eq!(told, expected, "set ORRERY_REWRITE=1 to accept new words");
    }
    assert_eq!(told.lines().count(), expected.lines().count());
}
