//! The same runner without a reader.

use orrery_tutorial::runner::{BlockReport, Checker, Outcome, Supplies};

use super::*;

#[test]
fn the_checker_ends_every_command_and_says_how() {
    let cases = [
        (WEB, Outcome::Done),
        ("kubectl logs web-6c9d8b7f54-4kq2x", Outcome::Done),
        ("kubectl get pods -w", Outcome::Stopped),
        ("kubectl port-forward deploy/web 8080:80", Outcome::Stopped),
        ("curl -s localhost:8080", Outcome::Done),
        ("kubectl edit deploy web", Outcome::NotRun),
        ("kubectl apply -f https://example.org/a.yaml", Outcome::Done),
        ("git status", Outcome::NotSimulated),
        ("istioctl version | head -1", Outcome::NotSimulated),
        ("sudo apt install tree", Outcome::NotSimulated),
        ("export TEAM=<your-team>", Outcome::Incomplete),
        ("kubectl get cm <name> -o yaml | cat", Outcome::Done),
        ("kubectl get secret <name> -o yaml | cat", Outcome::Incomplete),
        ("ssh node-1 curl -I 203.0.113.5", Outcome::NotSimulated),
        ("etcdctl lock a", Outcome::NotSimulated),
        ("echo 'the outage is not simulated' >&2", Outcome::Done),
        ("kubectl krew install ctx", Outcome::NotSimulated),
        ("kubectl gte pods", Outcome::Failed(1)),
        ("kubctl get pods", Outcome::Failed(127)),
        ("kubectl exec deploy/web -- bash -c absent", Outcome::Failed(127)),
        ("kubectl port-forward svc/none 8081:80 &", Outcome::Failed(1)),
        ("kubectl get pod none", Outcome::Failed(1)),
    ];
    let page = page("", &cases.map(|it| it.0));
    let reports = check(&page, Some(SETTINGS));
    let outcomes: Vec<_> = reports.iter().map(|it| it.commands[0].outcome).collect();
    assert_eq!(outcomes, cases.map(|it| it.1), "{reports:#?}");
}

/// Checks a page, on which every download gives `downloaded`.
fn check(page: &TutorialPage, downloaded: Option<&str>) -> Vec<BlockReport> {
    let download = |_: &str| downloaded.map(str::to_owned);
    let supplies = Supplies { download: &download, read: &|_| None, report_missing: &|_| () };
    Checker::new("").unwrap().run_page(page, &supplies)
}

fn check_all(texts: &[&str]) -> Vec<BlockReport> {
    check(&page("", texts), None)
}

#[test]
fn only_the_kinds_of_other_projects_are_not_simulated() {
    for (api_version, expected) in [
        ("networking.istio.io/v1", Outcome::NotSimulated),
        ("stable.example.com/v1", Outcome::Failed(1)),
    ] {
        let object = format!("apiVersion: {api_version}\nkind: Gateway\nmetadata: {{name: a}}");
        let reports = check_all(&[&format!("kubectl apply -f - <<EOF\n{object}\nEOF")]);
        assert_eq!(reports[0].commands[0].outcome, expected, "{reports:#?}");
    }
}

#[test]
fn the_checker_reports_hints_and_declines_in_a_container() {
    let reports = check_all(&[
        "kubctl get pods",
        "kubectl create job sums --image=acme/sums\nsleep 30\nkubectl get job sums",
        "kubectl run b --rm -it --image=busybox -- sh\necho | sed 'w a'\necho not simulated\nexit",
    ]);
    assert!(reports[0].commands[0].output.ends_with("Did you mean kubectl?\n"), "{reports:#?}");
    assert!(reports[1].warnings[0].contains("orrery.sim/exit-code"), "{reports:#?}");
    let outcomes: Vec<Outcome> = reports[2].commands.iter().map(|it| it.outcome).collect();
    assert_eq!(outcomes[1..3], [Outcome::NotSimulated, Outcome::Done], "{reports:#?}");
}

#[test]
fn the_checker_waits_as_long_as_a_reader_would() {
    let reports = check_all(&[
        "kubectl create job nap --image=busybox -- sleep 20\nkubectl get job nap -w",
        "kubectl get job nap",
        "date +%s",
        "kubectl run typo --image=ngnix",
        "date +%s",
        "# Wait 3 minutes.\ndate +%s",
    ]);
    let output = |block: usize| reports[block].commands[0].output.trim();
    let time = |block| output(block).parse::<u64>().unwrap();
    assert!(output(1).contains("1/1"), "{reports:#?}");
    assert!(time(4) - time(2) < 30, "finished and broken pods are not waited for");
    assert!((180..200).contains(&(time(5) - time(4))));
}

#[test]
fn a_probe_of_an_unknown_image_is_said_to_be_assumed() {
    let pod = "# shop.yaml\napiVersion: v1\nkind: Pod\nmetadata:\n  name: shop\nspec:\n  \
        containers:\n  - name: shop\n    image: acme/shop\n    \
        readinessProbe: {httpGet: {path: /typo, port: 80}}\n";
    let known = pod.replace("acme/shop", "nginx").replace("shop", "web");
    let reports = check_all(&[&known, pod, "kubectl get pods"]);
    assert_eq!(reports.iter().map(|it| it.warnings.len()).collect::<Vec<_>>(), [0, 1, 0]);
    let mut reader = Reader::new(&[pod]);
    reader.run(0);
    reader.wait(5);
    assert!(reader.blocks[&0].notes.iter().any(|note| note[0] == reports[1].warnings[0]));
}

#[test]
fn kubectl_runs_in_an_open_container_that_has_it() {
    for (image, user) in [("alpine/k8s:1.33.1", "serviceaccount:default"), ("nginx", "admin")] {
        let reports = check_all(&[
            &format!("kubectl run box --image={image} --command -- sleep 999"),
            "kubectl exec -it box -- sh\nkubectl auth \\\n  whoami\nexit\nkubectl auth whoami",
        ]);
        assert!(reports[1].commands[1].output.contains(user), "{reports:#?}");
        assert!(reports[1].commands[3].output.contains("admin"), "{reports:#?}");
    }
}

#[test]
fn a_machine_joins_continued_lines_and_expands_tildes() {
    let reports =
        check_all(&["ssh node-1", "echo one \\\n  two", "export DIRS=~/a:~/b:'~/c'; echo $DIRS"]);
    assert_eq!(reports[1].commands[0].output, "one two\n");
    assert_eq!(reports[2].commands[0].output, "/root/a:/root/b:~/c\n");
}

#[test]
fn the_authors_node_port_and_external_address_become_the_readers() {
    let reports = check_all(&[
        &format!("minikube tunnel\n{POD}\nkubectl expose pod box --port=80 --type=LoadBalancer"),
        "$ kubectl get svc\nbox   LoadBalancer   10.0.0.9   203.0.113.5   80:31111/TCP",
        "curl -s 203.0.113.5\ncurl -s http://198.51.100.2:31111/\ncurl a.203.0.113.5.nip.io",
    ]);
    for command in &reports[2].commands {
        assert!(command.output.contains("Welcome to nginx"), "{reports:#?}");
    }
}

#[test]
fn a_watch_ends_on_its_result_and_a_busy_loop_ends_early() {
    let reports = check_all(&[
        &format!("{WEB}\nwatch -n 1 kubectl get deploy"),
        "while true; do kubectl get ns default -o name; done",
        "sleep 60",
    ]);
    assert!(reports[0].commands[1].output.contains("3/3"), "{reports:#?}");
    assert!(reports[1].commands[0].output.lines().count() < 100);
}

#[test]
fn the_load_stops_when_the_page_says_so() {
    let mut page = page("", &["while true; do echo hit; sleep 1; done", "sleep 20", "sleep 60"]);
    page.blocks[2].lead = "Now stop the load.".into();
    let reports = check(&page, None);
    assert!((20..40).contains(&reports[0].commands[0].output.lines().count()), "{reports:#?}");
}
