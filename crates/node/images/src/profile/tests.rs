//! Tests of the profile format, and of how its facts are resolved.

use super::*;
use crate::behavior::Behavior;
use crate::{Program, calls, overrides};
use orrery_api::Codec;
use orrery_api::types::{ObjectMeta, PodSpec};

/// Returns a profile whose entries begin in line 4.
fn file(entries: &str) -> String {
    from_annotations(&[], &[]) + entries
}

fn loaded(entries: &str) -> Profiles {
    let mut profiles = Profiles::default();
    profiles.load("a", &file(entries)).unwrap();
    profiles
}

fn yaml(text: &str) -> Value {
    orrery_manifest::read(&format!("it: {text}")).0[0].value.at("it").clone()
}

fn pod(container: &str) -> PodSpec {
    PodSpec::load(&yaml(&format!("{{containers: [{{name: app, {container}}}]}}")))
}

fn meta(annotations: &str) -> ObjectMeta {
    ObjectMeta::load(&yaml(&format!("{{annotations: {{{annotations}}}}}")))
}

fn behavior(container: &str, annotations: &str, profiles: &Profiles) -> Behavior {
    let pod = pod(container);
    Behavior::of(&pod.containers[0], &pod, &meta(annotations), profiles)
}

fn fact(behavior: &Behavior, key: &str) -> String {
    let found = behavior.facts().into_iter().find(|it| it.key == key);
    found.map(|it| format!("{} from {}", it.value, it.origin)).unwrap_or_default()
}

#[test]
fn an_error_has_its_line_and_loads_nothing() {
    let many_calls = format!("calls: {}", "a,".repeat(33));
    let long_text = format!("log: {}", "x".repeat(20_000));
    for (setting, line, message) in [
        ("prots: [80]", 5, "did you mean \"ports\"?"),
        ("ports:\n  - 80\n  - 81/htp", 7, "did you mean \"http\"?"),
        ("ports: [70000]", 5, "invalid value \"70000\""),
        ("startup:", 5, "a value is required"),
        ("response: {pod}", 5, "put it in quotes"),
        ("responses:\n  - path: /\n    status: 99", 7, "between 200 and 599"),
        ("responses: [{path: cart}]", 5, "expected a path"),
        ("responses: [{path: /}]\n  status: 500", 6, "would hide"),
        ("files: {/a/../b: x}", 5, "absolute path"),
        ("calls:\n  - db\n  - api:80 optinal", 7, "did you mean \"optional\"?"),
        ("calls: $(DB:5432", 5, "expected an address"),
        ("calls: [db:5432, optional]", 5, "an address before this word"),
        ("calls: 5432", 5, "a host before the port"),
        ("ports: [8080/tcp]\n  responses: [{path: /}]", 6, "speaks HTTP"),
        ("fail-from-request: 0", 5, "invalid value"),
        ("log: a\n  log: b", 6, "already set"),
        ("log: a: b", 5, "mapping values are not allowed"),
        ("log: a\n- image: Shop", 6, "invalid value \"Shop\""),
        ("log: a\n---\napiVersion: v1\nkind: Pod", 7, "every document"),
        (&many_calls, 5, "at most 32 calls"),
        (&long_text, 5, "at most 16 KiB"),
    ] {
        let text = file(&format!("- image: acme/shop\n  {setting}\n"));
        for text in [format!("\u{feff}{}", text.replace('\n', "\r\n")), text] {
            let before = loaded("- {image: acme/shop, status: 503}");
            let mut profiles = before.clone();
            let error = profiles.load("a", &text).unwrap_err().remove(0);
            assert!(is_profile(&text), "{setting}");
            assert!(error.to_string().contains(message), "{setting}: {error}");
            assert_eq!(error.span.from.line, line, "{error}");
            assert_eq!(profiles, before);
        }
    }
}

#[test]
fn a_misspelled_placeholder_is_only_a_warning() {
    let entry = "- {image: acme/shop, log: 'on {hots}'}";
    assert_eq!(diagnose(&file(entry))[0].severity, Severity::Warning);
    assert!(loaded(entry).describes("acme/shop"));
}

#[test]
fn a_manifest_that_holds_a_profile_is_none() {
    assert!(!is_profile("apiVersion: v1\nkind: ConfigMap\ndata:\n  a: |\n    kind: ImageProfile"));
    assert!(!is_profile("apiVersion: acme.io/v1\nkind: ImageProfile"));
}

#[test]
fn the_strongest_source_decides_each_fact() {
    let mut profiles = loaded(
        "- {image: 'nginx:1.28', status: 201}\n- {image: nginx, status: 202, log: a, memory: 1Mi}",
    );
    profiles.load("b", &file("- {image: 'nginx:1.*', log: b}")).unwrap();
    let nginx = behavior("image: 'nginx:1.28'", "orrery.sim/memory: 2Mi", &profiles);
    assert_eq!(fact(&nginx, "memory"), "2Mi from annotation");
    assert_eq!(fact(&nginx, "log"), "b from profile b:4");
    assert_eq!(fact(&nginx, "status"), "201 from profile a:4");
    assert_eq!(fact(&nginx, "ports"), "80/http from catalog");
    let other = behavior("image: acme/nginx, ports: [{containerPort: 1234}]", "", &profiles);
    assert_eq!(fact(&other, "ports"), "1234 from assumption");
    profiles.load("b", "").unwrap();
    assert_eq!(fact(&behavior("image: 'nginx:1.28'", "", &profiles), "log"), "a from profile a:5");
}

#[test]
fn a_named_registry_must_match() {
    let profiles = loaded("- {image: [acme/shop, 'quay.io/acme/api'], exists: false}");
    assert_eq!(profiles.exists("localhost:5000/acme/shop:1"), Some(false));
    assert_eq!(profiles.exists("quay.io/acme/api:1"), Some(false));
    assert_eq!(profiles.exists("ghcr.io/acme/api:1"), None);
}

#[test]
fn the_catalog_describes_only_the_images_own_program() {
    let failure =
        |container| fact(&behavior(container, "", &Profiles::default()), "fail-from-request");
    assert_eq!(failure("image: luksa/kubia-unhealthy"), "6 from catalog");
    assert_eq!(failure("image: luksa/kubia-unhealthy, command: [sleep, '9']"), "");
}

#[test]
fn calls_add_up_and_take_variables() {
    let profiles = loaded("- {image: acme/shop, calls: '$(DB):5432, $(NO), $(NO:-a), $(URL)'}");
    let shop = behavior("image: acme/shop", "orrery.sim/calls: 'b:1/x none'", &profiles);
    let env = [("DB".into(), "db:6432".into()), ("URL".into(), "http://me:pw@api/v1?k=s".into())];
    let calls: Vec<String> = shop.calls(&env).iter().map(|(call, _)| call.to_string()).collect();
    assert_eq!(calls, ["b:1/x none", "db:6432", "a", "api:80/v1"]);
}

#[test]
fn an_invalid_list_of_calls_is_ignored_whole() {
    for text in ["api:0", "api:http", ":80", "a b", "a optional b", "a..b"] {
        let annotation = format!("orrery.sim/calls.app: 'db, {text}'");
        let invalid = overrides::invalid_annotations(&pod("image: x"), &meta(&annotation));
        assert_eq!(invalid[0].key, "orrery.sim/calls.app");
        assert_eq!(invalid[0].message, calls::parse_list(text).unwrap_err());
        assert_eq!(behavior("image: x", &annotation, &Profiles::default()).calls(&[]), []);
    }
}

#[test]
fn a_written_profile_says_what_the_annotations_did() {
    for (key, value) in overrides::KEYS.into_iter().chain([("log", "a: b\n\n# c"), ("calls", "db")])
    {
        let mut profiles = Profiles::default();
        profiles.load("a", &from_annotations(&["acme/shop:1"], &[(key, value)])).unwrap();
        let shop = behavior("image: 'acme/shop:1'", "", &profiles);
        assert_eq!(fact(&shop, key), format!("{value} from profile a:5"));
    }
}

#[test]
fn only_a_changed_program_must_be_run() {
    let profiles = loaded("- {image: acme/a, calls: db}\n- {image: acme/b, log: hi}");
    for (image, expected) in [("nginx", true), ("acme/a", true), ("acme/b", false)] {
        let pod = pod(&format!("image: {image}"));
        let program = Program::predict_with(&pod.containers[0], &pod, &meta(""), &profiles);
        assert_eq!(program.is_some(), expected, "{image}");
    }
}
