//! Tests that a button says what it changes, and that none hides a fault of a pasted application.

use super::*;

fn applied(text: &str) -> Page {
    let mut page = Page::new();
    page.apply_text("app.yaml", text);
    page.play(40);
    page
}

fn pod(metadata: &str, container: &str, more: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Pod, metadata: {{name: web, {metadata}}},
          spec: {{containers: [{{name: web, {container}}}], {more}}}}}\n"
    )
}

fn details(page: &mut Page) -> String {
    format!("{:?}", page.application())
}

#[test]
fn the_list_of_needs_says_that_an_ingress_gets_another_class() {
    let ingress = |metadata: &str, spec: &str| {
        format!(
            "{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: a, {metadata}}},
              spec: {{defaultBackend: {{service: {{name: a, port: {{number: 80}}}}}}, {spec}}}}}"
        )
    };
    for (text, expected) in [
        (ingress("annotations: {kubernetes.io/ingress.class: alb}", ""), "in place of `alb`"),
        (ingress("", "ingressClassName: alb"), "`alb`, with ingress-nginx in place of its own"),
        (ingress("", ""), "its class becomes `nginx`"),
    ] {
        let details = details(&mut applied(&text));
        assert!(details.contains(expected), "{details}");
    }
}

#[test]
fn once_a_secret_is_provided_details_says_that_the_kubelet_tries_again() {
    let volume = "volumes: [{name: keys, secret: {secretName: keys}}]";
    let mounts = "image: nginx, volumeMounts: [{name: keys, mountPath: /keys}]";
    let mut page = applied(&pod("", mounts, volume));
    page.run_for("kubectl create secret generic keys", 1);
    assert_eq!(page.problems(), []);
    assert!(details(&mut page).contains("The kubelet tries again"));
}

#[test]
fn no_suggestion_adds_a_service_beside_one_that_selects_nothing() {
    let mut page = applied(&pod("labels: {app: web}", "image: nginx", ""));
    let topic = Topic::Workload(ObjectId::new("Pod", "default", "web"));
    assert!(format!("{:?}", page.panel(&topic)).contains("SendUsers"));
    page.run_for("kubectl create service clusterip other --tcp=80", 5);
    assert!(!format!("{:?}", page.panel(&topic)).contains("SendUsers"));
}

#[test]
fn users_reach_a_bare_pod_at_the_port_that_its_script_opens() {
    let container = "image: 'python:3.12', ports: [{containerPort: 8080}], \
        command: [sh, -c, 'cd /tmp; python -m http.server 8081']";
    let mut page = applied(&pod("", container, ""));
    let start = page.traffic.view.targets[0].start.clone();
    assert!(start.contains("--port=8081"), "{start}");
    page.run_for(&start, 10);
    assert!(page.traffic.requests.answered > 0 && page.traffic.requests.failed == 0);
    page.run_for("kubectl logs web --tail=1", 1);
    assert!(page.output.concat().contains("] \"GET / HTTP/1.1\" 200 -"));
}

#[test]
fn a_volume_over_the_pages_of_nginx_is_named_and_a_hook_fills_it() {
    let mounts = "volumeMounts: [{name: pages, mountPath: /usr/share/nginx/html}]";
    let text = format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}},
          spec: {{selector: {{matchLabels: {{app: web}}}},
            template: {{metadata: {{labels: {{app: web}}}},
              spec: {{containers: [{{name: web, image: nginx, {mounts}}}],
                volumes: [{{name: pages, emptyDir: {{}}}}]}}}}}}}}\n"
    );
    let mut page = applied(&text);
    let start = page.traffic.view.targets[0].start.clone();
    page.run_for(&start, 5);
    page.perform(Intent::Select(Some(Subject::Failure(1))));
    let failure = format!("{:?}", page.traffic.failure);
    assert!(failure.contains("A volume covers the folder"), "{failure}");
    page.perform(Intent::ReplayWithFix(vec![FileView { name: "app.yaml".into(), text }]));
    let (before, after) = page.traffic.replayed.take().unwrap();
    assert!(before > 0 && after == 0, "{before} {after}");
    assert!(details(&mut page).contains("postStart"));
}

#[test]
fn details_says_that_a_provided_add_on_still_starts() {
    let mut page = applied(&pod("labels: {app: web}", "image: nginx", ""));
    page.run_for("kubectl expose pod web --port=80 --type=LoadBalancer", 5);
    let (_, provide) = page.problems().remove(0).buttons.remove(0);
    page.press(&provide);
    page.play(1);
    assert!(details(&mut page).contains("is still starting"));
    page.play(90);
    assert!(!details(&mut page).contains("is still starting"));
}

#[test]
fn a_refusal_asks_only_for_another_apply_once_the_file_is_correct() {
    let mut page = Page::new();
    page.apply_text(editing::FILE, &pod("", "image: nginx, port: 80", ""));
    page.play(5);
    let review = page.edit(&pod("", "image: nginx", ""));
    let panel = orrery_ui_model::problems::join(page.application(), &review, false, Lang::En);
    assert!(panel.problems().all(|it| it.text.ends_with("Apply it again.")), "{panel:?}");
    assert_eq!(panel.problems().count(), 1);
}

#[test]
fn an_add_on_names_the_objects_that_need_it() {
    let mut page = applied(&pod("labels: {app: web}", "image: nginx", ""));
    for name in ["a", "b"] {
        page.run_for(
            &format!("kubectl expose pod web --name={name} --port=80 --type=LoadBalancer"),
            5,
        );
        assert_eq!(details(&mut page).contains("for Service `a`, Service `b`"), name == "b");
    }
}

#[test]
fn an_ingress_with_a_misspelt_backend_gets_the_guess_of_the_rule() {
    let mut page = applied(&pod("labels: {app: web}", "image: nginx", ""));
    page.run_for("kubectl expose pod web --name=storefront --port=80", 5);
    page.run_for("kubectl create ingress a --class=nginx --rule='/=storefrnt:80'", 5);
    let (_, provide) = page.problems().remove(0).buttons.pop().unwrap();
    page.press(&provide);
    page.play(90);
    let details = details(&mut page);
    assert!(details.contains("Did you mean `storefront`"), "{details}");
}

#[test]
fn a_job_that_has_outlived_its_ttl_is_said_to_be_deleted_and_not_stored() {
    let mut page = Page::new();
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: once},
        spec: {ttlSecondsAfterFinished: 15, template: {spec: {restartPolicy: Never,
        containers: [{name: once, image: busybox, command: ['true']}]}}}}\n";
    page.apply_text("app.yaml", job);
    page.play(12);
    let pod = page.own_pods().next().unwrap().object();
    // Once its story has played, the caption falls back on the command.
    let live = &mut page.host.derived.live;
    live.played = live.latest().map(|it| it.narration.subject.clone());
    page.play(40);
    let sentence = "Job once was deleted 15 s after it finished, as ttlSecondsAfterFinished says.";
    assert_eq!(page.sentence(), sentence);

    page.perform(Intent::Select(Some(Subject::Object(pod))));
    let chain = page.causes();
    let is_deletion = |it: &String| it.ends_with("requested the deletion of Job once");
    assert!(chain.iter().any(is_deletion), "{chain:#?}");
}

#[test]
fn the_deletion_of_a_node_with_a_finalizer_is_not_called_an_update() {
    let mut page = Page::new();
    page.run(r#"kubectl patch node node-3 -p '{"metadata":{"finalizers":["example.com/hold"]}}'"#);
    page.run("kubectl delete node node-3 --wait=false");
    page.perform(Intent::Select(Some(ObjectId::new("Node", "", "node-3").into())));
    let causes = format!("{:?}", page.details().causes);
    assert!(causes.contains("Terminating"), "{:?}", page.causes());
}

#[test]
fn a_pull_secret_is_listed_as_needed_only_for_a_private_image() {
    let mut page = applied(&pod("", "image: nginx", "imagePullSecrets: [{name: hub}]"));
    assert!(details(&mut page).contains("`hub`, as a placeholder. Only a private image needs it"));
}

#[test]
fn a_workload_that_reads_a_placeholder_gets_a_note() {
    let mut page = applied(&pod("", "image: nginx, envFrom: [{configMapRef: {name: urls}}]", ""));
    page.run_for("kubectl create configmap urls", 20);
    assert!(details(&mut page).contains("`web` reads `configmap/urls`, which is empty or a"));
    page.run_for(r#"kubectl patch configmap urls -p '{"data":{"API":"http://api"}}'"#, 1);
    assert!(!details(&mut page).contains("configmap/urls"));
}
