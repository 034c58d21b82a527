//! Tests of what Details shows with nothing selected: state, problems and next steps.

use orrery_ui_model::panel::{Panel, RolloutBounds};
use orrery_view::node::Power;

use super::*;

impl Page {
    pub(super) fn application(&mut self) -> Panel {
        self.panel(&Topic::Application)
    }

    pub(super) fn problems(&mut self) -> Vec<Headline> {
        self.application().problems().cloned().collect()
    }
}

fn titles(page: &mut Page) -> Vec<String> {
    page.problems().into_iter().map(|it| it.title).collect()
}

fn remedy_worst(page: &mut Page) {
    let (_, action) = page.problems().remove(0).buttons.remove(0);
    page.press(&action);
    page.play(60);
}

fn suggestion(page: &mut Page, wanted: &str) -> Option<ButtonAction> {
    page.application().blocks.into_iter().find_map(|block| match block {
        Block::Suggestions(_, all) => all.into_iter().find(|it| it.0 == wanted).map(|it| it.1),
        _ => None,
    })
}

/// Returns a Deployment with further fields of its pods, and its Service.
fn tier(name: &str, image: &str, field: &str) -> String {
    let text = app::tier(name, 80, "").replace(&format!("acme/{name}:1"), image);
    text.replace("containers:", &format!("{field}\n      containers:"))
}

#[test]
fn a_typed_application_replaces_the_welcome_and_each_suggestion_works() {
    let mut page = Page::new();
    page.run("kubectl get pods");
    assert_eq!(page.application(), Panel::default());
    page.run_for("kubectl create deployment web --image=nginx --replicas=3", 30);
    assert_eq!(page.headline(&Topic::Application).unwrap().text, "Ready pods: 3 of 3.");

    let trace = suggestion(&mut page, "Trace").unwrap();
    page.press(&trace);
    assert!(page.sentence().starts_with("You created the Deployment web."));
    page.seek(SeekTo::Now);
    let zoom = suggestion(&mut page, "Look inside").unwrap();
    assert!(matches!(zoom, ButtonAction::Send(Intent::Zoom(Some(id))) if id.kind == "Pod"));
    assert_eq!(suggestion(&mut page, "Send users"), Some(ButtonAction::SendUsers(None)));

    page.run_for("kubectl expose deployment web --port=80 && sleep 2 && traffic start web", 10);
    assert_eq!(page.problems(), []);
    page.send(Intent::Fault(Fault::StopHost("node-2".into())));
    page.play(10);
    let found = titles(&mut page);
    assert!(found[0].ends_with("is powered off"), "{found:?}");
    assert_eq!(found[1..], ["A request has just failed: a node could not be reached"]);
    assert_eq!(suggestion(&mut page, "Send users"), None);
}

const CLAIM_AND_INGRESS: &str = "---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: site}
spec: {ingressClassName: nginx, defaultBackend: {service: {name: api, port: {number: 80}}}}
";

#[test]
fn all_that_the_cluster_lacks_is_one_problem_from_the_start() {
    let wait = "initContainers: [{name: wait, image: busybox, \
                command: [sh, -c, 'until nc -z store 80; do sleep 2; done']}]";
    let text = [
        tier("store", "nginx", "volumes: [{name: a, persistentVolumeClaim: {claimName: data}}]"),
        tier("api", "nginx", wait),
        tier("blue", "nginx", "nodeSelector: {pool: a}"),
        tier("green", "nginx", "nodeSelector: {pool: b}"),
        CLAIM_AND_INGRESS.to_owned(),
    ];
    let mut page = Page::new();
    page.apply_text("app.yaml", &text.concat());
    for seconds in [2, 40] {
        page.play(seconds);
        assert_eq!(titles(&mut page), ["The cluster lacks 5 things that the application needs"]);
    }
    let Block::Problem(_, list) = page.application().blocks.remove(2) else { panic!() };
    let expected = [
        "PersistentVolume for claim `data`",
        "Node label `pool=a`. Its nodes are cordoned until all have it",
        "Node label `pool=b`. Its nodes are cordoned until all have it",
        "ingress-nginx, for Ingress `site`",
        "MetalLB, for Ingress `site`",
    ];
    assert_eq!(list, expected);
    assert_eq!(page.problems()[0].state, Some(PodDisplayState::Waiting));
    page.run("kubectl get pvc,ingress");
    assert!(!page.output.iter().any(|line| line.starts_with("hint:")), "{:?}", page.output);
    let api = Topic::Diagnosis(ObjectId::new("Deployment", "default", "api").into());
    let why = format!("{:?}", page.panel(&api));
    assert!(
        why.contains("Service `store`, which has no ready pod") && why.contains("Go to store-")
    );

    remedy_worst(&mut page);
    assert_eq!(page.problems(), []);
    assert_eq!(["store", "api", "blue", "green"].map(|it| page.ready(it)), [1; 4]);
}

#[test]
fn users_go_through_an_ingress_only_once_its_controller_is_ready() {
    let mut page = Page::new();
    page.apply_text("app.yaml", &(tier("api", "nginx", "") + CLAIM_AND_INGRESS));
    page.play(15);
    let provide = page.problems().remove(0).buttons.remove(0).1;
    page.press(&provide);
    for (seconds, is_offered) in [(1, false), (60, true)] {
        page.play(seconds);
        assert_eq!(suggestion(&mut page, "Send users").is_some(), is_offered);
    }
}

#[test]
fn a_refusal_is_the_only_problem_and_goes_with_the_next_apply() {
    let mut page = Page::new();
    let text = tier("web", "nginx", "nodeSelector: {pool: a}");
    page.apply_text("app.yaml", &text);
    page.apply_text("app.yaml", &text.replace("{port: 80}", "{port: 99999}"));
    page.play(5);
    assert_eq!(titles(&mut page), ["The last apply of `app.yaml` failed"]);
    assert!(page.problems()[0].message.contains("99999"));
    page.apply_text("app.yaml", &tier("web", "nginx", ""));
    page.play(30);
    assert_eq!(page.problems(), []);
}

#[test]
fn the_caption_drops_a_failure_once_its_pod_is_ready() {
    let mut page = Page::new();
    page.run_for("kubectl run own --image=my-app --image-pull-policy=Never", 5);
    assert!(page.sentence().contains("ErrImageNeverPull") || page.sentence().contains("my-app"));
    page.run_for("minikube image load my-app", 1);
    for _ in 0..30 {
        if page.own_pods().all(|it| it.look == PodDisplayState::Ready) {
            return assert!(!page.sentence().contains("could not"), "{}", page.sentence());
        }
        page.run_for("true", 1);
    }
    panic!("the pod has not started");
}

fn review_of(page: &mut Page, file: &str, text: &str) -> Arc<orrery_view::review::Review> {
    let changes = page.record(Intent::Check { file: file.into(), text: text.into() });
    let review = changes.into_iter().find_map(|it| match it {
        Change::Review(review) => Some(review),
        _ => None,
    });
    review.unwrap()
}

#[test]
fn a_file_of_another_format_is_checked_only_if_it_has_objects() {
    let mut page = Page::new();
    assert_eq!(review_of(&mut page, "mailer.conf", "port=25\n").diagnostics.len(), 0);
    assert_eq!(review_of(&mut page, "mailer.yaml", "port=25\n").diagnostics.len(), 1);
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n";
    assert_eq!(review_of(&mut page, "pod.txt", pod).diagnostics.len(), 1);
}

/// Returns the list of problems as the page has it, while the editor shows this text.
fn joined(page: &mut Page, text: &str) -> Vec<Headline> {
    let check = Intent::Check { file: "app.yaml".into(), text: text.into() };
    let review = page.record(check).into_iter().find_map(|it| match it {
        Change::Review(review) => Some(review),
        _ => None,
    });
    let panel =
        orrery_ui_model::problems::join(page.application(), &review.unwrap(), true, Lang::En);
    panel.problems().cloned().collect()
}

#[test]
fn the_list_has_the_editors_sentence_and_its_fix() {
    for (wrong, line) in [("{port: 99999}", "99999"), ("{port: 80, targetPort: 8080}", "8080")] {
        let mut page = Page::new();
        let text = tier("web", "nginx", "").replace("{port: 80}", wrong);
        page.apply_text("app.yaml", &text);
        page.play(30);
        let problems = joined(&mut page, &text);
        let ButtonAction::Fix(diagnostic) = &problems[0].buttons[0].1 else {
            panic!("{problems:?}")
        };
        assert!(text.lines().nth(diagnostic.from.line as usize - 1).unwrap().contains(line));
        assert_eq!(problems.len(), 1);
    }
}

#[test]
fn a_missing_variable_is_added_to_the_file_too() {
    let mut page = Page::new();
    let text = tier("db", "mysql:8.4", "");
    page.apply_text("app.yaml", &text);
    page.play(40);
    let (_, action) = page.problems().remove(0).buttons.remove(0);
    let ButtonAction::EditFiles { fields, .. } = action else { panic!("{action:?}") };
    page.send(Intent::SetFields(fields, vec![FileView { name: "app.yaml".into(), text }]));
    let edited = page.editor.edited.pop().unwrap();
    page.apply_text("app.yaml", &edited);
    page.play(60);
    assert_eq!(page.ready("db"), page.own_pods().count(), "{edited}");
}

#[test]
fn only_an_image_of_which_nothing_is_known_is_said_to_be_assumed() {
    for (image, is_assumed) in
        [("your-name/your-image:latest", true), ("nginx", false), ("mongo-express", true)]
    {
        let mut page = Page::new();
        page.run_for(&format!("kubectl create deployment web --image={image}"), 20);
        let notes = format!("{:?}", page.application().blocks);
        assert_eq!(notes.contains(&format!("assumes that `{image}` exists")), is_assumed);
        page.perform(Intent::Select(Some(Subject::Command(0))));
        // The story speaks only of an image that may not exist.
        let may_be_absent = image.contains('/');
        assert_eq!(format!("{:?}", page.steps()).contains("only assumes"), may_be_absent);
    }
}

#[test]
fn a_probe_that_is_only_assumed_to_pass_is_named() {
    for (command, is_assumed) in [("cats, /tmp/healthy", true), ("echo, ok", false)] {
        let mut page = Page::new();
        let probe = format!("livenessProbe: {{exec: {{command: [{command}]}}, periodSeconds: 1}}");
        let spec = format!("{{containers: [{{name: app, image: acme/app, {probe}}}]}}");
        let pod = format!("{{apiVersion: v1, kind: Pod, metadata: {{name: web}}, spec: {spec}}}");
        page.apply_text("app.yaml", &pod);
        page.play(60);
        assert!(page.own_pods().all(|it| it.look == PodDisplayState::Ready && it.restarts == 0));
        let notes = format!("{:?}", page.application().blocks);
        assert_eq!(notes.contains("livenessProbe"), is_assumed, "{notes}");
    }
}

#[test]
fn a_cluster_that_is_too_large_to_measure_a_spread_says_so() {
    let constraint = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, \
        whenUnsatisfiable: ScheduleAnyway}]";
    for (nodes, says_so) in [(200, false), (201, true)] {
        let mut page = Page::after_script(format!("cluster kubeadm\nnodes {nodes}\nwait 1s\n"));
        page.apply_text("app.yaml", &tier("web", "nginx", constraint));
        page.play(2);
        let notes = format!("{:?}", page.application().blocks);
        assert_eq!(notes.contains("whether spread constraints still hold"), says_so, "{notes}");
    }
}

fn told(page: &Page) -> Vec<String> {
    let steps = &page.narration.as_ref().unwrap().steps;
    steps.iter().map(|it| plain(&orrery_i18n::story::step(&it.content, Lang::En))).collect()
}

#[test]
fn an_application_in_the_ingress_controllers_namespace_stays_in_view() {
    let mut page = Page::new();
    page.run_for("kubectl create namespace ingress-nginx", 2);
    let line = "kubectl -n ingress-nginx run flask --image=nginx --port=80 --expose";
    page.send(Intent::App(orrery_view::app::AppQuery { is_open: true, calls_of: None }));
    page.run_for(line, 30);
    assert_eq!(page.own_pods().count(), 1);
    assert!(page.app.view.cards.iter().any(|it| it.name == "flask"), "{:?}", page.app.view.cards);
    assert_eq!(page.traffic.view.targets.len(), 1);
    assert_ne!(page.application(), Panel::default());
}

#[test]
fn kube_proxy_is_not_said_to_write_rules_for_a_headless_service() {
    for (address, has_rules) in [("None", false), ("10.96.0.80", true)] {
        let mut page = Page::new();
        let service = format!("kubectl expose deployment web --port=80 --cluster-ip={address}");
        page.run_for(&format!("kubectl create deployment web --image=nginx && {service}"), 30);
        let told = told(&page);
        assert_eq!(told.iter().any(|it| it.contains("kube-proxy")), has_rules, "{told:#?}");
    }
}

#[test]
fn an_address_that_no_speaker_announces_is_not_blamed_on_a_node() {
    let mut page = Page::new();
    let service = "kubectl expose deployment web --port=80 --type=LoadBalancer";
    page.run_for(&format!("kubectl create deployment web --image=nginx && {service}"), 30);
    remedy_worst(&mut page);
    page.run_for("kubectl delete l2advertisements --all -n metallb-system", 5);
    let start = page.traffic.view.targets[0].start.clone();
    page.run_for(&start, 8);
    let expected = "A request has just failed: no MetalLB speaker announced its external IP";
    assert!(titles(&mut page).contains(&expected.to_owned()), "{:?}", titles(&mut page));
}

#[test]
fn users_are_offered_a_load_balancer_only_once_it_serves() {
    let mut page = Page::new();
    let service = "kubectl expose deployment web --port=80 --type=LoadBalancer";
    page.run_for(&format!("kubectl create deployment web --image=nginx && {service}"), 30);
    let (_, action) = page.problems().remove(0).buttons.remove(0);
    page.press(&action);
    page.play(2);
    assert_eq!(suggestion(&mut page, "Send users"), None);
    let is_offered = (0..60).any(|_| {
        page.play(1);
        suggestion(&mut page, "Send users").is_some()
    });
    assert!(is_offered);
    assert_eq!(told(&page), [""; 0], "the add-on's own objects are not listed");
    let start = page.traffic.view.targets[0].start.clone();
    page.run_for(&start, 8);
    assert_eq!(page.host.session.cluster().steady_traffic().history.failed, 0);
}

#[test]
fn an_autoscaler_without_requests_is_a_problem_whose_button_gives_it_metrics() {
    let mut page = Page::after_script("cluster kubeadm\nnodes 2\naddon metrics-server\n");
    let autoscale = "kubectl autoscale deployment web --max=4 --cpu=50%";
    page.run_for(&format!("kubectl create deployment web --image=nginx && {autoscale}"), 30);
    let expected = "Autoscaler `web` measures `cpu` as a share of the request, and container \
        `nginx` requests none";
    assert_eq!(titles(&mut page), [expected]);
    let (label, action) = page.problems().remove(0).buttons.remove(0);
    assert_eq!(label, "Request 100m of cpu");
    let ButtonAction::EditFiles { command, .. } = action else { panic!("{action:?}") };
    page.send(command);
    page.play(120);
    assert_eq!(page.problems(), []);
    let is_measured = "kubectl wait hpa/web --for=condition=ScalingActive --timeout=1s";
    assert!(page.succeeds(is_measured));
}

#[test]
fn among_a_hundred_problems_the_first_get_buttons_and_an_autoscaler_is_judged() {
    let mut page = Page::after_script(
        "cluster kubeadm\nnodes 2\naddon metrics-server\n\
         $ for i in $(seq 101); do kubectl create deployment a$i --image=nginx --replicas=0; done\n\
         $ kubectl create deployment web --image=nginx\n\
         $ kubectl autoscale deployment web --max=4 --cpu=50%\nwait 20s\n",
    );
    let problems = page.problems();
    assert!(problems.iter().any(|it| it.title.contains("requests none")), "{problems:?}");
    assert_eq!(problems.iter().filter(|it| it.buttons.len() > 1).count(), 6);
    let says_so = |it: &Block| matches!(it, Block::Note(it) if it.starts_with("Only the first 6"));
    assert!(page.application().blocks.iter().any(says_so));
}

#[test]
fn the_caption_names_the_cause_of_a_crash_and_the_end_of_it() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment db --image=mysql:8.4", 30);
    for _ in 0..20 {
        page.play(1);
        assert!(page.sentence().contains("MYSQL_ROOT_PASSWORD"), "{}", page.sentence());
    }
    page.run_for("kubectl set env deployment/db MYSQL_ROOT_PASSWORD=a", 90);
    assert!(page.sentence().contains("is ready on"), "{}", page.sentence());
}

#[test]
fn a_restart_loop_has_no_check_mark() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment idle --image=ubuntu", 20);
    for _ in 0..40 {
        page.play(1);
        assert!(page.own_pods().all(|it| it.look != PodDisplayState::Succeeded));
    }
    assert!(page.own_pods().all(|it| it.restarts > 0));
}

#[test]
fn add_ons_are_chips_and_users_reach_every_ingress() {
    let mut page = Page::new();
    page.apply_text(
        "app.yaml",
        &[tier("admin", "nginx", ""), tier("pages", "nginx", "")].join("---\n"),
    );
    page.run_for("kubectl create ingress admin --class=nginx --rule=/admin*=admin:80", 1);
    page.run_for("kubectl create ingress pages --class=nginx --rule=/*=pages:80", 20);
    remedy_worst(&mut page);
    let sentence = page.sentence();
    assert!(
        sentence.starts_with("You installed the add-ons ingress-nginx, metallb.")
            && sentence.ends_with("are ready."),
        "{sentence}"
    );
    assert_eq!(told(&page), [""; 0]);
    let installation = page.narration.as_ref().unwrap().subject.clone();
    let contents = page.host.derived.stored.contents.clone();
    let addons: Vec<_> = contents.addons.iter().map(|it| (it.name.as_str(), it.is_ready)).collect();
    assert!(addons.contains(&("ingress-nginx", true)), "{addons:?}");
    assert!(contents.objects.iter().all(|it| it.id.namespace == "default"));
    assert_eq!(contents.links.len(), 4);
    stored_truth::assert_fits(&contents);
    let start = page.traffic.view.targets[0].start.clone();
    page.run_for(&start, 3);
    let routes = &page.host.session.cluster().steady_traffic().streams[0].routes;
    let reached: Vec<&str> = routes.iter().map(|it| it.plan.service.name()).collect();
    assert_eq!(reached, ["admin", "pages"]);
    page.perform(Intent::Story(orrery_view::story::StoryAction::Open(installation)));
    let title = |it: &Step| plain(&orrery_i18n::story::step(&it.content, Lang::En));
    let told: Vec<String> = page.steps().iter().map(title).collect();
    assert_eq!(told.iter().filter(|it| it.starts_with("You created")).count(), 1, "{told:#?}");
    assert!(told.iter().all(|it| !it.contains("controller created")), "{told:#?}");
}

#[test]
fn one_button_provides_all_images_and_changes_the_file() {
    let mut page = Page::new();
    let text = tier("web", "my-web", "")
        + &tier("api", "registry.example.com/api:1", "")
        + &tier("cart", "my-cart:1", "nodeSelector: {pool: a}");
    page.apply_text("app.yaml", &text);
    for seconds in [2, 10] {
        page.play(seconds);
        assert_eq!(titles(&mut page), ["The cluster lacks 4 things that the application needs"]);
    }
    let (_, action) = page.problems().remove(0).buttons.remove(0);
    let ButtonAction::EditFiles { replaced, loaded, command, .. } = action else { panic!() };
    assert_eq!(replaced[0].1, "registry.internal/api:1");
    assert_eq!(loaded, ["my-web"]);
    let drafts = vec![FileView { name: "app.yaml".into(), text }];
    page.send(Intent::SetPullPolicy("my-web".into(), drafts));
    assert!(page.editor.edited[0].contains("\n        imagePullPolicy: IfNotPresent\n"));
    page.send(command);
    page.play(40);
    assert_eq!(page.problems(), []);
    assert_eq!(["web", "api", "cart"].map(|it| page.ready(it)), [1; 3]);
}

fn blocks_of_web(page: &mut Page) -> Vec<Block> {
    let topic = Topic::Workload(ObjectId::new("Deployment", "default", "web"));
    page.panel(&topic).blocks
}

#[test]
fn a_stuck_rollout_stands_at_its_bounds_and_can_be_rolled_back() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment web --image=nginx --replicas=10", 30);
    let blocks = blocks_of_web(&mut page);
    let [Block::Suggestions(_, buttons)] = &blocks[..] else { panic!("{blocks:?}") };
    let labels: Vec<&str> = buttons.iter().map(|it| it.0.as_str()).collect();
    assert_eq!(labels, ["Send users", "Update the image", "Restart", "Trace", "Look inside"]);

    page.run_for("kubectl set image deployment/web nginx=nginx:1.999", 30);
    let blocks = blocks_of_web(&mut page);
    let [Block::Problem(..), Block::Rollout(bar), Block::Suggestions(_, buttons)] = &blocks[..]
    else {
        panic!("{blocks:?}")
    };
    assert_eq!(bar.bounds, Some(RolloutBounds { ready_min: 8, pods_max: 13 }));
    let groups: Vec<_> = bar.groups.iter().map(|it| (it.count, it.is_ready, &*it.image)).collect();
    assert_eq!(groups, [(8, true, "nginx"), (0, true, "nginx:1.999"), (5, false, "nginx:1.999")]);

    page.press(&buttons.iter().find(|it| it.0 == "Roll back").unwrap().1);
    page.play(60);
    assert!(matches!(blocks_of_web(&mut page)[..], [Block::Suggestions(..)]));
}

#[test]
fn lost_quorum_is_one_problem_and_a_drill_is_not_given_away() {
    let mut page = Page::new();
    page.apply_text("app.yaml", &tier("web", "nginx", ""));
    page.play(20);
    for name in ["master-1", "master-2"] {
        page.send(Intent::Fault(Fault::StopHost(name.into())));
    }
    page.play(5);
    assert_eq!(titles(&mut page), ["etcd has no quorum: 1 of 3 running"]);
    remedy_worst(&mut page);
    assert_eq!(titles(&mut page), ["Node `master-2` is powered off"]);
    remedy_worst(&mut page);

    page.send(Intent::Drill("kubelet-stopped".into()));
    page.play(70);
    let shown = format!("{:?}", page.application());
    assert!(!shown.contains("kubelet") && !shown.contains("node-"), "{shown}");
    page.send(Intent::Drill("reveal".into()));
    assert!(titles(&mut page)[0].contains("kubelet"));
}

/// Returns the problems that the picture shows, in the order of the panel.
fn expected_problems(page: &Page) -> Vec<String> {
    let off = page.picture.workers.values().filter(|it| it.power == Power::Off);
    let mut severe: Vec<String> =
        off.map(|it| format!("Node `{}` is powered off", it.name)).collect();
    let mut mild = Vec::new();
    for name in ["api", "web"] {
        let object = &page.picture.objects[&ObjectId::new("Deployment", "default", name)];
        let mut pods = page.picture.pods.values().filter(|it| it.owner.id.name == name);
        let is_on = |node: &str| page.picture.workers[node].power != Power::Off;
        if object.ready.unwrap().1 == 0 {
            mild.push(format!("`{name}` is scaled to zero"));
        } else if pods
            .any(|it| it.status.contains("ImagePull") && it.node.as_deref().is_some_and(is_on))
        {
            // A pod of the bad revision can outlast the correction of its Deployment.
            severe.push("Image `nginx` has no tag `1.999`".into());
        }
    }
    [severe, mild].concat()
}

#[test]
fn the_problems_are_exactly_those_of_the_cluster() {
    let mut seen = BTreeSet::new();
    for seed in 0..4 {
        let mut page = Page::of(Config::teaching(seed));
        let mut rng = Rng::new(seed);
        page.apply_text("app.yaml", &(tier("api", "nginx", "") + &tier("web", "nginx", "")));
        for _ in 0..10 {
            page.play(30 + rng.below(20));
            let found = titles(&mut page);
            assert_eq!(found, expected_problems(&page), "seed {seed}");
            let counts = ["api", "web"].map(|name| {
                page.picture.objects[&ObjectId::new("Deployment", "default", name)].ready.unwrap()
            });
            let ready: u32 = counts.iter().map(|it| it.0.min(it.1)).sum();
            let desired: u32 = counts.iter().map(|it| it.1).sum();
            let is_stale = found.iter().any(|it| it.starts_with("Node"));
            let suffix = if is_stale { ", as last reported" } else { "" };
            let text = page.headline(&Topic::Application).unwrap().text;
            assert!(
                desired == 0 || text.ends_with(&format!(" {ready} of {desired}{suffix}.")),
                "{text}"
            );
            seen.extend(found.iter().filter_map(|it| it.rsplit(' ').next()).map(str::to_owned));

            let name = ["api", "web"][rng.below(2) as usize];
            let node = format!("node-{}", 1 + rng.below(2));
            match rng.below(6) {
                0 => page.send(Intent::Fault(Fault::StopHost(node.into()))),
                1 => page.send(Intent::Fault(Fault::HealAll)),
                2 => page.run(&format!("kubectl set image deploy/{name} main=nginx:1.999")),
                3 => page.run(&format!("kubectl set image deploy/{name} main=nginx")),
                _ => page.run(&format!("kubectl scale deploy/{name} --replicas={}", rng.below(3))),
            }
        }
    }
    assert_eq!(Vec::from_iter(seen), ["`1.999`", "off", "zero"]);
}

#[test]
fn a_crash_is_listed_with_its_last_log_line() {
    let mut page = Page::new();
    page.run_for("kubectl run job --image=busybox -- sh -c 'echo no database; exit 1'", 30);
    assert_eq!(page.problems()[0].message, "Last log line: no database");
}

#[test]
fn a_missing_claim_gets_a_volume_if_no_class_is_the_default() {
    let mut page = Page::new();
    let class = "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: slow}\n\
        provisioner: kubernetes.io/no-provisioner\n";
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  \
        containers: [{name: app, image: nginx}]\n  \
        volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]\n";
    page.apply_text("app.yaml", &format!("{class}---\n{pod}"));
    page.play(10);
    remedy_worst(&mut page);
    assert_eq!(page.headline(&Topic::Application).unwrap().text, "Ready pods: 1 of 1.");
}

#[test]
fn a_remedy_is_offered_after_its_trial_and_only_if_it_works() {
    let has_button = |panel: &Panel| {
        panel.problems().flat_map(|it| &it.buttons).any(|it| it.1.command().is_some())
    };
    let mut page = Page::new();
    page.run_for("kubectl create deployment web --image=nginx --replicas=0", 5);
    let untried = page.host.panel(&Topic::Application, Lang::En);
    assert!(untried.is_incomplete && !has_button(&untried));
    assert!(has_button(&page.application()));

    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx --replicas=0");
    page.run_for("kubectl config set-credentials guest", 5);
    page.run("kubectl config set-context --current --user=guest");
    assert_eq!(page.application().problems().count(), 1);
    assert!(!has_button(&page.application()), "this user may not scale");
}

#[test]
fn a_reference_with_a_slip_is_named_although_its_neighbor_is_in_use() {
    let mut page = Page::new();
    let manifest = |name: &str, secret: &str| {
        let source = format!("{{secretKeyRef: {{name: {secret}, key: a}}}}");
        let container =
            format!("{{name: a, image: nginx, env: [{{name: A, valueFrom: {source}}}]}}");
        format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec:\n  \
             selector: {{matchLabels: {{app: {name}}}}}\n  template:\n    metadata: {{labels: \
             {{app: {name}}}}}\n    spec: {{containers: [{container}]}}\n"
        )
    };
    page.run_for("kubectl create secret generic db-credentials --from-literal=a=b", 1);
    let text = manifest("db", "db-credentials") + &manifest("web", "db-credential");
    page.send(Intent::Apply { file: "app.yaml".into(), text });
    page.play(30);
    let problem = page.problems().remove(0);
    assert!(problem.text.contains("Did you mean `db-credentials`?"), "{problem:?}");
    let fix = problem.buttons.first().filter(|it| it.0 == "Change to db-credentials");
    let Some((_, ButtonAction::EditFiles { command, .. })) = fix else { panic!("{problem:?}") };
    page.send(command.clone());
    page.play(60);
    assert_eq!(page.problems(), []);
    assert!(!page.succeeds("kubectl get secret db-credential"));
}

#[test]
fn a_pod_that_runs_and_waits_for_its_probe_is_not_said_to_fail() {
    let mut page = Page::new();
    let probe = r#"{"exec":{"command":["true"]},"initialDelaySeconds":120}"#;
    let container = format!(
        r#"{{"name":"a","image":"my-app","imagePullPolicy":"Never","readinessProbe":{probe}}}"#
    );
    let run = "kubectl run own --image=my-app --overrides";
    page.run_for(&format!(r#"{run}='{{"spec":{{"containers":[{container}]}}}}'"#), 5);
    page.run_for("minikube image load my-app", 1);
    let runs = (0..60).any(|_| {
        page.play(1);
        page.own_pods().all(|it| it.status == "Running")
    });
    assert!(runs);
    assert!(!page.sentence().contains("could not"), "{}", page.sentence());
}

#[test]
fn users_are_offered_only_once_the_workload_that_they_reach_is_ready() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment cache --image=redis", 20);
    let stuck = r#"{"spec":{"template":{"spec":{"nodeSelector":{"disk":"none"}}}}}"#;
    page.run_for("kubectl create deployment web --image=nginx --replicas=0", 1);
    page.run_for(&format!("kubectl patch deployment web -p '{stuck}'"), 1);
    page.run_for("kubectl scale deployment web --replicas=1", 1);
    page.run_for("kubectl expose deployment web --port=80 --type=NodePort", 5);
    assert_eq!(page.traffic.view.targets[0].id.name, "web");
    assert_eq!(suggestion(&mut page, "Send users"), None);
}

#[test]
fn an_add_on_that_still_starts_explains_the_failing_requests() {
    let mut page = Page::new();
    page.send(Intent::App(orrery_view::app::AppQuery { is_open: true, calls_of: None }));
    page.run_for(
        "kubectl create deployment web --image=nginx && kubectl expose deployment web --port=80",
        20,
    );
    page.run_for("kubectl create ingress shop --class=nginx --rule='/*=web:80'", 5);
    let (_, action) = page.problems().remove(0).buttons.remove(0);
    page.press(&action);
    page.run_for("traffic start ingress/shop", 3);
    let failure = page.problems().into_iter().find(|it| it.title.contains("has just failed"));
    assert!(failure.unwrap().text.ends_with("is still starting."));
}

#[test]
fn a_line_that_changes_two_workloads_is_not_told_of_one() {
    let mut page = Page::new();
    page.run_for(
        "kubectl create deployment a --image=nginx && kubectl create deployment b --image=nginx",
        20,
    );
    page.run_for("kubectl set env deployment/a A=1 && kubectl set env deployment/b A=1", 2);
    let sentence = told(&page).remove(0);
    assert!(sentence.starts_with("You changed the pod template of 2 "), "{sentence}");
}
