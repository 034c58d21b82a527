//! Image profiles in the editor, in links and in Details.

use super::*;

const PROFILE: &str = "apiVersion: orrery.sim/v1
kind: ImageProfile
images:
- image: acme/shop
  log: hello from {pod}
  startup: 1s
";
const POD: &str = "apiVersion: v1
kind: Pod
metadata:
  name: shop
  annotations:
    orrery.sim/memory: 20Mi
spec:
  containers: [{name: shop, image: 'acme/shop:1', ports: [{containerPort: 80}]}]
";

fn both() -> String {
    format!("{POD}---\n{PROFILE}")
}

fn shop() -> ObjectId {
    ObjectId::new("Pod", "default", "shop")
}

fn apply(page: &mut Page, text: &str) -> String {
    page.toasts(Intent::Apply { file: "shop.yaml".into(), text: text.into() }).concat()
}

fn details(page: &mut Page) -> String {
    format!("{:?}", page.host.panel(&Topic::Behavior(shop().into()), Lang::En))
}

#[test]
fn a_file_with_both_loads_its_profile_and_details_names_each_source() {
    let mut page = Page::new();
    assert!(apply(&mut page, &both()).contains("loaded the image profile"));
    page.play(20);
    page.run("kubectl logs shop");
    let output = page.output.join("\n");
    assert!(output.contains("hello from shop") && !output.contains("no matches"), "{output}");
    let shown = details(&mut page);
    for source in ["Profile shop.yaml:15", "Annotation", "Assumption"] {
        assert!(shown.contains(&format!("Text({source:?})")), "{shown}");
    }
    page.send(Intent::UnloadProfile("shop.yaml".into()));
    assert!(!details(&mut page).contains("shop.yaml"));
}

#[test]
fn a_link_to_a_manifest_loads_its_profile() {
    let mut page = Page::opened(format!("#yaml={}", both().replace('\n', "%0A")));
    assert!(details(&mut page).contains("Profile manifest.yaml:15"));
}

#[test]
fn kubectl_loads_no_profile_and_a_hint_says_so() {
    let mut page = Page::new();
    page.send(Intent::Save { file: "a.yaml".into(), text: PROFILE.into() });
    page.run("kubectl apply -f a.yaml");
    assert!(page.output.concat().contains("kubectl does not load the image profile in a.yaml"));
    assert!(page.host.session.cluster().profiles().is_empty());
}

#[test]
fn errors_are_at_their_lines_and_a_bad_profile_applies_nothing() {
    let mut page = Page::new();
    let mut lines = |text: &str| -> Vec<u32> {
        page.edit(text).diagnostics.iter().map(|it| it.from.line).collect()
    };
    assert!(lines(&both()).is_empty() && lines(PROFILE).is_empty());
    let bad = both().replace("1s", "soon").replace("20Mi", "much");
    assert_eq!(lines(&bad), [6, 15]);
    assert!(apply(&mut page, &bad).starts_with("Nothing was applied. shop.yaml:15:"));
    assert!(page.host.session.commands().is_empty());
}

#[test]
fn the_form_writes_a_profile_and_saves_nothing_beside_an_invalid_value() {
    let mut page = Page::new();
    apply(&mut page, POD);
    let calls = ("calls".to_owned(), "db:5432, cache:6379 optional".to_owned());
    let before = page.host.session.commands().len();
    let invalid = Intent::Override(shop(), vec![calls.clone(), ("status".into(), "ok".into())]);
    assert!(page.toasts(invalid).concat().contains("orrery.sim/status: invalid value"));
    assert_eq!(page.host.session.commands().len(), before);

    let opened =
        page.record(Intent::WriteProfile(shop(), vec![calls])).into_iter().find_map(|change| {
            match change {
                Change::Open(file) => Some(file.text),
                _ => None,
            }
        });
    let text = opened.unwrap();
    assert!(text.contains("memory: 20Mi"), "{text}");
    apply(&mut page, &text);
    assert!(details(&mut page).contains(r#"optional"), Text("Profile shop.yaml:6")"#));
}
