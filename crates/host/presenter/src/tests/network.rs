//! Tests of a Service's close-up: requests, their destinations and their failures.

use super::*;
use orrery_i18n::{network, story};
use orrery_view::network::{
    Entry, GridPod, Journey, NoEndpoints, RequestOutcome, Rewrite, RuleMatch, RulesSync,
    ServiceSheet,
};

/// Returns a page with a Service's close-up open and an example's pods running.
fn network_page(example: &str) -> Page {
    let mut page = Page::new();
    page.send(Intent::Network(true));
    page.apply(example);
    page.play(15);
    page
}

fn sheet(page: &Page) -> &ServiceSheet {
    page.network.service.as_ref().unwrap()
}

fn endpoints(page: &Page) -> impl Iterator<Item = &GridPod> {
    page.network.endpoints.iter().flat_map(|cell| &cell.pods)
}

fn journey(page: &Page) -> Journey {
    page.network.journey.clone().unwrap()
}

/// Sends requests to the Service as its button does, and waits for the results.
fn send(page: &mut Page) {
    page.perform(Intent::Run(sheet(page).send_command.clone()));
}

/// Returns the English captions of the selected walkthrough.
fn captions(page: &Page) -> Vec<String> {
    page.details().steps().iter().map(|step| plain(&story::step(&step.content, Lang::En))).collect()
}

#[test]
fn twenty_requests_spread_over_the_pods_of_a_service() {
    let mut page = network_page("caller");
    let web = sheet(&page);
    assert_eq!((web.id.name.as_str(), web.no_endpoints.as_ref(), web.ready), ("web", None, 3));
    assert!(web.send_command.starts_with("kubectl exec shop -- "), "{}", web.send_command);
    assert_eq!(endpoints(&page).count(), 3);
    assert!(page.network.columns.iter().all(|column| column.rules == RulesSync::UpToDate));
    send(&mut page);
    let received: Vec<u32> = endpoints(&page).map(|tile| tile.received).collect();
    assert_eq!(received.iter().sum::<u32>(), 20);
    assert!(received.iter().all(|received| *received > 0), "{received:?}");
    let [request] = &page.network.requests[..] else { panic!("{:#?}", page.network.requests) };
    assert_eq!(network::request_endpoints(&request.from, &request.to, Lang::En), "shop → web");
    assert_eq!(network::outcome(request, Lang::En), "20 requests, all succeeded");
}

#[test]
fn request_steps_hop_by_hop_and_marks_its_rule() {
    let mut page = network_page("caller");
    send(&mut page);
    let request = page.network.requests[0].id;
    page.send(Intent::Select(Some(Subject::Request(request))));
    let steps = captions(&page);
    assert_eq!(steps.len(), 4, "{steps:#?}");
    assert!(steps[0].starts_with("CoreDNS resolves web.default"), "{steps:#?}");
    assert!(steps[3].ends_with("responds with 200 OK"), "{steps:#?}");
    // Three of the four steps share one position, but each is visited separately.
    let mut visited = Vec::new();
    for back in [true, true, true, false, false, false] {
        page.perform(Intent::Beat { back });
        let steps = &page.details().walkthrough.as_ref().unwrap().steps;
        visited.extend(orrery_view::walkthrough::current_step(steps, page.clock.cursor()));
    }
    assert_eq!(visited, [2, 1, 0, 1, 2, 3]);

    let way = journey(&page);
    let pod = &endpoints(&page).find(|it| it.pod.name == way.target).unwrap().pod;
    assert_eq!((way.client.as_str(), way.entry), ("shop", Entry::Pod));
    assert_eq!(way.dialed, format!("{}:80", sheet(&page).address));
    assert!(matches!(&way.rewrite, Rewrite::To(to) if to.starts_with(&format!("{}:", pod.ip))));
    let [services, choices] = &page.network.rules[0].chains[..] else {
        panic!("{:#?}", page.network.rules)
    };
    assert!(
        services.rules[0].is_matched && matches!(services.rules[0].condition, RuleMatch::To(_, 80))
    );
    let when: Vec<&RuleMatch> = choices.rules.iter().map(|rule| &rule.condition).collect();
    assert_eq!(when, [&RuleMatch::OneIn(3), &RuleMatch::OneInOfRest(2), &RuleMatch::Rest]);
    let hit: Vec<_> = choices.rules.iter().filter(|rule| rule.is_matched).collect();
    assert_eq!(hit.len(), 1);
    assert_eq!(hit[0].to, pod.ip);
}

#[test]
fn service_without_endpoints_explains_the_failure_and_recovers() {
    let mut page = network_page("service-selector");
    let web = sheet(&page);
    assert_eq!(web.no_endpoints, Some(NoEndpoints::NoMatchingPods("app=wbe".into())));
    send(&mut page);
    let request = page.network.requests[0].clone();
    let RequestOutcome::Failed([en, ko]) = &request.outcome else { panic!("{request:?}") };
    assert_eq!(en, "Service web selects app=wbe, and no pod has that label");
    assert!(ko.contains("app=wbe"), "{ko}");
    page.send(Intent::Select(Some(Subject::Request(request.id))));
    assert_eq!(captions(&page).last().unwrap(), &format!("Request failed: {en}"));
    assert_eq!(journey(&page).rewrite, Rewrite::Stopped);
    page.apply("caller");
    page.play(3);
    send(&mut page);
    assert!(page.network.requests[0].is_success(), "{:#?}", page.network.requests);
}

#[test]
fn network_policies_show_allowed_and_blocked_clients() {
    let mut page = network_page("caller");
    let policy = "apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web-from-cart}
spec:
  podSelector: {matchLabels: {app: web}}
  ingress: [{from: [{podSelector: {matchLabels: {app: cart}}}]}]
";
    page.apply_text("policy.yaml", policy);
    page.play(2);
    let guard = &sheet(&page).policies[0];
    assert_eq!((&guard.allowed_peers[..], guard.allows_all), (&["app=cart".into()][..], false));
    send(&mut page);
    page.play(3);
    let refused: Vec<_> = endpoints(&page).filter_map(|tile| tile.blocked_client.clone()).collect();
    assert!(!refused.is_empty() && refused.iter().all(|client| client == "shop"), "{refused:?}");
    page.send(Intent::Select(Some(Subject::Request(page.network.requests[0].id))));
    let way = journey(&page);
    assert!(endpoints(&page).any(|it| it.pod.name == way.target), "{way:?}");
    assert!(matches!(way.outcome, RequestOutcome::Failed(_)), "{way:?}");
    let blocked = "NetworkPolicy web-from-cart blocked the connection: no ingress rule for web-";
    assert!(captions(&page).iter().any(|step| step.contains(blocked)), "{:#?}", captions(&page));
}

#[test]
fn client_pod_is_created_if_none_exists_and_deleted_afterwards() {
    let mut page = network_page("deployment");
    let line = "kubectl expose deployment storefront --port=80 --name=front";
    page.run_for(line, 2);
    send(&mut page);
    let request = &page.network.requests[0];
    assert_eq!((request.from.as_str(), request.to.as_str()), ("caller", "front"));
    assert!(request.is_success() && request.count == 20, "{request:?}");
    page.play(5);
    assert!(page.picture.pods.values().all(|pod| pod.name != "caller"));
}

#[test]
fn shell_requests_are_attributed_to_its_pod() {
    let mut page = network_page("caller");
    page.run("kubectl exec -it shop -- sh");
    for line in ["wget -qO- web", "wget -qO- web"] {
        page.perform(Intent::Type(line.into()));
    }
    let requests = page.network.requests.iter();
    let requests =
        requests.map(|row| (network::request_endpoints(&row.from, &row.to, Lang::En), row.count));
    assert_eq!(
        requests.collect::<Vec<_>>(),
        [("shop → web".to_owned(), 1), ("shop → web".to_owned(), 1)]
    );
}

#[test]
fn the_close_up_shows_the_service_that_matters() {
    let mut page = network_page("caller");
    page.run_for("kubectl expose deployment web --name=alias --port=81 --target-port=80", 2);
    assert_eq!(sheet(&page).id.name, "alias");
    assert_eq!(sheet(&page).ports, ["81 → 80"]);
    page.run("kubectl exec shop -- wget -qO- web");
    assert_eq!(sheet(&page).id.name, "web");
    page.send(Intent::Service(Some(ObjectId::new("Service", "kube-system", "kube-dns"))));
    assert_eq!(sheet(&page).address, "10.96.0.10");
    page.send(Intent::Select(Some(Subject::Request(page.network.requests[0].id))));
    assert_eq!(sheet(&page).id.name, "web");
}

#[test]
fn requests_and_rules_are_shown_without_a_service() {
    let mut page = network_page("caller");
    page.run_for("kubectl delete service web", 2);
    assert_eq!(page.network.service, None);
    let ip = endpoints(&page).next().unwrap().pod.ip.clone();
    page.run(&format!("kubectl exec shop -- wget -qO- {ip}"));
    page.send(Intent::Select(Some(Subject::Request(page.network.requests[0].id))));
    let Journey { node, rewrite, dialed, .. } = journey(&page);
    assert_eq!((rewrite, dialed.as_str()), (Rewrite::None, format!("{ip}:80").as_str()));
    page.send(Intent::Rules(Some(node.clone())));
    assert!(!page.network.rules_of(&node).unwrap().chains.is_empty());
}

#[test]
fn a_narrated_step_draws_its_request_and_the_node_ports() {
    let mut page = Page::opened("example=service-types");
    page.perform(Intent::Network(true));
    assert_eq!(journey(&page).lookup, Some(("web.default".into(), "10.96.0.80".into())));
    assert!(sheet(&page).node_ports.is_empty());
    page.seek(SeekTo::Step(3));
    let way = journey(&page);
    assert_eq!(sheet(&page).node_ports, [30080]);
    assert_eq!((way.entry, way.node.as_str()), (Entry::Outside, "node-1"));
    assert_eq!(way.dialed, "192.168.1.101:30080");
    page.seek(SeekTo::Step(6));
    assert_eq!(journey(&page).entry, Entry::Balancer);
}

#[test]
fn an_old_request_keeps_its_addresses() {
    let mut page = network_page("caller");
    send(&mut page);
    let first = page.network.requests[0].id;
    (0..4).for_each(|_| send(&mut page));
    page.send(Intent::Select(Some(Subject::Request(first))));
    assert!(matches!(journey(&page).rewrite, Rewrite::To(_)));
}

#[test]
fn steady_users_are_drawn_to_the_pods_that_they_reach() {
    let mut page = network_page("caller");
    page.run_for("traffic start service/web --rate=25", 3);
    let users = page.network.users.clone().unwrap();
    assert_eq!(users.rate, 25);
    assert!(endpoints(&page).all(|it| users.backends.contains(&it.pod.ip)), "{users:?}");
}

#[test]
fn a_request_through_an_ingress_passes_no_rules_on_its_way_to_the_pod() {
    let script = "cluster kubeadm\nnodes 2\naddon ingress-nginx\n\
        $ kubectl create deployment web --image=nginx\n$ kubectl expose deployment web --port=80\n\
        wait 60s\n$ kubectl create ingress web --class=nginx --rule=/*=web:80\nwait 10s\n";
    let mut page = Page::after_script(script);
    page.perform(Intent::Network(true));
    let port = "kubectl get service -n ingress-nginx ingress-nginx-controller \
        -o jsonpath={.spec.ports[0].nodePort}";
    page.run_for(&format!("curl -s 192.168.1.101:$({port})"), 2);
    let way = journey(&page);
    assert_eq!((way.entry, &way.rewrite), (Entry::Ingress, &Rewrite::None), "{way:?}");
    assert!(way.target.starts_with("web-") && way.client.starts_with("ingress-nginx"), "{way:?}");
}

/// Returns the texts of the close-up's picture.
fn picture(page: &Page) -> String {
    use orrery_ui_model::drawing::film::Screen;
    let screen = Screen { size: (700.0, 340.0), lang: Lang::En, stages: &[], is_step: false };
    orrery_ui_model::close_up::service::film(&page.network, true, screen).front
}

#[test]
fn a_caller_that_is_deleted_keeps_its_place_on_its_node() {
    let mut page = network_page("caller");
    page.run_for("kubectl exec shop -- wget -qO- web", 2);
    let before = journey(&page);
    page.run_for("kubectl delete pod shop --now", 5);
    assert_eq!((journey(&page).client, journey(&page).node), (before.client, before.node));
    assert!(picture(&page).contains(">shop<"));
}

#[test]
fn a_request_to_another_service_is_not_drawn_on_this_one() {
    let mut page = network_page("caller");
    page.run_for("kubectl create service clusterip other --tcp=80", 2);
    page.run_for("kubectl exec shop -- wget -qO- web", 2);
    let dialed = journey(&page).dialed;
    let other = orrery_view::subject::ObjectId::new("Service", "default", "other");
    page.perform(Intent::Service(Some(other)));
    assert_eq!(sheet(&page).id.name, "other");
    assert!(!picture(&page).contains(dialed.as_str()));
}
