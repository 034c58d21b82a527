//! Tests of users on an application of several tiers: their way in, and why a request fails.

use super::*;
use crate::source_line;
use orrery_api::{Key, Path, Resource};
use orrery_i18n::network;
use orrery_view::network::{RequestOutcome, ServiceSheet};
use orrery_view::traffic::StreamView;
use orrery_view::traffic::failure::{FailureView, HopState, Party, RepairAction};

const INGRESS: &str = "addon ingress-nginx\n\
    $ kubectl create ingress shop --class=nginx \
    --rule='shop.example/api*=api:8000' --rule='shop.example/*=web:8080'\n\
    wait 60s\n$ traffic start ingress/shop\nwait 2s";

fn tier(name: &str, image: &str, port: u16, variable: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: 1
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
      - name: {name}
        image: {image}
        ports: [{{containerPort: {port}}}]
        env:
        - {variable}
        resources:
          requests: {{cpu: 20m}}
          limits: {{memory: 256Mi}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{app: {name}}}, ports: [{{port: {port}}}]}}
"
    )
}

/// Opens a session in which `web` calls `api`, which calls `db`, and then runs `script`.
fn shop(script: &str) -> Page {
    let manifest = [
        tier("db", "postgres:16", 5432, "{name: POSTGRES_PASSWORD, value: x}"),
        tier("api", "acme/api:1", 8000, "{name: DB_ADDR, value: 'db:5432'}"),
        tier("web", "acme/web:1", 8080, "{name: API_URL, value: 'http://api:8000'}"),
    ]
    .join("---\n");
    let (addon, script) = match script.starts_with("addon") {
        true => script.split_once('\n').unwrap(),
        false => ("", script),
    };
    let mut page = Page::opened(format!(
        "# shop\ncluster kubeadm\nnodes 2\n{addon}\nfile shop.yaml <<EOF\n{manifest}EOF\n\
         $ kubectl apply -f shop.yaml\nwait 60s\n{script}\n"
    ));
    page.send(Intent::Seek(SeekTo::Now));
    page.perform(Intent::Network(true));
    page
}

/// Opens the shop with traffic to `api`, a minute after the database got an annotation.
fn with_faulty_database(annotation: &str) -> Page {
    shop(&format!(
        "$ kubectl annotate pods -l app=db orrery.sim/{annotation}\nwait 60s\n\
         $ traffic start api\nwait 3s"
    ))
}

pub(super) fn stream(page: &Page) -> StreamView {
    page.traffic.view.stream.clone().unwrap()
}

fn latest_failure(page: &mut Page) -> Arc<FailureView> {
    page.show_failure(page.traffic.requests.last_failure)
}

fn sheet(page: &mut Page, service: &str) -> ServiceSheet {
    let id = page.network.services.iter().find(|id| id.name == service).cloned();
    page.send(Intent::Service(id));
    page.network.service.clone().unwrap()
}

/// Presses the first repair of a failure, and checks that requests stop failing.
fn assert_repairs(page: &mut Page, failure: &FailureView) {
    let RepairAction::Run(line) = &failure.repairs[0].action else { panic!("{failure:#?}") };
    page.run_for(line, 60);
    let before = page.traffic.requests.clone();
    page.play(3);
    assert_eq!(page.traffic.requests.failed, before.failed);
    assert!(page.traffic.requests.answered > before.answered);
}

#[test]
fn every_path_of_an_ingress_is_drawn_and_can_fail() {
    let mut page = shop(INGRESS);
    let StreamView { services, backends, .. } = stream(&page);
    assert!(services.iter().map(|it| it.name.as_str()).eq(["api", "web"]));
    assert!(backends.iter().filter(|it| it.answered > 0).map(|it| it.route).eq([0, 1]));

    page.run_for("kubectl scale deployment web --replicas=0", 10);
    let failures = page.traffic.requests.dots.iter().filter(|dot| dot.has_failed);
    assert_eq!(failures.map(|dot| dot.route).min(), Some(Some(1)));
    let failure = latest_failure(&mut page);
    assert_eq!(failure.address, "GET shop.example/");
    assert_eq!(failure.cause[0], "`ingress-nginx` could not reach `web`, which was scaled to 0.");
}

#[test]
fn a_failure_leads_to_the_database_its_line_and_a_repair() {
    let mut page =
        shop("$ traffic start api\n$ kubectl scale deployment db --replicas=0\nwait 10s");
    let failure = latest_failure(&mut page);
    assert_eq!(failure.cause[0], "`api` could not reach `db`, which was scaled to 0.");
    let hops: Vec<_> = failure.hops.iter().map(|it| (it.name.as_str(), it.state)).collect();
    assert_eq!(hops, [("api", HopState::Failed), ("db", HopState::RootCause)]);
    let root = failure.root_cause.as_ref().unwrap();
    let line = root.line.as_ref().unwrap();
    assert_eq!(format!("{}:{} {}", line.file, line.number, line.text), "shop.yaml:5 replicas: 1");
    assert_eq!(root.stored_value.as_deref(), Some("0"));
    let call = &failure.calls[0];
    assert_eq!(call.text[0], "This result assumes that `api` needs `db` (`env DB_ADDR`).");
    assert_eq!(call.line.as_ref().unwrap().text, "- {name: DB_ADDR, value: 'db:5432'}");
    assert_eq!(failure.diagram.as_ref().unwrap().service, "db");
    assert_repairs(&mut page, &failure);
}

#[test]
fn a_database_out_of_memory_shows_its_limit() {
    let mut page = with_faulty_database("memory=1Gi");
    let failure = latest_failure(&mut page);
    assert_eq!(failure.cause[0], "`api` could not reach `db`, whose pod ran out of memory.");
    let root = failure.root_cause.as_ref().unwrap();
    assert!(root.steps[0].iter().all(|text| text.contains("256Mi")), "{root:#?}");
    assert_eq!(root.line.as_ref().unwrap().text, "limits: {memory: 256Mi}");
}

#[test]
fn a_crash_by_an_annotation_is_repaired_by_its_removal() {
    let mut page = with_faulty_database("exit-code=1");
    let failure = latest_failure(&mut page);
    assert_eq!(failure.cause[0], "`api` could not reach `db`, whose container had exited.");
    let steps = &failure.root_cause.as_ref().unwrap().steps;
    assert!(steps[0].iter().all(|text| text.contains("`orrery.sim/exit-code`")), "{steps:?}");
    assert_repairs(&mut page, &failure);
}

#[test]
fn an_injected_crash_is_explained_and_repaired_in_the_present() {
    let mut page = with_faulty_database("exit-code=134");
    assert_eq!(page.problems()[0].title, "You crashed `db`");
    page.perform(Intent::Select(Some(Subject::Failure(page.traffic.requests.last_failure))));
    let failure = page.traffic.failure.clone().unwrap();
    assert_eq!(failure.root_cause.as_ref().unwrap().steps[0][0], "You crashed `db`.");
    assert!(!format!("{failure:?}").contains("exit-code"), "{failure:#?}");
    assert_eq!(failure.repairs[0].label, ["Repair", "복구"]);
    assert_repairs(&mut page, &failure);
    assert_eq!(page.host.session.branches().len(), 1);
    assert_eq!(page.traffic.failure.as_ref().unwrap().repairs, []);
}

#[test]
fn a_degraded_request_names_its_optional_call() {
    let mut page = shop("$ traffic start web\nwait 1s");
    page.perform(Intent::Select(Some(Subject::Degraded)));
    assert!(page.inspector.is_none() && page.traffic.requests.degraded == 0);

    page.run_for("kubectl scale deployment api --replicas=0", 15);
    assert!(page.traffic.requests.failed == 0 && page.traffic.requests.degraded > 0);
    page.perform(Intent::Select(Some(Subject::Degraded)));
    let request = page.traffic.failure.clone().unwrap();
    assert_eq!(request.symptom[0], "Answered, degraded");
    assert_eq!(request.cause[0], "`web` could not reach `api`, which was scaled to 0.");
    assert!(request.calls[0].text[0].ends_with("(`env API_URL`) and can answer without it."));
}

#[test]
fn a_lost_controller_is_the_cause_and_its_service_is_charted() {
    let mut page = shop(INGRESS);
    let controller = page.picture.pods.values().find(|it| it.name.contains("nginx-controller"));
    let node = controller.unwrap().node.clone().unwrap();
    page.send(Intent::Fault(Fault::StopHost(node.clone())));
    page.play(6);
    let early = page.traffic.requests.last_failure;
    page.play(70);
    let late = page.traffic.requests.last_failure;
    for (number, was_ready) in [(early, true), (late, false)] {
        let failure = page.show_failure(number);
        let cause = format!("The only `ingress-nginx` pod was on `{node}`, which did not respond.");
        assert_eq!(failure.cause[0], cause);
        assert_eq!(failure.repairs[0].label[0], "Add a second replica");
        let diagram = failure.diagram.as_ref().unwrap();
        assert_eq!(diagram.service, "ingress-nginx-controller");
        let lane = diagram.lanes.iter().find(|it| it.party == Party::EndpointSlice).unwrap();
        let then = diagram.stretches(lane).into_iter().find(|it| it.to > diagram.sent).unwrap();
        assert_eq!(then.is_on, was_ready, "{diagram:?}");
    }
}

#[test]
fn users_enter_by_the_node_port_and_are_a_client_in_the_network_view() {
    let mut page = shop(
        "$ kubectl expose deployment web --name=www --type=NodePort\nwait 3s\n\
         $ traffic start www --path /cart\nwait 2s",
    );
    assert_eq!(page.traffic.view.targets[0].id.name, "www");
    let stream = stream(&page);
    let www = sheet(&mut page, "www");
    let (_, node_port) = www.ports[0].split_once("nodePort ").unwrap();
    assert_eq!(stream.way[0], format!("From outside, by node port {node_port}"));
    assert_eq!(stream.rules, Some(("node-1".into(), false)));
    assert_eq!(stream.restart(5, 0), "traffic start www --path /cart --rate 5");
}

#[test]
fn what_the_ingress_controller_forwards_for_users_is_not_listed_again() {
    let page = shop(INGRESS);
    assert!(page.traffic.requests.answered > 20);
    assert_eq!(page.network.requests, []);
}

#[test]
fn the_network_view_counts_each_reason() {
    let page = shop(
        "$ kubectl scale deployment db --replicas=0\nwait 5s\n\
         $ kubectl run box --image=busybox -- sh -c \
         'until nc -z -w 1 db 5432; do sleep 1; done; sleep 999'\nwait 15s\n\
         $ kubectl patch service db -p '{\"spec\":{\"selector\":{\"app\":\"web\"}}}'\nwait 6s",
    );
    let row = &page.network.requests[0];
    assert_eq!(row.reasons.iter().map(|it| it.1).sum::<usize>(), row.failed);
    let text = network::outcome(row, Lang::En);
    assert!(text.contains(" × Service db selects app=db"), "{text}");
    assert!(text.contains(" × nothing listens on 5432"), "{text}");
}

#[test]
fn a_database_is_tested_by_connecting() {
    let mut page = shop("");
    let database = sheet(&mut page, "db");
    assert!(database.only_connects && !sheet(&mut page, "api").only_connects);
    page.run(&database.send_command);
    let request = &page.network.requests[0];
    assert_eq!(request.outcome, RequestOutcome::Connected);
    assert_eq!(network::outcome(request, Lang::En), "20 requests, all succeeded");
}

#[test]
fn the_menu_has_the_entry_points_first_and_the_database_last() {
    let mut page = shop("$ kubectl create ingress shop --rule='/*=web:8080'");
    page.apply("gateway-api");
    page.play(5);
    let route = "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\n\
        metadata: {name: site}\nspec: {rules: [{backendRefs: [{name: web, port: 8080}]}]}\n";
    page.send(Intent::Apply { file: "route.yaml".into(), text: route.into() });
    page.play(2);
    let targets = page.traffic.view.targets.clone();
    let names: Vec<_> = targets.iter().map(|it| &it.start["traffic start ".len()..]).collect();
    assert_eq!(names, ["ingress/shop", "httproute/site", "web", "api", "db"]);
    assert!(targets[4].only_connects);
    page.run_for(&targets[4].start, 2);
    assert!(page.traffic.requests.answered > 40 && page.traffic.requests.failed == 0);
}

#[test]
fn the_offered_rate_makes_the_autoscaler_add_a_replica() {
    let mut page = shop(
        "addon metrics-server\n$ kubectl autoscale deployment api --cpu=70% --max=4\n\
         $ traffic start api --rate 5\nwait 90s",
    );
    let before = stream(&page).autoscalers[0].clone();
    assert!(before.target == 70 && before.load.unwrap() < 70 && before.replicas == 1, "{before:?}");
    page.run_for(&stream(&page).restart(before.crossing_rate.unwrap(), 0), 75);
    assert!(stream(&page).autoscalers[0].replicas > 1);
}

#[test]
fn the_line_of_a_secret_has_no_value() {
    let mut page = Page::new();
    let text = "apiVersion: v1\nkind: Secret\nmetadata: {name: auth}\n\
        stringData: {password: hunter2, url: 'db:5432'}\n";
    page.send(Intent::Apply { file: "auth.yaml".into(), text: text.into() });
    page.play(1);
    let session = &page.host.session;
    let secrets = session.cluster().collection(Resource::SECRETS).unwrap();
    let secret = secrets.get(&Key::new("default", "auth")).unwrap();
    let find = |path: &str| source_line::find(session, secret, &Path::parse(path).0);
    let line = find("data.url").unwrap();
    assert_eq!(line.number, 4);
    assert_eq!(line.text, "url: ••••••");
    assert_eq!(find("data.other"), None);
}
