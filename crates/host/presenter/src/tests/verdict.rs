//! Tests that the editor's verdict is what `kubectl apply` then does.

use orrery_view::review::Verdict;

use super::editing::FILE;
use super::*;

/// Asserts that the verdict on a text is the result of applying it, and returns that result.
fn is_applied(page: &mut Page, text: &str) -> bool {
    let review = page.edit(text);
    page.send(Intent::Save { file: FILE.into(), text: text.into() });
    let is_applied = page.succeeds(&format!("kubectl apply -f {FILE}"));
    let expected = if is_applied { Verdict::Accepted } else { Verdict::Refused };
    assert_eq!(review.verdict, expected, "{text}\n{:#?}\n{:#?}", review.diagnostics, page.output);
    is_applied
}

fn object(kind: &str, metadata: &str, rest: &str) -> String {
    format!("---\napiVersion: v1\nkind: {kind}\nmetadata: {{{metadata}}}\n{rest}\n")
}

fn pod(metadata: &str) -> String {
    object("Pod", metadata, "spec: {containers: [{name: a, image: nginx}]}")
}

fn service(name: &str, node_port: u16) -> String {
    let spec =
        format!("spec:\n  type: NodePort\n  ports:\n  - port: 80\n    nodePort: {node_port}");
    object("Service", &format!("name: {name}"), &spec)
}

#[test]
fn a_document_sees_the_earlier_ones() {
    let mut page = Page::new();
    let namespace = |name: &str| object("Namespace", &format!("name: {name}"), "");
    assert!(is_applied(&mut page, &(namespace("a") + &pod("name: a, namespace: a"))));
    assert!(!is_applied(&mut page, &(pod("name: b, namespace: b") + &namespace("b"))));
    let both = |first: u16| service("a", first) + &service("b", 30002);
    assert_eq!(page.edit(&both(30001)).verdict, Verdict::Accepted);
    assert_eq!(page.edit(&both(30002)).diagnostics[0].from.line, 18);
    assert!(!is_applied(&mut page, &both(30002)));
}

#[test]
fn live_objects_and_admission_decide() {
    let mut page = Page::new();
    assert!(!is_applied(&mut page, &service("a", 80)));
    assert!(is_applied(&mut page, &pod("name: a")));
    assert!(!is_applied(&mut page, &pod("name: a").replace("nginx", "nginx, args: [b]")));
    assert!(!is_applied(&mut page, &pod("generateName: a-")));
    let exported = object("ConfigMap", "name: a, resourceVersion: '5'", "");
    assert!(is_applied(&mut page, &exported));
    assert!(!is_applied(&mut page, &exported));
    page.run_for("kubectl create quota few --hard=pods=2", 5);
    assert!(!is_applied(&mut page, &(pod("name: b") + &pod("name: c"))));
    page.run("kubectl label ns kube-public pod-security.kubernetes.io/enforce=restricted");
    assert!(!is_applied(&mut page, &pod("name: a, namespace: kube-public")));
}

#[test]
fn a_custom_resource_needs_its_definition_first_and_obeys_it() {
    let text = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
        metadata: {name: hats.a.test}\nspec:\n  group: a.test\n  scope: Cluster\n  \
        names: {kind: Hat, plural: hats}\n  versions:\n  - {name: v1, served: true, storage: true, \
        schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}}}}}\n\
        ---\napiVersion: a.test/v1\nkind: Hat\nmetadata: {name: a}\nsize: 7\n";
    let mut page = Page::new();
    assert!(!is_applied(&mut page, text));
    page.play(1);
    assert!(is_applied(&mut page, text));
    assert!(!is_applied(&mut page, &text.replace("size: 7", "size: large")));
}

#[test]
fn the_verdict_follows_commands_and_seeks_and_is_otherwise_not_sent_again() {
    let mut page = Page::new();
    let state = page.host.session.cluster().state_hash();
    let before = page.host.session.cluster().moment().position;
    assert_eq!(page.edit(&pod("name: a, namespace: a")).verdict, Verdict::Refused);
    assert_eq!(page.host.session.cluster().state_hash(), state);
    page.run_for("kubectl create namespace a", 2);
    assert_eq!(page.editor.review.take().unwrap().verdict, Verdict::Accepted);
    page.play(20);
    assert_eq!(page.editor.review, None);
    page.seek(SeekTo::Position(before));
    assert_eq!(page.review().verdict, Verdict::Refused);
}

#[test]
fn what_cannot_be_known_is_not_called_valid() {
    let mut page = Page::new();
    assert_eq!(page.edit("# nothing\n").verdict, Verdict::NoObjects);
    let quota = object("ResourceQuota", "name: a", "spec: {hard: {pods: '0'}}");
    assert_eq!(page.edit(&(quota + &pod("name: a"))).verdict, Verdict::Uncertain);
    let valid = page.edit(&pod("name: a"));
    let summary = |has_failed| orrery_i18n::editor::summary(&valid, has_failed, Lang::En);
    assert_eq!(summary(false), "The YAML is valid");
    assert!(summary(true).starts_with("The last Apply failed"));
    page.run("kubectl config set-context --current --namespace=gone");
    assert_eq!(page.review().verdict, Verdict::Refused);
    page.run("kubectl config unset current-context");
    assert_eq!(page.review().verdict, Verdict::NoServer);
}

/// Makes one mistake in one line.
fn mutate(text: &str, rng: &mut Rng) -> String {
    const VALUES: [&str; 8] = ["other", "Not_A_Name", "0", "-1", "70000", "true", "[]", "''"];
    let lines = text.lines().filter(|it| !it.trim_start().starts_with('#'));
    let mut lines: Vec<String> = lines.map(str::to_owned).collect();
    let at = rng.below(lines.len() as u64) as usize;
    let line = &lines[at];
    let key = line.split(':').next().unwrap_or_default();
    lines[at] = match rng.below(6) {
        0 => String::new(),
        1 => line.replacen(':', "s:", 1),
        2 => line.replacen("  ", "", 1),
        _ => format!("{key}: {}", VALUES[rng.below(VALUES.len() as u64) as usize]),
    };
    lines.join("\n")
}

#[test]
fn the_verdict_on_a_mutated_example_is_the_result_of_applying_it() {
    const EXAMPLES: [&str; 6] = ["deployment", "nodeport", "pod", "rs", "ingress", "clusterip"];
    for seed in orrery_testkit::seeds("VERDICT", 6) {
        println!("ORRERY_VERDICT_SEED={seed}");
        let name = EXAMPLES[seed as usize % EXAMPLES.len()];
        let text = std::fs::read_to_string(format!("../../../examples/{name}.yaml")).unwrap();
        let mut rng = Rng::new(seed);
        let mut page = Page::new();
        assert_eq!(page.edit(&text).verdict, Verdict::Accepted, "{name}");
        // The first text that is accepted creates the objects, and later ones update them.
        for _ in 0..20 {
            is_applied(&mut page, &mutate(&text, &mut rng));
            page.play(1);
        }
    }
}
