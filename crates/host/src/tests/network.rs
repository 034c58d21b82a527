//! Tests of the Network view: requests, their destinations and their failures.

use super::Page;
use orrery_view::intent::Intent;
use orrery_view::network::{Deserted, Freshness, Outcome, Station, When};
use orrery_view::story::plain;
use orrery_view::subject::Subject;
use orrery_view::words::Lang;

/// Returns a page with the Network view open and an example's pods running.
fn looking_at(example: &str) -> Page {
    let mut page = Page::new();
    page.send(Intent::Network(true));
    page.apply(example);
    page.play(15);
    page
}

/// Sends requests to a Service as its button does, and waits for the results.
fn send(page: &mut Page, service: usize) {
    page.send(Intent::Run(page.network.services[service].line.clone()));
    page.work();
}

/// Returns the English captions of the selected walkthrough.
fn told(page: &Page) -> Vec<String> {
    let story = page.inspector.as_ref().and_then(|view| view.story.as_ref()).unwrap();
    story.steps.iter().map(|step| plain(&Lang::En.step(&step.told))).collect()
}

#[test]
fn twenty_requests_spread_over_the_pods_of_a_service() {
    let mut page = looking_at("caller");
    let web = &page.network.services[0];
    assert_eq!((web.id.name.as_str(), web.deserted.as_ref(), web.sent), ("web", None, 0));
    assert!(web.line.starts_with("kubectl exec shop -- "), "{}", web.line);
    let spots = web.cells.iter().flat_map(|cell| &cell.pods);
    assert_eq!(spots.count(), 3);
    assert!(page.network.columns.iter().all(|column| column.rules == Freshness::Same));
    send(&mut page, 0);
    let web = &page.network.services[0];
    let got: Vec<u32> = web.cells.iter().flat_map(|cell| &cell.pods).map(|spot| spot.got).collect();
    assert_eq!((got.iter().sum::<u32>(), web.sent), (20, 20));
    assert!(got.iter().all(|got| *got > 0), "{got:?}");
    let [request] = &page.network.requests[..] else { panic!("{:#?}", page.network.requests) };
    assert_eq!(Lang::En.asks(&request.from, &request.to), "shop → web");
    assert_eq!(Lang::En.outcome(request), "20 requests, all succeeded");
}

#[test]
fn a_request_is_walked_hop_by_hop_and_its_rule_is_marked() {
    let mut page = looking_at("caller");
    send(&mut page, 0);
    let request = page.network.requests[0].id;
    page.send(Intent::Select(Some(Subject::Request(request))));
    let steps = told(&page);
    assert_eq!(steps.len(), 4, "{steps:#?}");
    assert!(steps[0].starts_with("CoreDNS resolves web.default"), "{steps:#?}");
    assert!(steps[3].ends_with("responds with 200 OK"), "{steps:#?}");
    // Three of the four steps share one position, but each is visited separately.
    let mut stands = Vec::new();
    for back in [true, true, true, false, false, false] {
        page.send(Intent::Beat { back });
        page.work();
        let steps = &page.inspector.as_ref().unwrap().story.as_ref().unwrap().steps;
        stands.extend(orrery_view::telling::present(steps, page.clock.stand()));
    }
    assert_eq!(stands, [2, 1, 0, 1, 2, 3]);

    let way = page.network.way.clone().unwrap();
    assert!(way.caller.is_some() && way.stopped.is_none(), "{way:?}");
    let goal = way.goal.unwrap();
    let pod = &page.network.services[goal.row].cells[goal.column].pods[goal.place];
    assert_eq!(pod.ip, way.picks);
    let [services, choices] = &page.network.rules[0].chains[..] else {
        panic!("{:#?}", page.network.rules)
    };
    assert!(services.rules[0].is_hit && matches!(services.rules[0].when, When::To(_, 80)));
    let when: Vec<&When> = choices.rules.iter().map(|rule| &rule.when).collect();
    assert_eq!(when, [&When::OneIn(3), &When::OneInOfRest(2), &When::Rest]);
    let hit: Vec<_> = choices.rules.iter().filter(|rule| rule.is_hit).collect();
    assert_eq!(hit.len(), 1);
    assert_eq!(hit[0].to, way.picks);
}

#[test]
fn whoever_asks_a_service_without_pods_learns_why_and_what_mends_it() {
    let mut page = looking_at("service-selector");
    let web = &page.network.services[0];
    assert_eq!(web.deserted, Some(Deserted::NoPods("app=wbe".into())));
    send(&mut page, 0);
    let request = page.network.requests[0].clone();
    let Outcome::Failed([en, ko]) = &request.outcome else { panic!("{request:?}") };
    assert_eq!(en, "Service web selects app=wbe, and no pod has that label");
    assert!(ko.contains("app=wbe"), "{ko}");
    page.send(Intent::Select(Some(Subject::Request(request.id))));
    assert_eq!(told(&page).last().unwrap(), &format!("Request failed: {en}"));
    assert_eq!(page.network.way.as_ref().unwrap().stopped, Some(Station::Rules));
    page.apply("caller");
    page.play(3);
    send(&mut page, 0);
    assert!(page.network.requests[0].is_answered(), "{:#?}", page.network.requests);
}

#[test]
fn policies_say_whom_they_let_in_and_whom_they_turned_away() {
    let mut page = looking_at("caller");
    let policy = "apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web-from-cart}
spec:
  podSelector: {matchLabels: {app: web}}
  ingress: [{from: [{podSelector: {matchLabels: {app: cart}}}]}]
";
    page.send(Intent::Apply { file: "policy.yaml".into(), text: policy.into() });
    page.work();
    page.play(2);
    let guard = &page.network.services[0].guards[0];
    assert_eq!((&guard.lets_in[..], guard.is_open), (&["app=cart".into()][..], false));
    send(&mut page, 0);
    page.play(3);
    let spots = page.network.services[0].cells.iter().flat_map(|cell| &cell.pods);
    let refused: Vec<_> = spots.filter_map(|spot| spot.refused.clone()).collect();
    assert!(!refused.is_empty() && refused.iter().all(|who| who == "shop"), "{refused:?}");
    page.send(Intent::Select(Some(Subject::Request(page.network.requests[0].id))));
    assert_eq!(page.network.way.as_ref().unwrap().stopped, Some(Station::Goal));
    let blocked = "NetworkPolicy web-from-cart blocked the connection: no ingress rule for web-";
    assert!(told(&page).iter().any(|step| step.contains(blocked)), "{:#?}", told(&page));
}

#[test]
fn where_no_pod_can_call_one_is_brought() {
    let mut page = looking_at("deployment");
    let line = "kubectl expose deployment httpd-frontend --port=80 --name=front";
    page.send(Intent::Run(line.into()));
    page.work();
    page.play(2);
    send(&mut page, 0);
    let request = &page.network.requests[0];
    assert_eq!((request.from.as_str(), request.to.as_str()), ("caller", "front"));
    assert!(request.is_answered() && request.count == 20, "{request:?}");
}

#[test]
fn what_is_typed_in_a_shell_is_asked_by_its_pod() {
    let mut page = looking_at("caller");
    page.send(Intent::Run("kubectl exec -it shop -- sh".into()));
    page.work();
    for line in ["wget -qO- web", "wget -qO- web"] {
        page.send(Intent::Run(line.into()));
        page.work();
    }
    let asked = page.network.requests.iter();
    let asked = asked.map(|row| (Lang::En.asks(&row.from, &row.to), row.count));
    assert_eq!(
        asked.collect::<Vec<_>>(),
        [("shop → web".to_owned(), 1), ("shop → web".to_owned(), 1)]
    );
}
