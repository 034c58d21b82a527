//! The same runner without a reader.

use orrery_tutorial::runner::{Checker, Outcome};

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
        ("kubctl get pods", Outcome::Failed(127)),
        ("kubectl exec deploy/web -- bash -c absent", Outcome::Failed(127)),
        ("kubectl port-forward svc/none 8081:80 &", Outcome::Failed(1)),
        ("kubectl get pod none", Outcome::Failed(1)),
    ];
    let page = page("", &cases.map(|it| it.0));
    let reports = Checker::new("").unwrap().run_page(&page, &|_| Ok(SETTINGS.into()));
    let outcomes: Vec<_> = reports.iter().map(|it| it.commands[0].outcome).collect();
    assert_eq!(outcomes, cases.map(|it| it.1), "{reports:#?}");
}
