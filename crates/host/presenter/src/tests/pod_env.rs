//! Holds the variables in a pod's picture against those in its container.

use orrery_view::pod_card::EnvVar;

use super::*;

const POD: &str = r#"
apiVersion: v1
kind: Pod
metadata: {name: shop, labels: {color: blue}}
spec:
  containers:
  - name: shop
    image: nginx
    envFrom:
    - {configMapRef: {name: shop}, prefix: SHOP_}
    env:
    - {name: PASSWORD, valueFrom: {secretKeyRef: {name: shop, key: a}}}
    - {name: URL, value: 'db://$(PASSWORD)'}
    - {name: SHOP_b, value: '$5 $(SHOP_a)'}
    - {name: COLOR, valueFrom: {fieldRef: {fieldPath: "metadata.labels['color']"}}}
    - {name: LAST, value: x}
    - {name: ABSENT, valueFrom: {configMapKeyRef: {name: shop, key: z, optional: true}}}
    - {name: BANNER, valueFrom: {configMapKeyRef: {name: shop, key: b}}}
"#;

/// Starts the pod, and then changes all that its variables came from.
fn outdated_pod() -> Page {
    let mut page = Page::new();
    page.run("kubectl create configmap shop --from-literal=a=off --from-literal=b=Welcome");
    page.run("kubectl create secret generic shop --from-literal=a=tulip");
    page.apply_text("shop.yaml", POD);
    page.play(20);
    page.run(r#"kubectl patch configmap shop -p '{"data":{"b":"Sale"}}'"#);
    page.run(r#"kubectl patch secret shop -p '{"stringData":{"a":"rose"}}'"#);
    page.run_for("kubectl label pod shop color=green --overwrite", 2);
    page
}

#[test]
fn the_picture_leads_with_outdated_variables_and_hides_what_a_secret_gave() {
    let mut page = outdated_pod();
    page.zoom_to("shop");
    assert_eq!(page.main_container().env.count, 0);
    page.send(Intent::PodEnv(true));
    let env = page.main_container().env;
    let line = |it: &EnvVar| {
        let now = it.source.as_ref().filter(|it| it.has_changed);
        let now = now.map(|it| format!(", now {}", it.value.as_deref().unwrap_or("?")));
        format!("{}={}{}", it.name, it.value.as_deref().unwrap_or("?"), now.unwrap_or_default())
    };
    let expected = [
        "PASSWORD=?, now ?",
        "BANNER=Welcome, now Sale",
        "SHOP_a=off",
        "URL=?",
        "SHOP_b=$5 off",
        "COLOR=blue",
    ];
    assert_eq!(env.first.iter().map(line).collect::<Vec<_>>(), expected);
    assert_eq!(env.count, 7);
    let echo = "kubectl exec shop -- sh -c 'echo $BANNER $URL $SHOP_b $COLOR'";
    assert_eq!(page.last_words(echo), ["Welcome", "db://tulip", "$5", "off", "blue"]);
}

#[test]
fn a_finished_pod_keeps_its_address_and_an_unchanged_secret_is_not_outdated() {
    const FINISHING: &str = "
apiVersion: v1
kind: Pod
metadata: {name: shop}
spec:
  restartPolicy: Never
  containers:
  - name: shop
    image: busybox
    command: [printenv, IP]
    env:
    - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: PASSWORD, valueFrom: {secretKeyRef: {name: shop, key: a}}}
";
    let mut page = Page::new();
    page.run("kubectl create secret generic shop --from-literal=a=tulip");
    page.apply_text("shop.yaml", FINISHING);
    page.play(30);
    page.zoom_to("shop");
    page.send(Intent::PodEnv(true));
    let container = page.main_container();
    assert_eq!(container.status, "Completed");
    let env = container.env.first;
    assert_eq!(page.last_words("kubectl logs shop"), [env[0].value.as_deref().unwrap()]);
    let secret = env[1].source.as_ref().unwrap();
    assert_eq!((secret.value.as_deref(), secret.has_changed), (None, false));
}
